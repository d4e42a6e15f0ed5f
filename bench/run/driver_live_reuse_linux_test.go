package run

import (
	"slices"
	"testing"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/safety"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

// oneBootCell returns a cell with two trials that asks for one start of its servers.
func oneBootCell(t *testing.T, system string, f settings.FaultSpec) *Cell {
	c := liveCell(system, 300*ms)
	c.Trials, c.Boots = 2, 1
	f.At = at(200 * ms)
	c.Settings.Faults, c.Settings.Probe.Interval = []settings.FaultSpec{f}, 20*ms
	NeedSystem(t, c)
	return c
}

// runRecorded returns the boots of a cell's trials, and the records of these and of the warm-up trials.
func runRecorded(t *testing.T, c *Cell) (boots []results.Number, records []*safety.Record) {
	_, err := Run(t.Context(), c, Options{
		Ended:    func(_ int, r *TrialResult) { boots = append(boots, r.Rows[0].Boot) },
		Recorded: func(r *safety.Record) { records = append(records, r) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return boots, records
}

func TestAClusterIsReusedOnlyAfterItsLeaderWasReplaced(t *testing.T) {
	need.Slow(t)
	leader, follower := fault.Target{Who: fault.Leader}, fault.Target{Who: fault.Follower}
	for name, x := range map[string]struct {
		fault      settings.FaultSpec
		secondBoot results.Number
	}{
		"crash":                {settings.FaultSpec{Kind: fault.Crash, Target: leader}, 0},
		"pause without a vote": {settings.FaultSpec{Kind: fault.Pause, Target: leader, For: 10 * ms}, 1},
		"cut of a follower":    {settings.FaultSpec{Kind: fault.Isolate, Target: follower, For: 50 * ms}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := oneBootCell(t, "raft", x.fault)
			c.Settings.Raft.ElectionTimeout = settings.Range{Min: 1000 * ms, Max: 1500 * ms} // a busy machine must not cause an election
			if x.fault.For > 0 {
				c.Settings.Observe = 200 * ms
			}
			boots, records := runRecorded(t, c)
			if !slices.Equal(boots, []results.Number{0, x.secondBoot}) {
				t.Errorf("the trials ran on the boots %v, want 0 and %v", boots, x.secondBoot)
			}
			for _, r := range records {
				if (r.Trial < 0) != (len(r.Faults) == 0) {
					t.Errorf("trial %d had the faults %v; only the warm-up must have none", r.Trial, r.Faults)
				}
			}
		})
	}
}

func TestAnIsolatedLeaderReturnsWithANewProcessAndNewConnections(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	_, records := runRecorded(t, oneBootCell(t, "raft", settings.FaultSpec{Kind: fault.Isolate, Target: fault.Target{Who: fault.Leader}}))
	faults := records[len(records)-1].Faults
	var kinds []fault.Kind
	for _, f := range faults {
		if slices.Equal(f.Nodes, faults[0].Nodes) || f.Kind == fault.Reset && slices.Equal(f.From, faults[0].Nodes) {
			kinds = append(kinds, f.Kind)
		}
	}
	if want := []fault.Kind{fault.Isolate, fault.Crash, fault.Reset, fault.Restart}; !slices.Equal(kinds, want) {
		t.Errorf("the leader had the faults %v, want %v", kinds, want)
	}
}

func TestEachZabTrialBeginsWithTheHighestIDIfTheLinksDiffer(t *testing.T) {
	need.Slow(t)
	c := oneBootCell(t, "zab", settings.FaultSpec{Kind: fault.Crash, Target: fault.Target{Who: fault.Leader}})
	c.Settings.Zab.Tick = 200 * ms
	c.Settings.Links = []settings.Link{{From: []NodeID{1, 2}, To: []NodeID{3}, Both: true, Delay: new(at(75 * ms))}}
	_, records := runRecorded(t, c)
	for _, r := range records {
		if r.Trial >= 0 && !slices.Equal(r.Faults[0].Nodes, []NodeID{3}) {
			t.Errorf("trial %d began with %v", r.Trial, r.Faults[0].Fault)
		}
	}
}

func TestZooKeeperLogsAnEntryOfTheNewEpochWithoutClients(t *testing.T) {
	need.Slow(t)
	c := oneBootCell(t, "zookeeper", settings.FaultSpec{Kind: fault.Crash, Target: fault.Target{Who: fault.Leader}})
	c.Settings.Zab.Tick, c.Settings.Probe.Interval = 500*ms, 0
	booted, _ := bootWorker(t, c)
	w := booted.(*zookeeperWorker)
	var before zookeeper.Comparison
	for trial := range 2 {
		if _, _, _, err := w.runTrial(trial); err != nil || w.isSpent() {
			t.Fatalf("trial %d: the cluster is spent: %t, error: %v", trial, w.isSpent(), err)
		}
		if trial > 0 && w.logs.last.Transactions <= before.Transactions {
			t.Errorf("the logs still have %d transactions", before.Transactions)
		}
		before = w.logs.last
	}
}
