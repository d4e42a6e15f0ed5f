package cli

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/headline"
	"raftzab/bench/run"
	"raftzab/cmd/internal/table"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/prose"
	"raftzab/internal/text/terminal"
	"raftzab/plots/figure"
)

// A resultPrinter prints the results of each scenario. It is a runner.Listener.
type resultPrinter struct {
	out     io.Writer
	verbose bool
	changed bool // the flag --set has changed the scenarios
	parts   answerParts

	several   bool               // the call has more than one scenario
	explained bool               // answerLegend is printed
	scenario  *scenario.Scenario // the current scenario
	line      string             // the current scenario in one line
	signed    []string           // the warnings whose signs its table has
	hasStory  bool               // the command explain has something to tell
	before    bytes.Buffer       // output that precedes the product versions
	after     bytes.Buffer       // output that follows the product versions
}

// isBrief reports whether the output has only one line for each scenario, apart from the main scenarios.
func (p *resultPrinter) isBrief() bool { return p.several && !p.verbose }

// isBuiltIn reports whether the current scenario is a built-in one with its own settings.
func (p *resultPrinter) isBuiltIn() bool { return !p.changed && scenario.IsBuiltIn(p.scenario) }

// Measured formats the results. The method Written prints them later, when the results files are complete.
func (p *resultPrinter) Measured(m *runner.Measurement) {
	p.several = m.Several
	p.scenario = m.Scenario
	p.before.Reset()
	p.after.Reset()
	p.signed = nil
	p.hasStory = slices.ContainsFunc(m.Cells, hasStory)
	if !p.isBuiltIn() {
		defer p.printWarnings(m, "warning")
	} else if !p.isBrief() { // the user has nothing to correct, but the fact belongs beside the numbers
		defer p.printWarnings(m, "note")
	}
	defer printSafety(&p.before, m, p.isBrief(), p.verbose)
	if p.isBrief() {
		p.line = strings.Join(append([]string{formatOneLine(m)}, table.Answer(m)...), "\n")
		return
	}
	if !p.verbose && table.HasPartitions(m) {
		table.PrintPartitions(&p.before, m)
		printBriefVerdicts(&p.after, m.Verdicts)
		return
	}
	p.signed = table.PrintSummary(&p.before, m, table.Options{Verbose: p.verbose, BuiltIn: p.isBuiltIn()})
	if m.Data == nil {
		fmt.Fprintln(&p.before, "data files are missing, so these medians come from the summary. To regenerate the files: raftzab data")
	}
	if scenario.IsLiveOnlyInFullTier(m.Scenario) {
		fmt.Fprintln(&p.after, "only --tier full runs this scenario on real servers")
	}
	if p.verbose {
		table.PrintLiveVsSim(&p.after, m.Compared)
		printVerdicts(&p.after, m.Verdicts)
	} else {
		printBriefVerdicts(&p.after, m.Verdicts)
	}
}

// Written prints the formatted results and the path of the figures or data.
func (p *resultPrinter) Written(dir string, hasFigures bool) {
	if p.isBrief() {
		if !hasFigures || !p.answer(dir) {
			fmt.Fprintln(p.out, p.line)
		}
		fmt.Fprint(p.out, p.before.String())
		return
	}
	fmt.Fprint(p.out, p.before.String())
	printProducts(p.out, dir)
	fmt.Fprint(p.out, p.after.String())
	if p.hasStory {
		fmt.Fprintf(p.out, "why: %s explain %s\n", registry.Command(), escape.ShellPath(dir))
	}
	if hasFigures {
		fmt.Fprintf(p.out, "figures: %s\n", filepath.Join(dir, "figures"))
	} else {
		fmt.Fprintf(p.out, "data: %s (there are no figures for these data)\n", dir)
	}
}

// answer prints the answer of the current scenario, and reports whether it did. Only an unchanged main scenario
// with all its data files has an answer.
func (p *resultPrinter) answer(dir string) bool {
	s := p.scenario
	if !headline.Is(s.Name) && !headline.IsOnLoopback(s.Name) || !p.isBuiltIn() {
		return false
	}
	a := readAnswer(s, dir)
	if a == nil {
		return false
	}
	if !p.explained {
		fmt.Fprint(p.out, answerLegend)
		p.explained = true
	}
	a.print(p.out, p.parts)
	fmt.Fprintf(p.out, "figure: %s\n\n", filepath.Join(dir, "figures", s.Name+".png"))
	return true
}

