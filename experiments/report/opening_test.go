package report

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/headline"
	"raftzab/analysis/summary"
	"raftzab/experiments/conclusion"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/internal/testenv/rowtest"
)

func TestThePageOpensWithTheUsersAnswers(t *testing.T) {
	dir, files := writeResults(t)
	page := html(t, read(t, dir, files))
	opening, _, _ := strings.Cut(page, `<section id="claims">`)
	for _, want := range []string{"<h2>Who leads?</h2>", "Somebody leads.", "What it shows.", `<a href="#small">`} {
		if !strings.Contains(opening, want) {
			t.Errorf("the opening lacks %q", want)
		}
	}
	for _, unwanted := range []string{"Raft waits", `class="differences"`} {
		if strings.Contains(page, unwanted) {
			t.Errorf("the page has %q, and the results have nothing of it", unwanted)
		}
	}
}

func TestTheCommittedReportOpensWithHowTheProtocolsDiffer(t *testing.T) {
	need.Slow(t)
	r, page := committedReport(t)
	if len(r.Answers()) > 0 || r.Headline() == nil || len(r.Differences()) != 3 {
		t.Errorf("%d answers, headline %v, differences %v; want none, the figure, and three", len(r.Answers()), r.Headline() != nil, r.Differences())
	}
	wantInOrder(t, page, "We compared <strong>real servers of our Raft, hashicorp/raft", "ZooKeeper 3.",
		`id="answer.failover"`, "after a crash", "our Zab recovers ", " ms faster", "<img ", "Timeout 400-800 ms (Raft) and 600 ms (Zab)", "sat out the final wait",
		`id="answer.election-rounds"`, "our Raft splits votes ", "% [", " of elections", "<img ", "Timeout 300-600 ms", "split vote in term",
		`id="answer.stale-reads"`, "our Zab serves fresh follower reads ", " ms sooner", "<img ", "Timeout 300-600 ms", "began a read",
		"Epochs and myid", "<img ", "Observers", "In the simulator, going from 0 to 16 observers", "<img ", `id="lab"`,
		`id="elections"`, "Simulated trials, with 95% intervals. Timeout ", `class="spacetime"`, `id="claims"`, `id="scenarios"`)
	if strings.Contains(page, "This run</small>") {
		t.Error("the reference results are compared with themselves")
	}
}

// asFirstRun returns the report on the committed results as if a user had measured them. The caller may change its scenarios.
func asFirstRun(t *testing.T) *Report {
	t.Helper()
	committed, _ := committedReport(t)
	r := &Report{Claims: committed.Claims, Elections: committed.Elections}
	for _, s := range committed.Scenarios {
		r.Scenarios = append(r.Scenarios, new(*s))
	}
	return r
}

// withTroubles returns a first run without ZooKeeper, with a slow Zab, a violation and an interrupted scenario.
func withTroubles(t *testing.T) *Report {
	t.Helper()
	r := asFirstRun(t)
	for _, name := range headline.Scenarios {
		s := byName(r, name)
		d, err := results.Load(s.dir) // a clone lacks some simulated trials
		if d == nil {
			t.Fatalf("cannot load %s: %v", name, err)
		}
		d.Trials = rowtest.Without(d.Trials, func(row results.Trial) bool { return row.System == "zookeeper" })
		d.Run.Cells = slices.DeleteFunc(d.Run.Cells, func(c results.CellRun) bool { return c.System == "zookeeper" })
		d.Run.LeftOut = []results.LeftOut{{System: "zookeeper", Reason: "no Java"}}
		for _, row := range rowtest.Edit(&d.Trials) {
			if row.System == "zab" && row.Case == "silent" {
				row.OutageMS *= 3
			}
		}
		s.Data, s.question = d, conclusion.QuestionOf(d)
	}
	s := byName(r, "hops")
	s.Data = new(*s.Data)
	s.Data.Manifest.Interrupted, s.Data.Run.Violated = true, 1
	s.safety = conclusion.SafetyOf(s.Data)
	return r
}

func TestTroublesStandAboveTheAnswers(t *testing.T) {
	need.Slow(t)
	wantInOrder(t, html(t, withTroubles(t)), "and our Zab</strong>", "SAFETY WAS VIOLATED", "Real ZooKeeper did NOT run",
		"INTERRUPTED in hops", "DIFFERS", `id="answer.failover"`, "reference: ", "ZooKeeper</th>\n<td><em>not run", `id="summary"`)
}

