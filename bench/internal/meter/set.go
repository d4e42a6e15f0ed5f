package meter

import (
	"slices"

	"raftzab/bench"
	"raftzab/bench/internal/schedule"
	"raftzab/bench/workload"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/model/faultstate"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// A Set holds the meters of a trial, and passes each input to those that the trial needs. It keeps its memory from one
// trial to the next, and must not be copied.
type Set struct {
	// The code that sends requests or wraps replicas reports to these parts directly.
	Probes     Probes
	Load       Load
	SplitBrain SplitBrain
	Changes    Changes
	Timers     Timers

	cfg     *Config
	cluster cluster

	failover     failoverMeter
	cause        causeTracker
	availability availabilityMeter
	recovery     recoveryMeter
	story        story
	wait         waitMeter
	timeline     timeline
	all, inUse   []meter

	before situation // see BeforeFault

	workloadEndedAt Time // 0 until recordWindowEnd
	atWindowEnd     results.Trial

	// The meters get pointers to these fields, because local variables would move to the heap.
	reply bench.Reply
	event protocols.Event
	fault faultReport
	row   Row
}

// Reset prepares the meters for a trial that starts at the given time. The caller resets the Probes first.
func (s *Set) Reset(c *Config, view fault.View, faults *schedule.Schedule, start Time) {
	s.cfg = c
	s.workloadEndedAt = 0
	s.cluster = cluster{view: view, faults: faults, probes: &s.Probes, from: start}
	s.failover.reset(&c.System, &faults.Members, &faults.State, c.Servers)
	s.cause.reset(c, &s.cluster, &s.failover)
	if c.FirstElection {
		s.failover.beginFirstElection(start, c.FirstTerm)
	}
	if c.FirstElection && !c.HasClients {
		s.cause.outage.begin(start)
	}
	if s.all == nil {
		s.all = s.newMeters()
	}
	s.inUse = s.inUse[:0]
	for _, m := range s.all {
		if m.reset(c) {
			m.attach(&s.cluster)
			s.inUse = append(s.inUse, m)
		}
	}
}

// EndWarmupAt sets the time from which clients are measured. It can be called again until that time.
func (s *Set) EndWarmupAt(at Time) { s.cluster.from = at }

// Listen returns the events that Observe needs.
func (s *Set) Listen() protocols.EventSet {
	events := electionEvents
	for _, m := range s.inUse {
		events |= m.listen()
	}
	return events
}

// Observe receives the event of a server.
func (s *Set) Observe(now Time, node NodeID, e *protocols.Event) {
	s.failover.observe(now, node, e, s.cluster.view)
	s.cause.observe(node, e)
	if e.Kind == protocols.Activated { // a request can fail before the next poll
		s.cause.timeOutage()
		s.Load.resume.follow(&s.cause)
	}
	for _, m := range s.inUse {
		s.event = *e
		m.observe(now, node, &s.event)
	}
}

// OnReply receives the reply to any client.
func (s *Set) OnReply(now Time, r *bench.Reply) {
	s.reply = *r
	if s.cfg.ProbeInterval > 0 && s.Probes.owns(r.ID) && r.Outcome == bench.OK {
		s.onWrite(ack{s.Probes.dueAt(r.ID), now, r.ID})
	}
	for _, m := range s.inUse {
		m.onReply(now, &s.reply)
	}
}

// Record receives a finished operation of the workload, just after its last reply. Its writes stand in for probes.
func (s *Set) Record(o *workload.Operation) {
	s.Load.Record(o)
	if s.cfg.HasWriters && s.cfg.ProbeInterval == 0 && o.Op == kv.Put && o.Outcome == bench.OK {
		s.onWrite(ack{o.Start, o.End, s.reply.ID})
	}
}

func (s *Set) onWrite(w ack) {
	s.cause.onWrite(w)
	for _, m := range s.inUse {
		m.onWrite(w)
	}
}

// OnSent receives a message between two servers.
func (s *Set) OnSent(from, to NodeID, kind uint8, size int) {
	if s.failover.inProgress() || s.recovery.inProgress() {
		s.countMessage(from, to, kind, size)
	}
}

func (s *Set) countMessage(from, to NodeID, kind uint8, size int) {
	s.failover.onSent(from, to, kind, size, s.cluster.view)
	if s.recovery.inProgress() && s.cfg.IsElectionMessage(kind) {
		s.recovery.onSent(from, to)
	}
}

// OnLeaderMessage records that a server has received a message from the leader of an epoch.
func (s *Set) OnLeaderMessage(now Time, node, leader NodeID, epoch uint64) {
	s.failover.onLeaderMessage(now, node, leader, epoch)
}

// SkipProbe records that the probe of a server has left out a write.
func (s *Set) SkipProbe(server NodeID) {
	s.Probes.NextID(server) // the number of a write says when it was due
	s.timeline.skipWrite(server)
}

// BeforeFault looks at the cluster before the state of the faults has an event. It returns the leader, or None. A leader
// that is paused or cut off still counts.
func (s *Set) BeforeFault(e *faultstate.Event) NodeID {
	s.before = s.cause.beforeFault(e.Owner)
	return s.before.leader
}

// OnFault receives the same event when the state has it, and before the system gets its faults.
func (s *Set) OnFault(now Time, e *faultstate.Event) {
	effect := s.cause.effectOf(e, s.before)
	for _, m := range s.inUse {
		s.fault = faultReport{e.Fault, s.before.leader, effect > spares, !s.cluster.faults.CountsForRecovery(e)}
		m.onFault(now, &s.fault)
	}
	s.cause.onFault(now, e, effect, s.before)
	s.Load.resume.follow(&s.cause)
}

// BeforePause records the status of servers that are about to pause, because a paused server does not answer.
func (s *Set) BeforePause(ids []NodeID) { s.cause.rememberStatuses(ids) }

// OnInjected receives a fault that the system has got.
func (s *Set) OnInjected(now Time, f *fault.Fault) {
	s.failover.onFault(f)
	if f.Kind.Has(fault.Stops) && slices.Contains(f.Nodes, s.failover.oldLeader) {
		s.failover.onStepDown(now)
	}
}

// AdvanceTimeline begins the windows that are due. Call it before the faults and writes of an instant, which then count
// in the new window. It returns the time of its next call, or 0.
func (s *Set) AdvanceTimeline(now Time) Time {
	if s.timeline.width == 0 {
		return 0
	}
	return s.timeline.advance(now)
}

// Wake runs the meters that are due. It returns the time of its next call, or 0.
func (s *Set) Wake(now Time) (next Time) {
	for _, m := range s.inUse {
		next = schedule.Earlier(next, m.wake(now))
	}
	return next
}

// NextPoll returns when to call Poll next, at the latest at the given time.
func (s *Set) NextPoll(latest Time) Time { return s.availability.nextStop(latest) }

// Poll looks at the servers after the system has run up to the given time.
func (s *Set) Poll(now Time, atLimit bool) {
	s.cluster.now = now
	s.availability.poll(now, s.cfg.Servers, s.cluster.view)
	s.cause.atLimit = atLimit || s.availability.ended
	s.cause.poll(now)
	if s.cfg.AwaitsRecovery {
		s.story.poll(now)
	}
	if s.cause.atLimit {
		s.cause.outlook = s.cause.lookAhead()
	}
	if s.availability.ended && s.cfg.Load != nil && s.workloadEndedAt == 0 {
		s.recordWindowEnd()
	}
	s.Load.resume.follow(&s.cause)
	if s.availability.ended {
		s.timeline.finish(now)
	}
}

// Finish ends the trial at the time of the last poll. The meters do not look at the servers afterwards.
func (s *Set) Finish() {
	s.cause.atLimit = true
	s.cause.poll(s.cluster.now)
	s.Load.resume.follow(&s.cause)
	s.timeline.finish(s.cluster.now)
}
