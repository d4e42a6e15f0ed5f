package table

import (
	"fmt"
	"io"
	"slices"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/internal/catalog"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/internal/text/terminal"
)

// A sweep over all partitions has hundreds of cells. So its table has one row for all cells that differ only
// in the partition.

// HasPartitions reports whether the results are from a sweep over all partitions, and show the
// availability in each of them. Failed and disturbed trials need the table with one row per cell.
func HasPartitions(m *runner.Measurement) bool {
	return m.Scenario.AllPartitions != "" && m.Data != nil && len(m.Cells) > 0 && !slices.ContainsFunc(m.Cells, func(c runner.Cell) bool {
		incomplete := func(t *results.Trial) bool {
			// A complete window that ends in an outage leaves the final state open. Such a trial has not ended stable.
			lacksState := t.Settled == "" && t.State("settled").Reason != states.Unfinished
			return t.Outcome == results.Violated || lacksState || t.State("up").Reason != ""
		}
		return c.Rows.Len() == 0 || c.Failed+c.Disturbed+c.Count(incomplete) > 0
	})
}

// pooled returns a cell for each setting apart from the partition. The readings count its partitions by how many trials ended stable.
func pooled(m *runner.Measurement) (cells []runner.Cell, readings []reading) {
	var counts [][3]int
	positions := map[string]int{}
	for _, c := range m.Cells {
		id := c.ID
		id.Swept = slices.DeleteFunc(slices.Clone(id.Swept), func(s results.Setting) bool { return s.Key == m.Scenario.AllPartitions })
		i, isKnown := positions[id.Key()]
		if !isKnown {
			i = len(cells)
			positions[id.Key()] = i
			cells, counts = append(cells, runner.Cell{Spec: c.Spec, Cell: &analysis.Cell{ID: id}}), append(counts, [3]int{})
		}
		switch c.Count(func(t *results.Trial) bool { return t.Settled == results.Stable }) {
		case c.Rows.Len():
			counts[i][0]++
		case 0:
			counts[i][2]++
		default:
			counts[i][1]++
		}
	}
	for _, n := range counts {
		readings = append(readings, reading{words: fmt.Sprintf("%d/%d/%d", n[0], n[1], n[2])})
	}
	return cells, readings
}

// PrintPartitions prints the table of a sweep over all partitions, and how to open the worst trials.
func PrintPartitions(out io.Writer, m *runner.Measurement) {
	printHeading(out, m.Scenario)
	e := newEstimator(m)
	stable := &quantity{measure: measure{expression: "settled", heading: "partitions with a stable leader in all/some/no trials"}}
	e.Cells, stable.readings = pooled(m)
	s := newSummary(e, Options{BuiltIn: true})
	s.add(newMeasure("up"))
	s.add(newMeasure("down_ms"))
	s.quantities = append(s.quantities, stable)
	s.print(out)
	fmt.Fprintln(out, "the means and the numbers of trials cover all partitions")
	printSkipped(out, m.Scenario.Skipped())
	if slices.ContainsFunc(m.Cells, hasFewNumberings) {
		terminal.PrintWrapped(out, fmt.Sprintf("Zab's result depends on the server IDs, which each trial draws once for all "+
			"partitions. With fewer than %d trials, a run can miss bad partitions", enoughNumberings))
	}
	for _, c := range m.Cells {
		m.Warnings.Add(m.Warnings.Finder().Of(c.ID, "", "settled", "up", "down_ms"))
	}
	for _, system := range []string{"raft", "zab"} { // the systems of the lab
		if c, t := worstTrial(m.Cells, system); t != nil && t.Up < 1 {
			fmt.Fprintf(out, "the worst trial of %s has up = %.2f; to open it in the lab:\n  %s --trace lab --out worst-%s.html\n",
				system, t.Up, c.ReplayCommand(t.Trial), system)
		}
	}
}

// enoughNumberings is the number of trials after which an outcome of half of all numberings is missed with a
// probability of 0.1 %.
const enoughNumberings = 10

// hasFewNumberings reports whether a cell of a Zab system has too few trials to sample the server numbers.
func hasFewNumberings(c runner.Cell) bool {
	return c.Rows.Len() < enoughNumberings && catalog.Of(c.System).Protocol == "zab"
}

// worstTrial returns the simulated trial of a system with the lowest availability, and its cell. It returns
// nil if the system has no simulated trial.
func worstTrial(cells []runner.Cell, system string) (cell *run.Cell, worst *results.Trial) {
	for _, c := range cells {
		for t := range c.Rows.All() {
			if c.System == system && c.Spec.Mode == run.Sim && (worst == nil || t.Up < worst.Up) {
				cell, worst = c.Spec, new(*t)
			}
		}
	}
	return cell, worst
}
