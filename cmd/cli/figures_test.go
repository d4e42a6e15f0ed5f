package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftzab/internal/study/exit"
	"raftzab/results"
)

// A scenario with a sweep gets a default figure, and the check command lists that figure. Changing the
// figures does not run any trial again.
func TestFiguresFollowTheScenarioWithoutAnotherRun(t *testing.T) {
	t.Chdir(t.TempDir())
	const sweep = `title = "Mine"
question = "Which loss?"
seed = 1
[[run]]
mode = "sim"
systems = ["raft"]
trials = 7
[cluster]
voters = 3
[[fault]]
at = "2s"
kind = "crash"
target = "leader"
[sweep]
"network.loss" = [0.0, 0.1]
`
	save := func(text string) {
		if err := os.WriteFile("mine.toml", []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	save(sweep)
	if out := mustRun(t, "check", "mine.toml"); !strings.Contains(out, "figure election-latency: Time to replace a leader (line)") {
		t.Errorf("check does not say what will be drawn:\n%s", out)
	}
	mustRun(t, "run", "mine.toml")
	exists := func(name string) bool {
		_, err := os.Stat(filepath.Join("results", "mine", "figures", name))
		return err == nil
	}
	if !exists("election-latency.svg") {
		t.Error("the sweep has no figure")
	}
	save(sweep + "[[figure]]\nname = \"rounds\"\nmark = \"line\"\ny = \"mean(rounds)\"\n")
	code, _, errs := raftzab("run", "mine.toml")
	if code != exit.OK || !strings.Contains(errs, "already") || !strings.Contains(errs, "drawn again") || !exists("rounds.svg") || exists("election-latency.svg") {
		t.Errorf("another figure was not drawn from the data that are there:\n%s", errs)
	}
	titled := strings.Replace(sweep, "Mine", "Another title", 1) + "[[figure]]\nname = \"rounds\"\nmark = \"line\"\ny = \"mean(rounds)\"\n"
	save(titled)
	code, _, errs = raftzab("run", "mine.toml")
	if d, err := results.Describe("results/mine"); code != exit.OK || !strings.Contains(errs, "already") || err != nil || d.Manifest.Text != titled {
		t.Errorf("the results do not have the new title, or were made again (%v):\n%s", err, errs)
	}
	if code, out, errs := raftzab("verify", "results/mine"); code != exit.OK {
		t.Errorf("with the new title the results are no longer reproducible:\n%s%s", out, errs)
	}
	save(sweep + "[[figure]]\nname = \"votes\"\nmark = \"line\"\ny = \"mean(votes)\"\n")
	mustRun(t, "plot", "results/mine", "--scenario", "mine.toml")
	if !exists("votes.png") || exists("rounds.png") {
		t.Error("plot --scenario did not draw what the scenario asks for now")
	}
	mustRun(t, "plot")
	if !exists("votes.png") {
		t.Error("plot has forgotten which figures there are")
	}
}

func TestMissingDataFilesAreRecreated(t *testing.T) {
	writeSmallFile(t, smallScenario)
	mustRun(t, "run", "small.toml", "--trials", "5")
	path := filepath.Join("results", "small", "trials-sim-raft.csv")
	was, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if out := mustRun(t, "data", "results/small"); strings.TrimSpace(out) != path {
		t.Errorf("made again: %s", out)
	}
	if is, _ := os.ReadFile(path); string(is) != string(was) {
		t.Error("the file is not as it was")
	}
}

func TestATimelineThatCannotBeDrawnGivesAWarning(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "early.toml", `title = "T"
question = "Q?"
seed = 1
run = [{ mode = "sim", systems = ["raft"], trials = 1 }]
cluster.voters = 3
probe = { interval = "20ms", timeline = "100ms" }
fault = [{ at = "1s", kind = "crash", target = "leader" }]
figure = [{ name = "t", mark = "timeline" }]
`)
	if _, _, errs := raftzab("run", "early.toml"); !strings.Contains(errs, "figure t is not drawn") {
		t.Errorf("the run does not warn that figure t is not drawn:\n%s", errs)
	}
}
