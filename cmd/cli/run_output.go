package cli

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"raftzab/internal/headline"
	"raftzab/internal/runner"
)

// A resultPrinter prints the results of each scenario that runs. It is a runner.Listener.
type resultPrinter struct {
	out     io.Writer
	verbose bool

	several bool         // more than one scenario runs
	name    string       // name of the current scenario
	columns []column     // columns of the current scenario's table
	before  bytes.Buffer // output that precedes the product versions
	after   bytes.Buffer // output that follows the product versions
}

// brief reports whether each scenario gets only one line.
func (p *resultPrinter) brief() bool { return p.several && !p.verbose }

// Measured formats the results. They are printed when the files are in place.
func (p *resultPrinter) Measured(m *runner.Measurement) {
	table := summaryTable{m.Cells}
	p.several, p.name, p.columns = m.Several, m.Scenario.Name, table.columns(m.Scenario, m.Data, p.verbose)
	p.before.Reset()
	p.after.Reset()
	if p.brief() {
		fmt.Fprintln(&p.before, table.formatOneLine(m.Scenario, p.columns, m.Verdicts))
		return
	}
	table.print(&p.before, m.Scenario, p.columns, p.verbose)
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
	if p.brief() && !(hasFigures && slices.Contains(headline.Scenarios, p.name)) {
		return // only the main scenarios print their path, so users can look while the slower ones run
	}
	if !p.brief() {
		printProducts(p.out, dir, p.columns)
		fmt.Fprint(p.out, p.after.String())
	}
	if hasFigures {
		fmt.Fprintf(p.out, "figures: %s\n", filepath.Join(dir, "figures"))
	} else {
		fmt.Fprintf(p.out, "data: %s (there are no figures for these data)\n", dir)
	}
}
