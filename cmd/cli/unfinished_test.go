package cli

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// wantText checks that a text matches some patterns, whatever its spaces and line breaks are.
func wantText(t *testing.T, what, text string, patterns ...string) {
	t.Helper()
	text = oneLine(text)
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("%s lacks %q: %.2000s", what, pattern, text)
		}
	}
}

func wantInFile(t *testing.T, dir, name string, patterns ...string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	wantText(t, name, string(text), patterns...)
}

// unpackReport returns the page that report.html of a folder unpacks in a browser.
func unpackReport(t *testing.T, dir string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(dir, "report.html"))
	if err != nil {
		t.Fatal(err)
	}
	packed := regexp.MustCompile(`id="packed">([^<]*)`).FindSubmatch(page)[1]
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(packed)))
	if err == nil {
		page, err = io.ReadAll(z)
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// Some trials end before their first leader, and some during the failover.
func TestEveryOutputAccountsForAllTrials(t *testing.T) {
	_, printed, dir := runKeys(t, "raft", `limit = "1s"
warmup = "100ms"
raft.election_timeout = "150ms-2s"
fault = [{at = "200ms", kind = "crash", target = "leader"}]
figure = [{name = "bar", mark = "bar", y = "mean(elect_ms)"}, {name = "table", mark = "table", y = "mean(elect_ms)"}]`)
	d, err := results.Load(dir)
	if err != nil {
		t.Fatalf("loading the results: %v; the run printed: %s", err, printed)
	}
	var n, open, leftOut int
	var sum float64
	for _, row := range d.Trials.List() {
		s := row.State("elect_ms")
		if row.LeftOut() != "" {
			leftOut++
			continue
		}
		n++
		sum += s.Low
		if s.Low < s.High {
			open++
		}
	}
	if leftOut == 0 || open == 0 || open == n || n+leftOut != 10 {
		t.Fatalf("n = %d, %d open, %d left out; want 10 trials of all three kinds", n, open, leftOut)
	}
	bound, f := int(sum)/n, fmt.Sprintf
	wantText(t, "the terminal", printed, f(`%d trials .* mean election latency \(ms\) ≥ %d\S* \(%d censored\)`, n, bound, open),
		"longer limit", f("no leader .*: %d of 10 ", leftOut))
	wantInFile(t, dir, "figures/bar.csv", f(`,%d,%d,%d[.\d]*,,%d,no-leader late-servers$`, n, open, bound, leftOut))
	wantInFile(t, dir, "figures/bar.txt", f("n = %d ", n), f("%.0f%% of the trials", 100*float64(open)/float64(n)),
		f("%d trials had no stable initial leader.*excluded", leftOut))
	counts := f("%d of %d censored, %d left out", open, n, leftOut)
	wantInFile(t, dir, "figures/table.tex", f("≥ %d", bound), counts)
	wantText(t, "compare", mustRun(t, "compare", dir, dir), f(`%d \(%d censored, %d left out`, n, open, leftOut))
	all := filepath.Dir(dir)
	mustRun(t, "report", all)
	wantText(t, "the report", unpackReport(t, all),
		f(`≥ %d[.\d]* \(%s`, bound, counts), f(`"mean\(elect_ms\)","%d",[^\]]*"%d","%d","no-leader late-servers"\]`, n, open, leftOut))
	paper := t.TempDir()
	raftzab("paper", all, "--out", paper) // without LaTeX, it writes only the sources
	wantInFile(t, paper, "numbers/x.tex", f(`elect_ms/mean}{.ensuremath{.geq}.,%d`, bound), f("elect_ms/left_out}.%d}", leftOut))
}

const (
	leaderCrashes = `fault = [{at = "2s", kind = "crash", target = "leader"}]` + "\n"
	oneIsLeft     = `fault = [{at = "2s", kind = "crash", target = "follower"}, {at = "2s", kind = "crash", target = "leader"}]` + "\n"
)

func TestFiguresShowWhatIsKnown(t *testing.T) {
	need.Slow(t)
	const load = "workload = {clients = 9, rate = 100}\n"
	for _, c := range []struct{ name, keys, figure, printed, file, want string }{
		{"slow clients stay in the mean",
			leaderCrashes + load + "observe = '1400ms'\nraft.election_timeout = '1s-2s'\ncolumns = ['resume_p50_ms']",
			"mark = 'bar', y = 'mean(resume_p50_ms)'", `median client \(ms\) ≥ 1[23]\d\d`, "f.csv", `,10,[1-9],1[23]\d\d,,0$`},
		{"a lone server has seen no split vote", oneIsLeft + "limit = '6s'",
			"mark = 'dots', y = 'share(split_votes > 0)'", `latency \(ms\) no recovery`, "f.csv", ",10,10,0,1,0$"},
		{"phases under a workload", leaderCrashes + load + "observe = '2s'",
			"mark = 'phases', measures = ['detect_ms', 'vote_ms']", "detect", "f.csv", `sum,\d.*,10,0$`},
		{"an outage without an end", oneIsLeft + "observe = '3s'\nprobe.interval = '20ms'",
			"mark = 'table', y = 'median(longest_wait_ms)'", `stall \(ms\) no recovery`, "f.tex", `≥ (29\d\d|3000).*10 of 10 censored`},
		{"the write unavailability in a window is known", oneIsLeft + "observe = '3s'\nprobe.interval = '20ms'",
			"mark = 'table', y = 'median(down_ms)'", `unavailability \(ms\) (29\d\d|3000)`, "f.tex", `& (29\d\d|3000)`},
		{"an open ratio has no winner", oneIsLeft + "limit = '3s'",
			"mark = 'heatmap', y = 'mean(elect_ms) / mean(detect_ms)'", `detect \(ms\)\) no recovery`, "f.svg", "(?i)#bfbfbf.*unknown"},
		{"a cdf has only bounds", oneIsLeft + "limit = '3s'",
			"mark = 'cdf', y = 'elect_ms'", `latency \(ms\) no recovery`, "f.csv", "p50,,,,10,10,1000,,0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, printed, dir := runKeys(t, "raft", c.keys+"\nfigure = [{name = 'f', "+c.figure+"}]")
			wantText(t, "the terminal", printed, c.printed)
			wantInFile(t, dir, "figures/"+c.file, c.want)
		})
	}
}

func TestCompareHasARowForAClusterThatNeverRecovers(t *testing.T) {
	const rest = "raft.election_timeout = '150ms-300ms'\nlimit = '6s'\n" +
		"figure = [{name = 'f', mark = 'table', y = 'median(elect_ms)'}]"
	_, _, a := runKeys(t, "raft", leaderCrashes+rest)
	_, _, b := runKeys(t, "raft", oneIsLeft+rest)
	wantText(t, "compare", mustRun(t, "compare", a, b), `10 \(10 censored\) ≥ 1200 unknown`)
	wantText(t, "compare as CSV", mustRun(t, "compare", a, b, "--format", "csv"), "at least B", ",1200,,10,0")
}
