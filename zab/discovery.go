package zab

import (
	"fmt"
	"slices"

	"raftzab/protocols"
)

// This file implements the discovery phase. The leader-elect collects the acceptedEpoch of a quorum and
// chooses a greater epoch. A quorum then promises not to follow any leader of an earlier epoch.

// --- learner: Learner.connectToLeader, registerWithLeader

// A link is a learner's connection to its leader.
type link struct {
	conn        uint32 // connection number; packets with another number are stale
	up          bool   // the connection is open, as far as the learner knows
	attempts    int    // connection attempts since the election
	lastAttempt Time   // time of the latest attempt
	connectAt   Time   // time of the next attempt
	giveUpAt    Time   // no retry starts at or after this time
	timeout     Time   // read timeout
	deadline    Time   // deadline for connecting, or for the next packet

	winnerWaitsUntil Time // with FinalizeEarly: attempts before this time do not count

	// The field mode is the method of synchronization: Diff, Trunc or Snap. Its value is Election until the
	// leader has sent the method.
	mode protocols.Phase

	lastSeen  Zxid               // zxid before the next expected transaction
	snapshot  protocols.Snapshot // the leader's snapshot, if mode is Snap
	notLogged []Entry            // received entries that are not in the log yet; ZooKeeper's packetsNotLogged
	commits   int                // number of committed entries at the start of notLogged

	// epochSeq is the sequence number of the write that stores currentEpoch. It is 0 before NEWLEADER.
	epochSeq uint64

	newLeaderAcked bool // the learner has acknowledged NEWLEADER

	rejected      bool   // a running leader rejected the latest attempt
	rejectedBy    NodeID // the leader that rejected the attempt
	rejectedRound uint64 // the election round in which rejectedBy was elected
}

// followLeader starts discovery at a learner. The learner normally connects at once.
//
// The exception is a learner that this leader has just rejected, for example because the learner has accepted
// a later epoch. The leader will keep rejecting it until the next election. So the learner waits one tick
// between two attempts. Otherwise it would repeat election and discovery without a pause.
//
// The learner does not wait after a leader failure or a broken connection. It does not wait after a new
// election either, even if the same server has won again.
func (r *Replica) followLeader(now Time, out *Output) {
	l := &r.link
	l.mode, l.commits, l.epochSeq, l.newLeaderAcked, l.notLogged = protocols.Election, 0, 0, false, l.notLogged[:0]
	l.attempts, l.winnerWaitsUntil, l.timeout = 0, 0, r.ticks(r.cfg.InitLimit)
	l.giveUpAt, l.deadline = now+l.timeout, now+l.timeout
	if again := l.lastAttempt + r.cfg.Tick; l.rejected && l.rejectedBy == r.leader && l.rejectedRound == r.logicalClock && now < again {
		l.connectAt = again
		return
	}
	r.connect(now, out)
}

// connect opens a new connection to the leader and sends FOLLOWERINFO or OBSERVERINFO.
func (r *Replica) connect(now Time, out *Output) {
	l := &r.link
	l.conn++
	l.attempts++
	l.up, l.lastAttempt, l.rejected = true, now, false
	l.connectAt, l.deadline = 0, now+l.timeout
	info := FollowerInfo
	if r.isObserver() {
		info = ObserverInfo
	}
	r.sendWhenDurable(Message{Type: info, Zxid: Zxid{Epoch: r.acceptedEpoch}, Version: r.active.version}, out)
}

// sendToLeader sends m on the connection to the leader. It sets m.Learner and m.Conn.
func (r *Replica) sendToLeader(m Message, out *Output) {
	m.Learner, m.Conn = r.cfg.ID, r.link.conn
	out.Send(r.leader, m)
}

// sendWhenDurable is like sendToLeader, but m waits until all earlier writes are durable.
func (r *Replica) sendWhenDurable(m Message, out *Output) {
	m.Learner, m.Conn = r.cfg.ID, r.link.conn
	if r.persisted == r.seq {
		out.Send(r.leader, m)
	} else {
		r.held.Hold(r.seq, r.leader, m)
	}
}

