package zookeepermember

import (
	"net"
	"sync"
)

// A queue is an unbounded FIFO queue. It has no bound so that the member's goroutine never blocks on a slow
// disk or peer.
type queue[T any] struct {
	ready chan struct{} // signals that items may be waiting; has capacity 1
	mu    sync.Mutex
	items []T
}

func newQueue[T any]() *queue[T] { return &queue[T]{ready: make(chan struct{}, 1)} }

func (q *queue[T]) put(items ...T) {
	q.mu.Lock()
	q.items = append(q.items, items...)
	q.mu.Unlock()
	select {
	case q.ready <- struct{}{}:
	default:
	}
}

// takeAll waits for items, and removes and returns all of them. The result can be empty after a spurious
// wake-up.
func (q *queue[T]) takeAll() []T {
	<-q.ready
	q.mu.Lock()
	defer q.mu.Unlock()
	items := q.items
	q.items = nil
	return items
}

// An output queues the data to send on a connection. A nil item closes the connection.
type output struct{ *queue[[]byte] }

func newOutput() output { return output{newQueue[[]byte]()} }

// close closes the connection after the queued data has been sent.
func (o output) close() { o.put(nil) }

// sendTo writes the queued data to conn until either end closes the connection.
func (o output) sendTo(conn net.Conn) {
	defer conn.Close()
	for {
		var buffers net.Buffers
		end := false
		for _, b := range o.takeAll() {
			end = end || b == nil
			if !end {
				buffers = append(buffers, b)
			}
		}
		if _, err := buffers.WriteTo(conn); err != nil || end {
			return
		}
	}
}
