package marks

import (
	"math"
	"strconv"

	"raftzab/plots/question"
)

// crossings.go, boundary.go and effects.go draw what package question finds.

// question returns the question about the expressions of the figure.
func (b *builder) question() *question.Question {
	q := question.Of(b.source)
	q.Ask(b.f.Expressions()...)
	return q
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
