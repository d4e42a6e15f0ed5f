// Package hosts runs the servers of live trials on other hosts, one server of a cluster on each. The clients stay in this
// process, which is called the controller.
//
// Connect starts one ssh for each host (ssh.go). A script copies this program into the host's cache, and starts it there as an
// agent (bootstrap.sh, agent.go), which first reports what the host lacks (inspect.go). The controller sends requests over ssh,
// and the agent returns replies and the output of its servers (protocol.go), whose readers cannot block ssh (backlog.go). A host
// has a copy of each file that its servers need, below one temporary directory (files.go).
//
// Each end runs the packet switch for its own machines (lan.Part), and sends their packets directly to the other ends, in
// encrypted UDP datagrams (tunnel.go, socket.go) with flow control (flow.go). Pings in the tunnel measure the real delays and
// the offsets of the clocks (clock.go), and each end measures what disturbs a trial (load.go).
// A Network is a lan.Network that is spread out in this way, and its machines implement launch.Machine (machine.go).
//
// The controller does not trust an agent. It bounds and cleans what it reads, and never writes a file whose name an agent chose.
//
// Nothing reconnects. An agent ends its servers when its input closes or falls silent, and the loss of one host ends the Set.
// The journal of the run then lets the same command continue.
package hosts
