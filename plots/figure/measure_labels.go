package figure

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// measureLabels returns the label of each expression. Default labels are as short as they can be while they differ.
func (s *Source) measureLabels(f *Figure) []string {
	if len(f.Labels) == len(f.Expressions()) {
		return f.Labels
	}
	labels := make([]string, len(f.Expressions()))
	for _, inWords := range []func(string) string{s.Words().Measure, s.Words().ShortHeading, s.Words().Heading} {
		shorter := slices.Clone(labels)
		for i, text := range f.Expressions() {
			if shorter[i] == "" || slices.Contains(slices.Delete(slices.Clone(shorter), i, i+1), shorter[i]) {
				labels[i] = s.measureLabel(f, text, inWords)
			}
		}
	}
	return labels
}

// labelsWithStatistics returns labels that name their statistic. The labels are unchanged if the scenario sets them, or if
// there is only one statistic, which the caption names.
func (m *measurer) labelsWithStatistics() []string {
	var statistics []string
	labels := slices.Clone(m.labels)
	for i, x := range m.numbers {
		for _, o := range m.s.operandsOf(x.text) {
			s := expression.Parse(o.Statistic).Statistic()
			statistics = lists.AppendNew(statistics, cmp.Or(s.Name, o.Statistic))
			if hasColumnLabel(s) {
				labels[i] = m.s.measureLabel(m.f, x.text, m.s.Words().Heading)
			}
		}
	}
	if m.f.Labels != nil || len(statistics) < 2 {
		return slices.Clone(m.labels)
	}
	return labels
}

// measureLabel returns the label of an expression. The function inWords gives that of a statistic.
func (s *Source) measureLabel(f *Figure, text string, inWords func(statistic string) string) string {
	m, err := s.compile(text)
	if err != nil || len(m.Operands()) == 0 {
		return text
	}
	operands := m.Operands()
	first, keys := operands[0], s.compare(operands).keys
	switch neutral := plainNeutralOf(m); {
	case m.Formula() == first.Text && len(first.Fixed) > 0:
		return s.operandName(f, first, s.dimensions()) + ": " + inWords(first.Statistic)
	case m.Formula() == first.Text:
		return inWords(first.Statistic)
	case neutral == nil || keys == nil || slices.ContainsFunc(operands, func(o verdict.Operand) bool { return o.Statistic != first.Statistic }):
		return text
	case *neutral == 0:
		return s.inNames(f, text, keys) + ": " + inWords(first.Statistic)
	case len(first.Fixed) == 0:
		measure := unit.ReplaceAllString(inWords(first.Statistic), "")
		return fmt.Sprintf(s.Words().RelativeTo, measure, s.operandName(f, operands[1], keys))
	}
	return unit.ReplaceAllString(inWords(first.Statistic), "") + ", " + s.inNames(f, text, keys)
}

var unit = regexp.MustCompile(` \((ms|bytes)\)$`)

// shortLabel returns the label of a statistic or a column. It leaves out the name of a statistic that captions state.
func shortLabel(text string) string {
	tree := expression.Parse(text)
	s := tree.Statistic()
	switch {
	case tree.Uses("where"):
		return text
	case !hasColumnLabel(s):
		return analysis.ShortHeading(text)
	}
	label := results.ColumnOf(s.Column).Label
	switch {
	case label == "":
		return text
	case !analysis.HidesMedian(s.Column):
		return label
	case s.Name == "median" || s.Name == "mean":
		return "median " + label
	}
	return "median " + strings.TrimSuffix(label, " (ms)") + " of a trial (ms)"
}

// hasColumnLabel reports whether the label of its column can stand for a statistic.
func hasColumnLabel(s expression.Statistic) bool {
	return s.IsBare() && !s.OfRequests() && (s.Name == "" || s.Summarizes() && s.Name != "quantile")
}
