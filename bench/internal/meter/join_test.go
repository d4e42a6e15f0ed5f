package meter

import (
	"testing"

	"raftzab/internal/fault"
	"raftzab/protocols"
)

// A server has not joined yet if it applies an entry from the epoch of a replaced leader.
func TestOnlyAnEntryOfTheCurrentLeaderEndsAJoin(t *testing.T) {
	view := statusView{{Role: protocols.Leader, Active: true, Epoch: 3}, {Role: protocols.Leader, Active: true, Epoch: 4}, {Role: protocols.Follower, Active: true, Epoch: 4}}
	c := Config{Columns: []string{"join_ms"}}
	var j joinMeter
	useMeter(&j, c, view)
	begin := fault.Fault{Kind: fault.Restart, Nodes: []NodeID{1, 3}}
	took := func(at Time, node NodeID, kind protocols.EventKind, epoch uint64) bool {
		j.observe(at, node, &protocols.Event{Kind: kind, At: protocols.EntryID{Epoch: epoch, Index: 1}, Epoch: 4})
		return j.isDone(true)
	}
	took(1, 3, protocols.Applied, 4)
	if !j.isDone(true) || j.isDone(false) {
		t.Error("nobody is started; but somebody may be")
	}
	j.onFault(10, &faultReport{Fault: begin})
	j.onFault(20, &faultReport{Fault: fault.Fault{Kind: fault.Restart, Nodes: []NodeID{2}}}) // only the first restart counts
	for i, x := range []bool{
		took(30, 3, protocols.Applied, 3),
		took(31, 3, protocols.CommitAdvanced, 4),
		took(32, 2, protocols.Applied, 4),
		took(33, 1, protocols.Restored, 4),
		took(34, 1, protocols.Applied, 4),
	} {
		if x {
			t.Errorf("step %d: over", i)
		}
	}
	if !took(40, 3, protocols.Applied, 4) || j.took != 30 {
		t.Errorf("over after %d", j.took)
	}
	row := NewRow()
	j.report(&row)
	if row.JoinMS != 30e-6 {
		t.Errorf("join_ms %v", row.JoinMS)
	}
	for _, silent := range []bool{false, true} {
		if j.reset(&Config{Columns: c.Columns, HasWriters: silent, System: System{HidesApplied: silent}}) {
			t.Error("the meter waits for events that the system does not report")
		}
	}
}

type statusView []protocols.Status

func (r statusView) Status(id NodeID) (protocols.Status, bool) { return r[id-1], true }
