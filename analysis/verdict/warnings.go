package verdict

import (
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/lists"
)

// A source has the cells and columns from which a sample was collected.
type source struct {
	cells   []*Cell
	columns []string
}

// recordSource remembers where a sample of a measure comes from.
func (e *evaluation) recordSource(r *rowSelector, cells []*Cell) {
	if e.series != nil {
		e.sources = append(e.sources, source{cells, warning.ColumnsIn(r.String())})
	}
}

// warnings adds the statistic to a sheet, and returns the names of its warnings.
func (s Statistic) warnings(sheet *warning.Sheet) string {
	var names []string
	add := sheet.Add
	if s.notRecovered == 0 {
		add = sheet.AddRecovered
	}
	for _, from := range s.e.sources {
		for _, c := range from.cells {
			names = lists.AppendNew(names, add(analysis.ID(*c), s.warning, from.columns...)...)
		}
	}
	return strings.Join(names, " ")
}
