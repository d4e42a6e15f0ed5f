package cli

import (
	"cmp"
	"html"
	"io"
	"maps"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	texts "raftzab"
	"raftzab/analysis/headline"
	"raftzab/analysis/outline"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/report"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/machine/limit"
	"raftzab/internal/testenv/need"
	"raftzab/plots/figure"
)

func TestTheStagesOfATierHaveAllScenarios(t *testing.T) {
	need.Slow(t)
	all, err := scenario.Load(scenarioNames([]int{3}, scenario.Quick), scenario.Options{Tier: scenario.Quick})
	if err != nil {
		t.Fatal(err)
	}
	isNamed := func(s *scenario.Scenario, name string) bool { return s.Name == name }
	stages := planStages(all)
	if !slices.EqualFunc(stages[0].scenarios, headline.Scenarios, isNamed) || !slices.EqualFunc(stages[1].scenarios, headline.Scenarios, isNamed) {
		t.Errorf("the first two stages do not have %v", headline.Scenarios)
	}
	others := stages[2].scenarios
	if len(others) != len(texts.ScenarioNames())-len(headline.Scenarios)-len(headline.OnLoopback) {
		t.Errorf("the last stage has %d of %d scenarios", len(others), len(all))
	}
}

func TestTheFirstRunHasFixedNumbersOfLiveTrials(t *testing.T) {
	all, err := scenario.Load(headline.Scenarios, scenario.Options{Tier: scenario.Quick, Mode: string(run.Live)})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string][4]int{ // in the order of headline.Systems
		"failover/crash":          {20, 20, 20, 12},
		"failover/silent":         {20, 20, 20, 12},
		"election-rounds/":        {60, 60, 30, 30},
		"stale-reads/at-leader":   {20, 6, 20, 6},
		"stale-reads/at-follower": {},
	}
	for _, s := range all {
		for _, c := range s.Cells {
			n := want[s.Name+"/"+c.Case][slices.Index(headline.Systems, c.System)]
			if got := min(c.Trials, mainBudget.Quota(&c)); got != n {
				t.Errorf("%s gets %d trials, want %d", &c, got, n)
			}
		}
	}
}

func TestEveryAnswerGetsSixTrialsBeforeAnyCellGetsMore(t *testing.T) {
	t.Chdir(t.TempDir())
	var all []*scenario.Scenario
	for _, name := range []string{"a.toml", "b.toml"} {
		writeFile(t, name, strings.NewReplacer(`["raft", "zab"]`, `["raft"]`, "trials = 3", "trials = 8").Replace(budgetScenario)+
			"[[case]]\nname = 'at-leader'\n[[case]]\nname = 'at-follower'\n")
		loaded, err := scenario.Load([]string{name}, scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, loaded...)
	}
	// At first there is only overtime, which is for the trials that an interval needs.
	quota := func(c *run.Cell) int { return map[string]int{"at-leader": 7}[c.Case] }
	s := stage{scenarios: all, budget: &runner.Budget{Time: 1, Overtime: time.Hour, Quota: quota}}
	for _, want := range []map[string]int{{"at-leader": 6}, {"at-leader": 7}} {
		if _, err := s.run(t.Context(), io.Discard, runner.Config{Out: "results"}); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"a", "b"} {
			got := map[string]int{}
			for _, row := range load(t, filepath.Join("results", name)).Trials {
				if row.Mode == "live" {
					got[row.Case]++
				}
			}
			if !maps.Equal(got, want) {
				t.Errorf("with a budget of %v, %s has the live trials %v, want %v", s.budget.Time, name, got, want)
			}
		}
		s.budget.Time = time.Hour
	}
}

