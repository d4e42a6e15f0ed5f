package zookeeper

import (
	"sync"
	"time"

	"raftzab/bench"
	"raftzab/protocols"
)

// An inboxEvent is a log record, a process exit, a reply or an error. Exactly one of incarnation, session and
// err is set.
type inboxEvent struct {
	at          protocols.Time
	incarnation *incarnation // process that logged the record or exited
	record      logRecord
	exited      bool
	session     *session // session that the reply belongs to
	generation  uint32   // session.generation when the request was submitted
	reply       bench.Reply
	err         error // failure of the test environment
}

// An inbox queues the events of all goroutines in one order. It timestamps each event on arrival, so a busy
// handler does not distort the times.
type inbox struct {
	start time.Time
	ready chan struct{} // holds one token while events may be waiting

	mu      sync.Mutex
	waiting []inboxEvent
}

func newInbox() *inbox { return &inbox{start: time.Now(), ready: make(chan struct{}, 1)} }

func (b *inbox) now() protocols.Time { return protocols.Time(time.Since(b.start)) }

func (b *inbox) put(h inboxEvent) {
	b.mu.Lock()
	h.at = b.now() // under the lock, so timestamps are in delivery order
	b.waiting = append(b.waiting, h)
	b.mu.Unlock()
	b.wake()
}

func (b *inbox) wake() {
	select {
	case b.ready <- struct{}{}:
	default:
	}
}

// take returns all waiting events, and reuses buffer for later events. It also returns the current time. No
// returned event is later than this time, and no future event is earlier.
func (b *inbox) take(buffer []inboxEvent) ([]inboxEvent, protocols.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken := b.waiting
	b.waiting = buffer[:0]
	return taken, b.now()
}
