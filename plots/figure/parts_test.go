package figure

import (
	"slices"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
)

func TestABarHasThePartsThatItsCellsHaveSent(t *testing.T) {
	d := testData(testCell{"sim", "", "raft", "1s", []float64{1}}, testCell{"sim", "", "zab", "1s", []float64{1}},
		testCell{"sim", "", "etcd", "1s", []float64{1}})
	for i, row := range rowtest.Edit(&d.Trials) {
		name := []string{"messages_request_vote", "messages_notification", "messages_heartbeat"}[i]
		d.Manifest.Cells[i].TypeColumns = []string{name, "messages_snap", "bytes_diff"}
		row.MessagesByType = 7
		row.Counters = []results.Counter{{Column: name, Value: 7}, {Column: "messages_snap"}, {Column: "bytes_diff", Value: 20}}
	}
	p := panels(t, d, Figure{Name: "f", Mark: Phases, Y: "messages_by_type", Where: `system != "etcd"`})[0]
	if !slices.Equal(p.Parts, []string{"request vote", "notification"}) || p.Milliseconds || p.Axis != "election messages" {
		t.Fatalf("the parts are %q, on the axis %q (times: %t)", p.Parts, p.Axis, p.Milliseconds)
	}
	if v := p.Series[1].Points[0].Values; v[0].X != 0 || v[1].X != 7 || v[2].X != 7 {
		t.Errorf("Zab has %v, want 0, 7 and the sum 7", v)
	}
}
