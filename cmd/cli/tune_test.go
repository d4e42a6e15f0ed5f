package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"raftzab/experiments/exit"
	"raftzab/experiments/tune"
	"raftzab/internal/testenv/need"
)

func TestTunePrintsLinesAndLeavesAScenario(t *testing.T) {
	need.Slow(t)
	t.Chdir(t.TempDir())
	writeFile(t, "zoo.cfg", "tickTime=2000\ninitLimit=10\nsyncLimit=5\nforceSync=no\n")
	writeFile(t, `my "table".csv`, "ms,us,eu\nus,,80\n")
	args := []string{"tune", "--for", "zookeeper", "--config", "zoo.cfg", "--rtt", `my "table".csv`, "--regions", "eu,eu,us", "--quick", "--out", "out"}
	args = append(args, "--fsync", "1ms", "--pauses", "5ms", "--pause-every", "1m", "--pauses-complete")
	screen, text := mustRun(t, args...), mustRun(t, append(args, "--verbose")...)
	var r tune.Report
	runJSON(t, &r, args...)
	if !r.Present().Present || r.Recommended().TimeoutMS >= 10_000 {
		t.Errorf("recommends %+v", r.Recommended())
	}
	for _, want := range []string{"a model of ZooKeeper", "forceSync", "\n\n" + strings.Join(r.Lines, "\n") + "\n\n", "maxSessionTimeout=40000",
		"at a leader in eu", "at a leader in us", "Measured", "--client-timeout"} {
		if !strings.Contains(text, want) {
			t.Errorf("the output lacks %q:\n%s", want, text)
		}
	}
	for _, want := range []string{"Change the timeout from 10 s", "after the change", "warning: Not used from zoo.cfg",
		strings.Join(r.Lines, "\n"), r.Details} {
		if !strings.Contains(screen, want) {
			t.Errorf("the answer lacks %q:\n%s", want, screen)
		}
	}
	checkFitsScreen(t, screen)
	if details := string(read(t, r.Details)); details != text {
		t.Errorf("%s differs from the output of --verbose:\n%s", r.Details, details)
	}
	if svg := string(read(t, filepath.Join("out", "tradeoff.svg"))); !strings.Contains(svg, "recommended") || !strings.Contains(svg, "ZooKeeper model") {
		t.Error("the figure lacks its legend or its footer")
	}

	// Rare failures and frequent long pauses call for a longer timeout.
	var calm tune.Report
	runJSON(t, &calm, append(args, "--failures", "0.1", "--pauses", "lognormal(500ms, 1)", "--election-cost", "30s")...)
	if got := calm.Recommended().TimeoutMS; got <= 10_000 {
		t.Errorf("with long pauses: %v ms", got)
	}

	// The folder does not need the user's files.
	if err := os.Remove(`my "table".csv`); err != nil {
		t.Fatal(err)
	}
	mustRun(t, "run", r.Scenarios[0], "--out", "again", "--case", "1000ms-crash-1")
	mustRun(t, "check", filepath.Join("out", "live.toml"))
}

func checkFitsScreen(t *testing.T, text string) {
	t.Helper()
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) > 24 || slices.ContainsFunc(lines, func(line string) bool { return utf8.RuneCountInString(line) > 100 }) {
		t.Errorf("the answer exceeds 24 lines of 100 characters:\n%s", text)
	}
}

// The file of kubeadm needs the most lines, and each of the five disks gets a warning.
func TestTheAnswerOfTuneFitsAScreenWithAllWarnings(t *testing.T) {
	need.Slow(t)
	t.Chdir(t.TempDir())
	writeFile(t, "kubeadm.yaml", "kind: ClusterConfiguration\n")
	args := []string{"tune", "--config", "kubeadm.yaml", "--servers", "5", "--rtt", "30ms", "--max-failover", "1.4s", "--quick"}
	disks := []string{"first.txt", "second.txt", "third.txt", "fourth.txt", "fifth.txt"}
	for i, name := range disks {
		writeFile(t, name, strings.Repeat("2ms\n", 100<<i))
		args = append(args, "--fsync", name)
	}
	answer := mustRun(t, args...)
	checkFitsScreen(t, answer)
	for _, want := range append(disks, "Change the timeout", "election-timeout", "Not measured: pauses") {
		if !strings.Contains(answer, want) {
			t.Errorf("the answer lacks %q:\n%s", want, answer)
		}
	}
}

func TestTuneKeepsTheUsersFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"faults.toml", "live.toml", "tradeoff.png", "details.txt"} {
		writeFile(t, name, "mine")
		code, _, errs := raftzab("tune", "--for", "raft", "--quick", "--out", ".")
		if code != exit.Environment || !strings.Contains(errs, name+" is not replaced") || string(read(t, name)) != "mine" {
			t.Errorf("%s: exit %d: %s", name, code, errs)
		}
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
}

func TestTuneRefusesWrongFlagsAtOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, args := range [][]string{{"--ping", "missing.txt"}, {"--ping", ""}, {"--servers", "1"}, {"--jobs", "0"}} {
		if code, _, errs := raftzab(append([]string{"tune"}, args...)...); code != exit.Usage || !strings.HasPrefix(errs, args[0]) {
			t.Errorf("%q: exit %d: %s", args, code, errs)
		}
	}
	if files, _ := os.ReadDir("."); len(files) > 0 {
		t.Errorf("wrote %v", files)
	}
}
