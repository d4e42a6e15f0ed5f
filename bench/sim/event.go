package sim

import (
	"raftzab/bench"
	"raftzab/protocols"
)

// A kind is the type of an event.
type kind uint8

const (
	deliver       kind = iota // a message arrives at the node
	fsynced                   // the current fsync completes
	timerFired                // the node's timer expires
	submit                    // a client's request arrives at the node
	replyArrived              // a reply arrives at its client
	snapshotSaved             // the snapshot that is being saved becomes durable
	cpuDone                   // the processor finishes the first event in its queue
	transmitted               // the last byte of a message from peer leaves the send queue
	numKinds      = iota
)

// An event is a future step of a node. Events are large, so they are never copied. The cluster takes an event
// from the pool and fills it in place. After use, the event goes back to the pool.
type event[M protocols.Message] struct {
	rank
	next *event[M] // next event in the queue or in the pool's free list

	kind        kind
	node        NodeID
	peer        NodeID
	incarnation uint32 // the node's run (see host) to which the event is addressed

	// The kind determines which of the following fields are valid.
	packet[M]
	connection uint32           // client connection that carries the request or the reply
	request    [1]bench.Request // an array, because Node.Submit takes a slice
	reply      bench.Reply
}

// A pool owns all events of a cluster and reuses them.
type pool[M protocols.Message] struct {
	all  []*event[M]
	free *event[M]
}

// get returns a free event. The caller must set the event's rank by pushing the event into the queue.
func (p *pool[M]) get(k kind, node, peer NodeID, incarnation uint32) *event[M] {
	if p.free == nil {
		p.grow()
	}
	e := p.free
	p.free = e.next
	e.kind, e.node, e.peer, e.incarnation = k, node, peer, incarnation
	return e
}

// grow adds an event to an empty pool.
func (p *pool[M]) grow() {
	p.free = new(event[M])
	p.all = append(p.all, p.free)
}

func (p *pool[M]) put(e *event[M]) { e.next, p.free = p.free, e }

// reset marks all events as free.
func (p *pool[M]) reset() {
	p.free = nil
	for _, e := range p.all {
		p.put(e)
	}
}
