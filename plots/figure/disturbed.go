package figure

import (
	"fmt"
	"slices"

	"raftzab/bench/verdict"
	"raftzab/results"
)

// disturbedIn returns the number of trials of a cell that other work on the machine disturbed in every attempt.
func (s *Source) disturbedIn(c *verdict.Cell) int {
	i := slices.IndexFunc(s.Data.Run.Cells, func(r results.CellRun) bool {
		return r.Live != nil && r.Mode == c.Mode && r.System == c.System && r.Case == c.Case && slices.Equal(r.Swept, c.Swept)
	})
	if i < 0 {
		return 0
	}
	return s.Data.Run.Cells[i].Live.Kept
}

// DisturbedNote returns the caption note about disturbed trials. It returns "" if there are none.
func DisturbedNote(cells []Placed) string {
	var titles []string
	counted, n := map[*results.Cell]bool{}, 0
	for _, p := range cells {
		if p.Series.Disturbed == 0 || counted[p.Cell] {
			continue
		}
		counted[p.Cell], n = true, n+p.Series.Disturbed
		if !slices.Contains(titles, p.Cell.Title()) {
			titles = append(titles, p.Cell.Title())
		}
	}
	trials := fmt.Sprintf("%d trials", n)
	switch n {
	case 0:
		return ""
	case 1:
		trials = "1 trial"
	}
	return fmt.Sprintf("Other work on the machine disturbed %s of %s (!), so times can be too long", trials, joinNames(titles))
}
