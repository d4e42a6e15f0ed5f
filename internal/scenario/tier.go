package scenario

import (
	"raftzab/bench/run"
	"raftzab/results"
)

// A tier selects how much of a scenario runs. Full runs everything. Quick runs the short subset that the
// scenario defines.
const (
	Full  = "full"
	Quick = "quick"
)

// trialCount returns the number of trials in a cell, or 0 if the tier excludes the cell. The flag --trials
// overrides the number, but cannot bring back an excluded cell.
func (x *expansion) trialCount(e *runSpec, cell *run.Cell) int {
	n := e.Trials
	if x.o.Tier == Quick {
		if e.Quick != nil {
			n = *e.Quick
		}
		kase := []results.Setting{{Key: "cases", Value: cell.Case}}
		if !x.quick.containsCell(kase) || !x.quick.containsCell(cell.Swept) || !e.quickSweep.containsCell(cell.Swept) {
			n = 0
		}
	}
	if n > 0 && x.o.Trials > 0 && cell.Mode != run.Conversation {
		n = x.o.Trials
	}
	return n
}

// bootCount returns how many times the servers of a live cell start. The default is the smallest number of
// starts that gives a confidence interval. If the cell has too few trials for an interval, the default is 1.
func (e *runSpec) bootCount(trials int) int {
	switch {
	case e.Boots != nil:
		return min(*e.Boots, trials)
	case trials < results.LeastForInterval:
		return 1
	}
	return results.LeastForInterval
}
