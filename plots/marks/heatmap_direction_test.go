package marks

import (
	"strings"
	"testing"
)

func TestTheLegendOfARatioGivesOnlyTheDirection(t *testing.T) {
	const base = `observe = "50ms"
run = [{mode = "sim", systems = ["raft", "zab"], trials = 6}]
cluster.voters = 3
raft = {election_timeout = "40ms-80ms", heartbeat = "10ms"}
workload = {clients = 1, rate = 100}
[[figure]]
name = "f"
`
	d := measured(t, base+"mark = 'cdf'\ny = 'elect_ms'")
	for y, want := range map[string][2]string{
		"mean(raft.elect_ms) / mean(zab.elect_ms)":                 {"Raft lower", "Zab lower"},
		"1 - mean(raft.elect_ms) / mean(zab.elect_ms)":             {"Zab lower", "Raft lower"},
		"mean(elect_ms) / mean(zab.elect_ms)":                      {"Zab higher", "Zab lower"},
		"mean(raft.throughput_ops_s) / mean(zab.throughput_ops_s)": {"Raft lower", "Zab lower"},
		"mean(raft.votes) - mean(zab.votes)":                       {"Raft lower", "Zab lower"},
	} {
		b, _ := build(t, d, base+"mark = 'heatmap'\ny = '"+y+"'")
		if low, high := b.drawing.legend[0].text, b.drawing.legend[2].text; !strings.HasSuffix(low, want[0]) || !strings.HasSuffix(high, want[1]) {
			t.Errorf("%s: the ends are %q and %q, want %q", y, low, high, want)
		}
	}
}

func TestTheCaptionOfAHeatMapSaysWhyADifferenceCanMislead(t *testing.T) {
	const text = `run = [{mode = "sim", systems = ["raft"], trials = 6}]
observe = "2s"
cluster.voters = 3
raft.election_timeout = "150ms-300ms"
workload = {clients = 2, rate = 100}
case = [{name = "a"}, {name = "b", CHANGE}]
figure = [{name = "f", mark = "heatmap", y = 'mean(where(commit_p50_ms, case == "a")) / mean(where(commit_p50_ms, case == "b"))'}]`
	for change, want := range map[string]string{
		`"network.delay" = "20ms"`: "The compared cells differ in network.delay.",
		`fault = [{at = "2s", kind = "crash", target = [1, 2, 3], for = "200ms"}]`: "Measured while requests failed or stalled (b).",
	} {
		text := strings.Replace(text, "CHANGE", change, 1)
		if b, _ := build(t, measured(t, text), text); strings.Count(b.caption.Text, want) != 1 {
			t.Errorf("with %s the caption lacks %q: %s", change, want, b.caption.Text)
		}
	}
}
