package caption

import (
	"slices"

	"raftzab/internal/analysis/warning"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// addWarnings states the condition of each warning. The remedies are for the terminal.
func (c *draft) addWarnings() {
	for _, w := range c.Warnings {
		switch {
		case w.Name == warning.WithoutFailures: // addFailures says this, with the share
		case c.Figure.Mark == figure.Table && w.Name != warning.Disturbed:
			c.add(number.Signs(w.Name) + " " + w.Sentence())
		default:
			c.add(w.Sentence()) // it can begin with a name such as etcd/raft
		}
	}
}

func (c *draft) isDisturbed() bool {
	return slices.ContainsFunc(c.Warnings, func(w warning.Warning) bool { return w.Name == warning.Disturbed })
}
