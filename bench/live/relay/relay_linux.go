package relay

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"sort"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"raftzab/bench/live/clock"
	"raftzab/internal/model/tcp"
	"raftzab/internal/network"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// Links decides the fate of packets. Times are those of clock.Monotonic, and calls are never concurrent.
type Links interface {
	// Carry returns when a packet arrives, or false if the link drops it.
	Carry(from, to NodeID, now Time, size int) (Time, bool)
	// Piggyback is like Carry, for an acknowledgement that needs no packet of its own and so holds up no later packet.
	Piggyback(from, to NodeID, now Time) (Time, bool)
	// RoundTrip returns the current mean round-trip time.
	RoundTrip(a, b NodeID) Time
}

// A Config describes the machines of a relay, which are numbered from 0.
type Config struct {
	Address  netip.Addr // the relay listens here, and connects from here
	Machines int
	Targets  map[netip.AddrPort]NodeID // the only destinations that the relay connects to, with their machines
	Links    Links
	RTOMax   Time           // caps TCP's back-off
	Late     func(ns int64) // receives the lateness of each delivery
}

// A Relay serves all connections of a cluster from one thread. Goroutines would add the Go scheduler's latency to each
// packet, and Go's timers have a resolution of a millisecond.
type Relay struct {
	cfg          Config
	proxies      []netip.AddrPort // by machine
	listeners    map[int]NodeID   // by descriptor
	epoll, alarm int
	stopped      chan struct{}

	mu        sync.Mutex
	now       Time // the model has handled all events up to this time
	armed     Time // when the alarm fires
	tcp       *tcp.Net[segment]
	timers    []timer           // in time order
	endpoints map[int]*endpoint // by descriptor
	pending   []*endpoint       // these may be able to read or write
	off       []bool            // by machine
	scratch   []byte
	closing   bool
	err       error
}

// A timer is an event outside the TCP model: the arrival of a SYN, SYN-ACK or RST, or the timeout of a SYN.
type timer struct {
	at    Time
	owner *endpoint
	fire  func()
}

// New opens the SOCKS ports. The caller must call Run, on a thread of its own.
func New(cfg Config) (_ *Relay, err error) {
	r := &Relay{
		cfg: cfg, epoll: noSocket, alarm: noSocket, stopped: make(chan struct{}),
		listeners: map[int]NodeID{}, endpoints: map[int]*endpoint{},
		off: make([]bool, cfg.Machines), scratch: make([]byte, 64<<10),
		tcp: tcp.New[segment](network.Config{RTOMin: Time(200 * time.Millisecond), RTOMax: cfg.RTOMax}),
	}
	r.tcp.Deliver, r.tcp.Drop = segment.arrive, segment.drop
	if err := r.open(); err != nil {
		r.closeDescriptors()
		return nil, fmt.Errorf("the relay cannot start: %w", err)
	}
	return r, nil
}

func (r *Relay) open() (err error) {
	for target := range r.cfg.Targets {
		if r.isListening(target) { // on a wildcard address, so it would receive the cluster's traffic
			return fmt.Errorf("another program listens on port %d; stop it, or bind it to a single address", target.Port())
		}
	}
	r.epoll, err = unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return err
	}
	r.alarm, err = unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return err
	}
	r.watch(r.alarm)
	for id := range NodeID(r.cfg.Machines) {
		fd, at, err := listen(r.cfg.Address)
		if err != nil {
			return err
		}
		r.listeners[fd] = id
		r.proxies = append(r.proxies, at)
		r.watch(fd)
	}
	return r.err
}

// Proxy returns the SOCKS5 address through which a machine must dial.
func (r *Relay) Proxy(id NodeID) netip.AddrPort { return r.proxies[id] }

// Run carries the traffic until Close is called.
func (r *Relay) Run() {
	defer close(r.stopped)
	events := make([]unix.EpollEvent, 128)
	for {
		n, _ := unix.EpollWait(r.epoll, events, -1) // fails only if a signal interrupts it
		if !r.handle(events[:max(n, 0)]) {
			return
		}
	}
}

