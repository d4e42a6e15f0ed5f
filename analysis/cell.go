package analysis

import (
	"cmp"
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

	recorded         string        // the verdict that the recorded violations demand; see AddViolations
	starts           map[int]int   // for each live trial, the number of the start of its servers
	probed, unprobed bool          // whether the cell has rows with and without probing clients
	described        *results.Cell // as in the manifest; only Cells sets it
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
	c.probed, c.unprobed = c.probed || row.Probed, c.unprobed || !row.Probed
}

// Select returns one row for each trial in which the fault began. A trial that ran twice has one row with probing
// clients and one without. The argument probed chooses between these two rows. But a fault such as a hung disk
// deposes only a leader that has writes. Then only the row with probes has the election, and it is chosen.
func (c *Cell) Select(probed bool) []*results.Trial {
	rows, differing := make([]*results.Trial, 0, len(c.Rows)), c.Disagreeing()
	for _, row := range c.Rows {
		withProbes := probed
		if other := differing[row.Trial]; other != nil && other.LeaderStayed == 0 {
			withProbes = true
		}
		if (row.Probed == withProbes || !c.probed || !c.unprobed) && row.LeftOut() == "" {
			rows = append(rows, row)
		}
	}
	return rows
}

// The names of the two runs of a simulated trial.
const WithProbes, WithoutProbes = "with probes", "without probes"

// RunOf names the run from which Select takes some columns, and reports whether its other argument gives other values.
func (c *Cell) RunOf(probed bool, columns ...string) (run string, matters bool) {
	if slices.ContainsFunc(columns, func(name string) bool { return results.ColumnOf(name).Probes }) {
		return WithProbes, false
	}
	rows := c.Select(probed)
	matters = c.RanTwice() && !slices.EqualFunc(rows, c.Select(!probed), func(a, b *results.Trial) bool {
		return !slices.ContainsFunc(columns, func(name string) bool {
			text, isText := a.Value(name).(string)
			return isText && text != b.Value(name) || cmp.Compare(a.State(name).Low, b.State(name).Low) != 0
		})
	})
	switch {
	case !slices.ContainsFunc(rows, func(t *results.Trial) bool { return t.Probed }):
		return WithoutProbes, matters
	case slices.ContainsFunc(rows, func(t *results.Trial) bool { return !t.Probed }):
		return WithoutProbes + " unless only they deposed the leader", matters
	}
	return WithProbes, matters
}

// Disagreeing returns the trials in which the leader stayed either only with probes or only without them. It maps the
// number of each trial to its row with probes.
func (c *Cell) Disagreeing() map[int]*results.Trial {
	if !c.probed || !c.unprobed {
		return nil
	}
	stayed, rows := map[int]int{}, map[int]*results.Trial{}
	for _, row := range c.Rows {
		if row.LeaderStayed == 1 {
			stayed[row.Trial]++
		}
	}
	for _, row := range c.Rows {
		if row.Probed && stayed[row.Trial] == 1 {
			rows[row.Trial] = row
		}
	}
	return rows
}

// Sample returns the values of a numeric column, one for each trial that measures it.
func (c *Cell) Sample(column string) Sample { return c.sample(column, false) }

// ProbedSample is like Sample, but prefers the rows with probing clients for every column. Use it for
// comparisons with live trials, because live trials always have probing clients.
func (c *Cell) ProbedSample(column string) Sample { return c.sample(column, true) }

func (c *Cell) sample(column string, probed bool) Sample {
	var values, prolonged []Range
	var trials []int
	rows := c.Select(probed || results.ColumnOf(column).Probes)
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
func (c *Cell) Trials() int {
	if c.probed && c.unprobed {
		return len(c.Rows) / 2
	}
	return len(c.Rows)
}

// Count returns the number of trials in which at least one row satisfies the function match.
func (c *Cell) Count(match func(*results.Trial) bool) int {
	var trials []int
	for _, row := range c.Rows {
		if match(row) {
			trials = append(trials, row.Trial)
		}
	}
	return Distinct(trials)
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
	known := byKey(cells)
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

// byKey returns the cells by the key of their ID.
func byKey(cells []*Cell) map[string]*Cell {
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
