package warning

import (
	"slices"
	"testing"

	"raftzab/results"
)

func TestTCPCorrectionsMarkOnlyWhatTheyCanChange(t *testing.T) {
	const step, crash = `"Faults": [{"Kind": "link", "Delay": "150ms"}]`, `"Faults": [{"Kind": "crash"}]`
	const large = `"Workload": {"Clients": 1, "ValueSize": 100000}`
	for _, c := range []struct {
		name, mode, system, keys string
		want                     bool
	}{
		{"delay-step", "sim", "raft", step, true},
		{"delay-step", "live", "raft", step, false},
		{"delay-step", "sim", "raft", crash, false},
		{"delay-step", "sim", "raft", step + `, "Network": {"Channel": "datagram"}`, false},
		{"shrinking-window", "sim", "raft", large, true},
		{"shrinking-window", "sim", "raft", step, false},
		{"inherited-window", "live", "zookeeper", step, true},
		{"inherited-window", "live", "raft", step, false},
		{"inherited-window", "live", "zookeeper", crash, false},
		{"closed-backlog", "sim", "raft", crash + "," + large, true},
		{"closed-backlog", "sim", "raft", crash, false},
		{"closed-backlog", "sim", "zab", step + "," + large, false},
		{"closed-backlog", "sim", "zookeeper", step + "," + large, true},
	} {
		d := &results.Data{Run: results.Run{Corrections: release15}}
		text := `{"Cluster": {"Voters": 3}, ` + c.keys + "}"
		d.Manifest.Cells = []results.Cell{{Mode: c.mode, System: c.system, Switch: c.mode == "live", Settings: []byte(text)}}
		if got := In(d).Outdated(IDOf(&d.Manifest.Cells[0])); slices.Contains(got, c.name) != c.want {
			t.Errorf("%+v has the corrections %v", c, got)
		}
	}
}
