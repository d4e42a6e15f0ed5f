package run

import (
	"cmp"
	"math"
	"slices"

	"raftzab/bench/fault"
	"raftzab/internal/faultstate"
	"raftzab/protocols"
	"raftzab/results"
)

// A causeTracker decides from which fault a failover is measured. docs/reference/faults.md has the rules.
//
// When a fault begins, it is unknown whether the leader will survive it. So the fault becomes the suspect,
// and the failoverMeter starts. Then one of three things happens:
//
//  1. A new leader becomes active. The suspect was the cause.
//  2. A later fault finds the leader healthy, and replaces the suspect. The meter starts again.
//  3. The leader stays healthy for the time settle after the suspect has ended. The meter stops.
type causeTracker struct {
	settle  Time // twice the longest timeout
	suspect suspect
	open    bool // whether there is a suspect

	leader     NodeID // the newest known leader
	epoch      uint64 // the epoch of that leader
	firstEpoch uint64 // epoch of the leader at the first fault that found one; 0 before that fault

	beforePause []protocols.Status // for each voter, its status before its last pause

	// The field fallback holds the columns of a failover that a minor suspect has caused. The trial reports
	// them if no major suspect causes a failover.
	fallback      results.Trial
	hasFallback   bool
	fallbackSince Time // when that suspect began

	outage outageMeter // counts from the suspect

	// These fields measure the outages after the faults that hit the leader, in case the leader stays.
	majorHits, minorHits longestOutage

	// The field leads is true if there was no suspect at the last poll, and a leader reached a majority. Some
	// systems are closed before the trial's row is made, so they cannot be asked then.
	leads bool

	atLimit bool // whether the trial has reached its time limit, or has ended
}

// A suspect is a fault that may end the leadership.
type suspect struct {
	owner  int // number of the fault in the scenario
	threat threat

	// A major suspect hits the leader and is not in the background, or the scenario has chosen it. The
	// first failover that a major suspect causes is final.
	major bool

	// The field quick is true for the stop or restart of another server. Such a fault is harmless as soon as
	// all servers follow the leader.
	quick bool

	since      Time // when the fault began
	quietSince Time // when the fault was last seen in force
}

// A threat says how directly a fault affects the leader.
type threat uint8

const (
	indirect  threat = iota // the fault hits only other servers, or it is a repair
	disturbs                // the leader still reaches a majority
	disabling               // the leader is stopped, paused, or cut off from the majority
)

func (c *causeTracker) reset(s *Settings, protocol string) {
	timeout := s.Zab.Tick.Time() * Time(s.Zab.SyncLimit)
	if protocol != "zab" {
		timeout = s.Raft.ElectionTimeout.Max.Time()
		for i := range s.Nodes {
			timeout = max(timeout, s.Nodes[i].Timeout.Max.Time())
		}
	}
	c.settle, c.open, c.hasFallback, c.leads, c.atLimit = 2*timeout, false, false, false, false
	c.leader, c.epoch, c.firstEpoch = protocols.None, 0, 0
	c.beforePause = append(c.beforePause[:0], make([]protocols.Status, s.Cluster.Voters+1)...)
	c.outage.stop()
	c.majorHits.reset()
	c.minorHits.reset()
}

// onFault records a fault or repair that finds a leader and may count.
func (c *causeTracker) onFault(s suspect, probed bool) {
	c.firstEpoch = cmp.Or(c.firstEpoch, c.epoch)
	switch {
	case !probed || s.threat == indirect:
	case s.major:
		c.majorHits.begin(s.since)
	default:
		c.minorHits.begin(s.since)
	}
}

// onWrite records the acknowledgement of a probe's write that was due at the given time.
func (c *causeTracker) onWrite(now, due Time) {
	c.majorHits.onWrite(now, due)
	c.minorHits.onWrite(now, due)
	if c.hasFallback && due >= c.fallbackSince && math.IsNaN(float64(c.fallback.OutageMS)) {
		c.fallback.OutageMS = milliseconds(now - c.fallbackSince)
	}
}

// hits returns the outages that count if the leader stays.
func (c *causeTracker) hits() *longestOutage {
	if c.majorHits.begun {
		return &c.majorHits
	}
	return &c.minorHits
}

