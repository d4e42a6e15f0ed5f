// Package relay carries the TCP connections of a cluster over faulty links, without any privileges.
//
// All machines are addresses on the loopback interface, and each dials through its own SOCKS5 port. The port identifies
// the sender, and SOCKS lets the relay delay, refuse or ignore a connection attempt, which a port forwarder cannot do.
//
// The kernel's TCP sees only loopback, so it never waits for an acknowledgement and never retransmits. The relay restores
// that timing by running each connection through internal/model/tcp in real time. The model's packets hold no data: when
// one arrives, the relay writes the corresponding bytes to the receiver's socket. Slow start, one-way cuts and the
// back-off after a healed cut all follow from this. TCP keepalive is not modelled, so an idle
// connection to a rebooted machine breaks only at its next write.
//
// The relay buffers at most 4 MiB per connection and direction, and stops reading from the sender when the receiver stops
// reading. Loopback sockets add large kernel buffers, so a sender blocks later than on the switch.
//
// Each server has its own loopback address, so concurrent runs do not conflict. ZooKeeper needs only Java's standard
// SOCKS properties.
//
//	relay_linux.go      the event loop, and the faults
//	handshake_linux.go  from a SOCKS request to an established connection
//	endpoint_linux.go   data, FIN and RST
//	socket_linux.go     system calls
//	bypass_linux.go     the check that no server connects directly
package relay
