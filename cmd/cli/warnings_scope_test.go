package cli

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const threeServers = `run = [{mode = "sim", systems = ["raft", "zab"], trials = 2}]
cluster.voters = 3
`

// unequalWriters lets Zab's clients write at all servers, and Raft's only at the leader.
const unequalWriters = "conditions = 'given'\nobserve = '2s'\nworkload = {clients = 3, rate = 100}\n"

func ownRule(holds string) string {
	return "claims = ['H1']\nverdict = [{claim = 'H1', says = 'It is so.', n = 2, holds = '" + holds + "'}]\n"
}

func leaderFault(kind string) string {
	return "fault = [{at = 'uniform(2s, 3s)', kind = '" + kind + "', target = 'leader'}]\n"
}

// writeThreeServers writes the scenario x, and returns its file and a folder for results.
func writeThreeServers(t *testing.T, keys string) (file, out string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "x.toml")
	writeFile(t, file, threeServers+keys)
	return file, t.TempDir()
}

func TestCheckWarnsOnlyOfWhatTheScenarioWillShow(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]bool{
		"":                            false,
		"columns = ['bytes_by_type']": true,
		"figure = [{name = 'f', mark = 'table', y = 'mean(bytes)'}]": true,
		ownRule("mean(raft.bytes) < mean(zab.bytes)"):                true,
	} {
		file, _ := writeThreeServers(t, keys)
		if text := printedBy(t, "check", file); strings.Contains(text, "unsuitable-column") != want {
			t.Errorf("with %q, check prints %s", keys, text)
		}
	}
}

func TestOnlyAComparisonOfSystemsWarnsOfTheirDifferences(t *testing.T) {
	t.Parallel()
	const name = "systems-differ"
	const raft = "min(raft.commit_p50_ms)"
	for rule, want := range map[string]bool{raft + " > 0": false, raft + " < min(zab.commit_p50_ms)": true} {
		file, out := writeThreeServers(t, unequalWriters+ownRule(rule))
		dir := filepath.Join(out, "x")
		wantText(t, "run", printedBy(t, "run", file, "--out", out), `median write latency \(ms\) [\d.]+\* [\d.]+\* `)
		if text := printedBy(t, "compare", dir, dir); strings.Contains(text, name) {
			t.Errorf("compare warns of another system: %s", text)
		}
		mustRun(t, "report", out)
		for _, text := range []string{printedBy(t, "verdicts", dir), string(read(t, filepath.Join(out, "CLAIMS.md")))} {
			if strings.Contains(text, name) != want {
				t.Errorf("%s has the warning: %t, want %t: %s", rule, !want, want, text)
			}
		}
	}
}

func TestAVerdictKeepsTheWarningOfItsStatistic(t *testing.T) {
	t.Parallel()
	const keys = "timeouts = 'matched'\nnetwork.delay = 'uniform(1ms, 3ms)'\nfigure = [{name = 'f', mark = 'table', y = 'mean(rounds)'}]\n"
	file, out := writeThreeServers(t, keys+leaderFault("crash")+ownRule("median(zab.elect_ms) < 900"))
	mustRun(t, "run", file, "--out", out, "--trials", "40")
	page, paper := reportAndPaper(t, out, "x")
	_, opening, _ := strings.Cut(page, "</span>‡ It is so.")
	opening, _, _ = strings.Cut(opening, "</section>")
	for name, text := range map[string]string{
		"verdicts":   printedBy(t, "verdicts", filepath.Join(out, "x"), "--json"),
		"CLAIMS.md":  string(read(t, filepath.Join(out, "CLAIMS.md"))),
		"the paper":  string(read(t, filepath.Join(paper, "claims.tex"))),
		"the report": opening,
	} {
		if !strings.Contains(text, "lies between two modes") {
			t.Errorf("%s lacks the warning: %.1000s", name, text)
		}
	}
}

func TestRunShowsTheLatencyOfRequestsWithItsWarning(t *testing.T) {
	t.Parallel()
	file, out := writeThreeServers(t, leaderFault("crash")+`observe = "1s"
workload = {clients = 2, rate = 100}
figure = [{name = "f", mark = "table", y = "mean(write_latency_ms)"}]`)
	for _, state := range []string{"new", "stored"} {
		text := mustRun(t, "run", file, "--out", out, "--verbose")
		for _, want := range []string{"mean(write_latency_ms)", "without-failures", "fewer than 6 trials give no interval"} {
			if !strings.Contains(text, want) {
				t.Errorf("the table of %s results lacks %q: %s", state, want, text)
			}
		}
	}
	if text := mustRun(t, "run", file, "--out", out, "--json"); !strings.Contains(text, "without-failures") {
		t.Error("run --json lacks the warning of the figure")
	}
}

func TestAWarningAboutAShownNumberIsInEveryOutput(t *testing.T) {
	t.Parallel()
	const lease = `observe = "1s"
raft = {election_timeout = "150ms-300ms", check_quorum = true, clock_drift = 0.01}
workload = {clients = 4, rate = 400, reads = 0.8, keys = 1, read_mode = "lease", timeout = "100ms"}
fault = [{at = "2s", kind = "clock", target = "leader", drift = -0.9}, {at = "2s", kind = "isolate", target = "leader"}]
`
	names := regexp.MustCompile(`\[([a-z][a-z, -]+)\]`)
	for _, c := range []struct{ name, systems, column, keys string }{
		{"broken-lease", `"raft"`, "reads_failed", lease},
		{"short-election-timeout", `"raft"`, "elect_ms", "raft.election_timeout = '150ms-300ms'\nnetwork.delay = 'uniform(1ms, 160ms)'\n" + leaderFault("crash")},
		{"systems-differ", `"raft", "zab"`, "commit_p50_ms", unequalWriters},
		{"unvalidated", `"raft"`, "follow_ms", "fault = [{at = '2s', kind = 'isolate', target = 'leader', for = '9s'}]\n"},
	} {
		file, out := filepath.Join(t.TempDir(), "x.toml"), t.TempDir()
		writeFile(t, file, strings.Replace(threeServers, `"raft", "zab"`, c.systems, 1)+c.keys+
			fmt.Sprintf("columns = [%q]\nfigure = [{name = 'f', mark = 'table', y = 'mean(%[1]s)'}]", c.column))
		printed := printedBy(t, "run", file, "--out", out)
		wanted := []string{c.name}
		for _, match := range names.FindAllStringSubmatch(printedBy(t, "check", file), -1) {
			wanted = append(wanted, strings.Split(match[1], ", ")...)
		}
		var inJSON struct{ Scenarios []scenarioResult }
		if err := json.Unmarshal([]byte(mustRun(t, "run", file, "--out", out, "--json")), &inJSON); err != nil {
			t.Fatal(err)
		}
		caption := string(read(t, filepath.Join(out, "x", "figures", "f.txt")))
		for _, w := range inJSON.Scenarios[0].Warnings {
			if slices.Contains(w.Columns, c.column) {
				wanted = append(wanted, w.Name)
			}
			if w.Name == c.name && !strings.Contains(caption, w.Text[:19]) {
				t.Errorf("the caption lacks %s: %s", w.Name, caption)
			}
		}
		if strings.Contains(printed, "unsuitable-column") {
			t.Errorf("run warns of bytes, which it does not show: %s", printed)
		}
		for _, name := range wanted {
			if !strings.Contains(printed, name) {
				t.Errorf("run does not print %s: %s", name, printed)
			}
		}
	}
}
