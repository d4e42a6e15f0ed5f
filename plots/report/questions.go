package report

import (
	"io/fs"
	"slices"
	"strings"

	"raftzab"
	"raftzab/internal/scenario/headline"
	"raftzab/internal/scenario/outline"
)

// A question is one of the three main questions at the top of the page.
type question struct {
	Scenario *Scenario
	Figure   *Figure

	headline.Answer // empty if the results do not use the built-in settings
}

// questionsOf returns the questions whose figures are in the results.
func questionsOf(r *Report) (all []question) {
	for _, name := range headline.Scenarios {
		s, f := r.figureOf(name)
		if f == nil || f.SVG == nil || f.Table == nil {
			continue
		}
		q := question{Scenario: s, Figure: f}
		if s.isBuiltIn() {
			q.Answer = headline.Answers[name]
		}
		all = append(all, q)
	}
	return all
}

// figureOf returns the scenario with the given name, and the scenario's figure with the same name. Both
// results are nil if that figure does not exist.
func (r *Report) figureOf(name string) (*Scenario, *Figure) {
	for _, s := range r.Scenarios {
		for i := range s.Figures {
			if s.Name == name && s.Figures[i].Name == name {
				return s, &s.Figures[i]
			}
		}
	}
	return nil, nil
}

// isBuiltIn reports whether s ran with the unchanged settings of the built-in scenario of the same name.
func (s *Scenario) isBuiltIn() bool {
	text, err := fs.ReadFile(raftzab.Scenarios, s.Name+".toml")
	changed := slices.ContainsFunc(s.Data.Manifest.Flags, func(flag string) bool { return strings.HasPrefix(flag, "--set") })
	return err == nil && !changed && outline.Alike([]byte(s.Text), text)
}

// Terms explains the words of the answers.
func (question) Terms() string { return headline.Terms }
