package warning

import (
	"slices"

	"raftzab/analysis"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// isIn reports whether a cell has the error.
func (x *correction) isIn(c *cell) bool {
	if x.effect == recomputed { // a run that keeps trials computes their statistics again
		return c.data.Run.Corrections < x.number && x.applies(c)
	}
	return c.corrections < x.number && x.applies(c)
}

// correctionKinds returns a warning for each correction.
func correctionKinds() (kinds []*kind) {
	for _, x := range corrections {
		kinds = append(kinds, &kind{
			name:       "corrected-" + x.name,
			columns:    x.columns,
			class:      where(x.isIn),
			onlyStored: x.effect == recomputed,
			sentence:   says("These results are from an earlier version, in which " + x.was),
			remedy:     "Run the scenario again",
		})
	}
	return kinds
}

// HasWrongStatistics reports whether a correction concerns the statistics that the run has stored, although its trials are right.
func (f *Finder) HasWrongStatistics() bool {
	return slices.ContainsFunc(corrections, func(x correction) bool {
		return x.effect == recomputed && slices.ContainsFunc(f.cells, x.isIn)
	})
}

// WrongColumns returns the columns of a cell that a run must not keep.
func (f *Finder) WrongColumns(id analysis.ID) (columns []string) {
	c := f.byKey[id.Key()]
	for _, x := range corrections {
		if c != nil && x.effect == cleared && x.isIn(c) {
			columns = append(columns, x.columns...)
		}
	}
	return columns
}

// Revision returns how many corrections have superseded all trials of a system; see results.Origin.
func Revision(mode, system string, hasFaults bool) (n int) {
	c := &cell{Cell: &results.Cell{Mode: mode, System: system}, Settings: &settings.Settings{}}
	if hasFaults {
		c.Faults = make([]settings.FaultSpec, 1)
	}
	for _, x := range corrections {
		if x.effect == superseded && x.applies(c) {
			n++
		}
	}
	return n
}

// Outdated returns the names of the corrections that concern the stored trials of a cell. If the Finder has the cell's rows,
// a correction counts only if they have a value in one of its columns.
func (f *Finder) Outdated(id analysis.ID) (names []string) {
	c := f.byKey[id.Key()]
	for _, x := range corrections {
		if c != nil && x.effect != recomputed && x.isIn(c) && slices.ContainsFunc(x.columns, c.hasValues) {
			names = append(names, x.name)
		}
	}
	return names
}

func (c *cell) hasValues(column string) bool {
	if !c.mayHave(column) {
		return false
	}
	if column == "settled" && c.hasRow(func(t *results.Trial) bool { return t.Settled != "" }) { // a text, which Measures ignores
		return true
	}
	return !c.hasRows() || results.ColumnOf(column).Name == "" || analysis.Measures(c.trials.Rows, column)
}

// lastVersion returns the last release that had the error.
func (x *correction) lastVersion() string {
	switch {
	case x.number <= results.Format11:
		return "1.0"
	case x.number <= results.Format12:
		return "1.1"
	case x.number <= results.Format13:
		return "1.2"
	case x.number <= results.Format14:
		return "1.3"
	case x.number <= results.Format15:
		return "1.4"
	case x.number <= results.Format16:
		return "1.5"
	case x.number <= results.Format17:
		return "1.6"
	case x.number <= results.Format18:
		return "1.7"
	}
	return "1.8"
}
