package marks

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/plots/figure"
)

// A selected cell without a value gets a cross in its row or column. If it has neither, a note below the figure names it.

const noValue = "no value"

// gapKeys returns the key of the cross, if the chart has one.
func (p *chart) gapKeys() (keys []legendEntry) {
	p.forEachSeries(func(s *figure.Series) {
		if slices.ContainsFunc(s.Points, func(x figure.Point) bool { return x.Empty }) {
			keys = []legendEntry{markKey(noValue, 6, cross{color: darkGrey}.draw)}
		}
	})
	return keys
}

// lacks records a cell for which a mark with its own data file has nothing to draw.
func (b *builder) lacks(of figure.Placed, measure string) {
	if b.source.NeverRanLive(of.Cell.System, of.Cell.Mode) {
		return
	}
	parts := []string{of.Title, measure}
	if slices.ContainsFunc(b.cells, func(o figure.Placed) bool { return o.Cell.Mode != of.Cell.Mode }) {
		parts = append(parts, b.source.LabelOf(b.f, "mode", of.Cell.Mode))
	}
	b.chart.unmarked = append(b.chart.unmarked, strings.Join(distinct(parts), ", "))
}

// gapNotes returns the lines that say what the image lacks.
func (p *chart) gapNotes() []string {
	const most = 6
	names := distinct(p.unmarked)
	if names == nil {
		return distinct(p.notes)
	}
	if len(names) > most {
		names = append(names[:most-1], fmt.Sprintf("%d more", len(names)-most+1))
	}
	return append(distinct(p.notes), noValue+": "+strings.Join(names, "; "))
}
