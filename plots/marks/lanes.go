package marks

import (
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// These are the largest shares of a panel's width that row labels take.
const (
	labelShare     = 0.45
	wideLabelShare = 0.6 // if the panel is as wide as a page
	gutterShare    = 0.3 // of the whole figure, if its panels share the labels
)

// A lane usually has the height laneStep. With the height leastLane, its markers just do not touch those of the next lane.
const laneStep, leastLane = 7.5, 4.5

// rowGap keeps the markers of a row away from its borders.
const rowGap = 3

// A laneLayout places the lanes of a panel. A position is the negative distance from the top, in points. The panel
// can be drawn lower or higher than that.
type laneLayout struct {
	centres    []float64   // position of each lane
	borders    []float64   // position of the lower border of each row
	labels     []plot.Tick // wrapped label of each row, at the row's centre
	labelWidth vg.Length
	height     vg.Length
	shrink     vg.Length // smallest factor of the height with which labels and markers do not overlap
}

// labelRoom returns the width at which the row labels of a panel wrap.
func labelRoom(tileWidth vg.Length) vg.Length {
	if tileWidth > (oneColumn+twoColumn)/2 {
		return wideLabelShare * tileWidth
	}
	return labelShare * tileWidth
}

// haveSameLanes reports whether all panels have the same rows at the same heights, so that one set of labels serves them all.
func haveSameLanes(panels [][]lane) bool {
	same := func(a, b lane) bool { return a.name == b.name && a.continues == b.continues }
	return !slices.ContainsFunc(panels, func(lanes []lane) bool { return !slices.EqualFunc(lanes, panels[0], same) })
}

// layOutLanes gives each lane the height step. A row gets more room if its label, wrapped to the width room, needs that.
func layOutLanes(lanes []lane, step, room vg.Length) (l laneLayout) {
	for from, to := 0, 0; from < len(lanes); from = to {
		for to = from + 1; to < len(lanes) && lanes[to].continues; {
			to++
		}
		label, n := wrapped(rowStyle, lanes[from].name, room), vg.Length(to-from)
		textHeight := small + extraHeight(rowStyle, label)
		height := n*step + rowGap
		if textHeight > small {
			height = max(height, textHeight+4) // The gap shows where a label ends.
		}
		centre := -l.height - height/2
		for k := range to - from {
			l.centres = append(l.centres, float64(centre+((n-1)/2-vg.Length(k))*step))
		}
		l.borders = append(l.borders, float64(-l.height-height))
		l.labels = append(l.labels, plot.Tick{Value: float64(centre), Label: label})
		l.labelWidth, l.height = max(l.labelWidth, rowStyle.Width(label)), l.height+height
		l.shrink = max(l.shrink, (textHeight+1)/height, leastLane/step)
	}
	return l
}

// gutterGap is the distance between a shared label and its row.
const gutterGap = 3

// drawLabels draws the row labels into the gutter left of a panel. As tick labels they would have to fit into one tile.
func (l laneLayout) drawLabels(c draw.Canvas, pl *plot.Plot) {
	_, y := pl.Transforms(&c)
	for _, label := range l.labels {
		c.FillText(pl.Y.Tick.Label, vg.Point{X: c.Min.X - gutterGap, Y: y(label.Value)}, label.Label)
	}
}
