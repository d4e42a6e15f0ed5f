package caption

import (
	"slices"

	"raftzab/internal/study/analysis"
	"raftzab/internal/study/unequal"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/results"
)

// addFairness adds what a reader must know before comparing the systems.
func (c *draft) addFairness() {
	c.addDifferences()
	c.addShortWarmups()
	c.addf("%s", figure.SpeedNote(append([]string{c.Figure.Y}, c.Figure.Measures...), c.live))
}

// shownColumns has the columns that stand for the marks without expressions.
var shownColumns = map[string][]string{figure.Rate: {"throughput_ops_s"}, figure.Visibility: {"visible_p50_ms"}, figure.Timeline: {"leader_changes"}}

// addDifferences adds a sentence for each setting that is not equal for the systems, and that can affect the figure.
func (c *draft) addDifferences() {
	f := c.Figure
	var cells []*results.Cell
	for _, p := range c.Placed {
		cells = append(cells, p.Cell)
	}
	for _, note := range unequal.Notes(cells, slices.Concat([]string{f.Y}, f.Measures, shownColumns[f.Mark])) {
		c.add(note) // it can begin with a name such as etcd/raft
	}
}

// addShortWarmups adds a sentence if trials of the figure began before their cluster served.
func (c *draft) addShortWarmups() {
	isShort := func(t *results.Trial) bool { return t.WarmupShort == 1 }
	shown := map[string]bool{}
	for _, p := range c.Placed {
		shown[analysis.ID{Mode: p.Cell.Mode, Case: p.Cell.Case, System: p.Cell.System, Swept: p.Cell.Swept}.Key()] = true
	}
	n := 0
	for _, cell := range analysis.Cells(c.Data) {
		if shown[cell.Key()] {
			n += cell.Count(isShort)
		}
	}
	if n > 0 {
		c.addf("In %s of the trials, clients or faults began before all servers followed a leader; "+
			"a longer warmup prevents this", number.Count(n))
	}
}
