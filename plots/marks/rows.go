package marks

import (
	"fmt"
	"image/color"
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/internal/catalog"
	"raftzab/plots/figure"
)

// drawDots draws one row for each case or value. Within a row, the dots of the series are stacked vertically.
func drawDots(p *chart) drawing {
	return p.drawRows(
		p.legend(onlyMark),
		func(c draw.Canvas, s *figure.Series, x figure.Point, at func(float64) vg.Length, y vg.Length) {
			style, v := styleOf(s, p.systems), x.Values[0]
			if v.Interval != nil && at(v.Interval.High)-at(v.Interval.Low) > 4 { // Omit a short interval, because the dot would hide it.
				low, high := vg.Point{X: at(v.Interval.Low), Y: y}, vg.Point{X: at(v.Interval.High), Y: y}
				drawErrorBar(c, draw.LineStyle{Color: style.line.Color, Width: 0.8}, low, high)
			}
			if isFinite(v) {
				for i, value := range x.Trials {
					style.marker.drawTrial(c, vg.Point{X: at(value), Y: y + jitter(i, len(x.Trials), 5)})
				}
				style.marker.draw(c, vg.Point{X: at(v.X), Y: y})
			} else if math.IsInf(v.X, 1) {
				c.FillText(rowStyle, vg.Point{X: c.Max.X - rowStyle.Width("> limit"), Y: y + 1}, "> limit")
			}
		},
	)
}

// phaseFills holds the colours of the phases. They differ in lightness, so they stay distinct in greyscale.
var phaseFills = []color.Color{lightGrey, catalog.Orange, darkGrey, catalog.SkyBlue, black}

// drawPhases draws a stacked bar for each row and series.
func drawPhases(p *chart) drawing {
	var legend []legendEntry
	for i, name := range p.panels[0].Parts {
		sample := func(c draw.Canvas, left, right, y vg.Length) { fillBox(c, phaseFills[i], left, right, y-3, y+3) }
		legend = append(legend, legendEntry{name, 8, sample})
	}
	return p.drawRows(
		legend,
		func(c draw.Canvas, _ *figure.Series, x figure.Point, at func(float64) vg.Length, y vg.Length) {
			const half = 3.2
			from, sum := 0.0, x.Values[len(x.Values)-1]
			for i, v := range x.Values[:len(x.Values)-1] {
				fillBox(c, phaseFills[i], at(from), at(from+v.X), y-half, y+half)
				from += v.X
			}
			if sum.Interval != nil { // Black with a white outline is visible on every fill.
				low, high := vg.Point{X: at(sum.Interval.Low), Y: y}, vg.Point{X: at(sum.Interval.High), Y: y}
				drawErrorBar(c, draw.LineStyle{Color: white, Width: 1.8}, low, high)
				drawErrorBar(c, draw.LineStyle{Color: black, Width: 0.6}, low, high)
			}
			end := max(from, sum.X)
			if sum.Interval != nil {
				end = max(end, sum.Interval.High)
			}
			c.FillText(rowStyle, vg.Point{X: at(end) + 4, Y: y + 1}, fmt.Sprintf("%.0f", sum.X))
		},
	)
}

func fillBox(c draw.Canvas, fill color.Color, left, right, bottom, top vg.Length) {
	c.FillPolygon(
		fill,
		[]vg.Point{{X: left, Y: bottom}, {X: right, Y: bottom}, {X: right, Y: top}, {X: left, Y: top}},
	)
}

// A lane is the horizontal strip that shows one series in one row.
type lane struct {
	name string // label on the left; empty if the lane continues a row
	s    *figure.Series
	x    figure.Point
}

// lanesOf returns the lanes of a panel from top to bottom. In a phases figure, every lane has a label. In
// other figures only the first lane of a row has a label, and the legend names the series.
func lanesOf(panel *figure.Panel, phases bool) (all []lane) {
	for row, name := range panel.Rows {
		for i := range panel.Series {
			s := &panel.Series[i]
			for _, x := range s.Points {
				if x.X != float64(row) {
					continue
				}
				l := lane{name, s, x}
				if phases && len(panel.Series) > 1 {
					l.name += ": " + s.Label
					if name == s.Label {
						l.name = name
					}
				} else if len(all) > 0 && !phases && all[len(all)-1].x.X == x.X {
					l.name = ""
				}
				all = append(all, l)
			}
		}
	}
	return all
}

// drawRows draws panels that consist of lanes. It calls drawLane for each lane.
func (p *chart) drawRows(
	legend []legendEntry,
	drawLane func(c draw.Canvas, s *figure.Series, x figure.Point, at func(float64) vg.Length, y vg.Length),
) drawing {
	phases := p.f.Mark == figure.Phases
	step := vg.Length(rowHeight)
	if !phases {
		step = 7.5
	}
	of := make([][]lane, len(p.panels))
	most, names := 0, vg.Length(0)
	for i := range p.panels {
		of[i] = lanesOf(&p.panels[i], phases)
		most = max(most, len(of[i]))
		for _, l := range of[i] {
			names = max(names, rowStyle.Width(l.name))
		}
	}
	axis := p.axisName()
	if phases {
		axis = "mean time since the fault (ms)"
	}
	g := gridOf(p.panelTitles(), legend, axis, "", vg.Length(most)*step+axisHeight+6)
	if names > g.tileWidth()/2 && g.columns > 1 { // The labels are too wide for panels side by side.
		g.columns, g.rows = 1, len(p.panels)
	}
	return g.toDrawing(func(i int) *plot.Plot {
		xs := scaleOf(p.axisValues(i), p.f.YScale).withPadding(0.02, 0.05)
		if phases {
			xs = scale{high: xs.high * 1.15}
		} else if xs.log {
			xs = xs.withPadding(0.04, 0)
		}
		pl := newPanel()
		xs.applyTo(&pl.X, g.tileWidth()-names)
		pl.Y.Min, pl.Y.Max = -float64(most)+0.3, 0.7
		var ticks []plot.Tick
		for k, l := range of[i] {
			if l.name != "" { // Centre the label on the lanes of its row.
				last := k
				for last+1 < len(of[i]) && of[i][last+1].name == "" {
					last++
				}
				ticks = append(ticks, plot.Tick{Value: -float64(k+last) / 2, Label: l.name})
			}
		}
		pl.Y.Tick.Marker, pl.Y.Tick.Length, pl.Y.LineStyle.Width = plot.ConstantTicks(ticks), 0, 0
		pl.Add(gridLines(true, false), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			for k, l := range of[i] {
				if l.name != "" && k > 0 && !phases {
					above := y(-float64(k) + 0.5)
					c.StrokeLine2(draw.LineStyle{Color: gridGrey, Width: 0.4}, c.Min.X, above, c.Max.X, above)
				}
				drawLane(c, l.s, l.x, func(v float64) vg.Length { return x(xs.position(v)) }, y(-float64(k)))
			}
		}))
		return pl
	})
}
