package warning

import (
	"slices"
	"testing"

	"raftzab/internal/results"
)

func TestOldResultsOfClientsGetTheirCorrection(t *testing.T) {
	const followers = `{"Cluster": {"Voters": 3}, "Workload": {"Clients": 9, "Attach": "followers"}}`
	const powerOff = `{"Workload": {"Clients": 9, "Attach": "any"}, "Faults": [{"Kind": "power-off"}]}`
	const distant = `{"Workload": {"Clients": 1, "ValueSize": 1000000}, "Clients": {"Delay": "200ms"}}`
	for _, x := range []struct{ name, settings, mode, system, otherMode, otherSystem string }{
		{"uneven-clients", followers, "sim", "zab", "sim", "raft"},
		{"uneven-reconnects", powerOff, "live", "zab", "live", "raft"},
		{"dial-timeout", powerOff, "sim", "zab", "live", "zab"},
		{"distant-clients", distant, "live", "zab", "sim", "zab"},
		{"zookeeper-values", distant, "live", "zookeeper", "live", "zab"},
	} {
		isWarned := func(mode, system string) bool {
			c := results.Cell{Mode: mode, System: system, Settings: []byte(x.settings)}
			d := &results.Data{Manifest: results.Manifest{Cells: []results.Cell{c}}, Run: results.Run{Corrections: results.Format13}}
			return slices.Contains(In(d).Of(IDOf(&c), "", "commit_p50_ms").Names(), "corrected-"+x.name)
		}
		if !isWarned(x.mode, x.system) || isWarned(x.otherMode, x.otherSystem) {
			t.Errorf("%s must apply to %s %s, and not to %s %s", x.name, x.mode, x.system, x.otherMode, x.otherSystem)
		}
	}
}
