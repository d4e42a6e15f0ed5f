package run

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"raftzab/bench/internal/pool"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/fault"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

// sideBySideCell returns a cell with a crash of the leader, a new cluster for each trial, and three clusters at once.
func sideBySideCell(t *testing.T, trials int) *Cell {
	t.Helper()
	c := liveCell("raft", 300*ms)
	c.Trials, c.Boots, c.LiveJobs, c.Settings.Limit = trials, trials, 3, 60_000*ms
	c.Settings.Faults = []settings.FaultSpec{{At: random.Always(second), Kind: fault.Crash, Target: fault.Target{Who: fault.Leader}}}
	NeedSystem(t, c)
	return c
}

func TestLiveClustersRunSideBySide(t *testing.T) {
	need.Slow(t)
	newPIDs := watchChildren(t)
	var clusters []results.Number
	sum, err := Run(t.Context(), sideBySideCell(t, 6), Options{Ended: func(trial int, result *TrialResult) {
		row := &result.Rows[0]
		if row.Outcome != results.OK || row.Boot != results.Number(trial) || !(row.CoreWait >= 0) {
			t.Errorf("trial %d has the outcome %s, the boot %v and a wait of %v ms; want ok, its own boot and a wait", trial, row.Outcome, row.Boot, row.CoreWait)
		}
		clusters = append(clusters, row.Clusters)
	}})
	if err != nil || sum.Rows != 6 || slices.Max(clusters) != 3 {
		t.Errorf("the trials had %v clusters and the error %v, want 6 trials with up to 3 clusters", clusters, err)
	}
	if pids := newPIDs(); len(pids) > 0 {
		t.Errorf("processes %q are left", pids)
	}
}

func TestOneFailedClusterDoesNotEndItsCell(t *testing.T) {
	need.Slow(t)
	cell, newPIDs, ok := sideBySideCell(t, 7), watchChildren(t), 0
	ctx, cancel := context.WithCancel(t.Context())
	killed := make(chan struct{})
	go func() {
		defer close(killed)
		for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
			if pids := newPIDs(); len(pids) > 0 {
				pid, _ := strconv.Atoi(pids[0])
				syscall.Kill(pid, syscall.SIGKILL)
				return
			}
		}
	}()
	_, err := Run(ctx, cell, Options{Ended: func(_ int, result *TrialResult) {
		if result.Rows[0].Outcome == results.OK {
			ok++
		}
	}})
	cancel()
	<-killed
	if err == nil || ok != 6 {
		t.Errorf("%d trials succeeded, and the error is %v; want 6, and the error of the killed server", ok, err)
	}
}

