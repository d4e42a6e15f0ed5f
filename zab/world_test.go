package zab

import (
	"container/heap"
	"fmt"
	"testing"

	"raftzab/protocols"
)

// A world is a small simulator with constant delays, group commit and streams that can break. A crash keeps a
// chosen prefix of the pending writes. The world checks the replica's invariants after every call. At every
// delivery it checks that all servers deliver the same sequence.

type world struct {
	t            *testing.T
	now          Time
	delay, fsync Time
	servers      []*server // indexed by NodeID
	queue        events
	ord          int
	out          Output
	cut          func(from, to NodeID) bool // reports whether packets on a link are dropped
	trace        func(from, to NodeID, m Message)

	order       []Entry           // the entries that any server has delivered
	established map[uint64]NodeID // leader of each epoch
	probes      []probe           // all events
	done        map[uint32]Time   // commit time of each proposal, by sequence number
	refused     map[uint32]NodeID // refused proposals, with the leader that the refusal names
	open        map[uint32]NodeID // unanswered proposals, with the server that received them
	abandoned   map[uint32]Time   // time at which each abandoned proposal was given up
	sent        [MessageTypes]int // number of packets sent, by type
	reads       []protocols.ReadState
}

type probe struct {
	at   Time
	node NodeID
	Event
}

type server struct {
	id          NodeID
	cfg         Config
	r           *Replica
	up          bool
	silent      bool // powered off; its peers are not notified
	incarnation int
	disk        protocols.Recovered
	writes      []protocols.Write // writes that are not yet durable
	inSync      int               // number of writes in the current fsync
	stream      []int             // number of the current stream with each peer
	delivered   int               // entries delivered since the last start
	wakeAt      Time
}

type event struct {
	at  Time
	ord int
	run func()
}

type events []event

func (q events) Len() int { return len(q) }
func (q events) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].ord < q[j].ord
}
func (q events) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *events) Push(e any)   { *q = append(*q, e.(event)) }
func (q *events) Pop() any {
	last := len(*q) - 1
	e := (*q)[last]
	*q = (*q)[:last]
	return e
}

// testConfig returns settings for n voters with a tick of 50 ms. A silent learner is disconnected after 200
// ms.
func testConfig(n int) Config {
	c := Default()
	c.Tick, c.SyncLimit = 50*millisecond, 4
	for id := 1; id <= n; id++ {
		c.Voters = append(c.Voters, NodeID(id))
	}
	return c
}

func newWorld(t *testing.T, n int) *world {
	w := &world{t: t, delay: 1 * millisecond, fsync: millisecond / 2, established: map[uint64]NodeID{},
		done: map[uint32]Time{}, refused: map[uint32]NodeID{}, open: map[uint32]NodeID{}, abandoned: map[uint32]Time{}}
	w.out.Listen = protocols.AllEvents
	w.servers = make([]*server, n+1)
	for id := 1; id <= n; id++ {
		s := &server{id: NodeID(id), cfg: testConfig(n), stream: make([]int, n+1)}
		s.cfg.ID = s.id
		w.servers[id] = s
	}
	return w
}

// newStartedWorld returns a world in which all servers have just started.
func newStartedWorld(t *testing.T, n int) *world {
	w := newWorld(t, n)
	w.startAll()
	return w
}

func (w *world) startAll() {
	for _, s := range w.servers[1:] {
		w.start(s.id)
	}
}

func (w *world) at(t Time, run func()) {
	w.ord++
	heap.Push(&w.queue, event{t, w.ord, run})
}

func (w *world) run(d Time) {
	until := w.now + d
	for w.step(until) {
	}
}

// runUntil runs the world until the function ok returns true. The test fails if this takes longer than limit.
func (w *world) runUntil(what string, limit Time, ok func() bool) {
	w.t.Helper()
	for until := w.now + limit; !ok(); {
		if !w.step(until) {
			for _, s := range w.servers[1:] {
				w.t.Logf("%d up=%v: %v", s.id, s.up, s.r)
			}
			w.t.Fatalf("%s: not within %d ms", what, limit/millisecond)
		}
	}
}

func (w *world) step(until Time) bool {
	if len(w.queue) == 0 || w.queue[0].at > until {
		w.now = until
		return false
	}
	e := heap.Pop(&w.queue).(event)
	w.now = e.at
	e.run()
	return true
}

