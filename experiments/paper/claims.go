package paper

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/estimate"
	"raftzab/internal/results"
)

// verdictText returns a verdict with its limit or reason.
func verdictText(v *results.Verdict) string {
	text := `\textbf{` + asTeX(v.Verdict) + "}"
	for _, s := range []string{v.Limit, v.Reason} {
		if s != "" {
			text += ": " + asTeX(s)
		}
	}
	return text
}

// allClaims returns the table of all verdicts, with their rules and numbers.
func allClaims(all []*scenario) string {
	var b strings.Builder
	b.WriteString("\\begin{longtable}{" + claimColumns(all) + "}\nclaim & scenario & what the data say \\\\ \\hline\n\\endhead\n")
	for _, s := range all {
		for i, v := range s.verdicts() {
			fmt.Fprintf(&b, `%s & %s & %s %s.\newline\footnotesize Rule: \texttt{%s}.`, asTeX(v.Claim), asTeX(s.name), asTeX(v.Says), verdictText(&v), asTeX(v.Rule))
			b.WriteString(s.warningsOfVerdict(i))
			for _, n := range v.Numbers { // Each number has its own row, so a page can break between them.
				fmt.Fprintf(&b, " \\\\\n& & \\footnotesize \\texttt{%s} = %s", asTeX(n.Of), texNumber(estimate.OfEvidence(&n).Describe()))
			}
			b.WriteString(" \\\\[3pt]\n")
		}
	}
	return b.String() + "\\end{longtable}\n"
}

// claimColumns returns the columns of the table of verdicts. The names of users' claims can need a wider first column.
func claimColumns(all []*scenario) string {
	isLong := func(v results.Verdict) bool { return len(v.Claim) > len("R11") }
	for _, s := range all {
		if slices.ContainsFunc(s.verdicts(), isLong) {
			return `@{}>{\raggedright}p{1.5in}>{\raggedright}p{1.3in}>{\raggedright\arraybackslash}p{3.8in}@{}`
		}
	}
	return `@{}l>{\raggedright}p{1.3in}>{\raggedright\arraybackslash}p{5in}@{}`
}

// allNotes returns a paragraph with the notes of each scenario. It omits the notes that list settings.
func allNotes(all []*scenario) string {
	var b strings.Builder
	for _, s := range all {
		if s.notes == nil {
			continue
		}
		fmt.Fprintf(&b, "\\paragraph{%s}", asTeX(s.name))
		for _, row := range s.notes[1:] {
			if len(row) == 3 && row[0] != "setting" {
				fmt.Fprintf(&b, "\n%s (%s): %s.", asTeX(row[0]), asTeX(row[1]), asTeX(strings.TrimSuffix(row[2], ".")))
			}
		}
		b.WriteString("\n\n")
	}
	return b.String()
}
