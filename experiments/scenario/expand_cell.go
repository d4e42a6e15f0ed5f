package scenario

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/tomltree"
	"raftzab/plots/figure"
)

// addCell builds one cell of the i-th [[run]], for the given case, sweep point and system. It reports whether
// the file defines that cell. The result is true even if flags or the tier exclude the cell.
func (x *expansion) addCell(i int, c caseSpec, p *part, point int, s *run.System) bool {
	e, path := &x.doc.Runs[i], element("run", i)
	if len(c.sets) > 0 && !slices.ContainsFunc(c.sets, func(a assignment) bool { return x.affects(a.Path, c, s, e) }) {
		return false
	}
	tree := x.base.Clone()
	put := func(path string, v *node) { x.put(tree, path, v) }
	for _, a := range slices.Concat(c.sets, e.sets) {
		put(a.Path, a.Value)
	}
	settingsOf, chosen := make([]results.Setting, len(x.sweep)), make([]int, len(x.sweep))
	for k := len(x.sweep) - 1; k >= 0; k-- { // the last key varies fastest
		w := &p.sweep[k]
		settingsOf[k].Key, chosen[k] = w.path, point%w.count()
		if v := w.values[chosen[k]]; x.affects(w.path, c, s, e) && !e.sweep.omits(w.path) {
			settingsOf[k].Value = v.Text()
			put(w.path, v)
		} else if chosen[k] > 0 {
			return false // the key has no effect, so only its first value gets a cell
		} else if e.sweep.omits(w.path) {
			settingsOf[k].Value = results.OmittedValue
		}
		point /= w.count()
	}
	for _, a := range x.flagSets {
		if !e.sweep.omits(a.Path) {
			put(a.Path, a.Value)
		}
	}
	for k := range x.sweep { // partitions come last, because they depend on the number of voters
		if w := &x.sweep[k]; w.byVoters != nil {
			v := x.partitionOf(w, chosen[k], tree)
			if v == nil {
				return false
			}
			settingsOf[k].Value = v.Text()
			put(w.path, v)
		}
	}
	if !e.sweep.containsCell(settingsOf) || !p.keeps.containsCell(settingsOf) {
		return false
	}
	x.drawFirstLeader(tree, s)
	id := fmt.Sprint(e.Mode, "\x00", c.name, "\x00", s.Name, "\x00", settingsOf)
	if other, ok := x.runOf[id]; ok && other == i { // several parts of the plan have it
		if k, exists := x.indexOf[id]; exists {
			cell := &x.f.scenario.Cells[k]
			cell.Trials = max(cell.Trials, x.trialCount(e, p, cell))
		}
		return true
	} else if ok {
		x.f.r.add(x.originOf(path, -1), "has the same cell as run[%d] (%s); specify other cases or systems", other, strings.Join(nonempty(e.Mode, s.Name, c.name), ", "))
		return true
	}
	x.runOf[id] = i
	if !x.o.selects(run.Mode(e.Mode), c.name, s.Name) {
		x.noteOmitted(run.Mode(e.Mode), c.name, s.Name, settingsOf)
		return true
	}
	cell := run.Cell{Scenario: x.f.name, File: x.f.path, Flags: x.o.Set, Case: c.name, Mode: run.Mode(e.Mode), System: s.Name, Swept: settingsOf, Loopback: e.Loopback, Turns: e.Turns, Seed: x.f.scenario.Seed}
	cell.Network = results.Network(x.o.Network)
	if len(settingsOf) == 0 {
		cell.Swept = nil
	}
	if !x.isInTier(e, &cell) {
		x.f.scenario.omitsLive = x.f.scenario.omitsLive || cell.Mode == run.Live
		x.noteOmitted(cell.Mode, c.name, s.Name, settingsOf)
		return true
	}
	position := len(x.f.scenario.Cells)
	x.finishCell(&cell, newDraft(tree, s, x.programs[s.Name], cell.World()), e, p, path)
	if position < len(x.f.scenario.Cells) {
		x.indexOf[id] = position
	}
	return true
}

func (x *expansion) put(tree *node, path string, v *node) {
	st, _ := tomltree.ParsePath(path)
	tree.Assign(st, v.Clone(), x.f.path) // checkAssignment has ruled out an error
}

