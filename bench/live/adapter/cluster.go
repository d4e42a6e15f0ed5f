package adapter

import (
	"slices"
	"time"

	"raftzab/bench"
	"raftzab/bench/live"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A Config describes a Cluster. The nodes of the ensemble must call Serve.
type Config struct {
	Ensemble live.Config
	Declared *declared.Program

	// NeedsLeader says why the scenario needs to know the leader. It is empty if Maelstrom nodes can be
	// measured without a leader.
	NeedsLeader string

	StartTimeout time.Duration // time limit for the first acknowledged writes
}

// A Cluster is a bench.System of declared programs. Its epochs count the leaders that it has seen, and its only
// event is Activated. The event comes some time after the election, so it must not be used to measure one.
type Cluster struct {
	*live.Ensemble
	cfg  Config
	open map[attempt]ticket // requests whose replies the handler expects

	leader protocols.NodeID // None if the leader is unknown
	epoch  uint64
	epochs []uint64 // for each server, the epoch of its last leadership
	claim  uint64   // time of the newest report of a leader

	// Startup is the time from Start until the first server answered. Ready sets it.
	Startup, began protocols.Time

	served bool // writes were acknowledged once
	ready  bool // nothing has happened since Ready found all servers ready

	readySeq uint32 // number of the last write of Ready

	values  *valueTable // nil unless the program is a Maelstrom node
	traffic *traffic    // nil unless the leader must be inferred
	found   string      // how the leader was inferred
}

// An attempt identifies a request at one server.
type attempt struct {
	id   protocols.RequestID
	node protocols.NodeID
}

// Start starts the servers. Call Ready to wait for them.
func Start(cfg Config) (c *Cluster, err error) {
	c = &Cluster{cfg: cfg, open: map[attempt]ticket{}, epochs: make([]uint64, cfg.Ensemble.Nodes+1)}
	cfg.Ensemble.Port, cfg.Ensemble.Supervisors = declared.SessionPort, true
	if cfg.Declared.Client == declared.Maelstrom {
		c.values = &valueTable{keys: map[uint32]*tableKey{}}
		cfg.Ensemble.Sent = func(_ protocols.Time, receiver, sender protocols.NodeID, kind uint8, _ int) { // the receiver reports a message
			if c.traffic != nil {
				c.traffic.onMessage(sender, receiver, kind)
			}
		}
	}
	c.began = cfg.Ensemble.Clock.Now()
	c.Ensemble, err = live.Start(cfg.Ensemble)
	return c, err
}

// Submit implements bench.System.
func (c *Cluster) Submit(to protocols.NodeID, r bench.Request) {
	t := ticket{op: r.Op}
	if c.values != nil {
		t = c.values.submit(&r)
	}
	c.open[attempt{r.ID, to}] = t
	c.Ensemble.Submit(to, r)
}

// Inject implements bench.System.
func (c *Cluster) Inject(f fault.Fault) error {
	if f.Kind.Has(fault.Stops) && slices.Contains(f.Nodes, c.leader) {
		c.leader = protocols.None
	}
	return c.Ensemble.Inject(f)
}

// Status implements bench.System.
func (c *Cluster) Status(id protocols.NodeID) (protocols.Status, bool) {
	s, ok := c.Ensemble.Status(id)
	switch {
	case !ok || !s.Active:
		return protocols.Status{}, ok
	case c.values != nil && id == c.leader, c.values == nil && s.Role == protocols.Leader: // a product's old leader can still claim to lead
		return protocols.Status{Role: protocols.Leader, Active: true, Leader: id, Epoch: c.epochs[id]}, true
	}
	return protocols.Status{Role: protocols.Follower, Active: true, Leader: c.leader, Epoch: c.epoch}, true
}

// Run implements bench.System.
func (c *Cluster) Run(h bench.Handler, until protocols.Time) error {
	c.ready = false
	r := relay{c, h, h.Listen()}
	r.readClaims(c.Now())
	return c.Ensemble.Run(r, until)
}

// Observed returns notes on this cluster for run.json, one sentence per element.
func (c *Cluster) Observed() []string {
	notes := c.cfg.Ensemble.Network.Observed()
	if c.found != "" {
		notes = append(notes, c.found)
	}
	return notes
}

// A relay passes the replies of the ensemble to a handler, and tells the handler of each new leader.
type relay struct {
	*Cluster
	handler bench.Handler
	listen  protocols.EventSet
}

func (r relay) Wake(now protocols.Time) protocols.Time { return r.handler.Wake(now) }
func (r relay) Listen() protocols.EventSet             { return protocols.Events(protocols.RoleChanged) }

func (r relay) Observe(now protocols.Time, _ protocols.NodeID, _ protocols.Event) { r.readClaims(now) }

// readClaims takes the server that has most recently reported to lead as the leader.
func (r relay) readClaims(now protocols.Time) {
	newest := protocols.None
	for id := protocols.NodeID(1); int(id) <= r.cfg.Ensemble.Nodes; id++ {
		if s, ok := r.Ensemble.Status(id); ok && s.Role == protocols.Leader && s.Epoch > r.claim {
			newest, r.claim = id, s.Epoch
		}
	}
	if newest != protocols.None {
		r.activate(now, newest)
	}
}

// activate begins a new epoch. The argument leader is None if the new leader is unknown.
func (r relay) activate(now protocols.Time, leader protocols.NodeID) {
	r.epoch++
	r.leader, r.epochs[leader] = leader, r.epoch
	if r.listen&protocols.Events(protocols.Activated) != 0 {
		r.handler.Observe(now, leader, protocols.Event{Kind: protocols.Activated, Epoch: r.epoch})
	}
}

func (r relay) Reply(now protocols.Time, reply bench.Reply) {
	key := attempt{reply.ID, reply.Node}
	t, ok := r.open[key]
	if !ok {
		return
	}
	delete(r.open, key)
	if r.values != nil && reply.Outcome == bench.OK {
		r.values.reply(t, &reply)
	}
	r.handler.Reply(now, reply)
	if r.traffic != nil && t.op == kv.Put {
		if v, confirmed := r.traffic.onWrite(now, &reply); confirmed {
			r.follow(now, v)
		}
	}
}

// follow takes the leader from a verdict on the traffic.
func (r relay) follow(now protocols.Time, v verdict) {
	if v.leader != protocols.None {
		r.traffic.sign = v.sign
		if v.leader != r.leader {
			r.activate(now, v.leader)
		}
		return
	}
	// Writes succeed without the last leader, so it has been replaced, although no node stands out.
	if last := slices.Index(r.epochs, r.epoch); last > 0 && (r.leader == protocols.None || v.heard&(1<<last) == 0) {
		r.activate(now, protocols.None)
	}
}
