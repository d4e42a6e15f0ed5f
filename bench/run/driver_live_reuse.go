//go:build !js

package run

import (
	"errors"
	"slices"

	"raftzab/bench/fault"
	"raftzab/internal/safety"
	"raftzab/internal/settings"
)

// This file decides after each live trial whether its cluster may serve another one, and prepares it for that.
// internal/settings/reuse.go has the rule, and the list of what a trial can leave behind.

// A wear records what measured trials have left in a cluster.
type wear struct {
	writes  int
	isSpent bool // whether the next trial needs a new cluster
}

func (w *liveWorker) isSpent() bool { return w.wear.isSpent }

// repair ends the faults of a trial.
func (w *liveWorker) repair() error {
	repairs := w.handler.schedule.State.Repairs()
	if w.cell.unmeasured || w.cell.bootsForEachTrial() || w.handler.trial < 0 {
		return w.inject(repairs)
	}
	s, record := &w.cell.Settings, w.handler.record
	if len(s.Faults) == 0 {
		w.wear.isSpent = len(record.Leaders) > 0 && settings.LeaderDrifts(s, w.cell.facts())
		return w.inject(repairs)
	}
	w.wear.writes += w.countWrites()
	failed := replacedLeader(record, s.Faults[0].Kind)
	w.wear.isSpent = failed == nil || settings.OutgrowsLog(s, w.wear.writes)
	if w.wear.isSpent {
		return w.inject(repairs)
	}
	if err := w.restart(failed, repairs); err != nil || w.handler.safety != nil { // with clients, checkSafety writes
		return err
	}
	if w.commitOnce == nil {
		return nil
	}
	w.wear.isSpent = w.wear.isSpent || w.commitOnce() != nil
	return nil
}

// replacedLeader returns the server that a fault of the given kind has hit, if a leader was elected afterwards.
func replacedLeader(r *safety.Record, kind fault.Kind) []NodeID {
	for _, f := range r.Faults {
		isLater := func(l safety.NewLeader) bool { return l.At > f.At }
		if f.Kind == kind && slices.ContainsFunc(r.Leaders, isLater) {
			return f.Nodes
		}
	}
	return nil
}

// restart applies the repairs, and brings a failed server back as a new process with new connections. After a silent failure,
// its peers still have the old ones, with their back-off.
func (w *liveWorker) restart(server []NodeID, repairs []fault.Fault) error {
	kind := w.cell.Settings.Faults[0].Kind
	if kind == fault.Crash || kind == fault.Stop {
		return w.inject(repairs)
	}
	if err := w.inject([]fault.Fault{{Kind: fault.Crash, Nodes: server}}); err != nil {
		return err
	}
	if w.servers.Supports(fault.Reset) { // on loopback, nothing keeps the peers from noticing the crash
		peers := slices.DeleteFunc(allServers(&w.cell.Settings), func(id NodeID) bool { return id == server[0] })
		err := w.inject([]fault.Fault{{Kind: fault.Reset, From: server, To: peers}})
		w.wear.isSpent = errors.Is(err, errors.ErrUnsupported)
		if err != nil && !w.wear.isSpent {
			return err
		}
	}
	return w.inject(append(repairs, fault.Fault{Kind: fault.Restart, Nodes: server}))
}

func allServers(s *Settings) []NodeID {
	voters, observers := memberIDs(s)
	return slices.Concat(voters, observers, spareIDs(s))
}

// countWrites returns the number of writes that the clients of the trial have sent.
func (w *liveWorker) countWrites() (n int) {
	if w.handler.safety == nil {
		return 0
	}
	for op := range w.handler.safety.History.Ops() {
		if op.Kind == safety.Write {
			n++
		}
	}
	return n
}
