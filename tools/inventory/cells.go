package main

import (
	"fmt"
	"path/filepath"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/experiments/citations"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

// A published time or rate needs this many trials, and starts of the servers.
const (
	leastTrials = 10
	leastStarts = 6
)

// A cell is a stored cell of the reference results. A reproducible cell has no rows, because git does not keep them.
type cell struct {
	*analysis.Cell
	folder   string
	origin   results.Origin
	seconds  float64
	outdated []string // names of corrections, and keys that the scenario has changed
	needs    []citations.Need
}

func readCells(root string) (cells []cell, err error) {
	plan, err := citations.Read(root)
	if err != nil {
		return nil, err
	}
	for _, dir := range citations.Folders(root) {
		more, err := readFolder(root, dir, plan)
		if err != nil {
			return nil, err
		}
		cells = append(cells, more...)
	}
	if cells == nil {
		return nil, fmt.Errorf("%s has no results; run this program in the root of the repository", root)
	}
	return cells, nil
}

func readFolder(root, dir string, plan citations.Plan) (cells []cell, err error) {
	folder, err := filepath.Rel(root, dir)
	if err != nil {
		return nil, err
	}
	folder = filepath.ToSlash(folder)
	d, err := results.Describe(dir)
	if err != nil {
		return nil, err
	}
	if err := d.Read(dir, d.Run.Files); err != nil {
		return nil, err
	}
	trials := analysis.Cells(d)
	byKey := map[string]*analysis.Cell{}
	for _, c := range trials {
		byKey[c.Key()] = c
	}
	warnings := warning.WithTrials(d, trials)
	s, err := scenario.Expand(&results.Manifest{Scenario: d.Manifest.Scenario, Text: d.Manifest.Text, Tables: d.Manifest.Tables})
	if err != nil {
		return nil, err
	}
	otherProbes := runner.KeepProbeIntervals(s, &d.Manifest)
	for _, r := range d.Run.Cells {
		id := analysis.ID{Mode: r.Mode, Case: r.Case, System: r.System, Swept: r.Swept}
		outdated := warnings.Outdated(id)
		if slices.ContainsFunc(otherProbes, func(o analysis.ID) bool { return o.Key() == id.Key() }) {
			outdated = append(outdated, "probe.interval")
		}
		cells = append(cells, cell{byKey[id.Key()], folder, d.OriginOf(&r), r.Seconds, outdated, plan.NeedsOf(folder, id)})
	}
	return cells, nil
}

// starts returns how often the servers of a live cell were started.
func (c cell) starts() int {
	var trials []int
	for row := range c.Rows.All() {
		trials = append(trials, row.Trial)
	}
	units := c.UnitsOf(trials)
	slices.Sort(units)
	return len(slices.Compact(units))
}

// unchecked returns the number of trials that have clients, but no check of their replies.
func (c cell) unchecked() int {
	return c.Count(func(t *results.Trial) bool { return t.Safety == "" && (t.Probed || t.Reads > 0 || t.Writes > 0) })
}

// weakness returns why a cell does not support all that needs it, or "".
func (c cell) weakness() string {
	givesNumber := slices.ContainsFunc(c.needs, func(n citations.Need) bool { return !n.Example })
	switch {
	case len(c.needs) > 0 && c.origin.Dirty:
		return "uncommitted code"
	case !givesNumber:
		return ""
	case c.Trials() < leastTrials:
		return "few trials"
	case c.starts() < leastStarts:
		return "few starts"
	case 2*c.Disturbed > c.Trials():
		return "mainly disturbed"
	}
	return ""
}
