package host

import (
	"sync"

	"raftzab/bench"
	"raftzab/protocols"
)

// An inbox collects all input for the event loop.
type inbox[M Message] struct {
	ready chan struct{} // holds a token while input may be waiting

	mu      sync.Mutex
	waiting batch[M]
}

// A batch is the input for one iteration of the event loop. Items of one kind are in order. There is no order
// between kinds.
type batch[M Message] struct {
	arrivals  []arrival[M]
	persisted uint64 // writes up to this sequence number are durable
	saved     []protocols.Snapshot
	requests  []request
	commands  []any // wire.Listen, wire.Disk, wire.Clock, or the protocols.NodeID of a transfer
	err       error // first fatal error
}

// An arrival is a message from a peer, or the notice that the stream from that peer has broken.
type arrival[M Message] struct {
	from         protocols.NodeID
	disconnected bool
	msg          M
}

// A request is a client's request, or the notice that the client's connection has closed.
type request struct {
	client *client
	ended  bool
	bench.Request
}

// takeBatch swaps the waiting input with the batch that the argument points to. The inbox then reuses the
// buffers of that old batch.
func (b *inbox[M]) takeBatch(into *batch[M]) {
	clear(into.arrivals) // do not keep old entries reachable through the spare capacity
	clear(into.requests)
	into.arrivals, into.requests = into.arrivals[:0], into.requests[:0]
	into.saved, into.commands, into.persisted = into.saved[:0], into.commands[:0], 0
	b.mu.Lock()
	defer b.mu.Unlock()
	*into, b.waiting = b.waiting, *into
	b.waiting.err = into.err // a fatal error stays set
}

func (b *inbox[M]) wake() {
	select {
	case b.ready <- struct{}{}:
	default:
	}
}

func (b *inbox[M]) arrive(as ...arrival[M]) {
	if len(as) == 0 {
		return
	}
	b.mu.Lock()
	b.waiting.arrivals = append(b.waiting.arrivals, as...)
	b.mu.Unlock()
	b.wake()
}

func (b *inbox[M]) request(rs ...request) {
	if len(rs) == 0 {
		return
	}
	b.mu.Lock()
	b.waiting.requests = append(b.waiting.requests, rs...)
	b.mu.Unlock()
	b.wake()
}

func (b *inbox[M]) persist(seq uint64) {
	b.mu.Lock()
	b.waiting.persisted = seq
	b.mu.Unlock()
	b.wake()
}

func (b *inbox[M]) save(s protocols.Snapshot) {
	b.mu.Lock()
	b.waiting.saved = append(b.waiting.saved, s)
	b.mu.Unlock()
	b.wake()
}

func (b *inbox[M]) command(c any) {
	b.mu.Lock()
	b.waiting.commands = append(b.waiting.commands, c)
	b.mu.Unlock()
	b.wake()
}

func (b *inbox[M]) fail(err error) {
	b.mu.Lock()
	if b.waiting.err == nil {
		b.waiting.err = err
	}
	b.mu.Unlock()
	b.wake()
}
