package table

import (
	"io"
	"slices"

	"raftzab/bench/verdict"
	"raftzab/internal/column"
	"raftzab/internal/study/runner"
	"raftzab/internal/text/terminal"
	"raftzab/results"
)

const staleShare = "mean(stale)"

// requireStaleShare makes the table show the share of stale reads if a read was stale.
// A built-in scenario chooses its own columns.
func (s *summary) requireStaleShare() {
	if s.BuiltIn || !slices.ContainsFunc(s.Cells, hasStaleRead) {
		return
	}
	i := slices.IndexFunc(s.measures, measure{expression: staleShare}.is)
	s.measures[i].required = true
}

func hasStaleRead(c runner.Cell) bool {
	return slices.ContainsFunc(c.Rows, func(t *results.Trial) bool { return t.Stale > 0 })
}

// printZeroShareNote explains why a printed share of 0 has a wide interval in spite of many reads.
func (s *summary) printZeroShareNote(out io.Writer, expressions []string) {
	isZero := func(v *verdict.Value) bool { return v != nil && v.X == 0 && v.Interval != nil && v.Interval.High > 0 }
	for k, c := range s.columns {
		of := results.ColumnOf(measure{expression: c.Name}.column())
		isOfReads := of.IsShare() && of.Family == column.Staleness && c.Name == "mean("+of.Name+")"
		if isOfReads && slices.Contains(expressions, c.Name) && slices.ContainsFunc(s.values[k], isZero) {
			terminal.PrintWrapped(out, "a share of 0: its interval counts trials, because one rare event can make many reads stale. "+
				"More trials narrow the interval, but more reads do not")
			return
		}
	}
}
