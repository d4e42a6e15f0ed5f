package marks

import (
	"slices"

	"raftzab/internal/study/analysis"
	"raftzab/internal/study/unequal"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/results"
)

// shownColumns has the columns that stand for the marks without expressions.
var shownColumns = map[string][]string{figure.Rate: {"throughput_ops_s"}, figure.Visibility: {"visible_p50_ms"}, figure.Timeline: {"leader_changes"}}

// addDifferences adds a sentence for each setting that is not equal for the systems, and that can affect the figure.
func (c *caption) addDifferences(f *figure.Figure, placed []figure.Placed) {
	var cells []*results.Cell
	for _, p := range placed {
		cells = append(cells, p.Cell)
	}
	for _, note := range unequal.Notes(cells, slices.Concat([]string{f.Y}, f.Measures, shownColumns[f.Mark])) {
		c.add(note) // it can begin with a name such as etcd/raft
	}
}

// addShortWarmups adds a sentence if trials of the figure began before their cluster served.
func (c *caption) addShortWarmups(d *results.Data, placed []figure.Placed) {
	isShort := func(t *results.Trial) bool { return t.WarmupShort == 1 }
	shown := map[string]bool{}
	for _, p := range placed {
		shown[analysis.ID{Mode: p.Cell.Mode, Case: p.Cell.Case, System: p.Cell.System, Swept: p.Cell.Swept}.Key()] = true
	}
	n := 0
	for _, cell := range analysis.Cells(d) {
		if shown[cell.Key()] {
			n += cell.Count(isShort)
		}
	}
	if n > 0 {
		c.addf("In %s of the trials, clients or faults began before all servers followed a leader; a longer warmup prevents this", number.Count(n))
	}
}

// addSaturation adds a sentence if a cell of the figure has a cost that misjudges busy servers, and the run had such servers.
func (c *caption) addSaturation(d *results.Data, placed []figure.Placed) {
	paysPerMessage := func(p figure.Placed) bool { return settingsOf(p.Cell)["cpu.message"] != "" }
	if slices.Contains(d.Run.Observed, "warning: "+unequal.Saturation) && slices.ContainsFunc(placed, paysPerMessage) {
		c.addf("Simulated servers pay for each message alone, which understates the throughput of busy ones")
	}
}
