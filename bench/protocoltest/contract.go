package protocoltest

import (
	"fmt"
	"reflect"
	"slices"
	"sort"

	"raftzab/protocols"
)

// A checker sits between a driver and a replica. It checks these rules of the contract in each call:
//
//  1. The same calls produce the same outputs. A second replica receives every call too, and must behave
//     identically.
//  2. Arguments and outputs are valid only temporarily. The checker overwrites the first replica's arguments
//     and outputs after each call, but not those of the second.
//  3. Every call sets Wake. After a wake-up no deadline is overdue. An early wake-up does nothing.
//  4. Write.Seq increases by one. Write.Base is at most Write.Snapshot, and neither decreases. Write.After
//     is a position in the log, and the new entries follow in order. The written log ends at Status.Last.
//  5. Output.Committed continues after the last delivered entry, and matches the log. No later write removes a
//     delivered entry.
//  6. Output.Restore moves only forward, to a snapshot whose write is durable.
//  7. The replica answers only open requests, and answers each once.
//  8. An entry that has appeared in an output is never modified in memory.
//  9. A chunk names a snapshot from Recovered or Compact, or a durably installed snapshot. This snapshot is
//     not older than the Snapshot of the last write.
//
// The drivers know the sizes of snapshots, so they check that all chunks of an installed snapshot have arrived. A checker
// cannot see whether a replica acknowledges data that is not yet durable; Conform compares the disks of all nodes for that.
type checker[M protocols.Message] struct {
	id            nodeID
	first, second protocols.Replica[M]
	out           protocols.Output[M] // output of the first replica, reused for each call
	booted        bool
	wake          instant
	written       protocols.Recovered // disk contents that result from all writes so far
	disk          protocols.Recovered // disk contents that result from the durable writes
	pending       []protocols.Write   // the other writes
	seq, durable  uint64
	snapshots     []namedSnapshot     // snapshots that the replica's writes have referred to
	own           []protocols.EntryID // the node's own snapshots, from Recovered and Compact
	delivered     protocols.EntryID
	proposals     []protocols.RequestID // unanswered proposals
	reads         []protocols.RequestID // unanswered reads
	shared        []sharedEntries
	onOutput      func(*protocols.Output[M]) // gets each output that has passed the checks; can be nil
}

type namedSnapshot struct {
	seq uint64
	at  protocols.EntryID
}

type sharedEntries struct{ alias, copied []protocols.Entry }

// A violation is the panic value for a broken rule of the contract.
type violation string

func (b violation) Error() string { return string(b) }

const unset instant = -1 << 62

// newChecker calls create twice, and must get two replicas with equal random sources.
func newChecker[M protocols.Message](id nodeID, r protocols.Recovered,
	create func(protocols.Recovered) protocols.Replica[M]) *checker[M] {
	disk := func() protocols.Recovered {
		own := r
		own.Entries = slices.Clone(r.Entries)
		return own
	}
	return &checker[M]{id: id, first: create(disk()), second: create(disk()), written: disk(), disk: disk(),
		delivered: r.Snapshot.At, snapshots: []namedSnapshot{{0, r.Snapshot.At}}, own: []protocols.EntryID{r.Snapshot.At}}
}

func (l *checker[M]) fail(format string, args ...any) {
	panic(violation(fmt.Sprintf("node %d: ", l.id) + fmt.Sprintf(format, args...)))
}

// The methods of protocols.Replica.

func (l *checker[M]) Wake(now protocols.Time, out *protocols.Output[M]) {
	early, wake := l.booted && (l.wake == 0 || now < l.wake), l.wake
	l.booted = true
	l.call(out, func(r protocols.Replica[M], out *protocols.Output[M]) { r.Wake(now, out) })
	if o := &l.out; early && (len(o.Messages)+len(o.Writes)+len(o.Committed)+len(o.Reads)+len(o.Refused)+len(o.Events) > 0 || o.Abandoned || o.Wake != wake) {
		l.fail("woken at %d, %d before its deadline, it acts, or waits for %d now", now, wake-now, o.Wake)
	}
	if l.wake != 0 && l.wake <= now {
		l.fail("woken at %d, it wants to be woken at %d", now, l.wake)
	}
	l.clobber()
}

// wakeEarly tests that a wake-up before the deadline does nothing. The swarm has no fault that causes one.
func (l *checker[M]) wakeEarly(now protocols.Time, out *protocols.Output[M]) {
	if l.wake == 0 || now < l.wake {
		l.Wake(now, out)
	}
}

