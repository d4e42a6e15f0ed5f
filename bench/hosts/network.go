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
	"raftzab/internal/machine/disturbance"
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
//
// A fault passes four times, and FaultLate is the sum of the three spans between them:
//
//	scheduled  the scenario wants it
//	           Waited: the controller still awaits an earlier fault, which so lasts too long
//	planned    Plan is called, and the request leaves
//	           the lead: the time that ssh needs to reach the slowest host, and a margin
//	due        Plan returns this time, which the meters take for the time of the fault
//	           Missed: the request has arrived late, or the agent has woken late
//	done       the last host begins to apply it, by that host's clock
//
// Of the first span, only the time within the previous Await counts, because a late timer delays faults on one machine too.
type Timing struct {
	ClockError time.Duration // the bound on the error of the time between two events on any machines
	FaultLate  time.Duration
	Missed     time.Duration
	Waited     time.Duration
}

// A Report says what else has happened during a trial.
type Report struct {
	Load    Load
	Loss    float64       // the column real_loss
	Silence time.Duration // the column silence_ms
	Problem string        // the column host_problem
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
func (n *Network) Watch() (stop func(clusters int) (Report, Timing)) {
	n.timing = Timing{}
	begin, t := clock.Monotonic(), n.set.tunnel
	n.askOrFail(beginTrial{len(n.machines)})
	stopOwn := watchEnd(n.set.ctx, t, len(n.machines), n.Part, new(schedstat.Group))
	return func(clusters int) (Report, Timing) {
		own := stopOwn(clusters)
		load, ends, names := own.Load, []disturbance.End{own.End}, []string{n.set.nameOf(controller)}
		for i, r := range n.askOrFail(endTrial{clusters}) {
			m := n.machines[i]
			r.Trial.End.Stall = m.stallSince(begin)
			load, ends, names = load.worst(r.Trial.Load), append(ends, r.Trial.End), append(names, m.Name())

			// A fault on one host and an event on another are both converted, and their errors can have opposite signs.
			n.timing.ClockError = max(n.timing.ClockError, 2*(t.peers[m.number].boundSince(begin)+own.End.Slew+r.Trial.End.Slew))
		}
		worst := slices.MaxFunc(ends, func(a, b disturbance.End) int { return cmp.Compare(a.Loss, b.Loss) })
		return Report{load, worst.Loss, disturbance.LongestSilence(ends), disturbance.HostProblem(ends, names)}, n.timing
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
	notes := append(n.Part.Observed(), n.set.tunnel.notes()...)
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
