package marks

import (
	"strings"
	"testing"
)

func TestTheLegendOfARatioNamesTheWinner(t *testing.T) {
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
		"mean(raft.elect_ms) / mean(zab.elect_ms)":                 {"Raft faster", "Zab faster"},
		"1 - mean(raft.elect_ms) / mean(zab.elect_ms)":             {"Zab faster", "Raft faster"},
		"mean(elect_ms) / mean(zab.elect_ms)":                      {"Zab slower", "Zab faster"},
		"mean(raft.throughput_ops_s) / mean(zab.throughput_ops_s)": {"Zab higher", "Raft higher"},
		"mean(raft.votes) - mean(zab.votes)":                       {"Raft lower", "Zab lower"},
	} {
		b, _ := build(t, d, base+"mark = 'heatmap'\ny = '"+y+"'")
		if low, high := b.drawing.legend[0].text, b.drawing.legend[2].text; !strings.HasSuffix(low, want[0]) || !strings.HasSuffix(high, want[1]) {
			t.Errorf("%s: the ends are %q and %q, want %q", y, low, high, want)
		}
	}
}

func TestAnEasierTaskOrTooFewTrialsMakeNoWinner(t *testing.T) {
	const text = `run = [{mode = "sim", systems = ["raft"], trials = 10}]
cluster.voters = 3
case = [{name = "a", "network.delay" = "1ms"}, {name = "b", "network.delay" = "1ms", "raft.election_timeout" = "1s-2s"}]
figure = [{name = "f", mark = "heatmap", y = 'mean(where(elect_ms, case == "a")) / mean(where(elect_ms, case == "b"))'}]`
	for _, c := range [][3]string{{"", "", "a faster"}, {`"1ms"`, `"2ms"`, "a lower"}, {"trials = 10", "trials = 2", "a lower"}} {
		text := strings.Replace(text, c[0], c[1], 1)
		if b, _ := build(t, measured(t, text), text); !strings.HasSuffix(b.drawing.legend[0].text, c[2]) {
			t.Errorf("with %s the legend says %q, want %q", c[1], b.drawing.legend[0].text, c[2])
		}
	}
}
