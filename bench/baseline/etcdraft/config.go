package etcdraft

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"

	"raftzab/protocols"
)

// A Timeout is the range [Min, Max) from which a timeout is drawn uniformly. If Max equals Min, the timeout
// is always Min.
type Timeout struct{ Min, Max protocols.Time }

// A Config holds the settings of one server.
type Config struct {
	ID              protocols.NodeID
	Voters          []protocols.NodeID // servers that vote
	Learners        []protocols.NodeID // servers that do not vote
	Spares          []protocols.NodeID // servers that are no members at first; ID must be in one of the three lists
	ElectionTimeout Timeout
	Heartbeat       protocols.Time // interval between a leader's heartbeats
	PreVote         bool
	CheckQuorum     bool
	Forward         bool // a follower forwards proposals and reads of mode ReadIndex; it needs streams
	Ticks           bool // the timers count whole heartbeat intervals, as the library's do; a Server's always do
	Window          int  // maximum number of MsgApp in flight per server; 0 means DefaultWindow

	// Applied is optional. All servers share this slice, and server i stores its applied index in element i-1. Each server
	// then drops the entries that all have applied. So no server may restart.
	Applied []uint64

	// Backend is optional. The server keeps its applied index there, as etcd does in its database. After a restart, it applies
	// its log up to that index at once.
	Backend *uint64
}

// Validate returns all problems of c in one error.
func (c Config) Validate() error {
	var problems []error
	addProblem := func(format string, args ...any) {
		problems = append(problems, fmt.Errorf("etcdraft: "+format, args...))
	}
	members := slices.Concat(c.Voters, c.Learners, c.Spares)
	if !slices.Contains(members, c.ID) {
		addProblem("server %d is not among the voters %v and the learners %v", c.ID, c.Voters, c.Learners)
	}
	if len(c.Voters) == 0 {
		addProblem("there are no voters")
	}
	for i, v := range members {
		if v == protocols.None {
			addProblem("member %d is number 0; servers count from 1", i)
		}
		if slices.Contains(members[:i], v) {
			addProblem("server %d is twice among the members", v)
		}
	}
	if c.Window < 0 {
		addProblem("a window of %d messages; it must be at least 1, or 0 for the product's", c.Window)
	}
	if t := c.ElectionTimeout; t.Min <= 0 || t.Max < t.Min {
		addProblem("election timeout from %d to %d ns; it must be positive, and the right way round", t.Min, t.Max)
	}
	if c.Heartbeat <= 0 || c.Heartbeat >= c.ElectionTimeout.Min {
		addProblem("a heartbeat every %d ns; it must be positive, and less than the least election timeout of %d ns, or a healthy leader is deposed", c.Heartbeat, c.ElectionTimeout.Min)
	}
	return errors.Join(problems...)
}

// The message size limit and the default window are the same as in etcd's server (server/etcdserver/raft.go).
const (
	maxSizePerMsg = 1 << 20 // bytes
	DefaultWindow = 4096 / 8
)

// electionTick returns the library's election timeout in ticks. One tick is one heartbeat interval. The leader
// checks its quorum once per timeout, and aborts a leadership transfer after one timeout.
func (c Config) electionTick() int {
	return max(2, int((c.ElectionTimeout.Min+c.Heartbeat-1)/c.Heartbeat))
}

func (c Config) libraryConfig(storage raft.Storage, asyncWrites bool) *raft.Config {
	return &raft.Config{
		ID:                        uint64(c.ID),
		ElectionTick:              c.electionTick(),
		HeartbeatTick:             1,
		Storage:                   storage,
		AsyncStorageWrites:        asyncWrites,
		MaxSizePerMsg:             maxSizePerMsg,
		MaxInflightMsgs:           cmp.Or(c.Window, DefaultWindow),
		PreVote:                   c.PreVote,
		CheckQuorum:               c.CheckQuorum,
		DisableProposalForwarding: !c.Forward,
		StepDownOnRemoval:         true,
		Logger:                    discardLogger{},
	}
}

// A discardLogger drops the library's log output, because an experiment runs the library millions of times.
// The methods Fatal and Panic still panic.
type discardLogger struct{}

func (discardLogger) Debug(...any)            {}
func (discardLogger) Debugf(string, ...any)   {}
func (discardLogger) Info(...any)             {}
func (discardLogger) Infof(string, ...any)    {}
func (discardLogger) Warning(...any)          {}
func (discardLogger) Warningf(string, ...any) {}
func (discardLogger) Error(...any)            {}
func (discardLogger) Errorf(string, ...any)   {}

func (discardLogger) Fatal(v ...any)            { panic("etcdraft: " + fmt.Sprint(v...)) }
func (discardLogger) Fatalf(f string, v ...any) { panic("etcdraft: " + fmt.Sprintf(f, v...)) }
func (discardLogger) Panic(v ...any)            { panic("etcdraft: " + fmt.Sprint(v...)) }
func (discardLogger) Panicf(f string, v ...any) { panic("etcdraft: " + fmt.Sprintf(f, v...)) }
