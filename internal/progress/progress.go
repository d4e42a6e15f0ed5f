// Package progress shows how far a run is, and estimates the remaining time.
package progress

import (
	"fmt"
	"io"
	"maps"
	"os"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// A Display shows the progress of a run. In a terminal it draws a bar. Its methods for cells and trials do
// nothing on a nil Display.
type Display struct {
	Quiet bool // print no line when a cell ends

	out       io.Writer
	watching  bool
	scenarios int
	number    int // of the present one, from 1
	pace      pace

	all   *mpb.Progress // of the present cells
	bar   *mpb.Bar
	total int // their trials
	ran   int // of these, in this process
	cells []*run.Cell
	began time.Time
}

// New returns a Display that writes to w. It estimates the time of a scenario from the first of the results
// folders that has a run of it.
func New(w io.Writer, scenarios []*scenario.Scenario, shard [2]int, folders ...string) *Display {
	p := &Display{out: w, watching: terminal(w), scenarios: len(scenarios), pace: pace{expected: map[*run.Cell]time.Duration{}}}
	for _, s := range scenarios {
		p.pace.expect(s, shard, folders)
	}
	return p
}

// Skip removes cells that will not run from the estimate.
func (p *Display) Skip(skipped func(*run.Cell) bool) {
	maps.DeleteFunc(p.pace.expected, func(cell *run.Cell, _ time.Duration) bool { return skipped(cell) })
}

// Announce says how many scenarios run, and how long this takes.
func (p *Display) Announce() {
	if p.scenarios > 1 {
		fmt.Fprintf(p.out, "%d scenarios, about %s\n", p.scenarios, Rough(p.pace.left(0)))
	}
}

// StartScenario begins the next scenario.
func (p *Display) StartScenario(s *scenario.Scenario) {
	if p.number++; !p.Quiet || p.scenarios == 1 {
		fmt.Fprintf(p.out, "%s%s: %s, about %s left\n", p.where(), s.Name, s.Title, Rough(p.pace.left(0)))
	}
}

// where says which scenario this is, where there are several.
func (p *Display) where() string {
	if p.scenarios < 2 {
		return ""
	}
	return fmt.Sprintf("%d/%d ", p.number, p.scenarios)
}

// StartCells begins one cell, or several that take turns. Of their total trials, some are already finished.
func (p *Display) StartCells(cells []*run.Cell, total, finished int) {
	if p == nil {
		return
	}
	p.total, p.ran, p.cells, p.began = total, 0, cells, time.Now()
	if !p.watching || finished == p.total {
		return
	}
	name := cells[0].String()
	if len(cells) > 1 {
		name = fmt.Sprintf("%s: %d cells in turns", cells[0].Scenario, len(cells))
	}
	p.all = mpb.New(mpb.WithOutput(p.out), mpb.WithAutoRefresh())
	p.bar = p.all.AddBar(int64(p.total), mpb.BarRemoveOnComplete(),
		mpb.PrependDecorators(decor.Name(p.where()+name+" "), decor.CountersNoUnit("%d / %d trials")),
		mpb.AppendDecorators(decor.AverageSpeed(0, "%.0f/s "), decor.Any(func(s decor.Statistics) string {
			return Rough(p.pace.left(float64(s.Current)/float64(s.Total), p.cells...)) + " left"
		})))
	p.bar.SetRefill(int64(finished))
	p.bar.SetCurrent(int64(finished))
}

// TrialDone counts a finished trial.
func (p *Display) TrialDone() {
	if p == nil {
		return
	}
	p.ran++
	if p.bar != nil {
		p.bar.Increment()
	}
}

// EndCells prints one line about each cell.
func (p *Display) EndCells(sums []*run.Summary) {
	if p == nil {
		return
	}
	if p.bar != nil {
		if !p.bar.Completed() {
			p.bar.Abort(true)
		}
		p.all.Wait()
		p.bar = nil
	}
	p.pace.took(time.Since(p.began), float64(p.ran)/float64(max(1, p.total)), p.cells...)
	if p.Quiet {
		return
	}
	for i, s := range sums {
		fmt.Fprintf(p.out, "%s%s: %d rows in %v", p.where(), s.Cell, s.Rows, s.Wall.Round(10*time.Millisecond))
		for _, o := range []results.Outcome{results.Censored, results.Violated, results.Failed} {
			if n := s.Counts[o]; n > 0 {
				fmt.Fprintf(p.out, ", %d %s", n, o)
			}
		}
		if left := p.pace.left(0); i == len(sums)-1 && !p.watching && left >= time.Second {
			fmt.Fprintf(p.out, "; about %s left", Rough(left))
		}
		fmt.Fprintln(p.out)
	}
}

func terminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
