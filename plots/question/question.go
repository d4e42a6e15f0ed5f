// Package question answers what a scenario asks with its sweep and its goal: where the winner changes, which key matters, and
// whether a goal is met. It reads ordinary results. Package experiments/plan chooses the cells for them.
//
//	span.go     the values between the ends of a range
//	contest.go  compares two cells, and goal.go a cell with its goal
//	line.go     follows such a comparison along a key, and plane.go along two
//	effects.go  ranks the keys
//	answer.go   collects all this, and words.go has its sentences; report.go is for programs
package question

import (
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/outline"
	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/plots/figure"
)

// A Question has the cells of a scenario, and what is asked of them.
type Question struct {
	Ranges     []string // the swept keys whose values a plan has chosen
	Quantities []string // statistics; the first one decides who wins
	Goal       *Goal    // can be nil

	source   *figure.Source
	scope    verdict.Scope
	swept    []string            // the keys that have several values
	values   map[string][]string // by key, also for the system and the case; in rising order if they have one
	cells    map[string]*results.Cell
	blanks   map[[3]string][][]string // by mode, case and system: the sets of keys that have no effect on a cell
	measures map[string]*verdict.Measure
	readings map[[2]string]reading
}

// A Point has a value for each key. Several points share a cell if some key has no effect on its system.
type Point = analysis.ID

const systemKey, caseKey = "system", "case"

// Of returns the question of some results, about the quantities of their figures.
func Of(source *figure.Source) *Question {
	q := &Question{source: source, scope: source.Scope(), values: map[string][]string{}, cells: map[string]*results.Cell{},
		blanks: map[[3]string][][]string{}, measures: map[string]*verdict.Measure{}, readings: map[[2]string]reading{}}
	m := &source.Data.Manifest
	asked := outline.QuestionOf(m)
	q.Ranges = asked.Ranges
	for i := range m.Cells {
		if m.Cells[i].Mode != "conversation" {
			q.addCell(&m.Cells[i])
		}
	}
	for _, key := range q.keys() {
		q.values[key] = figure.InOrder(key, q.values[key])
		if len(q.values[key]) > 1 {
			q.swept = append(q.swept, key)
		}
	}
	q.Goal, _ = CompileGoal(asked.Goal, q.scope) // the scenario has reported any error
	q.Ask(source.Expressions()...)
	return q
}

func (q *Question) addCell(c *results.Cell) {
	q.cells[idOf(c).Key()] = c
	q.values[systemKey] = lists.AppendNew(q.values[systemKey], c.System)
	q.values[caseKey] = lists.AppendNew(q.values[caseKey], c.Case)
	var blank []string
	for _, s := range c.Swept {
		if s.Value == "" {
			blank = append(blank, s.Key)
		} else if s.Value != results.OmittedValue || !slices.Contains(q.Ranges, s.Key) {
			q.values[s.Key] = lists.AppendNew(q.values[s.Key], s.Value)
		}
	}
	kind := [3]string{c.Mode, c.Case, c.System}
	if !slices.ContainsFunc(q.blanks[kind], func(o []string) bool { return slices.Equal(o, blank) }) {
		q.blanks[kind] = append(q.blanks[kind], blank)
	}
}

