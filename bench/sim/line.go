package sim

import (
	"slices"

	"raftzab/bench/network"
	"raftzab/protocols"
)

// A line holds messages that wait for their link, where it has a bandwidth. Each is the
// event of its arrival, whose time is not known yet.
type line[M protocols.Message] = network.Line[*event[M]]

// limit gives the links lines. Until then, no message takes this detour.
func (c *Cluster[M]) limit() {
	if c.limited = true; c.lines == nil {
		c.lines = make([]line[M], len(c.hosts)*len(c.hosts))
	}
}

func (c *Cluster[M]) line(from, to NodeID) *line[M] { return &c.lines[int(from)*len(c.hosts)+int(to)] }

// launch sends a message of some bytes at an instant, behind those that wait for the link.
func (c *Cluster[M]) launch(at Time, e *event[M], size int) {
	if !c.limited || c.net.IsCut(e.peer, e.node) {
		c.depart(at, e, size)
		return
	}
	l, speed := c.line(e.peer, e.node), c.net.Bandwidth(e.peer, e.node)
	first := l.Empty()
	switch {
	case first && speed == 0:
		c.depart(at, e, size)
	case c.datagrams && l.Full(c.now):
		c.discard(e, "too many bytes wait for the link")
	default:
		l.Add(e, size, max(at, c.net.Opens(e.peer, e.node)), speed)
		if first {
			c.expect(e.peer, e.node)
		}
	}
}

// expect queues the instant at which the first message of a line has left.
func (c *Cluster[M]) expect(from, to NodeID) {
	if due, ok := c.line(from, to).Due(); ok {
		c.queue.push(c.pool.get(left, to, from, 0), due)
	}
}

// leave sends on the message that has left its line.
func (c *Cluster[M]) leave(e *event[M]) {
	l := c.line(e.peer, e.node)
	if due, ok := l.Due(); !ok || due != e.at { // the line was emptied meanwhile
		return
	}
	m := l.Next()
	c.expect(e.peer, e.node)
	c.depart(c.now, m, 0)
}

// depart has the network choose when a message arrives that leaves at an instant. A cut
// holds it, with the bytes that its line still has to send.
func (c *Cluster[M]) depart(at Time, e *event[M], size int) {
	if c.datagrams {
		c.cast(at, e)
		return
	}
	arrival, ok := c.net.Send(at, e.peer, e.node)
	if !ok {
		c.held = append(c.held, heldPacket[M]{e, size})
		return
	}
	c.queue.push(e, arrival)
}

// cut stops a direction. What has not left yet is held, or lost if it is a datagram.
func (c *Cluster[M]) cut(from, to NodeID) {
	c.net.Cut(from, to)
	if c.limited {
		c.line(from, to).Clear(c.now, func(e *event[M], size int) { c.depart(c.now, e, size) })
	}
}

// pace applies a new bandwidth to what waits already.
func (c *Cluster[M]) pace(from, to NodeID) {
	if c.limited {
		c.line(from, to).Clear(c.now, func(e *event[M], size int) { c.launch(c.now, e, size) })
	}
}

// abandon drops what a host still has to send on streams that it knows to be dead, as a
// kernel does.
func (c *Cluster[M]) abandon(h *host[M], peer NodeID) {
	dead := func(e *event[M]) bool {
		if e.fin || e.stream >= h.streams[peer] {
			return false
		}
		c.discard(e, "its stream is dead")
		return true
	}
	c.line(h.id, peer).Clear(c.now, func(e *event[M], size int) {
		if !dead(e) {
			c.launch(c.now, e, size)
		}
	})
	c.held = slices.DeleteFunc(c.held, func(p heldPacket[M]) bool { return p.peer == h.id && p.node == peer && dead(p.event) })
}

// discard frees what a message holds that will never arrive.
func (c *Cluster[M]) discard(e *event[M], why string) {
	c.traceLost(e, why)
	c.pool.put(e)
}
