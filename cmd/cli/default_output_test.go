package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/internal/testenv/need"
)

const observedScenario = `title = "t"
question = "q?"
seed = 1
observe = "5s"
[[run]]
mode = "sim"
systems = ["raft"]
trials = 6
[cluster]
voters = 3
`

const leaderCrash = "[[fault]]\nat = \"1.2s\"\nkind = \"crash\"\ntarget = \"leader\"\n"
const noProbes = "[probe]\ninterval = \"0s\"\n"

func TestDefaultOutputShowsWhatTheScenarioIsAbout(t *testing.T) {
	need.Slow(t)
	const workload = "[workload]\nclients = 2\nrate = 50\n"
	for _, c := range []struct{ add, figures, shown, absent string }{
		{workload + "reads = 0.9\nread_mode = \"readindex\"\n", "latency read-latency throughput", "read_latency_ms write_latency_ms", ""},
		{workload + "reads = 1\n", "read-latency throughput", "read_latency_ms", "write_latency_ms writes_failed"},
		{workload + "reads = 0.5\n" + leaderCrash,
			"election-latency election-rounds failed-reads failed-writes latency leader-changes oldest-read outage read-latency " +
				"stale-reads staleness stalest-read throughput",
			"elect_ms", "settled"},
		{leaderCrash, "availability election-latency election-rounds leader-changes outage", "outage_ms elect_ms", ""},
		{noProbes + leaderCrash, "election-latency election-rounds leader-changes", "elect_ms", "settled"},
	} {
		t.Chdir(t.TempDir())
		writeFile(t, "x.toml", observedScenario+c.add)
		brief, verbose := mustRun(t, "run", "x.toml"), mustRun(t, "run", "x.toml", "--verbose")
		figures, _ := filepath.Glob("results/x/figures/*.txt")
		for i := range figures {
			figures[i] = strings.TrimSuffix(filepath.Base(figures[i]), ".txt")
		}
		slices.Sort(figures)
		if got := strings.Join(figures, " "); got != c.figures {
			t.Errorf("%sdraws %s, want %s", c.add, got, c.figures)
		}
		for name := range strings.FieldsSeq(c.shown) {
			if !strings.Contains(brief, strings.TrimSuffix(analysis.Label(name), " (ms)")) || !strings.Contains(verbose, "("+name+")") {
				t.Errorf("no %s in\n%s", name, brief)
			}
		}
		for name := range strings.FieldsSeq(c.absent) {
			if strings.Contains(verbose, "("+name) {
				t.Errorf("%s is in\n%s", name, verbose)
			}
		}
	}
}

func TestAnEmptyTextColumnIsNotMeasured(t *testing.T) {
	t.Chdir(t.TempDir())
	// Only Zab has probes. If no cell had them, the rules would be rejected.
	text := "claims = ['R3']\ncase = [{name = 'idle'}, {name = 'probed', 'probe.interval' = '50ms'}]\n" +
		strings.Replace(observedScenario, "trials = 6", "trials = 6\ncases = ['idle']", 1) + noProbes + leaderCrash +
		"[[run]]\nmode = 'sim'\nsystems = ['zab']\ntrials = 1\ncases = ['probed']\n"
	for _, rule := range []string{"share(raft.settled == 'stable') == 0", "share(raft.settled != 'stable') == 1", "n(where(raft.terms, settled != 'stable')) > 0", "n(where(raft.terms, up != 1)) > 0"} {
		text += "[[verdict]]\nclaim = \"R3\"\nsays = \"s\"\nn = 1\nholds = \"" + rule + "\"\n"
	}
	writeFile(t, "x.toml", text)
	if out := mustRun(t, "run", "x.toml", "--verbose"); strings.Count(out, "R3 not measured") != 4 {
		t.Errorf("want four verdicts that are not measured:\n%s", out)
	}
}

func TestASecondRunPrintsTheStoredResults(t *testing.T) {
	writeSmallFile(t, strings.Replace(claimsScenario, "trials = 3", "trials = 8", 1))
	writeFile(t, "other.toml", observedScenario+leaderCrash)
	for _, args := range [][]string{{"run", "small.toml"}, {"run", "small.toml", "--verbose"}, {"run", "small.toml", "other.toml"}} {
		first := mustRun(t, append(args, "--force")...)
		if second := mustRun(t, args...); second != first {
			t.Errorf("%q printed\n%s\nand then\n%s", args, first, second)
		}
	}
}

func TestReferenceResultsWithoutDataPrintTheirSummary(t *testing.T) {
	writeSmallFile(t, smallScenario)
	args := []string{"run", "small.toml", "--verbose", "--out", filepath.Join("results", "reference")}
	first := mustRun(t, args...)
	if err := os.Remove("results/reference/small/trials-sim-raft.csv"); err != nil {
		t.Fatal(err)
	}
	second := mustRun(t, args...)
	stall := regexp.MustCompile(`(?m)^median\(longest_wait_ms\) +crash( +\S+ )`).FindStringSubmatch(first)[1]
	wantText(t, "the second output", second, "data files are missing", " "+strings.TrimLeft(stall, " "))
}
