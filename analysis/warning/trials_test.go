package warning

import (
	"strings"
	"testing"

	"raftzab/internal/results"
)

func TestDependentTrialsGiveAShownTimeAsTheirExample(t *testing.T) {
	d := &results.Data{Run: results.Run{Corrections: results.Format}}
	d.Manifest.Cells = []results.Cell{{Mode: "live", System: "zab", Settings: []byte(`{"Workload": {"Clients": 1, "Reads": 0.5}}`)}}
	for i := range 60 {
		row := results.NewTrial()
		row.Mode = "live"
		row.System = "zab"
		row.Trial = i
		row.Boot = results.Number(i / 10 * 10)
		row.Outcome = results.OK
		row.ElectMS = results.Number(100 + i%7 + 100*min(1, i%10))
		row.CommitP50 = row.ElectMS
		d.Trials.Add(&row)
	}
	for shown, want := range map[string]string{"leader": "election latency averages",
		"elect_ms": "the election latency averages 103 ms in the first trial", "write_latency_ms": "write latency averages"} {
		sheet, got := In(d).Sheet(), ""
		sheet.Add(sheet.Finder().OfAll(shown))
		for _, w := range sheet.Warnings() {
			if w.Name == dependentTrials.name {
				got = w.Text
			}
		}
		if !strings.Contains(got, want) {
			t.Errorf("a figure of %s has the warning %q, want one about %q", shown, got, want)
		}
	}
}
