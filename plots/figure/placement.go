package figure

import (
	"cmp"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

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
	p.measured += t.Trials()
	p.disturbed += t.Disturbed
}

// seriesOf returns the selection of the cells that the expressions can read in the place of cell c.
func (s *Source) seriesOf(c *verdict.Cell, l *layout) *verdict.Series {
	series := &verdict.Series{System: c.System, RanTwice: s.cells[c].RanTwice,
		Cell: s.cells[c].Settings, Live: c.Mode == "live"}
	for _, key := range l.comparison.keys {
		if key != "system" && !l.comparison.spans(key) && !slices.Contains(l.keys(), key) && !slices.Contains(l.pooled, key) {
			series.Settings = append(series.Settings, results.Setting{Key: key, Value: dimensionValue(c, key)})
		}
	}
	series.Where = func(o *verdict.Cell) bool {
		isOtherKind := o.System == c.System && catalog.IsModel(o.System, o.Mode) != catalog.IsModel(c.System, c.Mode)
		return (!isOtherKind || l.comparison.spans("system")) && l.where(l.comparison.inPlaceOf(c, o))
	}
	return series
}
