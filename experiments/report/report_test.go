package report

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

const testScenario = `# Who leads?
#
# Theory says:
#
#   Raft:  soon
#   Zab:   later

title    = "A <small> one"
question = "Who leads?"
claims   = ["R3", "E4"]
minutes  = 2
seed     = 1
`

// writeResults writes results of the test scenario and a folder of scenario files. It returns both folders.
func writeResults(t *testing.T) (dir, files string) {
	t.Helper()
	dir, files = t.TempDir(), t.TempDir()
	write(t, filepath.Join(files, "small.toml"), testScenario)
	write(t, filepath.Join(files, "other.toml"), strings.Replace(testScenario, "R3", "R5", 1))
	folder, err := results.Open(filepath.Join(dir, "small"))
	if err != nil {
		t.Fatal(err)
	}
	for _, system := range []string{"raft", "zab"} {
		w, err := folder.Trials("sim", system, []string{"cluster.voters"})
		if err != nil {
			t.Fatal(err)
		}
		// Three trials took 10, 20 and 30 ms. A fourth is censored, and a fifth failed.
		for i, ms := range []results.Number{30, 10, results.None, 20, 99} {
			r := results.NewTrial()
			r.Scenario, r.Mode, r.System, r.Trial, r.Outcome, r.ElectMS = "small", "sim", system, i, results.OK, ms
			r.Swept = []results.Setting{{Key: "cluster.voters", Value: "3"}}
			switch i {
			case 2:
				r.Outcome = results.Censored
			case 4:
				r.Outcome = results.Failed
			}
			if err := w.Put(i, r); err != nil {
				t.Fatal(err)
			}
		}
	}
	cell := func(system string) results.Cell {
		return results.Cell{Mode: "sim", System: system, Swept: []results.Setting{{Key: "cluster.voters", Value: "3"}}, Trials: 5,
			Settings: []byte(`{"Cluster": {"Voters": 3}, "Network": {"Delay": "constant(1ms)", "Loss": 0}, "Zab": {"Tick": "45ms"}, "Faults": [{"Kind": "crash", "Target": "leader", "At": "constant(1s)"}]}`)}
	}
	err = folder.Finish(results.Manifest{Scenario: "small", Text: testScenario, Seed: 1, Commit: "0123456789abcdef", Flags: []string{"--trials 5"}, Cells: []results.Cell{cell("raft"), cell("zab")},
		Verdicts: []results.Verdict{
			{Claim: "E4", Verdict: results.Limited, Says: "Zab is slow.", Rule: "zab > raft && 1 < 2", Limited: "x", Limit: "at night", N: 5, Repeat: results.Bytes,
				Numbers: []results.Evidence{{Of: "median(zab.elect_ms)", Value: 20, N: 4, Interval: &[2]results.Number{10, results.None}}}},
			{Claim: "R3", Main: true, Verdict: results.Refuted, Says: "Somebody leads.", Number: "fraction of trials", Rule: "y", N: 5, Repeat: results.Bytes,
				Numbers: []results.Evidence{{Of: "share(z)", Value: 0.25, N: 4, Interval: &[2]results.Number{0.123456, 0.5}}}}}},
		results.Run{Corrections: results.Format,
			Started: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Ended: time.Date(2026, 1, 2, 3, 6, 5, 0, time.UTC),
			Cells: []results.CellRun{{Mode: "sim", System: "raft", Rows: 5, Seconds: 90}, {Mode: "live", System: "raft", Rows: 5, Seconds: 30}}})
	if err != nil {
		t.Fatal(err)
	}
	_, err = results.WriteSummaries(filepath.Join(dir, "small"), []results.Summary{
		{Mode: "sim", System: "raft", Swept: cell("raft").Swept, Measure: "elect_ms", N: 40, Censored: 10, Median: 1234.5, Low: 25, High: 30.25, P5: 9, P95: results.None},
		{Mode: "sim", System: "zab", Swept: cell("zab").Swept, Measure: "elect_ms", N: 5, Median: 0.125, Low: results.None, High: results.None, P5: results.None, P95: results.None},
	})
	if err != nil {
		t.Fatal(err)
	}
	figures := filepath.Join(dir, "small", "figures")
	if err := os.MkdirAll(figures, 0o777); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(figures, "fig.svg"), `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9"><path id="x" d="M0 0h9v9"/></svg>`)
	write(t, filepath.Join(figures, "fig.txt"), "What it shows.\n")
	write(t, filepath.Join(figures, "fig.csv"), "system,ms\nraft,12\nzab,9\n")
	return dir, files
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, dir, files string) *Report {
	t.Helper()
	r, err := Read(dir, files)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func html(t *testing.T, r *Report) string {
	t.Helper()
	text, err := r.HTML()
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// committedReport returns the report on the committed results, including the election diagrams, and its page.
func committedReport(t *testing.T) (r *Report, page string) {
	t.Helper()
	made := ofCommitted()
	if made.err != nil {
		t.Fatal(made.err)
	}
	return made.report, made.page
}

type written struct {
	report *Report
	page   string
	err    error
}

var ofCommitted = sync.OnceValue(func() written {
	r, err := Read("../../results/reference", "../../experiments")
	if err == nil {
		err = r.Replay("../../experiments")
	}
	if err != nil {
		return written{err: err}
	}
	page, err := r.HTML()
	return written{r, string(page), err}
})

func TestPageShowsTheResults(t *testing.T) {
	dir, files := writeResults(t)
	r := read(t, dir, files)
	page := html(t, r)
	for _, want := range []string{
		"A &lt;small&gt; one", "Who leads?", "raftzab run experiments/small.toml --trials 5", "2 min",
		"<p>Theory says:</p>", "  Raft:  soon\n  Zab:   later</pre>",
		"zab &gt; raft &amp;&amp; 1 &lt; 2", "Limit: at night.", `["median(zab.elect_ms)","20","10","no bound","4"]`,
		"What it shows.", "data:image/svg&#43;xml;base64,", "Numbers of this figure: fig",
		"<dt>number of voting servers</dt><dd>3</dd>", "<dt>one-way delay</dt><dd>1 ms</dd>", "<dt>faults</dt><dd>at 1 s, the leader crashes</dd>",
		"2026-01-02 03:04 UTC", "No scenario tests it.", "Not run: other.",
		`<li id="other">`,
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if strings.Contains(page, "<dt>loss</dt>") {
		t.Error("the page tells a loss of 0")
	}
	claims := string(r.Markdown())
	for _, want := range []string{
		"every vote arrives in time.<br>Story: `raftzab lab --story standstill` | **holds with a limit**<br>Limit: at night.<br>" +
			"Not run: other. | Zab is slow. ([small](",
		"--story old-leader` | **refuted**<br>False: Somebody leads. | Somebody leads. fraction of trials: **0.25** [0.12, 0.50] ([small](",
		"These results have no data on R2, R4,",
	} {
		if !strings.Contains(claims, want) {
			t.Errorf("CLAIMS.md lacks %q:\n%s", want, claims)
		}
	}
}

func TestMeasuresComeFromTheSummaryIfDataAreMissing(t *testing.T) {
	dir, files := writeResults(t)
	if err := os.Remove(filepath.Join(dir, "small", "trials-sim-raft.csv")); err != nil {
		t.Fatal(err)
	}
	r := read(t, dir, files)
	want := [][]string{{"raft", "sim", "", "3", "median(elect_ms)", "40", "1234.5", "25.0", "30.2", "10"},
		{"zab", "sim", "", "3", "median(elect_ms)", "5", "0.125", "", "", "0"}}
	if got := byName(r, "small").measuresTable().Rows; !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if page := html(t, r); strings.Contains(page, "does not fit") {
		t.Error("the page says that something does not fit")
	}
}

func TestPageSaysThatMissingTrialsCanHideWarnings(t *testing.T) {
	dir, files := writeResults(t)
	const hint = "may lack warnings"
	if strings.Contains(html(t, read(t, dir, files)), hint) {
		t.Error("complete results have the hint")
	}
	if err := os.Remove(filepath.Join(dir, "small", "trials-sim-raft.csv")); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(html(t, read(t, dir, files)), hint) {
		t.Error("results without a file of trials lack the hint")
	}
}

func TestPageShowsWarnings(t *testing.T) {
	dir, files := writeResults(t)
	write(t, filepath.Join(dir, "small", "trials-sim-zab.csv"), "")
	if err := os.Remove(filepath.Join(dir, "small", "summary.csv.gz")); err != nil {
		t.Fatal(err)
	}
	page := html(t, read(t, dir, files))
	for _, want := range []string{"trials-sim-zab.csv was changed after the run", "raftzab plot " + filepath.ToSlash(filepath.Join(dir, "small")) + " makes it"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page does not say %q", want)
		}
	}
}

// A clone of the repository lacks the trial files of raft, zab and etcd. So every results folder must have a
// summary.
func TestCommittedSummariesMatchTheirCells(t *testing.T) {
	r, _ := committedReport(t)
	if len(r.Ran()) == 0 {
		t.Fatal("results/reference has no results")
	}
	for _, s := range r.Ran() {
		summaries, _ := results.ReadSummaries(s.dir)
		if len(summaries) == 0 {
			t.Errorf("results/reference/%s has no summary; run raftzab plot results/reference/%[1]s where its data are, and commit it", s.Name)
		}
		for _, m := range summaries {
			if !slices.ContainsFunc(s.Data.Manifest.Cells, func(c results.Cell) bool {
				return c.Mode == m.Mode && c.Case == m.Case && c.System == m.System && slices.Equal(c.Swept, m.Swept) && m.N <= c.Trials && m.Censored <= m.N
			}) {
				t.Errorf("results/reference/%s has a summary of %s %s %s %v over %d trials, and no such cell; run raftzab plot results/reference/%[1]s", s.Name, m.System, m.Mode, m.Case, m.Swept, m.N)
			}
		}
	}
}

func TestAScenarioThatHasChangedIsStale(t *testing.T) {
	dir, files := writeResults(t)
	for _, c := range []struct {
		old, new string
		stale    bool
	}{
		{"# Theory says:", "# Theory said:", false},
		{"minutes  = 2", "minutes = 4", false},
		{"Who leads?", "Which server leads?", false},
		{"seed     = 1", "seed = 2", true},
		{"claims   = [\"R3\", ", "claims   = [\"R1\", ", true},
	} {
		write(t, filepath.Join(files, "small.toml"), strings.Replace(testScenario, c.old, c.new, 1))
		r := read(t, dir, files)
		if got := byName(r, "small").Stale; got != c.stale {
			t.Errorf("%s: stale is %v", c.new, got)
		}
		if got := strings.Contains(html(t, r), "has changed since this run"); got != c.stale {
			t.Errorf("%s: the page says so: %v", c.new, got)
		}
	}
}

// Rewording a scenario does not require a new run.
func TestTheReportHasTheWordsOfTheScenarioFile(t *testing.T) {
	dir, files := writeResults(t)
	const rule = "[[verdict]]\nclaim = \"E4\"\nsays = \"Zab is slow.\"\nholds = \"zab > raft && 1 < 2\"\nlimited = \"x\"\nlimit = \"at night\"\n"
	d, err := results.Describe(filepath.Join(dir, "small"))
	if err != nil {
		t.Fatal(err)
	}
	d.Manifest.Text += rule
	if err := d.Rewrite(filepath.Join(dir, "small")); err != nil {
		t.Fatal(err)
	}
	words := strings.NewReplacer("A <small> one", "Another title", "Zab is slow.", "Zab takes longer.", "at night", "after dark", "Theory says", "Expected")
	write(t, filepath.Join(files, "small.toml"), words.Replace(testScenario+rule))
	r := read(t, dir, files)
	text := html(t, r) + string(r.Markdown())
	for _, want := range []string{"Another title", "<p>Expected:</p>", "Limit: after dark.<br>Not run: other. | Zab takes longer."} {
		if !strings.Contains(text, want) {
			t.Errorf("the report lacks %q", want)
		}
	}
	for _, old := range []string{"Zab is slow", "at night", "has changed since this run"} {
		if strings.Contains(text, old) {
			t.Errorf("the report has %q", old)
		}
	}
	write(t, filepath.Join(files, "small.toml"), strings.Replace(words.Replace(testScenario+rule), "1 < 2", "1 < 3", 1))
	if text := html(t, read(t, dir, files)); !strings.Contains(text, "Zab is slow") || !strings.Contains(text, "has changed since this run") {
		t.Error("results of another rule have the words of this one")
	}
}

func TestTheSameResultsGiveTheSameBytes(t *testing.T) {
	dir, files := writeResults(t)
	var again [2]string
	for i := range again {
		r := read(t, dir, files)
		again[i] = html(t, r) + string(r.Markdown())
	}
	if again[0] != again[1] {
		t.Error("the same results give other bytes")
	}
}

func TestCommittedPageIsSelfContained(t *testing.T) {
	need.Slow(t)
	_, page := committedReport(t)
	if found := regexp.MustCompile(`(?i)(?:src|href|url)\s*[=(]\s*["']?(?:https?:)?//[^"')\s]*`).FindAllString(page, -1); len(found) > 0 {
		t.Errorf("the page wants %q", found)
	}
	ids := map[string]bool{}
	for _, m := range regexp.MustCompile(`\sid="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		if ids[m[1]] {
			t.Errorf("the id %s stands twice", m[1])
		}
		ids[m[1]] = true
	}
	if most := 15 << 20; len(page) > most {
		t.Errorf("the page has %d bytes; keep it below %d", len(page), most)
	}
}

// The test checks only CLAIMS.md. The file report.html is committed only for a release, so it may be older
// than the results.
func TestCommittedClaimsMatchTheResults(t *testing.T) {
	r, _ := committedReport(t)
	there, err := os.ReadFile("../../results/reference/CLAIMS.md")
	if err != nil {
		t.Fatal(err)
	}
	want := strings.Split(string(r.Markdown()), "\n")
	// The file is written after make data. A fresh clone lacks the trials that some of its warnings need.
	warningRow := regexp.MustCompile("^\\| \\w+ \\| `[a-z-]+`: .* \\| \\[([a-z0-9-]+)\\]")
	got := slices.DeleteFunc(strings.Split(string(there), "\n"), func(line string) bool {
		m := warningRow.FindStringSubmatch(line)
		return m != nil && lacksTrials(byName(r, m[1])) && !slices.Contains(want, line)
	})
	if !slices.Equal(got, want) {
		t.Error("results/reference/CLAIMS.md is not what the results say; run make reference")
	}
}

func byName(r *Report, name string) *Scenario { return r.scenario(name) }

func TestClaimLinksWorkFromAnyFolder(t *testing.T) {
	dir, files := writeResults(t)
	for _, out := range []string{dir, filepath.Join(dir, "pages"), t.TempDir()} {
		if err := read(t, dir, files).Write(out); err != nil {
			t.Fatal(err)
		}
		claims, err := os.ReadFile(filepath.Join(out, "CLAIMS.md"))
		if err != nil {
			t.Fatal(err)
		}
		links := regexp.MustCompile(`\]\(([^)#]+\.(?:html|toml))\)`).FindAllSubmatch(claims, -1)
		if len(links) < 2 {
			t.Errorf("%q are all links of\n%s", links, claims)
		}
		for _, m := range links {
			if _, err := os.Stat(filepath.Join(out, filepath.FromSlash(string(m[1])))); err != nil {
				t.Errorf("a link in %s leads nowhere: %v", out, err)
			}
		}
	}
}
