package sim

import (
	"raftzab/bench"
	"raftzab/bench/kv"
)

// A cause identifies the client operation that led to a step of the simulation. It holds the kind of the
// operation and the number of consecutive messages so far, including the request.
//
// A step that a timer triggers has no cause. A step that follows an fsync inherits the cause of the writes
// that the fsync covered. Of several causes, the one with the most messages is used. The count is exact if
// operations do not overlap.
type cause struct {
	hops uint16 // number of consecutive messages; 0 means no cause
	op   uint8  // kv.Put or kv.Get
}

func (a cause) longer(b cause) cause {
	if b.hops > a.hops {
		return b
	}
	return a
}

// nextHop returns the cause of a message that is sent because of a.
func (a cause) nextHop() cause {
	if a.hops > 0 {
		a.hops++
	}
	return a
}

func causeOf(r *bench.Request) cause { return cause{1, r.Op} }

// Caused returns how many messages between nodes were caused by reads and by writes so far.
func (c *Cluster[M]) Caused() (reads, writes uint64) { return c.caused[kv.Get], c.caused[kv.Put] }
