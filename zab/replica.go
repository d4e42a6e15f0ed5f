package zab

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"raftzab/protocols"
)

type (
	Time    = protocols.Time
	NodeID  = protocols.NodeID
	Entry   = protocols.Entry
	Command = protocols.Command
	Event   = protocols.Event
	Output  = protocols.Output[Message]

	// A Zxid is a position in the history: an epoch and a counter. The counter starts
	// again at 1 in each epoch. In ZooKeeper each of the two has 32 bits. (e, 0) is not
	// a transaction; it means the beginning of epoch e.
	Zxid = protocols.EntryID
)

// A Replica is one server. The method valid checks these invariants:
//
//  1. acceptedEpoch >= currentEpoch, and acceptedEpoch >= epoch of the last zxid.
//  2. In each epoch of the history, the counters start at 1 and have no gap.
//  3. The last committed entry and the snapshot's last entry are in the history or are
//     its base. The snapshot is not ahead of the last committed entry.
//  4. Deadlines match the role. While LOOKING, exactly one of finalizeAt, notifyAt and
//     lookAt is set, otherwise none. Only a learner has a read deadline. It has a time to
//     connect only if it has no connection. Only a leader has a time to ping.
//  5. A server serves clients exactly when it is in the broadcast phase.
type Replica struct {
	cfg    Config
	rng    *rand.Rand
	others []NodeID // voters first
	voter  []bool   // by NodeID

	// On disk.
	acceptedEpoch uint64 // the paper's f.p
	currentEpoch  uint64 // the paper's f.a
	history       protocols.Log
	snapshot      protocols.Snapshot

	seq       uint64 // of the last write
	persisted uint64 // up to where writes are durable
	marks     []mark // of the writes that are not
	durable   Zxid   // where the durable log ends
	held      protocols.Outbox[Message]

	role      protocols.Role
	phase     protocols.Phase
	serving   bool
	leader    NodeID
	committed Zxid   // and delivered, or contained in a snapshot that is
	restoring uint64 // the write that installs the snapshot; 0: none, or durable

	// Fast leader election; deadlines here and below are zero when unset.
	clock                  uint64 // logicalclock, the round
	initial, proposal      Vote
	currentVote            Vote // the last decided
	recvset, outofelection []ballot
	channels               []channel // by NodeID
	waitSeq                uint64    // the write for which notifications wait; 0: none does
	castAt                 Time      // when the proposal was last sent to all
	backoff                Time
	notifyAt, finalizeAt   Time
	lookAt                 Time // an observer's, when it begins

	link   link                  // as a learner: the connection to the leader
	syncs  []protocols.RequestID // as a learner: asked of the leader, in order
	office office                // as the leader
}

// New returns a server with the settings cfg and the recovered content of its disk. It
// panics if cfg is not valid, or if no server of this package can have written that
// content. Only an observer uses rng.
//
// ZooKeeper also refuses to start if currentEpoch is behind the epoch of the last zxid.
// New accepts this. It happens when a server that joins late crashes after it has written
// the history and before it has written the epoch. It is safe: the server's vote only
// claims less than it could, and the quorum that committed in that epoch has it as its
// currentEpoch.
func New(cfg Config, recovered protocols.Recovered, rng *rand.Rand) *Replica {
	if err := cfg.Validate(); err != nil {
		panic(fmt.Sprintf("server %d: %v", cfg.ID, err))
	}
	members := slices.Concat(cfg.Voters, cfg.Observers)
	n := slices.Max(members) + 1
	r := &Replica{cfg: cfg, voter: make([]bool, n), recvset: make([]ballot, n), outofelection: make([]ballot, n), channels: make([]channel, n)}
	r.office.learners = make([]handler, n)
	for _, id := range cfg.Voters {
		r.voter[id] = true
	}
	r.others = slices.DeleteFunc(members, func(id NodeID) bool { return id == cfg.ID })
	r.Reset(recovered, rng)
	return r
}

