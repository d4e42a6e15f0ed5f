package figure

import (
	"encoding/json"
	"fmt"
	"image/color"
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis/naming"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
)

// This file matches the names in the keys order, rename and colors with series, rows, panels and phases.

// A term is the value of one dimension, with the label that figures give it by default. Both are names of the
// value.
type term struct {
	key, value, label string
	synonyms          [2]string // its labels in both vocabularies, so that a scenario survives their rewording
}

// spellings returns the names of a term.
func (t term) spellings() []string {
	names := []string{t.value, t.label}
	for _, name := range t.synonyms {
		if name != "" {
			names = lists.AppendNew(names, name)
		}
	}
	if t.value != "" && strings.Contains(t.key, ".") {
		for _, name := range naming.BareSpellings(t.key, t.value) {
			names = lists.AppendNew(names, name)
		}
	}
	return names
}

// newTerm returns a term whose label the given function builds from the words of a source.
func (s *Source) newTerm(f *Figure, key, value string, label func(*Source) string) term {
	t := term{key: key, value: value, label: label(s)}
	if f.usesNames() || s.file.Style.usesNames() {
		t.synonyms = [...]string{label(s.in(naming.Keys)), label(s.in(forPeople))}
	}
	return t
}

func (s *Style) usesNames() bool { return len(s.Order)+len(s.Rename)+len(s.Colors) > 0 }

// termOf returns the term of a value.
func (s *Source) termOf(f *Figure, key, value string) term {
	return s.newTerm(f, key, value, func(s *Source) string { return s.valueLabel(f, key, value) })
}

// placeTerm returns the term of a row or a panel. If a sweep over Raft's timeout also has systems with other
// timeouts, the label says whose timeout it is. The empty value stands for the systems that do not use a swept key.
func (s *Source) placeTerm(f *Figure, key, value string) term {
	switch {
	case value != "" && s.isMatchedKey(key):
		return s.newTerm(f, key, value, func(s *Source) string { return fmt.Sprintf(s.Words().OfRaft, s.valueName(key, value)) })
	case value == "" && slices.Contains(sweptKeys(s.scope), key):
		return s.newTerm(f, key, value, func(s *Source) string { return fmt.Sprintf(s.Words().NotVaried, key) })
	}
	return s.termOf(f, key, value)
}

// xTerm returns the term of a row or a column.
func (s *Source) xTerm(f *Figure, key, value string) term {
	if f.hasColumns() && value != "" && slices.Contains(sweptKeys(s.scope), key) {
		return s.newTerm(f, key, value, func(s *Source) string { return s.Words().Value(key, value) })
	}
	return s.placeTerm(f, key, value)
}

// in returns the name under which a table has the term, or "" if the table does not have the term.
func (t term) in(table map[string]string) string {
	for _, name := range t.spellings() {
		if _, ok := table[name]; ok {
			return name
		}
	}
	return ""
}

// labelOf returns the label of a term after renaming.
func (f *Figure) labelOf(t term) string {
	if name := t.in(f.Rename); name != "" {
		return f.Rename[name]
	}
	return t.label
}

// seriesTerms returns the terms that describe the series of a placement: its system, its mode, and its values of
// the other dimensions in l.by.
func (s *Source) seriesTerms(f *Figure, l layout, p placement) []term {
	terms := []term{s.termOf(f, "system", catalog.NameIn(p.system, p.mode)), s.termOf(f, "mode", p.mode)}
	if p.system == "" {
		terms[0] = s.newTerm(f, "system", l.comparison.formula, func(s *Source) string {
			return s.inNames(f, l.comparison.text, l.comparison.keys)
		})
	}
	for i, key := range l.by {
		if key == "system" || key == "mode" || p.by[i] == "" {
			continue
		}
		t := s.termOf(f, key, p.by[i])
		if f.Mark == Heatmap && len(l.by) == 1 {
			t = s.xTerm(f, key, p.by[i])
		} else if key == "raft.election_timeout" && p.system != "" && s.cellOf(p.system, p.mode).Uses("zab.tick") {
			t = s.newTerm(f, key, p.by[i], func(s *Source) string { return s.matchedLabel(p.by[i], p.series.Cell) })
		}
		terms = append(terms, t)
	}
	return terms
}

