package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/results"
)

// lookupSystem returns the system of a name; nil if there is none.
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

// systemsAndModes lists the systems with their modes, for the reference.
func systemsAndModes() string {
	var all []string
	for _, s := range run.Systems {
		all = append(all, s.Name+" ("+strings.ReplaceAll(strings.Trim(fmt.Sprint(s.Modes), "[]"), " ", ", ")+")")
	}
	return strings.Join(all, ", ")
}

// productSections returns the sections that override [raft] or [zab] for one system.
func productSections() (all []field) {
	types := map[string]reflect.Type{"raft": reflect.TypeFor[run.Raft](), "zab": reflect.TypeFor[run.Zab]()}
	for _, s := range catalog.All() {
		if s.Product != nil {
			all = append(all, field{name: s.Name, typ: types[s.Protocol], doc: fmt.Sprintf("keys of [%s], for %s only", s.Protocol, s.Name)})
		}
	}
	return all
}

// simulated are keys of [network] that say nothing about a real one.
var simulated = []string{"network.channel", "network.rto_min", "network.rto_max"}

// governs reports whether a key says anything about a system where it runs. The
// sections of a protocol and of a product do for their own; the network does not
// on the loopback interface, nor do the simulated disk and processor in life.
func governs(path string, s *run.System, e *entry) bool {
	section, _, _ := strings.Cut(path, ".")
	section, _, _ = strings.Cut(section, "[")
	if run.Mode(e.Mode) == run.Conversation {
		return false // it says itself what happens
	}
	if catalog.Of(section).Product != nil {
		return s.Name == section
	}
	live := run.Mode(e.Mode) == run.Live
	switch section {
	case "raft":
		return s.Protocol == section && (path != "raft.commit_notice" || s.Product == "")
	case "zab":
		return s.Protocol == section
	case "network", "link", "clients":
		return !(live && (e.Loopback || slices.Contains(simulated, path)))
	case "writers", "readers":
		return !(live && e.Loopback) || strings.HasSuffix(path, ".attach")
	case "disk":
		return !live
	case "cpu":
		return live == (path == "cpu.quota")
	case "workload":
		return live || path != "workload.warmup"
	}
	return true
}

// ignored notes the keys of the protocol's section that have no effect on a system. They
// are errors if they are for this system alone, or if it would run once for each of their
// values, but not in results of earlier versions, which must stay readable.
func (v *validation) ignored(s *run.System, swept []results.Setting, kept bool) (lost []run.Unsupported) {
	n := v.tree.value.(*table).get(s.Protocol)
	if n == nil {
		return nil
	}
	section, ok := n.value.(*table)
	if !ok {
		return nil
	}
	for _, name := range section.names {
		key, n := join(s.Protocol, name), section.of[name]
		why := s.Ignores(key)
		varies := slices.ContainsFunc(swept, func(w results.Setting) bool { return w.Key == key && w.Value != "" && n.at.file != "--set" })
		switch {
		case why == "":
		case (n.product || varies) && !kept:
			lost = append(lost, run.Unsupported{Key: key, Reason: why + "; remove it, or remove " + s.Name + " from systems"})
		default:
			v.note(key, "has no effect on "+s.Name+": "+why)
		}
	}
	return lost
}

// unforwarded notes writers that cannot be where the scenario wants them.
func (v *validation) unforwarded(system string) {
	if place := v.s.Writers.Attach; place != "" && place != "leader" && !catalog.Of(system).Forwards {
		v.note("writers.attach", "has no effect on "+system+": it does not forward writes, so its writers connect to the leader")
	}
}

// note warns that a key has no effect on the cell.
func (v *validation) note(key, why string) {
	v.notes = append(v.notes, key+" "+why)
	v.r.warn(v.at(key), why)
}

// written are all settings of the file and the flags, also those of cases and sweeps.
func (x *expansion) written() []assignment {
	all := slices.Concat(flatten(x.base.value.(*table), ""), x.sets)
	for _, c := range x.cases {
		all = append(all, c.sets...)
	}
	for _, e := range x.doc.Runs {
		all = append(all, e.sets...)
	}
	for _, w := range x.sweep {
		all = append(all, assignment{w.path, w.values[0]})
	}
	return all
}

// uses notes which settings a system uses.
func (x *expansion) uses(s *run.System, e *entry, cases []oneCase) {
	for _, a := range x.written() {
		for _, c := range cases {
			x.used[a.path] = x.used[a.path] || x.governs(a.path, c, s, e)
		}
	}
}

// unused warns of settings and cases that no system uses.
func (x *expansion) unused() {
	for _, a := range x.written() {
		if !x.used[a.path] {
			x.f.r.warn(a.value.at, fmt.Sprintf("has no effect: no system uses %s in the modes of %s", a.path, x.f.name))
		}
	}
	for _, c := range x.cases {
		if c.name != "" && !x.used[c.at.key] {
			x.f.r.warn(c.at, fmt.Sprintf("%q does not run: no system uses its keys in the modes of this file", c.name))
		}
	}
}
