package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/experiments"
	"raftzab/internal/study/analysis"
	"raftzab/internal/study/runner"
	"raftzab/internal/tests/need"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal/terminaltest"
	"raftzab/results"
)

// newRow returns the row of a trial that ran with or without probing clients.
func newRow(outcome results.Outcome, probed bool, elect, outage, rounds results.Number) results.Trial {
	t := results.NewTrial()
	t.Outcome, t.Probed, t.ElectMS, t.OutageMS, t.Rounds = outcome, probed, elect, outage, rounds
	return t
}

// formatSummary returns the printed summary of one cell, with two spaces between columns.
func formatSummary(cell run.Cell, disturbed int, trials ...[]results.Trial) string {
	of, data := runner.Cell{Spec: &cell, Cell: &analysis.Cell{ID: runner.IDOf(&cell)}}, verdict.Data{}
	of.Disturbed = disturbed
	for i, rows := range trials {
		rows = slices.Clone(rows)
		for j := range rows {
			rows[j].Trial, rows[j].System, rows[j].Mode, rows[j].Case = i, cell.System, string(cell.Mode), cell.Case
			of.Add(&rows[j])
		}
		data.Add(rows...)
	}
	t, s := summaryTable{rows: []runner.Cell{of}}, &experiments.Scenario{Name: "test", Seed: 1, Cells: []run.Cell{cell}}
	columns := t.dataColumns(s, &data, false)
	var out bytes.Buffer
	t.print(&out, s, columns, false)
	return terminaltest.JoinHeaders(out.String())
}

func table(trials ...[]results.Trial) string {
	return formatSummary(run.Cell{System: "raft", Mode: run.Sim, Case: "crash"}, 0, trials...)
}

func wantLines(t *testing.T, text string, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if !strings.Contains(text, line+"\n") {
			t.Errorf("no line %q in\n%s", line, text)
		}
	}
}

func TestSummaryTakesEachColumnFromTheRightPass(t *testing.T) {
	none := results.None
	ok := []results.Trial{newRow(results.OK, false, 100, none, 1), newRow(results.OK, true, 900, 110, 5)}
	late := []results.Trial{newRow(results.OK, false, 100, none, 2), newRow(results.Censored, true, 900, none, 5)}
	never := []results.Trial{newRow(results.Censored, false, none, none, none), newRow(results.OK, true, 900, 110, 5)}
	wantLines(t, table(ok, ok, late), "system  n  censored  median time to a new leader (ms)  median time until a write succeeds (ms)  share with more than one round", "raft  3  1  100  110  0.333",
		"censored: trials that reached the time limit, or whose latency falls on a failed request; their")
	wantLines(t, table(ok, ok, never), "raft  3  1  100  censored n=1  censored n=1  censored n=1") // the other trials report no phases
	live := []results.Trial{newRow(results.OK, true, 400, 410, 1)}
	wantLines(t, table(live, live), "system  n  median time to a new leader (ms)  median time until a write succeeds (ms)  share with more than one round", "raft  2  400  410  0")
	unprobed := []results.Trial{newRow(results.OK, false, 400, none, none)}
	wantLines(t, table(unprobed), "system  n  median time to a new leader (ms)", "raft  1  400")
}

func TestSummaryDropsNoTrialSilently(t *testing.T) {
	none := results.None
	bad := []results.Trial{newRow(results.Violated, false, 100, none, 1), newRow(results.Violated, true, none, none, none)}
	failed := []results.Trial{newRow(results.Failed, true, none, none, none)}
	spared := []results.Trial{newRow(results.OK, false, none, none, none)} // no fault hit the leader
	wantLines(t, table(bad, bad, failed, spared), "system  n  violated  failed  median time to a new leader (ms)  share with more than one round", "raft  2  2  1  100  0",
		"violated: trials in which an invariant was violated; they are included in n if they were measured",
		"failed: trials that ended with an error, such as the exit of a server; they are not included in n")
	wantLines(t, table(failed), "system  failed", "raft  1")
}

// A trial without a leader at the time of the fault does not count as censored.
func TestSummarySaysThatThereWasNoLeader(t *testing.T) {
	idle := []results.Trial{newRow(results.Censored, false, results.None, results.None, results.None)}
	idle[0].Leader = 0
	wantLines(t, table(idle, idle), "no leader: trials without a leader before the fault or the clients, so nothing was measured")
}

