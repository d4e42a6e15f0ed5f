package cli

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// writeOneLine writes the shortest comparison, and returns its file and a folder for results.
func writeOneLine(t *testing.T) (file, out string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "x.toml")
	writeFile(t, file, `fault = [{ kind = "power-off", target = "leader" }]`)
	return file, t.TempDir()
}

func TestOneLineRunsWithoutAWarningAndNamesItsTimeouts(t *testing.T) {
	t.Parallel()
	file, out := writeOneLine(t)
	text := printedBy(t, "run", file, "--out", out)
	wantText(t, "the heading", text, `3 servers, 4-6 ms apart; .*timeout 1-2 s \(Raft\) and 1.5 s \(Zab\).* Raft Zab Δ`)
	if regexp.MustCompile(`warning|note:|\*`).MatchString(text) {
		t.Errorf("want no warning, note or asterisk: %s", text)
	}
}

func TestCheckListsWhatWasAssumedAndNotWhatWasWritten(t *testing.T) {
	t.Parallel()
	file, _ := writeOneLine(t)
	wantText(t, "check", printedBy(t, "check", file), `assumed: cluster.voters = 3 network.delay = "uniform\(4ms, 6ms\)"`,
		`# raft.election_timeout = "1s-2s" for our Raft`, `raft.prevote = false`, `zab.tick = "300ms"`,
		`fault\[0\].at = "uniform\(2s, 3s\)"`)
	text := printedBy(t, "check", file, "--set", "raft.election_timeout=2s-4s")
	if strings.Contains(text, "raft.election_timeout") || !strings.Contains(text, `zab.tick = "600ms"`) {
		t.Errorf("want Zab's matched tick, and not the written timeout: %s", text)
	}
}

func TestRunAndCompareNameTheSettingsThatDifferFromStoredResults(t *testing.T) {
	t.Parallel()
	const changes = "raft.election_timeout 1s-2s -> 2s-4s, raft.heartbeat 100ms -> 200ms, zab.tick 300ms -> 600ms"
	file, out := writeOneLine(t)
	now, before := filepath.Join(out, "x"), filepath.Join(out, "x", "earlier", "x-1")
	run := []string{"run", file, "--out", out, "--trials", "2"}
	mustRun(t, run...)
	run = append(run, "--set", "raft.election_timeout=2s-4s")
	wantText(t, "run", printedBy(t, run...), "the stored results have other settings: "+changes)
	wantText(t, "compare", printedBy(t, "compare", before, now), `other settings \(A -> B\): `+changes)
	text := printedBy(t, "compare", now, now) + printedBy(t, append(run, "--seed", "9")...)
	if strings.Contains(text, "other settings") {
		t.Errorf("the settings are the same: %s", text)
	}
}

func TestCheckNamesTheCellsOfAnAssumptionThatOthersLack(t *testing.T) {
	t.Parallel()
	file, _ := writeThreeServers(t, "case = [{name = 'a'}, {name = 'b', probe.interval = '10ms'}]")
	wantText(t, "check", printedBy(t, "check", file), `# clients.delay = "200us" for case b`)
}

func TestScriptsAlsoGetTheWarningsOfColumnsThatAreNotShown(t *testing.T) {
	t.Parallel()
	file, out := writeThreeServers(t, leaderFault("power-off")+`conditions = "given"
observe = "1s"
workload.clients = 1
figure = [{name = "f", mark = "table", y = "mean(writes)"}]`)
	const unshown = "coordinated-omission"
	if strings.Contains(printedBy(t, "check", file), unshown) || !strings.Contains(mustRun(t, "check", file, "--json"), unshown) {
		t.Errorf("check should print %s only with --json", unshown)
	}
	wantText(t, "run --json", mustRun(t, "run", file, "--out", out, "--json"), "systems-differ")
	wantText(t, "the CSV file", string(read(t, filepath.Join(out, "x", "figures", "f.csv"))), "systems-differ")
	wantText(t, "the caption", string(read(t, filepath.Join(out, "x", "figures", "f.txt"))), "differ in where clients write")
}
