package warning

import (
	"slices"

	"raftzab/analysis"
	"raftzab/internal/results"
)

// A Finder finds the warnings of the cells that an output shows together. It is not safe for concurrent use.
type Finder struct {
	cells []*cell
	byKey map[string]*cell
	peers *peerIndex // nil until it is needed

	// violatedElsewhere has the unsafe cells that Among has left out. An expression can still use one as its baseline.
	violatedElsewhere []*cell

	stored   bool
	apart    bool // no cell has peers
	complete bool // see Complete
}

// In returns the Finder of stored results. Without their rows, it finds only what the manifest and run.json show.
func In(d *results.Data) *Finder { return WithTrials(d, analysis.Cells(d)) }

// WithTrials is like In, for a caller that has the rows by cell.
func WithTrials(d *results.Data, trials []*analysis.Cell) *Finder {
	f := &Finder{byKey: map[string]*cell{}}
	samples, writing := d.Manifest.SampleReader(), writingOf(&d.Manifest)
	for i := range d.Manifest.Cells {
		m := &d.Manifest.Cells[i]
		c := &cell{Cell: m, data: d, scenario: f, writing: writing, stalled: map[string]float64{},
			trials: &analysis.Cell{ID: IDOf(m)}, corrections: d.Run.Corrections}
		c.decodeSettings(samples)
		f.add(c)
	}
	for _, rows := range trials {
		if c := f.byKey[rows.Key()]; c != nil {
			c.trials = rows
		}
	}
	for i, r := range d.Run.Cells {
		if c := f.byKey[analysis.ID{Mode: r.Mode, Case: r.Case, System: r.System, Swept: r.Swept}.Key()]; c != nil {
			c.origin = d.OriginOf(&d.Run.Cells[i])
			c.violations = r.Violations
			c.corrections = c.origin.Corrections
		}
	}
	for i, r := range d.Latencies {
		if c := f.byKey[analysis.ID{Mode: r.Mode, Case: r.Case, System: r.System, Swept: r.Swept}.Key()]; c != nil {
			c.latencies = append(c.latencies, &d.Latencies[i])
		}
	}
	for _, r := range d.Replaced {
		if c := f.byKey[analysis.ID{Mode: r.Mode, Case: r.Case, System: r.System, Swept: r.Swept}.Key()]; c != nil {
			c.replaced = append(c.replaced, r)
		}
	}
	return f
}

// IDOf returns the ID of a cell of a manifest.
func IDOf(c *results.Cell) analysis.ID {
	return analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
}

func (f *Finder) add(c *cell) {
	if key := c.trials.Key(); f.byKey[key] == nil {
		f.cells = append(f.cells, c)
		f.byKey[key] = c
	}
}

// Among returns the Finder of an output that shows only some cells. A difference to the other cells needs no warning there.
func (f *Finder) Among(ids []analysis.ID) *Finder {
	some := &Finder{byKey: map[string]*cell{}, stored: f.stored}
	for _, id := range ids {
		if c := f.byKey[id.Key()]; c != nil {
			some.add(c)
		}
	}
	for _, c := range f.cells {
		if ids != nil && c.trials.IsViolated() && some.byKey[c.trials.Key()] == nil {
			some.violatedElsewhere = append(some.violatedElsewhere, c)
		}
	}
	return some
}

// ForStored returns the Finder of an output that shows the statistics which the run itself has stored.
func (f *Finder) ForStored() *Finder { return &Finder{cells: f.cells, byKey: f.byKey, stored: true} }

// Apart returns the Finder of an output that compares each cell only with the same cell of other results.
func (f *Finder) Apart() *Finder {
	return &Finder{cells: f.cells, byKey: f.byKey, stored: f.stored, apart: true}
}

// Complete returns a Finder for which Sheet.AddPlanned also records the columns that the scenario does not show.
func (f *Finder) Complete() *Finder {
	all := *f
	all.complete = true
	return &all
}

// concerned returns those of the columns in which a cell has a warning.
func (f *Finder) concerned(k *kind, c *cell, columns []string) (some []string) {
	if c.classOf(k) == "" || k.onlyStored && !f.stored {
		return nil
	}
	for _, column := range columns {
		if k.concerns(c, column) && (k.differ == nil || f.unequalPeer(k, c, column) != nil) {
			some = append(some, column)
		}
	}
	return some
}

func (k *kind) concerns(c *cell, column string) bool {
	column = wholeOf(column)
	return c.classOf(k) != "" && k.columns.has(column) && c.mayHave(column) && (k.affects == nil || k.affects(c, column))
}

// unequalPeer returns a cell that a warning sets apart from c, or nil.
func (f *Finder) unequalPeer(k *kind, c *cell, column string) *cell {
	if f.apart {
		return nil
	}
	peers := otherSystems(f, c)
	i := slices.IndexFunc(peers, func(o *cell) bool {
		isOtherClass := o.classOf(k) != c.classOf(k) && k.concerns(o, column)
		return isOtherClass && k.differ(c, o, wholeOf(column)) && !o.wasSkipped()
	})
	if i < 0 {
		return nil
	}
	return peers[i]
}

// wasSkipped reports whether the system of a cell could not run on the machine.
func (c *cell) wasSkipped() bool {
	isOfCell := func(l results.LeftOut) bool { return l.Mode == c.Mode && l.System == c.System }
	return !c.hasRows() && slices.ContainsFunc(c.data.Run.LeftOut, isOfCell)
}
