package cli

import (
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"raftzab/bench/metric"
	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/runner"
	"raftzab/internal/scenario"
	"raftzab/plots/figure"
	"raftzab/results"
)

// A summaryTable is the table that the run command prints after a scenario. It has one row per cell.
type summaryTable struct {
	rows      []runner.Cell
	summaries []results.Summary // source of the numbers if the trials are not available
}

// defaultExpressions lists the default columns of the table, most important first. They follow the columns
// that come from the scenario's figures. A table omits a column if no cell has a value for it.
var defaultExpressions = []string{
	"median(elect_ms)", "median(outage_ms)", "median(join_ms)", "median(throughput_ops_s)", "mean(stale)", "median(up)",
	"median(leader_changes)", "median(overlap_ms)", "median(commit_p50_ms)", "median(read_p50_ms)",
	"share(rounds > 1)", "median(votes)", "median(messages)", "share(best_leader == 1)",
	"share(split_votes > 0)", "share(refused_rounds > 0)", "median(detect_ms)", "median(vote_ms)", "median(activate_ms)",
	"quantile(elect_ms, 0.95)", "quantile(outage_ms, 0.95)", "quantile(join_ms, 0.95)",
	"share(finalize_restarts > 0)", "share(connect_retries > 0)", "share(votes_unheard > 0)", "share(overlap_ms > 0)", "max(overlap_ms)",
	"mean(reads_failed)", "mean(writes_failed)", "share(stale > 0)", "max(k_max)", "median(t_p99_ms)", "max(t_max_ms)",
	"median(apply_lag_p50_ms)", "median(apply_lag_p95_ms)", "median(terms)", "max(leader_changes)", "median(down_ms)", "min(up)",
	"share(settled == 'stable')", "share(settled == 'livelock')", "share(settled == 'deadlock')",
}

// singleColumnExpr matches expressions such as "votes", "median(votes)" and "24 * mean(terms)". It does not
// match n(), because the table would then show n twice.
var singleColumnExpr = regexp.MustCompile(`^(\w+)$|^(?:[\d.]+ ?\* ?)?\w{3,}\([^()]+\)$`)

