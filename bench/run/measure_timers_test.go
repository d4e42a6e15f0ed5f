package run

import (
	"testing"

	"raftzab/internal/fault"
)

// Measuring the timers does not change a trial. If the meter missed a timer reset, it would report timeouts
// above the configured range.
func TestMeasuredTimeoutsAreInTheConfiguredRange(t *testing.T) {
	cell := failoverCell("raft", fault.Crash, 100)
	_, without := measure(t, cell, 1)
	cell.Settings.Columns = []string{"timer_min_ms"}
	cell.Settings.Network.Loss, cell.Settings.Probe.Interval = 0, 2*ms
	rows, with := measure(t, cell, 1)
	if with.Checksum != without.Checksum {
		t.Error("measuring the timers changes the events")
	}
	for _, r := range rows {
		if !(r.TimerLeast >= 150 && r.TimerMost < 300 && r.TimerLeast <= r.TimerMost) {
			t.Errorf("trial %d: waits from %v to %v ms", r.Trial, r.TimerLeast, r.TimerMost)
		}
	}
	prevote := true
	cell.Settings.Raft.PreVote = &prevote
	if rows, _ := measure(t, cell, 1); rows[0].TimerMost == rows[0].TimerMost {
		t.Error("with PreVote who stands has asked before: nothing is to be measured")
	}
}
