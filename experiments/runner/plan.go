package runner

import (
	"cmp"
	"slices"
	"sync"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/stamp"
)

// A cellPlan says what a run of its scenario does with a cell.
type cellPlan struct {
	action action
	reason string // why the cell needs such a run; "" if the stored results have all that it would write
}

type action int

const (
	runCell  action = iota
	keepCell        // take its trials from the stored results
	keepPart        // take the trials that the stored results have, and do not run the missing ones
	skipCell        // it cannot run on this machine
)

// planCell compares a cell with the stored results, which can be nil.
func (j *job) planCell(old *storedResults, s *scenario.Scenario, cell *run.Cell) (p cellPlan) {
	const missing = "trials are missing"
	if !canRun(cell) {
		p.action = skipCell
	}
	if old == nil || old.cellRuns[keyOf(cell)] == nil {
		isCell := func(l results.LeftOut) bool { return l.Mode == string(cell.Mode) && l.System == cell.System }
		if old == nil || p.action != skipCell || !slices.ContainsFunc(old.Run.LeftOut, isCell) {
			p.reason = missing
		}
		return p
	}
	ran := old.cellRuns[keyOf(cell)]
	if !isReproducible(cell) {
		// A run that includes an incomplete cell gets its trials from the journal instead, and can add the missing ones.
		if (p.action == skipCell || slices.Contains(j.added[s.Name], cell.String())) && j.mayKeepPart(old, s, cell) {
			return cellPlan{action: keepPart}
		}
		origin := old.OriginOf(ran)
		if j.Shard == "" && old.hasAllTrials(s, cell) && j.mayKeep(old, s, cell) {
			p.action = keepCell
		}
		if j.isReference() && p.action == runCell {
			p.reason = cmp.Or(old.repeatReason(s, cell), supersededReason(cell, origin), "trials are missing or changed")
		} else if !j.isReference() && cell.Mode == run.Live && canRun(cell) {
			p.reason = j.liveMismatch(old, cell)
		}
	}
	if isReproducible(cell) && j.isReference() {
		p.reason = old.correctionOf(cell)
	}
	if p.reason == "" && ran.Rows != j.trialsOf(cell) {
		p.reason = missing
	}
	return p
}

// mayKeepPart reports whether a budget or an interruption has left a live cell incomplete, and a run may take over its trials.
func (j *job) mayKeepPart(old *storedResults, s *scenario.Scenario, cell *run.Cell) bool {
	if j.isReference() || j.Shard != "" || !old.Manifest.Interrupted {
		return false
	}
	return cell.Mode == run.Live && old.hasTrials(s, cell) && !old.hasAllTrials(s, cell) && j.mayKeep(old, s, cell)
}

// mayKeep reports whether a run takes over the stored trials of a cell that is not reproducible.
func (j *job) mayKeep(old *storedResults, s *scenario.Scenario, cell *run.Cell) bool {
	switch origin := old.OriginOf(old.cellRuns[keyOf(cell)]); {
	case programChanged(cell, origin):
		return false
	case cell.Mode == run.Live && !canRun(cell):
		return true
	case cell.Mode == run.Live && j.KeepLive:
		return !codeChanged(cell.System, origin)
	case cell.Mode == run.Live && !j.isReference():
		isViolated := old.cellRuns[keyOf(cell)].Violations != nil && j.failsOn(old.Data)
		return !j.Force && !isViolated && j.liveMismatch(old, cell) == "" && !j.hasBegun(s, cell)
	}
	return j.isReference() && !j.Force && old.repeatReason(s, cell) == ""
}

// liveMismatch says why the stored trials of a live cell are outdated, or returns "". Another version of raftzab, Java or the
// product is no such reason, because the cell records its own.
func (j *job) liveMismatch(old *storedResults, cell *run.Cell) string {
	switch origin := old.OriginOf(old.cellRuns[keyOf(cell)]); {
	case programChanged(cell, origin):
		return "the program of " + cell.System + " or its files have changed"
	case j.KeepLive:
		return ""
	case isEdited(cell, origin):
		return "the source of " + cell.System + " may have changed"
	case origin.Machine != thisMachine():
		return "live trials made on another machine"
	case !origin.Hosts.Same(cell.Hosts()):
		return "live trials measured on other hosts"
	case origin.Network != cell.World().NetworkHere():
		return "live trials measured on another network"
	default:
		return cmp.Or(otherMethod(cell, origin), old.correctionOf(cell))
	}
}

// isEdited reports whether a cell measures one of our protocols, and the program has been rebuilt from uncommitted source.
// Whoever edits a protocol and runs it again wants to see the effect.
func isEdited(cell *run.Cell, origin results.Origin) bool {
	return catalog.Of(cell.System).Product == nil && cell.Settings.Declared == nil &&
		stamp.Source().Changed && origin.Program != stamp.Program()
}

var thisMachine = sync.OnceValue(func() results.Machine { return results.NewRun().Machine })

// programChanged reports whether a cell has a declared program that can run, and that differs from the program
// of stored trials.
func programChanged(cell *run.Cell, origin results.Origin) bool {
	p := cell.Settings.Declared
	return p != nil && p.Allowed() && supersededReason(cell, origin) != ""
}

// supersededReason returns why a new measurement of a cell would differ from a stored one, or "".
func supersededReason(cell *run.Cell, origin results.Origin) (why string) {
	return cmp.Or(otherMethod(cell, origin), otherVersion(cell, origin))
}

func otherMethod(cell *run.Cell, origin results.Origin) (why string) {
	if codeChanged(cell.System, origin) {
		return "another build of the program with " + cell.System
	}
	if origin.Revision != revisionOf(cell) {
		return "the measurement of " + cell.System + " was corrected"
	}
	return ""
}

// otherVersion compares the versions of the product, but not those of Java.
func otherVersion(cell *run.Cell, origin results.Origin) (why string) {
	for product, version := range installedVersions(cell) {
		if was := origin.Versions[product]; product != "java" && was != "" && was != version {
			if cell.Settings.Declared != nil {
				return "the program or its files have changed"
			}
			return "another version of " + product
		}
	}
	return ""
}
