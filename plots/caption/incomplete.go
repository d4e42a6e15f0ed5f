package caption

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// requestPercentiles lists the percentiles of a trial's requests.
var requestPercentiles = []string{"commit_p50_ms", "commit_p99_ms", "read_p50_ms", "read_p99_ms", "t_p99_ms"}

const arrowsAndSpans = "Values that depend on these censored trials are drawn as bounds"

// openValues says how each mark shows the values that unfinished trials leave open.
var openValues = map[string]string{
	figure.Line:    arrowsAndSpans,
	figure.Dots:    arrowsAndSpans,
	figure.Bar:     arrowsAndSpans,
	figure.Box:     "A percentile that these trials can change is drawn at its lower bound, with an arrow",
	figure.Heatmap: "Grey values depend on these censored trials",
	figure.Phases:  "These trials are censored, so a bar with ≥ shows lower bounds",
	figure.Table:   "Values that depend on these censored trials are given as bounds",
	figure.Map:     "Values marked ≥ or ? depend on these censored trials",
}

// addUnfinished says how many trials have no exact value, and how the figure shows them.
func (c *draft) addUnfinished(t *tally) {
	which := "Some trials"
	if t.censored >= 0.01 {
		which = "Up to " + number.Share(t.censored) + " of the trials"
	}
	why := "ended before the measurement was complete"
	if end := cmp.Or(c.setup.Phrase("observe"), c.setup.Phrase("limit")); end != "" {
		why += " (" + end + ")"
	}
	if t.censored > 0 && c.anyCell(func(s *settings.Settings) bool { return s.AwaitRecovery }) && c.lostMajority() {
		why = "did not recover before the time limit, or lost their majority for good"
	}
	if c.shows(requestPercentiles) {
		why = "had too few requests or too many failed requests"
	}
	c.addIf(t.censored > 0, which+t.ofSeries(t.censoredSeries)+" "+why)
	c.addIf(t.open, openValues[t.mark])
	c.addIf(c.Remarks.OpenShares, "Shading shows the resulting bounds on the curve")
}

func (c *draft) lostMajority() bool {
	lacksMajority := func(cell *analysis.Cell) bool { return cell.Rows.Has(analysis.EndsWithoutMajority) }
	return slices.ContainsFunc(c.cellsWithRows(), lacksMajority)
}

// irregularCells returns the cells of the figure with their rows. It returns nil if all trials began as planned.
func (c *draft) irregularCells() []*analysis.Cell {
	if c.Data.Trials.InGroups(func(t *results.Trial) bool { return t.LeftOut() != "" }).Len() == 0 {
		return nil
	}
	return c.cellsWithRows()
}

func (c *draft) cellsWithRows() (cells []*analysis.Cell) {
	for i, cell := range analysis.Cells(c.Data) {
		if slices.ContainsFunc(c.Placed, func(p figure.Placed) bool { return p.Cell == &c.Data.Manifest.Cells[i] }) {
			cells = append(cells, cell)
		}
	}
	return cells
}

// addLeftOutTrials says how many trials are not in n, and why.
func (c *draft) addLeftOutTrials(t *tally, cells []*analysis.Cell) {
	var leaderless, mostLeaderless, withoutFault int
	for _, cell := range cells { // A cell in which all trials are left out has no value.
		noLeader, noFault := cell.LeftOut()
		leaderless += noLeader
		mostLeaderless = max(mostLeaderless, noLeader)
		withoutFault = max(withoutFault, noFault)
	}
	add := func(n int, which string) {
		c.addIf(n > 0, which+" are excluded (up to "+number.Count(n)+" per configuration)")
	}
	add(t.absent, "Trials without this measurement")
	add(t.unfinished, "Trials that ended before a condition was decided")
	add(withoutFault, "Trials that ended before the fault")
	if leaderless > 0 {
		c.addLeaderless(leaderless, cells)
	}
	if !c.saidNoLeader {
		add(mostLeaderless, "Trials without a stable initial leader")
	}
	c.addLeftOutCells(cells)
}

// addLeaderless explains n excluded trials. The figure's own warning misses the cells that have no value left to draw.
func (c *draft) addLeaderless(n int, cells []*analysis.Cell) {
	ids := make([]analysis.ID, len(cells))
	for i, cell := range cells {
		ids[i] = cell.ID
	}
	for _, w := range c.Source.Warnings().Among(ids).OfTrials().Warnings() {
		if w.Name == warning.NoLeader && w.Trials == n { // else it counts censored trials too
			w.Text += "; such trials are excluded"
			c.addWarning(w)
			c.saidNoLeader = true
		}
	}
}

// addLeftOutCells names the cells in which all trials are left out.
func (c *draft) addLeftOutCells(cells []*analysis.Cell) {
	const mostNames = 8
	var names []string
	for _, cell := range cells {
		if cell.IsLeftOut() {
			names = append(names, c.cellName(cell.ID))
		}
	}
	if len(names) > mostNames {
		names = append(names[:mostNames], fmt.Sprintf("and %d more", len(names)-mostNames))
	}
	c.addIf(names != nil, "No trials remain for "+strings.Join(names, "; "))
}

// cellName returns a name such as "Zab, crash, delay 400 ms".
func (c *draft) cellName(id analysis.ID) string {
	parts := []string{figure.SystemName(id.System)}
	if id.Mode == "live" {
		parts = append(parts, "real")
	}
	if id.Case != "" {
		parts = append(parts, c.Source.LabelOf(c.Figure, "case", id.Case))
	}
	for _, s := range id.Swept {
		if s.Value != "" {
			parts = append(parts, c.Source.LabelOf(c.Figure, s.Key, s.Value))
		}
	}
	return strings.Join(parts, ", ")
}
