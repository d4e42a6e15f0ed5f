package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftzab/internal/analysis"
	"raftzab/internal/runner"
	"raftzab/internal/safety"
	"raftzab/results"
)

// uncheckedReasons explains the values of the column safety that mean an incomplete check.
var uncheckedReasons = []struct{ value, why string }{
	{results.Unanswered, "the servers did not answer the last reads, so a lost write can be unnoticed"},
	{results.TooLarge, fmt.Sprintf("a trial had more than %d operations; use a shorter observe or a lower workload.rate", safety.MaxOps)},
}

// printSafety prints the result of the checks of live trials from outside. If brief is true, it prints only
// the warnings about incomplete checks.
func printSafety(out io.Writer, m *runner.Measurement, brief bool) {
	var cells []*analysis.Cell
	var unchecked []string // systems and modes of the reads that promise no linearizability
	for _, c := range m.Cells {
		cells = append(cells, c.Cell)
		w := &c.Spec.Settings.Workload
		name := fmt.Sprintf("%s (%s)", c.System, w.ReadMode)
		if w.Reads > 0 && !c.Spec.ChecksReads() && len(analysis.SafetyOf(c.Cell).Trials) > 0 && !slices.Contains(unchecked, name) {
			unchecked = append(unchecked, name)
		}
	}
	sum, total := analysis.SafetyOf(cells...), 0
	for _, n := range sum.Trials {
		total += n
	}
	if total > 0 && !brief {
		text := fmt.Sprintf("safety: %d of %d live trials passed (linearizable, no write lost); %d operations were checked", sum.Trials[results.Passed], total, sum.Operations)
		if n := sum.Trials[results.Lost]; n > 0 {
			text += fmt.Sprintf(". Clients saw a lost write in %s, which this scenario measures", runner.FormatTrials(n))
		}
		if unchecked != nil {
			text += ". These reads may be stale and were not checked: " + strings.Join(unchecked, ", ")
		}
		printWrapped(out, text)
	}
	for _, r := range uncheckedReasons {
		if i := slices.IndexFunc(cells, func(c *analysis.Cell) bool { return analysis.SafetyOf(c).Trials[r.value] > 0 }); i >= 0 {
			printWrapped(out, fmt.Sprintf("warning: safety was not fully checked in %s, for instance in %s: %s. See the column safety", runner.FormatTrials(sum.Trials[r.value]), cells[i].ID, r.why))
		}
	}
}
