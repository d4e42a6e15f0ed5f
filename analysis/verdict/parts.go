package verdict

import (
	"math"

	"raftzab/analysis"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A partRow describes the reads of one role or region in a trial. Its file records neither the new leader nor which values are
// lower bounds, so both come from the trial's row.
type partRow struct {
	row
	trial       *results.Trial
	fallsBehind bool // whether its staleness may still have been growing when the trial ended
}

func (p partRow) Value(column string) any {
	if column == "leader" {
		return p.trial.Leader
	}
	return p.row.Value(column)
}

func (p partRow) State(column string) results.State {
	s := p.row.State(column)
	switch column {
	case "leader":
		return p.trial.State(column)
	case "k_max", "k_p99", "t_max_ms", "t_p99_ms":
		if p.fallsBehind && s.Low > 0 {
			s.High, s.Reason = math.Inf(1), states.Unfinished
		}
	}
	return s
}

// A roleRow gives a row of the reads file the columns of the trials file, where stale is a fraction instead of a count.
type roleRow struct{ *results.Reads }

func (r roleRow) Value(column string) any {
	switch column {
	case "stale":
		return results.Number(r.Stale) / results.Number(r.Reads.Reads)
	case "reads_failed":
		return results.Number(r.Refused + r.Unanswered)
	}
	return r.Reads.Value(column)
}

func (r roleRow) State(column string) results.State {
	if column == "stale" || column == "reads_failed" {
		x := float64(r.Value(column).(results.Number))
		return results.State{Low: x, High: x}
	}
	return r.Reads.State(column)
}

// partsOf returns the rows of a cell's roles or regions, for the trials that statistics include.
func (d *Data) partsOf(c *Cell, r *rowSelector) (rows []row) {
	trials := map[int]*results.Trial{}
	for t := range d.trialsOf(c).Rows.All() {
		trials[t.Trial] = new(*t)
	}
	usualAge := usualAgeOf(d.described[c.String()])
	add := func(part row, trial int, age results.Number) {
		switch t := trials[trial]; {
		case t == nil:
			rows = append(rows, part)
		case t.LeftOut() == "":
			// The files do not name the server that fell behind, but it has answered an unusually stale read.
			isUnusual := float64(age) > usualAge || age == t.TimeMost
			rows = append(rows, partRow{part, t, isUnusual && analysis.RangeOf(t, "t_max_ms").IsOpen()})
		}
	}
	if r.byRegion() {
		for _, x := range d.regions[c.String()] {
			add(x, x.Trial, x.TimeMost)
		}
		return rows
	}
	reads := d.reads[c.String()]
	for i := range reads {
		if x := &reads[i]; r.reads {
			add(x, x.Trial, x.TimeMost)
		} else {
			add(roleRow{x}, x.Trial, x.TimeMost)
		}
	}
	return rows
}

// usualAgeOf returns the staleness in ms up to which no server of a cell counts as falling behind.
func usualAgeOf(c *results.Cell) float64 {
	if c == nil {
		return 0
	}
	s := settings.Of(c.Settings)
	_, timeout := settings.Timeout(s, c.Protocol())
	return settings.Milliseconds(settings.UsualStaleness(s.Observe, settings.Duration(timeout)))
}
