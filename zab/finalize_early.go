package zab

// This file implements Config.FinalizeEarly, which ZooKeeper does not have.

// maybeFinalizeEarly counts the vote n during the final wait. It ends the wait if all voters agree, except the previous
// leader. Only that server could still send a better vote.
//
// The wait is not needed for safety. Discovery rejects a leader whose history is too old.
func (r *Replica) maybeFinalizeEarly(now Time, from NodeID, n ballot, out *Output) {
	if !r.cfg.FinalizeEarly || n.round != r.logicalClock {
		return
	}
	r.recvset[from] = n
	for _, id := range r.electorate {
		if b := &r.recvset[id]; id != r.currentVote.Leader && (!b.present || b.vote != r.proposedVote) {
			return
		}
	}
	waitEndsAt := r.finalizeAt
	r.decide(now, r.proposedVote, out)
	if r.isLearner() { // the winner may not hear all voters, and then waits until the end
		r.link.winnerWaitsUntil = waitEndsAt
	}
}
