package scenario

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A default decides not only the settings of a cell, but also which cells exist, and whether a file is valid. So the cells of
// stored results come from the manifest alone. The stored text gives only the wording, the rules, and the names of the cells
// that did not run.

// FromResults returns the scenario of stored results, with the cells as they ran. A run of it writes the same files and columns.
func FromResults(d *results.Data) (*Scenario, error) {
	m := &d.Manifest
	f, o, err := readStored(m)
	if err != nil {
		return nil, err
	}
	s := *f.scenario
	s.stored, s.Seed, s.Tables, s.Added, s.Unmeasured = m, m.Seed, m.Tables, m.Added, m.Unmeasured
	s.skipped, s.omitted = m.Skipped, d.Run.Omitted
	s.Cells = storedCells(m, o)
	samples := m.SampleReader()
	read := func(key, text string) (random.Distribution, error) {
		x, err := samples(key, text)
		if err != nil {
			return random.Distribution{}, err
		}
		return x.Distribution, nil
	}
	for i := range s.Cells {
		c := &s.Cells[i]
		decoded, err := settings.Decode(m.Cells[i].Settings, read)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c, err)
		}
		c.Settings = *decoded
	}
	s.Rules, err = f.rulesIn(m, o, f.path, f.text, o.Set)
	return &s, err
}

// Rules returns the rules of stored results.
func Rules(m *results.Manifest) ([]*verdict.Rule, error) {
	f, o, err := readStored(m)
	if err != nil {
		return nil, err
	}
	return f.rulesIn(m, o, f.path, f.text, o.Set)
}

// RulesOfFile returns the rules of another scenario, for the cells of stored results. Errors show the path.
func RulesOfFile(m *results.Manifest, path string) ([]*verdict.Rule, error) {
	f, o, err := readStored(m)
	if err != nil {
		return nil, err
	}
	other := open(path)
	if other.root == nil {
		return nil, other.r.errors
	}
	return f.rulesIn(m, o, path, other.text, CellSets(o.Set))
}

// Expand returns the scenario that a new run of the stored text and flags would have, with today's defaults.
func Expand(m *results.Manifest) (*Scenario, error) {
	o, err := optionsOf(m.Flags)
	if err != nil {
		return nil, err
	}
	return sourceOf(m).load([]byte(m.Text), o)
}

func sourceOf(m *results.Manifest) *source {
	return &source{path: filepath.Join("experiments", m.Scenario+".toml"), name: m.Scenario, detached: true, tables: m.Tables, r: &report{}}
}

// readStored reads the stored text with the flags of its run.
func readStored(m *results.Manifest) (*source, Options, error) {
	o, err := optionsOf(m.Flags)
	if err != nil {
		return nil, o, fmt.Errorf("it was written by another version (%w); check out commit %s, or run the scenario again", err, m.Commit)
	}
	for _, c := range m.Cells {
		if c.IsRegistered() && registry.Lookup(c.System) == nil {
			return nil, o, fmt.Errorf("this program lacks the system %s", c.System)
		}
	}
	f := sourceOf(m)
	f.readNames([]byte(m.Text), o)
	if f.root == nil {
		return nil, o, f.r.errors
	}
	return f, o, nil
}

// readNames expands a text for its rules and the names of its cells.
func (f *source) readNames(text []byte, o Options) {
	f.namesOnly = true
	f.parseTree(text)
	if f.root != nil {
		f.expand(parseSets(o.Set, f.r), o)
	}
}

// StoredCell returns a cell as the manifest describes it before any trial. The description must have all that decides its trials.
func StoredCell(c *run.Cell) (results.Cell, error) {
	text, err := json.Marshal(c.Settings)
	stored := results.Cell{
		Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Trials: c.Trials,
		Switch: c.Mode == run.Live && !c.Loopback, Turns: c.Turns, Boots: c.Boots, AwaitsLeader: c.AwaitsLeader,
		Settings: text, DefaultColumns: c.DefaultColumns, TypeColumns: c.TypeColumns(),
	}
	if system, err := run.SystemOf(c); err == nil {
		stored.Notes, stored.Own = system.NotesOf(c), system.OwnOn(&c.Settings)
	}
	return stored, err
}

