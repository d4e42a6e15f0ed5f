package protocoltest

import (
	"fmt"
	"slices"

	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A link is one direction of the channel between two nodes.
type link[M protocols.Message] struct {
	queue  []packet[M] // packets in the order of arrival
	breaks int         // number of queued packets that report a broken stream
	cut    bool        // true if the link is blocked; stream packets wait, and datagrams are lost

	// If notifyOnBoot is set, the sender learns of the broken stream when the receiver restarts.
	notifyOnBoot bool
}

type packet[M protocols.Message] struct {
	msg     M
	content *kv.Image // snapshot that the message's chunk belongs to
	broken  bool      // the packet reports a broken stream, and carries no message
	due     instant
}

// send queues m for delivery. On a stream, m is lost if the receiver is down, or if the sender has not yet
// learned that the stream broke. So a restarted node never receives a message from before its restart.
//
// The packet gets the content of its snapshot chunk at once, because the sender may delete the snapshot
// before the packet arrives.
func (w *world[M]) send(h *host[M], to nodeID, m M) {
	from := h.id
	if int(to) >= len(w.hosts) {
		panic(violation(fmt.Sprintf("node %d: sends %v to %d, which is no node", from, m, to)))
	}
	l := &w.links[from][to]
	content := h.chunkSource(from, m.Chunk())
	switch p := (packet[M]{msg: m, content: content, due: w.now + w.delay}); {
	case w.datagrams && l.cut:
		w.notify.lost(from, to, m)
	case w.datagrams:
		l.pushDatagram(p)
	case !w.hosts[to].up:
		l.notifyOnBoot = true
		w.notify.lost(from, to, m)
	case w.links[to][from].breaks > 0:
		w.notify.lost(from, to, m)
	default:
		l.push(p)
	}
}

// push appends a packet, and delays it if necessary to keep the stream in order.
func (l *link[M]) push(p packet[M]) {
	if n := len(l.queue); n > 0 {
		p.due = max(p.due, l.queue[n-1].due)
	}
	if p.broken {
		l.breaks++
	}
	l.queue = append(l.queue, p)
}

// pushDatagram inserts a packet in the order of arrival times.
func (l *link[M]) pushDatagram(p packet[M]) {
	i := len(l.queue)
	for i > 0 && p.due < l.queue[i-1].due {
		i--
	}
	l.queue = slices.Insert(l.queue, i, p)
}

// sendBreak queues a notification that the stream broke. The notification arrives after the packets in
// flight.
func (w *world[M]) sendBreak(from, to nodeID) {
	w.links[from][to].push(packet[M]{broken: true, due: w.now + w.delay})
}

// deliverNext removes the first packet from a link and delivers it.
func (w *world[M]) deliverNext(from, to nodeID) {
	l := &w.links[from][to]
	p := l.queue[0]
	l.queue = slices.Delete(l.queue, 0, 1)
	if p.broken {
		l.breaks--
	}
	w.deliver(from, to, p)
}

func (w *world[M]) deliver(from, to nodeID, p packet[M]) {
	h := w.hosts[to]
	switch {
	case !h.up && p.broken:
		return
	case !h.up: // only datagrams can reach a node that is down
		w.notify.lost(from, to, p.msg)
		return
	case p.broken:
		w.notify.broke(to, from)
		h.node.Disconnected(w.clock(h), from, &w.out)
	default:
		w.notify.arrived(from, to, p.msg)
		h.storeChunk(p.msg.Chunk(), p.content, h.disk.Snapshot.At)
		h.node.Receive(w.clock(h), from, &p.msg, &w.out)
	}
	w.processOutput(h)
}

// dropMessages removes and returns the queued messages. It keeps the notifications of broken streams.
func (l *link[M]) dropMessages() (lost []M) {
	kept := l.queue[:0]
	for _, p := range l.queue {
		if p.broken {
			kept = append(kept, p)
		} else {
			lost = append(lost, p.msg)
		}
	}
	l.queue = kept
	return lost
}

// drop discards the messages in flight from a to b. If the nodes use a stream, the stream breaks. The
// messages that b had sent still arrive, and then both nodes learn of the break.
func (w *world[M]) drop(a, b nodeID) {
	for _, m := range w.links[a][b].dropMessages() {
		w.notify.lost(a, b, m)
	}
	if !w.datagrams {
		w.sendBreak(a, b)
		w.sendBreak(b, a)
	}
}

// duplicate delivers count datagrams from the front of the queue. It leaves them in the queue, so they arrive
// again later.
func (w *world[M]) duplicate(from, to nodeID, count int) {
	for _, p := range slices.Clone(w.links[from][to].queue[:count]) {
		w.deliver(from, to, p)
	}
}

// reorder reverses the order of the datagrams in flight.
func (w *world[M]) reorder(from, to nodeID) {
	q := w.links[from][to].queue
	for i, j := 0, len(q)-1; i < j; i, j = i+1, j-1 {
		q[i], q[j] = q[j], q[i]
		q[i].due, q[j].due = q[j].due, q[i].due
	}
}

// partition cuts the links between all nodes that do not share a group. A node in no group is isolated.
// Overlapping groups create a partial partition.
func (w *world[M]) partition(groups [][]nodeID) {
	w.setCuts(func(a, b nodeID) bool {
		return !slices.ContainsFunc(groups, func(g []nodeID) bool { return slices.Contains(g, a) && slices.Contains(g, b) })
	})
}

// heal unblocks all links.
func (w *world[M]) heal() { w.setCuts(func(a, b nodeID) bool { return false }) }

func (w *world[M]) setCuts(cut func(a, b nodeID) bool) {
	for _, a := range w.members() {
		for _, b := range w.members() {
			w.setCut(a, b, cut(a, b))
		}
	}
}

// setCut blocks or unblocks the link from a to b. After unblocking, the waiting packets of a stream are
// retransmitted and arrive after the usual network delay.
func (w *world[M]) setCut(a, b nodeID, cut bool) {
	l := &w.links[a][b]
	if l.cut && !cut {
		d := w.now + w.delay
		for i := range l.queue {
			l.queue[i].due = max(l.queue[i].due, d)
		}
	}
	l.cut = cut
	if cut && w.datagrams {
		for _, m := range l.dropMessages() {
			w.notify.lost(a, b, m)
		}
	}
}
