package raft

import (
	"fmt"
	"math/rand/v2"

	"raftzab/protocols"
)

// Output collects the results of calls to a Replica.
type Output = protocols.Output[Message]

var _ protocols.Replica[Message] = (*Replica)(nil)

// A Replica is one Raft server.
//
// It maintains these invariants:
//
//  1. currentTerm never decreases. Within a term, votedFor changes only from None.
//  2. The log up to commitIndex never changes.
//  3. While unsaved is set, no message that depends on the new currentTerm or votedFor has been sent.
//  4. A leader only appends to its log (Leader Append-Only, figure 3).
//  5. log.Base() <= snapshot.At <= delivered <= commitIndex <= log.Last(). The exception: while restoreSeq is
//     not 0, delivered is less than snapshot.At.
type Replica struct {
	cfg Config
	rng *rand.Rand

	// Persistent state (figure 2). On disk, the registers hold currentTerm, votedFor and the snapshot's configuration.
	currentTerm uint64
	votedFor    protocols.NodeID
	log         protocols.Log
	snapshot    protocols.Snapshot // used for recovery, and sent to lagging followers (§7)

	// Volatile state.
	role        protocols.Role
	leader      protocols.NodeID // leader of the current term; None if unknown
	commitIndex uint64
	delivered   uint64 // index of the last entry passed to the state machine
	members     protocols.Members
	progress    []progress // of the voters, then of the others; see arrangeProgress
	self        *progress  // this server's own element of progress
	canVote     bool       // this server is a voter
	scratch     []uint64   // buffer for quorumValue
	round       uint64     // number of the latest round of PreVotes or heartbeats

	membership

	// Candidate state.
	preCandidate bool // the server is collecting PreVotes and has not raised its term

	// Follower state.

	// Until refuseVotesUntil, the server assumes that its last leader is still running.
	refuseVotesUntil protocols.Time
	inContactUntil   protocols.Time // MaxStale after the last message of a leader
	policyAt         protocols.Time // the deadline that the TimeoutPolicy has asked for
	suspects         bool           // the connection to the leader has closed since the leader's last message

	incoming      protocols.Chunk    // snapshot being received; Length is the number of bytes so far
	localSnapshot protocols.Snapshot // latest snapshot that the local state machine has saved

	// restoreSeq is the sequence number of the pending write that installs a snapshot, or 0.
	restoreSeq uint64

	// heartbeatSeq is the sequence number of a write. The response to the latest heartbeat waits until this
	// write is durable.
	heartbeatSeq uint64

	// Leader state.
	firstIndex     uint64 // index of the first entry of this term
	confirmedRound uint64 // latest round that a majority has answered

	// confirmedAt is the start time of a recent round that a majority has answered. The lease counts from
	// this time. Before the first answered round, it is the time of the election.
	confirmedAt protocols.Time

	quorumHeardAt protocols.Time // a majority has responded at or after this time
	leaseStarted  bool           // true if confirmedAt is the start of a round, not the election time

	// timedRound is the unconfirmed round whose start time the leader has recorded, or 0. When a majority
	// answers this round, its start time becomes confirmedAt.
	timedRound uint64

	timedRoundAt      protocols.Time   // start time of timedRound
	reads             []pendingRead    // reads that wait for a round of heartbeats, oldest first
	transferee        protocols.NodeID // target of the leadership transfer; None if there is none
	timeoutNowPending bool             // TimeoutNow has not yet been sent to the transferee
	timeoutNowSent    bool             // the leader has sent TimeoutNow in this term

	// Disk writes. Each write has a sequence number.
	seq       uint64 // number of the latest write
	persisted uint64 // number of the latest durable write
	unsaved   bool   // currentTerm or votedFor changed since the last write

	// registersSeq is the number of the write that stored the latest change of currentTerm or votedFor.
	registersSeq uint64

	held          protocols.Outbox[Message] // messages that wait for a write
	pendingWrites []pendingWrite            // the leader's appends that are not yet durable, oldest first

	// Deadlines. A leader uses heartbeatAt and transferDeadline. All other roles use electionAt.
	started          bool // Wake has been called
	electionAt       protocols.Time
	heartbeatAt      protocols.Time
	transferDeadline protocols.Time // time at which the leader aborts the leadership transfer
}

