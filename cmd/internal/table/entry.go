package table

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/column"
	"raftzab/internal/column/latency"
	"raftzab/internal/lists"
	"raftzab/internal/text/number"
)

// A symbol is something in a table that its legend explains.
type symbol int

const (
	intervals symbol = 1 << iota
	deltas
	ties
	percentagePoints
	censoredTrials
	otherN       // a value states its own n
	timeBounds   // a longer trial could turn a bound into a value
	quorumBounds // it could not
	lostQuorum
	tooFewReads
	noneSeen
	noStall
)

// An entry is the text of a reading.
type entry struct {
	value, counts, slowest string // the counts say which trials are behind the value
	symbols                symbol
	needs                  string // what would close the open end of its interval
}

// entryOf puts the reading of a cell into words.
func (s *summary) entryOf(q *quantity, cell int) (x entry) {
	r := q.readings[cell]
	if r.slowest != nil && !r.isEmpty() {
		x.slowest = q.estimateOf(r.slowest).String()
		if hasFailed(r.slowest) {
			x.slowest = "failed"
		}
	}
	if r.Value == nil {
		x.value, x.symbols = r.words, map[string]symbol{noRecovery: lostQuorum, analysis.FewReads.Lack(): tooFewReads}[r.words]
		if strings.HasPrefix(r.words, "≤") {
			x.symbols = noStall
		}
		return x
	}
	v, e := *r.Value, q.estimateOf(r.Value)
	passesOne := v.Interval != nil && v.X <= 1 && 2*v.X-v.Interval.Low > 1 // the short form of the interval does
	switch {
	case hasFailed(&v):
		return entry{value: "too many failed"}
	case q.inPercent && v.Bounds != nil && v.Bounds.High-v.Bounds.Low == 1:
		x.value = number.Unknown
	case !s.Verbose && estimate.NoneSeen(q.expression, v) && !expression.FactsOf(q.column()).Good:
		return entry{value: fmt.Sprint("0/", v.N), symbols: noneSeen} // a bare 0 would hide how little few trials show
	case !s.Verbose && (estimate.NoneSeen(q.expression, v) || e.IsExact() && (e.Texts().Brackets() == "" || s.isConstant(q, cell))):
		e.Interval = nil // it would only say what more trials could show
		x.value = e.String()
	case s.Verbose, !q.inPercent && q.isShare && passesOne:
		x.value = e.String()
	default:
		x.value = e.Short()
	}
	if e.HasOpenEnd() {
		x.needs = v.Needs
	}
	var parts []string
	add := func(applies bool, used symbol, format string, n ...any) {
		if applies {
			x.symbols |= used
		}
		if applies && format != "" {
			parts = append(parts, fmt.Sprintf(format, n...))
		}
	}
	add(e.IsExact() && e.Texts().Brackets() != "", intervals, "")
	add(v.Bounds != nil, quorumBounds, "")
	add(v.Bounds != nil && count(s.Cells[cell], analysis.EndsWithoutMajority) < max(1, v.Censored), timeBounds, "")
	add(v.N != s.stated[cell], otherN, "n=%d", v.N)
	add(v.Censored > 0 && (v.Censored < v.N || s.Verbose), censoredTrials, "%d censored", v.Censored)
	add(v.NotRecovered > 0 && s.Verbose, 0, "%d not recovered", v.NotRecovered)
	add(s.Verbose && v.X != 0 && estimate.AllEqual(q.expression, v), 0, "all %d equal", v.N)
	if parts != nil {
		x.counts = " (" + strings.Join(parts, ", ") + ")"
	}
	return x
}

// hasFailed reports whether a statistic falls on a failed request.
func hasFailed(v *verdict.Value) bool { return v.Bounds == nil && math.IsInf(v.X, 1) }

