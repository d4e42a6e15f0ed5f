package cli

import (
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/runner"
	"raftzab/internal/scenario"
	"raftzab/plots/figure"
	"raftzab/results"
)

// A summary is the cells of a scenario, as they are printed at the end of a run.
type summary struct{ rows []runner.Cell }

// usual are the numbers that are printed after those of the scenario's figures, the most
// important first. A table has those that its cells can have.
var usual = []string{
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

// ofOne matches a column, and a number of one column other than n(), which all tables have.
// The number may have a factor.
var ofOne = regexp.MustCompile(`^(\w+)$|^(?:[\d.]+ ?\* ?)?\w{3,}\([^()]+\)$`)

// numbersOf returns the expressions that are evaluated for each cell: first those of the scenario's figures.
func numbersOf(s *scenario.Scenario) (all []string) {
	var texts []string
	for _, f := range runner.Figures(s) {
		texts = append(append(texts, f.Y), f.Measures...)
	}
	texts = append(texts, usual...)
	for _, c := range results.Columns { // summarized columns that usual lacks come last
		if c.Summary > 0 && !slices.ContainsFunc(usual, func(text string) bool { return slices.Contains(word.FindAllString(text, -1), c.Name) }) {
			texts = append(texts, c.Name)
		}
	}
	for _, text := range texts {
		m := ofOne.FindStringSubmatch(text)
		if m != nil && m[1] != "" {
			text = "median(" + text + ")"
		}
		if m != nil && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// columns returns the data of the table; without verbose, only as much as can fit.
func (t *summary) columns(s *scenario.Scenario, data *verdict.Data, verbose bool) (all []column) {
	scope := verdict.Scope{Columns: s.Asked(), Reads: s.Reads(), Watched: len(t.rows) > 0}
	for _, r := range t.rows {
		scope.Cells = append(scope.Cells, verdict.Cell(r.ID))
		scope.Watched = scope.Watched && r.Spec.Settings.Observe > 0
	}
	watched := scope
	watched.Watched = true
	n, censored := make([]int, len(t.rows)), make([]int, len(t.rows))
	for _, text := range numbersOf(s) {
		m, err := verdict.CompileMeasure(text, scope)
		if err != nil { // the scenario has no such column
			continue
		}
		_, no := verdict.CompileMeasure(text, watched) // it says nothing of trials that last a stated time
		c := column{head: text, texts: make([]string, len(t.rows)), numbers: map[string][]float64{}}
		for i := range t.rows {
			cell := &scope.Cells[i]
			if x := &t.rows[i].Spec.Settings; no != nil && x.Observe > 0 || x.Probe.Interval == 0 && strings.Contains(text, "settled") {
				continue
			}
			v, err := m.Value(data, &verdict.Series{System: cell.System, Where: func(o *verdict.Cell) bool { return o == cell }}, s.Seed)
			if err != nil || strings.HasPrefix(text, "quantile") && v.N < results.LeastForTails { // too few trials have it
				continue
			}
			if c.texts[i] = fourDigits(v.X); v.Interval != nil {
				c.texts[i] += fmt.Sprintf(" [%s, %s]", fourDigits(v.Interval.Low), fourDigits(v.Interval.High))
			}
			n[i], censored[i] = max(n[i], v.N), max(censored[i], v.Censored)
			c.numbers[cell.System] = append(c.numbers[cell.System], v.X)
		}
		if all = append(all, c); !verbose && sizeOf(all) > width {
			break
		}
	}
	counts := []column{{head: "n"}, {head: "censored"}, {head: "no leader"}, {head: "outside"}, {head: "violated"}, {head: "failed"}}
	for i, r := range t.rows {
		leaderless := r.Count(func(t *results.Trial) bool { return t.Leader == 0 })
		outside := r.Count(func(t *results.Trial) bool { return t.Outside > 0 })
		violated := r.Count(func(t *results.Trial) bool { return t.Outcome == results.Violated })
		for j, count := range []int{n[i], censored[i], leaderless, outside, violated, r.Failed} {
			text := ""
			if count > 0 && j == 0 {
				text = marked(count, r.Disturbed)
			} else if count > 0 {
				text = fmt.Sprint(count)
			}
			counts[j].texts = append(counts[j].texts, text)
		}
	}
	return append(counts, all...)
}

// fourDigits writes a number to four digits, or to a whole number.
func fourDigits(x float64) string {
	switch {
	case math.IsInf(x, 1):
		return "censored"
	case math.Abs(x) >= 1000:
		return fmt.Sprintf("%.0f", x)
	}
	return fmt.Sprintf("%.4g", x)
}

var word = regexp.MustCompile(`\w+`)

// warnings explain columns that only some tables have. A reader needs them, so they are always printed.
var warnings = map[string]string{
	"censored":  "trials that reached the time limit; they count as longer than all others",
	"no leader": "trials without a leader before the fault, so no election was measured",
	"outside":   "trials in which a running server did not serve during the last third of observe",
	"violated":  "trials in which an invariant was violated; they are included in n if they were measured",
	"failed":    "trials that failed because of this machine or its servers; they are not included in n",
}

// print writes the table, and below it what a reader of the table must know; with verbose, all that
// is known of the cells, and what the columns mean.
func (t *summary) print(out io.Writer, s *scenario.Scenario, data []column, verbose bool) {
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
	printTable(&table, cellNames(cells, verbose), data, verbose)
	io.WriteString(out, table.String())
	if strings.Contains(table.String(), " [") {
		fmt.Fprintln(out, "in brackets: 95 % intervals")
	}
	if slices.ContainsFunc(t.rows, func(r runner.Cell) bool { return r.Disturbed > 0 }) {
		fmt.Fprintln(out, "!: other work on this machine disturbed trials, also when repeated, so times can be too long")
	}
	var names []string // of columns in the data files
	for _, c := range data {
		switch text := warnings[c.head]; {
		case c.empty():
		case text != "":
			fmt.Fprintf(out, "%s: %s\n", c.head, text)
		default:
			names = append(names, word.FindAllString(c.head, -1)...)
		}
	}
	if text := timeoutsOf(t.rows, verbose); text != "" {
		printWrapped(out, text)
	}
	for _, c := range results.Columns {
		if verbose && slices.Contains(names, c.Name) {
			printWrapped(out, c.Name+": "+c.Doc)
		}
	}
}

// printProducts writes the versions of the live products in a folder, and how they differ in their work.
func printProducts(out io.Writer, dir string, data []column) {
	d, err := results.Describe(dir)
	if err != nil {
		return // the run has just written it
	}
	live := figure.MeasuredIn(d, nil)
	if text := figure.Versions(live); text != "" {
		printWrapped(out, "measured: "+text)
	}
	var heads []string
	for _, c := range data {
		heads = append(heads, c.head)
	}
	if text := figure.SpeedNote(heads, live); text != "" {
		printWrapped(out, text)
	}
}

// inOneLine is what of a scenario fits into one line: the first number, as its range for each system, and the verdicts.
func (t *summary) inOneLine(s *scenario.Scenario, data []column, verdicts []results.Verdict) string {
	end := ""
	for _, kind := range []string{results.Holds, results.Limited, results.Refuted, results.Undecided} {
		var claims []string
		for _, v := range verdicts {
			if v.Verdict == kind && !slices.Contains(claims, v.Claim) {
				claims = append(claims, v.Claim)
			}
		}
		if claims != nil {
			end += "; " + kind + ": " + strings.Join(claims, " ")
		}
	}
	line := fmt.Sprintf("%-21s", s.Name)
	first := slices.IndexFunc(data, func(c column) bool { return len(c.numbers) > 0 })
	if first < 0 {
		return line + " no measurement" + end
	}
	name, fits := line, false
	line += " " + data[first].head
	var systems []string
	for _, r := range t.rows {
		x := data[first].numbers[r.Spec.System]
		if x == nil || slices.Contains(systems, r.Spec.System) {
			continue
		}
		systems = append(systems, r.Spec.System)
		text := " " + r.Spec.System + " " + fourDigits(slices.Min(x))
		if high := fourDigits(slices.Max(x)); !strings.HasSuffix(text, " "+high) {
			text += "-" + high
		}
		if len(systems) > 1 {
			text = "," + text
		}
		if utf8.RuneCountInString(line+text+end) <= width {
			line, fits = line+text, true
		}
	}
	if !fits {
		return name + " " + strings.TrimPrefix(end, "; ")
	}
	return line + end
}

// marked is a number of trials, with a mark if some of them were disturbed.
func marked(n, disturbed int) string {
	if disturbed > 0 {
		return fmt.Sprintf("%d!", n)
	}
	return fmt.Sprint(n)
}
