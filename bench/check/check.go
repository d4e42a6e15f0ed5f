// Package check checks whether replicas behave correctly, and explains each violation.
//
// The type Invariants watches one trial from outside the replicas. It sees their disk writes, their durable
// state, the entries that they apply, their events, and the replies to clients. It stops at the first
// violation. The type History uses only the operations of the clients. All checks are listed in
// docs/reference/invariants.md.
//
// # What is allowed, although it looks wrong
//
// TestCorrectRunsPass and TestCorrectRunsOfZabPass contain these cases. In both protocols:
//
//   - A write may arrive after a later write of its session. The delayed write has no effect.
//   - A read may see an old state if its read mode does not promise fresh data, or if it began before the newer
//     write was acknowledged.
//   - A server may temporarily lose an entry that a majority of others has committed; see checkTruncation.
//
// In Raft:
//
//   - A server may vote twice in a term if it crashed before its first vote was durable. No server has received
//     that vote.
//   - A candidate may win a term long after a later term began. A vote counts even if its voter has moved to a
//     later term or crashed.
//   - A candidate that has a majority without its own vote may lead before that vote is durable. It must not lead
//     before its term is durable.
//
// In Zab:
//
//   - A prospective leader may lack committed entries, because old votes elected it. Discovery then rejects it.
//   - An old leader may commit an entry after a later leader has broadcast, if the later leader has this entry.
//   - The leader of an earlier epoch may become established after the leader of a later epoch.
//   - A server that crashed between writing its history and its epoch has a log from an epoch that it has not
//     entered.
//
// # Where no progress is demanded
//
// The liveness checks have these exceptions, in which the published protocol or the real product stalls too:
//
//   - Disks or links are slow, packets are lost, or clocks drift. Both protocols assume that messages arrive within
//     their timeouts.
//   - There is a partial partition, where Raft and ZooKeeper can stay without a leader. Only MajorityServes applies
//     there.
//   - A deposed Raft leader has returned, but its connections are still in TCP's back-off. It cannot learn the new term.
//   - An elected Zab server lacks followers, for up to initLimit. ZooKeeper's leader waits as long.
//   - A Zab server has accepted a later epoch than the leader's. ZooKeeper's server also stays outside until the next
//     election.
//   - The members change, and a configuration that may be in force has no majority. A server may not know whether the
//     change is committed.
//   - A removed server runs in Raft without PreVote. That server deposes leaders (Ongaro's dissertation, 4.2.3).
//   - Raft has removed the server, so the leader stops sending to it.
//
// In most swarm runs, faults follow each other so quickly that these checks seldom apply. So one run in eight is an
// overload run. Its faults leave a majority connected, and its disks or links are only just fast enough.
//
// # Old records
//
// To save memory, the checker discards old entries and requests. This never changes a result: if a discarded record
// turns out to be needed, the trial is rerun with a longer history. The swarm and traced trials keep all records.
package check

import (
	"fmt"
	"time"

	"raftzab/bench"
	"raftzab/protocols"
)

// A Protocol selects how the checks interpret registers and events.
type Protocol uint8

const (
	Raft  Protocol = iota // registers: currentTerm, votedFor
	Zab                   // registers: acceptedEpoch, currentEpoch
	Other                 // registers and events are not interpreted; see other.go
)

// epochRegister returns the index of the register that holds a replica's current epoch. Every entry that the
// replica delivers was committed in this epoch or earlier.
func (p Protocol) epochRegister() int { return int(p) } // Raft: currentTerm (0); Zab: currentEpoch (1)

// canFollow reports whether id may come directly after prev in a log without holes. Raft's index continues
// across terms. Zab's counter restarts at 1 in each epoch.
func (p Protocol) canFollow(prev, id protocols.EntryID) bool {
	if prev.Epoch == id.Epoch || p == Raft {
		return prev.Epoch <= id.Epoch && id.Index == prev.Index+1
	}
	return prev.Epoch < id.Epoch && id.Index == 1
}

// A Violation describes the first failed check of a trial.
type Violation struct {
	Invariant string // name of the check, as listed in docs/reference/invariants.md
	At        protocols.Time
	Node      protocols.NodeID // node whose action revealed the violation
	Text      string           // what the node did, and which earlier fact this contradicts
}

func (v *Violation) Error() string {
	return fmt.Sprintf("%s violated at %v by node %d: %s", v.Invariant, duration(v.At), v.Node, v.Text)
}

