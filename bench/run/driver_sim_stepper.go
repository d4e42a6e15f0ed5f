package run

import (
	"fmt"

	"raftzab/bench/trace"
	"raftzab/protocols"
)

// A Walk is a simulated trial that runs in steps. Each call of Run continues it up to a given time.
// Its events are those of Replay, but it does not end when everything is measured.
type Stepper struct{ steppable }

type steppable interface {
	begin(trial int, probed bool) error
	runUntil(until Time) (violation string, err error)
	checksum() uint64
	nextWake(node NodeID) Time
	setLogListener(func(node NodeID, after protocols.EntryID, entries []protocols.Entry))
}

// NewWalk begins a trial. tell gets its events. logged is told when a server has started or has
// written into its log: the entries behind after are gone, and there are these instead.
func NewStepper(cell *Cell, trial int, probed bool, emit func(*trace.Event), onLog func(node NodeID, after protocols.EntryID, entries []protocols.Entry)) (*Stepper, error) {
	w, err := openRecorder(cell, emit)
	if err != nil {
		return nil, err
	}
	x, ok := w.(steppable)
	if !ok {
		return nil, fmt.Errorf("%s: its trials cannot be walked through", cell)
	}
	x.setLogListener(onLog)
	return &Stepper{x}, x.begin(trial, probed)
}

// Run lets the trial go on until an instant. It returns which invariant was violated, if one was.
func (s *Stepper) Run(until Time) (violation string, err error) { return s.runUntil(until) }

// Checksum is that of Replay, of all events so far.
func (s *Stepper) Checksum() uint64 { return s.checksum() }

// Alarm returns when a server wants to be woken next; 0: never.
func (s *Stepper) Alarm(node NodeID) Time { return s.nextWake(node) }

func (w *simWorker[M]) runUntil(until Time) (string, error) {
	what, err := catchPanic(func() error { return w.cluster.Run(&w.handler, until) })
	if v := w.checks.Violation(); what == "" && v != nil {
		what = v.Error()
	}
	return what, err
}

func (w *simWorker[M]) nextWake(node NodeID) Time { return w.cluster.Alarm(node) }

func (w *simWorker[M]) setLogListener(f func(node NodeID, after protocols.EntryID, entries []protocols.Entry)) {
	w.handler.onLog = f
}