// awaitsWrite reports whether the outage is still unknown that counts if there is no further failover.
func (c *causeTracker) awaitsWrite() bool {
	if c.hasFallback {
		return math.IsNaN(float64(c.fallback.OutageMS))
	}
	return len(c.hits().open) > 0
}

// observe remembers the newest leader.
func (c *causeTracker) observe(node NodeID, e *protocols.Event) {
	if e.Kind == protocols.Activated && e.Epoch >= c.epoch {
		c.leader, c.epoch = node, e.Epoch
	}
}

// faultsBeside returns the faults that count when the leader's state is judged for one owner. For a fault
// in the foreground, a short pause in the background must not make the leader look disabled.
func (h *trialHandler) faultsBeside(owner int) faultstate.Filter {
	if h.scheduler.inBackground(owner) {
		return nil
	}
	return h.scheduler.foreground
}

// threatOf judges an event that the fault state has just recorded. The argument reached says whether the
// leader reached a majority before the event.
func (h *trialHandler) threatOf(e *faultstate.Event, leader NodeID, reached bool) threat {
	hit := slices.Contains(e.Nodes, leader)
	switch {
	case e.IsRepair():
		return indirect
	case e.Kind == fault.Transfer:
		hit = !hit
	case !h.scheduler.state.ReachesMajority(leader, h.faultsBeside(e.Owner)) && (reached || hit && e.Kind != fault.Clock && (e.Kind != fault.Disk || e.Fail)):
		return disabling
	case e.Kind == fault.Partition:
		hit = !keepsMajority(e.Fault, leader, h.failover.voters)
	case e.Kind == fault.Clock: // a follower with a fast clock starts an election
		hit = slices.ContainsFunc(e.Nodes, func(id NodeID) bool { return int(id) <= h.failover.voters })
	}
	if hit || slices.Contains(e.From, leader) || slices.Contains(e.To, leader) {
		return disturbs
	}
	return indirect
}

// suspectInForce reports whether the suspect still disturbs or disables the leader.
func (h *trialHandler) suspectInForce() bool {
	s, state := &h.cause.suspect, &h.scheduler.state
	if s.threat == disabling {
		return !state.ReachesMajority(h.failover.oldLeader, h.faultsBeside(s.owner))
	}
	return s.threat == disturbs && state.InForce(s.owner)
}

// A leaderView describes the running measurement just before a fault.
type leaderView struct{ healthy, suspectInForce bool }

func (h *trialHandler) viewLeader() leaderView {
	if !h.cause.open || h.failover.activeAt != 0 {
		return leaderView{}
	}
	return leaderView{h.leaderIsHealthy(), h.suspectInForce()}
}

// replacesSuspect reports whether the measurement starts again for the fault next.
func (h *trialHandler) replacesSuspect(next suspect, e *faultstate.Event, before leaderView) bool {
	c, old := &h.cause, &h.cause.suspect
	survived := next.since-old.since > c.settle
	switch failedOver := c.open && h.failover.activeAt != 0; {
	case failedOver && old.major:
		return false
	case (failedOver || c.hasFallback) && !next.major:
		return false
	case !c.open, next.major && (!old.major || next.since == old.since && next.threat > old.threat):
		return true
	case !before.healthy:
		return false
	case e.Kind == fault.Transfer && next.threat > indirect, !before.suspectInForce && next.since-old.quietSince > c.settle/2:
		return true
	case old.major && !next.major:
		return next.threat == disabling && (survived || !before.suspectInForce) || e.IsRepair() && next.owner == old.owner && survived
	}
	return survived || old.threat == indirect || next.threat > old.threat || next.threat > indirect && !before.suspectInForce
}

// openSuspect starts the measurement of a failover. The handler calls it just before it injects the fault f.
func (h *trialHandler) openSuspect(s suspect, f fault.Fault) {
	h.closeSuspect()
	c := &h.cause
	s.quick = s.threat == indirect && (f.Kind == fault.Crash || f.Kind == fault.PowerOff || f.Kind == fault.Restart)
	c.suspect, c.open = s, true
	h.failover.oldLeader, h.failover.oldEpoch = c.leader, c.epoch
	h.failover.begin(s.since, f, h.sys)
	c.outage.begin(s.since, &h.probes)
	if s.threat == indirect {
		return
	}
	if h.figure16 != nil && (s.major || !h.scheduler.hasForegroundLeft()) {
		h.figure16.stopWithholding()
	}
	if h.load != nil {
		h.load.onLeaderFault(s.since)
	}
}

