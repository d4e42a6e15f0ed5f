package typeset

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf16"

	"gonum.org/v1/plot/vg"
)

// PDFOperator returns an operator of a PDF page with its operands, which are rounded to 5 decimal places.
func PDFOperator(name string, operands ...vg.Length) string {
	var b []byte
	for _, x := range operands {
		b = append(strconv.AppendFloat(b, math.Round(float64(x)*1e5)/1e5+0, 'f', -1, 64), ' ') // Adding 0 turns -0 into 0.
	}
	return string(b) + name + " "
}

// PDFPath returns the PDF operators that construct a path.
func PDFPath(path vg.Path) string {
	var b strings.Builder
	var last vg.Point
	add := func(name string, points ...vg.Point) {
		var operands []vg.Length
		for _, p := range points {
			operands, last = append(operands, vg.Length(math.Round(float64(p.X)*100)/100), vg.Length(math.Round(float64(p.Y)*100)/100)), p
		}
		b.WriteString(PDFOperator(name, operands...))
	}
	for _, c := range path {
		switch {
		case c.Type == vg.MoveComp:
			add("m", c.Pos)
		case c.Type == vg.LineComp:
			add("l", c.Pos)
		case c.Type == vg.CloseComp:
			add("h")
		case c.Type == vg.CurveComp && len(c.Control) == 2:
			add("c", c.Control[0], c.Control[1], c.Pos)
		case c.Type == vg.CurveComp: // PDF has only cubic curves.
			twice := c.Control[0].Scale(2)
			add("c", last.Add(twice).Scale(1.0/3), c.Pos.Add(twice).Scale(1.0/3), c.Pos)
		case c.Type == vg.ArcComp:
			addArc(add, c, b.Len() == 0)
		}
	}
	return b.String()
}

// addArc approximates an arc with four cubic curves. The argument first is true if the arc starts a path.
func addArc(add func(name string, points ...vg.Point), arc vg.PathComp, first bool) {
	step := arc.Angle / 4
	handle := vg.Length(4.0 / 3 * math.Tan(step/4))
	at := func(i int, ahead vg.Length) vg.Point { // a point on the tangent at the end of curve i
		sin, cos := math.Sincos(arc.Start + float64(i)*step)
		return arc.Pos.Add(vg.Point{X: vg.Length(cos) - ahead*vg.Length(sin), Y: vg.Length(sin) + ahead*vg.Length(cos)}.Scale(arc.Radius))
	}
	if first {
		add("m", at(0, 0))
	} else {
		add("l", at(0, 0))
	}
	for i := range 4 {
		add("c", at(i, handle), at(i+1, -handle), at(i+1, 0))
	}
}

// PDFSpan returns the PDF operator that starts a span. Readers who search or copy the span get the given text.
// The operator EMC ends the span.
func PDFSpan(text string) string {
	var hex strings.Builder
	for _, unit := range utf16.Encode([]rune(text)) {
		fmt.Fprintf(&hex, "%04X", unit)
	}
	return "/Span <</ActualText <FEFF" + hex.String() + ">>> BDC"
}
