package table

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"raftzab/experiments/runner"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/terminal"
	"raftzab/plots/figure"
)

// A dimension is the system, the case or a swept key.
type dimension struct {
	key    string
	header string   // the key, as short as it can be; a space lets it fold
	names  []string // by cell; empty where a swept key does not affect the system
	labels []string // as in figures; they can be longer than the names

	values []string // the distinct names, in rising order if they have one
	shown  int      // how many of these have rows; see thin
}

const systemKey, caseKey = "system", "case"

// dimensionsOf returns the system, and each other dimension in which the cells differ.
func dimensionsOf(cells []runner.Cell, cases []figure.Case) []*dimension {
	all := []*dimension{{key: systemKey, header: systemKey}, {key: caseKey, header: caseKey}}
	for _, swept := range cells[0].Swept {
		d := &dimension{key: swept.Key, header: swept.Key[strings.LastIndex(swept.Key, ".")+1:]}
		isAlike := func(o results.Setting) bool { return o.Key != d.key && strings.HasSuffix(o.Key, "."+d.header) }
		if strings.Contains(d.key, "[") || slices.ContainsFunc(cells[0].Swept, isAlike) {
			d.header = strings.Replace(d.key, ".", ". ", 1)
		}
		all = append(all, d)
	}
	for _, c := range cells {
		model := strings.TrimPrefix(catalog.NameIn(c.System, c.Mode), c.System)
		names := []string{figure.SystemName(c.System) + model, c.Case}
		for _, swept := range c.Swept {
			names = append(names, swept.Value)
		}
		for k, d := range all {
			d.names, d.labels = append(d.names, names[k]), append(d.labels, names[k])
		}
		if i := slices.IndexFunc(cases, func(x figure.Case) bool { return x.Name == c.Case }); i >= 0 && cases[i].Label != "" {
			all[1].labels[len(all[1].labels)-1] = escape.Line(cases[i].Label)
		}
	}
	if countDistinct(all[1].labels) < countDistinct(all[1].names) {
		all[1].labels = all[1].names // figures can tell equal labels apart by their panels
	}
	for _, d := range all {
		d.findValues()
	}
	isFixed := func(d *dimension) bool { return d.key != systemKey && countDistinct(d.names) == 1 }
	return slices.DeleteFunc(all, isFixed)
}

// findValues orders the values of a dimension. It writes distributions as the heading does, if that is shorter.
func (d *dimension) findValues() {
	d.values = figure.InOrder(d.key, slices.DeleteFunc(lists.Unique(d.names), func(name string) bool { return name == "" }))
	d.shown = len(d.values)
	brief := func(texts []string) (all []string) {
		for _, text := range texts {
			all = append(all, settings.TimeInWords(text))
		}
		return all
	}
	if short := brief(d.values); d.key != caseKey && terminal.Widest(short) < terminal.Widest(d.values) && countDistinct(short) == len(short) {
		d.values, d.names, d.labels = short, brief(d.names), brief(d.names)
	}
}

func countDistinct(texts []string) int {
	return len(slices.Compact(slices.Sorted(slices.Values(texts))))
}

// describe names a cell's value with its key, as in "case crash" or "network.delay 5ms".
func (d *dimension) describe(cell int) string {
	if d.key == systemKey || d.names[cell] == "" {
		return d.names[cell]
	}
	return d.key + " " + d.names[cell]
}

// headerOf returns the header of a value's column. A bare number or truth value would not say what it is.
func (d *dimension) headerOf(value string) string {
	if _, err := strconv.ParseFloat(value, 64); d.key != caseKey && (err == nil || value == "true" || value == "false") {
		return strings.ReplaceAll(d.header, " ", "") + " " + value
	}
	return value
}

// split groups some cells by their value, in the order of the first cells.
func (d *dimension) split(cells []int) (groups [][]int) {
	positions := map[string]int{}
	for _, i := range cells {
		if _, isKnown := positions[d.names[i]]; !isKnown {
			positions[d.names[i]], groups = len(groups), append(groups, nil)
		}
		groups[positions[d.names[i]]] = append(groups[positions[d.names[i]]], i)
	}
	return groups
}

// A grid arranges the cells of one mode.
type grid struct {
	cells   []int
	fixed   []*dimension // these have one value in the grid
	down    []*dimension // these name the rows
	across  *dimension   // its values are compared; nil if there is nothing to compare
	columns [][]int      // the cells of each of these values
	rows    []row
}

