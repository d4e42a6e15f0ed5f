package warning

import (
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis/expression"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// AddVerdicts records the numbers of some verdicts. A verdict compares only the cells that its rule names.
func (s *Sheet) AddVerdicts(all ...results.Verdict) {
	for _, v := range all {
		s.Merge(s.finder.sheetOf(v.Numbers))
	}
}

// sheetOf returns the sheet of one verdict's numbers.
func (f *Finder) sheetOf(numbers []results.Evidence) *Sheet {
	var expressions []string
	for _, n := range numbers {
		_, expression := splitEvidence(n.Of)
		expressions = lists.AppendNew(expressions, expression)
	}
	used, cellsOf := f.Among(nil), map[string][]*cell{}
	for _, c := range f.cells {
		for _, expression := range expressions {
			if c.mayBeIn(expression) {
				used.add(c)
				cellsOf[expression] = append(cellsOf[expression], c)
			}
		}
	}
	sheet := used.Sheet()
	for _, expression := range expressions {
		columns, add := ColumnsIn(expression), sheet.Add
		if countsTrials(expression) {
			add = sheet.AddRecovered
		}
		for _, c := range cellsOf[expression] {
			add(c.trials.ID, "", columns...)
		}
	}
	for _, n := range numbers {
		if n.Warning == "" {
			continue
		}
		settings, expression := splitEvidence(n.Of)
		for _, c := range cellsOf[expression] {
			if c.agreesWith(settings) {
				sheet.Add(c.trials.ID, n.Warning, ColumnsIn(expression)...)
			}
		}
	}
	return sheet
}

func countsTrials(text string) bool { return expression.Parse(text).Statistic().CountsTrials() }

// splitEvidence splits a text such as "case = crash: median(zab.rounds)". Only a rule with the key each has the first part.
func splitEvidence(text string) (settings, expression string) {
	i := strings.LastIndex(text, ": ")
	return text[:max(i, 0)], text[i+1:]
}

// agreesWith reports whether a cell has all settings of a list such as "case = crash, cluster.voters = 3".
func (c *cell) agreesWith(settings string) bool {
	settings = ", " + settings + ", "
	differs := func(s results.Setting) bool {
		_, rest, found := strings.Cut(settings, ", "+s.Key+" = ")
		return found && s.Value != "" && !strings.HasPrefix(rest, s.Value+", ")
	}
	own := []results.Setting{{Key: "mode", Value: c.Mode}, {Key: "case", Value: c.Case}}
	return !slices.ContainsFunc(own, differs) && !slices.ContainsFunc(c.Swept, differs)
}

// mayBeIn reports whether an expression of a rule names the system of a cell, and does not choose another mode or case.
func (c *cell) mayBeIn(expression string) bool {
	allows := func(key, value string) bool {
		return !strings.Contains(expression, key+" == ") || strings.Contains(expression, key+" == "+strconv.Quote(value))
	}
	words := strings.FieldsFunc(expression, func(r rune) bool { return strings.ContainsRune(" (.,", r) })
	name := strings.ReplaceAll(catalog.NameIn(c.System, c.Mode), " ", "_")
	isNamed := slices.Contains(words, name) || slices.Contains(words, strings.ReplaceAll(name, "-", "_"))
	return isNamed && allows("mode", c.Mode) && allows("case", c.Case)
}
