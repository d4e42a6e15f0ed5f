package marks

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis/outline"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// This file draws what package question finds: crossings in a line figure, the boundary in a plane, and the effects of keys.

// question returns the question about the expressions of the figure.
func (b *builder) question() *question.Question {
	q := question.Of(b.source)
	q.Ask(b.f.Expressions()...)
	return q
}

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
			if !slices.ContainsFunc(b.places, func(p figure.Placed) bool { return p.Panel == panel.Title && l.Has(p.Cell) }) {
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

func plainFields(numbers ...float64) (fields []string) {
	for _, x := range numbers {
		text := strconv.FormatFloat(x, 'g', csvDigits, 64)
		if math.IsNaN(x) || math.IsInf(x, 0) {
			text = ""
		}
		fields = append(fields, text)
	}
	return fields
}

// sideFills returns the colours of the two sides. One is darker, so that they differ in grey.
func sideFills(c question.Contest) [2]color.RGBA {
	fills := [2]color.RGBA{catalog.Vermilion, catalog.Blue}
	if a, b := catalog.Of(c.Rivals[0]).Look.Color, catalog.Of(c.Rivals[1]).Look.Color; c.Across == "system" && a != b && a.A*b.A != 0 {
		fills = [2]color.RGBA{a, b}
	}
	return [2]color.RGBA{blend(fills[0], white, 0.45), blend(fills[1], white, 0.7)}
}

func fillKeyOf(name string, fill color.Color) legendEntry {
	return markKey(name, 9, func(c draw.Canvas, at vg.Point) {
		fillBox(c, darkGrey, at.X-4.3, at.X+4.3, at.Y-3.3, at.Y+3.3)
		fillBox(c, fill, at.X-4, at.X+4, at.Y-3, at.Y+3)
	})
}

func (b *builder) boundary() (drawn bool, err error) {
	q, p := b.question(), b.chart
	planes := q.Planes()
	if planes == nil {
		b.missing = []string{"it needs two ranges or lists of numbers, and a goal or two systems"}
		return false, nil
	}
	rows := [][]string{{"panel", "along", "at", "before", "after", "value", "low", "high"}}
	var legend []legendEntry
	for _, plane := range planes {
		names := q.SideNames(plane.Contest, plane.At)
		p.panels = append(p.panels, figure.Panel{Title: q.Title(plane)})
		for _, t := range slices.Concat(plane.Rows, plane.Columns) {
			for _, c := range t.Crossings {
				before := c.Steps[0].Side
				rows = append(rows, slices.Concat([]string{q.Title(plane), t.Key}, plainFields(t.Level),
					[]string{names[before.Index()], names[(-before).Index()]}, plainFields(c.X, c.Low, c.High)))
			}
		}
		p.remarks.Answer = lists.AppendNew(p.remarks.Answer, "Colours show "+q.Subject(plane))
	}
	b.table = escape.CSV(rows)
	legend = append(legend, fillKeyOf("undecided at 95%", white), lineKey("boundary", crossingLine))
	if slices.ContainsFunc(planes, func(p *question.Plane) bool { return p.Live != nil }) {
		legend = append(legend, markKey("real servers", 6, marker{color: darkGrey, shape: circle, filled: true}.draw))
	}
	p.remarks.Answer = append(p.remarks.Answer, "The boundary is interpolated between the lines of dots", q.Sizes())
	xName, yName := q.KeyScale(q.Axes()[0]), q.KeyScale(q.Axes()[1])
	g := p.grid(legend, cmp.Or(b.f.XLabel, xName.Label()), cmp.Or(b.f.YLabel, yName.Label()), p.panelHeight())
	scaleFor := func(tracks []question.Track, s question.Scale, kind string) scale {
		low, high := tracks[0].Level, tracks[len(tracks)-1].Level
		isLog := kind == "log" && low > 0 || kind == "" && question.IsWide(low, high)
		return scale{log: isLog, low: low, high: high, per: 1 / s.Factor}
	}
	b.drawing = p.toDrawing(&g, leastPanelHeight, func(i int) *plot.Plot {
		pl := newPanel()
		xs, ys := scaleFor(planes[i].Columns, xName, b.f.XScale), scaleFor(planes[i].Rows, yName, b.f.YScale)
		xs.applyTo(&pl.X, g.tileWidth()-30)
		ys.applyTo(&pl.Y, 0)
		pl.Add(plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, y := pl.Transforms(&c)
			drawPlane(c, planes[i], q.SideNames(planes[i].Contest, planes[i].At), func(a, b float64) vg.Point {
				return vg.Point{X: x(xs.position(a)), Y: y(ys.position(b))}
			})
		}))
		return pl
	})
	return true, nil
}

