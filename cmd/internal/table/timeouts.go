package table

import (
	"raftzab/internal/catalog/declared"
	"raftzab/internal/settings"
	"raftzab/plots/describe"
)

// No timeout is neutral, so compared systems whose timeouts differ show them beside their results.

const howToMatch = `to make the timeouts equal, set raft.election_timeout = "1s-2s" and no other timeout key`

// addTimeouts adds the timeouts as the last quantity, if two compared systems differ in them.
func (s *summary) addTimeouts() {
	if !s.timeoutsDiffer() || s.quantities == nil {
		return
	}
	q := &quantity{measure: measure{expression: "timeout", heading: "timeout"}, readings: make([]reading, len(s.Cells))}
	for i, c := range s.Cells {
		if x := &c.Spec.Settings; s.meanTimeout(i) > 0 {
			q.readings[i].words = describe.Timeout(x, c.System, declared.FactsOf(c.System, x.Declared).Protocol)
		}
	}
	s.quantities = append(s.quantities, q)
}

// timeoutsDiffer compares the means, and allows for products that round them.
func (s *summary) timeoutsDiffer() bool {
	const rounding = 1.05
	for _, g := range s.grids {
		for cell, base := range g.comparisons() {
			a, b := s.meanTimeout(cell), s.meanTimeout(base)
			if s.Cells[cell].System != s.Cells[base].System && min(a, b) > 0 && max(a, b) > rounding*min(a, b) {
				return true
			}
		}
	}
	return false
}

// meanTimeout is that of most servers of a cell. It is 0 for a script, and for a program that has its own.
func (s *summary) meanTimeout(cell int) float64 {
	x := &s.Cells[cell].Spec.Settings
	switch {
	case x.Declared != nil && x.Declared.HasOwnTimeouts():
		return 0
	case declared.FactsOf(s.Cells[cell].System, x.Declared).Protocol == "zab":
		return float64(settings.ZabTimeout(&x.Zab))
	}
	usual := settings.UsualTimeout(x)
	return float64(usual.Min+usual.Max) / 2
}
