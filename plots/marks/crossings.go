package marks

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/outline"
	"raftzab/internal/lists"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// A crossingMarks has what one panel of a line figure marks.
type crossingMarks struct {
	crossings []question.Crossing
	limit     float64 // of the goal, or NaN
}

// findCrossings marks the simulated crossings if x is the only range, and y the first quantity or that of the goal.
func (b *builder) findCrossings() {
	ranges := outline.QuestionOf(&b.source.Data.Manifest).Ranges
	b.chart.hasRange = len(ranges) == 1 && cmp.Or(b.f.X, ranges[0]) == ranges[0]
	if !b.chart.hasRange {
		return
	}
	q := question.Of(b.source)
	lines := slices.DeleteFunc(q.Lines(q.Ranges[0]), func(l *question.Line) bool { return !b.f.Shows(l.Statistic) })
	if slices.ContainsFunc(lines, func(l *question.Line) bool { return l.Across == "" }) {
		lines = slices.DeleteFunc(lines, func(l *question.Line) bool { return l.Across != "" })
	}
	var shown []*question.Line
	for _, panel := range b.chart.panels {
		m := crossingMarks{limit: math.NaN()}
		for _, l := range lines {
			isOnLine := func(p figure.Placed) bool { return p.Panel == panel.Title && question.Agrees(l.At, p.Cell) }
			if !slices.ContainsFunc(b.places, isOnLine) {
				continue
			}
			shown = lists.AppendNew(shown, l)
			if l.Across == "" {
				m.limit = q.Goal.Limit()
			}
			if l.At.Mode == "sim" {
				m.crossings = append(m.crossings, l.Crossings...)
			}
		}
		b.chart.crossings = append(b.chart.crossings, m)
	}
	b.chart.remarks.Answer = q.Sentences(shown)
}

var (
	crossingLine = draw.LineStyle{Color: black, Width: 0.6}
	goalLine     = draw.LineStyle{Color: darkGrey, Width: 0.6, Dashes: []vg.Length{3, 2}}
)

func (p *chart) crossingKeys() (keys []legendEntry) {
	if slices.ContainsFunc(p.crossings, func(m crossingMarks) bool { return !math.IsNaN(m.limit) }) {
		keys = append(keys, lineKey("goal", goalLine))
	}
	if slices.ContainsFunc(p.crossings, func(m crossingMarks) bool { return m.crossings != nil }) {
		keys = append(keys, markKey("crossing, with 95% interval", 6, func(c draw.Canvas, at vg.Point) {
			fillBox(c, lightGrey, at.X-2, at.X+2, at.Y-4, at.Y+4)
			c.StrokeLine2(crossingLine, at.X, at.Y-4, at.X, at.Y+4)
		}))
	}
	return keys
}

func (p *chart) drawCrossings(panel int, xs, ys scale) plotterFunc {
	return func(c draw.Canvas, pl *plot.Plot) {
		if p.crossings == nil {
			return
		}
		x, y := pl.Transforms(&c)
		m := p.crossings[panel]
		for i, k := range m.crossings {
			at := x(xs.position(k.X))
			fillBox(c, lightGrey, x(xs.position(k.Low)), x(xs.position(k.High)), c.Min.Y, c.Max.Y)
			if k.IsEstimate {
				strokeInside(c, crossingLine, []vg.Point{{X: at, Y: c.Min.Y}, {X: at, Y: c.Max.Y}})
				label := vg.Point{X: x(xs.position(k.Low)) - 2, Y: c.Max.Y - vg.Length(i)*small}
				c.FillText(textStyle(small, black, text.XRight, text.YTop), label, number.Format(k.X/xs.unit()))
			}
		}
		if level := y(ys.position(m.limit)); !math.IsNaN(m.limit) {
			strokeInside(c, goalLine, []vg.Point{{X: c.Min.X, Y: level}, {X: c.Max.X, Y: level}})
		}
	}
}
