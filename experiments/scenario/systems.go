package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/tomltree"
)

// lookupSystem returns the system with the given name, or nil.
func lookupSystem(name string) *run.System {
	for _, s := range run.Systems {
		if s.Name == name {
			return s
		}
	}
	return nil
}

func systemNames() (names []string) {
	for _, s := range run.Systems {
		names = append(names, s.Name)
	}
	return names
}

// productSections returns the sections that belong to one system. Those of products override [raft] or [zab].
func productSections() (all []field) {
	types := map[string]reflect.Type{"raft": reflect.TypeFor[settings.Raft](), "zab": reflect.TypeFor[settings.Zab]()}
	for _, s := range catalog.All() {
		if s.Product != nil {
			all = append(all, field{name: s.Name, typ: types[s.Protocol], doc: fmt.Sprintf("keys of [%s], for %s only", s.Protocol, s.Name)})
		}
	}
	return append(all, parameterSections()...)
}

// simOnlyKeys lists the keys of [network] that do not apply to a real network.
var simOnlyKeys = []string{"network.channel", "network.rto_min"}

// affects reports whether a key affects a system in a [[run]]. The section of a protocol or product affects
// only that protocol or product. Network settings have no effect on the loopback interface. The simulated
// disk and CPU have no effect on live runs.
func affects(path string, s *run.System, e *runSpec) bool {
	section, _, _ := strings.Cut(path, ".")
	section, _, _ = strings.Cut(section, "[")
	if run.Mode(e.Mode) == run.Conversation {
		return false // a conversation defines all its events itself
	}
	if run.Mode(e.Mode) == run.Live && (path == "zookeeper.shared_cores" || path == "zab.shared_cores") {
		return false // live servers always share this machine
	}
	if catalog.Of(section).Product != nil || registry.Lookup(section) != nil {
		return s.Name == section
	}
	live := run.Mode(e.Mode) == run.Live
	switch section {
	case "raft":
		if path == "raft.commit_timeout" || path == "raft.leader_lease_timeout" {
			return s.Name == "hashicorp"
		}
		return s.Protocol == section && (path != "raft.commit_notice" || s.Product == "")
	case "zab":
		return s.Protocol == section
	case "network", "link", "clients":
		return isLibraryKey(path) || !(live && (e.Loopback || slices.Contains(simOnlyKeys, path)))
	case "writers", "readers":
		return !(live && e.Loopback) || strings.HasSuffix(path, ".attach")
	case "disk":
		return !live
	case "cpu":
		return !live || path == "cpu.quota"
	case "workload":
		return live || path != "workload.warmup"
	}
	return true
}

// runsRaft reports whether any [[run]] of the file names a Raft system.
func (x *expansion) runsRaft() bool {
	return slices.ContainsFunc(x.selectableValues("systems"), func(name string) bool {
		s := lookupSystem(name)
		return s != nil && s.Protocol == "raft"
	})
}

// withoutRaftTimeouts returns the [[node]] sections for a Zab system that stands beside a Raft. Like the keys of [raft],
// their timeouts are then meant for the other system.
func withoutRaftTimeouts(nodes []settings.Node) (rest []settings.Node) {
	for _, n := range nodes {
		n.Timeout = settings.Range{}
		n.Disconnect = settings.Range{}
		if !isEmptyNode(n) {
			rest = append(rest, n)
		}
	}
	return rest
}

func isEmptyNode(n settings.Node) bool { return reflect.DeepEqual(n, settings.Node{ID: n.ID}) }

// checkIgnoredKeys warns about keys in the protocol's section that have no effect on a system. If an ignored
// key is swept, or is set for this system alone, the function returns the key as unsupported instead.
func (v *validator) checkIgnoredKeys(s *run.System, swept []results.Setting) (unsupported []run.Unsupported) {
	n := v.tree.Value.(*table).Get(s.Protocol)
	if n == nil {
		return nil
	}
	section, ok := n.Value.(*table)
	if !ok {
		return nil
	}
	for _, name := range section.Names {
		key, n := join(s.Protocol, name), section.Nodes[name]
		why := s.Ignores(key)
		varies := slices.ContainsFunc(swept,
			func(w results.Setting) bool { return w.Key == key && w.Value != "" && n.At.File != "--set" })
		switch {
		case why == "":
		case n.Product || varies:
			unsupported = append(unsupported, run.Unsupported{Key: key, Reason: why + "; remove it, or remove " + s.Name + " from systems"})
		case v.s.Declared != nil && !varies && slices.Contains([]string{"raft.election_timeout", "zab.tick", "zab.sync_limit"}, key):
			// These keys tell the harness how long to wait for a program with fixed timeouts.
		default:
			v.warnIgnored(key, "has no effect on "+s.Name+": "+why)
		}
	}
	return unsupported
}

// warnIgnored warns that a key has no effect on the cell.
func (v *validator) warnIgnored(key, why string) {
	v.ignoredKeys = append(v.ignoredKeys, key+" "+why)
	v.r.warn(v.originOf(key), why)
}

// allAssignments returns all settings from the file and the flags, including those of cases, runs and sweeps.
func (x *expansion) allAssignments() []assignment {
	all := slices.Concat(tomltree.Flatten(x.base.Value.(*table), ""), x.flagSets)
	for _, c := range x.cases {
		all = append(all, c.sets...)
	}
	for _, e := range x.doc.Runs {
		all = append(all, e.sets...)
	}
	for _, w := range x.sweep {
		all = append(all, assignment{Path: w.path, Value: w.values[0]})
	}
	return all
}

// markUsed records which settings a system uses.
func (x *expansion) markUsed(s *run.System, e *runSpec, cases []caseSpec) {
	for _, a := range x.allAssignments() {
		for _, c := range cases {
			x.used[a.Path] = x.used[a.Path] || x.affects(a.Path, c, s, e)
		}
	}
}

// warnUnused warns about settings and cases that no system uses.
func (x *expansion) warnUnused() {
	for _, a := range x.allAssignments() {
		if !x.used[a.Path] {
			x.f.r.warn(a.Value.At, fmt.Sprintf("has no effect: no system uses %s in any mode that %s runs", a.Path, x.f.name))
		}
	}
	for _, c := range x.cases {
		if c.name != "" && !x.used[c.at.Key] {
			x.f.r.warn(c.at, fmt.Sprintf("%q does not run: no system uses its keys in any mode that this scenario runs", c.name))
		}
	}
}

// systemsIn returns the names of the systems that run in a mode.
func systemsIn(mode run.Mode) []string {
	return slices.DeleteFunc(systemNames(), func(name string) bool { return !slices.Contains(lookupSystem(name).Modes, mode) })
}
