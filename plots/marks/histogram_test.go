package marks

import (
	"math"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/figure"
)

const histogramBase = `limit = "2.4s"
run = [{mode = "sim", systems = ["raft"], trials = 200}]
cluster.voters = 5
raft.election_timeout = "150ms-200ms"
network.delay = "normal(7ms, 2ms)"
fault = [{at = "2s", kind = "crash", target = "leader"}]
[[figure]]
name = "f"
mark = "histogram"
`

func binsOf(t *testing.T, d *results.Data, text string) (bins []figure.Point, b *builder) {
	t.Helper()
	b, _ = build(t, d, text)
	readBack(t, text, readerOf(t, b))
	return b.chart.panels[0].Series[0].Points, b
}

func TestEachBinHasTheFractionOfAllTrialsInIt(t *testing.T) {
	d := measured(t, histogramBase+"y = 'elect_ms'")
	for keys, wantBins := range map[string]int{
		"": 0, "bins = 7": 7, "bins = [100, 150, 350]": 2, "bins = 4\nx_min = 100\nx_max = 300": 4, "x_scale = 'log'\nbins = 9": 9,
	} {
		bins, b := binsOf(t, d, histogramBase+"y = 'elect_ms'\n"+keys)
		if wantBins > 0 && len(bins) != wantBins || wantBins == 0 && len(bins) < 8 {
			t.Errorf("%q gives %d bins", keys, len(bins))
		}
		binned := 0.0
		for i, x := range bins {
			want := 0.0
			for _, trial := range d.Trials.List() {
				if ms := float64(trial.ElectMS); trial.Outcome == results.OK && ms >= x.Bin[0] && (ms < x.Bin[1] || ms == x.Bin[1] && i == len(bins)-1) {
					want += 1.0 / 200
				}
			}
			binned += want
			if got := leastOf(x.Values[0]); math.Abs(got-want) > 1e-9 {
				t.Errorf("%q: the bin %v has %v of the trials, want %v", keys, *x.Bin, got, want)
			}
		}
		finished := slices.DeleteFunc(d.Trials.List(), func(x results.Trial) bool { return x.Outcome != results.OK })
		lacksSome := binned < float64(len(finished))/200-1e-9
		if lacksSome != strings.Contains(b.caption.Text, "beyond the axes") || !strings.Contains(textOf(b), "not in any bar") {
			t.Errorf("%q: the bins lack finished trials: %t, but the figure says: %s %s", keys, lacksSome, textOf(b), b.caption.Text)
		}
	}
}

func TestBinsOfACountHoldEquallyManyPossibleValues(t *testing.T) {
	d := measured(t, histogramBase+"y = 'votes'")
	for i, row := range rowtest.Edit(&d.Trials) {
		row.Outcome, row.States, row.Votes = results.OK, "", results.Number(8+4*(i%40))
	}
	for _, keys := range []string{"", "bins = 20", "bins = 40"} {
		bins, _ := binsOf(t, d, histogramBase+"y = 'votes'\n"+keys)
		if slices.ContainsFunc(bins, func(x figure.Point) bool { return x.Values[0].X != bins[0].Values[0].X }) {
			t.Errorf("%q: evenly spread values have uneven bars: %+v", keys, bins)
		}
	}
}

func TestAHistogramOfRequestsAgreesWithTheirPercentiles(t *testing.T) {
	const text = `observe = "1s"
run = [{mode = "sim", systems = ["raft"], trials = 3}]
cluster.voters = 3
network.delay = "uniform(4ms, 6ms)"
workload = {clients = 4, rate = 1000}
figure = [{name = "f", mark = "histogram", y = "write_latency_ms"}]`
	bins, b := binsOf(t, measured(t, text), text)
	median, below, all := b.chart.panels[0].Series[0].Quantiles[0.5].X, 0.0, 0.0
	for _, x := range bins {
		all += x.Values[0].X
		below += x.Values[0].X * min(max((median-x.Bin[0])/(x.Bin[1]-x.Bin[0]), 0), 1)
	}
	if math.Abs(all-1) > 1e-9 || math.Abs(below-0.5) > 0.03 {
		t.Errorf("the bars add up to %v, and to %v below the median", all, below)
	}
}
