package zab

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"raftzab/protocols"
)

// Short names for types of package protocols.
type (
	Time    = protocols.Time
	NodeID  = protocols.NodeID
	Entry   = protocols.Entry
	Command = protocols.Command
	Event   = protocols.Event
	Output  = protocols.Output[Message]

	// A Zxid is a position in the history: an epoch and a counter. The counter starts again at 1 in each
	// epoch. In ZooKeeper both have 32 bits. (e, 0) is not a transaction; it means the beginning of epoch e.
	Zxid = protocols.EntryID
)

var _ protocols.Replica[Message] = (*Replica)(nil)

// A Replica is one Zab server.
//
// It maintains these invariants, which checkInvariants tests:
//
//  1. acceptedEpoch >= currentEpoch, and acceptedEpoch >= epoch of the last zxid.
//  2. In each epoch of the history, the counters start at 1 and have no gap.
//  3. The last committed entry and the snapshot's last entry are in the history or are its base. The snapshot
//     is not ahead of the last committed entry.
//  4. Deadlines match the role. While LOOKING, exactly one of finalizeAt, notifyAt and lookAt is set,
//     otherwise none. Only a learner has a read deadline. A learner has a time to connect only if it has no
//     connection. Only a leader has a time to ping.
//  5. A server serves clients exactly when it is in the broadcast phase.
type Replica struct {
	cfg   Config
	rng   *rand.Rand
	peers []NodeID // all other servers, voters first
	membership

	// Persistent state. On disk, the registers hold acceptedEpoch, currentEpoch and the active configuration.
	acceptedEpoch uint64 // latest epoch promised in discovery; the paper's f.p
	currentEpoch  uint64 // epoch of the latest NEWLEADER accepted; the paper's f.a
	history       protocols.Log
	snapshot      protocols.Snapshot

	// Disk writes. Each write has a sequence number.
	seq           uint64                    // number of the latest write
	persisted     uint64                    // number of the latest durable write
	pendingWrites []pendingWrite            // writes that are not yet durable, oldest first
	lastDurable   Zxid                      // last zxid of the durable log
	held          protocols.Outbox[Message] // messages that wait for a write

	// Volatile state.
	role       protocols.Role
	phase      protocols.Phase
	serving    bool   // the server accepts client requests
	leader     NodeID // None while LOOKING
	committed  Zxid   // last zxid that is delivered or contained in the snapshot
	restoreSeq uint64 // sequence number of the pending write that installs a snapshot, or 0

	// Fast leader election. In this package, a deadline of zero means none.
	logicalClock              uint64 // the current round; ZooKeeper's logicalclock
	initialVote, proposedVote Vote   // this server's first and current vote in this round
	currentVote               Vote   // result of the latest election

	// These slices hold the latest ballot of each sender. The slice recvset has the votes of the current
	// round. The slice outofelection has the votes of servers that already have a leader.
	recvset, outofelection []ballot

	channels []channel // indexed by NodeID

	// notificationSeq is the sequence number of a write, or 0. The pending notifications are sent when this
	// write is durable.
	notificationSeq uint64

	voteSentAt           Time // time at which proposedVote was last sent to all voters
	backoff              Time // current interval between repetitions of the vote
	notifyAt, finalizeAt Time // deadlines for repeating the vote and for ending the election
	lookAt               Time // time at which an observer starts its next round

	candidacy // only for ConnectedCandidates

	link        link                  // a learner's connection to the leader
	syncs       []protocols.RequestID // a learner's unanswered syncs, oldest first
	leaderState leaderState
}

// New returns a server with the settings cfg and the recovered content of its disk. It panics if cfg is not
// valid, or if the disk content violates an invariant. Only observers and ConnectedCandidates use rng.
//
// Unlike ZooKeeper, New accepts a currentEpoch that is less than the epoch of the last zxid. This state
// occurs when a server joins late, and crashes between writing the history and writing the epoch. The state
// is safe for two reasons. The server's vote only makes its history look older than it is. And the quorum
// that committed entries in the later epoch has stored that epoch as its currentEpoch.
func New(cfg Config, recovered protocols.Recovered, rng *rand.Rand) *Replica {
	if err := cfg.Validate(); err != nil {
		panic(fmt.Sprintf("server %d: %v", cfg.ID, err))
	}
	servers := slices.Concat(cfg.Voters, cfg.Observers, cfg.Spares)
	n := slices.Max(servers) + 1
	r := &Replica{cfg: cfg, recvset: make([]ballot, n), outofelection: make([]ballot, n), channels: make([]channel, n)}
	r.leaderState.learners = make([]learnerHandler, n)
	r.peers = slices.DeleteFunc(servers, func(id NodeID) bool { return id == cfg.ID })
	r.Reset(recovered, rng)
	return r
}

