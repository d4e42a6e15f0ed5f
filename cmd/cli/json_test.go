package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/summary"
	"raftzab/experiments/exit"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/internal/text/number"
	"raftzab/tests/clitest"
)

// runJSON runs a command with --json and decodes the document that it prints.
func runJSON(t *testing.T, into any, args ...string) {
	t.Helper()
	text := mustRun(t, append(args, "--json")...)
	d := json.NewDecoder(strings.NewReader(text))
	if err := d.Decode(into); err != nil {
		t.Fatalf("%q prints no JSON: %v\n%s", args, err, text)
	}
	if d.More() {
		t.Errorf("%q prints more than one document:\n%s", args, text)
	}
}

// fieldsAt returns the names of all fields that occur in the elements of a list. The argument path names the
// list, with dots between nested lists.
func fieldsAt(document any, path string) (names []string) {
	name, rest, _ := strings.Cut(path, ".")
	inner, _ := document.(map[string]any)
	elements, _ := inner[name].([]any)
	all := map[string]bool{}
	for _, e := range elements {
		if rest != "" {
			for _, field := range fieldsAt(e, rest) {
				all[field] = true
			}
			continue
		}
		for field := range e.(map[string]any) {
			all[field] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// skippingScenario is a scenario whose hashicorp cells are skipped.
var skippingScenario = strings.NewReplacer(`"etcd"`, `"hashicorp"`, "trials = 3\n", "trials = 3\nunsupported = \"skip\"\n").Replace(sweptScenario) + "[raft]\ncheck_quorum = false\n"

// tooShort causes a warning, without which a comparison lacks the fields for warnings.
var tooShort = [2]string{"raft.election_timeout=150ms-300ms", "network.delay=uniform(1ms, 160ms)"}

func TestJSONHasTheFieldsThatThePageLists(t *testing.T) {
	need.Slow(t)
	top := clitest.Root
	page := string(read(t, filepath.Join(top, "docs", "reference", "formats.md")))
	rows := regexp.MustCompile("(?m)^\\| `([a-z]+)` \\| `([a-z._]+)` \\| (.*) \\|$").FindAllStringSubmatch(page, -1)
	if len(rows) < 6 {
		t.Fatalf("docs/reference/formats.md lists the fields of %d lists only", len(rows))
	}
	writeSmallFile(t, "claims = [\"R3\"]\n"+skippingScenario+"[[verdict]]\nclaim = \"R3\"\nsays = \"Somebody is elected.\"\nn = 1\nholds = 'share(raft.outcome == \"ok\") == 1'\n")
	if err := os.WriteFile("fsync.csv", []byte("fsync_ms\n1\n2\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	mustRun(t, "run", "small.toml", "--out", "warned", "--set", tooShort[0], "--set", tooShort[1])
	documents := map[string]map[string]any{}
	for _, args := range [][]string{{"run", "small.toml"}, {"check", "small.toml", "--set", "disk.fsync=samples(fsync.csv)"}, {"list"}, {"claims"}, {"doctor"}, {"compare", "warned/small", "warned/small"}, {"explain"}, {"verdicts"}, {"confirm"}, {"tune", "--for", "raft", "--quick"}, {"swarm", "-n", "2"}} {
		var document map[string]any
		runJSON(t, &document, args...)
		documents[args[0]] = document
	}
	_, text, _ := raftzab("check", "small.toml", "--json", "--trials", "-1")
	var wrong map[string]any
	if err := json.Unmarshal([]byte(text), &wrong); err != nil {
		t.Fatal(err)
	}
	documents["check"]["errors"] = wrong["errors"]
	var declaring map[string][]any
	runJSON(t, &declaring, "check", filepath.Join(top, "examples", "etcd", "etcd.toml"))
	documents["check"]["scenarios"] = append(documents["check"]["scenarios"].([]any), declaring["scenarios"]...)
	clitest.WriteFile(t, "asking.toml", `fault = [{ kind = "crash", target = "leader" }]
trials = 20
goal = "mean(outage_ms) < 1000"
sweep.zab.finalize_wait = ["200ms", "3s"]`)
	var asking map[string][]map[string]any
	runJSON(t, &asking, "run", "asking.toml")
	for _, list := range []string{"crossings", "goals"} {
		documents["run"]["scenarios"].([]any)[0].(map[string]any)[list] = asking["scenarios"][0][list]
	}
	for _, row := range rows {
		listed := strings.Split(strings.Trim(row[3], "`"), "`, `")
		slices.Sort(listed)
		if got := fieldsAt(documents[row[1]], row[2]); !slices.Equal(got, listed) {
			t.Errorf("%s --json: %s has the fields\n%q, docs/reference/formats.md lists\n%q", row[1], row[2], got, listed)
		}
	}
	for _, row := range rows {
		delete(documents[row[1]], row[2])
	}
	for command, rest := range documents {
		delete(rest, "a") // the keys a and b belong to the two folders of the compare command
		delete(rest, "b")
		if command == "tune" { // its page has the other fields
			page := string(read(t, filepath.Join(top, "docs", "reference", "tune.md")))
			maps.DeleteFunc(rest, func(field string, _ any) bool { return strings.Contains(page, "`"+field+"`") })
		}
		if len(rest) > 0 {
			t.Errorf("docs/reference/formats.md does not list %q of %s --json", slices.Sorted(maps.Keys(rest)), command)
		}
	}
}

func TestThePageShowsACellAsJSON(t *testing.T) {
	page := read(t, filepath.Join(clitest.Root, "docs", "reference", "formats.md"))
	writeSmallFile(t, "")
	mustRun(t, "init", "my.toml")
	var document struct {
		Scenarios []struct{ Cells []json.RawMessage }
	}
	runJSON(t, &document, "run", "my.toml")
	var line bytes.Buffer
	if err := json.Compact(&line, document.Scenarios[0].Cells[0]); err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(page, append([]byte("```json\n"), line.Bytes()...)) {
		t.Errorf("docs/reference/formats.md does not show\n%s", line.Bytes())
	}
}

func TestRunJSONMatchesText(t *testing.T) {
	need.Slow(t)
	writeSmallFile(t, strings.Replace(claimsScenario, "trials = 3", "trials = 8", 1))
	text := regexp.MustCompile(` {2,}`).ReplaceAllString(mustRun(t, "run", "small.toml"), "  ")
	var document struct{ Scenarios []scenarioResult }
	runJSON(t, &document, "run", "small.toml") // the results exist already, so no trial runs
	stored := mustRun(t, "run", "small.toml", "--json")
	if again := mustRun(t, "run", "small.toml", "--json", "--force"); again != stored {
		t.Errorf("a new run prints\n%s\nwant the same as from the stored results:\n%s", again, stored)
	}
	s := document.Scenarios[0]
	if s.Name != "small" || s.Folder != filepath.Join("results", "small") || !strings.Contains(text, "small: "+s.Question) || len(s.Figures) == 0 {
		t.Errorf("scenario in JSON = %+v, want small in results/small, with figures and the printed question", s)
	}
	_, stalls, _ := strings.Cut(mustRun(t, "run", "small.toml", "--verbose"), "median(longest_wait_ms)")
	waits := 0
	for _, c := range s.Cells {
		if c.Measure == "longest_wait_ms" {
			waits++
			printed := regexp.MustCompile(c.Case + ` +` + catalog.Of(c.System).Title + ` +([\d.]+) \[`).FindStringSubmatch(stalls)[1]
			// Both are rounded: the terminal to milliseconds, and JSON to a tenth.
			if want := estimate.OfMedian(&c.Summary).Value; !(math.Abs(number.Parse(printed)-want) <= 0.55) {
				t.Errorf("%s %s: JSON has the median %v, and the terminal\n%s", c.System, c.Case, want, stalls)
			}
		}
	}
	if waits != 6 {
		t.Errorf("%d cells have a longest wait, want 6", waits)
	}
	if len(s.Verdicts) != 3 {
		t.Errorf("%d verdicts, want 3", len(s.Verdicts))
	}
	for _, v := range s.Verdicts {
		if v.Verdict != results.NotMeasured {
			wantLines(t, text, fmt.Sprintf("%s %s: %s", v.Claim, v.Verdict, v.Says))
		}
	}
	var verdicts struct{ Scenarios []folderVerdicts }
	runJSON(t, &verdicts, "verdicts")
	if fmt.Sprint(verdicts.Scenarios) != fmt.Sprint([]folderVerdicts{s.folderVerdicts}) {
		t.Errorf("verdicts says %+v, and run %+v", verdicts, s.folderVerdicts)
	}
}

// Two of three servers crash, so no trial ends with a new leader.
func TestJSONHasFullyCensoredMeasures(t *testing.T) {
	writeSmallFile(t, strings.Replace(smallScenario, "seed = 7\n", "seed = 7\nlimit = \"4s\"\n", 1)+"[[fault]]\nat = \"1s\"\nkind = \"crash\"\ntarget = \"follower\"\n")
	var document struct{ Scenarios []scenarioResult }
	runJSON(t, &document, "run", "small.toml")
	found := 0
	for _, c := range document.Scenarios[0].Cells {
		if c.Measure == "elect_ms" || c.Measure == "outage_ms" {
			found++
			if c.N != 3 || c.Censored != 3 || analysis.Finite(c.Median) {
				t.Errorf("summary = %+v, want 3 trials, all censored, and no finite median", c)
			}
		}
	}
	if found != 12 {
		t.Errorf("%d measures, want 12", found)
	}
}

func TestCheckJSONMatchesText(t *testing.T) {
	writeSmallFile(t, skippingScenario)
	text := mustRun(t, "check", "small.toml")
	var document struct {
		Scenarios []forecast
		Errors    []problem
	}
	runJSON(t, &document, "check", "small.toml")
	s := document.Scenarios[0]
	if len(document.Errors) > 0 || s.Seconds <= 0 || len(s.Cells) == 0 || len(s.Skipped) == 0 || len(s.Figures) == 0 ||
		!strings.Contains(text, fmt.Sprintf("  %d cells, about ", len(s.Cells))) || strings.Count(text, fmt.Sprintf(" %d trials  about ", s.Cells[0].Trials)) != len(s.Cells) {
		t.Errorf("check --json = %+v\nwant no errors, a duration, skipped cells, figures, and the cells of this text:\n%s",
			document, text)
	}
	for _, k := range s.Skipped {
		wantLines(t, text, k.Reason)
	}
	for _, f := range s.Figures {
		wantLines(t, text, fmt.Sprintf("  figure %s: %s (%s)", f.Name, f.Title, f.Mark))
	}
}

func TestCheckListsErrorsAsJSON(t *testing.T) {
	writeSmallFile(t, strings.Replace(smallScenario, "voters = 3", "voters = \"x\"\nvotes = 3", 1))
	code, out, errs := raftzab("check", "small.toml", "--json", "--tier", "half")
	var document struct{ Errors []problem }
	if err := json.Unmarshal([]byte(out), &document); err != nil || code != exit.Usage || len(document.Errors) != 3 {
		t.Fatalf("exit %d, %v\n%s", code, err, out)
	}
	for i, line := range strings.Split(strings.TrimSpace(errs), "\n") {
		e := document.Errors[i]
		where := e.File
		if e.Line != nil {
			where += fmt.Sprintf(":%d", *e.Line)
		}
		if e.Key != "" {
			where += ": " + e.Key
		}
		if got := where + ": " + e.Message; got != line {
			t.Errorf("JSON has %q, standard error %q", got, line)
		}
	}
	if code, out, _ := raftzab("run", "small.toml", "--json"); code != exit.Usage || out != "" {
		t.Errorf("run: exit %d and %q", code, out)
	}
}

func TestCompareJSONMatchesText(t *testing.T) {
	writeSmallFile(t, strings.Replace(smallScenario+tableOnly, "trials = 3", "trials = 8", 1))
	mustRun(t, "run", "small.toml", "--out", "a")
	mustRun(t, "run", "small.toml", "--out", "b", "--seed", "8", "--set", tooShort[0], "--set", tooShort[1])
	const measures = "--measures=elect_ms,median(outage_ms),messages"
	lines := strings.Split(strings.TrimSpace(mustRun(t, "compare", "a/small", "b/small", "--format", "csv", measures)), "\n")[1:]
	var document struct{ Cells []summary.Ratio }
	runJSON(t, &document, "compare", "a/small", "b/small", measures)
	if len(document.Cells) != len(lines) {
		t.Fatalf("%d cells and %d lines", len(document.Cells), len(lines))
	}
	format := func(x summary.Numbers) string {
		texts := number.Estimate{Value: float64(x.Value), Interval: &number.Range{Low: float64(x.Low), High: float64(x.High)}}.Fields(5)
		return texts.Value + "," + texts.Low + "," + texts.High
	}
	for i, c := range document.Cells {
		fields := []string{c.A.System + " " + c.A.Mode + " " + c.A.Case, c.A.Measure,
			fmt.Sprint(c.A.N), format(c.ValueA), fmt.Sprint(c.B.N), format(c.ValueB),
			format(summary.Numbers{Value: c.Ratio, Low: c.Low, High: c.High}), map[bool]string{true: "yes", false: "no"}[c.Paired],
			"", "", c.Statistic}
		fields = append(fields, strings.Join(c.WarningsA, " "), strings.Join(c.WarningsB, " "))
		if got := strings.Join(fields, ","); got != lines[i] {
			t.Errorf("JSON has\n%s, CSV\n%s", got, lines[i])
		}
	}
}

func TestListAndDoctorJSONMatchesText(t *testing.T) {
	need.Slow(t)
	t.Chdir(t.TempDir())
	text := mustRun(t, "list", "--all")
	var all inventory
	runJSON(t, &all, "list")
	if len(regexp.MustCompile(`(?m)^[a-z]\S*  `).FindAllString(text, -1)) != len(all.Systems)+len(all.Scenarios) {
		t.Errorf("%d systems and %d scenarios in JSON, and as text\n%s", len(all.Systems), len(all.Scenarios), text)
	}
	for _, s := range all.Scenarios {
		wantLines(t, text, s.Title)
	}
	text = mustRun(t, "doctor", "--verbose")
	var document struct {
		Checks []struct{ Name, State, Meaning, Remedy string }
	}
	runJSON(t, &document, "doctor")
	for _, c := range document.Checks { // ignore the states, because some change, such as the load
		if c.State == "" || !strings.Contains(text, "; "+c.Meaning+"\n") || !strings.Contains("\n"+text, "\n"+c.Name+" ") {
			t.Errorf("%+v is not in\n%s", c, text)
		}
	}
	if want := strings.Count(text, "; "); len(document.Checks) == 0 || len(document.Checks) > want {
		t.Errorf("%d checks", len(document.Checks))
	}
}
