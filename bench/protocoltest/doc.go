// Package protocoltest shows what a protocol does step by step, and checks that it follows the contract of
// protocols.Replica.
//
// # Conversations
//
// A conversation is a text file of commands and their output, modelled on the testdata of etcd-io/raft. It
// serves as a test, as documentation and as a record of behaviour. Files of the same name in raft/testdata
// and zab/testdata run the same commands. Play plays a conversation, both for tests (see Converse) and for
// runs with mode = "conversation". With the flag -rewrite, tests store the output instead of comparing it:
//
//	go test ./raft ./zab -run Conversation -rewrite
//
// A block consists of one or more commands, a line "----", and the output up to the next blank line. Lines
// that begin with # are comments.
//
//	ensemble 5 [key=value …]  boot five empty nodes; the keys are
//	    seed=1 delay=5ms fsync=1ms   settings of the simulation, shown with their defaults
//	    learners=2 (or observers=2)  non-voting nodes, here numbered 6 and 7
//	    spare=1                      nodes that are no members at first, numbered last
//	    channel=datagram             use datagrams instead of streams
//	    images=5                     each node takes a snapshot every five entries
//	    stopped                      do not boot the nodes yet
//	    anything else                an option of the protocol; a bare word means word=true
//	history 1: 1 1 4         before boot, give node 1 entries of these epochs; "1 x=7 4" also gives the first entry a write
//	term 1=8                 (or epoch) before boot, set the term on node 1's disk; the default is that of its last entry
//	boot 1                   start node 1 for the first time
//
//	advance 150ms            advance the time; messages arrive, disks complete writes and timers expire
//	settle                   advance until one second passes without an event, write or reply; at most 10s
//	timeout 2                move node 2's clock to its next deadline; the clock stays ahead
//	clock 2 +500ms           move node 2's clock forward
//	clock 2 x1.5             run node 2's clock at 1.5 times the normal rate
//
//	deliver 1->2 [3]         deliver the messages in flight from 1 to 2, or only the first 3
//	drop 1->2                lose the messages in flight from 1 to 2; a stream breaks, and both ends are notified
//	duplicate 1->2 [3]       deliver the datagrams in flight, and also keep them in flight
//	reorder 1->2             reverse the order of the datagrams in flight
//	partition 1,2 | 3,4,5    block traffic between the groups; a node in no group is isolated, a node in two reaches both
//	cut 1->2                 block traffic from 1 to 2
//	heal [1->2]              end all partitions and cuts, or only the given cut
//
//	persist 2                complete the pending disk writes of node 2
//	compact 2                take a snapshot of node 2's state, make it durable and notify the replica
//	crash 1 [keep=1]         kill the process and notify its peers; with keep=1 the first pending write survives
//	power-off 1 [keep=1]     like crash, but the peers are not notified until the node restarts
//	restart 1                restart node 1 from its disk
//	pause 1                  suspend node 1; its messages, timers and disk wait
//	resume 1                 resume node 1; everything that has waited is due at once
//
//	propose 1 x=7            a client asks node 1 to set x; values may be words: name=bob
//	read 2 x [index]         a client reads x at node 2; the modes are local, leader, index, lease and sync
//	… as=bob#1               propose or read as request 1 of client bob; repeating the name is a retry;
//	                         the reply includes the key's version
//	transfer 1 3             ask node 1 to transfer its leadership to node 3
//	reconfigure 1 1,2,3 [4]  ask node 1 to make 1, 2 and 3 the voters, and 4 an observer
//
//	status                   print each node's status
//	log                      print each node's log; | follows the last entry known to be committed, * marks what is
//	                         not yet durable, and [1.5] is the snapshot, which may overlap the first entries
//	trace quiet              print only what clients see
//	trace story              also print elections, roles, phases, commits, truncations and snapshots (the default)
//	trace messages           also print each arriving message and each fsync
//
// A command names a node by its number or by a target. Commas separate the elements of a list.
//
//	@leader                  the active leader of the highest epoch, or else a node that considers itself leader
//	@follower1, @follower2   the other running voters, in the order of their numbers
//	@observer1, @observer2   the running observers
//	@down                    the nodes that are not running
//	@rest                    the nodes that the command has not named yet
//	*                        all nodes
//
// A conversation that several protocols share uses only these targets, and no command about single messages.
//
// Time passes only in advance and settle. Otherwise messages arrive, writes complete and timers expire only
// on command.
//
// Streams behave like TCP. They keep messages in order, and hold them until a partition ends. A crash loses
// the messages in flight to the node. The messages that the node had sent still arrive, followed by the
// notification that the connection broke.
//
// Each datagram has its own delay. A datagram is silently lost if it meets a partition or a node that is
// down. Requests go directly to the nodes, so partitions do not affect clients.
//
// Simultaneous events that differ only in the node share one line of output.
//
// # Conformance
//
// Conform runs a protocol in package swarm with many seeds, with a checker of the contract around each replica. Check and
// contract.go list the properties. A Protocol declares its optional features: read modes, observers, datagrams and
// options. Conform then tests these too.
package protocoltest
