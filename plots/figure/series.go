package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/catalog"
)

// A variation says for each system and each key of layout.by whether the system's series differ in that key.
type variation map[string][]bool

func variationOf(placements []placement) variation {
	varying, first := variation{}, map[string][]string{}
	for _, p := range placements {
		system := p.system
		if varying[system] == nil {
			varying[system], first[system] = make([]bool, len(p.by)), p.by
		}
		for i, value := range p.by {
			varying[system][i] = varying[system][i] || value != first[system][i]
		}
	}
	return varying
}

// newSeries returns the series of a placement, without its numbers.
func (s *Source) newSeries(f *Figure, l layout, p placement, varying variation) Series {
	terms := s.seriesTerms(f, l, p)
	x := Series{System: p.system, Mode: p.mode, Key: p.seriesKey(l), Look: s.looks[p.system], Color: f.colorOf(terms...), Rank: f.rankOf(terms...)}
	x.Expression = l.measure
	var parts []string
	for _, t := range labelTerms(l, p, terms, varying) {
		parts, x.OnlyMode = append(parts, f.labelOf(t)), parts == nil && t.key == "mode"
	}
	formula := l.comparison.formula
	switch {
	case formula == "" || f.Mark == Heatmap:
	case p.system == "":
		x.Key, x.OnlyMode = formula+x.Key, false
		if name := f.labelOf(terms[0]); !slices.Contains(parts, name) {
			parts = slices.Insert(parts, 0, name)
		}
	case f.measuresX() && len(s.operandsOf(l.comparison.text)) == 1:
		// Only the two axes differ in their cases, so there is no ratio to name.
	case f.Measures == nil && f.Labels == nil: // Otherwise the titles or the user's labels name the ratio.
		parts, x.OnlyMode = append(parts, formula), false
	}
	x.Label = strings.Join(parts, ", ")
	if label, n := bestEntry(f.Rename, terms); n > 1 { // A combined name replaces the whole label.
		x.Label, x.OnlyMode = label, false
	}
	return x
}

// placedTitle returns the title of a panel that shows one series over time.
func (s *Source) placedTitle(f *Figure, l layout, p placement, varying variation) string {
	terms := s.seriesTerms(f, l, p)
	parts := []string{f.labelOf(terms[0])}
	for _, t := range labelTerms(l, p, terms, varying) {
		if t.key != "system" && t.key != "mode" {
			parts = append(parts, f.labelOf(t))
		}
	}
	if label, n := bestEntry(f.Rename, terms); n > 1 {
		parts = []string{label}
	}
	if panel := s.panelTitle(l, p, nil, f); panel != "" && l.panel != "system" {
		parts = append(parts, panel)
	}
	return strings.Join(parts, ", ")
}

// labelTerms selects the terms for the legend text of a series. The text says how the series differs from the
// other series of the same system. The first of the given terms is the system.
func labelTerms(l layout, p placement, terms []term, varying variation) (parts []term) {
	for i, key := range l.by {
		uniform := key != "system" && (key != "mode" || l.x != "system") && !varying[p.system][i]
		uniform = uniform && key != measureKey && l.across != "system"
		if p.by[i] != "" && !uniform && (key != "mode" || p.by[i] != "sim" || l.x == "system") {
			parts = append(parts, terms[slices.IndexFunc(terms, func(t term) bool { return t.key == key })])
		}
	}
	showsSystem := l.x == "system" || l.panel == "system" || l.across == "system" || slices.Contains(l.by, "system")
	if len(parts) == 0 || !showsSystem && catalog.IsModel(p.system, p.mode) {
		parts = slices.Insert(parts, 0, terms[0])
	}
	return parts
}

// sortSeries sorts series into legend order and their points by X. It also sets Variant, so that a series has
// the same style in all panels.
func sortSeries(panels []Panel) {
	var all []*Series
	for _, p := range panels {
		slices.SortStableFunc(p.Series, func(a, b Series) int {
			return cmp.Or(slices.Compare(a.Rank, b.Rank), catalog.Compare(a.System, b.System), cmp.Compare(b.Mode, a.Mode)) // sim before live
		})
		for i := range p.Series {
			all = append(all, &p.Series[i])
			slices.SortStableFunc(p.Series[i].Points, func(a, b Point) int { return cmp.Compare(a.X, b.X) })
		}
	}
	numberVariants(all)
}

// numberVariants sets the fields Variant, Variants and Varied.
func numberVariants(all []*Series) {
	numbers := map[string]map[string]int{} // by system and key
	for _, x := range all {
		if numbers[x.System] == nil {
			numbers[x.System] = map[string]int{}
		}
		if _, ok := numbers[x.System][x.Key]; !ok {
			numbers[x.System][x.Key] = len(numbers[x.System])
		}
	}
	for _, x := range all {
		x.Variant, x.Varied = numbers[x.System][x.Key], len(numbers[x.System]) > 1
		x.Variants = len(numbers[x.System])
	}
}

// seriesKey returns the values that distinguish series of the same system and mode.
func (p *placement) seriesKey(l layout) string {
	var parts []string
	for i, key := range l.by {
		if key != "system" && key != "mode" {
			parts = append(parts, p.by[i])
		}
	}
	return strings.Join(parts, ", ")
}

// valueLabel returns the label of a value in a row or a legend.
func (s *Source) valueLabel(f *Figure, key, value string) string {
	if key == measureKey {
		return s.seriesLabelOf(f, value)
	}
	if key == "leader" || key == serverKey {
		names := f.Names
		if names == nil {
			names = Regions(s.Data)
		}
		if n, _ := strconv.Atoi(value); n >= 1 && n <= len(names) {
			return names[n-1]
		}
		if value == "0" {
			return s.Words().NoLeader
		}
		return fmt.Sprintf(s.Words().Server, value)
	}
	return s.valueName(key, value)
}
