//go:build !js

package run

import (
	"cmp"
	"slices"

	"raftzab/results"
)

// shiftsPerRound is the least number of shifts that run side by side between two shifts of another company. At the end of such
// a round, the last clusters leave the machine idle.
const shiftsPerRound = 24

func newShift(turns ...turn) *shift {
	c := turns[0].cell
	return &shift{turns: turns, company: c.company(), demand: c.demand()}
}

// planShifts divides the trials of all cells into shifts, in the order in which they start.
func planShifts(cells []*pooledCell) []*shift {
	if cells[0].cell.Turns {
		return planRounds(cells)
	}
	var shifts []*shift
	count := map[company]int{}
	for _, c := range cells {
		for _, turns := range c.turnsByBoot() {
			shifts = append(shifts, newShift(turns...))
			count[c.cell.company()]++
		}
	}
	// The companies alternate, so that a change of the machine's speed affects all cells.
	round := func(s *shift) float64 {
		rounds := results.LeastForInterval
		if s.company != noCompany {
			rounds = min(rounds, max(1, count[s.company]/shiftsPerRound))
		}
		return (float64(int(s.progress()*float64(rounds))) + 0.5) / float64(rounds)
	}
	slices.SortStableFunc(shifts, func(a, b *shift) int {
		return cmp.Or(cmp.Compare(round(a), round(b)), cmp.Compare(a.company, b.company), cmp.Compare(a.progress(), b.progress()))
	})
	return shifts
}

// progress returns the share of its cell's boots that come before a shift.
func (s *shift) progress() float64 {
	t := s.turns[0]
	return float64(t.cell.bootIndex(t.trial())) / float64(t.cell.bootCount())
}

// planRounds returns one shift for each boot of cells that take turns after each trial.
func planRounds(cells []*pooledCell) (shifts []*shift) {
	type entry struct {
		turn
		boot, position int
	}
	var all []entry
	for _, c := range cells {
		for _, turns := range c.turnsByBoot() {
			for position, t := range turns {
				all = append(all, entry{t, c.cell.bootIndex(t.trial()), position})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b entry) int { return cmp.Or(cmp.Compare(a.boot, b.boot), cmp.Compare(a.position, b.position)) })
	for i, e := range all {
		if i == 0 || e.boot != all[i-1].boot {
			shifts = append(shifts, newShift(e.turn))
		} else {
			last := shifts[len(shifts)-1]
			last.turns = append(last.turns, e.turn)
		}
	}
	return shifts
}

// turnsByBoot returns the cell's trials that have yet to run, with one list for each boot.
func (c *pooledCell) turnsByBoot() (boots [][]turn) {
	previous := -1
	for _, i := range c.todo {
		t := turn{pooledCell: c, index: i}
		if boot := c.cell.bootIndex(t.trial()); boot != previous {
			boots, previous = append(boots, nil), boot
		}
		boots[len(boots)-1] = append(boots[len(boots)-1], t)
	}
	return boots
}
