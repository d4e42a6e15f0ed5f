package meter

import (
	"cmp"
	"math"
	"slices"

	"raftzab/internal/fault"
	"raftzab/internal/machine/reuse"
	"raftzab/internal/model/faultstate"
	"raftzab/protocols"
)

// A causeTracker decides from which fault a failover is measured. cause_rule.go has the rule, and an example.
//
// When a fault begins, it is unknown whether the leader will survive it. So the fault becomes the suspect,
// and the failoverMeter starts. Then one of three things happens:
//
//  1. A new leader becomes active. The suspect was the cause.
//  2. A later fault finds the leader healthy, and replaces the suspect. The meter starts again.
//  3. The leader stays healthy for two timeouts after the suspect has ended. The meter stops.
type causeTracker struct {
	*cluster
	cfg      *Config
	failover *failoverMeter

	suspect suspect
	open    bool // whether there is a suspect

	leader     NodeID // the newest known leader
	epoch      uint64 // the epoch of that leader
	firstEpoch uint64 // epoch of the leader at the first fault that found one; 0 before that fault

	beforePause []protocols.Status // for each voter, its status before its last pause

	// These fields hold the failover that a background fault has caused. The trial reports it if no other fault
	// causes one.
	backgroundRow    Row
	hasBackgroundRow bool
	backgroundSince  Time // when its outage began

	outage outageMeter // counts from the suspect

	// These fields measure the outages after the faults that hit the leader, in case the leader stays.
	foregroundHits, backgroundHits longestOutage

	// leads is true if there was no suspect at the last poll, and a leader reached a majority. It is stored because some
	// systems are closed before the trial's row is made, and cannot be asked then.
	leads bool

	lacksQuorum bool // whether no majority of the voters has run yet

	hitAt      Time // when the last suspect began that did not spare the leader, or 0
	disabled   bool // whether that suspect has disabled the leader
	hitForGood bool // see Set.LeaderWasHit

	atLimit       bool // whether the trial has reached its time limit, or has ended
	closedAtLimit bool // whether the last suspect was closed only because of that
	outlook       outlook
}

func (c *causeTracker) reset(cfg *Config, cluster *cluster, failover *failoverMeter) {
	*c = causeTracker{
		cluster:        cluster,
		cfg:            cfg,
		failover:       failover,
		lacksQuorum:    cfg.LacksQuorum,
		beforePause:    reuse.Zeroed(c.beforePause, cfg.Servers+1),
		outage:         outageMeter{acks: c.outage.acks[:0]},
		foregroundHits: c.foregroundHits,
		backgroundHits: c.backgroundHits,
	}
	c.foregroundHits.reset()
	c.backgroundHits.reset()
}

// beforeFault returns the situation just before an event of the given fault.
func (c *causeTracker) beforeFault(owner int) situation {
	if c.faults.Chosen() >= 0 && c.hasSurvivedRestart() { // a fault with ready = true can come before the next poll
		c.closeSuspect()
	}
	s := situation{leader: c.leaderInOffice(), timeout: c.cfg.Timeout, endedInBackground: c.hasBackgroundRow}
	s.reachesQuorum = s.leader != protocols.None && c.faults.State.ReachesQuorum(s.leader, c.faultsBeside(owner))
	switch {
	case !c.open:
	case c.failover.winner == 0:
		s.leaderHealthy, s.inForce = c.leaderIsHealthy(), c.suspectInForce()
	case c.suspect.background:
		s.endedInBackground = true
	default:
		s.ended = true
	}
	return s
}

// onFault handles a fault or repair, just before it is injected.
func (c *causeTracker) onFault(now Time, e *faultstate.Event, effect effect, before situation) {
	chosen := c.faults.Chosen()
	runs := func(id NodeID) bool { return !c.faults.State.IsDown(id) }
	firstQuorum := c.lacksQuorum && c.faults.State.Quorums.CanStart(c.failover.members, runs)
	c.lacksQuorum = c.lacksQuorum && !firstQuorum
	canCauseElection := before.leader != protocols.None || firstQuorum
	isRuledOut := chosen >= 0 && chosen != e.Owner // another fault has measure = true
	if !canCauseElection || isRuledOut {
		return
	}
	s := suspect{owner: e.Owner, kind: e.Kind, isRepair: e.IsRepair(), effect: effect, since: now, quietSince: now,
		repeats: e.Private, background: e.Owner != chosen && (effect == spares || c.faults.InBackground(e.Owner))}
	if firstQuorum { // the first election counts from this start
		c.openSuspect(s, e.Fault)
		return
	}
	c.firstEpoch = cmp.Or(c.firstEpoch, c.epoch)
	switch {
	case !c.cfg.HasWriters || effect == spares:
	case s.background:
		c.backgroundHits.begin(now)
	default:
		c.foregroundHits.begin(now)
	}
	earlier := &c.suspect
	if !c.open {
		earlier = nil
	}
	if countsInstead(earlier, &s, before) {
		c.openSuspect(s, e.Fault)
	}
}

