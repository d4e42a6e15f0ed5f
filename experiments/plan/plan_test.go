package plan

import (
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/testenv/need"
	"raftzab/plots/question"
)

var seeds = flag.Int("seeds", 2, "number of seeds for the tests of error rates; from 100 on, they assert the rates")

const crash = "fault = [{ kind = \"crash\", target = \"leader\" }]\n"

// ask plans a scenario, and measures it.
func ask(t *testing.T, text string, seed uint64) *question.Question {
	o := scenario.Options{Seed: &seed}
	s, err := scenario.LoadText("question.toml", []byte(text), o)
	all := []*scenario.Scenario{s}
	if err == nil {
		err = All(t.Context(), all, runner.Config{Out: t.TempDir(), Options: o}, false)
	}
	var q *question.Question
	if err == nil {
		q, err = (&planner{ctx: t.Context(), piloted: map[string]*pilotCell{}}).measure(all[0])
	}
	if err != nil {
		panic(err)
	}
	return q
}

// countSeeds counts the seeds whose answer meets a condition. With few seeds, the test fails only if all are wrong.
func countSeeds(t *testing.T, text string, most float64, isWrong func(*question.Question) bool) {
	t.Helper()
	var mu sync.Mutex
	var workers sync.WaitGroup
	wrong := 0
	for first := range 2 {
		workers.Go(func() {
			for seed := first; seed < *seeds; seed += 2 {
				q := ask(t, text, uint64(100+seed))
				mu.Lock()
				if isWrong(q) {
					wrong++
				}
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	t.Logf("%d of %d seeds are wrong", wrong, *seeds)
	if wrong == *seeds || *seeds >= 100 && float64(wrong) > most*float64(*seeds) {
		t.Errorf("want at most %g%%", 100*most)
	}
}

func TestTheIntervalContainsTheCrossing(t *testing.T) {
	need.Slow(t)
	for _, c := range []struct{ name, head, key, ends, near string }{
		{"timeout", "", "raft.election_timeout", `from = "150ms-300ms", to = "1500ms-3s"`, `"200ms-400ms", "208ms-416ms"`},
		{"final wait", "", "zab.finalize_wait", `from = "100ms", to = "4s"`, `"1200ms", "1260ms"`},
		{"goal", "systems = [\"raft\"]\ngoal = \"quantile(outage_ms, 0.9) < 2000\"\n", "raft.election_timeout",
			`from = "500ms-1s", to = "5s-10s"`, `"1150ms-2300ms", "1220ms-2440ms"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := fmt.Sprintf("%s%ssweep.%q = { %s }\n", c.head, crash, c.key, c.ends)
			large := fmt.Sprintf("%s[[plan]]\ntrials = %d\nsweep.%q = [%s]\n", text, max(3000, 250**seeds), c.key, c.near)
			steps := ask(t, large, 1).Lines(c.key)[0].Steps
			a, b := steps[0], steps[1]
			truth, widths := a.X+(b.X-a.X)*a.Value/(a.Value-b.Value), []float64{}
			countSeeds(t, text, 0.08, func(q *question.Question) bool {
				found := q.Lines(c.key)[0].Crossings
				if len(found) != 1 {
					return true
				}
				widths = append(widths, 50*(found[0].High-found[0].Low)/truth)
				return truth < found[0].Low || truth > found[0].High
			})
			slices.Sort(widths)
			t.Logf("the crossing is at %.1f; margins: median %.1f%%, widest %.1f%%",
				truth, widths[len(widths)/2], widths[len(widths)-1])
		})
	}
}

func TestEqualSystemsDoNotCross(t *testing.T) {
	need.Slow(t)
	const text = crash + `systems = ["raft"]
sweep.network.delay = { from = "1ms", to = "20ms" }
case = [{ name = "early", "fault[0].at" = "uniform(3s, 4s)" }, { name = "late", "fault[0].at" = "uniform(4s, 5s)" }]`
	countSeeds(t, text, 0.05, func(q *question.Question) bool { return q.Lines("network.delay")[0].Crossings != nil })
}

// By symmetry, a third of Raft's first elections go to server 1. The test counts each decision as wrong.
func TestAGoalAtItsThresholdStaysUndecided(t *testing.T) {
	need.Slow(t)
	const text = "systems = [\"raft\"]\nobserve = \"0s\"\ngoal = \"share(leader == 1) < 0.333333\""
	states := map[string]int{}
	countSeeds(t, text, 0.05, func(q *question.Question) bool {
		states[q.Decisions()[0].State()]++
		return q.Decisions()[0].Side != question.Neither
	})
	t.Log(states)
}

func TestSampledRangesRankTheKeysLikeAGrid(t *testing.T) {
	need.Slow(t)
	for _, c := range []struct {
		head string
		keys [][]string // the first one has no effect
	}{
		{crash + `systems = ["raft"]`, [][]string{{"limit", `"30s"`, `"60s"`, `"90s"`}, {"cluster.voters", "3", "5", "7"},
			{"raft.election_timeout", `"500ms-1s"`, `"750ms-1500ms"`, `"1s-2s"`}, {"disk.fsync", `"2ms"`, `"6ms"`, `"10ms"`}}},
		{crash + `systems = ["zab"]`, [][]string{{"zab.init_limit", "10", "15", "20"}, {"network.delay", `"5ms"`, `"10ms"`, `"15ms"`},
			{"zab.finalize_wait", `"100ms"`, `"200ms"`, `"300ms"`}, {"disk.fsync", `"1ms"`, `"3ms"`, `"5ms"`}}},
	} {
		ranges, grid := c.head+"\n[sweep]\n", c.head+"\ntrials = 100\n[sweep]\n"
		for _, k := range c.keys {
			ranges += fmt.Sprintf("%q = { from = %s, to = %s }\n", k[0], k[1], k[3])
			grid += fmt.Sprintf("%q = [%s]\n", k[0], strings.Join(k[1:], ", "))
		}
		got, want := ask(t, ranges, 1).Rankings()[0][0].Effects, ask(t, grid, 2).Rankings()[0][0].Effects
		for i, e := range got {
			w := want[i]
			t.Logf("%s: %.0f [%.0f, %.0f]; grid, %s: %.0f [%.0f, %.0f]", e.Key, e.Value, e.Low, e.High, w.Key, w.Value, w.Low, w.High)
			if e.Key != w.Key || math.Abs(e.Value-w.Value) > e.High-e.Low+w.High-w.Low {
				t.Errorf("rank %d differs", i+1)
			}
		}
		if last := got[len(got)-1]; last.Key != c.keys[0][0] || last.Low > 0 || last.High < 0 {
			t.Errorf("the last effect is %+v, want none of %s", last, c.keys[0][0])
		}
	}
}

func TestAStoredPlanIsReadButCanAddNothingElse(t *testing.T) {
	file := filepath.Join(t.TempDir(), "wait.toml")
	text := crash + "trials = 10\nsweep.zab.finalize_wait = { from = \"100ms\", to = \"200ms\" }\n"
	planned := func() string {
		all, err := scenario.Load([]string{file}, scenario.Options{})
		if err == nil {
			err = All(t.Context(), all, runner.Config{Out: t.TempDir()}, true)
		}
		if err != nil {
			t.Fatal(err)
		}
		return string(all[0].Text)
	}
	os.WriteFile(file, []byte(text), 0o666)
	first := planned()
	stored, _ := filepath.Glob(filepath.Join(filepath.Dir(file), Folder, "*"))
	if len(stored) != 1 {
		t.Fatalf("the stored plans are %q, want one", stored)
	}
	for added, isRead := range map[string]bool{"[[plan]]\n": true, "[network]\nloss = 0.5\n": false} {
		os.WriteFile(stored[0], []byte(first+added), 0o666)
		if got := planned(); got == first == isRead {
			t.Errorf("with %q in the stored plan, the scenario is:\n%s", added, got)
		}
	}
}
