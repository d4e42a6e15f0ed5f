package run

import (
	"context"
	"fmt"

	"raftzab/bench/internal/panics"
	"raftzab/internal/episode"
	"raftzab/internal/results"
	"raftzab/internal/trace"
)

// Replay runs one trial of a simulated cell and passes every event to emit.
func Replay(cell *Cell, trial int, emit func(*trace.Event)) (row results.Trial, checksum uint64, violation *Violation, err error) {
	defer panics.Recover(&err)
	w, err := openRecorder(cell, emit)
	if err != nil {
		return row, 0, nil, err
	}
	defer w.close()
	return w.runTrial(trial)
}

// recordTail is how long Record continues after the trial has ended. In this time the other servers learn of
// the new leader. The extra time also helps to compare the trace with the trace of a slower system.
const recordTail = Time(1_000_000_000)

// Record runs one trial of a simulated cell and returns its trace. The trace marks the phases of the measured
// election. Recording continues for one second after the end of the trial.
func Record(cell *Cell, trial int) (_ *trace.Trace, _ *Violation, err error) {
	defer panics.Recover(&err)
	s := &cell.Settings
	t := &trace.Trace{Header: trace.Header{Name: fmt.Sprintf("%s, trial %d", cell, trial), System: cell.System, Seed: cell.Seed, Trial: trial, Probed: cell.hasProbes(),
		Voters: s.Cluster.Voters, Observers: s.Cluster.Observers + s.Cluster.Spare}}
	w, err := openRecorder(cell, t.Add)
	if err != nil {
		return nil, nil, err
	}
	defer w.close()
	_, _, violation, err := w.runTrial(trial)
	if err != nil {
		return nil, nil, err
	}
	t.Protocol, t.Marks = w.runFurther(recordTail)
	return t, violation, nil
}

// A recorder is a worker whose trials can be traced.
type recorder interface {
	worker
	// runFurther continues the simulation for the duration d after the trial. It returns the name of the
	// protocol and the trace marks for the phases of the election.
	runFurther(d Time) (protocol string, marks []trace.Mark)
	replayEpisode(trial int, q episode.Quantity) (results.Trial, *episode.Episode, error)
}

// openRecorder opens a worker that passes every event of its trials to emit.
func openRecorder(cell *Cell, emit func(*trace.Event)) (recorder, error) {
	system, err := Lookup(cell.System)
	if err != nil {
		return nil, err
	}
	if cell.Mode != Sim || !system.Reproducible {
		return nil, fmt.Errorf("%s: only simulated trials of raft, zab, etcd and the models are reproducible", cell)
	}
	w, err := system.open(context.Background(), cell, emit)
	if err != nil {
		return nil, err
	}
	return w.(recorder), nil
}
