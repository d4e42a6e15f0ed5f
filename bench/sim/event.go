package sim

import (
	"raftzab/bench"
	"raftzab/protocols"
)

// A kind says what an event does to its node.
type kind uint8

const (
	deliver  kind = iota // a message arrives
	fsynced              // the fsync under way is done
	alarm                // the node's timer
	submit               // a client's request arrives
	answer               // a reply arrives at its client
	saved                // the image being saved is durable
	handled              // its core is done with the first of what waits for it
	left                 // a message from peer has left its line
	numKinds = iota
)

// An event is something that will happen to a node. It is large, so it is never copied:
// it comes from a pool, is filled in place, and goes back when it has happened.
type event[M protocols.Message] struct {
	rank
	next *event[M] // in the queue, or in the pool

	kind kind
	node NodeID
	peer NodeID
	life uint32 // of node: an event of another life is void

	// Only the fields of its kind have a meaning.
	packet[M]
	connection uint32           // that carries the request or the reply
	request    [1]bench.Request // a node takes a slice
	reply      bench.Reply
}

// A pool has all events of a cluster, and uses them again.
type pool[M protocols.Message] struct {
	all  []*event[M]
	free *event[M]
}

// get returns an event without a rank.
func (p *pool[M]) get(k kind, node, peer NodeID, life uint32) *event[M] {
	if p.free == nil {
		p.grow()
	}
	e := p.free
	p.free = e.next
	e.kind, e.node, e.peer, e.life = k, node, peer, life
	return e
}

// grow adds an event to an empty pool.
func (p *pool[M]) grow() {
	p.free = new(event[M])
	p.all = append(p.all, p.free)
}

func (p *pool[M]) put(e *event[M]) { e.next, p.free = p.free, e }

// reset takes all events back.
func (p *pool[M]) reset() {
	p.free = nil
	for _, e := range p.all {
		p.put(e)
	}
}
