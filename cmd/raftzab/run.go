package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftzab/bench/live"
	"raftzab/bench/live/lan"
	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/internal/store"
	"raftzab/results"
)

func runCommand() *cobra.Command {
	var c choice
	var out, shard string
	var jobs int
	var force, keepLive, verbose bool
	var asJSON *bool
	cmd := &cobra.Command{
		Use:   "run FILE...",
		Short: "Run scenarios; write data, a summary and figures",
		Long: `Run scenarios. Data are written to OUT/<scenario>/, figures to OUT/<scenario>/figures/. All scenario files and
folders are checked before the first trial runs. Only one process at a time can write into a folder.

A new run replaces finished results only when it is complete. The earlier results then move to
OUT/<scenario>/earlier/<scenario>-N, where every command can open them. raftzab never deletes them, and never replaces a
file that it did not write.

To stop a run, press Ctrl-C. Finished trials are kept. After kill -9 or a power failure, at most the trials of the last
second are lost. To continue, run the same command again: the result files are the same as without the interruption.

A scenario does not run again if the folder already has its results from the same flags, seed and program. For live
trials the machine must also be the same, and so must Java and ZooKeeper if they are used. Live trials that --keep-live
has kept from another program run again without this flag. --tier quick does not replace results of the full tier. In all
these cases --force runs the scenario anyway. Stored live trials of a system that cannot run here stay in the results.

If only texts or figures of a scenario have changed, they are updated in the results without a new run.

The output has the most important numbers of each cell, or one line for each of several scenarios. --verbose prints all.

  raftzab run experiments/election-latency.toml
  raftzab run --tier quick --out /tmp/quick experiments/election-latency.toml experiments/hops.toml
  raftzab run experiments/split-votes.toml --shard 1/2 --out /tmp/one     # see raftzab merge --help`,
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeScenarios,
		RunE: func(cmd *cobra.Command, files []string) error {
			scenarios, err := c.load(cmd, files)
			if err != nil {
				return err
			}
			part, err := parseShard(shard)
			if err := errors.Join(err, validJobs(cmd, jobs)); err != nil {
				return err
			}
			if out == "" {
				return fail(exitUsage, "--out is empty; name a folder, for instance --out results")
			}
			j := job{ctx: cmd.Context(), out: out, jobs: jobs, shard: part, share: shard, options: c.options, flags: chosen(cmd), force: force, keepLive: keepLive, verbose: verbose,
				stdout: cmd.OutOrStdout(), stderr: cmd.ErrOrStderr()}
			if !*asJSON {
				return j.all(scenarios)
			}
			j.stdout = io.Discard // the document has the same numbers
			err = j.all(scenarios)
			outcomes, unread := j.outcomes(scenarios)
			return errors.Join(err, unread, printJSON(cmd.OutOrStdout(), map[string]any{"scenarios": outcomes}))
		},
	}
	asJSON = jsonFlag(cmd)
	c.bind(cmd)
	c.bindCells(cmd)
	f := cmd.Flags()
	f.StringVar(&out, "out", ownResults, "`folder` for the results")
	f.IntVar(&jobs, "jobs", 0, "number of simulated trials that run in parallel (default: the number of cores); does not change the results")
	f.BoolVar(&force, "force", false, "run scenarios again that have not changed, and restart interrupted runs from the beginning")
	f.BoolVar(&keepLive, "keep-live", false, "keep the live trials that the folder has of cells with the same settings, also if --mode, --systems or --case leave them out")
	f.BoolVar(&verbose, "verbose", false, "print all numbers and what they mean, the rules of verdicts, and a line when a cell ends")
	f.StringVar(&shard, "shard", "", "`i/n`: run only part i of n parts, to use several machines; see raftzab merge --help")
	return cmd
}

// chosen lists the flags that make the data other than the scenario says.
func chosen(cmd *cobra.Command) (flags []string) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		switch f.Name {
		case "out", "jobs", "force", "keep-live", "json", "verbose", "shard": // the data do not depend on the first ones, and shard has a field of its own
		case "tier":
			if f.Value.String() != experiments.Full { // which is as without
				flags = append(flags, "--tier "+f.Value.String())
			}
		case "set":
			values, _ := cmd.Flags().GetStringArray(f.Name)
			for _, v := range values {
				flags = append(flags, "--set "+v)
			}
		default:
			flags = append(flags, "--"+f.Name+" "+strings.Trim(f.Value.String(), "[]"))
		}
	})
	return flags
}

func parseShard(s string) (part [2]int, err error) {
	if s == "" {
		return part, nil
	}
	i, n, _ := strings.Cut(s, "/")
	a, err1 := strconv.Atoi(i)
	b, err2 := strconv.Atoi(n)
	if errors.Join(err1, err2) != nil || a < 1 || a > b {
		return part, fail(exitUsage, "--shard: %q is not of the form i/n; write for instance 1/4", s)
	}
	return [2]int{a - 1, b}, nil
}

// A job is one call of run.
type job struct {
	ctx            context.Context
	out            string
	jobs           int
	shard          [2]int
	share          string              // the same as the flag has it
	options        experiments.Options // from the flags
	flags          []string            // for the manifest
	force          bool                // run what has not changed, too
	keepLive       bool                // of the trials that the folder has
	verbose        bool                // print all that is known
	several        bool                // scenarios run
	reasons        map[string][]string // why scenarios run, with their names
	skipped        []results.LeftOut   // reported systems
	progress       *progress
	written        map[string]string   // by scenario: the folder that has the results that were asked for
	added          map[string][]string // by scenario: live cells that the flags leave out, and that are kept
	stdout, stderr io.Writer
}

