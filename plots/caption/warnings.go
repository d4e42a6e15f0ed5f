package caption

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/plots/describe"
	"raftzab/plots/figure"
)

// addWarnings states the notes and the condition of each warning. The remedies are for the terminal.
func (c *draft) addWarnings() {
	for _, note := range c.Notes {
		c.add(tightPercent(c.sentenceOf(note)))
	}
	// After a sentence with a sign, one without a sign would seem to continue it.
	var unsigned, others []warning.Warning
	for _, w := range c.Warnings {
		if slices.Contains(c.Remarks.Unsigned, w.Name) {
			unsigned = append(unsigned, w)
		} else {
			others = append(others, w)
		}
	}
	for _, w := range slices.Concat(unsigned, others) {
		isSaid := w.Name == warning.WithoutFailures || w.Name == warning.NoLeader && c.saidNoLeader // by other sentences
		if !isSaid {
			c.addWarning(w)
		}
	}
}

func (c *draft) addWarning(w warning.Warning) {
	text := tightPercent(c.sentenceOf(w))
	isSigned := c.Figure.Mark == figure.Table && w.Name != warning.Disturbed && !slices.Contains(c.Remarks.Unsigned, w.Name)
	if isSigned || w.Name == warning.NotRecovered {
		text = number.Signs(w.Name) + " " + text
	}
	c.add(text) // it can begin with a name such as etcd/raft
}

var columnName = regexp.MustCompile(`\b[a-z]+(_[a-z0-9]+)+\b`)

var ordinaryWord = regexp.MustCompile(`^[A-Z][a-z-]* `)

// sentenceOf is like Warning.Sentence, but it has the labels of the figure, because its readers do not see the scenario.
func (c *draft) sentenceOf(w warning.Warning) string {
	text, scope := columnName.ReplaceAllStringFunc(w.Text, analysis.Label), c.scopeOf(w)
	if w.Trials > 1 && unicode.IsDigit(rune(text[0])) { // the count covers all configurations, whereas n is that of one
		text = "A total of " + text
	}
	if scope == "" {
		return text
	}
	isSubject := func(cell results.Cell) bool { return strings.HasPrefix(text, cell.Title()) }
	if !slices.ContainsFunc(c.cells, isSubject) {
		text = ordinaryWord.ReplaceAllStringFunc(text, strings.ToLower)
	}
	return strings.ToUpper(scope[:1]) + scope[1:] + ", " + text
}

// scopeOf returns words such as "for Zab with 3 servers", or "" if a warning concerns the whole figure.
func (c *draft) scopeOf(w warning.Warning) string {
	var parts, swept []string
	if w.Partly && w.Trials == 0 { // a count already says that not all are affected
		parts = []string{"in some configurations"}
	}
	for _, only := range w.Only {
		switch {
		case only.Key == "case":
			parts = append(parts, "in the case "+c.anyOf(only.Key, only.Values))
		case only.Key != "":
			swept = append(swept, c.anyOf(only.Key, only.Values))
		case only.Values[0] == warning.Simulated:
			parts = append(parts, "in simulation")
		case only.Values[0] == warning.Real:
			parts = append(parts, "on real servers")
		default:
			parts = append(parts, "for "+prose.List(only.Values))
		}
	}
	if swept != nil {
		parts = append(parts, "with "+prose.List(swept))
	}
	return strings.Join(parts, " ")
}

var nameOfAmount = regexp.MustCompile(`^(\D+ )\d`)

// anyOf joins the labels of some values of a key, as in "loss 20% or 30%".
func (c *draft) anyOf(key string, values []string) string {
	var all []string
	bySize := func(a, b string) int { return cmp.Compare(figure.Size(a), figure.Size(b)) }
	for _, value := range slices.SortedStableFunc(slices.Values(values), bySize) {
		all = append(all, c.Source.LabelOf(c.Figure, key, value))
	}
	name := ""
	if m := nameOfAmount.FindStringSubmatch(all[0]); m != nil && key != "case" {
		name = m[1]
	}
	for i := range all {
		all[i] = strings.TrimPrefix(all[i], name)
		if key == "case" {
			all[i] = "“" + all[i] + "”"
		}
	}
	return name + describe.Alternatives(all)
}

func (c *draft) hasWarning(names ...string) bool {
	return slices.ContainsFunc(c.Warnings, func(w warning.Warning) bool { return slices.Contains(names, w.Name) })
}