func drawPlane(c draw.Canvas, plane *question.Plane, names [3]string, at transform) {
	points := func(spots []question.Spot) (all []vg.Point) {
		for _, s := range spots {
			all = append(all, at(s.X, s.Y))
		}
		return all
	}
	areas, boundary := plane.Outline()
	fills := sideFills(plane.Contest)
	for _, a := range areas {
		c.FillPolygon(fills[a.Side.Index()], points(a.Corners))
		if len(a.Corners) > 2 { // It hides the seams between the squares.
			c.StrokeLines(draw.LineStyle{Color: fills[a.Side.Index()], Width: 0.3}, points(append(a.Corners, a.Corners[0])))
		}
	}
	for _, piece := range boundary {
		c.StrokeLines(crossingLine, points(piece))
	}
	var corners [3][]vg.Point // of the grid, by side
	for _, row := range plane.Rows {
		for _, column := range plane.Columns {
			p, side := at(column.Level, row.Level), row.SideAt(column.Level)
			corners[side+1] = append(corners[side+1], p)
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: darkGrey, Radius: 0.45, Shape: draw.CircleGlyph{}}, p)
		}
	}
	for _, side := range []question.Side{question.Below, question.Above} {
		drawAreaName(c, names[side.Index()], corners[side+1], slices.Concat(corners[1], corners[1-side]))
	}
	for _, t := range plane.Live {
		for _, s := range t.Steps {
			m := marker{color: darkGrey, shape: circle, filled: s.Side != question.Neither}
			if m.filled {
				m.color = blend(fills[s.Side.Index()], black, 0.45)
			}
			m.draw(c, at(s.X, t.Level))
		}
	}
}

// drawAreaName writes a name at the one of its own points that is farthest from the others and from the edges.
func drawAreaName(c draw.Canvas, name string, own, others []vg.Point) {
	if own == nil {
		return
	}
	room := func(p vg.Point) vg.Length {
		least := min(p.X-c.Min.X, c.Max.X-p.X, p.Y-c.Min.Y, c.Max.Y-p.Y) + 2*normal
		for _, o := range others {
			least = min(least, vg.Length(math.Hypot(float64(p.X-o.X), float64(p.Y-o.Y))))
		}
		return least
	}
	p := slices.MaxFunc(own, func(a, b vg.Point) int { return cmp.Compare(room(a), room(b)) })
	style := textStyle(normal, black, text.XCenter, text.YCenter)
	p.X = centred(p.X, style.Width(name)+4, c.Min.X, c.Max.X)
	p.Y = centred(p.Y+6, normal+4, c.Min.Y, c.Max.Y)
	c.FillText(style, p, name)
}

