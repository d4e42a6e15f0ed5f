package table

import (
	"fmt"
	"slices"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// elections returns a cell with one trial for each time to a new leader.
func elections(system string, mode run.Mode, times ...results.Number) testCell {
	c := testCell{Cell: run.Cell{System: system, Mode: mode}}
	for _, ms := range times {
		c.trials = append(c.trials, []results.Trial{newRow(results.OK, ms, results.None)})
	}
	return c
}

// shifted returns eight times that spread much more than the shift.
func shifted(by results.Number) (times []results.Number) {
	for i := range 8 {
		times = append(times, results.Number(100*(i+1))+by)
	}
	return times
}

func figureOf(y string) string {
	return fmt.Sprintf("figure = [{name = 'f', mark = 'dots', y = %q}]", y)
}

func TestOnlySimulatedTrialsArePaired(t *testing.T) {
	for mode, want := range map[run.Mode]string{run.Sim: "-10%", run.Live: "~"} {
		text := printCells(figureOf("mean(elect_ms)"), elections("raft", mode, shifted(0)...), elections("zab", mode, shifted(-45)...))
		wantText(t, text, "Δ is the change from Raft", want+" 800 755")
	}
}

func TestAModelIsNotComparedWithRealServers(t *testing.T) {
	text := printCells("",
		elections("raft", run.Sim, shifted(0)...), elections("zookeeper", run.Sim, shifted(900)...),
		elections("zab", run.Live, shifted(0)...), elections("zookeeper", run.Live, shifted(9000)...))
	wantText(t, text, "simulated, 8 trials each; Δ is the change from Raft", "Raft model Δ", "3× 800 1700 live, 8 trials each; Δ is the change from Zab", "21×")
}

func TestALowerBoundGivesABoundOfTheDifference(t *testing.T) {
	never := elections("zab", run.Sim, shifted(0)...)
	for _, rows := range never.trials {
		rows[0].Outcome = results.Censored
		rows[0].ElectMS = results.None
		rows[0].States = "elect_ms>=4000"
	}
	wantText(t, printCells("", elections("raft", run.Sim, shifted(0)...), never), "≥ 4000 ≥ +3256")
}

func TestADifferenceIsStatedOrItsAbsenceExplained(t *testing.T) {
	for _, c := range []struct {
		y    string
		zab  testCell
		want string
	}{
		{"median(elect_ms)", elections("zab", run.Sim, 1, 2, 3), "fewer than 6 trials give no interval, and are not compared"},
		{"min(elect_ms)", elections("zab", run.Sim, shifted(5)...), "105 ?¹ ¹ not compared: this statistic has no interval"},
		{"mean(elect_ms)", elections("zab", run.Sim, shifted(0)...), "~: no difference shown"},
		{"mean(elect_ms)", elections("zab", run.Sim, shifted(1)...), "+0.2%"},
		{"share(elect_ms < 1000)", elections("zab", run.Sim, shifted(5000)...), "-100pt"},
	} {
		wantText(t, printCells(figureOf(c.y), elections("raft", run.Sim, shifted(0)...), c.zab), c.want)
	}
}

func TestOneSystemIsComparedAlongOneDimension(t *testing.T) {
	raft, crash := []string{"raft"}, []settings.FaultSpec{{Kind: fault.Crash}}
	wantText(t, printCells("", sweep(raft, []string{"a", "b"}, []string{"1ms", "2ms", "3ms"})...), "change from case a")
	wantText(t, printCells("", sweep(raft, []string{"a", "b", "c"}, []string{"1ms", "2ms"})...), "change from network.delay 1ms")

	cells := sweep(raft, []string{"healthy", "crash"}, []string{"1ms", "2ms", "3ms"})
	for i := 3; i < 6; i++ {
		cells[i].Settings.Faults = crash
	}
	wantText(t, printCells("", cells...), "change from network.delay 1ms")
}

func TestASystemThatAKeyDoesNotAffectIsInEachOfItsRows(t *testing.T) {
	cells := append(sweep([]string{"raft"}, []string{""}, []string{"1ms", "2ms"}), sweep([]string{"etcd", "zab"}, []string{""}, []string{""})[1])
	wantText(t, printCells("", cells...), "1ms 450 [245, 743] 1350 ±22% 3× 800 1700 2ms 450 [245, 743] 1350 ±22% 3×")
}

func TestAValueThatOnlyOneSystemHasIsNotStatedForAll(t *testing.T) {
	cells := sweep([]string{"raft", "zab"}, []string{""}, []string{"1ms", "2ms"})
	for _, rows := range slices.Concat(cells[0].trials, cells[2].trials) {
		rows[0].FailedPreVotes = 1
	}
	wantText(t, printCells("", cells...), "pre-vote (%): 100 [68, 100] wherever measured, which is only in Raft")
}

func TestATimeShowsItsMeanAndItsSlowestTrialUnlessAFigureAsksForTheMedian(t *testing.T) {
	c := elections("raft", run.Sim, 50, 51, 52, 53, 54, 55, 56, 57, 7000, 9000, 13000)
	const tail = " 13000 ¹ ¹ election latency: 3 of 11 trials took 7000 ms or more, against a median of 55"
	for y, want := range map[string]string{
		"elect_ms": "mean election latency (ms) 2675 [0, 7063]", "max(elect_ms)": "mean election latency (ms) 2675 [0, 7063]",
		"mean(elect_ms) / 1000": "mean election latency (ms) 2675 [0, 7063]", "median(elect_ms)": "median election latency (ms) 55 [51, 9000]",
	} {
		wantText(t, printCells(figureOf(y), c), "11 trials slowest "+want+tail)
	}
}

func TestAFigureShowsThatNoEventOccurred(t *testing.T) {
	reads := func(system string, staleTrials int) testCell {
		c := elections(system, run.Sim, shifted(0)...)
		c.Settings.Observe, c.Settings.Workload = 1, settings.Workload{Clients: 1, Reads: 0.5, ReadMode: "leader"}
		for i, rows := range c.trials {
			rows[0].Stale = 0
			if i < staleTrials {
				rows[0].Stale = 0.01
			}
		}
		return c
	}
	for staleTrials, want := range map[int]string{8: " 0/8 -1pt", 1: " 0/8 ~", 0: "stale reads (%) 0/8 0/8 ~"} {
		wantText(t, printCells(figureOf("stale"), reads("raft", staleTrials), reads("zab", 0)), want)
	}
}
