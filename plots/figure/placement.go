package figure

import (
	"slices"
	"strings"

	"raftzab/bench/verdict"
	"raftzab/internal/scenario/stored"
	"raftzab/internal/system/catalog"
	"raftzab/results"
)

// A layout states which dimensions of the cells select the panel, the position on the horizontal axis, and
// the series. A dimension is the system, the mode, the case or a swept key.
type layout struct {
	panel, x string
	by       []string
}

// dimensionValue returns the value of cell c in one dimension. The argument key is "system", "mode", "case"
// or a swept key.
func dimensionValue(c *verdict.Cell, key string) string {
	switch key {
	case "system":
		return catalog.NameIn(c.System, c.Mode) // a model never shares a row or a panel with its product
	case "mode":
		return c.Mode
	case "case":
		return c.Case
	}
	i := slices.IndexFunc(c.Swept, func(s results.Setting) bool { return s.Key == key })
	if i < 0 {
		return ""
	}
	return c.Swept[i].Value
}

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

// layoutOf returns the layout of f, with defaults for the keys that f does not set.
func (f *Figure) layoutOf(cells []*verdict.Cell, keys []string) layout {
	l := layout{f.Panel, f.X, nil}
	dimensions := varyingDimensions(cells, keys)
	free := func(key string) bool { return key != l.panel && key != l.x && !slices.Contains(f.By, key) }
	if l.x == "" && f.Mark != CDF && !f.hasOwnData() {
		order := slices.Concat([]string{"case"}, keys, []string{"system"})
		if f.Mark == Line {
			order = keys
		} else if f.Mark == Map {
			order = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !groupsKey.MatchString(key) })
		}
		for _, key := range order {
			if l.x == "" && free(key) && slices.Contains(dimensions, key) {
				l.x = key
			}
		}
	}
	for _, key := range dimensions {
		if free(key) && (f.By == nil || key == "system" || key == "mode") {
			l.by = append(l.by, key)
		}
	}
	for _, key := range f.By {
		if key != l.x && key != l.panel && !slices.Contains(l.by, key) {
			l.by = append(l.by, key)
		}
	}
	return l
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
		for _, name := range stored.Decode(s.cells[c].Settings).Cluster.Regions {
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
	panel, x string
	by       []string
	mode     string
	series   *verdict.Series

	disturbed int // number of disturbed trials in the cells
}

// placements assigns cells to panels, series and points. The result is in cell order.
func (s *Source) placements(cells []*verdict.Cell, l layout) (all []placement) {
	index, included := map[string]int{}, map[*verdict.Cell]bool{}
	for _, c := range cells {
		included[c] = true
	}
	for _, c := range cells {
		shown := func(o *verdict.Cell) bool {
			return included[o] && (o.System != c.System || catalog.IsModel(o.System, o.Mode) == catalog.IsModel(c.System, c.Mode))
		}
		var expand func(p placement, keys []string)
		expand = func(p placement, keys []string) {
			if len(keys) == 0 {
				id := strings.Join(append([]string{c.System, p.panel, p.x}, p.by...), "\x00")
				if _, seen := index[id]; !seen {
					index[id], all = len(all), append(all, p)
				}
				all[index[id]].disturbed += s.disturbed[c.String()]
				return
			}
			for _, v := range s.valuesOf(c, keys[0]) {
				q, series := p, *p.series
				if keys[0] != "system" {
					series.Settings = append(slices.Clone(series.Settings), results.Setting{Key: keys[0], Value: v})
				}
				q.series = &series
				switch keys[0] {
				case l.panel:
					q.panel = v
				case l.x:
					q.x = v
				default:
					q.by = append(slices.Clone(p.by), v)
				}
				expand(q, keys[1:])
			}
		}
		keys := slices.DeleteFunc(slices.Concat([]string{l.panel, l.x}, l.by), func(k string) bool { return k == "" })
		expand(
			placement{
				mode:   c.Mode,
				series: &verdict.Series{System: c.System, Where: shown, Probed: s.usesProbedTrials(c.System), Cell: s.cells[c].Settings},
			},
			keys,
		)
	}
	return all
}

// usesProbedTrials reports whether a system has both live and simulated cells. Live trials always have
// probing clients. For a fair comparison, the figure then uses the simulated trials with probing clients.
func (s *Source) usesProbedTrials(system string) bool {
	return s.modes[[2]string{system, "live"}] && s.modes[[2]string{system, "sim"}]
}
