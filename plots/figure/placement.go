package figure

import (
	"cmp"
	"slices"
	"strings"

	"raftzab/bench/verdict"
	"raftzab/internal/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/settings"
	"raftzab/results"
)

// A layout states which dimensions of the cells select the panel, the position on the horizontal axis, and
// the series. A dimension is the system, the mode, the case or a swept key.
type layout struct {
	panel, x string
	by       []string
	pooled   []string // dimensions that vary, but are not shown
	across   string   // the dimension of a table's columns
	measure  string   // the value of the dimension measureKey

	along map[string]string // for some systems, the swept key that takes the place of x; see followOwnKeys

	cells      []*verdict.Cell // the cells that are shown
	where      verdict.Filter
	comparison comparison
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
func distinctValues(cells []*verdict.Cell, key string) int {
	seen := map[string]bool{}
	for _, c := range cells {
		seen[dimensionValue(c, key)] = true
	}
	delete(seen, "")
	return len(seen)
}

// layoutOf returns the layout for some expressions of f, with defaults for the keys that f does not set.
func (s *Source) layoutOf(f *Figure, group []int) (l layout, err error) {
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
	keys := sweptKeys(s.scope)
	varying := slices.DeleteFunc(varyingDimensions(l.cells, keys), l.comparison.spans)
	if !l.comparison.spans(f.Panel) && (f.Panel != f.X || f.Mark == CDF) {
		l.panel = f.Panel
	}
	if !l.comparison.spans(f.X) && !f.measuresX() && f.Mark != CDF {
		l.x = f.X
	}
	if !l.comparison.spans(f.Across) {
		l.across = f.Across
	}
	if f.sharesPanel() {
		l.measure = f.expressions()[group[0]]
	}
	showsAll := f.By == nil || slices.Equal(f.By, []string{measureKey})
	free := func(key string) bool {
		return slices.Contains(varying, key) && key != l.panel && key != l.x && key != l.across && !slices.Contains(f.By, key)
	}
	candidates := slices.DeleteFunc(slices.Clone(f.candidatesForX(keys)), f.pools)
	if l.x == "" && slices.ContainsFunc(candidates, free) {
		l.x = candidates[slices.IndexFunc(candidates, free)]
	}
	if f.Mark == Heatmap && l.panel == "" && free("system") {
		l.panel = "system"
	}
	for _, key := range varying {
		switch {
		case !free(key):
		case f.pools(key) && !l.comparison.compares(key):
			l.pooled = append(l.pooled, key)
		case showsAll || key == "system" || key == "mode" || f.hasOwnData() || l.comparison.compares(key):
			l.by = append(l.by, key)
		default:
			l.pooled = append(l.pooled, key)
		}
	}
	for _, key := range f.By {
		if key != l.x && key != l.panel && !slices.Contains(l.by, key) && !l.comparison.spans(key) {
			l.by = append(l.by, key)
		}
	}
	if f.measuresX() && s.Words() == forPeople { // The row keys of CSV files must not change.
		l.separateCategories(func(key string) bool { return slices.Contains(keys, key) && free(key) })
	}
	if f.measuresX() && l.x != "" && !l.comparison.spans("system") {
		l.followOwnKeys(slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
			return !free(key) || f.pools(key) || s.Words() != forPeople && !slices.Contains(l.pooled, key) // CSV files keep their series
		}))
	}
	l.by = slices.DeleteFunc(l.by, f.ignoresSplit)
	if f.ignoresSplit(l.panel) {
		l.panel = ""
	}
	readsAtObservers := func(c *verdict.Cell) bool { return slices.Contains(s.valuesOf(c, "role"), "observer") }
	if f.Mark == Visibility && !slices.Contains(l.keys(), "role") && slices.ContainsFunc(l.cells, readsAtObservers) {
		l.by = append(l.by, "role")
	}
	return l, nil
}

// separateCategories turns the values of x into named series unless they are numbers, because a line would suggest
// values between them. Lines then follow the first numeric key that is free, if there is one.
func (l *layout) separateCategories(isFree func(key string) bool) {
	if l.x == "" || isNumericKey(l.cells, l.x) {
		return
	}
	l.by = append(l.by, l.x)
	l.x = ""
	if i := slices.IndexFunc(l.by, func(key string) bool { return isFree(key) && isNumericKey(l.cells, key) }); i >= 0 {
		l.x = l.by[i]
		l.by = slices.Delete(l.by, i, i+1)
	}
}

// ignoresSplit reports whether the data file of the mark lacks a dimension.
func (f *Figure) ignoresSplit(key string) bool {
	return f.hasOwnData() && (key == "leader" || key == "role" && f.Mark != Visibility)
}

