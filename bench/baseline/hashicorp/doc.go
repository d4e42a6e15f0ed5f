// Package hashicorp runs the unmodified library github.com/hashicorp/raft in simulated time. This allows a
// comparison of this widely used Raft with the other simulated systems.
//
// The library consists of goroutines and timers. Each trial runs in a bubble of testing/synctest (bubble.go).
// The goroutines in a bubble use a virtual clock, which advances when all of them are blocked. The network is
// a model of TCP, and an fsync takes the same simulated time as in all systems. The type Cluster
// implements bench.System in these files:
//
//	cluster.go    Run, clients and Status, all in the handler's goroutine
//	inject.go     faults and links
//	node.go       start and stop of a server
//	machine.go    the state machine, and what it reports to the witness
//	watch.go      events and status, derived from the library's observations
//	store.go      log and stable store
//	fsync.go      the fsyncs of each write
//	log.go        the entries on the disk
//	snapshot.go   snapshots on the disk
//	download.go   snapshots on the network
//	pipeline.go   pipelined AppendEntries
//	transport.go  RPCs
//	connection.go TCP connections and their pool
//
// Times are exact, because the handler's goroutine runs only when all other goroutines are blocked. A single
// trial is not reproducible; only the distribution of results is. There are two sources of randomness that
// cannot be seeded. The library chooses its timeouts from the process-wide source of math/rand. The Go runtime
// chooses between goroutines that are ready at the same time. The network and the disk depend on the seed and
// the trial number.
//
// Package hashicorpnode runs the same library as a process, in real time. It uses the settings, events and
// replies defined here.
//
// A Witness sees what the state machines apply and which snapshots they load, but not the logs and votes.
//
// This package is part of the harness. docs/own-system.md lists the packages for other programs.
package hashicorp

// Notes lists how this system differs from the others, by design or in the way it is run. The notes help
// readers to compare results.
var Notes = []string{
	"pre-vote is on, and CommitTimeout is 50 ms, as in the product; the leader's lease is half the timeout, in the product's proportion",
	"timeouts are drawn from [T, 2T); a follower's timer is not set again at a heartbeat: it looks every U[T, 2T) whether the last contact is older than T",
	"a server that believes in a leader refuses votes and pre-votes, so a majority must miss the leader itself",
	"a heartbeat goes to each peer every U[T/10, T/5), and waits for the answer before the next; at most two AppendEntries with entries are in flight to a peer, as in the product",
	"a vote costs candidate and voter six sequential fsyncs, as with the live node's raft-wal, where our Raft needs one",
	"a leader writes before it sends: its first AppendEntries mostly leaves empty, so activation takes two round trips",
	"an RPC into silence ends after the product's 10 s; each RPC has a connection of its own, from a pool of three or after a handshake; no snapshots",
	"reproducible in distribution only",
}
