package cli

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/headline"
	"raftzab/internal/runner"
	"raftzab/results"
)

// A resultPrinter prints the results of each scenario. It is a runner.Listener.
type resultPrinter struct {
	out     io.Writer
	verbose bool

	several bool         // the call has more than one scenario
	name    string       // name of the current scenario
	columns []column     // columns of the current scenario's table
	before  bytes.Buffer // output that precedes the product versions
	after   bytes.Buffer // output that follows the product versions
}

// isBrief reports whether the output has only one line for each scenario.
func (p *resultPrinter) isBrief() bool { return p.several && !p.verbose }

// Measured formats the results. The method Written prints them later, when the results files are complete.
func (p *resultPrinter) Measured(m *runner.Measurement) {
	table := summaryTable{m.Cells, m.Summaries}
	p.several, p.name, p.columns = m.Several, m.Scenario.Name, nil
	p.before.Reset()
	p.after.Reset()
	defer printIdleFaults(&p.before, m)
	defer printSafety(&p.before, m, p.isBrief())
	if !p.verbose && hasPartitionTable(m) && !p.isBrief() {
		printPartitions(&p.before, m)
		printBriefVerdicts(&p.after, m.Verdicts)
		return
	}
	p.columns = table.dataColumns(m.Scenario, m.Data, p.verbose)
	if p.isBrief() {
		fmt.Fprintln(&p.before, table.formatOneLine(m.Scenario, p.columns, m.Verdicts))
		return
	}
	table.print(&p.before, m.Scenario, p.columns, p.verbose)
	if m.Data == nil {
		fmt.Fprintln(&p.before, "data files are missing, so these are the medians of the summary. To create them: raftzab data")
	}
	if p.verbose {
		printLiveVsSim(&p.after, m.Compared)
		printVerdicts(&p.after, m.Verdicts)
	} else {
		printBriefVerdicts(&p.after, m.Verdicts)
	}
}

// Written prints the formatted results and the path of the figures or data.
func (p *resultPrinter) Written(dir string, hasFigures bool) {
	fmt.Fprint(p.out, p.before.String())
	if p.isBrief() && !(hasFigures && slices.Contains(headline.Scenarios, p.name)) {
		return // only main scenarios print a path, so users can view those figures early
	}
	if !p.isBrief() {
		printProducts(p.out, dir, p.columns)
		fmt.Fprint(p.out, p.after.String())
	}
	if hasFigures {
		fmt.Fprintf(p.out, "figures: %s\n", filepath.Join(dir, "figures"))
	} else {
		fmt.Fprintf(p.out, "data: %s (there are no figures for these data)\n", dir)
	}
}

// printIdleFaults warns of each fault that had no effect in some trials.
func printIdleFaults(out io.Writer, m *runner.Measurement) {
	numFaults := 0
	for _, c := range m.Cells {
		numFaults = max(numFaults, len(c.Spec.Settings.Faults))
	}
	for i := range numFaults {
		number, idle, total, example := strconv.Itoa(i), 0, 0, ""
		for _, c := range m.Cells {
			n := c.Count(func(t *results.Trial) bool { return slices.Contains(strings.Fields(t.IdleFaults), number) })
			if n > 0 && idle == 0 {
				example = c.ID.String()
			}
			if i < len(c.Spec.Settings.Faults) {
				idle, total = idle+n, total+len(c.Select(false))
			}
		}
		if idle > 0 {
			printWrapped(out, fmt.Sprintf("warning: fault[%d] had no effect in %d of %d trials, for instance in %s. It found no target, other faults covered it, or the trial ended before it. See the column idle_faults", i, idle, total, example))
		}
	}
}
