// Package etcdraft runs go.etcd.io/raft, unmodified, as a control. It implements the same interface as this
// project's Raft, so the same simulator, faults and checks are used. Similar results show that package raft
// is representative.
//
// The library is already a pure state machine. Its AsyncStorageWrites mode fits the interface: a
// MsgStorageAppend is a Write, and its responses wait for Persisted.
//
// # Timers
//
// The library counts ticks, and draws its timeouts from crypto/rand in whole ticks. This package instead
// draws exact times and calls Campaign itself. It calls Tick only for the leader's heartbeats, so the
// library's timer never expires on a follower. This package repeats two rules of raft.go (v3.7.0):
//
//   - reset starts the timer with a new random length. becomeFollower, becomeCandidate and becomeLeader call
//     it. So this happens at each change of term or role, except to pre-candidate. The causes are: a server
//     sees a greater term or starts an election; a candidate wins, hears from the leader of its term, or is
//     refused by a majority; a leader has lost its quorum.
//   - electionElapsed = 0 starts the timer with the same length. This happens when a follower receives
//     MsgApp, MsgHeartbeat or MsgSnap of its term, accepted or not. It also happens when a server grants a
//     vote or asks for PreVotes.
//
// So a follower of etcd has the same timeout after every heartbeat in a leader's term. In the paper and in
// package raft, a follower draws a new timeout each time.
//
// # PreVote and CheckQuorum
//
// The library implements both. A leader counts one tick per heartbeat. Once per minimum election timeout it
// checks whether a majority has answered since the last check.
//
// Servers that hear from a leader must also ignore vote requests. The library uses ticks for this, but a
// follower gets no ticks here. So this package checks the time instead. It marks a request that arrives late
// enough as a leadership transfer, and the library then accepts the request. After a restart the library
// knows no leader and ignores no request, so a lease would not be safe.
//
// # Disk
//
// As in etcd (server/etcdserver/raft.go), a server that is not the leader sends messages only when its writes
// are durable. This includes MsgVote. A leader sends at once. As in MustSync, a new commit index alone causes
// no write. The commit index is never stored, so a restarted server learns it from the leader, as in package
// raft.
//
// In etcd, one loop saves entries, counts ticks and sends messages. So a leader is silent during an fsync,
// and is replaced if the fsync takes longer than an election timeout. Here a leader becomes silent once an
// fsync has lasted one heartbeat interval. Shorter fsyncs would not delay a heartbeat by much.
//
// # Other differences from package raft
//
// These differences may be visible in results:
//
//   - Without CheckQuorum, only the log decides about a PreVote. Servers that hear from a leader grant it
//     too. The dissertation (9.6) and package raft refuse it.
//   - With PreVote or CheckQuorum, a server answers a leader of an older term, which then steps down. Package
//     raft always answers.
//   - A greater term restarts the timer even if the vote is refused. So a server with a short log can delay a
//     server with a long log. This can last long if the range of timeouts is not much wider than the delay.
//   - A new leader probes its followers. It sends entries after its no-op only when the follower has
//     acknowledged the no-op. So the first write takes one more round trip.
//   - Heartbeats are separate messages at fixed intervals. Sending entries does not postpone the next
//     heartbeat.
//   - Followers learn of a commit at once, from an empty MsgApp.
//   - A candidate gives up if a majority refuses to vote for it.
//   - Every server, including the leader, applies entries only when they are on its own disk.
//
// The log is never compacted: Compact does nothing, and there is no MsgSnap.
package etcdraft
