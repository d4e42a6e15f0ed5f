package table

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/analysis"
	"raftzab/internal/scenario"
	"raftzab/internal/study/runner"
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
	s := &scenario.Scenario{Name: "test", Seed: 1, Cells: []run.Cell{cell}}
	var out bytes.Buffer
	PrintSummary(&out, &runner.Measurement{Scenario: s, Cells: []runner.Cell{of}, Data: &data}, Options{})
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
		"censored: trials in n that ended before a measurement did, or whose latency falls on a failed")
	never[0].States = "elect_ms>=4000 rounds>=1"
	wantLines(t, table(ok, ok, never), "raft  3  1  100  110  0 to 0.334 (1 open)")
	wantLines(t, table(ok, never, never), "raft  3  2  ≥ 4000  110  0 to 0.667 (2 open)")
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
	wantLines(t, table(bad, bad, failed, spared), "system  n  violated  failed  median time to a new leader (ms)  share with more than one round", "raft  3  2  1  100 n=2  0 n=2",
		"violated: trials in which an invariant was violated; they are included in n",
		"failed: trials that ended with an error, such as the exit of a server; they are not included in n")
	wantLines(t, table(failed), "system  failed", "raft  1")
}

// A trial without a leader at the time of the fault does not count as censored.
func TestSummarySaysThatThereWasNoLeader(t *testing.T) {
	idle := []results.Trial{newRow(results.Censored, false, results.None, results.None, results.None)}
	idle[0].Leader = 0
	wantLines(t, table(idle, idle), "system  no leader", "raft  2", "no leader: trials without a leader before the fault or the clients; they are not in n")
}

func TestSummaryMarksDisturbedTrials(t *testing.T) {
	row := []results.Trial{newRow(results.OK, true, 100, 110, 1)}
	wantLines(t, formatSummary(run.Cell{System: "raft", Mode: run.Live}, 1, row, row), "raft  2!  100  110  0")
}

func TestSummaryCountsTrialsInWhichTheLeaderStayed(t *testing.T) {
	stayed := newRow(results.OK, false, results.None, results.None, results.None)
	stayed.LeaderStayed = 1
	text := table([]results.Trial{stayed}, []results.Trial{stayed}, []results.Trial{newRow(results.OK, false, 200, results.None, results.None)})
	wantLines(t, text, "raft  3  2  200 n=1", "n=: only so many trials have this value")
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

func TestARequestedColumnIsShownForTrialsOfFixedLength(t *testing.T) {
	row := newRow(results.OK, false, 100, results.None, results.None)
	row.FollowMS = 1611
	cell := run.Cell{System: "raft", Mode: run.Sim, Settings: run.Settings{Observe: 1, Columns: []string{"follow_ms"}}}
	wantLines(t, formatSummary(cell, 0, []results.Trial{row}), "system  n  median time until all servers follow (ms)", "raft  1  1611")
}

func TestOnlyPrintedColumnsCountAsCensored(t *testing.T) {
	row := results.NewTrial()
	row.Outcome, row.ElectMS, row.Rounds, row.States = results.OK, 100, 1, "votes>=3"
	for system, want := range map[string]bool{"raft": true, strings.Repeat("x", 60): false} { // a long name leaves no room for votes
		text := formatSummary(run.Cell{System: system, Mode: run.Sim}, 0, []results.Trial{row})
		if strings.Contains(text, "censored") != want || strings.Contains(text, "votes") != want {
			t.Errorf("censored and votes should be printed: %t, but the table is\n%s", want, text)
		}
	}
}
