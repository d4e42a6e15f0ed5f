package report

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestTheReadmeHasTheAnswersOfTheReport(t *testing.T) {
	readme, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	r, _ := committedReport(t)
	all := questionsOf(r)
	if len(all) != 3 {
		t.Fatalf("%d questions", len(all))
	}
	for _, q := range all {
		for _, text := range []string{q.Answer, q.Range, "results/reference/" + q.Scenario.Name + "/figures/" + q.Figure.Name + ".png"} {
			if text == "" || !strings.Contains(string(readme), text) {
				t.Errorf("README.md lacks, of %s: %q", q.Scenario.Name, text)
			}
		}
	}
}

// The answers are written by hand. The live trials in the reference results must support the answers.
func TestTheAnswersAgreeWithTheReferenceResults(t *testing.T) {
	r, _ := committedReport(t)
	live := func(scenario, system string, panel ...string) []float64 {
		_, f := r.figureOf(scenario)
		_, values := figureRows(f.Table.Rows).seriesPoints(system, "live", panel...)
		if len(values) != 3 {
			t.Fatalf("%s: %s has %d marks in %q", scenario, system, len(values), panel)
		}
		return values
	}
	below := func(a, b []float64) bool { return a[0] < b[0] && a[1] < b[1] && a[2] < b[2] }
	for _, system := range []string{"Zab", "ZooKeeper"} {
		crash, raft := live("failover", system, "crashes"), live("failover", "Raft", "crashes")
		for claim, holds := range map[string]bool{
			"the same time at any timeout":           slices.Max(crash) < 1.5*slices.Min(crash),
			"slower if short, faster if long":        crash[0] > raft[0] && crash[2] < raft[2],
			"slower after a silent failure":          below(live("failover", "Raft", "silent"), live("failover", system, "silent")),
			"one round":                              slices.Max(live("election-rounds", system)) == 0,
			"fewer stale reads than Raft":            below(live("stale-reads", system, "leader", "share"), live("stale-reads", "Raft", "leader", "share")),
			"almost none with a writer at followers": slices.Max(live("stale-reads", system, "follower", "share")) < 0.05,
		} {
			if !holds {
				t.Errorf("%s: not true: %s", system, claim)
			}
		}
	}
}

func TestResultsWithOtherSettingsGetNoAnswer(t *testing.T) {
	committed, _ := committedReport(t)
	s, _ := committed.figureOf("failover")
	changed, data := *s, *s.Data
	changed.Data, data.Manifest.Flags = &data, []string{"--set cluster.voters=5"}
	if q := questionsOf(&Report{Scenarios: []*Scenario{&changed}}); len(q) != 1 || q[0].Answer != "" || q[0].Range != "" {
		t.Errorf("%+v", q)
	}
}

func TestACrossoverLiesBetweenTheMeasuredTimeouts(t *testing.T) {
	row := func(series, x, y string) []string { return []string{"it crashes", series, "sim", x, "", y} }
	n := figureRows{row("Zab", "100", "300"), row("Zab", "300", "300"), row("Raft", "100", "150"), row("Raft", "300", "350")}
	if timeout, ok := n.crossover("Zab", "Raft", "sim", "crashes"); !ok || timeout != 250 {
		t.Errorf("%v ms, %t", timeout, ok)
	}
	if _, ok := n[:3].crossover("Zab", "Raft", "sim", "crashes"); ok {
		t.Error("a single timeout has a crossover")
	}
}

// This test checks statements in README.md and docs/findings/failover.md.
func TestTheCrossoverDependsOnOtherSettings(t *testing.T) {
	r, _ := committedReport(t)
	_, f := r.figureOf("crossover")
	for panel, want := range map[string]float64{"five servers": 230, "three servers": 200, "heartbeats": 190} {
		if got, _ := figureRows(f.Table.Rows).crossover("Zab", "Raft", "sim", panel); got != want {
			t.Errorf("%s: %v ms, and the pages say %v", panel, got, want)
		}
	}
}
