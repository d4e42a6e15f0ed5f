package zab

import "raftzab/protocols"

// This file implements ZooKeeper's FastLeaderElection.lookForLeader as a state machine. ZooKeeper's thread
// waits for the next notification in one of two loops. Here a deadline replaces each loop:
//
//   - notifyAt replaces the main loop. If no notification arrives by this deadline, the server repeats its
//     vote.
//   - finalizeAt replaces the finalizeWait loop. If no notification arrives by this deadline, the election
//     ends.
//
// Exactly one of the two deadlines is set during a round. Every notification from a voter restarts the wait,
// whatever its content.

// lookForLeader starts an election. The caller must already have closed the connections of the previous role.
//
// An observer that has lost its leader first waits for a random time. This gives the voters time to elect a
// new leader (QuorumPeer.run, Observer.waitForObserverElectionDelay).
func (r *Replica) lookForLeader(now Time, out *Output) {
	wasFollowing := r.role == protocols.Follower && r.phase == protocols.Broadcast
	if r.phase == protocols.Broadcast {
		r.failedLeads = 0
	}
	r.startLooking(out)
	if r.isObserver() && r.logicalClock > 0 && r.cfg.ObserverElectionDelay > 0 {
		r.lookAt = now + Time(r.rng.Int64N(int64(r.cfg.ObserverElectionDelay)))
		if r.lookAt > now {
			return
		}
	}
	r.beginRound(now, wasFollowing, out)
}

func (r *Replica) startLooking(out *Output) {
	r.role, r.leader = protocols.Candidate, protocols.None
	out.Emit(Event{Kind: protocols.RoleChanged, Role: r.role, Epoch: r.currentEpoch})
	r.enterPhase(protocols.Election, r.currentEpoch, out)
}

// enterPhase sets the phase and emits PhaseEntered.
func (r *Replica) enterPhase(p protocols.Phase, epoch uint64, out *Output) {
	r.phase = p
	out.Emit(Event{Kind: protocols.PhaseEntered, Phase: p, Role: r.role, Peer: r.leader, Epoch: epoch})
}

// beginRound starts a round of the election, like the first lines of FastLeaderElection.lookForLeader. A follower
// that has just lost its leader always stands at once, so ConnectedCandidates does not slow an ordinary failover.
func (r *Replica) beginRound(now Time, wasFollowing bool, out *Output) {
	r.logicalClock++
	r.initialVote = r.ownVote()
	if !wasFollowing {
		r.beginWithPreVote(now)
	}
	clear(r.recvset)
	clear(r.outofelection)
	r.backoff = r.cfg.MinNotificationInterval
	r.finalizeAt, r.notifyAt, r.lookAt = 0, now+r.backoff, 0
	out.Emit(Event{Kind: protocols.RoundBegan, Epoch: r.logicalClock})
	r.castVote(now, r.initialVote, out)
}

// ownVote returns the vote with which this server starts a round. Only the voters of the active configuration
// stand. The vote of another server is worse than all of theirs.
func (r *Replica) ownVote() Vote {
	if !r.isVoter(r.cfg.ID) {
		return Vote{}
	}
	return Vote{Leader: r.cfg.ID, Zxid: r.history.Last(), PeerEpoch: r.currentEpoch}
}

