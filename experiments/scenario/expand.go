package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"raftzab/analysis/outline"
	"raftzab/bench/run"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/results"
	"raftzab/internal/text/spelling"
	"raftzab/internal/text/tomltree"
)

// maxCells is the maximum number of cells that one [[run]] may expand to.
const maxCells = 10_000

// An expansion builds the cells of one file.
type expansion struct {
	f        *source
	o        Options
	doc      document
	base     *node // settings of the file, shared by all cells
	flagSets []assignment
	cases    []caseSpec
	sweep    []sweepSpec
	quick    selection // cases, systems and swept values of the quick tier
	ranges   []Range
	parts    []part
	runOf    map[string]int  // index of the [[run]] that defines each cell
	indexOf  map[string]int  // position of a cell in the scenario
	used     map[string]bool // set of the settings and cases that at least one system uses
	requests []columnRequest

	isBuiltIn func() bool // and no flag changes its settings

	programs map[string]*declared.Program // the valid [[system]] sections, by name
	declared map[string]*run.System       // their systems; nil for an invalid section
}

// A caseSpec is one [[case]] section.
type caseSpec struct {
	name string
	at   origin
	sets []assignment
}

// A sweepSpec is one key of [sweep] with its values.
type sweepSpec struct {
	path   string
	at     origin
	values []*node

	// If the file asks for all partitions, byVoters divides the values by the number of voters. The map is nil
	// if a flag has replaced the values.
	allPartitions bool
	byVoters      map[int64][]*node
}

// expand decodes the file and builds its cells.
func (f *source) expand(sets []assignment, o Options) {
	x := &expansion{f: f, o: o, runOf: map[string]int{}, indexOf: map[string]int{}, used: map[string]bool{}}
	x.isBuiltIn = sync.OnceValue(func() bool { return len(o.Set) == 0 && outline.IsBuiltIn(f.name, string(f.text)) })
	root := f.root.Value.(*table)
	if len(root.Names) == 0 {
		f.r.add(f.root.At, `is empty; try fault = [{ kind = "crash", target = "leader" }]`)
	}
	if root.Get("run") == nil {
		at := f.root.At.WithKey("run")
		root.Set("run", &node{At: at, Value: []*node{{At: at, Value: tomltree.NewTable()}}})
	}
	x.base = &node{At: f.root.At, Value: tomltree.NewTable()}
	for i, s := range sets {
		if slices.ContainsFunc(sets[:i], func(a assignment) bool { return isSameKey(a.Path, s.Path) }) {
			f.r.add(s.Value.At, "is set twice; remove one")
		} else if st, _ := tomltree.ParsePath(s.Path); isSetting(st[0].Name) {
			x.flagSets = append(x.flagSets, s)
		} else if err := f.root.Assign(st, s.Value, f.path); err != nil {
			f.r.add(s.Value.At, "%v", err)
		}
	}
	for _, name := range root.Names {
		if isSetting(name) {
			x.base.Value.(*table).Set(name, root.Nodes[name])
		}
	}
	x.doc.Title = f.name
	x.doc.Seed = outline.DefaultSeed
	d := &decoder{r: f.r, partial: true, source: f, regions: regionsOf(f.root)}
	d.decodeSection(f.root, reflect.ValueOf(&x.doc).Elem(), "", "")
	if len(x.doc.Runs) == 0 && d.isValid("run") {
		f.r.add(f.root.At.WithKey("run"), "is empty; remove it, or use [[run]] with systems")
	}
	x.completeRuns()
	x.checkClaims()
	if x.doc.Minutes < 0 {
		f.r.add(x.originOf("minutes", -1), "%g is not a valid duration; give the total in minutes, for example 2.5", x.doc.Minutes)
	}
	for _, s := range x.flagSets { // a flag can use a list index that the file does not have
		x.checkAssignment(s)
	}
	x.addRegistered()
	x.readPrograms(d)
	x.readCases()
	x.readSweep()
	f.scenario = &Scenario{Name: f.name, Path: f.path, Title: x.doc.Title, Question: x.doc.Question, Claims: x.doc.Claims, Minutes: x.doc.Minutes, Seed: x.doc.Seed, Text: f.text, Added: results.Added}
	f.scenario.sets = o.Set
	f.scenario.Goal, f.scenario.HasRanges = x.doc.Goal, x.ranges != nil
	f.scenario.open, x.parts = x.openParts(), x.readPlan()
	x.checkRanges()
	if o.Seed != nil {
		f.scenario.Seed = *o.Seed
	}
	for _, s := range x.sweep {
		f.scenario.SweptKeys = append(f.scenario.SweptKeys, s.path)
		if s.byVoters != nil {
			f.scenario.AllPartitions = s.path
		}
	}
	x.quick = x.readSelection(x.doc.Quick, quickSection)
	for i := range x.doc.Runs {
		x.readRunTables(&x.doc.Runs[i])
	}
	ran := false
	for i := range x.doc.Runs {
		switch path := element("run", i); {
		case !d.isValid("systems"):
		case d.isValid(path):
			ran = x.expandRun(i) || ran
		case d.isValid(path + ".systems"):
			x.systemsOf(&x.doc.Runs[i], path) // report invalid system names too
		}
	}
	f.expansion = x
	for _, c := range x.cases {
		f.scenario.caseSets = append(f.scenario.caseSets, c.sets...)
	}
	if len(x.doc.Runs) > 0 {
		x.checkConversationsOnly()
		x.warnUnused()
		x.warnOfUnmeasured()
	}
	if !ran { // no cell was decoded, so check the required settings here
		d := &decoder{r: f.r, source: f, regions: regionsOf(x.base)}
		d.decodeSection(x.base.Clone(), reflect.ValueOf(new(variableKeys)).Elem(), "", "")
	}
}

