package progress

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// An estimator predicts the remaining time of a run. It first expects each cell to take as long as in an
// earlier run. When cells finish, it computes the ratio of their actual time to their expected time. It
// multiplies the remaining times by this ratio. Simulated and live cells have separate ratios.
type estimator struct {
	expected  map[*run.Cell]time.Duration // expected time of each unfinished cell
	predicted [2]time.Duration            // expected time of the finished cells, by modeIndex
	actual    [2]time.Duration            // actual time of the finished cells, by modeIndex
}

// defaultTrialTime is the assumed time of a simulated trial if there is no earlier run.
const defaultTrialTime = 5 * time.Millisecond

// addScenario adds the cells of a scenario to the estimate. It uses the first folder that holds a run of the
// scenario.
func (p *estimator) addScenario(s *scenario.Scenario, shard [2]int, folders []string) {
	var known []results.CellRun
	for _, dir := range folders {
		if d, err := results.Describe(filepath.Join(dir, s.Name)); err == nil && len(d.Run.Cells) > 0 {
			known = d.Run.Cells
			break
		}
	}
	shardOptions := run.Options{Shard: shard}
	for i := range s.Cells {
		cell := &s.Cells[i]
		p.expected[cell] = EstimateCell(cell, shardOptions.Trials(cell), known)
	}
}

// EstimateCell returns the expected time for the given number of trials of a cell. The argument known holds
// the cells of an earlier run. If the cell is among them, EstimateCell scales the earlier time. Otherwise it
// returns a default estimate.
func EstimateCell(cell *run.Cell, trials int, known []results.CellRun) time.Duration {
	fallback := time.Duration(trials) * defaultTrialTime
	if cell.Mode == run.Live {
		fallback = run.Estimate(cell)
	}
	for _, c := range known {
		if c.Rows > 0 && c.Mode == string(cell.Mode) && c.Case == cell.Case && c.System == cell.System && slices.Equal(c.Swept, cell.Swept) {
			rows, all := trials*len(cell.Passes()), time.Duration(c.Seconds*float64(time.Second))
			if cell.Mode == run.Live && !cell.Turns { // each start of the servers adds one uncounted warm-up trial
				boots := max(1, cell.Boots)
				boot := min(time.Duration(boots)*run.Boot, all/2)
				return boot + (all-boot)*time.Duration(rows+boots)/time.Duration(c.Rows+boots)
			}
			return all * time.Duration(rows) / time.Duration(c.Rows)
		}
	}
	return fallback
}

// remainingTime returns the expected time of all unfinished cells. The argument part is the fraction of
// trials that are done in the running cells.
func (p *estimator) remainingTime(part float64, running ...*run.Cell) (left time.Duration) {
	factor := [2]float64{1, 1}
	for i := range factor {
		if p.predicted[i] > 0 {
			factor[i] = float64(p.actual[i]) / float64(p.predicted[i])
		}
	}
	for cell, d := range p.expected {
		left += time.Duration(float64(d) * factor[modeIndex(cell)])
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
