package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"slices"

	"github.com/BurntSushi/toml"

	"raftzab"
	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/plots/figure"
	"raftzab/results"
)

// Rules returns the rules of a scenario's text, as a manifest keeps it; path is what
// errors, of type Problems, call it.
func Rules(path string, text []byte) ([]*verdict.Rule, error) {
	f := &source{path: path, rulesOnly: true, r: &report{}}
	if f.plant(text); f.root != nil {
		f.read(nil, Options{})
		f.judge(Options{})
	}
	if len(f.r.found) > 0 {
		return nil, f.r.sorted()
	}
	return f.scenario.Rules, nil
}

// judge compiles the rules of a file, and checks its figures. They are about all of it: flags that
// choose or vary cells leave them as they are, so the file is read once more without any.
func (f *source) judge(o Options) {
	if len(f.r.found) > 0 || len(f.expansion.doc.Verdicts)+len(f.expansion.doc.Claims)+len(f.expansion.doc.Figures) == 0 {
		return
	}
	x := f.expansion
	if o.Tier == Quick || o.Mode != "" || o.Case != "" || len(o.Systems)+len(o.Set) > 0 {
		bare := &source{path: f.path, name: f.name, tables: f.tables, r: f.r}
		if bare.plant(f.text); bare.root != nil {
			bare.read(nil, Options{})
		}
		if len(f.r.found) > 0 {
			return
		}
		x = bare.expansion
	}
	cells := x.f.scenario.Cells
	scope := verdict.Scope{Cells: x.all, Columns: x.f.scenario.Asked(), Reads: x.f.scenario.Reads(), Watched: !slices.ContainsFunc(cells, func(c run.Cell) bool { return c.Settings.Observe == 0 })}
	for i, one := range x.doc.Figures {
		path := element("figure", i)
		for _, p := range one.Check(scope) {
			f.r.add(x.where(join(path, p.Key), -1), "%s", p.Text)
		}
		if one.Published != "" && !f.kept {
			if _, err := fs.Stat(raftzab.Beside(f.path), one.Published); err != nil {
				f.r.add(x.where(path+".published", -1), "the file %s does not exist; put it into the scenario's folder", one.Published)
			}
		}
		if slices.ContainsFunc(x.doc.Figures[:i], func(o figure.Figure) bool { return o.Name == one.Name }) {
			f.r.add(x.where(path+".name", -1), "%q is listed twice; give each figure its own name", one.Name)
		}
	}
	for i, v := range x.doc.Verdicts {
		path := element("verdict", i)
		if !slices.Contains(x.doc.Claims, v.Claim) {
			f.r.add(x.where(path+".claim", -1), "%q is not in claims; add it there, or remove this verdict", v.Claim)
		}
		if v.Main && slices.ContainsFunc(x.doc.Verdicts[:i], func(o stated) bool { return o.Main && o.Claim == v.Claim }) {
			f.r.add(x.where(path+".main", -1), "%s has a main rule already; keep one of them", v.Claim)
		}
		if (v.Limited == "") != (v.Limit == "") {
			f.r.add(x.where(path, -1), "needs both limited and limit, or neither; limit describes the rule limited in words")
		}
		rule, problems := verdict.Compile(verdict.Rule{Claim: v.Claim, Main: v.Main, Says: v.Says, Number: v.Number, N: v.N, Each: v.Each, Holds: v.Holds, Limited: v.Limited, Limit: v.Limit, Refuted: v.Refuted}, scope)
		for _, p := range problems {
			f.r.add(x.where(join(path, p.Key), -1), "%s", p.Text)
		}
		f.scenario.Rules = append(f.scenario.Rules, rule)
	}
	for i, id := range x.doc.Claims {
		if !f.kept && !slices.ContainsFunc(x.doc.Verdicts, func(v stated) bool { return v.Claim == id }) {
			f.r.add(x.where("claims", i), "%s has no verdict; add a [[verdict]] with claim = %q, or remove it", id, id)
		}
	}
}

// Alike reports whether two texts of a scenario ask for the same runs and have the same rules.
// Wording, comments, layout, the order of sections, figures, minutes and the quick tier make no
// difference.
func Alike(a, b []byte) bool {
	var of [2]map[string]any
	for i, text := range [][]byte{a, b} {
		tree, _, err := parse(string(text))
		if err != nil {
			return false
		}
		delete(tree, "minutes")
		delete(tree, "quick")
		figure.Strip(tree)
		if runs, ok := tree["run"].([]map[string]any); ok {
			for _, r := range runs {
				delete(r, "quick")
				delete(r, "quick_sweep")
			}
		}
		of[i] = tree
	}
	return reflect.DeepEqual(of[0], of[1])
}

// Reword replaces the text of the scenario in results, and the sentences of their verdicts, by those
// of a text that is Alike.
func Reword(d *results.Data, text []byte) error {
	var was, is struct {
		Verdicts []struct{ Claim, Says, Holds, Limit, Number string } `toml:"verdict"`
	}
	if err := errors.Join(toml.Unmarshal([]byte(d.Manifest.Text), &was), toml.Unmarshal(text, &is)); err != nil {
		return fmt.Errorf("cannot read the scenario: %w", err)
	}
	for _, verdicts := range [][]results.Verdict{d.Manifest.Verdicts, d.Run.Verdicts} {
		for i := range verdicts {
			v := &verdicts[i]
			for j, old := range was.Verdicts {
				if old.Claim != v.Claim || old.Says != v.Says || old.Holds != v.Rule {
					continue
				}
				if v.Says = is.Verdicts[j].Says; v.Limit != "" {
					v.Limit = is.Verdicts[j].Limit
				}
				if v.Number != "" {
					v.Number = is.Verdicts[j].Number
				}
				break
			}
		}
	}
	d.Manifest.Text = string(text)
	return nil
}