func (l *checker[M]) Receive(now protocols.Time, from protocols.NodeID, m M, out *protocols.Output[M]) {
	for _, es := range entrySlices(&m) {
		l.shared = append(l.shared, sharedEntries{es, slices.Clone(es)})
	}
	lent, overwrite := cloneMessage(m)
	l.callBoth(out, func(o *protocols.Output[M]) { l.first.Receive(now, from, lent, o); overwrite() },
		func(o *protocols.Output[M]) { l.second.Receive(now, from, m, o) })
	l.clobber()
	l.wakeEarly(now, out)
}

func (l *checker[M]) Disconnected(now protocols.Time, peer protocols.NodeID, out *protocols.Output[M]) {
	l.call(out, func(r protocols.Replica[M], out *protocols.Output[M]) { r.Disconnected(now, peer, out) })
	l.clobber()
}

func (l *checker[M]) Propose(now protocols.Time, commands []protocols.Command, out *protocols.Output[M]) {
	for _, c := range commands {
		l.proposals = append(l.proposals, c.ID)
	}
	lent, kept := slices.Clone(commands), slices.Clone(commands)
	l.callBoth(out, func(o *protocols.Output[M]) { l.first.Propose(now, lent, o); clear(lent) },
		func(o *protocols.Output[M]) { l.second.Propose(now, kept, o) })
	l.clobber()
}

func (l *checker[M]) Read(now protocols.Time, id protocols.RequestID, mode protocols.ReadMode, out *protocols.Output[M]) {
	l.reads = append(l.reads, id)
	l.call(out, func(r protocols.Replica[M], out *protocols.Output[M]) { r.Read(now, id, mode, out) })
	l.clobber()
}

func (l *checker[M]) Persisted(now protocols.Time, seq uint64, out *protocols.Output[M]) {
	l.durable = seq
	for ; len(l.pending) > 0 && l.pending[0].Seq <= seq; l.pending = l.pending[1:] {
		l.disk.Apply(l.pending[0])
	}
	l.call(out, func(r protocols.Replica[M], out *protocols.Output[M]) { r.Persisted(now, seq, out) })
	l.clobber()
	l.wakeEarly(now, out)
}

func (l *checker[M]) Compact(now protocols.Time, s protocols.Snapshot, out *protocols.Output[M]) {
	l.own = append(l.own, s.At)
	l.call(out, func(r protocols.Replica[M], out *protocols.Output[M]) { r.Compact(now, s, out) })
	l.clobber()
}

// Transfer does nothing unless the replicas implement protocols.Transferrer.
func (l *checker[M]) Transfer(now protocols.Time, to protocols.NodeID, out *protocols.Output[M]) {
	if _, ok := l.first.(protocols.Transferrer[M]); !ok {
		l.Wake(now, out) // every call must set the wake time
		return
	}
	l.call(out, func(r protocols.Replica[M], out *protocols.Output[M]) {
		r.(protocols.Transferrer[M]).Transfer(now, to, out)
	})
	l.clobber()
}

func (l *checker[M]) Status() protocols.Status { return l.first.Status() }

// checkUnchanged checks that no entry has changed since it appeared in a message or a write. It runs when the
// log is truncated, when the node crashes, and at the end of a run.
func (l *checker[M]) checkUnchanged() {
	for _, n := range l.shared {
		if !slices.Equal(n.alias, n.copied) {
			l.fail("entries %v that were handed out have become %v", n.copied, n.alias)
		}
	}
}

// The checks.

func (l *checker[M]) call(out *protocols.Output[M], f func(protocols.Replica[M], *protocols.Output[M])) {
	l.callBoth(out, func(o *protocols.Output[M]) { f(l.first, o) }, func(o *protocols.Output[M]) { f(l.second, o) })
}

