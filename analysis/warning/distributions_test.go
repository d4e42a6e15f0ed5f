package warning

import (
	"strings"
	"testing"

	"raftzab/internal/results"
)

func TestSamplesComeFromTheManifestOrAreNamedAsUnknown(t *testing.T) {
	const settings = `{"Cluster": {"Voters": 3}, "Clients": {"Delay": "samples(delays.csv)"},
		"Workload": {"Clients": 1, "Timeout": "1s"}}`
	for file, want := range map[string]string{
		"delays.csv": "[short-request-timeout]",
		"other.csv":  "(clients.delay: the manifest has no readable copy of delays.csv)",
	} {
		d := &results.Data{Run: results.Run{Corrections: results.Format}}
		d.Manifest.Cells = []results.Cell{{Mode: "sim", System: "raft", Settings: []byte(settings)}}
		d.Manifest.Tables = map[string]string{file: "delay_ms\n600\n700\n"}
		found := In(d).OfAll("writes_failed")
		if got := found.Warnings(); len(got) != 1 || !strings.Contains(got[0].String(), want) {
			t.Errorf("with %s in the manifest, the warnings are %v, want only %q", file, got, want)
		}
	}
}
