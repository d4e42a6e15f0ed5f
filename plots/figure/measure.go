package figure

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/verdict"
	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// A measurer evaluates the expressions of a panel.
type measurer struct {
	s       *Source
	f       *Figure
	l       *layout
	missing *gaps

	labels      []string   // of the figure's expressions
	parts       []term     // of a stacked bar
	columns     []term     // the values of the key across
	numbers     []quantity // what is computed for each point
	x, expected *quantity  // a measurement on the horizontal axis, and the theoretical value; nil if there is none

	facts []string // see Panel.Unranked
}

// A quantity is a compiled expression.
type quantity struct {
	*verdict.Measure
	text, label string
	comparison  comparison
	absent      error // why the results cannot have it, or nil
}

func (s *Source) measurer(f *Figure, l *layout, group []int, missing *gaps) (*measurer, error) {
	m := &measurer{s: s, f: f, l: l, missing: missing}
	var texts []string
	for _, i := range group {
		texts, m.labels = append(texts, f.Expressions()[i]), append(m.labels, s.measureLabels(f)[i])
	}
	labels := slices.Clone(m.labels)
	switch f.Mark {
	case Phases:
		m.parts = s.partTerms(f, s.usedCounters(l.cells))
		texts, labels = f.phaseMeasures(m.parts)
	case Box:
		texts, labels = quantileMeasures(texts[0], f.boxPercentiles())
	}
	var err error
	compile := func(text, label string) *quantity {
		x, problem := s.quantityOf(text, label)
		if problem != nil && err == nil {
			err = fmt.Errorf("figure %s: %s: %w", f.Name, text, problem)
		}
		return &x
	}
	for i, text := range texts {
		m.numbers = append(m.numbers, *compile(text, labels[i]))
	}
	if f.measuresX() {
		m.x = compile(f.X, s.measureLabel(f, f.X, s.Words().Measure))
	}
	if f.Expected != "" {
		m.expected = compile(f.Expected, "expected")
	}
	return m, err
}

// quantityOf compiles an expression. It is no error if the expression names cells that command-line flags have excluded.
func (s *Source) quantityOf(text, label string) (quantity, error) {
	m, err := s.compile(text)
	if errors.Is(err, verdict.ErrAbsent) || err != nil && s.Data.Manifest.Flags != nil {
		return quantity{Measure: new(verdict.Measure), text: text, label: label, absent: errNoCell}, nil
	}
	if err != nil {
		return quantity{}, err
	}
	return quantity{Measure: m, text: text, label: label, comparison: s.compare(m.Operands())}, nil
}

// phaseMeasures returns the expressions of a phases figure: the means or shares of the parts, and then their sum. The labels
// are for messages about missing values.
func (f *Figure) phaseMeasures(parts []term) (means, labels []string) {
	total := strings.Join(f.Expressions(), " + ")
	if f.StacksShares() {
		for _, part := range parts {
			labels = append(labels, f.labelOf(part))
		}
		return append(slices.Clone(f.Expressions()), total), append(labels, "")
	}
	for _, part := range parts {
		means = append(means, meanOfPart(part.value, total))
		labels = append(labels, f.labelOf(part))
	}
	if f.splitColumn() != "" { // all types are missing together
		clear(labels)
	}
	return append(means, "mean("+total+")"), append(labels, f.splitColumn())
}

// meanOfPart returns the expression for one part of a bar. All parts use the same trials, which have a total or a bound of it.
func meanOfPart(part, total string) string {
	return fmt.Sprintf("mean(where(%s, %s > -1e300))", part, total)
}

// boxPercentiles returns the percentiles that a box shows, from the lower whisker to the upper one.
func (f *Figure) boxPercentiles() []float64 {
	if len(f.Band) == 2 {
		return []float64{f.Band[0], 25, 50, 75, f.Band[1]}
	}
	return []float64{5, 25, 50, 75, 95}
}

// quantileMeasures returns the expressions and the labels for some percentiles of a column.
func quantileMeasures(column string, percentiles []float64) (texts, labels []string) {
	for _, p := range percentiles {
		texts = append(texts, fmt.Sprintf("quantile(%s, %.12g)", column, p/100))
		labels = append(labels, fmt.Sprintf("p%g", p))
	}
	return texts, labels
}

