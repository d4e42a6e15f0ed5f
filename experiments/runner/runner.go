// Package runner runs scenarios and writes their results folders. It keeps the journal, reuses earlier
// results, and writes the manifest, the summary and the figures. It also merges shards, and verifies,
// restores and confirms results.
//
// Start reading at Run in runner.go. The file scenario_run.go runs one scenario, and batch.go runs the
// scenario's cells.
//
// # A time budget
//
// The scenarios share the budget of --live-time in proportion to the time that six trials of each cell need, because
// that many give an interval. Time beyond twice this need is shared in proportion to all trials.
//
// Each cell gets one trial, even after the time is over. Each cell then gets six trials, from at least three starts of
// its servers, before any cell of its scenario gets more. Cells whose clusters run alone get these trials one cell
// after the other. After that, the cells advance in proportion to their numbers of trials. The first starts of the
// servers have fewer trials, so there can be more starts than boots.
//
// Further attempts of disturbed trials are deferred like the trials that do not fit.
package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"raftzab/analysis"
	"raftzab/analysis/headline"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/bench/hosts"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/progress"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/results"
)

// The default folders for results, relative to the current folder.
var (
	OwnResults       = "results"                              // runs write here by default
	ReferenceResults = filepath.Join(OwnResults, "reference") // the project's committed results
)

// A Config controls how scenarios run. Its fields match the flags of raftzab run.
type Config struct {
	Out      string           // parent folder of the scenarios' results folders
	Jobs     int              // number of parallel simulated trials; 0 means one per core
	LiveJobs int              // number of live clusters that run side by side; 0 means that it follows the load
	Shard    string           // "i/n" runs only part i of n
	Options  scenario.Options // options with which the scenarios were loaded; the manifest records them
	Force    bool             // run scenarios even if their results are up to date
	KeepLive bool             // keep stored live trials of the same settings, even from another machine or with Force
	Budget   *Budget          // limits the time of the live trials; can be nil
	Prepared bool             // the caller has called PrepareLive for the scenarios

	// Hosts run the servers of live cells. They are no part of Options, because other commands replay the flags of a manifest.
	Hosts []hosts.Target

	AllowCommands bool // start the programs that the scenarios declare

	// TolerateKnownLoss reports a loss that only ZooKeeper's logs show and that a known bug explains, but returns no error.
	TolerateKnownLoss bool

	Log      io.Writer // receives progress and warnings; can be nil
	Verbose  bool      // log a line when a cell ends
	Listener Listener  // can be nil
	Terse    bool      // do not log why a scenario runs, is kept or is skipped; for scenarios that a command has chosen

	// AfterMain, if not nil, is called when the main scenarios have run and others follow. It receives the number
	// and the expected time of the others.
	AfterMain func(others int, expected time.Duration)

	Expected time.Duration // first estimate of the whole time; 0 derives it from earlier results
}

// A Listener receives the results of each scenario. It gets the stored results of a scenario that does
// not run again.
type Listener interface {
	// Measured is called after the last trial. The listener must not keep the rows, because their memory is
	// needed to draw the figures.
	Measured(*Measurement)
	// Written is called after Measured, when the scenario's files are complete in the folder dir.
	Written(dir string, hasFigures bool)
}

// A Measurement holds the results of a scenario.
type Measurement struct {
	Scenario    *scenario.Scenario
	Several     bool // the call has other scenarios
	Interrupted bool // the run has stopped before its last trial
	Deferred    int  // number of live trials that did not fit into the budget
	Violated    bool // the run has found a violation of an invariant
	Cells       []Cell
	Data        *verdict.Data // the same rows as in Cells, for expressions
	Verdicts    []results.Verdict
	Compared    []results.Comparison

	// Warnings is empty at first. The listener adds the numbers that it shows, and the figures do not repeat their warnings.
	Warnings *warning.Sheet

	// Summaries replaces the rows if the stored data files are not read. Data is nil then.
	Summaries []results.Summary
}

// A Cell is a measured cell: its settings and its rows.
type Cell struct {
	Spec *run.Cell
	*analysis.Cell
}

// A job is one call of Run, Merge, Verify, Restore or Confirm.
type job struct {
	Config
	ctx       context.Context
	shard     [2]int              // Config.Shard, parsed for run.Options
	flags     []string            // Config.Options as the flags that the manifest records
	several   bool                // the call has more than one scenario with cells
	reasons   map[string][]string // names of the scenarios that must run, by the reason for running
	skipped   [][2]string         // systems that were already logged as skipped, with the reasons
	saidMoved bool                // a terse log has said where older results are
	hosts     *hosts.Set          // nil without Config.Hosts
	progress  *progress.Display
	allowance *allowance          // nil if there is no budget
	written   map[string]string   // results folder of each scenario, by name
	added     map[string][]string // names of the cells from addKeptCells, by scenario

	begun map[string]map[string]bool // results of hasBegun, by scenario and cell
}

func newJob(ctx context.Context, c Config) *job {
	c.Log = cmp.Or(c.Log, io.Discard)
	return &job{Config: c, ctx: ctx, flags: scenario.FlagsOf(c.Options), reasons: map[string][]string{}, written: map[string]string{},
		added: map[string][]string{}, begun: map[string]map[string]bool{}}
}

