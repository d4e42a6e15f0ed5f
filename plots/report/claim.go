package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/scenario"
	"raftzab/results"
)

// A Claim is a claim together with the verdict of all results on it.
type Claim struct {
	scenario.Claim
	Verdict string      // holds, holds with a limit, refuted, undecided or not measured
	But     []string    // limits of the verdict, and missing results
	Parts   []Part      // the main part first, then in scenario order
	By      []*Scenario // scenarios that test the claim, with or without results
}

// A Part is the verdict of one rule of one scenario on a claim.
type Part struct {
	Scenario string
	results.Verdict
}

// Overall returns the verdict on a claim. If there is a main rule, it decides alone. The result but then
// holds the rule's limit or its reason for not deciding, and the other rules that are refuted.
//
// Without a main rule, all parts decide. The claim holds if all parts hold. It holds with a limit if only
// some parts hold, or if any part holds with a limit. Otherwise it is refuted if any part is refuted. The
// result but names every part whose verdict is not "holds".
func Overall(parts []Part) (verdict string, but []string) {
	main := slices.ContainsFunc(parts, func(p Part) bool { return p.Main })
	of, deciding := map[string]int{}, 0
	for _, p := range parts {
		if p.Main || !main {
			of[p.Verdict.Verdict]++
			deciding++
		}
		switch {
		case p.Main:
			if reason := cmp.Or(p.Limit, p.Reason); reason != "" {
				but = append(but, capitalize(reason)+".")
			}
			continue
		case main && p.Verdict.Verdict != results.Refuted:
			continue
		}
		switch p.Verdict.Verdict {
		case results.Limited:
			but = append(but, fmt.Sprintf("With a limit: %s (%s: %s)", p.Says, p.Scenario, p.Limit))
		case results.Refuted:
			but = append(but, fmt.Sprintf("Refuted: %s (%s)", p.Says, p.Scenario))
		case results.Undecided:
			but = append(but, fmt.Sprintf("Undecided: %s (%s)", p.Says, p.Scenario))
		case results.NotMeasured:
			but = append(but, fmt.Sprintf("Not measured: %s (%s: %s)", p.Says, p.Scenario, p.Reason))
		}
	}
	switch {
	case deciding > 0 && of[results.Holds] == deciding:
		return results.Holds, but
	case of[results.Holds]+of[results.Limited] > 0:
		return results.Limited, but
	case of[results.Refuted] > 0:
		return results.Refuted, but
	case of[results.Undecided] > 0:
		return results.Undecided, but
	}
	return results.NotMeasured, but
}

// stories maps claim IDs to the stories of raftzab lab that demonstrate them.
var stories = map[string]string{
	"R3": "old-leader", "R4": "split-vote", "R7": "partition", "R10": "figure-8", "R11": "split-vote",
	"D2": "stale-read", "D3": "stale-read", "D4": "observer", "E1": "better-vote", "E3": "finalize-wait", "E6": "split-vote",
}

// Story returns the story of raftzab lab that demonstrates the claim, or "" if there is none.
func (c *Claim) Story() string { return stories[c.ID] }

// Main returns the part of the main rule, or nil.
func (c *Claim) Main() *Part {
	i := slices.IndexFunc(c.Parts, func(p Part) bool { return p.Main })
	if i < 0 {
		return nil
	}
	return &c.Parts[i]
}

// claims collects the parts of each claim from the scenarios.
func claims(scenarios []*Scenario) (all []*Claim) {
	for _, c := range scenario.Claims {
		claim := &Claim{Claim: c}
		for _, s := range scenarios {
			if !s.tests(c.ID) {
				continue
			}
			claim.By = append(claim.By, s)
			for _, v := range s.Verdicts() {
				if v.Claim == c.ID {
					claim.Parts = append(claim.Parts, Part{s.Name, v})
				}
			}
		}
		slices.SortStableFunc(claim.Parts, func(a, b Part) int { // The main part comes first.
			switch {
			case a.Main && !b.Main:
				return -1
			case b.Main && !a.Main:
				return 1
			}
			return 0
		})
		claim.Verdict, claim.But = Overall(claim.Parts)
		claim.But = append(claim.But, claim.missingResults()...)
		all = append(all, claim)
	}
	return all
}

// missingResults returns notes on results that are missing or stale.
func (c *Claim) missingResults() (but []string) {
	var notRun, stale []string
	for _, s := range c.By {
		if s.Data == nil {
			notRun = append(notRun, s.Name)
		} else if s.Stale {
			stale = append(stale, s.Name)
		}
	}
	if len(c.By) == 0 {
		but = append(but, "No scenario tests it.")
	}
	if len(notRun) > 0 {
		but = append(but, "Not run: "+strings.Join(notRun, ", ")+".")
	}
	if len(stale) > 0 {
		but = append(but, "Run from an earlier version of the file: "+strings.Join(stale, ", ")+".")
	}
	return but
}
