package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/scenario"
	"raftzab/results"
)

// A Claim is a statement about the protocols, together with its overall verdict from all results.
type Claim struct {
	scenario.Claim
	Verdict string      // holds, holds with a limit, refuted, undecided or not measured
	But     []string    // caveats: the limits of the verdict, and any missing results
	Parts   []Part      // verdicts of the rules: the main rule first, then in scenario order
	By      []*Scenario // scenarios that test the claim, with or without results
}

// A Part is the verdict of one rule on a claim. The rule belongs to the named scenario.
type Part struct {
	Scenario string
	results.Verdict
}

// Overall returns the verdict on a claim and a list of caveats. If there is a main rule, that rule decides
// alone. The caveats then state the limit of the main rule, or why the main rule could not decide. They also
// list the other rules that are refuted.
//
// Without a main rule, all parts decide. The claim holds if all parts hold. It holds with a limit if only
// some parts hold, or if any part holds with a limit. Otherwise the claim is refuted if any part is refuted.
// The caveats list every part whose verdict is not "holds".
func Overall(parts []Part) (verdict string, caveats []string) {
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
				caveats = append(caveats, capitalize(reason)+".")
			}
			continue
		case main && p.Verdict.Verdict != results.Refuted:
			continue
		}
		switch p.Verdict.Verdict {
		case results.Limited:
			caveats = append(caveats, fmt.Sprintf("With a limit: %s (%s: %s)", p.Says, p.Scenario, p.Limit))
		case results.Refuted:
			caveats = append(caveats, fmt.Sprintf("Refuted: %s (%s)", p.Says, p.Scenario))
		case results.Undecided:
			caveats = append(caveats, fmt.Sprintf("Undecided: %s (%s)", p.Says, p.Scenario))
		case results.NotMeasured:
			caveats = append(caveats, fmt.Sprintf("Not measured: %s (%s: %s)", p.Says, p.Scenario, p.Reason))
		}
	}
	switch {
	case deciding > 0 && of[results.Holds] == deciding:
		return results.Holds, caveats
	case of[results.Holds]+of[results.Limited] > 0:
		return results.Limited, caveats
	case of[results.Refuted] > 0:
		return results.Refuted, caveats
	case of[results.Undecided] > 0:
		return results.Undecided, caveats
	}
	return results.NotMeasured, caveats
}

// storyByClaim maps the ID of a claim to the story that demonstrates the claim in the command "raftzab lab".
var storyByClaim = map[string]string{
	"R3": "old-leader", "R4": "split-vote", "R7": "partition", "R10": "figure-8", "R11": "split-vote",
	"D2": "stale-read", "D3": "stale-read", "D4": "observer", "E1": "better-vote", "E3": "finalize-wait", "E6": "split-vote",
}

// Story returns the name of the story that demonstrates the claim in the command "raftzab lab". It returns ""
// if there is no story.
func (c *Claim) Story() string { return storyByClaim[c.ID] }

// Main returns the part that holds the verdict of the main rule, or nil if there is no main rule.
func (c *Claim) Main() *Part {
	i := slices.IndexFunc(c.Parts, func(p Part) bool { return p.Main })
	if i < 0 {
		return nil
	}
	return &c.Parts[i]
}

// collectClaims collects the parts of each claim from the scenarios.
func collectClaims(scenarios []*Scenario) (all []*Claim) {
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
func (c *Claim) missingResults() (caveats []string) {
	var notRun, stale []string
	for _, s := range c.By {
		if s.Data == nil {
			notRun = append(notRun, s.Name)
		} else if s.Stale {
			stale = append(stale, s.Name)
		}
	}
	if len(c.By) == 0 {
		caveats = append(caveats, "No scenario tests it.")
	}
	if len(notRun) > 0 {
		caveats = append(caveats, "Not run: "+strings.Join(notRun, ", ")+".")
	}
	if len(stale) > 0 {
		caveats = append(caveats, "Run from an earlier version of the file: "+strings.Join(stale, ", ")+".")
	}
	return caveats
}
