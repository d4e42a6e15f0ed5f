package figure

import (
	"cmp"
	"hash/fnv"
	"maps"
	"slices"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
)

// This file finds the titles and looks of systems that are not built in. It uses only the manifest, so every
// build of raftzab draws the same figures.

// automaticLooks share no colour, dashes or marker with each other or with a built-in system.
var automaticLooks = []results.Look{
	{Color: "#7b2fbe", Dashes: []float64{4, 1, 1, 1, 1, 1}, Marker: "star"},
	{Color: "#8c510a", Dashes: []float64{7, 1.5, 2.5, 1.5}, Marker: "plus"},
	{Color: "#8f9a00", Dashes: []float64{4, 4}, Marker: "cross"},
	{Color: "#a0103c", Dashes: []float64{3, 1, 3, 1, 1, 1}, Marker: "hourglass"},
	{Color: "#1b1b6f", Dashes: []float64{1, 1, 1, 3.5}, Marker: "triangle left"},
	{Color: "#1b5e20", Dashes: []float64{1.2, 3}, Marker: "triangle right"},
}

// automaticLook returns the i-th automatic look. Further looks combine the parts of automaticLooks in new
// ways. The first 36 looks all differ in a grey print.
func automaticLook(i int) results.Look {
	n := len(automaticLooks)
	return results.Look{Color: automaticLooks[(i+2*(i/n))%n].Color, Dashes: automaticLooks[(i+i/n)%n].Dashes, Marker: automaticLooks[i%n].Marker}
}

// ownLooks returns the look of each system that is not built in. The name of a system selects its automatic
// look, so that a system usually has the same look in all scenarios.
func ownLooks(cells []results.Cell) map[string]results.Look {
	looks := map[string]results.Look{}
	var names []string
	for _, c := range cells {
		if catalog.BuiltIn(c.System) || slices.Contains(names, c.System) {
			continue
		}
		names = append(names, c.System)
		if c.Own != nil && c.Own.Look.Validate() == nil { // a manifest may have been edited
			looks[c.System] = c.Own.Look
		}
	}
	slices.Sort(names)
	n := len(automaticLooks)
	overflow := n
	for _, name := range names {
		isFree := func(l results.Look) bool {
			return !slices.ContainsFunc(names, func(other string) bool {
				o := looks[other]
				return other != name && (o.Marker == l.Marker || strings.EqualFold(o.Color, l.Color) || slices.Equal(o.Dashes, l.Dashes))
			})
		}
		h := fnv.New32a()
		h.Write([]byte(name))
		first := int(h.Sum32() % uint32(n))
		candidates := slices.Concat(automaticLooks[first:], automaticLooks[:first])
		auto := automaticLook(overflow)
		if i := slices.IndexFunc(candidates, isFree); i >= 0 {
			auto = candidates[i]
		} else {
			overflow++
		}
		l := looks[name]
		l.Color, l.Marker = cmp.Or(l.Color, auto.Color), cmp.Or(l.Marker, auto.Marker)
		if l.Dashes == nil {
			l.Dashes = auto.Dashes
		}
		looks[name] = l
	}
	return looks
}

// ChangeNotes returns caption notes on the systems that change or ignore the settings of the scenario. Systems
// that change the same settings share a note.
func ChangeNotes(cells []Placed) (notes []string) {
	titles := map[string][]string{}
	var fixed []string // titles of the declared programs that have their own timeouts
	for _, p := range cells {
		own, title := p.Cell.Own, p.Cell.Title()
		if own == nil {
			continue
		}
		if own.OwnTimeouts && !slices.Contains(fixed, title) {
			fixed = append(fixed, title)
		}
		if len(own.Changes) > 0 {
			changes := prose.List(own.Changes)
			titles[changes] = lists.AppendNew(titles[changes], title)
		}
	}
	for _, changes := range slices.Sorted(maps.Keys(titles)) {
		notes = append(notes, "The code of "+prose.List(titles[changes])+" sets "+changes)
	}
	if fixed != nil {
		notes = append(notes, "The scenario's timeouts do not apply to "+prose.List(fixed))
	}
	return notes
}

// cellOf returns a cell without settings that describes a system in a mode.
func (s *Source) cellOf(system, mode string) *results.Cell {
	return &results.Cell{System: system, Mode: mode, Own: s.Data.Manifest.Own(system)}
}
