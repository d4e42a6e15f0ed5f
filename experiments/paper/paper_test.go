package paper

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/summary"
	"raftzab/internal/files/glob"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/plots"
	"raftzab/tests/clitest"
)

// writeResults writes synthetic election results with known times. The names in the results contain
// characters that are special in LaTeX.
func writeResults(t *testing.T, name string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), name)
	f, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	m := results.Manifest{Scenario: name, Text: "title = \"50 % of #1 & more\"\nquestion = \"How {long}, in $?\"", Seed: 1, Commit: "0123456789abcdef"}
	m.Verdicts = []results.Verdict{{Claim: "E4", Says: "a_b is < 5 %", Verdict: results.Limited, Limit: "only with check_quorum", Rule: "median(elect_ms, system = \"zab\") > 1",
		Numbers: []results.Evidence{{Of: "median(elect_ms)", Value: 40, N: 6, Interval: &[2]results.Number{10, results.None}}}, Repeat: results.Bytes}}
	swept := []string{"raft.check_quorum"}
	w, err := f.Trials("sim", "raft", swept, "states")
	if err != nil {
		t.Fatal(err)
	}
	position := 0
	for _, on := range []string{"true", "false"} {
		c := results.Cell{Mode: "sim", Case: "crash & burn", System: "raft", Trials: 7, Swept: []results.Setting{{Key: swept[0], Value: on}}, Notes: []string{"it is 100 % _new_"}}
		c.Settings = json.RawMessage(`{"Cluster":{"Voters":5},"Network":{"Delay":"uniform(4ms, 6ms)"},"Faults":[{"Kind":"crash","Target":"leader"}],"Probe":{"Interval":"2ms"}}`)
		m.Cells = append(m.Cells, c)
		for i, ms := range []results.Number{10, 20, 30, 40, 50, 60, results.None} {
			for _, probed := range []bool{false, true} {
				row := results.NewTrial()
				row.Scenario, row.Case, row.Mode, row.System, row.Swept, row.Trial, row.Seed, row.Probed, row.Outcome = name, c.Case, "sim", "raft", c.Swept, i, 1, probed, results.OK
				row.ElectMS = ms
				if i == 6 {
					row.Outcome = results.Censored
					row.States = "elect_ms>=2000 outage_ms>=2000"
				}
				if probed {
					row.ElectMS, row.OutageMS = ms+1000, ms+100
				}
				if err := w.Put(position, row); err != nil {
					t.Fatal(err)
				}
				position++
			}
		}
	}
	if err := f.Finish(m, results.Run{Corrections: results.Format}); err != nil {
		t.Fatal(err)
	}
	return dir
}

