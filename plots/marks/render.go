package marks

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"log"
	"regexp"
	"strings"
	"sync"

	"codeberg.org/go-pdf/fpdf"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgpdf"
	"gonum.org/v1/plot/vg/vgsvg"
	"gonum.org/v1/plot/vg/vgtex"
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
}

// render encodes the drawing in a format. The output is reproducible: it depends neither on the date nor on
// map order.
func (d drawing) render(format string) ([]byte, error) {
	var text bytes.Buffer
	var err error
	switch format {
	case "svg":
		c := vgsvg.New(d.width, d.height)
		d.draw(draw.New(thinningCanvas{c, maxPoints}))
		_, err = c.WriteTo(&text)
		return withFallbackFonts(text.Bytes()), err
	case "png":
		c := vgimg.NewWith(vgimg.UseWH(d.width, d.height), vgimg.UseDPI(DPI))
		d.draw(draw.New(thinningCanvas{c, maxPoints}))
		err = (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&text, toPaletted(c.Image().(*image.RGBA)))
		return text.Bytes(), err
	case "pdf":
		return d.renderPDF()
	case "pgf":
		c := &pgfCanvas{Canvas: vgtex.New(d.width, d.height)}
		d.draw(draw.New(thinningCanvas{c, maxPointsPGF}))
		_, err = c.WriteTo(&text)
		return withExactSize(text.Bytes(), d.width, d.height), err
	}
	return nil, fmt.Errorf("unknown format %q; write one of %s", format, strings.Join(imageFormats, ", "))
}

// logMu guards the output setting of package log while a PDF is drawn.
var logMu sync.Mutex

// renderPDF encodes the drawing as PDF. Package vgpdf converts fonts in the temporary directory. If vgpdf
// cannot write there, it logs the error and panics. This method silences the log and turns the panic into an
// error.
func (d drawing) renderPDF() (_ []byte, err error) {
	logMu.Lock()
	defer logMu.Unlock()
	defer log.SetOutput(log.Writer())
	log.SetOutput(io.Discard)
	defer func() {
		p := recover()
		if message, ok := p.(string); ok && strings.HasPrefix(message, "vgpdf: ") {
			err = errors.New(strings.TrimPrefix(message, "vgpdf: "))
		} else if p != nil {
			panic(p)
		}
	}()
	c := vgpdf.New(d.width, d.height)
	d.draw(draw.New(thinningCanvas{c, maxPoints}))
	var text bytes.Buffer
	_, err = c.WriteTo(&text)
	return withoutDates(text.Bytes()), err
}

func init() {
	// Without sorting, the fonts of a PDF would be listed in map order.
	fpdf.SetDefaultCatalogSort(true)
}

var dates = regexp.MustCompile(`/(CreationDate|ModDate) \(D:[0-9]+\)`)

// withoutDates replaces the dates in a PDF with spaces. The length must not change, because the
// cross-reference table holds byte offsets.
func withoutDates(pdf []byte) []byte {
	return dates.ReplaceAllFunc(pdf, func(date []byte) []byte { return bytes.Repeat([]byte(" "), len(date)) })
}

// withFallbackFonts moves the font declaration from each text element to the SVG root. It adds fallback fonts
// with the same widths as Liberation Sans, so the SVG needs no embedded font.
func withFallbackFonts(svg []byte) []byte {
	const each = "font-family:Liberation Sans;font-variant:normal;font-weight:normal;font-style:normal;"
	const once = `<svg font-family="'Liberation Sans',Arial,Helvetica,sans-serif" `
	return bytes.Replace(bytes.ReplaceAll(svg, []byte(each), nil), []byte("<svg "), []byte(once), 1)
}