// Reset is New with the same settings, in the memory of r. The entries in earlier outputs
// of r must not be used any more.
func (r *Replica) Reset(recovered protocols.Recovered, rng *rand.Rand) {
	r.office.vacate()
	*r = Replica{cfg: r.cfg, rng: rng, others: r.others, voter: r.voter, history: r.history, marks: r.marks[:0], held: r.held,
		recvset: r.recvset, outofelection: r.outofelection, channels: r.channels,
		link: link{notLogged: r.link.notLogged[:0]}, syncs: r.syncs[:0], office: r.office}
	clear(r.recvset)
	clear(r.outofelection)
	clear(r.channels)
	r.held.Clear()
	r.history.Reset(recovered)
	r.acceptedEpoch, r.currentEpoch = recovered.Registers[0], recovered.Registers[1]
	r.snapshot, r.committed, r.durable = recovered.Snapshot, recovered.Snapshot.At, r.history.Last()
	r.role = protocols.Candidate
	r.currentVote = r.ownVote()
	if problem := r.validDisk(); problem != "" {
		panic(fmt.Sprintf("server %d: refuses to start from its disk: %s: %v", r.cfg.ID, problem, r))
	}
}

func (r *Replica) isVoter(id NodeID) bool { return int(id) < len(r.voter) && r.voter[id] }

// isOther reports whether id is another server of the configuration.
func (r *Replica) isOther(id NodeID) bool { return slices.Contains(r.others, id) }

func (r *Replica) isObserver() bool { return !r.voter[r.cfg.ID] }

// learns reports whether this server follows or observes a leader.
func (r *Replica) learns() bool {
	return r.role == protocols.Follower || r.role == protocols.Observer
}

// isQuorum is QuorumMaj.
func (r *Replica) isQuorum(count int) bool { return count > len(r.cfg.Voters)/2 }

func (r *Replica) ticks(n int) Time { return Time(n) * r.cfg.Tick }

// Wake checks all deadlines.
func (r *Replica) Wake(now Time, out *Output) {
	due := func(t Time) bool { return t != 0 && now >= t }
	switch {
	case r.clock == 0: // boot
		r.lookForLeader(now, out)
	case r.role == protocols.Candidate:
		switch {
		case due(r.finalizeAt):
			r.decide(now, r.proposal, out)
		case due(r.notifyAt):
			r.repeatNotification(now, out)
		case due(r.lookAt):
			r.beginRound(now, out)
		}
	case r.role == protocols.Leader:
		r.wakeLeader(now, out)
	case due(r.link.deadline):
		r.leave(now, out)
	case due(r.link.connectAt):
		r.connect(now, out)
	}
	r.done(out)
}

// Receive processes a notification, or a packet of the present learner connection.
// Packets of earlier connections are dropped.
func (r *Replica) Receive(now Time, from NodeID, m Message, out *Output) {
	switch {
	case m.Type == Notification && !r.isVoter(from):
		r.answerObserver(from, out)
	case m.Type == Notification:
		r.receiveNotification(now, from, &m, out)
	case m.Learner == from && r.role == protocols.Leader:
		r.fromLearner(now, from, &m, out)
	case m.Type == FollowerInfo || m.Type == ObserverInfo: // the port is not open
		out.Send(from, Message{Type: Refused, Learner: from, Conn: m.Conn})
	case r.learns() && r.link.up && m.Learner == r.cfg.ID && m.Conn == r.link.conn && from == r.leader:
		r.fromLeader(now, &m, out)
	}
	r.done(out)
}

// Disconnected ends the learner connection and the election connection with peer. The
// next election connection begins with the last notification.
func (r *Replica) Disconnected(now Time, peer NodeID, out *Output) {
	if !r.isOther(peer) {
		r.done(out)
		return
	}
	r.channels[peer].fresh = true
	switch {
	case r.role == protocols.Candidate:
		if r.isVoter(peer) && r.lookAt == 0 {
			r.redial(peer, out)
		}
	case r.role == protocols.Leader:
		r.forget(peer)
	case peer == r.leader:
		r.link.up = false
		r.lostLeader(now, out)
	}
	r.done(out)
}

