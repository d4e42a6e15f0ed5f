package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	texts "raftzab"
	"raftzab/analysis/headline"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/report"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
)

func experimentsCommand() *cobra.Command {
	var flags scenarioFlags
	var out, tier string
	var numbers []int
	var verbose bool
	cmd := &cobra.Command{
		Use:   "experiments",
		Short: "Answer the three main questions, and test the built-in claims",
		Example: `  raftzab experiments
  raftzab experiments --stages 1                 # only the simulated answers
  raftzab experiments --tier full --out full     # all trials; takes hours`,
		Long: `Run the built-in scenarios that the report needs, with a few trials each, in three stages.
OUT/report.html is valid after each stage.

  1. The simulator answers the three main questions.
  2. Real servers answer them in about six minutes: 12 to 60 elections per
     cell, and 6 to 20 trials of read staleness.
  3. The simulator runs the scenarios that decide the claims or explain the
     answers. The report gives the command for each of the others.

The last screen answers the three questions, and compares the values and claims with the reference results. The report
and --verbose add intervals and list the claims.

If stage 2 runs out of time or you press Ctrl-C, the same command continues it. With --tier, all scenarios run with
all trials of that tier, including the live ones, without a time budget.

Real servers need no privileges. Where the packet switch is unavailable they run over a TCP relay, and the cells that
need packet-level faults are skipped.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkOut(out); err != nil {
				return err
			}
			if len(numbers) == 0 || slices.Min(numbers) < 1 || slices.Max(numbers) > lastStage {
				return exit.Errorf(exit.Usage, "--stages: the stages are 1, 2 and 3; try --stages 2,3")
			}
			flags.options.Tier = cmp.Or(tier, scenario.Quick)
			scenarios, err := flags.load(cmd, scenarioNames(numbers, tier))
			if err != nil {
				return err
			}
			stages := planStages(scenarios)
			if tier == "" {
				stages[1].budget = &mainBudget
				stages[2].budget = &noLiveTrials
			}
			config := runner.Config{Out: out, Options: flags.options, Log: cmd.ErrOrStderr()}
			chosen := slices.DeleteFunc(stages[:], func(s stage) bool { return !slices.Contains(numbers, s.number) })
			return runStages(cmd.Context(), cmd.OutOrStdout(), chosen, config, verbose)
		},
	}
	cmd.Flags().StringVar(&out, "out", runner.OwnResults, "`directory` for the results")
	cmd.Flags().StringVar(&tier, "tier", "", "`tier`: run every scenario in the quick or full tier; full takes hours")
	cmd.Flags().IntSliceVar(&numbers, "stages", []int{1, 2, 3}, "`numbers` of the stages to run")
	cmd.Flags().BoolVar(&verbose, "verbose", false, "print tables with intervals, and a short answer for each other scenario")
	flags.bindNetwork(cmd)
	return cmd
}

// A stage is a run of some scenarios, after which the report is written.
type stage struct {
	number    int
	title     string
	scenarios []*scenario.Scenario
	budget    *runner.Budget
	parts     answerParts
	shown     []string // the answers that it has printed
}

const lastStage = 3

// scenarioNames returns the scenarios that some stages may run. Without a tier, they are those on which the report rests.
func scenarioNames(stages []int, tier string) []string {
	switch {
	case !slices.Contains(stages, lastStage):
		return headline.Scenarios
	case tier == "":
		return report.Foundations()
	}
	return texts.ScenarioNames()
}

// planStages returns the stages. Stage 1 gets no time for live trials, so it only simulates. The caller sets the other budgets.
func planStages(all []*scenario.Scenario) [lastStage]stage {
	var main, others []*scenario.Scenario
	for _, s := range all {
		switch {
		case headline.Is(s.Name):
			main = append(main, s)
		case headline.IsOnLoopback(s.Name): // stage 2 answers the same questions, with delays
		default:
			others = append(others, s)
		}
	}
	slices.SortFunc(main, func(a, b *scenario.Scenario) int { return headline.Compare(a.Name, b.Name) })
	return [lastStage]stage{
		{number: 1, title: "the three main questions, simulated", scenarios: main, budget: &noLiveTrials, parts: onlySimulated},
		{number: 2, title: "the three main questions, with real servers", scenarios: main, parts: onlyReal},
		{number: lastStage, title: "the claims and further scenarios", scenarios: others},
	}
}

// runStages runs some stages, and writes the report after each. The last stage ends with the report's conclusion.
func runStages(ctx context.Context, out io.Writer, stages []stage, config runner.Config, verbose bool) (err error) {
	var all []*scenario.Scenario
	for _, s := range stages {
		all = append(all, s.scenarios...)
	}
	done, err := runner.PrepareLive(all)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	config.Prepared = true
	config.Terse = true
	config.TolerateKnownLoss = true // every version has a known data-loss bug
	var failures error
	var shown []string // by the previous stage, and so still on the screen
	for _, s := range stages {
		fmt.Fprintf(out, "\nSTAGE %d OF %d: %s\n", s.number, lastStage, s.title)
		if s.number == 2 {
			fmt.Fprintln(out, "You can stop with Ctrl-C: finished trials are kept, and the same command continues the run.")
			printZooKeeper(out)
		}
		config.Listener = s.listener(out, verbose)
		dirs, err := s.run(ctx, out, config)
		if errors.Is(err, runner.ErrNothingRuns) { // the conclusion says why
			fmt.Fprintln(out, "no real server can run here")
			continue
		}
		failures = errors.Join(failures, err)
		if errors.Is(err, run.ErrInterrupted) || (err != nil && len(dirs) == 0) {
			return failures
		}
		switch {
		case s.number < lastStage:
		case s.budget != nil:
			fmt.Fprintln(out, "To add the other scenarios and their real servers, use --tier quick (with make: TIER=quick).")
		case verbose:
			printLiveGaps(out, dirs, false)
		}
		switch err := s.report(ctx, out, config.Out, verbose, shown); {
		case errors.Is(err, run.ErrInterrupted), s.number == lastStage:
			return errors.Join(failures, err)
		case err != nil: // the next stages do not need the report
			fmt.Fprintln(config.Log, "warning:", err)
		}
		shown = s.shown
	}
	return failures
}

// listener returns what prints the results of the stage's scenarios, or nil.
func (s *stage) listener(out io.Writer, verbose bool) runner.Listener {
	p := &resultPrinter{out: out, parts: s.parts, explained: s.number > 1}
	switch {
	case s.number < lastStage && verbose:
		return p
	case s.number < lastStage:
		return sentencePrinter{p, s.budget, &s.shown}
	case verbose:
		return answerPrinter{p}
	}
	return nil
}

// report writes the report of the results in dir, and prints the lines with which the stage ends.
func (s *stage) report(ctx context.Context, out io.Writer, dir string, verbose bool, shown []string) error {
	var r *report.Report
	err := exit.UntilInterrupted(ctx, func() (err error) {
		r, err = writeReport(dir, dir)
		return err
	})
	if err != nil {
		return err
	}
	if s.number < lastStage {
		printReportPath(out, dir)
		return nil
	}
	if c := r.Conclusion(); c != nil {
		fmt.Fprintln(out)
		if verbose {
			c.PrintDetails(out)
		}
		c.Print(out, shown...)
		c.PrintReportPath(out, filepath.Join(dir, "report.html"))
		return nil
	}
	printReportPath(out, dir)
	return nil
}
