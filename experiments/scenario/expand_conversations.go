package scenario

import (
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/text/spelling"
)

// expandConversations builds the cells of a [[run]] in mode conversation, and reports whether there are any.
// Each conversation is one case.
func (x *expansion) expandConversations(i int) bool {
	e, path := &x.doc.Runs[i], element("run", i)
	r, chosen := x.f.r, x.systemsOf(e, path)
	for _, key := range []struct {
		name  string
		given bool
	}{{"loopback", e.Loopback}, {"turns", e.Turns}, {"boots", e.Boots != nil}, {"unsupported", e.Unsupported != ""}} {
		if key.given {
			r.add(x.originOf(path+"."+key.name, -1), "has no effect on conversations; remove it")
		}
	}
	if e.Trials > 1 {
		r.add(x.originOf(path+".trials", -1), "%d trials are too many, because conversations are deterministic; use 1", e.Trials)
	}
	x.f.systems, x.f.modes = append(x.f.systems, e.Systems...), append(x.f.modes, e.Mode)
	if e.Cases != nil && len(e.Cases) == 0 {
		r.add(x.originOf(path+".cases", -1), "is empty; specify a conversation, or remove it to run all")
	}
	made := false
	for _, s := range chosen {
		names := s.Conversations()
		for j, name := range e.Cases {
			switch where := x.originOf(path+".cases", j); {
			case !slices.Contains(names, name):
				r.add(where, "%s has no conversation %q; the closest match is %s", s.Name, name, spelling.Nearest(name, names))
			case slices.Contains(e.Cases[:j], name):
				r.add(where, "%q is listed twice; remove one", name)
			}
		}
		for _, name := range names {
			if e.Cases == nil || slices.Contains(e.Cases, name) {
				x.f.cases = append(x.f.cases, name)
				made = x.addCell(i, caseSpec{name: name}, &part{sweep: x.sweep}, 0, s) || made
			}
		}
	}
	return made
}

// checkConversationsOnly rejects all settings in a file that runs only conversations, because conversations
// ignore settings.
func (x *expansion) checkConversationsOnly() {
	if slices.ContainsFunc(x.doc.Runs, func(e runSpec) bool { return run.Mode(e.Mode) != run.Conversation }) {
		return
	}
	for _, name := range append(slices.Clone(x.base.Value.(*table).Names), "case", "sweep") {
		if n := x.f.root.Value.(*table).Get(name); n != nil {
			x.f.r.add(n.At, "has no effect on conversations, which are self-contained; remove it, or add a [[run]] with another mode")
		}
	}
}