// Reset restarts r like New, with the same settings, and reuses the memory of r. Entries that r has returned
// before become invalid.
func (r *Replica) Reset(recovered protocols.Recovered, rng *rand.Rand) {
	r.leaderState.reset()
	*r = Replica{cfg: r.cfg, rng: rng, peers: r.peers, history: r.history, pendingWrites: r.pendingWrites[:0], held: r.held,
		recvset: r.recvset, outofelection: r.outofelection, channels: r.channels,
		link: link{notLogged: r.link.notLogged[:0]}, syncs: r.syncs[:0], leaderState: r.leaderState}
	clear(r.recvset)
	clear(r.outofelection)
	clear(r.channels)
	r.held.Clear()
	r.history.Reset(recovered)
	r.acceptedEpoch, r.currentEpoch = recovered.Registers[0], recovered.Registers[1]
	r.snapshot, r.committed, r.lastDurable = recovered.Snapshot, recovered.Snapshot.At, r.history.Last()
	r.setConfigurations(configuration{protocols.Configuration(recovered.Registers[2]), recovered.Registers[3]}, configuration{})
	r.recordChanges(recovered.Entries)
	r.role = protocols.Candidate
	r.currentVote = r.ownVote()
	if problem := r.checkDiskInvariants(); problem != "" {
		panic(fmt.Sprintf("server %d: refuses to start from its disk: %s: %v", r.cfg.ID, problem, r))
	}
}

func (r *Replica) isVoter(id NodeID) bool { return r.members.IsVoter(id) }

// isPeer reports whether id is another server of Config.
func (r *Replica) isPeer(id NodeID) bool { return slices.Contains(r.peers, id) }

func (r *Replica) isObserver() bool { return r.observes(r.cfg.ID) }

// isLearner reports whether this server follows or observes a leader.
func (r *Replica) isLearner() bool {
	return r.role == protocols.Follower || r.role == protocols.Observer
}

// isQuorum reports whether a condition holds for a majority of the voters, like ZooKeeper's QuorumMaj. During a change it
// needs both majorities.
func (r *Replica) isQuorum(holds func(NodeID) bool) bool {
	second := r.secondConfiguration()
	return r.members.HasMajority(holds) && (second == 0 || second.HasMajority(holds))
}

func (r *Replica) ticks(n int) Time { return Time(n) * r.cfg.Tick }

// Wake checks all deadlines.
func (r *Replica) Wake(now Time, out *Output) {
	due := func(t Time) bool { return t != 0 && now >= t }
	switch {
	case r.logicalClock == 0: // the first call after a start
		r.lookForLeader(now, out)
	case r.role == protocols.Candidate:
		switch {
		case due(r.finalizeAt):
			r.decide(now, r.proposedVote, out)
		case due(r.notifyAt):
			r.repeatVote(now, out)
		case due(r.lookAt):
			r.beginRound(now, out)
		}
	case r.role == protocols.Leader:
		r.wakeLeader(now, out)
	case due(r.link.deadline):
		r.returnToElection(now, out)
	case due(r.link.connectAt):
		r.connect(now, out)
	}
	r.setWake(out)
}

// Receive processes a notification, or a packet of the current learner connection. It drops packets of
// earlier connections.
func (r *Replica) Receive(now Time, from NodeID, m Message, out *Output) {
	switch {
	case m.Type == Notification && m.Version != r.active.version:
		r.handleOtherVersion(now, from, &m, out)
	case m.Type == Notification && m.IsInvitation:
		r.acceptInvitation(now, m.ballot(), out)
	case m.Type == Notification && !r.hasVote(from):
		r.answerNonVoter(from, &m, out)
	case m.Type == Notification:
		r.handleNotification(now, from, &m, out)
	case m.Learner == from && r.role == protocols.Leader:
		r.handleLearnerPacket(now, from, &m, out)
	case m.Type == FollowerInfo || m.Type == ObserverInfo: // only a leader accepts learners
		out.Send(from, Message{Type: Refused, Learner: from, Conn: m.Conn})
	case r.isLearner() && r.link.up && m.Learner == r.cfg.ID && m.Conn == r.link.conn && from == r.leader:
		r.handleLeaderPacket(now, &m, out)
	}
	r.setWake(out)
}

// Disconnected ends the learner connection and the election connection with peer. On the next election
// connection, the server first repeats its last notification.
func (r *Replica) Disconnected(now Time, peer NodeID, out *Output) {
	if !r.isPeer(peer) {
		r.setWake(out)
		return
	}
	r.channels[peer].needsResend = true
	switch {
	case r.role == protocols.Candidate:
		if r.hasVote(peer) && r.lookAt == 0 {
			r.reconnect(peer, out)
		}
	case r.role == protocols.Leader:
		r.removeLearner(peer)
	case peer == r.leader:
		r.link.up = false
		r.handleLeaderDisconnect(now, out)
	}
	r.setWake(out)
}

