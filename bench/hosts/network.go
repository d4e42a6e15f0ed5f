package hosts

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/bench/live/lan"
	"raftzab/internal/fault"
	"raftzab/internal/machine/launch"
	"raftzab/internal/machine/schedstat"
)

// A Network is a lan.Network whose nodes run on the hosts. It embeds the part with the clients' machines. The processes of nodes
// start through Machine.
type Network struct {
	lan.Part
	set       *Set
	id        uint32
	machines  []*machine // indexed by node ID minus 1
	slowDisks bool
	tap       atomic.Pointer[func(at int64, packet []byte)]

	mu      sync.Mutex
	closed  bool
	due     int64  // when the planned faults take effect, or 0
	pending []call // their operations

	blocked [2]int64      // when the latest Plan was called, and when the latest Await returned
	waited  time.Duration // how long the planned faults have waited for the previous Await
	timing  Timing
}

// A Timing says how exact the times of a trial are. Each field is the highest value of the trial.
type Timing struct {
	ClockError time.Duration // the bound on the error of a time that was converted between clocks
	FaultLate  time.Duration // from the scheduled time of a fault until it took effect
	Missed     time.Duration // the part of that after the time that Plan returned
	Waited     time.Duration // the part of it behind an earlier fault, by which a short fault has lasted too long
}

// NewNetwork creates the network of one cluster. With slowDisks it supports faults of the kind Disk, as with lan.WithDisks.
func (s *Set) NewNetwork(cfg lan.Config, slowDisks bool) (*Network, error) {
	n := &Network{set: s, id: uint32(s.lastID.Add(1)), slowDisks: slowDisks}
	var delays []time.Duration
	for _, h := range s.all[:cfg.Network.Nodes] {
		offset, _ := h.offset()
		n.machines, delays = append(n.machines, &machine{host: h, network: n, initial: offset}), append(delays, h.delays[controller])
	}
	var err error
	n.Part, err = s.tunnel.newPart(n.id, cfg, delays)
	if err != nil {
		return nil, err
	}
	for _, m := range n.machines {
		m.waiting.Store(uint64(n.id), n)
	}
	if _, err := n.ask(openCluster{cfg, delays, slowDisks}); err != nil {
		n.Close()
		return nil, err
	}
	return n, nil
}

// Machine implements the interface that launch.On looks for.
func (n *Network) Machine(id lan.NodeID) launch.Machine { return n.machines[id-1] }

// Unwrap lets lan.DialerOf find the clients' sites.
func (n *Network) Unwrap() lan.Network { return n.Part }

// ask runs an operation on all hosts of the cluster. It returns their replies, and the first error.
func (n *Network) ask(op operation) (replies []*reply, err error) {
	var calls []call
	for _, m := range n.machines {
		calls = append(calls, m.send(request{Cluster: n.id, Op: op}))
	}
	return waitForAll(calls)
}

func waitForAll(calls []call) (replies []*reply, first error) {
	for _, c := range calls {
		r, err := c.wait()
		replies, first = append(replies, r), cmp.Or(first, err)
	}
	return replies, first
}

