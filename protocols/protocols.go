// Package protocols defines the interface between a replicated-log protocol and the
// driver that runs it.
//
// A protocol (raft, zab) is a state machine: it decides, and never waits. A driver (the
// simulator, the live runtime) passes in time and messages, and carries out what the
// protocol asks for. Start with [Replica], the calls that a driver makes. Then read
// [Output], the results that it gets back.
package protocols

import (
	"cmp"
	"strconv"
)

// A Time is an instant on a node's own clock, in nanoseconds since the run began. It never goes back while
// the node runs. Clocks may differ between nodes, and a node's clock may change at a restart. So a Time is
// never written to disk and never sent.
type Time int64

// A NodeID is the number of a member of the ensemble, from 1.
type NodeID uint16

// None is the NodeID that means "no node".
const None NodeID = 0

// A RequestID identifies one operation of a client. It is ZooKeeper's (sessionId,
// cxid), and the (clientId, sequenceNum) of Ongaro's dissertation, section 6.3.
// The client numbers its operations from 1, reads included. A retry has the same
// number. Sessions are numbered from 1 without gaps, so drivers can use them as
// slice indexes.
type RequestID struct{ Session, Seq uint32 }

// A Command is one operation on the replicated state machine. Protocols copy commands and do not read them.
// There are two exceptions. The zero Command does nothing, and a protocol may add it to the log itself. And a
// [Change] of the members is a command for the protocol.
//
// A Command holds no pointer, so the garbage collector need not scan large logs. A Command does not hold its
// payload either, only the payload's length. Drivers model or generate the bytes.
type Command struct {
	ID    RequestID
	Key   uint32
	Size  uint32 // length of the payload in bytes
	Value uint64
	Op    uint8 // operation code; 0 is a no-op, and the state machine defines the rest
}

// An EntryID is a position in the replicated log. It is Raft's (term, index), or Zab's zxid (epoch, counter).
// IDs are ordered by epoch, then by index, and strictly increase along a log.
//
// In Raft the index continues across terms. In Zab it starts again at 1 in each epoch. So code outside a
// protocol must not subtract indexes to count entries.
type EntryID struct{ Epoch, Index uint64 }

// Compare orders positions by epoch, then by index.
func (a EntryID) Compare(b EntryID) int {
	if c := cmp.Compare(a.Epoch, b.Epoch); c != 0 {
		return c
	}
	return cmp.Compare(a.Index, b.Index)
}

// Less reports whether a comes before b.
func (a EntryID) Less(b EntryID) bool {
	return a.Epoch < b.Epoch || a.Epoch == b.Epoch && a.Index < b.Index
}

// String formats a position as epoch.index.
func (a EntryID) String() string {
	return strconv.FormatUint(a.Epoch, 10) + "." + strconv.FormatUint(a.Index, 10)
}

// An Entry is one position in the log and the command at that position.
type Entry struct {
	ID      EntryID
	Command Command
}

// A Snapshot describes the state after all entries up to the position At. A replica has only this
// description, and the state machine has the content. The position alone identifies the content, because the
// committed log determines the state.
type Snapshot struct {
	At   EntryID
	Size uint64 // size in bytes; 0 only for the empty state, where At is zero
}

// A Chunk is the part of a snapshot that is sent with a message.
type Chunk struct {
	At             EntryID
	Offset, Length uint64 // in bytes; Length is 0 if the message has no chunk
}

// Registers are the few numbers that a replica keeps on disk in addition to its log:
// currentTerm and votedFor in Raft, acceptedEpoch and currentEpoch in Zab. The other two hold a configuration,
// and are zero until the members change.
type Registers [4]uint64

// A Write is a change that the driver must make durable. It always describes the complete new state of the
// disk. So the same type serves for a vote, an append, a truncation, a compaction and an installed snapshot.
// [Recovered.Apply] defines the new state in code.
//
// A write is atomic. Writes become durable in the order of Seq.
type Write struct {
	Seq       uint64 // 1, 2, 3, …; starts again at 1 after a restart
	Registers Registers

	// Snapshot names the snapshot from which recovery starts. The snapshot must become durable before this
	// write or together with it.
	Snapshot EntryID

	Base    EntryID // position just before the first log entry; at most Snapshot
	After   EntryID // last existing entry to keep; all later entries are removed
	Entries []Entry // new entries to append to the kept entries
}

// Recovered is what a node finds on its disk when it starts. It is zero for an empty disk.
type Recovered struct {
	Registers Registers
	Snapshot  Snapshot
	Base      EntryID
	Entries   []Entry
}

// A Message is what one replica sends to another, as a plain value. Each
// protocol has its own type, with the field names of its paper.
type Message interface {
	Kind() uint8    // a small number from 0, for counters and filters
	Size() int      // bytes on the wire, without the chunk
	Chunk() Chunk   // the part of a snapshot that is sent with the message
	String() string // a description for traces and conversations
}

// An Envelope is a message and its receiver.
type Envelope[M Message] struct {
	To  NodeID
	Msg M
}

// A ReadMode is the consistency that a read needs.
type ReadMode uint8

const (
	ReadLocal  ReadMode = iota // no guarantee: the node answers from its current state
	ReadLeader                 // this node believes that it is the leader
	ReadIndex                  // this node was the leader at some time after the read began (dissertation 6.4)
	ReadLease                  // like ReadIndex, but based on a lease and a bound on clock drift (6.4.1)
	ReadSync                   // ZooKeeper's sync; zab.Config.Sync selects its guarantee
)

