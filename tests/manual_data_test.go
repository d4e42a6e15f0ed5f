package tests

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

	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// The sweep has a key that only Raft uses, so Zab's rows have an empty field. There is no case either.
const twoKeysScenario = `title = "T"
question = "Q?"
seed = 1
conditions = "given"
run = [{ mode = "sim", systems = ["raft", "zab"], trials = 7 }]
cluster = { voters = 3 }
probe = { interval = "20ms" }
fault = [{ at = "2s", kind = "crash", target = "leader" }]
[sweep]
"network.delay" = ["1ms", "30ms"]
"raft.election_timeout" = ["150ms-300ms", "1s-2s"]
`

func TestTheExamplesForPandasAndRGiveTheMedianOfEachCell(t *testing.T) {
	need.Slow(t)
	blocks := regexp.MustCompile("(?ms)^```(python|r)\n(.*?)^```").FindAllStringSubmatch(string(read(t, filepath.Join(clitest.Root, "docs", "data.md"))), -1)
	if len(blocks) != 3 {
		t.Fatalf("docs/data.md has %d examples, want 3", len(blocks))
	}
	t.Chdir(t.TempDir())
	t.Run("plot", func(t *testing.T) { checkPlotExample(t, blocks[2][2]) })
	clitest.WriteFile(t, "election-latency.toml", twoKeysScenario)
	clitest.MustRun(t, "run", "election-latency.toml")
	medians := summaryMedians(t, "results/election-latency/summary.csv.gz")
	if len(medians) != 6 {
		t.Fatalf("the summary has the medians %v", medians)
	}
	for _, block := range blocks[:2] {
		t.Run(block[1], func(t *testing.T) { runExample(t, block[1], block[2], medians) })
	}
}

// runExample runs an example, checks that it prints the medians, and returns its output.
func runExample(t *testing.T, language, example string, medians []float64) string {
	t.Helper()
	clitest.WriteFile(t, "example", example)
	out, err := exec.Command(interpreter(t, language), "example").CombinedOutput()
	if err != nil {
		t.Fatalf("the example of docs/data.md failed: %v\n%s", err, out)
	}
	for _, median := range medians {
		if !hasNumberNear(string(out), median) {
			t.Errorf("the median %v is not in\n%s", median, out)
		}
	}
	return string(out)
}

// checkPlotExample runs the example that sorts durations, first as written and then with a swept range.
func checkPlotExample(t *testing.T, example string) {
	withRanges, _, _ := strings.Cut(twoKeysScenario, `"network.delay"`)
	withRanges += `"raft.election_timeout" = ["1s-1.5s", "150ms-300ms", "50ms-100ms"]`
	for _, c := range []struct {
		scenario, key string
		want          []string
	}{
		{string(read(t, filepath.Join(clitest.Root, "cmd/cli/start.toml"))), "network.delay", []string{"1.0", "5.0", "10.0", "20.0"}},
		{withRanges, "raft.election_timeout", []string{"75.0", "225.0", "1250.0"}},
	} {
		clitest.WriteFile(t, "my.toml", c.scenario)
		clitest.MustRun(t, "run", "my.toml", "--trials", "7")
		out := runExample(t, "python", strings.ReplaceAll(example, "network.delay", c.key), nil)
		if got := regexp.MustCompile(`(?m)^[0-9.]+`).FindAllString(out, -1); !slices.Equal(got, c.want) {
			t.Errorf("values of %s in the table = %q, want %q:\n%s", c.key, got, c.want, out)
		}
	}
	if plot := read(t, "my-plot.png"); !bytes.HasPrefix(plot, []byte("\x89PNG")) {
		t.Errorf("my-plot.png begins with %.8q, want a PNG image", plot)
	}
}

// interpreter returns the program for the examples in a language. It skips the test if there is none.
func interpreter(t *testing.T, language string) string {
	if language == "r" {
		return need.Program(t, "Rscript")
	}
	if exec.Command("python3", "-c", "import pandas, matplotlib").Run() == nil {
		return "python3"
	}
	const debians = "/usr/bin/python3"
	need.Found(t, "pandas", exec.Command(debians, "-c", "import pandas, matplotlib").Run())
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
