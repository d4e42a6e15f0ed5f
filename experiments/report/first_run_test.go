package report

import (
	"slices"
	"strings"
	"testing"

	"raftzab/internal/testenv/need"
)

func TestTheFoundationsGiveTheWholeOpeningAndEveryVerdict(t *testing.T) {
	need.Slow(t)
	whole, some := asFirstRun(t), asFirstRun(t)
	whole.Scenarios = slices.DeleteFunc(whole.Scenarios, func(s *Scenario) bool { return s.Name == "observers" })
	some.Scenarios = slices.DeleteFunc(some.Scenarios, func(s *Scenario) bool { return !slices.Contains(Foundations(), s.Name) })
	for i, c := range collectClaims(some.Scenarios) {
		if c.Verdict != whole.Claims[i].Verdict {
			t.Errorf("%s is %s instead of %s", c.ID, c.Verdict, whole.Claims[i].Verdict)
		}
	}
	openingOf := func(r *Report) string { // after the summary, which counts the trials
		_, text, _ := strings.Cut(html(t, r), `class="explanation"`)
		text, _, _ = strings.Cut(text, `id="claims"`)
		return text
	}
	if openingOf(some) != openingOf(whole) {
		t.Error("the opening needs a scenario that openingScenarios lacks")
	}
}
