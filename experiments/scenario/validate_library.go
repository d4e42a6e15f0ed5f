package scenario

import (
	"slices"

	"raftzab/internal/settings"
)

// libraryKeys are the keys of [clients] that only a product's library has, with the protocol of that product, or "" for both.
var libraryKeys = map[string]string{
	"clients.deadline": "", "clients.session_timeout": "zab", "clients.keepalive": "raft", "clients.keepalive_timeout": "raft",
}

// isLibraryKey reports whether a key of [clients] describes the clients' library, and not their links.
func isLibraryKey(path string) bool {
	_, ok := libraryKeys[path]
	return ok || path == "clients.library"
}

// usesStockClients reports whether any setting of the scenario chooses the products' libraries.
func (x *expansion) usesStockClients() bool {
	isStock := func(n *node) bool { return n.Value == "stock" }
	assigns := func(a assignment) bool { return a.Path == "clients.library" && isStock(a.Value) }
	sweeps := func(w sweepSpec) bool { return w.path == "clients.library" && slices.ContainsFunc(w.values, isStock) }
	return slices.ContainsFunc(x.allAssignments(), assigns) || slices.ContainsFunc(x.sweep, sweeps)
}

// checkLibrary refuses the settings that need control over a client's server, which a library does not give.
func (v *validator) checkLibrary() {
	s := v.s
	if !s.Clients.IsStock() {
		return
	}
	if s.Workload.Clients == 0 && s.Probe.Interval == 0 && v.d.isValid("workload") && v.d.isValid("probe") {
		v.fail("clients.library", "has no effect without clients; add a [workload] or a [probe]")
	}
	const conflict = `cannot be combined with clients.library = "stock", `
	w := &s.Workload
	refuseIf := func(isSet bool, key string) {
		if isSet {
			v.fail(key, conflict+"because the library chooses the servers; remove one of them")
		}
	}
	refuseIf(w.Attach != "" && w.Attach != "any", "workload.attach")
	refuseIf(w.Stay, "workload.stay")
	refuseIf(w.FindLeader != "", "workload.find_leader")
	refuseIf(w.Monotonic != nil, "workload.monotonic")
	refuseIf(s.Probe.Timeline > 0, "probe.timeline")
	refuseIf(s.Writers != settings.Side{}, "writers")
	refuseIf(s.Readers != settings.Side{}, "readers")
	refuseIf(slices.ContainsFunc(s.Columns, isOfSplitBrain), "columns")
	if w.Timeout > 0 {
		v.fail("workload.timeout", conflict+"whose requests have a deadline; use clients.deadline instead")
	}
}
