package figure

import (
	"fmt"
	"slices"

	"raftzab/analysis/expression"
	"raftzab/internal/lists"
)

// mispairedFormulas returns the formulas that f compares with a measurement which they do not predict. The curve would look
// plausible, and its distance from the points would seem to be a finding.
func (f *Figure) mispairedFormulas() (problems []Problem) {
	check := func(key string, theory *expression.Tree, measured []expression.Statistic) {
		for _, name := range theory.FormulaCalls() {
			if text := whyMispaired(name, theory, measured); text != "" {
				problems = lists.AppendNew(problems, Problem{key, text})
			}
		}
	}
	var all []expression.Statistic
	for _, text := range f.Expressions() {
		all = append(all, expression.Parse(text).Statistics()...)
	}
	for i, text := range f.Expressions() {
		tree := expression.Parse(text)
		own := tree.Statistics()
		if f.Mark == Line { // each panel gets the curve
			check("expected", expression.Parse(f.Expected), own)
		}
		if own == nil { // a formula alone stands beside the other measures
			own = all
		}
		check(f.keyOf(i), tree, own)
	}
	return problems
}

// whyMispaired returns "" if the named formula in the expression theory predicts one of the statistics, or if there are none.
func whyMispaired(name string, theory *expression.Tree, measured []expression.Statistic) string {
	formula, _ := expression.FormulaOf(name)
	bare, _ := theory.Unscaled()
	fits := func(s expression.Statistic) bool {
		// Arithmetic can turn a probability into a mean, as in 1 + second_round().
		return readsColumnOf(formula, s) && (bare.Function() != name || (s.Name == "share") == formula.Predicts.Uses("share"))
	}
	if len(measured) == 0 || slices.ContainsFunc(measured, fits) {
		return ""
	}
	text := fmt.Sprintf("%s() predicts %s, which is not what it is compared with", name, formula.Predicts)
	for _, other := range expression.Formulas {
		isRight := func(s expression.Statistic) bool { return readsColumnOf(other, s) }
		if other.Name != formula.Name && slices.ContainsFunc(measured, isRight) {
			return fmt.Sprintf("%s; for %s, use %s()", text, other.Predicts, other.Name)
		}
	}
	return fmt.Sprintf("%s; use %s, or remove the formula", text, formula.Predicts)
}

// readsColumnOf reports whether a statistic reads the column that a formula predicts.
func readsColumnOf(formula expression.Formula, s expression.Statistic) bool {
	columns := s.Of.Columns()
	if slices.Equal(slices.Sorted(slices.Values(columns)), []string{"activate_ms", "detect_ms", "vote_ms"}) && s.Of.IsSum() {
		columns = []string{"elect_ms"}
	}
	return slices.Contains(columns, formula.Predicts.Columns()[0])
}
