package marks

import (
	"strings"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/internal/text/typeset"
)

const footerLine = 9

var footerStyle = textStyle(small, darkGrey, text.XLeft, text.YBottom)

// withFooter returns the drawing with an added footer, which shows the argument list in a small font. The
// footer is part of the image, so it remains if the figure is copied without its caption. Lines break between
// the items of the list.
func (d drawing) withFooter(list string) drawing {
	if list == "" {
		return d
	}
	var lines []string
	for _, group := range strings.Split(list, "; ") {
		for i, item := range strings.SplitAfter(group, ", ") {
			if last := len(lines) - 1; i > 0 && footerStyle.Width(lines[last]+item) <= d.width-2*margin {
				lines[last] += item
			} else {
				lines = append(lines, item)
			}
		}
	}
	return d.withLines(lines)
}

// withLines returns the drawing with lines of small text below it.
func (d drawing) withLines(lines []string) drawing {
	if lines == nil {
		return d
	}
	lines = typeset.Wrap(strings.Join(lines, "\n"), small, d.width-2*margin) // An item can be wider than the figure.
	room, above := vg.Length(len(lines))*footerLine+margin, d.draw
	d.height += room
	d.draw = func(c draw.Canvas) {
		c.SetColor(white)
		c.Fill(c.Rectangle.Path())
		above(draw.Crop(c, 0, 0, room, 0))
		for i, line := range lines {
			c.FillText(footerStyle, vg.Point{X: c.Min.X + margin, Y: c.Min.Y + room - vg.Length(i+1)*footerLine}, strings.TrimSpace(line))
		}
	}
	return d
}
