// Package sim simulates a cluster of replicas. One seed determines every delay, packet loss, fsync and crash,
// so the same seed always gives the same events.
//
// A Cluster implements bench.System. Simulated time passes only between events. Each event is for one node: a
// message, a broken stream, a finished fsync, a timer, or a request. The node's reaction creates further
// events.
//
// A write begins with Cluster.Post. The method advance takes its event, and calls node.Submit. Then carryOut executes the
// replica's output: send asks the network when each message arrives, and sync starts an fsync.
//
// Nodes communicate over streams or datagrams, depending on the network's configuration. A stream connects
// two running nodes. The stream breaks when one of the nodes stops, and the nodes that still run are
// informed. A datagram is lost if its receiver restarts while the datagram is in flight. Lost datagrams are
// not reported to any node.
//
// Each node uses the clock of its machine. The machine's clock equals the clock of the run until a clock
// fault makes it jump or drift. The node's timers follow the machine's clock. Everything else uses the clock
// of the run: messages, fsyncs, faults, clients, and all times that a Handler or a Witness gets.
//
// # Clients
//
// A client's first attempt to connect to a machine without power fails after 250 ms, as in live runs. For distant
// clients, this timeout is the longest round trip plus 50 ms. A random delay counts as at most twice its mean.
//
// All clients share one link to each server, unless writers or readers have their own delay or region.
package sim

