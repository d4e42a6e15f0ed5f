package summary

import (
	"math"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// An Estimate is the value of a column's statistic in one cell, with its warnings.
type Estimate struct {
	Cell              analysis.ID
	Column, Statistic string
	verdict.Value
}

// MainColumns returns the numeric columns that matter in some results: the ranked ones, and those that the scenario asks for.
func MainColumns(m *results.Manifest) (names []string) {
	isAsked := func(c results.Column) bool {
		isNamed := func(cell results.Cell) bool { return slices.Contains(settings.Of(cell.Settings).Columns, c.Name) }
		return c.Rank == 0 && (c.Group == "phase" || slices.ContainsFunc(m.Cells, isNamed))
	}
	asked := slices.DeleteFunc(slices.Clone(results.Columns), func(c results.Column) bool { return !isAsked(c) })
	for _, c := range analysis.WithCounters(slices.Concat(results.Ranked, asked), m) {
		if !c.HasNames() {
			names = append(names, c.Name)
		}
	}
	return names
}

// Estimates returns the statistics of some columns, by cell. It omits the values that a cell lacks. If files of trials are
// missing, it returns the medians among the stored summaries instead.
func Estimates(d *results.Data, stored []results.Summary, columns []string) (all []Estimate) {
	if d.Trials.Len() == 0 || d.Missing != nil {
		finder := warning.In(d).ForStored()
		for _, s := range stored {
			if slices.Contains(columns, s.Measure) {
				all = append(all, StoredMedian(&s, finder))
			}
		}
		return all
	}
	e := newEstimator(d)
	for i := range d.Manifest.Cells {
		cell := &d.Manifest.Cells[i]
		for _, name := range columns {
			if !mayMeasure(cell, results.ColumnOf(name)) {
				continue
			}
			if x, ok := e.estimate(warning.IDOf(cell), name, d.StatisticOf(name)); ok {
				all = append(all, x)
			}
		}
	}
	return all
}

// mayMeasure rules out optional columns by a cell's settings, because finding that no trial has a value takes as long as a mean.
func mayMeasure(cell *results.Cell, c results.Column) bool {
	switch s := settings.Of(cell.Settings); c.Group {
	case "columns":
		return slices.Contains(s.Columns, c.Name) || slices.Contains(cell.DefaultColumns, c.Name)
	case "workload":
		return s.Workload.Clients > 0
	case "observe":
		return s.Observe > 0
	case "probes":
		return settings.HasWriters(s)
	}
	return true
}

// StoredMedian returns the median of a summary as an estimate.
func StoredMedian(s *results.Summary, finder *warning.Finder) Estimate {
	orCensored := func(x results.Number) float64 { // the file has an empty field for a censored value
		if !analysis.Finite(x) {
			return math.Inf(1)
		}
		return float64(x)
	}
	v := verdict.Value{X: orCensored(s.Median), N: s.N, Censored: s.Censored, Warning: s.Warning, Absent: analysis.LeftOutOf(s)}
	switch {
	case s.N == 0:
		v.X = math.NaN()
	case !analysis.Finite(s.Median):
		v.Bounds = &metric.Interval{Low: float64(s.AtLeast), High: orCensored(s.AtMost)}
	}
	if s.N >= results.LeastForInterval {
		v.Interval = &metric.Interval{Low: orCensored(s.Low), High: orCensored(s.High)}
	}
	v.SetFindings(finder.OfSummary(s))
	return Estimate{analysis.IDOf(s), s.Measure, "median(" + s.Measure + ")", v}
}

// An estimator evaluates expressions in the cells of some results.
type estimator struct {
	rows     *verdict.Data
	scope    verdict.Scope
	compiled map[string]*verdict.Measure // nil if the results lack a column of the expression
}

func newEstimator(d *results.Data) *estimator {
	e := &estimator{verdict.DataOf(d), verdict.ScopeOf(d), map[string]*verdict.Measure{}}
	e.scope.Watched = false // an observed trial has its election too
	return e
}

// estimate reports false if the cell has no value.
func (e *estimator) estimate(cell analysis.ID, column, statistic string) (Estimate, bool) {
	m, isKnown := e.compiled[statistic]
	if !isKnown {
		m, _ = verdict.CompileMeasure(statistic, e.scope)
		e.compiled[statistic] = m
	}
	if m == nil {
		return Estimate{}, false
	}
	v, err := m.Value(e.rows, verdict.SeriesOf(cell), 0)
	return Estimate{cell, column, statistic, v}, err == nil && v.N > 0
}
