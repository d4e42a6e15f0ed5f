package table

import (
	"errors"
	"math"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/difference"
	"raftzab/analysis/estimate"
	cellsummary "raftzab/analysis/summary"
	"raftzab/analysis/verdict"
	"raftzab/experiments/runner"
	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
)

// An estimator gets estimates from the trials of a scenario. If the data files are missing, it uses the summaries.
//
// Its Cells are those of the table. Only in the table of all partitions does one of them stand for several of the scenario.
type estimator struct {
	runner.Measurement
	scope  verdict.Scope
	byCell map[string][]results.Summary
}

func newEstimator(m *runner.Measurement) *estimator {
	s := m.Scenario
	e := &estimator{
		Measurement: *m,
		scope:       verdict.Scope{Columns: s.Asked(), Reads: s.Reads(), Regions: s.Regions(), Latencies: s.Latencies()},
		byCell:      map[string][]results.Summary{},
	}
	for _, c := range m.Cells {
		e.scope.Cells = append(e.scope.Cells, verdict.Cell(c.ID))
	}
	for _, s := range m.Summaries {
		key := analysis.IDOf(&s).Key()
		e.byCell[key] = append(e.byCell[key], s)
	}
	return e
}

// A quantity is a measure with its readings.
type quantity struct {
	measure
	readings []reading // by cell
	isShare  bool      // 1 means 100%, although the table may not say so
}

// all reports whether all readings that are not empty meet a condition.
func (q *quantity) all(meet func(reading) bool) bool {
	return !slices.ContainsFunc(q.readings, func(r reading) bool { return !r.isEmpty() && !meet(r) })
}

func (q *quantity) isEmpty() bool { return q.all(reading.isEmpty) }

// A reading is what a cell has of a measure: a number, or words in its place, or nothing.
type reading struct {
	*verdict.Value
	slowest *verdict.Value // can be nil
	words   string

	outliers *string // see outliersOf; nil until it is needed
}

func (r reading) isEmpty() bool { return r.Value == nil && r.words == "" }
func (r reading) isZero() bool  { return r.Value != nil && r.X == 0 && r.Bounds == nil }

// hasSpread reports whether the slowest value says more than the typical one.
func (r reading) hasSpread() bool {
	const noise = 1e-6
	return r.slowest != nil && (r.Value == nil || leastOf(r.slowest) > leastOf(r.Value)*(1+noise) || (r.Bounds == nil) != (r.slowest.Bounds == nil))
}

func leastOf(v *verdict.Value) float64 {
	if v.Bounds != nil {
		return v.Bounds.Low
	}
	return v.X
}

// estimate returns nil if no cell has a reading. Without trials, only the medians of the summary file are known.
func (s *summary) estimate(x measure) *quantity {
	if c := summarizedBy[x.expression]; c.Numeric && (s.Data == nil || isPercentile(c.Name) && !s.scope.Latencies) {
		median := newMeasure("median(" + c.Name + ")")
		x.expression, x.heading, x.inPercent = median.expression, median.heading, median.inPercent
	}
	if q := s.read(x); !q.isEmpty() {
		return q
	}
	return nil
}

func (s *summary) read(x measure) *quantity {
	q := &quantity{measure: x, readings: make([]reading, len(s.Cells))}
	compiled, _ := verdict.CompileMeasure(x.expression, s.scope) // a usual measure can name a column that the scenario lacks
	slowest, _ := verdict.CompileMeasure(x.slowest(), s.scope)
	if compiled != nil {
		q.isShare = estimate.IsShare(compiled)
		q.inPercent = q.inPercent || q.isShare && estimate.SaysPercent(x.heading) // a figure's ratio
	}
	for i, c := range s.Cells {
		r, settings := &q.readings[i], &c.Spec.Settings
		switch {
		case x.selects != nil && !x.selects(c), !x.suits(settings):
		case hasNames(x.expression):
			r.words = s.frequencies(c, x.expression, namer(x.expression, settings))
		default:
			r.Value, r.words = s.valueIn(c, x.expression, compiled)
			r.slowest, _ = s.valueIn(c, x.slowest(), slowest)
			if why := whyNoValue(x, r.Value, c); why != "" && !(s.Verbose && r.Value != nil) {
				*r = reading{words: why}
			}
			if (r.words == noRecovery || r.words == noElection) && x.column() != "elect_ms" && x.column() != analysis.LongestWait {
				*r = reading{} // these two say it for all
			}
		}
	}
	hasSpread := slices.ContainsFunc(q.readings, reading.hasSpread)
	for _, g := range s.grids {
		if !hasSpread || !q.hasEqualSamples(g.cells) {
			for _, i := range g.cells {
				q.readings[i].slowest = nil
			}
		}
	}
	return q
}

