package marks

import (
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/lists"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Each fault has a vertical line, with its label beside it. If any label has no room between the lines, the ends of
// shaded faults lose their lines. Next, words that begin all labels move to the legend. As a last resort, the lines get
// signs, such as numbers, which a key explains.

// A faultMark is the label and the time of a fault, in seconds on the time axis.
type faultMark struct {
	At    float64
	Label string
	Lasts float64 // duration in seconds, or 0 if unknown

	isLeft bool   // The label is to the left of the line.
	sign   string // replaces the label, unless it is empty
}

var faultStyle = textStyle(small, black, text.XLeft, text.YTop)

var faultLine = draw.LineStyle{Color: black, Width: 0.6, Dashes: []vg.Length{2, 1.5}}

const faultGap = 2 // between a label and a line

// labelFaults chooses the labels for the faults of all panels, and returns their legend entries. The time axis has at least
// the given length.
func (p *chart) labelFaults(panels [][]faultMark, xs scale, length vg.Length) (keys []legendEntry) {
	number := func(i int) string { return strconv.Itoa(i + 1) }
	prefix, labels := p.chooseLabels(panels, xs, length, number)
	if prefix != "" {
		return []legendEntry{markKey(prefix, 3, func(c draw.Canvas, at vg.Point) {
			c.StrokeLine2(faultLine, at.X, at.Y-4.5, at.X, at.Y+4.5)
		})}
	}
	if labels != nil && p.f.Legend == "none" {
		p.warnf(`legend = "none" hides what the numbers of the faults mean; remove it, or use a larger width`)
	}
	for i, label := range labels {
		keys = append(keys, legendEntry{label, faultStyle.Width(number(i) + " ="), func(c draw.Canvas, left, _, y vg.Length) {
			c.FillText(legendStyle, vg.Point{X: left, Y: y + 1}, number(i)+" =")
		}})
	}
	return keys
}

// chooseLabels is like labelFaults, but returns what a key must explain: either the words that it has removed from all labels, or
// the labels that it has replaced with sign(0), sign(1) and so on.
func (p *chart) chooseLabels(panels [][]faultMark, xs scale, length vg.Length, sign func(int) string) (prefix string, labels []string) {
	x := func(at float64) vg.Length { return length * vg.Length((at-xs.low)/(xs.high-xs.low)) }
	isCrowded := func(faults []faultMark) bool {
		return !chooseSides(faults, x, length, false) && !chooseSides(faults, x, length, true)
	}
	for i := range panels {
		panels[i] = slices.DeleteFunc(panels[i], func(f faultMark) bool { return f.At < xs.low-1e-9 || f.At > xs.high+1e-9 })
	}
	if !slices.ContainsFunc(panels, isCrowded) {
		return "", nil
	}
	for i, all := range panels {
		panels[i] = slices.DeleteFunc(slices.Clone(all), func(f faultMark) bool { return f.onlyEndsShade(all) })
	}
	if !slices.ContainsFunc(panels, isCrowded) {
		return "", nil
	}
	if prefix, short := withoutCommonWords(panels); !slices.ContainsFunc(short, isCrowded) && p.f.Legend != "none" {
		copy(panels, short)
		return asHeading(prefix), nil
	}
	isDense := false
	for _, faults := range panels {
		for i, f := range faults {
			faults[i].sign = sign(findOrAdd(&labels, f.Label, func(o string) bool { return o == f.Label }))
		}
		isDense = isDense || slices.ContainsFunc(groupFaults(faults, x, 0, length), func(g faultGroup) bool { return g.lines > len(g.signs) })
	}
	if isDense {
		p.warnf("some faults are so close that they share a label; use a larger width, or show less time with x_min and x_max")
	}
	return "", labels
}

// withoutCommonWords splits labels such as "link: delay 50 ms" into what all of them begin with, and the values.
func withoutCommonWords(panels [][]faultMark) (prefix string, short [][]faultMark) {
	var labels []string
	for _, f := range slices.Concat(panels...) {
		labels = append(labels, f.Label)
	}
	prefix = commonWords(labels)
	for i, faults := range panels {
		short = append(short, slices.Clone(faults))
		for k, f := range faults {
			short[i][k].Label = strings.TrimPrefix(f.Label, prefix)
		}
	}
	return prefix, short
}

// commonWords returns the words with which all labels begin, up to the first value.
func commonWords(labels []string) (prefix string) {
	for _, word := range strings.SplitAfter(labels[0], " ") {
		differs := func(label string) bool { return !strings.HasPrefix(label, prefix+word) }
		if !strings.HasSuffix(word, " ") || strings.ContainsAny(word, "0123456789;") || slices.ContainsFunc(labels, differs) {
			break
		}
		prefix += word
	}
	return prefix
}

// asHeading turns common words such as "link: delay " into "link delay".
func asHeading(prefix string) string {
	return strings.ReplaceAll(strings.TrimRight(prefix, ", "), ":", "")
}

// onlyEndsShade reports whether a mark says no more than the edge of a shaded span does.
func (f faultMark) onlyEndsShade(all []faultMark) bool {
	ends := func(o faultMark) bool { return o.Lasts > 0 && o.At+o.Lasts == f.At }
	covers := func(o faultMark) bool { return o.At <= f.At && f.At < o.At+o.Lasts }
	isOneEvent := !strings.Contains(strings.TrimSuffix(f.Label, ": "+restored), " ")
	return isOneEvent && slices.ContainsFunc(all, ends) && !slices.ContainsFunc(all, covers)
}

// chooseSides puts each label beside its line, and reports whether all have room.
func chooseSides(faults []faultMark, x func(float64) vg.Length, length vg.Length, prefersLeft bool) bool {
	var used vg.Length
	for i, f := range faults {
		at, next, width := x(f.At), length, faultStyle.Width(f.Label)+2*faultGap
		if i+1 < len(faults) {
			next = x(faults[i+1].At)
		}
		fitsLeft, fitsRight := at-width >= used, at+width <= next
		if !fitsLeft && !fitsRight {
			return false
		}
		faults[i].isLeft = fitsLeft && (prefersLeft || !fitsRight)
		used = at
		if !faults[i].isLeft {
			used += width
		}
	}
	return true
}

// A faultGroup has the signs of neighbouring lines, which would overlap.
type faultGroup struct {
	left  vg.Length
	lines int
	signs []string // each once
}

func (g faultGroup) String() string   { return strings.Join(g.signs, ",") }
func (g faultGroup) width() vg.Length { return faultStyle.Width(g.String()) }

// groupFaults places the signs of the faults on an axis with the given ends.
func groupFaults(faults []faultMark, x func(float64) vg.Length, from, to vg.Length) (groups []faultGroup) {
	for _, f := range faults {
		if f.sign == "" {
			continue
		}
		g := faultGroup{lines: 1, signs: []string{f.sign}}
		g.left = centred(x(f.At), g.width(), from, to) - g.width()/2
		for n := len(groups) - 1; n >= 0 && groups[n].left+groups[n].width()+faultGap > g.left; n-- {
			g = groups[n].joinedWith(g)
			g.left = min(g.left, to-g.width())
			groups = groups[:n]
		}
		groups = append(groups, g)
	}
	return groups
}

func (g faultGroup) joinedWith(next faultGroup) faultGroup {
	g.lines += next.lines
	for _, sign := range next.signs {
		g.signs = lists.AppendNew(g.signs, sign)
	}
	return g
}

// markFaults draws the lines and the labels that labelFaults has chosen.
func markFaults(c draw.Canvas, x func(float64) vg.Length, faults []faultMark) {
	for _, f := range faults {
		at, top := x(f.At), c.Max.Y
		switch {
		case f.sign != "":
			top -= small + 1
		case f.isLeft:
			c.FillText(faultStyle, vg.Point{X: at - faultGap - faultStyle.Width(f.Label), Y: top}, f.Label)
		default:
			c.FillText(faultStyle, vg.Point{X: at + faultGap, Y: top}, f.Label)
		}
		c.StrokeLine2(faultLine, at, c.Min.Y, at, top)
	}
	for _, g := range groupFaults(faults, x, c.Min.X+1, c.Max.X) {
		c.FillText(faultStyle, vg.Point{X: g.left, Y: c.Max.Y}, g.String())
	}
}
