package scenario

import (
	"slices"

	"raftzab/analysis/warning"
	"raftzab/internal/text/tomltree"
)

// Advice returns remarks on the values that a run will lack, and the warnings that follow from the settings. Each remark has a
// line number. The scenario still runs, because the user may want to see the effect.
func (s *Scenario) Advice() Problems {
	return slices.Concat(s.advice, s.foreseenWarnings(false))
}

// CompleteAdvice is like Scenario.Advice, for scripts. It has the warnings of all columns.
func CompleteAdvice(s *Scenario) Problems {
	return slices.Concat(s.advice, s.foreseenWarnings(true))
}

// foreseenWarnings returns the warnings that the results will have because of their settings.
func (s *Scenario) foreseenWarnings(ofAllColumns bool) (problems Problems) {
	d := s.withoutTrials()
	d.Manifest.Tables, d.Manifest.Text = s.Tables, string(s.Text)
	for _, set := range s.sets {
		d.Manifest.Flags = append(d.Manifest.Flags, "--set "+set)
	}
	var used []string
	for _, f := range s.Figures() {
		used = append(used, f.Columns()...)
	}
	for _, r := range s.Rules {
		used = append(used, warning.ColumnsIn(r.Holds, r.Limited, r.Refuted)...)
	}
	for _, w := range warning.Foresee(d.Manifest, used, ofAllColumns) {
		problems = append(problems, Problem{File: s.Path, Line: s.lineOf(w.Key), Key: w.Key, Text: w.String()})
	}
	return problems
}

// lineOf returns the line of a key, or of the first case that sets it. If the file lacks the key, it returns the line of its section, or 0.
func (s *Scenario) lineOf(key string) int {
	if s.keys == nil {
		return 0
	}
	if sweep := s.keys.Value.(*table).Get("sweep"); sweep != nil {
		if t, ok := sweep.Value.(*table); ok && t.Get(key) != nil {
			return t.Get(key).At.Line
		}
	}
	steps, _ := tomltree.ParsePath(key)
	n, isFound := s.keys.Find(steps)
	if i := slices.IndexFunc(s.caseSets, func(a assignment) bool { return a.Path == key }); !isFound && i >= 0 {
		n = s.caseSets[i].Value
	}
	return n.At.Line
}