// callBoth makes a call on both replicas, checks the outputs, and adds the first replica's output to out.
func (l *checker[M]) callBoth(out *protocols.Output[M], first, second func(*protocols.Output[M])) {
	o := &l.out
	o.Listen, o.Wake = out.Listen, unset
	first(o)
	fresh := protocols.Output[M]{Effects: protocols.Effects{Listen: out.Listen, Wake: unset}}
	second(&fresh)
	if !equalOutputs(o, &fresh) {
		l.fail("the same calls, and arguments overwritten after them, have two outputs:\n%+v\n%+v", *o, fresh)
	}
	if o.Wake == unset {
		l.fail("a call leaves Wake as it was")
	}
	l.wake = o.Wake
	for i := range o.Messages {
		if o.Messages[i].To == protocols.None {
			l.fail("sends %v to nobody", o.Messages[i].Msg)
		}
		for _, es := range entrySlices(&o.Messages[i].Msg) {
			l.shared = append(l.shared, sharedEntries{es, slices.Clone(es)})
		}
	}
	for _, w := range o.Writes {
		l.checkWrite(w)
	}
	for i := range o.Messages {
		l.checkChunk(o.Messages[i].Msg)
	}
	l.checkDeliveries(o)
	if s := l.first.Status(); s.Last != l.last() {
		l.fail("Status says that the log ends at %v, and its writes say %v", s.Last, l.last())
	}
	if l.onOutput != nil {
		l.onOutput(o)
	}
	out.Messages = append(out.Messages, o.Messages...)
	out.Writes = append(out.Writes, o.Writes...)
	out.Committed = append(out.Committed, o.Committed...)
	out.Reads = append(out.Reads, o.Reads...)
	out.Refused = append(out.Refused, o.Refused...)
	out.Events = append(out.Events, o.Events...)
	out.Abandoned = out.Abandoned || o.Abandoned
	if o.Restore != (protocols.EntryID{}) {
		out.Restore = o.Restore
	}
	out.Wake = o.Wake
}

// equalOutputs reports whether two outputs are equal. It compares lengths first, because most outputs are
// nearly empty.
func equalOutputs[M protocols.Message](a, b *protocols.Output[M]) bool {
	if a.Wake != b.Wake || a.Abandoned != b.Abandoned || a.Restore != b.Restore || len(a.Messages) != len(b.Messages) || len(a.Writes) != len(b.Writes) ||
		!slices.Equal(a.Events, b.Events) || !slices.Equal(a.Committed, b.Committed) || !slices.Equal(a.Reads, b.Reads) || !slices.Equal(a.Refused, b.Refused) {
		return false
	}
	for i := range a.Messages {
		if !reflect.DeepEqual(a.Messages[i], b.Messages[i]) {
			return false
		}
	}
	for i := range a.Writes {
		x, y := a.Writes[i], b.Writes[i]
		if !slices.Equal(x.Entries, y.Entries) {
			return false
		}
		x.Entries, y.Entries = nil, nil
		if !reflect.DeepEqual(x, y) {
			return false
		}
	}
	return true
}

func (l *checker[M]) last() protocols.EntryID {
	if n := len(l.written.Entries); n > 0 {
		return l.written.Entries[n-1].ID
	}
	return l.written.Base
}

// countUpTo returns the number of log entries up to and including id. It also reports whether id is in the
// log or is the log's base.
func (l *checker[M]) countUpTo(id protocols.EntryID) (n int, found bool) {
	es := l.written.Entries
	n = sort.Search(len(es), func(i int) bool { return id.Less(es[i].ID) })
	return n, n > 0 && es[n-1].ID == id || n == 0 && id == l.written.Base
}

func (l *checker[M]) checkWrite(w protocols.Write) {
	if w.Seq != l.seq+1 {
		l.fail("write %d follows write %d", w.Seq, l.seq)
	}
	l.seq = w.Seq
	switch _, found := l.countUpTo(w.After); {
	case w.Snapshot.Less(w.Base):
		l.fail("write %d has its base %v behind its snapshot %v", w.Seq, w.Base, w.Snapshot)
	case w.Base.Less(l.written.Base) || w.Snapshot.Less(l.written.Snapshot.At):
		l.fail("write %d goes back: base %v, snapshot %v, after base %v, snapshot %v", w.Seq, w.Base, w.Snapshot, l.written.Base, l.written.Snapshot.At)
	case w.After.Less(w.Base):
		l.fail("write %d keeps entries up to %v, before its base %v", w.Seq, w.After, w.Base)
	case !found && w.After != w.Base:
		l.fail("write %d keeps entries up to %v, which its log does not have", w.Seq, w.After)
	case w.After.Less(l.delivered):
		l.fail("write %d cuts the log to %v, and it has delivered up to %v", w.Seq, w.After, l.delivered)
	}
	if w.After.Less(l.last()) {
		l.checkUnchanged()
	}
	at := w.After
	for _, e := range w.Entries {
		if !at.Less(e.ID) {
			l.fail("write %d has %v behind %v", w.Seq, e.ID, at)
		}
		at = e.ID
	}
	if len(w.Entries) > 0 {
		l.shared = append(l.shared, sharedEntries{w.Entries, slices.Clone(w.Entries)})
	}
	if w.Snapshot != l.written.Snapshot.At {
		l.snapshots = append(l.snapshots, namedSnapshot{w.Seq, w.Snapshot})
	}
	l.written.Apply(w)
	l.pending = append(l.pending, w)
}

