package protocoltest

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"raftzab/bench"
	"raftzab/bench/node"
	"raftzab/internal/kv"
	"raftzab/internal/random"
	"raftzab/protocols"
)

type (
	instant = protocols.Time
	nodeID  = protocols.NodeID
)

const millisecond instant = 1e6

// A Protocol describes the protocol under test, including the terms that its paper uses.
type Protocol[M protocols.Message] struct {
	// New creates the replica with the given ID from its disk contents. It returns an error for an unknown
	// option or an invalid value.
	New func(e Ensemble, id protocols.NodeID, r protocols.Recovered, rng *rand.Rand) (protocols.Replica[M], error)

	Candidate string // name of a node that seeks a leader: "candidate" or "looking"
	Round     string // name of an election round: "term" or "round"
	Epoch     string // name of a period of leadership: "term" or "epoch"

	// Past returns the disk content of a node that has run before. The first argument is the node's epoch.
	// The second argument gives the epoch of each log entry. The caller fills in the commands.
	//
	// If Past is nil, the disk has Raft's layout. The first register holds the epoch, and indexes continue
	// across epochs.
	Past func(epoch uint64, epochs []uint64) protocols.Recovered

	// System is "raft" or "zab" for the protocols that the swarm configures itself. Conform then tests all their options and
	// features, and ignores New and the remaining fields.
	System string

	// The remaining fields declare the features that Conform may test.
	Reads     []protocols.ReadMode // supported modes besides ReadLocal; ReadIndex and ReadLease must be linearizable
	Observers bool
	Datagram  bool // the protocol tolerates loss, duplication and reordering

	// Variants lists the sets of options to test, written as for the ensemble command. If it is empty, only
	// the defaults are tested.
	Variants []string
}

// An Ensemble lists the members of a cluster and the options of the protocol.
type Ensemble struct {
	Voters, Observers []protocols.NodeID // voters have the lowest numbers
	Spares            []protocols.NodeID // no members at first
	Options           []Option           // in the order in which they were given
}

// An Option is a protocol-specific setting.
type Option struct{ Key, Value string } // a bare word has the Value "true"

// A world is a minimal driver that is small enough to verify by reading. Every message, write and timer stays
// pending until a command or the passing of time triggers it.
type world[M protocols.Message] struct {
	protocol      Protocol[M]
	ensemble      Ensemble
	seed          uint64
	snapshotEvery int  // entries between two automatic snapshots; 0 disables them
	datagrams     bool // channels carry datagrams instead of streams
	now           instant
	delay, fsync  instant
	hosts         []*host[M]  // indexed by NodeID from 1: voters, then observers
	links         [][]link[M] // indexed by sender and receiver
	activity      int         // number of events, writes and replies so far
	out           protocols.Output[M]
	notify        callbacks[M]
}

// A callbacks value holds the functions that a world calls to report what happens. None of the functions may
// be nil.
type callbacks[M protocols.Message] struct {
	event     func(nodeID, protocols.Event)
	reply     func(bench.Reply)
	arrived   func(from, to nodeID, m M)
	lost      func(from, to nodeID, m M)
	broke     func(at, peer nodeID)
	persisted func(at nodeID, seq uint64)
	saved     func(at nodeID, s protocols.Snapshot)
}

// A host is one node, its disk and its clock.
type host[M protocols.Message] struct {
	id          nodeID
	up          bool
	paused      bool // the node is running but suspended
	incarnation uint64
	node        *node.Node[M]
	checker     *checker[M]
	store       kv.Store        // copy of the node's state machine; the compact command uses it
	requests    []bench.Request // requests that arrived while the node was paused

	disk    protocols.Recovered
	pending []protocols.Write // writes that are not yet durable
	syncing int               // number of pending writes that the current fsync covers
	synced  instant           // time when the current fsync completes
	snapshotStore

	// The node's clock was set to clockBase at the world time clockSetAt. The field rate is the speed of the
	// clock.
	clockBase, clockSetAt instant
	rate                  float64
	wake                  instant // next deadline on the node's clock; 0 if there is none
}

// newWorld creates an ensemble of nodes that are not yet running. It returns an error if the protocol rejects
// an option.
func newWorld[M protocols.Message](p Protocol[M], s setting, notify callbacks[M]) (*world[M], error) {
	members := s.voters + s.observers
	n := members + s.spares
	w := &world[M]{protocol: p, seed: s.seed, snapshotEvery: s.snapshotEvery, datagrams: s.datagrams,
		delay: s.delay, fsync: s.fsync, notify: notify}
	w.out.Listen = protocols.AllEvents
	w.hosts, w.links = make([]*host[M], n+1), make([][]link[M], n+1)
	for id := range w.hosts {
		w.hosts[id], w.links[id] = &host[M]{id: nodeID(id), rate: 1}, make([]link[M], n+1)
	}
	ids := w.members()
	w.ensemble = Ensemble{Voters: ids[:s.voters:s.voters], Observers: ids[s.voters:members:members], Spares: ids[members:], Options: s.options}
	for _, id := range ids {
		if _, err := p.New(w.ensemble, id, protocols.Recovered{}, random.Stream(s.seed, 0, random.Replica, uint64(id)<<32)); err != nil {
			return nil, err
		}
	}
	return w, nil
}

