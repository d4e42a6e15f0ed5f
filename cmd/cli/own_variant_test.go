package cli

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// followRecipe builds the example of flexible quorums in a new current folder, and returns the executable.
func followRecipe(t *testing.T) string {
	t.Helper()
	clone := clitest.Root
	recipe := string(read(t, filepath.Join(clone, "examples", "flexible", "README.md")))
	block := func(language string) string {
		return regexp.MustCompile("(?ms)^```" + language + "\n(.*?)^```").FindStringSubmatch(recipe)[1]
	}
	t.Chdir(t.TempDir())
	if err := os.CopyFS("raft", os.DirFS(filepath.Join(clone, "raft"))); err != nil {
		t.Fatal(err)
	}
	for _, hunk := range strings.Split(block("diff"), "--- ")[1:] {
		file, lines, _ := strings.Cut(hunk, "\n")
		before := regexp.MustCompile(`(?m)^\+.*\n|^.`).ReplaceAllString(lines, "")
		after := regexp.MustCompile(`(?m)^-.*\n|^.`).ReplaceAllString(lines, "")
		if n := strings.Count(string(read(t, file)), before); n != 1 {
			t.Fatalf("%s has %q %d times, want once", file, before, n)
		}
		change(t, file, before, after)
	}
	writeFile(t, "main.go", block("go"))
	writeFile(t, "flex.toml", block("toml"))
	return buildOutside(t, "mine", clone)
}

func TestRecipeForFlexibleQuorums(t *testing.T) {
	need.Slow(t)
	program := followRecipe(t)
	t.Run("swarm", func(t *testing.T) {
		runOutside(t, program, "swarm -n 50 --system flex", 0, "flex, seeds 1 to 50")
		runOutside(t, program, "swarm -n 200 --system disjoint --shrink=false", 1, "LeaderCompleteness violated")
	})
	t.Run("counter", func(t *testing.T) { testCounterOfRecipe(t, program) })
	t.Run("meters", func(t *testing.T) { testMetersOfRecipe(t, program) })
}

func testCounterOfRecipe(t *testing.T, program string) {
	const run, dir, file = "run flex.toml --trials 6", "results/flex", "/trials-sim-flex.csv"
	runOutside(t, program, run, 0, "campaigns")
	for _, row := range load(t, dir).Trials {
		votes := map[string]float64{"2": 6, "3": 5, "4": 4}[row.Swept[0].Value]
		if n := row.State("count_campaigns"); !(n.Low > float64(row.Rounds) && float64(row.Votes) >= votes) {
			t.Errorf("%v, trial %d: %v campaigns and %v votes in %v rounds", row.Swept, row.Trial, n, row.Votes, row.Rounds)
		}
	}
	runOutside(t, program, run+" --shard 1/2 --out one", 0, "flex")
	runOutside(t, program, run+" --shard 2/2 --out two", 0, "flex")
	runOutside(t, program, "merge one/flex two/flex --out both", 0, "flex")
	if !bytes.Equal(read(t, dir+file), read(t, "both/flex"+file)) {
		t.Error("the merged shards differ from the whole run")
	}

	// This process does not have the system.
	figures := filesIn(t, dir+"/figures")
	if err := os.Remove(dir + "/figures/quorums.png"); err != nil {
		t.Fatal(err)
	}
	mustRun(t, "plot", dir)
	if !maps.Equal(figures, filesIn(t, dir+"/figures")) {
		t.Error("raftzab draws other figures than the program")
	}
	if _, out, errs := raftzab("compare", dir, "both/flex", "--format", "csv"); strings.Count(out, ",count_campaigns,") != 3 {
		t.Errorf("compare lacks the counter of the three cells:\n%s%s", out, errs)
	}
}

// A leader with one follower stays if two servers commit.
func testMetersOfRecipe(t *testing.T, program string) {
	writeFile(t, "split.toml", `
run     = [{mode = "sim", systems = ["flex"], trials = 3}]
cluster = {voters = 5}
fault   = [{at = "2s", kind = "power-off", target = "majority"}]
figure  = [{name = "t", mark = "table", measures = ["n(leader_stayed)"]}]`)
	runOutside(t, program, "run split.toml", 0, "flex")
	for _, row := range load(t, "results/split").Trials {
		if row.LeaderStayed != 1 {
			t.Errorf("trial %d: leader_stayed is %v, and the states are %s", row.Trial, row.LeaderStayed, row.States)
		}
	}
}