func TestSummaryMarksDisturbedTrials(t *testing.T) {
	row := []results.Trial{newRow(results.OK, true, 100, 110, 1)}
	wantLines(t, formatSummary(run.Cell{System: "raft", Mode: run.Live}, 1, row, row), "raft  2!  100  110  0",
		"!: other work on this machine disturbed trials, so times can be too long")
}

// The table silently omits an expression that does not compile, so this test must find such mistakes.
func TestDefaultExpressionsCompile(t *testing.T) {
	for _, text := range defaultExpressions {
		scope := verdict.Scope{Cells: []verdict.Cell{{Mode: "sim", System: "zab"}}, Columns: []string{"*"}}
		_, ended := verdict.CompileMeasure(text, scope)
		scope.Watched = true
		if _, err := verdict.CompileMeasure(text, scope); err != nil && ended != nil {
			t.Errorf("the default expression %s does not compile: %v with observe, and %v without", text, err, ended)
		}
	}
}

func TestTheSummaryWarnsIfTimeoutsDiffer(t *testing.T) {
	dir := t.TempDir()
	text := minimalScenario + "[[fault]]\nat = \"2s\"\nkind = \"power-off\"\ntarget = \"leader\"\n"
	for name, c := range map[string]struct {
		text  string
		warns bool
	}{"given": {text, true}, "matched": {"timeouts = \"matched\"\n" + text, false}} {
		path := filepath.Join(dir, name+".toml")
		writeFile(t, path, c.text)
		if out := mustRun(t, "run", path, "--out", dir); strings.Contains(out, "timeouts differ (150ms-300ms in Raft, but 10s in Zab)") != c.warns {
			t.Errorf("with %s timeouts, want a warning about different timeouts: %t; the output is\n%s", name, c.warns, out)
		}
	}
}

// The output of a run fits into a terminal, and has no empty column.
func TestRunOutputFitsTheTerminal(t *testing.T) {
	need.Slow(t)
	writeSmallFile(t, strings.Replace(claimsScenario, "trials = 3", "trials = 8", 1)+"[sweep]\n\"network.loss\" = [0, 0.1]\n")
	writeFile(t, "other.toml", smallScenario)
	one, both := mustRun(t, "run", "small.toml"), mustRun(t, "run", "small.toml", "other.toml", "--force")
	for line := range strings.Lines(one + both) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 100 {
			t.Errorf("%d characters: %s", n, line)
		}
	}
	_, table, _ := strings.Cut(one, "\nsystem ")
	var rows [][]string
	for line := range strings.Lines("system " + table) {
		if row := regexp.MustCompile(` {2,}`).Split(strings.TrimSpace(line), -1); rows == nil || len(row) == len(rows[0]) {
			rows = append(rows, row)
		}
	}
	if len(rows) != 1+12 || len(rows[0]) < 6 {
		t.Fatalf("no table of 12 cells in\n%s", one)
	}
	for i, head := range rows[0] {
		if !slices.ContainsFunc(rows[1:], func(row []string) bool { return row[i] != "-" }) {
			t.Errorf("the column %s is empty in\n%s", head, one)
		}
	}
	if lines := strings.Split(both, "\n"); len(lines) != 5 || !strings.HasPrefix(lines[0], "small ") || !strings.HasPrefix(lines[1], "other ") {
		t.Errorf("want a line for each scenario, and two that say where to look:\n%s", both)
	}
}

