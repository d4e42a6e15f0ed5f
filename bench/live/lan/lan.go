// Package lan provides the machines and the network of a live cell. A Network is a set of
// machines, one for each node and one for each site of clients, with network faults between them.
//
// There are two kinds. A LAN (New) gives each machine its own network namespace, with its
// own TCP/IP stack, addresses and settings, and one TUN device. A switch in this process
// carries IP packets between the devices, and adds delay, loss, cuts and silence
// (switch_linux.go). So the programs run unmodified, with real retransmissions and real
// silence. Loopback uses the loopback interface: the processes are connected directly,
// without network faults.
//
// A cut affects packets that are sent during it. Packets under way arrive, as in the
// simulator. link.go decides everything else about a packet, including the order of
// arrival. A delay begins when the switch has read the packet. Lateness reports how much
// too late the switch releases packets; the kernel adds a few tens of microseconds.
//
// A LAN needs root, or user namespaces and access to /dev/net/tun (Possible, Reexec,
// Facts).
package lan

import (
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"time"

	"raftzab/bench/fault"
	"raftzab/bench/network"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// Clients stands for the machine of all clients that have no site of their own.
const Clients = protocols.None

// Most is how many nodes a network has room for.
const Most = 200

// A Network is where the processes of one cell live and talk. Its methods may
// be called by several goroutines.
type Network interface {
	// Address returns where a machine is. Ports are alike everywhere.
	Address(id NodeID) netip.Addr

	// Start is cmd.Start on that machine, with its network. The process gets a
	// group of its own, so that an interrupt from the terminal is for us alone,
	// and dies with us whatever becomes of us, kill -9 included. It also dies
	// with Close, and with the PowerOn that replaces its machine.
	Start(id NodeID, cmd *exec.Cmd) error

	// Dial connects from the clients' machine, over the faulty network.
	Dial(to NodeID, port int, timeout time.Duration) (net.Conn, error)

	// Inside connects from inside a machine to itself: out of band, no fault
	// touches it.
	Inside(id NodeID, port int, timeout time.Duration) (net.Conn, error)

	// PowerOff makes a machine silent at once: nothing leaves or enters it any
	// more. Its processes are the caller's to kill, after this, so that the
	// network sees nothing of their end.
	PowerOff(id NodeID) error

	// PowerOn puts a new machine in the place of one that is off. It has the same
	// address, and nothing of the old one's kernel: no socket, no retransmission.
	PowerOn(id NodeID) error

	// Inject gives effect to a fault of the links: Partition, Isolate, Cut, Heal
	// or Link. It is done when Inject returns.
	Inject(f fault.Fault) error

	// Supports reports whether a kind of fault is possible here: those of Inject
	// and PowerOff on a LAN, none of them on Loopback. What concerns processes
	// only is not the network's.
	Supports(k fault.Kind) bool

	// Observed returns what run.json says of this network, a sentence each:
	// which settings the kernel took or refused, how late packets were, how many
	// were lost.
	Observed() []string

	// Lateness returns how late packets were released since the last Reset.
	Lateness() Lateness

	// Reset begins to measure lateness anew.
	Reset()

	// Close takes the network down with everything that runs on it. Nothing of
	// it remains: no process, namespace or device.
	Close() error
}

// A Dialer connects from a machine of clients, over the faulty network.
type Dialer interface {
	Dial(to NodeID, port int, timeout time.Duration) (net.Conn, error)
}

// DialerOf returns the Dialer of a session's site. Sessions of one site have equal Dialers.
func DialerOf(n Network, session uint32) Dialer {
	if sites, ok := n.(interface{ dialerOf(uint32) Dialer }); ok {
		return sites.dialerOf(session)
	}
	return n
}

// A Config describes a LAN.
type Config struct {
	// Network says how many nodes there are, and what each direction of each link
	// does to packets. Its Channel and retransmission time-outs are of simulated
	// networks: here the kernels' are at work.
	Network network.Config

	// Seed decides, with trial 0, what chance does to each packet of a link in
	// turn; which packet that is, the machine decides.
	Seed uint64

	// Queue is how many bytes may wait for a direction with a bandwidth; what
	// comes on top is lost. Zero stands for 256 KiB.
	Queue int
}

// Validate reports what cannot be.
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

// A Fact is something about this machine on which live runs depend.
type Fact struct {
	Name    string `json:"name"`
	State   string `json:"state"`   // as found
	Meaning string `json:"meaning"` // what depends on it
	Remedy  string `json:"remedy"`  // what to do about it; empty where nothing need be done
}
