package figure

import (
	"cmp"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/results"
)

// This file finds the parts of the stacked bars in a phases figure.

// splitColumn returns the column that the figure splits into types of messages, or "" if the figure lists its parts.
func (f *Figure) splitColumn() string {
	if all := f.Expressions(); len(all) == 1 && strings.HasSuffix(all[0], "_by_type") {
		return results.ColumnOf(all[0]).Name
	}
	return ""
}

// partTerms returns the parts of a bar. Types of messages are taken from the given columns.
func (s *Source) partTerms(f *Figure, columns []string) (parts []term) {
	sum := f.splitColumn()
	if sum == "" {
		for i, text := range f.Expressions() {
			parts = append(parts, s.newTerm(f, "phase", text, func(s *Source) string { return s.measureLabels(f)[i] }))
		}
		return parts
	}
	for _, name := range columns {
		if results.ColumnOf(name).PartOf == sum {
			words := strings.TrimPrefix(name, strings.TrimSuffix(sum, "by_type"))
			parts = append(parts, term{key: "phase", value: name, label: strings.ReplaceAll(words, "_", " ")})
		}
	}
	return parts
}

// usedCounters returns the counters that are above 0 in some trial of the cells, in the order of the files.
func (s *Source) usedCounters(cells []*verdict.Cell) []string {
	shown, used := map[string]bool{}, map[string]bool{}
	for _, c := range cells {
		shown[analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}.Key()] = true
	}
	for t := range s.Data.Trials.All() {
		if t.Counters == nil || !shown[analysis.ID{Mode: t.Mode, Case: t.Case, System: t.System, Swept: t.Swept}.Key()] {
			continue
		}
		for _, c := range t.Counters {
			used[c.Column] = used[c.Column] || c.Value > 0
		}
	}
	return slices.DeleteFunc(slices.Clone(s.scope.Columns), func(name string) bool { return !used[name] })
}

// StacksTimes reports whether the parts of a phases figure are times. Otherwise they are counts or sizes.
func (f *Figure) StacksTimes() bool {
	if f.StacksShares() {
		return false
	}
	columns := columnsIn(strings.Join(f.Expressions(), " + "))
	return len(columns) == 0 || slices.ContainsFunc(columns, func(name string) bool { return results.ColumnOf(name).Unit == "ms" })
}

// StacksShares reports whether the parts of a bar are shares of the trials, such as the shares that each server wins.
func (f *Figure) StacksShares() bool {
	isOther := func(text string) bool { return expression.Parse(text).Leading().Name != "share" }
	return f.Mark == Phases && len(f.Expressions()) > 0 && !slices.ContainsFunc(f.Expressions(), isOther)
}

// sumLabel returns the label for the axis of bars whose parts are not times.
func (s *Source) sumLabel(f *Figure) string {
	if f.StacksShares() {
		return s.Words().OfTrials
	}
	if len(f.Expressions()) == 1 {
		return s.measureLabels(f)[0]
	}
	first := results.ColumnOf(columnsIn(strings.Join(f.Expressions(), " + "))[0])
	return cmp.Or(s.Words().Column(first.PartOf), first.Unit, s.Words().Count)
}
