package scenario

import (
	"cmp"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/settings"
)

// The files defaults*.go have one rule: a default is a constant, or follows from the values of its own cell. The constants are
// tags in package settings.
//
// A default leaves no trace in a cell on which it has no effect, so that stored live trials stay valid. Stored cells never pass
// through here; see stored.go.

// complete chooses the remaining defaults. Each step may use the results of the earlier ones.
func (dr *draft) complete(d *decoder) {
	dr.assumeWorkload()
	dr.assumeTimeouts()
	if len(d.invalid) == 0 && hasValidLinks(&dr.Settings) {
		dr.assumeCosts()
		dr.assumeProbes()
		dr.assumeClients()
		dr.assumeWarmup()
		dr.assumeFaultTimes()
		dr.assumeLength()
		dr.assumePlacement()
		dr.assumeInitLimit()
	} else { // validation continues, and must not blame what is merely missing
		dr.assumeFaultTimes()
		dr.assumeLimit()
		isWritten := func(key string) bool { return dr.requests(key) }
		d.invalid = append(d.invalid, slices.DeleteFunc([]string{"observe", "probe.interval"}, isWritten)...)
	}
	dr.Clients.Near, dr.CPU.Costs, dr.Raft.Heartbeats, dr.Zab.WarmJVM = false, "", 0, false // these only stand for other keys
	dr.Workload.ReadRate, dr.Workload.WriteRate = 0, 0
}

// completeRuns gives each [[run]] the keys from the top of the file, or else their defaults.
func (x *expansion) completeRuns() {
	if valueAt(x.f.root, "systems") == nil {
		x.doc.Systems = []string{"raft", "zab"}
	}
	for i := range x.doc.Runs {
		e, path := &x.doc.Runs[i], element("run", i)
		if valueAt(x.f.root, path+".mode") == nil {
			e.Mode = string(run.Sim)
		}
		if valueAt(x.f.root, path+".systems") == nil {
			e.Systems = slices.Clone(x.doc.Systems)
		}
		e.Trials = cmp.Or(e.Trials, x.doc.Trials)
	}
}

// votersIn returns the number of voters in a tree, or 0 if it is written as something other than a number.
func votersIn(tree *node) int64 {
	if written := valueAt(tree, "cluster.voters"); written != nil {
		voters, _ := written.(int64)
		return voters
	}
	observers, _ := valueAt(tree, "cluster.observers").(int64)
	spares, _ := valueAt(tree, "cluster.spare").(int64)
	if rest := int64(len(regionsOf(tree))) - observers - spares; rest > 0 {
		return min(rest, 31)
	}
	return 3
}

// defaultTrials keeps a simulated cell within seconds. The number never depends on results, because that would bias the intervals.
func defaultTrials(cell *run.Cell) int {
	switch s := &cell.Settings; {
	case cell.Mode == run.Conversation:
		return 1
	case cell.Mode == run.Live, settings.HasClosedLoop(s):
		return 10
	case s.Observe > 0 && (s.Probe.Interval > 0 || !settings.IsUndisturbed(s)):
		return 20
	case s.Probe.Interval > 0 && (s.Probe.From != settings.FromFault || hasStory(s)):
		return 100
	}
	return 500
}
