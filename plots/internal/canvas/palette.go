package canvas

import (
	"cmp"
	"image"
	"image/color"
	"slices"
)

// toPaletted reduces an image to at most 256 colours, which shrinks the PNG to a fifth of its size. The most
// frequent colours stay exact. Anti-aliasing creates many similar shades at the edges of letters and lines,
// and these shades are merged.
func toPaletted(m *image.RGBA) *image.Paletted {
	pixels := map[color.RGBA]int{}
	b := m.Bounds()
	last, run := m.RGBAAt(b.Min.X, b.Min.Y), 0 // Count runs of equal pixels, because map lookups are slow.
	for y := b.Min.Y; y < b.Max.Y; y++ {
		for x := b.Min.X; x < b.Max.X; x++ {
			if c := m.RGBAAt(x, y); c != last {
				pixels[last] += run
				last, run = c, 0
			}
			run++
		}
	}
	pixels[last] += run
	colours := make([]color.RGBA, 0, len(pixels))
	for c := range pixels {
		colours = append(colours, c)
	}
	slices.SortFunc(colours, func(a, b color.RGBA) int {
		return cmp.Or(
			pixels[b]-pixels[a],
			cmp.Compare(a.R, b.R),
			cmp.Compare(a.G, b.G),
			cmp.Compare(a.B, b.B),
			cmp.Compare(a.A, b.A),
		)
	})
	places := map[color.RGBA]uint8{}
	var palette color.Palette
	for minDistance := 16; palette == nil; minDistance += minDistance / 4 {
		palette = pickPalette(colours, minDistance)
	}
	for _, c := range colours {
		places[c] = uint8(palette.Index(c))
	}
	p := image.NewPaletted(b, palette)
	place := places[last]
	for y := b.Min.Y; y < b.Max.Y; y++ {
		for x := b.Min.X; x < b.Max.X; x++ {
			if c := m.RGBAAt(x, y); c != last {
				last, place = c, places[c]
			}
			p.SetColorIndex(x, y, place)
		}
	}
	return p
}

// pickPalette builds a palette from the colours, in their order. It skips a colour that is closer than
// minDistance to a colour in the palette. The distance is Euclidean over the RGBA channels. The result is nil
// if more than 256 colours are needed.
func pickPalette(colours []color.RGBA, minDistance int) (palette color.Palette) {
	square := func(a, b uint8) int { return (int(a) - int(b)) * (int(a) - int(b)) }
	for _, c := range colours {
		if slices.ContainsFunc(palette, func(o color.Color) bool {
			k := o.(color.RGBA)
			return square(c.R, k.R)+square(c.G, k.G)+square(c.B, k.B)+square(c.A, k.A) < minDistance*minDistance
		}) {
			continue
		}
		if len(palette) == 256 {
			return nil
		}
		palette = append(palette, c)
	}
	return palette
}
