package warning

import (
	"strings"
	"testing"

	"raftzab/internal/results"
)

func TestAWarningNamesItsCellsAndCountsEachTrialOnce(t *testing.T) {
	d := &results.Data{Run: results.Run{Corrections: results.Format}}
	for _, system := range []string{"raft", "zab"} {
		for _, name := range []string{"near", "far"} {
			d.Manifest.Cells = append(d.Manifest.Cells, results.Cell{Mode: "sim", System: system, Case: name})
		}
	}
	d.Trials = results.RowsOf([]results.Trial{
		{Mode: "sim", System: "zab", Case: "far", Trial: 0, IdleFaults: "1"},
		{Mode: "sim", System: "zab", Case: "far", Trial: 1},
	}...)
	sheet := In(d).Sheet()
	sheet.Add(sheet.Finder().OfAll("elect_ms"))
	sheet.Add(sheet.Finder().OfAll("rounds"))
	const want = "A fault had no effect in 1 of 2 trials (Zab, case far). Check fault[1]:"
	if got := sheet.Warnings(); len(got) != 1 || !strings.HasPrefix(got[0].String(), want) {
		t.Errorf("warnings = %q, want one that begins with %q", got, want)
	}
}