func (c *causeTracker) onWrite(w ack) {
	c.outage.onWrite(w)
	if c.failover.winner != 0 || !c.leaderMayCommit() {
		c.timeOutage()
	}
	if c.firstEpoch == 0 {
		return
	}
	c.foregroundHits.onWrite(w.at, w.sent)
	c.backgroundHits.onWrite(w.at, w.sent)
	if c.hasBackgroundRow && w.sent >= c.backgroundSince && math.IsNaN(float64(c.backgroundRow.OutageMS)) {
		c.backgroundRow.OutageMS = Milliseconds(w.at - c.backgroundSince)
	}
}

// leaderMayCommit reports whether the old leader can acknowledge writes after the suspect, and its events would show that.
func (c *causeTracker) leaderMayCommit() bool {
	return c.failover.oldLeader != protocols.None && !c.failover.oldCrashed && !c.cfg.HidesElections
}

// timeOutage keeps the time in which the old leader still committed out of the outage and the election.
func (c *causeTracker) timeOutage() {
	m := c.failover
	switch {
	case !c.outage.begun || c.outage.ended:
		return
	case !c.leaderMayCommit():
		c.outage.split(0)
	case m.winner == 0:
		c.outage.split(math.MaxInt64)
	default:
		c.outage.split(m.nodes[m.winner].electedAt)
	}
	m.t0 = max(m.faultAt, c.outage.from)
}

// hits returns the outages that count if the leader stays.
func (c *causeTracker) hits() *longestOutage {
	if c.foregroundHits.begun {
		return &c.foregroundHits
	}
	return &c.backgroundHits
}

