package marks

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/text/escape"
)

// Requests fail after the crash, until there is a new leader.
const loadBase = `observe = "3s"
timeouts = "matched"
[[run]]
mode = "sim"
systems = ["raft", "zab"]
trials = 6
[cluster]
voters = 3
[network]
delay = "uniform(4ms, 6ms)"
[workload]
clients = 4
rate = 500
attach = "leader"
window = "100ms"
[[fault]]
at = "2s"
kind = "crash"
target = "leader"
for = "1s"
[sweep]
"workload.rate" = [400, 800]
[[figure]]
name = "f"
`

// numbersOf returns a column of a figure's CSV file.
func numbersOf(t *testing.T, b *builder, name string) (all []float64) {
	t.Helper()
	rows, _ := escape.FromCSV(b.table)
	for _, row := range rows[1:] {
		x, err := strconv.ParseFloat(row[slices.Index(rows[0], name)], 64)
		if err != nil {
			x = math.NaN()
		}
		all = append(all, x)
	}
	return all
}

func TestFiguresOfRequests(t *testing.T) {
	d := measured(t, loadBase+"mark = 'rate'")
	t.Run("a trial's median is that of its row", func(t *testing.T) {
		b, _ := build(t, d, loadBase+"mark = 'table'\nmeasures = ['median(where(write_latency_ms, trial == 2))', 'max(where(commit_p50_ms, trial == 2))']\nlabels = ['a', 'b']")
		want := numbersOf(t, b, "b")
		for i, got := range numbersOf(t, b, "a") {
			if !(math.Abs(got-want[i]) < 0.01*want[i]) {
				t.Errorf("row %d: the histogram has the median %g, want %g", i, got, want[i])
			}
		}
	})
	t.Run("a cdf ends at the fraction of answered requests", func(t *testing.T) {
		b, _ := build(t, d, loadBase+"mark = 'cdf'\ny = 'write_latency_ms'\nwhere = 'system == \"raft\" && workload.rate == 400'")
		var answered, failed results.Number
		for _, row := range d.Trials.List()[:6] {
			answered, failed = answered+row.Writes, failed+row.WritesFailed
		}
		steps := b.chart.panels[0].Series[0].Steps
		if got, want := steps[len(steps)-1].Share, float64(answered/(answered+failed)); got != want || failed == 0 {
			t.Errorf("the cdf ends at %g, want %g and some failed requests", got, want)
		}
	})
	t.Run("means and boxes warn of failures", func(t *testing.T) {
		for keys, want := range map[string]string{
			"mark = 'bar'\ny = 'mean(write_latency_ms)'": "means exclude them",
			"mark = 'box'\ny = 'write_latency_ms'":       "rank as the slowest",
		} {
			b, _ := build(t, d, loadBase+keys)
			if !strings.Contains(b.caption.Text, want) {
				t.Errorf("%s: caption = %q, want %q in it", keys, b.caption.Text, want)
			}
			if isMean := strings.Contains(keys, "mean"); strings.Contains(string(b.table), "without-failures") != isMean {
				t.Errorf("%s: only a mean should have the warning without-failures:\n%s", keys, b.table)
			}
		}
	})
	t.Run("one legend fits the panels of both systems", func(t *testing.T) {
		b, _ := build(t, d, loadBase+"mark = 'cdf'\ny = 'write_latency_ms'\npanel = 'system'\nby = ['workload.rate']")
		look := func(panel, series int) marker {
			return styleOf(&b.chart.panels[panel].Series[series], b.chart.systems).marker
		}
		if look(0, 0) != look(1, 0) || look(0, 1) != look(1, 1) || look(0, 0) == look(0, 1) {
			t.Errorf("the marks are %v %v and %v %v, want one for each rate", look(0, 0), look(0, 1), look(1, 0), look(1, 1))
		}
		if want := "writes only, values of 128 bytes"; !strings.Contains(b.caption.Text, want) {
			t.Errorf("the caption lacks %q: %s", want, b.caption.Text)
		}
	})
	t.Run("the caption names an interruption", func(t *testing.T) {
		stopped := *d
		stopped.Manifest.Interrupted = true
		if b, _ := build(t, &stopped, loadBase+"mark = 'rate'"); !strings.Contains(b.caption.Text, "interrupted") {
			t.Errorf("the caption does not say that the run was interrupted: %s", b.caption.Text)
		}
	})
	t.Run("intervals come from the trials", func(t *testing.T) {
		changed := *d
		changed.Latencies = slices.Clone(d.Latencies)
		for i := range changed.Latencies { // Half of the trials are slow, so single requests would give an interval near 15.
			changed.Latencies[i].Failed, changed.Latencies[i].Histogram = 0, []string{"10:100000", "20:100000"}[i%2]
		}
		b, _ := build(t, &changed, loadBase+"mark = 'dots'\ny = 'mean(write_latency_ms)'")
		if value, low, high := numbersOf(t, b, "value")[0], numbersOf(t, b, "low")[0], numbersOf(t, b, "high")[0]; value != 15 || low > 13 || high < 17 {
			t.Errorf("mean = %g [%g, %g], want 15 with an interval beyond [13, 17]", value, low, high)
		}
	})
	t.Run("older results lack the file", func(t *testing.T) {
		old := *d
		old.Latencies = nil
		if b, warnings := build(t, &old, loadBase+"mark = 'cdf'\ny = 'write_latency_ms'"); b != nil || !strings.Contains(warnings, "lack the file latencies-") {
			t.Errorf("drawn: %v, warnings: %q; want no figure, and a message about the file", b != nil, warnings)
		}
	})
	t.Run("a label names the medians of trials", func(t *testing.T) {
		if b, _ := build(t, d, loadBase+"mark = 'cdf'\ny = 'commit_p50_ms'"); b.chart.axisName() != "median write latency of a trial (ms)" {
			t.Errorf("label = %q, want one that names the medians of trials", b.chart.axisName())
		}
	})
	t.Run("x can be a measurement", func(t *testing.T) {
		b, _ := build(t, d, loadBase+"mark = 'line'\nx = 'mean(throughput_ops_s)'\ny = 'median(write_latency_ms)'")
		want := 0.0
		for _, row := range d.Trials.List()[:6] {
			want += float64(row.Throughput) / 6
		}
		if x, along := numbersOf(t, b, "x"), numbersOf(t, b, "workload.rate"); math.Abs(x[0]-want) > 0.1 || !slices.Equal(along, []float64{400, 800, 400, 800}) {
			t.Errorf("x = %v along %v, want %g first, and the rates in their order", x, along, want)
		}
	})
	t.Run("a rate has the time of the scenario", func(t *testing.T) {
		b, _ := build(t, d, loadBase+"mark = 'rate'\nby = 'system'\nwhere = 'workload.rate == 400'")
		times, rates := numbersOf(t, b, "x"), numbersOf(t, b, "value")
		if i := slices.IndexFunc(rates, func(rate float64) bool { return rate < 200 }); len(b.chart.panels) != 1 || times[i] != 2.05 {
			t.Errorf("%d panels, and the rate drops at %g s; want one, and 2.05", len(b.chart.panels), times[i])
		}
		if texts := (styledFigure{drawing: b.drawing}).texts(); !slices.Contains(texts, "crash: leader") || !slices.Contains(texts, "restart") {
			t.Errorf("texts = %q, want labels of the crash and the restart", texts)
		}
	})
}

