// Package summary reduces the trials of each cell to a few numbers.
//
// [Estimates] gives each column its own statistic, for the report and the paper, and [Compare] does so for two results.
// [Of] gives the medians of the summary file, which outlive the trials.
package summary

import (
	"math"
	"slices"
	"strconv"
	"sync"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

// Of returns one summary for each cell and each summarized column, in the order of the cells. It omits a
// column if no trial of the cell has a value or a bound. But a cell in which all trials are left out has summaries
// with N = 0.
func Of(d *results.Data) (all []results.Summary) {
	m, cells := &d.Manifest, analysis.Cells(d)
	columns := slices.DeleteFunc(slices.Clone(results.Columns), func(c results.Column) bool { return c.Summary == 0 })
	slices.SortStableFunc(columns, func(a, b results.Column) int { return a.Summary - b.Summary })
	columns = analysis.WithCounters(columns, m)
	measured := sync.OnceValue(func() []string { return measuredColumns(cells, columns) })
	for _, cell := range cells {
		if cell.IsLeftOut() {
			all = append(all, emptySummaries(cell, measured())...)
			continue
		}
		for _, column := range columns {
			x := cell.Sample(column.Name)
			if x.N() == 0 {
				continue
			}
			s := cell.Summary(column.Name, x)
			exact := s
			for _, n := range []*results.Number{&s.Median, &s.Low, &s.High, &s.P5, &s.P95, &s.AtLeast, &s.AtMost} {
				*n = roundNumber(float64(*n))
			}
			if s.Low == s.High && exact.High-exact.Low > 1e-9 { // Different ends must not become equal.
				fields := estimate.OfMedian(&exact).Fields(4)
				s.Median = results.Number(number.Parse(fields.Value))
				s.Low = results.Number(number.Parse(fields.Low))
				s.High = results.Number(number.Parse(fields.High))
			}
			all = append(all, s)
		}
	}
	return all
}

// Current returns the summaries that outputs show instead of the stored ones, and the findings of each. Those of an earlier
// version can lack values or be wrong. They are computed again if d has all rows, and otherwise their findings say what is wrong.
func Current(stored []results.Summary, d *results.Data, finder *warning.Finder) ([]results.Summary, []warning.Findings) {
	all := stored
	if d.Trials.Len() > 0 && d.Missing == nil && (results.AreOutdated(stored) || finder.HasWrongStatistics()) {
		all = Of(d)
	} else {
		finder = finder.ForStored()
	}
	var found []warning.Findings
	for i := range all {
		found = append(found, finder.OfSummary(&all[i]))
	}
	return all, found
}

// measuredColumns returns the names of the columns that some cell has. If there are none, it returns the first name.
func measuredColumns(cells []*analysis.Cell, columns []results.Column) (names []string) {
	for _, column := range columns {
		if slices.ContainsFunc(cells, func(c *analysis.Cell) bool { return analysis.Measures(c.Rows, column.Name) }) {
			names = append(names, column.Name)
		}
	}
	if names == nil {
		return []string{columns[0].Name}
	}
	return names
}

// emptySummaries returns the summaries of a cell in which all trials are left out.
func emptySummaries(c *analysis.Cell, columns []string) (all []results.Summary) {
	for _, column := range columns {
		all = append(all, c.Summary(column, analysis.Sample{}))
	}
	return all
}

// roundNumber rounds x to four significant digits. Numbers of 100 or more are rounded to one decimal place
// instead. An infinite (censored) value becomes results.None.
func roundNumber(x float64) results.Number {
	if math.IsInf(x, 0) {
		return results.None
	}
	text := strconv.FormatFloat(x, 'g', 4, 64)
	if math.Abs(x) >= 100 {
		text = strconv.FormatFloat(x, 'f', 1, 64)
	}
	short, err := strconv.ParseFloat(text, 64)
	if err != nil {
		panic(err) // The output of FormatFloat always parses.
	}
	return results.Number(short)
}
