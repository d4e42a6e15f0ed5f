package explain

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftzab/analysis/narrative"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/episode"
	"raftzab/internal/results"
)

var scenarios = flag.Int("scenarios", 30, "number of generated scenarios")

func generate(rng *rand.Rand) string {
	one := func(texts ...string) string { return texts[rng.IntN(len(texts))] }
	system := one("raft", "raft", "zab", "zab", "etcd", "etcd-server", "zookeeper")
	lines := []string{
		fmt.Sprintf("seed = %d\nrun = [{mode = 'sim', systems = ['%s'], trials = 2}]", 1+rng.IntN(1e6), system),
		"warmup = '2s'\nobserve = '2500ms'",
		"cluster.voters = " + one("3", "5"),
		"network.delay = " + one("'uniform(1ms, 2ms)'", "'uniform(4ms, 6ms)'", "'uniform(20ms, 40ms)'"),
		one("", "", "network.loss = 0.03"),
		one("", "disk.fsync = 'lognormal(2ms, 1)'", "disk.fsync = 'uniform(10ms, 50ms)'"),
		"raft.election_timeout = " + one("'200ms-400ms'", "'400ms-800ms'"),
		one("", "workload = {rate = 100, reads = 0.7, keys = 1}\nreaders.attach = 'followers'"),
	}
	hasWorkload := lines[len(lines)-1] != ""
	if system == "raft" {
		lines = append(lines, one("", "raft.prevote = true", "raft.check_quorum = true", "raft.disconnect_timeout = '1ms-20ms'", "cpu.message = '200us'"))
	}
	fault := one("kind = 'crash', target = 'leader'", "kind = 'power-off', target = 'leader'", "kind = 'isolate', target = 'leader', for = '1s'",
		"kind = 'isolate', target = 'follower', for = '700ms'", "kind = 'pause', target = 'leader', for = '150ms'",
		"kind = 'pause', target = 'follower', for = '300ms'", "kind = 'crash', target = 'all', for = '300ms'",
		"kind = 'disk', target = 'all', fsync = '120ms', for = '1s'", "kind = 'crash', target = 'follower', for = '500ms'",
		"kind = 'stop', target = 'leader', for = '200ms'")
	if !hasWorkload || rng.IntN(2) == 0 {
		lines = append(lines, "probe.interval = '40ms'", one("", "", "probe.from = 'fault'"))
	}
	return strings.Join(append(lines, "fault = [{at = 'uniform(2500ms, 3s)', "+fault+"}]"), "\n")
}

func cellOf(t *testing.T, text string) *run.Cell {
	t.Helper()
	file := filepath.Join(t.TempDir(), "generated.toml")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	all, err := scenario.Load([]string{file}, scenario.Options{})
	if err != nil {
		t.Fatalf("%v, in the scenario\n%s", err, text)
	}
	return &all[0].Cells[0]
}

func TestEachStoryFollowsFromTheTrace(t *testing.T) {
	stories, sentences, unexplained := 0, 0, 0.0
	causes := map[narrative.Cause]int{}
	for seed := range *scenarios {
		text := generate(rand.New(rand.NewPCG(uint64(seed), 1)))
		trial, err := measure(t.Context(), cellOf(t, text))
		if err != nil {
			t.Fatal(err)
		}
		for row := range trial.rows.Begun().All() {
			whole, _, err := run.Record(trial.Cell, row.Trial)
			if err != nil {
				t.Fatal(err)
			}
			for _, q := range episode.Quantities {
				slowestCell([]*Trial{trial}, q)
				trial.Row = row
				x, err := trial.Explain()
				if errors.Is(err, ErrNoStory) && !(trial.lengthOf(row) > 0) {
					continue
				} else if err != nil {
					t.Fatalf("%v, in the scenario\n%s", err, text)
				}
				e, story, _ := trial.tell(row)
				problems := checkColumns(story, q, row)
				for _, step := range story.Steps {
					if problem := (&witness{whole, &trial.Cell.Settings, e.From, e.To, step}).check(); problem != "" {
						problems = append(problems, fmt.Sprintf("%q at %v ms %s", step.Text, step.AtMS, problem))
					}
				}
				if n := len(x.Lines()); n > mostLines {
					problems = append(problems, fmt.Sprint(n, " lines"))
				}
				for _, p := range story.Times {
					causes[p.Cause]++
					if p.Cause == narrative.Unexplained {
						unexplained += p.MS / x.MS
						t.Logf("seed %d, %s: %.0f%% unexplained", seed, x.Heading, 100*p.MS/x.MS)
					}
				}
				if problems != nil {
					t.Errorf("seed %d:\n%s\n%s\n%s", seed, strings.Join(problems, "\n"), text, strings.Join(x.Lines(), "\n"))
				}
				stories, sentences = stories+1, sentences+len(story.Steps)
			}
		}
	}
	t.Logf("%d stories with %d sentences; a story has %.2f%% unexplained time on average; %v", stories, sentences, 100*unexplained/float64(stories), causes)
	if stories < 2**scenarios || unexplained > 0.05*float64(stories) {
		t.Error("want two stories for each scenario, and less than 5% unexplained")
	}
}

func checkColumns(s *narrative.Story, q episode.Quantity, row *results.Trial) (problems []string) {
	total, rounds, wonAt := 0.0, map[uint64]bool{}, math.NaN()
	for _, p := range s.Times {
		total += p.MS
	}
	if want := row.State(q.Column()).Low; math.Abs(total-want) > 1e-3 {
		problems = append(problems, fmt.Sprintf("the times add up to %v, but %s is %v", total, q.Column(), want))
	}
	for _, step := range s.Steps {
		if step.Round > 0 {
			rounds[step.Round] = true
		}
		if step.Round > 0 && step.Servers != nil && results.Number(step.Servers[0]) == row.Leader {
			wonAt = step.AtMS
		}
	}
	if q == episode.Election && row.Rounds > 0 && results.Number(len(rounds)) != row.Rounds {
		problems = append(problems, fmt.Sprintf("it has %d rounds, but the column has %v", len(rounds), row.Rounds))
	}
	if want := float64(row.DetectMS + row.VoteMS); q == episode.Election && want > 0 && !(math.Abs(wonAt-want) < 1e-3) {
		problems = append(problems, fmt.Sprintf("the leader wins at %v, but detect_ms + vote_ms is %v", wonAt, want))
	}
	return problems
}
