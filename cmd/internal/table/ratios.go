package table

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"raftzab/internal/study/analysis"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/results"
)

// PrintRatios prints the comparison of two results folders, in the format text, csv or md.
func PrintRatios(out io.Writer, all []analysis.Ratio, format string, dirs []string) error {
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
func PrintRatiosAsText(out io.Writer, all []analysis.Ratio) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	printRow := func(texts ...string) { fmt.Fprintln(w, strings.Join(texts, "\t")) }
	printRow("cell", "measure", "n A", "median A [95 %]", "n B", "median B [95 %]",
		"B / A [95 %]", "trials pair", "KS distance", "p (Holm)")
	for i, r := range all {
		name := r.Cell.String()
		if i > 0 && name == all[i-1].Cell.String() {
			name = ""
		}
		ratio := strings.ReplaceAll(number.StoredEstimate(r.Ratio, r.Low, r.High), "censored]", "no bound]")
		distance, p := formatDistance(r)
		printRow(name, analysis.Label(r.A.Measure),
			fmt.Sprint(r.A.N), number.StoredEstimate(r.A.Median, r.A.Low, r.A.High),
			fmt.Sprint(r.B.N), number.StoredEstimate(r.B.Median, r.B.Low, r.B.High),
			ratio, yesOrNo(r.Paired), cmp.Or(distance, "-"), cmp.Or(p, "-"))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "Censored trials reached the time limit; they count as longer than all others. "+
		"Intervals need n = %d, distances n = %d.\n", results.LeastForInterval, analysis.LeastForKS)
	return err
}

// ratioRows returns a header and a row for each ratio, with one number per field. Missing values are empty.
func ratioRows(all []analysis.Ratio) [][]string {
	format := func(x results.Number) string { return number.FiveDigits(float64(x)) }
	rows := [][]string{{"cell", "measure", "n A", "median A", "low A", "high A", "n B", "median B", "low B", "high B",
		"B / A", "low", "high", "trials pair", "KS distance", "p (Holm)"}}
	for _, r := range all {
		distance, p := formatDistance(r)
		rows = append(rows, []string{
			r.Cell.String(), r.A.Measure,
			fmt.Sprint(r.A.N), format(r.A.Median), format(r.A.Low), format(r.A.High),
			fmt.Sprint(r.B.N), format(r.B.Median), format(r.B.Low), format(r.B.High),
			format(r.Ratio), formatRatioBound(float64(r.Low)), formatRatioBound(float64(r.High)),
			yesOrNo(r.Paired), distance, p,
		})
	}
	return rows
}

// formatDistance formats the Kolmogorov-Smirnov distance and its adjusted p-value. Both are empty if there is none.
func formatDistance(r analysis.Ratio) (distance, p string) {
	if r.KS == nil {
		return "", ""
	}
	return number.FiveDigits(r.KS.Distance), number.FiveDigits(r.KS.Adjusted)
}

func yesOrNo(is bool) string {
	if is {
		return "yes"
	}
	return "no"
}

// formatRatioBound formats one bound of a ratio's confidence interval.
func formatRatioBound(x float64) string {
	if math.IsInf(x, 0) {
		return "no bound"
	}
	return number.FiveDigits(x)
}