// matchedTerms returns the number of terms that a name consists of, or 0 if the name is not a list of the given
// terms. Commas separate the terms, but a term can contain commas too.
func matchedTerms(name string, terms []term) int {
	for i, t := range terms {
		for _, spelling := range t.spellings() {
			if name == spelling && name != "" {
				return 1
			}
			if rest, ok := strings.CutPrefix(name, spelling+","); ok {
				if n := matchedTerms(strings.TrimSpace(rest), slices.Concat(terms[:i], terms[i+1:])); n > 0 {
					return n + 1
				}
			}
		}
	}
	return 0
}

// bestEntry returns the entry of a table whose name matches the most terms, and the number of these terms.
func bestEntry(table map[string]string, terms []term) (text string, most int) {
	for _, name := range slices.Sorted(maps.Keys(table)) {
		if n := matchedTerms(name, terms); n > most {
			text, most = table[name], n
		}
	}
	return text, most
}

// colorOf returns the colour that the figure sets for the terms, or nil.
func (f *Figure) colorOf(terms ...term) *color.RGBA {
	text, _ := bestEntry(f.Colors, terms)
	return parseColor(text)
}

// rankOf returns the positions of the names in f.Order that match the terms, followed by the length of that list.
// Sorting by the result puts listed names first. Later names break ties.
func (f *Figure) rankOf(terms ...term) (rank []int) {
	for i, name := range f.Order {
		if matchedTerms(name, terms) > 0 {
			rank = append(rank, i)
		}
	}
	return append(rank, len(f.Order))
}

// heatTerms name the two ends of the colours of a heat map.
var heatTerms = []term{{key: "phase", value: "low", label: "low"}, {key: "phase", value: "high", label: "high"}}

// The type names lists what the names in the style of a figure can refer to.
type names struct{ series, places, phases [][]term } // a place is a row or a panel

// namesOf returns the series, places and phases that a figure can have. It reads no trials.
func (s *Source) namesOf(f *Figure) (n names) {
	seen := map[string]bool{}
	add := func(list *[][]term, kind string, terms ...term) {
		id := kind
		for _, t := range terms {
			id += "\x00" + t.key + "\x00" + t.value
		}
		if terms[0].value != "" && !seen[id] {
			seen[id], *list = true, append(*list, terms)
		}
	}
	planned := *s
	planned.planned = true
	for _, group := range f.groups() {
		l, _ := s.layoutOf(f, group) // Figure.Check reports an invalid condition.
		for _, p := range planned.placements(l.cells, l) {
			add(&n.series, "series", s.seriesTerms(f, l, p)...)
			add(&n.places, "place", s.placeTerm(f, l.panel, p.panel))
			add(&n.places, "place", s.placeTerm(f, l.across, p.across))
			if f.Mark != Line {
				add(&n.places, "place", s.xTerm(f, l.x, p.x))
			}
		}
	}
	for i := 0; f.ShowsServersOverTime() && i < len(s.Data.Manifest.Cells); i++ {
		for _, t := range s.serverTerms(f, &s.Data.Manifest.Cells[i]) {
			add(&n.series, "series", t)
		}
	}
	for _, text := range f.Expressions() { // The label of a ratio has these names.
		for _, o := range s.operandsOf(text) {
			for _, key := range slices.Sorted(maps.Keys(o.Fixed)) {
				add(&n.places, "place", s.termOf(f, key, o.Fixed[key]))
			}
		}
	}
	if f.Mark == Heatmap {
		n.phases = [][]term{heatTerms[:1], heatTerms[1:]}
	}
	if f.Mark == Phases {
		for _, part := range s.partTerms(f, s.scope.Columns) {
			add(&n.phases, "phase", part)
		}
	}
	return n
}

// terms returns each term once.
func (n names) terms() (all []term) {
	for _, t := range slices.Concat(slices.Concat(n.series, n.places, n.phases)...) {
		all = lists.AppendNew(all, t)
	}
	return all
}

// possibleLeaders returns the values that the column "leader" can have with the given settings.
func possibleLeaders(text json.RawMessage) (ids []string) {
	for id := range settings.Of(text).Cluster.Voters + 1 { // 0 means no leader
		ids = append(ids, strconv.Itoa(id))
	}
	return ids
}
