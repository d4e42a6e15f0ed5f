package marks

import (
	"fmt"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// imageFormats lists the file extensions of the formats in which figures are written.
var imageFormats = []string{"svg", "png", "pdf", "pgf"}

// DPI is the resolution of PNG figures, which are meant for screens.
const DPI = 200

// These constants limit the number of points in a line. The limit for PGF is lower, because LaTeX is slow.
const (
	maxPoints    = 400
	maxPointsPGF = 200
)

// A drawing is an image of a fixed size that can be rendered in any format.
type drawing struct {
	width, height vg.Length
	legend        []legendEntry
	draw          func(c draw.Canvas)
	formulas      map[string]string // by the word that each replaces in PGF
}

// An encoder is a canvas that produces a file.
type encoder interface {
	vg.CanvasSizer
	encode() ([]byte, error)
}

// render encodes the drawing in a format. The output is reproducible: it depends neither on the date nor on
// map order.
func (d drawing) render(format string) ([]byte, error) {
	var c encoder
	limit := maxPoints
	switch format {
	case "svg":
		c = newSVGCanvas(d.width, d.height)
	case "png":
		c = newPNGCanvas(d.width, d.height)
	case "pdf":
		c = newPDFCanvas(d.width, d.height)
	case "pgf":
		c, limit = newPGFCanvas(d.width, d.height, d.formulas), maxPointsPGF
	default:
		return nil, fmt.Errorf("unknown format %q; write one of %s", format, strings.Join(imageFormats, ", "))
	}
	d.draw(draw.New(thinningCanvas{c, limit}))
	return c.encode()
}
