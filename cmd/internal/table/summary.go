package table

import (
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	"raftzab/bench/verdict"
	"raftzab/internal/analysis/estimate"
	"raftzab/internal/analysis/warning"
	"raftzab/internal/column/states"
	"raftzab/internal/study/runner"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
	"raftzab/results"
)

// Options are the options of [PrintSummary].
type Options struct {
	Verbose bool // print all measures, with their expressions and descriptions
	BuiltIn bool // the scenario is ours, so the table may replace a median between two modes with the mean
}

// PrintSummary prints the results of a scenario, with one row for each measure and cell. It adds the printed
// numbers to m.Warnings.
func PrintSummary(out io.Writer, m *runner.Measurement, o Options) {
	printHeading(out, m.Scenario)
	defer printSkipped(out, m.Scenario.Skipped())
	if len(m.Cells) == 0 {
		return
	}
	s := &summary{Options: o, estimator: newEstimator(m)}
	for _, c := range m.Cells {
		s.addRow(c.Spec)
	}
	s.chooseMeasures()
	s.markWarnings()
	s.recordWarnings()
	s.recordStayed()
	for _, c := range m.Cells {
		m.Warnings.AddEmpty(c.ID)
	}
	names := cellColumns(s.specs, o.Verbose)
	printSections(out, names, append(s.sections(names), s.countSections()...))
	s.printSigns(out)
	s.printQuantityNotes(out)
	s.printColumnDocs(out)
	printModelNote(out, m.Cells)
	s.printRunsNote(out)
}

// A summary collects the measures that the table shows.
type summary struct {
	Options
	*estimator
	drawn []measure // those of the scenario's own figures

	// These have one element for each measure of the table.
	measures []measure
	columns  []terminal.Column  // the Texts are by row
	values   [][]*verdict.Value // by row; nil if there is no estimate
}

const failedRequest = "too many failed"

// add adds a measure, or the mean that replaces it. It skips a measure that the table has, or for which no row has a value.
func (s *summary) add(x measure) {
	if slices.ContainsFunc(s.measures, x.is) {
		return
	}
	c := terminal.Column{Texts: make([]string, len(s.specs))}
	values := make([]*verdict.Value, len(s.specs))
	if results.ColumnOf(x.expression).Name != "" {
		c.Texts = s.commonTexts(x.expression)
	} else if compiled, err := verdict.CompileMeasure(x.expression, s.scope); err == nil {
		x.compiled = compiled
		x.inPercent = !s.Verbose && (x.inPercent || estimate.SaysPercent(x.heading)) && estimate.IsShare(compiled)
		values = s.estimates(x, compiled)
	}
	if mean := x.asMean(); !mean.is(x) && (s.BuiltIn || x.isDefault) && s.prefersMean(values) {
		s.add(mean)
		return
	}
	for i, v := range values {
		if v != nil {
			c.Texts[i] = s.format(x, v)
		}
	}
	if !c.Empty() {
		s.measures = append(s.measures, x)
		s.columns = append(s.columns, c)
		s.values = append(s.values, values)
	}
}

// showsNone reports whether the table says that no trial has an event. The interval would only say what more trials could show.
func (s *summary) showsNone(x measure, v *verdict.Value) bool {
	return !s.Verbose && estimate.NoneSeen(x.expression, *v)
}

func (s *summary) format(x measure, v *verdict.Value) string {
	switch {
	case s.showsNone(x, v):
		return "none in " + runner.FormatTrials(v.N)
	case v.Bounds == nil && math.IsInf(v.X, 1) && v.Failed > 0:
		return failedRequest
	}
	return x.inUnit(estimate.OfValue(*v)).String()
}

// prefersMean reports whether the mean replaces a median. Stored summaries and censored trials have no exact mean.
func (s *summary) prefersMean(medians []*verdict.Value) bool {
	isCensored := func(v *verdict.Value) bool { return v != nil && v.Censored+v.Unfinished > 0 }
	return s.Data != nil && slices.ContainsFunc(medians, isBetweenModes) && !slices.ContainsFunc(medians, isCensored)
}

// shownColumns returns the columns of the data files that the table uses.
func (s *summary) shownColumns() (names []string) {
	for _, x := range s.measures {
		names = warning.Union(names, warning.ColumnsIn(x.expression))
	}
	return names
}

// sections returns the rows of each measure. A row without a value appears only beside another system that has one.
func (s *summary) sections(names []terminal.Column) (all []section) {
	groups, baselines := groupsOf(names), baselinesOf(names)
	for k, x := range withDistinctHeadings(s.measures) {
		texts := s.columns[k].Texts
		hasValue := map[int]bool{} // by group
		for i, text := range texts {
			hasValue[groups[i]] = hasValue[groups[i]] || text != ""
		}
		part := section{heading: x.heading}
		if s.Verbose {
			part.heading = x.expression
		}
		part.heading += needsOf(s.values[k], texts)
		for _, i := range s.inGroups(groups) {
			text := texts[i]
			r := row{cell: i, value: text}
			if v := s.values[k][i]; v != nil {
				r.trials = formatTrials(v, s.Cells[i].Disturbed)
				r.value += number.Incomplete(v.Censored, 0)
				r.isOpen = v.Censored > 0 || math.IsInf(v.X, 0) || v.Provisional
				r.isNone = s.showsNone(x, v)
				if v.NotRecovered > 0 {
					r.value += fmt.Sprintf(" (%d not recovered)", v.NotRecovered)
				} else if estimate.AllEqual(x.expression, *v) && !r.isNone {
					r.value += fmt.Sprintf(" (all %d equal)", v.N)
				}
			}
			if text == "" && hasValue[groups[i]] {
				r.value = whyNoValue(x, s.Cells[i])
			} else if base := baselines[i]; base != i {
				r.difference = s.compare(k, i, base)
				r.base = nameOfBaseline(names, baselines, base)
			}
			if r.value != "" {
				part.rows = append(part.rows, r)
			}
		}
		all = append(all, part)
	}
	all = append(all, s.replacedLeaders(groups)...)
	if !s.Verbose {
		s.collapse(all, groups)
	}
	return all
}

// needsOf returns the end of a heading that says what would close the open ends of the printed intervals.
func needsOf(values []*verdict.Value, texts []string) string {
	var samples []string
	for i, v := range values {
		if v != nil && v.Needs != "" && strings.Contains(texts[i], number.NoBound) && !slices.Contains(samples, v.Needs) {
			samples = append(samples, v.Needs)
		}
	}
	if samples == nil {
		return ""
	}
	return "; a two-sided interval needs " + strings.Join(samples, " or ")
}

// commonTexts returns the most frequent value of a column with texts, for each cell. If a cell has other values too,
// the frequency follows.
func (s *summary) commonTexts(name string) (texts []string) {
	for _, c := range s.Cells {
		counts, common, n := map[string]int{}, "", 0
		for _, row := range c.Select(results.ColumnOf(name).Probes || s.runs.UsesProbes(c.System)) {
			switch reason := row.State(name).Reason; reason {
			case "":
				counts[fmt.Sprint(row.Value(name))]++
				n++
			case states.Unfinished:
				counts[reason]++
				n++
			}
		}
		for _, text := range slices.Sorted(maps.Keys(counts)) {
			if counts[text] > counts[common] {
				common = text
			}
		}
		if counts[common] < n {
			common += fmt.Sprintf(" (%d of %d)", counts[common], n)
		}
		texts = append(texts, common)
	}
	return texts
}
