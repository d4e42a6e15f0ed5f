package run

import (
	"fmt"

	"raftzab/bench/trace"
	"raftzab/protocols"
)

// A Walk is a simulated trial that runs in steps. Each call of Run continues it up to a given time.
// Its events are those of Replay, but it does not end when everything is measured.
type Walk struct{ walker }

type walker interface {
	begin(trial int, probed bool) error
	walk(until Time) (broken string, err error)
	sum() uint64
	alarm(node NodeID) Time
	logged(func(node NodeID, after protocols.EntryID, entries []protocols.Entry))
}

// NewWalk begins a trial. tell gets its events. logged is told when a server has started or has
// written into its log: the entries behind after are gone, and there are these instead.
func NewWalk(cell *Cell, trial int, probed bool, tell func(*trace.Event), logged func(node NodeID, after protocols.EntryID, entries []protocols.Entry)) (*Walk, error) {
	w, err := reopen(cell, tell)
	if err != nil {
		return nil, err
	}
	x, ok := w.(walker)
	if !ok {
		return nil, fmt.Errorf("%s: its trials cannot be walked through", cell)
	}
	x.logged(logged)
	return &Walk{x}, x.begin(trial, probed)
}

// Run lets the trial go on until an instant. It returns which invariant was violated, if one was.
func (w *Walk) Run(until Time) (broken string, err error) { return w.walk(until) }

// Checksum is that of Replay, of all events so far.
func (w *Walk) Checksum() uint64 { return w.sum() }

// Alarm returns when a server wants to be woken next; 0: never.
func (w *Walk) Alarm(node NodeID) Time { return w.alarm(node) }

func (w *simulation[M]) walk(until Time) (string, error) {
	what, err := guarded(func() error { return w.cluster.Run(&w.conductor, until) })
	if v := w.checks.Violation(); what == "" && v != nil {
		what = v.Error()
	}
	return what, err
}

func (w *simulation[M]) alarm(node NodeID) Time { return w.cluster.Alarm(node) }

func (w *simulation[M]) logged(f func(node NodeID, after protocols.EntryID, entries []protocols.Entry)) {
	w.conductor.logged = f
}
