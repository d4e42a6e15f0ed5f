package report

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"strings"

	"raftzab/plots/figure"
	"raftzab/results"
)

// Markdown returns CLAIMS.md for the folder of the results: what came of each claim, by
// which data, and how one has them again.
func (r *Report) Markdown() []byte { return r.markdown(r.dir) }

// markdown returns CLAIMS.md with links that are right in the folder out.
func (r *Report) markdown(out string) []byte {
	scenarios := link(out, r.files)
	var b strings.Builder
	b.WriteString(`# Claims

Textbooks, blogs and introductions to Raft make these statements about Raft and Zab. One rule decides about each ([how](` + scenarios + `README.md#verdicts)).
*Undecided* means that chance could explain the data. Numbers have their 95 % interval.
The *confirmation* is the verdict of the same rules on data of another seed ([how](` + link(out, filepath.Dir(r.files)) + `docs/verdicts.md#confirmation)).
` + r.products() + `
| claim | verdict | deciding number | scenario | limit |
|---|---|---|---|---|
`)
	for _, c := range r.Claims {
		says, number, scenario := c.Says, "", ""
		if m := c.Main(); m != nil {
			says, scenario = m.Says, fmt.Sprintf("[%s](%s%[1]s.toml)", m.Scenario, scenarios)
			if len(m.Numbers) > 0 {
				number = decisive(m)
			}
		}
		fmt.Fprintf(&b, "| [%s](#%s) %s | %s | %s | %s | %s |\n", c.ID, strings.ToLower(c.ID), escaped(says), bold(c.Verdict)+confirmation("<br>", c.Confirmation()), escaped(number), scenario, escaped(cell(c.But)))
	}
	b.WriteString(`
Below are all rules of each claim, and the scenarios. The *tolerance* says how much the numbers of another run may differ: not at all if they are reproducible byte for byte, otherwise by the intervals.
` + "`raftzab report`" + ` writes this page, and report.html with all figures.
`)
	for _, c := range r.Claims {
		fmt.Fprintf(&b, "\n## %s\n\n%s **%s.**", c.ID, c.Says, sentence(c.Verdict))
		if story := c.Story(); story != "" {
			fmt.Fprintf(&b, " See it happen: `raftzab lab --story %s`.", story)
		}
		b.WriteString("\n\n| scenario | figures | command | takes | tolerance |\n|---|---|---|---|---|\n")
		for _, s := range c.By {
			var figures []string
			for _, f := range s.Figures {
				figures = append(figures, fmt.Sprintf("[%s](%sfigures/%s)", f.Name, link(out, s.dir), f.File()))
			}
			fmt.Fprintf(&b, "| [%s](%s%[1]s.toml) | %[3]s | `%[4]s` | %[5]s | %[6]s |\n", s.Name, scenarios, cell(figures), s.Command(), s.Took(), s.Tolerance())
		}
		for _, p := range c.Parts {
			main := ""
			if p.Main {
				main = "Main rule: "
			}
			fmt.Fprintf(&b, "\n* %s%s **%s** in %s, by `%s`", main, p.Says, p.Verdict.Verdict, p.Scenario, oneLine(p.Rule))
			if p.Limited != "" {
				fmt.Fprintf(&b, "; with a limit by `%s`", oneLine(p.Limited))
			}
			if p.RefutedBy != "" {
				fmt.Fprintf(&b, "; refuted by `%s`", oneLine(p.RefutedBy))
			}
			if p.Limit != "" {
				fmt.Fprintf(&b, "; the limit: %s", p.Limit)
			}
			if p.Reason != "" {
				fmt.Fprintf(&b, "; because %s", p.Reason)
			}
			fmt.Fprintf(&b, "%s. Each cell has %d trials or more.\n", confirmation("; ", c.Confirmed(p)), p.N)
			for _, n := range p.Numbers {
				fmt.Fprintf(&b, "  * `%s` = %s\n", n.Of, value(n))
			}
		}
	}
	return []byte(b.String())
}

// decisive writes the number that decided most, in words or as an expression.
func decisive(m *Part) string {
	n := m.Numbers[0]
	of := m.Number
	if of == "" {
		of = "`" + n.Of + "`"
	}
	short := func(x results.Number, none string) string {
		if math.IsNaN(float64(x)) {
			return none
		}
		return fmt.Sprintf("%.4g", float64(x))
	}
	text := fmt.Sprintf("%s: **%s**", of, short(n.Value, "censored"))
	if n.Interval != nil {
		text += fmt.Sprintf(" [%s, %s]", short(n.Interval[0], "no bound"), short(n.Interval[1], "no bound"))
	}
	return text
}

// link returns what a link in a file of the folder from begins with that leads into the
// folder to.
func link(from, to string) string {
	a, err1 := filepath.Abs(from)
	b, err2 := filepath.Abs(to)
	way, err3 := filepath.Rel(a, b)
	switch {
	case errors.Join(err1, err2, err3) != nil: // as on another drive
		way = b
	case way == ".":
		return ""
	}
	return filepath.ToSlash(way) + "/"
}

func bold(verdict string) string {
	if verdict == results.NotMeasured {
		return verdict
	}
	return "**" + verdict + "**"
}

// confirmation follows a verdict if there is one.
func confirmation(separator, verdict string) string {
	if verdict == "" {
		return ""
	}
	return separator + "confirmation: " + verdict
}

// cell puts several things into a cell of a table.
func cell(list []string) string { return strings.Join(list, "<br>") }

func escaped(s string) string { return strings.ReplaceAll(s, "|", `\|`) }

func sentence(s string) string { return strings.ToUpper(s[:1]) + s[1:] }

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// value writes a number that decided, with interval and n.
func value(n results.Deciding) string {
	text := decided(n.Value, "censored")
	if n.Interval != nil {
		text += fmt.Sprintf(" [%s, %s]", decided(n.Interval[0], "no bound"), decided(n.Interval[1], "no bound"))
	}
	return fmt.Sprintf("%s (n = %d)", text, n.N)
}

func decided(x results.Number, none string) string {
	if f := float64(x); math.IsNaN(f) || math.IsInf(f, 0) {
		return none
	}
	return fmt.Sprintf("%.5g", float64(x))
}

// products returns a line with the versions of all live products; "" if there are none.
func (r *Report) products() string {
	var all []figure.Measured
	for _, c := range r.Claims {
		for _, s := range c.By {
			if s.Data != nil {
				all = append(all, figure.MeasuredIn(s.Data, nil)...)
			}
		}
	}
	names := figure.Products(all)
	if names == nil {
		return ""
	}
	return "Live results are of these versions: " + strings.Join(names, ", ") + ".\n"
}
