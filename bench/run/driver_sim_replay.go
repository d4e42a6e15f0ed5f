package run

import (
	"context"
	"fmt"

	"raftzab/bench/trace"
	"raftzab/results"
)

// Replay runs one trial of a simulated cell and tells every event.
func Replay(cell *Cell, trial int, probed bool, emit func(*trace.Event)) (row results.Trial, checksum uint64, violation *Violation, err error) {
	w, err := openRecorder(cell, emit)
	if err != nil {
		return row, 0, nil, err
	}
	defer w.close()
	return w.trial(trial, probed)
}

// afterwards is how long a recorded trial is watched when all is measured: a new
// leader is active before others have heard of it, and another system may take longer.
const recordTail = Time(1_000_000_000)

// Record runs one trial of a simulated cell and returns its trace, with the marks
// of the election that was measured. The trace goes on for a second behind the end
// of the trial.
func Record(cell *Cell, trial int, probed bool) (*trace.Trace, *Violation, error) {
	s := &cell.Settings
	t := &trace.Trace{Header: trace.Header{Name: fmt.Sprintf("%s, trial %d", cell, trial), System: cell.System, Seed: cell.Seed, Trial: trial, Probed: probed,
		Voters: s.Cluster.Voters, Observers: s.Cluster.Observers}}
	w, err := openRecorder(cell, t.Add)
	if err != nil {
		return nil, nil, err
	}
	defer w.close()
	_, _, violation, err := w.trial(trial, probed)
	if err != nil {
		return nil, nil, err
	}
	t.Protocol, t.Marks = w.runFurther(recordTail)
	return t, violation, nil
}

// A recorder is a worker whose trials can be told.
type recorder interface {
	worker
	// goOn lets the world of the trial go on for a while, and returns the protocol
	// and the marks of the election.
	runFurther(d Time) (protocol string, marks []trace.Mark)
}

// reopen opens a worker that tells every event of the trial that it runs.
func openRecorder(cell *Cell, emit func(*trace.Event)) (recorder, error) {
	system, err := Lookup(cell.System)
	if err != nil {
		return nil, err
	}
	if cell.Mode != Sim || !system.Reproducible {
		return nil, fmt.Errorf("%s: only simulated trials of raft, zab and etcd are reproducible", cell)
	}
	cell.chaos = system.chaosOptions(cell)
	w, err := system.open(context.Background(), cell, emit)
	if err != nil {
		return nil, err
	}
	return w.(recorder), nil
}