// checkChunk checks the snapshot chunk of an outgoing message.
func (l *checker[M]) checkChunk(m M) {
	c := m.Chunk()
	if c.Length == 0 {
		return
	}
	durable := slices.ContainsFunc(l.snapshots, func(n namedSnapshot) bool { return n.at == c.At && n.seq <= l.durable })
	if !durable && !slices.Contains(l.own, c.At) || c.At == (protocols.EntryID{}) {
		l.fail("sends of the snapshot %v, which it does not have", c.At)
	}
	if c.At.Less(l.written.Snapshot.At) {
		l.fail("sends of the snapshot %v, and its last write names %v", c.At, l.written.Snapshot.At)
	}
}

func (l *checker[M]) checkDeliveries(o *protocols.Output[M]) {
	if at := o.Restore; at != (protocols.EntryID{}) {
		i := slices.IndexFunc(l.snapshots, func(n namedSnapshot) bool { return n.at == at && n.seq <= l.durable })
		if i < 0 || at.Less(l.delivered) {
			l.fail("restores %v at %v; durable are the writes up to %d", at, l.delivered, l.durable)
		}
		l.delivered = at
	}
	for _, e := range o.Committed {
		n, found := l.countUpTo(l.delivered)
		if !found && l.delivered != l.written.Snapshot.At || n >= len(l.written.Entries) || l.written.Entries[n] != e {
			l.fail("delivers %v behind %v; its log is %v", e, l.delivered, l.written.Entries)
		}
		l.delivered = e.ID
		l.answer(&l.proposals, e.Command.ID)
	}
	for _, r := range o.Reads {
		if !l.answer(&l.reads, r.ID) {
			l.fail("permits the read %v, which nobody waits for", r.ID)
		}
	}
	for _, r := range o.Refused {
		if !l.answer(&l.proposals, r.ID) && !l.answer(&l.reads, r.ID) {
			l.fail("refuses %v, which nobody waits for", r.ID)
		}
	}
	if o.Abandoned {
		l.proposals, l.reads = l.proposals[:0], l.reads[:0]
	}
}

func (l *checker[M]) answer(open *[]protocols.RequestID, id protocols.RequestID) bool {
	i := slices.Index(*open, id)
	if i >= 0 {
		*open = slices.Delete(*open, i, i+1)
	}
	return i >= 0
}

// clobber overwrites the first replica's output. A real driver does the same when it reuses the memory.
func (l *checker[M]) clobber() {
	o := &l.out
	clear(o.Messages)
	clear(o.Writes)
	clear(o.Committed)
	clear(o.Reads)
	clear(o.Refused)
	clear(o.Events)
	o.Reset()
}

// The helpers below use reflection, because each protocol has its own message type.

// cloneMessage returns a copy of m that shares no slice with m. It also returns a function that overwrites
// the slices of the copy.
func cloneMessage[M protocols.Message](m M) (lent M, overwrite func()) {
	lent = m
	var copies []reflect.Value
	visitSlices(reflect.ValueOf(&lent).Elem(), func(s reflect.Value) {
		c := reflect.MakeSlice(s.Type(), s.Len(), s.Len())
		reflect.Copy(c, s)
		s.Set(c)
		copies = append(copies, c)
	})
	return lent, func() {
		for _, c := range copies {
			c.Clear()
		}
	}
}

// entrySlices returns the slices of entries in m.
func entrySlices[M protocols.Message](m *M) (all [][]protocols.Entry) {
	visitSlices(reflect.ValueOf(m).Elem(), func(s reflect.Value) {
		if es, ok := s.Interface().([]protocols.Entry); ok {
			all = append(all, es)
		}
	})
	return all
}

// visitSlices calls visit for each non-empty slice among the exported fields of v.
func visitSlices(v reflect.Value, visit func(reflect.Value)) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); f.CanSet() {
				visitSlices(f, visit)
			}
		}
	case reflect.Slice:
		if v.Len() > 0 {
			visit(v)
		}
	}
}