// measure returns the point of a placement. For a cdf it fills the series instead. If nothing was measured, the error is
// verdict.ErrAbsent. The argument name says in messages which placement lacks a value.
func (m *measurer) measure(p placement, series *Series, name string) (point Point, err error) {
	if m.f.showsDistribution() {
		return point, m.distribution(p, series, name)
	}
	point.Disturbed, point.Cell = p.disturbed, p.series.Cell
	point.Values, err = m.values(p, name)
	if err != nil {
		return point, err
	}
	if m.x != nil {
		x, err := m.value(m.x, p, name)
		if err == nil && math.IsInf(x.X, 0) {
			err = m.lacks(m.x, p, name, errBeyondLimit)
		}
		if err != nil {
			return point, err
		}
		point.MeasuredX, point.Along = &x, p.x
	}
	if m.f.Mark == Heatmap {
		m.compareSides(&point, p)
	}
	if m.expected != nil {
		point.Expected = m.expectedAt(p, name)
	}
	if m.f.Mark == Line || m.f.Mark == Dots || m.f.Mark == Bar {
		// With bounds, only the fast trials would be seen. On a measured axis, a dot would seem to show the x of its trial.
		// Beside an interval, the dots would look like dirt.
		if v := point.Values[0]; v.Bounds == nil && m.x == nil && (v.Interval == nil || hasOpenEnd(v)) {
			point.Trials = m.singleTrials(p.series, v.N)
		}
		m.addBand(&point, p.series)
		point.Wide = m.isWide(point.Values[0], p.series)
	}
	return point, nil
}

// expectedAt returns the value of the key expected. If there is none, it records the reason.
func (m *measurer) expectedAt(p placement, name string) *float64 {
	v, err := m.expected.Value(m.s.rows, p.series, 0)
	if err == nil && v.Bounds == nil && !math.IsInf(v.X, 0) && !math.IsNaN(v.X) {
		return &v.X
	}
	isOurs := func(c *verdict.Cell) bool { return c.System == "raft" || c.System == "zab" }
	if isOurs(&verdict.Cell{System: p.system}) || !slices.ContainsFunc(m.l.cells, isOurs) { // Beside our systems, the others need no formula.
		m.missing.add(m.expected.text, name, cmp.Or(m.expected.absent, err, errNotFinite))
	}
	return nil
}

// value returns one number of a placement.
func (m *measurer) value(x *quantity, p placement, name string) (verdict.Value, error) {
	if p.isOfOther(x.comparison, m.l) {
		return verdict.Value{}, verdict.ErrAbsent
	}
	v, err := x.Value(m.s.rows, p.series, m.s.Data.Manifest.Seed)
	if err == nil && math.IsNaN(v.X) {
		err = errBeyondLimit
	}
	return v, m.lacks(x, p, name, err)
}

// lacks returns err, and records it if it says that a number is missing. The run reports the cells without any trial.
func (m *measurer) lacks(x *quantity, p placement, name string, err error) error {
	if errors.Is(err, verdict.ErrAbsent) && p.measured > 0 && x.label != "" && !m.s.namesUnmeasured(x.text) {
		m.missing.add(x.label, name, cmp.Or(x.absent, m.missingCounter(x, p), err))
	}
	return err
}

// values returns the numbers of a point. A number that was not measured is NaN. If no number was measured, the error is
// verdict.ErrAbsent.
func (m *measurer) values(p placement, name string) (all []verdict.Value, err error) {
	some := false
	for i := range m.numbers {
		v, err := m.value(&m.numbers[i], p, name)
		switch {
		case errors.Is(err, verdict.ErrAbsent):
			v.X = math.NaN()
		case err != nil:
			return nil, err
		default:
			some = true
		}
		all = append(all, v)
	}
	if !some {
		return nil, verdict.ErrAbsent
	}
	switch {
	case m.f.StacksShares(): // The shares exclude each other, so the interval of their sum would be far too wide.
		all[len(all)-1].Interval = nil
	case m.f.Mark == Phases: // The condition of the parts hides the trials without a sum.
		for i := range all {
			all[i].Absent = all[len(all)-1].Absent
		}
	}
	return all, nil
}

// requestPercentiles are those that the CSV file of a cdf of requests has, if there are enough requests.
var requestPercentiles = []float64{5, 25, 50, 75, 95, 99, 99.9, 99.99}

// distribution fills a series with the values of a column.
func (m *measurer) distribution(p placement, series *Series, name string) (err error) {
	column := &m.numbers[0]
	series.selection = p.series
	series.Steps, err = column.Requests(m.s.rows, p.series)
	if err == nil && series.Steps == nil {
		series.Sample, err = column.Sample(m.s.rows, p.series)
	}
	if err != nil {
		return m.lacks(column, p, name, err)
	}
	series.Quantiles = map[float64]verdict.Value{}
	if series.Steps == nil {
		return m.describeTrials(p, series)
	}
	texts, _ := quantileMeasures(column.text, requestPercentiles)
	for i, text := range texts {
		quantile, err := m.s.compile(text)
		if err != nil {
			return err
		}
		if v, err := quantile.Value(m.s.rows, p.series, m.s.Data.Manifest.Seed); err == nil {
			series.Quantiles[requestPercentiles[i]/100] = v
		}
	}
	return nil
}

