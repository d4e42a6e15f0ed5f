//go:build !js

package run

import (
	"cmp"
	"math"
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
	if cells[0].options.Budget > 0 {
		return planForBudget(cells)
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

// maxLead is the most trials that a cell gets within a budget for each trial of the smallest cell.
const maxLead = 10

// planForBudget returns shifts in an order that treats the cells alike, wherever the run stops. Each cell first gets one trial.
// The cells then advance in proportion to their numbers of trials, in rounds that grow longer.
func planForBudget(cells []*pooledCell) (shifts []*shift) {
	fewest := math.MaxInt
	for _, c := range cells {
		fewest = min(fewest, c.cell.Trials)
		for _, turns := range c.growingBoots() {
			shifts = append(shifts, newShift(turns...))
		}
	}
	advance := func(s *shift) float64 {
		t := s.turns[0]
		return float64(t.index) / min(maxLead, float64(t.cell.Trials)/float64(fewest))
	}
	round := func(s *shift) int {
		if s.turns[0].isFirst() {
			return 0
		}
		return max(1, int(math.Sqrt(2*advance(s))))
	}
	slices.SortStableFunc(shifts, func(a, b *shift) int {
		return cmp.Or(cmp.Compare(round(a), round(b)), cmp.Compare(a.company, b.company), cmp.Compare(advance(a), advance(b)))
	})
	return shifts
}

// growingBoots is like turnsByBoot, but a boot has at most one trial more than all earlier boots together. So no boot uses up the
// budget of the other cells.
func (c *pooledCell) growingBoots() (boots [][]turn) {
	most := (c.cell.Trials + c.cell.bootCount() - 1) / c.cell.bootCount()
	leastBoots, room := len(c.turnsByBoot()), 0
	for n, i := range c.todo {
		if room == 0 {
			boots = append(boots, nil)
			forLaterBoots := leastBoots - len(boots)
			room = min(most, i+1, len(c.todo)-n-forLaterBoots)
		}
		boots[len(boots)-1] = append(boots[len(boots)-1], turn{c, i})
		room--
	}
	return boots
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
