package warning

import (
	"slices"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/text/prose"
)

// groups holds the cells of each class, in the order of their first cells.
type groups []group

type group struct {
	class string
	cells []*cell
}

func (g groups) add(class string, c *cell) groups {
	i := slices.IndexFunc(g, func(x group) bool { return x.class == class })
	if i < 0 {
		return append(g, group{class, []*cell{c}})
	}
	g[i].cells = append(g[i].cells, c)
	return g
}

func (g groups) first() *cell { return g[0].cells[0] }

func (g groups) all() (cells []*cell) {
	for _, x := range g {
		cells = append(cells, x.cells...)
	}
	return cells
}

func (g groups) cells(class string) []*cell {
	if i := slices.IndexFunc(g, func(x group) bool { return x.class == class }); i >= 0 {
		return g[i].cells
	}
	return nil
}

// sum adds a number of each cell.
func (g groups) sum(count func(*cell) int) (n int) {
	for _, c := range g.all() {
		n += count(c)
	}
	return n
}

// most returns the greatest value of any cell.
func (g groups) most(value func(*cell) float64) (x float64) {
	for _, c := range g.all() {
		x = max(x, value(c))
	}
	return x
}

// names returns the systems of a class, as in "Raft and etcd/raft".
func (g groups) names(class string) string {
	return prose.List(lists.Distinct(g.cells(class), (*cell).Title))
}

// String lists each class with its systems, as in "1s-2s in Raft, but 10s in Zab".
func (g groups) String() string {
	var parts []string
	for _, x := range g {
		parts = append(parts, x.class+" in "+g.names(x.class))
	}
	return strings.Join(parts[:len(parts)-1], ", ") + ", but " + parts[len(parts)-1]
}

// example returns a sentence about the first cell, which ends with its class. If there are other classes, a summary precedes it.
func (g groups) example(verb, summary string) string {
	text := g.first().Title() + " " + verb + " " + g[0].class
	if len(g) > 1 || len(lists.Distinct(g.all(), (*cell).Title)) > 1 {
		return summary + ": for example, " + text
	}
	return text
}
