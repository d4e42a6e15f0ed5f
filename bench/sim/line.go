package sim

import (
	"slices"

	"raftzab/bench/network"
	"raftzab/protocols"
)

// A line queues the messages for a link with limited bandwidth. Each element is the arrival event of a
// message. The time of the event is not yet known.
type line[M protocols.Message] = network.Line[*event[M]]

// enableLines makes messages pass through the line of their link. Before this call they go directly to the
// network.
func (c *Cluster[M]) enableLines() {
	c.limited = true
	if c.lines == nil {
		c.lines = make([]line[M], len(c.hosts)*len(c.hosts))
	}
}

func (c *Cluster[M]) line(from, to NodeID) *line[M] { return &c.lines[int(from)*len(c.hosts)+int(to)] }

// transmit sends a message of size bytes at the given time. If the link has limited bandwidth, the message
// waits in its line first.
func (c *Cluster[M]) transmit(at Time, e *event[M], size int) {
	if !c.limited || c.net.IsCut(e.peer, e.node) {
		c.propagate(at, e, size)
		return
	}
	l, speed := c.line(e.peer, e.node), c.net.Bandwidth(e.peer, e.node)
	first := l.Empty()
	switch {
	case first && speed == 0:
		c.propagate(at, e, size)
	case c.datagrams && l.Full(c.now):
		c.discard(e, "too many bytes wait for the link")
	default:
		l.Add(e, size, max(at, c.net.Opens(e.peer, e.node)), speed)
		if first {
			c.scheduleTransmitted(e.peer, e.node)
		}
	}
}

// scheduleTransmitted queues an event for the time at which the first message leaves the line.
func (c *Cluster[M]) scheduleTransmitted(from, to NodeID) {
	if due, ok := c.line(from, to).Due(); ok {
		c.queue.push(c.pool.get(transmitted, to, from, 0), due)
	}
}

// finishTransmit takes the transmitted message from its line and passes it to the network.
func (c *Cluster[M]) finishTransmit(e *event[M]) {
	l := c.line(e.peer, e.node)
	if due, ok := l.Due(); !ok || due != e.at { // the line was cleared after the event was queued
		return
	}
	m := l.Next()
	c.scheduleTransmitted(e.peer, e.node)
	c.propagate(c.now, m, 0)
}

// propagate passes a message to the network, which chooses the arrival time. If a stream is cut, propagate
// holds the message. Size is the number of bytes that the line still has to transmit.
func (c *Cluster[M]) propagate(at Time, e *event[M], size int) {
	if c.datagrams {
		c.sendDatagram(at, e)
		return
	}
	arrival, ok := c.net.Send(at, e.peer, e.node)
	if !ok {
		c.held = append(c.held, heldPacket[M]{e, size})
		return
	}
	c.queue.push(e, arrival)
}

// cut blocks one direction of a link. Messages that have not left the line are held on a stream, and lost if
// they are datagrams.
func (c *Cluster[M]) cut(from, to NodeID) {
	c.net.Cut(from, to)
	if c.limited {
		c.line(from, to).Clear(c.now, func(e *event[M], size int) { c.propagate(c.now, e, size) })
	}
}

// applyBandwidth applies a new bandwidth to the messages that already wait in a line.
func (c *Cluster[M]) applyBandwidth(from, to NodeID) {
	if c.limited {
		c.line(from, to).Clear(c.now, func(e *event[M], size int) { c.transmit(c.now, e, size) })
	}
}

// dropDeadStreams drops the unsent messages to peer on streams that the host knows to be broken. A kernel
// does the same.
func (c *Cluster[M]) dropDeadStreams(h *host[M], peer NodeID) {
	dead := func(e *event[M]) bool {
		if e.reset || e.stream >= h.streams[peer] {
			return false
		}
		c.discard(e, "its stream is dead")
		return true
	}
	c.line(h.id, peer).Clear(c.now, func(e *event[M], size int) {
		if !dead(e) {
			c.transmit(c.now, e, size)
		}
	})
	c.held = slices.DeleteFunc(c.held, func(p heldPacket[M]) bool { return p.peer == h.id && p.node == peer && dead(p.event) })
}

// discard reports a message as lost and frees its event.
func (c *Cluster[M]) discard(e *event[M], why string) {
	c.traceLost(e, why)
	c.pool.put(e)
}