// writeFigure writes a figure into a folder, in the given formats.
func writeFigure(t *testing.T, dir, name, caption string, files ...string) {
	t.Helper()
	into := filepath.Join(dir, "figures")
	if err := os.MkdirAll(into, 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(into, name+".txt"), []byte(caption), 0o666); err != nil {
		t.Fatal(err)
	}
	for _, ext := range files {
		if err := os.WriteFile(filepath.Join(into, name+"."+ext), renderedFigure(t, ext), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// renderedFigure returns a figure in the given format. The figure is drawn from the results of
// writeUnsweptResults.
func renderedFigure(t *testing.T, format string) []byte {
	t.Helper()
	dir := writeUnsweptResults(t)
	if _, err := plots.All(dir); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, "figures", "election-latency."+format))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// writeUnsweptResults writes results without a sweep. The default figures of these results are distributions.
func writeUnsweptResults(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	f, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	w, err := f.Trials("sim", "raft", nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 8 {
		row := results.NewTrial()
		row.Case, row.Mode, row.System, row.Trial, row.Outcome, row.ElectMS = "a_b & 50 %", "sim", "raft", i, results.OK, results.Number(100+10*i)
		if err := w.Put(i, row); err != nil {
			t.Fatal(err)
		}
	}
	m := results.Manifest{Cells: []results.Cell{{Mode: "sim", Case: "a_b & 50 %", System: "raft", Settings: json.RawMessage(`{}`)}}}
	if err := f.Finish(m, results.Run{}); err != nil {
		t.Fatal(err)
	}
	return dir
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %s in\n%s", part, text)
		}
	}
}

// Six elections take 10 to 60 ms and one is censored, so the median is 40. Trials with probing clients do not
// count.
func TestNumbersMatchTheTrials(t *testing.T) {
	dir, out := writeResults(t, "some"), t.TempDir()
	if omitted, err := Write([]string{dir}, out); err != nil || len(omitted) > 0 {
		t.Fatalf("Write omitted %q with the error %v, want neither", omitted, err)
	}
	const cell = `\raftzabset{some/crash - burn, raft.check_quorum=true/raft/`
	contains(t, read(t, out, "numbers", "some.tex"), cell+`elect_ms/n}{7}`, cell+`elect_ms/censored}{1}`, cell+`elect_ms/median}{40}`,
		cell+`elect_ms/mean}{\ensuremath{\geq}\,315}`,
		cell+`outage_ms/median}{140}`, cell+`outage_ms/n}{7}`)
	contains(t, read(t, out, "medians.tex"), "\\textbf{raft} crash \\& burn, raft.check\\_quorum=true} \\\\*\nmean(outage\\_ms) & 7 & 1 & ",
		`mean(elect\_ms) & 7 & 1 & \ensuremath{\geq}\,315`)
	if tail := "elect_ms/p95}"; strings.Contains(read(t, out, "numbers", "some.tex"), tail) {
		t.Error("seven trials have a 95th percentile")
	}
}

func TestClaimsCarryVerdictRuleAndNumbers(t *testing.T) {
	out := t.TempDir()
	if _, err := Write([]string{writeResults(t, "some")}, out); err != nil {
		t.Fatal(err)
	}
	contains(t, read(t, out, "claims.tex"), `E4 & some & a\_b is \textless{} 5 \% \textbf{holds with a limit}: only with check\_quorum.`,
		`\textquotedbl{}zab\textquotedbl{}`, `= 40 [10, no bound] (n = 6)`)
	contains(t, read(t, out, "figures.tex"), `\section{50 \% of \#1 \& more}`, `How \{long\}, in \$?`)
}

func TestAFigureThatTheDataDoNotGiveUsesItsPNG(t *testing.T) {
	dir, out := writeResults(t, "some"), t.TempDir()
	writeFigure(t, dir, "with", "A & b. C.", "png", "pgf")
	writeFigure(t, dir, "without", "A.", "png")
	if _, err := Write([]string{dir}, out); err != nil {
		t.Fatal(err)
	}
	contains(t, read(t, out, "figures.tex"), `{figures/some-with.png}`, `\caption{A \& b. C.}\label{fig:some-with}`,
		`\includegraphics[width=3.33in]{figures/some-without.png}`, "\\begin{figure}\n")
	for _, name := range []string{"some-with.png", "some-without.png"} {
		if read(t, out, "figures", name) == "" {
			t.Errorf("%s is empty", name)
		}
	}
}

// In old results whose trials ran twice, a live cell makes the macros of the simulated cells stand for the run with probes.
// The summary describes the other run.
func TestMacrosHaveTheSameValuesWithoutDataFiles(t *testing.T) {
	for _, live := range []bool{false, true} {
		dir, with, without := writeResults(t, "some"), t.TempDir(), t.TempDir()
		d, err := results.Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		if live {
			d.Manifest.Cells = append(d.Manifest.Cells, results.Cell{Mode: "live", System: "raft", Settings: json.RawMessage(`{}`)})
			d.Manifest.Cells[0].Settings = json.RawMessage(`{"Probe":{"Interval":"2ms"}}`)
			d.Manifest.Cells[1].Settings = d.Manifest.Cells[0].Settings
		}
		d.Manifest.Format = results.Format30 - 1
		manifest, err1 := json.Marshal(d.Manifest)
		_, err2 := results.WriteSummaries(dir, summary.Of(d))
		if err := errors.Join(err1, err2, os.WriteFile(filepath.Join(dir, "manifest.json"), manifest, 0o666)); err != nil {
			t.Fatal(err)
		}
		_, err = Write([]string{dir}, with)
		if err := errors.Join(err, os.Remove(filepath.Join(dir, results.TrialsName("sim", "raft")))); err != nil {
			t.Fatal(err)
		}
		omitted, err := Write([]string{dir}, without)
		if err != nil || len(omitted) != 1 || !strings.Contains(omitted[0], "the numbers of some") {
			t.Fatalf("without data, Write omitted %q with the error %v; want only the numbers of some omitted", omitted, err)
		}
		fewer := read(t, without, "numbers", "some.tex")
		contains(t, read(t, with, "numbers", "some.tex"), strings.Split(fewer, "\n")...)
		contains(t, fewer, map[bool]string{false: "/raft/", true: "/raft without probes/"}[live]+"elect_ms/median}{40}", "/raft/outage_ms/median}{140}")
		contains(t, read(t, without, "claims.tex"), "E4 & some")
	}
}

func TestTheUsersTextIsNeverWrittenAgain(t *testing.T) {
	dirs, out := []string{writeResults(t, "some")}, t.TempDir()
	if _, err := Write(dirs, out); err != nil {
		t.Fatal(err)
	}
	edit := func(name string) {
		if err := os.WriteFile(filepath.Join(out, name), []byte("mine ≤"), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	edited := append([]string{Document, bibliography}, usersFiles...)
	for _, name := range edited {
		edit(name)
	}
	if _, err := Write(append(dirs, writeResults(t, "some")), out); err != nil {
		t.Fatal(err)
	}
	for _, name := range edited {
		contains(t, read(t, out, name), "mine")
	}
	contains(t, read(t, out, "numbers", "some-2.tex"), `\raftzabset{some-2/`)
	contains(t, read(t, out, "raftzab-letters.tex"), "{≤}")
	edit("raftzab-method.tex")
	if _, err := Write(dirs, out); err == nil || read(t, out, "raftzab-method.tex") != "mine ≤" {
		t.Errorf("an edited file was replaced: %v", err)
	}
}

func TestLongTablesContinueOnFurtherPages(t *testing.T) {
	rows := append([][]string{{"", "votes"}}, slices.Repeat([][]string{{"row", "1"}}, 100)...)
	pages := tableOf(rows).pages()
	if all := strings.Join(pages, ""); len(pages) != 3 || strings.Count(all, "row & 1") != 100 || strings.Count(all, "& votes") != 3 {
		t.Errorf("want 100 rows on 3 pages, each with the header; got %d pages: %q", len(pages), pages)
	}
}

// typesetWith typesets the paper in a folder with the given discussion. It returns the output of LaTeX.
func typesetWith(t *testing.T, dir, discussion string) (string, error) {
	t.Helper()
	need.Program(t, "pdflatex")
	if err := os.WriteFile(filepath.Join(dir, "text", "discussion.tex"), []byte(discussion), 0o666); err != nil {
		t.Fatal(err)
	}
	c := exec.Command("pdflatex", "-interaction=nonstopmode", "-halt-on-error", Document)
	c.Dir = dir
	output, err := c.CombinedOutput()
	return string(output), err
}

func TestAMissingNumberIsAnError(t *testing.T) {
	dir, out := writeResults(t, "some"), t.TempDir()
	writeFigure(t, dir, "with", "A & b_c, 50 % of #1, \\x {y} ~z ^ \"q\" <1> |. C.", "png", "pgf")
	if _, err := Write([]string{dir}, out); err != nil {
		t.Fatal(err)
	}
	for statistic, exists := range map[string]bool{"median": true, "medium": false} {
		output, err := typesetWith(t, out, `\section{\raftzab{some}{crash - burn, raft.check_quorum=true}{raft}{elect_ms}{`+statistic+`} ms}`)
		if (err == nil) != exists || !exists && !strings.Contains(output, "There is no number") {
			t.Errorf("LaTeX with the statistic %s ended with the error %v, want \"There is no number\": %t\n%s",
				statistic, err, !exists, output)
		}
	}
}

func TestAbsentWarningsAreEmptyAndTablesPrintTheirLabels(t *testing.T) {
	dir, out := writeResults(t, "some"), t.TempDir()
	writeFigure(t, dir, "t", "A table.")
	for name, text := range map[string]string{
		"figures/t.csv": ",key\nrow,7\n", "figures/t.labelled.csv": ",reworded\nrow,7\n",
		"figures/figures.toml": `figure = [{name = "t", mark = "table", y = "mean(votes)"}]`,
	} {
		clitest.WriteFile(t, filepath.Join(dir, name), text)
	}
	if _, err := Write([]string{dir}, out); err != nil {
		t.Fatal(err)
	}
	contains(t, read(t, out, "figures.tex"), "reworded")
	output, _ := typesetWith(t, out, `\raftzab{some}{figure t}{row}{key, warnings}{value}
\raftzab{some}{crash - burn, raft.check_quorum=true}{raft}{elect_ms}{left_out}
\raftzab{some}{figure t}{row}{typo, warnings}{value}`)
	contains(t, output, "There is no number raftzab/some/figure t/row/typo")
}

var macroLine = regexp.MustCompile(`(?m)^\\raftzabcell\{(.*?)\}% (.*)\{MEASURE\}\{STATISTIC\}$|^\\raftzabset\{(.*)/(.*?)\}\{(.*)\}$`)

// The test compares every 500th macro with its value. With ALL_MACROS=1 it compares all, which takes minutes.
func TestTheReferencePaperIsShortAndItsMacrosWork(t *testing.T) {
	need.Slow(t)
	var dirs []string
	for _, manifest := range glob.In("../../results/reference", "*/manifest.json") {
		dirs = append(dirs, filepath.Dir(manifest))
	}
	if len(dirs) == 0 {
		t.Fatal("results/reference has no results")
	}
	out := t.TempDir()
	if _, err := Write(dirs, out); err != nil {
		t.Fatal(err)
	}
	var calls []string
	var checks strings.Builder
	// LaTeX prints the text of each box that is too narrow. Comparing widths is not enough: all digits have one width.
	checks.WriteString(`\def\tell#1{\setbox0\hbox to 0pt{BEGIN#1END}}` + "\n")
	for _, dir := range dirs {
		cell, call, n := "", "", 0
		for _, m := range macroLine.FindAllStringSubmatch(read(t, out, "numbers", filepath.Base(dir)+".tex"), -1) {
			if m[1] != "" {
				cell, call = m[1], m[2]
				continue
			}
			if n%500 == 0 || os.Getenv("ALL_MACROS") != "" {
				macro := fmt.Sprintf("%s{%s}{%s}", call, strings.TrimPrefix(m[3], cell+"/"), m[4])
				calls = append(calls, macro)
				fmt.Fprintf(&checks, "\\tell{%s}\\tell{%s}\n", macro, m[5])
			}
			n++
		}
		if n == 0 {
			t.Errorf("%s has no macros", dir)
		}
	}
	output, err := typesetWith(t, out, checks.String())
	if err != nil || !regexp.MustCompile(`raftzab.pdf \([1-8] pages`).MatchString(output) {
		t.Errorf("LaTeX ended with the error %v, want none and at most 8 pages:\n%s",
			err, output[max(0, len(output)-1500):])
	}
	boxes := regexp.MustCompile(`BEGIN(.*?)END`).FindAllStringSubmatch(strings.ReplaceAll(output, "\n", ""), -1)
	if len(boxes) != 2*len(calls) {
		t.Fatalf("LaTeX printed %d boxes, want two for each of %d macros", len(boxes), len(calls))
	}
	for i, call := range calls {
		if got, want := boxes[2*i][1], boxes[2*i+1][1]; got != want {
			t.Errorf("%s gives %s, want %s", call, got, want)
		}
	}
}
