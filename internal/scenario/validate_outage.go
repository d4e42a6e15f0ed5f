package scenario

import (
	"fmt"
	"slices"

	"raftzab/bench/fault"
	"raftzab/bench/run"
)

// checkPlannedOutage warns if outage_ms can miss the pause that a planned fault causes.
func (v *validator) checkPlannedOutage() {
	i := slices.IndexFunc(v.s.Faults, func(f run.FaultSpec) bool { return f.Kind == fault.Remove || f.Kind == fault.Stop })
	if i >= 0 && v.s.Probe.Interval > 0 && v.s.Observe == 0 {
		v.r.addOnce(&v.r.warnings, v.originOf(fmt.Sprintf("fault[%d]", i)),
			"a leaving leader can still acknowledge a write, so outage_ms can miss the pause that follows; add observe, and read down_ms")
	}
}