// handle serves the sockets that are ready and the events that are due. It returns false once the relay is closing.
func (r *Relay) handle(events []unix.EpollEvent) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, event := range events {
		fd := int(event.Fd)
		if machine, ok := r.listeners[fd]; ok {
			r.accept(fd, machine)
		} else if e := r.endpoints[fd]; e != nil {
			e.onEvent(event.Events)
		}
	}
	r.servePending() // before the model advances, so that a delay can start when its data was written
	r.advance(Time(clock.Monotonic()))
	r.servePending()
	if next, _ := r.nextEvent(); next != r.armed || next <= r.now {
		r.setAlarm(next)
	}
	return !r.closing
}

func (r *Relay) servePending() {
	for i := 0; i < len(r.pending); i++ { // serving one endpoint can append others
		e := r.pending[i]
		e.isPending = false
		e.write()
		e.read()
	}
	clear(r.pending)
	r.pending = r.pending[:0]
}

// nextEvent returns the time of the next event, or 0 if there is none. The model wins a tie, so that an RST does not
// overtake the data before it.
func (r *Relay) nextEvent() (at Time, inModel bool) {
	at, inModel = r.tcp.Next()
	if len(r.timers) > 0 && (!inModel || r.timers[0].at < at) {
		return r.timers[0].at, false
	}
	return at, inModel
}

// advance handles all events up to a time.
func (r *Relay) advance(to Time) {
	for at, inModel := r.nextEvent(); at != 0 && at <= to; at, inModel = r.nextEvent() {
		r.now = max(r.now, at)
		if inModel {
			r.tcp.Step()
			continue
		}
		fire := r.timers[0].fire
		r.timers = slices.Delete(r.timers, 0, 1)
		fire()
	}
	r.now = max(r.now, to)
}

func (r *Relay) schedule(t timer) {
	i := sort.Search(len(r.timers), func(i int) bool { return r.timers[i].at > t.at })
	r.timers = slices.Insert(r.timers, i, t)
}

// carry returns when a packet arrives. A machine without power sends nothing, not even acknowledgements.
func (r *Relay) carry(from, to NodeID, size int) (Time, bool) {
	if r.off[from] {
		return 0, false
	}
	return r.cfg.Links.Carry(from, to, r.now, size)
}

// PowerOff silences a machine. Its sockets stay open, so that its processes notice nothing before they are killed.
func (r *Relay) PowerOff(id NodeID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.off[id] = true
	for _, e := range r.endpoints {
		if e.machine == id {
			r.tcp.Close(&e.stream)
		}
	}
}

// PowerOn brings a machine back without its connections. As after a real reboot, a peer learns this from the RST that
// answers its next packet.
func (r *Relay) PowerOn(id NodeID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.off[id] = false
	for _, e := range r.endpoints {
		if e.machine == id {
			e.abort()
		}
	}
	r.setAlarm(1) // an abort can add an event
}

// IsOff reports whether a machine is powered off.
func (r *Relay) IsOff(id NodeID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.off[id]
}

// Break resets the established connections between pairs of machines, at both ends at once.
func (r *Relay) Break(pairs map[[2]NodeID]bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.endpoints {
		if e.established && (pairs[[2]NodeID{e.machine, e.peer.machine}] || pairs[[2]NodeID{e.peer.machine, e.machine}]) {
			e.abort()
			e.peer.abort()
		}
	}
}

// Err returns the first failure of the relay itself, such as running out of descriptors. To the servers this looks like a
// network fault that the scenario does not have, so it invalidates the trial.
func (r *Relay) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		return fmt.Errorf("the relay failed: %w", r.err)
	}
	return nil
}

// failed records an error for Err, and reports whether there was one.
func (r *Relay) failed(err error) bool {
	r.err = cmp.Or(r.err, err)
	return err != nil
}

// Close ends Run, and closes all ports and connections. It must be called only once.
func (r *Relay) Close() {
	r.mu.Lock()
	r.closing = true
	r.setAlarm(1)
	r.mu.Unlock()
	<-r.stopped
	r.closeDescriptors()
}

func (r *Relay) closeDescriptors() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.endpoints {
		e.abort()
	}
	for fd := range r.listeners {
		unix.Close(fd)
	}
	unix.Close(r.alarm)
	unix.Close(r.epoll)
}
