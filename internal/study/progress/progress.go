// Package progress shows the progress of a run and estimates the remaining time.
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
	"raftzab/internal/text/escape"
	"raftzab/results"
)

// A Display shows the progress of a run. In a terminal it draws a bar. Its methods for cells and trials do
// nothing on a nil Display.
type Display struct {
	Quiet bool // print no line when a cell ends

	out        io.Writer
	raw        io.Writer // for the bar, which needs control sequences
	isTerminal bool
	scenarios  int
	number     int // number of the current scenario, from 1
	estimate   estimator

	bars    *mpb.Progress // container of the current bar
	bar     *mpb.Bar
	total   int // number of trials of the current cells
	ran     int // number of trials of the current cells that this process has run
	cells   []*run.Cell
	started time.Time
}

// New returns a Display that writes to w.
func New(w io.Writer) *Display {
	raw := w
	if t, ok := w.(*escape.Terminal); ok {
		raw = t.Raw
	}
	return &Display{out: w, raw: raw, isTerminal: isTerminal(raw), estimate: estimator{expected: map[*run.Cell]time.Duration{}}}
}

// Add adds a scenario, with the expected times of its cells and of its summary and figures.
func (p *Display) Add(cells map[*run.Cell]time.Duration, output time.Duration) {
	p.scenarios++
	maps.Copy(p.estimate.expected, cells)
	p.estimate.outputs = append(p.estimate.outputs, output)
}

// Remaining returns the expected time of all unfinished work.
func (p *Display) Remaining() time.Duration { return p.estimate.remainingTime(0) }

// Expect scales the estimate to a total time, unless that time is 0.
func (p *Display) Expect(total time.Duration) {
	sum := p.Remaining()
	if total == 0 || sum == 0 {
		return
	}
	for cell, d := range p.estimate.expected {
		p.estimate.expected[cell] = time.Duration(float64(d) * float64(total) / float64(sum))
	}
}

// Announce prints the number of scenarios and the expected time, if there are several scenarios.
func (p *Display) Announce() {
	if p.scenarios > 1 {
		fmt.Fprintf(p.out, "%d scenarios, about %s\n", p.scenarios, FormatEstimate(p.Remaining()))
	}
}

// StartScenario begins the next scenario.
func (p *Display) StartScenario(s *scenario.Scenario) {
	if p.number > 0 {
		p.estimate.outputs = p.estimate.outputs[1:]
	}
	p.number++
	if !p.Quiet || p.scenarios == 1 {
		heading := s.Name
		if s.Title != s.Name {
			heading += ": " + s.Title
		}
		fmt.Fprintf(p.out, "%s%s, about %s left\n", p.scenarioPrefix(), heading, FormatEstimate(p.Remaining()))
	}
}

// scenarioPrefix returns the position of the current scenario, such as "2/5 ". It returns "" if only one scenario
// runs.
func (p *Display) scenarioPrefix() string {
	if p.scenarios < 2 {
		return ""
	}
	return fmt.Sprintf("%d/%d ", p.number, p.scenarios)
}

// StartCells begins a batch of cells. The argument total is the number of trials in the batch. It includes
// the trials that earlier runs have finished.
func (p *Display) StartCells(cells []*run.Cell, total, finished int) {
	if p == nil {
		return
	}
	p.total, p.ran, p.cells, p.started = total, 0, cells, time.Now()
	if !p.isTerminal || finished == p.total {
		return
	}
	name := cells[0].String()
	if len(cells) > 1 {
		name = fmt.Sprintf("%s: %d cells in turns", cells[0].Scenario, len(cells))
	}
	p.bars = mpb.New(mpb.WithOutput(p.raw), mpb.WithAutoRefresh())
	p.bar = p.bars.AddBar(int64(p.total), mpb.BarRemoveOnComplete(),
		mpb.PrependDecorators(decor.Name(escape.Line(p.scenarioPrefix()+name)+" "), decor.CountersNoUnit("%d / %d trials")),
		mpb.AppendDecorators(decor.AverageSpeed(0, "%.0f/s "), decor.Any(func(s decor.Statistics) string {
			return FormatEstimate(p.estimate.remainingTime(float64(s.Current)/float64(s.Total), p.cells...)) + " left"
		})))
	p.bar.SetRefill(int64(finished))
	p.bar.SetCurrent(int64(finished))
}

// Preparing prints a long step that comes before the trials of a cell.
func (p *Display) Preparing(cell *run.Cell, step string) {
	if p == nil {
		return
	}
	out := p.out
	if p.bar != nil {
		out = p.bars // prints above the bar
	}
	fmt.Fprintln(out, escape.Line(fmt.Sprintf("%s%s: %s", p.scenarioPrefix(), cell, step)))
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
		p.bars.Wait()
		p.bar = nil
	}
	p.estimate.recordFinished(time.Since(p.started), float64(p.ran)/float64(max(1, p.total)), p.cells...)
	if p.Quiet {
		return
	}
	for i, s := range sums {
		fmt.Fprintf(p.out, "%s%s: %d rows in %v", p.scenarioPrefix(), s.Cell, s.Rows, s.Wall.Round(10*time.Millisecond))
		for _, o := range []results.Outcome{results.Censored, results.Violated, results.Failed} {
			if n := s.Counts[o]; n > 0 {
				fmt.Fprintf(p.out, ", %d %s", n, o)
			}
		}
		if left := p.Remaining(); i == len(sums)-1 && !p.isTerminal && left >= time.Second {
			fmt.Fprintf(p.out, "; about %s left", FormatEstimate(left))
		}
		fmt.Fprintln(p.out)
	}
}

func isTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
