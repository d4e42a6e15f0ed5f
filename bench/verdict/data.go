package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/internal/analysis"
	"raftzab/results"
)

// A Cell is one point of an experiment: a system under one set of settings.
type Cell struct {
	Mode, Case, System string
	Swept              []results.Setting
}

// A row is one of a trials file or of a reads file.
type row interface {
	Value(column string) any // results.Trial has what it returns
}

// row is a row as all those of the cell are, for conditions that tell cells apart.
func (c *Cell) row() *results.Trial {
	return &results.Trial{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
}

func (c *Cell) String() string { return analysis.ID(*c).String() }

// Data are rows by their cells.
type Data struct {
	LeftOut []results.LeftOut // systems that could not run

	cells map[string]*analysis.Cell
	reads map[string][]results.Reads
}

// Add takes in rows, in any order, and does not copy them. Those of failed trials hold no measurement.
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

// AddReads takes in rows of reads files, in any order.
func (d *Data) AddReads(rows ...results.Reads) {
	if d.reads == nil {
		d.reads = map[string][]results.Reads{}
	}
	for _, r := range rows {
		id := (&Cell{r.Mode, r.Case, r.System, r.Swept}).String()
		d.reads[id] = append(d.reads[id], r)
	}
}

// of returns the rows of a cell from which a column is read: one for each trial. If a condition names the
// column probed, it returns both rows of a trial that ran twice.
func (d *Data) of(c *Cell, r *rows) (of []row) {
	if r.reads {
		for i := range d.reads[c.String()] {
			of = append(of, &d.reads[c.String()][i])
		}
		return of
	}
	cell := d.cell(c)
	trials := cell.Rows
	if !slices.ContainsFunc(r.where, func(w Condition) bool { return w.probed }) {
		trials = cell.Select(r.probed)
	}
	for _, t := range trials {
		of = append(of, t)
	}
	return of
}

// cell returns the trials of a cell.
func (d *Data) cell(c *Cell) *analysis.Cell { return cmp.Or(d.cells[c.String()], &analysis.Cell{}) }

// absent says why a cell has fewer trials than it should.
func (d *Data) absent(c *Cell, n, least int) error {
	for _, l := range d.LeftOut {
		if l.Mode == c.Mode && l.System == c.System {
			return &missing{fmt.Sprintf("%s is left out: %s", c.System, l.Reason)}
		}
	}
	return &missing{fmt.Sprintf("%s has %d trials, and the rule asks for %d", c, n, least)}
}

// dimensions are what tells the cells of one system and mode apart.
func (s *Scope) dimensions() []string {
	names := []string{"mode", "case"}
	if len(s.Cells) > 0 {
		for _, k := range s.Cells[0].Swept {
			names = append(names, k.Key)
		}
	}
	return names
}

// combinations returns one setting for each of keys, in all combinations that
// cells have, in their order; one of nothing without keys.
func (s *Scope) combinations(keys []string) (all [][]results.Setting) {
	seen := map[string]bool{}
	for i := range s.Cells {
		row := s.Cells[i].row()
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

// admits reports whether a cell is one of a combination: it has its values, where
// it is governed by them.
func admits(combination []results.Setting, row row) bool {
	return !slices.ContainsFunc(combination, func(s results.Setting) bool {
		value, _ := row.Value(s.Key).(string)
		return value != "" && value != s.Value
	})
}

// Distinct returns the values that a column of trials, or of reads, has in a cell, in
// ascending order of their texts.
func (d *Data) Distinct(c *Cell, column string, reads bool) (values []string) {
	for _, t := range d.of(c, &rows{reads: reads}) {
		v := t.Value(column)
		if x, ok := v.(results.Number); ok && x != x {
			continue
		}
		if text := fmt.Sprint(v); !slices.Contains(values, text) {
			values = append(values, text)
		}
	}
	slices.Sort(values)
	return values
}
