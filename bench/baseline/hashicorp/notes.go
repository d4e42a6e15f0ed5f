package hashicorp

import (
	"fmt"
	"time"
)

// NotesOn lists how this system differs from the others, by design or in the way it is run. The notes help
// readers to compare results.
func NotesOn(c Config) []string {
	return append(LibraryNotes(c.Settings, c.SnapshotEntries),
		"persisting a vote takes six sequential fsyncs on both the candidate and the voter, as with raft-wal on real "+
			"servers; our Raft needs one",
		"the leader persists entries before it replicates them, so its first AppendEntries is usually empty and a new "+
			"leader needs two round trips before it can serve",
		"each RPC occupies its own connection, which is taken from a pool of three per peer or opened with a TCP handshake",
		"individual trials are not reproducible from the seed; only the distribution of their results is",
	)
}

// LibraryNotes returns the notes that apply to both simulated and live servers. The argument snapshotEntries is the number
// of entries between snapshots, or 0 if snapshots are off.
func LibraryNotes(s Settings, snapshotEntries int) []string {
	preVote := "pre-vote is on (the library's default)"
	if !s.PreVote {
		preVote = "pre-vote is off (the library enables it by default)"
	}
	commit := fmt.Sprint("CommitTimeout is ", time.Duration(s.CommitTimeout))
	if s.CommitTimeout == Default().CommitTimeout {
		commit += " (the default)"
	}
	snapshots := "snapshots are disabled"
	if snapshotEntries > 0 {
		snapshots = "each server checks every 100 to 200 ms whether a snapshot is due, instead of the default 2 to 4 minutes"
	}
	return []string{
		preVote + ", and " + commit,
		"election timeouts are random between T and 2T, where T is the configured minimum; the leader lease is T/2, the " +
			"same ratio as in the library's defaults",
		"heartbeats do not reset a follower's timer; instead, the follower checks at random intervals of T to 2T whether " +
			"it last heard from the leader more than T ago",
		"a server that still has a leader rejects vote and pre-vote requests, so an election succeeds only after a " +
			"majority has detected the leader's failure",
		"the leader sends each follower a heartbeat at random intervals of T/10 to T/5, and waits for the response before " +
			"it sends the next",
		fmt.Sprintf("as in the library's TCP transport, at most %d AppendEntries requests with entries are in flight per "+
			"follower; each carries up to %d entries", s.MaxInFlight, s.MaxEntries),
		fmt.Sprint("an RPC to an unresponsive server times out after ", time.Duration(s.RPCTimeout)),
		snapshots,
	}
}
