package figure

import (
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
)

// A scenario's cells form a grid, and a figure is a projection of that grid.
//
// The dimensions of the grid are the system, the mode, the case and each swept key. A few more vary within a cell (splitKeys),
// and "measure" stands for the figure's expressions. A layout gives each dimension at most one role:
//
//	panel   its values select the panel
//	x       the position on the horizontal axis, or the row
//	across  the column of a table
//	by      the series
//	pooled  nothing: the trials of all its values form one sample
//
// A dimension needs no role if it has one value, or if the expression itself compares its values, as raft.x / zab.x does (see
// comparison). Any other dimension is free until it gets a role, which happens in three steps:
//
//  1. The figure's keys panel, x, across and by claim the dimensions that they name.
//  2. If no key has set x, the mark chooses it among the free dimensions.
//  3. The remaining free dimensions become series, or are pooled.
//
// Two adjustments follow, for lines with a measurement as x (traces.go) and for marks with their own data file. Then each cell
// has its coordinates, which placement.go computes.

// A layout assigns the dimensions of some cells to their roles in a figure.
type layout struct {
	panel, x, across string
	by, pooled       []string

	measure string            // the value of the dimension measureKey
	along   map[string]string // for some systems, the swept key that takes the place of x; see followOwnKeys

	cells      []*verdict.Cell // the cells that are shown
	swept      []string        // the keys that the scenario sweeps
	varying    []string        // the dimensions that need a role
	where      verdict.Filter
	comparison comparison
}

// layoutOf returns the layout for some expressions of f.
func (s *Source) layoutOf(f *Figure, group []int) (layout, error) {
	l, err := s.selectCells(f, group)
	if err != nil {
		return l, err
	}
	l.claimNamed(f, group)
	l.chooseDefaults(f)
	l.distributeRest(f)
	switch {
	case f.measuresX():
		l.trace(f)
	case f.hasOwnData():
		s.fitOwnData(&l, f)
	}
	return l, nil
}

// selectCells returns a layout without roles. It has the cells that both the key where and the expressions allow.
func (s *Source) selectCells(f *Figure, group []int) (l layout, err error) {
	l.where = func(*verdict.Cell) bool { return true }
	if f.Where != "" {
		l.where, err = verdict.CompileFilter(f.Where, s.scope)
		if err != nil {
			return l, err
		}
	}
	l.comparison = s.comparisonOf(f, group)
	for i := range s.scope.Cells {
		if c := &s.scope.Cells[i]; l.where(c) && l.comparison.shows(c) {
			l.cells = append(l.cells, c)
		}
	}
	l.swept = sweptKeys(s.scope)
	l.varying = slices.DeleteFunc(varyingDimensions(l.cells, l.swept), l.comparison.spans)
	return l, nil
}

// claimNamed gives the dimensions in the keys x, panel and across their roles. Those in the key by join the series last.
func (l *layout) claimNamed(f *Figure, group []int) {
	unlessCompared := func(key string) string {
		if l.comparison.spans(key) {
			return ""
		}
		return key
	}
	if !f.measuresX() && !f.showsDistribution() {
		l.x = unlessCompared(f.X)
	}
	if f.Panel != l.x {
		l.panel = unlessCompared(f.Panel)
	}
	l.across = unlessCompared(f.Across)
	if f.sharesPanel() {
		l.measure = f.Expressions()[group[0]]
	}
}

// isFree reports whether a dimension needs a role, and has none that selects a place. The key by must not name it either.
func (l *layout) isFree(f *Figure, key string) bool {
	return slices.Contains(l.varying, key) && key != l.panel && key != l.x && key != l.across && !slices.Contains(f.By, key)
}

// chooseDefaults sets x. It also gives each system its own heat map, whose series have no look that could name a system.
func (l *layout) chooseDefaults(f *Figure) {
	for _, key := range f.candidatesForX(l.swept) {
		if l.x == "" && l.isFree(f, key) && !f.pools(key) {
			l.x = key
		}
	}
	if f.Mark == Heatmap && l.panel == "" && l.isFree(f, "system") {
		l.panel = "system"
	}
}

// candidatesForX returns the dimensions that can be the default of x, the best first.
func (f *Figure) candidatesForX(swept []string) []string {
	switch {
	case f.showsDistribution() || f.hasOwnData():
		return nil
	case f.Mark == Line:
		return swept
	case f.Mark == Map:
		return slices.DeleteFunc(slices.Clone(swept), func(key string) bool { return !groupsKey.MatchString(key) })
	case f.hasColumns():
		return slices.Concat(swept, []string{"case", "system"})
	}
	return slices.Concat([]string{"case"}, swept, []string{"system"})
}

// distributeRest turns each free dimension into series, or pools it. It then adds the series that the key by names.
func (l *layout) distributeRest(f *Figure) {
	for _, key := range l.varying {
		switch {
		case !l.isFree(f, key):
		case l.isPooled(f, key):
			l.pooled = append(l.pooled, key)
		default:
			l.by = append(l.by, key)
		}
	}
	for _, key := range f.By {
		if key != l.x && key != l.panel && !l.comparison.spans(key) {
			l.by = lists.AppendNew(l.by, key)
		}
	}
}

// isPooled reports whether a free dimension is pooled: because the key pool lists it, or because the key by lists only others.
// Systems, modes and the sides of a comparison never form one sample, and neither do the cells of a mark with its own data file.
func (l *layout) isPooled(f *Figure, key string) bool {
	listsSeries := f.By != nil && !slices.Equal(f.By, []string{measureKey})
	isOmitted := listsSeries && key != "system" && key != "mode" && !f.hasOwnData()
	return (f.pools(key) || isOmitted) && !slices.Contains(l.comparison.relative, key)
}

// fitOwnData removes the splits that the mark's data file lacks. Observers get their own curves of visibility.
func (s *Source) fitOwnData(l *layout, f *Figure) {
	l.by = slices.DeleteFunc(l.by, f.ignoresSplit)
	if f.ignoresSplit(l.panel) {
		l.panel = ""
	}
	readsAtObservers := func(c *verdict.Cell) bool { return slices.Contains(s.valuesOf(c, "role"), "observer") }
	if f.Mark == Visibility && !slices.Contains(l.keys(), "role") && slices.ContainsFunc(l.cells, readsAtObservers) {
		l.by = append(l.by, "role")
	}
}

// ignoresSplit reports whether the data file of the mark lacks a dimension.
func (f *Figure) ignoresSplit(key string) bool {
	return f.hasOwnData() && (key == "leader" || key == "role" && f.Mark != Visibility)
}

// keys returns the dimensions that tell the placements apart.
func (l *layout) keys() []string {
	return slices.DeleteFunc(slices.Concat([]string{l.panel, l.x, l.across}, l.by), func(key string) bool { return key == "" })
}

// dimensionValue returns the value of cell c in one dimension. The argument key is "system", "mode", "case"
// or a swept key.
func dimensionValue(c *verdict.Cell, key string) string { return analysis.ID(*c).Value(key) }

// varyingDimensions returns the dimensions in which the cells differ.
func varyingDimensions(cells []*verdict.Cell, keys []string) (dimensions []string) {
	for _, key := range append([]string{"system", "mode", "case"}, keys...) {
		if distinctValues(cells, key) > 1 {
			dimensions = append(dimensions, key)
		}
	}
	return dimensions
}

// distinctValues returns the number of distinct values that the cells have in one dimension.
func distinctValues(cells []*verdict.Cell, key string) int { return len(valuesIn(cells, key)) }