func (b *builder) effects() (drawn bool, err error) {
	q, p := b.question(), b.chart
	order, groups := lists.GroupBy(q.Rankings(), func(r question.Ranking) [2]string { return [2]string{r.Statistic, r.At.Case} })
	if order == nil || len(groups[order[0]][0].Effects) == 0 {
		b.missing = []string{"it needs simulated trials and a sweep"}
		return false, nil
	}
	rows := [][]string{{"measure", "case", "system", "rank", "key", "from", "to", "value", "low", "high", "depends_on"}}
	var legend []legendEntry
	var systems []string
	for _, id := range order {
		title := q.QuantityScale(id[0]).Label() + ", " + q.PlaceName(question.Point{Case: id[1]})
		p.panels = append(p.panels, figure.Panel{Title: strings.TrimSuffix(title, ", ")})
		for _, r := range groups[id] {
			if !slices.Contains(systems, r.At.System) {
				systems = append(systems, r.At.System)
				name := q.PlaceName(question.Point{Mode: "sim", System: r.At.System})
				legend = append(legend, markKey(name, 8, effectStyle(r, systems).marker.draw))
			}
			for i, e := range r.Effects {
				row := []string{r.Statistic, r.At.Case, r.At.System, fmt.Sprint(i + 1), e.Key, e.From, e.To}
				row = append(row, plainFields(e.Value, e.Low, e.High)...)
				rows = append(rows, append(row, cmp.Or(e.Depends, new(question.Dependence)).Key))
			}
		}
	}
	b.table = escape.CSV(rows)
	keys := question.KeysOf(groups[order[0]])
	var ends []string
	for _, key := range keys {
		ends = append(ends, q.KeyName(key)+" "+q.Ends(key))
	}
	p.remarks.Answer = []string{"Each key changes over all values of the others: " + strings.Join(ends, ", "),
		"Bars: 95% intervals. A star: the effect depends strongly on another key, or turns round", q.Sizes()}
	height := vg.Length(len(keys))*max(rowHeight, small*vg.Length(len(systems))+2) + axisHeight
	g := p.grid(legend, cmp.Or(b.f.XLabel, "change from the first to the last value"), "", height)
	if len(order) == 3 && b.f.PerRow == nil { // The names of the keys need room.
		g.columns, g.rows, g.width = 1, 3, min(g.width, oneColumn/p.magnification())
	}
	b.drawing = p.toDrawing(&g, height, func(i int) *plot.Plot { return effectsPanel(q, groups[order[i]], systems, g.tileWidth()) })
	return true, nil
}

func effectStyle(r question.Ranking, systems []string) seriesStyle {
	if style, isBuiltIn := systemStyle(r.At.System); isBuiltIn {
		return style
	}
	return variantStyle(slices.Index(systems, r.At.System))
}

func effectsPanel(q *question.Question, rankings []question.Ranking, systems []string, width vg.Length) *plot.Plot {
	keys, pl := question.KeysOf(rankings), newPanel()
	slices.Reverse(keys)
	var names []string
	for _, key := range keys {
		names = append(names, q.KeyName(key))
	}
	values := []float64{0}
	for _, r := range rankings {
		for _, e := range r.Effects {
			values = append(values, e.Value, e.Low, e.High)
		}
	}
	xs := scaleOf(values, "linear").withPadding(0.05, 0.07)
	xs.per = 1 / q.QuantityScale(rankings[0].Statistic).Factor
	xs.applyTo(&pl.X, width*0.6)
	columnLabels{width: width * 0.45}.applyTo(&pl.Y, names)
	pl.Add(gridLines(true, false), plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
		x, y := pl.Transforms(&c)
		c.StrokeLine2(crossingLine, x(0), c.Min.Y, x(0), c.Max.Y)
		for i, r := range rankings {
			style := effectStyle(r, systems)
			for _, e := range r.Effects {
				level := y(float64(slices.Index(keys, e.Key))) + small*(vg.Length(len(rankings)-1)/2-vg.Length(i))
				at := func(v float64) vg.Point { return vg.Point{X: x(xs.position(v)), Y: level} }
				if e.Why != "" {
					c.FillText(textStyle(small, style.line.Color, text.XRight, text.YCenter), vg.Point{X: c.Max.X, Y: level}, e.Why)
					continue
				}
				drawErrorBar(c, draw.LineStyle{Color: style.line.Color, Width: 0.6}, at(e.Low), at(e.High))
				style.marker.draw(c, at(e.Value))
				if e.Depends != nil || e.From == question.Inner || e.To == question.Inner {
					c.FillText(rowStyle, at(e.High).Add(vg.Point{X: 3}), "*")
				}
			}
		}
	}))
	return pl
}
