package scenario

import (
	"slices"
	"strings"

	"raftzab/bench/fault"
	"raftzab/bench/run"
)

// checkRecovery checks that a cell can measure the recovery columns that it requests. These columns need a
// fault that ends, and some also need probes.
func (v *validator) checkRecovery() {
	s := v.s
	requested := func(prefixes ...string) string {
		i := slices.IndexFunc(s.Columns, func(name string) bool {
			return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
		})
		if i < 0 {
			return ""
		}
		return s.Columns[i]
	}
	if name := requested("follow_", "recover_ms"); name != "" && v.d.isValid("fault") && !slices.ContainsFunc(s.Faults, repairsOrEnds) {
		v.fail("columns", "%s needs a fault that repairs another one; add \"for\" to a fault, or remove the column", name)
	}
	if s.Probe.Timeline > 0 && s.Probe.Interval == 0 && v.d.isValid("probe") {
		v.fail("probe.timeline", "needs probing clients; write interval = \"20ms\" in the same section, or remove it")
	}
	name := requested("minority_", "majority_write_ms", "level_ms")
	if name == "" {
		return
	}
	if v.d.isValid("fault") && !slices.ContainsFunc(s.Faults, isTemporaryPartition) {
		v.fail("columns", "%s needs a leader that is isolated for some time; add a fault of kind partition or isolate with \"for\", or remove the column", name)
	}
	if v.d.isValid("probe") && s.Probe.Interval == 0 {
		v.fail("columns", "%s needs probing clients; write interval = \"20ms\" in [probe], or remove the column", name)
	}
	if s.Workload.Clients > 0 || s.Observe > 0 || s.Staged() {
		v.fail("columns", "%s cannot be combined with [workload], observe, cluster.behind or phase in a fault; remove one of them", name)
	}
}

// repairsOrEnds reports whether a fault repairs another fault or ends by itself.
func repairsOrEnds(p run.FaultSpec) bool {
	return slices.Contains([]fault.Kind{fault.Heal, fault.Restart, fault.Resume, fault.Start}, p.Kind) || p.For > 0
}

// isTemporaryPartition reports whether a fault disconnects servers for a limited time.
func isTemporaryPartition(p run.FaultSpec) bool {
	return (p.Kind == fault.Partition || p.Kind == fault.Isolate) && p.For > 0
}
