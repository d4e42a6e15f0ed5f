package startup

import (
	"cmp"
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/protocols"
)

// A Waiter applies the Rule to one boot of live servers. Their driver waits several times: after the boot, and before each
// trial. Real servers need more patience than simulated ones, but a server that cannot join must not use it up each time.
type Waiter struct {
	Members protocols.Members
	Timeout Time // the longest timeout of the servers

	Late  []NodeID // the servers without which the last wait has ended
	Known []NodeID // the servers that have been late before; the caller may add those of an earlier boot

	excused []NodeID // the late servers, unless a fault has come since
	used    bool     // whether a trial has run
	began   Time     // when the current wait began
	served  Time     // when a majority first served in it, or 0
}

// processStart is the time by which a real server may be slower than the others: it may have to dial again, or to wait for gossip.
const processStart = Time(15 * time.Second)

// Begin begins a wait.
func (w *Waiter) Begin(now Time) {
	w.began = now
	w.served = 0
	w.excused = w.Late
	w.Late = nil
}

// Used records that the servers were used since the last wait. After faults, a late server gets another chance.
func (w *Waiter) Used(faults bool) {
	w.used = true
	if faults {
		w.Late = nil
	}
}

// MayBegin reports whether the wait may end although some servers do not follow. A majority must serve at that moment. The
// argument timedOut says that the driver would otherwise give up.
func (w *Waiter) MayBegin(now Time, v fault.View, timedOut bool) bool {
	var present Rule // without patience, it describes this moment
	if present.Poll(now, &w.Members, v) == protocols.None {
		return false
	}
	w.served = cmp.Or(w.served, now)
	awaits := func(id NodeID) bool { return !timedOut && w.awaits(id, now-w.served) }
	if len(present.Late) == 0 || slices.ContainsFunc(present.Late, awaits) {
		return false
	}
	w.Late = present.Late
	for _, id := range w.Late {
		w.Known = lists.AppendNew(w.Known, id)
	}
	return true
}

// awaits reports whether a server still has time to join.
func (w *Waiter) awaits(id NodeID, waited Time) bool {
	switch {
	case slices.Contains(w.excused, id):
		return false
	case slices.Contains(w.Known, id):
		return waited < w.Timeout+Time(2*time.Second)
	case w.used: // it has followed before, and its leader can pause for a minute between two attempts to reach it
		return true
	}
	// The time that the majority has needed grows with the state to load, and with the load of the machine.
	return waited < Patience(w.Timeout)+processStart+2*(w.served-w.began)
}

// A View is a function as a fault.View. For a Waiter, it must also report a running server that does not answer yet.
type View func(id NodeID) (s protocols.Status, running bool)

func (v View) Status(id NodeID) (protocols.Status, bool) { return v(id) }
