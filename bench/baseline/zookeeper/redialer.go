package zookeeper

import (
	"sync"
	"time"
)

// A redialer paces the connection attempts of all sessions to one server. After the server has dropped a
// session, the sessions redial one at a time. So a server without a leader causes the same load with three
// clients as with three hundred. When the server accepts a session, all others redial at once. The zero value
// does not delay any session.
type redialer struct {
	mu        sync.Mutex
	unblocked chan struct{} // closed by unblock; nil while the redialer is not blocked
	next      time.Time     // time of the next free turn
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
	r.next = turn.Add(redialInterval)
	r.mu.Unlock()
	select {
	case <-unblocked:
	case <-time.After(time.Until(turn)):
	}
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

// block records that the server has dropped a session. Sessions then dial in turns.
func (r *redialer) block() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unblocked == nil {
		r.unblocked, r.next = make(chan struct{}), time.Time{}
	}
}
