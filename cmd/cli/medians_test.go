package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/summary"
	"raftzab/analysis/verdict"
	"raftzab/experiments/report"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// With three servers, half of Zab's elections take 100 ms longer.
const twoModesScenario = `title = "t"
question = "q?"
seed = 1
claims = ["E1"]
run = [{mode = "sim", systems = ["zab"], trials = 200}]
cluster.voters = 3
network.delay = "uniform(4ms, 6ms)"
fault = [{at = "2s", kind = "crash", target = "leader"}]

[[figure]]
name = "f"
title = "f"
mark = "dots"
x = "system"
y = "median(elect_ms)"

[[verdict]]
claim = "E1"
says = "It takes time."
n = 10
holds = "low(median(zab.elect_ms)) > 0"
`

func TestEachOutputWarnsOfAMedianBetweenTwoModes(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	for voters, want := range map[string]bool{"voters = 3": true, "voters = 7": false} {
		file, out := filepath.Join(t.TempDir(), "modes.toml"), t.TempDir()
		writeFile(t, file, strings.Replace(twoModesScenario, "voters = 3", voters, 1))
		dir := filepath.Join(out, "modes")
		_, table, _ := raftzab("run", file, "--out", out)
		_, _, warnings := raftzab("plot", dir)
		_, _, compared := raftzab("compare", dir, dir, "--measures", "median(elect_ms)")
		_, asJSON, _ := raftzab("run", file, "--out", out, "--json")
		mustRun(t, "report", out)
		page, err := report.Unpacked(read(t, filepath.Join(out, "report.html")))
		if err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string]string{
			"table": table, "warnings": warnings, "compare": compared, "JSON": asJSON, "report": string(page),
			"caption": string(read(t, filepath.Join(dir, "figures", "f.txt"))), "verdict": string(read(t, filepath.Join(dir, "manifest.json"))),
		} {
			if strings.Contains(text, analysis.BetweenModes) != want {
				t.Errorf("%s, %s: the warning is expected: %t\n%.1500s", voters, name, want, text)
			}
		}
	}
}

func TestReferenceFiguresHaveNoMedianBetweenTwoModes(t *testing.T) {
	captions, _ := filepath.Glob(filepath.Join(clitest.Root, "results/reference/*/figures/*.txt"))
	if len(captions) == 0 {
		t.Error("found no caption in results/reference")
	}
	for _, name := range captions {
		if text, _ := os.ReadFile(name); strings.Contains(string(text), analysis.BetweenModes) {
			t.Errorf("the reference caption %s warns of a median between two modes: %s", name, text)
		}
	}
}

func TestOneCellHasOneIntervalInAllOutputs(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	dir := filepath.Join(clitest.Root, "results/reference/failover")
	d, err := results.Describe(dir)
	if err == nil {
		err = d.Read(dir, []results.File{{Name: "trials-live-raft.csv"}, {Name: "trials-sim-hashicorp.csv"}})
	}
	if err != nil {
		t.Fatal(err)
	}
	other := *d
	other.Manifest.Seed++
	asB, _ := summary.Compare(&other, d, []string{"median(outage_ms)"})
	var rows verdict.Data
	rows.Add(d.Trials.List()...)
	checked := 0
	for _, s := range summary.Of(d) {
		if s.Measure != "outage_ms" {
			continue
		}
		valueOf := func(text string) verdict.Value {
			m, err := verdict.CompileMeasure(text, verdict.ScopeOf(d))
			if err != nil {
				t.Fatal(err)
			}
			settings := append([]results.Setting{{Key: "case", Value: s.Case}, {Key: "mode", Value: s.Mode}}, s.Swept...)
			v, err := m.Value(&rows, &verdict.Series{System: s.System, Settings: settings}, d.Manifest.Seed)
			if err != nil {
				t.Fatal(err)
			}
			return v
		}
		for output, low := range map[string]float64{
			"figure":   valueOf("median(outage_ms)").Interval.Low,
			"quantile": valueOf("quantile(outage_ms, 0.5)").Interval.Low,
			"rule":     valueOf("low(median(outage_ms))").X,
			"compare":  float64(asB[checked].ValueB.Low),
		} {
			if fmt.Sprintf("%.1f", low) != fmt.Sprintf("%.1f", s.Low) {
				t.Errorf("%s: %s has %v, and the summary has %v", asB[checked].Cell, output, low, s.Low)
			}
		}
		checked++
	}
	if checked != 20 {
		t.Errorf("checked %d cells", checked)
	}
}
