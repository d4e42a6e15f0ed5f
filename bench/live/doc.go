// Package live runs a cluster of real processes. Its Ensemble is a bench.System, so it is measured in the
// same way as all other systems. The nodes run on a lan.Network in real time.
//
//   - A node is a process that runs Config.Program (process.go). The node reports its events over one pipe,
//     and receives commands for disk and clock faults over a second pipe. Network faults do not affect the
//     pipes.
//   - Each pair of session and node has one TCP connection over the faulty network (session.go). A request
//     without a connection is refused at once. If the connection breaks before the answer, the result is
//     unknown. One goroutine per node and client site tries to reconnect every 2 ms (redialer.go).
//   - A crash is SIGKILL, and a pause is SIGSTOP. Before a power-off kills the process, the network drops all
//     packets of the machine. Other machines therefore cannot see the connections close. The network causes
//     link faults, and the node itself causes disk and clock faults (inject.go). A lan.DiskNetwork causes
//     the disk faults instead of the nodes.
//
// All times are on CLOCK_MONOTONIC, which all processes of a machine share. The times of nodes on other hosts are
// converted to it. A Handler gets two sequences of times:
//
//   - Wake and Reply are called immediately. Their times never go back.
//   - Observe gets the events of all nodes, in the order of the nodes' own timestamps. The pipes have
//     different delays, so each event is held back until Config.Hold after its timestamp (event.go). An event
//     may therefore arrive after a Wake or Reply with a later time. An event that arrives too late to be
//     sorted is passed on at once and counted; see Observed.
//
// Status returns the state as of the last event passed to Observe.
//
// The packages in this directory are the other parts of a live run:
//
//	host, wal, wire  the process of a node, its log, and its messages
//	guest, adapter   other products' servers as nodes; the clients of declared programs, one file for each protocol
//	stock            clients that use the standard Go library of ZooKeeper or etcd
//	lan              the network; relay and socks provide it without privileges
//	slowdisk         delays for the syncs of unmodified servers
//	clock            the clock that all processes share
package live
