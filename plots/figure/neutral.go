package figure

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/expr-lang/expr"

	"raftzab/bench/verdict"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/text/number"
	"raftzab/results"
)

// neutralOf returns the value that a measure has whenever the compared systems or settings are equal. It returns nil if
// there is no such value, as for a sum.
func neutralOf(m *verdict.Measure) *float64 {
	if neutral := plainNeutralOf(m); neutral != nil || len(m.Operands()) < 2 {
		return neutral
	}
	a, b := valueIfEqual(m, math.E), valueIfEqual(m, math.Pi)
	if math.Abs(a-b) <= 1e-9*max(1, math.Abs(a)) && !math.IsInf(a, 0) {
		return new(number.Parse(number.Setting(a)))
	}
	return nil
}

// plainNeutralOf returns 1 for the ratio of two operands, 0 for their difference, and otherwise nil.
func plainNeutralOf(m *verdict.Measure) *float64 {
	o := m.Operands()
	switch {
	case len(o) != 2:
	case m.Formula() == o[0].Text+" / "+o[1].Text:
		return new(1.0)
	case m.Formula() == o[0].Text+" - "+o[1].Text:
		return new(0.0)
	}
	return nil
}

// valueIfEqual evaluates a measure with made-up operands, which are equal if they have the same statistic. Another
// base gives other operands. The result is NaN if the measure is more than arithmetic.
func valueIfEqual(m *verdict.Measure, base float64) float64 {
	var statistics, pairs []string
	for _, o := range m.Operands() {
		statistics = appendNew(statistics, o.Statistic)
		position := slices.Index(statistics, o.Statistic)
		pairs = append(pairs, o.Text, fmt.Sprint(math.Pow(base, math.Sqrt(float64(position+1)))))
	}
	return valueWith(m, pairs...)
}

// valueWith evaluates a measure. Each pair of arguments has the text of an operand, and a number for it.
func valueWith(m *verdict.Measure, pairs ...string) float64 {
	pairs = append(pairs, "low(", "(", "high(", "(")
	result, err := expr.Eval(strings.NewReplacer(pairs...).Replace(m.Formula()), nil)
	if x, ok := result.(float64); ok && err == nil {
		return x
	}
	return math.NaN()
}

// winnersOf says in words what the values below and above the neutral one mean. The texts are empty unless the measure
// compares one statistic between two systems or settings. Unless isScore is set, they only give the direction.
func (s *Source) winnersOf(f *Figure, m *verdict.Measure, isScore bool) (winners [2]string) {
	neutral, o := neutralOf(m), rivalsOf(m)
	if o == nil {
		return winners
	}
	better, worse, good, bad := "lower", "higher", "1.5", "2.5"
	switch x := expression.Parse(o[0].Statistic).Statistic(); {
	case !x.Summarizes():
	case isScore && expression.FactsOf(x.Column).Unit == "ms":
		better, worse = "faster", "slower"
	case results.ColumnOf(x.Column).Good:
		better, worse, good, bad = worse, better, bad, good
	}
	keys := s.compare(o).keys
	for _, pair := range [][2]verdict.Operand{{o[0], o[1]}, {o[1], o[0]}} {
		winner, loser := pair[0], pair[1]
		text := s.operandName(f, winner, keys) + " " + better
		if !slices.ContainsFunc(keys, func(key string) bool { return winner.Fixed[key] != "" }) { // It stands for each series.
			text = s.operandName(f, loser, keys) + " " + worse
		}
		switch x := valueWith(m, winner.Text, good, loser.Text, bad); {
		case x < *neutral:
			winners[0] = text
		case x > *neutral:
			winners[1] = text
		}
	}
	if slices.Contains(winners[:], "") {
		return [2]string{}
	}
	return winners
}