func TestTheStagesEndWithTheConclusionOfTheReport(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "late.toml", budgetScenario)
	options := scenario.Options{Tier: scenario.Quick, Trials: 2, Systems: []string{"zab"}, Network: "relay"}
	names := slices.Concat(headline.Scenarios, []string{"hops", "wan-commits", "live-power-off", "late.toml"})
	all, err := scenario.Load(names, options)
	if err != nil {
		t.Fatal(err)
	}
	stages := planStages(all)
	stages[1].budget, stages[2].budget = &runner.Budget{Time: 1}, &noLiveTrials
	run := func(stages []stage, verbose bool) string {
		var out strings.Builder
		if err := runStages(t.Context(), &out, stages, runner.Config{Out: "results", Options: options}, verbose); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}

	out := run(stages[:], false)
	want := regexp.MustCompile(`(?s)STAGE 1[^[]*\n3\. [^[]*report\.html\n\nSTAGE 2.*\n3\. .*report\.html\n\nSTAGE 3[^\n]*\n` +
		`To add the other scenarios[^\n]*\n\n` +
		`SUMMARY.*not run +too few +not run\n.*Too few trials ran.*Claims .*Held in \d+ simulated and \d real trials.*Report +\S+html\n$`)
	if !want.MatchString(out) {
		t.Errorf("the output does not match %s:\n%s", want, out)
	}
	if d := load(t, filepath.Join("results", "late")); d.Run.Deferred != 2 {
		t.Errorf("the scenario without time has %d deferred trials, want 2", d.Run.Deferred)
	}
	page, err := report.Unpacked(read(t, "results/report.html"))
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`raftzab run [^<]*late\.toml`).Match(page) {
		t.Error("the report lacks the command for the deferred scenario")
	}
	checkCommandsOf(t, page)
	entries := map[string]string{"live-power-off": "or real servers", "failover": "<figure>", "wan-commits": "more trials"}
	for figure, want := range entries {
		if !regexp.MustCompile(`id="figure\.` + figure + `\.` + figure + `">\s*.*` + want).Match(page) {
			t.Errorf("the report's entry for the figure %s lacks %q", figure, want)
		}
	}
	if !regexp.MustCompile(`<li id="observers">.*\?.*raftzab run experiments/observers.toml --report</code></li>`).Match(page) {
		t.Error("outside a clone, a scenario that has not run lacks its line")
	}
	claims := oneLine(strings.TrimPrefix(regexp.MustCompile(`\nClaims .*`).FindString(out), "\nClaims"))
	beginning, _, _ := strings.Cut(html.UnescapeString(string(page)), `id="lab"`)
	if claims == "" || !strings.Contains(beginning, claims) {
		t.Errorf("the report does not begin with the terminal's text %q", claims)
	}

	want = regexp.MustCompile(`(?s)late +\[no time for real servers\].*--tier quick.*95% interval.*SUMMARY`)
	short := regexp.MustCompile(`at the leader:\n +Zab, simulated  4 \(n = 2\)\n(?s:.*)figure: results/wan-commits/figures/\S+png\n`)
	if out := run(stages[2:], true); !want.MatchString(out) || !short.MatchString(out) {
		t.Errorf("the verbose output does not match %s and %s:\n%s", want, short, out)
	}
}

// checkCommandsOf validates the commands of a report. Of those that differ only in their scenario, it takes the first.
func checkCommandsOf(t *testing.T, page []byte) {
	t.Helper()
	checked, name := map[string]bool{}, regexp.MustCompile(`experiments/\S+`)
	for _, m := range regexp.MustCompile(`<code[^>]*>(raftzab [^<]*)`).FindAllSubmatch(page, -1) {
		line := html.UnescapeString(string(m[1]))
		if form := name.ReplaceAllString(line, ""); !checked[form] {
			checked[form] = true
			checkCommandLine(t, "report.html", line, ".")
		}
	}
}

// firstRun returns the scenarios that raftzab experiments simulates without flags.
func firstRun(t *testing.T) []*scenario.Scenario {
	t.Helper()
	all, err := scenario.Load(scenarioNames([]int{1, 2, 3}, ""), scenario.Options{Tier: scenario.Quick, Mode: string(run.Sim)})
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(all, func(s *scenario.Scenario) bool { return len(s.Cells) == 0 })
}