// Links from other pages use these anchors.
func TestThePageKeepsItsAnchors(t *testing.T) {
	need.Slow(t)
	r := asFirstRun(t)
	page := html(t, r)
	want := strings.Fields("summary elections lab claims scenarios answer.failover answer.election-rounds answer.stale-reads")
	for _, c := range r.Claims {
		want = append(want, c.ID)
	}
	for _, s := range r.Scenarios {
		want = append(want, s.Name)
		for _, f := range s.Figures {
			want = append(want, "figure."+s.Name+"."+f.Name)
		}
	}
	count := map[string]int{}
	for _, rest := range strings.Split(page, ` id="`) {
		id, _, _ := strings.Cut(rest, `"`)
		count[id]++
	}
	for _, id := range want {
		if count[id] != 1 {
			t.Errorf("the anchor %s occurs %d times", id, count[id])
		}
	}
	const lostWrites = `class="alarm"><a href="#real-partitions">` // ZooKeeper lost writes in these reference trials
	if n := strings.Count(page, `class="alarm"`); n != 1 || !strings.Contains(page, lostWrites) {
		t.Errorf("the reference raises %d alarms, want only that of real-partitions: %q", n, alarmsOf(r.Conclusion()))
	}
}

func TestTheWinsOfTheHighestIDAreCounted(t *testing.T) {
	d := &results.Data{Manifest: results.Manifest{Scenario: "who-wins"}, Trials: results.RowsOf([]results.Trial{
		{Mode: "sim", Case: "equal", System: "zab", Leader: 4}, {Mode: "sim", Case: "equal", System: "zab", Leader: 3},
		{Mode: "sim", Case: "epoch", System: "zab", Leader: 2}, {Mode: "sim", Case: "equal", System: "raft", Leader: 1},
	}...)}
	if got := describeWinners(d); got != "" {
		t.Errorf("too few trials for an interval are quoted: %s", got)
	}
	d.Trials = results.RowsOf(slices.Repeat(d.Trials.List(), 10)...)
	wantInOrder(t, describeWinners(d), "won 50% [", "] of the simulated elections in our Zab, and 0% [0, ", "] in our Raft")
}

func TestObserversAreQuotedOnlyWithIntervals(t *testing.T) {
	withTrials := func(n int) string {
		s := &Scenario{}
		for i, of := range []string{"reads", "reads", "writes", "writes"} {
			s.estimates = append(s.estimates, summary.StoredMedian(&results.Summary{Case: of, System: "zab", Measure: "throughput_ops_s", N: n,
				Swept: []results.Setting{{Value: []string{"0", "8"}[i%2]}}, Median: 500, Low: 400, High: 600}, nil))
		}
		return describeObservers(s)
	}
	wantInOrder(t, withTrials(6), "from 500 [400, 600] to 500 [400, 600] reads")
	if got := withTrials(1); got != "" {
		t.Errorf("a single trial is quoted: %s", got)
	}
}

func TestScenariosNameTheirTimeouts(t *testing.T) {
	r, _ := committedReport(t)
	wantInOrder(t, byName(r, "election-rounds").timeouts, "Timeout 300-600 ms (Raft, hashicorp/raft) and 450 ms (Zab, ZooKeeper).")
	wantInOrder(t, byName(r, "failover").timeouts, "Timeout 100-200 ms to 1-2 s (Raft")
	for _, s := range r.Ran() {
		if s.timeouts == "" && s.Name != "conversations" {
			t.Errorf("the tables of %s name no timeout", s.Name)
		}
	}
}

func TestDifferencesMatchTheResults(t *testing.T) {
	row := func(of, mode, system, measure string, median results.Number) summary.Estimate {
		return summary.StoredMedian(&results.Summary{Case: of, Mode: mode, System: system, Measure: measure, N: 9,
			Median: median, Low: median, High: median}, nil)
	}
	r := &Report{Scenarios: []*Scenario{
		{Name: "election-latency", estimates: []summary.Estimate{
			row("power-off", "sim", "raft", "detect_ms", 1), row("crash", "live", "raft", "detect_ms", 2), row("crash", "sim", "raft", "detect_ms", 1457),
			row("crash", "sim", "zab", "detect_ms", 4.335),
			row("crash", "sim", "raft", "vote_ms", 12), row("crash", "sim", "zab", "vote_ms", results.None),
			row("crash", "sim", "zab", "messages", 44),
		}},
	}}
	var got [][2]string
	for _, d := range r.Differences() {
		got = append(got, [2]string{d.Raft, d.Zab})
	}
	want := [][2]string{{"1457 ms [1457, 1457]", "4.33 ms [4.33, 4.33]"}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A phone shows the page in the order of its text, so the last heading above a part must be about that part.
func TestTheTableOfACrashStandsUnderItsOwnHeading(t *testing.T) {
	_, page := committedReport(t)
	above, _, found := strings.Cut(page, `<table class="differences">`)
	heading, _, _ := strings.Cut(above[strings.LastIndex(above, "<h3>"):], "</h3>")
	if !found || !strings.Contains(heading, "after a crash") {
		t.Errorf("the table of a crash is missing, or stands under the heading %q", heading)
	}
}
