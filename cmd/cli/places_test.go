package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// runKeys runs a small simulated scenario. It returns the exit code, the output in one line, and the results folder.
func runKeys(t *testing.T, system, keys string) (code int, printed, dir string) {
	t.Helper()
	withoutLaTeX(t)
	dir = t.TempDir()
	file := filepath.Join(dir, "x.toml")
	text := fmt.Sprintf("title = 't'\nquestion = 'q'\nseed = 1\ncluster.voters = 3\n%s\n[[run]]\nmode = 'sim'\nsystems = [%q]\ntrials = 10\n", keys, system)
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	code, out, errs := raftzab("run", file, "--out", dir)
	return code, strings.Join(strings.Fields(errs+out), " "), filepath.Join(dir, "x")
}

const threeRegions = `observe = "8s"
cluster.observers = 2
cluster.regions = ["home", "home", "home", "near", "far"]
network.delay = "uniform(4ms, 6ms)"
link = [
  {from = "far", to = [1, 2, 3, 4], both = true, delay = "80ms"},
  {from = "near", to = "home", both = true, delay = "uniform(4ms, 6ms)"},
]
workload = {clients = 6, rate = 100, reads = 0.8, keys = 5}
readers.region = "far"
`

func TestRunSaysWhereFaultsAndClientsWere(t *testing.T) {
	need.Slow(t)
	const probes = "probe.interval = '20ms'\n"
	for _, c := range []struct {
		system, keys, want, not string
		code                    int
	}{
		{"etcd", probes + `fault = [{at = "2s", kind = "disk", target = "leader", fsync = "20s"}]`, `mean election latency \S+ \d`, "no election", 0},
		{"raft", probes + `limit = "9s"
conditions = "given"
raft.election_timeout = "150ms-300ms"
fault = [{at = "2s", kind = "cut", from = "leader", to = "node:1"}]
observe = "2s"`, "no fault.*: 2 of 10 ", "censored", 0},
		{"raft", `fault = [{at = "2s", kind = "crash", target = "leader"}]
sweep."fault[0].for" = ["1s", "2s"]
figure = [{name = "f", mark = "dots", y = 'mean(where(elect_ms, fault[0].for == "1s"))'}]`, "figures:", "cannot", 0},
		{"raft", `node = [{id = [1], fsync = "1s"}]`, `kind = "disk"`, "disk.fsync", 2},
		{"raft", threeRegions + `readers.attach = "observers"`, `bypass a nearer server.*"nearest-observer"`, "writers", 0},
		{"raft", threeRegions + `figure = [{name = "f", mark = "dots", y = "mean(writes)", by = "region"}]`, "writes is not measured by region", "figures:", 2},
		{"raft", "raft.forward = true", `set this key in \[etcd\]`, "figures:", 2},
	} {
		if code, printed, _ := runKeys(t, c.system, c.keys); code != c.code || !regexp.MustCompile(c.want).MatchString(printed) || strings.Contains(printed, c.not) {
			t.Errorf("%s\nexit code %d, want %q and not %q in: %s", c.keys, code, c.want, c.not, printed)
		}
	}
}

func TestReadersReturnToTheirNearestServer(t *testing.T) {
	_, printed, dir := runKeys(t, "zab", threeRegions+`readers.attach = "nearest-observer"
warmup = "3s"
fault = [{at = "3s", kind = "crash", target = "far", for = "500ms"}]
figure = [{name = "f", mark = "dots", y = "mean(stale)", by = "region"}]`)
	d, err := results.Load(dir)
	if err != nil {
		t.Fatalf("loading the results: %v; the run printed: %s", err, printed)
	}
	reads, stale := map[string]results.Number{}, map[string]results.Number{}
	for _, r := range d.Regions {
		reads[r.Region] += r.Reads
		stale[r.Region] += r.Stale / 10
	}
	if !(reads["home"] == 0 && reads["near"] > 0 && reads["far"] >= 2*reads["near"]) {
		t.Errorf("reads by region = %v, want none at home, some in near, and at least twice as many in far", reads)
	}
	if !(stale["far"] >= 0.15 && stale["near"] <= 0.01) { // also true for NaN
		t.Errorf("share of stale reads = %v, want at least 0.15 in far and at most 0.01 in near", stale)
	}
	caption, _ := os.ReadFile(filepath.Join(dir, "figures", "f.txt"))
	if !regexp.MustCompile("2 observers.*Readers in far use the nearest observer").Match(caption) {
		t.Errorf("caption = %s\nwant the 2 observers, and then the readers' region and server", caption)
	}
}

// Each link takes 5 ms. A follower adds one round trip to both operations. When it is cut off, its clients get no answer.
func TestEtcdForwardsAtFollowers(t *testing.T) {
	_, printed, dir := runKeys(t, "etcd", `observe = "4s"
network.delay = "5ms"
clients.delay = "5ms"
cpu.costs = "given"
etcd = {forward = true, prevote = true, check_quorum = true}
workload = {clients = 6, rate = 20, reads = 0.5, read_mode = "readindex", attach = "followers"}
fault = [{at = "2s", kind = "isolate", target = "follower"}]`)
	d, err := results.Load(dir)
	if err != nil {
		t.Fatalf("loading the results: %v; the run printed: %s", err, printed)
	}
	refused, unanswered := 0, 0
	for _, r := range d.Reads {
		refused, unanswered = refused+r.Refused, unanswered+r.Unanswered
	}
	if r := d.Trials.At(0); int(r.CommitP50) != 30 || int(r.ReadP50) != 30 || r.Stale != 0 || refused > 0 || unanswered == 0 {
		t.Errorf("write %v ms, read %v ms, stale %v, %d refused, %d unanswered", r.CommitP50, r.ReadP50, r.Stale, refused, unanswered)
	}
}
