package scenario

import (
	"raftzab/bench/run"
	"raftzab/results"
)

// Tiers say how much of each scenario runs: all of it, or what somebody waits for.
const (
	Full  = "full"
	Quick = "quick"
)

// trials is how many trials a cell has, 0 where its tier leaves it out. A flag has the
// last word of how many, but not of whether.
func (x *expansion) trials(e *entry, cell *run.Cell) int {
	n := e.Trials
	if x.o.Tier == Quick {
		if e.Quick != nil {
			n = *e.Quick
		}
		kase := []results.Setting{{Key: "cases", Value: cell.Case}}
		if !x.quick.keeps(kase) || !x.quick.keeps(cell.Swept) || !e.quickSweep.keeps(cell.Swept) {
			n = 0
		}
	}
	if n > 0 && x.o.Trials > 0 && cell.Mode != run.Conversation {
		n = x.o.Trials
	}
	return n
}

// boots is how often the servers of a live cell start for so many trials: as often as an
// interval needs, if there can be one.
func (e *entry) boots(trials int) int {
	switch {
	case e.Boots != nil:
		return min(*e.Boots, trials)
	case trials < results.LeastForInterval:
		return 1
	}
	return results.LeastForInterval
}
