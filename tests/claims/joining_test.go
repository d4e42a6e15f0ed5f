package claims

import (
	"math"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// A joining Raft server waits for a heartbeat, half an interval on average. After a power-off it waits for
// one more heartbeat. A Zab server asks the others for the leader, so it needs the same time after every kind
// of fault.
func TestJoiningRaftWaitsForAHeartbeatAndZabAsks(t *testing.T) {
	need.Slow(t)
	all := trialsOf(t, "late-joiner", scenario.Options{Trials: 200}, func(c *run.Cell) string { return c.System + " " + c.Case })
	if len(all) != 9 {
		t.Errorf("%d cells", len(all))
	}
	for name, trials := range all {
		if len(trials) != 200 {
			t.Errorf("%s: %d rows, want 200", name, len(trials))
		}
		for _, r := range trials {
			if r.Outcome != results.OK || !(r.JoinMS > 0) {
				t.Errorf("%s, trial %d: %v, joined after %v ms", name, r.Trial, r.Outcome, r.JoinMS)
			}
		}
	}
	join := func(name string) float64 {
		return median(t, all[name], func(r *results.Trial) results.Number { return r.JoinMS })
	}
	for _, which := range []string{"late", "crash", "power-off"} {
		if zab := join("zab " + which); zab < 41 || zab > 46 { // 8 messages of 5 ms and a write of 1 ms
			t.Errorf("zab %s: %.1f ms", which, zab)
		}
	}
	for _, system := range []string{"raft", "etcd"} {
		late, crash, off := join(system+" late"), join(system+" crash"), join(system+" power-off")
		if late < 44 || late > 64 || math.Abs(crash-late) > 10 { // 3 messages, a write, and half of 75 ms
			t.Errorf("%s: late %.1f ms, after a crash %.1f ms", system, late, crash)
		}
		if off < crash+37 || off > crash+80 {
			t.Errorf("%s: after a crash %.1f ms, and a power-off %.1f ms", system, crash, off)
		}
	}
}
