package zab

import "raftzab/protocols"

// This file sends, repeats and answers the notifications that carry the votes of election.go.
//
// A LOOKING server repeats its vote if no notification arrives until notifyAt, like ZooKeeper's main loop. During the
// final wait it repeats nothing. So exactly one of notifyAt and finalizeAt is set during a round.

// --- sending

// announceVote reports and sends a new proposed vote.
func (r *Replica) announceVote(now Time, out *Output) {
	isVoter := r.isVoter(r.cfg.ID)
	if isVoter && !r.proposedVote.isPreVote() {
		out.Emit(Event{Kind: protocols.VoteCast, Peer: r.proposedVote.Leader, Epoch: r.logicalClock})
	}
	isNewcomer := !isVoter && !r.isObserver()
	if isNewcomer || isVoter && r.cfg.ConnectedCandidates { // the winner may need this server, which must ask for the result
		r.repeatSoon(now)
	}
	r.broadcastVote(now, out)
}

// broadcastVote sends the proposed vote to all voters.
func (r *Replica) broadcastVote(now Time, out *Output) {
	r.voteSentAt = now
	for _, id := range r.electorate {
		r.channels[id].reconnected = false
		r.sendVote(id, out)
	}
}

// sendVote sends the proposed vote as soon as all earlier writes are durable. The initial vote names the last
// zxid of the log, and a crash must not lose that entry.
func (r *Replica) sendVote(to NodeID, out *Output) {
	if r.persisted == r.seq {
		r.sendNotification(to, r.newNotification(r.proposedVote), out)
		return
	}
	c := &r.channels[to]
	c.last, c.pending, r.notificationSeq = r.newNotification(r.proposedVote), true, r.seq
}

// newNotification returns a notification with the vote v and this server's role and round.
func (r *Replica) newNotification(v Vote) Message {
	return Message{Type: Notification, State: r.role, Leader: v.Leader, Zxid: v.Zxid, PeerEpoch: v.PeerEpoch, ElectionEpoch: r.logicalClock,
		Members: r.active.Configuration, Version: r.active.version}
}

// --- repeating

// repeatVote sends the vote again and doubles the back-off, like ZooKeeper's main loop.
func (r *Replica) repeatVote(now Time, out *Output) {
	r.backoff = min(2*r.backoff, r.cfg.MaxNotificationInterval)
	r.scheduleRepetition(now)
	r.broadcastVote(now, out)
}

// repeatSoon resets the back-off.
func (r *Replica) repeatSoon(now Time) {
	r.backoff = r.cfg.MinNotificationInterval
	r.scheduleRepetition(now)
}

// postponeRepetition restarts the wait for a notification, when one has arrived.
func (r *Replica) postponeRepetition(now Time, from NodeID, n ballot) {
	if !r.asksByRepeating(from, n) || r.notifyAt == 0 {
		r.scheduleRepetition(now)
	}
}

// asksByRepeating reports whether the sender of n repeats its vote to ask for the result. Newcomers do so, and all servers with
// ConnectedCandidates (rule 2). Such repetitions restart no wait, or they could keep the receiver waiting forever.
func (r *Replica) asksByRepeating(from NodeID, n ballot) bool {
	return r.cfg.ConnectedCandidates || n.vote.isPreVote() || !r.isVoter(from)
}

// isQuestion records a notification that arrives during the final wait, and reports whether it only asks for the result.
func (r *Replica) isQuestion(from NodeID, n ballot) bool {
	if !r.asksByRepeating(from, n) {
		return false
	}
	if n.round != r.logicalClock {
		return true
	}
	isRepeated := r.recvset[from] == n
	r.recvset[from] = n
	return isRepeated
}

// scheduleRepetition sets notifyAt. A server stands only when a vote arrives, so it also repeats its pre-vote at standAt.
func (r *Replica) scheduleRepetition(now Time) {
	r.notifyAt = now + r.backoff
	if now < r.standAt {
		r.notifyAt = min(r.notifyAt, r.standAt)
	}
}

// longSilence is a time in units of MinNotificationInterval. After a server has sent no vote for this time, a
// worse vote from another server resets its back-off. With a smaller value, late messages would reset the
// back-off too, and elections would differ from ZooKeeper's.
const longSilence = 16

// repeatIfMissed runs when a worse vote of this round arrives. After a long silence, the sender has missed this server's
// better vote, because the sender still had a leader when that vote arrived.
func (r *Replica) repeatIfMissed(now Time) {
	if now-r.voteSentAt > longSilence*r.cfg.MinNotificationInterval && !r.isObserver() {
		r.repeatSoon(now)
	}
}

// --- answering: WorkerReceiver.run

// handleNotification answers a notification from a voter. A LOOKING server then processes the vote at once, so it
// needs no receive queue.
//
// An observer never answers. Otherwise an observer and a LOOKING voter would answer each other without a
// pause until a leader is found.
func (r *Replica) handleNotification(now Time, from NodeID, m *Message, out *Output) {
	n := m.ballot()
	wantsAnswer := n.state == protocols.Candidate && !m.IsAnswer && !r.isObserver()
	r.resendOnNewConnection(from, out)
	if r.role != protocols.Candidate {
		if wantsAnswer {
			r.answerWithResult(now, from, n, out)
		}
		return
	}
	if r.lookAt != 0 {
		return
	}
	if wantsAnswer && n.round < r.logicalClock {
		r.sendVote(from, out)
	} else if wantsAnswer && !r.isVoter(from) && r.prefers(r.proposedVote, n.vote) {
		r.answerOutsider(from, m, out) // a newcomer may not count the servers that pass this vote on
	}
	r.processNotification(now, from, n, out)
}

// answerWithResult tells a LOOKING voter who leads. The answer only names the leader, so it need not wait for a disk write.
func (r *Replica) answerWithResult(now Time, from NodeID, n ballot, out *Output) {
	r.sendNotification(from, r.newNotification(r.currentVote), out)
	if r.role == protocols.Leader && (r.isOutvoted(n.vote) || r.hasWaitedTooLong(now)) {
		r.returnToElection(now, out)
	}
}

// answerNonVoter answers a notification from a server that has no vote, like ZooKeeper's receiver thread. The
// answer is the result of the last election, even if a new election is in progress. So an observer may try to
// connect to a failed leader, as in ZooKeeper.
//
// A server that is not in the configuration also gets an answer, but has no channel.
func (r *Replica) answerNonVoter(from NodeID, m *Message, out *Output) {
	switch answer := r.newNotification(r.currentVote); {
	case r.isObserver(), m.IsAnswer:
	case r.isPeer(from) && !r.observes(from):
		r.answerOutsider(from, m, out)
	case r.isPeer(from):
		r.resendOnNewConnection(from, out)
		r.sendNotification(from, answer, out)
	default:
		out.Send(from, answer)
	}
}
