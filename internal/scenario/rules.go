package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/BurntSushi/toml"

	"raftzab"
	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/plots/figure"
	"raftzab/results"
)

// Rules returns the rules in a scenario text from a manifest. A non-nil error has type Problems, and uses
// path as the file name.
func Rules(path string, text []byte) ([]*verdict.Rule, error) {
	f := &source{path: path, rulesOnly: true, r: &report{}}
	f.parseTree(text)
	if f.root != nil {
		f.expand(nil, Options{})
		f.compileRules(Options{})
	}
	if len(f.r.errors) > 0 {
		return nil, f.r.sortedErrors()
	}
	return f.scenario.Rules, nil
}

// compileRules compiles the rules of a file and checks its figures. Rules and figures refer to all cells of
// the file, regardless of flags. If flags select or change cells, compileRules expands the file again without
// flags.
func (f *source) compileRules(o Options) {
	if len(f.r.errors) > 0 || len(f.expansion.doc.Verdicts)+len(f.expansion.doc.Claims)+len(f.expansion.doc.Figures) == 0 && !f.expansion.hasStyle() {
		return
	}
	x := f.expansion
	if o.Tier == Quick || o.Mode != "" || o.Case != "" || len(o.Systems)+len(o.Set) > 0 {
		withoutFlags := &source{path: f.path, name: f.name, tables: f.tables, r: f.r}
		withoutFlags.parseTree(f.text)
		if withoutFlags.root != nil {
			withoutFlags.expand(nil, Options{})
		}
		if len(f.r.errors) > 0 {
			return
		}
		x = withoutFlags.expansion
	}
	cells := x.f.scenario.Cells
	scope := verdict.Scope{Cells: x.allCells, Columns: x.f.scenario.Asked(), Reads: x.f.scenario.Reads(), Watched: !slices.ContainsFunc(cells, func(c run.Cell) bool { return c.Settings.Observe == 0 })}
	for i, fig := range x.doc.Figures {
		path := element("figure", i)
		for _, p := range fig.Check(scope) {
			f.r.add(x.originOf(join(path, p.Key), -1), "%s", p.Text)
		}
		for _, p := range fig.Ignored() {
			f.r.warn(x.originOf(join(path, p.Key), -1), p.Text)
		}
		if fig.Published != "" && !f.fromManifest {
			if _, err := fs.Stat(raftzab.Beside(f.path), fig.Published); err != nil {
				f.r.add(x.originOf(path+".published", -1), "the file %s does not exist; put it into the scenario's folder", fig.Published)
			}
			f.warnIfOutside(filepath.Join(filepath.Dir(f.path), fig.Published))
		}
		if slices.ContainsFunc(x.doc.Figures[:i], func(o figure.Figure) bool { return o.Name == fig.Name }) {
			f.r.add(x.originOf(path+".name", -1), "%q is listed twice; give each figure its own name", fig.Name)
		}
	}
	if len(f.r.errors) == 0 && !f.fromManifest && x.hasStyle() {
		x.checkStyle()
	}
	for i, v := range x.doc.Verdicts {
		path := element("verdict", i)
		if !slices.Contains(x.doc.Claims, v.Claim) {
			f.r.add(x.originOf(path+".claim", -1), "%q is not in claims; add it there, or remove this verdict", v.Claim)
		}
		if (v.Limited == "") != (v.Limit == "") {
			f.r.add(x.originOf(path, -1), "needs both limited and limit, or neither; limit describes the rule limited in words")
		}
		rule, problems := verdict.Compile(verdict.Rule{Claim: v.Claim, Main: v.Main, Says: v.Says, Number: v.Number, N: v.N, Each: v.Each, Holds: v.Holds, Limited: v.Limited, Limit: v.Limit, Refuted: v.Refuted}, scope)
		for _, p := range problems {
			f.r.add(x.originOf(join(path, p.Key), -1), "%s", p.Text)
		}
		f.scenario.Rules = append(f.scenario.Rules, rule)
	}
	for i, id := range x.doc.Claims {
		if !f.fromManifest && !slices.ContainsFunc(x.doc.Verdicts, func(v verdictSpec) bool { return v.Claim == id }) {
			f.r.add(x.originOf("claims", i), "%s has no verdict; add a [[verdict]] with claim = %q, or remove it", id, id)
		}
	}
}

// Alike reports whether two scenario texts define the same runs and rules. It ignores wording, comments,
// layout, the order of sections, figures, minutes and the quick tier.
func Alike(a, b []byte) bool {
	var trees [2]map[string]any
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
		trees[i] = tree
	}
	return reflect.DeepEqual(trees[0], trees[1])
}

// Reword replaces the scenario text in d with the given text, and updates the wording of the verdicts. The
// old and the new text must have the same runs and rules; see Alike.
func Reword(d *results.Data, text []byte) error {
	var before, after struct {
		Verdicts []struct{ Claim, Says, Holds, Limit, Number string } `toml:"verdict"`
	}
	if err := errors.Join(toml.Unmarshal([]byte(d.Manifest.Text), &before), toml.Unmarshal(text, &after)); err != nil {
		return fmt.Errorf("cannot read the scenario: %w", err)
	}
	for _, verdicts := range [][]results.Verdict{d.Manifest.Verdicts, d.Run.Verdicts} {
		for i := range verdicts {
			v := &verdicts[i]
			for j, old := range before.Verdicts {
				if old.Claim != v.Claim || old.Says != v.Says || old.Holds != v.Rule {
					continue
				}
				v.Says = after.Verdicts[j].Says
				if v.Limit != "" {
					v.Limit = after.Verdicts[j].Limit
				}
				if v.Number != "" {
					v.Number = after.Verdicts[j].Number
				}
				break
			}
		}
	}
	d.Manifest.Text = string(text)
	return nil
}