// closeSuspect stops the measurement, and keeps what the trial may still have to report.
func (h *trialHandler) closeSuspect() {
	c := &h.cause
	if !c.open {
		return
	}
	if h.failover.activeAt != 0 {
		c.fallback, c.hasFallback, c.fallbackSince = results.NewTrial(), true, c.suspect.since
		h.reportFailover(&c.fallback)
	}
	c.open = false
	h.failover.stop()
	c.outage.stop()
}

// pollCause updates the causeTracker after the system has run up to the given time.
func (h *trialHandler) pollCause(now Time) {
	h.scheduler.state.NoticeFailedDisks(h.sys)
	h.pollSuspect(now)
	h.cause.leads = !h.failover.begun && h.leaderHasMajority()
}

// pollSuspect closes the suspect if the leader has survived it.
func (h *trialHandler) pollSuspect(now Time) {
	c, s := &h.cause, &h.cause.suspect
	if !c.open || h.failover.activeAt != 0 {
		return
	}
	inForce := h.suspectInForce()
	if inForce {
		s.quietSince = now
	}
	settled := (s.quick || now-s.quietSince >= c.settle) && h.allFollowOldLeader()
	if c.atLimit { // a lasting fault needs some time to show its effect
		settled = !inForce || now-s.since >= c.settle
	}
	if settled && h.leaderIsHealthy() {
		h.closeSuspect()
	}
}

// failoverIsDone reports whether the trial has measured its failover, or will have none.
func (h *trialHandler) failoverIsDone() bool {
	c, m := &h.cause, &h.failover
	switch {
	case m.begun:
		measured := m.activeAt != 0 && (h.figure16 == nil || m.allHeard()) && (!h.probed || c.outage.ended) && (!h.awaitStepDown || m.steppedDownAt != 0)
		return measured && !h.awaitsMajorFault()
	case h.probed && c.awaitsWrite():
		return false
	case c.atLimit:
		return c.hasFallback || !h.scheduler.waitsForReady() && c.leads
	case c.hasFallback:
		return !h.scheduler.hasForegroundLeft()
	}
	return h.scheduler.Next() == 0 && c.leads
}

// leaderHasSurvived reports whether the faults that could end the leadership are over, and have not ended it.
func (h *trialHandler) leaderHasSurvived() bool {
	if h.scheduler.hasForegroundLeft() || h.probed && h.cause.awaitsWrite() {
		return false
	}
	return h.cause.leads || h.failover.inProgress() && !h.suspectInForce() && h.leaderIsHealthy()
}

// awaitsMajorFault reports whether a later fault may replace the failover that was measured.
func (h *trialHandler) awaitsMajorFault() bool {
	return h.cause.open && !h.cause.suspect.major && !h.cause.atLimit && h.scheduler.hasForegroundLeft()
}

// reportFailover fills the columns of the running measurement.
func (h *trialHandler) reportFailover(row *results.Trial) {
	h.failover.report(row, !h.hidesMessages)
	if h.probed && h.cause.outage.ended {
		row.OutageMS = milliseconds(h.cause.outage.length)
	}
	if h.cause.open && h.failover.activeAt != 0 {
		row.Cause = results.Number(h.cause.suspect.owner)
	}
}

// failoverRow returns a row with the columns of the failover that counts, and no others.
func (h *trialHandler) failoverRow() results.Trial {
	c, m := &h.cause, &h.failover
	if c.hasFallback && !m.begun {
		c.fallback.LeaderStayed = 0
		return c.fallback
	}
	row := results.NewTrial()
	if m.begun {
		h.reportFailover(&row)
	} else {
		row.OutageMS = c.hits().longest(h.now)
	}
	switch {
	case c.firstEpoch == 0:
	case c.epoch > c.firstEpoch:
		row.LeaderStayed = 0
	case !m.begun && c.leads:
		row.LeaderStayed = 1
	}
	return row
}