// A ReadState permits one read. The node may serve the read when it has applied all entries up to the
// position At. If At is zero, the node may serve the read at once.
type ReadState struct {
	ID RequestID
	At EntryID
}

// A Refusal rejects one proposal or read. The request has had no effect and will have none. The field Leader
// names the node that the client can try next. It is None if the replica knows no leader.
type Refusal struct {
	ID     RequestID
	Leader NodeID
}

// Effects are the results of one or more calls to a replica, without the messages.
// They have the same type for every protocol.
type Effects struct {
	Writes []Write

	// Input for the state machine. The driver processes it after every call: first
	// Restore, then Committed, then the rest.
	Restore   EntryID // if not zero, the durable snapshot that replaces the state
	Committed []Entry // committed entries, to be applied in order
	Reads     []ReadState
	Refused   []Refusal

	// Abandoned is true if the replica gives up all unanswered requests. The result of the proposals is
	// unknown, and the reads fail.
	Abandoned bool

	// Wake is the time at which the driver must next call Replica.Wake; zero means never. Every call to the
	// replica sets this field, so the driver keeps only the latest value.
	Wake Time

	Events []Event
	Listen EventSet // the events that Emit records; set by the driver
}

// An Output collects the results of calls to a Replica. The driver owns it and reuses
// it. A replica appends to it and keeps no reference to it.
//
// The driver may act on messages and writes at once and in any order. A message that
// must wait for the disk appears only after the call to Persisted for its write.
//
// Slices of entries in writes and messages may share memory with the replica's log.
// Their content never changes: see [Log].
type Output[M Message] struct {
	Messages []Envelope[M]
	Effects
}

// Send adds the message m. A message from a node to itself is passed to Receive right
// after the current call. It does not use the network, so no fault affects it.
func (o *Output[M]) Send(to NodeID, m M) { *o.Compose(to) = m }

// Compose is like Send, but adds a zero message and returns a pointer to it. The caller must fill in the
// message before it adds the next one. Compose avoids the copy of the message that Send makes.
func (o *Output[M]) Compose(to NodeID) *M {
	o.Messages = append(o.Messages, Envelope[M]{})
	e := &o.Messages[len(o.Messages)-1]
	e.To = to
	return &e.Msg
}

// Reset empties the output. It keeps the buffers and Listen.
func (o *Output[M]) Reset() {
	o.Messages = o.Messages[:0]
	o.Writes, o.Events, o.Wake = o.Writes[:0], o.Events[:0], 0
	o.ResetDeliveries()
}

// ResetDeliveries empties only the input for the state machine.
func (e *Effects) ResetDeliveries() {
	e.Restore, e.Abandoned = EntryID{}, false
	e.Committed = e.Committed[:0]
	e.Reads = e.Reads[:0]
	e.Refused = e.Refused[:0]
}

// A Replica is one member of a replicated log, as a pure state machine. It never waits and never reads a
// clock. The same calls in the same order produce the same outputs.
//
// Each protocol's package has a function New that creates a Replica. It takes a configuration, the Recovered
// content of the disk, and a source of randomness.
//
// A replica may use arguments only during the call. It copies the entries and commands that it keeps.
type Replica[M Message] interface {
	// Wake is the first call after a start. Later calls come at or after the time in
	// Effects.Wake. An early call is allowed: the replica checks its own deadlines.
	Wake(now Time, out *Output[M])

	// Receive processes a message. If the message came with a chunk, the driver has
	// already stored the chunk's content.
	Receive(now Time, from NodeID, m M, out *Output[M])

	// Disconnected reports that the stream between this node and peer broke. Messages that were in flight in
	// either direction are lost. Later messages from peer were sent on a new stream. The next Send to peer
	// opens a new stream. A broken stream does not prove that the peer has failed.
	Disconnected(now Time, peer NodeID, out *Output[M])

	// Propose asks the protocol to add the commands to the log, in this order. The
	// result of each command appears at this node in Committed, Refused or Abandoned,
	// even if another node is the leader.
	Propose(now Time, commands []Command, out *Output[M])

	// Read asks for permission to serve a read on this node. The result appears in Reads, Refused or
	// Abandoned.
	Read(now Time, id RequestID, mode ReadMode, out *Output[M])

	// Persisted reports that all writes up to seq are durable.
	Persisted(now Time, seq uint64, out *Output[M])

	// Compact reports that the snapshot s is durable. With its next write, the replica
	// may remove the log entries before s.
	Compact(now Time, s Snapshot, out *Output[M])

	// Status returns the replica's public state.
	Status() Status
}

// A Transferrer is a Replica that supports leadership transfer.
type Transferrer[M Message] interface {
	Transfer(now Time, to NodeID, out *Output[M])
}

// A Role is a replica's role, as the replica itself sees it.
type Role uint8

const (
	Follower  Role = iota
	Candidate      // Raft's candidate or pre-candidate; Zab's LOOKING
	Leader
	Observer // receives the log without a vote: Raft's learner, Zab's observer
)

var roleNames = [...]string{"follower", "candidate", "leader", "observer"}

func (r Role) String() string { return roleNames[r] }

// Status is a replica's public state.
type Status struct {
	Role Role

	// Active is true for a leader that may commit new writes. It is also true for a member that serves
	// clients under an active leader.
	Active bool

	Leader    NodeID
	Epoch     uint64  // Raft's currentTerm, Zab's currentEpoch
	Last      EntryID // the last entry of the log
	Committed EntryID // the last entry that this replica knows to be committed
}
