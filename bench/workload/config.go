package workload

import (
	"errors"
	"fmt"
	"math"

	"raftzab/protocols"
)

// Attach selects the servers that sessions connect to.
type Attach uint8

const (
	Any       Attach = iota // all servers, as evenly as possible
	Leader                  // the current leader
	Followers               // the voters other than the leader
	Observers               // the servers without a vote

	// These choose the server with the shortest round trip. Equally near servers share the sessions.
	Nearest
	NearestFollower
	NearestObserver
)

// Among returns the servers from which a chooses: Any, Leader, Followers or Observers.
func (a Attach) Among() Attach {
	return [...]Attach{Any, Leader, Followers, Observers, Nearest: Any, NearestFollower: Followers, NearestObserver: Observers}[a]
}

// RoundTrips holds the mean round trip between the clients and each server, by the server's number.
type RoundTrips struct{ Readers, Writers []Time }

// Finding is the method by which a client finds the leader. It applies to requests that must go to the
// leader.
type Finding uint8

const (
	Known Finding = iota // the client knows the leader whenever its session connects
	Asked                // the client follows a server's redirect and stays at the new server
	Each                 // like Asked, but each operation starts at the session's own server
)

// A Config describes a population of clients.
type Config struct {
	Voters, Observers int
	Spares            int    // servers that can become members; see Population.SetMembers
	AddsObserver      bool   // a server will become an observer; without Observers, sessions that attach to observers wait for it
	Forwards          bool   // all servers accept writes and forward them, as in ZooKeeper
	Others            uint32 // highest session number and highest key reserved for other clients

	Clients int
	// Rate is the planned number of operations per second, of all clients together. Zero selects a closed
	// loop, in which each client sends its next operation after the reply to the previous operation.
	Rate        float64
	Poisson     bool               // operations start at random times instead of even intervals
	Reads       float64            // share of reads
	Mode        protocols.ReadMode // mode of the reads
	Attach      Attach             // servers for read sessions; also the default for Writers
	Writers     *Attach            // servers for write sessions; used only if Forwards is set
	RoundTrips  *RoundTrips        // needed to find the nearest server
	Finding     Finding
	Stay        bool // each client has one server for the whole trial; overrides Attach, Writers and Finding
	Shuffle     bool // each trial draws the order in which sessions try the servers; otherwise it is that of the IDs
	Return      bool // a reader goes back to its first server when that serves again
	Rebalance   bool // a new member gets its share of the readers; see return.go
	LeaveDead   bool // sessions do not wait for their Timeout at a dead server; see leave.go
	ServesAlone bool // a server answers reads although it has no leader, as in Raft
	Unpinned    bool // a library chooses the server of each request, and a successful reply names it
	Keys        int
	Skew        float64 // key i is chosen in proportion to i^-Skew (Zipf); 0 means uniform
	ValueSize   uint32  // size of a written value in bytes
	Timeout     Time    // time until a client abandons an operation and closes its connection
	Monotonic   bool    // requests carry the newest state seen by the session (Request.Seen)
}

// Default returns a configuration of ten clients that write in a closed loop.
func Default() Config {
	return Config{Voters: 3, Clients: 10, Poisson: true, Keys: 100, ValueSize: 128, Timeout: 1_000_000_000}
}

// Validate returns an error that lists all invalid settings, or nil.
func (c *Config) Validate() error {
	var errs []error
	check := func(ok bool, format string, args ...any) {
		if !ok {
			errs = append(errs, fmt.Errorf("workload: "+format, args...))
		}
	}
	check(c.Voters >= 1, "%d voters; there is at least one", c.Voters)
	check(c.Clients >= 1, "%d clients; there is at least one", c.Clients)
	check(c.Rate >= 0 && !math.IsInf(c.Rate, 0), "%g operations per second", c.Rate)
	check(c.Reads >= 0 && c.Reads <= 1, "a share of reads of %g", c.Reads)
	check(c.Keys >= 1, "%d keys; there is at least one", c.Keys)
	check(c.Skew >= 0 && !math.IsInf(c.Skew, 0), "a skew of %g", c.Skew)
	check(c.Timeout > 0, "a time-out of %d ns", c.Timeout)
	check(max(c.Attach, c.attachOf(true)) < Nearest || c.RoundTrips != nil, "sessions attach to the nearest server, and there are no round trips")
	check(c.Attach.Among() != Observers && c.attachOf(true).Among() != Observers || c.Observers > 0 || c.AddsObserver, "sessions attach to observers, and there is none")
	return errors.Join(errs...)
}

// sessionsPerClient is the number of sessions of a client: one for reads and one for writes. A server answers
// the requests of a session in order. In a shared session, a read would wait for earlier writes.
const sessionsPerClient = 2

// sessionOf returns the index of a client's session for reads or for writes.
func sessionOf(client uint32, reads bool) uint32 {
	if reads {
		return sessionsPerClient * client
	}
	return sessionsPerClient*client + 1
}

// isWriter reports whether the session with index i is a write session.
func isWriter(i uint32) bool { return i%sessionsPerClient == 1 }

// Writes reports whether a session of the population is a write session. The other sessions read.
func (c *Config) Writes(session uint32) bool { return isWriter(session - c.Others - 1) }

// attachOf returns the setting that selects the servers for write sessions or for read sessions.
func (c *Config) attachOf(writers bool) Attach {
	if writers && c.Writers != nil {
		return *c.Writers
	}
	return c.Attach
}

// Sessions returns the highest session number in use.
func (c *Config) Sessions() uint32 { return c.Others + sessionsPerClient*uint32(c.Clients) }

// Limit returns the highest key plus one.
func (c *Config) Limit() uint32 { return c.Others + 1 + uint32(c.Keys) }

func (c *Config) servers() NodeID { return NodeID(c.Voters + c.Observers + c.Spares) }
