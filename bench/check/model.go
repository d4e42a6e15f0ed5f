package check

import (
	"sort"

	"raftzab/bench/kv"
	"raftzab/protocols"
)

// This file holds the reference model of the state machine. The model applies the commands in the common
// order, and applies each write of a session once. It keeps the history of each key, so the checks can look
// up the state at any position.

// A change is the effect of one entry on a key.
type change struct {
	position       int // 1 + the entry's index in Invariants.order
	value, version uint64
}

// apply applies a command to the model when it is first delivered. It returns the version that the command
// creates. If a later write of the same session was applied first, the command has no effect, and apply
// returns 0.
func (c *Invariants) apply(position int, x *protocols.Command) (version uint64) {
	s := &c.sessions[x.ID.Session]
	if x.Op != kv.Put || x.ID.Seq <= s.last {
		return 0
	}
	s.last = x.ID.Seq
	for int(x.Key) >= len(c.keys) {
		c.keys = append(c.keys, nil)
	}
	h := c.keys[x.Key]
	version = uint64(len(h)) + 1
	c.keys[x.Key] = append(h, change{position, x.Value, version})
	return version
}

// stateAfter returns the value and version of a key after the first k delivered entries. It searches from the
// end, because replies usually refer to a recent state.
func (c *Invariants) stateAfter(key uint32, k int) (value, version uint64) {
	if int(key) >= len(c.keys) {
		return 0, 0
	}
	h := c.keys[key]
	i := len(h)
	for n := 0; i > 0 && h[i-1].position > k; n++ {
		if n == 8 {
			i = sort.Search(i, func(i int) bool { return h[i].position > k })
			break
		}
		i--
	}
	if i == 0 {
		return 0, 0
	}
	return h[i-1].value, h[i-1].version
}
