package cli

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"raftzab/experiments/exit"
	"raftzab/experiments/report"
	"raftzab/internal/files/owned"
)

func TestReportWritesOnePageOfAllResults(t *testing.T) {
	writeSmallFile(t, claimsScenario)
	useLab(t, "simulation")
	mustRun(t, "run", "small.toml", "--out", "out")
	if out := mustRun(t, "report", "out", "--out", "pages"); out != "pages/report.html\npages/CLAIMS.md\npages/raftzab-lab.html\n" {
		t.Errorf("it has printed %q", out)
	}
	page, err := os.ReadFile("pages/report.html")
	if err != nil {
		t.Fatal(err)
	}
	claims, err := os.ReadFile("pages/CLAIMS.md")
	if err != nil {
		t.Fatal(err)
	}
	page, err = report.Unpacked(page)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{string(page): `id="small"`, string(claims): "old-leader` | **holds** |"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in\n%s", want, text)
		}
	}
}

func TestAReportOutsideACloneHasWorkingLinksAndElections(t *testing.T) {
	t.Chdir(t.TempDir())
	mustRun(t, "run", "election-latency", "--mode", "sim", "--systems", "raft,zab", "--trials", "2")
	mustRun(t, "report")
	links := regexp.MustCompile(`\]\(([^)#]+)`).FindAllStringSubmatch(string(read(t, "results/CLAIMS.md")), -1)
	for _, m := range links {
		if _, err := os.Stat("results/" + m[1]); err != nil {
			t.Error(err)
		}
	}
	page, err := report.Unpacked(read(t, "results/report.html"))
	if len(links) < 2 || err != nil || !strings.Contains(string(page), "An election after a crash") {
		t.Errorf("there are %d links, or no elections: %v", len(links), err)
	}
}

func TestReportWithoutResultsSaysWhatToDo(t *testing.T) {
	t.Chdir(t.TempDir())
	code, _, errs := raftzab("report")
	if want := "report: there are no results in results (*/manifest.json); run a scenario first\n"; code != exit.Usage || errs != want {
		t.Errorf("exit code %d, %q; want %d, %q", code, errs, exit.Usage, want)
	}
}

// useLab gives the program a lab with the given script, however the test was built. An empty script gives the
// program of plain go install.
func useLab(t *testing.T, script string) {
	t.Helper()
	scenario, err := embeddedLab.ReadFile("lab/lab.toml")
	if err != nil {
		t.Fatal(err)
	}
	files := fstest.MapFS{"lab/lab.toml": {Data: scenario}}
	if script != "" {
		files["lab/lab.wasm.gz"] = &fstest.MapFile{}
		files["lab/wasm_exec.js"] = &fstest.MapFile{Data: []byte(script)}
	}
	labFiles = files
	t.Cleanup(func() { labFiles = embeddedLab })
}

func TestTheLabIsWrittenBesideTheReport(t *testing.T) {
	writeSmallFile(t, plainScenario)
	const lab = "results/" + report.LabFile
	useLab(t, "firstVersion")
	mustRun(t, "run", "small.toml", "--report")
	mustRun(t, "lab", "--out", "alone.html")
	if !bytes.Equal(read(t, lab), read(t, "alone.html")) {
		t.Error("the lab beside the report differs from the page of raftzab lab")
	}
	if err := os.Remove("results/" + owned.ListName); err != nil { // The reference results have no list either.
		t.Fatal(err)
	}
	useLab(t, "secondVersion")
	mustRun(t, "report")
	if !bytes.Contains(read(t, lab), []byte("secondVersion")) {
		t.Error("the report has not replaced the lab of another version")
	}
}

func TestTheLabOfAReportReplacesNoFileOfTheUser(t *testing.T) {
	writeSmallFile(t, plainScenario)
	useLab(t, "simulation")
	mustRun(t, "run", "small.toml")
	writeUserFiles(t, ".", "results/"+report.LabFile)
	before := filesIn(t, ".")
	code, _, errs := raftzab("report")
	if code != exit.Environment || !strings.Contains(errs, report.LabFile+" is not replaced") {
		t.Errorf("with the user's file in place of the lab, the exit code is %d and the message is %q", code, errs)
	}
	checkSameFiles(t, filesIn(t, "."), before)
}

