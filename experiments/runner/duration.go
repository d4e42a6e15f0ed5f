package runner

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"time"

	"raftzab/bench/run"
	"raftzab/experiments/progress"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/machine/limit"
	"raftzab/internal/results"
)

// The longest CPU times for which trials are simulated only to estimate the time of a run.
const (
	sampleScenario = 600 * time.Millisecond // for one scenario
	sampleJob      = 5 * time.Second        // for all scenarios of a run
)

// Estimate returns the expected time of each cell of a scenario. It takes less than a second of CPU time,
// unless a trial seems to pass a limit on work or memory. It then continues that trial, and returns its error.
func Estimate(ctx context.Context, s *scenario.Scenario) (map[*run.Cell]time.Duration, error) {
	j := newJob(ctx, Config{})
	j.setLiveJobs(s)
	times, risky, err := j.expectedTimes(s, OwnResults, sampleScenario, func(*run.Cell) bool { return true })
	if len(risky) > 0 {
		cell := *risky[0]
		cell.Trials = 1
		if _, err := run.EstimateContext(ctx, &cell); errors.Is(err, limit.ErrWork) || errors.Is(err, limit.ErrMemory) || ctx.Err() != nil {
			return nil, err
		}
	}
	return times, err
}

func canRun(cell *run.Cell) bool { return UnavailableReason(cell) == "" }

// startProgress creates the progress display for the selected cells. It prefers the earlier results in the folder
// out for its estimate.
func (j *job) startProgress(out string, scenarios []*scenario.Scenario, selected func(*run.Cell) bool) {
	j.progress = progress.New(j.Log)
	for _, s := range scenarios {
		times, _, _ := j.expectedTimes(s, out, sampleTime(scenarios), selected) // the run itself reports errors
		j.progress.Add(times, OutputTime(s))
	}
}

// startRunProgress is like startProgress, for a run that can continue an earlier one, and can have a budget.
func (j *job) startRunProgress(scenarios []*scenario.Scenario, selected func(*run.Cell) bool) {
	j.progress = progress.New(j.Log)
	live := map[*run.Cell]expectation{}
	for _, s := range scenarios {
		times, _, _ := j.expectedTimes(s, j.Out, sampleTime(scenarios), selected)
		finished := j.countFinished(s)
		for cell, whole := range times {
			e := j.expectationOf(cell, whole, finished[cell])
			times[cell] = e.all
			if cell.Mode == run.Live {
				live[cell] = e
			}
		}
		j.progress.Add(times, OutputTime(s))
	}
	if j.Budget != nil {
		j.allowance = &allowance{left: *j.Budget, expected: live}
		j.progress.LimitLive(j.allowance.expectedLimit())
	}
}

// expectationOf returns the expected times of a cell's missing trials, given the time of all its trials.
func (j *job) expectationOf(cell *run.Cell, whole time.Duration, finished int) expectation {
	total := max(1, j.trialsOf(cell))
	upTo := func(trials int) time.Duration {
		missing := max(0, min(trials, j.plannedTrials(cell))-finished)
		return whole / time.Duration(total) * time.Duration(missing)
	}
	return expectation{first: upTo(1), interval: upTo(results.LeastForInterval), all: upTo(total)}
}

func sampleTime(scenarios []*scenario.Scenario) time.Duration {
	return min(sampleScenario, sampleJob/time.Duration(len(scenarios)))
}

// countFinished returns the number of trials that an incomplete run has finished, for each cell.
func (j *job) countFinished(s *scenario.Scenario) map[*run.Cell]int {
	dir := j.dirOf(s)
	old := cmp.Or(readStored(filepath.Join(dir, store.Unfinished)), readStored(dir))
	if j.Force || old == nil || !old.Manifest.Interrupted || !store.HasJournal(dir, j.identity(s)) {
		return nil
	}
	finished := map[*run.Cell]int{}
	for i := range s.Cells {
		cell := &s.Cells[i]
		if ran := old.cellRuns[keyOf(cell)]; ran != nil {
			finished[cell] = ran.Rows
			if ran.Live != nil {
				finished[cell] -= ran.Live.Kept // these may get a further attempt
			}
		}
	}
	return finished
}