func TestAnInterruptionStopsAllClusters(t *testing.T) {
	cell, newPIDs := sideBySideCell(t, 1000), watchChildren(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	sum, err := Run(ctx, cell, Options{Ended: func(int, *TrialResult) { cancel() }})
	if pids := newPIDs(); !errors.Is(err, ErrInterrupted) || sum.Rows == 0 || len(pids) > 0 {
		t.Errorf("%d rows, the error %v, and the processes %q; want a row, %v, and no process", sum.Rows, err, pids, ErrInterrupted)
	}
}

// A scriptedWorker has no servers. The first attempt of trial 0 is disturbed.
type scriptedWorker struct {
	worker
	attempts []int
}

func (w *scriptedWorker) runTrial(trial int) (results.Trial, uint64, *Violation, error) {
	row := results.NewTrial()
	row.Trial, row.Outcome = trial, results.OK
	if len(w.attempts) == 0 {
		row.CoreWait = 100
	}
	w.attempts = append(w.attempts, trial)
	return row, 0, nil, nil
}

func (*scriptedWorker) clientRows(*results.Trial) TrialResult { return TrialResult{} }

func (*scriptedWorker) switchCell(*Cell) {}
func (*scriptedWorker) isSpent() bool    { return false }
func (*scriptedWorker) stop() error      { return nil }

// run measures a cell of raft with this worker.
func (w *scriptedWorker) run(t *testing.T, cell *Cell, o Options) {
	t.Helper()
	defer func(s liveSupport) { raftSystem.liveSupport = s }(raftSystem.liveSupport)
	raftSystem.boot = func(context.Context, *System, *Cell, pool.Placement) (worker, error) { return w, nil }
	if _, err := Run(t.Context(), cell, o); err != nil {
		t.Fatal(err)
	}
}

func TestADisturbedAttemptSurvivesTheEndOfARun(t *testing.T) {
	defer func(n int) { maxTries = n }(maxTries)
	maxTries = 3
	cell, w := liveCell("raft", 300*ms), &scriptedWorker{}
	var stored, ended *TrialResult
	end := func(_ int, r *TrialResult) { ended = r }
	w.run(t, cell, Options{Budget: time.Nanosecond, Disturbed: func(_ int, r *TrialResult) { stored = r }, Ended: end})
	if stored == nil || ended != stored || !ended.Provisional {
		t.Fatalf("the run has stored %v and ended with %v, want the same provisional result", stored, ended)
	}
	w.run(t, cell, Options{Kept: func(i int) *TrialResult { return map[int]*TrialResult{0: stored}[i] }, Ended: end})
	if ended.Provisional || len(ended.Replaced) != 1 {
		t.Errorf("the next run ends with %+v, want a final result with one replaced attempt", ended)
	}
}

func TestADisturbedTrialIsRepeatedLaterAndKeepsItsFirstAttempt(t *testing.T) {
	defer func(n int) { maxTries = n }(maxTries)
	maxTries = 3
	cell, ended := liveCell("raft", 300*ms), map[int]*TrialResult{}
	cell.Trials, cell.Boots = 3, 3
	w := &scriptedWorker{}
	w.run(t, cell, Options{Ended: func(i int, r *TrialResult) { ended[i] = r }})
	if want := []int{0, 1, 2, 0}; !slices.Equal(w.attempts, want) {
		t.Fatalf("the attempts were those of trials %v, want %v", w.attempts, want)
	}
	if r := ended[0]; len(r.Replaced) != 1 || r.Replaced[0].CoreWait != 100 || (disturbance.Rule{}).Reason(&r.Rows[0]) != "" {
		t.Errorf("trial 0 has the rows %v and the replaced attempts %v, want one of each, and only the latter disturbed", r.Rows, r.Replaced)
	}
}

func TestSomeKindsOfCellRunAlone(t *testing.T) {
	zooKeeper := func(change func(*settings.Settings)) func(*Cell) {
		return func(c *Cell) {
			c.System = "zookeeper"
			s := &c.Settings
			s.Faults = []settings.FaultSpec{{Kind: fault.Crash}}
			s.Probe = settings.Probe{}
			s.Zab.Tick = settings.Duration(100 * ms)
			change(s)
		}
	}
	for name, c := range map[string]struct {
		change      func(*Cell)
		auto, asked bool // whether it runs beside others by default, and with a number of jobs
	}{
		"light":       {func(*Cell) {}, true, true},
		"loopback":    {func(c *Cell) { c.Loopback = true }, false, false},
		"turns":       {func(c *Cell) { c.Turns = true }, false, false},
		"quota":       {func(c *Cell) { c.Settings.CPU.Quota = 0.5 }, false, false},
		"closed loop": {func(c *Cell) { c.Settings.Workload.Clients = 3 }, false, false},
		"heavy load":  {func(c *Cell) { c.Settings.Workload = settings.Workload{Clients: 3, Rate: 1e7} }, false, false},
		"hashicorp's failover under load": {func(c *Cell) {
			c.System, c.Settings.Faults = "hashicorp", []settings.FaultSpec{{}}
			c.Settings.Workload = settings.Workload{Clients: 3, Rate: 100}
		}, false, true},
		"ZooKeeper's election":        {zooKeeper(func(*settings.Settings) {}), true, true},
		"ZooKeeper with probes":       {zooKeeper(func(s *settings.Settings) { s.Probe.Interval = settings.Duration(10 * ms) }), false, true},
		"ZooKeeper's short partition": {zooKeeper(func(s *settings.Settings) { s.Faults[0].Kind = fault.Partition }), false, true},
		"ZooKeeper's chosen leader":   {zooKeeper(func(s *settings.Settings) { s.Cluster.Leader.Who = fault.Random }), false, true},
		"etcd":                        {func(c *Cell) { c.System = "etcd-server" }, false, true},
		"declared":                    {func(c *Cell) { c.Settings.Declared = &declared.Program{Client: declared.Maelstrom} }, false, true},
	} {
		for jobs, want := range map[int]bool{AutoJobs: c.auto, 4: c.asked, 1: false} {
			cell := liveCell("raft", 300*ms)
			cell.LiveJobs = jobs
			c.change(cell)
			if got := cell.class() != pool.Exclusive; got != want {
				t.Errorf("%s with LiveJobs %d: other clusters may run beside it: %t, want %t", name, jobs, got, want)
			}
		}
	}
}
