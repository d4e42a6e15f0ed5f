package report

import (
	"fmt"
	"slices"
	"testing"

	"raftzab/experiments/conclusion"
	"raftzab/internal/results"
)

func TestARunConfirmsOrContradictsTheReferenceVerdict(t *testing.T) {
	const holds, limited, refuted, open = results.Holds, results.Limited, results.Refuted, results.NotMeasured
	for _, c := range []struct {
		reference, main, inSample, side string
		want                            conclusion.Standing
	}{
		{holds, holds, "", refuted, conclusion.Confirmed},
		{limited, limited, "", open, conclusion.Confirmed},
		{limited, holds, "", open, conclusion.Consistent},
		{holds, open, holds, open, conclusion.Consistent},
		{holds, open, "", limited, conclusion.Consistent},
		{holds, "", "", holds, conclusion.Consistent},
		{holds, "", "", refuted, conclusion.Consistent},
		{results.Undecided, results.Undecided, "", open, conclusion.Consistent},
		{holds, limited, "", holds, conclusion.Contradicted},
		{limited, refuted, "", holds, conclusion.Contradicted},
		{holds, open, refuted, holds, conclusion.Contradicted},
		{refuted, holds, "", holds, conclusion.Contradicted},
		{holds, open, "", open, conclusion.Untested},
	} {
		main := results.Verdict{Main: true, Verdict: c.main}
		s := &Scenario{Name: "hops"}
		if c.inSample != "" {
			s.sample = map[ruleKey]results.Verdict{keyOf(&main): {Main: true, Verdict: c.inSample}}
		}
		claim := &Claim{By: []*Scenario{s}, Parts: []Part{{s.Name, main}, {s.Name, results.Verdict{Rule: "side", Verdict: c.side}}}}
		if c.main == "" {
			claim.Parts = claim.Parts[1:]
		}
		claim.Verdict, _ = Overall(claim.Parts)
		if got := claim.standing(c.reference); got != c.want {
			t.Errorf("%+v: the claim is %s", c, got)
		}
	}
}

func TestAContradictedClaimIsUnfolded(t *testing.T) {
	dir, files := writeResults(t)
	r := read(t, dir, files)
	wantInOrder(t, html(t, r), `open><summary><h3>What Raft promises`, "contradicted: 1", "After a leader crash",
		"Reference</small> holds<", "contradicted<", `id="R3"`, "<b>refuted</b>", `"topic"><summary><h3>How requests`)
	wantInOrder(t, string(r.Markdown()), "Contradicted: R3.")
}

func TestOnlyTheBuiltInRulesConfirmAReferenceVerdict(t *testing.T) {
	for _, builtIn := range builtInScenarios() {
		i := slices.IndexFunc(builtIn.rules, func(r ruleHeader) bool { return r.Main })
		if i < 0 {
			continue
		}
		for _, c := range []struct {
			name, set string
			want      conclusion.Standing
		}{
			{builtIn.Name, "says=Other words.", conclusion.Confirmed},
			{"copy", "says=Other words.", conclusion.Confirmed},
			{"copy", "holds=1 > 0", conclusion.Consistent},
			{builtIn.Name, "holds=1 > 0", conclusion.Consistent},
			{builtIn.Name, "limited=1 > 0", conclusion.Consistent},
			{builtIn.Name, "n=999999", conclusion.Consistent},
			{builtIn.Name, "main=false", conclusion.Consistent},
		} {
			flags := []string{fmt.Sprintf("--set verdict[%d].%s", i, c.set)}
			s := &Scenario{Name: c.name, Text: builtIn.Text, Data: &results.Data{Manifest: results.Manifest{Flags: flags}}}
			if err := s.parseHeader(s.Name); err != nil {
				t.Fatal(err)
			}
			main := Part{s.Name, results.Verdict{Main: true, Verdict: results.Holds}}
			claim := &Claim{By: []*Scenario{s}, Parts: []Part{main}, Verdict: results.Holds}
			claim.ID = builtIn.rules[i].Claim
			if got := claim.standing(results.Holds); got != c.want {
				t.Errorf("%s as %s with %s: the claim is %s, want %s", builtIn.Name, c.name, flags, got, c.want)
			}
		}
	}
}
