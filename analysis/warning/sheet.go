package warning

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"raftzab/analysis"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
)

// A Sheet collects the warnings of the numbers that one output shows, so that the output prints each sentence once.
type Sheet struct {
	mu     sync.Mutex
	finder *Finder
	shown  map[*cell]bool
	hits   map[*kind]*hit

	ShowsModes bool // the output shows whole distributions, so a median between two modes misleads nobody
}

// A hit records where a warning applies.
type hit struct {
	cells   map[*cell]bool // false for a peer that only the sentence needs
	columns []string
}

// Sheet returns an empty sheet.
func (f *Finder) Sheet() *Sheet {
	return &Sheet{finder: f, shown: map[*cell]bool{}, hits: map[*kind]*hit{}}
}

// Finder returns the Finder that has made the sheet.
func (s *Sheet) Finder() *Finder { return s.finder }

// Add records a number that is computed from some columns of a cell, and returns the names of its warnings. The argument statistic
// is the number's field Warning, as in results.Summary. A nil Sheet finds no warnings.
func (s *Sheet) Add(id analysis.ID, statistic string, columns ...string) (names []string) {
	return s.add(id, statistic, columns, nil)
}

// AddRecovered is like Add, for a number that contains no running total of a trial that had not recovered.
func (s *Sheet) AddRecovered(id analysis.ID, statistic string, columns ...string) (names []string) {
	return s.add(id, statistic, columns, notRecovered)
}

func (s *Sheet) add(id analysis.ID, statistic string, columns []string, except *kind) (names []string) {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.finder.violatedElsewhere {
		if c.trials.Key() == id.Key() {
			s.addViolation(c)
			return []string{Violated}
		}
	}
	c := s.finder.byKey[id.Key()]
	if c == nil || c.wasSkipped() {
		return nil
	}
	s.shown[c] = true
	for _, k := range list {
		isFound := false
		for _, leaf := range k.leaves() {
			isFound = leaf != except && s.look(leaf, c, statistic, columns) || isFound
		}
		if isFound {
			names = append(names, k.name)
		}
	}
	for _, k := range notes {
		s.look(k, c, "", columns)
	}
	return names
}

// look records a kind if it concerns a number, and reports whether it does.
func (s *Sheet) look(k *kind, c *cell, statistic string, columns []string) bool {
	concerned := s.finder.concerned(k, c, columns)
	if statistic != "" && k.statistic == statistic && !(k == betweenModes && s.ShowsModes) {
		concerned = columns
	}
	if len(concerned) == 0 {
		return false
	}
	s.record(k, c, true, concerned)
	if k.differ != nil {
		s.record(k, s.finder.unequalPeer(k, c, concerned[0]), false, nil)
	}
	return true
}

func (s *Sheet) record(k *kind, c *cell, isShown bool, columns []string) {
	h := s.hits[k]
	if h == nil {
		h = &hit{cells: map[*cell]bool{}}
		s.hits[k] = h
	}
	h.cells[c] = h.cells[c] || isShown
	h.columns = lists.AppendNew(h.columns, columns...)
}

// AddEmpty records why a requested column of a cell has no value, if a warning explains that. A nil Sheet records nothing.
func (s *Sheet) AddEmpty(id analysis.ID) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.finder.byKey[id.Key()]
	if c != nil && slices.Contains(c.Columns, "stale_time_ms") && noStaleTime.concerns(c, "stale_time_ms") {
		s.shown[c] = true
		s.record(noStaleTime, c, true, noStaleTime.columns)
	}
}

// AddAll records some columns of all cells, for an output that may show no statistic of them, such as a timeline.
func (s *Sheet) AddAll(columns ...string) {
	for _, c := range s.finder.cells {
		s.AddRecovered(c.trials.ID, "", columns...)
	}
}

// AddSummary is like Add, for the statistics of a summary.
func (s *Sheet) AddSummary(x *results.Summary) (names []string) {
	return s.Add(analysis.ID{Mode: x.Mode, Case: x.Case, System: x.System, Swept: x.Swept}, x.Warning, x.Measure)
}

