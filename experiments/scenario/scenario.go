// Package scenario reads scenario files and expands them into cells, which package run measures. It reports
// all errors at once. Each error has a line number and says what to write instead.
//
// A file is processed in these steps:
//
//	read       build a tree of values with their lines; see package tomltree
//	decode     decode the tree into the types document and settings.Settings
//	expand     build one tree per cell: the base, then case, sweep value and flags, then overrides for one product
//	assume     choose what the file leaves open; see defaults.go
//	validate   check each cell
//
// Stored results take another path, FromResults, because their cells must not depend on today's defaults.
package scenario

import (
	"slices"

	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/tomltree"
)

// A Scenario is a scenario file that has been read and expanded into cells.
type Scenario struct {
	Name      string // file name without .toml; also the name of the results folder
	Path      string
	Title     string // equal to Name if the file has no title
	Question  string // "" if the file has no question
	Goal      string // "" if the file has none
	HasRanges bool
	Claims    []string
	Minutes   float64 // duration of a full run on two cores; 0 if not specified
	Seed      uint64
	Text      []byte            // content of the file
	Tables    map[string]string // text of the files with measurements that the scenario uses, by name
	SweptKeys []string          // keys of [sweep], in file order
	Added     []string          // columns of results.Added to write
	Cells     []run.Cell
	Rules     []*verdict.Rule // rules that evaluate the claims; flags that select cells do not change them

	// Unmeasured lists the requested columns that some cells cannot measure, and whose states say why.
	Unmeasured []string

	// Named lists the columns of the key columns. The settings of a cell also have those that its faults and clients imply.
	Named []string

	AllPartitions string // swept key that has all partitions as its values, or ""

	stored   *results.Manifest // nil unless the scenario comes from FromResults
	open     *Open             // see OpenParts
	inputs   []Input
	skipped  []results.Skipped
	warnings Problems
	advice   Problems
	keys     *node // of the file, for the lines of later advice
	caseSets []assignment

	sets []string // the flags --set

	omitsLive bool                  // the tier omits a live cell
	omitted   []results.OmittedCell // see OmittedLive
}

// Topic returns the question of a scenario, or else its title. It returns "" if the file has neither.
func Topic(s *Scenario) string {
	if s.Question == "" && s.Title != s.Name {
		return s.Title
	}
	return s.Question
}

// Effective returns the text of a scenario with the flags --set written into it; see tomltree.WithSets.
func Effective(s *Scenario) []byte { return []byte(tomltree.WithSets(string(s.Text), s.sets)) }

// Skipped returns the cells that are left out because their system lacks a setting, with the reasons.
func (s *Scenario) Skipped() []results.Skipped { return s.skipped }

// Warnings returns the settings in the file that have no effect, and the doubts about its inputs.
func (s *Scenario) Warnings() Problems { return s.warnings }

// Asked returns the optional columns that the trials files of the scenario have.
func (s *Scenario) Asked() (names []string) {
	for _, c := range results.Columns {
		if slices.Contains(results.OnlyLive, c.Name) || c.Added && !slices.Contains(s.Added, c.Name) {
			continue
		}
		if c.Group == "added" || c.Group != "" && slices.ContainsFunc(s.Cells, func(cell run.Cell) bool { return needsColumn(&cell, &c) }) {
			names = append(names, c.Name)
		}
	}
	for i := range s.Cells {
		for _, name := range s.Cells[i].TypeColumns() {
			names = lists.AppendNew(names, name)
		}
	}
	return append(names, Counters(s)...)
}

// needsColumn reports whether a cell needs an optional column.
func needsColumn(cell *run.Cell, c *results.Column) bool {
	switch s := &cell.Settings; c.Group {
	case "", "added":
		return true
	case "phase":
		return s.Staged()
	case "columns":
		return slices.Contains(s.Columns, c.Name) || slices.Contains(cell.DefaultColumns, c.Name)
	case "changes":
		return s.ChangesMembers()
	case "probes":
		return cell.TimesWrites() && len(s.Faults) > 0
	case "observe":
		return s.Observe > 0
	case "workload":
		return s.Workload.Clients > 0
	case "live":
		return cell.Mode == run.Live
	case "declared":
		return s.Declared != nil
	}
	return false
}

// Reads reports whether some cell has clients that read. If so, the results have a reads file.
func (s *Scenario) Reads() bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Reads > 0 })
}

// Regions reports whether clients read at servers with regions. If so, the results have a regions file.
func (s *Scenario) Regions() bool {
	return s.mayWrite("regions-", "reads-") && slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Reads > 0 && c.Settings.Cluster.Regions != nil })
}

// Latencies reports whether some cell has a workload. If so, the results have a latencies file.
func (s *Scenario) Latencies() bool {
	return s.mayWrite("latencies-", "trials-") && slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Clients > 0 })
}

// Windows reports whether some cell records a time series. If so, the results have a windows file.
func (s *Scenario) Windows() bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Window > 0 })
}

// Timeline reports whether some cell records a timeline. If so, the results have a timeline file.
func (s *Scenario) Timeline() bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Probe.Timeline > 0 })
}

// Histograms reports whether some cell measures how soon writes become visible. If so, the results have a
// histograms file.
func (s *Scenario) Histograms() bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Batches > 0 })
}
