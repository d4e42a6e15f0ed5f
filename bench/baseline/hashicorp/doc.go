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
// # Fsyncs
//
// A server waits for the same sequential fsyncs as hashicorp/raft 1.8.0 with raft-wal 0.4.1:
//
//   - Appending a batch of writes takes one.
//   - An election takes six on each server: two each for the term, the vote's term and the candidate.
//   - A restart takes two, to rewrite the term.
//   - Rejoining under a new leader takes two for the term, and four if the log is truncated, besides the appends.
//   - A snapshot takes four, and two to compact the log.
package hashicorp
