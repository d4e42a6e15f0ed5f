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

// OfVerdicts returns the findings of the numbers of some verdicts. A verdict compares only the cells that its rule names.
func (f *Finder) OfVerdicts(verdicts ...results.Verdict) (all Findings) {
	for _, v := range verdicts {
		expressions, numbers := lists.GroupBy(v.Numbers, func(n results.Evidence) string {
			_, expression := splitEvidence(n.Of)
			return expression
		})
		isUnnamed := func(c *cell) bool { return !slices.ContainsFunc(expressions, c.mayBeIn) }
		named := f.Among(nil)
		named.cells = slices.DeleteFunc(slices.Clone(f.cells), isUnnamed)
		for _, expression := range expressions {
			all = append(all, named.ofEvidence(expression, numbers[expression])...)
		}
	}
	return all
}

// ofEvidence returns the findings of the numbers that a verdict has for one expression. Verdicts are stored without their
// findings, so the text must tell from which cells a number comes.
func (f *Finder) ofEvidence(expression string, numbers []results.Evidence) (all Findings) {
	columns := ColumnsIn(expression)
	for _, c := range f.cells {
		if !c.mayBeIn(expression) {
			continue
		}
		all = append(all, f.Of(c.trials.ID, "", columns...)...)
		for _, n := range numbers {
			if settings, _ := splitEvidence(n.Of); n.Warning != "" && c.agreesWith(settings) {
				all = append(all, f.Of(c.trials.ID, n.Warning, columns...)...)
			}
		}
	}
	if countsTrials(expression) {
		return all.Recovered()
	}
	return all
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
