package marks

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A grid lays out panels below one legend. One or two panels are stacked in one page column. Three panels are
// placed side by side across the page. More panels are arranged in two columns. The area inside the axes
// contains only data.
//
// With layers, each title stands above a stack of consecutive panels, which share their horizontal axis.
type grid struct {
	titles        []string // panel titles
	layers        []string // labels of the vertical axes in a stack, from the top; they replace yName
	legend        []legendEntry
	xName, yName  string // axis labels that all panels share
	columns, rows int
	width, row    vg.Length // total width, and height of one row of panels
	least         vg.Length // smallest height of a row of panels; 0 selects leastPanelHeight
	below         vg.Length // height of the labels of columns, beyond one line
	gutter        vg.Length // width of the row labels left of the first column, if all panels share them
	firstKey      int       // index of the first legend entry that is not a series, or 0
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
	g := grid{titles: titles, legend: legend, xName: xName, yName: yName, columns: 2, rows: (len(titles) + 1) / 2, width: twoColumn, row: row}
	switch len(titles) {
	case 1, 2:
		g.columns, g.rows, g.width = 1, len(titles), oneColumn
	case 3:
		g.columns, g.rows = 3, 1
	}
	return g
}

// tileWidth is the width of a panel, including the axis labels that it does not share.
func (g *grid) tileWidth() vg.Length {
	return (g.width - 2*margin - g.gutter - vg.Length(g.columns-1)*panelGap) / vg.Length(g.columns)
}

var (
	titleStyle = textStyle(normal, black, text.XLeft, text.YBottom)
	xNameStyle = textStyle(normal, black, text.XCenter, text.YBottom)
)

// headHeight returns the height that panel titles need.
func (g *grid) headHeight() (height vg.Length) {
	for _, title := range g.titles {
		if title != "" {
			height = max(height, titleLine+extraHeight(titleStyle, wrapped(titleStyle, title, g.tileWidth())))
		}
	}
	return height
}

// depth returns the number of panels below each title.
func (g *grid) depth() int { return max(1, len(g.layers)) }

// place returns the row and the column of panel i.
func (g *grid) place(i int) (row, column int) {
	stack := i / g.depth()
	return stack/g.columns*g.depth() + i%g.depth(), stack % g.columns
}

// panelAbove returns the nearest panel above panel i that is in its stack, or else begins a stack. It is negative if there is none.
func (g *grid) panelAbove(i int) int {
	if i%g.depth() > 0 {
		return i - 1
	}
	return i - g.columns*g.depth()
}

// isLeftmost and isLowest report whether panel i is the leftmost of its row or the lowest of its column. Only
// the leftmost and the lowest panels label the shared axes.
func (g *grid) isLeftmost(i int) bool { return i/g.depth()%g.columns == 0 }
func (g *grid) isLowest(i int) bool   { return g.endsStack(i) && i/g.depth()+g.columns >= len(g.titles) }
func (g *grid) endsStack(i int) bool  { return (i+1)%g.depth() == 0 }

// maxYNameLines is the number of lines from which a long label of the vertical axis makes the panels higher.
const maxYNameLines = 3

