package paper

import (
	"fmt"
	"slices"
	"strings"

	"raftzab"
	"raftzab/analysis"
	"raftzab/analysis/headline"
	"raftzab/internal/results"
	"raftzab/internal/text/printable"
	"raftzab/internal/text/prose"
)

// These limits keep the paper below eight pages. The appendix has no limits.
const (
	maxMainScenarios = 6
	maxMainVerdicts  = 3  // for each scenario
	maxFigureLength  = 40 // sum of the heights of all figures in inches; a wide figure counts twice
)

// mainScenarios lists the built-in scenarios that the paper prefers, in order.
var mainScenarios = slices.Concat(headline.Scenarios, []string{"election-latency", "server-failover", "wan-commits"})

// rank orders the scenarios: the user's own, then mainScenarios, then all others.
func (s *scenario) rank() int {
	if !slices.Contains(raftzab.ScenarioNames(), s.data.Manifest.Scenario) {
		return -1
	}
	if i := slices.Index(mainScenarios, s.data.Manifest.Scenario); i >= 0 {
		return i
	}
	return len(mainScenarios)
}

// extent returns how many columns the figure needs, and its height with the caption. The result ok is false if
// the figure does not fit a page.
func (f *figureFiles) extent() (columns int, height float64, ok bool) {
	const charactersPerLine = 60
	t := tableOf(printable.WithoutAliases(f.printed))
	width, height, ok := t.width, t.height(t.rows...), true
	if f.image != nil {
		width, height, ok = f.width*f.scale(), f.height*f.scale(), f.scale() >= minScale
	}
	columns = 1
	if width > columnWidth {
		columns = 2
	}
	return columns, height + textLine*float64(4+len(f.caption)/charactersPerLine/columns), ok && len(f.bodies()) == 1
}

// mainFigures chooses the figures of the paper. It takes the first figure of each scenario, then the second one,
// and so on, as long as there is room.
func mainFigures(main []*scenario) map[*figureFiles]bool {
	chosen, room := map[*figureFiles]bool{}, float64(maxFigureLength)
	for i, more := 0, true; more; i++ {
		more = false
		for _, s := range main {
			if i >= len(s.figures) {
				continue
			}
			more = true
			if columns, height, ok := s.figures[i].extent(); ok && float64(columns)*height <= room {
				chosen[s.figures[i]], room = true, room-float64(columns)*height
			}
		}
	}
	return chosen
}

// resultsOf returns the section with the main figures and verdicts.
func resultsOf(main []*scenario) string {
	var b strings.Builder
	b.WriteString(generatedNote + "\\section{Results}\n\n")
	chosen := mainFigures(main)
	for _, s := range main {
		fmt.Fprintf(&b, "\\subsection{%s}\\label{sec:%s}\n", asTeX(s.title), s.key)
		for _, w := range s.violations {
			fmt.Fprintf(&b, "\\textbf{%s.}\n", asTeX(w.Sentence()))
		}
		var references []string
		for _, f := range s.figures {
			if columns, _, _ := f.extent(); chosen[f] {
				b.WriteString(f.floats(map[int]string{1: "figure", 2: "figure*"}[columns], "[tp]"))
				references = append(references, fmt.Sprintf(`Figure~\ref{fig:%s}`, f.label))
			}
		}
		if len(references) < len(s.figures) || references == nil {
			references = append(references, "the appendix")
		}
		if s.question != "" {
			b.WriteString(asTeX(s.question) + " ")
		}
		fmt.Fprintf(&b, "See %s.\n\n", prose.List(references))
		s.writeVerdicts(&b)
	}
	return b.String()
}

// writeVerdicts writes a paragraph for each of the first verdicts. It prefers the main rules.
func (s *scenario) writeVerdicts(b *strings.Builder) {
	all := s.verdicts()
	hasMain := slices.ContainsFunc(all, func(v results.Verdict) bool { return v.Main })
	written := 0
	for i, v := range all {
		if v.Main != hasMain || written == maxMainVerdicts {
			continue
		}
		written++
		fmt.Fprintf(b, "\\emph{Claim:} %s \\emph{Verdict:} %s", asTeX(v.Says),
			analysis.Warned(verdictText(&v), analysis.Omissions(v.Numbers)))
		if v.Number != "" && len(v.Numbers) > 0 {
			deciding := slices.IndexFunc(s.verdictNumbers[i], func(n results.Evidence) bool { return n.Of == v.Numbers[0].Of })
			fmt.Fprintf(b, " (%s: %s)", asTeX(v.Number), verdictKey(&v, i, deciding).call(s.key, "value"))
		}
		b.WriteString("." + s.warningsOfVerdict(i) + "\n\n")
	}
	if written < len(all) {
		fmt.Fprintf(b, "The appendix has all verdicts of this scenario, with their rules.\n\n")
	}
}
