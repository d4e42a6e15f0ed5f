package zab

import "raftzab/protocols"

// This file implements Config.ConnectedCandidates, which ZooKeeper does not have. In ZooKeeper, servers pass on the best vote
// that they know. So a majority can decide again and again for a server that reaches only one of them. Three rules prevent this:
//
//  1. A server begins a round with a pre-vote, which no server passes on. It stands when it has heard from a quorum whose
//     histories are not ahead of its own. Until then it supports any candidate that is not behind it.
//  2. A server follows its candidate when the candidate itself reports LEADING. It need not hear from a quorum. It asks by
//     repeating its vote, which postpones neither the decision nor the repetitions of other servers.
//  3. A winner that gets no quorum of followers stands later in the next rounds. Its links may work in only one direction.
//
// The rules affect only the vote, on which safety does not depend.

// preVoteBit is the sign bit of PeerEpoch. It makes a pre-vote worse than all votes, also for servers without the option.
const preVoteBit = 1 << 63

func (v Vote) isPreVote() bool { return v.PeerEpoch&preVoteBit != 0 }

// isAheadOf compares the histories in two votes or pre-votes.
func (v Vote) isAheadOf(w Vote) bool {
	history := func(v Vote) Vote { return Vote{Zxid: v.Zxid, PeerEpoch: v.PeerEpoch &^ preVoteBit} }
	return history(v).isBetterThan(history(w))
}

// beginWithPreVote turns the initial vote of a round into a pre-vote. After each failure, the other servers get the time of
// a few elections more (rule 3).
func (r *Replica) beginWithPreVote(now Time) {
	if r.cfg.ConnectedCandidates && r.isVoter(r.cfg.ID) {
		r.initialVote.PeerEpoch |= preVoteBit
		elections := 4 * min(r.failedLeads, 1)
		if r.failedLeads > 1 { // with equal waits, two winners could split the followers again and again
			elections += r.rng.IntN(8 * (r.failedLeads - 1))
		}
		r.standAt = now + Time(elections)*(r.cfg.FinalizeWait+r.cfg.MinNotificationInterval)
	}
}

// replaces reports whether a server with the vote w should adopt v.
func (v Vote) replaces(w Vote) bool {
	if w.isPreVote() {
		return v.Leader != protocols.None && !v.isPreVote() && !w.isAheadOf(v)
	}
	return v.isBetterThan(w)
}

// answerPreVote answers the first pre-vote of a server in this round, because that server may have missed this server's vote.
func (r *Replica) answerPreVote(now Time, from NodeID, n ballot, out *Output) {
	if r.cfg.ConnectedCandidates && n.vote.isPreVote() && !r.recvset[from].present && r.voteSentAt < now && from != r.cfg.ID && !r.isObserver() {
		r.sendVote(from, out)
	}
}

// mayStand reports whether this server should replace its pre-vote by a vote for itself.
func (r *Replica) mayStand(now Time) bool {
	couldFollow := func(id NodeID) bool { return r.recvset[id].present && !r.recvset[id].vote.isAheadOf(r.proposedVote) }
	return r.proposedVote.isPreVote() && now >= r.standAt && r.isQuorum(couldFollow)
}

// isOwnCandidateLeading reports whether n, a notification of the current round, ends the election by rule 2.
func (r *Replica) isOwnCandidateLeading(n ballot) bool {
	return r.cfg.ConnectedCandidates && n.state == protocols.Leader && n.vote == r.proposedVote
}

// isRepetition records a notification that arrives during finalizeWait, and reports whether rule 2 ignores it.
func (r *Replica) isRepetition(from NodeID, n ballot) (repeated bool) {
	if r.cfg.ConnectedCandidates && n.round == r.logicalClock {
		repeated, r.recvset[from] = r.recvset[from] == n, n
	}
	return repeated
}