// retryConnect schedules another attempt after a failed connection, because the leader-elect may still be in
// its finalizeWait. If no attempt is left, the learner returns to the election.
//
// A FOLLOWERINFO may still wait for the disk. It is dropped, because it belongs to the failed connection.
func (r *Replica) retryConnect(now Time, out *Output) {
	l := &r.link
	l.up = false
	r.held.Clear()
	if l.lastAttempt < l.winnerWaitsUntil {
		l.attempts, l.giveUpAt = 0, l.winnerWaitsUntil+l.timeout
	}
	if next := now + r.cfg.ConnectRetry; l.attempts < maxConnectAttempts && next < l.giveUpAt {
		l.connectAt = next
	} else {
		r.returnToElection(now, out)
	}
}

// handleLeaderDisconnect handles a broken stream to the leader. During discovery, the learner tries to
// connect again. In later phases, it returns to the election.
func (r *Replica) handleLeaderDisconnect(now Time, out *Output) {
	if r.phase == protocols.Discovery {
		r.retryConnect(now, out)
	} else {
		r.returnToElection(now, out)
	}
}

// closeLeader closes the connection to the leader.
func (r *Replica) closeLeader(out *Output) {
	l := &r.link
	if l.up {
		r.sendToLeader(Message{Type: Close}, out)
	}
	l.up, l.connectAt, l.deadline = false, 0, 0
}

// handleLeaderPacket processes a packet from the leader. Every packet extends the read deadline.
func (r *Replica) handleLeaderPacket(now Time, m *Message, out *Output) {
	if m.Type == Refused && r.phase == protocols.Discovery {
		r.retryConnect(now, out)
		return
	}
	r.link.deadline = now + r.link.timeout
	switch {
	case m.Type == Close && m.Leader != protocols.None:
		r.link.up = false
		r.acceptDesignation(now, m.Leader, out)
	case m.Type == Close:
		r.link.up = false
		if r.link.mode == protocols.Election {
			r.recordRejection() // the leader closed the connection before DIFF, TRUNC or SNAP
		}
		r.returnToElection(now, out)
	case r.phase == protocols.Discovery && m.Type == LeaderInfo:
		r.handleLeaderInfo(now, m.Zxid.Epoch, out)
	case r.phase == protocols.Synchronization:
		r.handleSynchronization(m, out)
	case r.phase == protocols.Broadcast:
		r.handleBroadcast(m, out)
	default:
		r.panicUnexpected(r.leader, m)
	}
}

// panicUnexpected panics because m is not valid in the current state. Only a bug can cause this situation,
// because streams are FIFO and packets of old connections are dropped.
func (r *Replica) panicUnexpected(from NodeID, m *Message) {
	panic(fmt.Sprintf("server %d: %v from %d has no business here: %v", r.cfg.ID, *m, from, r))
}

// recordRejection records that the current leader has rejected this learner. It also records the election
// round, because the same server may be elected again later.
func (r *Replica) recordRejection() {
	l := &r.link
	l.rejected, l.rejectedBy, l.rejectedRound = true, r.leader, r.logicalClock
}

// handleLeaderInfo answers LEADERINFO, the paper's NEWEPOCH, with ACKEPOCH.
func (r *Replica) handleLeaderInfo(now Time, epoch uint64, out *Output) {
	if epoch < r.acceptedEpoch {
		r.recordRejection()
		r.returnToElection(now, out)
		return
	}
	current := r.currentEpoch
	if epoch == r.acceptedEpoch {
		current = NoEpoch
	} else {
		r.acceptedEpoch = epoch
		r.writeRegisters(out)
	}
	r.enterPhase(protocols.Synchronization, epoch, out)
	r.sendWhenDurable(Message{Type: AckEpoch, Zxid: r.history.Last(), CurrentEpoch: current}, out)
}

// --- leader: Leader.lead, getEpochToPropose, waitForEpochAck

