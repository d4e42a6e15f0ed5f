package marks

import (
	"strings"
	"testing"
)

const oneCrash = `conditions = "equal"
run = [{mode = "sim", systems = ["raft", "zab"], trials = 6}]
cluster.voters = 3
probe.interval = "10ms"
fault = [{at = "uniform(2s, 3s)", kind = "crash", target = "leader"}]
[[figure]]
name = "f"
`

func TestAPictureNamesItsStatisticUnlessItsLabelsLeaveNoDoubt(t *testing.T) {
	d := measured(t, oneCrash+"mark = 'cdf'\ny = 'elect_ms'")
	for declared, want := range map[string]string{
		"mark = 'cdf'\ny = 'elect_ms'":                                         "",
		"mark = 'dots'\ny = 'share(leader_stayed == 1)'":                       "",
		"mark = 'dots'\ny = 'median(elect_ms)'":                                "medians",
		"mark = 'dots'\ny = 'median(elect_ms)'\nx_label = 'Median time'":       "",
		"mark = 'phases'\nmeasures = ['detect_ms', 'vote_ms']":                 "",
		"mark = 'phases'\nmeasures = ['detect_ms', 'vote_ms']\nx_label = 'ms'": "means",
		"mark = 'bar'\ny = 'mean(elect_ms)'":                                   "means",
		"mark = 'heatmap'\ny = 'mean(raft.elect_ms) / mean(zab.elect_ms)'":     "means",
		"mark = 'bar'\nmeasures = ['mean(outage_ms)', 'mean(elect_ms)']":       "means",
		"mark = 'bar'\nmeasures = ['mean(outage_ms)', 'median(elect_ms)']":     "mean failover time, median election latency",
	} {
		want = strings.TrimSuffix("simulated, "+want, ", ")
		if b, _ := build(t, d, oneCrash+declared); b.caption.Footer != want {
			t.Errorf("%s\nthe footer is %q, want %q", declared, b.caption.Footer, want)
		}
	}
}
