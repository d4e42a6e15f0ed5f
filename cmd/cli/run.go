package cli

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"raftzab/experiments/exit"
	"raftzab/experiments/plan"
	"raftzab/experiments/progress"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/experiments/slurm"
	"raftzab/internal/text/escape"

	"github.com/spf13/cobra"
)

func runCommand() *cobra.Command {
	var flags scenarioFlags
	var cluster slurmFlags
	var out, shard string
	var jobs, liveJobs int
	var force, keepLive, allowCommands, verbose, withReport bool
	var liveTime time.Duration
	var asJSON *bool
	cmd := &cobra.Command{
		Use:   "run FILE...",
		Short: "Run scenarios; write data, a summary and figures",
		Example: `  raftzab run election-latency
  raftzab run --tier quick --out /tmp/quick election-latency hops
  raftzab run split-votes --shard 1/2 --out /tmp/one
  raftzab run live-failover --hosts node1,node2,node3
  raftzab run split-votes --slurm 64 -- --partition=short --time=2:00:00`,
		Long: `Run scenarios, writing data to OUT/<scenario>/ and figures to OUT/<scenario>/figures/. All scenario files and
output directories are checked before the first trial, and only one process at a time can write to a directory. The
results do not depend on --jobs.

If the stored results have other settings, for example because a default has changed, the output names the keys.
Replaced results move to OUT/<scenario>/earlier/<scenario>-N, where every command can still open them. raftzab never
deletes them, and never overwrites a file that it did not write. If the old results are kept, the output explains why.
An interrupted run never reduces the number of stored trials; see raftzab manual results for the rules.

Ctrl-C stops a run and keeps the finished trials, and even kill -9 or a power failure loses only the last second. Repeat
the command to resume: the result files will be the same as for an uninterrupted run. A large interrupted run has no
figures until then; raftzab plot draws them.

--live-time sets a time budget for live trials. Every cell gets one trial before any gets a second, and running trials
are allowed to finish, so the run can exceed the budget. Repeating the command, with or without --live-time, adds the
missing trials.

If the directory already holds results from the same flags, seed and program, they are printed instead of being measured
again, unless you pass --force. --tier quick never replaces full-tier results without --force.

A finished live cell is kept until its settings, seed, machine or network change, a release corrects its measurement, or
you pass --force. After an upgrade of raftzab, Java or a product, a warning names the version that measured it, and the
unfinished cells that the upgrade affects start again. --keep-live also keeps cells from another machine or network, and
those with a corrected error. Stored live trials are always kept if their system cannot run here.

A server program declared in [[system]] starts only with --allow-commands; otherwise its commands are just printed. Its
trials are rerun whenever the program or its files change, even with --keep-live.

If only a scenario's text or figures have changed, the results are updated without running any trials.

--slurm N submits a job array of N shards, plus a job that merges them and draws the figures. You can then close the
terminal. Repeating the command shows the progress and resubmits the shards that lack trials.

--hosts runs the servers of live cells on other hosts, through ssh. The clients stay here; see raftzab manual hosts.

The table has one line for each setting, and gives each system's change from the first. When several scenarios run, each
gets one line and the three main scenarios get a short answer. --verbose prints all numbers, with their expressions as
headings.`,
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeScenarios,
		RunE: func(cmd *cobra.Command, args []string) error {
			files, err := cluster.parse(cmd, args)
			if err != nil {
				return err
			}
			scenarios, err := flags.load(cmd, withClaimsResolved(files, cmd.ErrOrStderr()))
			if err != nil {
				return err
			}
			if err := checkJobs(cmd, jobs); err != nil {
				return err
			}
			if cmd.Flags().Changed("live-jobs") && liveJobs < 1 {
				return tooSmallError("live-jobs", liveJobs)
			}
			if cmd.Flags().Changed("live-time") && liveTime <= 0 {
				return exit.Errorf(exit.Usage, "--live-time: %v is too short; try 2m, or --mode sim for no live trials", liveTime)
			}
			if err := checkOut(out); err != nil {
				return err
			}
			if withReport && (*asJSON || cluster.printScript) {
				return exit.Errorf(exit.Usage, "--report cannot be combined with --json or --print-script; run raftzab report afterwards")
			}
			config := runner.Config{Out: out, Jobs: jobs, LiveJobs: liveJobs, Shard: shard, Options: flags.options, Force: force, KeepLive: keepLive, AllowCommands: allowCommands, Log: cmd.ErrOrStderr(), Verbose: verbose}
			config.Hosts, err = parseHosts(cmd)
			if err != nil {
				return err
			}
			if liveTime > 0 {
				config.Budget = &runner.Budget{Time: liveTime}
			}
			if err := plan.All(cmd.Context(), scenarios, config, shard != "" || cluster.Shards > 0); err != nil {
				return err
			}
			if cluster.printScript {
				cluster.Run = config
				return slurm.PrintScript(cmd.Context(), cmd.OutOrStdout(), scenarios, cluster.Config)
			}
			if *asJSON {
				dirs, err := cluster.run(cmd.Context(), scenarios, config)
				if dirs == nil { // no scenario has started
					return err
				}
				printLiveGaps(config.Log, dirs, force)
				outcomes, readErr := readScenarioResults(scenarios, dirs)
				return errors.Join(err, readErr, printJSON(cmd.OutOrStdout(), map[string]any{"scenarios": outcomes}))
			}
			return runAndPrint(cmd, &cluster, scenarios, config, withReport)
		},
	}
	asJSON = jsonFlag(cmd)
	flags.bind(cmd)
	flags.bindCells(cmd)
	cluster.bind(cmd)
	f := cmd.Flags()
	f.StringVar(&out, "out", runner.OwnResults, "`directory` for the results")
	jobsFlag(cmd, &jobs)
	f.IntVar(&liveJobs, "live-jobs", 0,
		"number of live clusters to run in parallel (default: based on cores, memory and load)")
	f.DurationVar(&liveTime, "live-time", 0, "`time` budget for live trials, for example 5m; repeat the command to add the trials that did not fit")
	f.BoolVar(&force, "force", false, "rerun unchanged scenarios, and restart interrupted runs from the beginning")
	f.BoolVar(&keepLive, "keep-live", false,
		"keep the stored live trials of unchanged cells, even if --mode, --systems or --case omit these cells")
	f.BoolVar(&allowCommands, "allow-commands", false,
		"start the programs that the scenarios declare in [[system]], and allow any zab.jvm; they run with your privileges")
	f.BoolVar(&verbose, "verbose", false, "print all numbers with explanations, the verdict rules, and a line for each finished cell")
	f.BoolVar(&withReport, "report", false, "write OUT/report.html and the lab after the three main scenarios, and at the end")
	hostsFlag(cmd, "run server i of each live cluster on host i")
	f.StringVar(&shard, "shard", "", "`i/n`: run only shard i of n, to use several machines; see raftzab merge --help")
	return cmd
}

