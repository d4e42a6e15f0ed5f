package claims

import (
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// The manual describes bugs of hashicorp/raft. If a new version of the library corrects one of the two that
// are tested here, its test fails, and the manual is out of date.

func bySystemAndCase(c *run.Cell) string { return c.System + " " + c.Case }

func TestOnlyHashicorpRefusesWritesAfterTwoTransfers(t *testing.T) {
	need.Slow(t)
	// The bug occurs in half of the trials, so 25 trials almost never miss it.
	all := trialsOf(t, "stuck-transfer", scenario.Options{Trials: 25}, bySystemAndCase)
	for _, name := range []string{"raft once", "raft twice", "hashicorp once", "hashicorp twice"} {
		stuck := 0
		for _, r := range all[name] {
			if r.Outcome != results.OK {
				t.Errorf("%s, trial %d: %s", name, r.Trial, r.Outcome)
			}
			if r.Settled == results.Deadlock {
				stuck++
			}
		}
		if len(all[name]) == 0 || (stuck > 0) != (name == "hashicorp twice") {
			t.Errorf("%s: %d of %d trials end without writes", name, stuck, len(all[name]))
		}
	}
}

func TestHashicorpInstallsASnapshotRepeatedly(t *testing.T) {
	need.Slow(t)
	all := trialsOf(t, "snapshot-loop", scenario.Options{Trials: 5}, bySystemAndCase)
	for name, loops := range map[string]bool{"hashicorp short": true, "hashicorp long": false} {
		installed := median(t, all[name], func(r *results.Trial) results.Number { return r.Installed })
		level := median(t, all[name], func(r *results.Trial) results.Number { return r.Level })
		if loops && !(installed > 10 && level == 2) || !loops && !(installed == 0 && level == 3) {
			t.Errorf("%s: %v snapshots were installed, and %v servers have caught up", name, installed, level)
		}
	}
}
