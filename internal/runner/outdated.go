package runner

import (
	"errors"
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
		sum, err := owned.Dir(dir).SHA256(f.Name)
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
		return ran.Rows == j.trialsOf(cell)*len(cell.Passes())
	}
	return unavailableReason(cell) != "" &&
		slices.ContainsFunc(old.Run.LeftOut, func(l results.LeftOut) bool { return l.Mode == string(cell.Mode) && l.System == cell.System })
}