// awaitsWrite reports whether the outage is still unknown that counts if there is no further failover.
func (c *causeTracker) awaitsWrite() bool {
	if c.hasBackgroundRow {
		return math.IsNaN(float64(c.backgroundRow.OutageMS))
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
func (c *causeTracker) faultsBeside(owner int) faultstate.Filter {
	if c.faults.InBackground(owner) {
		return nil
	}
	return c.faults.Foreground()
}

// effectOf judges an event that the fault state has just recorded.
func (c *causeTracker) effectOf(e *faultstate.Event, before situation) effect {
	leader := before.leader
	hit := slices.Contains(e.Nodes, leader)
	onlySlows := e.Kind == fault.Clock || (e.Kind == fault.Disk && !e.Fail)
	// If the leader lacked a majority before, an earlier fault has disabled it, unless this one would have done so too.
	mayDisable := before.reachesQuorum || (hit && !onlySlows)
	switch {
	case leader == protocols.None, e.IsRepair():
		return spares
	case e.Kind == fault.Transfer: // its server is the successor, so a transfer to the leader does nothing
		hit = !hit
	case mayDisable && !c.faults.State.ReachesQuorum(leader, c.faultsBeside(e.Owner)):
		return disables
	case e.Kind == fault.Partition:
		hit = !keepsQuorum(e.Fault, leader, c.failover.members, c.faults.State.Quorums)
	case e.Kind.Has(fault.Cuts) && !e.Kind.Has(fault.Silences): // it can cut the leader's links without naming the leader
		losesLink := func(id NodeID) bool { return e.Covers(leader, id) || e.Covers(id, leader) }
		hit = hit || slices.ContainsFunc(c.failover.members.Voters, losesLink)
	case e.Kind == fault.Clock: // a follower with a fast clock starts an election
		hit = slices.ContainsFunc(e.Nodes, c.failover.members.IsVoter)
	}
	if hit || slices.Contains(e.From, leader) || slices.Contains(e.To, leader) {
		return disturbs
	}
	return spares
}

// suspectInForce reports whether the suspect still disturbs or disables the leader.
func (c *causeTracker) suspectInForce() bool {
	s, state := &c.suspect, &c.faults.State
	if s.effect == disables {
		return !state.ReachesQuorum(c.failover.oldLeader, c.faultsBeside(s.owner))
	}
	return s.effect == disturbs && state.InForce(s.owner)
}

// openSuspect starts the measurement of a failover.
func (c *causeTracker) openSuspect(s suspect, f fault.Fault) {
	c.closeSuspect()
	c.suspect, c.open = s, true
	c.failover.oldLeader, c.failover.oldEpoch = c.leader, c.epoch
	c.failover.begin(s.since, f, c.view)
	c.outage.begin(s.since)
	if s.effect == spares {
		return
	}
	c.hitAt = s.since
	c.disabled = s.effect == disables
	if !s.background || !c.faults.HasForegroundLeft() {
		c.hitForGood = true
	}
}

// closeSuspect stops the measurement, and keeps what the trial may still have to report.
func (c *causeTracker) closeSuspect() {
	if !c.open {
		return
	}
	if c.failover.winner != 0 {
		c.backgroundRow = NewRow()
		c.hasBackgroundRow = true
		c.backgroundSince = c.failover.t0
		c.reportFailover(&c.backgroundRow)
	}
	c.open = false
	c.failover.stop()
	c.outage.stop()
}

// poll updates the causeTracker after the system has run up to the given time.
func (c *causeTracker) poll(now Time) {
	c.pollSuspect(now)
	if c.cfg.ShowsAnnouncements {
		c.failover.checkAllHeard() // a fault may have hit the last voter
	}
	c.leads = !c.failover.begun && c.leaderHasQuorum()
}

// pollSuspect closes the suspect if the leader has survived it. A healthy leader is no proof of that, because a
// follower's timer can still expire after the fault. So the suspect stays open for two quiet timeouts.
func (c *causeTracker) pollSuspect(now Time) {
	s := &c.suspect
	if !c.open || c.failover.winner != 0 {
		return
	}
	inForce := c.suspectInForce()
	if inForce {
		s.quietSince = now
	}
	// The stop or restart of a follower needs no such wait: it is harmless as soon as all servers follow.
	ofFollower := s.effect == spares && (s.kind.Has(fault.Stops) || s.kind == fault.Restart)
	settled := (ofFollower || now-s.quietSince >= 2*c.cfg.Timeout) && c.allFollowOldLeader()
	hasWaited := settled
	if c.atLimit { // a lasting fault needs some time to show its effect
		settled = !inForce || now-s.since >= 2*c.cfg.Timeout
	}
	if settled && c.leaderIsHealthy() {
		c.closeSuspect()
		c.closedAtLimit = !hasWaited
	}
}

// isDone reports whether the trial has measured its failover, or will have none.
func (c *causeTracker) isDone() bool {
	m := c.failover
	switch {
	case m.begun:
		return m.winner != 0 && !c.outlastsElection() && !c.awaitsForeground()
	case c.cfg.HasWriters && c.awaitsWrite():
		return false
	case c.atLimit:
		return c.hasBackgroundRow || (!c.faults.WaitsForReady() && c.leads)
	case c.hasBackgroundRow:
		return !c.faults.HasForegroundLeft()
	}
	return c.faults.Next() == 0 && c.leads
}

// outlastsElection reports whether a measurement is still running that can end after the new leader is active.
func (c *causeTracker) outlastsElection() bool {
	lacksAnnouncement := c.cfg.ShowsAnnouncements && !c.failover.allHeard
	lacksWrite := c.cfg.HasWriters && !c.outage.ended
	hasTwoLeaders := c.cfg.hasColumn("overlap_ms") && c.failover.steppedDownAt == 0
	return lacksAnnouncement || lacksWrite || hasTwoLeaders
}

// leaderHasSurvived reports whether the faults that could end the leadership are over, and have not ended it.
func (c *causeTracker) leaderHasSurvived() bool {
	switch {
	case c.faults.HasForegroundLeft(), c.cfg.HasWriters && c.awaitsWrite():
		return false
	case c.leads:
		return true
	}
	suspectIsOver := c.failover.inProgress() && !c.suspectInForce()
	return suspectIsOver && c.leaderIsHealthy() && !c.mayStillTimeOut()
}

// mayStillTimeOut reports whether the suspect has cut the leader's links for so long that TCP's back-off can prolong the
// silence up to a timeout.
func (c *causeTracker) mayStillTimeOut() bool {
	s := &c.suspect
	return s.kind.Has(fault.Cuts) && s.effect > spares && s.quietSince-s.since > c.cfg.Timeout/8
}

// awaitsForeground reports whether a later fault may replace the failover that was measured.
func (c *causeTracker) awaitsForeground() bool {
	isReplaceable := c.open && c.suspect.background
	return isReplaceable && !c.atLimit && c.faults.HasForegroundLeft()
}

// leaderlessUntil returns when the cluster had a leader again after the fault at hitAt. It returns 0 if it has none yet.
func (c *causeTracker) leaderlessUntil() Time {
	switch {
	case !c.disabled:
		return c.hitAt
	case c.closedAtLimit: // the fault can still depose the leader
		return 0
	case !c.open || c.suspect.since != c.hitAt:
		return c.suspect.quietSince
	}
	return c.failover.activeAt
}
