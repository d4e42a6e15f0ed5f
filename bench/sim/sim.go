// Package sim simulates a cluster of replicas. One seed determines every delay, packet
// loss, fsync and crash, so the same seed always gives the same events.
//
// A Cluster is a bench.System. Simulated time passes only between events. Each event is
// for one node: a message, a broken stream, a finished fsync, a timer, or a request. The
// node's reaction creates further events.
//
// Nodes communicate over streams or datagrams, depending on the network's configuration. A
// stream belongs to two running nodes. It breaks when one of them stops, and the nodes
// that still run are informed. A datagram reaches its receiver only if the receiver has
// not restarted since it was sent. Lost datagrams are not reported to any node.
//
// Each node uses the clock of its machine. This is the clock of the run, until a clock
// fault makes it jump or drift. The node's timers follow this clock. Everything else uses
// the clock of the run: messages, fsyncs, faults, clients, and all times that a Handler or
// a Witness gets.
package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/bench/kv"
	"raftzab/bench/network"
	"raftzab/bench/random"
	"raftzab/bench/trace"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// A Config describes the world; Network.Nodes is the number of nodes.
type Config[M protocols.Message] struct {
	// New makes a node's replica at each start of a life, for which rng is lent.
	New func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[M]

	Registers []protocols.Registers // what each node's disk has at first, by NodeID; nil: nothing

	Network network.Config
	Absent  []NodeID // their machines run, and their processes do not until a restart
	Fsync   random.Distribution
	Timer   random.Distribution  // how late alarms ring
	Message Time                 // that a node's core takes for each message that it receives or sends, and for a request with its answer; zero: none, and it does everything at once
	Images  int                  // entries between two images of the store; zero: never
	Reads   []protocols.ReadMode // that the replicas know; nil: ReadLocal and ReadLeader, which need no more than one node

	// Summary, unless nil, gives the results of a message's Kind, Size and Chunk. It saves
	// time, because each of those copies the message.
	Summary func(*M) (kind uint8, size int, chunk protocols.Chunk)

	Witness  bench.Witness           // nil: nobody
	Trace    func(e *trace.Event)    // nil: nobody
	KindName func(kind uint8) string // of messages, for Trace
}

// A Cluster is a simulated ensemble.
type Cluster[M protocols.Message] struct {
	cfg   Config[M]
	now   Time
	hosts []*host[M] // by NodeID
	net   *network.Network
	queue queue[M]
	pool  pool[M]
	seed  uint64
	trial int

	held     []heldPacket[M] // sent into a cut, in order
	limited  bool            // a link has had a bandwidth in this trial
	lines    []line[M]       // by from and to; nil: no link ever had one
	streams  uint32          // the last stream number given out
	sessions []uint32        // connections by session and node

	out      protocols.Output[M]
	local    []M // messages of a node to itself
	observed []observation
	cause    cause // of what happens now
	caused   [kv.Get + 1]uint64

	begun     bool // nodes have booted
	handler   bench.Handler
	listen    protocols.EventSet
	tracing   bool
	told      uint32 // messages that Trace has been told of
	datagrams bool
	events    uint64
	checksum  uint64
}

// An observation waits until the node's call is over, so that the handler may
// do in Observe whatever it may do elsewhere.
type observation struct {
	node  NodeID
	event protocols.Event
}

// New returns a cluster whose nodes boot when Run begins.
func New[M protocols.Message](cfg Config[M], seed uint64, trial int) *Cluster[M] {
	if cfg.Summary == nil {
		cfg.Summary = func(m *M) (uint8, int, protocols.Chunk) { return (*m).Kind(), (*m).Size(), (*m).Chunk() }
	}
	n := cfg.Network.Nodes
	c := &Cluster[M]{cfg: cfg, tracing: cfg.Trace != nil, datagrams: cfg.Network.Channel == network.Datagram, net: network.New(cfg.Network, seed, trial), hosts: make([]*host[M], n+1)}
	for id := 1; id <= n; id++ {
		c.hosts[id] = newHost[M](NodeID(id), n)
	}
	c.Reset(seed, trial)
	return c
}

