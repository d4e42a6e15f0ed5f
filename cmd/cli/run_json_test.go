package cli

import (
	"math"
	"regexp"
	"testing"

	"raftzab/internal/text/number"
)

func TestTheTableJSONAndMacrosHaveTheSameElection(t *testing.T) {
	writeSmallFile(t, `run = [{mode = "sim", systems = ["raft"], trials = 21}]
cluster.voters = 3
probe.interval = "20ms"
fault = [{at = "uniform(1s, 2s)", kind = "crash", target = "leader"}]`)
	var document struct{ Scenarios []scenarioResult }
	runJSON(t, &document, "run", "small.toml")
	want := document.Scenarios[0].Cells[0]
	t.Setenv("PATH", "") // the macros need no LaTeX run
	mustRun(t, "paper")
	for pattern, text := range map[string]string{
		`/raft/elect_ms/median\}\{(.*)\}`: string(read(t, "results/paper/numbers/small.tex")),
		`median\(elect_ms\) +([\d.]+)`:    mustRun(t, "run", "small.toml", "--verbose"),
	} {
		m := regexp.MustCompile(pattern).FindStringSubmatch(text)
		if m == nil || !(math.Abs(number.Parse(m[1])-float64(want.Median)) <= 1) {
			t.Errorf("%s matches %q, want the %s of JSON, %v, in\n%s", pattern, m, want.Measure, want.Median, text)
		}
	}
	wantInFile(t, "results/small/figures", "election-latency.txt", "writes/s to the leader")
}