// isSetting reports whether a top-level key belongs to the settings of a cell.
func isSetting(name string) bool {
	_, ok := lookup(settingsType, name)
	return ok
}

// originOf returns the origin of a key in the file. If i >= 0, it returns the origin of list element i.
func (x *expansion) originOf(path string, i int) origin {
	st, _ := tomltree.ParsePath(path)
	n, ok := x.f.root.Find(st)
	if list, is := n.Value.([]*node); ok && is && i >= 0 && i < len(list) {
		n = list[i]
	}
	if !ok {
		return origin{File: x.f.path, Line: n.At.Line, Key: path}
	}
	return n.At
}

// checkAssignment reports whether an assignment from a case, a sweep or a flag is valid. The key must exist
// and must accept the value. Otherwise checkAssignment records a problem.
func (x *expansion) checkAssignment(a assignment) bool {
	st, err := tomltree.ParsePath(a.Path)
	if err != nil {
		x.f.r.add(a.Value.At, "%v", err)
		return false
	}
	f, err := fieldAt(settingsType, st)
	if slices.Contains(replaceableLists, a.Path) && isInCaseOrRun(a) {
		err = nil
	}
	if err != nil {
		if _, known := lookup(documentType, st[0].Name); known && !isSetting(st[0].Name) {
			err = fmt.Errorf("is the same for all cells and cannot be varied; remove it")
		}
		x.f.r.add(a.Value.At, "%v", err)
		return false
	}
	if err := x.base.Clone().Assign(st, a.Value, x.f.path); err != nil {
		x.f.r.add(a.Value.At, "%v", err)
		return false
	}
	d := &decoder{r: x.f.r, partial: true, source: x.f, regions: regionsOf(x.base)}
	return d.accepts(a.Value, f, st)
}

// replaceableLists are the sections that a case or a run can replace as a whole. Swept values must be printable in a cell's name.
var replaceableLists = []string{"fault", "node"}

func isInCaseOrRun(a assignment) bool {
	return strings.HasPrefix(a.Value.At.Key, "case[") || strings.HasPrefix(a.Value.At.Key, "run[")
}

// isCellKey reports whether path names a setting of a cell.
func (x *expansion) isCellKey(path string) bool {
	st, err := tomltree.ParsePath(path)
	if err == nil {
		_, err = fieldAt(settingsType, st)
	}
	return err == nil
}

// accepts reports whether n is a valid value of the field f at a path. If not, it records the problem.
func (d *decoder) accepts(n *node, f field, path []step) bool {
	key := ""
	for _, st := range path {
		key = join(key, st.Name)
	}
	d.decodeValue(n, reflect.New(f.typ).Elem(), f, key, f.name)
	return len(d.invalid) == 0
}