// toDrawing returns the drawing of the whole grid. It calls the function panel to create each plot. Long texts get
// several lines. The drawing is higher than maxHeight only if its panels or texts would otherwise be unreadable.
func (g *grid) toDrawing(panel func(i int) *plot.Plot) drawing {
	lines, head, xName := g.legendLines(), g.headHeight(), wrapped(xNameStyle, g.xName, g.tileWidth())
	top, between := legendHeight(lines)+margin+head, head
	if g.rows == g.depth() { // no title stands between the rows
		between = 0
	}
	rows := vg.Length(g.rows)
	heads := (rows-1)*between + top + margin + extraHeight(xNameStyle, xName)
	g.least = max(cmp.Or(g.least, leastPanelHeight), xNameStyle.Width(g.yName)/maxYNameLines/rows)
	room := maxHeight - heads + max(0, legendHeight(lines)-maxHeight/4) // A very long legend does not squeeze the panels.
	g.row = max(g.least, min(g.row, room/rows))
	return drawing{width: g.width, height: rows*g.row + heads, legend: g.legend, draw: func(c draw.Canvas) {
		c.SetColor(white)
		c.Fill(c.Rectangle.Path())
		low, high := c.Min.Y+margin, c.Max.Y-top // ends of the room for the label of the vertical axis
		inner := (high-low-(rows-1)*(between+4))/rows - axisHeight - g.below
		yNames := []string{wrappedAtComma(xNameStyle, g.yName, high-low)}
		if g.layers != nil {
			inner += axisHeight - axisHeight/vg.Length(g.depth())
			yNames = g.layerNames(inner)
		}
		plots := make([][]*plot.Plot, g.rows)
		for row := range plots {
			plots[row] = make([]*plot.Plot, g.columns)
		}
		for i := range len(g.titles) * g.depth() {
			p := panel(i)
			thinLabels(&p.Y, inner)
			if g.isLeftmost(i) {
				p.Y.Label.Text = blank(yNames[i%g.depth()]) // Reserve space for the label, which is drawn later.
			}
			if g.isLowest(i) {
				p.X.Label.Text = blank(xName)
			}
			if !g.endsStack(i) {
				hideTickLabels(&p.X)
			}
			row, column := g.place(i)
			plots[row][column] = p
		}
		tiles := draw.Tiles{Rows: g.rows, Cols: g.columns, PadTop: top, PadY: between + 4, PadX: panelGap,
			PadBottom: margin, PadLeft: margin + g.gutter, PadRight: margin}
		canvases := plot.Align(plots, tiles, c)
		for i := range len(g.titles) * g.depth() {
			row, column := g.place(i)
			p, canvas := plots[row][column], canvases[row][column]
			p.Draw(canvas)
			data := p.DataCanvas(canvas)
			left := c.Min.X + margin + g.gutter + vg.Length(column)*(g.tileWidth()+panelGap)
			right := left + g.tileWidth()
			if i%g.depth() == 0 {
				drawTitle(c, wrapped(titleStyle, g.titles[i/g.depth()], g.tileWidth()), data, left, right)
			}
			if g.isLowest(i) {
				// Draw the axis label here instead of in package plot. That package treats a logarithmic axis
				// as linear when it reserves room for the label. The panels would then get different widths.
				c.FillText(xNameStyle, vg.Point{X: centred(data.Center().X, xNameStyle.Width(xName), left, right), Y: canvas.Min.Y}, xName)
			}
			if g.layers != nil && g.isLeftmost(i) {
				drawYName(c, yNames[i%g.depth()], data.Center().Y, low, high)
			}
		}
		if g.layers == nil { // All panels share the label.
			first, last := canvases[0][0], canvases[g.rows-1][0]
			drawYName(c, yNames[0], (plots[0][0].DataCanvas(first).Max.Y+plots[g.rows-1][0].DataCanvas(last).Min.Y)/2, low, high)
		}
		drawLegend(c, lines)
	}}
}

// layerNames returns the labels of the layers, in lines that fit beside a panel of the given height.
func (g *grid) layerNames(height vg.Length) (names []string) {
	for _, name := range g.layers {
		names = append(names, wrappedAtComma(xNameStyle, name, height))
	}
	return names
}

func hideTickLabels(a *plot.Axis) {
	ticks := slices.Clone(a.Tick.Marker.Ticks(a.Min, a.Max))
	for i := range ticks {
		ticks[i].Label = blank(ticks[i].Label) // A tick without any label would be a minor one.
	}
	a.Tick.Marker, a.Tick.Label.Font.Size = plot.ConstantTicks(ticks), 1
}

// drawTitle draws a title above the data of a panel that lies between left and right.
func drawTitle(c draw.Canvas, title string, data draw.Canvas, left, right vg.Length) {
	start := vg.Point{X: max(left, min(data.Min.X, right-titleStyle.Width(title))), Y: data.Max.Y + 3}
	if start.X < data.Min.X { // The title stands above the highest label of the axis.
		start.Y += 1.5
	}
	c.FillText(titleStyle, start, title)
}

// drawYName draws the label of a vertical axis at the left edge, as near to the middle as low and high allow.
func drawYName(c draw.Canvas, name string, middle, low, high vg.Length) {
	style := textStyle(normal, black, text.XCenter, text.YTop)
	style.Rotation = math.Pi / 2
	c.FillText(style, vg.Point{X: c.Min.X + margin, Y: centred(middle, style.Width(name), low, high)}, name)
}

// centred returns the centre of a text of the given length. The centre is as near to the wanted position as the two
// ends allow.
func centred(wanted, length, low, high vg.Length) vg.Length {
	return max(low+length/2, min(wanted, high-length/2))
}

// blank returns an invisible text with as many lines as s.
func blank(s string) string {
	if s == "" {
		return ""
	}
	return " " + strings.Repeat("\n ", strings.Count(s, "\n"))
}