// expectedTimes returns the expected time of each selected cell. It scales the time of an earlier run with the same
// settings, if there is one. Otherwise it samples a simulated cell, and computes the time of a live cell from its
// settings. See progress.Sample for the other results.
func (j *job) expectedTimes(s *scenario.Scenario, out string, budget time.Duration, selected func(*run.Cell) bool) (
	times map[*run.Cell]time.Duration, risky []*run.Cell, err error) {
	var earlier []*storedResults
	for _, dir := range []string{out, OwnResults, ReferenceResults} {
		if old := readStored(filepath.Join(dir, s.Name)); old != nil {
			earlier = append(earlier, old)
		}
	}
	liveCells := map[string]int{} // by system
	for i := range s.Cells {
		if cell := &s.Cells[i]; cell.Mode == run.Live && selected(cell) {
			liveCells[cell.System]++
		}
	}
	times = map[*run.Cell]time.Duration{}
	var unknown []*run.Cell
	for i := range s.Cells {
		cell := &s.Cells[i]
		if !selected(cell) {
			continue
		}
		switch d, known := j.timeFrom(earlier, cell, liveCells[cell.System]); {
		case known:
			times[cell] = d
		case cell.Mode == run.Live:
			times[cell] = liveTime(cell, j.trialsOf(cell), liveCells[cell.System])
		default:
			unknown = append(unknown, cell)
		}
	}
	perTrial, risky, err := progress.Sample(j.ctx, unknown, budget)
	for cell, each := range perTrial {
		times[cell] = each * j.waves(cell)
	}
	return times, risky, err
}

// timeFrom derives the time of a cell from the first earlier run that has the cell with the same settings.
func (j *job) timeFrom(earlier []*storedResults, cell *run.Cell, liveCells int) (d time.Duration, known bool) {
	for _, old := range earlier {
		ran, was := old.cellRuns[keyOf(cell)], old.cells()[keyOf(cell)]
		if ran == nil || was == nil || ran.Rows == 0 || !haveSameSettings(was, cell) {
			continue
		}
		trials, took := ran.Rows, ran.Seconds*float64(time.Second)
		if cell.Mode == run.Live {
			then := *was
			if ran.Live != nil && ran.Live.Clusters > 1 {
				then.LiveJobs = run.AutoJobs
			}
			factor := float64(liveTime(cell, j.trialsOf(cell), liveCells)) / float64(max(1, liveTime(&then, trials, liveCells)))
			return time.Duration(took * factor), true
		}
		return time.Duration(took) / waves(trials, old.Run.Machine.Cores) * j.waves(cell), true
	}
	return 0, false
}

// trialsOf returns the number of a cell's trials in the shard of the job.
func (j *job) trialsOf(cell *run.Cell) int { return (&run.Options{Shard: j.shard}).Trials(cell) }

// waves returns how many simulated trials of a cell each core runs.
func (j *job) waves(cell *run.Cell) time.Duration {
	return waves(j.trialsOf(cell), min(cmp.Or(j.Jobs, run.Jobs()), run.Jobs()))
}

func waves(trials, cores int) time.Duration {
	cores = max(1, cores)
	return time.Duration((trials + cores - 1) / cores)
}

// liveTime returns the time that the settings of a live cell imply for a number of trials. Clusters of different cells
// can run side by side, so the result is the cell's share of the time of that many equal cells.
func liveTime(cell *run.Cell, trials, cells int) time.Duration {
	all := *cell
	all.Trials = cells * trials
	all.Boots = cells * min(trials, max(1, cell.Boots))
	return run.Estimate(&all) / time.Duration(cells)
}

// OutputTime returns roughly how long the verdicts, the summary and the figures of a scenario take.
func OutputTime(s *scenario.Scenario) time.Duration {
	const perFigure, perRow = 250 * time.Millisecond, 60 * time.Microsecond // measured on two cores
	rows := 0
	for i := range s.Cells {
		rows += s.Cells[i].Trials
	}
	return time.Duration(len(s.Figures()))*perFigure + time.Duration(rows)*perRow
}
