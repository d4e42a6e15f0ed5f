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
	from   NodeID
	stream uint32
	fin    bool   // the kernel says that the streams before this one are dead
	traced uint32 // the number of the message in a trace; 0: nobody traces, or it is none
	msg    M
	image  *kv.Image // of the chunk in msg
	cause  cause
}

// A heldPacket waits for a cut to end. It is the event of its arrival, and the bytes that
// it still needs of its line.
type heldPacket struct {
	event
	size int
}

// send puts a message on its way to its receiver.
func (c *Cluster[M]) send(h *host[M], m *protocols.Envelope[M]) {
	msg := any(&m.Msg).(protocols.Message) // a pointer, or each call would copy the message
	kind, size := msg.Kind(), msg.Size()
	var image *kv.Image
	if chunk := msg.Chunk(); chunk.Length > 0 {
		image = h.content(m, chunk)
		size += int(chunk.Length)
	}
	c.fold(uint64(kind)<<40 ^ uint64(size)) // what is said, not only when
	if c.cfg.Witness != nil {
		c.cfg.Witness.Sent(c.now, h.id, m.To, kind, size)
	}
	slot, p := c.packets.room() // written in place: a message is large
	p.from, p.stream, p.fin, p.traced, p.image, p.cause = h.id, h.streams[m.To], false, 0, image, c.cause.next()
	p.msg = m.Msg
	if p.cause.hops > 0 {
		c.caused[p.cause.op]++
	}
	if c.tracing {
		c.traceSent(p, m.To)
	}
	to := c.hosts[m.To]
	if !c.datagrams {
		h.spoken[m.To], to.spoken[h.id] = max(p.stream, h.spoken[m.To]), max(p.stream, to.spoken[h.id])
	}
	c.launch(c.departure(h), event{slot: slot, header: header{deliver, m.To, h.id, to.life}}, size)
}

// hangUp tells a peer that the streams before the given one are dead.
func (c *Cluster[M]) hangUp(h *host[M], to NodeID, stream uint32) {
	slot, p := c.packets.room()
	*p = packet[M]{from: h.id, fin: true, stream: stream}
	c.launch(c.now, event{slot: slot, header: header{deliver, to, h.id, c.hosts[to].life}}, 0)
}

// cast sends a datagram. The network decides whether it is lost, and whether it arrives twice.
func (c *Cluster[M]) cast(now Time, e event) {
	a := c.net.Cast(now, e.peer, e.node)
	if a.Count == 0 {
		c.discard(e, c.gap(e.peer, e.node))
	}
	for i, at := range a.At[:a.Count] {
		if i > 0 {
			slot, p := c.packets.room()
			*p = *c.packets.at(e.slot)
			if e.slot = slot; c.tracing {
				c.traceSent(p, e.node) // the copy
			}
		}
		e.at = at
		c.queue.push(e)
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
	under := c.queue.remove(func(e *event) bool { return e.kind == deliver && e.peer == from && e.node == to })
	var due []Time
	for _, e := range under {
		due = append(due, e.at)
	}
	c.net.Again(c.now, from, to, due)
	for i, e := range under {
		e.at = due[i]
		c.queue.push(e)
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
			c.line(from, NodeID(to)).Clear(c.now, func(e event, _ int) { c.discard(e, "its sender is down") })
		}
	}
}

// arrive takes a packet to its node, if it belongs to a stream that this life
// of the node knows or can learn of. A datagram was sent to one life.
func (c *Cluster[M]) arrive(h *host[M], p *packet[M], life uint32) {
	if c.datagrams {
		if h.life == life && h.up { // else it was for a life that is over, or for nobody
			c.receive(h, p)
		} else if c.tracing {
			c.traceLost(p, h.id, "its receiver is down")
		}
		return
	}
	if !h.up {
		if c.tracing {
			c.traceLost(p, h.id, "its receiver is down")
		}
		if h.refuses && !p.fin { // the process is dead; its kernel answers with a reset
			c.streams++
			h.streams[p.from] = c.streams
			c.hangUp(h, p.from, c.streams)
		}
		return // where the machine is off nobody answers; the sender learns when it is back
	}
	switch mine := h.streams[p.from]; {
	case p.fin:
		if mine < p.stream {
			c.disconnect(h, p.from, p.stream)
		}
		return
	case p.stream < mine: // into a dead stream: the kernel answers with a reset
		if c.tracing {
			c.traceLost(p, h.id, "its stream is dead")
		}
		c.hangUp(h, p.from, mine)
		return
	case p.stream > mine: // from a new stream: the old one broke
		if c.disconnect(h, p.from, p.stream); p.stream < h.streams[p.from] {
			if c.tracing {
				c.traceLost(p, h.id, "its stream is dead")
			}
			return
		}
	}
	c.receive(h, p)
}

// receive hands a message to its node, and before it the content that came along.
func (c *Cluster[M]) receive(h *host[M], p *packet[M]) {
	if c.tracing {
		c.trace(trace.Event{Kind: trace.Received, Node: p.from, Peer: h.id, Message: p.traced, Text: p.msg.String()})
	}
	if p.image != nil {
		h.putAside(p.msg.Chunk(), p.image)
	}
	c.cause = p.cause
	h.node.Receive(h.clock.read(c.now), p.from, p.msg, &c.out)
	c.carryOut(h)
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
