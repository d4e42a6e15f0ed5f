package systems_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftzab/internal/results"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/systems"
)

type eagerParams struct {
	Wait    time.Duration
	Refusal bool
}

// eager has a short timeout once clients have written, so it looks fast only under probes.
var eager = systems.Raft[eagerParams]{Name: "eager", Params: eagerParams{Wait: 100 * time.Millisecond},
	Counters: []string{"resets", "wait_ms"},
	Wrap: func(_ *raft.Replica, s systems.Server, p eagerParams) protocols.Replica[raft.Message] {
		wait := protocols.Time(p.Wait)
		s.Raft.TimeoutPolicy = func(t raft.Timer) protocols.Time {
			if t.Last.Index > 5 {
				t.Range = raft.Timeout{Min: wait, Max: 2 * wait}
			}
			s.Count("resets", 1)
			s.Count("wait_ms", int(t.Range.Min/1e6))
			return t.Range.Draw(t.Rand)
		}
		if p.Refusal {
			s.Raft.RefusalPolicy = func(raft.Timer) protocols.Time { return wait }
		}
		return raft.New(s.Raft, s.Disk, s.Rand)
	},
}

// evaluate runs eager beside raft, and returns the directory, the output and the caption of the figure f.
func evaluate(t *testing.T, keys, figure string) (dir, out, caption string) {
	t.Helper()
	dir = t.TempDir()
	text := "run = [{mode = 'sim', systems = ['raft', 'eager'], trials = 10}]; cluster.voters = 3; raft.heartbeat = '50ms'; " +
		"raft.election_timeout = '500ms-1s'; fault = [{at = '4s', kind = 'power-off', target = 'leader'}]; " +
		keys + "; figure = [{name = 'f', " + figure + "}]"
	if err := os.WriteFile(filepath.Join(dir, "s.toml"), []byte(strings.ReplaceAll(text, "; ", "\n")), 0o666); err != nil {
		t.Fatal(err)
	}
	out = strings.Join(strings.Fields(command(t, dir, 0, "run s.toml")), " ")
	return dir, out, figureFile(t, dir, "f.txt")
}

func figureFile(t *testing.T, dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "results", "s", "figures", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestRefusalsThatDecideAResultAreNamed(t *testing.T) {
	const held = "policy of eager was held back"
	for keys, want := range map[string]bool{
		"":                         false,
		"raft.prevote = true":      true,
		"raft.check_quorum = true": true,
		"raft.prevote = true; raft.check_quorum = true; eager.refusal = true":     false,
		"raft.clock_drift = 0.01; raft.check_quorum = true; eager.refusal = true": true,
	} {
		_, out, caption := evaluate(t, "probe.interval = '20ms'; "+keys, "mark = 'table', y = 'mean(outage_ms)'")
		wantTexts(t, caption, "Probes send 50 writes/s to the leader")
		if strings.Contains(out, held) != want || strings.Contains(caption, held) != want {
			t.Errorf("with %q, the warning %q should appear: %t\n%s\n%s", keys, held, want, out, caption)
		}
	}
}

func TestEachSystemTracesItsOwnKey(t *testing.T) {
	const sweep = "probe.interval = '20ms'; sweep = {'eager.wait' = ['100ms', '200ms'], 'raft.election_timeout' = ['500ms-1s', '1s-2s']}"
	const line = "mark = 'line', x = 'mean(votes)', y = 'mean(outage_ms)', by = ['system']"
	for more, warns := range map[string]bool{`, where = 'system == "raft" || raft.election_timeout == "1s-2s"'`: false, "": true} {
		dir, out, caption := evaluate(t, sweep, line+more)
		wantTexts(t, caption, "or the election timeout for Raft")
		wantTexts(t, figureFile(t, dir, "f.csv"), "raft.election_timeout=500ms-1s", "raft.election_timeout=1s-2s", ",200ms")
		if strings.Contains(out, "pools different") != warns || strings.Contains(caption, "pooled") != warns {
			t.Errorf("%s: want a warning about pooling: %t\n%s\n%s", more, warns, out, caption)
		}
	}
	if _, out, _ := evaluate(t, sweep, line+", pool = ['raft.election_timeout']"); strings.Contains(out, "pools different") {
		t.Errorf("a figure that asks for pooling gets a warning: %s", out)
	}
}

func TestCountersHaveAValueInEachWindow(t *testing.T) {
	dir, _, _ := evaluate(t, "warmup = '3s'; observe = '1s'; workload = {clients = 1, rate = 1, reads = 1, window = '500ms'}",
		"mark = 'rate', measures = ['mean(count_resets)', 'sum(count_wait_ms) / sum(count_resets)'], labels = ['resets', 'wait']")
	wantTexts(t, figureFile(t, dir, "f.csv"), ",resets,40,", ",wait,500,") // two followers get 20 heartbeats per second
	d, _ := load(t, dir)
	for _, w := range d.Windows {
		if w.System == "eager" && w.At == 0 && w.Counters[0] != (results.Counter{Column: "count_resets", Value: 20}) {
			t.Errorf("trial %d begins with %v", w.Trial, w.Counters)
		}
	}
}
