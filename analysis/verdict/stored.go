package verdict

import (
	"slices"

	"raftzab/analysis"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// ScopeOf returns the scope for expressions about d. The scope allows every column that a scenario can
// request.
func ScopeOf(d *results.Data) Scope {
	s := Scope{Columns: []string{"*"}, Reads: len(d.Reads) > 0, Watched: len(d.Manifest.Cells) > 0}
	s.Columns = append(s.Columns, analysis.Counters(&d.Manifest)...)
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		s.Cells = append(s.Cells, Cell{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept})
		for _, name := range c.TypeColumns {
			s.Columns = lists.AppendNew(s.Columns, name)
		}
		set := settings.Of(c.Settings)
		s.Watched = s.Watched && set.Observe > 0
		s.Regions = s.Regions || set.Cluster.Regions != nil && set.Workload.Reads > 0
		s.Latencies = s.Latencies || set.Workload.Clients > 0
	}
	return s
}

// SeriesOf selects the trials of a cell.
func SeriesOf(id analysis.ID) *Series {
	return &Series{
		System:   id.System,
		Settings: append([]results.Setting{{Key: "mode", Value: id.Mode}, {Key: "case", Value: id.Case}}, id.Swept...),
		Where: func(c *Cell) bool { // the settings find the cells without a search, but only this excludes all others
			lacks := func(s results.Setting) bool { return !slices.Contains(c.Swept, s) }
			return c.System == id.System && c.Mode == id.Mode && c.Case == id.Case && !slices.ContainsFunc(id.Swept, lacks)
		},
	}
}
