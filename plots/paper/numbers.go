package paper

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"raftzab/bench/metric"
	"raftzab/internal/analysis"
	"raftzab/internal/catalog"
	"raftzab/plots"
	"raftzab/results"
)

// macroDefinitions defines the \raftzab macro, which looks up a number. The macro loads the numbers of a
// scenario on first use, because TeX has too little memory for the numbers of all scenarios.
const macroDefinitions = `% Numbers of the results, which are in the folder numbers. Written by raftzab paper.
\def\raftzabset#1#2{\expandafter\gdef\csname raftzab/#1\endcsname{#2}}
\DeclareRobustCommand{\raftzab}[5]{%
  \ifcsname raftzab/#1\endcsname\else
    \expandafter\gdef\csname raftzab/#1\endcsname{}%
    \IfFileExists{numbers/#1.tex}{{\endlinechar=-1 \input{numbers/#1.tex}}}{}%
  \fi
  \ifcsname raftzab/#1/#2/#3/#4/#5\endcsname\csname raftzab/#1/#2/#3/#4/#5\endcsname\else
  \errmessage{There is no number raftzab/#1/#2/#3/#4/#5; numbers/#1.tex has all}\fi}
`

const mediansIntro = `Medians over trials, with 95\,\% bootstrap intervals where there are six trials or more; p5 and p95 where there are twenty. Censored trials are in n, above all
others. Elections of simulated systems are of trials without probing clients, but of those with them where the scenario runs the same system live; outages are of trials with them.

`

// tableMeasures lists the measures that appear in the tables. Only these measures get confidence intervals.
var tableMeasures = []string{"elect_ms", "outage_ms", "paper_ms", "overlap_ms", "down_ms", "join_ms", "resume_p50_ms", "resume_max_ms", "votes", "messages",
	"commit_p50_ms", "read_p50_ms", "throughput_ops_s", "stale", "apply_lag_p50_ms", "read_hops", "write_hops"}

// A stat is one measure of one cell.
type stat struct {
	measure  string
	sample   metric.Sample
	interval metric.Interval
}

// addNumbers adds the macros and the table of medians for a scenario.
func (w *writer) addNumbers(scenario string, d *results.Data) error {
	var macros bytes.Buffer
	columns := columnsOf(d)
	stats := make([][]stat, len(d.Manifest.Cells))
	var wait sync.WaitGroup
	for i, cell := range analysis.Cells(d) {
		probed := slices.ContainsFunc(d.Manifest.Cells, func(c results.Cell) bool { return c.Mode == "live" && c.System == cell.System }) // figures use the same rule
		wait.Go(func() { stats[i] = statsOf(cell, columns, probed, d.Manifest.Seed) })
	}
	wait.Wait()
	tableStarted := false
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		hasHeading := false
		for _, s := range stats[i] {
			key := strings.Join([]string{scenario, cellName(c), systemName(c), s.measure}, "/")
			for _, x := range s.macroValues() {
				fmt.Fprintf(&macros, "\\raftzabset{%s/%s}{%s}\n", macroName(key), x.name, x.text)
			}
			if !slices.Contains(tableMeasures, s.measure) {
				continue
			}
			if !tableStarted {
				fmt.Fprintf(&w.medians, "\\subsection*{%s}\nSeed %d; commit %.12s.\n\n{\\footnotesize\\begin{longtable}{@{}p{2.4in}rrrrr@{}}\nmeasure & n & censored & median [95\\,\\%%] & p5 & p95 \\\\ \\hline\n\\endhead\n",
					plots.EscapeTeX(scenario), d.Manifest.Seed, plots.EscapeTeX(d.Manifest.Commit))
				tableStarted = true
			}
			if !hasHeading { // Write a heading row for the cell, and forbid a page break after it.
				fmt.Fprintf(&w.medians, "\\multicolumn{6}{@{}p{5.5in}@{}}{\\raggedright\\rule{0pt}{11pt}\\textbf{%s} %s} \\\\*\n", plots.EscapeTeX(systemName(c)), breakableCode(cellName(c)))
				hasHeading = true
			}
			fmt.Fprintf(&w.medians, "%s & %s \\\\\n", plots.EscapeTeX(s.measure), s.tableRow())
		}
	}
	if tableStarted {
		w.medians.WriteString("\\end{longtable}}\n\n")
	}
	w.files["numbers/"+scenario+".tex"] = macros.Bytes()
	return nil
}

