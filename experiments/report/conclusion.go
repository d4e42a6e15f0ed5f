package report

import (
	"slices"
	"strings"

	"raftzab/experiments/conclusion"
	"raftzab/experiments/store"
)

// Conclusion returns the summary that the page shows, and that ends the command experiments. It returns nil if the results
// lack a main scenario. It also returns nil for the reference results, which it would only compare with themselves.
func (r *Report) Conclusion() *conclusion.Conclusion {
	if isReference(r) {
		return nil
	}
	var scenarios []conclusion.Scenario
	for _, s := range r.Ran() {
		if s.isBuiltIn() {
			scenarios = append(scenarios, s.concluded())
		}
	}
	return conclusion.Of(scenarios, r.standings())
}

func (s *Scenario) concluded() conclusion.Scenario {
	return conclusion.Scenario{Data: s.Data, Question: s.question, Safety: s.safety}
}

// alarmsOf returns the facts that belong above the answers. It omits violations, which the page links to their scenarios.
func alarmsOf(c *conclusion.Conclusion) (texts []string) {
	if c == nil {
		return nil
	}
	for _, f := range c.Facts {
		if f.IsAlarm && f.Label != conclusion.SafetyLabel {
			texts = append(texts, f.Text)
		}
	}
	return texts
}

// completion returns the command that runs all trials of a scenario and updates the report.
func completion(s *Scenario) string {
	if s.Data == nil {
		return s.Command() + " --report"
	}
	whole := *s.Data
	whole.Manifest.Flags = slices.DeleteFunc(slices.Clone(whole.Manifest.Flags), func(flag string) bool {
		return strings.HasPrefix(flag, "--tier ") || strings.HasPrefix(flag, "--mode ")
	})
	return store.Command(&whole) + " --report"
}

// omitsTrials reports whether the tier or --mode has omitted trials of a scenario.
func omitsTrials(s *Scenario) bool {
	return slices.Contains(s.Data.Manifest.Flags, "--tier quick") || s.Data.Run.Omitted != nil
}

// fullTime returns words such as "about 3 min" for all trials of a scenario, or "" if its file does not say.
func fullTime(s *Scenario) string {
	if s.Minutes == 0 {
		return ""
	}
	return "about " + minutes(s.Minutes)
}
