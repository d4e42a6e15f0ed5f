package scenario

import (
	"cmp"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A tier selects how much of a scenario runs. Full runs everything. Quick runs the short subset that the
// scenario defines.
const (
	Full  = "full"
	Quick = "quick"
)

// isInTier reports whether the tier has a cell. The flag --trials cannot bring back an excluded cell.
func (x *expansion) isInTier(e *runSpec, cell *run.Cell) bool {
	if x.o.Tier != Quick {
		return true
	}
	names := []results.Setting{{Key: "cases", Value: cell.Case}}
	if slices.Contains(e.Systems, cell.System) { // otherwise --systems has added it
		names = append(names, results.Setting{Key: "systems", Value: cell.System})
	}
	return (e.Quick == nil || *e.Quick > 0) && x.quick.containsCell(names) && x.quick.containsCell(cell.Swept) && e.quickSweep.containsCell(cell.Swept)
}

// trialCount returns the number of trials in a cell that has its settings.
func (x *expansion) trialCount(e *runSpec, p *part, cell *run.Cell) int {
	full := cmp.Or(e.Trials, p.trials, defaultTrials(cell))
	switch {
	case x.o.isPilot:
		return cmp.Or(p.trials, defaultTrials(cell))
	case x.o.Trials > 0 && cell.Mode != run.Conversation:
		return x.o.Trials
	case x.o.Tier == Quick && e.Quick != nil:
		return min(*e.Quick, full)
	}
	return full
}

// HasMode reports whether a scenario has a cell of a mode.
func HasMode(s *Scenario, mode run.Mode) bool {
	return slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Mode == mode })
}

// IsLiveOnlyInFullTier reports whether the tier has omitted all live cells of a scenario.
func IsLiveOnlyInFullTier(s *Scenario) bool { return s.omitsLive && !HasMode(s, run.Live) }

// OmittedLive returns the live cells that the tier or --mode has excluded, so that a figure can say what it lacks. A user who
// names systems or cases does not miss the others.
func OmittedLive(s *Scenario) []results.OmittedCell { return s.omitted }

// noteOmitted records an excluded cell for OmittedLive.
func (x *expansion) noteOmitted(mode run.Mode, caseName, system string, swept []results.Setting) {
	inAnyMode := x.o
	inAnyMode.Mode = ""
	if mode == run.Live && inAnyMode.selects(mode, caseName, system) {
		x.f.scenario.omitted = append(x.f.scenario.omitted, results.OmittedCell{Case: caseName, System: system, Swept: swept})
	}
}

// trialsPerBoot is the default for servers whose start is expensive.
const trialsPerBoot = 10

// bootCount returns how many times the servers of a live cell start. By default, each trial has new servers if these start quickly
// and need no warm-up. Otherwise there are enough starts for a confidence interval, or one if there are too few trials for that.
func (e *runSpec) bootCount(cell *run.Cell) int {
	live, w := catalog.Of(cell.System).Live, &cell.Settings.Workload
	startsQuickly := live != nil && live.Runtime == catalog.OwnProgram && cell.Settings.Declared == nil
	measuresThroughput := settings.HasClosedLoop(&cell.Settings)
	switch {
	case e.Boots != nil:
		return min(*e.Boots, cell.Trials)
	case startsQuickly && !e.Turns && !measuresThroughput && w.Warmup == 0:
		return cell.Trials
	case cell.Trials < results.LeastForInterval:
		return 1
	case e.Turns || measuresThroughput:
		return results.LeastForInterval
	}
	return max(results.LeastForInterval, cell.Trials/trialsPerBoot)
}
