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

// A pace reckons how long a run takes: what cells took the last time, by as much as those
// that have ended were quicker or slower this time.
type pace struct {
	expected map[*run.Cell]time.Duration // of those that have not ended
	asked    [2]time.Duration            // expected of those that have: simulated, live
	spent    [2]time.Duration            // and what they took
}

// guess is what a simulated trial takes of which nothing is known.
const guess = 5 * time.Millisecond

// expect reckons with a scenario, by the first of the folders that holds a run of it.
func (p *pace) expect(s *scenario.Scenario, shard [2]int, folders []string) {
	var known []results.CellRun
	for _, dir := range folders {
		if d, err := results.Describe(filepath.Join(dir, s.Name)); err == nil && len(d.Run.Cells) > 0 {
			known = d.Run.Cells
			break
		}
	}
	share := run.Options{Shard: shard}
	for i := range s.Cells {
		cell := &s.Cells[i]
		p.expected[cell] = Cost(cell, share.Trials(cell), known)
	}
}

// Cost is what so many trials of a cell took the last time.
func Cost(cell *run.Cell, trials int, known []results.CellRun) time.Duration {
	reckoned := time.Duration(trials) * guess
	if cell.Mode == run.Live {
		reckoned = run.Estimate(cell)
	}
	for _, c := range known {
		if c.Rows > 0 && c.Mode == string(cell.Mode) && c.Case == cell.Case && c.System == cell.System && slices.Equal(c.Swept, cell.Swept) {
			rows, all := trials*len(cell.Passes()), time.Duration(c.Seconds*float64(time.Second))
			if cell.Mode == run.Live && !cell.Turns { // each time it boots it runs one trial that is not counted
				boots := max(1, cell.Boots)
				boot := min(time.Duration(boots)*run.Boot, all/2)
				return boot + (all-boot)*time.Duration(rows+boots)/time.Duration(c.Rows+boots)
			}
			return all * time.Duration(rows) / time.Duration(c.Rows)
		}
	}
	return reckoned
}

// left is how long all takes that has not ended, when a part of these cells has.
func (p *pace) left(part float64, now ...*run.Cell) (left time.Duration) {
	factor := [2]float64{1, 1}
	for i := range factor {
		if p.asked[i] > 0 {
			factor[i] = float64(p.spent[i]) / float64(p.asked[i])
		}
	}
	for cell, d := range p.expected {
		left += time.Duration(float64(d) * factor[kind(cell)])
	}
	for _, cell := range now {
		left -= time.Duration(float64(p.expected[cell]) * part * factor[kind(cell)])
	}
	return left
}

// took learns what a part of cells took that have ended.
func (p *pace) took(d time.Duration, part float64, cells ...*run.Cell) {
	for _, cell := range cells {
		p.asked[kind(cell)] += time.Duration(float64(p.expected[cell]) * part)
		delete(p.expected, cell)
	}
	p.spent[kind(cells[0])] += d
}

func kind(cell *run.Cell) int {
	if cell.Mode == run.Live {
		return 1
	}
	return 0
}

// Rough rounds to what an estimate is worth.
func Rough(d time.Duration) string {
	switch {
	case d >= 10*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	case d >= time.Minute:
		return fmt.Sprintf("%.1f min", d.Minutes())
	}
	return fmt.Sprintf("%.0f s", max(0, d.Seconds()))
}
