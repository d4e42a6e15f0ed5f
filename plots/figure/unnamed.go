package figure

import (
	"cmp"
	"regexp"
	"slices"

	"raftzab/analysis/expression"
)

// A quantity can have several correct values, such as a mean and a median. This file finds out whether a figure says which it shows.

// plotted returns the numbers, and then the measurement on the horizontal axis if there is one.
func (m *measurer) plotted() []quantity {
	if m.x == nil {
		return m.numbers
	}
	return append(slices.Clip(m.numbers), *m.x)
}

// statisticWords recognizes the statistics that the default label of a column omits.
var statisticWords = map[string]*regexp.Regexp{
	"mean": regexp.MustCompile(`(?i)\b(mean|average)`), "median": regexp.MustCompile(`(?i)median|p50`),
	"min": regexp.MustCompile(`(?i)\bmin|lowest`), "max": regexp.MustCompile(`(?i)\bmax|highest`),
}

// unnamedStatistics returns the statistics, such as "mean(elect_ms)", that the labels of a drawing do not name.
func (m *measurer) unnamedStatistics() (all []string) {
	for i, x := range m.plotted() {
		label := x.label
		switch mark := m.f.Mark; {
		case mark == Phases && m.f.StacksTimes() && m.f.XLabel == "": // The axis says "mean time".
			return nil
		case i == len(m.numbers), mark == Dots, mark == Phases:
			label = cmp.Or(m.f.XLabel, label)
		case mark == Line, mark == Bar:
			label = cmp.Or(m.f.YLabel, label)
		case mark == Table && len(m.numbers) == 1 && m.columns != nil: // Only the columns have headings.
			label = ""
		case mark == Table:
			label = m.labelsWithStatistics()[i]
		}
		for _, o := range x.Operands() {
			if words := statisticWords[expression.Parse(o.Statistic).Statistic().Name]; words != nil && !words.MatchString(label) {
				all = append(all, o.Statistic)
			}
		}
	}
	return all
}