// Plan makes the faults until Await take effect on all hosts at one time, and returns that time on the clock of now.
// Otherwise a fault would land a one-way delay after its recorded time, and a partition would reach the hosts one by one.
func (n *Network) Plan(scheduled lan.Time, now func() lan.Time) (at lan.Time) {
	const margin = time.Millisecond
	var lead time.Duration
	for _, m := range n.machines {
		there, _ := m.sshTimes()
		lead = max(lead, there+margin)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	present := clock.Monotonic()
	at = now()
	n.waited = time.Duration(max(0, n.blocked[1]-max(n.blocked[0], present-int64(at-scheduled))))
	n.due, n.blocked[0] = present+int64(lead), present
	return at + lan.Time(lead)
}

// apply runs an operation on some machines. It waits for them, unless the operation is planned.
func (n *Network) apply(op operation, machines ...*machine) error {
	var calls []call
	n.mu.Lock()
	for _, m := range machines {
		r := request{Cluster: n.id, Op: op}
		if n.due != 0 {
			r.Due = n.due + m.currentOffset()
		}
		if !n.closed {
			calls = append(calls, m.send(r))
		}
	}
	if n.due != 0 {
		n.pending, calls = append(n.pending, calls...), nil
	}
	n.mu.Unlock()
	_, err := waitForAll(calls)
	return err
}

// Await returns when the planned faults are in effect on all hosts.
func (n *Network) Await() error {
	sleepUntil(n.due) // commands for the servers' pipes come from other goroutines
	n.mu.Lock()
	due, calls := n.due, n.pending
	n.due, n.pending = 0, nil
	n.mu.Unlock()
	replies, err := waitForAll(calls)
	for i, c := range calls {
		isFirst := slices.IndexFunc(calls, func(o call) bool { return o.host == c.host }) == i // the others wait for it
		if isFirst && err == nil {
			missed := time.Duration(replies[i].At - n.machines[c.host.number-1].currentOffset() - due)
			n.timing.Missed = max(n.timing.Missed, missed)
			n.timing.FaultLate = max(n.timing.FaultLate, n.waited+time.Duration(due-n.blocked[0])+missed)
		}
	}
	n.timing.Waited, n.blocked[1] = max(n.timing.Waited, n.waited), clock.Monotonic()
	return err
}

func (n *Network) Inject(f fault.Fault) error { return n.apply(inject{f}, n.machines...) }
func (n *Network) PowerOff(id lan.NodeID) error {
	return n.apply(setPower{false}, n.machines[id-1])
}
func (n *Network) PowerOn(id lan.NodeID) error { return n.apply(setPower{true}, n.machines[id-1]) }

func (n *Network) Supports(k fault.Kind) bool {
	return n.Part.Supports(k) || k == fault.Disk && n.slowDisks
}

// HasDelayed implements lan.DiskNetwork.
func (n *Network) HasDelayed(id lan.NodeID) bool { return n.machines[id-1].hasDelayed.Swap(false) }

// Tap is like lan.Tap. The function also gets the time of clock.Monotonic at which the packet was sent.
func (n *Network) Tap(see func(at int64, packet []byte)) {
	n.tap.Store(&see)
	n.askOrFail(setTap{see != nil})
}

func (n *Network) receive(h *host, r *reply) {
	switch m, see := n.machines[h.number-1], n.tap.Load(); {
	case r.Kind == delayed:
		m.hasDelayed.Store(true)
	case r.Kind == tapped && see != nil && *see != nil:
		(*see)(r.At-m.currentOffset(), r.Data)
	}
}

// Watch begins to measure what disturbs a trial. The returned function ends the measurement.
func (n *Network) Watch() (stop func(clusters int) (Load, Timing)) {
	n.timing = Timing{}
	for _, m := range n.machines {
		m.bound.Store(0)
	}
	n.askOrFail(beginTrial{})
	own := watchLoad(n.set.ctx, n.set.tunnel, n.Part, new(schedstat.Group))
	return func(clusters int) (Load, Timing) {
		load := own(clusters)
		for i, r := range n.askOrFail(endTrial{clusters}) {
			load = load.worst(r.Load)
			n.machines[i].currentOffset() // so that there is a bound even if no time was converted
			n.timing.ClockError = max(n.timing.ClockError, time.Duration(n.machines[i].bound.Load()))
		}
		return load, n.timing
	}
}

// askOrFail is for operations that only a broken agent fails.
func (n *Network) askOrFail(op operation) []*reply {
	replies, err := n.ask(op)
	if err != nil {
		n.set.fail(err)
	}
	return replies
}

// Observed returns the notes of all parts. A note that only some hosts have names them.
func (n *Network) Observed() []string {
	notes := n.Part.Observed()
	for i, r := range n.askOrFail(takeNotes{}) {
		for _, note := range r.Notes[:min(len(r.Notes), 20)] {
			if !slices.Contains(notes, note) {
				notes = append(notes, fmt.Sprintf("%s (on %s)", note, n.machines[i].Name()))
			}
		}
	}
	return notes
}

func (n *Network) Close() error {
	n.mu.Lock()
	wasClosed := n.closed
	n.closed = true
	n.mu.Unlock()
	if wasClosed {
		return nil
	}
	_, err := n.ask(closeCluster{})
	for _, m := range n.machines {
		m.waiting.Delete(uint64(n.id))
	}
	n.set.tunnel.parts.Delete(n.id)
	return errors.Join(err, n.Part.Close())
}
