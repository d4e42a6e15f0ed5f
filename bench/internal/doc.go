// Package internal groups the parts that only the packages of bench use.
//
// Parts of each trial:
//
//	schedule  when the faults occur, and which servers they hit
//	meter     the columns of the trial, from its events and replies
//	ballot    the votes of one election round
//	traffic   the types of messages, and the packets on a live network
//
// Models:
//
//	clientconn  connections to clients
//	cpu         the processor of a server
//	zkmodel     ZooKeeper
//
// Live runs:
//
//	pool      when clusters start, how many run side by side, and which trials run on them
//	znode     how keys are stored in ZooKeeper, and a snapshot with many keys
package internal
