// Package zab implements one server of Zab as Apache ZooKeeper runs it.
//
// Zab keeps a replicated log, which its papers call the history. The server with the
// most recent history is elected leader. The new leader first brings the others up to
// date, and then orders all writes.
//
// A [Replica] implements protocols.Replica. It is a state machine: it has no clock, no
// goroutine and no disk. The caller passes in the time, the messages, and the completions
// of disk writes.
//
// The names are those of Junqueira, Reed, Serafini, "Zab: High-performance broadcast
// for primary-backup systems" (DSN 2011), and of ZooKeeper's source (commit 53a78e36,
// 3.10-dev).
//
// # Names in the paper, in ZooKeeper and here
//
//	the paper                 ZooKeeper                           here
//	-----------------------   ---------------------------------   ------------------
//	phase 0, an oracle        FastLeaderElection, Vote            election.go notification.go
//	CEPOCH(f.p)               FOLLOWERINFO, OBSERVERINFO          discovery.go
//	NEWEPOCH(e')              LEADERINFO                          discovery.go
//	ACK-E(f.a, h_f)           ACKEPOCH                            discovery.go
//	NEWLEADER(e', I): I       DIFF TRUNC SNAP, PROPOSAL COMMIT    synchronization.go
//	NEWLEADER(e', I): e'      NEWLEADER                           synchronization.go
//	ACK-LD                    ACK((e,0)), AckNewLeader here       synchronization.go
//	COMMIT-LD                 UPTODATE                            synchronization.go
//	a client's write          REQUEST                             broadcast.go
//	PROPOSE, ACK, COMMIT      PROPOSAL, ACK, COMMIT               broadcast.go
//	(not in the paper)        INFORM, observerElectionDelay       broadcast.go election.go
//	(not in the paper)        SYNC; a read needs no message       read.go
//	(no snapshots)            snapshots, committedLog             snapshot.go
//	(Shraer et al. 2012)      reconfig, COMMITANDACTIVATE         membership.go electorate.go
//	heartbeats                PING, read timeouts, SyncLimit      liveness.go
//	f.p, f.a, h_f             acceptedEpoch, currentEpoch, log    history.go
//	a channel                 Learner, LearnerHandler sockets     link, learnerHandler in discovery.go; Close, Refused
//
// A learner is a server that follows a leader: a follower or an observer. An observer
// receives the history but has no vote.
//
// # Where to start reading
//
// replica.go has the state, its invariants and the entry points. message.go has the
// packets, config.go the settings. A server runs through these functions:
//
//  1. lookForLeader and decide (election.go)
//  2. becomeLeader or followLeader (discovery.go)
//  3. synchronize or handleSynchronization, then maybeActivate or handleUpToDate (synchronization.go)
//  4. propose or handleBroadcast (broadcast.go)
//  5. returnToElection (replica.go), and back to 1
//
// # How ZooKeeper differs from the paper
//
//   - The paper's leader collects the best history of a quorum. ZooKeeper's election
//     instead finds the server with the best history. The leader then rejects any
//     follower whose history is more recent.
//   - In the paper a follower accepts NEWLEADER in one atomic step. In ZooKeeper it
//     makes two writes: the history, then the epoch. Most of ZooKeeper's bugs in this
//     protocol came from the order of these two writes and the acknowledgement (see
//     handleNewLeader).
//
// # How this package differs from ZooKeeper
//
// Connections:
//
//   - One stream per pair of servers carries both of ZooKeeper's connections, the one
//     for elections and the one for learners. A learner numbers its connections, and
//     each packet has that number. Close stands for TCP's FIN. Refused stands for the
//     RST of a port that is not open yet.
//   - A stream opens without TCP's handshake. So a leader is established one round trip
//     sooner than in ZooKeeper, where FOLLOWERINFO follows SYN and SYN-ACK.
//   - A refused connection is tried again as in ZooKeeper: 5 attempts, 100 ms apart,
//     within initLimit. Here this includes a connection that breaks before LEADERINFO;
//     ZooKeeper then returns to LOOKING. A stream without a handshake cannot
//     distinguish the two cases. So a learner may need up to four ConnectRetry longer to give up
//     a leader that fails during discovery.
//   - A learner that its leader has rejected waits one tick before it tries the same
//     leader again. After the next election it does not wait. In ZooKeeper a server whose
//     acceptedEpoch is beyond the established epoch repeats election and discovery
//     without a pause. In both cases it stays outside the ensemble until the next
//     election.
//   - A leader rejects a server that is missing in Config, or that connects in another
//     role than it has. ZooKeeper's leader accepts an unknown server as a learner without a
//     vote.
//
// Election:
//
//   - Notifications wait until the facts in them are durable. As in ZooKeeper, the queue
//     for each peer holds one notification.
//   - A new connection begins with the last notification to that server, in every state,
//     as in ZooKeeper (QuorumCnxManager.SendWorker). When a connection breaks, a LOOKING
//     server reconnects at once. It does not try again until the other server responds.
//     ZooKeeper reconnects only when it sends the next notification.
//   - A LOOKING voter may receive a worse vote of the same round. If the voter has been
//     silent for 16 MinNotificationIntervals, it repeats its own vote soon. The sender has
//     missed the better vote, because it had a leader when that vote arrived. In ZooKeeper
//     the sender learns the better vote when the back-off ends, and each notification
//     restarts the back-off. So a connected majority can be without a leader for more
//     than a minute.
//   - A voter that has accepted a leader's epoch and is LOOKING again cannot elect the
//     same leader again. If the leader has lost its quorum, it then resigns at once. This
//     rule applies until the end of the leader's first tick. ZooKeeper's leader waits for
//     the end of that tick, or for initLimit if it is not established yet.
//   - An observer does not answer notifications. In ZooKeeper it does, and the voter answers
//     in turn. This repeats while one of the two is LOOKING.
//   - A vote names the last zxid of the log. In ZooKeeper a server that was present when
//     an epoch was established, but has no transaction of it yet, votes with (e,0). This
//     beats servers that were not present. Here the two are equal, and the greater myid
//     wins. (e,0) is not on disk and is lost in a restart, so nothing may depend on it.
//   - An empty disk belongs to a new server, with zxid 0.0. ZooKeeper can be configured
//     to treat it as a lost disk, with zxid -1 and a vote that does not count. Only an
//     operator can know whether an empty disk is new or has lost its data.
//   - Notifications have no field for the version of the protocol. ZooKeeper stores election results of its own
//     round without a version, and therefore compares them by leader only. Here leader
//     and epoch are compared, as ZooKeeper does for results of other rounds.
//   - With Config.FinalizeEarly, finalizeWait ends when all voters agree, except the previous
//     leader. This option is off by default. ZooKeeper always waits (see finalize_early.go
//     and testdata/options).
//   - With Config.ConnectedCandidates, a server stands only if it can gather a quorum. This option is
//     off by default (see connected.go and testdata/options).
//
// Discovery:
//
//   - ZooKeeper refuses to start if currentEpoch is less than the epoch of the last zxid. A
//     crash between the two writes at NEWLEADER leaves this state. Here a server refuses
//     to start only if the last zxid is beyond acceptedEpoch (see New).
//   - A leader-elect that finds a voter with a more recent history resigns at once. In
//     ZooKeeper it waits for other voters until initLimit. A better leader is up and
//     reachable, so a new election is faster.
//   - A leader-elect also resigns at once if the connected voters are a quorum but cannot
//     acknowledge its epoch, because some had accepted it before. ZooKeeper waits until
//     initLimit.
//   - A leader-elect closes the connection of an observer that is more recent than
//     itself. ZooKeeper does this with every learner.
//   - FOLLOWERINFO, ACKEPOCH and the acknowledgement of NEWLEADER count only while the
//     learner's connection lasts. ZooKeeper counts them afterwards too. Counting fewer is
//     always safe, and it keeps all facts about a learner in one place (learnerHandler).
//
// Synchronization:
//
//   - The initial history is applied only when the broadcast phase starts (the paper's
//     COMMIT-LD). It is never undone. ZooKeeper applies its whole log
//     at boot, and repairs the data tree when the log is truncated.
//   - SNAP sends the newest snapshot. The log after it follows as PROPOSAL and COMMIT.
//     ZooKeeper sends its live data tree instead. A learner whose state is ahead of the
//     snapshot keeps its state and truncates its log there. In both cases one write
//     stores the history, so a crash cannot leave half of it.
//   - ZooKeeper brings learners up to date from committedLog in memory, and then from the
//     log on disk, up to a size limit. Here one log serves both purposes. It keeps at
//     least Config.CommittedLog entries from before the newest snapshot.
//   - A learner of this package never reports an (e,0) beyond the leader's log. If another
//     learner does, chooseSync sends DIFF, because that learner has nothing that the leader
//     lacks. ZooKeeper sends SNAP.
//   - History and currentEpoch are two writes in this order, but they may share one
//     fsync. ZooKeeper waits for the first write before it begins the second. The disk
//     keeps the order, so a crash between them has the same result. Waiting would add one
//     fsync to every election.
//   - An observer logs its history at NEWLEADER, as a follower does. ZooKeeper's observer
//     does so at UPTODATE. Neither counts the observer's acknowledgement.
//
// Broadcast:
//
//   - Acknowledgements of a proposal also count only while the connection lasts. A
//     follower that reconnects may have to truncate its log, so its old acknowledgements
//     are no longer valid.
//   - A COMMIT that is not for the next proposal causes a panic, also before UPTODATE.
//     Streams are FIFO, so this can only be a bug. In ZooKeeper the follower's process
//     ends. Before UPTODATE it only logs a warning, or finds the difference at UPTODATE;
//     if there is no proposal at all, it throws an exception and looks for a leader.
//   - A PROPOSAL or INFORM that leaves a gap causes a panic too. This includes the first
//     one after the header. A later epoch must begin with its first transaction.
//     ZooKeeper throws an exception and looks for a leader (ZOOKEEPER-4925); during
//     broadcast it only logs a warning.
//   - A packet of a type that is not valid at that point causes a panic. For example, in
//     the live stream an observer receives only INFORM, and followers never receive it.
//     ZooKeeper accepts most such packets.
//
// Reconfiguration:
//
//   - Only the leader takes a change. ZooKeeper's learners forward it.
//   - The pending configuration is derived from the log. The active one is written together with the log, and NEWLEADER
//     carries it. ZooKeeper has a file for each, and sends the pending one.
//   - Discovery needs both majorities, as in the paper. ZooKeeper's discovery counts only the active voters.
//   - COMMITANDACTIVATE and INFORMANDACTIVATE are the COMMIT and INFORM of a change. After a change of leader, UPTODATE
//     activates it. The designated leader is named when the old leader closes its connections.
//   - After an activation, some proposals can still need the old majority. Until they are committed, the leader takes no
//     further change, and resigns if it loses that majority. Only then do learners with a new role reconnect, without an election.
//   - A vote with another version of the configuration does not count. A server that is no member gets the current vote
//     as its answer, and not the result of the last election.
//   - If a pending change promotes an observer, an election counts that observer without asking it. The winner invites it, and
//     needs its answers in discovery and synchronization. ZooKeeper asks for the observer's vote.
//   - The winner also invites the newcomers of a pending change. ZooKeeper's winner waits until they ask.
//   - An observer acknowledges no proposal. If its promotion needs that, the leader resigns and the next leader commits it.
//   - A winner that does not serve yet resigns when it learns of a newer configuration. ZooKeeper's winner waits until initLimit.
//   - The active majority is enough to join an elected leader.
//   - The repeated vote of a newcomer restarts no wait (see asksByRepeating).
//   - Once the members change, and with ConnectedCandidates, a vote of a later round ends finalizeWait (see mustJoinRound).
//   - A removed server can restart, and follows without a vote. ZooKeeper refuses to start it.
//
// # A weakness that this package shares with ZooKeeper
//
// An old notification can complete a false quorum. Suppose that servers 2 and 3 of five restart
// together, and later servers 1 and 3, without a write in between. Server 2 repeats its last
// notification, "LOOKING for 3", on the new connections. With the votes of 1 and 3 this is a
// quorum, although server 5 leads. Nothing is lost, because server 2 does not follow. But 1 and 3
// stay outside for InitLimit ticks, and the others cannot afford another failure. A real
// ZooKeeper does the same: see experiments/two-restarts.toml.
//
// # Left out
//
//   - Ensemble features: hierarchical quorums, ObserverMaster,
//     disloyal voters.
//   - Service features: read-only mode, local sessions, throttles, digests, back-pressure on
//     clients.
//   - Session features: creation and expiry as transactions, the session touches in PING, and
//     REVALIDATE. A session here is a number that the client sends.
//
// None of these features changes the guarantees of the protocol.
//
// # Use in an ensemble of real ZooKeeper servers
//
// Package bench/baseline/zookeepermember runs a Replica as a server among real ones. This
// package supports that as follows:
//
//   - Commands and snapshots are opaque.
//   - The leader reports which zxid it gave to which request (the event Proposed) in the
//     same call that sends the proposal. So the driver can build a transaction that contains
//     the zxid.
//   - Every packet of a learner connection has the number of the connection, which maps to
//     one ZooKeeper socket. Close and Refused are the end of that socket.
//
// # Claims under test
//
// The conversations in testdata name claims, such as E2. results/reference/CLAIMS.md has
// their texts and verdicts. R1 to R11 are about Raft; here they name the same situation in Zab.
package zab