// all runs the scenarios whose results are outdated, one after the other.
func (j *job) all(scenarios []*experiments.Scenario) error {
	if err := j.missing(scenarios); err != nil {
		return err
	}
	var broken error
	var outdated []*experiments.Scenario
	for _, s := range scenarios {
		j.addKeptCells(s)
		switch {
		case !j.upToDate(s):
			outdated = append(outdated, s)
		case len(s.Cells) > 0:
			broken = errors.Join(broken, j.refreshOutputs(s))
		}
	}
	if len(outdated) == 0 {
		return broken
	}
	return errors.Join(broken, j.runAll(outdated))
}

// runAll locks the folders of all scenarios, and then runs these.
func (j *job) runAll(scenarios []*experiments.Scenario) (err error) {
	if err := reserve(scenarios, j.jobs); err != nil {
		return err
	}
	done, err := settle(scenarios)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, done()) }()
	var folders []*store.Run
	defer func() { // those whose turn has not come
		for _, folder := range folders {
			folder.Close()
		}
	}()
	for _, s := range scenarios {
		folder, err := j.lock(s)
		if err != nil {
			return err
		}
		folders = append(folders, folder)
	}
	j.several = len(scenarios) > 1
	j.progress = newProgress(j.stderr, j.out, scenarios, j.shard)
	j.progress.quiet = !j.verbose
	j.announce(scenarios)
	var broken error
	for _, s := range scenarios {
		j.progress.scenario(s)
		err := j.scenario(s, folders[0])
		err = cmp.Or(err, folders[0].Close()) // on a full disk, both are the same error
		folders = folders[1:]
		if broken = errors.Join(broken, err); errors.Is(err, run.ErrInterrupted) {
			how := "to continue, run the same command again"
			if j.force {
				how += " without --force"
			}
			fmt.Fprintln(j.stderr, how)
			break
		}
	}
	if j.several {
		fmt.Fprintf(j.stdout, "figures: %s\nfor one page with all results: raftzab report %s\n", filepath.Join(j.out, "NAME", "figures"), j.out)
	}
	return broken
}

// dirOf returns the folder for the results of a scenario.
func (j *job) dirOf(s *experiments.Scenario) string { return filepath.Join(j.out, s.Name) }

// lock takes the folder of a scenario, if no file of the user is in the way.
func (j *job) lock(s *experiments.Scenario) (*store.Run, error) {
	return store.Begin(j.dirOf(s), dataFiles(s), declared(s), func(line string) { fmt.Fprintf(j.stderr, "%s: %s\n", s.Name, line) })
}

// announce says why scenarios run, and how long it takes. It warns if other programs would disturb live
// trials.
func (j *job) announce(scenarios []*experiments.Scenario) {
	expected := j.progress.pace.expected
	for _, s := range scenarios {
		old := readStored(j.dirOf(s))
		for i := range s.Cells {
			if cell := &s.Cells[i]; j.keeps(old, s, cell) {
				delete(expected, cell)
			}
		}
	}
	j.progress.announce()
	for _, why := range slices.Sorted(maps.Keys(j.reasons)) {
		if j.several || why != noResults {
			fmt.Fprintf(j.stderr, "%s: %s\n", why, strings.Join(j.reasons[why], ", "))
		}
	}
	for cell := range expected {
		if cell.Mode == run.Live {
			if share, _ := pressure(); share > crowded {
				fmt.Fprintln(j.stderr, "warning: other programs use the cores, which makes live trials slower; stop these programs")
			}
			break
		}
	}
}

// settle makes a place for live cells, if there are any that can run here: a folder
// that goes with this process, and for machines and a switch the right to make them.
// For lack of that a user's process runs itself again, in namespaces where it has it,
// and ends with the exit code of the other, which comes by here too; so nothing may
// have been written yet.
func settle(scenarios []*experiments.Scenario) (done func() error, err error) {
	var processes, machines bool
	for _, s := range scenarios {
		for i := range s.Cells {
			c := &s.Cells[i]
			if c.Mode != run.Live {
				continue
			}
			system, err := run.Lookup(c.System)
			if err != nil {
				return nil, err
			}
			if system.Missing(c.World()) == "" {
				processes, machines = true, machines || !c.Loopback
			}
		}
	}
	done = func() error { return nil }
	if processes {
		if done, err = live.Scratch(); err != nil {
			return nil, err
		}
	}
	if machines {
		if err := lan.Reexec(); err != nil {
			return nil, errors.Join(err, done())
		}
	}
	return done, nil
}

// missing refuses what a flag asks for and this machine cannot do.
func (j *job) missing(scenarios []*experiments.Scenario) error {
	for _, s := range scenarios {
		for i := range s.Cells {
			c := &s.Cells[i]
			if !slices.Contains(j.options.Systems, c.System) {
				continue
			}
			system, err := run.Lookup(c.System)
			if err != nil {
				return err
			}
			if why := system.Missing(c.World()); why != "" {
				return fail(exitEnvironment, "%s cannot run here: %s", c.System, why)
			}
		}
	}
	return nil
}
