package cli

import (
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/experiments/exit"
	"raftzab/experiments/explain"
	"raftzab/internal/results"
)

const crashOf = "raft.election_timeout = '200ms-400ms'\nfault = [{at = '2s', kind = 'crash', target = 'leader'}]\nrun = [{mode = 'sim', trials = 12, systems = "

func storiesOf(t *testing.T, args ...string) []explain.Explanation {
	t.Helper()
	var document struct{ Stories []explain.Explanation }
	runJSON(t, &document, append([]string{"explain"}, args...)...)
	return document.Stories
}

func slowestElection(t *testing.T, dir, system string) (slowest results.Trial) {
	t.Helper()
	d, err := results.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range d.Trials.List() {
		if row.System == system && row.ElectMS > slowest.ElectMS {
			slowest = row
		}
	}
	return slowest
}

func wantFailure(t *testing.T, code int, text string, args ...string) {
	t.Helper()
	if got, out, errs := raftzab(args...); got != code || out != "" || !strings.Contains(errs, text) {
		t.Errorf("%q exits with %d, and prints %q and %q; want %d and %q", args, got, out, errs, code, text)
	}
}

func TestTheTableLeadsToTheStoryAndTheStoryToTheReplay(t *testing.T) {
	writeSmallFile(t, crashOf+"['raft', 'zab']}]\nsweep = {'cluster.voters' = [3, 5]}")
	follow := func(output, label string) string {
		command := regexp.MustCompile("(?m)^" + label + ": raftzab (.*)$").FindStringSubmatch(output)
		if command == nil {
			t.Fatalf("no line begins with %s:\n%s", label, output)
		}
		return mustRun(t, strings.Fields(strings.ReplaceAll(command[1], "'", ""))...)
	}
	text := follow(mustRun(t, "run", "small.toml"), "why")
	follow(text, "diagram")
	wantText(t, "the diagram", string(read(t, "trial.html")), "spacetime")
	for _, x := range storiesOf(t) {
		if want := slowestElection(t, "results/small", x.System); x.Trial != want.Trial || !slices.Equal(x.Swept, want.Swept) {
			t.Errorf("%s is not trial %d of %v", x.Heading, want.Trial, want.Swept)
		}
		if same := strings.Join(x.Lines(), "\n"); !strings.Contains(text, same) {
			t.Errorf("the JSON gives\n%s\nbut the text is\n%s", same, text)
		}
	}
	worst := slowestElection(t, "results/small", "zab")
	replay := mustRun(t, "replay", "results/small", "--system", "zab", "--trial", "worst", "--from", "1900ms")
	wantText(t, "the replay", replay, "fault: crash", fmt.Sprintf("trial %d,", worst.Trial), fmt.Sprintf("elect %v ms", worst.ElectMS))
	if strings.Contains(replay, "boots") {
		t.Error("--from does not skip the start")
	}
	if x := storiesOf(t, "--system", "raft", "--set", "cluster.voters=5", "--trial", "3"); len(x) != 1 || x[0].Trial != 3 || x[0].Swept[0].Value != "5" {
		t.Errorf("the flags choose %+v", x)
	}
	wantFailure(t, exit.Usage, "numbered from 0", "explain", "--trial", "12")
	wantFailure(t, exit.Usage, "worst or median", "explain", "--trial", "best")
	wantFailure(t, exit.Usage, "--set cluster.voters=5", "explain", "--set", "cluster.voters=7")
	wantFailure(t, exit.Usage, "no trial measured any stale read", "explain", "--quantity", "read")
	wantFailure(t, exit.Usage, "results directory", "replay", "small.toml", "--trial", "worst")
}

func TestAReplayThatDiffersFromItsRowIsRefused(t *testing.T) {
	writeSmallFile(t, crashOf+"['raft']}]")
	mustRun(t, "run", "small.toml")
	const file = "results/small/trials-sim-raft.csv"
	writeFile(t, file, strings.Replace(string(read(t, file)), fmt.Sprint(slowestElection(t, "results/small", "raft").ElectMS), "9999", 1))
	wantFailure(t, exit.Violated, "but the results have 9999\ntrials-sim-raft.csv was changed after the run", "explain")
	if _, _, errs := raftzab("explain", "--trial", "median"); !strings.Contains(errs, "warning: trials-sim-raft.csv was changed") {
		t.Errorf("the story of another trial does not warn of the change: %q", errs)
	}
	wantFailure(t, exit.Violated, "but the results have 9999", "replay", "results/small", "--trial", "worst")
}

func TestAStoryThatCannotBeWrittenIsAnError(t *testing.T) {
	writeSmallFile(t, crashOf+"['raft']}]")
	mustRun(t, "run", "small.toml")
	readOnly, err := os.Open("small.toml")
	if err != nil {
		t.Fatal(err)
	}
	defer readOnly.Close()
	if code := execute(t.Context(), []string{"explain"}, readOnly, io.Discard); code != exit.Environment {
		t.Errorf("explain exits with %d", code)
	}
}

func TestMergedShardsKeepTheEventsOfTheWorstTrial(t *testing.T) {
	writeSmallFile(t, crashOf+"['hashicorp']}]")
	mustRun(t, "run", "small.toml", "--shard", "1/2", "--out", "one")
	mustRun(t, "run", "small.toml", "--shard", "2/2", "--out", "two")
	shards, _ := filepath.Glob("[ot][nw][eo]/small*")
	mustRun(t, append([]string{"merge"}, shards...)...)
	x := storiesOf(t, "results/small")[0]
	if want := slowestElection(t, "results/small", "hashicorp"); x.Trial != want.Trial || x.Median.Times == nil {
		t.Errorf("%s; want trial %d, and the times of a median trial", x.Heading, want.Trial)
	}
	wantText(t, "the story", strings.Join(x.Lines(), "\n"), "crashed", "committed its first entry", "not seen: messages")
	var kept int
	for trial := range 12 {
		if code, _, errs := raftzab("explain", "results/small", "--trial", fmt.Sprint(trial)); code == 0 {
			kept++
		} else {
			wantText(t, "the error", errs, "they have those of ")
		}
	}
	if kept < 4 || kept > 6 {
		t.Errorf("%d trials have stories", kept)
	}
	wantFailure(t, exit.Usage, "raftzab explain", "replay", "results/small")
	if err := os.Remove("results/small/episodes-sim-hashicorp.csv"); err != nil {
		t.Fatal(err)
	}
	wantFailure(t, exit.Usage, "run the scenario again with --force", "explain", "results/small")
}

// wantFailoverStories checks that n systems have the story of an election, from its fault to its leader.
func wantFailoverStories(t *testing.T, dir string, n int) {
	t.Helper()
	stories := storiesOf(t, dir, "--quantity", "election")
	if len(stories) != n {
		t.Errorf("%s has %d stories, want %d", dir, len(stories), n)
	}
	for _, x := range stories {
		last := x.Steps[len(x.Steps)-1]
		if !strings.Contains(x.Steps[0].Text, "(the leader)") || len(last.Servers) != 1 || math.Abs(last.AtMS-x.MS) > 0.01 || x.Unseen == "" {
			t.Errorf("want a story from the leader's fault to the new leader:\n%s", strings.Join(x.Lines(), "\n"))
		}
	}
}