// Reset begins another trial with the same configuration and the same buffers.
func (c *Cluster[M]) Reset(seed uint64, trial int) {
	c.seed, c.trial = seed, trial
	c.now, c.streams, c.events, c.checksum, c.begun = 0, 0, 0, 0, false
	c.cause, c.caused, c.told = cause{}, [kv.Get + 1]uint64{}, 0
	c.queue.reset()
	c.pool.reset()
	c.held, c.observed, c.local = c.held[:0], c.observed[:0], c.local[:0]
	clear(c.sessions)
	c.net.Reset(seed, trial)
	for i := range c.lines {
		c.lines[i].Reset()
	}
	if c.limited = false; c.cfg.Network.Limited() {
		c.limit()
	}
	c.out.Reset()
	for _, h := range c.hosts[1:] {
		if h.reset(c.cfg.Fsync, seed, trial); c.cfg.Registers != nil {
			h.disk.Registers = c.cfg.Registers[h.id]
		}
	}
}

// Run drives the cluster until the given time.
func (c *Cluster[M]) Run(h bench.Handler, until Time) error {
	c.handler = h
	c.listen = h.Listen()
	if c.out.Listen = c.listen; c.tracing {
		c.out.Listen = protocols.AllEvents
	}
	if !c.begun {
		c.begun = true
		for _, host := range c.hosts[1:] { // all before the first one speaks
			if host.refuses = slices.Contains(c.cfg.Absent, host.id); !host.refuses {
				c.rise(host)
			}
		}
		for _, host := range c.hosts[1:] {
			if host.up {
				c.boot(host)
			}
		}
	}
	for {
		wake := h.Wake(c.now)
		if wake == 0 || wake > until {
			c.advance(until)
			c.now = until
			return nil
		}
		c.advance(wake - 1) // the handler comes before the events of its instant
		c.now = max(c.now, wake)
	}
}

// advance takes all events up to an instant to their nodes.
func (c *Cluster[M]) advance(by Time) {
	for {
		if len(c.observed) > 0 {
			c.observe()
		}
		e := c.queue.pop(by)
		if e == nil {
			return
		}
		c.now = max(c.now, e.at) // a deferred event keeps the time at which it was due
		c.events++
		c.fold(uint64(e.at) ^ uint64(e.kind)<<60 ^ uint64(e.node)<<48 ^ uint64(e.peer)<<32)
		switch h := c.hosts[e.node]; {
		case e.kind == answer:
			c.answered(e)
		case e.kind == left:
			c.leave(e)
		case h.paused && h.life == e.life:
			h.deferred = append(h.deferred, e)
			continue
		case c.cfg.Message > 0 && h.up:
			c.await(h, e)
			continue
		default:
			c.handle(h, e)
		}
		c.pool.put(e)
	}
}

// handle hands an event to its node.
func (c *Cluster[M]) handle(h *host[M], e *event[M]) {
	c.cause = cause{}
	switch e.kind {
	case deliver:
		if usual := !c.datagrams && h.up && !e.fin && e.stream == h.streams[e.peer]; !usual && !c.arrive(h, e) {
			return
		}
		if c.tracing {
			c.traceReceived(e)
		}
		if e.image != nil {
			h.putAside(e.msg.Chunk(), e.image)
		}
		c.cause = e.cause
		h.node.Receive(h.clock.read(c.now), e.peer, &e.msg, &c.out)
	case submit:
		r := &e.request[0]
		if !h.up || h.life != e.life || *c.connection(r.ID.Session, e.node) != e.connection {
			return
		}
		if c.tracing {
			c.trace(trace.Event{Kind: trace.Request, Node: e.node, Client: r.ID.Session, ID: requestID(r.ID), Text: describe(r)})
		}
		c.cause = causeOf(r)
		h.node.Submit(h.clock.read(c.now), e.request[:], &c.out)
	case fsynced:
		if h.life != e.life || h.inSync == 0 || e.at != h.synced { // another life's, or it ended earlier
			return
		}
		if h.fails {
			c.failed(h)
			return
		}
		seq := h.durable()
		c.cause = h.syncing
		if c.cfg.Witness != nil {
			c.cfg.Witness.Persisted(c.now, h.id, seq)
		}
		h.node.Persisted(h.clock.read(c.now), seq, &c.out)
	case saved:
		if h.life != e.life || h.saving == nil || e.at != h.saved {
			return
		}
		if h.fails {
			c.failed(h)
			return
		}
		if s, ok := h.keep(); ok {
			if c.tracing {
				c.trace(trace.Event{Kind: trace.Disk, Node: h.id, Text: fmt.Sprintf("the image of %v is durable", s.At)})
			}
			h.node.Compact(h.clock.read(c.now), s, &c.out)
		} else {
			c.out.Wake = h.alarm // the node is not called, so its alarm stays
		}
	case alarm:
		if h.life != e.life || e.at != h.queued { // another life's, or superseded by an earlier one
			return
		}
		h.queued = 0
		if h.alarm == 0 {
			return
		}
		now := h.clock.read(c.now)
		if now < h.alarm { // it was put off meanwhile
			c.arm(h)
			return
		}
		if c.delay(h) {
			return
		}
		h.node.Wake(now, &c.out)
	}
	c.carryOut(h)
}

