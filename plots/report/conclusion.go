package report

import (
	"slices"
	"strings"

	"raftzab/internal/analysis/conclusion"
	"raftzab/internal/files/owned"
	"raftzab/internal/study/store"
)

// Conclusion returns the summary with which the page begins, and the command experiments ends. It returns nil if the results
// lack a main question. It also returns nil for the reference results, which it would only compare with themselves.
func (r *Report) Conclusion() *conclusion.Conclusion {
	if owned.IsReference(r.dir) {
		return nil
	}
	var scenarios []conclusion.Scenario
	for _, s := range r.Ran() {
		if s.isBuiltIn() {
			scenarios = append(scenarios, conclusion.Scenario{Data: s.Data, Question: s.question, Safety: s.safety})
		}
	}
	var claims []conclusion.Claim
	for _, c := range r.Claims {
		claims = append(claims, conclusion.Claim{ID: c.ID, Status: c.Status(), HasVerdict: c.hasVerdict()})
	}
	return conclusion.Of(scenarios, claims)
}

// completion returns the command that runs all trials of a scenario, or "" if neither the tier nor --mode has omitted any.
func completion(s *Scenario) string {
	if !slices.Contains(s.Data.Manifest.Flags, "--tier quick") && s.Data.Run.Omitted == nil {
		return ""
	}
	whole := *s.Data
	whole.Manifest.Flags = slices.DeleteFunc(slices.Clone(whole.Manifest.Flags), func(flag string) bool {
		return strings.HasPrefix(flag, "--tier ") || strings.HasPrefix(flag, "--mode ")
	})
	return store.Command(&whole)
}

// fullTime returns words such as "about 3 min" for all trials of a scenario, or "" if its file does not say.
func fullTime(s *Scenario) string {
	if s.Minutes == 0 {
		return ""
	}
	return "about " + minutes(s.Minutes)
}
