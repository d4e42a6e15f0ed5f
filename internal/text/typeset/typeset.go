// Package typeset turns text into glyphs, and measures and wraps it. A character comes from the first of these
// fonts that has it: Liberation, DejaVu Sans, a font of the machine. The first two are part of the program.
// They have Latin, Greek and Cyrillic letters and the usual signs.
package typeset

import (
	"bytes"
	"fmt"
	"math"
	"strings"
	"sync"
	"unicode"

	"codeberg.org/go-fonts/dejavu/dejavusans"
	"codeberg.org/go-fonts/liberation/liberationsansregular"
	"codeberg.org/go-fonts/liberation/liberationserifregular"
	"github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/font/opentype"
	"gonum.org/v1/plot/vg"

	"raftzab/internal/lists"
)

// Em is the font size in the coordinates of a Glyph.
const Em = 1000

// A Glyph is the picture of a character. Its origin is the left end of the baseline, and y grows upwards.
type Glyph struct {
	Outline vg.Path
	Advance vg.Length
	Main    bool // The glyph is from Liberation.
	missing bool // No font has the character, so the glyph is an empty box.
}

// MainFont is the TrueType file of the font of figures.
var MainFont = liberationsansregular.TTF

// These are the fonts in the program.
var (
	sans  = parseOnce(MainFont)
	serif = parseOnce(liberationserifregular.TTF)
	signs = parseOnce(dejavusans.TTF)
)

func parseOnce(ttf []byte) func() *font.Face {
	return sync.OnceValue(func() *font.Face {
		f, err := font.ParseTTF(bytes.NewReader(ttf))
		if err != nil {
			panic(err) // The file is constant.
		}
		return f
	})
}

type glyphKey struct {
	main *font.Face
	r    rune
}

// glyphs caches the glyphs. Its lock also guards all fonts, which are not safe for concurrent use.
var glyphs = struct {
	sync.Mutex
	found map[glyphKey]*Glyph
}{found: map[glyphKey]*Glyph{}}

// GlyphOf returns the glyph of a character in figures. The caller must not change the glyph.
func GlyphOf(r rune) *Glyph { return glyphIn(sans(), r) }

func glyphIn(main *font.Face, r rune) *Glyph {
	glyphs.Lock()
	defer glyphs.Unlock()
	key := glyphKey{main, r}
	if glyphs.found[key] == nil {
		glyphs.found[key] = findGlyph(main, r)
	}
	return glyphs.found[key]
}

func findGlyph(main *font.Face, r rune) *Glyph {
	if unicode.In(r, unicode.Cc, unicode.Cf, unicode.Variation_Selector) { // These characters are invisible.
		return &Glyph{}
	}
	if g := glyphFrom(main, r); g != nil {
		g.Main = true
		return g
	}
	if g := glyphFrom(signs(), r); g != nil {
		return g
	}
	if g := machineGlyph(r); g != nil {
		return g
	}
	box := loadGlyph(sans(), 0)
	box.missing = true
	return box
}

// glyphFrom returns nil if the font has no outline for the character.
func glyphFrom(f *font.Face, r rune) *Glyph {
	id, ok := f.NominalGlyph(r)
	if !ok || id == 0 {
		return nil
	}
	if g := loadGlyph(f, id); g.Outline != nil || unicode.IsSpace(r) {
		return g
	}
	return nil
}

func loadGlyph(f *font.Face, id font.GID) *Glyph {
	scaled := func(x float32) vg.Length { return vg.Length(math.Round(float64(x)*Em/float64(f.Upem()))) + 0 } // Adding 0 turns -0 into 0.
	g := &Glyph{Advance: scaled(f.HorizontalAdvance(id))}
	outline, _ := f.GlyphDataOutline(id) // A glyph that is only a bitmap has no segments.
	for _, s := range outline.Segments {
		at := func(i int) vg.Point { return vg.Point{X: scaled(s.Args[i].X), Y: scaled(s.Args[i].Y)} }
		switch s.Op {
		case opentype.SegmentOpMoveTo:
			g.Outline.Move(at(0))
		case opentype.SegmentOpLineTo:
			g.Outline.Line(at(0))
		case opentype.SegmentOpQuadTo:
			g.Outline.QuadTo(at(0), at(1))
		case opentype.SegmentOpCubeTo:
			g.Outline.CubeTo(at(0), at(1), at(2))
		}
	}
	return g
}

// Width returns the width of one line of text.
func Width(line string, size vg.Length) (width vg.Length) {
	for _, r := range line {
		width += GlyphOf(r).Advance
	}
	return width * size / Em
}

// Outline returns the outline of one line of text. The line's baseline starts at the given point.
func Outline(line string, size vg.Length, at vg.Point) (path vg.Path) {
	place := func(p vg.Point) vg.Point { return at.Add(p.Scale(size / Em)) }
	for _, r := range line {
		g := GlyphOf(r)
		for _, c := range g.Outline {
			moved := vg.PathComp{Type: c.Type, Pos: place(c.Pos)}
			for _, p := range c.Control {
				moved.Control = append(moved.Control, place(p))
			}
			path = append(path, moved)
		}
		at.X += g.Advance * size / Em
	}
	return path
}

// simpleScripts lists the scripts whose letters stand side by side from left to right, without changing shape.
var simpleScripts = []*unicode.RangeTable{unicode.Common, unicode.Inherited, unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Han,
	unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Bopomofo, unicode.Armenian, unicode.Georgian}

// Warnings returns messages about the characters of a text that are not drawn correctly.
func Warnings(text string) (warnings []string) {
	var missing, unshaped []rune
	for _, r := range text {
		switch {
		case r <= unicode.MaxASCII:
		case unicode.IsLetter(r) && !unicode.In(r, simpleScripts...):
			unshaped = append(unshaped, r)
		case GlyphOf(r).missing:
			missing = append(missing, r)
		}
	}
	if missing != nil {
		warnings = append(warnings, fmt.Sprintf("no font on this machine has %s, so boxes are drawn instead; install a font with these characters "+
			"(for Chinese, Japanese and Korean on Debian or Ubuntu: apt-get install fonts-wqy-microhei), then use raftzab plot", listOf(missing)))
	}
	if unshaped != nil {
		warnings = append(warnings, fmt.Sprintf("the letters %s are drawn one by one from left to right, which can be wrong for "+
			"their script; write this text in another script, or typeset the PGF file with XeLaTeX", listOf(unshaped)))
	}
	return warnings
}

// listOf lists the first 40 different characters.
func listOf(all []rune) string {
	const most = 40
	names := lists.Distinct(all, func(r rune) string {
		if unicode.IsGraphic(r) {
			return string(r)
		}
		return fmt.Sprintf("%U", r)
	})
	if len(names) > most {
		return strings.Join(names[:most], " ") + " and more"
	}
	return strings.Join(names, " ")
}
