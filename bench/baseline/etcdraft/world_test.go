package etcdraft

import (
	"math/rand/v2"
	"slices"
	"testing"

	"raftzab/protocols"
)

const ms = Time(1_000_000)

// A world drives a few replicas step by step, with constant delays. A test can inspect every intermediate
// state.
type world struct {
	t        *testing.T
	now      Time
	delay    Time
	fsync    Time
	jitter   *rand.Rand // nil means no jitter
	hosts    []*host    // by NodeID
	inFlight []packet   // in order of sending
	cut      func(from, to NodeID) bool
	events   []recordedEvent
	refused  []protocols.Refusal
}

type host struct {
	id          NodeID
	up          bool
	incarnation uint64
	rep         *Replica
	disk        protocols.Recovered
	writes      []protocols.Write
	syncAt      Time // end of the fsync in progress
	syncing     uint64
	wake        Time
	committed   []protocols.Entry
	abandoned   int
}

type packet struct {
	at       Time
	from, to NodeID
	msg      Message
}

type recordedEvent struct {
	at   Time
	node NodeID
	protocols.Event
}

func newWorld(t *testing.T, n int, delay, fsync Time) *world {
	w := &world{t: t, delay: delay, fsync: fsync, hosts: make([]*host, n+1)}
	for id := NodeID(1); int(id) <= n; id++ {
		w.hosts[id] = &host{id: id}
		w.start(id)
	}
	return w
}

func (w *world) config(id NodeID) Config {
	c := Config{ID: id, ElectionTimeout: Timeout{150 * ms, 300 * ms}, Heartbeat: 50 * ms}
	for v := range w.hosts[1:] {
		c.Voters = append(c.Voters, NodeID(v+1))
	}
	return c
}

func (w *world) start(id NodeID) {
	h := w.hosts[id]
	h.up, h.incarnation, h.committed = true, h.incarnation+1, nil
	h.rep = New(w.config(id), h.disk, rand.New(rand.NewPCG(uint64(id), h.incarnation)))
	w.call(id, func(out *Output) { h.rep.Wake(w.now, out) })
}

// crash stops a server. The argument kept is the number of pending writes that still become durable.
func (w *world) crash(id NodeID, kept int) {
	h := w.hosts[id]
	for _, wr := range h.writes[:min(kept, len(h.writes))] {
		h.disk.Apply(wr)
	}
	h.up, h.writes, h.syncAt = false, nil, 0
	w.inFlight = slices.DeleteFunc(w.inFlight, func(p packet) bool { return p.to == id || p.from == id })
}

func (w *world) call(id NodeID, f func(*Output)) {
	h := w.hosts[id]
	out := &Output{}
	out.Listen = protocols.AllEvents
	f(out)
	for _, e := range out.Messages {
		if e.To == id {
			w.t.Fatalf("%d sends %v to itself", id, e.Msg)
		}
		if w.cut == nil || !w.cut(id, e.To) {
			at := w.now + w.delay
			if w.jitter != nil {
				at += Time(w.jitter.Int64N(int64(w.delay)))
			}
			w.inFlight = append(w.inFlight, packet{at, id, e.To, e.Msg})
		}
	}
	for _, e := range out.Events {
		w.events = append(w.events, recordedEvent{w.now, id, e})
	}
	h.writes = append(h.writes, out.Writes...)
	h.committed = append(h.committed, out.Committed...)
	w.refused = append(w.refused, out.Refused...)
	if out.Abandoned {
		h.abandoned++
	}
	h.wake = out.Wake
	if h.syncAt == 0 && len(h.writes) > 0 {
		h.syncAt, h.syncing = w.now+w.fsync, h.writes[len(h.writes)-1].Seq
	}
}

func (w *world) persist(h *host) {
	h.syncAt = 0
	n := 0
	for n < len(h.writes) && h.writes[n].Seq <= h.syncing {
		h.disk.Apply(h.writes[n])
		n++
	}
	h.writes = h.writes[n:]
	w.call(h.id, func(out *Output) { h.rep.Persisted(w.now, h.syncing, out) })
}

// step runs the next action that is due at or before the time limit. It reports whether there was such an
// action.
func (w *world) step(limit Time) bool {
	at, what := limit+1, func() {}
	sooner := func(t Time, f func()) {
		if t < at {
			at, what = max(t, w.now), f
		}
	}
	for i, p := range w.inFlight {
		sooner(p.at, func() {
			w.inFlight = slices.Delete(w.inFlight, i, i+1)
			if h := w.hosts[p.to]; h.up {
				w.call(p.to, func(out *Output) { h.rep.Receive(w.now, p.from, p.msg, out) })
			}
		})
	}
	for _, h := range w.hosts[1:] {
		if h.up && h.syncAt > 0 {
			sooner(h.syncAt, func() { w.persist(h) })
		}
		if h.up && h.wake != 0 {
			sooner(h.wake, func() { w.call(h.id, func(out *Output) { h.rep.Wake(w.now, out) }) })
		}
	}
	if at > limit {
		w.now = limit
		return false
	}
	w.now = at
	what()
	return true
}

func (w *world) run(d Time) {
	for until := w.now + d; w.step(until); {
	}
}

// runUntil runs the world until the function ok returns true. The test fails if this takes longer than d.
func (w *world) runUntil(d Time, what string, ok func() bool) {
	w.t.Helper()
	for end := w.now + d; !ok(); {
		if !w.step(end) {
			w.t.Fatalf("no %s within %d ms", what, d/ms)
		}
	}
}

// activeLeader returns the active leader with the highest term, or 0 if there is none.
func (w *world) activeLeader() (l NodeID) {
	var epoch uint64
	for _, h := range w.hosts[1:] {
		if s := h.rep.Status(); h.up && s.Role == protocols.Leader && s.Active && s.Epoch > epoch {
			l, epoch = h.id, s.Epoch
		}
	}
	return l
}

func (w *world) propose(id NodeID, seq uint32) {
	c := protocols.Command{ID: protocols.RequestID{Session: 1, Seq: seq}, Op: 1, Key: 7, Size: 100, Value: uint64(seq)}
	w.call(id, func(out *Output) { w.hosts[id].rep.Propose(w.now, []protocols.Command{c}, out) })
}

func (w *world) count(k protocols.EventKind) (n int) {
	for _, e := range w.events {
		if e.Kind == k {
			n++
		}
	}
	return n
}

// inject passes m directly to a replica and returns the replica's output.
func (w *world) inject(to NodeID, m Message) (out Output) {
	out.Listen = protocols.AllEvents
	w.hosts[to].rep.Receive(w.now, NodeID(m.GetFrom()), m, &out)
	return out
}