// hasEqualSamples reports whether the slowest values of some cells can be compared. A maximum grows with its sample.
func (q *quantity) hasEqualSamples(cells []int) bool {
	const nearlyEqual = 1.1 // random arrivals give each cell a few more or fewer requests
	least, most := math.MaxInt, 0
	for _, i := range cells {
		if v := q.readings[i].slowest; v != nil {
			n := max(v.N, v.Requests)
			least, most = min(least, n), max(most, n)
		}
	}
	return float64(most) <= nearlyEqual*float64(least)
}

// valueIn returns the value of an expression in a cell. If the cell has too little data for it, the words say so.
func (s *summary) valueIn(c runner.Cell, text string, compiled *verdict.Measure) (_ *verdict.Value, words string) {
	if compiled == nil {
		return nil, ""
	}
	if s.Data == nil {
		for _, stored := range s.byCell[c.Key()] {
			if x := cellsummary.StoredMedian(&stored, s.Warnings.Finder()); x.Statistic == text && x.N > 0 {
				return &x.Value, ""
			}
		}
		return nil, ""
	}
	v, err := compiled.Value(s.Data, verdict.SeriesOf(c.ID), s.Scenario.Seed)
	if missing, ok := errors.AsType[*analysis.MissingError](err); ok {
		return nil, missing.Cause.Lack()
	}
	if err != nil || v.N == 0 {
		return nil, ""
	}
	return &v, ""
}

const (
	noElection = "no election"
	noRecovery = "no recovery"
)

// whyNoValue returns what happened in a cell instead of the measurement, or "".
func whyNoValue(x measure, v *verdict.Value, c runner.Cell) string {
	inAll := func(match func(*results.Trial) bool) bool { return count(c, match) == max(1, c.Begun().Len()) }
	healthy := difference.HealthyStall(&c.Spec.Settings)
	hasNoStall := func(t *results.Trial) bool { return analysis.RangeOf(t, analysis.LongestWait).High <= healthy }
	switch family := results.ColumnOf(x.column()).Family; {
	case v != nil && x.isOfSpeed() && needsCPU(c):
		return noCPU
	case v != nil && x.column() == "t_max_ms" && inAll(isFresh) && analysis.HasFewReads(c.Begun(), &c.Spec.Settings):
		return analysis.FewReads.Lack()
	case x.column() == "settled" && x.isUsual && inAll(analysis.EndsWithoutMajority):
		return noRecovery
	case x.column() == column.Outage && x.isUsual && inAll(func(t *results.Trial) bool { return t.LeaderStayed == 1 }):
		return noElection // its value is then a write stall
	case x.column() == analysis.LongestWait && x.isUsual && c.Spec.Settings.Observe > 0 && inAll(hasNoStall):
		return number.Bounded(math.Inf(-1), healthy, 2) // the longest gap between healthy writes grows with observe
	case v != nil && v.Bounds == nil:
	case v != nil && (family == column.Election || family == column.Outage) && inAll(analysis.EndsWithoutMajority):
		return noRecovery
	case family == column.Election && hasFault(c) && inAll(hasNoElection):
		return noElection
	}
	return ""
}

func isFresh(t *results.Trial) bool { return !(t.Stale > 0) }

// hasNoElection also holds for a trial that ended too soon to rule out a later election, if no server had begun one.
func hasNoElection(t *results.Trial) bool {
	elect := analysis.RangeOf(t, "elect_ms")
	hasBegun := elect.IsOpen() && (elect.Low > 0 || t.DetectMS >= 0)
	return t.LeaderStayed == 1 || t.LeaderChanges == 0 && t.Terms == 0 && !hasBegun
}

// suits reports whether a measure has a meaning in a cell. Observing a healthy cluster is not about its first election.
func (m measure) suits(s *settings.Settings) bool {
	columns := m.tree().Columns()
	isOfElection := func(name string) bool { return results.ColumnOf(name).Name != "" && !results.ColumnOf(name).Observed }
	return !(m.isUsual && slices.ContainsFunc(columns, isOfElection) && !settings.StudiesElection(s)) &&
		!(s.Workload.Reads == 0 && slices.Contains(columns, "reads_failed")) &&
		!(s.Workload.Reads == 1 && slices.Contains(columns, "writes_failed"))
}
