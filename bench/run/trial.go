package run

import (
	"cmp"
	"context"
	"slices"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/fault"
	"raftzab/internal/trial/safety"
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
	meters
	cell          *Cell
	sys           bench.System
	poster        poster            // the system as a poster, or nil if it is not one
	request       bench.Request     // the request that was sent last
	checks        *check.Invariants // nil in live trials
	failover      failoverMeter
	cause         causeTracker
	probes        prober
	safety        *safetyMeter   // nil unless the trial is live and has probes or a workload
	record        *safety.Record // nil unless the trial is live
	scheduler     faultScheduler
	gate          startGate
	figure16      *figure16Setup // nil unless Settings.Staged is true
	trial         int
	base          Time // start of the trial's schedule on the system's clock; the gate can postpone it
	now           Time // time up to which the system has run
	probed        bool
	awaitStepDown bool // whether the trial continues until the old leader steps down
	hidesMessages bool // whether the driver cannot report the system's messages and internal waits
	hidesApplied  bool // whether the system does not report applied entries
	hidesCommits  bool // whether its status has no commit index
	err           error

	sendByLibrary func(bench.Request) // nil unless the clients of the trial use a product's library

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
	s := &h.cell.Settings
	h.scheduler.reset(h.cell, trial)
	h.awaitStepDown = slices.Contains(s.Columns, "overlap_ms")
	h.failover.reset(h.members(), &h.scheduler.state, s.serverCount())
	h.cause.reset(h)
	if h.figure16 != nil {
		h.figure16.reset(s.Cluster.Voters, s.serverCount(), h.cell.Seed, trial)
		h.figure16.first = cmp.Or(h.cell.placedLeader(trial), h.figure16.first)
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
	h.probes.reset(s.possibleVoters(), s.Probe.Interval.Time(), start)
	if h.load == nil {
		h.load = newLoadMeter(h)
	}
	h.resetMeters(h)
	h.gate.reset(h)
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
	for t := h.base; t < h.limit() && !h.isDone() && ctx.Err() == nil; {
		next := t + runStep
		if !h.failover.begun { // the trial cannot end before the next fault
			next = max(next, h.base+h.scheduler.Next())
		}
		t = h.availability.nextStop(min(next, h.limit()))
		if err := h.sys.Run(h, t); err != nil {
			return err
		}
		h.availability.poll(t, h.cell.Settings.serverCount(), h.sys)
		h.now, h.cause.atLimit = t, t == h.limit() || h.availability.ended
		h.cause.poll(t)
		if h.availability.ended {
			h.timeline.finish(t, &h.probes, h.sys)
		}
		if h.err != nil {
			return h.err
		}
	}
	h.cause.atLimit = true
	h.cause.poll(h.now)
	h.timeline.finish(h.now, &h.probes, h.sys)
	return nil
}

func (h *trialHandler) isDone() bool {
	if h.checks != nil && h.checks.Violation() != nil {
		return true
	}
	if h.gate.closed {
		return false
	}
	if h.availability.length > 0 {
		return h.availability.ended && (h.load == nil || h.load.clients.Idle())
	}
	noMoreFaults := h.scheduler.Next() == 0
	if slices.ContainsFunc(h.inUse, func(m meter) bool { return !m.isDone(noMoreFaults) }) {
		return false
	}
	if r := &h.recovery; r.enabled && !(r.t0 == 0 && noMoreFaults) {
		return r.hasRecovered() && (h.cause.isDone() || h.cause.leaderHasSurvived())
	}
	return h.cause.isDone()
}

// Wake runs the faults, clients and meters that are due. Wake must be fast, because it is called for every
// probe write. So it skips the parts that the trial does not use.
func (h *trialHandler) Wake(now Time) (next Time) {
	if h.gate.closed {
		next = h.gate.wake(now, h)
	}
	if h.figure16 != nil && !h.figure16.committed {
		return earlierTime(next, h.figure16.wake(now, h))
	}
	if h.timeline.width != 0 {
		next = earlierTime(next, h.timeline.advance(now, &h.probes, h.sys)) // comes early, so that faults and writes at this instant count in the new window
	}
	if due := h.scheduler.Next(); due != 0 && due <= max(now-h.base, 1) {
		h.injectDue(now)
	}
	if due := h.scheduler.Next(); due != 0 {
		next = earlierTime(next, h.base+due)
	}
	if h.probed {
		next = earlierTime(next, h.probes.wake(now, h))
	}
	for _, m := range h.inUse {
		next = earlierTime(next, m.wake(now))
	}
	return next
}

// currentLeader returns the current leader, or None.
func (h *trialHandler) currentLeader() NodeID { return fault.LeaderOf(h.members(), h.sys) }

func (h *trialHandler) members() *protocols.Members { return &h.scheduler.members }

// submit sends a client's request and reports it to the checks.
func (h *trialHandler) submit(now Time, to NodeID, r bench.Request) {
	h.request = r
	h.post(now, to)
}

// post is like the method submit, but sends h.request without copying it.
func (h *trialHandler) post(now Time, to NodeID) {
	switch {
	case h.poster != nil:
		h.poster.Post(to, &h.request)
	case h.sendByLibrary != nil && h.request.Op != protocols.OpReconfigure:
		h.safety.onRequest(now, protocols.None, &h.request)
		h.sendByLibrary(h.request)
	default:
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
	if h.probes.owns(r.ID) {
		h.cause.onProbeReply(now, &r)
	}
	for _, m := range h.inUse {
		h.reply = r
		m.onReply(now, &h.reply)
	}
}

// Listen returns the events that the meters and the checks need.
func (h *trialHandler) Listen() protocols.EventSet {
	events := electionEvents
	if h.checks != nil {
		events |= h.checks.Listen()
	}
	for _, m := range h.inUse {
		events |= m.listen()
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
	for _, m := range h.inUse {
		h.event = e
		m.observe(now, node, &h.event)
	}
}

// onSent reports a message between two servers to the meters that count messages.
func (h *trialHandler) onSent(from, to NodeID, kind uint8, size int) {
	h.failover.onSent(from, to, kind, size)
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
