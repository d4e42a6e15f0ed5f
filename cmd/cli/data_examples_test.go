package cli

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"math"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/internal/tests/need"
)

// The sweep has a key that only Raft uses, so Zab's rows have an empty field. There is no case either.
const twoKeysScenario = `title = "T"
question = "Q?"
seed = 1
run = [{ mode = "sim", systems = ["raft", "zab"], trials = 7 }]
cluster = { voters = 3 }
probe = { interval = "20ms" }
fault = [{ at = "2s", kind = "crash", target = "leader" }]
[sweep]
"network.delay" = ["1ms", "30ms"]
"raft.election_timeout" = ["150ms-300ms", "1s-2s"]
`

func TestTheExamplesForPandasAndRGiveTheMedianOfEachCell(t *testing.T) {
	if testing.Short() {
		t.Skip("starts Python and R")
	}
	blocks := regexp.MustCompile("(?ms)^```(python|r)\n(.*?)^```").FindAllStringSubmatch(string(read(t, filepath.Join(root(t), "docs", "data.md"))), -1)
	if len(blocks) != 3 {
		t.Fatalf("found %d examples", len(blocks))
	}
	t.Chdir(t.TempDir())
	writeFile(t, "election-latency.toml", twoKeysScenario)
	mustRun(t, "run", "election-latency.toml")
	medians := summaryMedians(t, "results/election-latency/summary.csv.gz")
	if len(medians) != 6 {
		t.Fatalf("the summary has the medians %v", medians)
	}
	for _, block := range blocks {
		t.Run(block[1], func(t *testing.T) {
			writeFile(t, "example", block[2])
			out, err := exec.Command(interpreter(t, block[1]), "example").CombinedOutput()
			if err != nil {
				t.Fatalf("the example of docs/data.md failed: %v\n%s", err, out)
			}
			for _, median := range medians {
				if !hasNumberNear(string(out), median) {
					t.Errorf("the median %v is not in\n%s", median, out)
				}
			}
		})
	}
}

// interpreter returns the program for the examples in a language. It skips the test if there is none.
func interpreter(t *testing.T, language string) string {
	if language == "r" {
		return need.Program(t, "Rscript")
	}
	if exec.Command("python3", "-c", "import pandas").Run() == nil {
		return "python3"
	}
	const debians = "/usr/bin/python3"
	need.Found(t, "pandas", exec.Command(debians, "-c", "import pandas").Run())
	return debians
}

// summaryMedians returns the median of elect_ms in each cell.
func summaryMedians(t *testing.T, file string) (medians []float64) {
	z, err := gzip.NewReader(bytes.NewReader(read(t, file)))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(z).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		if row[slices.Index(rows[0], "measure")] == "elect_ms" {
			median, _ := strconv.ParseFloat(row[slices.Index(rows[0], "median")], 64)
			medians = append(medians, median)
		}
	}
	return medians
}

// hasNumberNear reports whether the text has the number, to one decimal place.
func hasNumberNear(text string, want float64) bool {
	return slices.ContainsFunc(strings.Fields(text), func(word string) bool {
		got, err := strconv.ParseFloat(word, 64)
		return err == nil && math.Abs(got-want) < 0.06
	})
}
