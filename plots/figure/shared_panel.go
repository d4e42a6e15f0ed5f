package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/estimate"
	"raftzab/analysis/expression"
	"raftzab/analysis/naming"
	"raftzab/analysis/verdict"
	"raftzab/internal/column"
)

// With measureKey in the key by, the measures of a cdf, a histogram, a line or a rate figure are series of one panel.
const measureKey = "measure"

func (f *Figure) sharesPanel() bool {
	return (f.showsDistribution() || f.Mark == Line) && slices.Contains(f.By, measureKey)
}

// sharedAxisOf returns the label of the axis that a measure can share with others of its unit.
func sharedAxisOf(m *verdict.Measure, words *naming.Vocabulary) string {
	ofRequests := len(m.Operands()) > 0 && expression.Parse(m.Operands()[0].Statistic).Statistic().OfRequests()
	switch tree := m.Tree(); {
	case ofRequests && (tree.Unit() == "ms" || m.Fits(true) == nil):
		return words.Latency
	case tree.Unit() == "ms":
		return words.Time
	case m.Fits(true) == nil: // The label of a distribution is a key, which follows the first column even through arithmetic.
		if columns := columnsIn(tree.String()); len(columns) > 0 && strings.HasSuffix(columns[0], "_ms") {
			return words.Time
		}
	case estimate.IsShare(m) && neutralOf(m) == nil:
		return words.Fraction
	case tree.Unit() != "":
		return tree.Unit()
	}
	return words.Other
}

// sharedAxisOverTime returns the label of the axis that an expression of a rate figure shares with others of its unit. It
// returns "" if the expression has its own panel.
func (s *Source) sharedAxisOverTime(f *Figure, text string) string {
	axisOf := func(text string) string {
		m, err := s.compile(text)
		switch {
		case isPerSecond(text):
			return s.Words().Throughput
		case column.NamesRequests(text) && expression.Parse(text).Unit() == "ms":
			return s.Words().Latency
		case expression.Parse(text).Unit() == "ms":
			return s.Words().Time
		case err == nil && estimate.IsShare(m):
			return s.Words().Fraction
		}
		return ""
	}
	sharesUnit := func(other string) bool { return other != text && axisOf(other) == axisOf(text) }
	if !slices.Contains(f.By, measureKey) || !slices.ContainsFunc(f.Expressions(), sharesUnit) {
		return ""
	}
	return axisOf(text)
}

// checkSharedPanel returns a problem if the measures cannot share their axes.
func (f *Figure) checkSharedPanel(s verdict.Scope) []Problem {
	if f.ShowsMeasuresOverTime() {
		return nil
	}
	if !f.sharesPanel() {
		return []Problem{{"by", `only the marks line, cdf, histogram and rate can have several measures in one panel; ` +
			`remove "measure" for one panel each, or use one of these marks`}}
	}
	var first, axis string
	for _, text := range f.Expressions() {
		m, err := verdict.CompileMeasure(text, s)
		if err != nil { // reported at its own key
			continue
		}
		first, axis = cmp.Or(first, text), cmp.Or(axis, sharedAxisOf(m, forPeople))
		if other := sharedAxisOf(m, forPeople); other != axis {
			return []Problem{{"by", fmt.Sprintf(`measures in one panel need the same unit, and must all be of trials or all of requests, `+
				`but %s needs the axis %q and %s needs %q; remove "measure" for one panel each`, first, axis, text, other)}}
		}
	}
	return nil
}

// seriesLabelOf returns the label of an expression in a legend. The axis has the unit.
func (s *Source) seriesLabelOf(f *Figure, text string) string {
	i := slices.Index(f.Expressions(), text)
	switch {
	case i < 0:
		return text
	case f.Labels != nil:
		return s.measureLabels(f)[i]
	case f.Mark == Line:
		return strings.TrimSuffix(s.measureLabel(f, text, s.Words().Heading), " (ms)")
	}
	return strings.TrimSuffix(s.measureLabels(f)[i], " (ms)")
}

// joinMeasures joins the panels that differ only in their measure.
func (s *Source) joinMeasures(f *Figure, panels []Panel) (joined []Panel) {
	for _, p := range panels {
		if i := slices.IndexFunc(joined, func(o Panel) bool { return o.Title == p.Title }); i >= 0 {
			joined[i].Series = append(joined[i].Series, p.Series...)
			continue
		}
		if m, err := s.compile(p.Expressions[0]); err == nil {
			p.Axis = sharedAxisOf(m, s.Words())
		}
		joined = append(joined, p)
	}
	return joined
}
