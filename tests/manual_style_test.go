package tests

import (
	"bytes"
	"math"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"raftzab/experiments/exit"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// docs/figures.md restyles the scenario of docs/scenarios.md, and puts the figure into a LaTeX document.
func TestTheManualsFigureFitsItsColumn(t *testing.T) {
	need.Slow(t)
	scenario := string(clitest.SavedScenario.FindSubmatch(read(t, filepath.Join(clitest.Root, "docs", "scenarios.md")))[2])
	_, section, _ := strings.Cut(string(read(t, filepath.Join(clitest.Root, "docs", "figures.md"))), "## Style")
	blocks := clitest.Fence.FindAllStringSubmatch(section, 2)
	style, document := blocks[0][1], blocks[1][1]
	t.Chdir(t.TempDir())
	clitest.WriteFile(t, "mine.toml", scenario)
	clitest.MustRun(t, "run", "mine.toml", "--trials", "20")
	run := read(t, "results/mine/run.json")

	clitest.WriteFile(t, "mine.toml", scenario+strings.Replace(style, "y_max   = 2400", "y_max = 300", 1))
	code, _, errs := clitest.Run(t, "run", "mine.toml", "--trials", "20")
	if code != exit.OK || !strings.Contains(errs, "redrawn") || !strings.Contains(errs, "figure failover: y_max = 300 hides") {
		t.Errorf("run after a change of the style: %s", errs)
	}
	clitest.WriteFile(t, "mine.toml", scenario+style)
	code, _, errs = clitest.Run(t, "plot")
	if code != exit.OK || !strings.Contains(errs, "mine.toml was edited") || strings.Contains(errs, "hides") {
		t.Errorf("plot after a change of the style: %s", errs)
	}
	if _, _, errs := clitest.Run(t, "run", "mine.toml", "--trials", "20"); strings.Contains(errs, "redrawn") {
		t.Errorf("the stored style differs from that of the scenario: %s", errs)
	}
	if !bytes.Equal(run, read(t, "results/mine/run.json")) {
		t.Error("the trials ran again")
	}

	need.Program(t, "pdflatex")
	const measure = `\setbox0\hbox{\input{results/mine/figures/failover.pgf}\unskip}\typeout{size \the\wd0 \the\ht0 \the\columnwidth}`
	clitest.WriteFile(t, "paper.tex", strings.Replace(document, `\end{document}`, measure+`\end{document}`, 1))
	log, err := exec.Command("pdflatex", "-interaction=nonstopmode", "-halt-on-error", "paper.tex").CombinedOutput()
	m := regexp.MustCompile(`size ([0-9.]+)pt([0-9.]+)pt([0-9.]+)pt`).FindSubmatch(log)
	if err != nil || m == nil || bytes.Contains(log, []byte("Overfull")) {
		t.Fatalf("pdflatex ended with the error %v; want none, the figure's size, and no overfull box:\n%s", err, log)
	}
	for i, want := range []float64{229.5, 50 / 25.4 * 72.27, 229.5} {
		if got, _ := strconv.ParseFloat(string(m[i+1]), 64); math.Abs(got-want) > 0.02 {
			t.Errorf("%s; want %.2fpt", m[0], want)
		}
	}
}
