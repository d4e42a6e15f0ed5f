package zookeeper

import (
	"sync"
	"time"

	"raftzab/bench/internal/clientconn"
)

// A redialer limits the rate at which all sessions together dial one server. After the server has dropped a
// session, the sessions redial one at a time. So the load from redialling does not grow with the number of
// clients. When the server accepts one session, all other sessions redial at once. The zero value does not
// delay any session.
type redialer struct {
	mu        sync.Mutex
	unblocked chan struct{} // channel that the method unblock closes; nil while not blocked
	next      time.Time     // earliest time at which the next session may dial
}

// wait blocks until the caller may dial.
func (r *redialer) wait() {
	r.mu.Lock()
	unblocked := r.unblocked
	if unblocked == nil {
		r.mu.Unlock()
		return
	}
	turn := time.Now()
	if turn.Before(r.next) {
		turn = r.next
	}
	r.next = turn.Add(clientconn.RedialInterval)
	r.mu.Unlock()
	select {
	case <-unblocked:
	case <-time.After(time.Until(turn)):
	}
}

func (r *redialer) isBlocked() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.unblocked != nil
}

// unblock records that the server has accepted a session. It releases all waiting sessions.
func (r *redialer) unblock() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unblocked != nil {
		close(r.unblocked)
		r.unblocked = nil
	}
}

// block records that the server has dropped a session. The sessions then dial one at a time.
func (r *redialer) block() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unblocked == nil {
		r.unblocked, r.next = make(chan struct{}), time.Time{}
	}
}
