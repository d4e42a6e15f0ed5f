package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/bench/safety"
	"raftzab/experiments/runner"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/prose"
	"raftzab/internal/text/terminal"
)

// uncheckedReasons explains the values of the column safety that mean an incomplete check.
var uncheckedReasons = []struct{ value, why string }{
	{results.Unanswered, "the servers did not answer the final reads, so a lost write could go undetected"},
	{results.TooLarge, fmt.Sprintf("a trial had more than %d operations; reduce the observe or workload.rate setting", safety.MaxOps)},
	{results.Uncompared, "the servers' transaction logs could not be read"},
}

// printSafety prints the safety verdict on live trials. If brief is true, it omits a verdict without violations. It says
// what the trials covered only on request, and to users who test their own program.
func printSafety(out io.Writer, m *runner.Measurement, brief, verbose bool) {
	var cells []*analysis.Cell
	var unchecked []string // systems and modes of the reads that promise no linearizability
	for _, c := range m.Cells {
		if c.Mode != "live" { // a warning states the violations of the others
			continue
		}
		cells = append(cells, c.Cell)
		if w := &c.Spec.Settings.Workload; w.Reads > 0 && !c.Spec.ChecksReads() && analysis.SafetyOf(c.Cell).Checked() > 0 {
			unchecked = lists.AppendNew(unchecked, fmt.Sprintf("%s (%s)", c.System, w.ReadMode))
		}
	}
	sum := analysis.SafetyOf(cells...)
	total, meaning := sum.Checked(), ""
	allPassed := sum.Trials[results.Passed] == total // only this rules out a loss
	if allPassed && unchecked != nil {
		meaning = " No write was lost, but reads may be stale."
	} else if allPassed {
		meaning = " The replies were linearizable, and no write was lost."
	}
	if total > 0 && !brief || sum.Alarm() != "" {
		terminal.PrintWrapped(out, "safety: "+strings.TrimSpace(sum.Alarm()+" "+sum.Held())+"."+meaning)
	}
	hasProgram := slices.ContainsFunc(m.Cells, func(c runner.Cell) bool { return c.Spec.Settings.Declared != nil })
	if total > 0 && !brief && (verbose || hasProgram) {
		tried := coverageOf(m.Cells)
		text := describeTried(sum.Operations, tried.leaderChanges, tried.faults)
		if unchecked != nil {
			text += " These reads may be stale and were not checked: " + strings.Join(unchecked, ", ") + "."
		}
		terminal.PrintWrapped(out, text)
		if allPassed {
			printWeakness(out, m)
		}
	}
	for _, r := range uncheckedReasons {
		if i := slices.IndexFunc(cells, func(c *analysis.Cell) bool { return analysis.SafetyOf(c).Trials[r.value] > 0 }); i >= 0 {
			terminal.PrintWrapped(out, fmt.Sprintf("warning: safety was not fully checked in %s, for example in %s: %s. "+
				"See the safety column", prose.Counted(sum.Trials[r.value], "trial"), cells[i].ID, r.why))
		}
	}
}

// printStoredViolations warns if the results in dir have a violation. Commands call it before any step that can fail, and
// report unreadable results themselves.
func printStoredViolations(errs io.Writer, dir string) {
	d, err := results.Describe(dir)
	if err != nil || !analysis.SafetyIn(d).IsViolated() {
		return
	}
	if whole, err := results.Load(dir); err == nil { // the rows have the number of trials
		d = whole
	}
	for _, w := range warning.In(d).OfViolations().Warnings() {
		fmt.Fprintf(errs, "%s: %s\n", dir, w)
	}
}

// A coverage says what the checked live trials of some cells had.
type coverage struct {
	leaderChanges int      // at least
	faults        []string // kinds that had an effect
	reads         bool     // checked reads
}

func coverageOf(cells []runner.Cell) (c coverage) {
	for _, cell := range cells {
		s := &cell.Spec.Settings
		for row := range cell.Rows.All() {
			if row.Safety == "" {
				continue
			}
			c.reads = c.reads || s.Workload.Reads > 0 && cell.Spec.ChecksReads()
			if row.LeaderChanges > 0 {
				c.leaderChanges += int(row.LeaderChanges)
			} else if row.LeaderStayed == 0 {
				c.leaderChanges++
			}
			for i, f := range s.Faults {
				if !slices.Contains(strings.Fields(row.IdleFaults), strconv.Itoa(i)) {
					c.faults = lists.AppendNew(c.faults, f.Kind.String())
				}
			}
		}
	}
	return c
}

func (c *coverage) has(t fault.Trait) bool {
	return slices.ContainsFunc(t.Kinds(), func(k fault.Kind) bool { return slices.Contains(c.faults, k.String()) })
}

// lacks returns what most violations need, and the trials did not have.
func (c *coverage) lacks() (all []string) {
	if !c.reads {
		all = append(all, "no checked reads during the faults")
	}
	if !c.has(fault.Cuts | fault.MayCut) {
		all = append(all, "no partition")
	}
	if !c.has(fault.Stops | fault.MayStop) {
		all = append(all, "no crash")
	}
	if c.leaderChanges < 20 {
		all = append(all, "few leader changes")
	}
	return all
}

// describeTried says what some trials had.
func describeTried(operations, leaderChanges int, faults []string) string {
	return fmt.Sprintf("%d operations were checked. Faults: %s. Leader changes seen: %d.",
		operations, cmp.Or(strings.Join(faults, ", "), "none"), leaderChanges)
}

// printWeakness says whether the trials could hardly have shown a violation. If a scenario declares programs, only their
// trials count.
func printWeakness(out io.Writer, m *runner.Measurement) {
	cells := slices.DeleteFunc(slices.Clone(m.Cells), func(c runner.Cell) bool { return c.Spec.Settings.Declared == nil })
	hasProgram := len(cells) > 0
	if !hasProgram {
		cells = m.Cells
	}
	if lacks := new(coverageOf(cells)).lacks(); len(lacks) > 1 {
		terminal.PrintWrapped(out, "These trials were unlikely to expose a violation: they had "+strings.Join(lacks, ", ")+".")
	} else if lacks != nil {
		terminal.PrintWrapped(out, "These trials may have missed a violation: they had "+lacks[0]+".")
	}
	if hasProgram {
		fmt.Fprintf(out, "to try to break your program: %s swarm %s --allow-commands\n", registry.Command(), escape.ShellPath(m.Scenario.Path))
	}
}
