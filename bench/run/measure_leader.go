package run

import "raftzab/protocols"

// This file judges the state of the leader for the causeTracker.

// rememberStatuses records the status of servers that are about to pause, because a paused server does not
// answer.
func (h *trialHandler) rememberStatuses(ids []NodeID) {
	for _, id := range ids {
		if s, ok := h.sys.Status(id); ok && int(id) <= h.failover.voters {
			h.cause.beforePause[id] = s
		}
	}
}

// statusOf returns the status of a voter, even if it is paused. The status is zero if the voter is down.
func (h *trialHandler) statusOf(id NodeID) protocols.Status {
	if s, ok := h.sys.Status(id); ok {
		return s
	}
	if h.scheduler.state.IsPaused(id) {
		return h.cause.beforePause[id]
	}
	return protocols.Status{}
}

// leaderInOffice returns the newest leader, or None if it has stopped or stepped down. A paused leader counts.
func (h *trialHandler) leaderInOffice() NodeID {
	c := &h.cause
	if answering := h.currentLeader(); answering != protocols.None {
		if s := h.statusOf(answering); s.Epoch >= c.epoch {
			c.leader, c.epoch = answering, s.Epoch
		}
	}
	if c.leader == protocols.None {
		return protocols.None
	}
	if s := h.statusOf(c.leader); s.Role != protocols.Leader || !s.Active {
		return protocols.None
	}
	return c.leader
}

// leaderIsHealthy reports whether the leader of the running measurement reaches a majority that follows it.
func (h *trialHandler) leaderIsHealthy() bool {
	m, following := &h.failover, 0
	for id := NodeID(1); int(id) <= m.voters; id++ {
		if s := h.statusOf(id); h.followsOldLeader(&s) && h.scheduler.state.Connected(m.oldLeader, id, h.faultsBeside(h.cause.suspect.owner)) {
			following++
		} else if id == m.oldLeader {
			return false
		}
	}
	return following > m.voters/2
}

func (h *trialHandler) followsOldLeader(s *protocols.Status) bool {
	return s.Active && s.Leader == h.failover.oldLeader && s.Epoch == h.failover.oldEpoch
}

// allFollowOldLeader reports whether all voters that the leader can reach follow it. A voter that returns
// late can still depose the leader.
func (h *trialHandler) allFollowOldLeader() bool {
	for id := NodeID(1); int(id) <= h.failover.voters; id++ {
		if s, ok := h.sys.Status(id); !(ok && h.followsOldLeader(&s)) && h.scheduler.state.Connected(h.failover.oldLeader, id, nil) {
			return false
		}
	}
	return true
}

// leaderHasMajority reports whether there is a leader that reaches a majority, apart from background faults.
func (h *trialHandler) leaderHasMajority() bool {
	leader := h.leaderInOffice()
	return leader != protocols.None && h.scheduler.state.ReachesMajority(leader, h.scheduler.foreground)
}