// New returns a server with the settings cfg and the recovered content of its disk. It
// starts as a follower. New panics if cfg is not valid.
func New(cfg Config, recovered protocols.Recovered, rng *rand.Rand) *Replica {
	if err := cfg.Validate(); err != nil {
		panic(err)
	}
	r := &Replica{cfg: cfg}
	r.Reset(recovered, rng)
	return r
}

// Reset restarts r like New, with the same settings, and reuses the memory of r. Entries that r has returned
// before become invalid.
func (r *Replica) Reset(recovered protocols.Recovered, rng *rand.Rand) {
	keepsProgress := r.self != nil && r.inSnapshot == 0 && r.changes == nil && r.leaving == nil
	*r = Replica{cfg: r.cfg, rng: rng, log: r.log, held: r.held,
		progress: r.progress, scratch: r.scratch, reads: r.reads[:0], pendingWrites: r.pendingWrites[:0]}
	r.held.Clear()
	clear(r.scratch)
	r.log.Reset(recovered)
	r.currentTerm = recovered.Registers[0]
	r.votedFor = protocols.NodeID(recovered.Registers[1])
	r.snapshot = recovered.Snapshot
	r.commitIndex, r.delivered = r.snapshot.At.Index, r.snapshot.At.Index
	r.recoverConfiguration(protocols.Configuration(recovered.Registers[2]))
	if !keepsProgress || r.hasChanged() {
		r.arrangeProgress(0)
	}
	for i := range r.progress {
		p := &r.progress[i]
		*p = progress{id: p.id, inflight: p.inflight[:0]}
	}
	r.self = r.progressOf(r.cfg.ID)
	r.canVote = r.members.IsVoter(r.cfg.ID)
	r.role = r.passiveRole()
}

// Wake checks the deadlines. The first call starts the election timer.
func (r *Replica) Wake(now protocols.Time, out *Output) {
	switch {
	case !r.started:
		r.start(now)
	case r.role == protocols.Leader:
		r.wakeLeader(now, out)
	case r.electionAt != 0 && now >= r.electionAt:
		r.handleElectionTimeout(now, out)
	}
	r.setWake(out)
}

// start handles the first Wake after a start or restart. With CheckQuorum, the server refuses votes for one
// minimum election timeout, because a lease from before the crash may still be valid.
func (r *Replica) start(now protocols.Time) {
	r.started = true
	if r.cfg.CheckQuorum {
		r.refuseVotesUntil = now + r.refusalTime(now)
	}
	if r.mayCampaign() {
		r.resetElectionTimer(now)
	}
}

// wakeLeader checks the leader's deadlines.
func (r *Replica) wakeLeader(now protocols.Time, out *Output) {
	if !r.checkQuorum(now, out) {
		return
	}
	if r.transferee != protocols.None && now >= r.transferDeadline {
		r.transferee = protocols.None
	}
	if now >= r.heartbeatAt {
		r.broadcastHeartbeat(now, out)
		r.checkQuorum(now, out) // a heartbeat recounts the quorum, whose members may have changed
	}
}

// checkQuorum implements CheckQuorum, and reports whether the server is still the leader.
func (r *Replica) checkQuorum(now protocols.Time, out *Output) bool {
	if r.cfg.CheckQuorum && now >= r.quorumDeadline() {
		r.leader = protocols.None
		r.setRole(protocols.Follower, now, out)
	}
	return r.role == protocols.Leader
}