func (x *expansion) readCases() {
	defer func() {
		if x.cases == nil {
			x.cases = []caseSpec{{}}
		}
	}()
	if x.doc.Cases == nil {
		return
	}
	list, ok := x.doc.Cases.Value.([]*node)
	if !ok {
		x.f.r.add(x.doc.Cases.At, "%s is not a list of sections; use [[case]] and its keys below it", x.doc.Cases.Describe())
		return
	}
	for _, n := range list {
		t, ok := n.Value.(*table)
		if !ok {
			x.f.r.add(n.At, "%s is not a section; use [[case]] and its keys below it", n.Describe())
			continue
		}
		c, named := caseSpec{at: n.At}, false
		if name := t.Get("name"); name == nil {
			x.f.r.add(n.At.WithKey(join(n.At.Key, "name")), `is missing; use name = "crash"`)
		} else {
			c.name, _ = name.Value.(string)
			switch {
			case c.name == "" || strings.Trim(c.name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") != "":
				x.f.r.add(name.At, `%s is not a valid name for a case; use letters, digits and hyphens, for example "power-off", `+
					`and label = %q for the text in figures`, name.Describe(), cmp.Or(c.name, "Power loss"))
			case slices.ContainsFunc(x.cases, func(o caseSpec) bool { return o.name == c.name }):
				x.f.r.add(name.At, "%q is listed twice; give each case its own name", c.name)
			default:
				named = true
			}
		}
		if label := t.Get("label"); label != nil {
			if text, _ := label.Value.(string); strings.TrimSpace(text) == "" {
				x.f.r.add(label.At, `%s is not a label; try label = "new server, empty disk"`, label.Describe())
			}
		}
		for _, a := range x.f.assignmentsOf(t) {
			switch {
			case a.Path == "name" || a.Path == "label":
			case x.checkAssignment(a):
				a.Value = a.Value.WithOrigin(a.Value.At)
				c.sets = append(c.sets, a)
			case x.isCellKey(a.Path): // keep the invalid value, so the key is not also reported as missing
				c.sets = append(c.sets, a)
			}
		}
		if named {
			x.cases = append(x.cases, c)
		}
	}
}

func (x *expansion) readSweep() {
	if x.doc.Sweep == nil {
		return
	}
	t, ok := x.doc.Sweep.Value.(*table)
	if !ok || len(t.Names) == 0 {
		x.f.r.add(x.doc.Sweep.At, `is empty; try "cluster.voters" = [3, 5], or remove it`)
		return
	}
	for _, a := range x.sweepEntries(t) {
		list, _ := a.Value.Value.([]*node)
		switch {
		case isAllPartitions(a):
		case len(list) == 0 && strings.HasSuffix(a.Path, "groups"):
			x.f.r.add(a.Value.At, `has no values; use "fault[0].groups" = "all", or a list of partitions`)
			continue
		case len(list) == 0:
			x.f.r.add(a.Value.At, "has no values; use a list, for example [3, 5], or a range such as { from = 3, to = 9 }")
			continue
		case len(list) > maxCells:
			x.f.r.add(a.Value.At, "has more than %d values; use fewer, or split them into several files", maxCells)
			continue
		}
		s := sweepSpec{path: a.Path, at: a.Value.At}
		if isAllPartitions(a) {
			x.addPartitions(&s)
		}
		var decoded []any // the elements of s.values, decoded
		for _, v := range list {
			if !x.checkAssignment(assignment{Path: a.Path, Value: v}) {
				continue
			}
			value := x.f.decodedValue(a.Path, v)
			switch j := slices.IndexFunc(decoded, func(o any) bool { return reflect.DeepEqual(o, value) }); {
			case j < 0:
				s.values, decoded = append(s.values, v.WithOrigin(v.At)), append(decoded, value)
			case s.values[j].Text() == v.Text():
				x.f.r.add(v.At, "%s is listed twice; remove one", v.Text())
			default:
				x.f.r.add(v.At, "%s is the same value as %s; remove one", v.Text(), s.values[j].Text())
			}
		}
		for _, c := range x.cases {
			for _, b := range c.sets {
				if isSameKey(b.Path, s.path) {
					x.f.r.add(s.at, "is also set by case %q; remove it from one of them", c.name)
				}
			}
		}
		for _, set := range x.flagSets {
			if set.Path == s.path {
				s.values, s.byVoters = []*node{set.Value}, nil
			} else if isSameKey(set.Path, s.path) {
				x.f.r.add(s.at, "is also set by --set, as %q; use %q there to replace the swept values", set.Path, s.path)
			}
		}
		if len(s.values) > 0 {
			x.sweep = append(x.sweep, s)
		}
	}
}

// expandRun builds the cells of one [[run]], and reports whether there are any.
func (x *expansion) expandRun(i int) bool {
	e, path := &x.doc.Runs[i], element("run", i)
	mode := run.Mode(e.Mode)
	r := x.f.r
	if mode == run.Conversation {
		return x.expandConversations(i)
	}
	if mode == run.Sim && e.Loopback {
		r.add(x.originOf(path+".loopback", -1), `simulated runs have no loopback; remove it, or set network.delay = "constant(10us)"`)
	}
	if mode == run.Sim && e.Turns {
		r.add(x.originOf(path+".turns", -1), "has no effect on simulated trials; remove it")
	}
	if mode == run.Sim && e.Boots != nil {
		r.add(x.originOf(path+".boots", -1), "has no effect on simulated trials; remove it")
	} else if e.Boots != nil && *e.Boots > e.Trials && e.Trials > 0 {
		r.add(x.originOf(path+".boots", -1), "%d is more than trials (%d); use a lower value, or increase trials", *e.Boots, e.Trials)
	}
	if e.Quick != nil && *e.Quick > e.Trials && e.Trials > 0 {
		r.add(x.originOf(path+".quick", -1), "%d is more than trials (%d); use a lower value, or increase trials", *e.Quick, e.Trials)
	}
	chosen, cases := x.systemsOf(e, path), x.cases
	if e.Cases != nil {
		cases = x.casesOf(e, path)
	}
	x.f.systems, x.f.modes = append(x.f.systems, e.Systems...), append(x.f.modes, e.Mode)
	parts := slices.DeleteFunc(slices.Clone(x.parts), func(p part) bool { return p.mode != e.Mode })
	if slices.ContainsFunc(parts, func(p part) bool { return p.points()*max(1, len(cases))*max(1, len(chosen)) > maxCells }) {
		r.add(x.originOf("sweep", -1), "expands to more than %d cells; use fewer values, or split them into several files", maxCells)
		return true
	}
	if x.o.isPilot && (mode != run.Sim || x.ranges == nil && e.Trials > 0) {
		return true
	}
	for _, s := range chosen {
		x.markUsed(s, e, cases)
	}
	made := false
	for _, c := range cases {
		if c.name != "" {
			x.f.cases = append(x.f.cases, c.name)
		}
		first := len(x.f.scenario.Cells)
		for _, p := range parts {
			for point := 0; point < p.points() && cmp.Or(p.caseName, c.name) == c.name; point++ {
				for _, s := range chosen {
					if x.addCell(i, c, &p, point, s) {
						made, x.used[c.at.Key] = true, true
					}
				}
			}
		}
		x.sortPlanned(x.f.scenario.Cells[first:])
	}
	return made
}

// systemsOf returns the systems that a [[run]] names, and reports invalid names.
func (x *expansion) systemsOf(e *runSpec, path string) (out []*run.System) {
	key := path + ".systems"
	if valueAt(x.f.root, key) == nil && valueAt(x.f.root, "systems") != nil {
		key = "systems"
	}
	if len(e.Systems) == 0 {
		x.f.r.add(x.originOf(key, -1), `is empty; try systems = ["raft", "zab"]`)
	}
	for j, name := range e.Systems {
		s, where := lookupSystem(name), x.originOf(key, j)
		own, isDeclared := x.declared[name]
		s = cmp.Or(own, s)
		switch {
		case s == nil && isDeclared: // the section's own problems are reported
		case s == nil:
			x.f.r.add(where,
				"unknown system %q; %s",
				name, cmp.Or(suggestForeignValue("systems", name), "the closest match is "+spelling.Nearest(strings.ToLower(name),
					append(systemNames(), slices.Sorted(maps.Keys(x.declared))...))))
		case slices.Contains(e.Systems[:j], name):
			x.f.r.add(where, "%q is listed twice; remove one", name)
		case e.Mode == "": // the mode failed to decode
		case !slices.Contains(s.Modes, run.Mode(e.Mode)):
			x.f.r.add(where, "%s does not run in mode %q; write run = [{ mode = %q }], or use one of %s",
				name, e.Mode, s.Modes[0], strings.Join(systemsIn(run.Mode(e.Mode)), ", "))
		default:
			out = append(out, s)
		}
	}
	return out
}

// casesOf returns the cases that a [[run]] names, and reports invalid names.
func (x *expansion) casesOf(e *runSpec, path string) (out []caseSpec) {
	var names []string
	for _, c := range x.cases {
		if c.name != "" {
			names = append(names, c.name)
		}
	}
	if len(e.Cases) == 0 {
		x.f.r.add(x.originOf(path+".cases", -1), "is empty; specify a case, or remove it to run all")
	}
	for j, name := range e.Cases {
		k, where := slices.IndexFunc(x.cases, func(c caseSpec) bool { return c.name == name && name != "" }), x.originOf(path+".cases", j)
		switch {
		case len(names) == 0:
			x.f.r.add(where, "unknown case %q; add a [[case]] with this name", name)
		case k < 0:
			x.f.r.add(where, "unknown case %q; the closest match is %s", name, spelling.Nearest(name, names))
		case slices.Contains(e.Cases[:j], name):
			x.f.r.add(where, "%q is listed twice; remove one", name)
		default:
			out = append(out, x.cases[k])
		}
	}
	return out
}
