package marks

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"

	"raftzab/plots/figure"
)

// Live points at one swept value have few trials and long whiskers, which would hide each other. This file moves them
// slightly apart. Points on a line or on a measured axis never move.

// farthestShift is less than the radius of a marker, so a marker always covers the place of its value.
const farthestShift = 1.8

// trialsWidth is the width over which the dots of single trials are spread.
const trialsWidth = 2 * farthestShift

// A span is the part of the vertical axis that a marker and its interval cover.
type span struct {
	point     *figure.Point
	series    int
	low, high float64
}

// spreadOverlapping moves the points of a panel whose markers or intervals overlap.
func (l lineChart) spreadOverlapping(all []figure.Series, ys scale) {
	radius := 0.012 * (ys.position(ys.high) - ys.position(ys.low))
	places := map[float64][]span{}
	for i := range all {
		for k, x := range all[i].Points {
			v := x.Values[0]
			s := span{&all[i].Points[k], i, ys.position(v.X) - radius, ys.position(v.X) + radius}
			if v.Interval != nil {
				s.low, s.high = min(s.low, ys.position(v.Interval.Low)), max(s.high, ys.position(v.Interval.High))
			}
			if math.IsInf(v.X, 1) { // Arrows stand above all markers.
				s.low, s.high = v.X, v.X
			}
			if bounds := boundsOf(v); bounds != nil {
				s.low, s.high = ys.position(bounds[0])-radius, ys.position(slices.Max(bounds))+radius
			}
			if !all[i].Constant && x.MeasuredX == nil && !l.isLineOnly(&all[i]) && !math.IsNaN(v.X) {
				places[x.X] = append(places[x.X], s)
			}
		}
	}
	for _, spans := range places {
		slices.SortStableFunc(spans, func(a, b span) int { return cmp.Compare(a.low, b.low) })
		for len(spans) > 0 {
			n, high := 1, spans[0].high
			for ; n < len(spans) && spans[n].low <= high; n++ {
				high = max(high, spans[n].high)
			}
			slices.SortFunc(spans[:n], func(a, b span) int { return a.series - b.series })
			for k := 0; k < n && n > 1; k++ {
				l.shifts[spans[k].point] = farthestShift * (2*vg.Length(k)/vg.Length(n-1) - 1)
			}
			spans = spans[n:]
		}
	}
}
