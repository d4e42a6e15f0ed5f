package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestFigureLacksThePanelsOfExcludedCells(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "two.toml", `title = "t"
question = "q"
seed = 1
cluster.voters = 3
run = [{mode = "sim", systems = ["raft"], trials = 2}]
fault = [{at = "2s", kind = "crash", target = "leader"}]
sweep = {"fault[0].kind" = ["crash", "pause"]}
[[figure]]
name = "both"
mark = "dots"
measures = ['median(where(elect_ms, fault["0"].kind == "crash"))', 'median(where(elect_ms, fault["0"].kind == "pause"))']
labels = ["first", "second"]
`)
	mustRun(t, "run", "two.toml", "--set", "fault[0].kind=pause")
	numbers := string(read(t, filepath.Join("results", "two", "figures", "both.csv")))
	if strings.Contains(numbers, "first") || !strings.Contains(numbers, "second") {
		t.Errorf("the figure has the numbers\n%s", numbers)
	}
}
