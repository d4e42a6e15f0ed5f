package hashicorp

import (
	"io"

	"github.com/hashicorp/raft"

	"raftzab/bench"
	"raftzab/protocols"
)

// The methods in this file implement raft.FSM with a kv.Store.

// Apply applies an entry to the state machine and returns the resulting version.
func (inc *incarnation) Apply(e *raft.Log) any {
	inc.n.c.mu.Lock()
	defer inc.n.c.mu.Unlock()
	ent := protocols.Entry{ID: protocols.EntryID{Epoch: e.Term, Index: e.Index}, Command: decode(e.Data)}
	version := inc.kv.Apply(ent)
	inc.report(func(w bench.Witness, at Time) { w.Delivered(at, inc.n.id, protocols.EntryID{}, []protocols.Entry{ent}) })
	inc.emit(protocols.Event{Kind: protocols.Applied, At: ent.ID, ID: ent.Command.ID})
	return version
}

// Snapshot returns a copy of the state.
func (inc *incarnation) Snapshot() (raft.FSMSnapshot, error) {
	inc.n.c.mu.Lock()
	defer inc.n.c.mu.Unlock()
	return stateImage{inc.kv.Image()}, nil
}

// Restore replaces the state with a snapshot, at the start or after the leader has sent one. As in the other
// systems, only the second case emits the event Restored.
func (inc *incarnation) Restore(from io.ReadCloser) error {
	if _, err := io.Copy(io.Discard, from); err != nil {
		return err
	}
	inc.n.c.mu.Lock()
	defer inc.n.c.mu.Unlock()
	inc.kv.Load(inc.lastRead)
	position := inc.kv.At()
	inc.report(func(w bench.Witness, at Time) { w.Delivered(at, inc.n.id, position, nil) })
	if inc.watch.Raft != nil {
		inc.emit(protocols.Event{Kind: protocols.Restored, At: position})
	}
	return nil
}

// report queues a call of Config.Witness. The caller must hold Cluster.mu.
func (inc *incarnation) report(call func(w bench.Witness, at Time)) {
	if c := inc.n.c; c.cfg.Witness != nil && !inc.stopped {
		c.notifications = append(c.notifications, notification{at: c.now(), witness: call})
	}
}
