package caption

import (
	"testing"

	"raftzab/plots/figure"
	"raftzab/results"
)

func TestCaptionsNameTheTimeoutsAndDelaysThatTheServersHave(t *testing.T) {
	const settings = `{"Cluster": {"Voters": 2}, "Network": {"Delay": "5ms"}, "Raft": {"ElectionTimeout": "150ms-300ms"},
		"Nodes": [{"ID": [1, 2], "Timeout": "80ms-85ms"}], "Links": [{"From": [1], "To": [2], "Both": true, "Delay": "9ms"}]}`
	cell := results.Cell{Mode: "sim", System: "raft", Settings: []byte(settings)}
	got := draft{Subject: Subject{Figure: &figure.Figure{}}, cells: []results.Cell{cell}}
	got.addCluster()
	if want := "2 servers, one-way delay 9 ms, election timeout 80-85 ms.\n"; got.String() != want {
		t.Errorf("the caption is %q, want %q", got.String(), want)
	}
}