// castVote makes v the proposed vote and sends it to all voters, including this server. The server's own vote
// counts when that message arrives, like any other vote. Observers also send votes, but their votes are never
// counted.
func (r *Replica) castVote(now Time, v Vote, out *Output) {
	r.proposedVote = v
	if r.isVoter(r.cfg.ID) && !v.isPreVote() {
		out.Emit(Event{Kind: protocols.VoteCast, Peer: v.Leader, Epoch: r.logicalClock})
	}
	if !r.isObserver() && (!r.isVoter(r.cfg.ID) || r.cfg.ConnectedCandidates) { // the winner may need this server, which must ask for the result
		r.backoff, r.notifyAt = r.cfg.MinNotificationInterval, now+r.cfg.MinNotificationInterval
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

// A channel is the election connection to another server. It models the queue and lastMessageSent of
// ZooKeeper's QuorumCnxManager. The queue holds one notification, and a new notification replaces the old
// one.
type channel struct {
	last        Message // latest notification for the peer; its round is 0 if there is none
	pending     bool    // true if the latest notification still waits for the disk
	needsResend bool    // true if the connection broke and nothing has been sent since
	reconnected bool    // true if the server has reconnected and the peer has not responded yet
}

// sendNotification sends m. It keeps a copy, because m may be lost with the connection.
func (r *Replica) sendNotification(to NodeID, m Message, out *Output) {
	c := &r.channels[to]
	c.last, c.pending, c.needsResend = m, false, false
	out.Send(to, m)
}

// resendNotification repeats the last notification, unless that notification still waits for the disk.
func (r *Replica) resendNotification(to NodeID, out *Output) {
	if c := &r.channels[to]; c.last.ElectionEpoch != 0 && !c.pending {
		r.sendNotification(to, c.last, out)
	}
}

// resendOnNewConnection runs when a notification arrives. If the connection is new, the server first repeats
// its last notification. It does so even if it is no longer LOOKING (SendWorker.run).
//
// The reason is that the peer may have restarted during the election. The peer then needs this server's vote
// again, because the leader's notification alone is not a quorum. The leader may be waiting for exactly this
// peer.
func (r *Replica) resendOnNewConnection(from NodeID, out *Output) {
	c := &r.channels[from]
	c.reconnected = false
	if c.needsResend {
		r.resendNotification(from, out)
	}
}

// reconnect opens a new connection after a connection broke. To do so, it repeats the last notification. It
// does not try again until the peer responds, because every connection to a crashed server breaks at once.
func (r *Replica) reconnect(to NodeID, out *Output) {
	if c := &r.channels[to]; !c.reconnected {
		r.resendNotification(to, out)
		c.reconnected = true
	}
}

// sendPendingNotifications sends the notifications that waited for the disk.
func (r *Replica) sendPendingNotifications(out *Output) {
	if r.notificationSeq == 0 || r.notificationSeq > r.persisted {
		return
	}
	r.notificationSeq = 0
	for _, id := range r.electorate {
		if c := &r.channels[id]; c.pending {
			r.sendNotification(id, c.last, out)
		}
	}
}

// newNotification returns a notification with the vote v and this server's role and round.
func (r *Replica) newNotification(v Vote) Message {
	return Message{Type: Notification, State: r.role, Leader: v.Leader, Zxid: v.Zxid, PeerEpoch: v.PeerEpoch, ElectionEpoch: r.logicalClock,
		Members: r.active.Configuration, Version: r.active.version}
}

// repeatVote sends the vote again and doubles the back-off, like ZooKeeper's main loop.
func (r *Replica) repeatVote(now Time, out *Output) {
	r.backoff = min(2*r.backoff, r.cfg.MaxNotificationInterval)
	r.notifyAt = now + r.backoff
	r.broadcastVote(now, out)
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

// handleNotification processes a notification from a voter. It first answers the sender, like ZooKeeper's
// receiver thread (WorkerReceiver.run). A LOOKING server then processes the vote at once, so it needs no
// receive queue.
//
// An observer never answers. Otherwise an observer and a LOOKING voter would answer each other without a
// pause until a leader is found.
func (r *Replica) handleNotification(now Time, from NodeID, m *Message, out *Output) {
	n := m.ballot()
	wantsAnswer := n.state == protocols.Candidate && !m.IsAnswer && !r.isObserver()
	r.resendOnNewConnection(from, out)
	if r.role != protocols.Candidate {
		if wantsAnswer {
			// The answer only names the leader, so it need not wait for a disk write.
			r.sendNotification(from, r.newNotification(r.currentVote), out)
			if r.role == protocols.Leader && r.isOutvoted(n.vote) {
				r.returnToElection(now, out)
			}
		}
		return
	}
	if r.lookAt != 0 {
		return
	}
	if wantsAnswer && n.round < r.logicalClock {
		r.sendVote(from, out)
	} else if wantsAnswer && !r.isVoter(from) && r.proposedVote.isBetterThan(n.vote) {
		r.answerOutsider(from, m, out) // a newcomer may not count the servers that pass this vote on
	}
	if r.finalizeAt != 0 {
		// Compare only (peerEpoch, zxid, leader). Sender and round do not matter.
		if !n.vote.isBetterThan(r.proposedVote) && !r.mustJoinRound(n) {
			if !r.isRepetition(from, n) {
				r.finalizeAt = now + r.cfg.FinalizeWait
			}
			r.maybeFinalizeEarly(now, from, n, out)
			return
		}
		r.finalizeAt = 0
		out.Emit(Event{Kind: protocols.WaitRestarted, Epoch: r.logicalClock})
	}
	if !r.cfg.ConnectedCandidates || r.notifyAt == 0 {
		r.notifyAt = now + r.backoff
	}
	switch {
	case !r.isVoter(n.vote.Leader) && (r.isVoter(from) || n.state != protocols.Candidate || n.vote != Vote{}): // a newcomer begins with an empty vote
	case n.state == protocols.Candidate:
		r.handleVote(now, from, n, out)
	case n.state == protocols.Follower || n.state == protocols.Leader:
		r.handleResult(now, from, n, out)
	}
}

// longSilence is a time in units of MinNotificationInterval. After a server has sent no vote for this time, a
// worse vote from another server resets its back-off. With a smaller value, late messages would reset the
// back-off too, and elections would differ from ZooKeeper's.
const longSilence = 16

// handleVote processes the vote of a server that is also LOOKING.
func (r *Replica) handleVote(now Time, from NodeID, n ballot, out *Output) {
	switch {
	case n.round > r.logicalClock:
		// A later round starts. Discard the proposed vote, and compare the received vote with the initial
		// vote.
		r.logicalClock = n.round
		clear(r.recvset)
		r.beginWithPreVote(now)
		if n.vote.replaces(r.initialVote) {
			r.castVote(now, n.vote, out)
		} else {
			r.castVote(now, r.initialVote, out)
		}
	case n.round < r.logicalClock:
		return // ignore the vote of an old round; handleNotification has answered it
	case n.vote.replaces(r.proposedVote):
		r.castVote(now, n.vote, out)
	case r.proposedVote.isBetterThan(n.vote) && now-r.voteSentAt > longSilence*r.cfg.MinNotificationInterval && !r.isObserver():
		// The sender has missed this server's better vote, because the sender still had a leader when that
		// vote arrived. So repeat the vote soon.
		r.backoff = r.cfg.MinNotificationInterval
		r.notifyAt = now + r.backoff
	}
	r.answerPreVote(now, from, n, out)
	r.recvset[from] = n
	if r.mayStand(now) {
		r.castVote(now, r.ownVote(), out)
	}
	if !r.proposedVote.isPreVote() && r.hasQuorum(r.recvset, ballot{vote: r.proposedVote, round: r.logicalClock, state: protocols.Candidate}) {
		r.finalizeAt, r.notifyAt = now+r.cfg.FinalizeWait, 0
		if r.cfg.FinalizeWait == 0 {
			r.decide(now, r.proposedVote, out)
		} else {
			r.maybeFinalizeEarly(now, from, n, out)
		}
	}
}

// maybeFinalizeEarly implements FinalizeEarly. It counts the vote n during finalizeWait, and ends the wait if
// all voters agree, except the previous leader. Only that server could still send a better vote.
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
	r.decide(now, r.proposedVote, out)
}

// handleResult processes the vote of a server that is FOLLOWING or LEADING. Such votes end the election
// without finalizeWait. This server adopts the sender's round only if a quorum agrees.
func (r *Replica) handleResult(now Time, from NodeID, n ballot, out *Output) {
	if n.round == r.logicalClock {
		r.recvset[from] = n
		if r.hasQuorum(r.recvset, n) && r.checkLeader(r.recvset, n) || r.isOwnCandidateLeading(n) {
			r.decide(now, n.vote, out)
			return
		}
	}
	r.outofelection[from] = n
	if r.hasQuorum(r.outofelection, n) && r.checkLeader(r.outofelection, n) {
		r.logicalClock = n.round
		r.decide(now, n.vote, out)
	}
}

// hasQuorum reports whether set contains a quorum of votes that equal n. To join an elected leader, the active majority is
// enough: this server's pending change may be one that the leader will truncate.
func (r *Replica) hasQuorum(set []ballot, n ballot) bool {
	agrees := func(id NodeID) bool { return set[id].present && set[id].isSameVote(&n) }
	if n.state != protocols.Candidate {
		return r.members.HasMajority(agrees)
	}
	return r.isQuorum(agrees)
}

// checkLeader reports whether this server may accept the leader that n names. If that leader is another
// server, it must have reported LEADING itself. This prevents followers from electing a crashed leader again.
// If that leader is this server, n must belong to the current round.
func (r *Replica) checkLeader(set []ballot, n ballot) bool {
	if n.vote.Leader == r.cfg.ID {
		return r.logicalClock == n.round
	}
	l := &set[n.vote.Leader]
	return l.present && l.state == protocols.Leader
}

// decide ends the election with the vote v, and starts discovery.
func (r *Replica) decide(now Time, v Vote, out *Output) {
	r.currentVote = v
	r.finalizeAt, r.notifyAt = 0, 0
	r.leader = v.Leader
	switch {
	case r.leader == r.cfg.ID:
		r.role = protocols.Leader
		out.Emit(Event{Kind: protocols.Elected, Role: r.role, Epoch: r.logicalClock})
	case r.isObserver():
		r.role = protocols.Observer
	default:
		r.role = protocols.Follower
	}
	out.Emit(Event{Kind: protocols.RoleChanged, Role: r.role, Epoch: r.currentEpoch})
	r.enterPhase(protocols.Discovery, r.currentEpoch, out)
	if r.role == protocols.Leader {
		r.becomeLeader(now, out)
	} else {
		r.followLeader(now, out)
	}
}
