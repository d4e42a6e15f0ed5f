package table

import (
	"slices"
	"strconv"
	"strings"

	"raftzab/experiments/runner"
	"raftzab/internal/lists"
	"raftzab/internal/text/prose"
	"raftzab/internal/text/terminal"
)

// A page is one attempt to print the summary. It collects what its texts need explained.
type page struct {
	*summary
	lines   []string
	notes   footnotes
	symbols symbol
	used    []place
	signed  []string // the warnings whose signs it has
}

// A place has one reading.
type place struct {
	q    *quantity
	cell int
}

// pageWith returns the table with some of the quantities.
func (s *summary) pageWith(kept []*quantity) *page {
	p := &page{summary: s, lines: slices.Clone(s.setup)}
	for _, g := range s.grids {
		p.lines = append(append(p.lines, p.gridLines(g, kept)...), "")
	}
	p.lines = slices.Concat(p.lines, s.leftOutLines(kept), p.noteLines())
	return p
}

// gridLines returns the title and the blocks of a grid. A quantity that is the same in all rows takes one line below them.
func (p *page) gridLines(g *grid, kept []*quantity) []string {
	var all []quantityTexts
	var uniform []string
	p.symbols &^= otherN | deltas
	rows := p.shownRows(g)
	varies := func(q *quantity) bool { return !p.isSame(q, g.cells) && !p.isSameInRows(q, g) }
	needsBlock := !slices.ContainsFunc(kept, varies) // to name the settings
	for _, q := range kept {
		switch {
		case !slices.ContainsFunc(g.cells, q.has):
		case len(rows) == 1, varies(q), needsBlock && all == nil:
			all = append(all, p.textsOf(q, rows))
		default:
			uniform = append(uniform, wrap(q.heading+": "+p.oneLine(q, g))...)
		}
	}
	title := p.title(g)
	if p.symbols&otherN != 0 {
		title += " unless stated"
	}
	if p.symbols&deltas != 0 {
		var baselines []string
		for _, base := range g.comparisons() {
			baselines = lists.AppendNew(baselines, g.across.describe(base))
		}
		title += "; Δ is the change from " + strings.Join(baselines, ", or else from ")
	}
	if all == nil {
		return wrap(title)
	}
	shown := *g
	shown.rows = rows
	return slices.Concat(wrap(title), shown.layOut(all), uniform)
}

func (q *quantity) has(cell int) bool { return !q.readings[cell].isEmpty() }

// isSame reports whether all of some cells that have a quantity have the same entry.
func (s *summary) isSame(q *quantity, cells []int) bool {
	first := slices.IndexFunc(cells, q.has)
	return !slices.ContainsFunc(cells, func(i int) bool { return q.has(i) && s.entryOf(q, i) != s.entryOf(q, cells[first]) })
}

// isSameInRows reports whether a quantity differs only between the columns of a full grid.
func (s *summary) isSameInRows(q *quantity, g *grid) bool {
	varies := func(cells []int) bool {
		return !s.isSame(q, cells) || slices.ContainsFunc(cells, func(i int) bool { return !q.has(i) })
	}
	return g.places() == len(g.rows)*len(g.columns) && !slices.ContainsFunc(g.columns, varies)
}

// oneLine returns the entries of a quantity that does not vary, and says which cells have them.
func (p *page) oneLine(q *quantity, g *grid) string {
	entryOf := func(cells []int) string {
		value, slowest := p.use(q, cells...)
		if slowest == "" || slowest == value {
			return value
		}
		return value + " (slowest " + slowest + ")"
	}
	if p.isSame(q, g.cells) && q.expression == guarantee { // a word after its condition would read as part of that
		return entryOf(g.cells)
	}
	if p.isSame(q, g.cells) {
		return entryOf(g.cells) + " " + p.extentOf(q, g)
	}
	var parts []string
	for column, cells := range g.columns {
		var gaps []string
		for _, r := range g.rows {
			if column > 0 {
				gaps = lists.AppendNew(gaps, p.change(q, r[column], r[0]))
			}
		}
		parts = append(parts, g.across.headerOf(g.across.names[cells[0]])+" "+entryOf(cells))
		if len(gaps) == 1 && gaps[0] != "" {
			parts[column] += ", Δ " + gaps[0]
		}
	}
	return strings.Join(parts, "; ") + " in all rows"
}

// extentOf says which cells of a grid have a quantity.
func (s *summary) extentOf(q *quantity, g *grid) string {
	having := slices.DeleteFunc(slices.Clone(g.cells), func(i int) bool { return !q.has(i) })
	if len(having) == len(g.cells) {
		return "throughout"
	}
	var systems []string
	for _, i := range having {
		systems = lists.AppendNew(systems, s.dimensions[0].names[i])
	}
	if len(systems) == len(s.dimensions[0].split(g.cells)) {
		return "wherever measured"
	}
	return "wherever measured, which is only in " + prose.List(systems)
}

func (p *page) textsOf(q *quantity, rows []row) quantityTexts {
	t := quantityTexts{heading: q.heading}
	for _, r := range rows {
		texts, base := make([]cellTexts, len(r)), r.cells()[0]
		for column, cell := range r {
			if x := &texts[column]; cell != noCell && q.has(cell) {
				x.value, x.slowest = p.use(q, cell)
				x.isZero = q.readings[cell].isZero() && p.entryOf(q, cell).counts == ""
				if cell != base {
					x.change = p.change(q, cell, base)
				}
			}
		}
		t.rows = append(t.rows, texts)
	}
	return t
}

// title says what all cells of a grid have in common.
func (s *summary) title(g *grid) string {
	first := g.cells[0]
	var parts, counts []string
	for _, d := range g.fixed {
		if text := d.describe(first); text != "" {
			parts = append(parts, text)
		}
	}
	parts = append(parts, s.modeOf(first))
	trials := prose.Counted(s.stated[first], "trial")
	if len(g.cells) > 1 {
		trials += " each"
	}
	for _, cells := range g.columns {
		if cell := cells[0]; s.stated[cell] != s.stated[first] {
			counts = append(counts, g.across.headerOf(g.across.names[cell])+": "+strconv.Itoa(s.stated[cell]))
		}
	}
	if counts != nil {
		trials += " (" + strings.Join(counts, ", ") + ")"
	}
	return strings.Join(append(parts, trials), ", ")
}

func (s *summary) modeOf(cell int) string {
	return strings.Replace(s.Cells[cell].Mode, "sim", "simulated", 1)
}

// nameOf names a cell in a note, by the dimensions that vary.
func (s *summary) nameOf(cell int) string {
	var parts []string
	if slices.ContainsFunc(s.Cells, func(c runner.Cell) bool { return c.Mode != s.Cells[cell].Mode }) {
		parts = append(parts, s.modeOf(cell))
	}
	for _, d := range s.dimensions {
		if name := d.names[cell]; name != "" && name != "none" && slices.ContainsFunc(d.names, func(x string) bool { return x != name }) {
			parts = append(parts, d.headerOf(name))
		}
	}
	return strings.Join(parts, ", ")
}

func wrap(text string) []string { return terminal.Wrap("", "  ", text, terminal.Width) }