// call passes an input to a running server and processes the output.
func (w *world) call(s *server, input func(r *Replica)) {
	input(s.r)
	for {
		if problem := s.r.checkInvariants(); problem != "" {
			w.t.Fatalf("server %d, %s: %v", s.id, problem, s.r)
		}
		var local []Message
		for _, e := range w.out.Messages {
			if e.To == s.id {
				local = append(local, e.Msg)
			} else {
				w.send(s, e.To, e.Msg)
			}
			if w.trace != nil {
				w.trace(s.id, e.To, e.Msg)
			}
		}
		w.handleEffects(s)
		w.out.Reset()
		if len(local) == 0 {
			break
		}
		for _, m := range local {
			s.r.Receive(w.now, s.id, m, &w.out)
		}
	}
	w.sync(s)
}

// handleEffects processes all output except the messages.
func (w *world) handleEffects(s *server) {
	s.writes = append(s.writes, w.out.Writes...)
	w.arm(s, w.out.Wake)
	for _, e := range w.out.Events {
		w.probes = append(w.probes, probe{w.now, s.id, e})
		if e.Kind == protocols.Activated {
			if other, ok := w.established[e.Epoch]; ok {
				w.t.Fatalf("epoch %d established by %d and %d", e.Epoch, other, s.id)
			}
			w.established[e.Epoch] = s.id
		}
	}
	for _, e := range w.out.Committed {
		if s.delivered == len(w.order) {
			w.order = append(w.order, e)
		} else if w.order[s.delivered] != e {
			w.t.Fatalf("server %d delivers %v at place %d, others %v", s.id, e.ID, s.delivered, w.order[s.delivered].ID)
		}
		s.delivered++
		if seq := e.Command.ID.Seq; w.open[seq] == s.id {
			delete(w.open, seq)
			w.done[seq] = w.now
		}
	}
	w.reads = append(w.reads, w.out.Reads...)
	for _, f := range w.out.Refused {
		if w.open[f.ID.Seq] != s.id {
			w.t.Fatalf("server %d refuses %v, which is not its own", s.id, f.ID)
		}
		delete(w.open, f.ID.Seq)
		w.refused[f.ID.Seq] = f.Leader
	}
	if w.out.Abandoned {
		w.abandon(s)
	}
}

func (w *world) abandon(s *server) {
	for seq, at := range w.open {
		if at == s.id {
			delete(w.open, seq)
			w.abandoned[seq] = w.now
		}
	}
}

func (w *world) arm(s *server, at Time) {
	s.wakeAt = at
	if at == 0 {
		return
	}
	incarnation := s.incarnation
	w.at(max(at, w.now), func() {
		if s.incarnation == incarnation && s.wakeAt == at {
			w.call(s, func(r *Replica) { r.Wake(w.now, &w.out) })
		}
	})
}

func (w *world) send(s *server, to NodeID, m Message) {
	if Traffic(m.Kind()) {
		w.sent[m.Type]++
	}
	if w.cut != nil && w.cut(s.id, to) {
		return
	}
	from, stream, target := s.id, s.stream[to], w.servers[to]
	w.at(w.now+w.delay, func() {
		switch {
		case !target.up && target.silent:
		case !target.up || stream < target.stream[from]:
			w.notifyBroken(from, to, target.stream[from])
		default:
			if stream > target.stream[from] {
				w.disconnect(target, from, stream)
			}
			w.call(target, func(r *Replica) { r.Receive(w.now, from, m, &w.out) })
		}
	})
}

// notifyBroken notifies a server, after one delay, that its stream with peer broke.
func (w *world) notifyBroken(id, peer NodeID, stream int) {
	s, incarnation := w.servers[id], w.servers[id].incarnation
	w.at(w.now+w.delay, func() {
		if s.up && s.incarnation == incarnation && s.stream[peer] < stream {
			w.disconnect(s, peer, stream)
		}
	})
}

func (w *world) disconnect(s *server, peer NodeID, stream int) {
	s.stream[peer] = stream
	w.call(s, func(r *Replica) { r.Disconnected(w.now, peer, &w.out) })
}

// breakStream breaks the stream between two running servers.
func (w *world) breakStream(a, b NodeID) {
	stream := max(w.servers[a].stream[b], w.servers[b].stream[a]) + 1
	w.notifyBroken(a, b, stream)
	w.notifyBroken(b, a, stream)
}

