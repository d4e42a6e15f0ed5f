package analysis

import (
	"raftzab/internal/column/states"
	"raftzab/internal/results"
)

// LeftOut counts the trials that no statistic includes, by their reason.
func (c *Cell) LeftOut() (noLeader, noFault int) {
	noFault = c.Rows.InGroups(func(t *results.Trial) bool { return t.LeftOut() == states.NoFault }).Len()
	return c.Trials() - c.Counted() - noFault, noFault
}

// Counted returns the number of trials that have neither failed nor been left out.
func (c *Cell) Counted() int { return c.Begun().Len() }

// IsLeftOut reports whether trials ran, and all of them are left out.
func (c *Cell) IsLeftOut() bool { return c.Trials() > 0 && c.Counted() == 0 }

// LeftOutOf returns the number of trials that a summary leaves out. An outdated summary has none.
func LeftOutOf(s *results.Summary) int {
	if s.LeftOut > 0 {
		return int(s.LeftOut)
	}
	return 0
}
