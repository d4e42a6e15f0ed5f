package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// A Cell is one point of an experiment: a system under one set of settings.
type Cell struct {
	Mode, Case, System string
	Swept              []results.Setting
}

// A row is a row of a trials file, a reads file or a regions file.
type row interface {
	analysis.Row
	Value(column string) any // see results.Trial.Value
}

// keyRow returns a row with only the columns that identify the cell. Conditions on cells are tested against
// this row.
func (c *Cell) keyRow() *results.Trial {
	return &results.Trial{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
}

func (c *Cell) String() string { return analysis.ID(*c).String() }

// Data holds rows, grouped by cell.
type Data struct {
	LeftOut  []results.LeftOut // systems that could not run
	Warnings *warning.Sheet    // gives each Value its warnings, and collects them; can be nil

	cells   map[string]*analysis.Cell
	reads   map[string][]results.Reads
	regions map[string][]*results.Region

	latencies  map[trialID][]results.Latencies
	roundCosts map[string]float64       // see analysis.RoundCost
	described  map[string]*results.Cell // as in the manifest
}

// DataOf returns the rows of a results folder.
func DataOf(stored *results.Data) *Data {
	d := &Data{LeftOut: stored.Run.LeftOut, Warnings: warning.In(stored).Sheet()}
	d.AddCells(stored.Manifest.Cells...)
	d.Add(stored.Trials...)
	d.AddReads(stored.Reads...)
	d.AddRegions(stored.Regions...)
	d.AddLatencies(stored.Latencies...)
	return d
}

// AddCells adds the settings of cells. With them, the interval of a mean allows for a second round that no trial has needed.
func (d *Data) AddCells(cells ...results.Cell) {
	if d.roundCosts == nil {
		d.roundCosts = map[string]float64{}
		d.described = map[string]*results.Cell{}
	}
	for _, c := range cells {
		id := (&Cell{c.Mode, c.Case, c.System, c.Swept}).String()
		d.roundCosts[id], d.described[id] = analysis.RoundCost(&c), &c
	}
}

// Add adds rows in any order, without copying them. Rows of failed trials have no measurements.
func (d *Data) Add(rows ...results.Trial) {
	if d.cells == nil {
		d.cells = map[string]*analysis.Cell{}
	}
	for i := range rows {
		t := &rows[i]
		id := (&Cell{t.Mode, t.Case, t.System, t.Swept}).String()
		if d.cells[id] == nil {
			d.cells[id] = &analysis.Cell{}
		}
		d.cells[id].Add(t)
	}
}

// AddReads adds rows of reads files in any order.
func (d *Data) AddReads(rows ...results.Reads) {
	if d.reads == nil {
		d.reads = map[string][]results.Reads{}
	}
	for _, r := range rows {
		id := (&Cell{r.Mode, r.Case, r.System, r.Swept}).String()
		d.reads[id] = append(d.reads[id], r)
	}
}

// AddRegions adds rows of regions files in any order.
func (d *Data) AddRegions(rows ...results.Region) {
	if d.regions == nil {
		d.regions = map[string][]*results.Region{}
	}
	for _, r := range rows {
		id := (&Cell{r.Mode, r.Case, r.System, r.Swept}).String()
		d.regions[id] = append(d.regions[id], &r)
	}
}

// rowsOf returns the rows of cell c that r reads.
func (d *Data) rowsOf(c *Cell, r *rowSelector) (rows []row) {
	if r.byRegion() || r.byRole() {
		return d.partsOf(c, r)
	}
	namesRun := slices.ContainsFunc(r.where, func(w Condition) bool { return w.probed })
	trials := d.trialsOf(c).Begun()
	rows = make([]row, 0, len(trials))
	for _, t := range trials {
		switch {
		case namesRun:
			for _, stored := range t.AsStored() {
				rows = append(rows, stored)
			}
		case r.bare:
			rows = append(rows, t)
		default:
			rows = append(rows, t.AsLoaded())
		}
	}
	return rows
}

// trialsOf returns the trials of a cell.
func (d *Data) trialsOf(c *Cell) *analysis.Cell { return cmp.Or(d.cells[c.String()], &analysis.Cell{}) }

// tooFewTrials returns an error that explains why a cell has fewer trials than the rule needs.
func (d *Data) tooFewTrials(c *Cell, r *rowSelector, n, want int) error {
	for _, l := range d.LeftOut {
		if l.Mode == c.Mode && l.System == c.System && d.trialsOf(c).Trials() == 0 {
			return missing("%s is left out: %s", c.System, l.Reason)
		}
	}
	if ran, why := d.trialsOf(c).Trials(), d.whyAbsent(r, c); ran >= want && why != "" {
		return missing("%s has a value in %d of %d trials, and the rule needs %d: %s", c, n, ran, want, why)
	}
	return missing("%s has %d trials"+analysis.RuleAsksFor, c, n, want)
}

// dimensionKeys returns the keys that distinguish the cells of one system: mode, case and the swept keys.
func (s *Scope) dimensionKeys() []string {
	names := []string{"mode", "case"}
	if len(s.Cells) > 0 {
		for _, k := range s.Cells[0].Swept {
			names = append(names, k.Key)
		}
	}
	return names
}

// valueCombinations returns each distinct combination of values that the cells have for the given keys. The
// result is in cell order. If there are no keys, the result is one empty combination.
func (s *Scope) valueCombinations(keys []string) (all [][]results.Setting) {
	seen := map[string]bool{}
	for i := range s.Cells {
		row := s.Cells[i].keyRow()
		var combination []results.Setting
		for _, key := range keys {
			if value, _ := row.Value(key).(string); value != "" {
				combination = append(combination, results.Setting{Key: key, Value: value})
			}
		}
		if id := fmt.Sprint(combination); len(combination) == len(keys) && !seen[id] {
			seen[id] = true
			all = append(all, combination)
		}
	}
	return all
}

// Distinct returns the distinct values of a column in a cell, sorted as text. If the argument reads is true,
// the values come from the reads file instead of the trials file.
func (d *Data) Distinct(c *Cell, column string, reads bool) (values []string) {
	for _, t := range d.rowsOf(c, &rowSelector{reads: reads, where: []Condition{{columns: []string{column}}}}) {
		v := t.Value(column)
		if x, ok := v.(results.Number); ok && x != x {
			continue
		}
		values = lists.AppendNew(values, fmt.Sprint(v))
	}
	slices.Sort(values)
	return values
}
