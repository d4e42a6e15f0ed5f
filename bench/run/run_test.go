package run

import (
	"context"
	"math"
	"reflect"
	"slices"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

const ms = settings.Duration(1_000_000)

// failoverCell returns a cell in which a fault of the given kind hits the leader.
func failoverCell(system string, kind fault.Kind, trials int) *Cell {
	return &Cell{Scenario: "test", Mode: Sim, System: system, Trials: trials, Seed: 1, Settings: settings.Settings{
		Timeouts: "given", Warmup: 1000 * ms, Limit: 30_000 * ms,
		Cluster: settings.Cluster{Voters: 5},
		Network: settings.Network{Delay: random.Distribution{Shape: random.Uniform, A: 4_000_000, B: 6_000_000}, RTOMin: 200 * ms},
		Disk:    settings.Disk{Fsync: random.Distribution{Shape: random.Lognormal, A: 1_000_000, Sigma: 0.3}},
		Raft:    settings.Raft{ElectionTimeout: settings.Range{Min: 150 * ms, Max: 300 * ms}, Heartbeat: 75 * ms},
		Zab: settings.Zab{Tick: 45 * ms, InitLimit: 10, SyncLimit: 5, FinalizeWait: 200 * ms,
			MinNotification: 200 * ms, MaxNotification: 60_000 * ms, ConnectRetry: 100 * ms, ObserverDelay: 200 * ms},
		Probe: settings.Probe{Interval: 2 * ms},
		Faults: []settings.FaultSpec{{At: random.Distribution{Shape: random.Uniform, A: 1_000_000_000, B: 1_075_000_000},
			Kind: kind, Target: fault.Target{Who: fault.Leader}}},
	}}
}

// measure runs a cell. Each trial must have a row, so a loop over the rows always checks something.
func measure(t *testing.T, cell *Cell, jobs int) (rows []results.Trial, sum *Summary) {
	t.Helper()
	sum, err := Run(context.Background(), cell, Options{Jobs: jobs, Ended: func(_ int, t *TrialResult) { rows = append(rows, t.Rows...) }})
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range sum.Breaches {
		t.Errorf("the run found a violation: %v", b)
	}
	if len(rows) != cell.Trials {
		t.Fatalf("%s: %d rows, want one for each of %d trials", cell, len(rows), cell.Trials)
	}
	if cell.Settings.Probe.Interval > 0 && !slices.ContainsFunc(rows, func(r results.Trial) bool { return r.Probed }) {
		t.Fatalf("%s: no row has probes, although the cell has a probe interval", cell)
	}
	return rows, sum
}

// Every simulated system replaces a failed leader. The phases of the election add up to the total election
// time.
func TestLeaderIsReplaced(t *testing.T) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		for _, kind := range []fault.Kind{fault.Crash, fault.PowerOff} {
			rows, sum := measure(t, failoverCell(system, kind, 40), 1)
			if sum.Counts[results.OK] != 40 {
				t.Errorf("%s %v: %d rows, %v", system, kind, len(rows), sum.Counts)
			}
			for _, r := range rows {
				if d := float64(r.DetectMS + r.VoteMS + r.ActivateMS - r.ElectMS); !(math.Abs(d) <= 1e-6 && r.ElectMS > 0) {
					t.Fatalf("%s %v trial %d: %v + %v + %v is not %v ms", system, kind, r.Trial, r.DetectMS, r.VoteMS, r.ActivateMS, r.ElectMS)
				}
				if !(r.OutageMS > r.DetectMS) {
					t.Errorf("%s %v trial %d: outage %v ms", system, kind, r.Trial, r.OutageMS)
				}
			}
		}
	}
}

// The summary of a cell does not depend on how many of its trials finished in an earlier run.
func TestKeptTrialsAreCountedAndNotRunAgain(t *testing.T) {
	for _, system := range []string{"raft", "hashicorp"} {
		cell := workloadCell(system, 6, func(s *settings.Settings) { s.Workload.Attach, s.Workload.Batches = "followers", 3 })
		all := map[int]*TrialResult{}
		var visible, again []results.Visibility
		whole, err := Run(t.Context(), cell, Options{Ended: func(i int, result *TrialResult) { all[i] = result }, Visible: func(rows []results.Visibility) { visible = rows }})
		if err != nil {
			t.Fatal(err)
		}
		if len(visible) == 0 && system == "raft" {
			t.Fatalf("%s: the whole run has no rows of visibility to compare with", system)
		}
		for _, kept := range [][]int{{0}, {1, 4, 5}, {0, 1, 2, 3, 4, 5}} {
			earlier := map[int]*TrialResult{}
			o := Options{Kept: func(i int) *TrialResult { return earlier[i] }, Visible: func(rows []results.Visibility) { again = rows }}
			for _, i := range kept {
				earlier[i] = all[i]
			}
			ran := 0
			o.Ended = func(i int, result *TrialResult) {
				ran++
				if slices.Contains(kept, i) {
					t.Errorf("%s: trial %d ran again", system, i)
				}
			}
			sum, err := Run(t.Context(), cell, o)
			if err != nil || ran != 6-len(kept) || sum.Checksum != whole.Checksum || sum.Rows != whole.Rows || sum.Counts[results.OK] != whole.Counts[results.OK] {
				t.Errorf("%s: %d trials ran, and the summary is %+v, not %+v (%v)", system, ran, sum, whole, err)
			}
			if system == "raft" && !reflect.DeepEqual(again, visible) {
				t.Errorf("%s: writes were visible otherwise", system)
			}
		}
	}
}
