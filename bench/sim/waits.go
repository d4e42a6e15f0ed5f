package sim

import (
	"slices"

	"raftzab/bench"
	"raftzab/internal/episode"
	"raftzab/protocols"
)

// This file links each step to the step that caused it. Like tracing, it runs only behind c.tracing, and changes no event.

// ReportWaits passes each wait of the following trials to a function when it begins, and completes it afterwards. A timer is
// reported only when it fires, because most timers are replaced before that.
func (c *Cluster[M]) ReportWaits(report func(*episode.Wait)) {
	c.tracing, c.reportWait = true, report
	if c.tcp != nil {
		c.tcp.Observe = func(e *event[M], left Time) { e.wait.Left = left }
	}
}

// beginWait returns a wait that the present step sets off.
func (c *Cluster[M]) beginWait(kind episode.WaitKind, node, peer NodeID) *episode.Wait {
	w := &episode.Wait{Kind: kind, Node: node, Peer: peer, From: c.now, After: c.step}
	if c.reportWait != nil {
		c.reportWait(w)
	} else {
		w.After = nil // a plain trace must not keep all steps in memory
	}
	return w
}

// endWait begins the step for which a server has waited.
func (c *Cluster[M]) endWait(w *episode.Wait, due Time) {
	w.Due, w.To = due, c.now
	c.step = w
}

// beginOutside begins a wait that no server has set off. A client that sends as soon as it has a reply has waited for that.
func (c *Cluster[M]) beginOutside(kind episode.WaitKind, node NodeID) *episode.Wait {
	w := c.beginWait(kind, node, protocols.None)
	if isReaction := kind == episode.Request && w.After != nil && w.After.Kind == episode.Reply && w.After.To == c.now; !isReaction {
		w.After = nil
	}
	return w
}

func (c *Cluster[M]) beginMessage(p *event[M]) {
	p.wait = c.beginWait(episode.Message, p.node, p.peer)
	p.wait.Name, p.wait.IsSnapshot = c.cfg.KindName(p.msg.Kind()), p.snapshot != nil
	c.step.Sends = true
	last := &c.hosts[p.peer].lastSent[p.node]
	if *last != nil {
		p.wait.Previous, (*last).Next = (*last).From, c.now
	}
	*last = p.wait
	if to := c.hosts[p.node]; to.up && to.node != nil {
		leader, other := c.hosts[p.peer].node.Status(), to.node.Status()
		if other.Role == protocols.Leader {
			leader, other = other, leader
		}
		if leader.Role == protocols.Leader && other.Last.Less(leader.Committed) {
			p.wait.Behind = max(leader.Committed.Index, other.Last.Index+1) - other.Last.Index
		}
	}
}

func (c *Cluster[M]) beginReply(e *event[M]) {
	e.wait = c.beginWait(episode.Reply, e.node, protocols.None)
	e.wait.ID, e.wait.IsRefusal = e.reply.ID, e.reply.Outcome != bench.OK
}

// A timerOrigin is the step that first asked for a timer. Later steps repeat the same time until the deadline changes.
type timerOrigin struct {
	wakeAt Time
	step   *episode.Wait
}

// rememberedTimers is how many earlier timers can hide a deadline without changing its origin.
const rememberedTimers = 16

func (h *host[M]) originOfTimer() int {
	return slices.IndexFunc(h.timers, func(o timerOrigin) bool { return o.wakeAt == h.wakeAt })
}

// followTicks finds the origin of a timeout that a server counts in ticks, because no single timer has its length. It is the last
// step that can have restarted the count.
func (h *host[M]) followTicks(w *episode.Wait) {
	restarts := func(x *episode.Wait) bool {
		return x.Has(protocols.RoleChanged, protocols.PreVoteBegan, protocols.RoundBegan, protocols.VoteCast, protocols.Activated)
	}
	if w.Kind == episode.Timer && restarts(w) && w.After.Kind == episode.Timer && !restarts(w.After) {
		w.After, w.From = h.restarted, h.restarted.To
		w.IsCounted = true
	}
	if h.restarted == nil || restarts(w) || w.Kind == episode.Message && w.After.Role == protocols.Leader {
		h.restarted = w
	}
}

// endStep records what a step has left behind.
func (c *Cluster[M]) endStep(h *host[M]) {
	w, status := c.step, h.node.Status()
	w.Role, w.Serves = status.Role, status.Active
	if c.reportWait != nil {
		h.followTicks(w)
	}
	if h.originOfTimer() < 0 {
		h.timers = append(h.timers[max(0, len(h.timers)-rememberedTimers):], timerOrigin{h.wakeAt, c.step})
	}
	if len(h.writes) > h.syncCount && h.nextSync == nil {
		h.nextSync = c.beginWait(episode.Fsync, h.id, protocols.None)
	}
}

func (c *Cluster[M]) endTimer(h *host[M], due Time) {
	c.step = h.timers[h.originOfTimer()].step
	w := c.beginWait(episode.Timer, h.id, protocols.None)
	w.From, w.Drift = c.step.To, h.clock.drift
	c.endWait(w, due)
}

func (c *Cluster[M]) noteEvent(e *protocols.Event) {
	c.step.Events |= 1 << e.Kind
	switch {
	case e.Kind == protocols.Applied, e.Kind == protocols.Restored:
		c.step.Applied = e.At
	case e.Kind == protocols.Processed && c.step.Kind == episode.Timer:
		c.step.Kind = episode.Work
	}
}