// cellName returns the name of a cell. The name consists of the case and the values of the swept keys.
func cellName(c *results.Cell) string {
	var parts []string
	if c.Case != "" {
		parts = append(parts, c.Case)
	}
	for _, s := range c.Swept {
		if s.Value != "" {
			parts = append(parts, s.Key+"="+s.Value)
		}
	}
	return strings.Join(parts, ", ")
}

func systemName(c *results.Cell) string {
	if c.Mode == "live" {
		return "live " + c.System
	}
	return catalog.NameIn(c.System, c.Mode)
}

// macroName replaces the characters that are not allowed in a macro name with hyphens.
func macroName(s string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`\{}%#~^$&`, r) {
			return '-'
		}
		return r
	}, s)
}

// columnsOf returns the numeric columns that have a value in at least one trial.
func columnsOf(d *results.Data) (columns []string) {
	for _, c := range results.Columns {
		column := c.Name
		if !c.Numeric || column == "leader" || slices.Contains(results.OnlyLive, column) {
			continue
		}
		if slices.ContainsFunc(d.Trials, func(t results.Trial) bool { return !math.IsNaN(float64(t.Value(column).(results.Number))) }) {
			columns = append(columns, column)
		}
	}
	return columns
}

// statsOf returns the samples of a cell. If the argument probed is true, it prefers the trials with probing
// clients.
func statsOf(cell *analysis.Cell, columns []string, probed bool, seed uint64) (stats []stat) {
	sample := cell.Sample
	if probed {
		sample = cell.ProbedSample
	}
	for _, column := range columns {
		x := sample(column)
		timed := column == "elect_ms" || results.ColumnOf(column).Lasting && catalog.Of(cell.System).Measures(column)
		if len(x.Sample) == 0 || x.Censored() == len(x.Sample) && !timed { // Skip the column: the system may not measure it.
			continue
		}
		s := stat{measure: column, sample: x.Sample}
		if slices.Contains(tableMeasures, column) && len(x.Sample) >= results.LeastForInterval {
			s.interval = x.MedianInterval(0.95, seed)
		}
		stats = append(stats, s)
	}
	return stats
}

type macroValue struct{ name, text string }

// macroValues returns the statistics of s that become macros.
func (s *stat) macroValues() []macroValue {
	n := len(s.sample)
	list := []macroValue{{"n", strconv.Itoa(n)}, {"censored", strconv.Itoa(s.sample.Censored())}, {"median", formatNumber(s.sample.Median(), "censored")}, {"mean", formatNumber(s.sample.Mean(), "censored")}}
	if s.interval != (metric.Interval{}) {
		list = append(list, macroValue{"low", formatNumber(s.interval.Low, "censored")}, macroValue{"high", formatNumber(s.interval.High, "censored")})
	}
	if n >= results.LeastForTails {
		list = append(list, macroValue{"p5", formatNumber(s.sample.Quantile(0.05), "censored")}, macroValue{"p95", formatNumber(s.sample.Quantile(0.95), "censored")})
	}
	if metric.Supports(n, 0.99) {
		list = append(list, macroValue{"p99", formatNumber(s.sample.Quantile(0.99), "censored")})
	}
	return list
}

// tableRow formats the statistics of s as a table row.
func (s *stat) tableRow() string {
	n := len(s.sample)
	median, tails := formatNumber(s.sample.Median(), "censored"), "& "
	if s.interval != (metric.Interval{}) {
		median += fmt.Sprintf(" [%s, %s]", formatNumber(s.interval.Low, "censored"), formatNumber(s.interval.High, "censored"))
	}
	if n >= results.LeastForTails {
		tails = formatNumber(s.sample.Quantile(0.05), "censored") + " & " + formatNumber(s.sample.Quantile(0.95), "censored")
	}
	return fmt.Sprintf("%d & %d & %s & %s", n, s.sample.Censored(), median, tails)
}

// formatNumber formats x with four significant digits and never rounds the integer part. If x is infinite or
// NaN, it returns the argument fallback.
func formatNumber(x float64, fallback string) string {
	if math.IsInf(x, 0) || math.IsNaN(x) {
		return fallback
	}
	digits := 3
	if x != 0 {
		digits = max(0, 3-int(math.Floor(math.Log10(math.Abs(x)))))
	}
	s := strconv.FormatFloat(x, 'f', digits, 64)
	if strings.Contains(s, ".") {
		s = strings.TrimRight(strings.TrimRight(s, "0"), ".")
	}
	return s
}
