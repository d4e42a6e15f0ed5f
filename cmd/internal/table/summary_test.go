package table

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/terminal"
)

func newRow(outcome results.Outcome, elect, rounds results.Number) results.Trial {
	t := results.NewTrial()
	t.Outcome, t.ElectMS, t.Rounds = outcome, elect, rounds
	return t
}

// A testCell has the rows of each of its trials.
type testCell struct {
	run.Cell
	disturbed int
	trials    [][]results.Trial
	reads     []results.Reads
	latencies []results.Latencies
}

// printCells returns the printed summary of a scenario with a text.
func printCells(text string, cells ...testCell) string {
	var out bytes.Buffer
	PrintSummary(&out, measurementOf(text, cells...), Options{})
	return out.String()
}

func measurementOf(text string, cells ...testCell) *runner.Measurement {
	m := &runner.Measurement{Scenario: &scenario.Scenario{Name: "test", Seed: 1, Text: []byte(text), Added: results.Added}, Data: &verdict.Data{}}
	for _, c := range cells {
		of := runner.Cell{Spec: &c.Cell, Cell: &analysis.Cell{ID: runner.IDOf(&c.Cell), Disturbed: c.disturbed}}
		for i, rows := range c.trials {
			rows = slices.Clone(rows)
			for j := range rows {
				rows[j].Trial = i
				rows[j].System = c.System
				rows[j].Mode = string(c.Mode)
				rows[j].Case = c.Case
				rows[j].Swept = c.Swept
				of.Add(&rows[j])
			}
			m.Data.Add(rows...)
		}
		m.Data.AddReads(c.reads...)
		m.Data.AddLatencies(c.latencies...)
		stored, _ := json.Marshal(c.Settings)
		m.Data.AddCells(results.Cell{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Settings: stored})
		m.Cells = append(m.Cells, of)
		m.Scenario.Cells = append(m.Scenario.Cells, c.Cell)
	}
	return m
}

func table(trials ...[]results.Trial) string {
	return printCells("", testCell{Cell: run.Cell{System: "raft", Mode: run.Sim, Case: "crash"}, trials: trials})
}

