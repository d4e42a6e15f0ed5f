package conclusion

import (
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"raftzab/analysis"
	"raftzab/analysis/headline"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
)

// conclude returns the conclusion from the first live trials of the reference, after some changes to each scenario's results.
// The same trials also serve as simulated ones, which Git does not keep.
func conclude(t *testing.T, trials int, changes ...func(*results.Data)) *Conclusion {
	t.Helper()
	var scenarios []Scenario
	for _, name := range headline.Scenarios {
		d := fromReference(t, name, trials)
		for _, row := range d.Trials.List() {
			if row.System == "raft" || row.System == "zab" {
				row.Mode = simulated
				d.Trials.Add(&row)
			}
		}
		d.Run.LeftOut = []results.LeftOut{{System: "etcd-server", Reason: "no etcd"}, {System: "consul-server", Reason: "no Consul"}}
		for _, change := range changes {
			change(d)
		}
		scenarios = append(scenarios, Scenario{d, QuestionOf(d), SafetyOf(d)})
	}
	return Of(scenarios, []Claim{{ID: "R1", Standing: Confirmed}, {ID: "D2", Standing: Consistent}, {ID: "R5", Standing: Confirmed}})
}

// screenOf prints a conclusion. After its answers, it must not repeat them, and must fit a terminal of 80 by 24 with the prompt.
func screenOf(t *testing.T, c *Conclusion) string {
	t.Helper()
	var out, after strings.Builder
	var shown []string
	for _, a := range c.Answers {
		shown = append(shown, a.First.String())
	}
	c.Print(&out)
	c.Print(&after, shown...)
	c.PrintReportPath(&out, "results/report.html")
	if strings.Count(after.String(), "\n") > 22 || strings.Contains(after.String(), "\n1. ") ||
		slices.ContainsFunc(strings.Split(out.String(), "\n"), func(line string) bool { return utf8.RuneCountInString(line) > 80 }) {
		t.Errorf("the summary does not fit the screen, or repeats its answers:\n%s\n%s", &out, &after)
	}
	return out.String()
}

// atFirstRunSettings keeps the live trials at the swept values that make experiments measures.
func atFirstRunSettings(t *testing.T) func(*results.Data) {
	return func(d *results.Data) {
		file := "../../experiments/" + d.Manifest.Scenario + ".toml"
		loaded, err := scenario.Load([]string{file}, scenario.Options{Tier: scenario.Quick, Mode: live})
		if err != nil {
			t.Fatal(err)
		}
		d.Trials = rowtest.Without(d.Trials, func(row results.Trial) bool {
			hasItsValues := func(c run.Cell) bool { return slices.Equal(c.Swept, row.Swept) }
			return row.Mode == live && !slices.ContainsFunc(loaded[0].Cells, hasItsValues)
		})
	}
}

// The README's sample is a real first run, so its numbers differ from those of the reference results.
func TestTheReadmeShowsASummaryInTodaysLayout(t *testing.T) {
	readme, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	layoutOf := func(text string) string {
		return strings.Join(strings.Fields(regexp.MustCompile(`\d[\d.]*`).ReplaceAllString(text, "N")), " ")
	}
	table, _, _ := strings.Cut(screenOf(t, conclude(t, math.MaxInt, atFirstRunSettings(t))), "\n1. ")
	if !strings.Contains(layoutOf(string(readme)), layoutOf("```\n"+table+"\n```")) {
		t.Errorf("README.md lacks a summary like this one; copy that of make experiments, and name the machine:\n%s", table)
	}
}

// without removes the real servers of some systems.
func without(reason string, systems ...string) func(*results.Data) {
	return func(d *results.Data) {
		isGone := func(mode, system string) bool { return mode == live && slices.Contains(systems, system) }
		d.Trials = rowtest.Without(d.Trials, func(row results.Trial) bool { return isGone(row.Mode, row.System) })
		d.Run.Cells = slices.DeleteFunc(d.Run.Cells, func(c results.CellRun) bool { return isGone(c.Mode, c.System) })
		for _, system := range systems {
			d.Run.LeftOut = append(d.Run.LeftOut, results.LeftOut{Mode: live, System: system, Reason: reason})
		}
	}
}

func only(scenario string, change func(*results.Data)) func(*results.Data) {
	return func(d *results.Data) {
		if d.Manifest.Scenario == scenario {
			change(d)
		}
	}
}

func slowed(system string, factor results.Number) func(*results.Data) {
	return func(d *results.Data) {
		for _, row := range rowtest.Edit(&d.Trials) {
			if row.Mode == live && row.System == system && row.Case == "crash" {
				row.OutageMS *= factor
			}
		}
	}
}

