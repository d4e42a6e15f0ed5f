package paper

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"raftzab/bench/metric"
	"raftzab/internal/scenario/stored"
	"raftzab/internal/study/analysis"
	"raftzab/internal/system/catalog"
	"raftzab/plots/figure"
	"raftzab/results"
)

const mediansIntro = `Medians over trials, with 95\,\% bootstrap intervals where there are six trials or more; p5 and p95 where there are twenty. Censored trials are in n, above all
others. Elections of simulated systems are of trials without probing clients, but of those with them where the scenario runs the same system live; outages are of trials with them.

`

// tableMeasures lists the measures that appear in the tables.
var tableMeasures = []string{"elect_ms", "outage_ms", "paper_ms", "overlap_ms", "down_ms", "join_ms", "resume_p50_ms", "resume_max_ms", "votes", "messages",
	"commit_p50_ms", "read_p50_ms", "throughput_ops_s", "stale", "apply_lag_p50_ms", "read_hops", "write_hops"}

// A stat holds the statistics of one measure of one cell.
type stat struct {
	macroKey
	values  []macroValue
	warning string // about the median
}

// withoutProbes is the end of a system's name for simulated trials without probing clients, if the plain name
// stands for the trials with them.
const withoutProbes = " without probes"

// readStats computes the statistics of the trials in d, unless data files are missing. The summary file supplies
// all statistics that are then still missing. So a macro has the same meaning with and without the data files.
func (s *scenario) readStats(dir string, d *results.Data) error {
	summaries, err := results.ReadSummaries(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	byCell := map[string][]results.Summary{}
	for _, x := range summaries {
		key := analysis.ID{Mode: x.Mode, Case: x.Case, System: x.System, Swept: x.Swept}.Key()
		byCell[key] = append(byCell[key], x)
	}
	live := map[string]bool{}
	for _, c := range d.Manifest.Cells {
		live[c.System] = live[c.System] || c.Mode == "live"
	}
	columns := columnsOf(d)
	stats := make([][]stat, len(d.Manifest.Cells))
	var wait sync.WaitGroup
	for i, cell := range analysis.Cells(d) {
		wait.Go(func() {
			c := &d.Manifest.Cells[i]
			probed := live[c.System] // figures use the same rule
			k := macroKey{cell: cellName(c), system: systemName(c)}
			if !s.incomplete {
				stats[i] = statsOf(k, cell, columns, probed, d.Manifest.Seed)
			}
			stats[i] = withSummaries(stats[i], k, byCell[cell.Key()], probed && ranTwice(c))
		})
	}
	wait.Wait()
	s.stats = slices.Concat(stats...)
	return nil
}

// ranTwice reports whether each trial of a cell ran with and without probing clients.
func ranTwice(c *results.Cell) bool {
	s := stored.Decode(c.Settings)
	return c.Mode == "sim" && figure.Size(s.Probe.Interval) > 0 && !(figure.Size(s.Observe) > 0)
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
		add := func(name string, value results.Number, least int) {
			if x.N >= least && stats[i].value(name) == "" {
				stats[i].values = append(stats[i].values, macroValue{name, formatNumber(float64(value), "censored")})
			}
		}
		add("n", results.Number(x.N), 0)
		add("censored", results.Number(x.Censored), 0)
		add("median", x.Median, 0)
		add("low", x.Low, results.LeastForInterval)
		add("high", x.High, results.LeastForInterval)
		add("p5", x.P5, results.LeastForTails)
		add("p95", x.P95, results.LeastForTails)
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

// allMedians returns a table of medians for each scenario.
func allMedians(all []*scenario) string {
	var b strings.Builder
	b.WriteString(mediansIntro)
	for _, s := range all {
		var rows strings.Builder
		var last macroKey
		for _, x := range s.stats {
			if !slices.Contains(tableMeasures, x.measure) {
				continue
			}
			if x.cell != last.cell || x.system != last.system { // Write a heading row for the cell, and forbid a page break after it.
				fmt.Fprintf(&rows, "\\multicolumn{6}{@{}p{5.5in}@{}}{\\raggedright\\rule{0pt}{11pt}\\textbf{%s} %s} \\\\*\n", prose(x.system), prose(x.cell))
			}
			last = x.macroKey
			median := x.value("median")
			if low := x.value("low"); low != "" {
				median += fmt.Sprintf(" [%s, %s]", low, x.value("high"))
			}
			fmt.Fprintf(&rows, "%s & %s & %s & %s & %s & %s \\\\\n", prose(analysis.Warned(x.measure, x.warning)),
				x.value("n"), x.value("censored"), median, x.value("p5"), x.value("p95"))
		}
		if rows.Len() > 0 {
			fmt.Fprintf(&b, "\\subsection*{%s}\nSeed %d; commit %s.\n\n", prose(s.name), s.data.Manifest.Seed, prose(fmt.Sprintf("%.12s", s.data.Manifest.Commit)))
			fmt.Fprintf(&b, "{\\footnotesize\\begin{longtable}{@{}p{2.4in}rrrrr@{}}\nmeasure & n & censored & median [95\\,\\%%] & p5 & p95 \\\\ \\hline\n\\endhead\n%s\\end{longtable}}\n\n", &rows)
		}
	}
	return b.String()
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

// statsOf returns the statistics of a cell. If the argument probed is true, it prefers the trials with probing
// clients.
func statsOf(k macroKey, cell *analysis.Cell, columns []string, probed bool, seed uint64) (stats []stat) {
	sample := cell.Sample
	if probed {
		sample = cell.ProbedSample
	}
	for _, column := range columns {
		x := sample(column).Upper
		timed := column == "elect_ms" || results.ColumnOf(column).Lasting && catalog.Of(cell.System).Measures(column)
		if len(x.Sample) == 0 || x.Censored() == len(x.Sample) && !timed { // Skip the column: the system may not measure it.
			continue
		}
		var interval *metric.Interval
		if slices.Contains(tableMeasures, column) && len(x.Sample) >= results.LeastForInterval {
			interval = new(x.MedianInterval(0.95, seed))
		}
		stats = append(stats, stat{macroKey{k.cell, k.system, column}, valuesOf(x.Sample, interval), analysis.MedianWarning(x.Sample)})
	}
	return stats
}

// valuesOf returns the statistics of a sample. The interval of the median can be nil.
func valuesOf(sample metric.Sample, interval *metric.Interval) []macroValue {
	n := len(sample)
	list := []macroValue{{"n", strconv.Itoa(n)}, {"censored", strconv.Itoa(sample.Censored())}, {"median", formatNumber(sample.Median(), "censored")}, {"mean", formatNumber(sample.Mean(), "censored")}}
	if interval != nil {
		list = append(list, macroValue{"low", formatNumber(interval.Low, "censored")}, macroValue{"high", formatNumber(interval.High, "censored")})
	}
	if n >= results.LeastForTails {
		list = append(list, macroValue{"p5", formatNumber(sample.Quantile(0.05), "censored")}, macroValue{"p95", formatNumber(sample.Quantile(0.95), "censored")})
	}
	if metric.Supports(n, 0.99) {
		list = append(list, macroValue{"p99", formatNumber(sample.Quantile(0.99), "censored")})
	}
	return list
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
