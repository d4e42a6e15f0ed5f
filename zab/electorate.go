package zab

import "raftzab/protocols"

// This file adds changes of the members to the election. The electorate is the servers whose votes count.

// hasVote reports whether a server is in the electorate.
func (r *Replica) hasVote(id NodeID) bool {
	return r.isVoter(id) || r.pending.IsVoter(id) && !r.observes(id)
}

// pendingMajorityAgrees reports whether the voters of a pending change agree with a vote. The argument is the state of the
// vote's sender. To join an elected leader, the active majority is enough, because that leader may truncate the change.
//
// An observer has no history to defend, so an observer that the change promotes agrees with every vote. It confirms the
// winner in discovery.
func (r *Replica) pendingMajorityAgrees(state protocols.Role, agrees func(NodeID) bool) bool {
	if r.pending.version == 0 || state != protocols.Candidate {
		return true
	}
	return r.pending.HasMajority(func(id NodeID) bool { return agrees(id) || r.isPromoted(id) })
}

// isElectionQuorum reports whether a condition holds for enough servers to win an election.
func (r *Replica) isElectionQuorum(holds func(NodeID) bool) bool {
	return r.members.HasMajority(holds) && r.pendingMajorityAgrees(protocols.Candidate, holds)
}

// isPromoted reports whether the pending change gives a vote to an observer.
func (r *Replica) isPromoted(id NodeID) bool { return r.pending.IsVoter(id) && r.observes(id) }

// inviteNewVoters tells the servers to which the pending change gives a vote that this server has won. It may need them for
// its quorum, and cannot wait until they ask: voters that lack the change send them no votes, and they may repeat their own
// only after initLimit.
func (r *Replica) inviteNewVoters(out *Output) {
	for _, id := range r.peers {
		if r.pending.IsVoter(id) && !r.isVoter(id) {
			invitation := r.newNotification(r.currentVote)
			invitation.IsInvitation = true
			out.Send(id, invitation)
		}
	}
}

// acceptInvitation ends the election of a newcomer or an observer. An observer that is not in a round asks for the leader later.
func (r *Replica) acceptInvitation(now Time, n ballot, out *Output) {
	if r.role == protocols.Candidate && r.lookAt == 0 {
		r.logicalClock = n.round
		r.decide(now, n.vote, out)
	}
}

// namesOutsider reports whether the vote n is invalid, because its leader is no voter here. The empty vote with which a
// newcomer begins is valid.
func (r *Replica) namesOutsider(from NodeID, n ballot) bool {
	isNewcomersFirst := !r.isVoter(from) && n.state == protocols.Candidate && n.vote == Vote{}
	return !r.isVoter(n.vote.Leader) && !isNewcomersFirst
}

// handleOtherVersion processes a notification whose sender has another active configuration (WorkerReceiver.run). Its vote
// does not count. A LOOKING server adopts a newer configuration, and restarts its election. So does a winner that does not
// serve yet, because it could otherwise win again and again with the votes of promoted observers.
func (r *Replica) handleOtherVersion(now Time, from NodeID, m *Message, out *Output) {
	switch {
	case m.Version < r.active.version:
		r.answerOutsider(from, m, out)
	case r.role == protocols.Candidate:
		r.activate(configuration{m.Members, m.Version}, out)
		r.writeRegisters(out)
		r.beginRound(now, out)
	case r.role == protocols.Leader && !r.serving:
		r.activate(configuration{m.Members, m.Version}, out)
		r.writeRegisters(out)
		r.returnToElection(now, out)
	}
}

// mustJoinRound reports whether the vote n of a later round ends finalizeWait. A server that lacks a pending change needs only
// one majority, so it can begin round after round. Each would restart the wait of a server that the other majority needs.
// With ConnectedCandidates, the servers of a later round would not follow the winner of this one.
func (r *Replica) mustJoinRound(n ballot) bool {
	membersHaveChanged := r.active.version|r.pending.version != 0
	return (membersHaveChanged || r.cfg.ConnectedCandidates) && n.state == protocols.Candidate && n.round > r.logicalClock
}

// answerOutsider answers a vote or an invitation of a server that is no voter here. That server may count in a pending
// configuration that only others know, so it gets the current vote. An answer is never answered, or the exchange would not end.
func (r *Replica) answerOutsider(from NodeID, m *Message, out *Output) {
	if m.State != protocols.Candidate && !m.IsInvitation || m.IsAnswer {
		return
	}
	answer := r.newNotification(r.currentVote)
	if r.role == protocols.Candidate {
		answer = r.newNotification(r.proposedVote)
	}
	answer.IsAnswer = true
	out.Send(from, answer)
}