// affects reports whether a key affects a system in a case. Raft's election timeout also affects the Zab systems that follow it,
// but a sweep of it has no effect with timeouts = "defaults".
func (x *expansion) affects(path string, c caseSpec, s *run.System, e *runSpec) bool {
	if protocol, ok := libraryKeys[path]; ok {
		return x.usesStockClients() && (protocol == "" || protocol == s.Protocol)
	}
	switch {
	case path != "raft.election_timeout" || run.Mode(e.Mode) == run.Conversation:
	case x.valueIn("timeouts", c, e) == "defaults" && x.sweeps(path, e):
		return false
	case s.Protocol == "zab":
		return x.mayMatchRaft(c, s, e)
	}
	return affects(path, s, e)
}

// mayMatchRaft reports whether a Zab system follows raft.election_timeout at some point of the sweep.
func (x *expansion) mayMatchRaft(c caseSpec, s *run.System, e *runSpec) bool {
	if p := x.programs[s.Name]; p != nil && p.HasOwnTimeouts() {
		return false
	}
	isSet := func(key string) bool { return x.sweeps(key, e) || x.valueIn(key, c, e) != nil }
	conditions := x.valueIn("conditions", c, e)
	if x.sweeps("conditions", e) {
		conditions = "equal"
	}
	hasTick := isSet("zab.tick") || s.Product != "" && isSet(s.Product+".tick")
	return x.sweeps("timeouts", e) || matchesRaft(x.valueIn("timeouts", c, e), conditions, hasTick)
}

// valueIn returns the value that a key has in a case and a run, apart from the sweep. It is nil if the key is not set.
func (x *expansion) valueIn(path string, c caseSpec, e *runSpec) any {
	value := valueAt(x.base, path)
	for _, a := range x.setsOf(c, e) {
		if a.Path == path {
			value = a.Value.Value
		}
	}
	return value
}

// setsOf returns what a case, a run and the flags assign, in the order in which it applies.
func (x *expansion) setsOf(c caseSpec, e *runSpec) []assignment {
	return slices.DeleteFunc(slices.Concat(c.sets, e.sets, x.flagSets), func(a assignment) bool { return e.sweep.omits(a.Path) })
}

// sweeps reports whether a key is swept in a run.
func (x *expansion) sweeps(path string, e *runSpec) bool {
	return !e.sweep.omits(path) && slices.ContainsFunc(x.sweep, func(w sweepSpec) bool { return w.path == path })
}

