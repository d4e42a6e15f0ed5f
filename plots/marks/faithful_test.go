package marks

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/internal/results"
	"raftzab/plots/figure"
)

func TestCoincidingMarkersHaveOneSizeAndStandBesideTheirValue(t *testing.T) {
	all := []figure.Series{seriesWith("raft", 30, 50), seriesWith("etcd", 30, 70), seriesWith("zab", 30, 100)}
	chart := newChart(&figure.Figure{Mark: figure.Line}, []figure.Panel{{Series: all}})
	svg, _ := drawLines(chart).render("svg")
	page := readPage(svg, 1)
	panel := page.panes()[0]
	var offsets []string
	for _, o := range panel.shapes {
		if x := o.centre().X; o.isMarker() {
			offsets = append(offsets, fmt.Sprintf("%.0f", math.Abs(float64(min(x-panel.rulers[horizontal].place(1), panel.rulers[horizontal].place(2)-x)))))
		}
		if o.isMarker() && o.box().Size().X > 2.5*markerRadius {
			t.Errorf("the marker at %.1f is enlarged", o.centre())
		}
	}
	if got := strings.Join(offsets, " "); got != "4 0 0 0 4 0" || !chart.remarks.MovedMarkers {
		t.Errorf("the markers are moved by %s, want only the outer ones at x = 1 moved, and a remark", got)
	}
}

func TestBarsOfOneLegendEntryHaveOneHatching(t *testing.T) {
	const text = sectionBase + "mark = 'bar'\nx = 'system'\nby = 'network.delay'\ny = 'mean(elect_ms)'"
	b, _ := build(t, measured(t, text), text)
	if len(b.chart.hatched) != b.chart.seriesEntries {
		t.Errorf("the legend has %d entries, but the bars have the hatchings of %q", b.chart.seriesEntries, b.chart.hatched)
	}
}

func TestAVisibilityCurveEndsWithItsReadsUnlessItHasReachedOne(t *testing.T) {
	c := draw.Canvas{Rectangle: vg.Rectangle{Max: vg.Point{X: 100}}}
	for level, want := range map[float64]vg.Length{0.2: 8, 1: 100} {
		s := seriesWith("raft", level)
		s.Points[0].Bin = &[2]float64{4, 8}
		line := stepsOf(c, &s, func(x, _ float64) vg.Point { return vg.Point{X: vg.Length(x)} })
		if line[0].X != 4 || line[1].X != want {
			t.Errorf("the level %v spans %v, want 4 to %v", level, line, want)
		}
	}
}

func TestCategoriesOnAMeasuredAxisAreNamedAndNotJoined(t *testing.T) {
	const text = `run = [{mode = "sim", systems = ["raft"], trials = 1}]
sweep."raft.prevote" = [false, true]
figure = [{name = "f", mark = "line", x = "mean(rounds)", y = "mean(votes)"}]
`
	for more, wantLines := range map[string]bool{"cluster.voters = 3": false, `sweep."cluster.voters" = [3, 5]`: true} {
		b, _ := build(t, measured(t, text+more), text+more)
		if b.chart.hasLines() != wantLines || !strings.Contains(textOf(b), "PreVote on") {
			t.Errorf("%s: the text is %q, want the categories in it, and lines: %t", more, textOf(b), wantLines)
		}
		if !strings.Contains(string(b.table), ",PreVote on,") {
			t.Errorf("%s: the CSV file lacks the series of the drawing: %s", more, b.table)
		}
	}
}

func TestAKeyThatOneSystemOmitsStillJoinsTheOthersPoints(t *testing.T) {
	const text = `run = [{mode = "sim", systems = ["raft"], trials = 1},
	{mode = "sim", systems = ["zab"], trials = 1, sweep = {"cluster.voters" = []}}]
sweep."cluster.voters" = [5, 7]
figure = [{name = "f", mark = "line", x = "mean(elect_ms)", y = "mean(votes)"}]
`
	b, _ := build(t, measured(t, text), text)
	if !b.chart.hasLines() {
		t.Errorf("the figure has no line, and the text %q", textOf(b))
	}
	if n := strings.Count(b.caption.Text, "the number of voting servers"); n != 1 {
		t.Errorf("the caption names the key of the line %d times, want once: %s", n, b.caption.Text)
	}
}

func TestVariantsOfSeveralSystemsHaveTheirOwnMarkers(t *testing.T) {
	systems, seen := []string{"raft", "zab"}, map[shape]bool{}
	for i := range 10 {
		seen[styleOf(&figure.Series{System: systems[i%2], Variant: i / 2, Varied: true}, systems).marker.shape] = true
	}
	if len(seen) != 10 {
		t.Errorf("ten series have only the markers %v", seen)
	}
}

func TestSweptLossIsInPerCent(t *testing.T) {
	_, d, _ := drawBuiltIn(t, "loss-sweep", 3, func(_ *results.Data, f *figure.Figure) {
		*f = figure.Figure{Name: "f", Mark: figure.Line, Y: "median(elect_ms)"}
	})
	if texts := (styledFigure{drawing: d}).texts(); !slices.Contains(texts, "packet loss (%)") || slices.Contains(texts, "0.01") {
		t.Errorf("texts = %q, want an axis in per cent", texts)
	}
}

func TestCellsOfAHeatMapHaveEqualDecimals(t *testing.T) {
	for want, values := range map[string][]float64{
		"0.005 0.400 1.000": {0.005, 0.4, 1}, "0 0": {0, 0}, "0.02 95 12,346": {0.02, 95.3, 12345.6},
	} {
		panel := figure.Panel{Rows: make([]string, 4), Series: []figure.Series{seriesWith("raft", values...)}}
		decimals := newChart(&figure.Figure{}, []figure.Panel{panel}).heatDecimals("")
		var texts []string
		for _, x := range panel.Series[0].Points {
			texts = append(texts, heatText(x, &panel, decimals))
		}
		if got := strings.Join(texts, " "); got != want {
			t.Errorf("the cells read %s, want %s", got, want)
		}
	}
}
