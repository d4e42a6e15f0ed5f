package marks

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/figure"
)

// The tests in this file read a figure as a person does. They compare the places of its marks with the labels of its axes.

// A picture is a recordingCanvas that also knows where each path is.
type picture struct {
	recordingCanvas
	boxes []vg.Rectangle // around each path
}

func pictureOf(d drawing) *picture {
	p := &picture{recordingCanvas: recordingCanvas{width: d.width, height: d.height}}
	d.draw(draw.New(p))
	return p
}

// Stroke ignores a line without width, as the output formats do.
func (p *picture) Stroke(path vg.Path) {
	if p.now.width > 0 {
		p.Fill(path)
	}
}

func (p *picture) Fill(path vg.Path) {
	var xs, ys []vg.Length
	for _, c := range path {
		at := p.place(c.Pos)
		if c.Type != vg.CloseComp {
			xs, ys = append(xs, at.X-c.Radius, at.X+c.Radius), append(ys, at.Y-c.Radius, at.Y+c.Radius)
		}
	}
	if xs != nil {
		p.boxes = append(p.boxes, vg.Rectangle{Min: vg.Point{X: slices.Min(xs), Y: slices.Min(ys)}, Max: vg.Point{X: slices.Max(xs), Y: slices.Max(ys)}})
	}
}

func centreOf(r vg.Rectangle) vg.Point { return r.Min.Add(r.Max).Scale(0.5) }

// label returns the centre of a text.
func (p *picture) label(t *testing.T, text string) vg.Point {
	t.Helper()
	var all []string
	for _, x := range p.texts {
		if x.text == text {
			return centreOf(x.box)
		}
		all = append(all, x.text)
	}
	t.Fatalf("texts = %q, want %q among them", all, text)
	return vg.Point{}
}

// along returns the place of a value on the linear axis that has the labels low and high.
func (p *picture) along(t *testing.T, low, high int, value float64) vg.Point {
	t.Helper()
	from, to := p.label(t, strconv.Itoa(low)), p.label(t, strconv.Itoa(high))
	return from.Add(to.Sub(from).Scale(vg.Length((value - float64(low)) / float64(high-low))))
}

func isWithin(a, b, distance vg.Length) bool { return math.Abs(float64(a-b)) <= float64(distance) }

// checkMarker checks that a small shape is near a place. The argument slack has the allowed distances.
func (p *picture) checkMarker(t *testing.T, what string, want, slack vg.Point) {
	t.Helper()
	var centres []vg.Point
	for _, b := range p.boxes {
		if size := b.Size(); size.X > 2 && size.X < 9 && size.Y > 2 && size.Y < 9 {
			centres = append(centres, centreOf(b))
		}
	}
	if !slices.ContainsFunc(centres, func(c vg.Point) bool { return isWithin(c.X, want.X, slack.X) && isWithin(c.Y, want.Y, slack.Y) }) {
		t.Errorf("%s: markers are at %.1f, want one at %.1f", what, centres, want)
	}
}

// knownLatencies has the latency of all writes, by system and election timeout.
var knownLatencies = map[[2]string]float64{
	{"raft", "150ms-300ms"}: 13, {"zab", "150ms-300ms"}: 37, {"raft", "1s-2s"}: 62, {"zab", "1s-2s"}: 88,
}

func setKnownLatencies(d *results.Data) {
	for _, row := range rowtest.Edit(&d.Trials) {
		row.CommitP50 = results.Number(knownLatencies[[2]string{row.System, row.Swept[0].Value}])
	}
}

func TestDotsStandAtTheirValuesInTheirRows(t *testing.T) {
	p := pictureOf(mustDrawStyled(t, figure.Dots, "x_min = 0\nx_max = 100", setKnownLatencies).drawing)
	rows := map[string]vg.Length{"150ms-300ms": p.label(t, "Raft's timeout 150-300 ms").Y, "1s-2s": p.label(t, "Raft's timeout 1-2 s").Y}
	distance := rows["150ms-300ms"] - rows["1s-2s"]
	if !(distance > 10) {
		t.Fatalf("the first row is %.1f points above the second, want more than 10", distance)
	}
	for cell, value := range knownLatencies {
		want := vg.Point{X: p.along(t, 0, 100, value).X, Y: rows[cell[1]]}
		p.checkMarker(t, strings.Join(cell[:], " with "), want, vg.Point{X: 1, Y: distance / 3})
	}
}

