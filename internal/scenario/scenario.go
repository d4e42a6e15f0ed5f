// Package scenario reads scenario files. It reports all errors at once, each with its
// line and what to write instead, and expands a scenario into cells, which package run
// measures.
//
// A file is processed in these steps:
//
//	scan      find the line of each key
//	locate    build a tree of values that know their lines
//	decode    read the tree into the types document and run.Settings
//	expand    build one tree per cell: the base, then case, sweep value and flags, then overrides for one product
//	validate  check each cell
package scenario

import (
	"slices"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/results"
)

// A Scenario is a file, read and expanded.
type Scenario struct {
	Name      string // of the file, without .toml: names its folder of results
	Path      string
	Title     string
	Question  string
	Claims    []string
	Minutes   float64 // that all of it takes on two cores; 0: the file does not say
	Seed      uint64
	Text      []byte            // as read
	Tables    map[string]string // by name: files with measured delays in its folder that it uses
	SweptKeys []string          // in the order of the file
	Added     []string          // those of results.Added that it writes: all, unless it repeats the run of an earlier version
	Cells     []run.Cell
	Rules     []*verdict.Rule // by which its claims are judged: those of the file, whatever flags say

	skipped  []results.Skipped
	warnings Problems
	advice   Problems
}

// Skipped returns the cells that unsupported = "skip" leaves out, and why.
func (s *Scenario) Skipped() []results.Skipped { return s.skipped }

// Warnings returns settings of the file that have no effect, each with its line.
func (s *Scenario) Warnings() Problems { return s.warnings }

// Asked returns the optional columns that the trials files of the scenario have.
func (s *Scenario) Asked() (names []string) {
	for _, c := range results.Columns {
		if c.Name == "boot" || c.Added && !slices.Contains(s.Added, c.Name) { // boot is only in live files
			continue
		}
		if c.Group == "added" || slices.ContainsFunc(s.Cells, func(cell run.Cell) bool { return asks(&cell, &c) }) {
			names = append(names, c.Name)
		}
	}
	return names
}

// asks reports whether a cell needs an optional column.
func asks(cell *run.Cell, c *results.Column) bool {
	switch s := &cell.Settings; c.Group {
	case "phase":
		return s.Staged()
	case "columns":
		return slices.Contains(s.Columns, c.Name)
	case "observe":
		return s.Observe > 0
	case "workload":
		return s.Workload.Clients > 0
	case "live":
		return cell.Mode == run.Live
	}
	return false
}

// Reads reports whether some cell has clients that read: there is a reads file then.
func (s *Scenario) Reads() bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Reads > 0 })
}

// Windows reports whether some cell has a time series: there is a windows file then.
func (s *Scenario) Windows() bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Window > 0 })
}

// Timeline reports whether some cell has a timeline: there is a timeline file then.
func (s *Scenario) Timeline() bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Probe.Timeline > 0 })
}

// Histograms reports whether some cell tells how soon writes are visible: there is a
// histograms file then.
func (s *Scenario) Histograms() bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Batches > 0 })
}
