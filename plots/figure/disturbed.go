package figure

import (
	"raftzab/bench/verdict"
	"raftzab/internal/analysis"
	"raftzab/results"
)

// A trialCount has the number of a cell's trials, and of those that other work on the machine disturbed.
// The field leftOut is 0 unless all trials are left out.
type trialCount struct{ measured, disturbed, leftOut int }

// countTrials returns the counts by the name of their cell.
func countTrials(d *results.Data) map[string]trialCount {
	counts := map[string]trialCount{}
	for _, c := range analysis.Cells(d) {
		count := trialCount{measured: len(c.Rows), disturbed: c.Disturbed}
		if c.IsLeftOut() {
			count.leftOut = c.Trials() + c.Failed
		}
		counts[(*verdict.Cell)(&c.ID).String()] = count
	}
	return counts
}
