package figure

import (
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
)

// This file names the missing values that have no row or column for a cross. A note below the figure lists them.

type unmarkedSeries struct {
	name    string
	points  int
	missing []string // labels of positions
}

type unmarkedPoints []unmarkedSeries

func (all *unmarkedPoints) add(m *measurer, p placement, series, position string, isAbsent bool) {
	name := joinParts(m.s.panelTitle(*m.l, p, m.labels, m.f), series)
	i := slices.IndexFunc(*all, func(s unmarkedSeries) bool { return s.name == name })
	if i < 0 {
		i, *all = len(*all), append(*all, unmarkedSeries{name: name})
	}
	s := &(*all)[i]
	s.points++
	if isAbsent && !m.holdsPlace(p) && m.appliesTo(p) && !m.s.NeverRanLive(p.system, p.mode) {
		s.missing = append(s.missing, joinParts(position, p.across))
	}
}

func (all unmarkedPoints) names() (names []string) {
	for _, s := range all {
		switch n := len(s.missing); {
		case n == 0:
		case n == s.points && (n > 1 || s.missing[0] == "" || s.missing[0] == s.name):
			names = append(names, s.name)
		case n > mostPlaces:
			names = append(names, s.name+" ("+strings.Join(s.missing[:mostPlaces], ", ")+" and others)")
		default:
			names = append(names, s.name+" ("+strings.Join(s.missing, ", ")+")")
		}
	}
	return names
}

// NeverRanLive reports whether a live series has no trials at all, which Gaps reports. The system "" stands for any.
func (s *Source) NeverRanLive(system, mode string) bool {
	for c, trials := range s.trials {
		if c.Mode == mode && (system == "" || c.System == system) && trials.Rows.Len() > 0 {
			return false
		}
	}
	return mode == "live"
}

// Unplaced names what a split by leader, role or region leaves without any place: cells that have no such values, and
// observers or regions that answered no reads.
func (s *Source) Unplaced(f *Figure) (names []string) {
	for _, group := range f.groups() {
		l, _ := s.layoutOf(f, group) // Placed reports the error.
		for _, key := range l.keys() {
			if slices.Contains(splitKeys, key) {
				names = append(names, s.unplacedBy(f, l.cells, key)...)
			}
		}
	}
	return names
}

func (s *Source) unplacedBy(f *Figure, cells []*verdict.Cell, split string) (names []string) {
	var expected, found []string
	varying := varyingDimensions(cells, sweptKeys(s.scope))
	for _, c := range cells {
		values := s.valuesOf(c, split)
		found = append(found, values...)
		if values == nil && !s.NeverRanLive(c.System, c.Mode) {
			var parts []string
			for _, key := range varying {
				parts = append(parts, s.LabelOf(f, key, dimensionValue(c, key)))
			}
			names = append(names, joinParts(parts...))
		}
		switch cluster := settings.Of(s.cells[c].Settings).Cluster; {
		case split == "region":
			expected = append(expected, cluster.Regions...)
		case split == "role" && cluster.Observers > 0:
			expected = append(expected, "observer")
		}
	}
	for _, value := range expected {
		if !slices.Contains(found, value) {
			names = lists.AppendNew(names, s.LabelOf(f, split, value))
		}
	}
	return names
}