// A leaderState holds the state that only a leader has.
type leaderState struct {
	learners     []learnerHandler // indexed by NodeID; includes the leader itself
	epoch        uint64           // the new epoch; the leader may raise it until epochChosen is set
	epochChosen  bool
	epochDurable bool // the new epoch is durable as the leader's acceptedEpoch

	// epochSeq is the sequence number of the pending write of acceptedEpoch or currentEpoch, or 0.
	epochSeq uint64

	electedAt      Time          // the end of its election
	quorumDeadline Time          // time at which the leader resigns if the current phase has no quorum
	pingAt         Time          // time of the next ping
	halfTick       bool          // toggles with each ping; two pings make a tick
	tick           int           // number of ticks since the broadcast phase started
	lastProposed   Zxid          // zxid of the latest proposal
	syncs          []pendingSync // syncs that wait for a commit, oldest first
	transition     transition    // the change of the members that is under way
	acks           []Zxid        // buffer for tryToCommit
	entries        []Entry       // buffer for propose
}

// reset clears the state and keeps the buffers.
func (ls *leaderState) reset() {
	clear(ls.learners)
	*ls = leaderState{learners: ls.learners, syncs: ls.syncs[:0], acks: ls.acks[:0], entries: ls.entries[:0]}
}

// A learnerHandler is the leader's end of a connection to a learner, like ZooKeeper's LearnerHandler.
type learnerHandler struct {
	conn     uint32 // connection number, chosen by the learner
	stage    stage
	observes bool // the learner has connected as an observer, so it gets no proposals
	last     Zxid // the learner's last zxid, from ACKEPOCH
	counted  bool // the learner's ACKEPOCH counts for the quorum

	// acceptedBefore is true if the learner had accepted the new epoch on an earlier connection. Its ACKEPOCH
	// then does not count for the quorum.
	acceptedBefore bool

	acked    Zxid // latest proposal that the learner has acknowledged
	deadline Time // deadline for the next packet, or for a quorum to form

	// ackTick is the last tick in which the learner counts for the leader's quorum. It is ZooKeeper's
	// tickOfNextAckDeadline.
	ackTick int

	check syncLimitCheck
}

// isFollowerAt reports whether the learner is a follower that has reached a stage.
func (l *learnerHandler) isFollowerAt(s stage) bool { return l.stage >= s && !l.observes }

// A stage is the last step that a learner has completed on its connection.
type stage uint8

const (
	absent         stage = iota
	connected            // FOLLOWERINFO or OBSERVERINFO received
	sentLeaderInfo       // LEADERINFO sent
	ackedEpoch           // ACKEPOCH received
	syncing              // history and NEWLEADER sent; new proposals follow
	ackedNewLeader       // acknowledgement of NEWLEADER received
	upToDate             // UPTODATE sent
)

// becomeLeader starts discovery at the leader-elect. From this point on the server accepts learners, like a
// ZooKeeper leader that has opened its port.
func (r *Replica) becomeLeader(now Time, out *Output) {
	ls := &r.leaderState
	ls.reset()
	ls.electedAt, ls.quorumDeadline = now, now+r.ticks(r.cfg.InitLimit)
	ls.learners[r.cfg.ID] = learnerHandler{stage: connected}
	r.inviteNewVoters(out)
	r.raiseEpoch(r.acceptedEpoch)
	r.maybeChooseEpoch(now, out)
}

// raiseEpoch makes sure that the new epoch is greater than one server's acceptedEpoch.
func (r *Replica) raiseEpoch(accepted uint64) {
	r.leaderState.epoch = max(r.leaderState.epoch, accepted+1)
	if r.leaderState.epoch > lastEpoch {
		panic(fmt.Sprintf("server %d: 32 bits of epochs are used up: %v", r.cfg.ID, r))
	}
}

// quorumReached reports whether a quorum of voters, including the leader, has reached the stage s. An observer
// counts in a pending configuration that promotes it.
func (r *Replica) quorumReached(s stage) bool {
	learners := r.leaderState.learners
	reached := func(id NodeID) bool { return learners[id].stage >= s && (s != ackedEpoch || learners[id].counted) }
	return r.isQuorum(reached) && learners[r.cfg.ID].stage >= s
}

// epochQuorumPossible reports whether enough connected voters can acknowledge the new epoch to form a quorum.
// Voters that have already acknowledged the epoch count too.
func (r *Replica) epochQuorumPossible() bool {
	learners := r.leaderState.learners
	return r.isQuorum(func(id NodeID) bool { return learners[id].stage >= connected && !learners[id].acceptedBefore })
}