// observe tells the handler what has happened.
func (c *Cluster[M]) observe() {
	for i := 0; i < len(c.observed); i++ { // the handler's answer may add more
		c.handler.Observe(c.now, c.observed[i].node, c.observed[i].event)
	}
	c.observed = c.observed[:0]
}

// fold takes an event or a fault into the checksum.
func (c *Cluster[M]) fold(x uint64) { c.checksum = (c.checksum ^ x) * 0x9e3779b97f4a7c15 }

// Submit sends a client's request on its way.
func (c *Cluster[M]) Submit(to NodeID, r bench.Request) { c.Post(to, &r) }

// Post is Submit without copies of the argument. It does not keep r.
func (c *Cluster[M]) Post(to NodeID, r *bench.Request) {
	e := c.pool.get(submit, to, protocols.None, c.hosts[to].life)
	c.queue.push(e, c.net.Request(c.now, r.ID.Session, to, network.RequestSize+int(r.Size)))
	e.connection = *c.connection(r.ID.Session, to)
	e.request[0] = *r
}

// Disconnect voids what is on its way between the session and the node, and
// the answers that the node still owes.
func (c *Cluster[M]) Disconnect(session uint32, node NodeID) {
	*c.connection(session, node)++
	if h := c.hosts[node]; h.up {
		h.node.Forget(session)
	}
}

func (c *Cluster[M]) connection(session uint32, node NodeID) *uint32 {
	i := int(session)*len(c.hosts) + int(node)
	for i >= len(c.sessions) {
		c.sessions = append(c.sessions, 0)
	}
	return &c.sessions[i]
}

// answered hands a reply to the client.
func (c *Cluster[M]) answered(e *event[M]) {
	if r := &e.reply; *c.connection(r.ID.Session, r.Node) == e.connection {
		if c.tracing {
			c.trace(trace.Event{Kind: trace.Reply, Node: r.Node, Client: r.ID.Session, ID: requestID(r.ID), Text: describeReply(r)})
		}
		c.handler.Reply(c.now, *r)
	}
}

// Status reports what a node says of itself; one that is down or paused says nothing.
func (c *Cluster[M]) Status(id NodeID) (protocols.Status, bool) {
	if h := c.hosts[id]; h.up && !h.paused {
		return h.node.Status(), true
	}
	return protocols.Status{}, false
}

// Alarm returns when a node wants to be woken next; zero: never.
func (c *Cluster[M]) Alarm(id NodeID) Time {
	h := c.hosts[id]
	if !h.up || h.alarm == 0 {
		return 0
	}
	return max(c.now, c.now+h.alarm-h.clock.read(c.now))
}

// Supports reports every kind of fault: the simulator has them all. What a
// replica has no part in (a transfer, where it is no Transferrer) is left undone.
func (c *Cluster[M]) Supports(k fault.Kind) bool { return k < fault.Kinds }

// SupportsRead reports the modes of reading that the configuration names.
func (c *Cluster[M]) SupportsRead(m protocols.ReadMode) bool {
	if c.cfg.Reads == nil {
		return m == protocols.ReadLocal || m == protocols.ReadLeader
	}
	return slices.Contains(c.cfg.Reads, m)
}

// Close does nothing: a cluster holds nothing but memory.
func (c *Cluster[M]) Close() error { return nil }

// Now returns the present instant.
func (c *Cluster[M]) Now() Time { return c.now }

// Events returns how many events there were, and a checksum over all of them and
// over the faults.
func (c *Cluster[M]) Events() (count, checksum uint64) { return c.events, c.checksum }