func TestTheFirstRunSimulatesATestOfEachClaim(t *testing.T) {
	need.Slow(t)
	untested := outline.ClaimIDs()
	for _, s := range firstRun(t) {
		untested = slices.DeleteFunc(untested, func(id string) bool { return slices.Contains(s.Claims, id) })
	}
	if len(untested) > 0 {
		t.Errorf("the first run has no trials on %v", untested)
	}
}

// A quick run has wider intervals than the full one, for which the end of an axis would be chosen. A fraction cannot exceed 1.
func TestNoIntervalOfTheFirstRunCanLeaveItsAxis(t *testing.T) {
	need.Slow(t)
	for _, s := range firstRun(t) {
		for _, f := range s.Figures() {
			end := cmp.Or(f.YMax, f.XMax)
			if slices.Contains([]string{figure.Line, figure.Dots, figure.Bar}, f.Mark) && end != nil && *end != 1 {
				t.Errorf("the figure %s of %s ends its axis at %g", f.Name, s.Name, *end)
			}
		}
	}
}

// The simulated events determine most of the time of the first run, and do not depend on the machine.
//
// A trial of hashicorp/raft has a different number of events in each run, so our Raft runs its cells here. These cells have
// their own sum, because hashicorp/raft needs much more time for them.
func TestTheFirstRunDoesNotGrowUnnoticed(t *testing.T) {
	need.Slow(t)
	recorded := map[string]float64{"reproducible": 144, "hashicorp": 2.9} // millions of events
	total := map[string]float64{}
	for _, s := range firstRun(t) {
		groups := map[string][]run.Cell{}
		for _, cell := range s.Cells {
			group := "reproducible"
			if cell.System == "hashicorp" {
				group = "hashicorp"
				cell.System = "raft"
				cell.Settings.Raft.Heartbeat = cell.Settings.Raft.ElectionTimeout.Min / 10 // the shortest interval of hashicorp/raft
			}
			groups[group] = append(groups[group], cell)
		}
		for group, cells := range groups {
			millions := float64(estimateEvents(t, cells)) / 1e6
			t.Logf("%-22s %6.2f million events in %s cells", s.Name, millions, group)
			total[group] += millions
		}
	}
	for group, want := range recorded {
		if math.Abs(total[group]-want) > 0.05*want {
			t.Errorf("the %s cells of the first run have %.1f million events instead of %g; lower the key quick of a scenario, or record the new number",
				group, total[group], want)
		}
	}
}

// estimateEvents returns the events of all trials of the cells. To save time, the first trial in the middle of a sweep
// stands for all trials of its case and system.
func estimateEvents(t *testing.T, cells []run.Cell) uint64 {
	t.Helper()
	sweeps := map[[2]string][]run.Cell{}
	for _, cell := range cells {
		key := [2]string{cell.Case, cell.System}
		sweeps[key] = append(sweeps[key], cell)
	}
	var events uint64
	for _, sweep := range sweeps {
		sample := sweep[len(sweep)/2]
		sample.Trials = 1
		ctx, progress := limit.WithProgress(t.Context())
		summary, err := run.Run(ctx, &sample, run.Options{Jobs: 1})
		if err != nil {
			t.Fatal(err)
		}
		if len(summary.Breaches) > 0 {
			t.Errorf("a trial ended early, so its events are missing: %v", summary.Breaches[0])
		}
		for _, cell := range sweep {
			events += progress.Events() * uint64(cell.Trials)
		}
	}
	return events
}

func TestTheStagesMustExist(t *testing.T) {
	wantRun(t, t.TempDir(), exit.Usage, "--stages: the stages are 1, 2 and 3", "experiments", "--stages", "2,4")
}
