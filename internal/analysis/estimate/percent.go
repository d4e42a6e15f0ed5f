package estimate

import (
	"regexp"
	"slices"
	"strings"

	"raftzab/bench/verdict"
)

var (
	percentLabel   = regexp.MustCompile(`(?i)[(\[](in )?(%|per ?cent)( of [^)\]]*)?[)\]]|(,| in) (%|per ?cent)$|^(%|per ?cent|percentage)( |$)`)
	constantFactor = regexp.MustCompile(`\d \*|[*/] -?\d|\d /`)
)

// SaysPercent reports whether the unit of a label is per cent, as in "split votes (%)".
func SaysPercent(label string) bool { return percentLabel.MatchString(label) }

// IsShare reports whether the value 1 of a measure means 100 %. That holds for shares and ratios without a constant factor.
func IsShare(m *verdict.Measure) bool {
	formula := m.Formula()
	for _, o := range m.Operands() {
		formula = strings.ReplaceAll(formula, o.Text, "x")
	}
	if len(m.Operands()) == 0 || constantFactor.MatchString(formula) {
		return false
	}
	isOther := func(o verdict.Operand) bool { return !o.IsShare }
	return strings.Contains(formula, "/") || !slices.ContainsFunc(m.Operands(), isOther)
}
