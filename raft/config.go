package raft

import (
	"errors"
	"fmt"
	"slices"

	"raftzab/protocols"
)

const millisecond protocols.Time = 1_000_000

// A Timeout is a range for random timeouts. Each timeout is drawn uniformly from [Min, Max). If Max equals
// Min, the timeout is always Min. Figure 16 of the paper shows this case without randomness.
type Timeout struct{ Min, Max protocols.Time }

// A Config holds the settings of one server. Voters and Learners are the first members, and are
// the same for all servers. New does not copy them.
type Config struct {
	ID     protocols.NodeID
	Voters []protocols.NodeID

	// Learners receive the log but have no vote (dissertation 4.2.1): they never
	// become candidates and do not count for a majority.
	Learners []protocols.NodeID

	// Spares are no members at first. They wait until a leader adds them. ID must be in one of the three lists.
	Spares []protocols.NodeID

	// ElectionTimeout is the time after which a follower without a leader, or a
	// candidate without a majority, starts an election (§5.2).
	ElectionTimeout Timeout

	// CandidateTimeout, if not zero, replaces ElectionTimeout for candidates (H. Howard
	// et al., "Raft Refloated", 2015, section 4.1).
	CandidateTimeout Timeout

	// DisconnectTimeout, if not zero, shortens a follower's election timeout when its connection to the
	// leader closes. The range must be wider than the delay of a message, because all followers notice a
	// crash together. Use it with PreVote: otherwise one closed connection can depose a healthy leader.
	DisconnectTimeout Timeout

	// TimeoutPolicy, if not nil, chooses the election timeouts of a voter instead of a uniform draw.
	TimeoutPolicy TimeoutPolicy

	// RefusalPolicy, if not nil, shortens the time for which PreVote and CheckQuorum make a server refuse candidates.
	RefusalPolicy RefusalPolicy

	// Heartbeat is the time between two heartbeats of a leader. The paper uses half of
	// the minimum election timeout (§9.3).
	Heartbeat protocols.Time

	// PreVote makes a server ask whether it would get a majority before it raises its
	// term (dissertation 9.6).
	PreVote bool

	// CheckQuorum has two effects:
	//
	//   - A leader steps down if it has not heard from a majority for ElectionTimeout.Max (dissertation 6.2).
	//   - A server ignores RequestVote for ElectionTimeout.Min after it hears from a leader, and after it
	//     starts (dissertation 4.2.3). Leases depend on this rule.
	CheckQuorum bool

	// ClockDrift is the largest error in the speed of any server's clock. For example, 0.01 means 1 % too
	// fast or too slow. Leases need this bound (dissertation 6.4.1).
	//
	// ReadLease works only if ClockDrift and CheckQuorum are set. Otherwise it behaves like ReadIndex. If the
	// lease is shorter than Heartbeat, there is no lease for a part of each heartbeat interval. If one server
	// uses leases, all servers must have these two settings.
	ClockDrift float64

	// MaxStale, if not zero, makes a server refuse ReadLocal unless it leads, or has heard from a leader within this time.
	// Contact proves no freshness: the server may lag, and a new leader does not know at first which entries are committed.
	MaxStale protocols.Time

	// CaughtUp makes MaxStale count only contact that leaves the server with all entries that the leader has committed,
	// including one of the leader's own term. A leader needs such an entry too, and contact with a majority.
	CaughtUp bool

	CommitNotice CommitNotice
	Backtrack    Backtrack

	Window     int    // maximum number of AppendEntries with entries in flight to one server
	MaxEntries int    // maximum number of entries in one AppendEntries
	ChunkSize  uint64 // maximum number of snapshot bytes in one InstallSnapshot

	// Trailing is the number of entries from before the snapshot that the log keeps. The leader sends these
	// entries to lagging followers.
	Trailing uint64
}

// A CommitNotice selects when followers learn that an entry is committed.
type CommitNotice uint8

const (
	NoticeByHeartbeat CommitNotice = iota // with the next AppendEntries of any kind (§5.3)
	NoticeEager                           // at once, with an extra AppendEntries
)

// A Backtrack selects how a leader finds the last entry that its log shares with a follower's log.
type Backtrack uint8

const (
	BacktrackTerm Backtrack = iota // one term at a time, as the end of §5.3 suggests
	BacktrackOne                   // one entry at a time, as §5.3 first describes
)

// Default returns the paper's settings, with an election timeout of 150 to 300 ms
// (§9.3). The caller must set ID and Voters.
func Default() Config {
	return Config{
		ElectionTimeout: Timeout{Min: 150 * millisecond, Max: 300 * millisecond},
		Heartbeat:       75 * millisecond,
		Window:          64,
		MaxEntries:      1024,
		ChunkSize:       1 << 16,
		Trailing:        1024,
	}
}

func (c *Config) members() protocols.Members {
	return protocols.Members{Voters: c.Voters, Observers: c.Learners}
}

// hasLeases reports whether a leader may answer reads without asking a majority.
func (c *Config) hasLeases() bool { return c.CheckQuorum && c.ClockDrift > 0 }

// Validate returns all problems of c in one error.
func (c Config) Validate() error {
	var problems []error
	addProblem := func(format string, args ...any) { problems = append(problems, fmt.Errorf("raft: "+format, args...)) }
	members := slices.Concat(c.Voters, c.Learners, c.Spares)
	if !slices.Contains(members, c.ID) {
		addProblem("server %d is not among the voters %v and the learners %v", c.ID, c.Voters, c.Learners)
	}
	if len(c.Voters) == 0 {
		addProblem("there are no voters")
	}
	for i, id := range members {
		if id == protocols.None {
			addProblem("member %d has number 0; servers are numbered from 1", i)
		}
		if slices.Contains(members[:i], id) {
			addProblem("server %d is listed twice", id)
		}
	}
	if t := c.ElectionTimeout; t.Min <= 0 || t.Max < t.Min {
		addProblem("election timeout from %d to %d ns: the minimum must be positive, and not greater than the maximum", t.Min, t.Max)
	}
	if t := c.CandidateTimeout; t != (Timeout{}) && (t.Min <= 0 || t.Max < t.Min) {
		addProblem("candidate timeout from %d to %d ns: the minimum must be positive, and not greater than the maximum; or both must be zero", t.Min, t.Max)
	}
	if t := c.DisconnectTimeout; t != (Timeout{}) && (t.Min <= 0 || t.Max < t.Min) {
		addProblem("disconnect timeout from %d to %d ns: the minimum must be positive, and not greater than the maximum; or both must be zero", t.Min, t.Max)
	}
	if c.Heartbeat <= 0 || c.Heartbeat >= c.ElectionTimeout.Min {
		addProblem("heartbeat interval of %d ns: it must be positive, and less than the minimum election timeout of %d ns; otherwise a healthy leader is deposed", c.Heartbeat, c.ElectionTimeout.Min)
	}
	if c.ClockDrift < 0 || c.ClockDrift >= 1 {
		addProblem("clock drift of %g: it must be at least 0 and less than 1", c.ClockDrift)
	}
	if c.Window < 1 || c.MaxEntries < 1 || c.ChunkSize < 1 {
		addProblem("Window %d, MaxEntries %d, ChunkSize %d: each must be at least 1", c.Window, c.MaxEntries, c.ChunkSize)
	}
	return errors.Join(problems...)
}
