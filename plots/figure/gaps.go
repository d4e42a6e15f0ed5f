package figure

import (
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// Gaps says what a figure lacks, because its run did not have all trials of the scenario.
type Gaps struct {
	WithoutLive []string // titles of the systems whose real servers belong into the figure, but have no trial or were partly skipped
	FewTrials   bool     // a cell has too few trials for an interval
}

// GapsOf returns the gaps of a figure.
func (s *Source) GapsOf(f *Figure) (g Gaps) {
	m := &s.Data.Manifest
	// In a complete run, the scenario's author has chosen the number of trials, and the caption only states it.
	isPartial := analysis.IsPartial(s.Data)
	shows := s.selection(f)
	var wanted, measured, skipped []string // live systems
	for i := range s.scope.Cells {
		c := &s.scope.Cells[i]
		if !shows(c) {
			continue
		}
		rows := s.trials[c].Rows.Len()
		isSampled := c.Mode != "conversation" && rows > 0
		g.FewTrials = g.FewTrials || isPartial && isSampled && rows < results.LeastForInterval
		if c.Mode == "live" {
			wanted = lists.AppendNew(wanted, c.System)
		}
		if c.Mode == "live" && rows > 0 {
			measured = lists.AppendNew(measured, c.System)
		}
		isOfCell := func(l results.LeftOut) bool { return l.Mode == c.Mode && l.System == c.System }
		if rows == 0 && slices.ContainsFunc(s.Data.Run.LeftOut, isOfCell) {
			skipped = lists.AppendNew(skipped, c.System)
		}
	}
	for _, c := range s.Data.Run.Omitted {
		if shows(&verdict.Cell{Mode: "live", Case: c.Case, System: c.System, Swept: c.Swept}) {
			wanted = lists.AppendNew(wanted, c.System)
		}
	}
	slices.SortStableFunc(wanted, catalog.Compare)
	for _, system := range wanted {
		switch title := (&results.Cell{Mode: "live", System: system, Own: m.Own(system)}).Title(); {
		case !slices.Contains(measured, system):
			g.WithoutLive = append(g.WithoutLive, title)
		case slices.Contains(skipped, system):
			g.WithoutLive = append(g.WithoutLive, title+" (some settings)")
		}
	}
	return g
}

// selection returns a function that reports whether a cell belongs into a figure. The cell need not be in the results.
func (s *Source) selection(f *Figure) func(*verdict.Cell) bool {
	var layouts []layout
	for _, group := range f.groups() {
		if l, err := s.layoutOf(f, group); err == nil { // Placed reports the error.
			layouts = append(layouts, l)
		}
	}
	return func(c *verdict.Cell) bool {
		return slices.ContainsFunc(layouts, func(l layout) bool { return l.where(c) && l.comparison.shows(c) })
	}
}
