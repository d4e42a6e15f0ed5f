package warning

import (
	"slices"
	"strings"
)

// A peerIndex finds the cells with which a reader compares a cell.
type peerIndex struct {
	shared  []bool // for each swept key, whether all cells have a value
	byPoint map[string][]*cell
	cases   map[[2]string]bool // the pairs of system and case that have cells
}

func (f *Finder) index() *peerIndex {
	if f.peers != nil {
		return f.peers
	}
	x := &peerIndex{byPoint: map[string][]*cell{}, cases: map[[2]string]bool{}}
	for i := range f.cells[0].Swept {
		x.shared = append(x.shared, !slices.ContainsFunc(f.cells, func(c *cell) bool { return i >= len(c.Swept) || c.Swept[i].Value == "" }))
	}
	for _, c := range f.cells {
		x.byPoint[x.pointOf(c)] = append(x.byPoint[x.pointOf(c)], c)
		x.cases[[2]string{c.System, c.Case}] = true
	}
	f.peers = x
	return x
}

func (x *peerIndex) pointOf(c *cell) string {
	var point strings.Builder
	for i, isShared := range x.shared {
		if isShared && i < len(c.Swept) { // a damaged manifest can lack values
			point.WriteString(c.Swept[i].Value + "\x00")
		}
	}
	return point.String()
}

// otherSystems returns the cells of other systems or modes that have the same swept values. They also have the same case,
// unless each of the two systems lacks the other's case.
func otherSystems(f *Finder, c *cell) (peers []*cell) {
	x := f.index()
	for _, o := range x.byPoint[x.pointOf(c)] {
		if c.System == o.System && c.Mode == o.Mode || !c.hasValuesOf(o) {
			continue
		}
		if c.Case == o.Case || !x.cases[[2]string{c.System, o.Case}] && !x.cases[[2]string{o.System, c.Case}] {
			peers = append(peers, o)
		}
	}
	return peers
}

// hasValuesOf reports whether two cells agree in the swept keys that both use.
func (c *cell) hasValuesOf(o *cell) bool {
	for i := range min(len(c.Swept), len(o.Swept)) {
		if a, b := c.Swept[i].Value, o.Swept[i].Value; a != b && a != "" && b != "" {
			return false
		}
	}
	return true
}
