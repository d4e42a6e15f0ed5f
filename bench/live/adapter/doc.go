// Package adapter measures a declared server program from outside. It has two halves.
//
// Serve (serve.go) runs on the machine of each server, as a node of package live. It starts the program, and
// passes the clients' requests to it in the program's own protocol (etcd.go, consul.go, zookeeper.go,
// maelstrom.go). It also carries the messages between Maelstrom nodes over TCP (mailbox.go). So the clients,
// the network and the faults are the same as for all other live systems.
//
// A Cluster (cluster.go) runs in the process of the experiment. It combines the reports of the nodes to one
// leader, and decides when a trial can start (ready.go). Maelstrom's protocol has neither a leader nor
// versions of values, so the Cluster infers both (traffic.go, values.go).
package adapter
