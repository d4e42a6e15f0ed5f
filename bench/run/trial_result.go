package run

import (
	"fmt"

	"raftzab/results"
)

// Told is what a trial has to say; Reads, Windows, Moments and Visible where its cell has a workload
// that does.
type TrialResult struct {
	Rows     []results.Trial
	Reads    []results.Reads
	Windows  []results.Window
	Moments  []results.Moment
	Visible  []results.Visibility // not in files of its own: the rows of all trials of a cell add up
	Checksum uint64               // over its events; those of trials add up
	Breaches []*Violation
}

// add takes in what another has to say, but for checksum and breaches.
func (t *TrialResult) add(o *TrialResult) {
	t.Rows, t.Reads = append(t.Rows, o.Rows...), append(t.Reads, o.Reads...)
	t.Windows, t.Moments, t.Visible = append(t.Windows, o.Windows...), append(t.Moments, o.Moments...), append(t.Visible, o.Visible...)
}

// A Breach says what went wrong in a trial, and how to see it again.
type Violation struct {
	Cell   *Cell
	Trial  int
	Probed bool
	What   string
}

func (b *Violation) String() string {
	text := fmt.Sprintf("%s: trial %d: %s", b.Cell, b.Trial, b.What)
	if s, err := Lookup(b.Cell.System); err == nil && s.Reproducible && b.Cell.Mode == Sim {
		text += "\nto replay it: " + b.Cell.replayCommand(b.Trial, b.Probed)
	}
	return text
}

// row begins the row of a trial.
func (c *Cell) row(trial int, probed bool) results.Trial {
	row := results.NewTrial()
	row.Scenario, row.Case, row.Mode, row.System, row.Swept = c.Scenario, c.Case, string(c.Mode), c.System, c.Swept
	row.Trial, row.Seed, row.Probed, row.Outcome = trial, c.Seed, probed, results.OK
	return row
}

// failed is the row of a trial that the world has failed.
func (c *Cell) failedRow(trial int, probed bool) results.Trial {
	row := c.row(trial, probed)
	row.Outcome = results.Failed
	return row
}

// row reports the trial; inside says whether messages and waits could be seen.
func (h *trialHandler) row(trial int, seesMessages bool) results.Trial {
	row := h.cell.row(trial, h.probed)
	h.failover.report(&row, seesMessages)
	h.availability.report(&row)
	h.join.report(&row)
	h.timers.report(&row)
	h.splitBrain.report(&row)
	h.recovery.report(&row, seesMessages)
	if h.load != nil {
		h.load.report(&row, h.now, h.cell.Settings.Workload.mode())
	}
	if h.probed && h.probes.outage >= 0 {
		row.OutageMS = milliseconds(h.probes.outage)
	}
	if !h.done() {
		row.Outcome = results.Censored
		if next := h.scheduler.Next(); !h.failover.begun && next != 0 && next <= h.now-h.base+pollInterval {
			row.Leader = 0 // a fault is due, and waits for a leader
		}
	}
	if h.readViolation() != "" {
		row.Outcome = results.Violated
	}
	return row
}

// clients are what the trial that row reports has to say of them.
func (h *trialHandler) clientRows(row *results.Trial) (result TrialResult) {
	result.Moments = h.timeline.rows(row)
	if h.load == nil {
		return result
	}
	w := &h.cell.Settings.Workload
	result.Reads, result.Windows = h.load.readRows(row, w.mode()), h.load.windowRows(row)
	if w.Batches > 0 {
		result.Visible = h.load.visibilityRows(row, w.mode(), row.Trial*w.Batches/h.cell.Trials)
	}
	return result
}

// breach says what broke a promise to clients; empty: nothing did.
func (h *trialHandler) readViolation() string {
	if h.load != nil {
		if v := h.load.stale.Violation(); v != nil {
			return v.Error()
		}
	}
	return ""
}

// broken is that as a Breach; nil: nothing did.
func (h *trialHandler) violation(trial int, probed bool) *Violation {
	if what := h.readViolation(); what != "" {
		return &Violation{h.cell, trial, probed, what}
	}
	return nil
}