// Propose proposes the commands if this server is the leader. A learner sends them to the
// leader; each gets its answer with the COMMIT that the learner receives.
func (r *Replica) Propose(now Time, commands []Command, out *Output) {
	switch {
	case !r.serving:
		r.refuse(commands, out)
	case r.role == protocols.Leader:
		if n := r.propose(now, commands, out); n < len(commands) {
			r.leave(now, out)
			r.refuse(commands[n:], out)
		}
	default:
		for i := range commands {
			r.toLeader(Request, Zxid{}, out).Command = commands[i]
		}
	}
	r.done(out)
}

func (r *Replica) refuse(commands []Command, out *Output) {
	for i := range commands {
		out.Refused = append(out.Refused, protocols.Refusal{ID: commands[i].ID, Leader: r.leader})
	}
}

// Persisted sends the messages that waited for the disk.
func (r *Replica) Persisted(now Time, seq uint64, out *Output) {
	r.reached(seq, out)
	switch {
	case r.role == protocols.Leader:
		r.persistedLeader(now, out)
	case r.learns():
		r.persistedLearner(now)
	}
	r.done(out)
}

// Status returns the server's public state.
func (r *Replica) Status() protocols.Status {
	return protocols.Status{Role: r.role, Active: r.serving, Leader: r.leader, Epoch: r.currentEpoch, Last: r.history.Last(), Committed: r.committed}
}

// leave gives the office or the leader up: the connection ends, and so does
// hope for the answers that were to come over it. The log stays as it is; the
// notifications wait until the disk has all of it (ZOOKEEPER-4712, 2845).
func (r *Replica) leave(now Time, out *Output) {
	if r.role == protocols.Leader {
		r.closeLearners(out)
	} else {
		r.closeLeader(out)
	}
	out.Abandoned = out.Abandoned || r.serving
	r.serving = false
	r.held.Clear()
	r.syncs = r.syncs[:0]
	r.lookForLeader(now, out)
}

// done leaves the earliest deadline.
func (r *Replica) done(out *Output) {
	out.Wake = 0
	switch r.role {
	case protocols.Candidate:
		out.Wake = earlier(earlier(r.finalizeAt, r.notifyAt), r.lookAt)
	case protocols.Leader:
		out.Wake = r.nextLeader()
	default:
		out.Wake = earlier(r.link.deadline, r.link.connectAt)
	}
}

// earlier returns the earlier of two deadlines; zero is none.
func earlier(a, b Time) Time {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// valid names the invariant that does not hold, or returns "".
func (r *Replica) valid() string {
	if problem := r.validDisk(); problem != "" {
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
		(r.link.deadline != 0) != r.learns() || r.link.connectAt != 0 && (r.link.up || !r.learns()) ||
		r.role != protocols.Leader && r.office.pingAt != 0 {
		return "4: deadlines of another role"
	}
	if r.serving != (r.phase == protocols.Broadcast) {
		return "5: serving outside broadcast, or not serving in it"
	}
	return ""
}

// validDisk is valid for what is on disk.
func (r *Replica) validDisk() string {
	if r.acceptedEpoch < r.currentEpoch || r.acceptedEpoch < r.history.Last().Epoch {
		return "1: an epoch beyond acceptedEpoch"
	}
	for i, last := 0, r.history.Base(); i < r.history.Len(); i++ {
		z := r.history.At(i).ID
		if !follows(last, z) {
			return fmt.Sprintf("2: %v behind %v", z, last)
		}
		last = z
	}
	return ""
}

func (r *Replica) String() string {
	return fmt.Sprintf("%s in %v, round %d, leader %d, accepted epoch %d, current epoch %d, last %v, committed %v, wrote %d, persisted %d",
		stateNames[r.role], r.phase, r.clock, r.leader, r.acceptedEpoch, r.currentEpoch, r.history.Last(), r.committed, r.seq, r.persisted)
}
