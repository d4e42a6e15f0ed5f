package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/results"
)

// cell makes one cell, and reports whether there is such a cell.
func (x *expansion) cell(i int, c oneCase, point int, s *run.System) bool {
	e, path := &x.doc.Runs[i], element("run", i)
	if len(c.sets) > 0 && !slices.ContainsFunc(c.sets, func(a assignment) bool { return x.governs(a.path, c, s, e) }) {
		return false
	}
	tree := x.base.clone()
	put := func(path string, v *node) {
		st, _ := steps(path)
		tree.assign(st, v.clone(), x.f.path) // fits has tried it
	}
	for _, a := range slices.Concat(c.sets, e.sets) {
		put(a.path, a.value)
	}
	settingsOf := make([]results.Setting, len(x.sweep))
	for k := len(x.sweep) - 1; k >= 0; k-- { // the last key runs fastest
		w := x.sweep[k]
		v := w.values[point%len(w.values)]
		settingsOf[k].Key = w.path
		if x.governs(w.path, c, s, e) {
			settingsOf[k].Value = v.text()
			put(w.path, v)
		} else if point%len(w.values) > 0 {
			return false // the same cell as at the first value
		}
		point /= len(w.values)
	}
	if !e.sweep.keeps(settingsOf) {
		return false
	}
	for _, a := range x.sets {
		put(a.path, a.value)
	}
	id := fmt.Sprint(e.Mode, "\x00", c.name, "\x00", s.Name, "\x00", settingsOf)
	if other, ok := x.made[id]; ok {
		x.f.r.add(x.where(path, -1), "has the same cell as run[%d] (%s); name other cases or systems", other, strings.Join(nonempty(e.Mode, s.Name, c.name), ", "))
		return true
	}
	x.made[id] = i
	x.all = append(x.all, verdict.Cell{Mode: e.Mode, Case: c.name, System: s.Name, Swept: settingsOf})
	if !x.o.wanted(run.Mode(e.Mode), c.name, s.Name) {
		return true
	}
	cell := run.Cell{Scenario: x.f.name, File: x.f.path, Flags: x.o.Set, Case: c.name, Mode: run.Mode(e.Mode), System: s.Name, Swept: settingsOf, Loopback: e.Loopback, Turns: e.Turns, Seed: x.f.scenario.Seed}
	if len(settingsOf) == 0 {
		cell.Swept = nil
	}
	cell.Trials = x.trials(e, &cell)
	if cell.Trials == 0 {
		return true
	}
	if cell.Mode == run.Live {
		cell.Boots = e.boots(cell.Trials)
	}
	x.finish(&cell, tree, e, path, s)
	return true
}

// governs reports whether a key says anything about a system in a case. With timeouts = "matched"
// Raft's election timeout gives Zab its tick; with "defaults" a swept timeout has no say.
func (x *expansion) governs(path string, c oneCase, s *run.System, e *entry) bool {
	if path != "raft.election_timeout" || run.Mode(e.Mode) == run.Conversation {
		return governs(path, s, e)
	}
	timeouts := x.base.value.(*table).get("timeouts")
	for _, a := range slices.Concat(c.sets, e.sets, x.sets) {
		if a.path == "timeouts" {
			timeouts = a.value
		}
	}
	switch {
	case timeouts != nil && timeouts.value == "matched":
		return true
	case timeouts != nil && timeouts.value == "defaults" && slices.ContainsFunc(x.sweep, func(w swept) bool { return w.path == path }):
		return false
	}
	return governs(path, s, e)
}

// finish decodes and checks the settings of a cell, and keeps it.
func (x *expansion) finish(cell *run.Cell, tree *node, e *entry, path string, s *run.System) {
	root := tree.value.(*table)
	if s.Product != "" {
		tree.merge(s.Protocol, root.get(s.Product))
	}
	if cell.Mode == run.Conversation {
		x.f.scenario.Cells = append(x.f.scenario.Cells, *cell)
		return
	}
	d := &decoder{r: x.f.r, from: x.f, regions: regionsOf(tree)}
	var all settings
	d.section(tree, reflect.ValueOf(&all).Elem(), "", "")
	cell.Settings = all.Settings
	v := &validation{r: x.f.r, d: d, tree: tree, file: x.f.path, s: &cell.Settings, protocol: s.Protocol, world: cell.World()}
	v.resolve(s.Name)
	v.check()
	v.regions(x.f)
	v.advise(s.Name)
	if !x.f.kept { // results of earlier versions can still be read
		v.quota()
	}
	lost := append(v.unsupported(cell.World(), s), v.ignored(s, cell.Swept, x.f.kept)...)
	v.unforwarded(s.Name)
	cell.Ignored = v.notes
	s.Complete(&cell.Settings)
	if e.Loopback {
		cell.Settings.Network, cell.Settings.Links, cell.Settings.Clients = run.Network{}, nil, run.Clients{}
		cell.Settings.Writers, cell.Settings.Readers = run.Side{Attach: cell.Settings.Writers.Attach}, run.Side{Attach: cell.Settings.Readers.Attach}
	}
	if cell.Mode == run.Live {
		cell.Settings.Disk, cell.Settings.CPU = run.Disk{}, run.CPU{Quota: cell.Settings.CPU.Quota}
	} else {
		cell.Settings.CPU.Quota = 0
	}
	if len(lost) == 0 {
		x.f.scenario.Cells = append(x.f.scenario.Cells, *cell)
		return
	}
	x.all = x.all[:len(x.all)-1]
	for _, u := range lost {
		if e.Unsupported == "" {
			x.f.r.add(v.at(u.Key), "not supported by %s: %s", s.Name, u.Reason)
			continue
		}
		k := results.Skipped{Mode: e.Mode, Case: cell.Case, System: s.Name, Reason: u.Key + ": " + u.Reason}
		if !slices.Contains(x.f.scenario.skipped, k) {
			x.f.scenario.skipped = append(x.f.scenario.skipped, k)
		}
	}
}

func nonempty(words ...string) []string {
	return slices.DeleteFunc(words, func(s string) bool { return s == "" })
}
