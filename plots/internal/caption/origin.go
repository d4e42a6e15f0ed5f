package caption

import (
	"fmt"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// DisturbedSign marks the data of cells with disturbed trials. The footer explains it. The terminal uses the same sign.
const DisturbedSign = number.DisturbedSign

// addOrigin adds what was measured.
func (c *draft) addOrigin() {
	c.addGaps()
	if versions := figure.Versions(c.live); versions != "" {
		c.addf("Measured: %s", versions)
	}
	if system := c.firstModel(); system != "" {
		c.addf("%s", catalog.ModelNote(system))
	}
}

// footer returns the origin in short. The style can remove the footer, but not its note on disturbed trials.
func (c *draft) footer() string {
	var parts []string
	if c.isDisturbed() {
		parts = append(parts, DisturbedSign+": other work on the machine disturbed trials")
	}
	if c.Figure.Footer == nil || *c.Figure.Footer {
		parts = append(parts, c.gapsInShort()...)
		if versions := figure.Versions(c.live); versions != "" {
			parts = append(parts, versions)
		}
		if system := c.firstModel(); system != "" {
			model := catalog.Of(system)
			parts = append(parts, fmt.Sprintf("%s model, with costs from %s", model.Title, model.Sim.ModelMachine))
		}
	}
	return strings.Join(parts, "; ")
}

// firstModel returns the first system of the figure that is the simulated model of a product, or "".
func (c *draft) firstModel() (system string) {
	for _, cell := range c.cells {
		if catalog.IsModel(cell.System, cell.Mode) {
			return cell.System
		}
	}
	return ""
}
