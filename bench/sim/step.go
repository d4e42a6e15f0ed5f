package sim

import (
	"fmt"

	"raftzab/internal/episode"
	"raftzab/internal/trace"
)

// handleEvent passes an event to its node and executes the node's output.
func (c *Cluster[M]) handleEvent(h *host[M], e *event[M]) {
	c.cause = cause{}
	switch e.kind {
	case deliver:
		if usual := !c.datagrams && h.up && !e.reset && e.stream == h.streams[e.peer]; !usual && !c.acceptPacket(h, e) {
			return
		}
		if c.tracing {
			c.traceReceived(e)
		}
		if e.snapshot != nil {
			h.storeChunk(e.msg.Chunk(), e.snapshot)
		}
		c.cause = e.cause
		h.node.Receive(h.clock.localTime(c.now), e.peer, &e.msg, &c.out)
	case submit:
		if !c.admitRequest(h, e) {
			return
		}
		h.node.Submit(h.clock.localTime(c.now), e.request[:], &c.out)
	case fsynced:
		if h.incarnation != e.incarnation || h.syncCount == 0 || e.at != h.syncEnd { // the process has stopped, or the fsync was rescheduled
			return
		}
		if !c.endFsync(h, h.thisSync, e.at) {
			return
		}
		seq := h.finishSync()
		c.cause = h.syncCause
		if c.cfg.Witness != nil {
			c.cfg.Witness.Persisted(c.now, h.id, seq)
		}
		h.node.Persisted(h.clock.localTime(c.now), seq, &c.out)
	case snapshotSaved:
		if h.incarnation != e.incarnation || h.saving == nil || e.at != h.saveEnd {
			return
		}
		if !c.endFsync(h, h.save, e.at) {
			return
		}
		if s, ok := h.finishSave(); ok {
			if c.tracing {
				c.emitTrace(trace.Event{Kind: trace.Disk, Node: h.id, Text: fmt.Sprintf("the image of %v is durable", s.At)})
			}
			h.node.Compact(h.clock.localTime(c.now), s, &c.out)
		} else {
			c.out.Wake = h.wakeAt // keep the timer, because the node was not called
		}
	case timerFired:
		if h.incarnation != e.incarnation || e.at != h.timerAt { // the process has stopped, or an earlier timer event replaced e
			return
		}
		h.timerAt = 0
		if h.wakeAt == 0 {
			return
		}
		now := h.clock.localTime(c.now)
		if now < h.wakeAt { // the node has postponed its timer
			c.armTimer(h)
			return
		}
		if c.delayTimer(h) {
			return
		}
		if c.tracing {
			c.endTimer(h, e.at)
		}
		h.node.Wake(now, &c.out)
	}
	c.carryOut(h)
}

// endFsync reports whether an fsync has succeeded. If it has not, the process crashes.
func (c *Cluster[M]) endFsync(h *host[M], w *episode.Wait, due Time) bool {
	if c.tracing {
		c.endWait(w, due)
	}
	if h.failNext {
		c.failFsync(h)
		return false
	}
	return true
}

// flushObservations passes the collected events to the handler.
func (c *Cluster[M]) flushObservations() {
	for i := 0; i < len(c.observed); i++ { // Observe may append further events
		c.handler.Observe(c.now, c.observed[i].node, c.observed[i].event)
	}
	c.observed = c.observed[:0]
}
