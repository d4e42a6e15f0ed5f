package marks

import (
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// The plotter of gonum/plot needs single values, but a box of requests has only a histogram, and can have failures.

func (b *builder) boxes([]cross) bool {
	p := b.chart
	b.drawing = p.drawColumns(append(p.legend(onlyMark), p.keys(nil)...), p.drawBox)
	return true
}

// drawBox draws the box of a point, whose values are five percentiles in rising order.
func (p *chart) drawBox(c draw.Canvas, s slot) {
	style := styleOf(s.s, p.systems)
	ink, v := draw.LineStyle{Color: style.line.Color, Width: 0.7}, s.x.Values
	at := func(i int) vg.Point {
		if isOpen(v[i]) {
			return s.at(v[i].Bounds.Low)
		}
		if isBeyondAll(v[i]) {
			return vg.Point{X: s.at(0).X, Y: c.Max.Y}
		}
		return s.at(v[i].X)
	}
	across := func(i int, inset vg.Length) {
		if isFinite(v[i]) {
			strokeInside(c, ink, []vg.Point{{X: s.left + inset, Y: at(i).Y}, {X: s.right - inset, Y: at(i).Y}})
		}
	}
	for _, whisker := range [][2]int{{0, 1}, {4, 3}} {
		if end := whisker[0]; !math.IsNaN(v[end].X) {
			strokeInside(c, ink, []vg.Point{at(end), at(whisker[1])})
			across(end, (s.right-s.left)/4)
		}
	}
	fillBox(c, tintColor(ink.Color, 0.75), s.left, s.right, at(1).Y, at(3).Y)
	for _, x := range []vg.Length{s.left, s.right} {
		strokeInside(c, ink, []vg.Point{{X: x, Y: at(1).Y}, {X: x, Y: at(3).Y}})
	}
	for quartile := 1; quartile <= 3; quartile++ {
		across(quartile, 0)
	}
	if isFinite(v[2]) {
		style.marker.drawValue(c, at(2))
	}
	for i := range v {
		if isOpen(v[i]) {
			drawBound(c, ink.Color, nearestInside(c, at(i)), plumb)
		}
	}
	if isBeyondAll(v[4]) || isBeyondAll(v[3]) {
		drawCensored(c, ink.Color, vg.Point{X: s.at(0).X, Y: c.Max.Y})
	}
	markDisturbed(c, s.x, at(2))
}
