package cli

import (
	"fmt"
	"slices"

	"raftzab/analysis/headline"
	"raftzab/bench/run"
	"raftzab/experiments/conclusion"
	"raftzab/experiments/runner"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
	"raftzab/internal/text/terminal"
	"raftzab/plots/figure"
)

// A sentencePrinter answers each main question in one sentence, followed by any problems. It is a runner.Listener.
type sentencePrinter struct {
	*resultPrinter
	budget *runner.Budget // can be nil
	shown  *[]string      // collects the sentences
}

func (p sentencePrinter) Measured(m *runner.Measurement) {
	p.resultPrinter.Measured(m)
	if n := belowQuota(m, p.budget); n > 0 {
		fmt.Fprintf(&p.before, "note: %s did not fit into the time budget; run the same command again for the rest\n",
			prose.Counted(n, "trial"))
	}
}

// belowQuota returns the number of planned live trials that the answer lacks.
func belowQuota(m *runner.Measurement, budget *runner.Budget) (n int) {
	if m.Deferred == 0 || budget == nil || budget.Quota == nil {
		return 0
	}
	for _, c := range m.Cells {
		if c.Spec.Mode == run.Live {
			n += max(0, budget.Quota(c.Spec)-c.Rows.Len())
		}
	}
	return n
}

func (p sentencePrinter) Written(dir string, _ bool) {
	d, err := results.Load(dir)
	if err != nil {
		fmt.Fprintf(p.out, "warning: %s: %v\n", p.scenario.Name, err)
	} else {
		p.printSentence(d)
	}
	fmt.Fprint(p.out, p.before.String())
}

func (p sentencePrinter) printSentence(d *results.Data) {
	q := conclusion.QuestionOf(d)
	if q != nil && p.parts == onlySimulated { // an earlier run may have left live trials
		for i, panel := range q.Panels {
			q.Panels[i].Series = slices.DeleteFunc(panel.Series, func(s figure.Series) bool { return s.Mode == string(run.Live) })
		}
	}
	a := conclusion.AnswerOf(conclusion.Scenario{Data: d, Question: q})
	number := 1 + slices.Index(headline.Scenarios, p.scenario.Name)
	terminal.PrintHanging(p.out, fmt.Sprint(number, ". "), a.First.String())
	*p.shown = append(*p.shown, a.First.String())
	for _, w := range a.Warnings {
		terminal.PrintHanging(p.out, "note: ", w.String())
	}
	isDisturbed := func(c results.CellRun) bool { return c.Live != nil && c.Live.Kept > 0 }
	if p.parts != onlySimulated && slices.ContainsFunc(d.Run.Cells, isDisturbed) {
		fmt.Fprintln(p.out, "note: other work or a fault of the testbed disturbed some trials, so their timings may be inflated")
	}
}
