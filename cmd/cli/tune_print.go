package cli

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"

	"raftzab/internal/study/tune"
	"raftzab/internal/text/escape"
)

// printTuning prints the advice with all that it rests on, then what to do, and then the details.
func printTuning(out io.Writer, r *tune.Report) {
	printAdvice(out, r)
	for _, warning := range r.Warnings {
		printHanging(out, "warning: ", warning)
	}
	printTuneInputs(out, r, false, "Measured or given:")
	printTuneInputs(out, r, true, "Assumed, with the range that was tried:")
	printSteps(out, r)
	fmt.Fprintln(out)
	printSettings(out, r)
	printHanging(out, "", r.Rule+" Simulated: "+r.System+".")
	fmt.Fprintln(out)
	printLatency(out, r.Latency)
	var files []string
	for _, path := range r.Scenarios {
		files = append(files, escape.ShellPath(path))
	}
	fmt.Fprintf(out, "figure: %s\nscenarios, for raftzab run: %s\n", r.Figure, strings.Join(files, " "))
}

func printAdvice(out io.Writer, r *tune.Report) {
	chosen, present := r.Recommended(), r.Present()
	advice := "Keep the timeout of " + formatSeconds(present.TimeoutMS/1000)
	figures := func(header string, o *tune.Outcome) column {
		return column{header: header, texts: []string{formatSeconds(o.FailoverMS.Value / 1000),
			fmt.Sprintf("%s (at worst %s)", tune.FormatRate(o.Elections.Value), tune.FormatRate(o.MostElections)), formatDowntime(r, o)}}
	}
	columns := []column{{header: "predicted", texts: []string{"failover after a silent failure", "unnecessary elections", "downtime a year"}},
		figures("now", present)}
	if !chosen.Present {
		advice = fmt.Sprintf("Change the timeout from %s to %s", formatSeconds(present.TimeoutMS/1000), formatSeconds(chosen.TimeoutMS/1000))
		columns = append(columns, figures("after the change", chosen))
	}
	fmt.Fprintln(out)
	printHanging(out, "", advice+": "+r.Reason+".")
	if r.Diagnosis.Text != "" {
		printHanging(out, "", r.Diagnosis.Text)
	}
	fmt.Fprintln(out)
	printColumns(out, columns)
	if r.Live != nil {
		printHanging(out, "failover on real servers: ", formatCheck(r.Live))
	}
	causes := []column{{header: "cause of elections", texts: []string{"from your inputs", "from assumptions"}}}
	for _, c := range r.Diagnosis.Causes {
		causes = append(causes, column{header: c.Name, texts: []string{tune.FormatRate(c.Measured), tune.FormatRate(c.Assumed)}})
		if !c.Given {
			causes[len(causes)-1].texts[0] = "unknown"
		}
	}
	fmt.Fprintln(out)
	printColumns(out, causes)
	fmt.Fprintln(out)
}

func printTuneInputs(out io.Writer, r *tune.Report, assumed bool, title string) {
	title += "\n"
	for _, in := range r.Inputs {
		if in.Assumed == assumed {
			fmt.Fprint(out, title)
			printHanging(out, fmt.Sprintf("  %-18s ", in.Flag), in.Text)
			title = ""
		}
	}
}

// printSteps prints what the user can do next, and the notes on it.
func printSteps(out io.Writer, r *tune.Report) {
	if len(r.Questions) > 0 {
		fmt.Fprintln(out, "\nWhat could change the advice:")
	}
	for _, q := range r.Questions {
		printHanging(out, fmt.Sprintf("  %-18s ", q.Flag), q.Text)
		for line := range strings.Lines(q.Command) {
			fmt.Fprintln(out, "     ", strings.TrimRight(line, "\n"))
		}
	}
	fmt.Fprintln(out)
	for i, step := range r.Steps {
		printHanging(out, fmt.Sprintf("Step %d of %d: ", i+1, len(r.Steps)), step.Text)
		fmt.Fprintf(out, "\n%s\n\n", strings.Join(step.Lines, "\n"))
	}
	if len(r.Steps) == 0 {
		fmt.Fprintf(out, "The advice is for these values in %s:\n\n%s\n\n", r.Syntax, strings.Join(r.Lines, "\n"))
	}
	for _, note := range r.Notes[len(r.Warnings):] {
		printHanging(out, "note: ", note)
	}
}

// printSettings prints a table of all timeouts. An excluded one has no predictions, because they would mislead.
func printSettings(out io.Writer, r *tune.Report) {
	columns := []column{{header: "timeout"}, {header: "failover"}, {header: "elections"}, {header: "at worst"},
		{header: "downtime/year"}, {header: "its worst change"}, {header: "choice"}}
	for _, o := range r.Settings {
		change, choice := fmt.Sprintf("%+d %%", int(math.Ceil(100*o.WorstRatio-100))), o.Excluded
		if o.WorstRatio > 10 {
			change = "over 10 times"
		}
		if o.Present {
			change, choice = "", cmp.Or(choice, "present")
		} else if o.Recommended {
			choice = "recommended"
		}
		texts := []string{formatSeconds(o.TimeoutMS / 1000), formatSeconds(o.FailoverMS.Value / 1000),
			tune.FormatRate(o.Elections.Value), tune.FormatRate(o.MostElections), formatDowntime(r, &o), change, choice}
		if o.Excluded != "" {
			clear(texts[2:6])
		}
		for i, text := range texts {
			columns[i].texts = append(columns[i].texts, text)
		}
	}
	printColumns(out, columns)
}

func printLatency(out io.Writer, all []tune.Latency) {
	for _, l := range all {
		n, where := tune.FormatNumber, "at the leader"
		if l.Leader != "" {
			where = "at a leader in " + l.Leader
		}
		printHanging(out, "latency ", fmt.Sprintf("%s: reads %s ms (99 %%: %s ms), writes %s ms (99 %%: %s ms)",
			where, n(l.ReadMedian), n(l.ReadP99), n(l.WriteMedian), n(l.WriteP99)))
	}
	if len(all) == 0 {
		fmt.Fprintln(out, "latency: unknown, because too many simulated operations failed")
	}
}

func formatCheck(c *tune.Check) string {
	m := c.MeasuredMS
	text := fmt.Sprintf("%s (%s to %s) in %d silent failures of %s: %+.0f %% from the prediction",
		formatSeconds(m.Value/1000), formatSeconds(m.Low/1000), formatSeconds(m.High/1000), c.Trials, c.System, 100*m.Value/c.PredictedMS-100)
	if c.Disturbed > 0 {
		text += fmt.Sprintf("; other programs disturbed %d of them", c.Disturbed)
	}
	return text
}

// formatSeconds formats a time in the unit that suits it.
func formatSeconds(s float64) string {
	if s >= 1 {
		return tune.FormatNumber(s) + " s"
	}
	return fmt.Sprintf("%.0f ms", 1000*s)
}

// formatDowntime formats the downtime of a setting. All settings have the unit that suits the recommended one.
func formatDowntime(r *tune.Report, o *tune.Outcome) string {
	switch usual := r.Recommended().Downtime.Value; {
	case usual >= 3*3600:
		return tune.FormatNumber(o.Downtime.Value/3600) + " h"
	case usual >= 180:
		return tune.FormatNumber(o.Downtime.Value/60) + " min"
	}
	return tune.FormatNumber(o.Downtime.Value) + " s"
}
