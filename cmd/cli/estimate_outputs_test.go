package cli

import (
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/estimate"
	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

// A reading is an estimate as one output has it. The pattern has the groups value, low, high and n, or some of them.
type reading struct{ output, text, pattern string }

var readingGroups = strings.NewReplacer(
	"ESTIMATE", `(?P<value>[\d.]+)\W{1,4}(?P<low>[\d.]+|no bound), (?P<high>[\d.]+|no bound)\]`,
	"VALUE", `(?P<value>[\d.]+)`, "LOW", `(?P<low>[\d.]*|no bound)`, "HIGH", `(?P<high>[\d.]*|no bound)`, "TRIALS", `(?P<n>\d+)`)

// check compares a reading with the unrounded estimate. Each number may differ by half of its last digit, and by the
// rounding of the stored file from which it comes.
func (r reading) check(t *testing.T, e number.Estimate) {
	t.Helper()
	pattern := regexp.MustCompile(readingGroups.Replace(r.pattern))
	found := pattern.FindStringSubmatch(oneLine(r.text))
	if found == nil {
		t.Errorf("%s lacks %s:\n%.3000s", r.output, r.pattern, r.text)
		return
	}
	got := map[string]string{}
	for name, want := range map[string]float64{"value": e.Value, "low": e.Interval.Low, "high": e.Interval.High, "n": float64(e.N)} {
		i := pattern.SubexpIndex(name)
		if i < 0 {
			continue
		}
		got[name] = found[i]
		_, decimals, _ := strings.Cut(found[i], ".")
		x := number.Parse(found[i])
		agrees := math.Abs(x-want) <= 0.5*math.Pow10(-len(decimals))+0.0005*want
		if math.IsInf(want, 0) {
			agrees = math.IsNaN(x)
		}
		if !agrees {
			t.Errorf("%s: %s is %q, want %v", r.output, name, found[i], want)
		}
	}
	if got["low"] != "" && got["low"] == got["high"] {
		t.Errorf("%s: both ends of %v are %s", r.output, *e.Interval, got["low"])
	}
}

// outputs has the texts of all commands for one statistic of ten simulated trials.
type outputs struct {
	dir, y, terminal, verbose, report, macros, verdicts string
	exact                                               number.Estimate
}

func outputsOf(t *testing.T, system, keys, y string) (o outputs) {
	t.Helper()
	keys += fmt.Sprintf("\nfigure = [{name = 'bar', mark = 'bar', y = %q}, {name = 'table', mark = 'table', y = %[1]q, labels = ['it']}]", y)
	keys += fmt.Sprintf("\nclaims = ['mine']\nverdict = [{claim = 'mine', says = 'It is.', main = true, n = 6, holds = 'low(%s) >= 0'}]", strings.Replace(y, "(", "("+system+".", 1))
	_, o.terminal, o.dir = runKeys(t, system, keys)
	o.y, o.verbose = y, mustRun(t, "run", o.dir+".toml", "--out", filepath.Dir(o.dir), "--verbose")
	d, err := results.Load(o.dir)
	if err != nil {
		t.Fatalf("%v; the run printed: %s", err, o.terminal)
	}
	m, err := verdict.CompileMeasure(y, verdict.ScopeOf(d))
	if err != nil {
		t.Fatal(err)
	}
	v, err := m.Value(verdict.DataOf(d), &verdict.Series{System: system}, d.Manifest.Seed)
	if err != nil {
		t.Fatal(err)
	}
	o.exact = estimate.OfValue(v)
	all, paper := filepath.Dir(o.dir), t.TempDir()
	mustRun(t, "report", all)
	o.report = unpackReport(t, all)
	raftzab("paper", all, "--out", paper) // without LaTeX, it writes only the sources
	o.macros = string(read(t, filepath.Join(paper, "numbers", "x.tex")))
	o.verdicts = mustRun(t, "verdicts", o.dir)
	return o
}

func (o outputs) file(t *testing.T, name string) string {
	return string(read(t, filepath.Join(o.dir, name)))
}

const macroEnds = `}{VALUE} \S[^{]*{[^}]*low}{LOW} \S[^{]*{[^}]*high}{HIGH}`

// readings returns the outputs that every statistic has.
func (o outputs) readings(t *testing.T) []reading {
	return []reading{
		{"the terminal", o.terminal, `TRIALS trials .*(median election latency \(ms\)|p90 of election latency \(ms\)|rounds > 9 \(%\)) VALUE`},
		{"run --verbose", o.verbose, `TRIALS trials.*? ` + regexp.QuoteMeta(o.y) + ` ESTIMATE`},
		{"verdicts", o.verdicts, `= ESTIMATE \(n = TRIALS`},
		{"the CSV file of the image", o.file(t, "figures/bar.csv"), `,VALUE,LOW,HIGH,TRIALS,`},
		{"the CSV file of the table", o.file(t, "figures/table.csv"), `(Raft|Zab)[^,]*,VALUE,LOW,HIGH(,|$)`},
		{"the caption", o.file(t, "figures/bar.txt"), `n = TRIALS `},
		{"the LaTeX table", o.file(t, "figures/table.tex"), `& VALUE .*{\[}LOW, HIGH{\]}`},
		{"the macro of the image", o.macros, `figure bar[^}]*/value` + macroEnds + ` [^}]*/n}{TRIALS}`},
		{"the macro of the table", o.macros, `/it/value}{VALUE}.*it, low/value}{LOW}.*it, high/value}{HIGH}`},
		{"the macro of the verdict", o.macros, `number 1/value` + macroEnds + ` [^}]*/n}{TRIALS}`},
		{"the table in the report", o.report, `(Raft|Zab).{1,30}?ESTIMATE`},
		{"the verdict in the report", o.report, `\(\w+\.[^"]*","VALUE","LOW","HIGH","TRIALS`},
		{"CLAIMS.md", o.file(t, "../CLAIMS.md"), `\*\*ESTIMATE`},
	}
}

// medianReadings returns the outputs that only the median of elect_ms has.
func (o outputs) medianReadings(t *testing.T) []reading {
	summaries, err := results.ReadSummaries(o.dir)
	if err != nil {
		t.Fatal(err)
	}
	s := summaries[slices.IndexFunc(summaries, func(s results.Summary) bool { return s.Measure == "elect_ms" })]
	compare := func(flag string) string {
		return mustRun(t, "compare", o.dir, o.dir, "--measures", "median(elect_ms)", flag)
	}
	const inJSON = `"elect_ms", "n": TRIALS, [^}]*?"median": VALUE, "median_low": LOW, "median_high": HIGH,`
	return []reading{
		{"the summary", fmt.Sprint(s.N, s.Median, s.Low, s.High), `^TRIALS VALUE LOW HIGH$`},
		{"run --json", mustRun(t, "run", o.dir+".toml", "--out", filepath.Dir(o.dir), "--json"), inJSON},
		{"compare", compare("--format=text"), `TRIALS ESTIMATE`},
		{"compare as CSV", compare("--format=csv"), `elect_ms,TRIALS,VALUE,LOW,HIGH,`},
		{"compare --json", compare("--json"), inJSON},
		{"the macro of the cell", o.macros, `elect_ms/n}{TRIALS}.*?elect_ms/median` + macroEnds},
	}
}

func TestAllOutputsHaveTheSameEstimate(t *testing.T) {
	t.Run("a median", func(t *testing.T) {
		o := outputsOf(t, "raft", leaderCrashes, "median(elect_ms)")
		for _, r := range slices.Concat(o.readings(t), o.medianReadings(t)) {
			r.check(t, o.exact)
		}
	})
	t.Run("a narrow interval", func(t *testing.T) {
		const keys = "network.delay = '100us'\ndisk.fsync = 'uniform(1000us, 1010us)'\n"
		o := outputsOf(t, "zab", leaderCrashes+keys, "median(elect_ms)")
		for _, r := range slices.Concat(o.readings(t), o.medianReadings(t)) {
			r.check(t, o.exact)
		}
	})
	t.Run("a fraction of 0", func(t *testing.T) {
		o := outputsOf(t, "raft", leaderCrashes, "share(rounds > 9)")
		for _, r := range o.readings(t) {
			if r.output == "the LaTeX table" || r.output == "the table in the report" {
				wantText(t, r.output, r.text, `none.{1,60}in 10 trials`)
				continue
			}
			r.check(t, o.exact)
		}
	})
	t.Run("an open end", func(t *testing.T) {
		o := outputsOf(t, "raft", leaderCrashes, "quantile(elect_ms, 0.9)")
		if !o.exact.HasOpenEnd() {
			t.Fatalf("the estimate is %s, want an open end", o.exact.Describe())
		}
		for _, r := range o.readings(t) {
			r.check(t, o.exact)
		}
		_, _, plotted := raftzab("plot", o.dir)
		for _, text := range []string{o.terminal, plotted} {
			if strings.Count(text, "two-sided interval needs 36 trials") != 1 {
				t.Errorf("want one note on the trials that the interval needs, got\n%s", text)
			}
		}
		wantInFile(t, o.dir, "figures/bar.svg", "interval: no bound")
		wantInFile(t, o.dir, "figures/table.txt", "No bound")
	})
}

func TestACellWhoseTrialsAreAllLeftOutHasARow(t *testing.T) {
	_, _, dir := runKeys(t, "raft", leaderCrashes+`limit = "3s"
sweep."raft.election_timeout" = ["150ms-300ms", "10s-20s"]
figure = [{name = "line", mark = "line", y = "mean(elect_ms)"}, {name = "table", mark = "table", y = "mean(elect_ms)"}]`)
	wantInFile(t, dir, "figures/line.csv", `left_out .*,10000,[^,]*,,,,0,0,,,10$`)
	wantInFile(t, dir, "figures/table.tex", `10-20 s.*n = 0, 10 left out`)
}
