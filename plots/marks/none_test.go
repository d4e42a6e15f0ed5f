package marks

import (
	"strings"
	"testing"
)

func TestNoStaleReadGetsNoWhiskerOnEitherAxis(t *testing.T) {
	const text = `observe = "200ms"
run = [{mode = "sim", systems = ["raft"], trials = 6}]
cluster.voters = 3
workload = {clients = 5, rate = 500, reads = 0.5, keys = 1}
sweep."workload.read_mode" = ["local", "readindex"]
figure = [{name = "f", mark = "line", x = "mean(stale)", y = "100 * mean(stale)"}]`
	b, _ := build(t, measured(t, text), text)
	for _, s := range b.chart.panels[0].Series {
		x := s.Points[0]
		if want := x.X > 0; (x.MeasuredX.Interval != nil) != want || (x.Values[0].Interval != nil) != want {
			t.Errorf("%s have the whiskers %v and %v, want any: %t", s.Label, x.MeasuredX.Interval, x.Values[0].Interval, want)
		}
	}
}

func TestScriptsHaveNoSamplingError(t *testing.T) {
	const text = `run = [{mode = "conversation", systems = ["raft", "zab"], trials = 1}]
figure = [{name = "f", mark = "table", x = "system", by = "system", y = "share(outcome == 'ok')"}]`
	b, _ := build(t, measured(t, text), text)
	if !strings.Contains(string(b.table), "Raft,1,1,1") || strings.Contains(textOf(b), "[") ||
		strings.Contains(b.caption.Text, "95") {
		t.Errorf("want no interval in %q, %q and %q", b.table, textOf(b), b.caption.Text)
	}
}
