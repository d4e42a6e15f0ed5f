package cli

import (
	"fmt"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"raftzab/bench/metric"
	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/scenario"
	"raftzab/internal/study/analysis"
	"raftzab/internal/study/runner"
	"raftzab/internal/study/unequal"
	"raftzab/internal/system/catalog"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
	"raftzab/plots/figure"
	"raftzab/results"
)

// A summaryTable is the table that the run command prints after a scenario. It has one row per cell.
type summaryTable struct {
	rows      []runner.Cell
	summaries []results.Summary // source of the numbers if the trials are not available
	builtIn   bool              // the scenario is ours, so the table may replace a median between two modes with the mean
}

// hasNoMeaning reports whether an expression counts failures of a kind of operation that a cell does not have.
func hasNoMeaning(text string, w *run.Workload) bool {
	return w.Reads == 0 && strings.Contains(text, "reads_failed") || w.Reads == 1 && strings.Contains(text, "writes_failed")
}

// storedMedian returns the value of an expression from the summaries of one cell. These have only medians.
func storedMedian(text string, summaries []results.Summary) (verdict.Value, error) {
	for _, s := range summaries {
		if text == "median("+s.Measure+")" {
			orCensored := func(x results.Number) float64 { // the file has an empty field for a censored value
				if !analysis.Finite(x) {
					return math.Inf(1)
				}
				return float64(x)
			}
			v := verdict.Value{X: orCensored(s.Median), N: s.N, Censored: s.Censored, Warning: s.Warning}
			if s.N >= results.LeastForInterval {
				v.Interval = &metric.Interval{Low: orCensored(s.Low), High: orCensored(s.High)}
			}
			return v, nil
		}
	}
	return verdict.Value{}, verdict.ErrAbsent
}

// dataColumns computes the data columns of the table. If verbose is false, it stops when the columns fill a
// line. If data is nil, the numbers come from the summaries.
func (t *summaryTable) dataColumns(s *scenario.Scenario, data *verdict.Data, verbose bool) (all []terminal.Column) {
	scope := verdict.Scope{Columns: s.Asked(), Reads: s.Reads(), Regions: s.Regions()}
	for _, r := range t.rows {
		scope.Cells = append(scope.Cells, verdict.Cell(r.ID))
	}
	summaries := map[string][]results.Summary{}
	for _, s := range t.summaries {
		key := analysis.ID{Mode: s.Mode, Case: s.Case, System: s.System, Swept: s.Swept}.Key()
		summaries[key] = append(summaries[key], s)
	}
	watched := scope
	watched.Watched = true
	n, censored := make([]int, len(t.rows)), make([]int, len(t.rows))
	var sizes [][]int // for each column and row, the number of trials that have a value
	for queue := measuresOf(s); len(queue) > 0; queue = queue[1:] {
		x := queue[0]
		if !verbose && !x.required && !x.attached && terminal.TableWidth(all) > terminal.Width {
			continue
		}
		text := x.expression
		c := terminal.Column{Header: x.heading, Name: text, Required: x.required, Attached: x.attached, Texts: make([]string, len(t.rows))}
		if verbose {
			c.Header = text
		}
		if results.ColumnOf(text).Name != "" {
			c.Texts = t.commonTexts(text)
			all, sizes = append(all, c), append(sizes, make([]int, len(t.rows)))
			continue
		}
		m, err := verdict.CompileMeasure(text, scope)
		if err != nil { // the scenario has no such column
			continue
		}
		_, notObservable := verdict.CompileMeasure(text, watched) // non-nil if trials with the key observe lack the measure
		sizes = append(sizes, make([]int, len(t.rows)))
		for i := range t.rows {
			cell := &scope.Cells[i]
			if set := &t.rows[i].Spec.Settings; notObservable != nil && set.Observe > 0 && !x.required || hasNoMeaning(text, &set.Workload) {
				continue
			}
			v, err := storedMedian(text, summaries[t.rows[i].Key()])
			if data != nil {
				settings := append([]results.Setting{{Key: "case", Value: cell.Case}}, cell.Swept...) // these find the cell without a search
				v, err = m.Value(data, &verdict.Series{System: cell.System, Settings: settings, Where: func(o *verdict.Cell) bool { return o == cell }}, s.Seed)
			}
			if err != nil || strings.HasPrefix(text, "quantile") && v.N < results.LeastForTails { // too few trials have a value
				continue
			}
			c.Texts[i] = withModesSign(number.Estimate(v.X, v.Interval), v.Warning)
			n[i] = max(n[i], v.N+v.Unfinished)
			if x.required || !latencyColumn.MatchString(text) { // the failures of requests would seem to concern the other columns
				censored[i] = max(censored[i], v.Censored, v.Unfinished)
			}
			sizes[len(all)][i] = v.N
		}
		mean := x.asMean()
		if !t.builtIn || data == nil || !hasModesSign(c) || mean.is(x) || slices.Max(censored) > 0 { // censored trials have no mean
			all = append(all, c)
			continue
		}
		sizes = sizes[:len(all)]
		if !slices.ContainsFunc(measuresOf(s), mean.is) {
			queue = slices.Insert(queue, 1, mean)
		}
	}
	return append(t.countColumns(all, n, censored, sizes), all...)
}