// finishCell decodes and validates the settings of a cell, and adds the cell to the scenario. If a setting is
// unsupported, finishCell skips the cell or reports an error.
func (x *expansion) finishCell(cell *run.Cell, dr *draft, e *runSpec, p *part, path string) {
	s, tree := dr.system, dr.tree
	if cell.Mode == run.Conversation {
		cell.Trials = x.trialCount(e, p, cell)
		x.f.scenario.Cells = append(x.f.scenario.Cells, *cell)
		return
	}
	d := dr.decode(x.f)
	v := &validator{r: x.f.r, d: d, tree: tree, file: x.f.path, s: &dr.Settings, protocol: s.Protocol, world: dr.world,
		scenarioHasReads: x.hasReads, forwardsReads: forwardsReads(dr.facts)}
	v.resolveLinks(x.f)
	dr.complete(d)
	if dr.partsSessions && slices.Contains(dr.Columns, "own_write_missed") {
		v.fail("columns", `own_write_missed depends on where clients write; use attach = "any" in [writers] to keep each client `+
			`at one server, or "leader"`)
	}
	cell.Settings, v.s = dr.Settings, &cell.Settings
	cell.Trials = x.trialCount(e, p, cell)
	cell.Settings.Params = d.decodeParams(tree, s.Name)
	if cell.Settings.Workload.Window > 0 { // A new figure must not outdate the cells that record nothing over time.
		cell.Settings.WindowLatencies = x.hasFigure((*figure.Figure).ShowsLatencyOverTime)
		cell.Settings.WindowColumns = x.hasFigure((*figure.Figure).ShowsColumnsOverTime)
		cell.Settings.WindowVersions = x.hasFigure((*figure.Figure).ShowsVersionsOverTime)
		cell.Settings.WindowServers = x.hasFigure((*figure.Figure).ShowsServersOverTime)
	}
	for _, f := range x.doc.Figures {
		cell.Settings.Timelines.Add(f.Trial)
	}
	v.world = cell.World()
	v.checkOverridden(dr.overridden)
	v.check()
	v.useInputs(x.f.scenario)
	v.checkValueSize(s.Name)
	v.checkLiveMeasures(x.originOf(path+".mode", -1))
	v.checkQuota(slices.ContainsFunc(x.doc.Runs, func(e runSpec) bool { return run.Mode(e.Mode) == run.Live }))
	if s.Protocol == "zab" && x.runsRaft() && valueAt(tree, "timeouts") != "matched" { // a tick cannot match several timeouts
		cell.Settings.Nodes = withoutRaftTimeouts(cell.Settings.Nodes)
	}
	unsupported := append(v.checkSupported(cell.World(), s), v.checkIgnoredKeys(s, cell.Swept)...)
	v.checkPlaces(dr.facts)
	if valueAt(tree, "cluster.shuffle") == true && s.Protocol == "zab" && cell.Mode == run.Live {
		v.warnIgnored("cluster.shuffle", "has no effect on live "+s.Name+": its servers keep their IDs")
	}
	for _, u := range s.Ineffective(&cell.Settings) {
		v.warnIgnored(u.Key, "does not apply to "+s.Name+": "+u.Reason)
	}
	cell.Ignored, cell.AwaitsLeader = v.ignoredKeys, cell.Mode == run.Sim && !v.isSet("warmup")
	requested := cell.Settings.Columns
	s.Complete(&cell.Settings)
	resolveSharedCores(cell)
	if e.Loopback {
		cell.Settings.Network, cell.Settings.Links = settings.Network{}, nil
		cell.Settings.Clients.Delay, cell.Settings.Clients.Region = nil, ""
		cell.Settings.Writers, cell.Settings.Readers = settings.Side{Attach: cell.Settings.Writers.Attach}, settings.Side{Attach: cell.Settings.Readers.Attach}
	}
	if cell.Mode == run.Live {
		cell.Boots = e.bootCount(cell)
		cell.Settings.Disk, cell.Settings.CPU = settings.Disk{}, settings.CPU{Quota: cell.Settings.CPU.Quota}
	} else if c := &cell.Settings.CPU; c.Request+c.Entry+c.IO == 0 {
		c.Quota = 0
	}
	if len(unsupported) == 0 {
		x.noteRequests(cell, requested, v.originOf("columns"))
		cell.DefaultColumns = x.defaultColumns(cell)
		x.f.scenario.Cells = append(x.f.scenario.Cells, *cell)
		return
	}
	for _, u := range unsupported {
		if e.Unsupported == "" && !x.sweepsReadModes(u.Key, e) {
			x.f.r.add(v.originOf(u.Key), "not supported by %s: %s%s", s.Name, u.Reason, v.alternatives(s, u.Key))
			continue
		}
		k := results.Skipped{Mode: e.Mode, Case: cell.Case, System: s.Name, Reason: u.Key + ": " + u.Reason}
		x.f.scenario.skipped = lists.AppendNew(x.f.scenario.skipped, k)
	}
}

// forwardsReads reports whether each server of a system accepts reads of mode "readindex", whatever the settings are.
func forwardsReads(s *catalog.System) bool {
	return s.Forwards && s.Product != nil && s.Protocol == "raft"
}

// sweepsReadModes reports whether key is a swept read mode. No two protocols have the same modes, so such a sweep asks for those
// that each system has.
func (x *expansion) sweepsReadModes(key string, e *runSpec) bool {
	return key == "workload.read_mode" && x.sweeps(key, e)
}

// alternatives returns sentences on how to keep both a system and a key that it does not support.
func (v *validator) alternatives(s *run.System, key string) (text string) {
	for i, f := range v.s.Faults {
		worksIn := func(m run.Mode) bool { return slices.Contains(s.Modes, m) && s.Supports(run.World{Mode: m}, f.Kind) }
		switch {
		case key != element("fault", i)+".kind" || s.Supports(v.world, f.Kind):
		case v.world.Loopback && worksIn(run.Live):
			text = ". The fault works without loopback = true"
		case worksIn(run.Live):
			text = `. The fault works with mode = "live"`
		case worksIn(run.Sim):
			text = `. The fault works with mode = "sim"`
		}
	}
	if written := v.originOf(key).Key; strings.Contains(written, "sweep.") || strings.HasPrefix(written, "case[") {
		text += `. To run only the supported cells, set unsupported = "skip" in [[run]]`
	}
	return text
}

// resolveSharedCores gives each cell of ZooKeeper's model a value for shared_cores, and removes the key from all other cells.
func resolveSharedCores(cell *run.Cell) {
	z := &cell.Settings.Zab
	z.SharedCores = new(settings.IsTrue(z.SharedCores))
	if cell.Mode != run.Sim || cell.System != settings.CoresModel {
		z.SharedCores = nil
	}
}

func nonempty(words ...string) []string {
	return slices.DeleteFunc(words, func(s string) bool { return s == "" })
}