// Propose proposes the commands if this server is the leader. A learner forwards them to the leader, and
// learns each result from the COMMIT or INFORM that it receives.
func (r *Replica) Propose(now Time, commands []Command, out *Output) {
	commands = protocols.EscapeCommands(commands)
	switch {
	case !r.serving:
		r.refuse(commands, out)
	case r.role == protocols.Leader:
		if n := r.propose(now, commands, out); n < len(commands) {
			r.returnToElection(now, out)
			r.refuse(commands[n:], out)
		}
	default:
		for i := range commands {
			r.sendToLeader(Message{Type: Request, Command: commands[i]}, out)
		}
	}
	r.setWake(out)
}

// refuse rejects the commands and names the leader, if it is known.
func (r *Replica) refuse(commands []Command, out *Output) {
	for i := range commands {
		out.Refused = append(out.Refused, protocols.Refusal{ID: commands[i].ID, Leader: r.leader})
	}
}

// Persisted sends the messages that waited for the disk.
func (r *Replica) Persisted(now Time, seq uint64, out *Output) {
	r.recordPersisted(seq, out)
	switch {
	case r.role == protocols.Leader:
		r.leaderPersisted(now, out)
	case r.isLearner():
		r.learnerPersisted(now)
	}
	r.setWake(out)
}

// Status returns the server's public state.
func (r *Replica) Status() protocols.Status {
	return protocols.Status{Role: r.role, Active: r.serving, Leader: r.leader, Epoch: r.currentEpoch, Last: r.history.Last(), Committed: r.committed}
}

// returnToElection ends the role of leader or learner and starts an election. It closes the connections and
// abandons all pending requests. The log does not change. The server sends its new vote only when the whole
// log is durable (ZOOKEEPER-4712, 2845).
func (r *Replica) returnToElection(now Time, out *Output) {
	r.leaveRole(out)
	r.lookForLeader(now, out)
}

func (r *Replica) leaveRole(out *Output) {
	if r.role == protocols.Leader {
		r.closeLearners(out)
	} else {
		r.closeLeader(out)
	}
	out.Abandoned = out.Abandoned || r.serving
	r.serving = false
	r.held.Clear()
	r.syncs = r.syncs[:0]
}

// enterPhase sets the phase and emits PhaseEntered.
func (r *Replica) enterPhase(p protocols.Phase, epoch uint64, out *Output) {
	r.phase = p
	out.Emit(Event{Kind: protocols.PhaseEntered, Phase: p, Role: r.role, Peer: r.leader, Epoch: epoch})
}

// setWake sets out.Wake to the earliest deadline. It is the last step of every call from the driver.
func (r *Replica) setWake(out *Output) {
	out.Wake = 0
	switch r.role {
	case protocols.Candidate:
		out.Wake = minDeadline(minDeadline(r.finalizeAt, r.notifyAt), r.lookAt)
	case protocols.Leader:
		out.Wake = r.nextLeaderDeadline()
	default:
		out.Wake = minDeadline(r.link.deadline, r.link.connectAt)
	}
}

// minDeadline returns the earlier of two deadlines. Zero means no deadline.
func minDeadline(a, b Time) Time {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// checkInvariants describes the first violated invariant of Replica, or returns "".
func (r *Replica) checkInvariants() string {
	if problem := r.checkDiskInvariants(); problem != "" {
		return problem
	}
	_, found := r.history.UpTo(r.committed)
	if _, under := r.history.UpTo(r.snapshot.At); !found || !under && !r.snapshot.At.Less(r.history.Base()) || r.committed.Less(r.snapshot.At) {
		return "3: what is committed, or the snapshot, is not in the history"
	}
	waits := 0
	for _, t := range [...]Time{r.finalizeAt, r.notifyAt, r.lookAt} {
		if t != 0 {
			waits++
		}
	}
	if looking := r.role == protocols.Candidate; looking && waits != 1 || !looking && waits != 0 ||
		(r.link.deadline != 0) != r.isLearner() || r.link.connectAt != 0 && (r.link.up || !r.isLearner()) ||
		r.role != protocols.Leader && r.leaderState.pingAt != 0 {
		return "4: deadlines of another role"
	}
	if r.serving != (r.phase == protocols.Broadcast) {
		return "5: serving outside broadcast, or not serving in it"
	}
	return ""
}

// checkDiskInvariants is like checkInvariants, but checks only the persistent state.
func (r *Replica) checkDiskInvariants() string {
	if r.acceptedEpoch < r.currentEpoch || r.acceptedEpoch < r.history.Last().Epoch {
		return "1: an epoch beyond acceptedEpoch"
	}
	for i, last := 0, r.history.Base(); i < r.history.Len(); i++ {
		z := r.history.At(i).ID
		if !isSuccessor(last, z) {
			return fmt.Sprintf("2: %v behind %v", z, last)
		}
		last = z
	}
	return ""
}

// String describes the server's state for panic messages.
func (r *Replica) String() string {
	return fmt.Sprintf("%s in %v, round %d, leader %d, accepted epoch %d, current epoch %d, last %v, committed %v, wrote %d, persisted %d",
		stateNames[r.role], r.phase, r.logicalClock, r.leader, r.acceptedEpoch, r.currentEpoch, r.history.Last(), r.committed, r.seq, r.persisted)
}
