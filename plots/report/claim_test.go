package report

import (
	"slices"
	"strings"
	"testing"

	"raftzab/internal/scenario"
	"raftzab/results"
)

func TestOverallCombinesParts(t *testing.T) {
	const holds, limited, refuted, open, not = results.Holds, results.Limited, results.Refuted, results.Undecided, results.NotMeasured
	for _, c := range []struct {
		parts   []string
		want    string
		caveats []string // prefixes of the expected caveats
	}{
		{[]string{}, not, nil},
		{[]string{holds}, holds, nil},
		{[]string{holds, holds}, holds, nil},
		{[]string{holds, limited}, limited, []string{"With a limit: part 1 (b: the limit)"}},
		{[]string{limited, limited}, limited, []string{"With a limit: part 0 (a: the limit)", "With a limit: part 1 (b: the limit)"}},
		{[]string{holds, refuted}, limited, []string{"Refuted: part 1 (b)"}},
		{[]string{limited, refuted}, limited, []string{"With a limit: part 0 (a: the limit)", "Refuted: part 1 (b)"}},
		{[]string{holds, not}, limited, []string{"Not measured: part 1 (b: the reason)"}},
		{[]string{refuted}, refuted, []string{"Refuted: part 0 (a)"}},
		{[]string{refuted, refuted}, refuted, []string{"Refuted: part 0 (a)", "Refuted: part 1 (b)"}},
		{[]string{refuted, not}, refuted, []string{"Refuted: part 0 (a)", "Not measured: part 1 (b: the reason)"}},
		{[]string{holds, open}, limited, []string{"Undecided: part 1 (b)"}},
		{[]string{refuted, open}, refuted, []string{"Refuted: part 0 (a)", "Undecided: part 1 (b)"}},
		{[]string{open, not}, open, []string{"Undecided: part 0 (a)", "Not measured: part 1 (b: the reason)"}},
		{[]string{not, not}, not, []string{"Not measured: part 0 (a: the reason)", "Not measured: part 1 (b: the reason)"}},
	} {
		var parts []Part
		for i, v := range c.parts {
			p := Part{string(rune('a' + i)), results.Verdict{Verdict: v, Says: "part " + string(rune('0'+i))}}
			switch v {
			case limited:
				p.Limit = "the limit"
			case not:
				p.Reason = "the reason"
			}
			parts = append(parts, p)
		}
		got, caveats := Overall(parts)
		if got != c.want || !slices.Equal(caveats, c.caveats) {
			t.Errorf("%v: %s, %q; want %s, %q", c.parts, got, caveats, c.want, c.caveats)
		}
	}
}

func TestTheMainRuleDecidesAlone(t *testing.T) {
	for _, main := range []string{results.Holds, results.Limited, results.Refuted, results.Undecided, results.NotMeasured} {
		limit := map[string]string{results.Limited: "by day"}[main]
		parts := []Part{
			{"a", results.Verdict{Verdict: results.Holds, Says: "This holds."}},
			{"b", results.Verdict{Verdict: main, Main: true, Says: "This decides.", Limit: limit}},
			{"c", results.Verdict{Verdict: results.Refuted, Says: "This is false."}},
			{"d", results.Verdict{Verdict: results.Limited, Says: "This is seldom true."}},
		}
		got, caveats := Overall(parts)
		want := []string{"Refuted: This is false. (c)"}
		if limit != "" {
			want = append([]string{"By day."}, want...)
		}
		if got != main || !slices.Equal(caveats, want) {
			t.Errorf("%s: %s, %q, want %q", main, got, caveats, want)
		}
	}
}

// notYet lists the claims that have no verdict in the committed results. Do not add to this list.
var notYet []string

func TestEveryClaimHasACurrentVerdict(t *testing.T) {
	r, err := Read("../../results/reference", "../../experiments")
	if err != nil {
		t.Fatal(err)
	}
	for _, wrong := range checkVerdictsExist(r, notYet) {
		t.Error(wrong)
	}
	for _, s := range r.Ran() {
		if s.Stale && len(s.Verdicts()) > 0 {
			t.Errorf("the verdicts in results/reference/%s are of an earlier version of experiments/%[1]s.toml; run it again", s.Name)
		}
	}
}

func TestMissingAndUnexpectedVerdictsAreDetected(t *testing.T) {
	var scenarios []*Scenario
	for _, c := range scenario.Claims {
		if c.ID != "R1" {
			scenarios = append(scenarios, &Scenario{Name: "of-" + c.ID, Claims: []string{c.ID}, Data: &results.Data{Manifest: results.Manifest{
				Verdicts: []results.Verdict{{Claim: c.ID, Verdict: results.Refuted}}}}})
		}
	}
	got := checkVerdictsExist(&Report{Claims: collectClaims(scenarios)}, []string{"E6"})
	if len(got) != 2 || !strings.HasPrefix(got[0], "R1 has no verdict") || !strings.HasPrefix(got[1], "E6 has a verdict") {
		t.Errorf("got %q", got)
	}
}

// checkVerdictsExist returns an error message for each claim that lacks a verdict. The argument late lists
// the claims that are expected to have no verdict. If one of these claims has a verdict, that is an error
// too.
func checkVerdictsExist(r *Report, late []string) (wrong []string) {
	for _, c := range r.Claims {
		switch yes := len(c.Parts) > 0; {
		case !yes && !slices.Contains(late, c.ID):
			wrong = append(wrong, c.ID+" has no verdict in the committed results; run a scenario that tests it: "+strings.Join(namesOf(c.By), ", "))
		case yes && slices.Contains(late, c.ID):
			wrong = append(wrong, c.ID+" has a verdict; take it out of notYet")
		}
	}
	return wrong
}

func namesOf(scenarios []*Scenario) (list []string) {
	for _, s := range scenarios {
		list = append(list, s.Name)
	}
	return list
}
