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

// Asked returns the columns that the scenario asks for, beyond those of all.
func (s *Scenario) Asked() (columns []string) {
	if slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Staged() }) {
		columns = append(columns, "paper_ms")
	}
	for _, name := range []string{"overlap_ms", "connect_retries", "votes_unheard", "votes_refused", "winner_votes", "join_ms", "timer_min_ms", "timer_max_ms", "level",
		"minority_write", "minority_write_ms", "majority_write_ms", "minority_kept", "level_ms", "minority_acknowledged", "minority_refused", "minority_unknown", "minority_unanswered",
		"follow_ms", "recover_ms", "follow_votes", "follow_messages", "read_hops", "read_messages", "write_hops", "write_messages", "resume_p50_ms", "resume_max_ms", "writes_lost"} {
		if slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return slices.Contains(c.Settings.Columns, name) }) {
			columns = append(columns, name)
		}
	}
	added := s.Added
	if slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Observe > 0 }) {
		columns = append(columns, "terms", "leader_changes", "down_ms", "up", "settled")
	} else {
		added = slices.DeleteFunc(slices.Clone(added), func(name string) bool { return name == "outside" })
	}
	if slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Mode == run.Live }) {
		columns = append(columns, "cpu_pressure", "late_ms")
	}
	if slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Clients > 0 }) {
		columns = append(columns, results.OfClients...)
	}
	return append(columns, added...)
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
