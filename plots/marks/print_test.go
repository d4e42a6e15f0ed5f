package marks

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/figure"
)

// These tests cover what keeps a figure from being printed as it is.

const twoRegions = `observe = "1s"
conditions = "equal"
run = [{mode = "sim", systems = ["raft", "zab"], trials = 6}]
cluster = {voters = 3, regions = ["Oslo", "Oslo", "Rome"], leader = "Rome"}
link = [{from = "Oslo", to = "Rome", both = true, delay = "uniform(4ms, 6ms)"}]
cpu.costs = "given"
workload = {clients = 2, rate = 100, reads = 0.5, window = "10ms"}
sweep."workload.clients" = [1, 2]
[[figure]]
name = "f"
`

func TestACaptionHasTheDecisiveSettingsAndTheReasonsForGaps(t *testing.T) {
	d := measured(t, twoRegions+"mark = 'rate'")
	for keys, parts := range map[string][]string{ // A part that begins with ! must be absent.
		"mark = 'rate'": {"initial leader is in Rome", "Local reads go to one server for each client", "fsync 0 ms", "windows of 50 ms"},
		"mark = 'bar'\ny = 'median(read_latency_ms)'":          {"Local reads", "!fsync", "!missing", "!no bound"},
		"mark = 'bar'\ny = 'mean(leader_changes)'":             {"!reads", "!fsync"},
		"mark = 'rate'\ny = 'quantile(write_latency_ms, 0.5)'": {"windows of 10 ms"},
		"mark = 'bar'\ny = 'quantile(commit_p50_ms, 0.6)'":     {"no bound, because a two-sided interval needs 8 trials"},

		"mark = 'bar'\nmeasures = ['median(write_latency_ms)', 'quantile(write_latency_ms, 0.99)']": {"lacks the 1,000 requests"},
	} {
		if strings.Contains(keys, "'rate'\ny") {
			d = measured(t, twoRegions+keys)
		}
		b, _ := build(t, d, twoRegions+keys)
		for _, part := range parts {
			if text, isAbsent := strings.CutPrefix(part, "!"); strings.Contains(b.caption.Text, text) == isAbsent {
				t.Errorf("%s: the caption does not meet %q: %s", keys, part, b.caption.Text)
			}
		}
	}
}

func TestACaptionExplainsAnIntervalThatIsFarWiderThanTheTrials(t *testing.T) {
	text := twoRegions + "mark = 'line'\ny = 'median(write_latency_ms)'"
	d := measured(t, text)
	for histograms, want := range map[[2]string]bool{
		{"1:2 10:500 30:2", "1:2 11:500 30:2"}:               true,
		{"1:2 10:250 11:250 30:2", "1:2 10:251 11:249 30:2"}: false,
	} {
		for i := range d.Latencies {
			d.Latencies[i].Histogram = histograms[d.Latencies[i].Trial%2]
		}
		if b, _ := build(t, d, text); strings.Contains(b.caption.Text, "much wider") != want {
			t.Errorf("%q: the caption is %s", histograms, b.caption.Text)
		}
	}
}

func TestAnOwnCaptionKeepsTheFault(t *testing.T) {
	for _, own := range []string{"Grey: a failure.", "The leader loses power."} {
		f := mustDrawStyled(t, figure.Line, fmt.Sprintf("caption = %q", own))
		if strings.Count(f.caption, "The leader loses power") != 1 {
			t.Errorf("the caption does not name the fault once: %s", f.caption)
		}
	}
}

func TestLatencyAgainstThroughputWithoutIntervals(t *testing.T) {
	text := twoRegions + "mark = 'line'\nx = 'mean(throughput_ops_s)'\nintervals = false\nby = ['system', 'measure']\n" +
		"measures = ['median(write_latency_ms)', 'quantile(write_latency_ms, 0.9)']"
	b, _ := build(t, measured(t, text), text)
	b.chart.forEachSeries(func(s *figure.Series) {
		if x := s.Points[0].MeasuredX; x.Interval != nil {
			t.Errorf("%s has the horizontal interval %v", s.Label, x.Interval)
		}
	})
	if low := numbersOf(t, b, "x_low"); !(low[0] > 0) {
		t.Errorf("x_low = %v in the CSV file, want numbers", low)
	}
	if texts := (styledFigure{drawing: b.drawing}).texts(); !slices.Contains(texts, "Zab, p90 write latency") {
		t.Errorf("the texts %q lack a short name of the percentile", texts)
	}
}

