// Package bench defines the interface between an experiment and the system that it
// measures. A [System] is a replicated service: a simulated cluster, real processes,
// hashicorp/raft or ZooKeeper. A [Handler] is the experiment: clients, faults and
// measurements.
//
// The folders below bench form five groups.
//
// Running experiments:
//
//	run           runs the trials of one cell, with faults, clients and measurements
//	fault         describes faults and resolves their targets
//	workload      clients that read and write
//	load          clients that measure the write throughput of live systems
//	lab           runs simulated trials step by step, for a web page
//
// Drivers, which implement [System]:
//
//	sim           a simulated cluster in virtual time
//	live          a cluster of real processes, with its network and disks
//	baseline      other projects' systems, such as etcd, hashicorp/raft and ZooKeeper
//
// Parts that the drivers share:
//
//	node          the sessions, reads and snapshots of one server
//	kv            the replicated key-value store
//	network       the delay and loss of simulated messages
//	random        random streams and distributions from one seed
//
// Checking correctness:
//
//	check         invariants, linearizability and stale reads
//	swarm         random runs that search for violations, and planted bugs
//	protocoltest  scripted conversations, and the checker of a replica's contract
//	conversation  the conversations of Raft and Zab
//
// Analyzing results:
//
//	trace         records and exports the events of one trial
//	metric        statistics and confidence intervals
//	verdict       evaluates the claims of a scenario
//	spreadsheet   reads CSV files as spreadsheets save them
package bench
