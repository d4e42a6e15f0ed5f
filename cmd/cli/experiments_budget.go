package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/internal/results"
)

// The quotas determine how long the real servers run. The time is a ceiling for slow or busy machines.
var (
	mainBudget   = runner.Budget{Time: 510 * time.Second, Overtime: 40 * time.Second, Quota: mainQuota}
	noLiveTrials = runner.Budget{DeferAll: true}
)

// mainQuota returns the number of live trials for a cell of a main scenario. A number that depended on results would invalidate
// the intervals.
func mainQuota(cell *run.Cell) int {
	const enoughForAFraction = 60
	isAnswer := cell.Case != "at-follower"
	isOurs := cell.System == "raft" || cell.System == "zab"
	hasElection := len(cell.Settings.Faults) > 0 // a trial without one averages hundreds of writes, and varies little
	switch {
	case !isAnswer:
		return 0
	case isOurs || hasElection:
		return min(cell.Trials, enoughForAFraction)
	}
	return results.LeastForInterval
}

// run runs the scenarios of a stage. With quotas, every answer first gets the trials for an interval, so that a slow machine
// misses the least useful trials. Both passes share the budget.
func (s *stage) run(ctx context.Context, out io.Writer, config runner.Config) (map[string]string, error) {
	if s.budget == nil || s.budget.Quota == nil {
		config.Budget = s.budget
		return runner.Run(ctx, s.scenarios, config)
	}
	deadline := time.Now().Add(s.budget.Time)
	first := config
	first.Listener = nil // the answers are not final yet
	first.Budget = &runner.Budget{Time: s.budget.Time, Overtime: s.budget.Overtime,
		Quota: func(cell *run.Cell) int { return min(results.LeastForInterval, s.budget.Quota(cell)) }}
	fmt.Fprintln(out, "running the first six trials for each answer")
	dirs, errFirst := runner.Run(ctx, s.scenarios, first)
	if errors.Is(errFirst, run.ErrInterrupted) || len(dirs) == 0 {
		return dirs, errFirst
	}
	config.Budget = &runner.Budget{Time: time.Until(deadline), Overtime: s.budget.Overtime, Quota: s.budget.Quota, InOrder: true}
	fmt.Fprintln(out, "running the other trials for the answers")
	dirs, err := runner.Run(ctx, s.scenarios, config)
	return dirs, errors.Join(errFirst, err)
}
