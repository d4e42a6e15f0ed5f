package report

import (
	"testing"

	"raftzab/internal/analysis/conclusion"
	"raftzab/results"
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
