package run

import (
	"context"
	"slices"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/fault"
	"raftzab/internal/safety"
	"raftzab/protocols"
)

// runStep is how long the system runs before the handler checks again whether the trial is done.
const runStep = Time(10_000_000)

// connectTime is the time that live clients need to connect. Clients therefore start this much earlier than
// the end of the warm-up.
const connectTime = Time(300_000_000)

// A trialHandler is the bench.Handler of a trial. It injects the faults, runs the clients, and passes events
// and replies to the meters. The same code serves every system, in virtual and in real time.
type trialHandler struct {
	cell          *Cell
	sys           bench.System
	poster        poster            // the system as a poster, or nil if it is not one
	request       bench.Request     // the request that was sent last
	checks        *check.Invariants // nil in live trials
	failover      failoverMeter
	cause         causeTracker
	probes        prober
	load          *loadMeter     // nil without a workload
	safety        *safetyMeter   // nil unless the trial is live and has probes or a workload
	record        *safety.Record // nil unless the trial is live
	requests      requestSender
	scheduler     faultScheduler
	figure16      *figure16Setup // nil unless Settings.Staged is true
	availability  availabilityMeter
	join          joinMeter
	snapshots     snapshotMeter
	timers        timerMeter
	splitBrain    splitBrainMeter
	recovery      recoveryMeter
	timeline      timeline
	trial         int
	base          Time // start of the trial on the system's clock
	now           Time // time up to which the system has run
	probed        bool
	awaitStepDown bool // whether the trial continues until the old leader steps down
	hidesMessages bool // whether the driver cannot report the system's messages and internal waits
	active        activeFaults
	err           error

	onLog func(node NodeID, after protocols.EntryID, entries []protocols.Entry) // receives log changes; may be nil
}

// A poster is a system that accepts requests without copying them. See sim.Cluster.Post.
type poster interface {
	Post(to NodeID, r *bench.Request)
}

// prepare resets the handler and its meters for a trial. The argument base is the trial's start time.
func (h *trialHandler) prepare(sys bench.System, trial int, probed bool, base Time) {
	h.sys, h.base, h.trial, h.probed, h.err = sys, base, trial, probed, nil
	h.poster, _ = sys.(poster)
	h.active = activeFaults{down: h.active.down[:0]}
	s := &h.cell.Settings
	h.scheduler.reset(h.cell, trial)
	h.awaitStepDown = slices.Contains(s.Columns, "overlap_ms")
	h.failover.reset()
	h.cause.reset(s, h.failover.protocol)
	h.availability.reset(s)
	h.availability.countLevel = h.availability.countLevel && !h.join.unsupported
	h.join.reset(s, probed)
	h.snapshots.reset(s)
	h.timers.reset(s)
	h.requests.reset(s, h.failover.protocol, probed)
	h.splitBrain.reset(s, probed)
	h.recovery.reset(s)
	h.timeline.reset(s, trial, probed, base+s.Warmup.Time())
	if h.figure16 != nil {
		h.figure16.reset(s.Cluster.Voters, s.memberCount(), h.cell.Seed, trial)
	}
	if len(s.Faults) == 0 {
		h.failover.begun, h.failover.t0 = true, base // without faults, measure the first election
		// A first leader counts only if its term is at least the highest initial term. A leader with a lower
		// term will be deposed.
		for _, r := range s.initialRegisters() {
			h.failover.termsDiffer, h.failover.oldEpoch = true, max(h.failover.oldEpoch+1, r[0])-1
		}
	}
	start := base + s.Warmup.Time()
	if h.cell.Mode == Live {
		start = max(base, start-connectTime)
	}
	h.probes.reset(s.Cluster.Voters, s.Probe.Interval.Time(), start)
	if h.load == nil {
		h.load = newLoadMeter(h)
	}
	if h.load != nil {
		from := base + s.Warmup.Time()
		h.load.reset(h.cell.Seed, trial, max(base, from-connectTime), from)
	}
	if h.checks != nil {
		h.checks.Reset()
	}
	if h.safety != nil {
		h.safety.reset(h.cell)
	}
}

