// Package meter turns what happens in a trial into the columns of its row. A meter receives events, replies and faults,
// and can look at the status of the servers. It sends no request and injects no fault.
//
// A [Set] holds the meters of a trial. Each meter has its own file, and snapshots.go is the simplest one.
//
// docs/measurement.md explains the measurements to users. The sections below have the rules that it leaves out.
//
// # Which fault a failover is measured from
//
// elect_ms, its phases and outage_ms belong to the fault that ended the leadership. The column cause has the
// number of that fault; the first fault has the number 0. longest_wait_ms needs no such choice.
//
//   - A fault that the leader survives does not count. raftzab decides this when the next fault begins. At that moment,
//     the leader must still lead, and must reach a majority that follows it. For this decision, raftzab ignores the
//     pauses and cuts that stall, flap and chaos cause.
//   - Background faults count only if no other fault ends a leadership. They are stall, flap, chaos, rolling-restart
//     and transfer. A link, slow disk or clock fault is also a background fault if it is still active when a later
//     non-background fault begins.
//   - If several faults end a leadership, the first one counts. To choose another fault, give it measure = true. Then
//     no other fault counts.
//   - A repair can end a leadership too, for instance when an isolated follower returns with a higher term. A fault
//     that does not hit the leader can also end a leadership. Such repairs and faults count like background faults.
//
// An earlier fault can still depose the leader after a later fault has begun. cause_rule.go decides which of two such
// faults counts. To avoid this question, set measure = true.
//
// If no new leader is elected, the trial continues after its last fault for twice the timeout. While a fault still
// affects the leader or its links, the trial continues up to limit. After the stop or restart of a follower, the trial
// ends when all servers follow the leader.
//
// If the leader survives all faults, outage_ms is the longest outage after a fault that hit the leader. It is empty if
// no fault hit the leader.
//
// A trial is censored if it reaches limit with neither a new leader nor an old leader that reaches a majority.
//
// If a trial reaches limit only because a fault still waits, statistics leave the trial out.
//
// A slow disk acknowledges writes in batches. The gaps between them can count in down_ms, even if all writes succeed
// later.
//
// # Outages
//
// The writes of the probes show whether the service works. Without probes, the writes of the workload do. A write of the
// workload counts from its first attempt, and the pauses between its writes count as waiting time.
//
// The old leader can still commit after the fault. Then elect_ms, its phases and outage_ms begin with the last
// acknowledgement that arrives before the new leader has won, of a write that was sent after the fault. survival_ms is the
// time up to there. It is 0 if the fault has stopped the leader's process, and for a declared program, which does not report
// its elections. outage_ms ends with the first acknowledgement of a write that was sent after its beginning. Without writes,
// all times begin with the fault.
//
// While the old leader can still recover, its next write could move the beginning. A trial that ends then has no lower bounds for
// these times.
//
// # Rounds
//
// Rounds, votes and messages count from the fault. Rounds ignore terms up to the old leader's. rounds is the sum of the
// successful round, the split votes, the refused rounds and any round whose winner never became active.
//
// A term counts if a server began it while the faults let that server reach a majority, even if its requests were lost.
// So the terms that an isolated server spends alone do not count. After the repair, TCP's back-off can keep that server
// alone for seconds. Until it has contact again, only a term in which another server answers it counts.
//
// Zab's servers do not begin rounds alone, so a round of Zab counts if a majority voted in it.
//
// With PreVote, many attempts fail before they begin a term. failed_prevotes counts the pre-votes that found no
// majority, although their server could reach one. It leaves out those that began after the successful attempt of the
// new leader. Compare both columns if you compare runs with and without PreVote.
//
// # Types of messages
//
//   - All simulated systems have types. Live raft and zab have those of an election. A type that a system lacks is 0.
//   - The Raft libraries use the names of our Raft. append_entries_data is an AppendEntries with writes of clients.
//   - Your own system names its types with KindName. Columns keep only the letters a to z and digits. If nothing
//     distinct remains of a name, kind 3 becomes kind3. Kinds above 31 count as other.
//   - A message counts for a write if the write has caused it, so heartbeats do not count. For hashicorp, all messages
//     with writes and their responses count.
//
// The sizes of messages are modelled. Our Raft counts all fields in full width, and the two Raft libraries get a fixed
// header of 80 bytes. Zab counts ZooKeeper's packets, without paths, digests and lists of members. A declared program
// has only the packets per write, because it does not report when an election ends.
//
// # Stale time
//
// The number of keys and the read rate affect only the precision of the estimate.
//
// The stale time covers the followers and observers that answer reads. The simulator's true replication lag,
// apply_lag_mean_ms, covers all followers and no observers. If the reads go evenly to the followers alone, the stale
// time is about this lag minus the network delay from the reader to its server.
//
// A server that is cut off or overloaded can answer with older and older values until the trial ends. The columns
// stale_time_ms, t_max_ms, t_p99_ms and k_max are then lower bounds. A server counts as falling behind if all of these
// conditions hold:
//
//   - One of its reads was older than the election timeout, or than a quarter of observe.
//   - The age of its reads grew by more than a tenth in the second half of observe.
//   - The age is more than 1.5 times the server's steady lag. This is the greatest age before the second half that
//     stayed within the first condition's limit, or from which the server caught up twice.
//   - The server still answers reads at the end, and no read shows that it has caught up.
//
// The stale time and the replication lag include candidates. They leave out a deposed leader that has not stepped down.
// The stale time also leaves out the reads that were under way when it stepped down. The reads at such a leader count
// in stale and t_max_ms.
//
// # Clients
//
// A workload starts ten write latencies before the end of the warm-up, so that it is measured in its steady state. A written
// warm-up can shorten this lead, but not below the 300 ms that live clients need to connect. The time series of
// workload.window always starts at the end of the warm-up, whatever workload.from says.
//
// With probe.from = "fault", which default probes have, the probes begin with the first fault. Otherwise they begin when the
// warm-up ends. In both cases, live probes write during the last 300 ms of the warm-up, to open their connections.
package meter
