package estimate

import (
	"regexp"
	"slices"

	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
)

var percentLabel = regexp.MustCompile(`(?i)[(\[](in )?(%|per ?cent)( of [^)\]]*)?[)\]]|(,| in) (%|per ?cent)$|^(%|per ?cent|percentage)( |$)`)

// SaysPercent reports whether the unit of a label is per cent, as in "split votes (%)".
func SaysPercent(label string) bool { return percentLabel.MatchString(label) }

// IsShare reports whether the value 1 of a measure means 100 %. That holds for shares and ratios without a constant factor,
// and for a formula that predicts a share.
func IsShare(m *verdict.Measure) bool {
	if formula, ok := expression.FormulaOf(m.Tree().Function()); ok {
		return formula.Predicts.Statistic().Name == "share"
	}
	scales, divides := m.Tree().Arithmetic()
	if len(m.Operands()) == 0 || scales {
		return false
	}
	isOther := func(o verdict.Operand) bool { return !o.IsShare }
	return divides || !slices.ContainsFunc(m.Operands(), isOther)
}