// AddPlanned records columns before the trials run: those that the scenario asks for, and those that its figures and rules use.
// A complete Finder adds all others that the cells will have, except for the sizes of messages.
func (s *Sheet) AddPlanned(used []string) {
	isUsed := map[string]bool{"idle_faults": true} // it has the warnings that concern whole trials
	for _, column := range used {
		isUsed[wholeOf(column)] = true
	}
	for _, c := range s.finder.cells {
		keepsLeader := c.Observe > 0 && !c.hasVoterFault(mayDepose)
		isUnused := func(column string) bool {
			isShown := isUsed[column] || slices.Contains(c.Columns, column)
			if messageSizes.columns.has(column) {
				return !isShown
			}
			return !isShown && !s.finder.complete || keepsLeader && failover.has(column)
		}
		s.Add(c.trials.ID, "", slices.DeleteFunc(slices.Clone(allColumns), isUnused)...)
	}
}

// Merge adds the numbers of another sheet about the same results.
func (s *Sheet) Merge(other *Sheet) {
	for c := range other.shown {
		s.shown[c] = true
	}
	for k, h := range other.hits {
		for c, isShown := range h.cells {
			s.record(k, c, isShown, h.columns)
		}
	}
}

// Warnings returns the warnings of all recorded numbers. The result is not nil.
func (s *Sheet) Warnings() []Warning { return s.describeAll(list) }

// Notes returns what a reader must know about the recorded numbers, although nothing is wrong with them. A note has neither a
// name nor a remedy, and its numbers get no sign.
func (s *Sheet) Notes() []Warning { return s.describeAll(notes) }

// NoteSentences returns the notes as they are printed below a table. The result is not nil.
func (s *Sheet) NoteSentences() []string {
	all := []string{}
	for _, note := range s.Notes() {
		all = append(all, note.Sentence()+".")
	}
	return all
}

func (s *Sheet) describeAll(kinds []*kind) []Warning {
	all := []Warning{}
	for _, k := range kinds {
		isMissing := func(leaf *kind) bool { return s == nil || s.hits[leaf] == nil }
		if found := slices.DeleteFunc(slices.Clone(k.leaves()), isMissing); len(found) > 0 {
			all = append(all, s.describe(k, found))
		}
	}
	return all
}

// describe returns a warning from those of its leaves that were found.
func (s *Sheet) describe(k *kind, found []*kind) Warning {
	w := Warning{Name: k.name, Remedy: k.remedy, Key: found[0].key}
	cells := slices.Concat(s.finder.cells, s.finder.violatedElsewhere)
	var sentences []string
	for _, leaf := range found {
		h := s.hits[leaf]
		var g groups
		for _, c := range cells {
			if _, isNeeded := h.cells[c]; isNeeded {
				g = g.add(c.classOf(leaf), c)
			}
		}
		if leaf.count == nil {
			w.Text = leaf.sentence(g)
		} else {
			w.Trials = g.sum(leaf.count)
			w.Text = leaf.counted(g, w.Trials)
		}
		if leaf.example != nil {
			w.Text += ": " + leaf.example(g, h.columns)
		}
		if leaf.remedyFor != nil {
			w.Remedy = cmp.Or(leaf.remedyFor(g), w.Remedy)
		}
		sentences, w.Columns = lists.AppendNew(sentences, w.Text), lists.AppendNew(w.Columns, h.columns...)
		w.ofAllColumns = w.ofAllColumns || leaf.columns.isAll()
	}
	if k.join != nil {
		w.Text = k.join(sentences)
	}

	var shown, affected []*cell
	for _, c := range cells {
		if slices.ContainsFunc(found, func(leaf *kind) bool { return s.hits[leaf].cells[c] }) {
			affected = append(affected, c)
			w.Cells = append(w.Cells, c.trials.ID.String())
		}
		if s.shown[c] {
			shown = append(shown, c)
		}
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
