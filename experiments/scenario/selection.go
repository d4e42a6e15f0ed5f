package scenario

import (
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/text/spelling"
)

// A selection maps each swept key to its selected values, as text. If a key is not in the map, all values of
// that key are selected.
type selection map[string][]string

// containsCell reports whether the selection includes all swept values of a cell.
func (s selection) containsCell(swept []results.Setting) bool {
	return !slices.ContainsFunc(swept, func(w results.Setting) bool {
		values, ok := s[w.Key]
		return ok && w.Value != "" && w.Value != results.OmittedValue && !slices.Contains(values, w.Value)
	})
}

// omits reports whether the selection has an empty list for a swept key, which then does not apply to the run.
func (s selection) omits(key string) bool {
	values, ok := s[key]
	return ok && len(values) == 0
}

// A selector is a table that selects swept values.
type selector int

const (
	quickSection selector = iota // can also list cases and systems
	runSweep                     // can omit a key
	runQuickSweep
)

// readSelection reads a table with lists of swept values.
func (x *expansion) readSelection(n *node, kind selector) selection {
	if n == nil {
		return nil
	}
	keys, unknown, example := x.f.scenario.SweptKeys, "is not a swept key", `"cluster.voters" = [3]`
	if kind == quickSection {
		keys = append([]string{"cases", "systems"}, keys...)
		unknown = "is neither cases, systems nor a swept key"
		example = `cases = ["crash"] or ` + example
	}
	t, ok := n.Value.(*table)
	switch {
	case len(keys) == 0:
		x.f.r.add(n.At, "selects swept values, but nothing is swept; add a [sweep], or remove it")
		return nil
	case !ok || len(t.Names) == 0:
		x.f.r.add(n.At, "is empty; try %s, or remove it", example)
		return nil
	}
	s := selection{}
	for _, a := range x.f.assignmentsOf(t) {
		list, ok := a.Value.Value.([]*node)
		switch {
		case !slices.Contains(keys, a.Path):
			x.f.r.add(a.Value.At, "%s; the closest match is %s", unknown, spelling.Nearest(a.Path, keys))
		case ok && len(list) == 0 && kind == runSweep:
			s[a.Path] = nil
		case x.isSetByFlag(a.Path): // a flag has replaced all values
		case !ok || len(list) == 0:
			x.f.r.add(a.Value.At, "has no values; use a list")
		default:
			s[a.Path] = x.selectValues(list, x.selectableValues(a.Path))
		}
	}
	return s
}

// selectValues looks up each value of a list in the argument choices, and returns the matching choices. It
// reports an error for each value without a match.
func (x *expansion) selectValues(list []*node, choices []string) (selected []string) {
	for _, v := range list {
		switch text := v.Text(); {
		case slices.Contains(choices, text):
			selected = append(selected, text)
		case slices.Contains(choices, normalizeTime(text)):
			selected = append(selected, normalizeTime(text))
		default:
			x.f.r.add(v.At, "%s is not a value in this file; the closest match is %s", text, spelling.Nearest(text, choices))
		}
	}
	return selected
}

// selectableValues returns the names of the cases or of the systems, or the values of a swept key.
func (x *expansion) selectableValues(path string) (texts []string) {
	switch path {
	case "cases":
		for _, c := range x.cases {
			texts = append(texts, c.name)
		}
	case "systems":
		for _, r := range x.doc.Runs {
			texts = append(texts, r.Systems...)
		}
	}
	for _, s := range x.sweep {
		if s.path == path {
			for _, v := range s.values {
				texts = append(texts, v.Text())
			}
		}
	}
	return texts
}

// isSetByFlag reports whether --set assigns a value to a key.
func (x *expansion) isSetByFlag(path string) bool {
	return slices.ContainsFunc(x.flagSets, func(a assignment) bool { return a.Path == path })
}

// readRunTables reads the tables "sweep", "quick_sweep" and "set" of a [[run]].
func (x *expansion) readRunTables(e *runSpec) {
	for _, n := range []*node{e.Sweep, e.QuickSweep, e.Set} {
		if n != nil && run.Mode(e.Mode) == run.Conversation {
			x.f.r.add(n.At, "has no effect on conversations; remove it")
			return
		}
	}
	e.sweep, e.quickSweep = x.readSelection(e.Sweep, runSweep), x.readSelection(e.QuickSweep, runQuickSweep)
	for key, values := range e.quickSweep {
		for _, v := range values {
			if !e.sweep.containsCell([]results.Setting{{Key: key, Value: v}}) {
				x.f.r.add(e.QuickSweep.At, "%s is not in the sweep of this run; use one of its values", v)
			}
		}
	}
	if e.Set == nil {
		return
	}
	t, ok := e.Set.Value.(*table)
	if !ok || len(t.Names) == 0 {
		x.f.r.add(e.Set.At, `is empty; try set = { warmup = "5s" }, or remove it`)
		return
	}
	for _, a := range x.f.assignmentsOf(t) {
		isSame := func(path string) bool { return isSameKey(path, a.Path) }
		inCase := func(c caseSpec) bool {
			return slices.ContainsFunc(c.sets, func(b assignment) bool { return isSame(b.Path) })
		}
		switch {
		case slices.ContainsFunc(x.f.scenario.SweptKeys, isSame) || slices.ContainsFunc(x.cases, inCase):
			x.f.r.add(a.Value.At, "is also set by a case or by [sweep]; remove it from one of them")
		case x.checkAssignment(a):
			e.sets = append(e.sets, assignment{Path: a.Path, Value: a.Value.WithOrigin(a.Value.At)})
		}
	}
}