// estimateOf returns a value in the quantity's unit. A percentile of requests has only the digits of their histogram.
func (q *quantity) estimateOf(v *verdict.Value) number.Estimate {
	e, x := q.inUnit(estimate.OfValue(*v)), q.tree().Statistic()
	family := expression.FactsOf(x.Column).Family
	if x.Summarizes() && (family == column.ReadLatency || family == column.WriteLatency) && !(x.OfRequests() && x.Name == "mean") {
		e.Resolution = latency.Resolution
	}
	return e
}

// isConstant reports whether a quantity is the mean of equal values.
func (s *summary) isConstant(q *quantity, cell int) bool {
	x := q.tree().Statistic()
	if x.Name != "mean" || !x.IsBare() || x.OfRequests() {
		return false
	}
	common := math.NaN()
	for v := range s.Cells[cell].Begun().Known(x.Column) {
		if v.High != common && !math.IsNaN(common) {
			return false
		}
		common = v.High
	}
	return !math.IsNaN(common)
}

// use returns the texts of an entry that some cells share, with the signs of their warnings and the marks of their footnotes.
func (p *page) use(q *quantity, cells ...int) (value, slowest string) {
	var x entry
	var warnings, marks, ofSlowest []string
	for _, cell := range cells {
		r := q.readings[cell]
		if r.isEmpty() {
			continue
		}
		x, p.used = p.entryOf(q, cell), append(p.used, place{q, cell})
		p.symbols |= x.symbols
		if x.needs != "" {
			marks = lists.AppendNew(marks, p.notes.mark("a two-sided interval needs "+x.needs, "", ""))
		}
		if r.Value != nil {
			warnings = append(warnings, strings.Fields(r.Warnings)...)
			marks, ofSlowest = lists.AppendNew(marks, p.doubts(q, cell)...), lists.AppendNew(ofSlowest, p.slowTrials(q, cell)...)
		}
	}
	p.signed = lists.AppendNew(p.signed, warnings...)
	return withMarks(x.value+number.Signs(warnings...)+x.counts, marks...), withMarks(x.slowest, ofSlowest...)
}

// doubts returns the marks of the footnotes on a value.
func (p *page) doubts(q *quantity, cell int) (marks []string) {
	if p.Data == nil {
		return nil
	}
	for _, d := range p.side(q, cell).Doubts(q.tree(), p.Cells[cell].Begun()) {
		marks = lists.AppendNew(marks, p.notes.mark(d.Reason, d.Detail, p.nameOf(cell)))
	}
	return marks
}

// slowTrials returns the mark of a footnote that says how rare the slowest trials are, if they are far from the median. A long
// table has no room for it.
func (p *page) slowTrials(q *quantity, cell int) (marks []string) {
	const mostCells = 8
	x := q.tree().Statistic()
	isTaken := !x.OfRequests() && expression.FactsOf(x.Column).Family != column.Staleness // a time that a trial takes
	if q.readings[cell].slowest == nil || !isTaken || len(p.Cells) > mostCells && !p.Verbose {
		return nil
	}
	r := &q.readings[cell]
	if r.outliers == nil { // each layout asks again
		r.outliers = new(outliersOf(p.Cells[cell].Sample(x.Column)))
	}
	if *r.outliers == "" {
		return nil
	}
	return []string{p.notes.mark(strings.TrimSuffix(analysis.Label(x.Column), " (ms)"), *r.outliers, p.nameOf(cell))}
}

// outliersOf describes the times that are far above the median. It returns "" if there are none.
func outliersOf(sample analysis.Sample) string {
	const farFromMedian = 3
	times, median := sample.Lower.Sample, sample.Median()
	first := slices.IndexFunc(times, func(t float64) bool { return t > farFromMedian*math.Abs(median.High) })
	if first < 0 {
		return ""
	}
	least, _ := number.Ends(times[first], math.Inf(1), 3)
	return fmt.Sprintf("%d of %d trials took %s ms or more, against a median of %s",
		len(times)-first, len(times), least, estimate.OfRange(median))
}
