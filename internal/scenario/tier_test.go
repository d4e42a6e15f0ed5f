package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/tests/need"
)

const tieredScenario = `title = "t"
question = "q?"
seed = 1
[[run]]
mode = "sim"
systems = ["raft"]
trials = 50
quick = 5
[[run]]
mode = "sim"
systems = ["zab"]
trials = 40
[[run]]
mode = "sim"
systems = ["etcd"]
trials = 30
quick = 0
[cluster]
voters = 3
[[fault]]
at = "2s"
kind = "crash"
target = "leader"
[[case]]
name = "crash"
[[case]]
name = "power-off"
"fault[0].kind" = "power-off"
[sweep]
"cluster.voters" = [3, 5]
[quick]
cases = ["crash"]
"cluster.voters" = [5]
`

func TestQuickTierHasTheCellsThatTheFileSelects(t *testing.T) {
	for _, c := range []struct {
		o    Options
		want string
	}{
		{Options{}, "raft crash 3 50, raft crash 5 50, raft power-off 3 50, raft power-off 5 50, zab crash 3 40, zab crash 5 40, zab power-off 3 40, zab power-off 5 40, etcd crash 3 30, etcd crash 5 30, etcd power-off 3 30, etcd power-off 5 30"},
		{Options{Tier: Quick}, "raft crash 5 5, zab crash 5 40"},
		{Options{Tier: Quick, Trials: 2}, "raft crash 5 2, zab crash 5 2"},
		{Options{Tier: Quick, Set: []string{"cluster.voters=7"}}, "raft crash 7 5, zab crash 7 40"},
		{Options{Tier: Full, Systems: []string{"etcd"}, Case: "crash"}, "etcd crash 3 30, etcd crash 5 30"},
	} {
		var got []string
		for _, cell := range load(t, tieredScenario, c.o).Cells {
			got = append(got, fmt.Sprint(cell.System, " ", cell.Case, " ", cell.Swept[0].Value, " ", cell.Trials))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("cells with the options %+v = %q, want %q", c.o, strings.Join(got, ", "), c.want)
		}
	}
}

func TestMistakesInTheQuickTierAreReported(t *testing.T) {
	for _, c := range []struct{ from, to, says string }{
		{"quick = 5", "quick = 51", "run[0].quick: 51 is more than trials (50); write less, or increase trials"},
		{"quick = 5", "quick = -1", "run[0].quick: -1 is too small; write 0 or more"},
		{`cases = ["crash"]`, `cases = ["crush"]`, "quick.cases[0]: crush is not a value in this file; the nearest is crash"},
		{`"cluster.voters" = [5]`, `"cluster.voters" = [7]`, "7 is not a value in this file; the nearest is"},
		{`"cluster.voters" = [5]`, `"cluster.voters" = 5`, "has no values; write a list"},
		{`"cluster.voters" = [5]`, `"cluster.voter" = [5]`, "is neither cases nor a swept key; the nearest is cluster.voters"},
		{"cases = [\"crash\"]\n\"cluster.voters\" = [5]\n", "", "quick: is empty; write for instance cases"},
	} {
		if !strings.Contains(tieredScenario, c.from) {
			t.Fatalf("the test's scenario lacks the text to replace, %q", c.from)
		}
		text := strings.Replace(tieredScenario, c.from, c.to, 1)
		if sectionPath := problems(t, text); !strings.Contains(sectionPath, c.says) {
			t.Errorf("problems with %q = %q, want %q in them", c.to, sectionPath, c.says)
		}
	}
	if _, err := Load(nil, Options{Tier: "fast"}); err == nil || !strings.Contains(err.Error(), `--tier: "fast" is not a tier; write quick or full`) {
		t.Errorf("error for the tier fast = %v, want the advice to write quick or full", err)
	}
}

func problems(t *testing.T, text string) string {
	t.Helper()
	_, err := LoadText("x.toml", []byte(text), Options{Tier: Quick})
	if err == nil {
		return "nothing"
	}
	return err.Error()
}

// The quick tier measures every claim except D2, which needs 15 minutes of simulated clients. The test is
// conservative. It requires the rule's minimum number of trials in all cells of each system that the rule
// names.
func TestTheQuickTierStillMeasuresAllClaimsButOne(t *testing.T) {
	need.Slow(t)
	quick := loadProject(t, Options{Tier: Quick})
	tested, measured := map[string]bool{}, map[string]bool{}
	for _, s := range quick {
		for _, r := range s.Rules {
			tested[r.Claim] = true
			enough := len(s.Cells) > 0
			for _, system := range systemNames() {
				named := strings.Contains(r.Holds, system+".")
				there := slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.System == system })
				few := slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return c.System == system && c.Trials < r.N })
				enough = enough && !(named && (few || !there))
			}
			measured[r.Claim] = measured[r.Claim] || enough
		}
	}
	for id := range tested {
		if measured[id] == (id == "D2") {
			t.Errorf("%s: measured in the quick tier is %t", id, measured[id])
		}
	}
}

func TestLiveCellsBootForEachTrialOrAsOftenAsAnIntervalNeeds(t *testing.T) {
	const warmup = "set = { observe = '2s', workload = { clients = 1, rate = 10, warmup = '1s' } }\n"
	for _, c := range []struct {
		keys   string
		trials int // value of --trials; 0 means the 50 trials of the file
		want   int
	}{
		{"", 0, 50}, {"", 5, 5}, {"boots = 1\n", 0, 1}, {"boots = 20\n", 0, 20}, {"boots = 20\n", 8, 8},
		{"turns = true\n", 200, 6}, {"turns = true\n", 5, 1}, {warmup, 0, 6}, {warmup, 200, 20},
	} {
		text := strings.Replace(tieredScenario, "mode = \"sim\"\n", "mode = \"live\"\n"+c.keys, 1)
		for _, cell := range load(t, text, Options{Trials: c.trials}).Cells {
			if cell.Mode == run.Live && cell.Boots != c.want || cell.Mode == run.Sim && cell.Boots != 0 {
				t.Errorf("%q and %d trials: %s has %d boots, want %d", c.keys, c.trials, &cell, cell.Boots, c.want)
			}
		}
	}
}
