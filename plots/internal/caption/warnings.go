package caption

import (
	"regexp"
	"slices"
	"strings"

	"raftzab/internal/analysis"
	"raftzab/internal/analysis/warning"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
	"raftzab/plots/internal/describe"
)

// addWarnings states the condition of each warning. The remedies are for the terminal.
func (c *draft) addWarnings() {
	for _, w := range c.Warnings {
		switch {
		case w.Name == warning.WithoutFailures: // addFailures says this, with the share
		case c.Figure.Mark == figure.Table && w.Name != warning.Disturbed:
			c.add(number.Signs(w.Name) + " " + tightPercent(c.sentenceOf(w)))
		default:
			c.add(tightPercent(c.sentenceOf(w))) // it can begin with a name such as etcd/raft
		}
	}
}

var columnName = regexp.MustCompile(`\b[a-z]+(_[a-z0-9]+)+\b`)

// sentenceOf is like Warning.Sentence, but it has the labels of the figure, because its readers do not see the scenario.
func (c *draft) sentenceOf(w warning.Warning) string {
	text := columnName.ReplaceAllStringFunc(w.Text, analysis.Label)
	var parts []string
	for _, only := range w.Only {
		labels := slices.Clone(only.Values)
		for i := range labels {
			if only.Key != "" {
				labels[i] = c.Source.LabelOf(c.Figure, only.Key, labels[i])
			}
			if only.Key == "case" {
				labels[i] = "“" + labels[i] + "”"
			}
		}
		parts = append(parts, describe.Alternatives(labels))
	}
	if parts == nil && w.Partly {
		parts = []string{"some values"}
	}
	if parts == nil {
		return text
	}
	return strings.Replace(text+" (only for "+strings.Join(parts, "; ")+")", ") (only", "; only", 1)
}

func (c *draft) isDisturbed() bool {
	return slices.ContainsFunc(c.Warnings, func(w warning.Warning) bool { return w.Name == warning.Disturbed })
}
