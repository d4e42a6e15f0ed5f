package progress

import (
	"fmt"
	"time"

	"raftzab/bench/run"
)

// An estimator predicts the remaining time of a run. It starts with an expected time for each
// cell. When cells finish, it computes the ratio of their actual time to their expected time. It
// multiplies the remaining times by this ratio. Simulated and live cells have separate ratios.
type estimator struct {
	expected  map[*run.Cell]time.Duration // expected time of each unfinished cell
	outputs   []time.Duration             // expected time of the summary and the figures, for each unfinished scenario
	predicted [2]time.Duration            // expected time of the finished cells, by modeIndex
	actual    [2]time.Duration            // actual time of the finished cells, by modeIndex
}

// remainingTime returns the expected time of all unfinished cells. The argument part is the fraction of
// trials that are done in the running cells.
func (p *estimator) remainingTime(part float64, running ...*run.Cell) (left time.Duration) {
	var factor, open [2]float64
	for cell, d := range p.expected {
		open[modeIndex(cell)] += float64(d)
	}
	for i := range factor {
		prior := 1 + open[i]/4 // a few cells say little about many others
		factor[i] = (prior + float64(p.actual[i])) / (prior + float64(p.predicted[i]))
		left += time.Duration(open[i] * factor[i])
	}
	for _, d := range p.outputs {
		left += d
	}
	for _, cell := range running {
		left -= time.Duration(float64(p.expected[cell]) * part * factor[modeIndex(cell)])
	}
	return left
}

// recordFinished records that cells have ended after the duration d. The argument part is the fraction of the
// cells' trials that this process ran.
func (p *estimator) recordFinished(d time.Duration, part float64, cells ...*run.Cell) {
	for _, cell := range cells {
		p.predicted[modeIndex(cell)] += time.Duration(float64(p.expected[cell]) * part)
		delete(p.expected, cell)
	}
	p.actual[modeIndex(cells[0])] += d
}

func modeIndex(cell *run.Cell) int {
	if cell.Mode == run.Live {
		return 1
	}
	return 0
}

// FormatEstimate formats an estimated duration with suitably low precision.
func FormatEstimate(d time.Duration) string {
	switch {
	case d >= 10*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	case d >= time.Minute:
		return fmt.Sprintf("%.1f min", d.Minutes())
	}
	return fmt.Sprintf("%.0f s", max(0, d.Seconds()))
}