// Receive processes one message.
func (r *Replica) Receive(now protocols.Time, from protocols.NodeID, m Message, out *Output) {
	if p := r.progressOf(from); !r.shouldIgnore(now, p, &m) {
		// §5.1: "If one server's current term is smaller than the other's, then it updates its current term
		// to the larger value. If a candidate or leader discovers that its term is out of date, it
		// immediately reverts to follower state." A PreVote never changes the receiver's term.
		if m.Term > r.currentTerm && m.Type != PreVote {
			r.enterTerm(m.Term)
			r.setRole(r.passiveRole(), now, out)
		}
		switch m.Type {
		case RequestVote:
			r.handleRequestVote(now, from, &m, out)
		case RequestVoteResponse:
			r.handleRequestVoteResponse(now, p, &m, out)
		case PreVote:
			r.handlePreVote(now, from, &m, out)
		case PreVoteResponse:
			r.handlePreVoteResponse(now, p, &m, out)
		case AppendEntries:
			r.handleAppendEntries(now, from, &m, out)
		case AppendEntriesResponse:
			r.handleAppendEntriesResponse(now, p, &m, out)
		case InstallSnapshot:
			r.handleInstallSnapshot(now, from, &m, out)
		case InstallSnapshotResponse:
			r.handleInstallSnapshotResponse(now, p, &m, out)
		case TimeoutNow:
			r.handleTimeoutNow(now, from, &m, out)
		}
		if !r.canVote {
			r.yieldIfRemoved(now, out)
		}
		r.saveRegisters(out)
	} else if m.Type == RequestVote {
		out.Emit(protocols.Event{Kind: protocols.LeaderKept, Peer: from})
	}
	r.setWake(out)
}

// shouldIgnore reports whether this server must drop m. The argument p is nil if the sender is unknown. A server answers
// the requests of all servers, even as a learner (dissertation 4.1). But a response of a removed server never ends a term.
//
// With CheckQuorum, a voter follows dissertation 4.2.3: "if a server receives a RequestVote request within
// the minimum election timeout of hearing from a current leader, it does not update its term or grant its
// vote". A leadership transfer is exempt.
func (r *Replica) shouldIgnore(now protocols.Time, p *progress, m *Message) bool {
	switch m.Type {
	case RequestVote:
		return r.cfg.CheckQuorum && !m.Transfer && r.heardFromLeader(now)
	case PreVote, AppendEntries, InstallSnapshot, TimeoutNow:
		return false
	}
	return p == nil || m.Term > r.currentTerm && !r.members.IsMember(p.id)
}

// Disconnected makes a leader check again which entries the peer has. The leader waits for the next heartbeat
// before it sends anything. Otherwise it would open new streams to a crashed peer without a pause.
//
// A follower ignores the call, unless Config.DisconnectTimeout is set.
func (r *Replica) Disconnected(now protocols.Time, peer protocols.NodeID, out *Output) {
	switch p := r.progressOf(peer); {
	case r.role == protocols.Leader && p != nil:
		p.becomeProbe()
		r.compact(now)
	case r.role == protocols.Follower && peer == r.leader && r.cfg.DisconnectTimeout.Min > 0:
		r.suspectLeader(now)
	}
	r.setWake(out)
}

// Propose appends the commands to the log if this server is the leader. Other servers reject the commands.
// The leader also rejects them during a leadership transfer.
func (r *Replica) Propose(now protocols.Time, commands []protocols.Command, out *Output) {
	if r.role == protocols.Leader && r.transferee == protocols.None {
		r.propose(protocols.EscapeCommands(commands), out)
	} else {
		leader := r.leader
		if r.transferee != protocols.None {
			leader = r.transferee
		}
		for i := range commands {
			r.refuse(commands[i].ID, leader, out)
		}
	}
	r.setWake(out)
}

// refuse rejects a client request and names the server to try instead.
func (r *Replica) refuse(id protocols.RequestID, leader protocols.NodeID, out *Output) {
	out.Refused = append(out.Refused, protocols.Refusal{ID: id, Leader: leader})
}

