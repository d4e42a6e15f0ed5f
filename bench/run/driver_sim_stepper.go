package run

import (
	"fmt"

	"raftzab/bench/internal/panics"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// A Stepper runs a simulated trial in steps. Each call of Run continues the trial up to a given time. The
// events are the same as in [Replay]. Unlike Replay, a Stepper can continue after all measurements are
// complete.
type Stepper struct {
	steppable
	trial *resumableTrial
}

type steppable interface {
	begin(trial int) error
	trialHandler() *trialHandler
	checksum() uint64
	nextWake(node NodeID) Time
}

// NewStepper begins a trial and passes its events to the function emit.
//
// The Stepper calls onLog when a server starts or writes to its log. The server's log is cut after the entry
// with the given ID, and the given entries are appended.
func NewStepper(cell *Cell, trial int, emit func(*trace.Event), onLog func(node NodeID, after protocols.EntryID, entries []protocols.Entry)) (*Stepper, error) {
	w, err := openRecorder(cell, emit)
	if err != nil {
		return nil, err
	}
	x, ok := w.(steppable)
	if !ok {
		return nil, fmt.Errorf("%s: its trials cannot be walked through", cell)
	}
	h := x.trialHandler()
	h.onLog = onLog
	err = x.begin(trial)
	return &Stepper{x, &resumableTrial{trialHandler: h, pollAt: h.base}}, err
}

// Run continues the trial up to the given time. It returns a description of the violated invariant, if there
// is one.
func (s *Stepper) Run(until Time) (violation string, err error) {
	violation, err = panics.Catch(s.trial.cell.System, func() error { return s.trial.runUntil(until) })
	if v := s.trial.checks.Violation(); violation == "" && v != nil {
		return v.Error(), nil
	}
	return violation, err
}

// Postponed returns by how much the trial has postponed its clients and faults so far, and whether it may postpone them further.
func (s *Stepper) Postponed() (delay Time, waits bool) {
	t := s.trial
	return t.base, t.gate.closed && t.gate.waits && !t.ended
}

// Checksum returns the checksum of all events so far, computed as in [Replay].
func (s *Stepper) Checksum() uint64 { return s.checksum() }

// Status returns the status of a server that runs.
func (s *Stepper) Status(node NodeID) protocols.Status {
	status, _ := s.trial.sys.Status(node)
	return status
}

// Alarm returns the time of a server's next timer, or 0 if it has none.
func (s *Stepper) Alarm(node NodeID) Time { return s.nextWake(node) }

func (w *simWorker[M]) trialHandler() *trialHandler { return &w.handler }
func (w *simWorker[M]) nextWake(node NodeID) Time   { return w.cluster.Alarm(node) }

// A resumableTrial wakes and polls its handler at the same instants as trialHandler.run, wherever its steps end. A further call
// could change the trial: the handler could notice a leader earlier, and transfer the leadership earlier.
type resumableTrial struct {
	*trialHandler
	pollAt  Time // the next poll while resumes is true; otherwise the last one
	wakeAt  Time // the last result of Wake
	booted  bool // Wake has been called; a step can end before the servers boot
	resumes bool // the last step has ended between two polls
	ended   bool // the measurement has ended, so no poll follows
}

func (t *resumableTrial) runUntil(until Time) error {
	if t.cell.Basic { // nothing is measured, and released addresses of the lab must play as they did
		t.ended = true
		return t.sys.Run(t.trialHandler, until)
	}
	for {
		if !t.resumes {
			t.planPoll()
		}
		if t.ended || until < t.pollAt {
			err := t.sys.Run(t, until)
			t.resumes = true
			return err
		}
		if err := t.sys.Run(t, t.pollAt); err != nil {
			return err
		}
		t.resumes = false
		t.poll(t.pollAt)
		if t.pollAt == until {
			return nil
		}
	}
}

func (t *resumableTrial) planPoll() {
	if t.continuesAt(t.pollAt) {
		t.pollAt = t.nextPoll(t.pollAt)
		return
	}
	t.ended = true
	t.meters.Finish()
}

// Wake leaves out the call with which the system resumes.
func (t *resumableTrial) Wake(now Time) Time {
	if !t.resumes || !t.booted {
		t.wakeAt = t.trialHandler.Wake(now)
	}
	t.resumes, t.booted = false, true
	return t.wakeAt
}
