package table

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	cellsummary "raftzab/analysis/summary"
	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
)

// PrintRatios prints the comparison of two results folders, in the format text, csv or md.
func PrintRatios(out io.Writer, all []cellsummary.Ratio, format string, dirs []string) error {
	switch format {
	case "csv":
		_, err := out.Write(escape.CSV(ratioRows(all)))
		return err
	case "md":
		printMarkdown(out, ratioRows(all))
		return nil
	}
	fmt.Fprintf(out, "A: %s\nB: %s\n\n", filepath.Clean(dirs[0]), filepath.Clean(dirs[1]))
	return PrintRatiosAsText(out, all)
}

func printMarkdown(out io.Writer, rows [][]string) {
	for i, r := range rows {
		r[0] = escape.Markdown(r[0]) // the name of the cell
		fmt.Fprintf(out, "| %s |\n", strings.Join(r, " | "))
		if i == 0 {
			fmt.Fprintf(out, "|%s\n", strings.Repeat("---|", len(r)))
		}
	}
}

// PrintRatiosAsText names each cell once, and prints each interval beside its number.
func PrintRatiosAsText(out io.Writer, all []cellsummary.Ratio) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	printRow := func(texts ...string) { fmt.Fprintln(w, strings.Join(texts, "\t")) }
	printRow("cell", "measure", "n A", "A [95%]", "n B", "B [95%]",
		"B / A [95%]", "trials pair", "KS distance", "p (Holm)")
	var needs estimate.Needs
	for i, r := range all {
		name := r.Cell.String()
		if i > 0 && name == all[i-1].Cell.String() {
			name = ""
		}
		q := &quantity{measure: newMeasure(r.Statistic)}
		a, b := q.estimateOf(&r.Values[0]), q.estimateOf(&r.Values[1])
		needs.Add(q.heading, cmp.Or(a.Needs, b.Needs))
		distance, p := formatDistance(r)
		printRow(name, q.heading,
			a.Trials(), a.String()+number.Signs(r.WarningsA...),
			b.Trials(), b.String()+number.Signs(r.WarningsB...),
			ratioOf(&r).String(), yesOrNo(r.Paired), distance, p)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if slices.ContainsFunc(all, isIncomplete) {
		terminal.PrintWrapped(out, "Censored trials ended before the measurement did, or their value is a failed request. "+
			"They count towards n; left-out trials do not.")
	}
	if slices.ContainsFunc(all, isBound) {
		terminal.PrintWrapped(out, `≥, "to", unknown: unfinished (open) trials can change the number, so only its bounds are shown. `+
			"Raising the limit or observe setting can make it exact, unless the faults left no majority.")
	}
	for _, text := range needs.Sentences() {
		terminal.PrintWrapped(out, text)
	}
	_, err := fmt.Fprintf(out, "Intervals need n = %d, distances n = %d.\n", results.LeastForInterval, analysis.LeastForKS)
	return err
}

func ratioOf(r *cellsummary.Ratio) number.Estimate {
	e := number.Estimate{Value: math.NaN()}
	if analysis.Finite(r.Ratio) {
		e.Value = float64(r.Ratio)
	}
	if e.IsExact() && r.Values[0].Interval != nil && r.Values[1].Interval != nil {
		e.Interval = &number.Range{Low: float64(r.Low), High: float64(r.High)}
	}
	return e
}

// ratioRows returns a header and a row for each ratio, with one number per field. Missing values are empty.
func ratioRows(all []cellsummary.Ratio) [][]string {
	rows := [][]string{{"cell", "measure", "n A", "value A", "low A", "high A", "n B", "value B", "low B", "high B",
		"B / A", "low", "high", "trials pair", "KS distance", "p (Holm)", "statistic"}}
	for _, r := range all {
		a, b := valueFields(r.Values[0]), valueFields(r.Values[1])
		ratio := fieldsOf(ratioOf(&r))
		var distance, p string
		if r.KS != nil {
			distance = number.Field(r.KS.Distance, ratioDigits)
			p = strconv.FormatFloat(r.KS.Adjusted, 'g', ratioDigits, 64) // It can have hundreds of zeros.
		}
		rows = append(rows, []string{
			r.Cell.String(), r.A.Measure,
			fmt.Sprint(r.Values[0].N), a.Value, a.Low, a.High,
			fmt.Sprint(r.Values[1].N), b.Value, b.Low, b.High,
			ratio.Value, ratio.Low, ratio.High,
			yesOrNo(r.Paired), distance, p, r.Statistic,
		})
	}
	if slices.ContainsFunc(all, isIncomplete) {
		for _, side := range []string{"A", "B"} {
			rows[0] = append(rows[0], "at least "+side, "at most "+side, "censored "+side, "left out "+side)
		}
		for i, r := range all {
			rows[i+1] = slices.Concat(rows[i+1], boundFields(r.Values[0]), boundFields(r.Values[1]))
		}
	}
	if slices.ContainsFunc(all, func(r cellsummary.Ratio) bool { return len(r.WarningsA)+len(r.WarningsB) > 0 }) {
		rows[0] = append(rows[0], "warnings A", "warnings B")
		for i, r := range all {
			rows[i+1] = append(rows[i+1], strings.Join(r.WarningsA, " "), strings.Join(r.WarningsB, " "))
		}
	}
	return rows
}

// ratioDigits is the number of significant digits in the formats csv and md.
const ratioDigits = 5

func valueFields(v verdict.Value) number.Texts {
	e := estimate.OfValue(v)
	fields := fieldsOf(e)
	fields.Value = cmp.Or(fields.Value, e.String())
	if v.Censored > 0 && v.Interval != nil && math.IsInf(v.Interval.High, 1) {
		fields.High = "censored"
	}
	return fields
}

// fieldsOf names the open ends of an interval, which would otherwise be empty.
func fieldsOf(e number.Estimate) number.Texts {
	fields := e.Fields(ratioDigits)
	if e.Interval != nil {
		fields.Low = cmp.Or(fields.Low, number.NoBound)
		fields.High = cmp.Or(fields.High, number.NoBound)
	}
	return fields
}

func boundFields(v verdict.Value) []string {
	var least, most string
	if v.Bounds != nil {
		least, most = number.Ends(v.Bounds.Low, v.Bounds.High, ratioDigits)
	}
	return []string{least, most, fmt.Sprint(v.Censored), fmt.Sprint(v.LeftOut())}
}

func isIncomplete(r cellsummary.Ratio) bool {
	return slices.ContainsFunc(r.Values[:], func(v verdict.Value) bool { return v.Censored+v.LeftOut() > 0 })
}

func isBound(r cellsummary.Ratio) bool { return r.Values[0].Bounds != nil || r.Values[1].Bounds != nil }

// formatDistance formats the Kolmogorov-Smirnov distance and its adjusted p-value.
func formatDistance(r cellsummary.Ratio) (distance, p string) {
	if r.KS == nil {
		return "-", "-"
	}
	const leastP = 0.001
	p = number.Format(r.KS.Adjusted)
	if r.KS.Adjusted < leastP {
		p = "< " + number.Setting(leastP)
	}
	return number.Format(r.KS.Distance), p
}

func yesOrNo(is bool) string {
	if is {
		return "yes"
	}
	return "no"
}
