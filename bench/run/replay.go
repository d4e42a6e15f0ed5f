package run

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"raftzab/bench/trace"
	"raftzab/results"
)

// Replay runs one trial of a simulated cell and tells every event.
func Replay(cell *Cell, trial int, probed bool, tell func(*trace.Event)) (row results.Trial, checksum uint64, broken *Breach, err error) {
	w, err := reopen(cell, tell)
	if err != nil {
		return row, 0, nil, err
	}
	defer w.close()
	return w.trial(trial, probed)
}

// afterwards is how long a recorded trial is watched when all is measured: a new
// leader is active before others have heard of it, and another system may take longer.
const afterwards = Time(1_000_000_000)

// Record runs one trial of a simulated cell and returns its trace, with the marks
// of the election that was measured. The trace goes on for a second behind the end
// of the trial.
func Record(cell *Cell, trial int, probed bool) (*trace.Trace, *Breach, error) {
	s := &cell.Settings
	t := &trace.Trace{Header: trace.Header{Name: fmt.Sprintf("%s, trial %d", cell, trial), System: cell.System, Seed: cell.Seed, Trial: trial, Probed: probed,
		Voters: s.Cluster.Voters, Observers: s.Cluster.Observers}}
	w, err := reopen(cell, t.Add)
	if err != nil {
		return nil, nil, err
	}
	defer w.close()
	_, _, broken, err := w.trial(trial, probed)
	if err != nil {
		return nil, nil, err
	}
	t.Protocol, t.Marks = w.goOn(afterwards)
	return t, broken, nil
}

// A recorder is a worker whose trials can be told.
type recorder interface {
	worker
	// goOn lets the world of the trial go on for a while, and returns the protocol
	// and the marks of the election.
	goOn(time Time) (protocol string, marks []trace.Mark)
}

// reopen opens a worker that tells every event of the trial that it runs.
func reopen(cell *Cell, tell func(*trace.Event)) (recorder, error) {
	system, err := Lookup(cell.System)
	if err != nil {
		return nil, err
	}
	if cell.Mode != Sim || !system.Reproducible {
		return nil, fmt.Errorf("%s: only simulated trials of raft, zab and etcd are reproducible", cell)
	}
	cell.chaos = system.unrest(cell)
	w, err := system.open(context.Background(), cell, tell)
	if err != nil {
		return nil, err
	}
	return w.(recorder), nil
}

// Jobs is how many simulated trials run at a time unless told otherwise.
func Jobs() int { return runtime.GOMAXPROCS(0) }

// Estimate says about how long a cell takes on this machine: it runs a few
// trials of a simulated one, and reckons a live one from its settings.
func Estimate(cell *Cell) time.Duration {
	s := &cell.Settings
	if cell.Mode == Live { // boots, then warm-up, what is observed, election and the victim's return for each trial and for the one of each boot that does not count
		boots, uncounted := max(1, cell.Boots), max(1, cell.Boots)
		if len(s.Cluster.Absent) > 0 {
			boots, uncounted = 1+cell.Trials, 1
		}
		each := time.Duration(s.Warmup) + time.Duration(s.Observe)
		if len(s.Faults) > 0 || s.Observe == 0 {
			each += liveTrial
		}
		all := time.Duration(cell.Trials+uncounted) * each
		if !cell.Turns { // cells that take turns have servers in common
			all += time.Duration(boots)*Boot + time.Duration(uncounted)*time.Duration(s.Workload.Warmup+s.Zab.JVMWarmup)
		}
		return all
	}
	few, scale := *cell, 1.0
	if w := &s.Workload; w.Clients > 0 { // a part of the time is enough, up to 20,000 operations
		short := min(s.Observe, Duration(20_000/max(w.Rate, 1000)*float64(time.Second)))
		few.Settings.Observe, scale = short, float64(s.Warmup+s.Observe)/float64(s.Warmup+short)
	}
	var each time.Duration
	for _, n := range []int{2, 20} { // the first trials of slow cells are enough
		few.Trials = min(cell.Trials, n)
		start := time.Now()
		if _, err := Run(context.Background(), &few, Options{Jobs: 1}); err != nil {
			return 0
		}
		if each = time.Since(start) / time.Duration(few.Trials); each > 20*time.Millisecond {
			break
		}
	}
	return time.Duration(float64(each) * scale * float64(cell.Trials) / float64(Jobs()))
}

// As seen with ZooKeeper on two cores.
const (
	Boot      = 4 * time.Second
	liveTrial = 2500 * time.Millisecond
)