// isOutvoted reports whether a new leader should resign because of v, the vote of a LOOKING server. It
// returns true if the leader has lost its quorum and v is better than the vote that elected the leader.
//
// In this situation the sender has accepted the leader's epoch, and has restarted before the leader counted
// it. The sender cannot elect this leader again in the same round.
func (r *Replica) isOutvoted(v Vote) bool {
	ls := &r.leaderState
	return ls.epochChosen && ls.tick == 0 && r.prefers(v, r.proposedVote) && !r.quorumReached(connected)
}

// hasWaitedTooLong reports whether a new leader should resign because some voter is LOOKING, as in Leader.reportLookingSid.
func (r *Replica) hasWaitedTooLong(now Time) bool {
	limit, ls := r.cfg.MaxTimeToWaitForEpoch, &r.leaderState
	return limit > 0 && !ls.epochChosen && now-ls.electedAt > limit
}

// closeLearners closes the connections to all learners and clears the leader's deadlines.
func (r *Replica) closeLearners(out *Output) {
	for _, id := range r.peers {
		r.closeLearner(id, out)
	}
	r.leaderState.pingAt, r.leaderState.quorumDeadline, r.leaderState.transition = 0, 0, transition{}
}

// closeLearner closes the connection to a learner, if there is one.
func (r *Replica) closeLearner(id NodeID, out *Output) {
	if l := &r.leaderState.learners[id]; l.stage != absent {
		r.sendToLearner(id, Message{Type: Close}, out)
		r.removeLearner(id)
	}
}

// removeLearner discards the state and the pending syncs of a learner whose connection has ended.
func (r *Replica) removeLearner(id NodeID) {
	r.leaderState.learners[id] = learnerHandler{}
	r.leaderState.syncs = slices.DeleteFunc(r.leaderState.syncs, func(s pendingSync) bool { return s.from == id })
}

// sendToLearner sends m on the connection to the learner id. It sets m.Learner and m.Conn.
func (r *Replica) sendToLearner(id NodeID, m Message, out *Output) {
	m.Learner, m.Conn = id, r.leaderState.learners[id].conn
	out.Send(id, m)
}

// handleLearnerPacket processes a packet from a learner. It drops packets of earlier connections.
func (r *Replica) handleLearnerPacket(now Time, from NodeID, m *Message, out *Output) {
	if m.Type == FollowerInfo || m.Type == ObserverInfo {
		r.handleLearnerInfo(now, from, m, out)
		return
	}
	if int(from) >= len(r.leaderState.learners) {
		return
	}
	l := &r.leaderState.learners[from]
	if l.stage == absent || m.Conn != l.conn {
		return
	}
	l.resetDeadline(r, now)
	switch {
	case m.Type == Close:
		r.removeLearner(from)
	case m.Type == AckEpoch && l.stage == sentLeaderInfo:
		r.handleAckEpoch(now, from, m, out)
	case m.Type == AckNewLeader && m.Zxid != (Zxid{Epoch: r.leaderState.epoch}), m.Type == Ack && l.observes:
		r.panicUnexpected(from, m)
	case m.Type == AckNewLeader && l.stage == syncing:
		r.handleAckNewLeader(now, from, out)
	case l.stage != upToDate:
		r.panicUnexpected(from, m)
	case m.Type == Ack:
		r.handleAck(now, from, m.Zxid, out)
	case m.Type == Request:
		r.handleRequest(now, m, out)
	case m.Type == SyncRequest:
		r.processSync(now, pendingSync{from: from}, out)
	case m.Type == AckNewLeader || m.Type == Ping:
	default:
		r.panicUnexpected(from, m)
	}
}

// handleLearnerInfo accepts a new connection. FOLLOWERINFO and OBSERVERINFO are the paper's CEPOCH. An
// observer can raise the new epoch, but never counts for a quorum.
func (r *Replica) handleLearnerInfo(now Time, from NodeID, m *Message, out *Output) {
	ls := &r.leaderState
	if !r.acceptsLearner(from, m) {
		out.Send(from, Message{Type: Close, Learner: from, Conn: m.Conn})
		return
	}
	r.removeLearner(from)
	ls.learners[from] = learnerHandler{
		conn:     m.Conn,
		stage:    connected,
		observes: m.Type == ObserverInfo,
		deadline: now + r.ticks(r.cfg.InitLimit),
		ackTick:  ls.tick + r.cfg.InitLimit + r.cfg.SyncLimit,
	}
	switch {
	case ls.epochDurable:
		r.sendLeaderInfo(now, from, out)
	case !ls.epochChosen:
		r.raiseEpoch(m.Zxid.Epoch)
		r.maybeChooseEpoch(now, out)
	}
}

