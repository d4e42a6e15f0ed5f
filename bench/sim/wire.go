package sim

import (
	"fmt"

	"raftzab/bench/kv"
	"raftzab/bench/trace"
	"raftzab/protocols"
)

// A packet is a message, or the end of a stream, on its way. Streams are
// numbered upwards over the whole run. Each end knows the number of the stream
// that it uses; an end that dies, and one that comes back, takes a new one, and
// whoever meets a number greater than its own learns that the old stream broke.
type packet[M protocols.Message] struct {
	stream uint32
	fin    bool   // the kernel says that the streams before this one are dead
	traced uint32 // the number of the message in a trace; 0: nobody traces, or it is none
	msg    M
	image  *kv.Image // of the chunk in msg
	cause  cause
}

// A heldPacket waits for a cut to end. It is the event of its arrival, and the bytes that
// it still needs of its line.
type heldPacket[M protocols.Message] struct {
	*event[M]
	size int
}

// send puts a message on its way to its receiver.
func (c *Cluster[M]) send(h *host[M], m *protocols.Envelope[M]) {
	to := c.hosts[m.To]
	e := c.pool.get(deliver, m.To, h.id, to.life)
	e.stream, e.fin, e.traced, e.cause = h.streams[m.To], false, 0, c.cause.next()
	if e.cause.hops > 0 {
		c.caused[e.cause.op]++
	}
	if !c.datagrams {
		h.spoken[m.To] = max(h.spoken[m.To], e.stream)
		to.spoken[h.id] = max(to.spoken[h.id], e.stream)
	}
	kind, size, chunk := c.cfg.Summary(&m.Msg)
	if e.image = nil; chunk.Length > 0 {
		e.image = h.content(m, chunk)
		size += int(chunk.Length)
	}
	c.fold(uint64(kind)<<40 ^ uint64(size)) // what is said, not only when
	if c.cfg.Witness != nil {
		c.cfg.Witness.Sent(c.now, e.peer, e.node, kind, size)
	}
	if e.msg = m.Msg; c.tracing {
		c.traceSent(e)
	}
	at := c.departure(h)
	if !c.limited && !c.datagrams { // the usual case, with fewer calls
		if arrival, ok := c.net.Send(at, e.peer, e.node); ok {
			c.queue.push(e, arrival)
			return
		}
	}
	c.launch(at, e, size)
}

// hangUp tells a peer that the streams before the given one are dead.
func (c *Cluster[M]) hangUp(h *host[M], to NodeID, stream uint32) {
	e := c.pool.get(deliver, to, h.id, c.hosts[to].life)
	e.packet = packet[M]{fin: true, stream: stream}
	c.launch(c.now, e, 0)
}

// cast sends a datagram. The network decides whether it is lost, and whether it arrives twice.
func (c *Cluster[M]) cast(now Time, e *event[M]) {
	a := c.net.Cast(now, e.peer, e.node)
	if a.Count == 0 {
		c.discard(e, c.gap(e.peer, e.node))
		return
	}
	if c.queue.push(e, a.At[0]); a.Count > 1 {
		twin := c.pool.get(deliver, e.node, e.peer, e.life)
		if twin.packet = e.packet; c.tracing {
			c.traceSent(twin)
		}
		c.queue.push(twin, a.At[1])
	}
}

// mend ends a cut: what was held goes out again.
func (c *Cluster[M]) mend(from, to NodeID) {
	if !c.net.IsCut(from, to) {
		return
	}
	c.net.Mend(c.now, from, to)
	kept := c.held[:0]
	for _, p := range c.held {
		if p.peer != from || p.node != to {
			kept = append(kept, p)
		} else {
			c.launch(c.now, p.event, p.size)
		}
	}
	c.held = kept
}

// hurry has the network tell again when the messages of a stream arrive, because their link
// has changed. A machine without power sends nothing again.
func (c *Cluster[M]) hurry(from, to NodeID) {
	if h := c.hosts[from]; c.datagrams || !h.up && !h.refuses {
		return
	}
	under := c.queue.remove(func(e *event[M]) bool { return e.kind == deliver && e.peer == from && e.node == to })
	var due []Time
	for _, e := range under {
		due = append(due, e.at)
	}
	c.net.Again(c.now, from, to, due)
	for i, e := range under {
		e.at = due[i]
		c.queue.restore(e)
	}
}

// silence drops what a machine still has to send.
func (c *Cluster[M]) silence(from NodeID) {
	kept := c.held[:0]
	for _, p := range c.held {
		if p.peer == from {
			c.discard(p.event, "its sender is down")
		} else {
			kept = append(kept, p)
		}
	}
	c.held = kept
	if c.limited {
		for to := range c.hosts {
			c.line(from, NodeID(to)).Clear(c.now, func(e *event[M], _ int) { c.discard(e, "its sender is down") })
		}
	}
}

// arrive reports whether a node receives the message in a packet. The packet must belong to
// a stream that this life of the node knows or can learn of. A datagram was sent to one life.
func (c *Cluster[M]) arrive(h *host[M], p *event[M]) bool {
	if !h.up || c.datagrams && h.life != p.life {
		c.traceLost(p, "its receiver is down")
		if !c.datagrams && h.refuses && !p.fin { // the process is dead; its kernel answers with a reset
			c.streams++
			h.streams[p.peer] = c.streams
			c.hangUp(h, p.peer, c.streams)
		}
		return false // where the machine is off nobody answers; the sender learns when it is back
	}
	switch mine := h.streams[p.peer]; {
	case c.datagrams:
	case p.fin:
		if mine < p.stream {
			c.disconnect(h, p.peer, p.stream)
		}
		return false
	case p.stream < mine: // into a dead stream: the kernel answers with a reset
		c.traceLost(p, "its stream is dead")
		c.hangUp(h, p.peer, mine)
		return false
	case p.stream > mine: // from a new stream: the old one broke
		if c.disconnect(h, p.peer, p.stream); p.stream < h.streams[p.peer] {
			c.traceLost(p, "its stream is dead")
			return false
		}
	}
	return true
}

// disconnect tells a node that the streams with peer before the given one are
// dead. It goes on with that one, or with what a peer that is back has since.
func (c *Cluster[M]) disconnect(h *host[M], peer NodeID, stream uint32) {
	h.streams[peer] = stream
	if p := c.hosts[peer]; p.up {
		h.streams[peer] = max(stream, p.streams[h.id])
	}
	if c.limited {
		c.abandon(h, peer)
	}
	if c.tracing {
		c.trace(trace.Event{Kind: trace.Broken, Node: h.id, Peer: peer, Text: fmt.Sprintf("stream with %d broke", peer)})
	}
	h.node.Disconnected(h.clock.read(c.now), peer, &c.out)
	c.carryOut(h)
}
