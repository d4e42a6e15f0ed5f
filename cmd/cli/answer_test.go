package cli

import (
	"bytes"
	"context"
	"os"
	"regexp"
	"strings"
	"testing"

	"raftzab/analysis/verdict"
	"raftzab/experiments/conclusion"
	"raftzab/experiments/exit"
	"raftzab/experiments/report"
	"raftzab/internal/metric"
	"raftzab/internal/testenv/need"
	"raftzab/plots/figure"
)

func TestAnAnswerStatesADifferenceOnlyIfItsIntervalExcludesZero(t *testing.T) {
	point := func(x, y float64, n int) figure.Point {
		v := verdict.Value{X: y, N: n}
		if n > 5 {
			v.Interval = &metric.Interval{Low: y - 10, High: y + 10}
		}
		return figure.Point{X: x, Values: []verdict.Value{v}}
	}
	var out bytes.Buffer
	printPanel(&out, &conclusion.Panel{Panel: figure.Panel{Title: "crash", XAxis: "timeout (ms)", Milliseconds: true,
		Expressions: []string{"mean(outage_ms)"}, Series: []figure.Series{
			{System: "raft", Mode: "sim", Points: []figure.Point{point(100, 150, 50), point(200, 250, 50), point(400, 310, 50), point(900, 990, 50)}},
			{System: "raft", Mode: "live", Points: []figure.Point{point(400, 555, 3)}},
			{System: "zab", Mode: "sim", Points: []figure.Point{point(100, 300, 90), point(400, 300, 50), point(900, 300, 50)}},
			{System: "zookeeper", Mode: "live", Points: []figure.Point{point(400, 777, 3)}},
		}}}, "Time (ms): crash", 400)
	const want = `
Time (ms): crash
          timeout:
system    100 ms, simulated  400 ms, simulated  900 ms, simulated
Raft      150 [140, 160]     310 [300, 320]     990 [980, 1000]
Zab       300 [290, 310]     300 [290, 310]     300 [290, 310]
(trials)  50 to 90           50                 50
=> Our Raft vs. our Zab, simulated: at 100 ms, our Raft is lower by 150 [136, 164] ms; at 400 ms,
   neither is clearly lower; at 900 ms, our Zab is lower by 690 [676, 704] ms.
`
	if out.String() != want {
		t.Errorf("got%swant%s", &out, want)
	}
}

// An interrupter is a terminal whose user presses Ctrl-C when the output offers that.
type interrupter struct {
	text  strings.Builder
	press func()
}

func (w *interrupter) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte("Ctrl-C loses nothing")) {
		w.press()
	}
	return w.text.Write(p)
}

func TestTheFirstRunGivesThreeAnswersAndAReportBeforeTheRest(t *testing.T) {
	need.Slow(t)
	t.Chdir(t.TempDir())
	writeFile(t, "other.toml", plainScenario)
	args := strings.Fields("run --report --tier quick --mode sim --systems raft,zab --trials 6 failover election-rounds stale-reads other.toml mixed-chaos zookeeper-lost-writes")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	terminal := &interrupter{press: cancel}
	code := execute(ctx, args, terminal, terminal)
	first := terminal.text.String()
	want := regexp.MustCompile(`(?s)^these flags select no trials from mixed-chaos, zookeeper-lost-writes\n4 scenarios, about .*` +
		`leader fails\?\n.*1000\s+ms,\s+our\s+Zab\s+is\s+lower\s+by\s+\d.*failover\.png\n.*` +
		`one round\?\n.*\(%\).*election-rounds\.png\n.*` +
		`old value\?\n.* 100 times a second.*Zab\s+is\s+lower\s+by\s+\d.*stale-reads\.png\n.*` +
		`report\.html\n\nThe rest takes about `)
	beforeTheRest, _, _ := strings.Cut(first, "The rest takes")
	if code != exit.Interrupted || !want.MatchString(first) || regexp.MustCompile(`warning|_ms|writer at a follower`).MatchString(beforeTheRest) {
		t.Fatalf("exit %d\n%s", code, first)
	}
	if err := os.Remove("results/report.html"); err != nil {
		t.Fatal(err)
	}
	code, out, errs := raftzab(args...)
	answers, _, listed := strings.Cut(out, "\nother ")
	if code != exit.OK || !listed || !strings.Contains(first, answers) || !strings.Contains(errs, "already has the results of 3 scenarios") {
		t.Errorf("the second run: exit %d\n%s%s", code, errs, out)
	}
	if page, err := report.Unpacked(read(t, "results/report.html")); err != nil || !bytes.Contains(page, []byte(`id="other"`)) {
		t.Error("the last report lacks the last scenario")
	}
}