// runAndPrint runs the scenarios and prints their results as text.
func runAndPrint(cmd *cobra.Command, cluster *slurmFlags, scenarios []*scenario.Scenario, config runner.Config, withReport bool) error {
	out, dir := cmd.OutOrStdout(), config.Out
	report := func() error {
		_, err := writeReport(dir, dir)
		if err == nil {
			printReportPath(out, dir)
		}
		return err
	}
	p := &resultPrinter{out: out, verbose: config.Verbose, changed: config.Options.Set != nil}
	config.Listener = p
	if withReport {
		config.AfterMain = func(others int, expected time.Duration) {
			if err := report(); err != nil { // the remaining scenarios do not need the report
				fmt.Fprintln(config.Log, "warning:", err)
			}
			fmt.Fprintf(out, afterMainText, progress.FormatEstimate(expected), others, filepath.Join(dir, "CLAIMS.md"))
		}
	}
	dirs, err := cluster.run(cmd.Context(), scenarios, config)
	if p.several {
		fmt.Fprintf(out, "figures for each scenario: %s\n", filepath.Join(dir, "NAME", "figures"))
	}
	switch {
	case withReport && len(dirs) > 0 && cmd.Context().Err() == nil:
		err = errors.Join(err, report())
	case p.several:
		fmt.Fprintf(out, "for one page with all results: raftzab report %s\n", escape.ShellPath(dir))
	}
	printLiveGaps(out, dirs, config.Force)
	return err
}

func printReportPath(out io.Writer, dir string) {
	fmt.Fprintf(out, "report, for your browser: %s\n", filepath.Join(dir, "report.html"))
}

const afterMainText = `
The rest takes about %s (scenarios left: %d). The report is then updated with their answers.
Ctrl-C loses nothing: finished trials are kept, and the same command continues the run.
A line may end with per-rule verdicts. %s gives each claim's overall status.

`
