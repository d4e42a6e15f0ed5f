package table

import (
	"time"

	"raftzab/internal/catalog/declared"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
)

// No timeout is neutral, so compared systems whose timeouts differ show them beside their results.

const howToMatch = `to make the timeouts equal, set raft.election_timeout = "1s-2s" and no other timeout key`

// addTimeouts adds the timeouts as the last quantity, if two compared systems differ in them.
func (s *summary) addTimeouts() {
	if !s.timeoutsDiffer() || s.quantities == nil {
		return
	}
	q := &quantity{measure: measure{expression: "timeout", heading: "timeout"}, readings: make([]reading, len(s.Cells))}
	for i := range s.Cells {
		if least, most := s.timeoutOf(i); most > 0 {
			q.readings[i].words = number.Span(number.Duration(least), number.Duration(most))
		}
	}
	s.quantities = append(s.quantities, q)
}

// timeoutsDiffer compares the means, and allows for products that round them.
func (s *summary) timeoutsDiffer() bool {
	const rounding = 1.05
	mean := func(cell int) float64 {
		least, most := s.timeoutOf(cell)
		return float64(least+most) / 2
	}
	for _, g := range s.grids {
		for cell, base := range g.comparisons() {
			a, b := mean(cell), mean(base)
			if s.Cells[cell].System != s.Cells[base].System && min(a, b) > 0 && max(a, b) > rounding*min(a, b) {
				return true
			}
		}
	}
	return false
}

// timeoutOf returns the timeout of most servers of a cell. It is 0 for a script, and for a program that has its own.
func (s *summary) timeoutOf(cell int) (least, most time.Duration) {
	x := &s.Cells[cell].Spec.Settings
	switch protocol := declared.FactsOf(s.Cells[cell].System, x.Declared).Protocol; {
	case x.Declared != nil && x.Declared.HasOwnTimeouts():
		return 0, 0
	case protocol == "zab":
		return settings.Timeout(x, protocol)
	}
	usual := settings.UsualTimeout(x)
	return time.Duration(usual.Min), time.Duration(usual.Max)
}