func (w *world[M]) members() (ids []nodeID) {
	for _, h := range w.hosts[1:] {
		ids = append(ids, h.id)
	}
	return ids
}

func (w *world[M]) isObserver(id nodeID) bool { return int(id) > len(w.ensemble.Voters) }

// Clocks.

func (w *world[M]) clock(h *host[M]) instant {
	if h.rate == 1 {
		return h.clockBase + w.now - h.clockSetAt
	}
	return h.clockBase + instant(float64(w.now-h.clockSetAt)*h.rate)
}

// setClock sets the time and the rate of a node's clock.
func (w *world[M]) setClock(h *host[M], own instant, rate float64) {
	h.clockBase, h.clockSetAt, h.rate = own, w.now, rate
}

// wakeTime returns the world time at which the node's next timer expires.
func (h *host[M]) wakeTime() instant {
	d := h.wake - h.clockBase
	if h.rate != 1 {
		d = instant(float64(d)/h.rate) + 1
	}
	return h.clockSetAt + d
}

// Starting and stopping nodes.

// start boots a node from its disk. A peer may not know yet that its stream to the node broke. The peer is
// notified before it receives a message from the restarted node.
func (w *world[M]) start(id nodeID) {
	h := w.hosts[id]
	h.up, h.wake = true, 0
	h.incarnation++
	image := h.recoverSnapshot(&h.disk.Snapshot)
	h.checker = newChecker(id, h.disk, func(disk protocols.Recovered) protocols.Replica[M] {
		return w.protocol.maker(w.ensemble)(id, disk, random.Stream(w.seed, 0, random.Replica, uint64(id)<<32|h.incarnation))
	})
	h.node = node.New(id, h.checker, image, w.snapshotEvery, h.findSnapshot)
	h.node.IgnoreSizes = true
	h.store = kv.Store{}
	if image != nil {
		h.store.Load(image)
	}
	h.node.Delivered = func(restore protocols.EntryID, committed []protocols.Entry) {
		if restore != (protocols.EntryID{}) {
			h.store.Load(h.findSnapshot(restore))
		}
		for _, e := range committed {
			e.Command.Size = 0 // as in the node
			h.store.Apply(e)
		}
	}
	for p := range w.links[id] {
		if w.links[p][id].notifyOnBoot {
			w.links[p][id].notifyOnBoot = false
			w.sendBreak(id, nodeID(p))
		}
	}
	h.node.Wake(w.clock(h), &w.out)
	w.processOutput(h)
}

// crash stops a node. The argument keep is the number of pending writes that still become durable. A real
// disk may also complete a write before it reports the completion. If silent is set, the peers are not
// notified until the node restarts.
func (w *world[M]) crash(id nodeID, keep int, silent bool) {
	h := w.hosts[id]
	h.checker.checkUnchanged()
	for _, wr := range h.pending[:min(keep, len(h.pending))] {
		h.applyWrite(wr)
	}
	h.up, h.paused, h.requests, h.pending, h.syncing, h.node = false, false, nil, nil, 0, nil
	h.dropVolatile()
	if w.datagrams { // datagrams stay in flight, and the peers are not notified
		return
	}
	for _, p := range w.members() {
		if p == id {
			continue
		}
		w.links[p][id].queue, w.links[p][id].breaks = nil, 0
		if silent {
			w.links[p][id].notifyOnBoot = w.hosts[p].up
		} else if w.hosts[p].up {
			w.sendBreak(id, p)
		}
	}
}

// resume resumes a paused node. The node then handles its waiting requests, messages and timers at once.
func (w *world[M]) resume(id nodeID) {
	h := w.hosts[id]
	h.paused = false
	rs := h.requests
	h.requests = nil
	if len(rs) > 0 {
		w.submit(id, rs...)
	}
}

// Calls to a node.

func (w *world[M]) wake(id nodeID) {
	h := w.hosts[id]
	h.node.Wake(w.clock(h), &w.out)
	w.processOutput(h)
}

func (w *world[M]) submit(id nodeID, rs ...bench.Request) {
	h := w.hosts[id]
	if h.paused {
		h.requests = append(h.requests, rs...)
		return
	}
	h.node.Submit(w.clock(h), rs, &w.out)
	w.processOutput(h)
}