// maybeChooseEpoch chooses the new epoch once a quorum has reported its acceptedEpoch.
func (r *Replica) maybeChooseEpoch(now Time, out *Output) {
	ls := &r.leaderState
	if !r.quorumReached(connected) {
		return
	}
	ls.epochChosen = true
	ls.quorumDeadline = now + r.ticks(r.cfg.InitLimit)
	r.acceptedEpoch = ls.epoch
	r.writeRegisters(out)
	ls.epochSeq = r.seq
}

// announceEpoch sends LEADERINFO to the connected learners. It runs when the leader's own acceptedEpoch is
// durable.
func (r *Replica) announceEpoch(now Time, out *Output) {
	ls := &r.leaderState
	ls.epochDurable = true
	self := &ls.learners[r.cfg.ID]
	self.stage, self.counted = ackedEpoch, true
	for _, id := range r.peers {
		if ls.learners[id].stage == connected {
			r.sendLeaderInfo(now, id, out)
		}
	}
	r.maybeFinishDiscovery(now, out)
}

// sendLeaderInfo sends LEADERINFO, the paper's NEWEPOCH.
func (r *Replica) sendLeaderInfo(now Time, to NodeID, out *Output) {
	l := &r.leaderState.learners[to]
	l.stage, l.deadline = sentLeaderInfo, now+r.ticks(r.cfg.InitLimit)
	r.sendToLearner(to, Message{Type: LeaderInfo, Zxid: Zxid{Epoch: r.leaderState.epoch}}, out)
}

// handleAckEpoch compares the learner's history with the leader's. The leader never fetches history from a
// learner.
//
// If a voter has a more recent history during discovery, that voter is a better leader, and this leader
// resigns. ZooKeeper's leader instead drops that learner and waits for others. So does a leader with ConnectedCandidates,
// because the better server may be unable to gather a quorum.
//
// A learner that only the pending configuration makes a voter may be ahead. It counts, and its log is truncated. What only the
// pending majority has is not committed (Shraer 3.2).
func (r *Replica) handleAckEpoch(now Time, from NodeID, m *Message, out *Output) {
	l := &r.leaderState.learners[from]
	l.stage, l.last = ackedEpoch, m.Zxid
	if r.phase != protocols.Discovery {
		r.synchronize(now, from, out)
		return
	}
	if m.CurrentEpoch == NoEpoch {
		l.acceptedBefore = true
		if r.quorumReached(connected) && !r.epochQuorumPossible() {
			r.returnToElection(now, out)
		}
		return // do not count the learner, but synchronize it later
	}
	isAhead := m.CurrentEpoch > r.currentEpoch || m.CurrentEpoch == r.currentEpoch && r.history.Last().Less(m.Zxid)
	if isAhead && (r.isVoter(from) || l.observes && !r.isPromoted(from)) {
		if r.isVoter(from) && !r.cfg.ConnectedCandidates {
			r.returnToElection(now, out)
		} else { // an observer may have followed a leader that was never established
			r.closeLearner(from, out)
		}
		return
	}
	l.counted = true
	r.maybeFinishDiscovery(now, out)
}

// maybeFinishDiscovery starts synchronization once a quorum has acknowledged the new epoch. No server of this
// quorum has a more recent history than the leader. These servers will never again follow a leader of an
// earlier epoch.
func (r *Replica) maybeFinishDiscovery(now Time, out *Output) {
	if !r.quorumReached(ackedEpoch) {
		return
	}
	ls := &r.leaderState
	r.enterPhase(protocols.Synchronization, ls.epoch, out)
	ls.quorumDeadline = now + r.ticks(r.cfg.InitLimit)
	r.currentEpoch = ls.epoch
	r.writeRegisters(out)
	ls.epochSeq = r.seq
	for _, id := range r.peers {
		if ls.learners[id].stage == ackedEpoch {
			r.synchronize(now, id, out)
		}
	}
}