func TestTheLegendListsNoDotsThatMarkersCover(t *testing.T) {
	for _, mark := range []string{figure.Line, figure.Dots} {
		for step, want := range map[results.Number]bool{0.01: false, 10: true} {
			f := mustDrawStyled(t, mark, "y_min = 0", func(d *results.Data) {
				for _, row := range rowtest.Edit(&d.Trials) {
					row.CommitP50 = 100 + step*results.Number(row.Trial)
				}
				d.Trials = rowtest.Without(d.Trials, func(x results.Trial) bool { return x.Trial >= 5 })
			})
			if slices.Contains(f.texts(), "single trial") != want {
				t.Errorf("%s with trials %v ms apart has the texts %q", mark, step, f.texts())
			}
		}
	}
}

func TestALegendInACornerHidesDottedWhiskers(t *testing.T) {
	text := twoRegions + "mark = 'line'\ny = 'quantile(commit_p50_ms, 0.6)'\nlegend = 'top left'\ny_max = 100"
	b, warnings := build(t, measured(t, text), text)
	var drawn recorder.Canvas
	b.drawing.draw(draw.NewCanvas(&drawn, b.drawing.width, b.drawing.height))
	isCovered := false
	for _, action := range drawn.Actions {
		switch a := action.(type) {
		case *recorder.SetLineDash:
			isCovered = isCovered && !slices.Equal(a.Dashes, dotted(keyLine).Dashes)
		case *recorder.Fill:
			size := sizeOfPath(a.Path)
			isCovered = isCovered || isWithin(size.Y, b.chart.legendAt.height, 0.01)
		case *recorder.FillString:
			if a.String == "Raft" && !isCovered {
				t.Error("no box lies between the whiskers and the legend")
			}
		}
	}
	if strings.Contains(warnings, "covers data") {
		t.Errorf("whiskers without an end gave the warning %s", warnings)
	}
}

// sizeOfPath returns the size of a path that is a rectangle.
func sizeOfPath(path vg.Path) vg.Point {
	if len(path) < 4 {
		return vg.Point{}
	}
	return boxAround(path[0].Pos, path[2].Pos).Size()
}

func TestShadedFaultsAreNumberedInOrderAndExplained(t *testing.T) {
	text := `observe = "6s"
run = [{mode = "sim", systems = ["raft"], trials = 1}]
cluster.voters = 3
workload = {clients = 1, rate = 50, window = "100ms"}
fault = [{at = "2s", kind = "crash", target = "follower", for = "300ms"},
	{at = "2.5s", kind = "pause", target = "follower", for = "300ms"},
	{at = "3s", kind = "crash", target = "leader", for = "300ms"}]
figure = [{name = "f", mark = "rate"}]
`
	b, _ := build(t, measured(t, text), text)
	var keys []string
	for _, e := range b.drawing.legend {
		keys = append(keys, e.text)
	}
	if want := []string{"during a fault", "crash: follower", "pause: follower", "crash: leader"}; !slices.Equal(keys, want) {
		t.Errorf("the legend has %q, want %q", keys, want)
	}
}

func TestSeveralKeysBeginTheirOwnLine(t *testing.T) {
	g := grid{width: oneColumn, firstKey: 2}
	for _, text := range []string{"Raft", "Zab", "crash: follower", "restart", "crash: leader", "power-off: leader"} {
		g.legend = append(g.legend, lineKey(text, keyLine))
	}
	if first := g.legendLines()[0]; len(first) != 2 {
		t.Errorf("the first line has %d entries, want only the two series", len(first))
	}
}

func TestManyCurvesGetAPanelForEachSystem(t *testing.T) {
	text := strings.Replace(twoRegions, "[1, 2]", "[1, 2, 3]", 1) + "mark = 'cdf'\ny = 'commit_p50_ms'\n"
	d := measured(t, text)
	split, _ := build(t, d, text)
	whole, _ := build(t, d, text+"by = ['system', 'workload.clients']")
	if got := split.chart.panelTitles(); !slices.Equal(got, []string{"(a) Raft", "(b) Zab"}) || len(whole.chart.panels) != 1 {
		t.Errorf("the panels are %q, and %d with the key by", got, len(whole.chart.panels))
	}
	if string(split.table) != string(whole.table) {
		t.Errorf("the panels change the CSV file:\n%s", split.table)
	}
}
