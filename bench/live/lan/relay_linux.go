package lan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"raftzab/bench/live/relay"
	"raftzab/bench/live/socks"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/network"
)

// A relayNetwork has the machines of a loopback network and the links of a LAN.
type relayNetwork struct {
	*loopback
	relay   *relay.Relay
	network network.Config
	links   *linkTable
	late    latenessCounter

	mu     sync.Mutex // serializes power changes, faults and Close
	closed bool
}

// NewRelay creates a network that needs no privileges. It carries TCP connections to the given ports of the nodes. Its
// links can have delays, but nothing else; see RelayLacks.
func NewRelay(cfg Config, ports ...uint16) (RelayNetwork, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	n := &relayNetwork{network: cfg.Network, links: newLinks(cfg)}
	for _, l := range n.links.all {
		if err := checkRelayable(l.base); err != nil {
			return nil, err
		}
	}
	var err error
	n.loopback, err = newLoopback(cfg.Network.Nodes)
	if err != nil {
		return nil, err
	}
	targets := map[netip.AddrPort]NodeID{}
	for id := NodeID(1); int(id) <= n.nodes; id++ {
		for _, port := range ports {
			targets[netip.AddrPortFrom(n.Address(id), port)] = id
		}
	}
	n.relay, err = relay.New(relay.Config{
		Address: n.Address(Clients), Machines: n.links.machines, Targets: targets, Links: relayLinks{n.links}, Late: n.late.add,
		RTOMax: Time(rtoMax(&cfg.Network)),
	})
	if err != nil {
		return nil, errors.Join(err, n.loopback.Close())
	}
	addProcs(1)
	go runLocked(func() {
		requestShortSlices()
		n.relay.Run()
	})
	return n, nil
}

// requestShortSlices lets the calling thread preempt busy servers when it wakes, from Linux 6.12 on. Unlike SCHED_FIFO this
// needs no privileges, so the relay behaves the same for all users.
func requestShortSlices() {
	if attr, err := unix.SchedGetAttr(0, 0); err == nil {
		attr.Runtime = uint64(100 * time.Microsecond)
		unix.SchedSetAttr(0, attr, 0)
	}
}

func checkRelayable(q network.Quality) error {
	if what := RelayLacks(q); what != "" {
		return fmt.Errorf("lan: the relay cannot reproduce %s: %w", what, errors.ErrUnsupported)
	}
	return nil
}

// relayLinks implements relay.Links.
type relayLinks struct{ *linkTable }

func (ls relayLinks) Carry(from, to NodeID, now Time, size int) (Time, bool) {
	l := ls.link(from, to)
	at, copies := l.schedulePacket(int64(now), size)
	l.inflight.Store(0) // the relay bounds its memory per connection
	return max(now, Time(at[0])), copies > 0
}

func (ls relayLinks) Piggyback(from, to NodeID, now Time) (Time, bool) {
	l := ls.link(from, to)
	r := l.rule.Load()
	behind := min(Time(l.last), now+maxOrderWait)
	return max(behind, now+r.Delay.Draw(l.rng)), !r.cut
}

func (ls relayLinks) RoundTrip(a, b NodeID) Time {
	return ls.link(a, b).quality().Delay.Mean() + ls.link(b, a).quality().Delay.Mean()
}

func (n *relayNetwork) Start(id NodeID, cmd *exec.Cmd) error {
	if n.check(id) == nil && n.relay.IsOff(id) {
		return fmt.Errorf("lan: the machine of node %d is off", id)
	}
	return n.loopback.Start(id, cmd)
}

func (n *relayNetwork) Dial(to NodeID, port int, timeout time.Duration) (net.Conn, error) {
	return n.dial(Clients, to, port, timeout)
}

func (n *relayNetwork) dialerOf(session uint32) Dialer { return siteDialer(n, &n.network, session) }

func (n *relayNetwork) dial(from, to NodeID, port int, timeout time.Duration) (net.Conn, error) {
	at := netip.AddrPortFrom(n.Address(to), uint16(port))
	conn, err := socks.Dial(context.Background(), net.Dialer{Timeout: timeout, KeepAlive: -1}, n.Proxy(from), at)
	if err != nil { // a failure of the relay looks like a refusal or a timeout
		return nil, cmp.Or(n.relay.Err(), err)
	}
	return conn, nil
}

// Inside connects from the relay's address, which CheckBypass accepts.
func (n *relayNetwork) Inside(id NodeID, port int, timeout time.Duration) (net.Conn, error) {
	d := net.Dialer{Timeout: timeout, LocalAddr: &net.TCPAddr{IP: n.Address(Clients).AsSlice()}}
	return d.Dial("tcp4", netip.AddrPortFrom(n.Address(id), uint16(port)).String())
}

func (n *relayNetwork) PowerOff(id NodeID) error {
	if err := n.check(id); err != nil {
		return err
	}
	n.relay.PowerOff(id)
	return nil
}

func (n *relayNetwork) PowerOn(id NodeID) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch err := n.check(id); {
	case err != nil:
		return err
	case n.closed:
		return errEnded
	case !n.relay.IsOff(id):
		return fmt.Errorf("lan: the machine of node %d is on", id)
	}
	err := n.threads[id].Swap(newThread()).close()
	n.relay.PowerOn(id)
	return err
}

func (n *relayNetwork) Inject(f fault.Fault) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch k := f.Kind; {
	case k == fault.Reset:
		if err := f.CheckNodes(n.nodes); err != nil {
			return fmt.Errorf("lan: %w", err)
		}
		pairs := map[[2]NodeID]bool{}
		f.EachLink(func(a, b NodeID) { pairs[[2]NodeID{a, b}] = true })
		n.relay.Break(pairs)
		return nil
	case k.Has(fault.Degrades):
		if err := checkRelayable(changed(network.Quality{}, f)); err != nil {
			return err
		}
	}
	return n.links.inject(f)
}

func (n *relayNetwork) Supports(k fault.Kind) bool { return slices.Contains(catalog.NetworkFaults, k) }

func (n *relayNetwork) Proxy(id NodeID) netip.AddrPort { return n.relay.Proxy(id) }
func (n *relayNetwork) CheckBypass() error             { return n.relay.CheckBypass() }
func (n *relayNetwork) Err() error                     { return n.relay.Err() }
func (n *relayNetwork) Lateness() Lateness             { return n.late.lateness() }
func (n *relayNetwork) Reset()                         { n.late.reset() }

func (n *relayNetwork) Observed() []string {
	return []string{fmt.Sprintf("network: relay; %v", n.Lateness())}
}

func (n *relayNetwork) Close() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return nil
	}
	n.closed = true
	n.relay.Close()
	addProcs(-1)
	return n.loopback.Close()
}
