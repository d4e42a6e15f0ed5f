package cli

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"raftzab/experiments/tune"
	"raftzab/internal/text/terminal"
)

// screenLines is the height of a small terminal.
const screenLines = 24

// printTuneAnswer prints the answer of tune on one screen. If the answer is too long, it first loses its empty lines, and
// then similar warnings are joined. If that is not enough, the warnings come first, so that the advice stays visible.
func printTuneAnswer(out io.Writer, r *tune.Report) {
	var advice, action, warnings, joined strings.Builder
	printAdvice(&advice, r)
	printAction(&action, r)
	printWarnings(&warnings, r.Warnings)
	printWarnings(&joined, joinSimilar(r.Warnings))
	dense := strings.NewReplacer("\n\n", "\n").Replace
	for _, text := range []string{
		advice.String() + warnings.String() + action.String(),
		dense(advice.String() + warnings.String() + action.String()),
		dense(advice.String() + joined.String() + action.String()),
	} {
		if strings.Count(text, "\n") <= screenLines {
			fmt.Fprint(out, text)
			return
		}
	}
	fmt.Fprint(out, warnings.String(), dense(advice.String()+action.String()))
}

// printAdvice prints the advice, the cause of elections, and what changes. The assumptions stand beside the numbers.
func printAdvice(out io.Writer, r *tune.Report) {
	ms := tune.FormatMilliseconds
	chosen, present := r.Recommended(), r.Present()
	predictions := func(header string, o *tune.Outcome) terminal.Column {
		elections := "unknown"
		if o.MeasuredElections != nil {
			elections = tune.FormatRateBeside(*o.MeasuredElections, *present.MeasuredElections)
		}
		failover := fmt.Sprintf("%s (95%%: %s)", o.FormatFailover(o.FailoverMS.Value), o.FormatFailover(o.FailoverP95MS))
		return terminal.Column{Header: header, Texts: []string{failover, "over " + ms(o.SafePauseMS), elections}}
	}
	advice, cost := "Keep the timeout of "+ms(present.TimeoutMS), ""
	rows := []string{"mean failover after a silent failure", "pause that can cause an election", "elections from measured causes"}
	columns := []terminal.Column{{Header: "predicted for " + r.For, Texts: rows}, predictions("now", present)}
	if !chosen.Present {
		advice = fmt.Sprintf("Change the timeout from %s to %s", ms(present.TimeoutMS), ms(chosen.TimeoutMS))
		columns = append(columns, predictions("after the change", chosen))
	}
	if !chosen.Present && chosen.Downtime.Value > present.Downtime.Value && !present.Unstable {
		cost = fmt.Sprintf("downtime rises from %s to %s a year, if unmeasured inputs are as usual.",
			formatDowntime(r, present), formatDowntime(r, chosen))
	}
	columns[len(columns)-1].Texts[len(rows)-1] += tune.Assuming(r.Premises.MeasuredElections)
	terminal.PrintHanging(out, "", advice+": "+r.Reason+".")
	if cost != "" {
		terminal.PrintHanging(out, "Cost: ", cost)
	}
	terminal.PrintHanging(out, "Cause: ", describeCause(r.Diagnosis))
	fmt.Fprintln(out)
	terminal.PrintColumns(out, columns)
	if r.Premises.All != "" {
		terminal.PrintHanging(out, "all assuming ", r.Premises.All)
	}
	if r.Live != nil {
		terminal.PrintHanging(out, "failover on real servers: ", formatCheck(r.Live))
	}
}

func describeCause(d tune.Diagnosis) string {
	var unknown []string
	for _, c := range d.Causes {
		if !c.Given {
			unknown = append(unknown, c.Name)
		}
	}
	text := cmp.Or(d.Text, "Your measurements show no cause of frequent elections.")
	if d.Text == "" && len(unknown) == len(d.Causes) {
		text = "Unknown."
	}
	if unknown != nil {
		text += " Not measured: " + strings.Join(unknown, ", ") + "."
	}
	return text
}

func formatCheck(c *tune.Check) string {
	m, ms := c.MeasuredMS, tune.FormatMilliseconds
	text := fmt.Sprintf("%s (%s to %s) in %d silent failures of %s: %+.0f%% from the prediction",
		ms(m.Value), ms(m.Low), ms(m.High), c.Trials, c.System, 100*m.Value/c.PredictedMS-100)
	if c.Disturbed > 0 {
		text += fmt.Sprintf("; other programs disturbed %d of them", c.Disturbed)
	}
	return text
}

func printWarnings(out io.Writer, warnings []string) {
	for _, warning := range warnings {
		terminal.PrintHanging(out, "warning: ", warning)
	}
}

var amount = regexp.MustCompile(`\d[\d.,]*( (ms|s|min|h|days)\b)?`)

// joinSimilar joins the warnings that differ only in their numbers and in their first word, which is a file.
func joinSimilar(warnings []string) (joined []string) {
	var patterns []string
	for _, warning := range warnings {
		file, rest, _ := strings.Cut(warning, " ")
		pattern := amount.ReplaceAllString(rest, "")
		if i := slices.Index(patterns, pattern); i < 0 {
			patterns = append(patterns, pattern)
			joined = append(joined, warning)
		} else if strings.Contains(joined[i], " Similar: ") {
			joined[i] += ", " + file
		} else {
			joined[i] += " Similar: " + file
		}
	}
	return joined
}

// printAction prints the settings and the next step.
func printAction(out io.Writer, r *tune.Report) {
	fmt.Fprintln(out)
	if len(r.Steps) > 0 {
		printChange(out, r)
		return
	}
	setting := slices.IndexFunc(r.Inputs, func(in tune.Input) bool { return in.Flag == "--config" || in.Flag == "--timeout" })
	terminal.PrintHanging(out, "Settings: ", r.Inputs[setting].Text+".")
	var q tune.Question
	if len(r.Questions) > 0 {
		q = r.Questions[0]
	}
	terminal.PrintHanging(out, "Next: ", cmp.Or(r.Diagnosis.Remedy, "Leave the settings as they are.")+" "+q.Action())
	printCommand(out, q.Command)
	terminal.PrintHanging(out, "All timeouts and the assumptions: ", r.Details)
}

func printChange(out io.Writer, r *tune.Report) {
	fmt.Fprintf(out, "Settings for %s:\n%s\n\n", r.Syntax, strings.Join(r.Lines, "\n"))
	next := "Change one server at a time."
	details := " The steps and their side effects are in "
	if r.UnknownTool {
		next = "tune cannot tell which tool reads your file. Apply the values as that tool's manual describes."
		details = " The values and their side effects are in "
	}
	if len(r.Steps) > 1 {
		next = "Apply the values in two rounds of restarts, to keep a safety margin against spurious elections."
	}
	terminal.PrintHanging(out, "Next: ", r.Diagnosis.Remedy+" "+next+details+r.Details)
}

func printCommand(out io.Writer, command string) {
	for line := range strings.Lines(command) {
		fmt.Fprintln(out, "     ", strings.TrimRight(line, "\n"))
	}
}
