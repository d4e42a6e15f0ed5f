package verdict

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// rangeIn returns what is known of a column or a swept key in a row.
func (f Field) rangeIn(t row) analysis.Range {
	text, isText := t.Value(string(f)).(string)
	if !isText {
		return analysis.RangeOf(t, string(f))
	}
	if x, err := strconv.ParseFloat(text, 64); err == nil {
		return analysis.Exact(x)
	}
	return analysis.Absent
}

func falseIfAbsent(truth analysis.Range) analysis.Range {
	if truth.IsAbsent() {
		return analysis.False
	}
	return truth
}

// test reports whether a row certainly meets the condition.
func (c Condition) test(t row) bool { return c.truth(t) == analysis.True }

// selects returns whether a row meets all conditions on trials: true, false or open.
func (r *rowSelector) selects(t row) analysis.Range {
	all := analysis.True
	for i := range r.where {
		if w := &r.where[i]; w.perTrial {
			all = all.Combine(w.truth(t), math.Min)
		}
	}
	return all
}

// selectCells returns the cells that r selects and that match e.combination.
func (e *evaluation) selectCells(r rowSelector) (cells []*Cell) {
	fixed := r.fixedKeys()
	combination := slices.DeleteFunc(slices.Clone(e.combination), func(s results.Setting) bool {
		return slices.Contains(fixed, s.Key) && compares(e.operands, s.Key)
	})
	for _, i := range e.scope.matching(r.system, combination) {
		c := &e.scope.Cells[i]
		if !r.bare && catalog.IsModel(c.System, c.Mode) != r.model {
			continue
		}
		row := c.keyRow()
		if e.series != nil && e.series.Where != nil && !e.series.Where(c) || slices.ContainsFunc(r.where, func(w Condition) bool { return !w.perTrial && !w.test(row) }) {
			continue
		}
		cells = append(cells, c)
	}
	return cells
}

// leftOut counts the trials that are not in a sample, as the fields of Value do.
type leftOut struct{ unfinished, withoutFault, absent int }

func (l leftOut) total() int { return l.unfinished + l.withoutFault + l.absent }

// collectSample collects the values of a column from the rows that r selects.
func (e *evaluation) collectSample(r rowSelector, of func(t row) analysis.Range) (analysis.Sample, error) {
	r, err := e.split(r)
	if err != nil {
		return analysis.Sample{}, err
	}
	cells := e.selectCells(r)
	for _, c := range cells {
		e.repeat = e.repeat.Worse(results.RepeatOf(c.Mode, c.System))
	}
	switch {
	case len(cells) == 0:
		reason := fmt.Sprintf("no cell of the scenario is in %s%s", r, e.combinationText())
		return analysis.Sample{}, &analysis.MissingError{Reason: reason, Cause: analysis.NoCell}
	case e.dry:
		return analysis.NewSample([]analysis.Range{analysis.Exact(1)}, []int{0}), nil
	}
	g, err := e.gatherOnce(&r, cells, of)
	if g.left.total() > e.leftOut.total() {
		e.leftOut = g.left
	}
	if err == nil {
		e.recordSource(&r, cells)
	}
	return g.Sample, err
}

// A gathered is a sample, and what it lacks.
type gathered struct {
	analysis.Sample
	left leftOut
}

