package figure

import (
	"errors"
	"fmt"
	"math"
	"strings"

	"raftzab/bench/metric"
	"raftzab/bench/verdict"
)

// A measurer takes the numbers of a panel.
type measurer struct {
	s        *Source
	measures []*verdict.Measure
	expected *verdict.Measure // nil: theory says nothing
	phases   bool
}

func (s *Source) measurer(f *Figure, texts []string) (m *measurer, err error) {
	if f.Mark == Phases {
		texts = phases(texts)
	}
	m = &measurer{s: s, measures: make([]*verdict.Measure, len(texts)), phases: f.Mark == Phases}
	for i, text := range texts {
		if m.measures[i], err = verdict.CompileMeasure(text, s.scope); err != nil {
			return nil, fmt.Errorf("figure %s: %s: %w", f.Name, text, err)
		}
	}
	if f.Expected != "" {
		if m.expected, err = verdict.CompileMeasure(f.Expected, s.scope); err != nil {
			return nil, fmt.Errorf("figure %s: expected: %w", f.Name, err)
		}
	}
	return m, nil
}

// phases are means of columns that add up, the mean of their sum, which has the interval, and
// the number of all trials. Those in which one of the columns was not reached are in no mean.
func phases(columns []string) (means []string) {
	total := strings.Join(columns, " + ")
	for _, c := range append(columns[:len(columns):len(columns)], total) {
		means = append(means, fmt.Sprintf("mean(where(%s, %s < 1e300))", c, total))
	}
	return append(means, fmt.Sprintf("n(%s)", total))
}

// values are the numbers of a point; NaN where one was not measured. Where none was, the
// error is verdict.ErrAbsent.
func (m *measurer) values(of *verdict.Series) (all []verdict.Value, expected *float64, err error) {
	some := false
	for i, x := range m.measures {
		v, err := x.Value(&m.s.rows, of, m.s.Data.Manifest.Seed)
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
		if v, err := m.expected.Value(&m.s.rows, of, 0); err == nil {
			expected = &v.X
		}
	}
	return all, expected, nil
}

// FewTrials is the number of trials below which a figure shows them singly.
const FewTrials = 10

// trials are the values of the n trials of a point, if these are few.
func (m *measurer) trials(of *verdict.Series, n int) []float64 {
	if n < 2 || n >= FewTrials {
		return nil
	}
	sample := m.measures[0].Trials(&m.s.rows, of)
	return sample[:len(sample)-sample.Censored()]
}

func (m *measurer) sample(of *verdict.Series) (metric.Sample, error) {
	return m.measures[0].Sample(&m.s.rows, of)
}
