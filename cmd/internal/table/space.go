package table

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
)

// A table is shortened above the lines of a screen.
const screen = 56

// fit returns the page with the essential quantities in as many rows as fit, and with the other quantities that then have room.
func (s *summary) fit() *page {
	if s.Verbose {
		return s.pageWith(s.quantities)
	}
	isKept := map[*quantity]bool{}
	for i, q := range s.quantities {
		isKept[q] = i == 0 || q.rank == essential
	}
	try := func() *page {
		return s.pageWith(slices.DeleteFunc(slices.Clone(s.quantities), func(q *quantity) bool { return !isKept[q] }))
	}
	for s.countRows() > screen && s.thin() { // a page with so many rows would take long, and be too long
	}
	best := try()
	for len(best.lines) > screen && s.thin() {
		best = try()
	}
	for _, q := range slices.SortedStableFunc(slices.Values(s.quantities), func(a, b *quantity) int { return int(a.rank - b.rank) }) {
		if isKept[q] {
			continue
		}
		isKept[q] = true
		p := try()
		isKept[q] = len(p.lines) <= len(best.lines) || len(p.lines) <= screen && !s.isThinned()
		if isKept[q] {
			best = p
		}
	}
	return best
}

// thin leaves out an inner value of the swept key that has most, or else a case. It reports whether there was one.
func (s *summary) thin() bool {
	var widest *dimension
	for _, g := range s.grids {
		for _, d := range g.down {
			if d.key != systemKey && d.shown > 2 && (widest == nil || widest.key == caseKey || d.key != caseKey && d.shown >= widest.shown) {
				widest = d
			}
		}
	}
	if widest != nil {
		widest.shown--
	}
	return widest != nil
}

func (d *dimension) isThinned() bool { return d.shown < len(d.values) }
func (s *summary) isThinned() bool   { return slices.ContainsFunc(s.dimensions, (*dimension).isThinned) }

// omitted returns the values that have no rows. The others include both ends, and are evenly spaced.
func (d *dimension) omitted() map[string]bool {
	all := map[string]bool{}
	for _, value := range d.values {
		all[value] = d.isThinned()
	}
	for i := 0; i < d.shown && d.isThinned(); i++ {
		all[d.values[i*(len(d.values)-1)/(d.shown-1)]] = false
	}
	return all
}

func (s *summary) shownRows(g *grid) []row {
	rows := slices.Clone(g.rows)
	for _, d := range g.down {
		omitted := d.omitted()
		rows = slices.DeleteFunc(rows, func(r row) bool {
			return omitted[r.textIn(d.names)] && !slices.ContainsFunc(r.cells(), func(i int) bool { return s.staysShown[i] })
		})
	}
	return rows
}

func (s *summary) countRows() (n int) {
	for _, g := range s.grids {
		n += len(s.shownRows(g))
	}
	return n
}

// isStuck reports whether the cluster did not recover in some trial.
func isStuck(c runner.Cell) bool {
	return count(c, func(t *results.Trial) bool {
		return t.Outcome == results.Censored || analysis.EndsWithoutMajority(t) || analysis.NotRecovered(t, &c.Spec.Settings)
	}) > 0
}

// leftOutLines says what a page lacks.
func (s *summary) leftOutLines(kept []*quantity) (lines []string) {
	var cut, keys []string
	for _, d := range s.dimensions {
		if d.isThinned() {
			keys = append(keys, d.key)
		}
	}
	all := 0
	for _, g := range s.grids {
		all += len(g.rows)
	}
	if n := all - s.countRows(); n > 0 {
		cut = append(cut, fmt.Sprintf("%d of %d rows, with inner values of %s", n, all, prose.List(keys)))
	}
	for _, q := range s.quantities {
		if !slices.Contains(kept, q) {
			cut = append(cut, q.heading)
		}
	}
	var events, more []string
	for _, c := range s.unseen {
		switch {
		case s.shows(c.Name):
		case c.Family == column.Election:
			events = lists.AppendNew(events, "an election")
		case c.Bursts && c.Unit == "":
			events = append(events, c.Label)
		}
	}
	for _, c := range s.surplus {
		if !s.shows(measureOf(c).column()) {
			more = append(more, strconv.Quote(c.Name))
		}
	}
	// Live trials have their own line on safety.
	mayBeUnsafe := func(c runner.Cell) bool { return c.Mode != string(run.Sim) || c.ViolatedTrials() > 0 }
	clientsMeetFault := func(c runner.Cell) bool { return hasFault(c) && c.Spec.Settings.Workload.Clients > 0 }
	if slices.ContainsFunc(s.Cells, clientsMeetFault) && !slices.ContainsFunc(s.Cells, mayBeUnsafe) {
		events = append(events, "a safety violation, such as a lost write")
	}
	if events != nil {
		lines = wrap("no trial had " + prose.Join(events, "or"))
	}
	if more != nil {
		lines = append(lines, wrap("for more, use columns = ["+strings.Join(more, ", ")+"]")...)
	}
	if cut != nil {
		lines = append(lines, wrap("left out: "+strings.Join(cut, "; "))...)
	}
	return lines
}
