package analysis

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/metric"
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
	Rows      results.Rows // rows of all trials that did not fail
	Failed    int          // number of failed trials
	Disturbed int          // number of live trials that other work on the machine disturbed

	recorded  string        // the verdict that the recorded violations demand; see AddViolations
	starts    map[int]int   // for each live trial, the number of the start of its servers
	described *results.Cell // as in the manifest; only Cells sets it
}

// Add adds a copy of a row.
func (c *Cell) Add(row *results.Trial) {
	if row.Outcome == results.Failed {
		c.Failed++
		return
	}
	c.Rows.Add(row)
	c.noteStart(row)
}

// AddGroup adds what Rows.Groups yields.
func (c *Cell) AddGroup(first *results.Trial, group results.Rows) {
	if first.Outcome == results.Failed {
		c.Failed += group.Len()
		return
	}
	c.Rows.Append(group)
	if first.Mode == "live" {
		for row := range group.All() {
			c.noteStart(row)
		}
	}
}

func (c *Cell) noteStart(row *results.Trial) {
	if Finite(row.Boot) && row.Mode == "live" {
		if c.starts == nil {
			c.starts = map[int]int{}
		}
		c.starts[row.Trial] = int(row.Boot)
	}
}

// Begun returns the trials in which the fault began.
func (c *Cell) Begun() results.Rows {
	return c.Rows.InGroups(func(t *results.Trial) bool { return t.LeftOut() == "" })
}

// Sample returns the values of a numeric column, one for each trial that measures it.
func (c *Cell) Sample(column string) Sample {
	rows := c.Begun()
	if !Measures(rows, column) || IsChance(c.described, rows, column) {
		return NewSample(nil, nil)
	}
	values, trials := make([]Range, 0, rows.Len()), make([]int, 0, rows.Len())
	var prolonged []Range
	isTotal := c.described != nil && slices.Contains(RunningTotals, column)
	for x := range rows.Known(column) {
		values, trials = append(values, Range{x.Low, x.High}), append(trials, x.Trial)
		if !isTotal {
			continue
		}
		prolonged = append(prolonged, Range{x.Low, x.High})
		if row := rows.At(x.Position); NotRecovered(row, settings.Of(c.described.Settings)) {
			prolonged[len(prolonged)-1] = RangeOf(Prolonged{row}, column)
		}
	}
	s := NewSample(values, c.UnitsOf(trials))
	s.Prolong(prolonged)
	return s
}

// UnitsOf returns the independent unit of each trial: the start of its live servers, or else the trial itself.
func (c *Cell) UnitsOf(trials []int) []int {
	if c.starts == nil {
		return trials
	}
	units := slices.Clone(trials)
	for i, trial := range trials {
		if start, known := c.starts[trial]; known {
			units[i] = start
		}
	}
	return units
}

// Trials returns the number of trials that ran, apart from the failed ones.
func (c *Cell) Trials() int { return c.Rows.Len() }

// Count returns the number of trials that satisfy the function match.
func (c *Cell) Count(match func(*results.Trial) bool) int { return c.Rows.Count(match) }

// Distinct returns the number of different values. It reorders them.
func Distinct(trials []int) int {
	metric.SortBy(trials, metric.IntKey)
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
	for row, group := range d.Trials.Groups() {
		if id := (ID{row.Mode, row.Case, row.System, row.Swept}); cell == nil || !cell.is(id) { // the rows of a cell are adjacent
			cell = known[id.Key()]
		}
		if cell != nil {
			cell.AddGroup(row, group)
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
	for row, group := range d.Trials.Groups() {
		if cell.is(ID{row.Mode, row.Case, row.System, row.Swept}) {
			cell.AddGroup(row, group)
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
