package marks

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A curve is the line of one series. It can have gaps.
type curve struct {
	style draw.LineStyle
	parts [][]vg.Point
}

// drawCurves draws the curves of a panel in their order. A curve that a later one hides also gets a pale rim, which shows on
// both sides of the later one. Moving the curve instead would show a difference that the data do not have.
func (p *chart) drawCurves(c draw.Canvas, all []curve) {
	const firstRim, furtherRim, widest = 3.2, 1, 7
	const compared = 24 // later curves; nobody can follow one among more, and all pairs would take quadratic time
	traces, rims := make([]trace, len(all)), make([]vg.Length, len(all))
	for i := len(all) - 1; i >= 0; i-- {
		all[i].parts = c.ClipLinesXY(slices.DeleteFunc(all[i].parts, func(line []vg.Point) bool { return len(line) < 2 })...)
		traces[i] = traceOf(all[i].parts)
		for j := i + 1; j < min(len(all), i+1+compared); j++ {
			if width := min(max(firstRim, rims[j]+furtherRim), widest); width > rims[i] && traces[j].hides(traces[i]) {
				rims[i] = width
			}
		}
	}
	for i, x := range all {
		if rims[i] > 0 {
			p.remarks.Rims = true
			c.StrokeLines(draw.LineStyle{Color: tintColor(x.style.Color, 0.5), Width: rims[i]}, x.parts...)
		}
	}
	for _, x := range all {
		c.StrokeLines(x.style, x.parts...)
	}
}

// A trace has the squares of a fine grid that a curve crosses, and how far the curve moves in each of them in both directions.
type trace map[[2]int]vg.Point

// traceStep is the side of a square.
const traceStep = 0.5

func traceOf(parts [][]vg.Point) trace {
	t := trace{}
	for _, line := range parts {
		for i := 1; i < len(line); i++ {
			whole := line[i].Sub(line[i-1])
			steps := int(math.Sqrt(float64(whole.Dot(whole)))/traceStep) + 1
			step := whole.Scale(1 / vg.Length(steps))
			for k := range steps {
				at := line[i-1].Add(step.Scale(vg.Length(k)))
				square := [2]int{int(at.X / traceStep), int(at.Y / traceStep)}
				t[square] = t[square].Add(vg.Point{X: max(step.X, -step.X), Y: max(step.Y, -step.Y)})
			}
		}
	}
	return t
}

// hides reports whether t covers most of another trace. That must hold in both directions, because even very different
// distributions share their long level ends.
func (t trace) hides(other trace) bool {
	var whole, hidden [2]int // in whole units, so that the order of the map cannot change the sums
	for square, move := range other {
		isHidden := t.isNear(square)
		for i, length := range []vg.Length{move.X, move.Y} {
			whole[i] += int(1000 * length)
			if isHidden {
				hidden[i] += int(1000 * length)
			}
		}
	}
	return len(other) > 0 && 3*hidden[0] >= 2*whole[0] && 3*hidden[1] >= 2*whole[1]
}

func (t trace) isNear(square [2]int) bool {
	for i := range 9 {
		if _, ok := t[[2]int{square[0] + i/3 - 1, square[1] + i%3 - 1}]; ok {
			return true
		}
	}
	return false
}
