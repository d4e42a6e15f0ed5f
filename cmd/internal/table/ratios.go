package table

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"raftzab/internal/study/analysis"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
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
		ratio := formatWithInterval(r.Ratio, r.Low, r.High)
		if lacksMedian(r) {
			ratio = number.Unknown
		}
		distance, p := formatDistance(r)
		printRow(name, analysis.Label(r.A.Measure),
			formatTrials(&r.A), formatMedian(&r.A),
			formatTrials(&r.B), formatMedian(&r.B),
			ratio, yesOrNo(r.Paired), cmp.Or(distance, "-"), cmp.Or(p, "-"))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if slices.ContainsFunc(all, isIncomplete) {
		terminal.PrintWrapped(out, "Censored trials ended before the measurement did, or fall on a failed request. "+
			"They are in n, and left-out trials are not.")
	}
	if slices.ContainsFunc(all, lacksMedian) {
		terminal.PrintWrapped(out, BoundsNote+".")
	}
	_, err := fmt.Fprintf(out, "Intervals need n = %d, distances n = %d.\n", results.LeastForInterval, analysis.LeastForKS)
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
			fmt.Sprint(r.A.N), number.Median(&r.A, number.FiveDigits), format(r.A.Low), format(r.A.High),
			fmt.Sprint(r.B.N), number.Median(&r.B, number.FiveDigits), format(r.B.Low), format(r.B.High),
			format(r.Ratio), formatRatioBound(float64(r.Low)), formatRatioBound(float64(r.High)),
			yesOrNo(r.Paired), distance, p,
		})
	}
	if slices.ContainsFunc(all, isIncomplete) {
		for _, side := range []string{"A", "B"} {
			rows[0] = append(rows[0], "at least "+side, "at most "+side, "censored "+side, "left out "+side)
		}
		for i, r := range all {
			rows[i+1] = slices.Concat(rows[i+1], boundFields(&r.A), boundFields(&r.B))
		}
	}
	return rows
}

func boundFields(s *results.Summary) []string {
	least, most := number.Ends(float64(s.AtLeast), float64(s.AtMost), 5)
	return []string{least, most, fmt.Sprint(s.Censored), fmt.Sprint(analysis.LeftOutOf(s))}
}

func isIncomplete(r analysis.Ratio) bool {
	return r.A.Censored+r.B.Censored > 0 || r.A.LeftOut+r.B.LeftOut > 0
}

func lacksMedian(r analysis.Ratio) bool {
	return !analysis.Finite(r.A.Median) || !analysis.Finite(r.B.Median)
}

func formatTrials(s *results.Summary) string {
	return fmt.Sprint(s.N) + number.Incomplete(s.Censored, analysis.LeftOutOf(s))
}

func formatMedian(s *results.Summary) string {
	return number.Median(s, func(float64) string { return formatWithInterval(s.Median, s.Low, s.High) })
}

// formatWithInterval formats a finite or missing number. An open end of its interval is "no bound".
func formatWithInterval(x, low, high results.Number) string {
	return strings.NewReplacer("[censored", "[no bound", "censored]", "no bound]").Replace(number.StoredEstimate(x, low, high))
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
