package summary

import (
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/internal/results"
)

func TestACellWithOnlyLeftOutTrialsHasARow(t *testing.T) {
	d := &results.Data{Trials: results.RowsOf(results.Trial{Mode: "sim", System: "zab", States: "trial:no_leader"})}
	d.Manifest.Cells = []results.Cell{{Mode: "sim", System: "zab"}, {Mode: "live", System: "zab"}}
	all := Of(d)
	if len(all) != 1 || all[0].N != 0 || all[0].LeftOut != 1 || analysis.Finite(all[0].Median) {
		t.Fatalf("summaries = %+v, want one with a left-out trial and no median", all)
	}
	if got := estimate.OfMedian(&all[0]).String(); got != "no value" {
		t.Errorf("the median is printed as %q", got)
	}
}
