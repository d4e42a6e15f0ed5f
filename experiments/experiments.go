// Package experiments loads and runs scenarios. A scenario is a TOML file, or the name of one of the
// built-in files in this folder.
//
// The packages below it serve the commands. Of these, scenario expands a file into cells, runner runs them into a
// directory, and store replaces results without losing any. The packages report, paper, tune and slurm are the commands of
// those names, nemesis is raftzab swarm FILE, and conclusion summarizes a first run. plan chooses the values of ranges.
package experiments

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"raftzab/experiments/exit"
	"raftzab/experiments/plan"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
)

type (
	// A Scenario is a loaded file. Its field Cells has one run.Cell for each combination of run, case,
	// swept values and system.
	Scenario = scenario.Scenario

	// Options change what runs. Each field works like the flag of raftzab run with the same name. The fields
	// are Set, Trials, Seed, Systems, Mode, Case, Tier and Network. The zero value changes nothing.
	Options = scenario.Options

	// A Problem is one error in a scenario, with File, Line, Key, and a Text that gives the remedy.
	Problem = scenario.Problem

	// Problems is the error for invalid scenarios.
	Problems = scenario.Problems
)

// Values of Options.Tier.
const (
	Full  = scenario.Full
	Quick = scenario.Quick
)

// RunOptions are the options of Run. They match the flags of raftzab run.
type RunOptions struct {
	Options

	Out      string    // the results go to the folder Out/NAME; the default is "results"
	Jobs     int       // number of parallel simulated trials; the default is one per core
	Shard    string    // "i/n" runs only part i of n; raftzab merge combines the parts
	Force    bool      // run even if the folder has these results already
	KeepLive bool      // keep stored live trials that have the same settings
	Log      io.Writer // receives progress and warnings; the default is os.Stderr

	// AllowCommands starts the programs that the scenario declares in [[system]]. Set it only for scenarios
	// that you trust. Without it, Run returns an error that shows the commands.
	AllowCommands bool
}

// A Result describes the results folder of a scenario. Use results.Load to read the rows in the folder.
type Result struct {
	Dir       string
	Figures   []string          // paths of the PDF figures, or of a table's LaTeX; other formats are in the same folder
	Summaries []results.Summary // one for each cell and measure
	Verdicts  []results.Verdict
}

// Run runs a scenario, like the command raftzab run. It writes the data, manifest, summary and figures into a
// folder.
//
// Run runs no trials if the folder already has these results. If ctx is canceled, the error is
// run.ErrInterrupted, and the next call continues from the journal. After an error such as a violated
// invariant, Run also returns the results that it has written.
//
// Each live server is a new process of the calling program. These processes never reach the program's main
// function, except those of a registered system: they run until they call Run. A user other than root needs a user namespace to create a live network. In that case the calling
// program starts again inside the namespace.
func Run(ctx context.Context, path string, o RunOptions) (*Result, error) {
	if nodeSystem() != "" {
		serveNode()
	}
	scenarios, err := Load([]string{path}, o.Options)
	if err != nil {
		return nil, err
	}
	log := &escape.Terminal{Raw: cmp.Or[io.Writer](o.Log, os.Stderr)}
	runner.LogWarnings(log, scenarios, o.Options)
	config := runner.Config{Out: cmp.Or(o.Out, runner.OwnResults), Jobs: o.Jobs, Shard: o.Shard, Options: o.Options,
		Force: o.Force, KeepLive: o.KeepLive, AllowCommands: o.AllowCommands, Log: log}
	if err := plan.All(ctx, scenarios, config, o.Shard != ""); err != nil {
		return nil, err
	}
	s := scenarios[0]
	dirs, err := runner.Run(ctx, scenarios, config)
	dir, written := dirs[s.Name]
	if !written {
		return nil, cmp.Or(err, fmt.Errorf("%s has nothing to run with these options", s.Name))
	}
	r, unread := readResult(s, dir)
	return r, errors.Join(err, unread)
}

func readResult(s *Scenario, dir string) (*Result, error) {
	d, err := results.Describe(dir)
	if err != nil {
		return nil, err
	}
	r := &Result{Dir: dir, Verdicts: slices.Concat(d.Manifest.Verdicts, d.Run.Verdicts)}
	for _, f := range runner.Drawn(s, dir) {
		extension := ".pdf"
		if f.Mark == figure.Table {
			extension = ".tex"
		}
		r.Figures = append(r.Figures, filepath.Join(dir, "figures", f.Name+extension))
	}
	r.Summaries, err = results.ReadSummaries(dir)
	return r, err
}

// A server of a built-in system or of a declared program need not reach the main function. Any other system is
// unknown until the program has registered it.
func init() {
	if system := nodeSystem(); catalog.BuiltIn(system) || system == declared.NodeSystem {
		serveNode()
	}
}

// nodeSystem returns the system of which this process is a server, or "" if the process is none. A live run
// starts each server with the command line "PROGRAM node SETTINGS".
func nodeSystem() string {
	var settings struct{ System string }
	if len(os.Args) != 3 || os.Args[1] != "node" || json.Unmarshal([]byte(os.Args[2]), &settings) != nil {
		return ""
	}
	return settings.System
}

// serveNode runs the server of this process, and exits.
func serveNode() {
	runner.TuneGC()
	if err := runner.ServeNode(context.Background(), os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(exit.Code(err))
	}
	os.Exit(exit.OK)
}

// Load reads scenarios and expands them into cells. The error is of type Problems, and lists all errors
// in all files and options.
func Load(paths []string, o Options) ([]*Scenario, error) { return scenario.Load(paths, o) }

// LoadText is like Load, but takes the text of one scenario, for example from a manifest. The path gives the
// scenario its name, and appears in errors.
func LoadText(path string, text []byte, o Options) (*Scenario, error) {
	return scenario.LoadText(path, text, o)
}
