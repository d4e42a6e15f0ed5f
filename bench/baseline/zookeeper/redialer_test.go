package zookeeper

import (
	"sync"
	"testing"
	"time"

	"raftzab/bench/internal/clientconn"
)

func TestSessionsOfABlockedServerRedialInTurns(t *testing.T) {
	var r redialer
	r.block()
	begin := time.Now()
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(r.wait)
	}
	wg.Wait()
	if took := time.Since(begin); took < 19*clientconn.RedialInterval {
		t.Errorf("twenty knocked within %v", took)
	}
}

func TestUnblockReleasesAllWaitingSessions(t *testing.T) {
	var r redialer
	r.block()
	r.mu.Lock()
	r.next = time.Now().Add(time.Hour)
	r.mu.Unlock()
	var wg sync.WaitGroup
	for range 20 {
		wg.Go(r.wait)
	}
	r.block() // a second dropped session changes nothing
	r.unblock()
	wg.Wait() // takes an hour if the sessions are not released
	r.wait()
}
