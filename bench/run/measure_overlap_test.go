package run

import (
	"math"
	"testing"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/results"
)

// deposed is the cell of a leader that is cut off and stays so.
func deposed(system string, trials int) *Cell {
	c := failover(system, fault.Isolate, trials)
	c.Settings.Columns = []string{"overlap_ms"}
	c.Settings.Limit = 10_000 * ms
	c.Settings.Probe.Interval = 0
	c.Settings.Faults[0].At = random.Distribution{Shape: random.Uniform, A: 1_000_000_000, B: 3_000_000_000}
	return c
}

// A Zab leader looks whether it has a quorum once a tick, and the last answers
// come half a tick apart: when its followers have left it stays for a tick, for
// half of one, or hardly at all, less what a message takes.
func TestADeposedZabLeaderStaysAsLongAsTicksSay(t *testing.T) {
	for _, tick := range []Duration{100 * ms, 400 * ms, 1000 * ms} {
		cell := deposed("zab", 60)
		cell.Settings.Zab.Tick, cell.Settings.Zab.SyncLimit = tick, 3
		rows, _ := measure(t, cell, 1)
		var whole, half int
		for _, r := range rows {
			if r.Outcome != results.OK {
				t.Fatalf("tick %v, trial %d: %v", tick, r.Trial, r.Outcome)
			}
			stay, parts := float64(r.OverlapMS+r.VoteMS+r.ActivateMS), float64(tick)/1e6
			switch {
			case math.Abs(stay-parts) < 12:
				whole++
			case math.Abs(stay-parts/2) < 12:
				half++
			case math.Abs(stay) > 12:
				t.Errorf("tick %v, trial %d: it stayed for %.1f ms", tick, r.Trial, stay)
			}
		}
		if whole < 10 || half < 10 {
			t.Errorf("tick %v: it stayed for a tick in %d trials and for half of one in %d", tick, whole, half)
		}
	}
}

// A deposed Raft leader learns of it from its successor alone, whom it cannot
// hear; with CheckQuorum it gives up after the greatest election timeout.
func TestADeposedRaftLeaderLeavesOnlyIfItChecksItsQuorum(t *testing.T) {
	cell := deposed("raft", 20)
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.Censored || !(r.ElectMS > 0) || !math.IsNaN(float64(r.OverlapMS)) {
			t.Errorf("trial %d: %v, elected after %v ms, overlap %v ms", r.Trial, r.Outcome, r.ElectMS, r.OverlapMS)
		}
	}
	yes := true
	cell.Settings.Raft.CheckQuorum = &yes
	rows, _ = measure(t, cell, 1)
	for _, r := range rows {
		// The last answer that it had arrived at most a heartbeat before t0, or was on its way then.
		if left := float64(r.ElectMS + r.OverlapMS); r.Outcome != results.OK || left < 225-12 || left > 300+7 {
			t.Errorf("trial %d: %v, it left %v ms after the fault", r.Trial, r.Outcome, left)
		}
	}
}

// When the partition ends, the term of the others deposes it.
func TestADeposedRaftLeaderLeavesWhenItHearsAgain(t *testing.T) {
	cell := deposed("raft", 10)
	cell.Settings.Faults[0].For = 2000 * ms
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if left := float64(r.ElectMS + r.OverlapMS); r.Outcome != results.OK || left < 2000 || left > 6000 {
			t.Errorf("trial %d: %v, it left %v ms after the fault", r.Trial, r.Outcome, left)
		}
	}
}

func TestOnlyWhoAsksWaitsForTheDeposedLeader(t *testing.T) {
	cell := deposed("raft", 3)
	cell.Settings.Columns = nil
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || !math.IsNaN(float64(r.OverlapMS)) {
			t.Errorf("trial %d: %v, overlap %v ms", r.Trial, r.Outcome, r.OverlapMS)
		}
	}
	cell = failover("zab", fault.Crash, 3)
	cell.Settings.Columns = []string{"overlap_ms"}
	rows, _ = measure(t, cell, 1)
	for _, r := range rows { // who is dead has no office
		if r.Outcome != results.OK || !math.IsNaN(float64(r.OverlapMS)) {
			t.Errorf("crash, trial %d: %v, overlap %v ms", r.Trial, r.Outcome, r.OverlapMS)
		}
	}
}