func TestAHeatMapMarksRatiosWhoseIntervalContains1(t *testing.T) {
	const keys = "mark = 'heatmap'\nx = 'network.delay'\ny = 'mean(raft.elect_ms) / mean(elect_ms)'\nwhere = 'case == \"quiet\"'\nby = 'system'"
	b, _ := build(t, measured(t, sectionBase+keys), sectionBase+keys)
	texts, zab := styledFigure{drawing: b.drawing}.texts(), fixedNumber(numbersOf(t, b, "value")[2], 2)
	if !slices.Contains(texts, "(1.00)") || !slices.Contains(texts, zab) {
		t.Errorf("texts = %q, want (1.00) for Raft, and %s without parentheses for Zab", texts, zab)
	}
	if s := b.chart.colorScaleOf(0); s.colorOf(1) != white || s.colorOf(0.7) == s.colorOf(1/0.7) {
		t.Errorf("colours of 0.7, 1 and 1/0.7 = %v, %v and %v, want white between two others", s.colorOf(0.7), s.colorOf(1), s.colorOf(1/0.7))
	}
}

func TestAMissingValueHasAMessage(t *testing.T) {
	d := measured(t, "probe.interval = '0s'\n"+sectionBase+"mark = 'cdf'\ny = 'elect_ms'")
	for keys, want := range map[string]string{
		"mark = 'table'\nmeasures = ['mean(votes)', 'quantile(elect_ms, 0.99)']": "needs 1000 trials, and there are 7",
		"mark = 'bar'\ny = 'mean(votes) / mean(split_rounds)'":                   "is 0, which causes a division by zero",
		"mark = 'dots'\ny = 'median(outage_ms)'":                                 "no trial has measured it",
		"mark = 'line'\nx = 'case'\ny = 'median(elect_ms)'":                      "needs numbers on its horizontal axis",
		"mark = 'rate'": "without the key workload.window",
	} {
		if _, warnings := build(t, d, sectionBase+keys); !strings.Contains(warnings, want) {
			t.Errorf("%s: warnings = %q, want %q", keys, warnings, want)
		}
	}
}

func TestASweepOfReadsIsDescribedCorrectly(t *testing.T) {
	base := strings.Replace(loadBase, `"workload.rate" = [400, 800]`, `"workload.reads" = [0, 1]`, 1)
	d := measured(t, base+"mark = 'table'\nmeasures = ['mean(read_latency_ms)', 'mean(write_latency_ms)']")
	_, warnings := build(t, d, base+"mark = 'table'\nmeasures = ['mean(read_latency_ms)', 'mean(write_latency_ms)']")
	if strings.Count(warnings, "lacks ") != 2 || strings.Contains(warnings, "[probe]") {
		t.Errorf("warnings = %q, want one for each latency", warnings)
	}
	b, _ := build(t, d, base+"mark = 'line'\nx = 'mean(throughput_ops_s)'\ny = 'mean(writes)'")
	if trials := b.chart.panels[0].Series[0].Points[0].Trials; trials != nil {
		t.Errorf("single trials on a measured axis = %v, want none", trials)
	}
}