func TestAProgramWithoutTheLabWritesTheReportAndSaysWhatIsMissing(t *testing.T) {
	writeSmallFile(t, plainScenario)
	useLab(t, "")
	mustRun(t, "run", "small.toml")
	code, out, errs := raftzab("report")
	if code != exit.OK || strings.Contains(out, report.LabFile) || !strings.Contains(errs, "make install") {
		t.Errorf("want exit code 0, no lab, and advice; got exit code %d, the files %q and the message %q", code, out, errs)
	}
}

func TestOneScenarioDoesNotDecideAClaimOutsideAClone(t *testing.T) {
	t.Chdir(t.TempDir())
	mustRun(t, "run", "observers-election", "--systems", "zab", "--trials", "20", "--report")
	wantInFile(t, "results", "CLAIMS.md", `holds in the parts tested<br>Reference: undecided\..*observers-live has not run`)
}

func TestOnlyAPartialRunReplacesTheFiguresThatItIsTooSmallFor(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "x.toml", `question = "Who is faster?"
cluster.voters = 3
run = [{mode = "sim", systems = ["zab"], trials = 20, quick = 20}, {mode = "sim", systems = ["raft"], trials = 7, quick = 3}]
fault = [{at = "2s", kind = "crash", target = "leader"}]
figure = [{name = "few", mark = "dots", y = "mean(elect_ms)"}, {name = "table", mark = "table", y = "mean(elect_ms)"},
	{name = "enough", mark = "dots", y = "mean(elect_ms)", where = 'system == "zab"'}]
`)
	wantInReport := func(patterns ...string) {
		t.Helper()
		page, err := report.Unpacked(read(t, "results/report.html"))
		for _, want := range patterns {
			if !regexp.MustCompile(want).Match(page) {
				t.Errorf("the report lacks %s (%v)", want, err)
			}
		}
	}
	mustRun(t, "run", "x.toml", "--tier", "quick", "--report")
	wantInFile(t, "results/x", "figures/few.csv", "Raft")
	wantInReport(`(?s)alt="Figure enough.*id="claims"`, `figure.x.enough"><figure>`,
		`figure.x.few">.*figure.x.table">.*2 figures need more trials.*\n.*>raftzab run x.toml --report</code></p>`)
	mustRun(t, "run", "x.toml", "--report")
	wantInReport(`figure.x.few"><figure>`, `figure.x.table"><figure>`)
}

func TestAShortRunSaysWhatItFoundAndWhatItLacks(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "x.toml", `claims = ["H1"]
cluster.voters = 3
run = [{mode = "sim", systems = ["raft"], trials = 100, quick = 8}, {mode = "sim", systems = ["zab"], trials = 100, quick = 3},
	{mode = "live", systems = ["raft"], trials = 6, quick = 0}]
fault = [{at = "2s", kind = "crash", target = "leader"}]
verdict = [{claim = "H1", says = "Raft elects.", n = 100, holds = 'max(where(raft.elect_ms, mode == "sim")) < 5000'}]
figure = [{name = "both", mark = "dots", y = "mean(elect_ms)"},
	{name = "whole", mark = "dots", y = "mean(elect_ms)", where = 'mode == "sim" && system == "raft"'}]
`)
	mustRun(t, "run", "x.toml", "--tier", "quick", "--report")
	wantInFile(t, "results", "CLAIMS.md", `holds in a small sample`)
	wantInFile(t, "results/x", "manifest.json", `"verdict": ?"not measured"`)
	wantInFile(t, "results/x", "figures/both.txt", `Not run here: real processes of Raft\. Some values have fewer than 6 trials`)
	wantInFile(t, "results/x", "figures/both.svg", `(?s)no real processes ran.*fewer than 6 trials`)
	if caption := string(read(t, "results/x/figures/whole.txt")); strings.Contains(caption, "Not run") || strings.Contains(caption, "fewer") {
		t.Errorf("a figure without gaps has the caption %q", caption)
	}
	page, err := report.Unpacked(read(t, "results/report.html"))
	const want = `To run all trials: <code class="command">raftzab run x.toml --report</code>`
	if err != nil || !strings.Contains(string(page), want) {
		t.Errorf("the report lacks %q (%v)", want, err)
	}
}
