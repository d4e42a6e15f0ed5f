package runner

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/estimate"
	"raftzab/analysis/warning"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// compareVerdicts compares the stored verdicts with newly computed verdicts. It checks only verdicts that are
// based on reproducible data.
func (v *verifier) compareVerdicts(t *verifyTarget, fresh []results.Verdict) {
	for _, stored := range t.stored.Manifest.Verdicts {
		what := fmt.Sprintf("verdict on %s in %s: %s", stored.Claim, t.dir, stored.Says)
		i := slices.IndexFunc(fresh, func(c results.Verdict) bool { return c.Claim == stored.Claim && c.Says == stored.Says })
		if i < 0 {
			v.addCheck(what, &t.stored.Manifest, stored.Verdict, "no such rule in the scenario")
			continue
		}
		a, b := stored.Verdict, fresh[i].Verdict
		before, now := stored.Numbers, fresh[i].Numbers
		if t.fromOtherProgram() {
			before = warning.WithBracketsOf(now, before)
			switch revised := warning.RevisedNumbers(before, now); {
			case t.damaged || t.differs:
			case revised != nil:
				v.explainRevised(t.dir, revised, a, b)
				before = warning.WithoutNumbers(before, revised)
				now = warning.WithoutNumbers(now, revised)
			case differInIntervals(before, now):
				v.explainMethod(t.dir, "confidence intervals are now computed differently; see raftzab manual measurement", a != b)
			case a == results.Limited && b == results.Undecided:
				v.explainMethod(t.dir, `"holds with a limit" now requires evidence of an exception; see raftzab manual verdicts`, true)
			}
			before, now = portableEvidence(before), portableEvidence(now)
		}
		for j := range max(len(before), len(now)) {
			if x, y := evidenceJSON(before, j), evidenceJSON(now, j); a == b && x != y {
				a, b = x, y
			}
		}
		v.addCheck(what, &t.stored.Manifest, a, b)
	}
}

// explainRevised adds the message about the revised numbers of one verdict.
func (v *verifier) explainRevised(dir string, revised []results.Evidence, oldVerdict, newVerdict string) {
	text := dir + ": the data are intact, but the rule for censored trials has changed since this run"
	for _, e := range revised {
		text += fmt.Sprintf("; %s is now %s", e.Of, estimate.OfEvidence(&e).Texts())
	}
	if oldVerdict == newVerdict {
		text += "; the verdict is the same"
	} else {
		v.Explained++
	}
	v.Corrected = append(v.Corrected, text)
}

// differInIntervals reports whether a number has the same value and another interval.
func differInIntervals(before, now []results.Evidence) bool {
	old := map[string]results.Evidence{}
	for _, e := range before {
		old[e.Of] = e
	}
	return slices.ContainsFunc(now, func(e results.Evidence) bool {
		o := old[e.Of]
		return o.Interval != nil && e.Interval != nil && o.Value == e.Value && fmt.Sprint(*o.Interval) != fmt.Sprint(*e.Interval)
	})
}

// explainMethod adds the message about a changed method, once for a folder.
func (v *verifier) explainMethod(dir, change string, verdictDiffers bool) {
	text := dir + ": the data are intact, but " + change
	v.Corrected = lists.AppendNew(v.Corrected, text)
	if verdictDiffers {
		v.Explained++
	}
}

// portableEvidence returns the part of the evidence that all versions compute alike. It leaves out the order, which can depend
// on the intervals.
func portableEvidence(all []results.Evidence) (kept []results.Evidence) {
	for _, e := range all {
		if !strings.Contains(e.Of, "low(") && !strings.Contains(e.Of, "high(") {
			kept = append(kept, results.Evidence{Of: e.Of, Value: e.Value, N: e.N, Bounds: e.Bounds})
		}
	}
	slices.SortFunc(kept, func(a, b results.Evidence) int { return cmp.Compare(a.Of, b.Of) })
	return kept
}

// evidenceJSON returns the i-th piece of evidence in the form of the manifest, or "" if there is none.
func evidenceJSON(all []results.Evidence, i int) string {
	if i >= len(all) {
		return ""
	}
	text, err := json.Marshal(all[i])
	if err != nil {
		panic(err) // cannot happen, because the manifest encodes the same type
	}
	return string(text)
}