// Run runs the scenarios whose results are outdated, one after the other. It returns a map from scenario name
// to results folder, even after an error. The map is nil only if c.Shard is invalid.
func Run(ctx context.Context, scenarios []*scenario.Scenario, c Config) (dirs map[string]string, err error) {
	j := newJob(ctx, c)
	j.shard, err = parseShard(c.Shard)
	if err != nil {
		return nil, err
	}
	if c.Hosts != nil {
		return j.written, j.runOnHosts(scenarios)
	}
	return j.written, j.run(scenarios)
}

func (j *job) run(scenarios []*scenario.Scenario) error {
	for _, s := range scenarios {
		store.Recover(j.dirOf(s)) // the plan depends on the stored results
	}
	if err := j.allowCommands(scenarios, otherSystems); err != nil {
		return err
	}
	if err := j.placeOnHosts(scenarios...); err != nil {
		return err
	}
	if err := cmp.Or(j.checkSystems(scenarios), j.checkAnyOnHosts(scenarios)); err != nil {
		return err
	}
	if err := j.omitUnneeded(scenarios); err != nil {
		return err
	}
	noTrial := j.checkAnyTrial(scenarios)
	if noTrial != nil && j.Shard == "" { // a shard still records its missing systems, because the merge needs them
		return noTrial
	}
	j.several = len(slices.DeleteFunc(slices.Clone(scenarios), isEmpty)) > 1
	outdated, errs := j.useStored(scenarios)
	if len(outdated) > 0 {
		errs = errors.Join(errs, j.runAll(outdated))
	}
	j.logOtherVersions(scenarios)
	return errors.Join(errs, noTrial)
}

// useStored shows the results of the scenarios that need not run, and returns the other scenarios.
func (j *job) useStored(scenarios []*scenario.Scenario) (outdated []*scenario.Scenario, err error) {
	if isRestarted() { // the parent process has shown all this
		defer func(c Config) { j.Config = c }(j.Config)
		j.Log, j.Listener = io.Discard, nil
	}
	j.logEmpty(scenarios)
	var current []*scenario.Scenario
	for _, s := range scenarios {
		if isEmpty(s) {
			continue
		}
		j.addKeptCells(s)
		if placeErr := j.placeOnHosts(s); placeErr != nil { // that step may have loaded the cells again
			return nil, errors.Join(err, placeErr)
		}
		dir, why := j.dirOf(s), "--force"
		if !j.Force {
			why = j.outdatedReason(s, dir)
		}
		switch {
		case why == "", j.retryAddsNothing(s):
			current = append(current, s)
		case !j.Force && j.hasFullTier(s, dir):
			fmt.Fprintf(j.Log, "%s: %s contains full-tier results, which --tier quick does not overwrite; use --force to replace them\n", s.Name, dir)
			if old := readStored(dir); old != nil && canonicalScenario(&old.Manifest) != j.identity(s).Text {
				continue // only the journal is of this scenario, so the stored results must not get its texts
			}
		default:
			j.reasons[why], outdated = append(j.reasons[why], s.Name), append(outdated, s)
			continue
		}
		if len(s.Cells) > 0 {
			err = errors.Join(err, j.refreshOutputs(s))
			err = errors.Join(err, exit.WithinGrace(j.ctx, func() error { j.showStored(s); return nil }))
		}
		if errors.Is(err, run.ErrInterrupted) {
			return nil, run.ErrInterrupted
		}
	}
	j.logCurrent(current)
	return outdated, err
}

// runAll locks the folders of all scenarios and then runs the scenarios.
func (j *job) runAll(scenarios []*scenario.Scenario) (err error) {
	if err := ReserveMemory(scenarios, j.Jobs, j.shard); err != nil {
		return err
	}
	for _, s := range scenarios {
		j.setLiveJobs(s)
	}
	if !j.Prepared {
		done, prepareErr := PrepareLive(scenarios)
		if prepareErr != nil {
			return prepareErr
		}
		defer func() { err = errors.Join(err, done()) }()
	}
	var folders []*store.Run
	defer func() { // unlock the folders of scenarios that did not start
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
	j.announce(scenarios)
	var errs error
	for i, s := range scenarios {
		if j.AfterMain != nil && i > 0 && headline.Is(scenarios[i-1].Name) && !headline.Is(s.Name) {
			j.AfterMain(len(scenarios)-i, j.progress.Remaining())
		}
		j.progress.StartScenario(s)
		err := j.runScenario(s, folders[0])
		err = cmp.Or(err, folders[0].Close()) // a full disk causes both errors, so report only one
		folders = folders[1:]
		errs = errors.Join(errs, err)
		if errors.Is(err, run.ErrInterrupted) {
			how := "to continue, run the same command again"
			if j.Force {
				how += " without --force"
			}
			fmt.Fprintln(j.Log, how)
			break
		}
	}
	return errs
}

func (j *job) setLiveJobs(s *scenario.Scenario) {
	for i := range s.Cells {
		s.Cells[i].LiveJobs = cmp.Or(j.LiveJobs, run.AutoJobs)
	}
}

// dirOf returns the folder for the results of a scenario.
func (j *job) dirOf(s *scenario.Scenario) string { return filepath.Join(j.Out, s.Name) }

// lock locks the results folder of a scenario. It fails if the run would overwrite a file of the user.
func (j *job) lock(s *scenario.Scenario) (*store.Run, error) {
	return store.Begin(j.dirOf(s), dataFiles(s), s.Figures(), func(line string) { j.logStoreNotice(s, line) })
}
