package scenario

import (
	"cmp"
	"slices"
	"strings"

	"raftzab/analysis/outline"
	"raftzab/bench/run"
	"raftzab/internal/lists"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// Without [[plan]] sections a range has only its two ends, which suffices to check the file. Package plan writes the sections.

// A planSpec is one [[plan]] section.
type planSpec struct {
	Mode   string `toml:"mode" oneof:"sim,live" doc:"the runs to which it applies; default: \"sim\""`
	Case   string `toml:"case" example:"\"crash\"" doc:"the case to which it applies; default: all"`
	Trials int    `toml:"trials" example:"1000" least:"1" doc:"trials per cell, unless its run or the file has a number; a cell in several sections gets the highest. Default: see [[run]]"`
	Sweep  *node  `toml:"sweep" doc:"values of the ranges, and the values of lists that it keeps, as in [[run]]. Default: the ends of a range, and all of a list"`
}

// A part is a grid of cells.
type part struct {
	mode, caseName string
	trials         int
	sweep          []sweepSpec
	keeps          selection
}

// points returns the size of the grid, or some number above maxCells.
func (p *part) points() int {
	n := 1
	for _, s := range p.sweep {
		n = min(n*s.count(), maxCells+1)
	}
	return n
}

// readRange returns the ends of a range as a list, or nil after an error. The entries are those of [sweep].
func (x *expansion) readRange(key string, entries []assignment) *node {
	var ends []*node
	for _, end := range []string{".from", ".to"} {
		if i := slices.IndexFunc(entries, func(a assignment) bool { return a.Path == key+end }); i >= 0 {
			ends = append(ends, entries[i].Value)
		}
	}
	at := ends[0].At.WithKey(strings.TrimSuffix(strings.TrimSuffix(ends[0].At.Key, ".from"), ".to"))
	if len(ends) < 2 {
		x.f.r.add(at, `needs both ends, as in { from = "1ms", to = "100ms" }; or use a list`)
		return nil
	}
	for _, end := range ends {
		if !x.checkAssignment(assignment{Path: key, Value: end}) {
			return nil
		}
	}
	span, err := question.NewSpan(key, ends[0].Text(), ends[1].Text())
	if err != nil {
		x.f.r.add(at, "%v", err)
		return nil
	}
	if !x.isSetByFlag(key) {
		x.ranges = append(x.ranges, Range{key, span})
	}
	return &node{At: at, Value: ends}
}

// sweepEntries returns the keys of [sweep], each with a list.
func (x *expansion) sweepEntries(t *table) (all []assignment) {
	entries, isRead := x.f.assignmentsOf(t), map[string]bool{}
	for _, a := range entries {
		_, isList := a.Value.Value.([]*node)
		parent := a.Path[:max(0, strings.LastIndex(a.Path, "."))]
		switch key := outline.RangeKey(a); {
		case x.isCellKey(a.Path) || isList || !x.isCellKey(parent) && key == "":
			all = append(all, a)
		case key == "":
			x.f.r.add(a.Value.At, "is no part of a range, which has only from and to; raftzab chooses the values, so remove it")
		case !isRead[key]:
			isRead[key] = true
			if ends := x.readRange(key, entries); ends != nil {
				all = append(all, assignment{Path: key, Value: ends})
			}
		}
	}
	return all
}

// readPlan returns the parts of the plan. A mode without any has the whole sweep as its part.
func (x *expansion) readPlan() (parts []part) {
	for i, p := range x.doc.Plan {
		one := part{mode: p.Mode, caseName: p.Case, trials: p.Trials, sweep: slices.Clone(x.sweep), keeps: selection{}}
		if one.mode == "" {
			one.mode = string(run.Sim)
		}
		if p.Case != "" && !slices.Contains(x.selectableValues("cases"), p.Case) {
			x.f.r.add(x.originOf(element("plan", i)+".case", -1), "unknown case %q; use the name of a [[case]], or remove it", p.Case)
		}
		if p.Sweep != nil {
			x.readPart(&one, p.Sweep)
		}
		parts = append(parts, one)
	}
	for _, mode := range []run.Mode{run.Sim, run.Live} {
		if !slices.ContainsFunc(parts, func(p part) bool { return p.mode == string(mode) }) {
			parts = append(parts, part{mode: string(mode), sweep: x.sweep})
		}
	}
	return parts
}

func (x *expansion) readPart(p *part, sweep *node) {
	t, ok := sweep.Value.(*table)
	if !ok {
		x.f.r.add(sweep.At, `is not a table; try { "network.delay" = ["1ms", "2ms"] }`)
		return
	}
	for _, a := range x.f.assignmentsOf(t) {
		list, _ := a.Value.Value.([]*node)
		k := slices.IndexFunc(x.sweep, func(w sweepSpec) bool { return w.path == a.Path })
		isInvalid := func(v *node) bool { return !x.checkAssignment(assignment{Path: a.Path, Value: v}) }
		switch {
		case k < 0:
			x.f.r.add(a.Value.At, "is not a swept key; add it to [sweep], or remove it")
		case len(list) == 0:
			x.f.r.add(a.Value.At, "has no values; use a list")
		case x.isSetByFlag(a.Path):
		case !x.isRange(a.Path):
			p.keeps[a.Path] = x.selectValues(list, x.selectableValues(a.Path))
		case !slices.ContainsFunc(list, isInvalid):
			p.sweep[k].values = nil
			for _, v := range list {
				p.sweep[k].values = append(p.sweep[k].values, v.WithOrigin(x.sweep[k].at))
			}
		}
	}
}

// sortPlanned gives the cells of one run and case the order that lists would give them.
func (x *expansion) sortPlanned(cells []run.Cell) {
	if x.doc.Plan == nil {
		return
	}
	for k, w := range slices.Backward(x.sweep) {
		values := x.selectableValues(w.path)
		if x.isRange(w.path) {
			values = lists.Distinct(cells, func(c run.Cell) string { return c.Swept[k].Value })
			values = figure.InOrder(w.path, slices.DeleteFunc(values, func(v string) bool { return v == "" }))
		}
		rank := map[string]int{}
		for i, value := range values {
			rank[value] = i
		}
		slices.SortStableFunc(cells, func(a, b run.Cell) int { return rank[a.Swept[k].Value] - rank[b.Swept[k].Value] })
	}
}

func (x *expansion) isRange(key string) bool {
	return slices.ContainsFunc(x.ranges, func(r Range) bool { return r.Key == key })
}

// checkRanges reports live runs that have no simulated boundary to check.
func (x *expansion) checkRanges() {
	for i, e := range x.doc.Runs {
		if x.ranges == nil || e.Mode != string(run.Live) || x.plans(run.Live) {
			continue
		}
		isSimulated := func(system string) bool {
			return slices.ContainsFunc(x.doc.Runs, func(o runSpec) bool {
				return o.Mode == string(run.Sim) && slices.Contains(o.Systems, system)
			})
		}
		switch at := x.originOf(element("run", i), -1); {
		case len(x.ranges) > 2:
			x.f.r.add(at, "real servers can check one or two ranges, but there are %d; remove this run, or some ranges", len(x.ranges))
		case !slices.ContainsFunc(e.Systems, isSimulated):
			x.f.r.add(at, `real servers only check a simulated range; add a run of these systems with mode = "sim", or use a list`)
		}
	}
}

func (x *expansion) plans(mode run.Mode) bool {
	return slices.ContainsFunc(x.doc.Plan, func(p planSpec) bool { return cmp.Or(run.Mode(p.Mode), run.Sim) == mode })
}

// A Range is a swept key with two ends.
type Range struct {
	Key string
	*question.Span
}

// Open has what a scenario leaves to a plan.
type Open struct {
	Ranges []Range
	Trials int  // those that all simulated runs state; 0 if some run leaves them open
	Live   bool // the live runs lack their values
}

// openParts returns nil if the scenario needs no plan.
func (x *expansion) openParts() *Open {
	o := &Open{Ranges: x.ranges, Trials: x.o.Trials, Live: !x.plans(run.Live)}
	var counts []int
	for _, e := range x.doc.Runs {
		if e.Mode == string(run.Sim) {
			counts = append(counts, e.Trials)
		}
	}
	if counts != nil && o.Trials == 0 {
		o.Trials = slices.Min(counts)
	}
	if counts == nil || x.plans(run.Sim) || x.ranges == nil && (x.doc.Goal == "" || o.Trials > 0) {
		return nil
	}
	return o
}

// OpenParts returns nil unless a scenario still needs a plan.
func OpenParts(s *Scenario) *Open { return s.open }

// Pilot returns the simulated cells of a scenario with some [[plan]] sections, whose numbers of trials overrule all others.
// It has no rules, which could name other cells. Without a range, it omits the runs that state their trials.
func Pilot(s *Scenario, sections string, o Options) (*Scenario, error) {
	o.isPilot = true
	return LoadText(s.Path, append(slices.Clip(s.Text), sections...), o)
}

// Source returns the cells of a scenario as figures see them, without any trials.
func Source(s *Scenario) *figure.Source {
	file, _ := figure.Read(string(Effective(s))) // the text has been decoded without errors
	return figure.NewSource(s.withoutTrials(), file)
}