func (w *world) sync(s *server) {
	if s.inSync > 0 || len(s.writes) == 0 {
		return
	}
	s.inSync = len(s.writes)
	incarnation := s.incarnation
	w.at(w.now+w.fsync, func() {
		if s.incarnation != incarnation {
			return
		}
		seq := s.writes[s.inSync-1].Seq
		for _, wr := range s.writes[:s.inSync] {
			s.disk.Apply(wr)
		}
		s.writes = append([]protocols.Write(nil), s.writes[s.inSync:]...)
		s.inSync = 0
		w.call(s, func(r *Replica) { r.Persisted(w.now, seq, &w.out) })
	})
}

func (w *world) start(id NodeID) {
	s := w.servers[id]
	s.incarnation++
	s.up, s.delivered = true, 0
	s.r = New(s.cfg, s.disk, nil)
	w.call(s, func(r *Replica) { r.Wake(w.now, &w.out) })
}

// crash stops a server. The argument keep is the number of pending writes that become durable.
func (w *world) crash(id NodeID, keep int) {
	w.stop(id, keep)
	for _, p := range w.servers[1:] {
		if p.id != id {
			w.notifyBroken(p.id, id, w.servers[id].stream[p.id])
		}
	}
}

// powerOff is like crash, but the peers are not notified.
func (w *world) powerOff(id NodeID, keep int) {
	w.stop(id, keep)
	w.servers[id].silent = true
}

func (w *world) stop(id NodeID, keep int) {
	s := w.servers[id]
	for _, wr := range s.writes[:min(keep, len(s.writes))] {
		s.disk.Apply(wr)
	}
	s.up, s.silent, s.writes, s.inSync, s.wakeAt = false, false, nil, 0, 0
	s.incarnation++
	for p := range s.stream {
		s.stream[p]++
	}
	w.abandon(s)
}

// propose submits one write to a server for each sequence number in seqs.
func (w *world) propose(id NodeID, seqs ...uint32) {
	var cs []Command
	for _, seq := range seqs {
		w.open[seq] = id
		cs = append(cs, Command{ID: protocols.RequestID{Session: 1, Seq: seq}, Op: 1, Size: 16})
	}
	w.call(w.servers[id], func(r *Replica) { r.Propose(w.now, cs, &w.out) })
}

// leader returns the active leader of the greatest epoch.
func (w *world) leader() NodeID {
	best := NodeID(0)
	for _, s := range w.servers[1:] {
		if s.up && s.r.role == protocols.Leader && s.r.serving && (best == 0 || s.r.currentEpoch > w.servers[best].r.currentEpoch) {
			best = s.id
		}
	}
	return best
}

// settle runs until all running servers serve under one leader and are up to date.
func (w *world) settle() NodeID {
	w.t.Helper()
	w.runUntil("all serve and are level", 5*second, func() bool {
		l := w.leader()
		if l == 0 {
			return false
		}
		for _, s := range w.servers[1:] {
			if s.up && (!s.r.serving || s.r.leader != l || s.r.committed != w.servers[l].r.history.Last() || s.r.lastDurable != s.r.committed) {
				return false
			}
		}
		return true
	})
	return w.leader()
}

// findEvents returns the events of a kind that occurred at or after the given time.
func (w *world) findEvents(from Time, kind protocols.EventKind) (found []probe) {
	for _, p := range w.probes {
		if p.at >= from && p.Kind == kind {
			found = append(found, p)
		}
	}
	return found
}

func (p probe) String() string {
	return fmt.Sprintf("%d at %d us: %v %v %v peer %d epoch %d %v", p.node, p.at/1000, p.Kind, p.Role, p.Phase, p.Peer, p.Epoch, p.At)
}

// cutOff isolates a server. Packets are dropped without notice.
func (w *world) cutOff(alone NodeID) {
	w.heal()
	w.cut = func(a, b NodeID) bool { return (a == alone) != (b == alone) }
}

// heal ends a partition. The dropped packets broke their streams, so both ends first get Disconnected.
func (w *world) heal() {
	cut := w.cut
	w.cut = nil
	if cut == nil {
		return
	}
	for _, a := range w.servers[1:] {
		for _, b := range w.servers[1:a.id] {
			if !cut(a.id, b.id) {
				continue
			}
			stream := max(a.stream[b.id], b.stream[a.id]) + 1
			if a.up {
				w.disconnect(a, b.id, stream)
			}
			if b.up {
				w.disconnect(b, a.id, stream)
			}
		}
	}
}
