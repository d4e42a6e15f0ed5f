package verdict

import (
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/warning"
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

// findings returns the findings of all samples of the statistic.
func (s Statistic) findings() (all warning.Findings) {
	for _, from := range s.e.sources {
		for _, c := range from.cells {
			all = append(all, s.e.data.Warnings.Finder().Of(analysis.ID(*c), s.warning, from.columns...)...)
		}
	}
	if s.notRecovered == 0 {
		return all.Recovered()
	}
	return all
}

// SetFindings gives a value its warnings and notes.
func (v *Value) SetFindings(x warning.Findings) {
	v.Findings, v.Warnings = x, strings.Join(x.Names(), " ")
}
