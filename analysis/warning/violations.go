package warning

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/column/loss"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
)

// Violated is the name of the warning about a safety violation, which precedes all others.
const Violated = "violated"

var violated = &kind{
	name:    Violated,
	when:    "A trial violated a [safety invariant](invariants.md).",
	columns: allColumns,
	class:   where(func(c *cell) bool { return c.trials.IsViolated() }),
	count:   func(c *cell) int { return c.trials.ViolatedTrials() },
	counted: func(g groups, n int) string {
		count := prose.Counted(n, "trial")
		if slices.ContainsFunc(g.all(), func(c *cell) bool { return !c.hasRow(isViolated) }) { // run.json has only examples
			count = "at least " + count
		}
		return fmt.Sprintf("Safety was violated in %s of %s", count, g.names(g[0].class))
	},
	remedy: "Read the proofs in run.json before you use these numbers",
}

func isViolated(t *results.Trial) bool { return t.Outcome == results.Violated }

// OfViolations returns the violations of all cells. A violation can end a trial before it has any number to show.
func (f *Finder) OfViolations() Findings {
	return slices.DeleteFunc(f.OfAll("outcome"), func(x finding) bool { return x.kind != nil && x.kind != violated })
}

func lostAtStop(c *cell) bool {
	return slices.ContainsFunc(c.violations, func(v results.Breach) bool { return strings.HasSuffix(v.What, loss.AtStop) })
}
