package report

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/outline"
	"raftzab/internal/results"
)

// A Claim is a statement about the protocols, together with its overall verdict from all results.
type Claim struct {
	outline.Claim
	Verdict string      // holds, holds with a limit, refuted, undecided or not measured
	But     []string    // caveats: limits, false parts and missing results
	Parts   []Part      // verdicts of the rules: main rules first, then in scenario order
	By      []*Scenario // scenarios that test the claim, with or without results

	illustrator *Scenario // the scenario that draws the claim's figure, or nil
	hasFigure   bool      // the page shows that figure
}

// A Part is the verdict of one rule on a claim. The rule belongs to the named scenario.
type Part struct {
	Scenario string
	results.Verdict
}

// severity lists the verdicts from the best to the worst.
var severity = []string{results.Holds, results.Limited, results.NotMeasured, results.Undecided, results.Refuted}

// decidingParts returns the parts of the main rules. If there are none, it returns all parts.
func decidingParts(parts []Part) []Part {
	main := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return !p.Main })
	if len(main) == 0 {
		return parts
	}
	return main
}

// Overall returns the verdict on a claim, which is the worst verdict of its main rules. If there is no main
// rule, all rules count. The caveats describe each of these rules that does not simply hold.
func Overall(parts []Part) (verdict string, caveats []string) {
	if len(parts) == 0 {
		return results.NotMeasured, nil
	}
	verdict = results.Holds
	for _, p := range decidingParts(parts) {
		if slices.Index(severity, p.Verdict.Verdict) > slices.Index(severity, verdict) {
			verdict = p.Verdict.Verdict
		}
		switch p.Verdict.Verdict {
		case results.Limited:
			caveats = append(caveats, "Limit: "+p.Limit+".")
		case results.Refuted:
			caveats = append(caveats, "False: "+p.Says)
		case results.Undecided:
			caveats = append(caveats, "Undecided: "+p.Says)
		case results.NotMeasured:
			caveats = append(caveats, fmt.Sprintf("Not measured: %s (%s)", p.Says, p.Reason))
		}
	}
	return verdict, caveats
}

// conformanceTests lists the claims that restate rules of the Raft paper. Our Raft implements these rules, so
// a measurement can contradict them only through a bug of ours.
var conformanceTests = []string{"R1", "R5", "R8", "R9", "R10"}

const conformanceTopic = "Rules of the Raft paper: conformance tests"

// Main returns the main rule that gives the claim its verdict, or nil if there is no main rule. If several
// have this verdict, it returns the first one.
func (c *Claim) Main() *Part {
	i := slices.IndexFunc(c.Parts, func(p Part) bool { return p.Main && p.Verdict.Verdict == c.Verdict })
	if i < 0 {
		return nil
	}
	return &c.Parts[i]
}

// Exceptions returns the side rules that do not simply hold. It leaves out rules that lack data.
func (c *Claim) Exceptions() []Part {
	return slices.DeleteFunc(slices.Clone(c.Parts), func(p Part) bool {
		is := p.Verdict.Verdict
		return p.Main || c.Main() == nil || is == results.Holds || is == results.NotMeasured
	})
}

// collectClaims returns the built-in claims with their verdicts.
func collectClaims(scenarios []*Scenario) (all []*Claim) {
	for _, c := range outline.Claims {
		all = append(all, judgeClaim(c, scenarios))
	}
	return all
}

// judgeClaim collects the parts of a claim from the scenarios, and gives the claim its verdict.
func judgeClaim(c outline.Claim, scenarios []*Scenario) *Claim {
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
	claim.addMainRulesNotRun()
	slices.SortStableFunc(claim.Parts, func(a, b Part) int { return a.rank() - b.rank() })
	claim.Verdict, claim.But = Overall(claim.Parts)
	claim.But = append(claim.But, claim.missingResults()...)
	return claim
}

// rank orders the parts of a claim: main rules about real servers, other main rules, side rules.
func (p *Part) rank() int {
	switch {
	case !p.Main:
		return 2
	case p.Repeat != results.Nothing:
		return 1
	}
	return 0
}

// addMainRulesNotRun adds the main rules of scenarios without results, if another main rule has a verdict.
// Otherwise one part would decide the whole claim.
func (c *Claim) addMainRulesNotRun() {
	if !slices.ContainsFunc(c.Parts, func(p Part) bool { return p.Main }) {
		return
	}
	for _, s := range c.By {
		for _, p := range s.partsNotRun(c.ID) {
			if s.Data == nil && p.Main {
				c.Parts = append(c.Parts, p)
			}
		}
	}
}

// partsNotRun returns the scenario's rules on a claim, as parts that were not measured.
func (s *Scenario) partsNotRun(claim string) (parts []Part) {
	for _, r := range s.rules {
		if r.Claim == claim {
			v := results.Verdict{Claim: r.Claim, Main: r.Main, Says: r.Says, Rule: r.Holds, N: r.N,
				Verdict: results.NotMeasured, Reason: s.Name + " has not run"}
			parts = append(parts, Part{s.Name, v})
		}
	}
	return parts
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
