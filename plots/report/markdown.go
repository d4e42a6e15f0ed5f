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

// Markdown returns the text of CLAIMS.md, with links relative to the results folder. The text has the verdict
// of each claim and of each rule. The expressions, numbers and figures of the rules are only in report.html.
func (r *Report) Markdown() []byte { return r.markdownFor(r.dir) }

// markdownFor returns the text of CLAIMS.md, with links relative to the given folder.
func (r *Report) markdownFor(out string) []byte {
	scenarios := linkPrefix(out, r.files)
	verdicts := linkPrefix(out, filepath.Dir(r.files)) + "docs/verdicts.md"
	var b strings.Builder
	b.WriteString(`# Claims

Textbooks, blogs and introductions to Raft make these statements about Raft and Zab. One rule decides about each ([how](` + verdicts + `)).
*Undecided* means that chance could explain the data. Numbers have their 95 % interval.
The *confirmation* is the verdict of the same rules on data of another seed ([how](` + verdicts + `#confirmation)).
` + r.productVersions() + `
| claim | verdict | deciding number | scenario | limit |
|---|---|---|---|---|
`)
	for _, c := range r.Claims {
		says, number, scenario := c.Says, "", ""
		if m := c.Main(); m != nil {
			says, scenario = m.Says, fmt.Sprintf("[%s](%s%[1]s.toml)", m.Scenario, scenarios)
			if len(m.Numbers) > 0 {
				number = decidingNumber(m)
			}
		}
		fmt.Fprintf(&b, "| [%s](#%s) %s | %s | %s | %s | %s |\n", c.ID, strings.ToLower(c.ID), escapePipes(says), bold(c.Verdict)+confirmationSuffix("<br>", c.Confirmation()), escapePipes(number), scenario, escapePipes(tableCell(c.But)))
	}
	b.WriteString(`
Below are the verdicts of all rules, with their confirmation where it differs.
[report.html](report.html) adds their expressions, numbers and figures, and the commands that repeat them.
` + "`raftzab report`" + ` writes this page and report.html.
`)
	for _, c := range r.Claims {
		fmt.Fprintf(&b, "\n## %s\n\n%s **%s.**", c.ID, c.Says, capitalize(c.Verdict))
		if story := c.Story(); story != "" {
			fmt.Fprintf(&b, " See it happen: `raftzab lab --story %s`.", story)
		}
		b.WriteString("\n")
		if len(c.Parts) > 0 {
			b.WriteString("\n| rule | verdict | scenario |\n|---|---|---|\n")
		}
		for _, p := range c.Parts {
			says, verdict := p.Says, bold(p.Verdict.Verdict)
			if p.Main {
				says = "Main rule: " + says
			}
			if p.Limit != "" {
				verdict += ": " + p.Limit
			}
			if p.Reason != "" {
				verdict += ", because " + p.Reason
			}
			if confirmed := c.Confirmed(p); confirmed != p.Verdict.Verdict {
				verdict += confirmationSuffix("<br>", confirmed)
			}
			fmt.Fprintf(&b, "| %s | %s | [%s](%s%[3]s.toml) |\n", escapePipes(says), escapePipes(verdict), p.Scenario, scenarios)
		}
	}
	return []byte(b.String())
}

// decidingNumber formats the first number of a part. The number is labelled with its description, or with its
// expression if there is no description.
func decidingNumber(m *Part) string {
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

// linkPrefix returns the relative path from the first folder to the second folder, for use at the start of a
// link.
func linkPrefix(from, to string) string {
	a, err1 := filepath.Abs(from)
	b, err2 := filepath.Abs(to)
	rel, err3 := filepath.Rel(a, b)
	switch {
	case errors.Join(err1, err2, err3) != nil: // For example, the folders are on different drives.
		rel = b
	case rel == ".":
		return ""
	}
	return filepath.ToSlash(rel) + "/"
}

func bold(verdict string) string {
	if verdict == results.NotMeasured {
		return verdict
	}
	return "**" + verdict + "**"
}

// confirmationSuffix returns the text that follows a verdict in a table. It returns "" if there is no
// confirmation verdict.
func confirmationSuffix(separator, verdict string) string {
	if verdict == "" {
		return ""
	}
	return separator + "confirmation: " + verdict
}

// tableCell joins several lines into one Markdown table cell.
func tableCell(list []string) string { return strings.Join(list, "<br>") }

func escapePipes(s string) string { return strings.ReplaceAll(s, "|", `\|`) }

func capitalize(s string) string { return strings.ToUpper(s[:1]) + s[1:] }

func formatEvidence(x results.Number, none string) string {
	if f := float64(x); math.IsNaN(f) || math.IsInf(f, 0) {
		return none
	}
	return fmt.Sprintf("%.5g", float64(x))
}

// productVersions returns a line with the versions of all live products. It returns "" if the results have no
// live products.
func (r *Report) productVersions() string {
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
