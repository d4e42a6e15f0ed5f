// Package system groups what is known about the measured systems. Its packages import neither the parser of scenarios nor a study.
//
//	catalog    the table of built-in systems: modes, read modes, faults, missing features, default timeouts and look
//	registry   the systems that a Go program has registered
//	declared   a program in [[system]]: the names of its clients, its templates, and the permission to start it
//	adapter    the client of each protocol of such programs, one file each; finding their leader
//	proctree   pausing and ending all processes of a program; the times of its output
//	effective  the voters and timeouts that a product really has
//	logentry   how the replicas tell a change of the members from a command with the same Op
//	stock      clients that use the usual Go library of ZooKeeper or etcd
//	znode      how keys are stored in ZooKeeper, and a snapshot with many keys
//	theory     formulas for the failover time, the rounds and the stale time
//	zkmodel    the simulated model of ZooKeeper
package system
