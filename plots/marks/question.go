package marks

import (
	"math"
	"slices"
	"strconv"

	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// crossings.go, boundary.go and effects.go draw what package question finds.

// question returns the question about the expressions of the figure.
func (b *builder) question() *question.Question {
	q := question.Of(b.source)
	q.Ask(b.f.Expressions()...)
	return q
}

// selects reports whether the key where leaves cells of a point, for both rivals of a contest.
func (b *builder) selects(c question.Contest, at question.Point) bool {
	return !slices.ContainsFunc(c.Sides(at), func(side question.Point) bool {
		return !slices.ContainsFunc(b.cells, func(p figure.Placed) bool { return question.Agrees(side, p.Cell) })
	})
}

// plainFields formats numbers for a CSV file.
func plainFields(numbers ...float64) (fields []string) {
	for _, x := range numbers {
		text := strconv.FormatFloat(x, 'g', csvDigits, 64)
		if math.IsNaN(x) || math.IsInf(x, 0) {
			text = ""
		}
		fields = append(fields, text)
	}
	return fields
}
