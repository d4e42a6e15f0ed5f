package marks

import (
	"fmt"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgtex"
)

// A pgfCanvas writes PGF, a graphics format for LaTeX. LaTeX typesets the text of the figure in the fonts of
// the surrounding document. The layout was computed with fonts of other widths, so each text needs an
// explicit alignment.
type pgfCanvas struct {
	*vgtex.Canvas
	align text.XAlignment // alignment of the next text
}

// Stroke closes paths explicitly, because vgtex leaves them open.
func (l *pgfCanvas) Stroke(p vg.Path) {
	for i, c := range p {
		if c.Type == vg.CloseComp {
			p[i] = vg.PathComp{Type: vg.LineComp, Pos: p[0].Pos}
		}
	}
	l.Canvas.Stroke(p)
}

// FillString typesets text in a box. The box has the width that the layout reserved for the text.
func (l *pgfCanvas) FillString(f font.Face, at vg.Point, s string) {
	side := "l"
	switch l.align {
	case text.XCenter:
		side = "c"
	case text.XRight:
		side = "r"
	}
	tex := fmt.Sprintf(`\makebox[%.2fpt][%s]{%s}`, f.Width(s), side, EscapeTeX(s))
	at.X += (f.Width(s) - f.Width(tex)) / 2 // vgtex centres the text by the width of the LaTeX source.
	l.Canvas.FillString(f, roundedPoint(at), tex)
}

var texEscapes = strings.NewReplacer(
	`\`,
	`\textbackslash{}`,
	`{`,
	`\{`,
	`}`,
	`\}`,
	`$`,
	`\$`,
	`&`,
	`\&`,
	`#`,
	`\#`,
	`%`,
	`\%`,
	`_`,
	`\_`,
	`~`,
	`\textasciitilde{}`,
	`^`,
	`\textasciicircum{}`,
	`<`,
	`\textless{}`,
	`>`,
	`\textgreater{}`,
	`|`,
	`\textbar{}`,
	`"`,
	`\textquotedbl{}`,
)

// EscapeTeX escapes s so that LaTeX prints every character literally.
func EscapeTeX(s string) string { return texEscapes.Replace(s) }

// textHandler draws all text in figures. It passes the alignment of each text to a pgfCanvas.
var textHandler text.Handler = aligningHandler{plot.DefaultTextHandler}

type aligningHandler struct{ text.Handler }

func (a aligningHandler) Draw(c vg.Canvas, s string, style text.Style, at vg.Point) {
	if l := findPGFCanvas(c); l != nil {
		l.align = style.XAlign
	}
	if hasOwnFontSize(c) {
		style.Font.Size = small
	}
	a.Handler.Draw(c, s, style, at)
}

// findPGFCanvas unwraps c and returns the underlying pgfCanvas, or nil.
func findPGFCanvas(c vg.Canvas) *pgfCanvas {
	switch c := c.(type) {
	case *draw.Canvas:
		return findPGFCanvas(c.Canvas)
	case draw.Canvas:
		return findPGFCanvas(c.Canvas)
	case magnifyingCanvas:
		return findPGFCanvas(c.Canvas)
	case thinningCanvas:
		return findPGFCanvas(c.CanvasSizer)
	case *pgfCanvas:
		return c
	}
	return nil
}
