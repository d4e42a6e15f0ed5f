package sim

import (
	"slices"

	"raftzab/bench"
	"raftzab/bench/internal/cpu"
	"raftzab/protocols"
)

// With Config.Costs, a server works like the event loop of a live one. It takes all waiting input as one batch, and passes
// all requests to its node in one call. The output leaves when the processor has paid for the whole batch. Input that arrives
// meanwhile forms the next batch, so a busy server has larger batches.

// A batch is the state of that loop.
type batch[M protocols.Message] struct {
	busy   bool        // a cpuDone event is queued
	output []output[M] // messages and replies that leave with that event
	budget cpu.Budget

	work         cpu.Work
	heard, spoke []NodeID // the peers of the batch's input and output
	requests     []bench.Request
}

// An output is the arrival event of a message or a reply, and its size.
type output[M protocols.Message] struct {
	*event[M]
	size int
}

func (b *batch[M]) reset() { *b = batch[M]{output: b.output[:0]} }

// enqueueBatch adds an event to the next batch. The exception is a cpuDone event, which ends the present one.
func (c *Cluster[M]) enqueueBatch(h *host[M], e *event[M]) {
	if e.kind != cpuDone {
		h.cpu.waiting = append(h.cpu.waiting, e)
		c.wakeLoop(h)
		return
	}
	switch {
	case h.incarnation != e.incarnation:
	case c.now < h.cpu.doneAt: // a pause has delayed the processor
		c.schedule(h, cpuDone, h.cpu.doneAt)
	default:
		c.releaseOutput(h)
		c.runBatch(h)
	}
	c.pool.put(e)
}

// wakeLoop starts an idle loop just after the present instant, so that all input of the instant is in one batch.
func (c *Cluster[M]) wakeLoop(h *host[M]) {
	if !h.batch.busy {
		h.batch.busy, h.cpu.doneAt = true, c.now+1
		c.schedule(h, cpuDone, h.cpu.doneAt)
	}
}

// runBatch passes the waiting input to the node, in the order of a live server: requests follow messages, and the timer comes
// last.
func (c *Cluster[M]) runBatch(h *host[M]) {
	b, k, incarnation := &h.batch, &h.cpu, h.incarnation
	if len(k.waiting) == 0 {
		b.busy = false
		return
	}
	b.work = cpu.Work{}
	b.heard, b.spoke = b.heard[:0], b.spoke[:0]
	turn := func(e *event[M]) int { return slices.Index([]kind{submit, timerFired}, e.kind) }
	slices.SortStableFunc(k.waiting, func(x, y *event[M]) int { return turn(x) - turn(y) })
	for k.head < len(k.waiting) { // A failed fsync stops the process, which empties the list.
		e := k.waiting[k.head]
		k.head++
		if e.kind == submit {
			c.collectRequest(h, e)
		} else {
			c.countInput(h, e)
			c.handleEvent(h, e)
		}
		c.pool.put(e)
	}
	if h.incarnation != incarnation {
		return
	}
	k.waiting, k.head = k.waiting[:0], 0
	b.work.IOs = len(b.heard) + len(b.spoke)
	if h.syncCount == 0 && len(h.writes) > 0 {
		b.work.IOs++
	}
	k.doneAt = b.budget.Finish(c.now, c.cfg.Costs.Of(b.work), c.cfg.Costs.Quota)
	c.schedule(h, cpuDone, k.doneAt)
}

// collectRequest adds a request to those of the batch. After the last one, it submits them.
func (c *Cluster[M]) collectRequest(h *host[M], e *event[M]) {
	b, k := &h.batch, &h.cpu
	if c.admitRequest(h, e) {
		b.requests = append(b.requests, e.request[0])
	}
	if isLast := k.head == len(k.waiting) || k.waiting[k.head].kind != submit; isLast && len(b.requests) > 0 {
		b.work.Requests += len(b.requests)
		c.cause = causeOfBatch(b.requests)
		h.node.Submit(h.clock.localTime(c.now), b.requests, &c.out)
		b.requests = b.requests[:0]
		c.carryOut(h)
	}
}

func (c *Cluster[M]) countInput(h *host[M], e *event[M]) {
	if e.kind == deliver && !e.reset {
		h.batch.heard = c.countMessage(h, &e.msg, h.batch.heard, e.peer)
	}
}

// countMessage adds a message to the work of a batch, and its peer to a list.
func (c *Cluster[M]) countMessage(h *host[M], m *M, peers []NodeID, peer NodeID) []NodeID {
	h.batch.work.Messages++
	if c.cfg.Entries != nil {
		h.batch.work.Entries += c.cfg.Entries(m)
	}
	if slices.Contains(peers, peer) {
		return peers
	}
	return append(peers, peer)
}

// holdOutput keeps a message or a reply until the end of the batch.
func (c *Cluster[M]) holdOutput(h *host[M], e *event[M], size int) {
	if e.kind == deliver {
		h.batch.spoke = c.countMessage(h, &e.msg, h.batch.spoke, e.node)
	}
	h.batch.output = append(h.batch.output, output[M]{e, size})
	c.wakeLoop(h)
}

// releaseOutput sends the output of the finished batch, and starts the fsync of its writes.
func (c *Cluster[M]) releaseOutput(h *host[M]) {
	for _, o := range h.batch.output {
		switch {
		case o.kind == replyArrived && *c.connection(o.reply.ID.Session, h.id) != o.connection:
			c.pool.put(o.event)
		case o.kind == replyArrived:
			c.answer(o.event, o.size)
		case !c.datagrams && o.stream < h.streams[o.node]:
			c.discardMessage(o.event, "its stream is dead")
		case c.peersUseTCP:
			c.sendOverTCP(c.now, o.event, o.size)
		default:
			c.transmit(c.now, o.event, o.size)
		}
	}
	h.batch.output = h.batch.output[:0]
	if h.syncCount == 0 && len(h.writes) > 0 {
		c.sync(h)
	}
}

// dropOutput discards the output of a process that stops.
func (c *Cluster[M]) dropOutput(h *host[M]) {
	for _, o := range h.batch.output {
		if o.kind == deliver {
			c.traceLost(o.event, "its sender is down")
		}
		c.pool.put(o.event)
	}
	h.batch.reset()
}
