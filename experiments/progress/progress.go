// Package progress shows the progress of a run and estimates the remaining time.
package progress

import (
	"fmt"
	"io"
	"maps"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
)

// A Display shows the progress of a run. In a terminal it draws a bar, and a log gets a line each minute. Its methods for
// cells and trials do nothing on a nil Display.
type Display struct {
	Quiet bool // print no line when a cell ends

	out        io.Writer
	raw        io.Writer // for the bar, which needs control sequences
	isTerminal bool
	scenarios  int
	number     int // number of the current scenario, from 1
	estimate   estimator

	bars *mpb.Progress // container of the current bar
	bar  *mpb.Bar
	step int64 // trials per update of the bar, which takes longer than a fast trial

	batch   batch
	ran     atomic.Int64 // trials of the batch that have ended
	started time.Time    // of the batch
	ended   time.Time    // of the last batch

	logging sync.Mutex // held while a goroutine writes to out during a batch
	nextLog time.Time
	stopLog func()
}

// logInterval is the time between two lines on the progress, if the output is no terminal.
const logInterval = time.Minute

// New returns a Display that writes to w.
func New(w io.Writer) *Display {
	raw := w
	if t, ok := w.(*escape.Terminal); ok {
		raw = t.Raw
	}
	return &Display{out: w, raw: raw, isTerminal: escape.IsTerminal(raw), nextLog: time.Now().Add(logInterval),
		estimate: estimator{cells: map[*run.Cell]time.Duration{}, liveLimit: math.MaxInt64}}
}

// Add adds a scenario, with the expected times of its cells and of its summary and figures.
func (p *Display) Add(cells map[*run.Cell]time.Duration, output time.Duration) {
	p.scenarios++
	maps.Copy(p.estimate.cells, cells)
	p.estimate.outputs = append(p.estimate.outputs, output)
}

// Remaining returns the expected time of all unfinished work.
func (p *Display) Remaining() time.Duration { return p.estimate.remaining(batch{}) }

// LimitLive sets the time that all live cells have.
func (p *Display) LimitLive(budget time.Duration) { p.estimate.liveLimit = budget }

// Expect scales the estimate to a total time, unless that time is 0.
func (p *Display) Expect(total time.Duration) {
	sum := p.Remaining()
	if total == 0 || sum == 0 {
		return
	}
	for cell, d := range p.estimate.cells {
		p.estimate.cells[cell] = time.Duration(float64(d) * float64(total) / float64(sum))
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
		p.estimate.output = p.estimate.output.plus(pace{p.estimate.outputs[0], time.Since(p.ended)})
		p.estimate.outputs = p.estimate.outputs[1:]
	}
	p.number++
	p.ended = time.Now()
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
	p.batch, p.started = p.estimate.begin(cells, total-finished), time.Now()
	p.ran.Store(0)
	name := cells[0].String()
	if len(cells) > 1 {
		name = fmt.Sprintf("%s: %d cells in turns", cells[0].Scenario, len(cells))
	}
	name = escape.Line(p.scenarioPrefix() + name)
	switch {
	case finished == total:
	case p.isTerminal:
		p.startBar(name, total, finished)
	default:
		p.startLog(name, total, finished)
	}
}

// running returns the present state of the batch.
func (p *Display) running() batch {
	b := p.batch
	b.ran, b.elapsed = int(p.ran.Load()), time.Since(p.started)
	return b
}

func (p *Display) timeLeft() string {
	return FormatEstimate(p.estimate.remaining(p.running())) + " left"
}

func (p *Display) startBar(name string, total, finished int) {
	p.step = int64(max(1, total/2000))
	p.bars = mpb.New(mpb.WithOutput(p.raw), mpb.WithAutoRefresh())
	p.bar = p.bars.AddBar(int64(total), mpb.BarRemoveOnComplete(),
		mpb.PrependDecorators(decor.Name(name+" "), decor.CountersNoUnit("%d / %d trials")),
		mpb.AppendDecorators(decor.AverageSpeed(0, "%.0f/s "), decor.Any(func(decor.Statistics) string { return p.timeLeft() })))
	p.bar.SetRefill(int64(finished))
	p.bar.SetCurrent(int64(finished))
}

// startLog prints a line whenever one is due, until the batch ends.
func (p *Display) startLog(name string, total, finished int) {
	stop := make(chan struct{})
	p.stopLog = func() { stop <- struct{}{} }
	go func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(time.Until(p.nextLog)):
			}
			p.nextLog = time.Now().Add(logInterval)
			p.logging.Lock()
			fmt.Fprintf(p.out, "%s: %d of %d trials; about %s\n", name, finished+p.running().ran, total, p.timeLeft())
			p.logging.Unlock()
		}
	}()
}

// Preparing prints a long step that comes before the trials of a cell.
func (p *Display) Preparing(cell *run.Cell, step string) {
	if p == nil {
		return
	}
	p.logging.Lock()
	defer p.logging.Unlock()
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
	if ran := p.ran.Add(1); p.bar != nil && ran%p.step == 0 {
		p.bar.IncrInt64(p.step)
	}
}

// EndCells ends a batch.
func (p *Display) EndCells() {
	if p == nil {
		return
	}
	if p.stopLog != nil {
		p.stopLog()
		p.stopLog = nil
	}
	if p.bar != nil {
		if !p.bar.Completed() {
			p.bar.Abort(true)
		}
		p.bars.Wait()
		p.bar = nil
	}
	p.estimate.record(p.running())
	p.ended = time.Now()
}

// Summarize prints one line about each cell of the last batch.
func (p *Display) Summarize(sums []*run.Summary) {
	if p == nil || p.Quiet {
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
