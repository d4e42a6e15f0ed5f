package marks

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// sideFills returns the colours of the two sides. One is darker, so that they differ in grey.
func sideFills(c question.Contest) [2]color.RGBA {
	fills := [2]color.RGBA{catalog.Vermilion, catalog.Blue}
	a, b := catalog.Of(c.Rivals[0]).Look.Color, catalog.Of(c.Rivals[1]).Look.Color
	if c.Across == "system" && a != b && a.A*b.A != 0 {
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

// boundaryLine is heavier than an axis, so that it cannot be taken for one.
var boundaryLine = draw.LineStyle{Color: black, Width: 0.9}

// liveSigns has the order of Plane.Checks.
var liveSigns = []struct {
	name string
	draw func(draw.Canvas, vg.Point)
}{
	{"real servers disagree", cross{color: black}.draw},
	{"real servers, undecided", marker{color: black, shape: circle}.draw},
	{"real servers agree", marker{color: black, shape: circle, filled: true}.draw},
}

func (b *builder) boundary() (drawn bool, err error) {
	q, p := b.question(), b.chart
	planes := slices.DeleteFunc(q.Planes(), func(x *question.Plane) bool { return !b.selects(x.Contest, x.At) })
	if len(planes) == 0 {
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
	legend = append(legend, fillKeyOf("undecided at 95%", white), lineKey("boundary", boundaryLine))
	for agreement, sign := range liveSigns {
		if slices.ContainsFunc(planes, func(x *question.Plane) bool { return x.Checks()[agreement] != nil }) {
			legend = append(legend, markKey(sign.name, 6, sign.draw))
		}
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
		c.StrokeLines(boundaryLine, points(piece))
	}
	var corners [3][]vg.Point // of the grid, by side
	for _, row := range plane.Rows {
		for _, column := range plane.Columns {
			p, side := at(column.Level, row.Level), row.SideAt(column.Level)
			corners[side+1] = append(corners[side+1], p)
			c.DrawGlyphNoClip(draw.GlyphStyle{Color: darkGrey, Radius: 0.45, Shape: draw.CircleGlyph{}}, p)
		}
	}
	checks := plane.Checks()
	for _, side := range []question.Side{question.Below, question.Above} {
		others := slices.Concat(corners[1], corners[1-side], points(slices.Concat(checks[:]...)))
		drawAreaName(c, names[side.Index()], corners[side+1], others)
	}
	for agreement, spots := range checks {
		for _, p := range points(spots) {
			liveSigns[agreement].draw(c, p)
		}
	}
}

// drawAreaName writes a name at the one of its own points that is farthest from the others and from the edges.
func drawAreaName(c draw.Canvas, name string, own, others []vg.Point) {
	if len(own) < 2 { // The name would be much larger than the area.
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
	p.X = centred(p.X, style.Width(name)+10, c.Min.X, c.Max.X)
	p.Y = centred(p.Y+6, normal+10, c.Min.Y, c.Max.Y)
	c.FillText(style, p, name)
}
