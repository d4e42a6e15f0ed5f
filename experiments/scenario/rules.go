package scenario

import (
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/internal/text/tomltree"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// compileRules compiles the rules of an expanded file and checks its figures.
func (f *source) compileRules(o Options) {
	if len(f.r.errors) > 0 || o.isPilot || !f.expansion.hasRulesOrFigures() {
		return
	}
	if o.Tier != Quick && o.Mode == "" && o.Case == "" && len(o.Systems)+len(o.Set) == 0 {
		f.compile(o)
		return
	}
	whole := f.compileWhole(o)
	f.r.merge(whole.r)
	if whole.scenario != nil {
		f.scenario.Rules = whole.scenario.Rules
	}
}

func (x *expansion) hasRulesOrFigures() bool {
	return len(x.doc.Verdicts)+len(x.doc.Claims)+len(x.doc.Figures) > 0 || x.hasStyle() || x.doc.Goal != ""
}

// compileWhole is like compile, for a new expansion with all cells of the file. Rules and figures may name a cell that a flag
// removes, so they are tried on the cells as written first. They may also need a cell or a column that only --set adds.
func (f *source) compileWhole(o Options) *source {
	attempt := func(sets []string) *source {
		whole := &source{path: f.path, name: f.name, detached: f.detached, tables: f.tables, r: &report{}}
		whole.parseTree(f.text)
		if whole.root != nil {
			whole.expand(parseSets(sets, whole.r), Options{Set: sets})
		}
		whole.r = &report{errors: whole.r.errors} // warnings would concern settings that the flags have replaced
		if len(whole.r.errors) == 0 && whole.expansion.hasRulesOrFigures() {
			whole.compile(o)
		}
		return whole
	}
	sets := slices.DeleteFunc(slices.Clone(o.Set), changesCells)
	whole := attempt(sets)
	if len(whole.r.errors) > 0 && len(sets) < len(o.Set) {
		return attempt(o.Set)
	}
	return whole
}

// CellSets returns the flags --set that still apply when another file gives the rules.
func CellSets(sets []string) []string {
	return slices.DeleteFunc(slices.Clone(sets), func(set string) bool { return !changesCells(set) })
}

// changesCells reports whether a flag --set can change the cells, and not only what is drawn or concluded from them.
func changesCells(set string) bool {
	key, _, _ := strings.Cut(set, "=")
	path, err := tomltree.ParsePath(key)
	return err != nil || !slices.Contains([]string{"claims", "goal", "verdict", "figure", "style"}, path[0].Name)
}

// compile compiles the rules and checks the figures against the cells of f. The argument has the user's flags.
func (f *source) compile(o Options) {
	x := f.expansion
	scope := scopeOf(f.scenario)
	for i, fig := range x.doc.Figures {
		path := element("figure", i)
		for _, p := range fig.Check(scope) {
			f.r.add(x.originOf(path+"."+p.Key, -1), "%s", p.Text) // the key can have an index
		}
		for _, p := range fig.Ignored() {
			f.r.warn(x.originOf(join(path, p.Key), -1), p.Text)
		}
		if slices.ContainsFunc(x.doc.Figures[:i], func(o figure.Figure) bool { return o.Name == fig.Name }) {
			f.r.add(x.originOf(path+".name", -1), "%q is listed twice; give each figure its own name", fig.Name)
		}
	}
	if len(f.r.errors) == 0 && !f.detached {
		x.checkPublished()
	}
	if len(f.r.errors) == 0 && x.hasStyle() {
		x.checkStyle()
	}
	if len(f.r.errors) == 0 {
		x.checkTrials(o)
		x.warnOfGaps()
	}
	if _, err := question.CompileGoal(x.doc.Goal, scope); err != nil {
		f.r.add(x.originOf("goal", -1), "%v", err)
	}
	f.compileVerdicts(scope)
	for i, id := range x.doc.Claims {
		if !slices.ContainsFunc(x.doc.Verdicts, func(v verdictSpec) bool { return v.Claim == id }) {
			f.r.add(x.originOf("claims", i), "%s has no verdict; add a [[verdict]] with claim = %q, or remove it", id, id)
		}
	}
}

func (f *source) compileVerdicts(scope verdict.Scope) {
	x := f.expansion
	for i, v := range x.doc.Verdicts {
		path := element("verdict", i)
		if !slices.Contains(x.doc.Claims, v.Claim) {
			f.r.add(x.originOf(path+".claim", -1), "%q is not in claims; add it there, or remove this verdict", v.Claim)
		}
		if (v.Limited == "") != (v.Limit == "") {
			f.r.add(x.originOf(path, -1), "needs both limited and limit, or neither; limited is a rule, and limit describes it in words")
		}
		rule, problems := verdict.Compile(verdict.Rule{Claim: v.Claim, Main: v.Main, Says: v.Says, Number: v.Number, N: v.N, Each: v.Each, Holds: v.Holds, Limited: v.Limited, Limit: v.Limit, Refuted: v.Refuted}, scope)
		for _, p := range problems {
			f.r.add(x.originOf(join(path, p.Key), -1), "%s", p.Text)
		}
		f.scenario.Rules = append(f.scenario.Rules, rule)
	}
}

// scopeOf returns what the rules and figures of a scenario can name.
func scopeOf(s *Scenario) verdict.Scope {
	scope := verdict.Scope{Columns: s.Asked(), Reads: s.Reads(), Regions: s.Regions(), Latencies: s.Latencies()}
	for i := range s.Cells {
		scope.Cells = append(scope.Cells, nameOfCell(&s.Cells[i]))
	}
	return scope
}

func nameOfCell(c *run.Cell) verdict.Cell {
	return verdict.Cell{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept}
}
