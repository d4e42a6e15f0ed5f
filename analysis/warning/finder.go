package warning

import (
	"slices"
	"sync"

	"raftzab/analysis"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// A Finder decides which warnings a number has. It is safe for concurrent use.
type Finder struct {
	cells []*cell          // those that an output shows together
	byKey map[string]*cell // all cells of the results, because an expression can use any as its baseline
	peers *peerIndex       // nil until it is needed
	mu    *sync.Mutex      // guards the peers, and what the cells compute on demand

	stored bool // see ForStored
}

// In returns the Finder of stored results. Without their rows, it finds only what the manifest and run.json show.
func In(d *results.Data) *Finder { return WithTrials(d, analysis.Cells(d)) }

// WithTrials is like In, for a caller that has the rows by cell.
func WithTrials(d *results.Data, trials []*analysis.Cell) *Finder {
	f := &Finder{byKey: map[string]*cell{}, mu: new(sync.Mutex)}
	samples, writing := d.Manifest.SampleReader(), writingOf(&d.Manifest)
	for i := range d.Manifest.Cells {
		m := &d.Manifest.Cells[i]
		c := &cell{Cell: m, data: d, scenario: f, position: i, writing: writing, stalled: map[string]float64{},
			trials: &analysis.Cell{ID: IDOf(m)}, corrections: d.Run.Corrections}
		c.decodeSettings(samples)
		if key := c.trials.Key(); f.byKey[key] == nil {
			f.cells, f.byKey[key] = append(f.cells, c), c
		}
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

// Among returns the Finder of an output that shows only some cells. A difference to the other cells needs no warning there.
func (f *Finder) Among(ids []analysis.ID) *Finder {
	some := &Finder{byKey: f.byKey, mu: f.mu, stored: f.stored}
	for _, key := range lists.Distinct(ids, analysis.ID.Key) {
		if c := f.byKey[key]; c != nil {
			some.cells = append(some.cells, c)
		}
	}
	return some
}

// ForStored returns the Finder of statistics that are read from the files of a run, instead of computed from its rows.
func (f *Finder) ForStored() *Finder {
	return &Finder{cells: f.cells, byKey: f.byKey, mu: f.mu, stored: true}
}

// Of returns the findings of a number that is computed from some columns of a cell. The argument statistic is the number's
// field Warning, as in results.Summary. A nil Finder finds nothing.
func (f *Finder) Of(id analysis.ID, statistic string, columns ...string) Findings {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	c := f.byKey[id.Key()]
	if c == nil || c.wasSkipped() {
		return nil
	}
	all := Findings{{cell: c}}
	for _, k := range conditions {
		if statistic != "" && k.statistic == statistic && len(columns) > 0 {
			all = append(all, finding{kind: k, cell: c, columns: columns})
		} else if some := f.concerned(k, c, columns); some != nil {
			all = append(all, finding{k, c, f.unequalPeer(k, c, some[0]), some})
		}
	}
	return all
}

// OfSummary is like Of, for the statistics of a summary.
func (f *Finder) OfSummary(x *results.Summary) Findings {
	return f.Of(analysis.IDOf(x), x.Warning, x.Measure)
}

// OfAll returns the findings of some columns in all cells, for an output that may show no statistic of them, such as a timeline.
func (f *Finder) OfAll(columns ...string) (all Findings) {
	for _, c := range f.cells {
		all = append(all, f.Of(c.trials.ID, "", columns...)...)
	}
	return all.Recovered()
}

// ofWholeTrials is the column that has the warnings about whole trials, and no others.
const ofWholeTrials = "idle_faults"

// OfTrials returns the findings that matter even if a cell has no number to show: those about whole trials, and the reason why
// a requested column is empty.
func (f *Finder) OfTrials() Findings {
	all := f.OfAll(ofWholeTrials)
	for _, x := range f.OfAll(noStaleTime.columns...) {
		if x.kind == noStaleTime && slices.Contains(x.cell.Columns, x.columns[0]) {
			all = append(all, x)
		}
	}
	return all
}

// Foresee returns the warnings that a planned run will have because of its settings. It considers the columns that the scenario
// asks for, and those that its figures and rules use. With complete, it adds all others that the cells will have, except for the
// sizes of messages.
func Foresee(m results.Manifest, used []string, complete bool) []Warning {
	f := In(&results.Data{Manifest: m, Run: results.Run{Corrections: results.Format}})
	used = append(lists.Distinct(used, wholeOf), ofWholeTrials)
	var all Findings
	for _, c := range f.cells {
		keepsLeader := c.Observe > 0 && !c.hasVoterFault(mayDepose)
		isUnused := func(column string) bool {
			isShown := slices.Contains(used, column) || slices.Contains(c.Columns, column)
			if messageSizes.columns.has(column) {
				return !isShown
			}
			return !isShown && !complete || keepsLeader && failover.has(column)
		}
		all = append(all, f.Of(c.trials.ID, "", slices.DeleteFunc(slices.Clone(allColumns), isUnused)...)...)
	}
	return all.Warnings()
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
	if k.differ == nil || len(f.cells) == 0 {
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