var latencyColumn = regexp.MustCompile(`\b(commit|read)_p\d+_ms\b`)

// countColumns returns the columns that count the trials of each cell. It also marks each number in all that only
// some trials have. The argument sizes holds the number of these trials, by column and row.
func (t *summaryTable) countColumns(all []terminal.Column, n, censored []int, sizes [][]int) []terminal.Column {
	counts := []terminal.Column{{Header: "n"}, {Header: "censored"}, {Header: "stayed"}, {Header: "no leader"}, {Header: "no fault"},
		{Header: "outside"}, {Header: "violated"}, {Header: "failed"}}
	for i, r := range t.rows {
		stayed, trials := 0, r.Select(false) // the rows that elect_ms comes from
		for _, t := range trials {
			if t.LeaderStayed == 1 && r.Spec.Settings.Observe == 0 {
				stayed, n[i] = stayed+1, len(trials)
			}
		}
		for k, c := range all {
			if size := sizes[k][i]; size > 0 && size < n[i] {
				c.Texts[i] += fmt.Sprintf(" n=%d", size)
			}
		}
		leaderless := r.Count(func(t *results.Trial) bool { return t.Leader == 0 })
		outside := r.Count(func(t *results.Trial) bool { return t.Outside > 0 })
		violated := r.Count(func(t *results.Trial) bool { return t.Outcome == results.Violated })
		for j, count := range []int{n[i], censored[i], stayed, leaderless, r.Count((*results.Trial).LacksFault), outside, violated, r.Failed} {
			text := ""
			if count > 0 && j == 0 {
				text = formatTrialCount(count, r.Disturbed)
			} else if count > 0 {
				text = fmt.Sprint(count)
			}
			counts[j].Texts = append(counts[j].Texts, text)
		}
	}
	return counts
}

// commonTexts returns the most frequent value of a column with texts, for each cell. If a cell has other values too,
// the frequency follows.
func (t *summaryTable) commonTexts(name string) (texts []string) {
	for _, r := range t.rows {
		counts, common, n := map[string]int{}, "", 0
		for _, row := range r.Select(results.ColumnOf(name).Probes) {
			if text := fmt.Sprint(row.Value(name)); text != "" && text != "NaN" {
				counts[text]++
				n++
			}
		}
		for _, text := range slices.Sorted(maps.Keys(counts)) {
			if counts[text] > counts[common] {
				common = text
			}
		}
		if counts[common] < n {
			common += fmt.Sprintf(" (%d of %d)", counts[common], n)
		}
		texts = append(texts, common)
	}
	return texts
}

// modesSign follows a median that lies between two modes, and modesNote explains it.
const (
	modesSign = "~"
	modesNote = "warning: a median with ~ lies " + analysis.BetweenModes + ". " + analysis.ModesAdvice +
		` Prefer the mean, for instance with y = "mean(elect_ms)" in a [[figure]].`
)

func withModesSign(median, warning string) string {
	if warning != "" {
		return median + modesSign
	}
	return median
}

func hasModesSign(c terminal.Column) bool {
	return slices.ContainsFunc(c.Texts, func(text string) bool { return strings.Contains(text, modesSign) })
}

