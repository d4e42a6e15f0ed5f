package scenario

import (
	"slices"
	"strings"

	"raftzab/bench/fault"
	"raftzab/bench/run"
)

// together checks that what is measured of a cluster that comes together again has
// something to begin with.
func (v *validation) together() {
	s := v.s
	asks := func(prefixes ...string) string {
		i := slices.IndexFunc(s.Columns, func(name string) bool {
			return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
		})
		if i < 0 {
			return ""
		}
		return s.Columns[i]
	}
	if name := asks("follow_", "recover_ms"); name != "" && v.d.good("fault") && !slices.ContainsFunc(s.Faults, mends) {
		v.fail("columns", "%s needs a fault that repairs another one; add \"for\" to a fault, or remove the column", name)
	}
	if s.Probe.Timeline > 0 && s.Probe.Interval == 0 && v.d.good("probe") {
		v.fail("probe.timeline", "needs probing clients; write interval = \"20ms\" in the same section, or remove it")
	}
	name := asks("minority_", "majority_write_ms", "level_ms")
	if name == "" {
		return
	}
	if v.d.good("fault") && !slices.ContainsFunc(s.Faults, splits) {
		v.fail("columns", "%s needs a leader that is isolated for some time; add a fault of kind partition or isolate with \"for\", or remove the column", name)
	}
	if v.d.good("probe") && s.Probe.Interval == 0 {
		v.fail("columns", "%s needs probing clients; write interval = \"20ms\" in [probe], or remove the column", name)
	}
	if s.Workload.Clients > 0 || s.Observe > 0 || s.Staged() {
		v.fail("columns", "%s cannot be combined with [workload], observe, cluster.behind or phase in a fault; remove one of them", name)
	}
}

// mends reports whether a fault undoes another, or is undone.
func mends(p run.FaultSpec) bool {
	return slices.Contains([]fault.Kind{fault.Heal, fault.Restart, fault.Resume, fault.Start}, p.Kind) || p.For > 0
}

// splits reports whether a fault cuts off servers and lets them come back.
func splits(p run.FaultSpec) bool {
	return (p.Kind == fault.Partition || p.Kind == fault.Isolate) && p.For > 0
}
