// Package zkmodel is a model of a ZooKeeper server for the simulator. It wraps this project's Zab, and adds
// the time that ZooKeeper's processes and connections need when the leader changes.
//
// The model only delays inputs and writes and rejects connections and requests, so Zab's guarantees still hold.
// It has no costs for the start of a JVM, for garbage collection, or for single reads and writes.
//
// The costs come only from crashes among three servers, without packet loss and with a mean delay of at most 5 ms.
// After a crash, JVMs have just restarted. A JVM that has led before listens sooner, and its followers need no second
// attempt. So the model can be too slow after a pause or a partition. Clients that keep the cores busy make real
// elections longer.
//
// With shared cores and more than three voters, the model multiplies the costs of processes by (voters - 1) / 2. It was
// tested only against three and five voters that shared two cores. The test compares elect_ms - detect_ms, the time
// until a write succeeds, and the share of trials in which the leader stayed.
//
// # Fsyncs
//
// A batch of writes takes one fsync, as does a snapshot from the leader, and a restart takes none. In an election, each
// server syncs its queued writes, and then acceptedEpoch and currentEpoch. A server that rejoins syncs the missing
// history between the two epochs.
//
// The traced ZooKeeper 3.8.0 votes, and acknowledges a new leader, before its log is durable. Like releases that have
// fixed ZOOKEEPER-4712 and ZOOKEEPER-4785, the model waits for its log, which can cost one or two more fsyncs.
package zkmodel

import (
	"raftzab/internal/random"
	"raftzab/protocols"
)

// The costs of ZooKeeper 3.8.0. The field ModelMachine in internal/catalog names the machine on which they were
// measured. They come from the crashes of three servers in results/reference, which
// docs/simulation.md lists. "Step n" is the n-th median in "observed" of run.json. The
// comments give the range over these cells.
var (
	// exitTime lasts from the kill of a JVM until its connections close. It is constant, because all peers
	// see the same end. Source: step 1, 9-35 ms.
	exitTime = cost(23, 0)

	// shutdownTime lasts from the loss of the leader until a learner looks for a new one. Source: step 2,
	// 7-17 ms. The spread is fitted to the share of repeated votes.
	shutdownTime = cost(12, 0.25)

	// notificationTime is the time that a notification spends in the threads of sender and receiver. It is
	// fitted to the share of repeated votes: 20 % on loopback, and 1 % with a delay of 5 ms.
	notificationTime = cost(3, 0.3)

	// electionLateness is added to each timer of the election. It is fitted to the rest of vote_ms.
	electionLateness = cost(11, 0)

	// listenTime lasts from the victory until the leader accepts connections. Source: step 3, 10-23 ms.
	listenTime = cost(15, 0.3)

	// dialTime lasts from the end of the election until a learner first dials. Source: step 4, without the
	// retry and the round trips.
	dialTime = cost(8, 0.3)

	// epochTime is the work for each of FOLLOWERINFO, LEADERINFO and NEWLEADER, without the fsync. Source: a
	// third of step 5 without its five messages, 6-13 ms.
	epochTime = cost(8, 0.3)

	// startTime is the time that a server needs to start its service. Source: step 6, 13-33 ms.
	startTime = cost(19, 0.3)

	// sessionTime is the work until a client has its session back. Source: outage_ms minus elect_ms on
	// loopback, without the wait for the next probe.
	sessionTime = cost(10, 0.3)
)

// cores is the number of cores that the servers shared on that machine. Each of the two surviving servers had one, so the
// costs also stand for servers with their own machines.
const cores = 2

// ShareCores puts all servers on that machine. After the leader has failed, all other voters work at the same time. If they
// outnumber the cores, their work takes longer in proportion.
func (r *Replica) ShareCores() { r.busy = max(cores, r.voters-1) }

// draw returns a random cost.
func (r *Replica) draw(d *random.Distribution) Time { return d.Draw(r.rng) * Time(r.busy) / cores }

// cost returns a lognormal distribution with a median in milliseconds.
func cost(median protocols.Time, sigma float64) *random.Distribution {
	return &random.Distribution{Shape: random.Lognormal, A: median * 1_000_000, Sigma: sigma}
}