func idOf(c *results.Cell) Point {
	return Point{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
}

// keys returns all swept keys.
func (q *Question) keys() (all []string) {
	if len(q.scope.Cells) > 0 {
		for _, s := range q.scope.Cells[0].Swept {
			all = append(all, s.Key)
		}
	}
	return all
}

// Ask replaces the quantities. A column stands for its usual statistic, and a comparison of cells for its first operand.
func (q *Question) Ask(expressions ...string) {
	q.Quantities = nil
	for _, text := range expressions {
		m := q.measure(text)
		switch {
		case m == nil || len(m.Operands()) == 0:
			continue
		case m.Fits(true) == nil && results.ColumnOf(text).Statistic != "":
			text = results.ColumnOf(text).Statistic
		case m.Fits(true) == nil:
			text = "mean(" + text + ")"
		case slices.ContainsFunc(m.Operands(), func(o verdict.Operand) bool { return len(o.Fixed) > 0 }):
			text = m.Operands()[0].Statistic
		}
		if m := q.measure(text); m != nil && m.HasInterval() {
			q.Quantities = lists.AppendNew(q.Quantities, m.Tree().String())
		}
	}
}

// Decisive returns the statistics of the goal, and the first quantity.
func (q *Question) Decisive() []string {
	return lists.Unique(append(q.goalStatistics(), q.Quantities[:min(1, len(q.Quantities))]...))
}

func (q *Question) goalStatistics() []string {
	if q.Goal == nil {
		return nil
	}
	isConstant := func(text string) bool { return len(q.measure(text).Operands()) == 0 }
	return slices.DeleteFunc(lists.Unique(q.Goal.statistics()), isConstant)
}

// LeastTrials returns how many trials a cell needs for the intervals of those.
func (q *Question) LeastTrials() int {
	least := results.LeastForInterval
	for _, text := range q.Decisive() {
		for _, o := range q.measure(text).Operands() {
			least = max(least, o.LeastTrials)
		}
	}
	return least
}

// measure returns nil if a text does not compile.
func (q *Question) measure(text string) *verdict.Measure {
	if _, isKnown := q.measures[text]; !isKnown {
		q.measures[text], _ = verdict.CompileMeasure(text, q.scope)
	}
	return q.measures[text]
}

// with returns a point with another value of one key.
func with(p Point, key, value string) Point {
	switch key {
	case systemKey:
		p.System = value
	case caseKey:
		p.Case = value
	default:
		p.Swept = slices.Clone(p.Swept)
		p.Swept[slices.IndexFunc(p.Swept, func(s results.Setting) bool { return s.Key == key })].Value = value
	}
	return p
}

// cellAt returns the cell that has the trials of a point, or nil.
func (q *Question) cellAt(p Point) *results.Cell {
	for _, blank := range q.blanks[[3]string{p.Mode, p.Case, p.System}] {
		id := p
		for _, key := range blank {
			id = with(id, key, "")
		}
		if c := q.cells[id.Key()]; c != nil {
			return c
		}
	}
	return nil
}

// places returns the distinct points of the cells, without their values of some keys. A cell counts for each value of a key
// that has no effect on it, but on other cells of its mode and case.
func (q *Question) places(without ...string) (all []Point) {
	var ids []Point
	for _, c := range q.source.Data.Manifest.Cells {
		if p := idOf(&c); c.Mode != "conversation" {
			for _, key := range without {
				p = with(p, key, "")
			}
			ids = append(ids, p)
		}
	}
	_, groups := lists.GroupBy(ids, func(p Point) [2]string { return [2]string{p.Mode, p.Case} })
	seen := map[string]bool{}
	var add func(p Point, from int)
	add = func(p Point, from int) {
		for k := from; k < len(p.Swept); k++ {
			key := p.Swept[k].Key
			varies := func(o Point) bool { return o.Swept[k].Value != "" }
			if !varies(p) && slices.ContainsFunc(groups[[2]string{p.Mode, p.Case}], varies) {
				for _, value := range q.values[key] {
					add(with(p, key, value), k+1)
				}
				return
			}
		}
		if !seen[p.Key()] {
			seen[p.Key()], all = true, append(all, p)
		}
	}
	for _, p := range ids {
		add(p, 0)
	}
	return all
}

// A reading is the value of a measure at a point, or the reason why it has none.
type reading struct {
	verdict.Value
	err error
}

// read returns the value of a measure at a point that has a cell.
func (q *Question) read(text string, p Point) reading {
	m, cell := q.measure(text), q.cellAt(p)
	if !slices.ContainsFunc(m.Operands(), func(o verdict.Operand) bool { return len(o.Fixed) > 0 }) {
		p = idOf(cell) // only another system can depend on the other values
	}
	key := [2]string{text, p.Key()}
	if _, isKnown := q.readings[key]; !isKnown {
		series := verdict.SeriesOf(p)
		series.Where = nil
		series.Cell, series.Live = cell.Settings, p.Mode == "live"
		v, err := m.Value(q.source.Rows(), series, 0)
		q.readings[key] = reading{v, err}
	}
	return q.readings[key]
}
