package verdict

import (
	"cmp"
	"fmt"
	"iter"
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

	memory *memory // of what was computed from the present rows; nil remembers nothing
}

// DataOf returns the rows of a results folder.
func DataOf(stored *results.Data) *Data {
	d := &Data{LeftOut: stored.Run.LeftOut, Warnings: warning.In(stored).Sheet()}
	d.AddCells(stored.Manifest.Cells...)
	for first, group := range stored.Trials.Groups() {
		d.cellOf(first).AddGroup(first, group)
	}
	d.AddReads(stored.Reads...)
	d.AddRegions(stored.Regions...)
	d.AddLatencies(stored.Latencies...)
	d.Complete()
	return d
}

// Complete promises that no further row is added. Large samples are then evaluated only once.
func (d *Data) Complete() { d.memory = &memory{statistics: map[string]Statistic{}} }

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

// Add adds rows in any order. Rows of failed trials have no measurements.
func (d *Data) Add(rows ...results.Trial) {
	for i := range rows {
		d.cellOf(&rows[i]).Add(&rows[i])
	}
}

// Share makes a cell the source of its rows, also of those that it gets later.
func (d *Data) Share(c *analysis.Cell) {
	if d.cells == nil {
		d.cells = map[string]*analysis.Cell{}
	}
	d.cells[c.String()] = c
}

func (d *Data) cellOf(t *results.Trial) *analysis.Cell {
	id := analysis.ID{Mode: t.Mode, Case: t.Case, System: t.System, Swept: t.Swept}
	if d.cells[id.String()] == nil {
		d.Share(&analysis.Cell{ID: id})
	}
	return d.cells[id.String()]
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

// rowsOf yields the rows of cell c that r reads. Each is valid only until the next.
func (d *Data) rowsOf(c *Cell, r *rowSelector) iter.Seq[row] {
	if r.byRegion() || r.byRole() {
		return slices.Values(d.partsOf(c, r))
	}
	namesRun := slices.ContainsFunc(r.where, func(w Condition) bool { return w.probed })
	return func(yield func(row) bool) {
		for t := range r.trialsIn(d.trialsOf(c).Begun()) {
			rows := []*results.Trial{t}
			if namesRun {
				rows = t.AsStored()
			} else if !r.bare {
				rows[0] = t.AsLoaded()
			}
			for _, t := range rows {
				if !yield(t) {
					return
				}
			}
		}
	}
}

// trialsIn reads only the columns that r needs, if it can name them.
func (r *rowSelector) trialsIn(rows results.Rows) iter.Seq[*results.Trial] {
	if r.operation != "" || r.hasTotals() {
		return rows.All()
	}
	columns := append([]string{"rounds"}, r.columns...) // see Sample.UnseenRound
	for _, w := range r.where {
		columns = append(columns, w.columns...)
	}
	return rows.With(columns...)
}

func (r *rowSelector) hasTotals() bool {
	return slices.ContainsFunc(r.columns, func(name string) bool { return slices.Contains(analysis.RunningTotals, name) })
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
	for t := range d.rowsOf(c, &rowSelector{reads: reads, where: []Condition{{columns: []string{column}}}}) {
		v := t.Value(column)
		if x, ok := v.(results.Number); ok && x != x {
			continue
		}
		values = lists.AppendNew(values, fmt.Sprint(v))
	}
	slices.Sort(values)
	return values
}