// gather reads the sample of some cells.
func (e *evaluation) gather(r *rowSelector, cells []*Cell, of func(t row) analysis.Range) (gathered, error) {
	var values, prolonged []analysis.Range
	var units []int
	var left leftOut
	withValue, repeats := 0, 0
	isTotal := r.hasTotals()
	mostRounds, roundCost := results.Number(0), 0.0
	for _, c := range cells {
		cell := e.data.trialsOf(c)
		begun := cell.Begun()
		left.withoutFault += cell.Trials() - begun.Len()
		left.absent += cell.Failed
		if analysis.IsChance(e.data.described[c.String()], begun, r.columns...) {
			return gathered{}, &analysis.MissingError{Reason: "too few reads: " + analysis.FewReadsReason, Cause: analysis.FewReads}
		}
		rows := e.data.rowsOf(c, r)
		measured := r.isMeasuredIn(rows)
		prolong := e.data.prolonger(c, of)
		counted, trials := make([]int, 0, begun.Len()), make([]int, 0, begun.Len())
		values = slices.Grow(values, begun.Len())
		for t := range rows {
			x, trial := of(t), trialOf(t)
			hasValue := measured && !x.IsAbsent()
			if hasValue {
				counted = append(counted, trial)
			}
			switch selected := r.selects(t); {
			case selected == analysis.False:
			case !hasValue:
				left.absent++
			case selected.IsOpen():
				left.unfinished++
			default:
				values = append(values, x)
				if isTotal {
					prolonged = append(prolonged, prolong(t, x))
				}
				trials = append(trials, trial)
				if t, ok := t.(*results.Trial); ok && t.Rounds > mostRounds {
					mostRounds = t.Rounds
				}
			}
		}
		n := analysis.Distinct(counted)
		if n < e.minTrials {
			return gathered{}, e.data.tooFewTrials(c, r, n, e.minTrials)
		}
		withValue += n
		if r.byRole() || r.byRegion() {
			repeats += len(trials) - analysis.Distinct(slices.Clone(trials))
		}
		roundCost = max(roundCost, e.data.roundCosts[c.String()])
		units = appendUnits(units, cell.UnitsOf(trials), c.Mode)
	}
	if len(values) == 0 {
		return gathered{left: left}, e.emptySample(r, cells, withValue)
	}
	sample := analysis.NewSample(values, units)
	sample.Prolong(prolonged)
	sample.LeftOut, sample.Repeats = left.withoutFault+left.unfinished, repeats
	if mostRounds == 1 && !r.selectsByRounds() {
		sample.UnseenRound = roundCost
	}
	return gathered{sample, left}, nil
}

func trialOf(r row) int {
	if t, ok := r.(*results.Trial); ok {
		return t.Trial
	}
	return int(r.Value("trial").(results.Number))
}

// prolonger returns a function that gives the value x of a row after a longer observation; see analysis.Prolonged.
func (d *Data) prolonger(c *Cell, of func(row) analysis.Range) func(t row, x analysis.Range) analysis.Range {
	described := d.described[c.String()]
	if described == nil {
		return func(_ row, x analysis.Range) analysis.Range { return x }
	}
	s := settings.Of(described.Settings)
	return func(t row, x analysis.Range) analysis.Range {
		trial, _ := t.(*results.Trial)
		if part, ok := t.(partRow); ok {
			trial = part.trial
		}
		if trial == nil || !analysis.NotRecovered(trial, s) {
			return x
		}
		return of(prolongedRow{t})
	}
}

type prolongedRow struct{ row }

func (p prolongedRow) State(name string) results.State {
	return analysis.Prolonged{Row: p.row}.State(name)
}

// selectsByRounds reports whether a condition can have excluded the trials with a second round. A lower limit
// cannot, because a second round only adds to the times and counts.
func (r *rowSelector) selectsByRounds() bool {
	return slices.ContainsFunc(r.where, func(w Condition) bool {
		return !expression.Parse(w.text).IsLowerLimit() && slices.ContainsFunc(w.columns, func(name string) bool {
			return strings.HasSuffix(name, "rounds") || name == "split_votes" || results.ColumnOf(name).Elects
		})
	})
}

// isMeasuredIn applies analysis.Measures to the numeric columns that r reads, in the rows that it selects.
func (r *rowSelector) isMeasuredIn(rows iter.Seq[row]) bool {
	isPart := r.byRole() || r.byRegion() // one role or region can have enough requests, while another has too few
	lacking, hasRows := slices.Clone(r.columns), false
	for t := range rows {
		if isPart && r.selects(t) == analysis.False {
			continue
		}
		lacking = slices.DeleteFunc(lacking, func(column string) bool {
			_, isNumeric := t.Value(column).(results.Number)
			return !isNumeric || analysis.IsMeasured(t.State(column))
		})
		hasRows = true
		if len(lacking) == 0 {
			return true
		}
	}
	return !hasRows
}

// appendUnits gives simulated trials even numbers, and all other trials odd numbers. So an interval never pairs a
// simulated trial with a live trial.
func appendUnits(all, units []int, mode string) []int {
	all = slices.Grow(all, len(units))
	for _, unit := range units {
		unit *= 2
		if mode != "sim" {
			unit++
		}
		all = append(all, unit)
	}
	return all
}
