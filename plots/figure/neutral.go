package figure

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/expr-lang/expr"

	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/text/number"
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
		statistics = lists.AppendNew(statistics, o.Statistic)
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

// directionsOf says in words what the values below and above the neutral one mean, such as "Raft lower". The texts are empty
// unless the measure compares one statistic between two systems or settings.
func (s *Source) directionsOf(f *Figure, m *verdict.Measure) (ends [2]string) {
	neutral, o := neutralOf(m), comparedIn(m)
	if o == nil {
		return ends
	}
	keys := s.compare(o).keys
	for i, lower := range o {
		higher := o[1-i]
		text := s.operandName(f, lower, keys) + " lower"
		if !slices.ContainsFunc(keys, func(key string) bool { return lower.Fixed[key] != "" }) { // It stands for each series.
			text = s.operandName(f, higher, keys) + " higher"
		}
		switch x := valueWith(m, lower.Text, "1.5", higher.Text, "2.5"); {
		case x < *neutral:
			ends[0] = text
		case x > *neutral:
			ends[1] = text
		}
	}
	if slices.Contains(ends[:], "") {
		return [2]string{}
	}
	return ends
}
