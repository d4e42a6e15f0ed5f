package table

import (
	"slices"

	"raftzab/experiments/runner"
	"raftzab/internal/lists"
)

// A read that guarantees less is cheaper, so the table says what each read guarantees.

const guarantee = "read guarantee"

// guaranteeOf returns "" if a cell has no reads.
func guaranteeOf(c runner.Cell) string {
	x := &c.Spec.Settings
	switch mode := x.Workload.ReadMode; {
	case x.Workload.Clients == 0 || x.Workload.Reads == 0:
		return ""
	case c.Spec.ChecksReads() && mode == "lease":
		return "linearizable if clocks hold"
	case c.Spec.ChecksReads():
		return "linearizable"
	case mode == "local" || x.Declared != nil:
		return "may be stale"
	}
	return "may be stale if leaders change"
}

// addGuarantees names the guarantee in each row if the rows differ in it. Otherwise it gets a row of its own.
func (s *summary) addGuarantees() {
	d := &dimension{key: guarantee, header: guarantee}
	for _, c := range s.Cells {
		d.names = append(d.names, guaranteeOf(c))
	}
	d.labels = d.names
	distinct := func(cells []int) int { return len(lists.Distinct(cells, func(i int) string { return d.names[i] })) }
	q := &quantity{measure: measure{expression: guarantee, heading: guarantee}, readings: make([]reading, len(s.Cells))}
	for _, g := range s.grids {
		if distinct(g.cells) > 1 && !slices.ContainsFunc(g.rows, func(r row) bool { return distinct(r.cells()) > 1 }) {
			g.down = append(g.down, d)
			continue
		}
		for _, i := range g.cells {
			q.readings[i].words = d.names[i]
		}
	}
	if s.quantities != nil && !q.isEmpty() {
		s.quantities = append(s.quantities, q)
	}
}
