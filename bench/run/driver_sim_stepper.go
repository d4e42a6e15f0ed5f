package run

import (
	"fmt"

	"raftzab/bench/trace"
	"raftzab/protocols"
)

// A Stepper runs a simulated trial in steps. Each call of Run continues the trial up to a given time. The
// events are the same as in [Replay]. Unlike Replay, a Stepper can continue after all measurements are
// complete.
type Stepper struct{ steppable }

type steppable interface {
	begin(trial int, probed bool) error
	runUntil(until Time) (violation string, err error)
	checksum() uint64
	nextWake(node NodeID) Time
	setLogListener(func(node NodeID, after protocols.EntryID, entries []protocols.Entry))
}

// NewStepper begins a trial and passes its events to the function emit.
//
// The Stepper calls onLog when a server starts or writes to its log. The server's log is cut after the entry
// with the given ID, and the given entries are appended.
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

// Run continues the trial up to the given time. It returns a description of the violated invariant, if there
// is one.
func (s *Stepper) Run(until Time) (violation string, err error) { return s.runUntil(until) }

// Checksum returns the checksum of all events so far, computed as in [Replay].
func (s *Stepper) Checksum() uint64 { return s.checksum() }

// Alarm returns the time of a server's next timer, or 0 if it has none.
func (s *Stepper) Alarm(node NodeID) Time { return s.nextWake(node) }

func (w *simWorker[M]) runUntil(until Time) (string, error) {
	what, err := catchPanic(w.handler.cell.System, func() error { return w.cluster.Run(&w.handler, until) })
	if v := w.checks.Violation(); what == "" && v != nil {
		what = v.Error()
	}
	return what, err
}

func (w *simWorker[M]) nextWake(node NodeID) Time { return w.cluster.Alarm(node) }

func (w *simWorker[M]) setLogListener(f func(node NodeID, after protocols.EntryID, entries []protocols.Entry)) {
	w.handler.onLog = f
}
