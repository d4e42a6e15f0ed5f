package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/measured"
)

var marksWithPublished = []string{Line, Dots, CDF}

// Published holds the values in the file that the key published names. Their series and rows are spelled as in the figure.
type Published struct {
	Points   []measured.Point
	Warnings []string

	series, rows []string // that the figure can have; only the mark dots has rows
}

// ReadPublished parses the published values of f. It returns none for the marks that draw none, and reads no trials. The copy
// in a results directory is never rejected.
func (s *Source) ReadPublished(f *Figure, text []byte, isCopy bool) (p Published, err error) {
	if !slices.Contains(marksWithPublished, f.Mark) {
		return p, nil
	}
	planned := *s
	planned.planned = true
	for _, group := range f.groups() {
		l, _ := s.layoutOf(f, group) // Figure.Check reports an invalid condition.
		for _, place := range planned.placements(l.cells, l) {
			p.series = lists.AppendNew(p.series, s.newSeries(f, l, place, variationOf([]placement{place})).PublishedName())
			if f.Mark == Dots {
				p.rows = lists.AppendNew(p.rows, place.x)
			}
		}
	}
	if p.series == nil {
		return p, nil
	}
	var file *measured.Points
	if isCopy {
		file = measured.ReadStoredPoints(f.Published, text, p.rows)
	} else {
		file, err = measured.ReadPoints(f.Published, string(text), p.rows)
	}
	if err != nil {
		return p, err
	}
	p.Points, p.Warnings = file.All, file.Warnings
	for i, v := range p.Points {
		p.Points[i].Series, p.Points[i].Row = spelledAs(p.series, v.Series), spelledAs(p.rows, v.Row)
	}
	return p, nil
}

// PublishedName returns the name of s in a file of published values.
func (s Series) PublishedName() string { return cmp.Or(s.Key, s.System) }

// spelledAs returns the name that differs from the given one only in case, or else the given one.
func spelledAs(names []string, name string) string {
	i := slices.IndexFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
	if i < 0 || slices.Contains(names, name) {
		return name
	}
	return names[i]
}

// Undrawn describes the values of a file that none of its figures has a place for, or returns "".
func Undrawn(file string, figures []Published) string {
	var series, rows []string
	drawn := map[int]bool{} // by line
	for _, p := range figures {
		series, rows = append(series, p.series...), append(rows, p.rows...)
		for _, v := range p.Points {
			if slices.Contains(p.series, v.Series) && (p.rows == nil || slices.Contains(p.rows, v.Row)) {
				drawn[v.Line] = true
			}
		}
	}
	var undrawn []measured.Point
	for _, p := range figures {
		undrawn = append(undrawn, slices.DeleteFunc(slices.Clone(p.Points), func(v measured.Point) bool { return drawn[v.Line] })...)
	}
	if len(undrawn) == 0 {
		return ""
	}
	v := undrawn[0]
	kind, name, names := "series", v.Series, series
	if slices.Contains(series, v.Series) {
		kind, name, names = "row", v.Row, rows
	}
	text := fmt.Sprintf("%s, line %d: no figure has the %s %.60q, so its values are not drawn; use one of %q",
		file, v.Line, kind, name, slices.Compact(slices.Sorted(slices.Values(names))))
	if lines := lists.Distinct(undrawn, func(v measured.Point) int { return v.Line }); len(lines) > 1 {
		text += fmt.Sprintf(". In all, %d lines are not drawn; the next is line %d", len(lines), lines[1])
	}
	return text
}
