package warning

import (
	"cmp"
	"slices"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/text/prose"
)

// Findings are the warnings and notes of some numbers. A number gets them where it is computed, and carries them to every
// output. An output appends those of the numbers that it shows, and so prints each sentence once.
type Findings []finding

// A finding says that a kind concerns some columns of a cell.
type finding struct {
	kind    *kind // nil only records that a number comes from the cell, so that a sentence can say which cells it spares
	cell    *cell
	peer    *cell // from which the cell differs, if the kind is about a comparison
	columns []string
}

// Recovered returns the findings of a number that contains no running total of a trial that had not recovered.
func (x Findings) Recovered() Findings {
	return slices.DeleteFunc(slices.Clone(x), func(f finding) bool { return f.kind == notRecovered })
}

// Names returns the names of the warnings, in the order of the list.
func (x Findings) Names() (names []string) {
	for _, k := range list {
		if slices.ContainsFunc(x, func(f finding) bool { return f.kind == k || slices.Contains(k.parts, f.kind) }) {
			names = append(names, k.name)
		}
	}
	return names
}

// Warnings returns the warnings with their sentences. The result is not nil.
func (x Findings) Warnings() []Warning { return x.describeAll(list) }

// Notes returns what a reader must know about the numbers, although nothing is wrong with them. A note has neither a
// name nor a remedy, and its numbers get no sign.
func (x Findings) Notes() []Warning { return x.describeAll(notes) }

// NoteSentences returns the notes as they are printed below a table. The result is not nil.
func (x Findings) NoteSentences() []string {
	all := []string{}
	for _, note := range x.Notes() {
		all = append(all, note.Sentence()+".")
	}
	return all
}

func (x Findings) describeAll(kinds []*kind) []Warning {
	all := []Warning{}
	_, byKind := lists.GroupBy(x, func(f finding) *kind { return f.kind })
	for _, k := range kinds {
		if slices.ContainsFunc(k.leaves(), func(leaf *kind) bool { return byKind[leaf] != nil }) {
			all = append(all, describe(k, byKind, x.cells(false)))
		}
	}
	return all
}

// cells returns the cells of the findings in the order of the manifest.
func (x Findings) cells(withPeers bool) []*cell {
	var all []*cell
	for _, f := range x {
		all = append(all, f.cell)
		if withPeers && f.peer != nil {
			all = append(all, f.peer)
		}
	}
	slices.SortFunc(all, func(a, b *cell) int { return a.position - b.position })
	return slices.CompactFunc(all, func(a, b *cell) bool { return a.position == b.position })
}

// describe returns a warning from those of its leaves that were found.
func describe(k *kind, byKind map[*kind][]finding, shown []*cell) Warning {
	found := slices.DeleteFunc(slices.Clone(k.leaves()), func(leaf *kind) bool { return byKind[leaf] == nil })
	w := Warning{Name: k.name, Remedy: k.remedy, Key: found[0].key}
	var all Findings
	var sentences []string
	for _, leaf := range found {
		var g groups
		for _, c := range Findings(byKind[leaf]).cells(true) {
			g = g.add(c.classOf(leaf), c)
		}
		var columns []string
		for _, f := range byKind[leaf] {
			all, columns = append(all, f), lists.AppendNew(columns, f.columns...)
		}
		if leaf.count == nil {
			w.Text = leaf.sentence(g)
		} else {
			w.Trials = g.sum(leaf.count)
			w.Text = leaf.counted(g, w.Trials)
		}
		if leaf.example != nil {
			w.Text += ": " + leaf.example(g, columns)
		}
		if leaf.remedyFor != nil {
			w.Remedy = cmp.Or(leaf.remedyFor(g), w.Remedy)
		}
		sentences, w.Columns = lists.AppendNew(sentences, w.Text), lists.AppendNew(w.Columns, columns...)
		w.ofAllColumns = w.ofAllColumns || leaf.columns.isAll()
	}
	if k.join != nil {
		w.Text = k.join(sentences)
	}

	affected := all.cells(false)
	for _, c := range affected {
		w.Cells = append(w.Cells, c.trials.ID.String())
	}
	w.setScope(affected, shown)
	if k.keyFor != nil {
		w.Key = k.keyFor(affected[0])
	}
	return w
}

// setScope records which of the shown cells are affected, as in "Raft, case crash". It omits systems that the text names.
func (w *Warning) setScope(affected, shown []*cell) {
	const mostValues = 4
	var parts []string
	narrow := func(key string, valueOf func(*cell) string) {
		values := lists.Distinct(affected, valueOf)
		if len(values) > mostValues || slices.Contains(values, "") {
			return
		}
		before := len(shown)
		shown = slices.DeleteFunc(shown, func(c *cell) bool { return !slices.Contains(values, valueOf(c)) })
		isNew := key != "" || slices.ContainsFunc(values, func(v string) bool { return !strings.Contains(w.Text, v) })
		if len(shown) < before && isNew {
			parts = append(parts, strings.TrimSpace(key+" "+prose.List(values)))
			w.Only = append(w.Only, Selection{key, values})
		}
	}
	narrow("", (*cell).Title)
	narrow("", func(c *cell) string { return map[string]string{"sim": Simulated, "live": Real}[c.Mode] })
	narrow("case", func(c *cell) string { return c.Case })
	for i, swept := range affected[0].Swept {
		narrow(swept.Key, func(c *cell) string {
			if i >= len(c.Swept) { // the manifest is damaged
				return ""
			}
			return c.Swept[i].Value
		})
	}
	w.Partly = len(shown) > len(affected)
	if w.Partly {
		parts = append(parts, "in part")
	}
	w.scope = strings.Join(parts, ", ")
}
