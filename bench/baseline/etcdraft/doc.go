// Package etcdraft runs the unmodified library go.etcd.io/raft as a baseline. The package implements the same
// interface as this project's Raft, so both use the same simulator, faults and checks. If their results are
// similar, package raft is representative.
//
// The type Replica is the bare library, and most of this comment describes it. The type Server is a model of the etcd server.
//
// The library is already a pure state machine, and its AsyncStorageWrites mode fits the interface. Each
// MsgStorageAppend becomes a Write. Its responses are delivered when the driver calls Persisted.
//
// # Timers
//
// The library counts ticks, and chooses its timeouts from crypto/rand in whole ticks. To be deterministic, this package
// draws the timeouts and calls Campaign itself. By default they are exact times, as in package raft, and only a leader
// gets ticks. With Config.Ticks, every server counts heartbeat intervals from its own random phase, as a program that
// calls Tick does. Both kinds of timer follow two rules from the library's raft.go (v3.7.0):
//
//   - The library's function reset restarts the timer with a new random length. The library calls this
//     function at each change of term or role, except a change to pre-candidate. Such a change occurs when a
//     server sees a higher term or starts an election. It occurs when a candidate wins, hears from the leader
//     of its term, or is refused by a majority. It also occurs when a leader has lost its quorum.
//   - The assignment electionElapsed = 0 restarts the timer with the same length. This happens when a
//     follower receives MsgApp, MsgHeartbeat or MsgSnap of its term, even if it rejects the message. It also
//     happens when a server grants a vote or asks for PreVotes.
//
// So a follower of etcd has the same timeout after every heartbeat in a leader's term. In the paper and in
// package raft, a follower draws a new timeout each time.
//
// # PreVote and CheckQuorum
//
// The library implements both options. A leader counts one tick per heartbeat. Once per minimum election
// timeout, the leader checks whether a majority has answered since the last check.
//
// With CheckQuorum, a server must also ignore vote requests for a while after it hears from a leader. The
// library measures this time in ticks, which end at different times on different servers. With exact timers, this package
// checks the clock instead. If the time has passed, the package marks the request as a leadership transfer, and the
// library accepts it. A restarted server knows no leader and ignores no request. So reads that rely on a
// leader lease would not be safe.
//
// # Reads
//
// ReadIndex, the default of etcd's server, uses the library's ReadIndex. Only the leader accepts such reads. In
// etcd a follower accepts them too, and asks the leader.
//
// # Disk
//
// As in etcd (server/etcdserver/raft.go), a server that is not the leader sends messages only when its writes
// are durable. This rule also applies to MsgVote. A leader sends at once. A new commit index alone causes no
// write, as in the library's MustSync. With Config.Backend, a restarted server has the state that it had
// applied, as in etcd. In package raft, such a server waits for the leader's commit index.
//
// A leader becomes silent once an fsync has lasted one heartbeat interval. So it is replaced if the fsync takes longer than
// an election timeout. During a shorter fsync it keeps sending, and commits with the disks of its followers. etcd does not: its
// loop waits for every fsync, as in Server.
//
// # Other differences from package raft
//
// These differences may be visible in results:
//
//   - Without CheckQuorum, a server grants a PreVote if the candidate's log is up to date, even while the
//     server hears from a leader. The Raft dissertation (9.6) and package raft refuse the PreVote in that
//     case.
//   - A server answers a leader of an older term only with PreVote or CheckQuorum. The answer makes that
//     leader step down. Package raft always answers.
//   - A vote request with a higher term restarts the timer even if the vote is refused. So a server with a
//     short log can delay a server with a long log. This can repeat many times if the range of timeouts is
//     not much wider than the message delay.
//   - A new leader probes its followers. It sends entries after its no-op only when the follower has
//     acknowledged the no-op. So the first write takes one more round trip.
//   - Heartbeats are separate messages at fixed intervals. Sending entries does not postpone the next
//     heartbeat.
//   - Followers learn of a commit at once, from an empty MsgApp.
//   - A candidate becomes a follower if a majority refuses to vote for it.
//   - Every server, including the leader, applies entries only when they are on its own disk.
//
// There are no snapshots. Without Config.Applied, a server keeps its whole log.
//
// # The model of the server
//
// The type Server has the following behaviour. The names in parentheses are its sources in go.etcd.io/etcd/server/v3.
//
//   - Options (raftConfig): PreVote and CheckQuorum are on. The default heartbeat is a tenth of the minimum timeout.
//   - Ticks (raftNode.start): A server counts whole heartbeat intervals. It loses the ticks of a pause or an fsync,
//     except one.
//   - Start (adjustTicks): A process that reaches two peers skips all but two ticks of the minimum timeout.
//   - Log (raftNode.start): During an fsync, a server sends nothing and passes on no committed entry. So a leader
//     cannot use its followers' disks to answer sooner. A batch of writes takes one fsync, as do the term and vote of an
//     election. Rejoining under a new leader takes at most one more, for the term.
//   - Backend (backend.run): etcd commits the applied entries to its database 100 ms after the last commit. A commit
//     has two fsyncs. Meanwhile the server answers no write and no read, not even a local one. The blocked reads
//     then return the state from before the commit (store.Read).
//   - Restart (NewServer): A server commits to its database six times before it serves peers or clients.
//   - Writes (processInternalRaftRequestOnce): Any server accepts a write, and keeps it while it knows no leader. A
//     lost write fails after 5 s and two election timeouts. Later writes do not wait for it.
//   - ReadIndex (LinearizableReadLoop): Any server asks the leader, for one batch of reads at a time. It asks again
//     after 500 ms. The batch fails if the leader changes.
//   - Connections (rafthttp.DefaultConnReadTimeout): A server replaces a connection that has been silent for 5 s, and
//     then dials once a second. So it does not wait for the back-off of TCP after a long partition.
//   - SIGTERM (EtcdServer.Stop): A leader first transfers its leadership.
//
// Real etcd has no reads of mode leader. In the model they are local reads that only a leader answers.
//
// The model has these limits:
//
//   - The log and the backend share one disk, which does one fsync at a time. Under load, a slow disk at the leader
//     then makes a write last about three fsyncs. A real disk may overlap the fsyncs of two files, and then needs about
//     half as long.
//   - The members cannot change, and there are no snapshots.
//   - A process starts and exits at once, except for the fsyncs of a restart. Computing takes no time unless the
//     scenario sets costs.
//   - A leader refuses writes during a transfer. Real etcd returns an error, which live runs count as unknown.
package etcdraft
