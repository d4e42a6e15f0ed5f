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

// upToDate reports whether a scenario need not run, and says so. Otherwise it notes the reason to run it.
func (j *job) upToDate(s *scenario.Scenario) bool {
	dir, why := j.dirOf(s), "--force"
	if !j.Force {
		why = j.outdated(s, dir)
	}
	switch {
	case len(s.Cells)+len(s.Skipped()) == 0:
		fmt.Fprintf(j.Log, "%s has nothing to run with these flags; use --tier full\n", s.Name)
	case why == "":
		fmt.Fprintf(j.Log, "%s: %s already has the results of this scenario, flags and program; use --force to run it again\n", s.Name, dir)
	case !j.Force && j.full(s, dir):
		fmt.Fprintf(j.Log, "%s: %s has results of the full tier, and --tier quick does not replace them; use --force to replace them\n", s.Name, dir)
	default:
		j.reasons[why] = append(j.reasons[why], s.Name)
		return false
	}
	return true
}

// outdated says why a folder does not hold what running the scenario would write; "" if it does.
func (j *job) outdated(s *scenario.Scenario, dir string) (why string) {
	old, is := readStored(dir), j.identity(s)
	switch {
	case store.HasJournal(dir, is), old != nil && old.Manifest.Interrupted:
		return "interrupted"
	case old == nil:
		return noResults
	case j.isReference():
		why = j.outdatedReference(s, old)
	case old.Run.Program == "", old.Run.Program != is.Program:
		why = "made by another program"
	case !is.ran(old.Data):
		why = "another scenario text, seed or flags"
	case !j.KeepLive:
		why = foreignLiveTrials(s, old, is)
	}
	switch {
	case why != "":
		return why
	case old.Run.Violated > 0:
		return "invariants were violated"
	case slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return !j.ended(&c, old) }):
		return "trials are missing"
	case !intact(old.Data, dir):
		return "data files are missing or changed"
	}
	return ""
}

// foreignLiveTrials says how stored live trials differ from those that would be measured here.
func foreignLiveTrials(s *scenario.Scenario, old *stored, is identity) (why string) {
	for i := range s.Cells {
		cell := &s.Cells[i]
		ran := old.ran[keyOf(cell)]
		if cell.Mode != run.Live || ran == nil || unavailable(cell) != "" {
			continue
		}
		switch origin := old.OriginOf(ran); {
		case origin.Program != is.Program:
			return "live trials made by another program"
		case origin.Machine != *is.Machine:
			return "live trials made on another machine"
		case !maps.Equal(origin.Versions, installed(cell)):
			return "live trials of other server versions"
		}
	}
	return ""
}

// intact reports whether a folder has its data files as the run wrote them. The reference results may
// lack reproducible files: Git does not keep the large ones, and raftzab data creates them again.
func intact(d *results.Data, dir string) bool {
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

// ended reports whether all trials of a cell are in the data, or its system still cannot run here.
func (j *job) ended(cell *run.Cell, old *stored) bool {
	if ran := old.ran[keyOf(cell)]; ran != nil {
		share := run.Options{Shard: j.shard}
		return ran.Rows == share.Trials(cell)*len(cell.Passes())
	}
	return unavailable(cell) != "" &&
		slices.ContainsFunc(old.Run.LeftOut, func(l results.LeftOut) bool { return l.Mode == string(cell.Mode) && l.System == cell.System })
}
