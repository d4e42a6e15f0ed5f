package runner

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"slices"

	texts "raftzab"
	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/results"
	"raftzab/internal/stamp"
)

// A scenarioRun is the state of one scenario while it runs and writes its results.
type scenarioRun struct {
	*job
	s      *scenario.Scenario
	folder *results.Folder

	skipReason   func(cell *run.Cell) string                         // returns why a cell cannot run here, or ""
	loadFinished func(cell int, w *outputs) (*finishedTrials, error) // returns the finished trials; can be nil
	journal      *store.Run                                          // receives finished trials; can be nil
	selected     func(cell *run.Cell) bool                           // nil selects all cells

	scenarioFS   fs.FS // folder of the scenario, with published values for figures
	manifest     results.Manifest
	runInfo      results.Run
	writers      map[string]*outputs
	nextPosition map[string]int // next free position in each trials file
	measured     []Cell
	replaced     []results.Trial   // disturbed attempts
	mentioned    []warning.Warning // by the listener
	data         verdict.Data
	latencies    []results.Latencies // for the warnings
	rowBytes     float64             // memory that all rows need when they are loaded for the figures
	violations   []*run.Violation
	evidence     map[string][]string // pages of the failed live trials, by system
	trialErr     error               // failures of the machine or its servers, and interruptions
	onHosts      bool                // some live trials have the columns of the group "hosts"
	unresumable  bool                // the journal has trials of a system that cannot run here
	cutShort     []*run.Cell         // cells whose trials did not all fit into the budget of this run
}

// newScenarioRun returns a scenarioRun that writes to folder.
func (j *job) newScenarioRun(s *scenario.Scenario, folder *results.Folder) *scenarioRun {
	source := stamp.Source()
	sr := &scenarioRun{job: j, s: s, skipReason: UnavailableReason, folder: folder, runInfo: results.NewRun(), writers: map[string]*outputs{}, nextPosition: map[string]int{},
		manifest: results.Manifest{Format: results.Format, Scenario: s.Name, Text: string(s.Text), Tables: s.Tables, Added: s.Added, Commit: source.Commit, Versions: results.Versions(), Seed: s.Seed, Skipped: s.Skipped(), Flags: j.flags, Shard: j.Shard}}
	sr.manifest.Unmeasured = s.Unmeasured
	sr.runInfo.Dirty, sr.runInfo.Program = source.Changed, stamp.Program()
	sr.runInfo.Corrections = results.Format
	sr.runInfo.Omitted = scenario.OmittedLive(s)
	sr.scenarioFS, sr.evidence = texts.Beside(s.Path), map[string][]string{}
	if path := filepath.ToSlash(filepath.Clean(s.Path)); texts.BuiltIn(s.Path) == "" && (path != store.BuiltInFile(s.Name) || !slices.Contains(texts.ScenarioNames(), s.Name)) {
		sr.runInfo.File = path
	}
	for _, w := range s.Warnings() {
		sr.runInfo.Observed = append(sr.runInfo.Observed, "warning: "+w.String())
	}
	return sr
}

// runScenario runs one scenario and writes its results.
func (j *job) runScenario(s *scenario.Scenario, dest *store.Run) error {
	sr, err := j.startScenario(s, dest)
	if err != nil {
		return err
	}
	return sr.runAndCommit(dest)
}

// startScenario returns a run that skips the trials that the journal or the stored results provide.
func (j *job) startScenario(s *scenario.Scenario, dest *store.Run) (*scenarioRun, error) {
	old := readStored(dest.Dir)
	keptTrials := j.keptTrials
	if j.isShardWithSkips(old, s) {
		keptTrials = j.trialsOfShard
	}
	kept, err := keptTrials(old, s)
	if err != nil {
		return nil, err
	}
	id := j.identity(s)
	wasDeferred := endedAtBudget(dest.Dir, id)
	beforeUpgrade := &journal{}
	if !j.Force && !store.HasJournal(dest.Dir, id) {
		beforeUpgrade = j.journalOf(s)
	}
	journaled, err := dest.Resume(id, j.Force)
	if err != nil {
		return nil, err
	}
	folder, err := dest.Stage()
	if err != nil {
		return nil, err
	}
	sr := j.newScenarioRun(s, folder)
	if err := cmp.Or(sr.carryOver(beforeUpgrade, dest, journaled), sr.markReplaced(old, dest, journaled)); err != nil {
		folder.Abandon()
		return nil, writeFailure(err)
	}
	sr.onHosts = j.hosts != nil || hasHosts(kept)
	sr.resume(dest, journaled, wasDeferred)
	sr.reuseStored(old, kept, journaled)
	return sr, nil
}

// runAndCommit runs all cells, and then writes the data files, verdicts and figures. Violations come first, both in the log
// and in the error, so that no later failure hides them.
func (sr *scenarioRun) runAndCommit(dest *store.Run) (err error) {
	defer func() { err = sr.reportOutcome(err) }()
	err = sr.runCells()
	recordVersions(&sr.runInfo)
	sr.logViolations()
	if err == nil && sr.isReference() && !sr.manifest.Interrupted {
		sr.manifest.Fingerprint, err = Fingerprint(sr.ctx, sr.s)
	}
	if err != nil {
		sr.folder.Abandon()
		return err
	}
	defer SaveMemory()()
	var verdicts []results.Verdict
	analyzed := *sr // an analysis that Ctrl-C abandons keeps running, and must not change this run
	if exit.WithinGrace(sr.ctx, func() error { verdicts = analyzed.analyze(); return nil }) != nil {
		sr.manifest.Interrupted = true
		return sr.commit(dest)
	}
	*sr = analyzed
	for _, v := range verdicts {
		if v.Repeat == results.Bytes {
			sr.manifest.Verdicts = append(sr.manifest.Verdicts, v)
		} else {
			sr.runInfo.Verdicts = append(sr.runInfo.Verdicts, v)
		}
	}
	return sr.commit(dest)
}

// analyze compares live with simulated cells, judges the claims and calls the listener. Then it frees the
// rows in memory, because the figures are drawn from the files.
func (sr *scenarioRun) analyze() []results.Verdict {
	var cells []*analysis.Cell
	for _, c := range sr.measured {
		cells = append(cells, c.Cell)
	}
	sr.runInfo.Compared = analysis.LiveVsSimulated(cells)
	sr.data.LeftOut = sr.runInfo.LeftOut
	sr.data.Complete()
	verdicts := Judge(sr.s.Rules, &sr.data, sr.s.Seed)
	if sr.Listener != nil {
		finder := warning.WithTrials(&results.Data{Manifest: sr.manifest, Run: sr.runInfo, Replaced: sr.replaced, Latencies: sr.latencies}, cells)
		sr.data.Warnings = finder.Sheet()
		shown := finder.Sheet()
		sr.Listener.Measured(&Measurement{Scenario: sr.s, Several: sr.several, Interrupted: sr.manifest.Interrupted, Deferred: sr.runInfo.Missing(),
			Violated: sr.isViolated(), Cells: sr.measured, Data: &sr.data, Verdicts: verdicts, Compared: sr.runInfo.Compared, Warnings: shown})
		sr.mentioned = shown.Warnings()
	}
	sr.data, sr.measured = verdict.Data{}, nil
	sr.latencies = nil
	return verdicts
}

// Judge returns the verdict of each rule.
func Judge(rules []*verdict.Rule, data *verdict.Data, seed uint64) (all []results.Verdict) {
	for _, r := range rules {
		all = append(all, r.Judge(data, seed))
	}
	return all
}