// transfer asks a node to transfer its leadership.
func (w *world[M]) transfer(id, to nodeID) error {
	h := w.hosts[id]
	if _, ok := h.checker.first.(protocols.Transferrer[M]); !ok {
		return fmt.Errorf("this protocol does not hand leadership over")
	}
	h.node.Transfer(w.clock(h), to, &w.out)
	w.processOutput(h)
	return nil
}

// processOutput executes the output of the latest calls to h. Messages that h sends to itself are delivered
// before anything else happens.
func (w *world[M]) processOutput(h *host[M]) {
	var local []M
	for {
		for _, m := range w.out.Messages {
			if m.To == h.id {
				local = append(local, m.Msg)
			} else {
				w.send(h, m.To, m.Msg)
			}
		}
		h.pending = append(h.pending, w.out.Writes...)
		h.wake = w.out.Wake
		w.activity += len(w.out.Writes) + len(h.node.Replies)
		for _, e := range w.out.Events {
			if !slices.Contains(ofPreVotes, e.Kind) {
				w.activity++
			}
			w.notify.event(h.id, e)
		}
		for _, r := range h.node.Replies {
			w.notify.reply(r)
		}
		h.node.Replies = h.node.Replies[:0]
		w.out.Reset()
		if len(local) == 0 {
			break
		}
		m := local[0]
		local = local[1:]
		h.node.Receive(w.clock(h), h.id, &m, &w.out)
	}
	if h.syncing == 0 && len(h.pending) > 0 { // all pending writes share one fsync
		h.syncing, h.synced = len(h.pending), w.now+w.fsync
	}
	if h.node.Save != nil && h.saving == nil {
		h.saving, h.node.Save, h.savedAt = h.node.Save, nil, w.now+w.fsync
	}
}

// Time.

// step executes the next action, unless that action is due after the argument until. It reports whether it
// has executed an action. At equal times, arrivals come first, then disk completions, then timers.
func (w *world[M]) step(until instant) bool {
	const never instant = 1<<63 - 1
	best, act := never, func() {}
	for from := range w.links {
		for to := range w.links[from] {
			if l := &w.links[from][to]; len(l.queue) > 0 && !l.cut && l.queue[0].due < best && !w.hosts[to].paused {
				best, act = l.queue[0].due, func() { w.deliverNext(nodeID(from), nodeID(to)) }
			}
		}
	}
	for _, h := range w.hosts[1:] {
		if h.paused {
			continue
		}
		if h.syncing > 0 && h.synced < best {
			best, act = h.synced, func() { w.persist(h.id, h.syncing) }
		}
		if h.saving != nil && h.savedAt < best {
			best, act = h.savedAt, func() { w.save(h) }
		}
	}
	for _, h := range w.hosts[1:] {
		if h.up && !h.paused && h.wake != 0 && h.wakeTime() < best {
			best, act = h.wakeTime(), func() { w.wake(h.id) }
		}
	}
	if best > until {
		w.now = max(w.now, until)
		return false
	}
	w.now = max(w.now, best)
	act()
	return true
}

func (w *world[M]) advance(d instant) {
	for until := w.now + d; w.step(until); {
	}
}

// settle advances the time until nothing has happened for the duration quietPeriod. It gives up and returns
// false after the duration limit.
func (w *world[M]) settle(quietPeriod, limit instant) bool {
	last, since := w.activity, w.now
	for end := w.now + limit; w.now < end; {
		w.step(min(since+quietPeriod, end))
		if w.activity != last {
			last, since = w.activity, w.now
		} else if w.now >= since+quietPeriod {
			return true
		}
	}
	return false
}

// fireTimer moves the clock of a node to its next deadline, and wakes the node.
func (w *world[M]) fireTimer(id nodeID) error {
	h := w.hosts[id]
	if h.wake == 0 {
		return fmt.Errorf("node %d waits for nothing", id)
	}
	w.setClock(h, max(h.wake, w.clock(h)), h.rate)
	w.wake(id)
	return nil
}

// findLeader returns the active leader of the highest epoch. If no leader is active, it returns the inactive
// leader of the highest epoch, or None.
func (w *world[M]) findLeader() nodeID {
	var best nodeID
	var of protocols.Status
	for _, h := range w.hosts[1:] {
		if !h.up {
			continue
		}
		s := h.node.Status()
		if s.Role != protocols.Leader {
			continue
		}
		if best == protocols.None || s.Active && !of.Active || s.Active == of.Active && s.Epoch > of.Epoch {
			best, of = h.id, s
		}
	}
	return best
}

// ofPreVotes are the events that count as no activity, because a server that cannot win repeats its pre-vote for ever.
var ofPreVotes = []protocols.EventKind{protocols.PreVoteBegan, protocols.LeaderKept, protocols.LogPreferred}