// Names of the invariants, which are explained in docs/reference/invariants.md. The comments name their sources.
// "Raft" and "Zab" are the papers, and "dissertation" is Ongaro's.
const (
	ElectionSafety     = "ElectionSafety"     // Raft figure 3; Leadership1 and Leadership2 of ZooKeeper's specifications
	VoteOnce           = "VoteOnce"           // Raft 5.2
	VoteDurable        = "VoteDurable"        // Raft figure 2; dissertation 3.8
	EpochDurable       = "EpochDurable"       // Zab phase 2; ZOOKEEPER-4646, 3911; Leader.waitForNewLeaderAck
	EpochsGrow         = "EpochsGrow"         // Raft figure 2; Zab phases 1 and 2; QuorumPeer.loadDataBase
	LogMatching        = "LogMatching"        // Raft figure 3; Zab integrity and local primary order; ZOOKEEPER-4925
	LeaderAppendOnly   = "LeaderAppendOnly"   // Raft figure 3
	HistoryConsistency = "HistoryConsistency" // Zab phases 2 and 3; ZOOKEEPER-2845
	LeaderCompleteness = "LeaderCompleteness" // Raft figure 3; leaderLogCompleteness of ZooKeeper's specifications
	HistoryBeforeEpoch = "HistoryBeforeEpoch" // Zab phase 2; ZOOKEEPER-4643, 4785
	CommitOwnTerm      = "CommitOwnTerm"      // Raft 5.4.2
	StateMachineSafety = "StateMachineSafety" // Raft figure 3; Zab total order and agreement
	LocalPrimaryOrder  = "LocalPrimaryOrder"  // Zab local primary order
	PrimaryIntegrity   = "PrimaryIntegrity"   // Zab primary integrity
	CommitConsistency  = "CommitConsistency"  // Zab phase 3; commitConsistency of ZooKeeper's specifications
	DeliveredLogged    = "DeliveredLogged"    // protocols.Replica, protocols.Write
	CommitDurable      = "CommitDurable"      // Raft 5.3, 5.4; dissertation 10.2.1; Zab phases 2 and 3
	CommittedDurable   = "CommittedDurable"   // Raft 5.4; ZOOKEEPER-3911, 4646
	RestoreForward     = "RestoreForward"     // Raft section 7; ZOOKEEPER-3642
	Integrity          = "Integrity"          // Zab integrity
	AcknowledgedKept   = "AcknowledgedKept"   // Raft section 8
	RefusedKept        = "RefusedKept"        // protocols.Refusal, bench.Refused
	StateMatches       = "StateMatches"       // dissertation 6.3; Raft section 7
	SessionForward     = "SessionForward"     // ZooKeeper's client FIFO order and lastZxidSeen
	RealTime           = "RealTime"           // Raft section 8; dissertation 6.4
	ReadFresh          = "ReadFresh"          // dissertation 6.4

	NeverStale          = "NeverStale"   // checked by Staleness
	LinearizableHistory = "Linearizable" // checked by History.Check
)

// Invariants checks the safety properties of one trial. It implements bench.Witness, and receives events like
// a bench.Handler. It allocates memory only while its tables grow.
type Invariants struct {
	// Strict is the set of modes whose reads must be linearizable. New sets a default.
	Strict Modes

	// Margins limit the memory of long trials. By default all records stay.
	Margins Margins

	// NoRestarts promises that each server delivers every entry once. The entries that all have delivered are then forgotten.
	NoRestarts bool

	// CountsApplied is for a Raft in which a configuration counts only once it is applied, as in etcd. A majority of either of
	// the last two configurations is then enough.
	CountsApplied bool

	electionQuorum, commitQuorum quorumSize

	protocol Protocol
	changes  []reconfiguration // sorted by ID
	first    *Violation

	nodes        []node       // indexed by NodeID
	epochs       []epoch      // leader and undelivered entries of each epoch
	order        order        // the entries that any node has delivered
	keys         []keyHistory // for each key, the changes that the delivered entries make
	sessions     []session    // requests of each client session
	attempts     []attempt    // attempts of all requests, except the first attempt of each
	hasClients   bool         // whether Asked or Submitted has been called
	known        int          // number of delivered entries that some client knows to have taken effect
	primaryEpoch uint64       // Zab: highest epoch in which a leader has broadcast
	diskLost     bool         // a server has lost its disk, so checkDurable is disabled
	needed       []span       // scratch space of forgetDeliveries
}