func wantParts(t *testing.T, screen string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(screen), " "), part) {
			t.Errorf("the screen lacks %q:\n%s", part, screen)
		}
	}
}

func TestTheSummaryFollowsTheResults(t *testing.T) {
	onRelay := func(d *results.Data) {
		for i := range d.Run.Cells {
			if origin := d.Run.Cells[i].Origin; origin != nil {
				origin.Network = results.OnRelay
			}
		}
	}
	fewReal := func(d *results.Data) {
		d.Trials = rowtest.Without(d.Trials, func(row results.Trial) bool { return row.Mode == live && row.Trial >= 5 })
	}
	for _, c := range []struct {
		name           string
		change         func(*results.Data)
		want, unwanted []string
	}{
		{"a slightly slower machine", slowed("zookeeper", 1.2), []string{
			"means of real servers with 95% intervals", "our Raft hashicorp/raft our Zab ZooKeeper Failover after a crash (ms)",
			"(ms) 565 ±6% 924 ±6% 335 ±6% 601 ±11%", "27 [17, 39] 18 [11, 30] 0/60 0/60 ",
			"With a 400-800 ms timeout, after a crash our Zab recovers 230 [197, 266] ms faster than our Raft, and ZooKeeper " +
				"323 [248, 388] ms faster than hashicorp/raft. After a silent failure our Raft recovers 365 [328, 399] ms faster",
			"With a 300-600 ms timeout and a 40 ms delay, our Raft splits votes in 27% [17, 39] of elections, and our Zab in none of 60; " +
				"hashicorp/raft in 18% [11, 30], and ZooKeeper in none of 60.",
			"With 100 writes/s at the leader and a 4-6 ms delay, our Zab serves fresh follower reads 9.1 [8.4, 9.8] ms sooner " +
				"than our Raft, and ZooKeeper 11.1 [10.3, 12.0] ms sooner than hashicorp/raft.",
			"real ZooKeeper 3.", "in all 16 values, given a 25% margin",
			"2 confirmed, 1 consistent so far, 0 contradicted.", "Safety Held in",
		}, []string{"R1", " sim ", "Missing", "relay"}},
		{"the relay", onRelay, []string{"; TCP relay."}, []string{"Missing"}},
		{"no Java", without(`no Java: exec: "java": not found; see raftzab doctor`, "zookeeper"),
			[]string{"not run Failover", "Real ZooKeeper did NOT run. Reason: no Java; see raftzab doctor.", "in all 12 values"},
			[]string{"ZooKeeper 3."}},
		{"one question without real Zab", only("stale-reads", without("no memory", "zab")),
			[]string{"or simulated (sim)", " sim ", "sooner than our Raft (simulated), and", "real Zab are missing in stale-reads"},
			[]string{"did NOT run"}},
		{"no real servers", without("needs Linux", headline.Systems...),
			[]string{"SIMULATED means", " sim not run", "all simulated", "our Raft (simulated). After", "Zab and ZooKeeper did NOT run"},
			[]string{"means of real", "ZooKeeper 3."}},
		{"few real trials", fewReal, []string{"(shown only in simulation); hashicorp/raft vs. ZooKeeper is undecided",
			"Too few trials", "565 ±6% sim too few 335 ±6% sim too few"},
			[]string{"did NOT run", "ties"}},
		{"a disagreement", slowed("zab", 3), []string{"after a crash our Raft recovers 440 [384, 499] ms faster than our Zab",
			"DIFFERS from the reference in 1 of 16 values, despite a 25% margin. Failover after a crash (ms): our Zab has 10",
			"instead of 3"},
			[]string{"Agrees"}},
		{"a violation", only("failover", func(d *results.Data) { d.Run.Violated = 2 }),
			[]string{"failover: SAFETY WAS VIOLATED in 2 trials."}, []string{"Safety Held"}},
		{"an interruption", only("failover", func(d *results.Data) { d.Manifest.Interrupted = true }),
			[]string{"1. The scenario failover was interrupted", "INTERRUPTED in failover", "splits votes"}, []string{"recovers"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			screen := screenOf(t, conclude(t, 60, c.change))
			wantParts(t, screen, c.want...)
			for _, part := range c.unwanted {
				if strings.Contains(strings.Join(strings.Fields(screen), " "), part) {
					t.Errorf("the screen has %q:\n%s", part, screen)
				}
			}
		})
	}
}

