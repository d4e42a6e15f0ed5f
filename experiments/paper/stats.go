package paper

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"sync"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/summary"
	"raftzab/analysis/warning"
	"raftzab/internal/catalog"
	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

const tablesIntro = `The main quantities of each cell, with 95\% confidence intervals from six trials. n includes censored
trials, and a number that depends on them is given as bounds.

`

// A stat holds the statistics of one measure of one cell.
type stat struct {
	macroKey
	values  []macroValue
	warning string // about the median
}

// These end a system's name in the macros of old trials that ran twice. The plain name stands for the run with probes only if the
// system also ran live.
const withProbes, withoutProbes = " with probes", " without probes"

// readStats computes the statistics of the trials in d, unless data files are missing. The summary file supplies
// all statistics that are then still missing. So a macro has the same meaning with and without the data files.
func (s *scenario) readStats(dir string, d *results.Data) error {
	summaries, err := results.ReadSummaries(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	byCell := map[string][]results.Summary{}
	for _, x := range summaries {
		key := analysis.IDOf(&x).Key()
		byCell[key] = append(byCell[key], x)
	}
	live := map[string]bool{}
	for _, c := range d.Manifest.Cells {
		live[c.System] = live[c.System] || c.Mode == "live"
	}
	columns := columnsOf(d)
	stats := make([][]stat, len(d.Manifest.Cells))
	var wait sync.WaitGroup
	probed := analysis.Cells(d.WithProbes(true))
	for i, cell := range analysis.Cells(d) {
		wait.Go(func() {
			c := &d.Manifest.Cells[i]
			k := macroKey{cell: cellName(cell.ID), system: systemName(cell.ID)}
			if live[c.System] {
				cell = probed[i]
			}
			if !s.incomplete {
				stats[i] = statsOf(k, cell, columns)
			}
			if !s.incomplete && c.RanTwice {
				stats[i] = append(stats[i], statsOf(macroKey{cell: k.cell, system: k.system + withProbes}, probed[i], columns)...)
			}
			stats[i] = withSummaries(stats[i], k, byCell[cell.Key()], live[c.System] && c.RanTwice)
		})
	}
	wait.Wait()
	isOld := len(summaries) == 0 || !analysis.Finite(summaries[0].LeftOut)
	s.estimates = summary.Estimates(d, summaries, summary.MainColumns(&d.Manifest))
	s.findWarnings(dir, d, stats, isOld)
	s.stats = slices.Concat(stats...)
	return nil
}

// withSummaries adds the statistics from the summaries of a cell that stats lacks. Summaries describe the trials
// without probing clients. If the argument probed is true, the key k stands for the trials with these clients.
func withSummaries(stats []stat, k macroKey, summaries []results.Summary, probed bool) []stat {
	for _, x := range summaries {
		key := macroKey{k.cell, k.system, x.Measure}
		if probed && !results.ColumnOf(x.Measure).Probes {
			key.system += withoutProbes
		}
		i := slices.IndexFunc(stats, func(s stat) bool { return s.macroKey == key })
		if i < 0 {
			i, stats = len(stats), append(stats, stat{macroKey: key, warning: x.Warning})
		}
		add := func(name, text string, least int) {
			if x.N >= least && stats[i].value(name) == "" {
				stats[i].values = append(stats[i].values, macroValue{name, text})
			}
		}
		add("n", strconv.Itoa(x.N), 0)
		add("censored", strconv.Itoa(x.Censored), 0)
		if n := analysis.LeftOutOf(&x); n > 0 {
			add("left_out", strconv.Itoa(n), 0)
		}
		for _, v := range macroValues("median", estimate.OfMedian(&x)) {
			add(v.name, v.text, 0)
		}
		add("p5", number.Format(float64(x.P5)), results.LeastForTails)
		add("p95", number.Format(float64(x.P95)), results.LeastForTails)
	}
	slices.SortStableFunc(stats, func(a, b stat) int { return len(a.system) - len(b.system) }) // The plain name comes first.
	return stats
}

// value returns "" if s lacks the statistic.
func (s *stat) value(name string) string {
	if i := slices.IndexFunc(s.values, func(v macroValue) bool { return v.name == name }); i >= 0 {
		return s.values[i].text
	}
	return ""
}

// allTables returns a table of estimates for each scenario.
func allTables(all []*scenario) string {
	var b strings.Builder
	b.WriteString(tablesIntro)
	for _, s := range all {
		var rows strings.Builder
		var found warning.Findings
		for i, x := range s.estimates {
			// Write a heading row for the cell, and forbid a page break after it.
			if i == 0 || x.Cell.Key() != s.estimates[i-1].Cell.Key() {
				fmt.Fprintf(&rows, "\\multicolumn{4}{@{}p{5.5in}@{}}{\\raggedright\\rule{0pt}{11pt}\\textbf{%s} %s} \\\\*\n",
					asTeX(systemName(x.Cell)), asTeX(cellName(x.Cell)))
			}
			e, n := estimate.OfValue(x.Value), strconv.Itoa(x.N)
			if e.LeftOut > 0 {
				n += fmt.Sprintf(" (%d left out)", e.LeftOut)
			}
			fmt.Fprintf(&rows, "%s & %s & %d & %s \\\\\n", analysis.Warned(asTeX(x.Statistic), x.Warnings), n, x.Censored, texNumber(e.String()))
			found = append(found, x.Findings...)
		}
		if rows.Len() > 0 {
			fmt.Fprintf(&b, "\\subsection*{%s}\nSeed %d; commit %s.\n\n", asTeX(s.name), s.data.Manifest.Seed, asTeX(fmt.Sprintf("%.12s", s.data.Manifest.Commit)))
			fmt.Fprintf(&b, "{\\footnotesize\\begin{longtable}{@{}p{3in}rrr@{}}\nstatistic & n & censored & value [95\\,\\%%] \\\\ \\hline\n\\endhead\n%s\\end{longtable}}\n\n", &rows)
			for _, note := range found.NoteSentences() {
				fmt.Fprintf(&b, "\\noindent %s\n\n", asTeX(note))
			}
			for _, w := range found.Warnings() {
				fmt.Fprintf(&b, "\\noindent\\textbf{%s:} %s.\n\n", w.Name, asTeX(w.Sentence()))
			}
		}
	}
	return b.String()
}

// cellName returns the name of a cell. The name consists of the case and the values of the swept keys.
func cellName(c analysis.ID) string {
	parts := []string{c.Case}
	for _, s := range c.Swept {
		if s.Value != "" {
			parts = append(parts, s.Key+"="+s.Value)
		}
	}
	return joinParts(parts...)
}

func systemName(c analysis.ID) string {
	if c.Mode == "live" {
		return "live " + c.System
	}
	return catalog.NameIn(c.System, c.Mode)
}

// columnsOf returns the numeric columns that have a value or a bound in at least one trial.
func columnsOf(d *results.Data) (columns []string) {
	for _, c := range analysis.WithCounters(results.Columns, &d.Manifest) {
		column := c.Name
		if !c.Numeric || column == "leader" || slices.Contains(results.OnlyLive, column) {
			continue
		}
		for range d.Trials.Known(column) {
			columns = append(columns, column)
			break
		}
	}
	return columns
}

// statsOf returns the statistics of a cell.
func statsOf(k macroKey, cell *analysis.Cell, columns []string) (stats []stat) {
	for _, column := range columns {
		x := cell.Sample(column)
		if x.N() == 0 {
			continue
		}
		var interval *metric.Interval
		if results.ColumnOf(column).Summary > 0 && x.N() >= results.LeastForInterval {
			interval = new(x.MedianInterval())
		}
		values := valuesOf(x, interval)
		if n := cell.Trials() + cell.Failed - x.N(); n > 0 {
			values = append(values, macroValue{"left_out", strconv.Itoa(n)})
		}
		stats = append(stats, stat{macroKey{k.cell, k.system, column}, values, x.MedianWarning()})
	}
	return stats
}

// valuesOf returns the statistics of a sample. The interval of the median can be nil.
func valuesOf(sample analysis.Sample, interval *metric.Interval) (list []macroValue) {
	add := func(name, text string) { list = append(list, macroValue{name, text}) }
	add("n", strconv.Itoa(sample.N()))
	add("censored", strconv.Itoa(sample.Censored))
	median := estimate.OfRange(sample.Median())
	median.Interval = (*number.Range)(interval)
	list = append(list, macroValues("median", median)...)
	add("mean", formatRange(sample.Bounds(metric.Sample.Mean)))
	if sample.N() >= results.LeastForTails {
		add("p5", formatRange(sample.Quantile(0.05)))
		add("p95", formatRange(sample.Quantile(0.95)))
	}
	if metric.Supports(sample.N(), 0.99) {
		add("p99", formatRange(sample.Quantile(0.99)))
	}
	return list
}

// macroValues returns the value of an estimate under the given name, and the ends of its interval.
func macroValues(name string, e number.Estimate) []macroValue {
	t := e.Texts()
	values := []macroValue{{name, texNumber(t.Value)}}
	if e.Interval != nil {
		values = append(values, macroValue{"low", t.Low}, macroValue{"high", t.High})
	}
	return values
}

func formatRange(r analysis.Range) string { return texNumber(estimate.OfRange(r).String()) }

// texNumber replaces the signs of bounds with commands that work in text and in formulas.
var texNumber = strings.NewReplacer("≥ ", `\ensuremath{\geq}\,`, "≤ ", `\ensuremath{\leq}\,`).Replace
