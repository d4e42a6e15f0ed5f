package run

import (
	"cmp"
	"context"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/internal/meter"
	"raftzab/bench/internal/schedule"
	"raftzab/bench/safety"
	"raftzab/internal/episode"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// runStep is how long the system runs before the handler checks again whether the trial is done.
const runStep = Time(10_000_000)

// A trialHandler is the bench.Handler of a trial. It injects the faults, runs the clients, and passes events
// and replies to the meters. The same code serves every system, in virtual and in real time.
type trialHandler struct {
	cell   *Cell
	faults *schedule.Config
	config meter.Config

	sys        bench.System
	poster     poster  // the system as a poster, or nil if it is not one
	planner    planner // nil unless the servers run on other hosts
	hasPlan    bool
	forecaster forecaster // nil if the handler must look at the system all the time
	schedule   schedule.Schedule
	gate       startGate
	late       []NodeID // the servers for which a live driver has waited in vain

	meters meter.Set
	checks *check.Invariants // nil in live trials
	safety *meter.Safety     // nil unless the trial is live and has probes or a workload
	record *safety.Record    // nil unless the trial is live

	chronicle *chronicle // nil in trials that can be replayed instead

	clients    *workloadClients // nil without a workload
	requests   requestSender
	splitBrain splitBrainClients
	operator   operator
	stopper    stopper
	actors     []actor        // those of these five that the trial needs
	figure16   *figure16Setup // nil unless Settings.Staged is true

	trial   int
	phases  phases        // zero in live trials, which need no help to vary
	base    Time          // start of the trial's schedule on the system's clock; the gate can postpone it
	now     Time          // time up to which the system has run
	request bench.Request // the request that was sent last
	err     error

	probesWait  bool // for the first fault
	skipsProbes bool // see isProbeFutile
	probesSleep bool // the probes before the next call of Wake are futile

	sendByLibrary func(bench.Request) // nil unless the clients of the trial use a product's library

	trace func(*trace.Event) // gets the faults that the system does not see; may be nil

	onLog func(node NodeID, after protocols.EntryID, entries []protocols.Entry) // receives log changes; may be nil
}

// An actor sends requests or completes faults during a trial.
type actor interface {
	reset(h *trialHandler) bool // reports whether the trial needs the actor; if not, it gets no other call
	wake(now Time) (next Time)  // returns 0 if it needs no call
	onReply(now Time, r bench.Reply)
}

// A poster is a system that accepts requests without copying them. See sim.Cluster.Post.
type poster interface {
	Post(to NodeID, r *bench.Request)
}

// configure sets the cell of the next trials. Its clients continue the request numbers of the previous cell's clients.
func (h *trialHandler) configure(cell *Cell, system meter.System) {
	h.cell = cell
	if results.RepeatOf(string(cell.Mode), cell.System) != results.Bytes {
		h.chronicle = &chronicle{}
	}
	h.faults = cell.scheduleConfig()
	h.schedule.State.Quorums = cell.quorums()
	h.config = cell.meterConfig(system)
	h.skipsProbes = cell.maySkipProbes()
	if cell.Settings.Workload.Clients == 0 {
		return
	}
	before := h.clients
	h.clients = newWorkloadClients(h)
	h.config.Load = cell.loadConfig(h.clients.Population, h.checks)
	if before != nil {
		h.clients.Follow(before.Population)
	}
}

// prepare resets the handler and its parts for a trial. The argument base is the trial's start time.
func (h *trialHandler) prepare(sys bench.System, trial int, base Time) {
	s := &h.cell.Settings
	h.sys = sys
	h.poster, _ = sys.(poster)
	h.probesSleep = false
	h.trial = trial
	h.base = base
	h.err = nil
	if h.chronicle != nil {
		*h.chronicle = chronicle{shown: map[NodeID][]progress{}}
	}
	h.schedule.Reset(h.faults, trial)
	h.resetMeters()
	h.planWarmup()
	h.actors = h.actors[:0]
	for _, a := range [...]actor{h.clients, &h.requests, &h.splitBrain, &h.operator, &h.stopper} {
		if a.reset(h) {
			h.actors = append(h.actors, a) // at one instant, they act in this order
		}
	}
	if h.figure16 != nil {
		h.figure16.reset(s.Cluster.Voters, s.Cluster.Servers(), h.cell.Seed, trial)
		h.figure16.first = cmp.Or(h.cell.placedLeader(trial), h.figure16.first)
	}
	h.gate.reset(h)
}

func (h *trialHandler) resetMeters() {
	s := &h.cell.Settings
	h.config.Timeline = 0
	// The meter's timer can reorder simultaneous events. A ranked trial may be replayed for its timeline, so it must have the
	// meter both times.
	if h.cell.hasProbes() && (s.Timelines.Lists(h.trial) || s.Timelines.Ranked && h.trial > 0) {
		h.config.Timeline = s.Probe.Timeline.Time()
	}
	start := h.base + s.Warmup.Time()
	if h.cell.Mode == Live {
		start = max(h.base, start-Time(settings.ClientLead))
	}
	measured := h.base + h.schedule.Next()
	if s.Probe.Timeline > 0 {
		measured = start
	}
	interval := s.Probe.Interval.Time()
	h.meters.Probes.Reset(possibleVoters(s), interval, h.phases.startOfProbes(start, measured, interval))
	h.probesWait = s.Probe.From == settings.FromFault && len(s.Faults) > 0 // a live warm-up trial has none
	h.meters.Reset(&h.config, h.sys, &h.schedule, h.base)
	if h.checks != nil {
		h.checks.Reset()
	}
	if h.safety != nil {
		h.safety.Reset(h.cell.strictReads(), lastUnreadKey(s))
	}
}

// planWarmup tells the meters and the workload when the warm-up ends. It can be called again until the workload has begun.
func (h *trialHandler) planWarmup() {
	end := h.base + h.cell.Settings.Warmup.Time()
	h.meters.EndWarmupAt(end)
	if c := h.clients; c != nil {
		c.start = max(h.base, end-c.lead)
		c.Reset(h.cell.Seed, h.trial, c.start)
	}
}

// resetSequences restarts the sequence numbers of all clients. Call it only for new servers.
func (h *trialHandler) resetSequences() {
	h.meters.Probes.ResetSequences()
	clear(h.splitBrain.seq)
	if h.clients != nil {
		h.clients.Restart()
	}
}

// run runs the trial until all measurements are complete. It stops earlier at the time limit, or when ctx is
// canceled.
func (h *trialHandler) run(ctx context.Context) error {
	for t := h.base; h.continuesAt(t) && ctx.Err() == nil; {
		t = h.nextPoll(t)
		if err := h.runUntil(t); err != nil {
			return err
		}
		h.poll(t)
		if h.err != nil {
			return h.err
		}
	}
	h.meters.Finish()
	return nil
}

func (h *trialHandler) continuesAt(t Time) bool {
	return t < h.limit() && !h.isViolated() && !(h.isDone() && h.meters.IsOver())
}

// nextPoll returns the time up to which the system runs after the poll at t.
func (h *trialHandler) nextPoll(t Time) Time {
	next := h.lastQuietPoll(t + runStep)
	if !h.meters.Election().Begun { // the trial cannot end before the next fault
		next = max(next, h.base+h.schedule.Next())
	}
	return h.meters.NextPoll(min(next, h.limit()))
}

// poll looks at the servers after the system has run up to t.
func (h *trialHandler) poll(t Time) {
	h.now = t
	h.schedule.State.NoticeFailedDisks(h.sys)
	h.meters.Poll(t, t == h.limit())
}

func (h *trialHandler) isViolated() bool { return h.checks != nil && h.checks.Violation() != nil }

// isDone reports whether the measurements are complete. A trial that ends otherwise is censored.
func (h *trialHandler) isDone() bool {
	if h.isViolated() {
		return true
	}
	awaitsReplies := h.clients != nil && h.config.Observe > 0 && !h.clients.Idle()
	return !h.gate.closed && !awaitsReplies && h.meters.IsDone()
}

// Wake runs the faults, clients and meters that are due. Wake must be fast, because it is called for every
// probe write. So it skips the parts that the trial does not use.
func (h *trialHandler) Wake(now Time) (next Time) {
	if h.gate.closed {
		next = h.gate.wake(now, h)
	}
	if h.figure16 != nil && !h.figure16.committed {
		return schedule.Earlier(next, h.figure16.wake(now, h))
	}
	next = schedule.Earlier(next, h.meters.AdvanceTimeline(now))
	if due := h.schedule.Next(); due != 0 && due <= max(now-h.base, 1) {
		if !h.injectDue(now) {
			return now // the replies that have arrived meanwhile come first, and the next call gets the present time
		}
	}
	if due := h.schedule.Next(); due != 0 {
		next = schedule.Earlier(next, h.base+due)
	}
	isProbing := h.cell.hasProbes() && (!h.probesWait || h.probesConnect(now))
	if isProbing {
		h.sendProbes(now)
	}
	next = schedule.Earlier(next, h.meters.Wake(now))
	for _, a := range h.actors {
		next = schedule.Earlier(next, a.wake(now))
	}
	if isProbing {
		next = schedule.Earlier(next, h.nextProbe())
	}
	return next
}

// currentLeader returns the current leader, or None.
func (h *trialHandler) currentLeader() NodeID { return fault.LeaderOf(h.members(), h.sys) }

func (h *trialHandler) members() *protocols.Members { return &h.schedule.Members }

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
		h.safety.OnRequest(now, protocols.None, &h.request)
		h.sendByLibrary(h.request)
	default:
		if h.safety != nil {
			h.safety.OnRequest(now, to, &h.request)
		}
		h.sys.Submit(to, h.request)
	}
	if h.chronicle != nil && h.request.Op == kv.Put && h.meters.CountsWrite(h.request.ID) {
		h.chronicle.noteWrite(now)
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
		h.safety.OnReply(now, r)
	}
	if h.chronicle != nil && r.Outcome == bench.OK && h.clients != nil {
		h.chronicle.noteReply(now, &r)
	}
	if h.requests.owns(r.ID) {
		h.requests.onReply(now, r)
		return
	}
	if h.figure16 != nil {
		h.figure16.onReply(r, h.cell.Settings.Cluster.Voters)
	}
	h.meters.OnReply(now, &r)
	for _, a := range h.actors {
		a.onReply(now, r)
	}
}

