package zookeeper

import (
	"sync"
	"time"

	"raftzab/bench"
	"raftzab/protocols"
)

// An inboxEvent is a log record, a process exit, a reply or an error. Exactly one of the fields incarnation,
// isReply and err is set.
type inboxEvent struct {
	at          protocols.Time
	incarnation *incarnation // process that logged the record or exited
	record      logRecord
	exited      bool
	outOfMemory bool
	isReply     bool
	session     *session // session that the reply belongs to; nil for another client
	generation  uint32   // session.generation when the request was submitted
	reply       bench.Reply
	err         error // failure of the test environment
}

// An inbox queues the events of all goroutines in one order. It timestamps each event on arrival, so a busy
// handler does not distort the times.
type inbox struct {
	start time.Time
	ready chan struct{} // signals that events may be waiting; has capacity 1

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

// takeAll returns all waiting events and the current time. No returned event has a later timestamp, and no
// future event will have an earlier timestamp. The inbox reuses the argument buffer for future events.
func (b *inbox) takeAll(buffer []inboxEvent) ([]inboxEvent, protocols.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	taken := b.waiting
	b.waiting = buffer[:0]
	return taken, b.now()
}