// formatOneLine returns the name and the question of a scenario, and the verdicts of its rules. These are not the verdicts on
// whole claims, which need the rules of other scenarios too.
func formatOneLine(m *runner.Measurement) string {
	const mixed = "different verdicts"
	verdictOf := map[string]string{} // by claim
	for _, v := range m.Verdicts {
		switch other := verdictOf[v.Claim]; {
		case v.Verdict == results.NotMeasured:
		case other == "":
			verdictOf[v.Claim] = v.Verdict
		case other != v.Verdict:
			verdictOf[v.Claim] = mixed
		}
	}
	var notes []string
	for _, kind := range []string{results.Holds, results.Limited, results.Refuted, results.Undecided, mixed} {
		claims := slices.DeleteFunc(slices.Sorted(maps.Keys(verdictOf)), func(claim string) bool { return verdictOf[claim] != kind })
		if len(claims) > 0 {
			notes = append(notes, "rules on "+strings.Join(claims, ", ")+": "+kind)
		}
	}
	ranLive := slices.ContainsFunc(m.Cells, func(c runner.Cell) bool { return c.Spec.Mode == run.Live })
	switch {
	case m.Interrupted:
		notes = []string{"interrupted"}
	case m.Deferred > 0 && !ranLive:
		notes = append(notes, "no time for real servers")
	case m.Deferred > 0:
		notes = append(notes, "no time for "+prose.Counted(m.Deferred, "trial"))
	case len(m.Cells) == 0:
		notes = append(notes, "no trial ran")
	case scenario.IsLiveOnlyInFullTier(m.Scenario):
		notes = append(notes, "real servers only in the full tier")
	case scenario.HasMode(m.Scenario, run.Live) && !ranLive:
		notes = append(notes, "real servers skipped")
	}
	text := oneLine(scenario.Topic(m.Scenario))
	if notes != nil {
		text += " [" + strings.Join(notes, "; ") + "]"
	}
	line := fmt.Sprintf("%-21s %s", m.Scenario.Name, strings.TrimSpace(text))
	return strings.TrimRight(line, " ")
}

// printProducts prints the versions of the live products that a results folder has.
func printProducts(out io.Writer, dir string) {
	d, err := results.Describe(dir)
	if err != nil {
		return // unlikely, because the run has just written the folder
	}
	live := figure.MeasuredIn(d, nil)
	if text := figure.Versions(live); text != "" {
		terminal.PrintWrapped(out, "measured: "+text)
	}
	if who := figure.OnRelay(live); who != "" {
		terminal.PrintWrapped(out, "network: "+who+" ran over the TCP relay")
	}
	if where := analysis.HostsOf(d, nil); where != nil {
		terminal.PrintWrapped(out, "hosts: "+where.Sentence("network.delay"))
	}
}

// printWarnings prints the warnings of the numbers that were shown, and those that concern whole trials. Each message begins with the label.
func (p *resultPrinter) printWarnings(m *runner.Measurement, label string) {
	out := &p.before
	m.Warnings.Add(m.Warnings.Finder().OfTrials())
	m.Warnings.Add(m.Warnings.Finder().ForStored().OfVerdicts(m.Verdicts...))
	for _, note := range m.Warnings.NoteSentences() {
		terminal.PrintWrapped(out, "note: "+note)
	}
	table.PrintWarnings(out, label, m.Warnings.Warnings(), p.signed)
	printRefusals(out, m, label)
}

// printRefusals gives the reasons for which systems have refused changes of the members.
func printRefusals(out io.Writer, m *runner.Measurement, label string) {
	type refusal struct{ system, reason string }
	var refusals []refusal
	for _, c := range m.Cells {
		for row := range c.Rows.All() {
			if r := (refusal{c.ID.System, row.Refusals}); r.reason != "" && !slices.Contains(refusals, r) {
				refusals = append(refusals, r)
			}
		}
	}
	for _, r := range refusals {
		terminal.PrintWrapped(out, fmt.Sprintf("%s: %s rejected a membership change: %s", label, r.system, r.reason))
	}
}