func TestTheDetailsHaveWhatTheSummaryOmits(t *testing.T) {
	c := conclude(t, 60)
	var out strings.Builder
	c.PrintDetails(&out)
	wantParts(t, out.String(), "Timeout 400-800 ms (Raft) and 600 ms (Zab)", "95% interval trials reference", "] 60 ",
		"Confirmed: R1, R5. Consistent so far: D2.", "Optional servers that are missing: etcd and Consul.")
	wantParts(t, c.Answers[0].Second.String(),
		"With a 150-300 ms timeout, however, after a crash our Raft recovers 66 [32, 97] ms faster than our Zab.")
	wantParts(t, conclude(t, 60, without("", "zab")).Answers[0].Second.String(), "ms faster than our Zab (simulated).")
}

func TestFewTrialsNameNoWinner(t *testing.T) {
	screen := screenOf(t, conclude(t, 5))
	wantParts(t, screen, "it is open whether our Raft or our Zab recovers faster", "Too few trials for a comparison")
	if strings.Contains(screen, "than") {
		t.Errorf("five trials give a finding:\n%s", screen)
	}
}

func TestANegligibleDifferenceNamesNoWinner(t *testing.T) {
	barelySlower := only("failover", func(d *results.Data) {
		d.Trials = rowtest.Without(d.Trials, func(row results.Trial) bool { return row.Mode == live })
		for _, row := range rowtest.Edit(&d.Trials) { // simulated trials are paired, so they prove any difference
			row.OutageMS = results.Number(20000 + row.Trial)
			if row.System == "zab" {
				row.OutageMS += 100
			}
		}
	})
	wantParts(t, conclude(t, 60, barelySlower).Answers[0].First.String(), "after a crash it is open whether")
}

func TestOnlyANarrowIntervalIsATie(t *testing.T) {
	for want, factors := range map[string][2]results.Number{
		"hashicorp/raft ties with ZooKeeper to within": {1.16, 1.16},
		"hashicorp/raft vs. ZooKeeper is undecided.":   {0.01, 2.31},
	} {
		withTheSameMean := only("failover", func(d *results.Data) {
			for _, row := range rowtest.Edit(&d.Trials) {
				if row.System == "hashicorp" && row.Case == "silent" {
					row.OutageMS *= factors[row.Trial%2]
				}
			}
		})
		wantParts(t, screenOf(t, conclude(t, 60, withTheSameMean)), want)
	}
}

func TestAContradictedClaimIsSpelledOut(t *testing.T) {
	f := describeClaims([]Claim{{"R6", "Leaders commit.", "fails in a small sample", Contradicted}})
	wantParts(t, f.Text, `CONTRADICTS R6, "Leaders commit." (here: fails in a small sample; reference: holds).`)
}

func TestEachViolationIsNamed(t *testing.T) {
	scenario := func(name string, n Safety) Scenario {
		return Scenario{Data: &results.Data{Manifest: results.Manifest{Scenario: name}}, Safety: n}
	}
	d := fromReference(t, "stale-reads", 2)
	d.Run.Cells[0].Violations = []results.Breach{{What: "the logs differ"}} // no row has this violation
	twice := SafetyOf(&results.Data{Run: results.Run{Violated: 2}})
	lost := Safety{Safety: analysis.Safety{Trials: map[string]int{results.Lost: 1}}}
	fact := describeSafety([]Scenario{scenario("a", twice), scenario("b", lost), scenario("c", SafetyOf(d))})
	wantParts(t, fact.Text, "a: SAFETY WAS VIOLATED in 2 trials.", "b: Acknowledged writes were lost in 1 trial",
		"c: SAFETY WAS VIOLATED in 1 trial.")
}

func TestUncheckedTrialsHaveTheirReason(t *testing.T) {
	unanswered := only("failover", func(d *results.Data) {
		rowtest.Change(&d.Trials, 0, func(row *results.Trial) { row.Safety = results.Unanswered })
	})
	wantParts(t, screenOf(t, conclude(t, 60, unanswered)), "more had no client history", "the check of 1 more was incomplete.")
}

func TestEqualCountsHaveOneIntervalOrAReason(t *testing.T) {
	withStarts := func(zab, zookeeper int) *Answer {
		return conclude(t, 30, func(d *results.Data) {
			for _, row := range rowtest.Edit(&d.Trials) {
				if starts := map[string]int{"zab": zab, "zookeeper": zookeeper}[row.System]; starts > 0 {
					row.Boot = results.Number(row.Trial % starts)
				}
			}
		}).Answers[1]
	}
	if a := withStarts(5, 5); a.Notes() != nil || a.Measurements[0].Cells[2].Interval != a.Measurements[0].Cells[3].Interval {
		t.Errorf("equal counts from equal starts have the notes %q, or different intervals", a.Notes())
	}
	wantParts(t, strings.Join(withStarts(30, 5).Notes(), " "), "the fewer starts, the wider the interval")
}
