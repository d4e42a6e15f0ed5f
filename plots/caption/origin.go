package caption

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/analysis/warning"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// DisturbedSign marks the data of cells with disturbed trials. The footer explains it. The terminal uses the same sign.
const DisturbedSign = number.DisturbedSign

// addOrigin adds what was measured.
func (c *draft) addOrigin() {
	c.addUnsupported()
	c.addGaps()
	if versions := figure.VersionsInShort(c.live); versions != "" {
		c.addf("Measured: %s", versions)
	}
	if where := c.hosts(); where != nil {
		c.addf("%s", where.Sentence(strings.TrimSuffix("the emulated delay of "+c.setup.Shared("network.delay"), " of ")))
	}
	for _, system := range c.models() {
		c.addf("%s%s", catalog.ModelNote(system), c.coresNote(system))
	}
}

// hosts returns nil unless some servers of the figure ran on other hosts.
func (c *draft) hosts() *analysis.HostSummary {
	return analysis.HostsOf(c.Data, func(id analysis.ID) bool {
		return slices.ContainsFunc(c.cells, func(cell results.Cell) bool {
			return cell.Mode == id.Mode && cell.System == id.System && cell.Case == id.Case && slices.Equal(cell.Swept, id.Swept)
		})
	})
}

// coresNote returns the end of the note on a system's model.
func (c *draft) coresNote(system string) string {
	var models []*settings.Settings
	for _, cell := range c.cells {
		if cell.System == system && catalog.IsModel(cell.System, cell.Mode) {
			models = append(models, settings.Of(cell.Settings))
		}
	}
	return settings.CoresNote(system, "simulated server", models...)
}

// footer returns the basis and the origin in short. The style can remove the footer, but not its notes on violations and signs.
func (c *draft) footer() string {
	var parts []string
	if c.hasWarning(warning.Violated) {
		parts = append(parts, "safety was violated: see the caption")
	}
	disturbed, notRecovered := DisturbedSign+": ", number.NotRecoveredSign+": "
	if c.Remarks.OnlyColors { // no sign is drawn
		disturbed, notRecovered = "", "some trials had "
	}
	if c.hasWarning(warning.Disturbed) && c.hosts() != nil {
		parts = append(parts, disturbed+"the hosts or their network disturbed trials")
	} else if c.hasWarning(warning.Disturbed) {
		parts = append(parts, disturbed+"other work on the machine disturbed trials")
	}
	if tallyOf(c.Figure, c.Panels).notRecovered {
		parts = append(parts, notRecovered+"not recovered when the observation ended")
	}
	if c.Figure.Footer == nil || *c.Figure.Footer {
		if basis := c.basis(); basis != "" {
			parts = append(parts, basis)
		}
		parts = append(parts, c.drawingInShort()...)
		if len(c.Remarks.Unsigned) > 0 {
			parts = append(parts, "the caption has a warning about all values")
		}
		hasAsterisk := func(w warning.Warning) bool {
			return number.Signs(w.Name) == "*" && !slices.Contains(c.Remarks.Unsigned, w.Name)
		}
		if c.Figure.Mark == figure.Table && slices.ContainsFunc(c.Warnings, hasAsterisk) {
			parts = append(parts, "*: see the caption")
		}
		if versions := figure.VersionsInShort(c.live); versions != "" {
			parts = append(parts, versions)
		}
		if where := c.hosts(); where != nil {
			parts = append(parts, where.Short())
		}
		parts = append(parts, c.gapsInShort()...) // above the versions, "not run" would seem to include them
		for _, system := range c.models() {
			model := catalog.Of(system)
			if model.Sim.Model != "" {
				parts = append(parts, model.Title+" model, which runs only its Raft library")
				continue
			}
			costs := model.Sim.ModelMachine + c.coresNote(system)
			parts = append(parts, fmt.Sprintf("%s model, with costs from %s", model.Title, costs))
		}
	}
	return strings.Join(parts, "; ")
}

// basis names the system, the mode, the statistics and the runs that the labels leave open, as in "Raft, simulated, medians".
func (c *draft) basis() string {
	var words labels
	for _, text := range c.Remarks.Unnamed {
		if strings.Contains(statisticsOf(c.Figure), " and ") || c.shows(medianOfTrial) || c.Panels[0].XExpression != "" { // several
			words.add(unitOfAxis.ReplaceAllString(analysis.Heading(text), ""))
		} else {
			words.add(statistics[expression.Parse(text).Statistic().Name])
		}
	}
	isLive := func(cell results.Cell) bool { return cell.Mode != "sim" }
	if !slices.ContainsFunc(c.cells, isLive) && c.Remarks.Gaps.WithoutLive == nil && c.Figure.Mark != figure.Table {
		words = append(labels{"simulated"}, words...) // An audience would take the names of products for real servers.
	}
	if name := c.Remarks.System; name != "" && c.models() == nil && !strings.Contains(figure.VersionsInShort(c.live), name) {
		words = append(labels{name}, words...)
	}
	return strings.Join(words, ", ")
}

// models returns the systems of the figure that are simulated models of products.
func (c *draft) models() (systems []string) {
	for _, cell := range c.cells {
		if catalog.IsModel(cell.System, cell.Mode) && !slices.Contains(systems, cell.System) {
			systems = append(systems, cell.System)
		}
	}
	return systems
}