// candidatesForX returns the dimensions that can be the default of x, the best first.
func (f *Figure) candidatesForX(swept []string) []string {
	switch {
	case f.Mark == CDF || f.hasOwnData():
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

// keys returns the dimensions that tell the placements apart.
func (l *layout) keys() []string {
	return slices.DeleteFunc(slices.Concat([]string{l.panel, l.x, l.across}, l.by), func(key string) bool { return key == "" })
}

// valuesOf returns the distinct values of a dimension in the trials of a cell.
func (s *Source) valuesOf(c *verdict.Cell, key string) (all []string) {
	switch {
	case key == "leader" && s.planned:
		return possibleLeaders(s.cells[c].Settings)
	case key == "role" && s.planned:
		return []string{"leader", "follower", "candidate", "observer"}
	case key == "region":
		read := s.rows.Distinct(c, key, false)
		for _, name := range settings.Of(s.cells[c].Settings).Cluster.Regions {
			if (s.planned || slices.Contains(read, name)) && !slices.Contains(all, name) {
				all = append(all, name)
			}
		}
		return all
	case key == "leader":
		return s.rows.Distinct(c, key, false)
	case key == "role":
		return s.rows.Distinct(c, key, true)
	}
	return []string{dimensionValue(c, key)}
}

// A placement says where a figure shows the trials of some cells: in which panel, in which series and at
// which point.
type placement struct {
	panel, x     string
	along        string // the key of x, if it is not that of the layout
	across       string
	by           []string
	system, mode string // the system is empty if the expression compares several
	series       *verdict.Series

	// These count the trials of the cells: those that the scenario asks for, those with a row, and the disturbed ones.
	planned, measured, disturbed int

	leftOut int // the trials of the cells in which all are left out
}

// placements assigns cells to panels, series and points. The result is in cell order.
func (s *Source) placements(cells []*verdict.Cell, l layout) (all []placement) {
	index := map[string]int{}
	for _, c := range cells {
		var expand func(p placement, keys []string)
		expand = func(p placement, keys []string) {
			if len(keys) == 0 {
				id := strings.Join(append([]string{p.system, p.panel, p.along, p.x, p.across}, p.by...), "\x00")
				if _, seen := index[id]; !seen {
					index[id], all = len(all), append(all, p)
				}
				all[index[id]].count(s.cells[c].Trials, s.trials[c], len(l.pooled) > 0)
				return
			}
			key := keys[0]
			if key == l.x {
				key = cmp.Or(p.along, key)
			}
			values := s.valuesOf(c, key)
			if keys[0] == measureKey {
				values = []string{l.measure}
			}
			if others := l.comparison.swept[key]; others != nil && values[0] == "" {
				values = others
			}
			for _, v := range values {
				q, series := p, *p.series
				if keys[0] != "system" && keys[0] != measureKey {
					series.Settings = append(slices.Clone(series.Settings), results.Setting{Key: key, Value: v})
				}
				q.series = &series
				switch keys[0] {
				case l.panel:
					q.panel = v
				case l.x:
					q.x = v
				case l.across:
					q.across = v
				case p.along: // its values are the points of one series
					q.by = append(slices.Clone(p.by), "")
				default:
					q.by = append(slices.Clone(p.by), v)
				}
				expand(q, keys[1:])
			}
		}
		p := placement{system: c.System, mode: c.Mode, series: s.seriesOf(c, &l)}
		if l.comparison.spans("system") {
			p.system = ""
		}
		if l.along[c.System] != "" && s.Words() != forPeople { // CSV files keep the row of the pooled trials
			expand(p, l.keys())
		}
		p.along = l.along[c.System]
		expand(p, l.keys())
	}
	return all
}

// role returns the role of the placement's servers, or "" if the figure is not split by role.
func (p *placement) role() string {
	return dimensionValue(&verdict.Cell{Swept: p.series.Settings}, "role")
}

// count adds the trials of a cell. Unless the cells are pooled, a statistic reads only one of them.
func (p *placement) count(planned int, t *analysis.Cell, pooled bool) {
	if pooled || p.planned == 0 {
		p.planned += planned
	}
	if t.IsLeftOut() {
		p.leftOut += t.Trials() + t.Failed
	}
	p.measured += len(t.Rows)
	p.disturbed += t.Disturbed
}

// seriesOf returns the selection of the cells that the expressions can read in the place of cell c.
func (s *Source) seriesOf(c *verdict.Cell, l *layout) *verdict.Series {
	series := &verdict.Series{System: c.System, Probed: s.runs.UsesProbes(c.System),
		Cell: s.cells[c].Settings, Live: c.Mode == "live"}
	for _, key := range l.comparison.keys {
		if key != "system" && !l.comparison.spans(key) && !slices.Contains(l.keys(), key) {
			series.Settings = append(series.Settings, results.Setting{Key: key, Value: dimensionValue(c, key)})
		}
	}
	series.Where = func(o *verdict.Cell) bool {
		isOtherKind := o.System == c.System && catalog.IsModel(o.System, o.Mode) != catalog.IsModel(c.System, c.Mode)
		return (!isOtherKind || l.comparison.spans("system")) && l.where(l.comparison.inPlaceOf(c, o))
	}
	return series
}
