package figure

import (
	"errors"
	"fmt"
	"math"
	"strings"

	"raftzab/bench/metric"
	"raftzab/bench/verdict"
)

// A measurer evaluates the expressions of a panel.
type measurer struct {
	s        *Source
	measures []*verdict.Measure
	expected *verdict.Measure // theoretical value, or nil
	phases   bool
}

func (s *Source) measurer(f *Figure, texts []string) (m *measurer, err error) {
	if f.Mark == Phases {
		texts = phaseMeasures(texts)
	}
	m = &measurer{s: s, measures: make([]*verdict.Measure, len(texts)), phases: f.Mark == Phases}
	for i, text := range texts {
		m.measures[i], err = verdict.CompileMeasure(text, s.scope)
		if errors.Is(err, verdict.ErrAbsent) { // command-line flags have excluded its cells
			m.measures[i] = new(verdict.Measure)
		} else if err != nil {
			return nil, fmt.Errorf("figure %s: %s: %w", f.Name, text, err)
		}
	}
	if f.Expected != "" {
		m.expected, err = verdict.CompileMeasure(f.Expected, s.scope)
		if err != nil {
			return nil, fmt.Errorf("figure %s: expected: %w", f.Name, err)
		}
	}
	return m, nil
}

// phaseMeasures returns the expressions of a phases figure. The first expressions are the means of the
// columns. The last two are the mean of the sum of the columns, and the total number of trials. The figure
// shows the confidence interval of the sum. A trial that is censored in any column is excluded from all
// means.
func phaseMeasures(columns []string) (means []string) {
	total := strings.Join(columns, " + ")
	for _, c := range append(columns[:len(columns):len(columns)], total) {
		means = append(means, fmt.Sprintf("mean(where(%s, %s < 1e300))", c, total))
	}
	return append(means, fmt.Sprintf("n(%s)", total))
}

// pointValues returns the numbers of a point. A number that was not measured is NaN. If no number was
// measured, the error is verdict.ErrAbsent.
func (m *measurer) pointValues(series *verdict.Series) (all []verdict.Value, expected *float64, err error) {
	some := false
	for i, x := range m.measures {
		v, err := x.Value(&m.s.rows, series, m.s.Data.Manifest.Seed)
		switch {
		case errors.Is(err, verdict.ErrAbsent):
			v.X = math.NaN()
		case err != nil:
			return nil, nil, err
		default:
			some = some || !m.phases || i < len(m.measures)-1
		}
		all = append(all, v)
	}
	if !some {
		return nil, nil, verdict.ErrAbsent
	}
	if m.phases {
		last := len(all) - 1
		all[last-1].Censored = int(all[last].X) - all[last-1].N
		all = all[:last]
	}
	if m.expected != nil {
		if v, err := m.expected.Value(&m.s.rows, series, 0); err == nil {
			expected = &v.X
		}
	}
	return all, expected, nil
}

// FewTrials is a threshold. If a point has fewer trials, the figure also shows each single trial.
const FewTrials = 10

// singleTrials returns the uncensored values of a point with n trials. It returns nil unless n is at least 2
// and less than FewTrials. A share has no single values, because they would all be 0 or 1.
func (m *measurer) singleTrials(series *verdict.Series, n int) []float64 {
	if n < 2 || n >= FewTrials || !m.measures[0].Spreads() {
		return nil
	}
	sample := m.measures[0].Trials(&m.s.rows, series)
	return sample[:len(sample)-sample.Censored()]
}

// percentiles returns the given percentiles of the trials of a point.
func (m *measurer) percentiles(series *verdict.Series, wanted []float64) (values []float64) {
	if wanted == nil {
		return nil
	}
	if sample := m.measures[0].Trials(&m.s.rows, series); len(sample) > 0 {
		for _, p := range wanted {
			values = append(values, sample.Quantile(p/100))
		}
	}
	return values
}

func (m *measurer) sample(series *verdict.Series) (metric.Sample, error) {
	return m.measures[0].Sample(&m.s.rows, series)
}

// pointOf measures the cells at one place of a figure. A cumulative distribution gets a sample instead of values.
func (m *measurer) pointOf(f *Figure, p placement) (point Point, sample metric.Sample, err error) {
	point.Disturbed = p.disturbed
	if f.Mark == CDF {
		sample, err = m.sample(p.series)
		return point, sample, err
	}
	point.Values, point.Expected, err = m.pointValues(p.series)
	if err == nil && (f.Mark == Line || f.Mark == Dots) {
		point.Trials, point.Band = m.singleTrials(p.series, point.Values[0].N), m.percentiles(p.series, f.Band)
	}
	return point, nil, err
}