// storedCells returns the cells of a manifest, whose settings lack the values of samples(FILE).
func storedCells(m *results.Manifest, o Options) (cells []run.Cell) {
	for _, c := range m.Cells {
		cells = append(cells, run.Cell{
			Scenario: m.Scenario, File: sourceOf(m).path, Flags: o.Set, Network: results.Network(o.Network), Seed: m.Seed,
			Mode: run.Mode(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Trials: c.Trials,
			Loopback: c.OnLoopback(), Turns: c.Turns, Boots: c.Boots, AwaitsLeader: c.AwaitsLeader,
			Settings: *settings.Of(c.Settings), DefaultColumns: c.DefaultColumns, StoredNotes: c.Notes, RanTwice: c.RanTwice,
		})
	}
	return cells
}

// rulesIn compiles the rules of a text for the results of f. Like compileWhole, it tries the cells as written first.
func (f *source) rulesIn(m *results.Manifest, o Options, path string, text []byte, sets []string) ([]*verdict.Rule, error) {
	stored := storedCells(m, o)
	attempt := func(sets []string) ([]*verdict.Rule, error) {
		whole := &source{path: path, name: f.name, detached: true, r: &report{}}
		whole.readNames(text, Options{Set: sets})
		if string(text) == m.Text { // it has run, so whatever else is wrong with it now is due to a new default or check
			whole.r.errors = slices.DeleteFunc(whole.r.errors, func(p Problem) bool { return !strings.HasPrefix(p.Key, "verdict") })
		}
		if len(whole.r.errors) == 0 && len(whole.expansion.doc.Verdicts) > 0 {
			scope := scopeOf(&Scenario{Added: results.Added, Cells: slices.Concat(whole.scenario.Cells, stored)})
			scope.Cells = cellsOfRules(whole.scenario.Cells, f.scenario.Cells, stored, m.Interrupted)
			whole.compileVerdicts(scope)
		}
		if len(whole.r.errors) > 0 {
			return nil, whole.r.errors.Sorted()
		}
		return whole.scenario.Rules, nil
	}
	asWritten := slices.DeleteFunc(slices.Clone(sets), changesCells)
	rules, err := attempt(asWritten)
	if err != nil && len(asWritten) < len(sets) {
		return attempt(sets)
	}
	return rules, err
}

// cellsOfRules returns the cells that rules judge: the stored ones, and those that the run has left out. Without the latter, a
// rule could hold on a part of its data. With today's defaults, the file has the cells whole, and the run's flags choose the
// cells selected.
func cellsOfRules(whole, selected, stored []run.Cell, isInterrupted bool) (cells []verdict.Cell) {
	ofStored, ofSelected := counterpartsIn(stored), counterpartsIn(selected)
	isListed := map[*run.Cell]bool{}
	list := func(c *run.Cell) {
		if !isListed[c] {
			isListed[c] = true
			cells = append(cells, nameOfCell(c))
		}
	}
	for i := range whole {
		c := &whole[i]
		ran := ofStored(c)
		for _, r := range ran {
			list(r)
		}
		// The reference results omit live cells. Any other cell that a complete run has selected but lacks is due to a new default.
		if ran == nil && (ofSelected(c) == nil || c.Mode == run.Live || isInterrupted) {
			list(c)
		}
	}
	ofWhole := counterpartsIn(whole)
	for i := range stored {
		if c := &stored[i]; ofWhole(c) == nil && ofSelected(c) == nil && c.Mode != run.Live { // only the former defaults made it
			list(c)
		}
	}
	return cells
}

// counterpartsIn returns a function that finds a cell in a list. A swept key that has no effect on a system has an empty value,
// which matches all others. So the single Zab cell in a sweep of Raft's timeout matches one for each timeout, and vice versa.
func counterpartsIn(cells []run.Cell) func(*run.Cell) []*run.Cell {
	groupOf := func(c *run.Cell) [3]string { return [3]string{string(c.Mode), c.Case, c.System} }
	groups := map[[3]string][]*run.Cell{}
	for i := range cells {
		c := &cells[i]
		groups[groupOf(c)] = append(groups[groupOf(c)], c)
	}
	agrees := func(a, b results.Setting) bool { return a.Value == b.Value || a.Value == "" || b.Value == "" }
	return func(c *run.Cell) (found []*run.Cell) {
		for _, other := range groups[groupOf(c)] {
			if slices.EqualFunc(c.Swept, other.Swept, agrees) {
				found = append(found, other)
			}
		}
		return found
	}
}

// mayWrite reports whether a run may write a kind of data file. Stored results that have the file beside which it belongs, but
// not the file itself, are repeated without it.
func (s *Scenario) mayWrite(kind, beside string) bool {
	has := func(prefix string) bool {
		return slices.ContainsFunc(s.stored.Files, func(f results.File) bool { return strings.HasPrefix(f.Name, prefix) })
	}
	return s.stored == nil || has(kind) || !has(beside)
}
