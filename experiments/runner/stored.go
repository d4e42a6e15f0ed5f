package runner

import (
	"bytes"
	"cmp"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/plots/contents"
)

// storedResults describes the results that are in a folder before a run starts. It does not hold the rows.
type storedResults struct {
	*results.Data
	dir      string
	cellRuns map[string]*results.CellRun // run information of each cell, by cellKey

	scenario func() *scenario.Scenario   // stored scenario; nil if this program rejects it
	cells    func() map[string]*run.Cell // cells of the stored scenario, by cellKey
	damaged  func() []string             // non-reproducible files that are missing or changed
	warnings func() *warning.Finder      // with the rows of the non-reproducible files
}

// readStored describes the results in dir. It returns nil if the folder has no results that this program can
// read.
func readStored(dir string) *storedResults {
	d, err := results.Describe(dir)
	if err != nil {
		return nil
	}
	o := &storedResults{Data: d, dir: dir, cellRuns: map[string]*results.CellRun{}}
	for i, c := range d.Run.Cells {
		o.cellRuns[cellKey(c.Mode, c.Case, c.System, c.Swept)] = &d.Run.Cells[i]
	}
	o.scenario = sync.OnceValue(func() *scenario.Scenario {
		s, _, _ := storedScenario(dir, d)
		return s
	})
	o.cells = sync.OnceValue(func() map[string]*run.Cell {
		cells := map[string]*run.Cell{}
		if s := o.scenario(); s != nil {
			for i := range s.Cells {
				cells[keyOf(&s.Cells[i])] = &s.Cells[i]
			}
		}
		return cells
	})
	o.damaged = sync.OnceValue(func() (names []string) {
		for _, f := range slices.Concat(d.Run.Files, d.Run.Replaced) {
			if sum, err := owned.Dir(dir).SHA256(f.Name); err != nil || sum != f.SHA256 {
				names = append(names, f.Name)
			}
		}
		return names
	})
	o.warnings = sync.OnceValue(func() *warning.Finder {
		withRows := *d
		if err := withRows.Read(dir, d.Run.Files); err != nil { // the cells of a damaged file run again
			return warning.In(d)
		}
		return warning.In(&withRows)
	})
	return o
}

// endedAtBudget reports whether the run with this identity, which has a journal in dir, last ended at its budget.
func endedAtBudget(dir string, id identity) bool {
	last := cmp.Or(readStored(filepath.Join(dir, store.Unfinished)), readStored(dir))
	return last != nil && last.Run.Deferred > 0 && id.matches(last.Data)
}

// rowsOf returns the number of rows of a cell in results that can be nil. The key comes from cellKey.
func (o *storedResults) rowsOf(key string) int {
	if o == nil || o.cellRuns[key] == nil {
		return 0
	}
	return o.cellRuns[key].Rows
}

// mayLackTrials reports whether the run of some results has ended with an error, or has skipped all cells. Neither marks it as
// interrupted.
func (o *storedResults) mayLackTrials() bool {
	return o != nil && (len(o.Run.Warnings) > 0 || len(o.Run.Cells) == 0)
}

// sameSettings reports whether a cell has the same settings as the stored cell, even if the scenario texts
// differ.
func (o *storedResults) sameSettings(s *scenario.Scenario, cell *run.Cell) bool {
	was := o.cells()[keyOf(cell)]
	if was == nil || was.Seed != cell.Seed || was.Loopback != cell.Loopback || was.Turns != cell.Turns || was.Trials == cell.Trials && was.Boots != cell.Boots {
		return false
	}
	for name, table := range o.Manifest.Tables {
		if now, used := s.Tables[name]; used && now != table {
			return false
		}
	}
	wanted := *cell
	if cell.Mode == run.Live {
		if !o.sameBackoffCap(cell) {
			return false
		}
		wanted.Settings.Network.RTOMax = was.Settings.Network.RTOMax // as recorded, which is not always the cap that the trials had
	}
	return haveSameSettings(was, &wanted)
}

// haveSameSettings compares the settings that decide the trials of two cells of one system, as a manifest stores them.
func haveSameSettings(a, b *run.Cell) bool {
	protocol := declared.FactsOf(a.System, a.Settings.Declared).Protocol
	textA, errA := json.Marshal(settings.InEffect(&a.Settings, protocol))
	textB, errB := json.Marshal(settings.InEffect(&b.Settings, protocol))
	return errA == nil && errB == nil && bytes.Equal(textA, textB)
}

// sameBackoffCap reports whether stored live trials ran with the cell's cap on TCP's back-off. Trials whose kernel rejected that
// same cap count too, because running them again there would change nothing. They keep their warning.
func (o *storedResults) sameBackoffCap(cell *run.Cell) bool {
	requested, effective := o.warnings().BackoffCap(IDOf(cell))
	wanted := time.Duration(cell.Settings.Network.RTOMax)
	return wanted == effective || wanted == requested
}

// hasTrials reports whether the folder has trials of a cell, intact and with the same settings. It returns false for a
// reproducible cell, because such a cell is always simulated again.
func (o *storedResults) hasTrials(s *scenario.Scenario, cell *run.Cell) bool {
	if o.rowsOf(keyOf(cell)) == 0 || isReproducible(cell) || o.Manifest.Shard != "" || !o.sameSettings(s, cell) {
		return false
	}
	if s.Histograms() && o.cells()[keyOf(cell)].Trials > cell.Trials { // a histogram cannot be reduced to fewer trials
		return false
	}
	return !slices.ContainsFunc(o.damaged(), func(name string) bool { return strings.HasSuffix(name, fileSuffix(cell)) })
}

// hasAllTrials is like hasTrials, but no trial of the cell may be missing.
func (o *storedResults) hasAllTrials(s *scenario.Scenario, cell *run.Cell) bool {
	return o.rowsOf(keyOf(cell)) >= cell.Trials && o.hasTrials(s, cell)
}

// HasManifest reports whether a folder has the results of a scenario.
func HasManifest(dir string) bool {
	return owned.Dir(dir).Exists(contents.Manifest)
}
