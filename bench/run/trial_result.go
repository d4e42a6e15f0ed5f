package run

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/internal/meter"
	"raftzab/internal/column"
	"raftzab/internal/column/loss"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// A TrialResult holds the rows of one trial. Rows has one element. The other kinds of rows are
// present only if the scenario asks for them.
type TrialResult struct {
	Rows      []results.Trial
	Reads     []results.Reads
	Regions   []results.Region    `json:",omitempty"`
	Latencies []results.Latencies `json:",omitempty"`
	Windows   []results.Window
	Moments   []results.Moment
	Visible   []results.Visibility // histograms; only their sums over the cell are written to files
	Episodes  []results.Episode    `json:",omitempty"` // only if the trial cannot be replayed; a cell stores few of them
	Replaced  []results.Trial      `json:",omitempty"` // live: the earlier attempts, which were disturbed
	Checksum  uint64               // checksum of the events; Summary.Checksum is the sum over all trials
	Breaches  []*Violation
	Saturated bool `json:",omitempty"` // simulated: cpu.message, without costs that know batches, has kept a core busy

	// Provisional marks a disturbed attempt of a live trial. It stands for the trial until a further attempt replaces it.
	Provisional bool `json:",omitempty"`
}

// A Violation describes a safety violation and identifies the trial in which it occurred.
type Violation struct {
	Cell  *Cell
	Trial int
	What  string
}

func (b *Violation) String() string {
	text := fmt.Sprintf("%s: trial %d: %s", b.Cell, b.Trial, b.What)
	if s, err := Lookup(b.Cell.System); err == nil && s.Reproducible && b.Cell.Mode == Sim {
		text += "\nto replay it: " + b.Cell.ReplayCommand(b.Trial)
	}
	return text
}

// IsMeasured reports whether the violation is a lost write in a scenario that measures lost writes. Such a
// violation does not fail the run.
func (b *Violation) IsMeasured() bool {
	return loss.IsStudied(b.What, b.Cell.Settings.Columns)
}

// newRow returns a row that identifies a trial and has no measurements yet.
func (c *Cell) newRow(trial int) results.Trial {
	row := results.NewTrial()
	row.States = states.Complete
	c.identify(&row, trial)
	return row
}

// identify fills the columns that say which trial a row describes, and sets the outcome "ok".
func (c *Cell) identify(row *results.Trial, trial int) {
	row.Scenario, row.Case, row.Mode, row.System, row.Swept = c.Scenario, c.Case, string(c.Mode), c.System, c.Swept
	row.Trial, row.Seed, row.Probed, row.Outcome = trial, c.Seed, c.Settings.Probe.WritesEarly(), results.OK
}

// failedRow returns the row of a trial in which the driver failed.
func (c *Cell) failedRow(trial int) results.Trial {
	row := c.newRow(trial)
	row.Outcome = results.Failed
	return row
}

// resultRow returns the row of the finished trial, to which its driver can add. It is valid until the next trial.
func (h *trialHandler) resultRow() *meter.Row {
	row := h.meters.FailoverRow()
	h.gate.report(row, &h.cell.Settings)
	h.cell.identify(&row.Trial, h.trial)
	h.meters.Report(row)
	if slices.Contains(h.config.Columns, column.Replies) {
		row.Replies = strings.Join(h.requests.replies, " ")
	}
	if !h.isDone() {
		row.Outcome = results.Censored
		h.reportWaitingFault(row)
	} else if h.config.Observe > 0 && h.lacksMainFault(row) {
		leaveOut(row, states.NoFault)
	}
	if h.meters.Load.Violation() != "" {
		row.Outcome = results.Violated
	}
	return row
}

// reportWaitingFault marks a trial that has reached its limit before its fault or its clients.
func (h *trialHandler) reportWaitingFault(row *meter.Row) {
	next := h.schedule.Next()
	var reason string
	switch {
	case h.gate.closed:
		reason = states.NoLeader
	case h.meters.Election().Begun || next == 0 || h.meters.HasOtherResult():
		return
	case next <= h.now-h.base+pollInterval && h.currentLeader() == protocols.None:
		reason = states.NoLeader
		row.Leader = 0
	case h.schedule.FirstLeft() >= 0:
		reason = states.NoFault
		row.Cause = results.Number(h.schedule.FirstLeft()) // see results.Trial.LacksFault
	default:
		return
	}
	leaveOut(row, reason)
}

// lacksMainFault reports whether an observed window has ended without a fault that was due, and with its first leader. If
// the leader was lost, the trial counts: the fault may wait because the cluster has not recovered.
func (h *trialHandler) lacksMainFault(row *meter.Row) bool {
	return row.LeaderStayed == 1 && h.schedule.IsOverdue(h.now-h.base) && !h.meters.HasOtherResult()
}

func leaveOut(row *meter.Row, reason string) {
	row.States = states.List{{Column: states.Trial, Reason: reason}}
}

// clientRows returns the trial's rows on reads, latencies, time series, visibility and episodes. The given row identifies the
// trial.
func (h *trialHandler) clientRows(row *results.Trial) (result TrialResult) {
	if h.cell.Settings.Timelines.Lists(h.trial) || results.RepeatOf(row.Mode, row.System) != results.Bytes { // the others can be replayed
		result.Moments = h.meters.Moments(row)
	}
	result.Episodes = h.episodeRows(row)
	if h.clients == nil || row.LeftOut() != "" {
		return result
	}
	load := &h.meters.Load
	result.Reads = load.ReadRows(row)
	result.Regions = load.RegionRows(row)
	result.Windows = load.WindowRows(row)
	result.Latencies = load.LatencyRows(row)
	if batches := h.cell.Settings.Workload.Batches; batches > 0 {
		result.Visible = load.VisibilityRows(row, row.Trial*batches/h.cell.Trials)
	}
	return result
}

// newReadViolation returns a Violation if a read violated the guarantee of its read mode. Otherwise it
// returns nil.
func (h *trialHandler) newReadViolation(trial int) *Violation {
	if what := h.meters.Load.Violation(); what != "" {
		return &Violation{h.cell, trial, what}
	}
	return nil
}