// trialQuantiles are those that the CSV file of a cdf of trials has.
var trialQuantiles = []float64{0.05, 0.25, 0.5, 0.75, 0.95}

// describeTrials adds the quantiles and the lower bounds to a series that has its sample. A default figure also
// gets the mean, which the table shows.
func (m *measurer) describeTrials(p placement, series *Series) error {
	count, err := m.s.compile("min(" + m.numbers[0].text + ")") // unlike n, it says whether trials had not recovered
	if err != nil {
		return err
	}
	v, err := count.Value(m.s.rows, p.series, 0)
	if err != nil {
		return err
	}
	v.Provisional = v.NotRecovered > 0 // for some quantile
	lower := series.Sample
	if v.Censored > 0 {
		lower, _ = m.ends(p.series)
		series.Lower = lower
	}
	for _, q := range trialQuantiles {
		v.X, v.Bounds = quantileOf(lower, series.Sample, q)
		series.Quantiles[q] = v
	}
	if text := m.numbers[0].text; m.s.file.Figures == nil && results.ColumnOf(text).Statistic == "mean("+text+")" {
		mean, err := m.s.compile("mean(" + text + ")")
		if err != nil {
			return err
		}
		v, err = mean.Value(m.s.rows, p.series, 0)
		series.Mean = &v
		return err
	}
	return nil
}

func hasOpenEnd(v verdict.Value) bool { return estimate.OfValue(v).HasOpenEnd() }

// FewTrials is a threshold. If a point has fewer trials and no closed interval, the figure shows each single trial.
const FewTrials = 10

// singleTrials returns the exact values of a point with n trials. It returns nil unless n is at least 2
// and less than FewTrials. A share has no single values, because they would all be 0 or 1.
func (m *measurer) singleTrials(series *verdict.Series, n int) []float64 {
	if n < 2 || n >= FewTrials || !m.numbers[0].Spreads() {
		return nil
	}
	var exact []float64
	for _, r := range m.numbers[0].Ranges(m.s.rows, series) {
		if x := analysis.Range(r).Value(); !math.IsInf(x, 1) {
			exact = append(exact, x)
		}
	}
	slices.Sort(exact)
	return exact
}

// isWide reports whether an interval of requests would surprise a reader who knows the values of the trials. If each trial has
// its own level, its requests count as about one value, and the interval reaches from the fastest request to the slowest.
func (m *measurer) isWide(v verdict.Value, series *verdict.Series) bool {
	if v.Requests == 0 || v.Interval == nil || !m.numbers[0].Spreads() || m.numbers[0].Tree().Function() == "mean" {
		return false
	}
	width := v.Interval.High - v.Interval.Low
	if math.IsInf(width, 0) || width < v.X/5 {
		return false
	}
	lower, upper := m.ends(series)
	return len(lower) > 0 && width > 2*(upper[len(upper)-1]-lower[0])
}

// addBand adds the percentiles that the key band asks for.
func (m *measurer) addBand(point *Point, series *verdict.Series) {
	if m.f.Band == nil {
		return
	}
	lower, upper := m.ends(series)
	for i := 0; i < len(m.f.Band) && len(lower) > 0; i++ {
		x, bounds := quantileOf(lower, upper, m.f.Band[i]/100)
		point.Band = append(point.Band, x)
		point.BandBounds[i] = bounds
	}
}

// ends returns the least and the greatest possible values of the trials of a series.
func (m *measurer) ends(series *verdict.Series) (lower, upper metric.Sample) {
	for _, r := range m.numbers[0].Ranges(m.s.rows, series) {
		lower = append(lower, r.Low)
		upper = append(upper, r.High)
	}
	return metric.NewSample(lower), metric.NewSample(upper)
}

// quantileOf returns a quantile, as the fields X and Bounds of verdict.Value.
func quantileOf(lower, upper metric.Sample, q float64) (x float64, bounds *metric.Interval) {
	r := analysis.BoundsOf(lower, upper, func(s metric.Sample) float64 { return s.Quantile(q) })
	if r.IsOpen() {
		bounds = new(metric.Interval(r))
	}
	return r.Value(), bounds
}
