package marks

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A grid lays out panels below one legend. One or two panels are stacked in one page column. Three panels are
// placed side by side across the page. More panels are arranged in two columns. The area inside the axes
// contains only data.
type grid struct {
	titles        []string // panel titles
	legend        []legendEntry
	xName, yName  string // axis labels that all panels share
	columns, rows int
	width, row    vg.Length // total width, and height of one row of panels
}

// A legendEntry is a small picture of a line or marker, followed by a text.
type legendEntry struct {
	text   string
	width  vg.Length
	sample func(c draw.Canvas, left, right, y vg.Length)
}

// These are layout sizes, in points.
const (
	margin     = 3
	panelGap   = 12
	titleLine  = 12
	legendLine = 11
	axisHeight = 27 // room for the tick labels and the axis label
	rowHeight  = 13
	maxHeight  = 8.5 * vg.Inch // maximum figure height, which leaves room for a short caption
)

func gridOf(titles []string, legend []legendEntry, xName, yName string, row vg.Length) grid {
	g := grid{titles, legend, xName, yName, 2, (len(titles) + 1) / 2, twoColumn, row}
	switch len(titles) {
	case 1, 2:
		g.columns, g.rows, g.width = 1, len(titles), oneColumn
	case 3:
		g.columns, g.rows = 3, 1
	}
	return g
}

// tileWidth is the width of a panel, axis labels included.
func (g *grid) tileWidth() vg.Length {
	return (g.width - 2*margin - vg.Length(g.columns-1)*panelGap) / vg.Length(g.columns)
}

// headHeight returns the height that panel titles need.
func (g *grid) headHeight() vg.Length {
	if !slices.ContainsFunc(g.titles, func(t string) bool { return t != "" }) {
		return 0
	}
	return titleLine
}

// isLeftmost and isLowest report whether panel i is the leftmost of its row or the lowest of its column. Only
// the leftmost and the lowest panels label the shared axes.
func (g *grid) isLeftmost(i int) bool { return i%g.columns == 0 }
func (g *grid) isLowest(i int) bool   { return i+g.columns >= len(g.titles) }

// toDrawing returns the drawing of the whole grid. It calls the function panel to create each plot.
func (g *grid) toDrawing(panel func(i int) *plot.Plot) drawing {
	lines := g.legendLines()
	top := vg.Length(len(lines))*legendLine + margin + g.headHeight()
	heads := vg.Length(g.rows-1)*g.headHeight() + top + margin
	g.row = min(g.row, (maxHeight-heads)/vg.Length(g.rows))
	height := vg.Length(g.rows)*g.row + heads
	return drawing{g.width, height, g.legend, func(c draw.Canvas) {
		c.SetColor(white)
		c.Fill(c.Rectangle.Path())
		plots := make([][]*plot.Plot, g.rows)
		for i := range g.rows * g.columns {
			var p *plot.Plot
			if i < len(g.titles) {
				p = panel(i)
				if g.isLeftmost(i) && g.yName != "" {
					p.Y.Label.Text = " " // Reserve space for the label, which is drawn later.
				}
				if g.isLowest(i) && g.xName != "" {
					p.X.Label.Text = " "
				}
			}
			plots[i/g.columns] = append(plots[i/g.columns], p)
		}
		tiles := draw.Tiles{Rows: g.rows, Cols: g.columns, PadTop: top, PadY: g.headHeight() + 4, PadX: panelGap,
			PadBottom: margin, PadLeft: margin, PadRight: margin}
		canvases := plot.Align(plots, tiles, c)
		for i, title := range g.titles {
			p, canvas := plots[i/g.columns][i%g.columns], canvases[i/g.columns][i%g.columns]
			p.Draw(canvas)
			data := p.DataCanvas(canvas)
			at := vg.Point{X: data.Min.X, Y: data.Max.Y + 3}
			c.FillText(textStyle(normal, black, text.XLeft, text.YBottom), at, title)
			if g.isLowest(i) {
				// Draw the axis label here instead of in package plot. That package treats a logarithmic axis
				// as linear when it reserves room for the label. The panels would then get different widths.
				at := vg.Point{X: data.Center().X, Y: canvas.Min.Y}
				c.FillText(textStyle(normal, black, text.XCenter, text.YBottom), at, g.xName)
			}
		}
		first, last := canvases[0][0], canvases[g.rows-1][0]
		name := textStyle(normal, black, text.XCenter, text.YTop)
		name.Rotation = math.Pi / 2
		middle := (plots[0][0].DataCanvas(first).Max.Y + plots[g.rows-1][0].DataCanvas(last).Min.Y) / 2
		c.FillText(name, vg.Point{X: first.Min.X, Y: middle}, g.yName) // All panels share this label.
		drawLegend(c, lines)
	}}
}

const (
	sampleGap = 3  // space between the picture and the text of a legend entry
	entryGap  = 12 // space between two entries
)

var legendStyle = textStyle(small, black, text.XLeft, text.YCenter)

func (e *legendEntry) size() vg.Length { return e.width + sampleGap + legendStyle.Width(e.text) }

// legendLines breaks the legend into as few lines as possible. It gives all lines about the same number of
// entries, unless a line would then be too wide.
func (g *grid) legendLines() (lines [][]legendEntry) {
	var used vg.Length
	for _, e := range g.legend {
		used += entryGap + e.size()
		if len(lines) == 0 || used > g.width-2*margin {
			lines, used = append(lines, nil), e.size()
		}
		lines[len(lines)-1] = append(lines[len(lines)-1], e)
	}
	if len(lines) < 2 {
		return lines
	}
	even := slices.Collect(slices.Chunk(g.legend, (len(g.legend)+len(lines)-1)/len(lines)))
	for _, line := range even {
		if lineWidth(line) > g.width-2*margin {
			return lines
		}
	}
	return even
}

func lineWidth(line []legendEntry) vg.Length {
	width := vg.Length(-entryGap)
	for i := range line {
		width += entryGap + line[i].size()
	}
	return width
}

// drawLegend draws the lines of the legend, centred at the top of the canvas.
func drawLegend(c draw.Canvas, lines [][]legendEntry) {
	y := c.Max.Y - margin - legendLine/2
	for _, line := range lines {
		x := c.Center().X - lineWidth(line)/2
		for _, e := range line {
			e.sample(c, x, x+e.width, y)
			c.FillText(legendStyle, vg.Point{X: x + e.width + sampleGap, Y: y + 1}, e.text)
			x += e.size() + entryGap
		}
		y -= legendLine
	}
}