// wantText looks for texts, with any white space between their words.
func wantText(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(flat(text), want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

func flat(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestCensoredTrialsAreCountedAndGiveBounds(t *testing.T) {
	none := results.None
	ok := []results.Trial{newRow(results.OK, 100, 1)}
	never := []results.Trial{newRow(results.Censored, none, none)}
	never[0].States = "elect_ms>=4000 rounds>=1"
	wantText(t, table(ok, ok, never), "(ms) ≥ 1400 (1 censored) ≥ 4000", "(%) 0 to 33.4 (1 censored)")
	wantText(t, table(ok, never, never), "(ms) ≥ 2700 (2 censored) ≥ 4000")
	wantText(t, table(never, never), "(ms) ≥ 4000 elections", "(%) unknown", "(censored)")
}

func TestSummaryDropsNoTrialSilently(t *testing.T) {
	none := results.None
	bad := []results.Trial{newRow(results.Violated, 100, 1)}
	failed := []results.Trial{newRow(results.Failed, none, none)}
	good := []results.Trial{newRow(results.OK, 100, 1)}
	wantText(t, table(bad, bad, failed, good), "simulated, 3 trials", "violated an invariant, included above: 2 of 4", "excluded above: 1 of 4")
	wantText(t, table(failed), "trials that failed with an error, such as a server exiting, excluded above: 1 of 1")
}

// A trial without a leader at the time of the fault does not count as censored.
func TestSummarySaysThatThereWasNoLeader(t *testing.T) {
	idle := []results.Trial{newRow(results.Censored, results.None, results.None)}
	idle[0].States = "trial:no_leader"
	wantText(t, table(idle, idle), "trials with no leader before the fault or workload began, excluded above: 2 of 2")
}

func TestAValueOfFewerTrialsStatesItsOwnN(t *testing.T) {
	stayed := []results.Trial{newRow(results.OK, results.None, results.None)}
	elected := []results.Trial{newRow(results.OK, 200, results.None)}
	stayed[0].LeaderStayed, elected[0].LeaderStayed = 1, 0
	wantText(t, table(stayed, stayed, elected), "3 trials unless stated", "(ms) 200 (n=1)", "trials with a leader change (%) 33.3")
}

func TestSummaryHasTheMostFrequentValueOfARequestedText(t *testing.T) {
	c := elections("raft", run.Sim, 100, 100, 100)
	c.Settings.Columns = []string{"minority_write"}
	for i, answer := range []string{"refused", "unknown", "unknown"} {
		c.trials[i][0].MinorityWrite = answer
	}
	wantText(t, printCells("", c), "old leader's answer unknown in 67%, refused in 33%")
}

func TestARequestedColumnIsShownForTrialsOfFixedLength(t *testing.T) {
	c := elections("raft", run.Sim, 100)
	c.Settings = settings.Settings{Observe: 1, Columns: []string{"follow_ms"}}
	c.trials[0][0].FollowMS = 1611
	wantText(t, printCells("", c), "mean time until all servers follow (ms) 1611")
}

// sweep returns a cell for each system, case and value of a key. Its median is 450 ms plus 900 ms for each earlier system.
func sweep(systems, cases, values []string) (cells []testCell) {
	for _, name := range cases {
		for _, value := range values {
			for i, system := range systems {
				c := elections(system, run.Sim, shifted(results.Number(900*i))...)
				c.Case, c.Swept = name, []results.Setting{{Key: "network.delay", Value: value}}
				cells = append(cells, c)
			}
		}
	}
	return cells
}

func TestWideTablesGiveUpLabelsThenColumnsThenNames(t *testing.T) {
	two, delays := []string{"raft", "zab"}, []string{"1ms", "2ms"}
	label := func(n int) string { return fmt.Sprintf("case = [{name = 'a', label = %q}]", strings.Repeat("x", n)) }
	for name, c := range map[string]struct {
		file  string
		cells []testCell
		want  string
	}{
		"labels":       {label(9), sweep(two, []string{"a", "b"}, delays), "xxxxxxxxx 1ms 450 [245, 743] 1350 ±22% 3×"},
		"names":        {label(80), sweep(two, []string{"a", "b"}, delays), " a 1ms 450 [245, 743] 1350 ±22% 3×"},
		"many systems": {"", sweep(strings.Fields("raft zab etcd hashicorp zookeeper etcd-server mixed"), []string{"a"}, delays), "1ms Zab 1350 ±22% 3×"},
		"long names":   {"", sweep(two, []string{strings.Repeat("long-", 16), "b"}, delays), "case #2: b"},
	} {
		text := printCells(c.file, c.cells...)
		if terminal.Widest(strings.Split(text, "\n")) > terminal.Width || !strings.Contains(flat(text), c.want) {
			t.Errorf("%s: want %q within %d columns, got%s", name, c.want, terminal.Width, text)
		}
	}
}

func TestALongTableLeavesOutSideQuantitiesAndThenInnerValues(t *testing.T) {
	const figures = "figure = [{name = 'a', mark = 'dots', y = 'elect_ms'}, {name = 'b', mark = 'dots', y = 'quantile(elect_ms, 0.6)'}]"
	for settings, want := range map[int]string{10: "", 40: "left out: p60 of election latency (ms) ", 90: " of 90 rows, with inner values of network.delay; p60"} {
		var delays []string
		for i := range settings {
			delays = append(delays, fmt.Sprint(1+(i+settings/2)%settings, "ms")) // both ends are in the middle
		}
		cells := sweep([]string{"raft", "zab"}, []string{""}, delays)
		cells[1].trials[4][0].ElectMS += 10 // so that no quantity is the same everywhere
		for _, stuck := range []int{3, 5, 7} {
			row := &cells[stuck].trials[0][0]
			row.Outcome, row.ElectMS, row.States = results.Censored, results.None, "elect_ms>=4000"
		}
		text := printCells(figures, cells...)
		wantText(t, text, want, " 1ms 450", fmt.Sprintf(" %dms 450", settings), delays[1]+" 450", delays[2]+" 450", delays[3]+" 450")
		if lines := strings.Count(text, "\n") - 2; lines > screen || strings.Contains(text, "left out") != (want != "") {
			t.Errorf("%d settings take %d lines:%s", settings, lines, text)
		}
	}
}

func TestWhatIsTheSameInAllRowsTakesOneLineAndManyZerosTakeNone(t *testing.T) {
	cells := sweep([]string{"raft", "zab"}, []string{""}, strings.Fields("1ms 2ms 3ms 4ms 5ms 6ms"))
	for _, c := range cells {
		for _, rows := range c.trials {
			rows[0].Rounds = 1
		}
	}
	cells[2].trials[0][0].Rounds = 2
	wantText(t, printCells("", cells...), "Δ 2ms 12 [1, 47] 0/8 ~ 0 in 5 other rows",
		"mean election latency (ms): Raft 450 [245, 743] (slowest 800); Zab 1350 ±22% (slowest 1700), Δ 3× in all rows")
}

func TestWideCharactersKeepTheColumnsAligned(t *testing.T) {
	text := printCells("case = [{name = 'a', label = '同一机房'}, {name = 'b', label = 'far away'}]", sweep([]string{"raft", "zab"}, []string{"a", "b"}, []string{""})...)
	if !strings.Contains(text, "\n同一机房   450") || !strings.Contains(text, "\nfar away   450") {
		t.Errorf("labels of eight columns are followed by different spaces:%s", text)
	}
}

func TestSkippedCellsGetOneLine(t *testing.T) {
	var skipped []results.Skipped
	for _, name := range strings.Fields("a a b c d e f g h") {
		skipped = append(skipped, results.Skipped{Mode: "sim", System: "raft", Case: name})
	}
	var out strings.Builder
	printSkipped(&out, skipped)
	if want := "some cells skipped for lack of a setting (see raftzab check): raft in a, raft in b and 6 more\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}
