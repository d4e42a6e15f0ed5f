package marks

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/outline"
	"raftzab/analysis/verdict"
	"raftzab/experiments/scenario"
	"raftzab/internal/column/latency"
	"raftzab/internal/results"
	"raftzab/plots/figure"
)

// A write takes one round trip: 10 ms, and 40 ms in the second second. The cluster is down in the fourth second.
const slowSecond = `observe = "4s"
run = [{mode = "sim", systems = ["raft"], trials = 2}]
cluster.voters = 3
network.delay = "5ms"
cpu.costs = "given"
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
	if want := d.Trials.At(0).Writes + d.Trials.At(0).WritesFailed; requests != want {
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

// All servers are down in the second second. Before that, the clients of a slow leader wait, but none of them gives up.
const downSecond = `observe = "2s"
run = [{mode = "sim", systems = ["raft", "zab"], trials = 6}]
cluster.voters = 3
raft.election_timeout = "2s-3s"
conditions = "equal"
workload = {clients = 4, rate = 200, reads = 0.5, keys = 1, window = "250ms", from = "fault"}
fault = [{at = "1500ms", kind = "pause", target = "leader", for = "500ms"}, {at = "2500ms", kind = "crash", target = [1, 2, 3]}]
[[figure]]
name = "f"
mark = "rate"
`

func TestColumnsOverTime(t *testing.T) {
	const text = downSecond + `measures = ["mean(writes)", "mean(stale)", "mean(terms)"]`
	d := measured(t, text)
	b, _ := build(t, d, text)
	at := func(panel, window int) verdict.Value { return b.chart.panels[panel].Series[0].Points[window].Values[0] }
	if before, during, after := at(0, 1).X, at(0, 3).X, at(0, 4).X; before < 80 || during != 0 || after < 2*before {
		t.Errorf("the writes per second are %v, %v and %v; writes that sit out a pause must count when they end", before, during, after)
	}
	if v := at(1, 0); !(v.X > 0) {
		t.Errorf("the staleness before the measured period is %v", v.X)
	}
	if v := at(1, 8); !math.IsNaN(v.X) || !strings.Contains(b.caption.Text, "gap") {
		t.Errorf("a window without reads has the staleness %v, and the caption %q", v.X, b.caption.Text)
	}
	if v := at(2, 0); v.Interval.High != 0 || !strings.Contains(string(b.table), ",0,0,0.39") {
		t.Errorf("trials that agree have the band %v, but only the CSV file should have their interval:\n%s", v.Interval, b.table)
	}
	texts := (styledFigure{drawing: b.drawing}).texts()
	for label, want := range map[string]int{"(a) Raft": 1, "(b) Zab": 1, "new terms": 1, "time (s)": 2} {
		if got := len(slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text != label })); got != want {
			t.Errorf("two stacks have %q %d times, want %d: %q", label, got, want, texts)
		}
	}
	if d.Windows[0].WriteLatencies != "" || measured(t, downSecond).Windows[0].Terms >= 0 {
		t.Error("the trials record what no figure needs")
	}
	const latency = downSecond + `y = "median(write_latency_ms)"`
	if b, warnings := build(t, measured(t, latency), text); b != nil || !strings.Contains(warnings, "did not record") {
		t.Errorf("results without these columns have the warnings %q", warnings)
	}
	if outline.Alike([]byte(text), []byte(latency)) || !outline.Alike([]byte(text), []byte(downSecond+`y = "max(t_max_ms)"`)) {
		t.Error("a figure must need a new run only if it needs other records")
	}

	for i := range d.Windows { // as for a program that is measured from outside
		if w := &d.Windows[i]; w.System == "zab" {
			w.Terms = results.None
		}
	}
	b, warnings := build(t, d, text)
	if notes := b.chart.gapNotes(); !strings.Contains(warnings, "lacks new terms for Zab") || !slices.Contains(notes, "no value: Zab, new terms") {
		t.Errorf("a system without terms has the notes %q and the warnings %q", notes, warnings)
	}
	(styledFigure{drawing: b.drawing}).texts() // an empty panel can be drawn
}

func TestMeasuresInOnePanelLookTheSameInAllPanels(t *testing.T) {
	const text = `observe = "3s"
run = [{mode = "sim", systems = ["raft", "zab"], trials = 1}]
cluster.voters = 3
workload = {clients = 3, rate = 50, reads = 0.5, window = "500ms"}
sweep."disk.fsync" = ["1ms", "2ms"]
fault = [{at = "1500ms", kind = "partition", groups = [[1, 2], [2, 3]], for = "2s"}]
figure = [{name = "f", mark = "rate", by = ["measure"], measures = ["mean(reads)", "mean(stale)", "mean(writes)"]}]`
	b, _ := build(t, measured(t, text), text)
	looks := map[string]bool{}
	b.chart.forEachSeries(func(s *figure.Series) { looks[fmt.Sprint(s.Label, styleOf(s, b.chart.systems))] = true })
	if len(b.chart.panels) != 8 || len(looks) != 3 {
		t.Errorf("%d panels have the curves %v, want 2 panels for each of 4 cells, and 3 looks", len(b.chart.panels), looks)
	}
	texts := strings.Join((styledFigure{drawing: b.drawing}).texts(), "\n") + b.caption.Text
	for _, want := range []string{"writes per second", "partition: partial", "readers return", "next retransmission"} {
		if !strings.Contains(texts, want) {
			t.Errorf("no %q in %s", want, texts)
		}
	}
	nearest := strings.Replace(text, `window = "500ms"`, `window = "500ms", attach = "nearest", return = false`, 1)
	if b, _ := build(t, measured(t, nearest), nearest); !strings.Contains(b.caption.Text, "nearest server keep trying to return") {
		t.Errorf("clients of the nearest server return to it, but the caption is %s", b.caption.Text)
	}
}

func TestFiguresThatCannotBeDrawnAreRefused(t *testing.T) {
	for keys, want := range map[string]string{
		"mark = 'rate'\ny = 'mean(commit_p50_ms)'":                                   "can show only reads, writes",
		"mark = 'rate'\ny = 'mean(stale - t_p99_ms)'":                                "can show only reads, writes",
		"mark = 'rate'\ny = 'mean(raft.write_latency_ms)'":                           "from its own trials",
		"mark = 'rate'\ny = 'mean(write_latency_ms) * mean(writes)'":                 "separate measures",
		"mark = 'cdf'\nmeasures = ['write_latency_ms', 'elect_ms']\nby = 'measure'":  "the same unit",
		"mark = 'bar'\nmeasures = ['mean(votes)', 'mean(rounds)']\nby = ['measure']": "only the marks line",
		"mark = 'table'\ny = 'mean(votes)'\nx = 'system'\nacross = 'system'":         "already show",
	} {
		if _, err := scenario.LoadText("x.toml", []byte(loadBase+keys), scenario.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", keys, err, want)
		}
	}
}
