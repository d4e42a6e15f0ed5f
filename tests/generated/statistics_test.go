package generated

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"raftzab/analysis"
	"raftzab/analysis/summary"
	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/internal/results"
)

// dataOf returns results with one cell.
func dataOf(cell *run.Cell, rows []results.Trial) *results.Data {
	settings, err := json.Marshal(cell.Settings)
	if err != nil {
		panic(err)
	}
	d := &results.Data{Trials: results.RowsOf(rows...)}
	d.Manifest.Added = results.Added
	d.Manifest.Cells = []results.Cell{{Mode: "sim", System: cell.System, Trials: cell.Trials, Settings: settings}}
	return d
}

// measures caches the compiled expressions. With too few trials for an interval, an evaluation does not change them.
var measures sync.Map

// evaluate returns the value of an expression as figures get it. It reports false if no trial has a value.
func evaluate(text, system string, rows []results.Trial) (verdict.Value, bool) {
	key := [2]string{text, system}
	m, ok := measures.Load(key)
	if !ok {
		var err error
		scope := verdict.Scope{Cells: []verdict.Cell{{Mode: "sim", System: system}}, Columns: append([]string{"*"}, checkedTypes...)}
		m, err = verdict.CompileMeasure(text, scope)
		if err != nil {
			panic(err)
		}
		measures.Store(key, m)
	}
	var d verdict.Data
	d.Add(rows...)
	v, err := m.(*verdict.Measure).Value(&d, &verdict.Series{System: system}, 1)
	if err != nil && !errors.Is(err, verdict.ErrAbsent) {
		panic(err)
	}
	return v, err == nil
}

var absent = results.State{Low: empty, High: empty}

func stateOfValue(v verdict.Value, ok bool) results.State {
	switch {
	case !ok:
		return absent
	case v.Bounds != nil:
		return results.State{Low: v.Bounds.Low, High: v.Bounds.High}
	}
	return results.State{Low: v.X, High: v.X}
}

// stateOfMedian returns what the summary says of a column.
func stateOfMedian(d *results.Data, column string) results.State {
	firstKnown := func(all ...results.Number) float64 {
		return float64(all[slices.IndexFunc(all, func(x results.Number) bool { return !math.IsNaN(float64(x)) })])
	}
	inf := results.Number(math.Inf(1))
	for _, s := range summary.Of(d) {
		if s.Measure == column && s.N > 0 { // a cell whose trials are all left out has a row too
			return results.State{Low: firstKnown(s.Median, s.AtLeast, -inf), High: firstKnown(s.Median, s.AtMost, inf)}
		}
	}
	return absent
}

// compareStatistics checks that the statistics of a column in a short run agree with those in the long run.
func (c *comparison) compareStatistics(column *results.Column, short, long []results.Trial) error {
	var errs []error
	compare := func(text string, early, late results.State) {
		c.counts.add("statistics")
		overlaps := isOpen(late) && early.Low <= late.High && late.Low <= early.High // a longer run can have a weaker bound
		if !overlaps && !allows(early, late) {
			errs = append(errs, fmt.Errorf("%s is %v, but later %v", text, early, late))
		}
	}
	forms := []string{"median(%s)", "max(%[1]s) - min(%[1]s)", "share(%s > 0)", "share(%s == 1)"}
	if column.Unit == "ms" {
		forms = append(forms[:2], "share(%s <= 200)")
	}
	for _, form := range []string{"mean(%s)", pick(c.random, forms...)} {
		text := fmt.Sprintf(form, column.Name)
		compare(text, stateOfValue(evaluate(text, c.cell.System, short)), stateOfValue(evaluate(text, c.cell.System, long)))
	}
	if column.Summary > 0 && c.random.IntN(6) == 0 { // a summary is slow, because it has all columns
		early, late := stateOfMedian(dataOf(c.cell, short), column.Name), stateOfMedian(dataOf(c.cell, long), column.Name)
		compare("summary of "+column.Name, early, late)
	}
	return errors.Join(errs...)
}

// checkAccounts checks that the trials in a statistic and those that it leaves out add up to the trials that ran.
func checkAccounts(g *generator, cell *run.Cell, rows []results.Trial) error {
	summaries := map[string]results.Summary{}
	for _, s := range summary.Of(dataOf(cell, rows)) {
		if s.N+int(s.LeftOut) != cell.Trials || s.Censored > s.N {
			return fmt.Errorf("the summary does not account for %d trials: %+v", cell.Trials, s)
		}
		summaries[s.Measure] = s
	}
	for _, column := range columnsOf(cell) {
		hasValue := func(row results.Trial) bool { return !isAbsent(row.State(column.Name)) }
		if !column.Numeric || g.IntN(8) > 0 || !slices.ContainsFunc(rows, hasValue) { // evaluations are slow
			continue
		}
		of := func(form string) verdict.Value {
			v, _ := evaluate(fmt.Sprintf(form, column.Name), cell.System, rows)
			return v
		}
		all := of("mean(%s)")
		want, d := all, dataOf(cell, rows)
		if analysis.IsChance(&d.Manifest.Cells[0], analysis.Cells(d)[0].Begun(), column.Name) {
			want = verdict.Value{} // as in figures, which have the manifest
		}
		if s := summaries[column.Name]; column.Summary > 0 && (want.N != s.N || want.Censored != s.Censored) {
			return fmt.Errorf("summary and figures count different trials: %+v and %+v", s, all)
		}
		// A condition and its opposite divide the trials, apart from those for which both are open.
		halves, other := of("n(where(%[1]s, %[1]s > 1))"), of("n(where(%[1]s, %[1]s <= 1))")
		if halves.N == 0 {
			halves, other = other, halves
		}
		halves.N += other.N
		halves.Absent = all.Absent
		for _, v := range []verdict.Value{all, of("share(%s > 0)"), halves} {
			if v.N > 0 && v.N+v.Unfinished+v.WithoutFault+v.Absent != cell.Trials {
				return fmt.Errorf("a statistic of %s does not account for %d trials: %+v", column.Name, cell.Trials, v)
			}
		}
	}
	return nil
}