// A row has a cell or noCell for each column. The first of its cells is the baseline.
type row []int

const noCell = -1

func (r row) cells() []int {
	return slices.DeleteFunc(slices.Clone(r), func(i int) bool { return i == noCell })
}

// textIn returns the row's value among the texts of a dimension that names rows.
func (r row) textIn(texts []string) (text string) {
	for _, i := range r.cells() {
		text = cmp.Or(text, texts[i])
	}
	return text
}

// gridsOf returns a grid for each mode. If each system has its own swept keys, their rows would multiply, so each gets a grid.
func gridsOf(cells []runner.Cell, dimensions []*dimension) (all []*grid) {
	var modes []string
	var indices []int
	for i, c := range cells {
		modes, indices = append(modes, c.Mode), append(indices, i)
	}
	isFaulty := func(i int) bool { return hasFault(cells[i]) }
	for _, ofMode := range (&dimension{names: modes}).split(indices) {
		if g := bestGrid(ofMode, dimensions, isFaulty); len(g.rows) <= len(ofMode) {
			all = append(all, g)
			continue
		}
		for _, ofSystem := range dimensions[0].split(ofMode) {
			all = append(all, bestGrid(ofSystem, dimensions, isFaulty))
		}
	}
	return all
}

// bestGrid chooses the dimension that goes across. That is the system, if there are several. Otherwise a dimension with few values
// is more likely a choice, and one with many an axis. A fault is compared with no fault only if nothing else can be compared.
func bestGrid(cells []int, dimensions []*dimension, isFaulty func(cell int) bool) *grid {
	best := newGrid(cells, dimensions, nil)
	var leastCost []int
	for _, d := range best.down {
		g := newGrid(cells, dimensions, d)
		if d.key == systemKey && len(g.rows) < g.places() {
			return g
		}
		cost := []int{0, len(g.columns)}
		for cell, base := range g.comparisons() {
			if isFaulty(cell) != isFaulty(base) {
				cost[0] = 1
			}
		}
		if len(g.rows) < g.places() && (leastCost == nil || slices.Compare(cost, leastCost) < 0) {
			best, leastCost = g, cost
		}
	}
	return best
}

func newGrid(cells []int, dimensions []*dimension, across *dimension) *grid {
	g := &grid{cells: cells, across: across, columns: [][]int{cells}}
	for _, d := range dimensions {
		switch values := d.split(cells); {
		case d == across:
			g.columns = values
		case len(values) == 1:
			g.fixed = append(g.fixed, d)
		default:
			g.down = append(g.down, d)
		}
	}
	for column := range g.columns {
		g.join(column)
	}
	return g
}

// join puts the cells of a column into the rows with their settings. A cell that a swept key does not affect is in the row of each value.
func (g *grid) join(column int) {
	var rows []row
	cells, isPlaced := g.columns[column], map[int]bool{}
	place := func(r row, cell int) {
		r[column], isPlaced[cell] = cell, true
		rows = append(rows, r)
	}
	for _, r := range g.rows {
		var settings []string
		for _, d := range g.down {
			settings = append(settings, r.textIn(d.names))
		}
		before := len(rows)
		for _, i := range cells {
			if g.has(i, settings) {
				place(slices.Clone(r), i)
			}
		}
		if len(rows) == before {
			rows = append(rows, r)
		}
	}
	for _, i := range cells {
		if !isPlaced[i] {
			place(slices.Repeat(row{noCell}, len(g.columns)), i)
		}
	}
	g.rows = rows
}

// has reports whether a cell has a row's settings, as far as they affect both.
func (g *grid) has(cell int, settings []string) bool {
	for k, d := range g.down {
		if name := d.names[cell]; name != settings[k] && name != "" && settings[k] != "" {
			return false
		}
	}
	return true
}

// places counts the cells in all rows.
func (g *grid) places() (n int) {
	for _, r := range g.rows {
		n += len(r.cells())
	}
	return n
}

// comparisons yields each cell that has a baseline, and that baseline.
func (g *grid) comparisons() iter.Seq2[int, int] {
	return func(yield func(cell, base int) bool) {
		for _, r := range g.rows {
			cells := r.cells()
			for _, i := range cells[1:] {
				if !yield(i, cells[0]) {
					return
				}
			}
		}
	}
}
