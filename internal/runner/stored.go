package runner

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// stored describes the results that a folder has before a run, without their rows.
type stored struct {
	*results.Data
	dir      string
	ran      map[string]*results.CellRun // by cellKey
	settings map[string]json.RawMessage  // by cellKey

	scenario func() *scenario.Scenario   // expanded by this program; nil if it is rejected
	cells    func() map[string]*run.Cell // of that scenario, by cellKey
	damaged  func() []string             // files that are not reproducible, and missing or changed
}

// readStored returns nil if a folder has no results that this program can read.
func readStored(dir string) *stored {
	d, err := results.Describe(dir)
	if err != nil {
		return nil
	}
	o := &stored{Data: d, dir: dir, ran: map[string]*results.CellRun{}, settings: map[string]json.RawMessage{}}
	for i, c := range d.Run.Cells {
		o.ran[cellKey(c.Mode, c.Case, c.System, c.Swept)] = &d.Run.Cells[i]
	}
	for _, c := range d.Manifest.Cells {
		o.settings[cellKey(c.Mode, c.Case, c.System, c.Swept)] = c.Settings
	}
	o.scenario = sync.OnceValue(func() *scenario.Scenario {
		s, _, _ := ScenarioFromManifest(dir, &d.Manifest)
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
		for _, f := range d.Run.Files {
			if sum, err := results.SumOf(filepath.Join(dir, f.Name)); err != nil || sum != f.SHA256 {
				names = append(names, f.Name)
			}
		}
		return names
	})
	return o
}

// sameSettings reports whether a cell has the settings of the stored one, however the two scenarios are
// written. A key that is newer than the results must have its default.
func (o *stored) sameSettings(s *scenario.Scenario, cell *run.Cell) bool {
	was := o.cells()[keyOf(cell)]
	if was == nil || was.Seed != cell.Seed || was.Loopback != cell.Loopback || was.Turns != cell.Turns || was.Trials == cell.Trials && was.Boots != cell.Boots {
		return false
	}
	for name, table := range o.Manifest.Tables {
		if now, used := s.Tables[name]; used && now != table {
			return false
		}
	}
	now := jsonTree(cell.Settings)
	return reflect.DeepEqual(jsonTree(was.Settings), now) && includes(now, jsonTree(o.settings[keyOf(cell)]))
}

func jsonTree(v any) (tree any) {
	if text, err := json.Marshal(v); err != nil || json.Unmarshal(text, &tree) != nil {
		return nil
	}
	return tree
}

// includes reports whether a JSON value has all fields of another, with the same values. It finds
// defaults that have changed since a run.
func includes(whole, part any) bool {
	switch part := part.(type) {
	case map[string]any:
		fields, _ := whole.(map[string]any)
		for name, value := range part {
			if !includes(fields[name], value) {
				return false
			}
		}
		return true
	case []any:
		list, _ := whole.([]any)
		return slices.EqualFunc(list, part, includes)
	}
	return whole == part
}

// has reports whether the folder has all trials of a cell that is not reproducible, with the same settings.
func (o *stored) has(s *scenario.Scenario, cell *run.Cell) bool {
	if o == nil || reproducible(cell) || o.Manifest.Shard != "" {
		return false
	}
	ran, rows := o.ran[keyOf(cell)], cell.Trials*len(cell.Passes())
	if ran == nil || ran.Rows < rows || ran.Rows > rows && s.Histograms() { // a histogram cannot be divided by trials
		return false
	}
	return o.sameSettings(s, cell) && !slices.ContainsFunc(o.damaged(), func(name string) bool { return strings.HasSuffix(name, fileSuffix(cell)) })
}

// HasManifest reports whether a folder has the results of a scenario.
func HasManifest(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "manifest.json"))
	return err == nil
}
