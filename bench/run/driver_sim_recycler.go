package run

import (
	"math/rand/v2"

	"raftzab/protocols"
)

// A recycler lets the replicas of a trial reuse the memory of the previous trial. A replica that restarts
// within a trial gets new memory, because messages in flight may refer to its old log.
type recycler[M protocols.Message] struct {
	used, free []resettable[M] // indexed by NodeID; elements may be nil
}

// A resettable is a replica that can be reset to its initial state and used again.
type resettable[M protocols.Message] interface {
	protocols.Replica[M]
	Reset(protocols.Recovered, *rand.Rand)
}

// recycle returns a factory that reuses a free replica if there is one. Otherwise the factory creates a
// replica with the function fresh.
func (c *recycler[M]) recycle(fresh factory[M], servers int) factory[M] {
	c.used, c.free = make([]resettable[M], servers+1), make([]resettable[M], servers+1)
	return func(id NodeID, disk protocols.Recovered, rng *rand.Rand) protocols.Replica[M] {
		if r := c.free[id]; r != nil {
			c.free[id] = nil
			r.Reset(disk, rng)
			return r
		}
		r := fresh(id, disk, rng)
		c.used[id], _ = r.(resettable[M])
		return r
	}
}

// release marks the replicas of a finished trial as free.
func (c *recycler[M]) release() { copy(c.free, c.used) }
