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

// access is how a text gets at the numbers: those of a scenario are read when the first
// of them is asked for, for TeX has no room for all.
const access = `% Numbers of the results, which are in the folder numbers. Written by raftzab paper.
\def\raftzabset#1#2{\expandafter\gdef\csname raftzab/#1\endcsname{#2}}
\DeclareRobustCommand{\raftzab}[5]{%
  \ifcsname raftzab/#1\endcsname\else
    \expandafter\gdef\csname raftzab/#1\endcsname{}%
    \IfFileExists{numbers/#1.tex}{{\endlinechar=-1 \input{numbers/#1.tex}}}{}%
  \fi
  \ifcsname raftzab/#1/#2/#3/#4/#5\endcsname\csname raftzab/#1/#2/#3/#4/#5\endcsname\else
  \errmessage{There is no number raftzab/#1/#2/#3/#4/#5; numbers/#1.tex has all}\fi}
`

const explained = `Medians over trials, with 95\,\% bootstrap intervals where there are six trials or more; p5 and p95 where there are twenty. Censored trials are in n, above all
others. Elections of simulated systems are of trials without probing clients, but of those with them where the scenario runs the same system live; outages are of trials with them.

`

// tabled are the measures of the tables, and those with intervals.
var tabled = []string{"elect_ms", "outage_ms", "paper_ms", "overlap_ms", "down_ms", "join_ms", "resume_p50_ms", "resume_max_ms", "votes", "messages",
	"commit_p50_ms", "read_p50_ms", "throughput_ops_s", "stale", "apply_lag_p50_ms", "read_hops", "write_hops"}

// A stat is one measure of one cell.
type stat struct {
	measure  string
	sample   metric.Sample
	interval metric.Interval
}

// measures adds the numbers of a scenario.
func (w *writer) measures(scenario string, d *results.Data) error {
	var macros bytes.Buffer
	columns := columnsOf(d)
	stats := make([][]stat, len(d.Manifest.Cells))
	var wait sync.WaitGroup
	probed := !plots.Electing(d)(&results.Trial{Mode: "sim"})
	for i, cell := range analysis.Cells(d) {
		wait.Go(func() { stats[i] = statsOf(cell, columns, probed, d.Manifest.Seed) })
	}
	wait.Wait()
	begun := false
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		headed := false
		for _, s := range stats[i] {
			key := strings.Join([]string{scenario, name(c), system(c), s.measure}, "/")
			for _, x := range s.numbers() {
				fmt.Fprintf(&macros, "\\raftzabset{%s/%s}{%s}\n", plain(key), x.name, x.text)
			}
			if !slices.Contains(tabled, s.measure) {
				continue
			}
			if !begun {
				fmt.Fprintf(&w.medians, "\\subsection*{%s}\nSeed %d; commit %.12s.\n\n{\\footnotesize\\begin{longtable}{@{}p{2.4in}rrrrr@{}}\nmeasure & n & censored & median [95\\,\\%%] & p5 & p95 \\\\ \\hline\n\\endhead\n",
					plots.EscapeTeX(scenario), d.Manifest.Seed, plots.EscapeTeX(d.Manifest.Commit))
				begun = true
			}
			if !headed { // the cell has a line of its own, from which no page may part its measures
				fmt.Fprintf(&w.medians, "\\multicolumn{6}{@{}p{5.5in}@{}}{\\raggedright\\rule{0pt}{11pt}\\textbf{%s} %s} \\\\*\n", plots.EscapeTeX(system(c)), code(name(c)))
				headed = true
			}
			fmt.Fprintf(&w.medians, "%s & %s \\\\\n", plots.EscapeTeX(s.measure), s.row())
		}
	}
	if begun {
		w.medians.WriteString("\\end{longtable}}\n\n")
	}
	w.files["numbers/"+scenario+".tex"] = macros.Bytes()
	return nil
}

// name is the case of a cell and what it gives the swept keys that govern it.
func name(c *results.Cell) string {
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

func system(c *results.Cell) string {
	if c.Mode == "live" {
		return "live " + c.System
	}
	return c.System
}

// plain leaves the letters that may stand in the name of a macro.
func plain(s string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`\{}%#~^$&`, r) {
			return '-'
		}
		return r
	}, s)
}

// columnsOf are the measures of which the scenario has a value.
func columnsOf(d *results.Data) (columns []string) {
	for _, c := range results.Columns {
		column := c.Name
		if !c.Numeric || column == "leader" || column == "boot" {
			continue
		}
		if slices.ContainsFunc(d.Trials, func(t results.Trial) bool { return !math.IsNaN(float64(t.Value(column).(results.Number))) }) {
			columns = append(columns, column)
		}
	}
	return columns
}

// statsOf returns the samples of a cell. With probed, it prefers the trials with probing clients.
func statsOf(cell *analysis.Cell, columns []string, probed bool, seed uint64) (stats []stat) {
	sample := cell.Sample
	if probed {
		sample = cell.ProbedSample
	}
	for _, column := range columns {
		x := sample(column)
		timed := column == "elect_ms" || results.ColumnOf(column).Lasting && catalog.Of(cell.System).Measures(column)
		if len(x.Sample) == 0 || x.Censored() == len(x.Sample) && !timed { // the system may not report the column at all
			continue
		}
		s := stat{measure: column, sample: x.Sample}
		if slices.Contains(tabled, column) && len(x.Sample) >= results.LeastForInterval {
			s.interval = x.MedianInterval(0.95, seed)
		}
		stats = append(stats, s)
	}
	return stats
}

type named struct{ name, text string }

// numbers are those of the macros.
func (s *stat) numbers() []named {
	n := len(s.sample)
	list := []named{{"n", strconv.Itoa(n)}, {"censored", strconv.Itoa(s.sample.Censored())}, {"median", number(s.sample.Median(), "censored")}, {"mean", number(s.sample.Mean(), "censored")}}
	if s.interval != (metric.Interval{}) {
		list = append(list, named{"low", number(s.interval.Low, "censored")}, named{"high", number(s.interval.High, "censored")})
	}
	if n >= results.LeastForTails {
		list = append(list, named{"p5", number(s.sample.Quantile(0.05), "censored")}, named{"p95", number(s.sample.Quantile(0.95), "censored")})
	}
	if metric.Supports(n, 0.99) {
		list = append(list, named{"p99", number(s.sample.Quantile(0.99), "censored")})
	}
	return list
}

// row is the same in a table.
func (s *stat) row() string {
	n := len(s.sample)
	median, tails := number(s.sample.Median(), "censored"), "& "
	if s.interval != (metric.Interval{}) {
		median += fmt.Sprintf(" [%s, %s]", number(s.interval.Low, "censored"), number(s.interval.High, "censored"))
	}
	if n >= results.LeastForTails {
		tails = number(s.sample.Quantile(0.05), "censored") + " & " + number(s.sample.Quantile(0.95), "censored")
	}
	return fmt.Sprintf("%d & %d & %s & %s", n, s.sample.Censored(), median, tails)
}

// number writes four digits that count; none is for what is beyond all that was
// measured.
func number(x float64, none string) string {
	if math.IsInf(x, 0) || math.IsNaN(x) {
		return none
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
