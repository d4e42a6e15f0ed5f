package run

import (
	"math/rand/v2"

	"raftzab/protocols"
)

// A recycler lets the replicas of a trial use the memory of those of the last trial. A
// restart within a trial gets new memory: messages under way may refer to the old log.
type recycler[M protocols.Message] struct {
	used, free []resettable[M] // by NodeID; nil: none
}

// A resettable replica can begin again, as if it were new.
type resettable[M protocols.Message] interface {
	protocols.Replica[M]
	Reset(protocols.Recovered, *rand.Rand)
}

// recycle returns a factory for some servers that calls fresh only if no replica is free.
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

// release frees the replicas of a trial that is over.
func (c *recycler[M]) release() { copy(c.free, c.used) }
