package scenario

import (
	"reflect"
	"slices"

	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/text/tomltree"
	"raftzab/plots/figure"
)

// Figures returns the figures that the scenario declares, or the default figures if it declares none.
func (s *Scenario) Figures() []figure.Figure {
	f, err := figure.Read(string(Effective(s)))
	if err == nil && f.Figures != nil {
		return f.Figures
	}
	d := s.withoutTrials()
	scope := verdict.ScopeOf(d)
	scope.Reads = s.Reads()
	return figure.Default(scope, figure.FactsOf(d))
}

// withoutTrials returns results that have only the cells, as the manifest will have them.
func (s *Scenario) withoutTrials() *results.Data {
	d := &results.Data{Manifest: results.Manifest{Added: s.Added, Text: string(Effective(s))}}
	for i := range s.Cells {
		c, _ := StoredCell(&s.Cells[i]) // the runner reports the error when the cell runs
		d.Manifest.Cells = append(d.Manifest.Cells, c)
	}
	return d
}

// hasFigure reports whether one of the file's own figures meets a condition.
func (x *expansion) hasFigure(meets func(*figure.Figure) bool) bool {
	return slices.ContainsFunc(x.doc.Figures, func(f figure.Figure) bool { return meets(&f) })
}

// hasStyle reports whether the file has a style key, in [style] or in a figure.
func (x *expansion) hasStyle() bool {
	isSet := func(f figure.Figure) bool { return !reflect.ValueOf(f.Style).IsZero() }
	return isSet(figure.Figure{Style: x.doc.Style}) || slices.ContainsFunc(x.doc.Figures, isSet)
}

// checkStyle reports the errors in the style keys.
func (x *expansion) checkStyle() {
	s := x.f.scenario
	for _, p := range Source(s).CheckStyle(s.Figures()) {
		path := join("style", p.Key)
		if p.Figure >= 0 {
			path = join(element("figure", p.Figure), p.Key)
		}
		x.f.r.add(x.originOfEntry(path, p.Entry), "%s", p.Text)
	}
}

// checkTrials reports the figures that choose a trial that does not run. If the flag --trials has removed that trial, the other
// figures are still useful, so the report is a warning.
func (x *expansion) checkTrials(o Options) {
	var source *figure.Source
	for i := range x.doc.Figures {
		f := &x.doc.Figures[i]
		if f.Trial == nil {
			continue
		}
		if source == nil {
			source = figure.NewSource(x.f.scenario.withoutTrials(), figure.File{})
		}
		for _, p := range source.CheckTrial(f) {
			at := x.originOf(join(element("figure", i), p.Key), -1)
			if o.Trials == 0 {
				x.f.r.add(at, "%s", p.Text)
			} else if o.Trials == x.o.Trials { // otherwise x has the cells without the flags
				x.f.r.warn(at, p.Text)
			}
		}
	}
}

// warnOfGaps warns of the figures and rules that will lack some values, and rejects those that would lack a whole column.
func (x *expansion) warnOfGaps() {
	source := figure.NewSource(x.f.scenario.withoutTrials(), figure.File{})
	for i := range x.doc.Figures {
		f := &x.doc.Figures[i]
		for _, p := range source.Void(f) {
			x.f.r.add(x.originOf(element("figure", i)+"."+p.Key, -1), "%s", p.Text)
		}
		for _, p := range source.Foresee(f) {
			x.f.r.warn(x.originOf(element("figure", i)+"."+p.Key, -1), "figure "+f.Name+": "+p.Text)
		}
		for _, p := range source.Unmeasured(f) {
			x.f.r.advise(x.originOf(element("figure", i)+"."+p.Key, -1), "figure "+f.Name+" "+p.Text)
		}
	}
	for i, v := range x.doc.Verdicts {
		for _, rule := range []struct{ key, text string }{{"holds", v.Holds}, {"limited", v.Limited}, {"refuted", v.Refuted}} {
			for _, text := range source.VoidInRule(rule.text) {
				x.f.r.add(x.originOf(join(element("verdict", i), rule.key), -1), "%s", text)
			}
			for _, text := range source.UnmeasuredInRule(rule.text) {
				x.f.r.advise(x.originOf(join(element("verdict", i), rule.key), -1), "the rule "+text)
			}
		}
	}
}

// originOfEntry returns the origin of a name in the list or table at path. If there is no such name, it returns
// the origin of the key.
func (x *expansion) originOfEntry(path, name string) origin {
	steps, _ := tomltree.ParsePath(path)
	n, found := x.f.root.Find(steps)
	if t, is := n.Value.(*table); found && is && t.Get(name) != nil {
		return t.Get(name).At
	}
	list, _ := n.Value.([]*node)
	return x.originOf(path, slices.IndexFunc(list, func(e *node) bool { return e.Value == name }))
}
