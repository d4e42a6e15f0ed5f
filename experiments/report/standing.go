package report

import (
	"fmt"
	"slices"

	"raftzab"
	"raftzab/analysis/outline"
	"raftzab/analysis/published"
	"raftzab/experiments/conclusion"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
)

// standing says how the results bear on the reference verdict of a claim. A built-in side rule cannot contradict it,
// because it can have exceptions in the reference results too. Nor does missing a limit that the reference found.
func (c *Claim) standing(reference string) conclusion.Standing {
	has := func(parts []Part, verdict string) bool {
		return slices.ContainsFunc(decidingParts(parts), func(p Part) bool {
			return p.Verdict.Verdict == verdict && (p.Main || !slices.Contains(raftzab.ScenarioNames(), p.Scenario))
		})
	}
	outcomes := c.outcomes()
	switch {
	case !slices.ContainsFunc(outcomes, func(p Part) bool { return p.Verdict.Verdict != results.NotMeasured }):
		return conclusion.Untested
	case c.Verdict == reference && reference != results.Undecided && c.Main() != nil && !slices.ContainsFunc(c.By, c.hasOtherRules):
		return conclusion.Confirmed
	case reference != results.Refuted && has(outcomes, results.Refuted),
		reference == results.Holds && has(c.Parts, results.Limited),
		reference == results.Refuted && (c.Verdict == results.Holds || c.Verdict == results.Limited):
		return conclusion.Contradicted
	}
	return conclusion.Consistent
}

// hasOtherRules reports whether a scenario decides the claim by rules that no built-in scenario has. They may ask for less,
// so they cannot confirm the reference verdict.
func (c *Claim) hasOtherRules(s *Scenario) bool {
	rules := s.mainRules(c.ID)
	hasSame := func(builtIn *Scenario) bool {
		return (rules != nil || builtIn.Name == s.Name) && slices.Equal(builtIn.mainRules(c.ID), rules)
	}
	decides := rules != nil || slices.Contains(raftzab.ScenarioNames(), s.Name)
	return s.Data != nil && decides && !slices.ContainsFunc(builtInScenarios(), hasSame)
}

// mainRules describes the main rules on a claim, without their wording and layout.
func (s *Scenario) mainRules(claim string) (all []string) {
	for _, r := range s.rules {
		if r.Claim == claim && r.Main {
			all = append(all, fmt.Sprint(outline.RuleSum(r.Holds, r.Limited, r.Refuted), r.N, r.Each))
		}
	}
	return all
}

// standings returns the built-in claims as the summary needs them.
func (r *Report) standings() (all []conclusion.Claim) {
	for _, c := range r.Claims {
		all = append(all, conclusion.Claim{ID: c.ID, Says: c.Says, Status: c.Status(), Standing: c.standing(published.Verdict(c.ID))})
	}
	return all
}

func isReference(r *Report) bool { return owned.IsReference(r.dir) }

// A claimTopic is a group of claims, as the page shows it.
type claimTopic struct {
	Title   string
	Rows    []claimRow
	Tallies []Tally // of the outcomes
	IsOpen  bool
}

type claimRow struct {
	Claim     *Claim
	Reference string // the reference verdict; empty for own claims, and in the reference results themselves
	Outcome   string // the standing if there is a reference verdict, and otherwise the status
}

// claimTopics returns the own claims and then the built-in ones. Topics with own or contradicted claims start unfolded.
func claimTopics(r *Report) (all []claimTopic) {
	order := slices.Clone(severity)
	for _, standing := range conclusion.Standings {
		order = append(order, string(standing))
	}
	for _, g := range slices.Concat(ownGroups(r), r.Groups()) {
		t := claimTopic{Title: g.Title}
		for _, c := range g.Claims {
			row := claimRow{Claim: c, Outcome: c.Status()}
			if !isOwnClaim(c.ID) && !isReference(r) {
				row.Reference = published.Verdict(c.ID)
				row.Outcome = string(c.standing(row.Reference))
			}
			t.add(row)
		}
		slices.SortStableFunc(t.Tallies, func(a, b Tally) int {
			return slices.Index(order, a.Verdict) - slices.Index(order, b.Verdict)
		})
		all = append(all, t)
	}
	return all
}

func (t *claimTopic) add(row claimRow) {
	t.Rows = append(t.Rows, row)
	t.IsOpen = t.IsOpen || isOwnClaim(row.Claim.ID) || row.Outcome == string(conclusion.Contradicted)
	i := slices.IndexFunc(t.Tallies, func(n Tally) bool { return n.Verdict == row.Outcome })
	if i < 0 {
		i, t.Tallies = len(t.Tallies), append(t.Tallies, Tally{Verdict: row.Outcome})
	}
	t.Tallies[i].N++
}
