package scenario

import (
	"slices"
	"strings"

	"raftzab/internal/catalog"
)

// checkTraffic checks that the cell can measure the columns on packets, and on the bytes and types of messages.
func (v *validator) checkTraffic() {
	s := v.s
	for _, name := range s.Columns {
		isOfWire := slices.Contains(catalog.WireColumns, name)
		isOfWrites := name == "write_bytes" || strings.HasPrefix(name, "write_") && (isOfWire || strings.HasSuffix(name, "_by_type"))
		switch {
		case isOfWire && v.world.Loopback:
			v.r.warn(v.originOf("columns"), name+" stays empty without the switch; remove loopback = true, or remove the column")
		case !isOfWrites || !v.d.isValid("workload"):
		case s.Workload.Clients == 0 || s.Workload.Reads == 1:
			v.r.warn(v.originOf("columns"), name+" stays empty without writes; add a [workload] that writes, or remove the column")
		}
	}
}