// resetSequences restarts the sequence numbers of all clients. Call it only for new servers.
func (h *trialHandler) resetSequences() {
	h.probes.resetSequences()
	h.splitBrain.resetSequences()
	if h.load != nil {
		h.load.clients.Restart()
	}
}

// run runs the trial until all measurements are complete. It stops earlier at the time limit, or when ctx is
// canceled.
func (h *trialHandler) run(ctx context.Context) error {
	limit := h.base + h.cell.Settings.Limit.Time()
	for t := h.base; t < limit && !h.isDone() && ctx.Err() == nil; {
		next := t + runStep
		if !h.failover.begun { // the trial cannot end before the next fault
			next = max(next, h.base+h.scheduler.Next())
		}
		t = h.availability.nextStop(min(next, limit))
		if err := h.sys.Run(h, t); err != nil {
			return err
		}
		h.availability.poll(t, h.cell.Settings.memberCount(), h.sys)
		h.now, h.cause.atLimit = t, t == limit || h.availability.ended
		h.pollCause(t)
		if h.availability.ended {
			h.timeline.finish(t, &h.probes, h.sys)
		}
		if h.err != nil {
			return h.err
		}
	}
	h.cause.atLimit = true
	h.pollCause(h.now)
	h.timeline.finish(h.now, &h.probes, h.sys)
	return nil
}

func (h *trialHandler) isDone() bool {
	if h.checks != nil && h.checks.Violation() != nil {
		return true
	}
	if h.availability.length > 0 {
		return h.availability.ended && (h.load == nil || h.load.clients.Idle())
	}
	noMoreFaults := h.scheduler.Next() == 0
	if !h.join.isDone(noMoreFaults) || !h.splitBrain.isDone(noMoreFaults) {
		return false
	}
	if r := &h.recovery; r.enabled && !(r.t0 == 0 && noMoreFaults) {
		return r.isDone(h.probed) && (h.failoverIsDone() || h.leaderHasSurvived())
	}
	return h.failoverIsDone()
}

// Wake runs the faults, clients and meters that are due. Wake must be fast, because it is called for every
// probe write. So it skips the parts that the trial does not use.
func (h *trialHandler) Wake(now Time) (next Time) {
	if h.figure16 != nil && !h.figure16.committed {
		return h.figure16.wake(now, h)
	}
	if h.timeline.width != 0 {
		next = h.timeline.wake(now, &h.probes, h.sys) // comes first, so that faults and writes at this instant count in the new window
	}
	if due := h.scheduler.Next(); due != 0 && due <= max(now-h.base, 1) {
		h.injectDue(now)
	}
	if due := h.scheduler.Next(); due != 0 {
		next = earlierTime(next, h.base+due)
	}
	if h.availability.length != 0 {
		next = earlierTime(next, h.observeAfterWarmup(now))
	}
	if h.probed {
		next = earlierTime(next, h.probes.wake(now, h))
	}
	if h.load != nil {
		next = earlierTime(next, h.load.clients.Wake(now))
	}
	if len(h.requests.pending) > 0 {
		next = earlierTime(next, h.requests.wake(now, h))
	}
	if h.splitBrain.enabled {
		next = earlierTime(next, h.splitBrain.wake(now, h))
	}
	if h.recovery.inProgress() {
		next = earlierTime(next, h.recovery.wake(now, h.sys))
	}
	return next
}

// currentLeader returns the current leader, or None.
func (h *trialHandler) currentLeader() NodeID {
	return fault.Leading(h.cell.Settings.Cluster.Voters, h.sys)
}

// submit sends a client's request and reports it to the checks.
func (h *trialHandler) submit(now Time, to NodeID, r bench.Request) {
	h.request = r
	h.post(now, to)
}

// post is like the method submit, but sends h.request without copying it.
func (h *trialHandler) post(now Time, to NodeID) {
	if h.poster != nil {
		h.poster.Post(to, &h.request)
	} else {
		if h.safety != nil {
			h.safety.onRequest(now, to, &h.request)
		}
		h.sys.Submit(to, h.request)
	}
	if h.checks != nil {
		h.checks.Asked(now, to, &h.request)
	}
}