const disturbedNote = "!: other work on this machine disturbed trials, so times can be too long"

// columnNotes explain the columns that only some tables have. The notes are printed even without --verbose.
var columnNotes = map[string]string{
	"censored":  "trials that reached the time limit, or whose latency falls on a failed request; their times count as longer than all others",
	"no fault":  "trials whose fault found no target; they are left out",
	"stayed":    "trials in which the leader stayed, so no election was measured",
	"no leader": "trials without a leader before the fault or the clients, so nothing was measured",
	"outside":   "trials in which a running server did not serve during the last third of observe",
	"violated":  "trials in which an invariant was violated; they are included in n if they were measured",
	"failed":    "trials that ended with an error, such as the exit of a server; they are not included in n",
}

// print writes the table and the notes that explain it. If verbose is true, it writes all columns and their
// descriptions. It returns the data columns that it has printed.
func (t *summaryTable) print(out io.Writer, s *scenario.Scenario, data []terminal.Column, verbose bool) (printed []terminal.Column) {
	fmt.Fprintln(out)
	terminal.PrintWrapped(out, scenarioHeading(s))
	if len(t.rows) == 0 {
		return nil
	}
	var cells []*run.Cell
	for _, r := range t.rows {
		cells = append(cells, r.Spec)
	}
	var table strings.Builder
	printed = terminal.PrintTable(&table, cellColumns(cells, verbose), data, verbose)
	io.WriteString(out, table.String())
	if strings.Contains(table.String(), " [") {
		fmt.Fprintln(out, "in brackets: 95 % intervals, if their ends differ")
	}
	if slices.ContainsFunc(data, hasModesSign) && strings.Contains(table.String(), modesSign) {
		terminal.PrintWrapped(out, modesNote)
	}
	if strings.Contains(table.String(), " n=") {
		fmt.Fprintln(out, "n=: only so many trials have this value")
	}
	if slices.ContainsFunc(t.rows, func(r runner.Cell) bool { return r.Disturbed > 0 }) {
		fmt.Fprintln(out, disturbedNote)
	}
	var names []string // data file columns that the table uses
	for _, c := range data {
		switch text := columnNotes[c.Header]; {
		case c.Empty():
		case text != "":
			terminal.PrintWrapped(out, c.Header+": "+text)
		default:
			names = append(names, strings.FieldsFunc(c.Name, isOutsideName)...)
		}
	}
	if i := slices.IndexFunc(t.rows, func(r runner.Cell) bool { return catalog.IsModel(r.System, r.Mode) }); i >= 0 {
		terminal.PrintWrapped(out, catalog.ModelNote(t.rows[i].System))
	}
	for _, c := range results.Columns {
		if verbose && slices.Contains(names, c.Name) {
			terminal.PrintWrapped(out, c.Name+": "+c.Doc)
		}
	}
	return printed
}

// printProducts prints the versions of the live products that a results folder has. It also prints notes on
// how the systems differ in their settings, and in the work that they do.
func printProducts(out io.Writer, dir string, data []terminal.Column) {
	d, err := results.Describe(dir)
	if err != nil {
		return // unlikely, because the run has just written the folder
	}
	live := figure.MeasuredIn(d, nil)
	if text := figure.Versions(live); text != "" {
		terminal.PrintWrapped(out, "measured: "+text)
	}
	var heads []string
	for _, c := range data {
		heads = append(heads, c.Name)
	}
	var cells []*results.Cell
	for i := range d.Manifest.Cells {
		cells = append(cells, &d.Manifest.Cells[i])
	}
	for _, text := range unequal.Notes(cells, heads) {
		terminal.PrintWrapped(out, text)
	}
	if text := figure.SpeedNote(heads, live); text != "" {
		terminal.PrintWrapped(out, text)
	}
}

// formatTrialCount formats a number of trials. It appends "!" if some trials were disturbed.
func formatTrialCount(n, disturbed int) string {
	if disturbed > 0 {
		return fmt.Sprintf("%d!", n)
	}
	return fmt.Sprint(n)
}

// isOutsideName reports whether a character cannot be part of a column's name.
func isOutsideName(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
