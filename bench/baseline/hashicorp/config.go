package hashicorp

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"raftzab/bench"
	"raftzab/internal/network"
	"raftzab/internal/random"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// Settings holds the settings of the library, its transport and its reads. The simulated cluster and package
// hashicorpnode both use them.
type Settings struct {
	HeartbeatTimeout Time // a follower's minimum timeout; the maximum is twice as long
	ElectionTimeout  Time // a candidate's minimum timeout; at least HeartbeatTimeout
	// LeaderLease is how long a leader waits to hear from a majority before it steps down. It must not exceed
	// HeartbeatTimeout.
	LeaderLease Time
	// CommitTimeout is how long an idle leader waits before it sends its commit index. The actual wait is
	// random, and up to twice as long.
	CommitTimeout Time
	RPCTimeout    Time // how long the transport waits for a response
	MaxEntries    int  // maximum number of entries in one AppendEntries
	MaxInFlight   int  // the transport's MaxRPCsInFlight
	MaxStale      Time // see MayReadLocally; 0 sets no bound
	PreVote       bool
}

// A Config describes a cluster, its network and its disks.
type Config struct {
	Voters int
	Spares int // servers that start with an empty disk, numbered after the voters
	// Absent lists the nodes that Run does not start. Their machines are on, and a restart fault starts them.
	Absent []NodeID
	Settings
	Network network.Config // Network.Nodes must equal Voters plus Spares
	Fsync   random.Distribution
	Seed    uint64
	Trial   int

	SnapshotEntries int // number of entries between snapshots; 0 turns snapshots off
	Trailing        int // number of entries that the log keeps after compaction

	// Witness is optional. Only its methods Booted and Delivered are called, in the handler's goroutine.
	// Delivered gets the commands of clients, but not the library's own entries.
	Witness bench.Witness

	// Sent is an optional callback. It is called for each message between nodes, in the order of sending. It
	// runs in the handler's goroutine.
	Sent func(now Time, from, to NodeID, kind uint8, size int)

	// Check is optional. Run calls it before each of its steps, with the number of steps and messages so far.
	// An error from Check ends Run.
	Check func(now Time, steps uint64) error
}

// Default returns a Config with the library's default settings. The caller must fill in the voters, network
// and disk.
func Default() Config {
	d := raft.DefaultConfig()
	return Config{Trailing: int(d.TrailingLogs), Settings: Settings{
		HeartbeatTimeout: Time(d.HeartbeatTimeout),
		ElectionTimeout:  Time(d.ElectionTimeout),
		LeaderLease:      Time(d.LeaderLeaseTimeout),
		CommitTimeout:    Time(d.CommitTimeout),
		RPCTimeout:       Time(10 * time.Second),
		MaxEntries:       d.MaxAppendEntries,
		MaxInFlight:      raft.DefaultMaxRPCsInFlight,
		PreVote:          true,
	}}
}

// Validate returns all problems of c in one error.
func (c Config) Validate() error {
	var problems []error
	if c.Voters < 1 {
		problems = append(problems, fmt.Errorf("hashicorp: %d voters; there must be one", c.Voters))
	}
	if c.Network.Nodes != c.Voters+c.Spares {
		problems = append(problems, fmt.Errorf("hashicorp: a network of %d nodes for %d voters", c.Network.Nodes, c.Voters))
	}
	if c.SnapshotEntries < 0 || c.Trailing < 0 {
		problems = append(problems, fmt.Errorf("hashicorp: %d entries between snapshots, and %d trailing entries; neither may be negative", c.SnapshotEntries, c.Trailing))
	}
	return errors.Join(append(problems, c.Settings.Validate())...)
}

// Validate returns all problems of s in one error.
func (s Settings) Validate() error {
	var problems []error
	if s.RPCTimeout <= 0 {
		problems = append(problems, fmt.Errorf("hashicorp: an RPC timeout of %d ns; it must be positive", s.RPCTimeout))
	}
	if err := raft.ValidateConfig(s.Library(1)); err != nil {
		problems = append(problems, fmt.Errorf("hashicorp: %w", err))
	}
	return errors.Join(problems...)
}

// Library returns the library's configuration for server id, with snapshots and logging turned off.
func (s Settings) Library(id NodeID) *raft.Config {
	l := raft.DefaultConfig()
	l.LocalID = ServerID(id)
	l.HeartbeatTimeout = time.Duration(s.HeartbeatTimeout)
	l.ElectionTimeout = time.Duration(s.ElectionTimeout)
	l.LeaderLeaseTimeout = time.Duration(s.LeaderLease)
	l.CommitTimeout = time.Duration(s.CommitTimeout)
	l.MaxAppendEntries = s.MaxEntries
	l.PreVoteDisabled = !s.PreVote
	l.SnapshotThreshold = math.MaxUint64
	l.NoLegacyTelemetry = true
	l.Logger = hclog.NewNullLogger()
	return l
}

// MayReadLocally applies MaxStale to the library's time of last contact. The library also counts it as contact if a server
// grants a vote, or steps down as leader.
func (s Settings) MayReadLocally(r *raft.Raft) bool {
	return s.MaxStale == 0 || r.State() == raft.Leader || time.Since(r.LastContact()) < time.Duration(s.MaxStale)
}

// EnableSnapshots makes a server take a snapshot after the given number of entries, unless that number is 0.
// The log then keeps its last trailing entries.
func EnableSnapshots(l *raft.Config, entries, trailing int) {
	l.TrailingLogs = uint64(trailing)
	if entries > 0 {
		// The library checks the threshold after a random wait of one to two times SnapshotInterval. The
		// interval is shortened, because the default of two minutes is longer than most trials.
		l.SnapshotThreshold, l.SnapshotInterval = uint64(entries), 100*time.Millisecond
	}
}

// initialMembers returns the Raft configuration for the first entry of every log.
func (c Config) initialMembers() raft.Configuration {
	var m raft.Configuration
	for id := NodeID(1); int(id) <= c.Voters; id++ {
		m.Servers = append(m.Servers, raft.Server{Suffrage: raft.Voter, ID: ServerID(id), Address: addressOf(id)})
	}
	return m
}

// ServerID returns the library's ID for a server. The ID is the server's number in decimal.
func ServerID(id NodeID) raft.ServerID { return raft.ServerID(strconv.Itoa(int(id))) }

// addressOf returns the simulated address of a server. The address is the server's number in decimal.
func addressOf(id NodeID) raft.ServerAddress { return raft.ServerAddress(strconv.Itoa(int(id))) }

// Number parses a server's ID or simulated address. It returns protocols.None if s is not a number.
func Number[S ~string | ~[]byte](s S) NodeID {
	n, err := strconv.ParseUint(string(s), 10, 16)
	if err != nil {
		return protocols.None // the library uses an empty string for no server
	}
	return NodeID(n)
}
