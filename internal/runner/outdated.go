package runner

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/owned"
	"raftzab/internal/scenario"
	"raftzab/internal/store"
	"raftzab/results"
)

const noResults = "no results yet"

// canSkip reports whether a scenario does not need to run, and then logs the reason. If the scenario must
// run, canSkip records the reason in j.reasons.
func (j *job) canSkip(s *scenario.Scenario) bool {
	dir, why := j.dirOf(s), "--force"
	if !j.Force {
		why = j.outdatedReason(s, dir)
	}
	switch {
	case isEmpty(s):
		fmt.Fprintf(j.Log, "%s has nothing to run with these flags; use --tier full\n", s.Name)
	case why == "":
		fmt.Fprintf(j.Log, "%s: %s already has the results of this scenario, flags and program; use --force to run it again\n", s.Name, dir)
	case !j.Force && j.hasFullTier(s, dir):
		fmt.Fprintf(j.Log, "%s: %s has results of the full tier, and --tier quick does not replace them; use --force to replace them\n", s.Name, dir)
	default:
		j.reasons[why] = append(j.reasons[why], s.Name)
		return false
	}
	return true
}

// isEmpty reports whether the flags leave nothing of a scenario.
func isEmpty(s *scenario.Scenario) bool { return len(s.Cells)+len(s.Skipped()) == 0 }

// outdatedReason returns why the results in dir are outdated. It returns "" if dir already holds the results
// that a run would write.
func (j *job) outdatedReason(s *scenario.Scenario, dir string) (why string) {
	old, id := readStored(dir), j.identity(s)
	switch {
	case store.HasJournal(dir, id), old != nil && old.Manifest.Interrupted:
		return "interrupted"
	case old == nil:
		return noResults
	case j.isReference():
		why = j.referenceOutdatedReason(s, old)
	case old.Run.Program == "", old.Run.Program != id.Program:
		why = "made by another program"
	case !id.matches(old.Data):
		why = "another scenario text, seed or flags"
	default:
		why = liveMismatch(s, old, id, j.KeepLive)
	}
	switch {
	case why != "":
		return why
	case old.Run.Violated > 0:
		return "invariants were violated"
	case slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return !j.cellComplete(&c, old) }):
		return "trials are missing"
	case !dataIntact(old.Data, dir):
		return "data files are missing or changed"
	}
	return ""
}

// liveMismatch describes how the stored live trials differ from trials that would run here. It compares the
// program, the machine and the server versions. It returns "" if all are equal. With keepLive, only a changed
// declared program counts.
func liveMismatch(s *scenario.Scenario, old *storedResults, id identity, keepLive bool) (why string) {
	for i := range s.Cells {
		cell := &s.Cells[i]
		ran := old.cellRuns[keyOf(cell)]
		if cell.Mode != run.Live || ran == nil || unavailableReason(cell) != "" {
			continue
		}
		switch origin := old.OriginOf(ran); {
		case programChanged(cell, origin):
			return "the program of " + cell.System + " or its files have changed"
		case keepLive:
		case origin.Program != id.Program:
			return "live trials made by another program"
		case origin.Machine != *id.Machine:
			return "live trials made on another machine"
		case !maps.Equal(origin.Versions, installedVersions(cell)):
			return "live trials of other server versions"
		}
	}
	return ""
}

// dataIntact reports whether the data files in a folder are unchanged since the run. In the reference
// results, a reproducible file may be missing. Git does not store large reproducible files, because the
// command "raftzab data" recreates them.
func dataIntact(d *results.Data, dir string) bool {
	if !owned.IsReference(filepath.Dir(dir)) {
		return d.Intact(dir)
	}
	return !slices.ContainsFunc(d.Files(), func(f results.File) bool {
		sum, err := results.SumOf(filepath.Join(dir, f.Name))
		if errors.Is(err, fs.ErrNotExist) {
			return f.Repeat != results.Bytes
		}
		return err != nil || sum != f.SHA256
	})
}

// cellComplete reports whether the stored results have all trials of a cell. A cell that was skipped is
// complete if its system still cannot run here.
func (j *job) cellComplete(cell *run.Cell, old *storedResults) bool {
	if ran := old.cellRuns[keyOf(cell)]; ran != nil {
		shardOptions := run.Options{Shard: j.shard}
		return ran.Rows == shardOptions.Trials(cell)*len(cell.Passes())
	}
	return unavailableReason(cell) != "" &&
		slices.ContainsFunc(old.Run.LeftOut, func(l results.LeftOut) bool { return l.Mode == string(cell.Mode) && l.System == cell.System })
}
