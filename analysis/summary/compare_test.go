package summary

import (
	"fmt"
	"math"
	"testing"

	"raftzab/analysis"
	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// resultsOf returns results with n trials for each system. The election of trial i takes factor * (100 + i) ms.
func resultsOf(mode string, seed uint64, n int, factor float64, systems ...string) *results.Data {
	d := &results.Data{}
	d.Manifest.Seed = seed
	for _, system := range systems {
		d.Manifest.Cells = append(d.Manifest.Cells, results.Cell{Mode: mode, System: system})
		for i := range n {
			row := results.NewTrial()
			row.Outcome, row.ElectMS, row.Rounds = results.OK, results.Number(factor*float64(100+i)), 1
			row.Mode, row.System, row.Trial = mode, system, i
			d.Trials.Add(&row)
		}
	}
	return d
}

func TestCompareListsTheCellsThatOnlyOneResultHas(t *testing.T) {
	a, b := resultsOf("sim", 1, 7, 1, "raft", "zab"), resultsOf("sim", 1, 7, 2, "etcd", "zab")
	b.Manifest.Cells = append(b.Manifest.Cells, results.Cell{Mode: "sim", System: "raft"}) // it has no trials
	ratios, only := Compare(a, b, []string{"elect_ms", "outage_ms"})
	if got, want := fmt.Sprint(only), "[[raft sim] [etcd sim]]"; got != want {
		t.Errorf("cells that only one result has = %s, want %s", got, want)
	}
	if len(ratios) != 1 {
		t.Fatalf("ratios = %+v, want one", ratios)
	}
	if r := ratios[0]; r.Cell.System != "zab" || r.ValueA.Value != 103 || r.ValueB.Value != 206 || r.Statistic != "mean(elect_ms)" || r.Ratio != 2 {
		t.Errorf("ratio = %+v, want zab with 206 / 103 = 2", r)
	}
}

// Each trial of B takes twice as long as in A.
func TestComparePairsTrialsOnlyInSimulationsWithOneSeed(t *testing.T) {
	for _, c := range []struct {
		mode   string
		seedB  uint64
		paired bool
	}{{"sim", 1, true}, {"sim", 2, false}, {"live", 1, false}} {
		ratios, _ := Compare(resultsOf(c.mode, 1, 30, 1, "raft"), resultsOf(c.mode, c.seedB, 30, 2, "raft"), []string{"median(elect_ms)"})
		if len(ratios) != 1 {
			t.Fatalf("%+v: ratios = %+v, want one", c, ratios)
		}
		r := ratios[0]
		isPoint, isWide := r.Low == 2 && r.High == 2, r.Low < 2 && r.High > 2
		if r.Paired != c.paired || isPoint != c.paired || isWide == c.paired {
			t.Errorf("%+v: interval = %v to %v (paired: %t), want exactly 2 if paired, and else a range around 2", c, r.Low, r.High, r.Paired)
		}
	}
}

// An interval needs 6 trials, the tails need 20, and the distance needs 100.
func TestEachNumberOfAComparisonNeedsItsTrials(t *testing.T) {
	for _, n := range []int{5, 6, 19, 20, 99, 100} {
		ratios, _ := Compare(resultsOf("sim", 1, 100, 1, "raft"), resultsOf("sim", 1, n, 1, "raft"), []string{"elect_ms"})
		if len(ratios) != 1 {
			t.Fatalf("%d trials: ratios = %+v, want one", n, ratios)
		}
		r := ratios[0]
		got := [...]bool{analysis.Finite(r.Low), analysis.Finite(r.B.High), analysis.Finite(r.B.P5), r.KS != nil}
		if want := [...]bool{n >= 6, n >= 6, n >= 20, n >= 100}; got != want {
			t.Errorf("%d trials: has an interval of the ratio, one of the median, tails and a distance = %v, want %v", n, got, want)
		}
	}
}

func TestASummaryHasThePercentilesOfItsSample(t *testing.T) {
	var x metric.Sample
	for i := range 100 {
		x = append(x, float64(i))
	}
	x = append(x, math.Inf(1))
	var values []analysis.Range
	var units []int
	for i, value := range x {
		values, units = append(values, analysis.Exact(value)), append(units, i)
	}
	s := new(analysis.Cell).Summary("elect_ms", analysis.NewSample(values, units))
	got := [...]results.Number{results.Number(s.N), results.Number(s.Censored), s.P5, s.Low, s.Median, s.High, s.P95}
	if want := [...]results.Number{101, 1, 5, 40, 50, 60, 95}; got != want {
		t.Errorf("n, censored, p5, low, median, high and p95 = %v, want %v", got, want)
	}
}