// A node holds what the checks know about one server.
type node struct {
	incarnation int
	booted      protocols.Registers // registers recovered at the last boot

	requested disk // disk contents once all requested writes are durable
	// durable holds the disk contents that are known to be durable. They are kept after a crash, until the
	// next boot.
	durable  disk
	pending  []pendingWrite
	queued   []protocols.EntryID // IDs of the entries of the pending writes
	promises []promise           // every vote or epoch that the node has ever made durable

	// The remaining fields are reset each time the node boots.
	delivered   int               // length of the prefix of Invariants.order that the node has delivered
	hasDeferred bool              // whether checkDeferred has work: unlogged or establishedIn is set
	unlogged    protocols.EntryID // delivered entry that has yet to appear in the node's log
	unloggedAt  protocols.Time
	// establishedIn is used only for Zab. It holds the leader's epoch until the leader has delivered its
	// initial history. Otherwise it is 0.
	establishedIn uint64
	establishedAt protocols.Time

	leaderTerm uint64 // term that the node leads according to its events, or 0
	votedIn    uint64 // term of the node's last VoteCast event
	votedFor   protocols.NodeID
}

// An epoch holds what the checks know about a Raft term or a Zab epoch.
type epoch struct {
	leader      protocols.NodeID
	incarnation int // the leader's boot count when it began to lead
	at          protocols.Time
	leadership                // Zab only
	firstIndex  uint64        // log index of table[0]
	table       []entryRecord // logged entries; Invariants.order has those before table[head]
	head        int
	forgotten   bool // whether the table was dropped
}

// An entryRecord describes a log entry as it was first seen.
type entryRecord struct {
	prev    protocols.EntryID // ID of the preceding entry, which is the same in every log
	command protocols.Command
	at      protocols.Time
	node    protocols.NodeID // first node that logged the entry; None if the record is unused
}

var _ bench.Witness = (*Invariants)(nil)

// New returns the checks for one trial. Nodes 1 to voters are the voters, at most 31. Nodes with higher numbers are
// observers, and do not count toward a majority.
func New(voters int, p Protocol) *Invariants {
	return NewWithMembers(new(protocols.NumberedMembers(voters, 0)).Configuration(), p)
}

// NewWithMembers is like New, for a trial that begins with the given members.
func NewWithMembers(first protocols.Configuration, p Protocol) *Invariants {
	return &Invariants{protocol: p, changes: []reconfiguration{{from: first, to: first, committed: true}}, nodes: make([]node, first.Voters()+1), Strict: Strict}
}

// Reset prepares c for another trial with the same voters. It reuses the memory.
func (c *Invariants) Reset() {
	c.first, c.changes = nil, c.changes[:1]
	for i := range c.nodes {
		n := &c.nodes[i]
		*n = node{requested: disk{log: n.requested.log[:0]}, durable: disk{log: n.durable.log[:0]},
			pending: n.pending[:0], queued: n.queued[:0], promises: n.promises[:0]}
	}
	for i := range c.epochs {
		c.epochs[i] = epoch{table: c.epochs[i].table[:0]}
	}
	c.epochs = c.epochs[:0]
	c.order.reset()
	for i := range c.keys {
		c.keys[i] = keyHistory{earlier: c.keys[i].earlier[:0]}
	}
	for i := range c.sessions {
		c.sessions[i] = session{requests: c.sessions[i].requests[:0]}
	}
	c.attempts, c.hasClients, c.known, c.primaryEpoch, c.diskLost = c.attempts[:0], false, 0, 0, false
}

// Violation returns the first violation, or nil.
func (c *Invariants) Violation() *Violation { return c.first }

// Commits returns the number of entries that at least one node has delivered.
func (c *Invariants) Commits() int { return c.order.count }

func (c *Invariants) fail(invariant string, now protocols.Time, id protocols.NodeID, format string, args ...any) {
	if c.first == nil {
		c.first = &Violation{invariant, now, id, fmt.Sprintf(format, args...)}
	}
}

// nodeRecord returns the record of node id, and creates the record if necessary.
func (c *Invariants) nodeRecord(id protocols.NodeID) *node {
	for int(id) >= len(c.nodes) {
		c.nodes = append(c.nodes, node{})
	}
	return &c.nodes[id]
}

func duration(t protocols.Time) time.Duration { return time.Duration(t) }

// formatCommand formats a command for a violation message.
func formatCommand(c *protocols.Command) string {
	if *c == (protocols.Command{}) {
		return "the no-op"
	}
	if change, ok := c.Change(); ok {
		return fmt.Sprintf("the change to %v", change.To)
	}
	return fmt.Sprintf("request %d/%d (key %d, value %d)", c.ID.Session, c.ID.Seq, c.Key, c.Value)
}
