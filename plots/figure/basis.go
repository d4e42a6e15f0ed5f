package figure

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/analysis/warning"
	"raftzab/internal/lists"
	"raftzab/internal/text/prose"
)

// A quantity can have several correct values: a mean and a median, and in a simulated trial that ran twice, one with probes and
// one without. This file finds the words that tell a reader which of them a figure shows.

// A reading says from which run an operand takes its columns in one cell.
type reading struct {
	number   int    // position in measurer.numbers
	across   string // as in the placement
	quantity string // the labels of the columns
	run      string
	matters  bool     // the cell's other run has other values
	names    []string // the cell's label in each dimension, and then the operand
}

// addReadings records the runs behind the values of a placement.
func (m *measurer) addReadings(p placement) {
	for i, x := range m.plotted() {
		for _, o := range x.Operands() {
			if slices.Contains(expression.Parse(o.Text).Names(), "probed") || p.isOfOther(x.comparison, m.l) { // The first names its run.
				continue
			}
			columns := warning.ColumnsIn(o.Statistic)
			hasSystem := slices.ContainsFunc(columns, func(name string) bool { return strings.Contains(o.Text, "."+name) })
			var labels []string
			for _, name := range columns {
				labels = append(labels, unit.ReplaceAllString(analysis.Label(name), ""))
			}
			for _, c := range m.s.cellsOf(o, *p.series) {
				if !m.s.trials[c].RanTwice() && !analysis.Measures(m.s.trials[c].Rows, cmp.Or(columns...)) { // It adds no value.
					continue
				}
				r := reading{number: i, across: p.across, quantity: prose.List(labels)}
				r.run, r.matters = m.s.trials[c].RunOf(p.series.Probed && !hasSystem, columns...)
				for _, key := range m.s.dimensions() {
					r.names = append(r.names, m.s.LabelOf(m.f, key, dimensionValue(c, key)))
				}
				r.names = append(r.names, o.Text)
				m.readings = append(m.readings, r)
			}
		}
	}
}

// plotted returns the numbers, and then the measurement on the horizontal axis if there is one.
func (m *measurer) plotted() []quantity {
	if m.x == nil {
		return m.numbers
	}
	return append(slices.Clip(m.numbers), *m.x)
}

// describeRuns returns words such as "without probes", or "" if no reading has a second value. It names the quantities if others
// come from another run, and the cells if they differ in their run.
func describeRuns(all []reading) string {
	var quantities, runs, parts []string
	for _, r := range all {
		if r.matters {
			quantities = lists.AppendNew(quantities, r.quantity)
		}
	}
	own := slices.DeleteFunc(slices.Clone(all), func(r reading) bool { return !slices.Contains(quantities, r.quantity) })
	for _, r := range own {
		runs = lists.AppendNew(runs, r.run)
	}
	if len(runs) > 1 {
		nameOf, names := namingOf(own), map[string][]string{}
		for _, r := range own {
			names[r.run] = lists.AppendNew(names[r.run], nameOf(r))
		}
		slices.Sort(runs) // The first is the run with probes, if there is one.
		for _, run := range runs[1:] {
			parts = append(parts, run+" for "+prose.List(names[run]))
		}
		parts = append(parts, "otherwise ")
	}
	text := strings.Join(parts, ", ") + cmp.Or(runs...)
	if slices.ContainsFunc(all, func(r reading) bool { return !slices.Contains(quantities, r.quantity) && r.run != text }) {
		text = prose.List(quantities) + " " + text
	}
	return strings.TrimSpace(text)
}

// namingOf names readings by the first dimension that determines their run, or else by as few dimensions as it finds.
func namingOf(all []reading) func(reading) string {
	by := func(dimensions ...int) func(reading) string {
		return func(r reading) string {
			var names []string
			for _, i := range dimensions {
				names = append(names, r.names[i])
			}
			if len(names) == 1 {
				return names[0]
			}
			return "(" + joinParts(names...) + ")"
		}
	}
	determines := func(nameOf func(reading) string) bool {
		runs := map[string]string{}
		return !slices.ContainsFunc(all, func(r reading) bool {
			name := nameOf(r)
			runs[name] = cmp.Or(runs[name], r.run)
			return runs[name] != r.run || name == ""
		})
	}
	var needed []int
	for i := range all[0].names {
		if determines(by(i)) {
			return by(i)
		}
		needed = append(needed, i)
	}
	for i := len(needed) - 1; i >= 0; i-- {
		if fewer := slices.Delete(slices.Clone(needed), i, i+1); determines(by(fewer...)) {
			needed = fewer
		}
	}
	return by(needed...)
}

var lastUnit = regexp.MustCompile(`( \([^()]*\))?$`)

// addRunsToHeadings names the runs in the headings of a table, because LaTeX and the report show a table without its footer.
func (m *measurer) addRunsToHeadings(panel *Panel) {
	extend := func(heading *string, selects func(reading) bool) {
		if runs := describeRuns(slices.DeleteFunc(slices.Clone(m.readings), func(r reading) bool { return !selects(r) })); runs != "" {
			at := lastUnit.FindStringIndex(*heading)[0]
			*heading = (*heading)[:at] + " " + runs + (*heading)[at:]
		}
	}
	if len(panel.Parts) == 1 && m.columns != nil { // Only the columns have headings.
		for i, column := range m.columns {
			extend(&panel.Columns[i], func(r reading) bool { return r.across == column.value })
		}
		return
	}
	for i := range panel.Parts {
		extend(&panel.Parts[i], func(r reading) bool { return r.number == i })
	}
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
