// Package zookeepermember runs this project's Zab as a server in an ensemble of real ZooKeeper
// servers. Package zab decides everything that belongs to the protocol, and knows nothing of
// this package. So an ensemble that works shows that zab.Replica is ZooKeeper's Zab, and a log
// that equals those of the others shows it byte by byte.
//
//	jute.go packet.go    ZooKeeper's encoding, and its packets as messages of package zab
//	filter.go            packets that only a real ZooKeeper sends
//	election.go          election connections
//	stream.go            learner connections, at both ends
//	disk.go              the log, with the bytes of each transaction
//	transaction.go tree.go prepare.go  the znodes, and what a request does to them
//	office.go            what only a leader has: proposed changes and the sessions' expiry
//	client.go            the port for clients
//	say.go               the lines of ZooKeeper's log that package zookeeper reads
//	member.go            one goroutine that connects all this with the core
//
// The formats are those of ZooKeeper 3.8.0, whose packets are in testdata/packets.txt. They are the
// same in 3.9.3.
//
// # Packets that need a filter
//
// Package zab panics on a packet that none of its own servers would send. A real server sends
// some of them. The files are those of ZooKeeper 3.8.0 in org.apache.zookeeper.server.quorum.
//
//	a server of ZooKeeper sends              ZooKeeper's receiver                    here
//	--------------------------------------   -------------------------------------   ---------------------------
//	ACK of transactions of earlier epochs,   ignores what is committed or unknown    dropped
//	which a DIFF has brought                 (Leader.processAck)
//	ACK of a transaction before the ACK      takes the first ACK for the second      held until UPTODATE is sent
//	of NEWLEADER                             (LearnerHandler.run)
//	ACK of NEWLEADER before its history is   loses the history if servers crash      held until the history is
//	on disk (ZOOKEEPER-4646)                 (LearnerHandler.run)                    acknowledged; see Config.Durable
//	behind SNAP, transactions that are in    executes them twice                     dropped
//	the snapshot                             (Learner.syncWithLeader)
//	INFORM before NEWLEADER                  accepts it                              PROPOSAL and COMMIT
//	a history with a hole (ZOOKEEPER-4925)   warns                                   the connection ends
//	TRUNC to before what is committed        truncates                               the connection ends
//
// After the last two this server looks for a leader again. It may stay outside the ensemble
// until a leader sends it a snapshot.
//
// # What it does not have
//
//   - ACLs are in the transactions, but are not enforced. setACL is refused if this server
//     leads, as are containers, times to live and reconfiguration.
//   - Clients get no watches and no authentication.
//   - It makes no snapshots, so its log and its memory grow until a leader sends one. In
//     return the whole log can be compared.
//   - A transaction has no digest if this server leads. ZooKeeper accepts this.
package zookeepermember
