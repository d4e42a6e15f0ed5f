// Package lan provides the machines and the network of a live cell. A Network has one machine for each node
// and one for each site of clients.
//
// There are three kinds of Network. A LAN (New) gives each machine its own network namespace, with its own
// TCP/IP stack, addresses and settings, and one TUN device. A switch in this process carries IP packets
// between the devices, and adds delay, loss, cuts and power failures (switch_linux.go). The programs
// therefore run unmodified, with real retransmissions and timeouts. Loopback connects the processes directly
// over the loopback interface, without network faults. A relay (NewRelay) also runs on loopback and needs no
// privileges, but proxies the TCP connections over the same links as the switch; see bench/live/relay.
//
// A cut drops the packets that are sent while it lasts. Packets already in flight arrive, as in the
// simulator. link.go decides everything else about a packet, including the order of arrival. A delay starts
// when the switch has read the packet. Lateness reports how late the switch releases packets. The kernel adds
// a few tens of microseconds.
//
// All kinds can get a CPU quota (Limit), and disks that become slow (WithDisks).
//
// A LAN needs root, or user namespaces and access to /dev/net/tun. See Possible, Reexec and Facts.
package lan

import (
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/network"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// Clients is the ID of the default client machine. All clients run there unless they belong to another site.
const Clients = protocols.None

// Most is the maximum number of nodes in a network.
const Most = 200

// A Network runs and connects the processes of one cell. Its methods are safe for concurrent use.
type Network interface {
	// Address returns the IP address of a machine. All machines can use the same port numbers.
	Address(id NodeID) netip.Addr

	// Start calls cmd.Start on the given machine. The new process gets its own process group, so an interrupt
	// from the terminal does not reach it. The new process is killed when the calling process ends in any
	// way, including kill -9. It is also killed by Close, and when PowerOn replaces its machine.
	Start(id NodeID, cmd *exec.Cmd) error

	// Dial connects from the clients' machine to a node. Network faults affect the connection.
	Dial(to NodeID, port int, timeout time.Duration) (net.Conn, error)

	// Inside connects from a machine to a port on the same machine. Network faults do not affect the
	// connection.
	Inside(id NodeID, port int, timeout time.Duration) (net.Conn, error)

	// PowerOff immediately drops all packets from and to a machine. The caller kills the machine's processes
	// afterwards, so other machines cannot see the connections close.
	PowerOff(id NodeID) error

	// PowerOn replaces a powered-off machine with a new machine. The new machine has the same address, but
	// none of the old kernel state, such as sockets or retransmissions.
	PowerOn(id NodeID) error

	// Inject applies a fault with the trait OnLinks. The fault is in effect when
	// Inject returns.
	Inject(f fault.Fault) error

	// Supports reports whether the network can cause a kind of fault. A LAN and a relay support PowerOff and the
	// faults of Inject. Loopback supports none. The result is false for faults that affect only processes.
	Supports(k fault.Kind) bool

	// Observed returns notes on this network for run.json, one sentence per element. They cover the kernel
	// settings, the lateness of packets, and the number of lost packets.
	Observed() []string

	// Lateness returns how late packets were released since the last Reset.
	Lateness() Lateness

	// Reset clears the lateness statistics.
	Reset()

	// Close shuts down the network and everything that runs on it. No process, namespace or device remains.
	Close() error
}

// A DiskNetwork is a Network that can delay the syncs of its nodes' processes. See WithDisks.
type DiskNetwork interface {
	Network

	// HasDelayed reports whether a fault has set the duration of a sync of the node, since the last call for this node.
	HasDelayed(id NodeID) bool
}

// A RelayNetwork is a Network whose processes must dial through a proxy. See NewRelay.
type RelayNetwork interface {
	Network

	// Proxy returns the address of a machine's SOCKS5 proxy.
	Proxy(id NodeID) netip.AddrPort

	// CheckBypass returns an error if a node has a connection that does not pass through the relay.
	CheckBypass() error

	// Err returns the first failure of the relay itself, which invalidates all later measurements.
	Err() error
}

// A Part is the part of a LAN that runs on one of several hosts. It has either the machine of one node, or those of all clients.
// The sender of a packet applies the rule of its link, so all nodes' parts need each fault. See NewPart.
type Part interface {
	Network

	// Receive delivers a packet that another part has passed to Uplink.Send.
	Receive(packet []byte)
}

// An Uplink connects a Part to the other hosts. A host is named by its node, or by Clients.
type Uplink struct {
	Here NodeID
	MTU  int

	// Send is called concurrently, and must not keep the packet.
	Send func(host NodeID, packet []byte)

	// ClientDelays has the real one-way delay between the clients and each node. Clients with a delay of their own get only the
	// rest of it emulated. On all other links, the real delay adds to the emulated one.
	ClientDelays []time.Duration
}

// ProxyOf returns the SOCKS5 proxy through which a machine must dial, or the zero value if it dials directly.
func ProxyOf(n Network, id NodeID) netip.AddrPort {
	switch n := n.(type) {
	case interface{ Unwrap() Network }:
		return ProxyOf(n.Unwrap(), id)
	case RelayNetwork:
		return n.Proxy(id)
	}
	return netip.AddrPort{}
}

// RelayLacks names a property of a link that a relay cannot reproduce, or returns "". The effect of these properties
// depends on details of the kernel's TCP, which only the switch exercises.
func RelayLacks(q network.Quality) string {
	switch {
	case q.Loss > 0:
		return "packet loss"
	case q.Bandwidth > 0:
		return "bandwidth limits"
	case q.Duplicate > 0 || q.Reorder > 0:
		return "duplicated or reordered packets"
	}
	return ""
}

// A Dialer connects from a client machine to a node. Network faults affect the connection.
type Dialer interface {
	Dial(to NodeID, port int, timeout time.Duration) (net.Conn, error)
}

// DialerOf returns the Dialer of a session's site. Sessions of one site have equal Dialers. A network that wraps another one
// must have the method Unwrap.
func DialerOf(n Network, session uint32) Dialer {
	switch n := n.(type) {
	case interface{ Unwrap() Network }:
		return DialerOf(n.Unwrap(), session)
	case interface{ dialerOf(uint32) Dialer }:
		return n.dialerOf(session)
	}
	return n
}

// Tap shows a function each IPv4 packet that a node sends to another node, even if the link then drops it. The threads of the
// switch call the function concurrently, so it must be quick, and must not keep the packet. A nil function removes the tap.
// Tap returns false if the network has no switch.
func Tap(n Network, see func(packet []byte)) bool {
	switch n := n.(type) {
	case interface{ Unwrap() Network }:
		return Tap(n.Unwrap(), see)
	case interface{ setTap(func([]byte)) }:
		n.setTap(see)
		return true
	}
	return false
}

// A Config describes a LAN or a relay.
type Config struct {
	// Network gives the number of nodes and the quality of each direction of each link. A LAN ignores
	// Network.Channel and RTOMin, because it uses the kernel's TCP. An RTOMax of zero means 1 s.
	Network network.Config

	// Seed is the seed for the random decisions of each link, such as packet loss. The links use the random
	// streams of trial 0. The sequence of decisions is reproducible, but real timing determines which packet
	// gets which decision.
	Seed uint64

	// Queue is how many bytes may wait on a link with limited bandwidth. Further packets are dropped. Zero
	// means 256 KiB.
	Queue int
}

// Validate returns an error for the first invalid setting.
func (c Config) Validate() error {
	if n := c.Network.Nodes; n < 1 || n > Most {
		return fmt.Errorf("lan: %d nodes; there may be 1 to %d", n, Most)
	}
	for _, o := range c.Network.Override {
		for _, id := range []NodeID{o.From, o.To} {
			if id < 1 || int(id) > c.Network.Nodes {
				return fmt.Errorf("lan: a link of node %d; there are 1 to %d", id, c.Network.Nodes)
			}
		}
	}
	if c.Queue < 0 {
		return fmt.Errorf("lan: a queue of %d bytes", c.Queue)
	}
	return nil
}

// A Fact describes a feature of this machine that live runs depend on.
type Fact struct {
	Name    string `json:"name"`
	State   string `json:"state"`   // result of the check
	Meaning string `json:"meaning"` // what depends on the feature
	Remedy  string `json:"remedy"`  // how to fix a problem; empty if there is none
}

// An unavailableError names a missing feature of this machine and its remedy.
type unavailableError struct{ what, remedy string }

func (e *unavailableError) Error() string { return e.what + "; " + e.remedy }

// Parts lets a caller print the remedy separately.
func (e *unavailableError) Parts() (what, remedy string) { return e.what, e.remedy }
