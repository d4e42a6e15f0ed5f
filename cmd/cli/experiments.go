package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	texts "raftzab"
	"raftzab/bench/live/lan"
	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/internal/scenario/headline"
	"raftzab/internal/study/exit"
	"raftzab/internal/study/runner"
)

// The budgets for the live trials of the main scenarios, and of all others.
const (
	mainLiveTime  = 4 * time.Minute
	otherLiveTime = 2 * time.Minute
)

func experimentsCommand() *cobra.Command {
	var out, tier string
	cmd := &cobra.Command{
		Use:   "experiments",
		Short: "Answer the three main questions, run the other built-in scenarios, and write the report",
		Long: `Run the built-in scenarios with a few trials each, in three stages. OUT/report.html is valid after each stage.

  1. The simulator answers the three main questions.
  2. Real servers answer them, within about four minutes. A slower machine gives fewer trials.
  3. The other scenarios run. Their real servers share about two minutes.

The same command later adds trials that did not fit. Ctrl-C loses no finished trial. With --tier, all trials of that
tier run, without a time budget.

If this machine has no private network, the second stage uses the loopback interface, without injected delay. It then
measures the failover after a crash and the stale time, into folders of their own.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkOut(out); err != nil {
				return err
			}
			flags := scenarioFlags{options: scenario.Options{Tier: cmp.Or(tier, scenario.Quick)}}
			scenarios, err := flags.load(cmd, texts.ScenarioNames())
			if err != nil {
				return err
			}
			stages := planStages(scenarios, lan.Possible() == nil)
			if tier == "" {
				stages[1].budget = &runner.Budget{Time: mainLiveTime}
				stages[2].budget = &runner.Budget{Time: otherLiveTime, Strict: true}
			}
			config := runner.Config{Out: out, Options: flags.options, Log: cmd.ErrOrStderr()}
			return runStages(cmd.Context(), cmd.OutOrStdout(), stages, config)
		},
	}
	cmd.Flags().StringVar(&out, "out", runner.OwnResults, "`folder` for the results")
	cmd.Flags().StringVar(&tier, "tier", "", "`tier`: run all trials of quick or full; full takes hours")
	return cmd
}

// A stage is a run of some scenarios, after which the report is written.
type stage struct {
	title     string
	scenarios []*scenario.Scenario
	budget    *runner.Budget
	parts     answerParts
}

// planStages returns the three stages. Only the first one has a budget, which defers all live trials.
func planStages(all []*scenario.Scenario, hasNetwork bool) [3]stage {
	var main, loopback, onlyLive, others []*scenario.Scenario
	for _, s := range all {
		switch {
		case headline.Is(s.Name):
			main = append(main, s)
		case headline.IsOnLoopback(s.Name):
			loopback = append(loopback, s)
		case scenario.HasMode(s, run.Live) && !scenario.HasMode(s, run.Sim):
			onlyLive = append(onlyLive, s)
		default:
			others = append(others, s)
		}
	}
	slices.SortFunc(main, func(a, b *scenario.Scenario) int { return headline.Compare(a.Name, b.Name) })
	// A scenario that has begun gets a trial in each cell, so a large one could leave no time for the small ones.
	slices.SortStableFunc(onlyLive, func(a, b *scenario.Scenario) int { return len(a.Cells) - len(b.Cells) })
	live := stage{title: "the three main questions, with real servers", scenarios: main, parts: onlyReal}
	if !hasNetwork {
		live.title = "real servers on loopback, because this machine has no private network"
		live.scenarios = loopback
	}
	return [3]stage{
		{title: "the three main questions, simulated", scenarios: main, budget: &runner.Budget{Strict: true}, parts: onlySimulated},
		live,
		{title: "the other scenarios", scenarios: slices.Concat(onlyLive, others)},
	}
}

// runStages runs the stages, and prints the last screen.
func runStages(ctx context.Context, out io.Writer, stages [3]stage, config runner.Config) (err error) {
	done, err := runner.PrepareLive(slices.Concat(stages[1].scenarios, stages[2].scenarios))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	summary := newLastScreen(out)
	config.Listener = summary
	config.Prepared = true
	config.Terse = true
	var failures error
	for i, s := range stages {
		fmt.Fprintf(out, "\nSTAGE %d OF %d: %s\n", i+1, len(stages), s.title)
		config.Budget = s.budget
		summary.parts = s.parts
		dirs, err := runner.Run(ctx, s.scenarios, config)
		maps.Copy(summary.dirs, dirs)
		if errors.Is(err, runner.ErrNothingRuns) { // the last screen says why
			fmt.Fprintln(out, "no real server can run here")
			continue
		}
		failures = errors.Join(failures, err)
		if errors.Is(err, run.ErrInterrupted) || (err != nil && len(dirs) == 0) {
			return failures
		}
		reportErr := exit.UntilInterrupted(ctx, func() error { return writeReport(config.Out, config.Out) })
		switch isLast := i == len(stages)-1; {
		case errors.Is(reportErr, run.ErrInterrupted):
			return errors.Join(failures, reportErr)
		case isLast:
			failures = errors.Join(failures, reportErr)
			summary.print(stages)
		case reportErr != nil: // the next stages do not need the report
			fmt.Fprintln(config.Log, "warning:", reportErr)
		default:
			fmt.Fprintln(out, "You can stop with Ctrl-C: finished trials are kept, and the same command continues the run.")
		}
		if reportErr == nil {
			printReportPath(out, config.Out)
		}
	}
	return failures
}