// tableExpressions returns the expressions that are evaluated for each cell. Expressions from the scenario's
// figures come first. The table shows the first numRequired expressions even if they do not fit in a line.
// These are the numbers of the default figures of a workload, none of which can stand for the others.
func tableExpressions(s *scenario.Scenario) (all []string, numRequired int) {
	var texts []string
	for _, f := range s.Figures() {
		texts = append(append(texts, f.Y), f.Measures...)
	}
	ofFigures := len(texts)
	declared, _ := figure.Read(string(s.Text)) // a scenario that was loaded is valid TOML
	required := declared.Figures == nil && slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Clients > 0 })
	for _, c := range results.Columns { // the columns that the scenario names come next
		if c.Group == "columns" && c.Numeric && slices.Contains(s.Asked(), c.Name) {
			texts = append(texts, c.Name)
		}
	}
	texts = append(texts, defaultExpressions...)
	for i, text := range texts {
		m := singleColumnExpr.FindStringSubmatch(text)
		if mean := "mean(" + text + ")"; slices.Contains(defaultExpressions, mean) { // the median hides rare events
			text = mean
		} else if m != nil && m[1] != "" {
			text = "median(" + text + ")"
		}
		if m != nil && !slices.Contains(all, text) {
			all = append(all, text)
		}
		if required && i < ofFigures {
			numRequired = len(all)
		}
	}
	return all, numRequired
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
			v := verdict.Value{X: orCensored(s.Median), N: s.N, Censored: s.Censored}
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
func (t *summaryTable) dataColumns(s *scenario.Scenario, data *verdict.Data, verbose bool) (all []column) {
	scope := verdict.Scope{Columns: s.Asked(), Reads: s.Reads(), Watched: len(t.rows) > 0}
	for _, r := range t.rows {
		scope.Cells = append(scope.Cells, verdict.Cell(r.ID))
		scope.Watched = scope.Watched && r.Spec.Settings.Observe > 0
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
	texts, numRequired := tableExpressions(s)
	for k, text := range texts {
		m, err := verdict.CompileMeasure(text, scope)
		if err != nil { // the scenario has no such column
			continue
		}
		_, notObservable := verdict.CompileMeasure(text, watched) // non-nil if trials with the key observe lack the measure
		c := column{header: text, required: k < numRequired, texts: make([]string, len(t.rows)), numbers: map[string][]float64{}}
		sizes = append(sizes, make([]int, len(t.rows)))
		for i := range t.rows {
			cell := &scope.Cells[i]
			if x := &t.rows[i].Spec.Settings; notObservable != nil && x.Observe > 0 || hasNoMeaning(text, &x.Workload) {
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
			c.texts[i] = formatFourDigits(v.X)
			if v.Interval != nil {
				c.texts[i] += fmt.Sprintf(" [%s, %s]", formatFourDigits(v.Interval.Low), formatFourDigits(v.Interval.High))
			}
			n[i], censored[i] = max(n[i], v.N), max(censored[i], v.Censored)
			sizes[len(all)][i] = v.N
			name := catalog.NameIn(cell.System, cell.Mode)
			c.numbers[name] = append(c.numbers[name], v.X)
		}
		all = append(all, c)
		if !verbose && k+1 >= numRequired && tableWidth(all) > lineWidth {
			break
		}
	}
	counts := []column{{header: "n"}, {header: "censored"}, {header: "stayed"}, {header: "no leader"}, {header: "outside"}, {header: "violated"}, {header: "failed"}}
	for i, r := range t.rows {
		stayed, trials := 0, r.Select(false) // the rows that elect_ms comes from
		for _, t := range trials {
			if t.LeaderStayed == 1 && r.Spec.Settings.Observe == 0 {
				stayed, n[i] = stayed+1, len(trials)
			}
		}
		for k, c := range all {
			if size := sizes[k][i]; size > 0 && size < n[i] {
				c.texts[i] += fmt.Sprintf(" n=%d", size)
			}
		}
		leaderless := r.Count(func(t *results.Trial) bool { return t.Leader == 0 })
		outside := r.Count(func(t *results.Trial) bool { return t.Outside > 0 })
		violated := r.Count(func(t *results.Trial) bool { return t.Outcome == results.Violated })
		for j, count := range []int{n[i], censored[i], stayed, leaderless, outside, violated, r.Failed} {
			text := ""
			if count > 0 && j == 0 {
				text = formatTrialCount(count, r.Disturbed)
			} else if count > 0 {
				text = fmt.Sprint(count)
			}
			counts[j].texts = append(counts[j].texts, text)
		}
	}
	return append(counts, all...)
}

// formatFourDigits formats a number with four significant digits. From 1000 upwards it rounds to a whole number.
func formatFourDigits(x float64) string {
	switch {
	case math.IsInf(x, 1):
		return "censored"
	case math.Abs(x) >= 1000:
		return fmt.Sprintf("%.0f", x)
	}
	return fmt.Sprintf("%.4g", x)
}

var wordPattern = regexp.MustCompile(`\w+`)

// columnNotes explain the columns that only some tables have. The notes are printed even without --verbose.
var columnNotes = map[string]string{
	"censored":  "trials that reached the time limit; they count as longer than all others",
	"stayed":    "trials in which the leader stayed, so they have no elect_ms",
	"no leader": "trials without a leader before the fault, so no election was measured",
	"outside":   "trials in which a running server did not serve during the last third of observe",
	"violated":  "trials in which an invariant was violated; they are included in n if they were measured",
	"failed":    "trials that failed because of this machine or its servers; they are not included in n",
}

// print writes the table and the notes that explain it. If verbose is true, it writes all columns and their
// descriptions.
func (t *summaryTable) print(out io.Writer, s *scenario.Scenario, data []column, verbose bool) {
	fmt.Fprintln(out)
	printWrapped(out, s.Name+": "+s.Question)
	if len(t.rows) == 0 {
		return
	}
	var cells []*run.Cell
	for _, r := range t.rows {
		cells = append(cells, r.Spec)
	}
	var table strings.Builder
	printTable(&table, cellColumns(cells, verbose), data, verbose)
	io.WriteString(out, table.String())
	if strings.Contains(table.String(), " [") {
		fmt.Fprintln(out, "in brackets: 95 % intervals")
	}
	if strings.Contains(table.String(), " n=") {
		fmt.Fprintln(out, "n=: only so many trials have this value")
	}
	if slices.ContainsFunc(t.rows, func(r runner.Cell) bool { return r.Disturbed > 0 }) {
		fmt.Fprintln(out, "!: other work on this machine disturbed trials, also when repeated, so times can be too long")
	}
	var names []string // data file columns that the table uses
	for _, c := range data {
		switch text := columnNotes[c.header]; {
		case c.empty():
		case text != "":
			fmt.Fprintf(out, "%s: %s\n", c.header, text)
		default:
			names = append(names, wordPattern.FindAllString(c.header, -1)...)
		}
	}
	if i := slices.IndexFunc(t.rows, func(r runner.Cell) bool { return catalog.IsModel(r.System, r.Mode) }); i >= 0 {
		printWrapped(out, catalog.ModelNote(t.rows[i].System))
	}
	if text := timeoutNote(t.rows, verbose); text != "" {
		printWrapped(out, text)
	}
	for _, c := range results.Columns {
		if verbose && slices.Contains(names, c.Name) {
			printWrapped(out, c.Name+": "+c.Doc)
		}
	}
}

// printProducts prints the versions of the live products that a results folder has. It also prints a note on
// how the products differ in the work that they do.
func printProducts(out io.Writer, dir string, data []column) {
	d, err := results.Describe(dir)
	if err != nil {
		return // unlikely, because the run has just written the folder
	}
	live := figure.MeasuredIn(d, nil)
	if text := figure.Versions(live); text != "" {
		printWrapped(out, "measured: "+text)
	}
	var heads []string
	for _, c := range data {
		heads = append(heads, c.header)
	}
	if text := figure.SpeedNote(heads, live); text != "" {
		printWrapped(out, text)
	}
}

// formatOneLine summarizes a scenario in one line. The line shows the range of the first measure for each
// system, and then the verdicts. Systems that do not fit in the line are omitted.
func (t *summaryTable) formatOneLine(s *scenario.Scenario, data []column, verdicts []results.Verdict) string {
	suffix := ""
	for _, kind := range []string{results.Holds, results.Limited, results.Refuted, results.Undecided} {
		var claims []string
		for _, v := range verdicts {
			if v.Verdict == kind && !slices.Contains(claims, v.Claim) {
				claims = append(claims, v.Claim)
			}
		}
		if claims != nil {
			suffix += "; " + kind + ": " + strings.Join(claims, " ")
		}
	}
	line := fmt.Sprintf("%-21s", s.Name)
	first := slices.IndexFunc(data, func(c column) bool { return len(c.numbers) > 0 })
	if first < 0 && slices.ContainsFunc(data, func(c column) bool { return c.header == "stayed" && !c.empty() }) {
		return line + " the leader stayed" + suffix
	}
	if first < 0 {
		return line + " no measurement" + suffix
	}
	name, fits := line, false
	line += " " + data[first].header
	var systems []string
	for _, r := range t.rows {
		system := catalog.NameIn(r.System, r.Mode)
		x := data[first].numbers[system]
		if x == nil || slices.Contains(systems, system) {
			continue
		}
		systems = append(systems, system)
		text := " " + system + " " + formatFourDigits(slices.Min(x))
		if high := formatFourDigits(slices.Max(x)); !strings.HasSuffix(text, " "+high) {
			text += "-" + high
		}
		if len(systems) > 1 {
			text = "," + text
		}
		if utf8.RuneCountInString(line+text+suffix) <= lineWidth {
			line, fits = line+text, true
		}
	}
	if !fits {
		return name + " " + strings.TrimPrefix(suffix, "; ")
	}
	return line + suffix
}

// formatTrialCount formats a number of trials. It appends "!" if some trials were disturbed.
func formatTrialCount(n, disturbed int) string {
	if disturbed > 0 {
		return fmt.Sprintf("%d!", n)
	}
	return fmt.Sprint(n)
}