func TestPointsOfALineStandAtTheirValues(t *testing.T) {
	p := pictureOf(mustDrawStyled(t, figure.Line, "y_min = 0\ny_max = 100", setKnownLatencies).drawing)
	columns := map[string]vg.Length{"150ms-300ms": p.label(t, "150").X, "1s-2s": p.label(t, "1000").X}
	for cell, value := range knownLatencies {
		want := vg.Point{X: columns[cell[1]], Y: p.along(t, 0, 100, value).Y}
		p.checkMarker(t, strings.Join(cell[:], " with "), want, vg.Point{X: 1, Y: 2})
	}
}

// Half of the trials of each cell take 20 ms and the others 80 ms. So the interval of the median spans both values.
func TestAnErrorBarSpansItsInterval(t *testing.T) {
	twoValues := func(d *results.Data) {
		for _, row := range rowtest.Edit(&d.Trials) {
			row.CommitP50 = results.Number(20 + 60*(row.Trial%2))
		}
		for _, row := range d.Trials.List() { // with fewer than ten trials, single trials would be drawn
			row.Trial += 6
			d.Trials.Add(&row)
		}
	}
	for mark, axis := range map[string]string{figure.Dots: "x", figure.Line: "y"} {
		p := pictureOf(mustDrawStyled(t, mark, axis+"_min = 0\n"+axis+"_max = 100", twoValues).drawing)
		low, high := p.along(t, 0, 100, 20), p.along(t, 0, 100, 80)
		bars := 0
		for _, b := range p.boxes {
			across := b.Size().Y == 0 && isWithin(b.Min.X, low.X, 1) && isWithin(b.Max.X, high.X, 1)
			upwards := b.Size().X == 0 && isWithin(b.Min.Y, low.Y, 2) && isWithin(b.Max.Y, high.Y, 2)
			if axis == "x" && across || axis == "y" && upwards {
				bars++
			}
		}
		if bars != 4 {
			t.Errorf("%s: bars from 20 to 80 ms = %d, want one for each of four cells", mark, bars)
		}
	}
}

func TestATradeOffHasALabelledMarkerForEachSetting(t *testing.T) {
	points := []TradeOffPoint{
		{Label: "short", Elections: 100, MostElections: 100, Failover: 100},
		{Label: "usual", Elections: 10, MostElections: 10, Failover: 1000, Present: true},
		{Label: "long", Elections: 0, MostElections: 0, Failover: 10_000, Recommended: true},
	}
	p := pictureOf(TradeOff{System: "raft", Least: 1, Points: points}.drawing())
	for label, ticks := range map[string][2]string{"long": {"1", "10,000"}, "usual": {"10", "1,000"}} {
		want := vg.Point{X: p.label(t, ticks[0]).X, Y: p.label(t, ticks[1]).Y}
		p.checkMarker(t, label, want, vg.Point{X: 1, Y: 2})
		if at := p.label(t, label); !(at.X > want.X && at.X < want.X+30 && isWithin(at.Y, want.Y, 5)) {
			t.Errorf("the label %q is at %.1f, want it on the right of %.1f", label, at, want)
		}
	}
}

func TestEachSampleOfAMapsLegendIsInItsPlace(t *testing.T) {
	legend := mapLegend([]figure.MapPanel{panelOfAll(3, "Zab")})
	if len(legend) != 3 {
		t.Fatalf("the legend has %d entries, want the leader, the link and the scale", len(legend))
	}
	for _, e := range legend {
		p := &picture{recordingCanvas: recordingCanvas{width: 400, height: 100}}
		e.sample(draw.New(p), 50, 50+e.width, 20)
		outside := func(b vg.Rectangle) bool {
			return !isWithin(centreOf(b).X, 50+e.width/2, e.width/2) || !isWithin(centreOf(b).Y, 20, 1)
		}
		if len(p.boxes) == 0 || slices.ContainsFunc(p.boxes, outside) {
			t.Errorf("%s: shapes = %.1f, want some, and all from x = 50 to %.1f at y = 20", e.text, p.boxes, 50+e.width)
		}
	}
}