// Listen returns the events that the meters and the checks need.
func (h *trialHandler) Listen() protocols.EventSet {
	events := h.meters.Listen()
	if h.checks != nil {
		events |= h.checks.Listen()
	}
	if h.chronicle != nil {
		events |= episode.EventKinds
	}
	return events
}

// Observe passes a node's event to the checks and the meters.
func (h *trialHandler) Observe(now Time, node NodeID, e protocols.Event) {
	if h.checks != nil {
		h.checks.Observe(now, node, &e)
	}
	h.meters.Observe(now, node, &e)
	if h.chronicle != nil {
		h.noteEvent(now, node, &e)
	}
	if h.record != nil && e.Kind == protocols.Activated {
		h.record.Leaders = append(h.record.Leaders, safety.NewLeader{At: now, Server: node})
	}
}

// A witness passes the internal steps of a simulated system to the checks and to the trialHandler.
type witness struct {
	*check.Invariants
	handler *trialHandler
}

func (w *witness) Booted(now Time, node NodeID, r protocols.Recovered) {
	w.Invariants.Booted(now, node, r)
	w.handler.meters.Timers.Start(now, node)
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
	c.meters.OnSent(from, to, kind, size)
	if c.figure16 != nil {
		c.figure16.onSent(now, from)
	}
}
