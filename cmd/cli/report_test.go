package cli

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"raftzab/internal/study/exit"
	"raftzab/plots/report"
)

func TestReportWritesOnePageOfAllResults(t *testing.T) {
	writeSmallFile(t, claimsScenario)
	mustRun(t, "run", "small.toml", "--out", "out")
	if out := mustRun(t, "report", "out", "--out", "pages"); out != "pages/report.html\npages/CLAIMS.md\n" {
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
	for text, want := range map[string]string{string(page): `id="small"`, string(claims): "steps down by itself. | **holds** |"} {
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
