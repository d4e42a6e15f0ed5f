package cli

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/warning"
	"raftzab/internal/text/number"
	"raftzab/tests/clitest"
)

var statisticSeeds = flag.Uint64("statistics", 3, "number of scenarios whose outputs are compared")

// defaultQuantities has the names that the outputs give to some quantities.
var defaultQuantities = []struct{ heading, figure, statistic string }{
	{"mean failover time (ms)", "outage", "mean(outage_ms)"},
	{"mean election latency (ms)", "election-latency", "mean(elect_ms)"},
	{"mean failed writes", "failed-writes", "mean(writes_failed)"},
	{"mean stale reads", "stale-reads", "mean(stale_reads)"},
	{"mean oldest value read (ms)", "oldest-read", "mean(oldest_read_ms)"},
	{"median write latency (ms)", "latency", "median(write_latency_ms)"},
}

// A shownValue is what one output says of a quantity in a cell.
type shownValue struct{ value, n, warnings string }

// agrees allows for the digits that each output has.
func (a shownValue) agrees(b shownValue) bool {
	digits := func(text string) int { return len(text) - strings.Index(text+".", ".") - 1 }
	rounding := 0.501 * math.Pow10(-max(0, min(digits(a.value), digits(b.value))))
	x, y := number.Parse(a.value), number.Parse(b.value)
	return math.Abs(x-y) <= rounding+0.0005*x && a.n == b.n && a.warnings == b.warnings
}

// drawComparedScenario returns a scenario with two cells, so that its default figures are lines or dots.
func drawComparedScenario(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 182))
	oneOf := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	const crash = "fault = [{at = '2s', kind = 'crash', target = 'leader'}]\n"
	const load = "workload = {clients = 4, rate = 200, reads = 0.5, keys = 2}\n"
	kinds := []string{
		crash + "network.loss = " + oneOf("0", "0.02") + "\n",
		strings.Replace(crash, "'crash'", oneOf("'crash'", "'power-off'"), 1) + load + "observe = '2s'\n",
		oneOf(load, "workload = {clients = 2}\n") + "observe = '1s'\nwarmup = '2s'\n",
		strings.Replace(crash, "'leader'", "'majority'", 1) + "workload = {clients = 2, rate = 50}\nprobe.interval = '50ms'\nobserve = '1s'\n",
	}
	return kinds[seed%uint64(len(kinds))] + "raft.election_timeout = '150ms-300ms'\n" +
		oneOf("sweep.'network.delay' = ['5ms', '30ms']", "case = [{name = 'a'}, {name = 'b', 'disk.fsync' = '20ms'}]")
}

func TestAQuantityIsTheSameInAllOutputs(t *testing.T) {
	compared, warned := 0, 0
	for seed := range *statisticSeeds {
		keys := drawComparedScenario(seed + 1)
		_, table, dir := runKeys(t, []string{"raft", "zab"}[seed/4%2], keys)
		all, paper := filepath.Dir(dir), t.TempDir()
		mustRun(t, "report", all)
		raftzab("paper", all, "--out", paper) // without LaTeX, it writes only the sources
		report, tables := unpackReport(t, all), string(read(t, filepath.Join(paper, "medians.tex")))
		tables = strings.NewReplacer(`\_`, "_", `\allowbreak{}`, "").Replace(tables)
		_, report, _ = strings.Cut(report, "Measured, by cell\",")
		report, _, _ = strings.Cut(report, "]]")
		report += "]"
		var run struct {
			Scenarios []struct{ Warnings []warning.Warning }
		}
		runJSON(t, &run, "run", dir+".toml", "--out", all)
		for _, q := range defaultQuantities {
			_, row, isShown := strings.Cut(table, " "+q.heading+" ")
			if !isShown || strings.HasPrefix(row, "no ") || strings.HasPrefix(row, "=") {
				continue
			}
			statistic := regexp.QuoteMeta(q.statistic)
			outputs := map[string][]shownValue{
				"figure": valuesInCSV(t, string(read(t, filepath.Join(dir, "figures", q.figure+".csv"))), "value", "n", "warnings"),
				"compare": valuesInCSV(t, mustRun(t, "compare", dir, dir, "--format=csv", "--measures", columnOf(q.statistic)),
					"value A", "n A", "warnings A"),
				"report": valuesIn(report, `"`+statistic+`","(?P<n>\d+)","(?P<value>[^"]*)"(?:,"[^"]*"){3}(?:,"\d+")?(?:,"(?P<warnings>[^"]*)")?\]`),
				"paper":  valuesIn(tables, statistic+`(?: \((?P<warnings>[^)]*)\))? & (?P<n>\d+)[^&]*& \d+ & (?P<value>\S+)`),
			}
			caption := string(read(t, filepath.Join(dir, "figures", q.figure+".txt")))
			for cell, want := range outputs["figure"] {
				for name, got := range outputs {
					if len(got) != 2 || !got[cell].agrees(want) {
						t.Fatalf("%s: the %s has %v, and the figure %v, in\n%s", q.statistic, name, got, outputs["figure"], keys)
					}
				}
				if !tableHas(row, want) || !strings.Contains(table, want.n+" trials") {
					t.Errorf("%s: the table lacks %v in\n%s\n%s", q.statistic, want, keys, table)
				}
				word, _, _ := strings.Cut(q.statistic, "(")
				wantText(t, q.figure+".txt", caption, "(?i)"+word+`.*n = `+want.n)
				for _, w := range run.Scenarios[0].Warnings {
					if slices.Contains(strings.Fields(want.warnings), w.Name) {
						warned++
						wantText(t, "the table", table, regexp.QuoteMeta(w.Remedy))
						wantText(t, q.figure+".txt", caption, "(?i)"+regexp.QuoteMeta(w.Text[len(w.Text)-25:]))
					}
				}
				compared++
			}
		}
	}
	t.Logf("compared %d values with %d warnings", compared, warned)
	if compared == 0 || warned == 0 {
		t.Error("no value, or no warning, was compared")
	}
}

func columnOf(statistic string) string {
	return strings.NewReplacer("median(write_latency_ms)", "commit_p50_ms", "mean(", "", ")", "").Replace(statistic)
}

// tableHas reports whether the first words of a table's row have a value with its signs.
func tableHas(row string, want shownValue) bool {
	row, _, _ = strings.Cut(row, "mean ")
	for _, m := range regexp.MustCompile(`([\d.]+)(?:/\d+| ±\d+%| \[[^]]*\])?([*!†‡]*)`).FindAllStringSubmatch(row, 8) {
		if (shownValue{m[1], want.n, want.warnings}).agrees(want) && m[2] == number.Signs(strings.Fields(want.warnings)...) {
			return true
		}
	}
	return false
}

func valuesIn(text, pattern string) (all []shownValue) {
	p := regexp.MustCompile(pattern)
	for _, m := range p.FindAllStringSubmatch(text, -1) {
		all = append(all, shownValue{m[p.SubexpIndex("value")], m[p.SubexpIndex("n")], m[p.SubexpIndex("warnings")]})
	}
	return all
}

func valuesInCSV(t *testing.T, text, value, n, warnings string) (all []shownValue) {
	rows := clitest.ParseCSV(t, fmt.Sprint("the file with ", value), []byte(text))
	for _, row := range rows[1:] {
		field := func(heading string) string { return append(row, "")[slices.Index(append(rows[0], heading), heading)] }
		all = append(all, shownValue{field(value), field(n), field(warnings)})
	}
	return all
}
