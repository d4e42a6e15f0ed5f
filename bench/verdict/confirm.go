package verdict

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/results"
)

// Canonical returns one text of all rules, from which the seed of a confirmation follows. It has
// what decides a verdict, and neither wording nor layout: docs/reference/manifest.md describes it.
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

// Confirm judges data of the simulated cells alone. The verdict is results.Unconfirmable if it depends on
// other cells, which a seed does not decide. Seed is that of the data.
func (r *Rule) Confirm(d *Data, seed uint64) results.Verdict {
	open := &evaluation{dry: true, scope: r.scope}
	v := r.judge(d, seed, open)
	if open.repeat == "" {
		return v // the rule reads no other cells
	}
	// The language of rules has no negation (docs/verdicts.md). So the other cells do not matter if the verdict is the same whether all
	// comparisons with their data are true or all are false.
	open.no = true
	if r.judge(d, seed, open).Verdict != v.Verdict {
		v.Verdict, v.Limit, v.Number, v.Numbers, v.Repeat = results.Unconfirmable, "", "", nil, open.repeat
		v.Reason = "live trials depend on the machine"
		if open.repeat == results.Bytes {
			v.Reason = "conversations have no random numbers"
		}
	}
	return v
}

// decided returns the evaluation for a column: the open one if that is set and a seed does not decide all data of the column.
func (e *evaluation) decided(r rows) *evaluation {
	if e.open == nil {
		return e
	}
	for _, c := range e.cells(r) {
		if c.Mode != "sim" {
			e.open.repeat = e.open.repeat.Worse(results.RepeatOf(c.Mode, c.System))
			return e.open
		}
	}
	return e
}
