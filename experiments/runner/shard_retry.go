package runner

import (
	"slices"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
)

// A shard that skipped a system ends like a complete run, so it leaves no journal. When it runs again, its stored results
// take the journal's place.

// isShardWithSkips reports whether the stored results, which can be nil, belong to this shard and lack a skipped system.
func (j *job) isShardWithSkips(old *storedResults, s *scenario.Scenario) bool {
	if j.Shard == "" || j.Force || old == nil || old.Run.LeftOut == nil {
		return false
	}
	return j.identity(s).matches(old.Data) && dataIntact(old.Data, old.dir)
}

// retryAddsNothing reports whether a shard with skips has moved to another machine, which cannot run the missing trials
// either. Running it there would only replace the finished live trials.
func (j *job) retryAddsNothing(s *scenario.Scenario) bool {
	if j.Shard == "" {
		return false
	}
	old := readStored(j.dirOf(s))
	if !j.isShardWithSkips(old, s) || old.Run.Machine == thisMachine() {
		return false
	}
	if old.Manifest.Interrupted || old.Run.Warnings != nil || j.failsOn(old.Data) {
		return false
	}
	return !slices.ContainsFunc(s.Cells, func(cell run.Cell) bool { return old.rowsOf(keyOf(&cell)) == 0 && canRun(&cell) })
}

// trialsOfShard returns the stored trials that a shard with skips keeps, like keptTrials. Live trials from another kind of
// machine run again, because a shard must measure all systems on the same kind.
func (j *job) trialsOfShard(old *storedResults, s *scenario.Scenario) (map[string]*finishedTrials, error) {
	d := *old.Data
	if err := d.Read(old.dir, d.Files()); err != nil {
		return nil, err
	}
	stored, err := trialsByCell([]shard{{&d, old.dir}})
	if err != nil {
		return nil, err
	}
	kept := map[string]*finishedTrials{}
	for i := range s.Cells {
		cell := &s.Cells[i]
		k, ran := stored[keyOf(cell)], old.cellRuns[keyOf(cell)]
		if k == nil || ran == nil {
			continue
		}
		byIndex := map[int]finishedTrial{}
		for trial, result := range k.trials {
			byIndex[trial/j.shard[1]] = result
		}
		k.trials = byIndex
		k.limitTo(j.trialsOf(cell))
		isFinished := len(k.trials) == j.trialsOf(cell)
		if cell.Mode == run.Live && !j.matchesLive(old, cell, isFinished) {
			continue
		}
		// The checksum and the histogram are sums over the cell, so only live trials can be kept one by one.
		if isFinished || cell.Mode == run.Live && canRun(cell) && len(k.trials) > 0 {
			kept[keyOf(cell)] = k
		}
	}
	return kept, nil
}

// matchesLive reports whether the stored trials of a live cell can stand beside new trials from this machine.
func (j *job) matchesLive(old *storedResults, cell *run.Cell, isFinished bool) bool {
	origin := old.OriginOf(old.cellRuns[keyOf(cell)])
	if origin.Machine != thisMachine() || !canRun(cell) {
		return origin.Machine == thisMachine()
	}
	otherVersion, _ := differingVersions(origin, versionsHere(cell))
	return j.liveMismatch(old, cell) == "" && (isFinished || otherVersion == "")
}
