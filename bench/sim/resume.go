package sim

import (
	"cmp"
	"slices"

	"raftzab/internal/random"
)

// shuffleDeferred sets the order in which a host handles the events that became due during its pause. A real
// process cannot know on which socket data arrived first. So the host reads its connections in a random
// order, and each connection completely. As in a live node, a finished fsync comes first and the timer comes
// last.
//
// Afterwards h.deferred holds the events that are neither input nor the current timer, with their old ranks, and then the
// inputs in their new order. The timer has already returned to the queue.
func (c *Cluster[M]) shuffleDeferred(h *host[M]) {
	type input struct {
		turn  uint64    // equal for all inputs of one socket, so a stable sort keeps them together and in order
		event *event[M] // a deliver or submit event; its rank is stale until the inputs are sorted
	}
	var inputs []input
	turns := map[uint64]uint64{} // by socket; drawn in the order of first arrival, so no iteration over the map is needed
	rng := random.Stream(c.seed, c.trial, random.Resume, uint64(h.id)<<48^uint64(c.now))
	others := h.deferred[:0]
	for _, e := range h.deferred {
		switch {
		case e.kind == deliver || e.kind == submit:
			socket := c.socketOf(e)
			if _, ok := turns[socket]; !ok {
				turns[socket] = rng.Uint64()
			}
			inputs = append(inputs, input{turns[socket], e})
		case e.kind == timerFired && e.at == h.timerAt:
			h.timerAt = c.now
			c.queue.push(e, c.now)
		default:
			others = append(others, e)
		}
	}
	h.deferred = others
	slices.SortStableFunc(inputs, func(a, b input) int { return cmp.Compare(a.turn, b.turn) })
	for _, in := range inputs {
		c.queue.ord++
		in.event.rank = rank{c.now - 1, c.queue.ord} // before the messages that arrive at this instant
		h.deferred = append(h.deferred, in.event)
	}
}

// socketOf returns a number for the socket on which a message or a request arrives. The datagrams of all
// peers share one socket.
func (c *Cluster[M]) socketOf(e *event[M]) uint64 {
	if c.datagrams && e.kind == deliver {
		return 0
	}
	return connectionOf(e)
}
