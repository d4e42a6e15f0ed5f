package zab

// This file implements failure detection. A learner has one read deadline, link.deadline. A leader has a read
// deadline for each learner, a deadline for the quorum of the current phase, and the time of the next ping.

// nextLeaderDeadline returns the leader's earliest deadline.
func (r *Replica) nextLeaderDeadline() Time {
	ls := &r.leaderState
	next := minDeadline(ls.quorumDeadline, ls.pingAt)
	for _, id := range r.peers {
		next = minDeadline(next, ls.learners[id].deadline)
	}
	return next
}

// wakeLeader checks the leader's deadlines.
func (r *Replica) wakeLeader(now Time, out *Output) {
	ls := &r.leaderState
	if ls.quorumDeadline != 0 && now >= ls.quorumDeadline {
		r.returnToElection(now, out)
		return
	}
	for _, id := range r.peers {
		if l := &ls.learners[id]; l.deadline != 0 && now >= l.deadline {
			r.closeLearner(id, out)
		}
	}
	if ls.pingAt != 0 && now >= ls.pingAt {
		r.pingLearners(now, out)
	}
}

// pingLearners is one iteration of the loop in Leader.lead, which runs twice per tick. In every second
// iteration, the leader counts a tick and checks that it still has a quorum. So a leader can serve for up to
// one tick after it has lost its followers.
func (r *Replica) pingLearners(now Time, out *Output) {
	ls := &r.leaderState
	ls.pingAt = now + r.cfg.Tick/2
	ls.halfTick = !ls.halfTick
	if !ls.halfTick {
		ls.tick++
		isSynced := func(id NodeID) bool {
			return id == r.cfg.ID || ls.learners[id].isFollowerAt(connected) && ls.tick <= ls.learners[id].ackTick
		}
		if !r.isQuorum(isSynced) {
			r.returnToElection(now, out)
			return
		}
	}
	for _, id := range r.peers {
		l := &ls.learners[id]
		if l.stage < syncing {
			continue
		}
		if l.check.isExpired(now, r.ticks(r.cfg.SyncLimit)) {
			r.closeLearner(id, out)
			continue
		}
		r.sendToLearner(id, Message{Type: Ping, Zxid: ls.lastProposed}, out)
	}
}

// resetDeadline extends the deadlines after a packet from the learner.
func (l *learnerHandler) resetDeadline(r *Replica, now Time) {
	if l.stage == upToDate {
		l.deadline = now + r.ticks(r.cfg.SyncLimit)
		l.ackTick = r.leaderState.tick + r.cfg.SyncLimit
	} else {
		l.deadline = now + r.ticks(r.cfg.InitLimit)
	}
}

// A syncLimitCheck detects a learner that answers pings but does not acknowledge proposals, like
// LearnerHandler.SyncLimitCheck. It measures how long one proposal waits for its acknowledgement. The field
// current holds this proposal. The field next holds the latest proposal, which is measured afterwards.
type syncLimitCheck struct {
	started       bool
	current, next timedProposal
}

type timedProposal struct {
	zxid Zxid // zero if there is no proposal
	sent Time
}

func (c *syncLimitCheck) recordProposal(z Zxid, now Time) {
	switch {
	case !c.started:
	case c.current.zxid == (Zxid{}):
		c.current = timedProposal{z, now}
	default:
		c.next = timedProposal{z, now}
	}
}

func (c *syncLimitCheck) recordAck(z Zxid) {
	if c.current.zxid == z {
		c.current, c.next = c.next, timedProposal{}
	}
}

// isExpired reports whether the current proposal has waited at least limit for its acknowledgement.
func (c *syncLimitCheck) isExpired(now, limit Time) bool {
	return c.current.zxid != (Zxid{}) && now-c.current.sent >= limit
}
