package marks

import (
	"math"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/column/latency"
	"raftzab/internal/scenario"
	"raftzab/internal/scenario/outline"
	"raftzab/results"
)

// A write takes one round trip: 10 ms, and 40 ms in the second second. The cluster is down in the fourth second.
const slowSecond = `observe = "4s"
run = [{mode = "sim", systems = ["raft"], trials = 2}]
cluster.voters = 3
disk.fsync = "0ms"
clients.delay = "0ms"
workload = {clients = 2, rate = 100, window = "500ms"}
fault = [{at = "2s", kind = "link", from = "leader", both = true, delay = "20ms", for = "1s"}, {at = "4s", kind = "crash", target = [1, 2, 3]}]
[[figure]]
name = "f"
mark = "rate"
`

func TestLatencyOverTime(t *testing.T) {
	const median = slowSecond + `y = "median(write_latency_ms)"`
	d := measured(t, median)
	b, _ := build(t, d, median)
	for i, want := range []float64{10, 10, 40, 40, 10, 10, math.Inf(1)} {
		if x := b.chart.panels[0].Series[0].Points[i]; x.Values[0].X < 0.97*want || x.Values[0].X > 1.03*want || x.X != 1.25+0.5*float64(i) {
			t.Errorf("window %d has %v ms at %v s, want %v ms", i, x.Values[0].X, x.X, want)
		}
	}
	if texts := (styledFigure{drawing: b.drawing}).texts(); !slices.Contains(texts, "failed requests") {
		t.Errorf("the texts %q do not explain the failures", texts)
	}
	var requests results.Number
	for _, w := range d.Windows[:len(d.Windows)/2] {
		requests += w.WritesFailed
		buckets, _ := latency.Parse(w.WriteLatencies)
		for _, bucket := range buckets {
			requests += results.Number(bucket.Count)
		}
	}
	if want := d.Trials[0].Writes + d.Trials[0].WritesFailed; requests != want {
		t.Errorf("the windows have %v requests, and their trial has %v", requests, want)
	}
	if b, _ := build(t, d, slowSecond+`y = "quantile(write_latency_ms, 0.99)"`); b == nil || !strings.Contains(b.caption.Text, "few requests") {
		t.Error("the caption of a p99 of 100 requests has no warning")
	}
	if b, warnings := build(t, measured(t, slowSecond), median); b != nil || !strings.Contains(warnings, "did not record") {
		t.Errorf("results without latencies have the warnings %q", warnings)
	}
	if outline.Alike([]byte(median), []byte(slowSecond)) {
		t.Error("results without latencies count as current")
	}
}

func TestFiguresThatCannotBeDrawnAreRefused(t *testing.T) {
	for keys, want := range map[string]string{
		"mark = 'rate'\ny = 'mean(commit_p50_ms)'":                                   "only the latencies",
		"mark = 'rate'\ny = 'mean(raft.write_latency_ms)'":                           "only the latencies",
		"mark = 'cdf'\nmeasures = ['write_latency_ms', 'elect_ms']\nby = 'measure'":  "the same unit",
		"mark = 'bar'\nmeasures = ['mean(votes)', 'mean(rounds)']\nby = ['measure']": "only a cdf",
		"mark = 'table'\ny = 'mean(votes)'\nx = 'system'\nacross = 'system'":         "already show",
	} {
		if _, err := scenario.LoadText("x.toml", []byte(loadBase+keys), scenario.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", keys, err, want)
		}
	}
}
