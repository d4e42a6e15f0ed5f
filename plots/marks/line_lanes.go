package marks

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/plots/figure"
)

// This file moves the markers of a line figure sideways, so that they do not hide each other. Lines stay in place,
// because equal lines would look different if they were moved.

// A lane is the horizontal space for the marker of one series at one x value. A lane normally has the width
// markLane. It has the width widestLane if single trials are shown too.
const (
	markLane   = 3.6
	widestLane = 6.5
)

// spreadLive gives each live series of a panel its own lane.
func (l lineChart) spreadLive(all []figure.Series) {
	var live []*figure.Series
	for i := range all {
		if all[i].Mode == "live" && !all[i].Constant {
			live = append(live, &all[i])
		}
	}
	for k, s := range live {
		for i := range s.Points {
			l.lanes[&s.Points[i]] = float64(k) - float64(len(live)-1)/2
		}
	}
}

// A span is the part of the vertical axis that a marker and its interval cover.
type span struct {
	point     *figure.Point
	series    int
	low, high float64
}

// spreadOverlapping gives lanes to the points of a panel whose markers or intervals overlap.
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
			if !all[i].Constant && !math.IsNaN(v.X) {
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
				l.lanes[spans[k].point] = float64(k) - float64(n-1)/2
			}
			spans = spans[n:]
		}
	}
}

// laneWidth returns the width of the lanes in a panel. The width is small enough that all markers stay inside the
// panel, and that markers of different x values do not mix.
func (l lineChart) laneWidth(c draw.Canvas, all []figure.Series, at transform) vg.Length {
	var places []vg.Length
	width, lanes := vg.Length(markLane), 1.0
	for _, s := range all {
		for k, x := range s.Points {
			lane, moved := l.lanes[&s.Points[k]]
			if place := at(x.X, 0).X; moved && place >= c.Min.X && place <= c.Max.X {
				places, lanes = append(places, place), max(lanes, 2*math.Abs(lane)+1)
			}
			if x.Trials != nil {
				width = widestLane
			}
		}
	}
	slices.Sort(places)
	for i, x := range places {
		room := 2 * max(min(x-c.Min.X, c.Max.X-x), 4)
		if i > 0 && x-places[i-1] > widestLane { // Nearer places count as one.
			room = min(room, 0.7*(x-places[i-1]))
		}
		width = min(width, room/vg.Length(lanes))
	}
	return width
}
