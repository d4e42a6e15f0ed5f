package run

import (
	"fmt"

	"raftzab/results"
)

// Told is what a trial has to say; Reads, Windows, Moments and Visible where its cell has a workload
// that does.
type Told struct {
	Rows     []results.Trial
	Reads    []results.Reads
	Windows  []results.Window
	Moments  []results.Moment
	Visible  []results.Visibility // not in files of its own: the rows of all trials of a cell add up
	Checksum uint64               // over its events; those of trials add up
	Breaches []*Breach
}

// add takes in what another has to say, but for checksum and breaches.
func (t *Told) add(o *Told) {
	t.Rows, t.Reads = append(t.Rows, o.Rows...), append(t.Reads, o.Reads...)
	t.Windows, t.Moments, t.Visible = append(t.Windows, o.Windows...), append(t.Moments, o.Moments...), append(t.Visible, o.Visible...)
}

// A Breach says what went wrong in a trial, and how to see it again.
type Breach struct {
	Cell   *Cell
	Trial  int
	Probed bool
	What   string
}

func (b *Breach) String() string {
	text := fmt.Sprintf("%s: trial %d: %s", b.Cell, b.Trial, b.What)
	if s, err := Lookup(b.Cell.System); err == nil && s.Reproducible && b.Cell.Mode == Sim {
		text += "\nto replay it: " + b.Cell.replay(b.Trial, b.Probed)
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
func (c *Cell) failed(trial int, probed bool) results.Trial {
	row := c.row(trial, probed)
	row.Outcome = results.Failed
	return row
}

// row reports the trial; inside says whether messages and waits could be seen.
func (c *conductor) row(trial int, inside bool) results.Trial {
	row := c.cell.row(trial, c.probed)
	c.election.report(&row, inside)
	c.window.report(&row)
	c.joins.report(&row)
	c.timers.report(&row)
	c.rivals.report(&row)
	c.healing.report(&row, inside)
	if c.load != nil {
		c.load.report(&row, c.now, c.cell.Settings.Workload.mode())
	}
	if c.probed && c.probes.outage >= 0 {
		row.OutageMS = milliseconds(c.probes.outage)
	}
	if !c.done() {
		row.Outcome = results.Censored
		if next := c.schedule.Next(); !c.election.begun && next != 0 && next <= c.now-c.base+look {
			row.Leader = 0 // a fault is due, and waits for a leader
		}
	}
	if c.breach() != "" {
		row.Outcome = results.Violated
	}
	return row
}

// clients are what the trial that row reports has to say of them.
func (c *conductor) clients(row *results.Trial) (told Told) {
	told.Moments = c.timeline.rows(row)
	if c.load == nil {
		return told
	}
	w := &c.cell.Settings.Workload
	told.Reads, told.Windows = c.load.reads(row, w.mode()), c.load.series(row)
	if w.Batches > 0 {
		told.Visible = c.load.histograms(row, w.mode(), row.Trial*w.Batches/c.cell.Trials)
	}
	return told
}

// breach says what broke a promise to clients; empty: nothing did.
func (c *conductor) breach() string {
	if c.load != nil {
		if v := c.load.stale.Violation(); v != nil {
			return v.Error()
		}
	}
	return ""
}

// broken is that as a Breach; nil: nothing did.
func (c *conductor) broken(trial int, probed bool) *Breach {
	if what := c.breach(); what != "" {
		return &Breach{c.cell, trial, probed, what}
	}
	return nil
}
