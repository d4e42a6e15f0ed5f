package raft

import "raftzab/protocols"

// resetElectionTimer draws a new timeout (§5.2: "election timeouts are chosen randomly from a fixed
// interval"). A server resets the timer when it starts an election, grants a vote, or receives a request from
// the current leader.
func (r *Replica) resetElectionTimer(now protocols.Time) {
	t := r.cfg.ElectionTimeout
	if c := r.cfg.CandidateTimeout; r.role == protocols.Candidate && c.Min > 0 {
		t = c
	}
	if r.cfg.TimeoutPolicy != nil && r.canVote {
		r.electionAt = r.policyDeadline(now, t)
	} else {
		r.electionAt = now + t.Draw(r.rng)
	}
}

// suspectLeader implements DisconnectTimeout. The follower stops refusing votes, and starts an election
// soon. The next message from the leader ends the suspicion.
//
// A closed connection does not prove that the leader has stopped, so its lease may still be valid. With
// leases, the follower therefore votes for no server until refuseVotesUntil, not even for itself.
func (r *Replica) suspectLeader(now protocols.Time) {
	if r.suspects { // each message in flight can cause a reset, and the earliest of many draws would hardly be random
		return
	}
	r.suspects = true
	if !r.cfg.hasLeases() {
		r.refuseVotesUntil = now
	}
	soon := max(now, r.refuseVotesUntil) + r.cfg.DisconnectTimeout.Draw(r.rng)
	r.electionAt = min(r.electionAt, soon)
}

// handleElectionTimeout starts a PreVote round or an election.
func (r *Replica) handleElectionTimeout(now protocols.Time, out *Output) {
	if r.isPolicyHeldBack() {
		out.Emit(protocols.Event{Kind: protocols.TimeoutHeld, Epoch: r.currentTerm})
	}
	switch {
	case !r.mayCampaign(): // a learner forgets its leader and waits for a new one
		r.leader, r.electionAt = protocols.None, 0
	case r.cfg.PreVote:
		r.startPreVote(now, out)
	default:
		r.campaign(now, false, out)
	}
}

// startPreVote asks the voters whether they would vote for this server in the next term (dissertation 9.6).
// The term changes only after a majority has agreed. The server counts its own PreVote at once, because a
// PreVote is not binding and needs no disk write.
func (r *Replica) startPreVote(now protocols.Time, out *Output) {
	r.leader = protocols.None
	r.setRole(protocols.Candidate, now, out)
	r.preCandidate = true
	r.resetElectionTimer(now)
	r.round++
	out.Emit(protocols.Event{Kind: protocols.PreVoteBegan, Epoch: r.currentTerm + 1})
	voters := r.voterProgress()
	for i := range voters {
		p := &voters[i]
		p.granted = p == r.self
		if p != r.self {
			r.sendWhenDurable(p.id, Message{Type: PreVote, Term: r.currentTerm, Round: r.round, LastLog: r.log.Last()}, out)
		}
	}
	r.tallyVotes(now, out)
}

// campaign starts an election (§5.2): "a follower increments its current term and transitions to candidate
// state. It then votes for itself and issues RequestVote RPCs in parallel".
//
// The candidate sends its own vote to itself as a message. So its own vote counts only when it is durable,
// like every other vote.
func (r *Replica) campaign(now protocols.Time, transfer bool, out *Output) {
	r.enterTerm(r.currentTerm + 1)
	r.votedFor = r.cfg.ID
	r.setRole(protocols.Candidate, now, out)
	r.resetElectionTimer(now)
	out.Emit(protocols.Event{Kind: protocols.RoundBegan, Epoch: r.currentTerm})
	out.Emit(protocols.Event{Kind: protocols.VoteCast, Peer: r.cfg.ID, Epoch: r.currentTerm})
	voters := r.voterProgress()
	for i := range voters {
		p := &voters[i]
		p.granted = false
		if p == r.self {
			r.sendWhenDurable(p.id, Message{Type: RequestVoteResponse, Term: r.currentTerm, VoteGranted: true}, out)
		} else {
			r.sendWhenDurable(p.id, Message{Type: RequestVote, Term: r.currentTerm, LastLog: r.log.Last(), Transfer: transfer}, out)
		}
	}
}

// handleRequestVote grants or refuses a vote.
func (r *Replica) handleRequestVote(now protocols.Time, from protocols.NodeID, m *Message, out *Output) {
	granted := r.mayVote(from, m)
	if !granted {
		r.holdBackIfOutdated(now, from, m.LastLog)
		out.Emit(protocols.Event{Kind: protocols.VoteRefused, Peer: from, Epoch: m.Term})
		if m.Term == r.currentTerm && r.votedFor == protocols.None {
			out.Emit(protocols.Event{Kind: protocols.LogPreferred, Peer: from})
		}
	} else if r.votedFor == protocols.None {
		r.votedFor, r.unsaved = from, true
		r.resetElectionTimer(now)
		out.Emit(protocols.Event{Kind: protocols.VoteCast, Peer: from, Epoch: m.Term})
	}
	r.sendWhenDurable(from, Message{Type: RequestVoteResponse, Term: r.currentTerm, VoteGranted: granted}, out)
}