// The terminal, the summary, a comparison and the paper show the same median of a column.
func TestOneRunHasOneMedianForAColumn(t *testing.T) {
	t.Chdir(t.TempDir())
	out := mustRun(t, "run", "election-latency", "--mode", "sim", "--systems", "raft", "--case", "crash", "--trials", "21", "--verbose")
	dir := filepath.Join("results", "election-latency")
	summaries, err := results.ReadSummaries(dir)
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(summaries, func(s results.Summary) bool { return s.Measure == "elect_ms" })
	s := summaries[i]
	if want := number.StoredEstimate(s.Median, s.Low, s.High); !strings.Contains(out, want) {
		t.Errorf("the summary has %s, but the terminal has\n%s", want, out)
	}
	median := fmt.Sprintf("%.4g", s.Median)
	withoutLaTeX(t)
	mustRun(t, "paper", "results")
	var compared struct{ Cells []analysis.Ratio }
	if err := json.Unmarshal([]byte(mustRun(t, "compare", dir, dir, "--measures", "elect_ms", "--json")), &compared); err != nil {
		t.Fatal(err)
	}
	for where, text := range map[string]string{
		"comparison": fmt.Sprintf("%.4g", compared.Cells[0].A.Median),
		"paper":      regexp.MustCompile(`elect_ms/median\}.*`).FindString(string(read(t, "results/paper/numbers/election-latency.tex"))),
	} {
		if !strings.Contains(text, median) {
			t.Errorf("the summary has the median %s, but the %s has\n%s", median, where, text)
		}
	}
}

func TestSummaryCountsTrialsInWhichTheLeaderStayed(t *testing.T) {
	stayed := newRow(results.OK, false, results.None, results.None, results.None)
	stayed.LeaderStayed = 1
	text := table([]results.Trial{stayed}, []results.Trial{stayed}, []results.Trial{newRow(results.OK, false, 200, results.None, results.None)})
	wantLines(t, text, "raft  3  2  200 n=1", "n=: only so many trials have this value")
}

func TestAFaultWithoutEffectGetsAWarning(t *testing.T) {
	cell := run.Cell{System: "raft", Mode: run.Sim, Settings: run.Settings{Faults: make([]run.FaultSpec, 2)}}
	c := runner.Cell{Spec: &cell, Cell: &analysis.Cell{ID: runner.IDOf(&cell)}}
	c.Add(&results.Trial{Trial: 0, IdleFaults: "1"})
	c.Add(&results.Trial{Trial: 1})
	var out bytes.Buffer
	printIdleFaults(&out, &runner.Measurement{Cells: []runner.Cell{c}}, "warning")
	if text := out.String(); !strings.HasPrefix(text, "warning: fault[1] had no effect in 1 of 2 trials") || strings.Contains(text, "fault[0]") {
		t.Errorf("output = %q, want a warning only about fault[1], in 1 of 2 trials", text)
	}
}

func TestSummaryHasTheMostFrequentValueOfARequestedText(t *testing.T) {
	var trials [][]results.Trial
	for _, answer := range []string{"refused", "unknown", "unknown"} {
		row := newRow(results.OK, true, 100, results.None, results.None)
		row.MinorityWrite = answer
		trials = append(trials, []results.Trial{row})
	}
	cell := run.Cell{System: "raft", Mode: run.Sim, Settings: run.Settings{Columns: []string{"minority_write"}}}
	wantLines(t, formatSummary(cell, 0, trials...), "raft  3  unknown (2 of 3)  100")
}

func TestOneLineHasTheQuestionAndEachClaimOnce(t *testing.T) {
	m := &runner.Measurement{Scenario: &experiments.Scenario{Name: "x", Question: "Is it\nso?"}, Cells: []runner.Cell{{Spec: &run.Cell{}}}, Verdicts: []results.Verdict{
		{Claim: "R1", Verdict: results.Holds}, {Claim: "R2", Verdict: results.Holds}, {Claim: "R1", Verdict: results.Refuted}, {Claim: "R3", Verdict: results.NotMeasured},
	}}
	if got := oneLine(formatOneLine(m)); got != "x Is it so? [holds: R2; parts have different verdicts: R1]" {
		t.Errorf("line = %q, want the question, R2 as holding, and R1 with different verdicts", got)
	}
	m.Interrupted = true
	if got := oneLine(formatOneLine(m)); got != "x Is it so? [interrupted]" {
		t.Errorf("line of an interrupted run = %q, want the question and [interrupted]", got)
	}
}

func TestARequestedColumnIsShownForTrialsOfFixedLength(t *testing.T) {
	row := newRow(results.OK, false, 100, results.None, results.None)
	row.FollowMS = 1611
	cell := run.Cell{System: "raft", Mode: run.Sim, Settings: run.Settings{Observe: 1, Columns: []string{"follow_ms"}}}
	wantLines(t, formatSummary(cell, 0, []results.Trial{row}), "system  n  median time until all servers follow (ms)", "raft  1  1611")
}
