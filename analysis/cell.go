package analysis

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// An ID identifies a cell within a scenario.
type ID struct {
	Mode, Case, System string
	Swept              []results.Setting
}

// Key returns the ID in a form that can index a map.
func (id ID) Key() string {
	return fmt.Sprint(id.Mode, "\x00", id.Case, "\x00", id.System, "\x00", id.Swept)
}

// Value returns the system, the mode, the case or a swept value, by its key.
func (id ID) Value(key string) string {
	switch key {
	case "system":
		return catalog.NameIn(id.System, id.Mode) // a model never shares a row or a panel with its product
	case "mode":
		return id.Mode
	case "case":
		return id.Case
	}
	i := slices.IndexFunc(id.Swept, func(s results.Setting) bool { return s.Key == key })
	if i < 0 {
		return ""
	}
	return id.Swept[i].Value
}

// Has reports whether the ID has some values, which are given by their keys.
func (id ID) Has(values map[string]string) bool {
	for key, value := range values {
		if id.Value(key) != value {
			return false
		}
	}
	return true
}

// A Cell collects the rows of one cell.
type Cell struct {
	ID
	Rows      []*results.Trial // rows of all trials that did not fail
	Failed    int              // number of failed trials
	Disturbed int              // number of live trials that other work on the machine disturbed

	recorded  string        // the verdict that the recorded violations demand; see AddViolations
	starts    map[int]int   // for each live trial, the number of the start of its servers
	described *results.Cell // as in the manifest; only Cells sets it
}

// Add adds a row. The cell keeps the pointer.
func (c *Cell) Add(row *results.Trial) {
	if row.Outcome == results.Failed {
		c.Failed++
		return
	}
	c.Rows = append(c.Rows, row)
	if Finite(row.Boot) && row.Mode == "live" {
		if c.starts == nil {
			c.starts = map[int]int{}
		}
		c.starts[row.Trial] = int(row.Boot)
	}
}

// Begun returns the trials in which the fault began.
func (c *Cell) Begun() []*results.Trial {
	return slices.DeleteFunc(slices.Clone(c.Rows), func(t *results.Trial) bool { return t.LeftOut() != "" })
}

// Sample returns the values of a numeric column, one for each trial that measures it.
func (c *Cell) Sample(column string) Sample {
	var values, prolonged []Range
	var trials []int
	rows := c.Begun()
	if Measures(rows, column) && !IsChance(c.described, rows, column) {
		for _, row := range rows {
			if x := RangeOf(row, column); !x.IsAbsent() {
				values = append(values, x)
				trials = append(trials, row.Trial)
				if c.described != nil && slices.Contains(RunningTotals, column) && NotRecovered(row, settings.Of(c.described.Settings)) {
					x = RangeOf(Prolonged{row}, column)
				}
				prolonged = append(prolonged, x)
			}
		}
	}
	s := NewSample(values, c.UnitsOf(trials))
	s.Prolong(prolonged)
	return s
}

// UnitsOf returns the independent unit of each trial: the start of its live servers, or else the trial itself.
func (c *Cell) UnitsOf(trials []int) []int {
	units := slices.Clone(trials)
	for i, trial := range trials {
		if start, known := c.starts[trial]; known {
			units[i] = start
		}
	}
	return units
}

// Trials returns the number of trials that ran, apart from the failed ones.
func (c *Cell) Trials() int { return len(c.Rows) }

// Count returns the number of trials that satisfy the function match.
func (c *Cell) Count(match func(*results.Trial) bool) (n int) {
	for _, row := range c.Rows {
		if match(row) {
			n++
		}
	}
	return n
}

// Distinct returns the number of different values. It reorders them.
func Distinct(trials []int) int {
	slices.Sort(trials)
	return len(slices.Compact(trials))
}

// CountDisturbed applies the rule for disturbed trials to the rows of a live cell. So it also finds the trials that
// their run has accepted by a laxer rule.
func (c *Cell) CountDisturbed(rule disturbance.Rule) {
	c.Disturbed = max(c.Disturbed, c.Count(func(row *results.Trial) bool { return rule.Reason(row) != "" }))
}

// Cells groups the rows of results by cell. It returns one Cell for each cell of the manifest, in the
// manifest's order.
func Cells(d *results.Data) []*Cell {
	var cells []*Cell
	for _, c := range d.Manifest.Cells {
		cells = append(cells, &Cell{ID: ID{c.Mode, c.Case, c.System, c.Swept}, described: &c})
	}
	known := ByKey(cells)
	var cell *Cell
	for i := range d.Trials {
		row := &d.Trials[i]
		if id := (ID{row.Mode, row.Case, row.System, row.Swept}); cell == nil || !cell.is(id) { // the rows of a cell are adjacent
			cell = known[id.Key()]
		}
		if cell != nil {
			cell.Add(row)
		}
	}
	violations := map[*Cell][]results.Breach{}
	for _, c := range d.Run.Cells {
		cell := known[ID{c.Mode, c.Case, c.System, c.Swept}.Key()]
		violations[cell] = c.Violations
		if cell != nil && c.Live != nil {
			cell.Disturbed = c.Live.Kept // the caller may not have read the rows
		}
	}
	for i, c := range cells {
		if c.Mode == "live" {
			c.CountDisturbed(disturbance.RuleOf(&d.Manifest.Cells[i]))
		}
		if found := violations[c]; found != nil {
			c.AddViolations(found, settings.Of(d.Manifest.Cells[i].Settings).Columns)
		}
	}
	return cells
}

// CellOf returns the rows of one cell of the manifest.
func CellOf(d *results.Data, c *results.Cell) *Cell {
	cell := &Cell{ID: ID{c.Mode, c.Case, c.System, c.Swept}}
	for i := range d.Trials {
		if row := &d.Trials[i]; cell.is(ID{row.Mode, row.Case, row.System, row.Swept}) {
			cell.Add(row)
		}
	}
	return cell
}

// ByKey returns the cells by the key of their ID.
func ByKey(cells []*Cell) map[string]*Cell {
	m := make(map[string]*Cell, len(cells))
	for _, c := range cells {
		m[c.Key()] = c
	}
	return m
}

func (id ID) is(o ID) bool {
	return id.Mode == o.Mode && id.Case == o.Case && id.System == o.System && slices.Equal(id.Swept, o.Swept)
}

// String names the cell for readers, as in "raft sim crash cluster.voters=5".
func (id ID) String() string {
	words := []string{id.System, id.Mode}
	if id.Case != "" {
		words = append(words, id.Case)
	}
	for _, s := range id.Swept {
		if s.Value != "" {
			words = append(words, s.Key+"="+s.Value)
		}
	}
	return strings.Join(words, " ")
}
