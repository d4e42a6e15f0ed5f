package table

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/bench/metric"
	"raftzab/internal/analysis"
	"raftzab/internal/analysis/estimate"
	"raftzab/internal/column"
	"raftzab/internal/study/runner"
	"raftzab/internal/text/number"
	"raftzab/results"
)

const noElection, noMajority = "no election", "no majority"

// whyNoValue returns what happened in a cell instead of the measurement, or "".
func whyNoValue(q *quantity, cell int, c runner.Cell) string {
	rows := c.Select(true)
	inAll := func(match func(*results.Trial) bool) bool {
		return len(rows) > 0 && !slices.ContainsFunc(rows, func(t *results.Trial) bool { return !match(t) })
	}
	v, family := q.values[cell], results.ColumnOf(q.column()).Family
	switch {
	case v != nil && v.Bounds == nil, q.texts[cell] != "":
	case v != nil && (family == column.Election || family == column.Outage) && inAll(endsWithoutMajority):
		return noMajority
	case family == column.Election && hasFault(c) && inAll(hasNoElection):
		return noElection
	}
	return ""
}

func endsWithoutMajority(t *results.Trial) bool {
	return analysis.RangeOf(t, column.NoMajority).IsOpen()
}

// hasNoElection also holds for a trial that ended too soon to rule out a later election, if no server had begun one.
func hasNoElection(t *results.Trial) bool {
	elect := analysis.RangeOf(t, "elect_ms")
	hasBegun := elect.IsOpen() && (elect.Low > 0 || t.DetectMS >= 0)
	return t.LeaderStayed == 1 || t.LeaderChanges == 0 && t.Terms == 0 && !hasBegun
}

// words returns the text that a cell has instead of a number, or "". Beside the election latency, what happened is said once.
func (s *summary) words(q *quantity, cell int) string {
	if q.tree().Unit() != "ms" && s.shows("elect_ms") {
		return q.texts[cell]
	}
	return cmp.Or(whyNoValue(q, cell, s.Cells[cell]), q.texts[cell])
}

// entry returns the text of a quantity in a cell, or "" if the cell lacks it.
func (p *page) entry(q *quantity, cell int) string {
	v := q.values[cell]
	if v == nil || whyNoValue(q, cell, p.Cells[cell]) != "" {
		return p.words(q, cell)
	}
	e := q.inUnit(estimate.OfValue(*v))
	text := e.Short()
	switch {
	case v.Bounds == nil && math.IsInf(v.X, 1) && v.Failed > 0:
		text = "too many failed"
	case q.inPercent && v.Bounds != nil && v.Bounds.High-v.Bounds.Low == 1:
		text = number.Unknown
	case !p.Verbose && estimate.NoneSeen(q.expression, *v): // the interval would only say what more trials could show
		text = "0"
	case p.Verbose, q.tree().Function() == "share" && !q.inPercent: // ± would reach beyond 1
		text = e.String()
	}
	p.hasBounds = p.hasBounds || v.Bounds != nil
	p.hasOtherN = p.hasOtherN || v.N != p.stated[cell]

	var counts []string
	count := func(format string, n int, isNews bool) {
		if isNews {
			counts = append(counts, fmt.Sprintf(format, n))
		}
	}
	count("n=%d", v.N, v.N != p.stated[cell])
	count("%d censored", v.Censored, v.Censored > 0 && (v.Censored < v.N || v.Bounds == nil || p.Verbose))
	count("%d not recovered", v.NotRecovered, v.NotRecovered > 0 && p.Verbose)
	count("all %d equal", v.N, p.Verbose && v.X != 0 && estimate.AllEqual(q.expression, *v))
	text += number.Signs(strings.Fields(v.Warnings)...)
	if counts != nil {
		text += " (" + strings.Join(counts, ", ") + ")"
	}
	marks := p.marks(q, cell)
	if v.Needs != "" && strings.Contains(text, number.NoBound) {
		marks += p.notes.mark("a two-sided interval needs "+v.Needs, "", "")
	}
	return withMarks(text, marks)
}

// marks returns the marks of the footnotes on a value.
func (p *page) marks(q *quantity, cell int) (marks string) {
	if p.Data == nil {
		return ""
	}
	for _, d := range p.side(q, cell).Doubts(q.tree(), p.Cells[cell].Select(true)) {
		marks += p.notes.mark(d.Reason, d.Detail, p.nameOf(cell))
	}
	if lower, upper := p.groups(q, cell); lower != nil {
		detail := describeGroup(lower) + " and " + describeGroup(upper)
		marks += p.notes.mark("two groups of trials", strings.TrimSuffix(analysis.Label(q.column()), " (ms)")+" "+detail, p.nameOf(cell))
	}
	return marks
}

// groups returns the two groups of trials that a typical time would hide, or nil.
func (s *summary) groups(q *quantity, cell int) (lower, upper metric.Sample) {
	x := q.tree().Statistic()
	isTypical := (x.Name == "median" || x.Name == "mean") && x.IsBare() && !x.OfRequests()
	if !isTypical || q.tree().Unit() != "ms" || q.values[cell].Censored > 0 {
		return nil, nil
	}
	return analysis.TwoGroups(s.Cells[cell].ProbedSample(x.Column).Upper.Sample)
}

func describeGroup(s metric.Sample) string {
	least, most := number.Format(s[0]), number.Format(s[len(s)-1])
	if least == most {
		return fmt.Sprintf("%s ms in %d", least, len(s))
	}
	return fmt.Sprintf("%s-%s ms in %d", least, most, len(s))
}