// Persisted sends the messages that waited for the disk. A leader also counts its own durable entries toward
// a majority.
func (r *Replica) Persisted(now protocols.Time, seq uint64, out *Output) {
	if seq < r.persisted || seq > r.seq {
		panic(fmt.Sprintf("raft: write %d persisted, of %d after %d: %v", seq, r.seq, r.persisted, r))
	}
	r.persisted = seq
	r.held.Release(seq, out)
	r.restore(out)
	n := 0
	for n < len(r.pendingWrites) && r.pendingWrites[n].seq <= seq {
		n++
	}
	if n > 0 {
		r.self.matchIndex = r.pendingWrites[n-1].last
		r.pendingWrites = r.pendingWrites[:copy(r.pendingWrites, r.pendingWrites[n:])]
		r.tryToCommit(r.self, out)
		r.sendCommitNotices(out)
		r.confirmRounds(now, out)
	}
	r.setWake(out)
}

// Status returns the server's public state.
func (r *Replica) Status() protocols.Status {
	return protocols.Status{
		Role:      r.role,
		Active:    r.isActive(),
		Leader:    r.leader,
		Epoch:     r.currentTerm,
		Last:      r.log.Last(),
		Committed: r.entryID(r.commitIndex),
	}
}

// String describes the server's state for panic messages.
func (r *Replica) String() string {
	return fmt.Sprintf("server %d, %v in term %d, voted %d, leader %d, log %v to %v, snapshot %v, committed %d, delivered %d, writes %d of %d durable",
		r.cfg.ID, r.role, r.currentTerm, r.votedFor, r.leader, r.log.Base(), r.log.Last(), r.snapshot.At, r.commitIndex, r.delivered, r.persisted, r.seq)
}

// isActive reports whether this server knows the leader, and knows that an entry of the current term is
// committed.
func (r *Replica) isActive() bool {
	return r.leader != protocols.None && r.entryID(r.commitIndex).Epoch == r.currentTerm
}

// setWake sets out.Wake to the earliest deadline. It is the last step of every call from the driver.
func (r *Replica) setWake(out *Output) {
	if r.role != protocols.Leader {
		out.Wake = r.electionAt
		return
	}
	out.Wake = r.heartbeatAt
	if r.cfg.CheckQuorum {
		out.Wake = min(out.Wake, r.quorumDeadline())
	}
	if r.transferee != protocols.None {
		out.Wake = min(out.Wake, r.transferDeadline)
	}
}

// enterTerm advances to a new term. It drops the messages that wait for the disk, because they belong to an
// older term.
func (r *Replica) enterTerm(term uint64) {
	r.currentTerm, r.votedFor, r.leader, r.unsaved = term, protocols.None, protocols.None, true
	r.preCandidate = false
	r.heartbeatSeq = 0
	r.held.Clear()
}

// passiveRole returns the role of this server when it is neither leader nor candidate.
func (r *Replica) passiveRole() protocols.Role {
	if r.canVote {
		return protocols.Follower
	}
	return protocols.Observer
}

// setRole changes the role. It resets the election timer only when a leader steps down, because a leader has
// no running election timer.
//
// Other changes of role must not reset the timer. Otherwise a candidate with an outdated log could prevent
// all other servers from starting an election.
func (r *Replica) setRole(role protocols.Role, now protocols.Time, out *Output) {
	r.preCandidate = false
	if role == r.role {
		return
	}
	wasLeader := r.role == protocols.Leader
	r.role = role
	if wasLeader {
		r.stepDown(now, out)
	}
	out.Emit(protocols.Event{Kind: protocols.RoleChanged, Role: role, Epoch: r.currentTerm})
}

// stepDown clears the leader state and abandons all pending requests. Uncommitted entries may or may not
// survive in the next leader's log. Pending reads fail.
func (r *Replica) stepDown(now protocols.Time, out *Output) {
	out.Abandoned = true
	r.pendingWrites, r.reads = r.pendingWrites[:0], r.reads[:0]
	r.transferee, r.timeoutNowSent = protocols.None, false
	for i := range r.progress {
		r.progress[i].installing = protocols.Snapshot{}
	}
	r.compact(now)
	r.resetElectionTimer(now)
}