// mayVote reports whether this server may vote for the candidate that sent m. Two rules apply:
//
//   - "Each server will vote for at most one candidate in a given term" (§5.2).
//   - "The voter denies its vote if its own log is more up-to-date than that of the candidate" (§5.4.1). Logs
//     are compared by last term, then by last index.
func (r *Replica) mayVote(from protocols.NodeID, m *Message) bool {
	return m.Term == r.currentTerm &&
		(r.votedFor == protocols.None || r.votedFor == from) &&
		!m.LastLog.Less(r.log.Last())
}

// handlePreVote answers whether this server would vote for the sender in the sender's next term (dissertation
// 9.6). The server refuses if it has recently heard from a leader. A PreVote changes no state, not even the
// term.
func (r *Replica) handlePreVote(now protocols.Time, from protocols.NodeID, m *Message, out *Output) {
	granted := false
	switch {
	case r.heardFromLeader(now):
		out.Emit(protocols.Event{Kind: protocols.LeaderKept, Peer: from})
	case m.LastLog.Less(r.log.Last()):
		out.Emit(protocols.Event{Kind: protocols.LogPreferred, Peer: from})
	default:
		granted = m.Term >= r.currentTerm
	}
	r.sendWhenDurable(from, Message{Type: PreVoteResponse, Term: r.currentTerm, Round: m.Round, VoteGranted: granted}, out)
}

// heardFromLeader reports whether this server is the leader, or has heard from a leader within the minimum
// election timeout (dissertation 4.2.3, 9.6).
func (r *Replica) heardFromLeader(now protocols.Time) bool {
	return r.role == protocols.Leader || now < r.refuseVotesUntil
}

// followLeader records the leader of the current term and resets the election timer.
func (r *Replica) followLeader(now protocols.Time, leader protocols.NodeID, out *Output) {
	if r.leader != protocols.None && r.leader != leader {
		panic("raft: a second leader in one term: " + r.String())
	}
	r.setRole(r.passiveRole(), now, out) // a candidate reverts to follower (§5.2)
	r.leader = leader
	r.suspects = false
	r.refuseVotesUntil = now + r.refusalTime(now)
	if !r.cfg.CaughtUp {
		r.inContactUntil = now + r.cfg.MaxStale
	}
	r.resetElectionTimer(now)
}

// handleRequestVoteResponse counts a vote for the current election.
func (r *Replica) handleRequestVoteResponse(now protocols.Time, p *progress, m *Message, out *Output) {
	if r.role == protocols.Candidate && !r.preCandidate && m.Term == r.currentTerm && m.VoteGranted {
		p.granted = true
		r.tallyVotes(now, out)
	}
}

// handlePreVoteResponse counts a PreVote. It ignores responses to earlier rounds, because they may be out of
// date.
//
// Round numbers start again after a restart. On datagrams, a late response from before the restart can
// therefore be counted. This is harmless, because a PreVote is not binding.
func (r *Replica) handlePreVoteResponse(now protocols.Time, p *progress, m *Message, out *Output) {
	if r.preCandidate && m.Round == r.round && m.VoteGranted {
		p.granted = true
		r.tallyVotes(now, out)
	}
}

// tallyVotes checks for a majority (§5.2: "a candidate wins an election if it receives votes from a majority
// of the servers in the full cluster for the same term"). A majority of PreVotes only starts the real
// election.
func (r *Replica) tallyVotes(now protocols.Time, out *Output) {
	votes, voters := 0, r.voterProgress()
	for i := range voters {
		if voters[i].granted {
			votes++
		}
	}
	switch {
	case votes < r.members.Majority():
	case r.preCandidate:
		r.campaign(now, false, out)
	default:
		r.becomeLeader(now, out)
	}
}

// becomeLeader makes this server the leader, and appends a no-op entry. A leader knows which entries are
// committed only after it has committed an entry of its own term (§5.4.2, §8).
func (r *Replica) becomeLeader(now protocols.Time, out *Output) {
	r.setRole(protocols.Leader, now, out)
	r.leader = r.cfg.ID
	r.heartbeatAt = now + r.cfg.Heartbeat
	out.Emit(protocols.Event{Kind: protocols.Elected, Epoch: r.currentTerm})
	r.inheritMembership(now)
	last := r.log.Last().Index
	for i := range r.progress {
		r.progress[i].reset(last)
		r.progress[i].heardAt = now
	}
	r.self.heardAt = maxTime
	r.firstIndex = last + 1
	r.confirmedRound, r.confirmedAt, r.leaseStarted, r.timedRound = r.round, now, false, 0
	r.startRound(now)
	r.propose([]protocols.Command{{}}, out)
	r.confirmRounds(now, out)
}
