package table

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
)

// PrintLiveVsSim prints a table that compares live with simulated cells.
func PrintLiveVsSim(out io.Writer, all []results.Comparison) {
	var columns []terminal.Column
	for _, header := range []string{"cell", "measure", "live ms", "simulated ms", "difference [95%]", "relative",
		"KS distance (5%)", "n live", "n simulated"} {
		columns = append(columns, terminal.Column{Header: header})
	}
	median := func(s results.Side) string {
		return analysis.Warned(estimate.OfSide(s).String(), s.Warning)
	}
	trials := func(s results.Side) string {
		return strconv.Itoa(s.N) + strings.Repeat(number.DisturbedSign, min(1, s.Kept)) + number.Incomplete(s.Censored, s.LeftOut)
	}
	for i := range all {
		c := &all[i]
		for _, m := range c.Measures {
			name := strings.Join(strings.Fields(analysis.ID{System: c.Live, Case: c.Case, Swept: c.Swept}.String()), " ")
			texts := append([]string{name, m.Measure, median(m.Live), median(m.Simulated)}, differenceColumns(&m)...)
			for k, text := range append(texts, trials(m.Live), trials(m.Simulated)) {
				columns[k].Texts = append(columns[k].Texts, text)
			}
		}
	}
	if columns[0].Empty() {
		return
	}
	fmt.Fprintln(out)
	terminal.PrintTable(out, columns[:2], columns[2:])
	if slices.ContainsFunc(all, func(c results.Comparison) bool {
		return slices.ContainsFunc(c.Measures, func(m results.Compared) bool { return m.Measure != "outage_ms" && m.Live.Probed })
	}) {
		terminal.PrintWrapped(out, "On both sides, probe clients wrote from the warm-up on.")
	} else {
		terminal.PrintWrapped(out, "No probe client wrote before a fault. Any [workload] clients ran on both sides.")
	}
	var pairs []string
	for _, c := range all {
		if model := catalog.NameIn(c.Simulated, "sim"); c.Live != model {
			pairs = lists.AppendNew(pairs, fmt.Sprintf("Live %s is compared with simulated %s.", c.Live, model))
		}
	}
	for _, text := range pairs {
		terminal.PrintWrapped(out, text)
	}
	terminal.PrintWrapped(out, `KS distance: Kolmogorov-Smirnov distance; in brackets the critical value at the 5% level for one comparison. * marks distances that are
significant at the 5% level after correction for all comparisons in the table (Holm). Intervals need n = 6, distances n = 100.`)
}

// differenceColumns formats the difference, the relative difference and the Kolmogorov-Smirnov distance.
func differenceColumns(m *results.Compared) []string {
	var relative, distance string
	if analysis.Finite(m.Relative) {
		relative = number.Estimate{Value: float64(m.Relative), Signed: true}.InPercent().String() + "%"
	}
	if m.KS != nil {
		distance = fmt.Sprintf("%s (%s)", number.Format(m.KS.Distance), number.Format(m.KS.Critical))
		if m.KS.Adjusted <= 0.05 {
			distance += " *"
		}
	}
	return []string{estimate.OfDifference(m).Texts().String(), relative, distance}
}