// Reply passes a reply to the checks, the meters and the clients.
func (h *trialHandler) Reply(now Time, r bench.Reply) {
	if h.checks != nil {
		h.checks.Acknowledged(now, &r)
	}
	if h.safety != nil {
		h.safety.onReply(now, r)
	}
	if h.requests.owns(r.ID) {
		return
	}
	if h.figure16 != nil {
		h.figure16.onReply(r, h.cell.Settings.Cluster.Voters)
	}
	if int(r.ID.Session) <= h.cell.Settings.Cluster.Voters {
		h.cause.outage.onReply(now, &r)
		if h.probed && h.cause.firstEpoch != 0 && r.Outcome == bench.OK {
			h.cause.onWrite(now, h.probes.dueAt(r.ID))
		}
		if h.availability.length > 0 {
			h.availability.onReply(now, &r, h.probes.dueAt(r.ID))
		}
		h.recovery.onReply(now, &r)
		h.timeline.onReply(&r)
	}
	if h.splitBrain.enabled {
		h.splitBrain.onReply(now, &r)
	}
	if h.load != nil {
		h.load.clients.Reply(now, r)
	}
}

// Listen returns the events that the meters and the checks need.
func (h *trialHandler) Listen() protocols.EventSet {
	events := electionEvents
	if h.join.enabled {
		events |= joinEvents
	}
	if h.snapshots.enabled {
		events |= snapshotEvents
	}
	if h.timers.enabled {
		events |= timerEvents
	}
	if h.recovery.enabled {
		events |= recoveryEvents
	}
	if h.checks != nil {
		events |= h.checks.Listen()
	}
	if h.load != nil && h.load.visible != nil {
		events |= h.load.visible.Listen()
	}
	return events
}

// Observe passes a node's event to the checks and the meters.
func (h *trialHandler) Observe(now Time, node NodeID, e protocols.Event) {
	if h.checks != nil {
		h.checks.Observe(now, node, &e)
	}
	h.failover.observe(now, node, &e, h.sys)
	h.cause.observe(node, &e)
	if h.record != nil && e.Kind == protocols.Activated {
		h.record.Leaders = append(h.record.Leaders, safety.NewLeader{At: now, Server: node})
	}
	if int(node) <= h.failover.voters {
		h.availability.observe(now, &e)
	}
	h.snapshots.observe(&e)
	h.timers.observe(now, node, &e)
	h.recovery.observe(node, &e)
	if h.join.begun {
		h.join.observe(now, node, &e, h.cell.Settings.Cluster.Voters, h.sys)
	}
	if h.load != nil && h.load.visible != nil {
		h.load.visible.Observe(now, node, e)
	}
}

// onSent reports a message between two servers to the meters that count messages.
func (h *trialHandler) onSent(from, to NodeID, kind uint8, size int) {
	h.failover.onSent(from, to, kind, size, h.active.down)
	if h.recovery.inProgress() && h.failover.isElectionMessage(kind) {
		h.recovery.onSent(from, to)
	}
}

// A witness passes the internal steps of a simulated system to the checks and to the trialHandler.
type witness struct {
	*check.Invariants
	handler *trialHandler
}

func (w *witness) Booted(now Time, node NodeID, r protocols.Recovered) {
	w.Invariants.Booted(now, node, r)
	w.handler.timers.start(now, node)
	if f := w.handler.onLog; f != nil {
		f(node, r.Base, r.Entries)
	}
}

func (w *witness) Wrote(now Time, node NodeID, x protocols.Write) {
	w.Invariants.Wrote(now, node, x)
	if f := w.handler.onLog; f != nil {
		f(node, x.After, x.Entries)
	}
}

func (w *witness) Sent(now Time, from, to NodeID, kind uint8, size int) {
	c := w.handler
	if c.failover.inProgress() || c.recovery.inProgress() {
		c.onSent(from, to, kind, size)
		c.failover.countRetry(from, to, kind, c.sys)
	}
	if c.figure16 != nil {
		c.figure16.onSent(now, from)
	}
}