import (
	"math/rand/v2"
	"slices"

	"raftzab/bench"
	"raftzab/bench/internal/clientconn"
	"raftzab/bench/internal/cpu"
	"raftzab/bench/node"
	"raftzab/internal/catalog"
	"raftzab/internal/episode"
	"raftzab/internal/fault"
	"raftzab/internal/network"
	"raftzab/internal/random"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// A Config describes a simulated cluster. Network.Nodes is the number of nodes.
type Config[M protocols.Message] struct {
	// New creates the replica of a node at each start of its process. The replica may use rng until the
	// process stops.
	New func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[M]

	Registers []protocols.Registers // initial disk content, indexed by NodeID; nil means empty

	Network network.Config

	// TCP replaces the simple streams of package network with a model of Linux's TCP.
	TCP bool
	// Route is optional, and needs TCP. It returns which of three connections to its peer carries a message,
	// and whether that connection first needs a handshake. By default all messages use connection 0.
	Route func(*M) (connection int, opens bool)
	// Socket is optional, and needs Route. It returns the number of the socket that carries a message, and whether the message
	// closes that socket and so discards its backlog.
	Socket func(*M) (number uint64, closes bool)
	// Redial is optional, and needs TCP. After this silence, a node replaces its connection to a peer.
	Redial Time

	Absent []NodeID // nodes whose process does not run until a Restart fault
	Fsync  random.Distribution
	Timer  random.Distribution // delay with which timers fire
	// Message is the processor time that a node needs to receive or send one message. A request together with
	// its reply needs the same time. Zero means that a node needs no time.
	Message Time
	// Costs replace Message by costs that know batches, if they have any. Entries is optional, and counts the entries of a message.
	Costs   cpu.Costs
	Entries func(*M) int

	Images int                  // number of entries between two snapshots; 0 means no snapshots
	Reads  []protocols.ReadMode // supported read modes; nil means ReadLocal and ReadLeader

	Service node.Service // how the nodes treat requests

	// NoRestarts promises that no process starts twice. The disks then keep no entries.
	NoRestarts bool

	// ValueSizes makes snapshots and replies to reads as large as the values that they contain.
	ValueSizes bool

	// ClientConnections makes requests fail if their connection is closed or refused, as in a live run.
	// Otherwise a request to a stopped node gets no reply.
	ClientConnections bool

	// ShuffleAfterPause makes a node read its connections in a random order after a pause. Otherwise the node
	// handles all events in the order in which they became due.
	ShuffleAfterPause bool

	// ShuffleTies makes messages and timers of the same instant occur in a random order, although each link keeps its own.
	// Otherwise they occur in the order in which they were planned, so with constant delays the same server wins each race.
	ShuffleTies bool

	// Summary returns the results of a message's Kind, Size and Chunk methods. Summary is optional. It is
	// faster than the three methods, because each method call copies the message.
	Summary func(*M) (kind uint8, size int, chunk protocols.Chunk)

	// Check is optional. Run calls it at short intervals, with the number of events so far. An error from Check
	// ends Run, and the cluster can then only be reset.
	Check func(now Time, events uint64) error

	// SentForWrite, if it is not nil, receives each message that Cluster.Caused counts for writes.
	SentForWrite func(kind uint8, size int)

	Witness  bench.Witness           // optional observer of internal steps
	Trace    func(e *trace.Event)    // optional receiver of trace events
	KindName func(kind uint8) string // returns the name of a message kind for the trace
	Terms    bool                    // the trace calls an epoch a term, as Raft does
}

// A Cluster is a set of simulated nodes and their network.
type Cluster[M protocols.Message] struct {
	cfg   Config[M]
	now   Time
	hosts []*host[M] // indexed by NodeID
	net   *network.Network
	tcp   *tcpNetwork[M] // nil unless Config.TCP is set
	queue queue[M]
	pool  pool[M]
	seed  uint64
	trial int

	held       []heldPacket[M] // packets that wait for the end of a cut, in order
	limited    bool            // some link has had limited bandwidth in this trial
	sendQueues []sendQueue[M]  // indexed by sender and receiver; nil until a bandwidth is limited
	streams    uint32          // last stream number that was assigned
	sessions   []uint32        // number of the current connection for each session and node

	clients *clientconn.Table // nil unless Config.ClientConnections is set

	out      protocols.Output[M]
	local    []M // messages that a node has sent to itself
	observed []observation
	cause    cause // cause of the current step
	caused   [protocols.OpReconfigure + 1]uint64

	booted           bool // Run has booted the nodes
	bootAt           Time
	ties             uint64 // the random key for Config.ShuffleTies
	handler          bench.Handler
	listen           protocols.EventSet
	tracing          bool // for Config.Trace or ReportWaits
	reportWait       func(*episode.Wait)
	step             *episode.Wait // what the present step has waited for; only while tracing
	tracedMessages   uint32        // number of messages reported to Config.Trace
	datagrams        bool
	usesCPU, batches bool // whether events wait for the processor, and whether it handles them in batches
	saturated        bool
	peersUseTCP      bool // whether the field tcp, and not net, carries the messages between nodes
	events           uint64
	checksum         uint64
}

// An observation is an event of a node that the handler has not yet seen. The event is passed on only after
// the call into the node has returned. So Handler.Observe may call any method of the cluster.
type observation struct {
	node  NodeID
	event protocols.Event
}

// New returns a cluster whose nodes boot when Run begins.
func New[M protocols.Message](cfg Config[M], seed uint64, trial int) *Cluster[M] {
	if cfg.Summary == nil {
		cfg.Summary = func(m *M) (uint8, int, protocols.Chunk) { return (*m).Kind(), (*m).Size(), (*m).Chunk() }
	}
	if cfg.Check == nil {
		cfg.Check = func(Time, uint64) error { return nil }
	}
	n := cfg.Network.Nodes
	c := &Cluster[M]{cfg: cfg, tracing: cfg.Trace != nil, datagrams: cfg.Network.Channel == network.Datagram, net: network.New(cfg.Network, seed, trial), hosts: make([]*host[M], n+1)}
	c.batches = cfg.Costs.Batches()
	c.usesCPU = c.batches || cfg.Message > 0
	if cfg.TCP {
		c.enableTCP()
	}
	for id := 1; id <= n; id++ {
		c.hosts[id] = newHost[M](NodeID(id), n)
	}
	if cfg.ClientConnections {
		c.clients = clientconn.New(&c.cfg.Network, c.failRequest)
	}
	c.Reset(seed, trial)
	return c
}

// Reset starts a new trial with the same configuration. It reuses the buffers.
func (c *Cluster[M]) Reset(seed uint64, trial int) {
	c.seed, c.trial = seed, trial
	c.now, c.streams, c.events, c.checksum, c.booted = 0, 0, 0, 0, false
	c.bootAt = 0
	if c.cfg.ShuffleTies {
		c.ties, _ = random.Key(seed, trial, random.Chance, 0)
	}
	c.cause, c.caused, c.tracedMessages = cause{}, [protocols.OpReconfigure + 1]uint64{}, 0
	c.queue.reset()
	c.pool.reset()
	c.held, c.observed, c.local = c.held[:0], c.observed[:0], c.local[:0]
	clear(c.sessions)
	if c.clients != nil {
		c.clients.Reset()
	}
	if c.tcp != nil {
		c.tcp.reset(seed, trial)
	}
	if !c.peersUseTCP {
		c.net.Reset(seed, trial)
	}
	for i := range c.sendQueues {
		c.sendQueues[i].Reset()
	}
	c.limited, c.saturated = false, false
	if !c.peersUseTCP && c.cfg.Network.Limited() {
		c.enableSendQueues()
	}
	c.out.Reset()
	for _, h := range c.hosts[1:] {
		h.reset(c.cfg.Fsync, seed, trial)
		if c.cfg.Registers != nil {
			h.disk.Registers = c.cfg.Registers[h.id]
		}
	}
}

// BootAt makes the nodes boot at a later time than 0. Call it after Reset.
func (c *Cluster[M]) BootAt(at Time) { c.bootAt = at }

// Run drives the cluster until the given time.
func (c *Cluster[M]) Run(h bench.Handler, until Time) error {
	c.handler = h
	c.listen = h.Listen()
	c.out.Listen = c.listen
	if c.tracing {
		c.out.Listen = protocols.AllEvents
	}
	if !c.booted {
		c.now = min(c.bootAt, until)
		if until < c.bootAt {
			return nil
		}
		c.booted = true
		if c.tracing {
			c.endWait(c.beginOutside(episode.Injected, protocols.None), c.now)
		}
		for _, host := range c.hosts[1:] { // start all processes before any node sends
			host.refuses = slices.Contains(c.cfg.Absent, host.id)
			if !host.refuses {
				c.startProcess(host)
			}
		}
		for _, host := range c.hosts[1:] {
			if host.up {
				c.bootNode(host)
			}
		}
	}
	for wakes := 1; ; wakes++ {
		if wakes%checkInterval == 0 { // a handler can wake many times without causing an event
			if err := c.cfg.Check(c.now, c.events); err != nil {
				return err
			}
		}
		wake := h.Wake(c.now)
		if wake == 0 || wake > until {
			if err := c.advance(until); err != nil {
				return err
			}
			c.now = until
			return nil
		}
		if err := c.advance(wake - 1); err != nil { // the handler runs before the events with the same time
			return err
		}
		c.now = max(c.now, wake)
	}
}

// plan queues a message or a timer.
func (c *Cluster[M]) plan(e *event[M], at Time) {
	if !c.cfg.ShuffleTies || e.kind != deliver && e.kind != timerFired {
		c.queue.push(e, at)
		return
	}
	c.queue.pushByLot(e, at, c.lotOf(e, at))
}

// lotOf gives all events of one link and one instant the same lot, so they stay in order.
func (c *Cluster[M]) lotOf(e *event[M], at Time) uint16 {
	var lot rand.PCG
	lot.Seed(c.ties^uint64(at), c.ties+uint64(e.node)<<16+uint64(e.peer))
	return uint16(lot.Uint64())
}

// checkInterval is the number of events between two calls of Config.Check.
const checkInterval = 256

// releaseInterval is the number of events between two calls of releaseMemory.
const releaseInterval = 1024 * checkInterval

// releaseMemory clears the unused events and buffers. They may refer to old logs and snapshots, which the
// garbage collector could otherwise not free.
func (c *Cluster[M]) releaseMemory() {
	for e := c.pool.free; e != nil; e = e.next {
		e.packet = packet[M]{}
	}
	clear(c.out.Messages[len(c.out.Messages):cap(c.out.Messages)])
	for _, h := range c.hosts[1:] {
		clear(h.writes[len(h.writes):cap(h.writes)])
	}
}

// advance executes all events that are due by the given time. It returns the error of Config.Check.
func (c *Cluster[M]) advance(by Time) error {
	for {
		if len(c.observed) > 0 {
			c.flushObservations()
		}
		until := by
		if c.tcp != nil {
			if at, ok := c.tcp.Next(); ok {
				until = min(by, at-1)
			}
		}
		e := c.queue.pop(until)
		if e == nil {
			if until == by { // no packet is due either
				return nil
			}
			if err := c.stepTCP(until + 1); err != nil {
				return err
			}
			continue
		}
		c.now = max(c.now, e.at) // the time of a deferred event is in the past
		c.events++
		if c.events%checkInterval == 0 {
			if c.events%releaseInterval == 0 {
				c.releaseMemory()
			}
			if err := c.cfg.Check(c.now, c.events); err != nil {
				return err
			}
		}
		c.addToChecksum(uint64(e.at) ^ uint64(e.kind)<<60 ^ uint64(e.node)<<48 ^ uint64(e.peer)<<32)
		switch h := c.hosts[e.node]; {
		case e.kind == replyArrived:
			c.deliverReply(e)
		case e.kind == transmitted:
			c.finishTransmit(e)
		case h.paused && h.incarnation == e.incarnation:
			h.deferred = append(h.deferred, e)
			continue
		case c.usesCPU && h.up:
			c.enqueueCPU(h, e)
			continue
		default:
			c.handleEvent(h, e)
		}
		c.pool.put(e)
	}
}

// NextEvent returns a time before which the cluster does not change, unless it gets a request or a fault.
func (c *Cluster[M]) NextEvent() Time {
	if !c.booted || len(c.observed) > 0 {
		return c.now
	}
	next := c.queue.firstTime()
	if c.tcp != nil {
		if at, ok := c.tcp.Next(); ok {
			next = min(next, at)
		}
	}
	return next
}

// addToChecksum mixes an event or a fault into the checksum.
func (c *Cluster[M]) addToChecksum(x uint64) { c.checksum = (c.checksum ^ x) * 0x9e3779b97f4a7c15 }

// Status returns the status of a node. It returns false if the node is down or paused.
func (c *Cluster[M]) Status(id NodeID) (protocols.Status, bool) {
	h := c.hosts[id]
	if !h.up || h.paused {
		return protocols.Status{}, false
	}
	if !h.hasStatus {
		h.status, h.hasStatus = h.node.Status(), true
	}
	return h.status, true
}

// Alarm returns the time at which a node's timer expires, or zero if the node has no timer.
func (c *Cluster[M]) Alarm(id NodeID) Time {
	h := c.hosts[id]
	if !h.up || h.wakeAt == 0 {
		return 0
	}
	return max(c.now, c.now+h.wakeAt-h.clock.localTime(c.now))
}

// Supports reports whether the simulator can inject a kind of fault. The simulator supports all kinds. A
// leadership transfer has no effect if the replica does not implement Transferrer.
func (c *Cluster[M]) Supports(k fault.Kind) bool { return slices.Contains(catalog.SimulatedFaults, k) }

// SupportsRead reports whether Config.Reads allows a read mode.
func (c *Cluster[M]) SupportsRead(m protocols.ReadMode) bool {
	if c.cfg.Reads == nil {
		return m == protocols.ReadLocal || m == protocols.ReadLeader
	}
	return slices.Contains(c.cfg.Reads, m)
}

// Close does nothing, because a cluster holds only memory.
func (c *Cluster[M]) Close() error { return nil }

// Now returns the current simulated time.
func (c *Cluster[M]) Now() Time { return c.now }

// Events returns the number of events so far, and a checksum of all events and faults.
func (c *Cluster[M]) Events() (count, checksum uint64) { return c.events, c.checksum }
