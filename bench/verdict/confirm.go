package verdict

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/results"
)

// Canonical returns the canonical text of rules, from which the seed of a confirmation is derived. The text
// has everything that decides a verdict, but no wording or layout. See docs/reference/manifest.md.
func Canonical(rules []*Rule) string {
	var all []string
	for _, r := range rules {
		text := "claim: " + r.Claim + "\n"
		if r.Main {
			text += "main: true\n"
		}
		text += fmt.Sprintf("n: %d\n", r.N)
		for _, key := range []struct{ name, value string }{
			{"each", strings.Join(slices.Sorted(slices.Values(r.Each)), " ")}, {"holds", r.Holds}, {"limited", r.Limited}, {"refuted", r.Refuted},
		} {
			if key.value != "" {
				text += key.name + ": " + strings.Join(strings.Fields(key.value), " ") + "\n"
			}
		}
		all = append(all, text)
	}
	slices.Sort(all)
	return strings.Join(all, "")
}

// Confirm evaluates the rule with the data of simulated cells only. The verdict is results.Unconfirmable if
// it depends on other cells, because the seed does not determine their data. The argument seed is the seed of
// d.
func (r *Rule) Confirm(d *Data, seed uint64) results.Verdict {
	unseeded := &evaluation{dry: true, scope: r.scope}
	v := r.judge(d, seed, unseeded)
	if unseeded.repeat == "" {
		return v // the rule reads no other cells
	}
	// The rule language has no negation (see docs/verdicts.md). It is therefore enough to make all
	// comparisons on other cells true, and then all false. If both verdicts agree, the other cells do not
	// matter.
	unseeded.dryFalse = true
	if r.judge(d, seed, unseeded).Verdict != v.Verdict {
		v.Verdict, v.Limit, v.Number, v.Numbers, v.Repeat = results.Unconfirmable, "", "", nil, unseeded.repeat
		v.Reason = "live trials depend on the machine"
		if unseeded.repeat == results.Bytes {
			v.Reason = "conversations have no random numbers"
		}
	}
	return v
}

// forColumn returns the evaluation to use for a column. That is e.unseeded if it is set and the column
// includes a cell that is not simulated. Otherwise it is e.
func (e *evaluation) forColumn(r rows) *evaluation {
	if e.unseeded == nil {
		return e
	}
	for _, c := range e.cells(r) {
		if c.Mode != "sim" {
			e.unseeded.repeat = e.unseeded.repeat.Worse(results.RepeatOf(c.Mode, c.System))
			return e.unseeded
		}
	}
	return e
}
