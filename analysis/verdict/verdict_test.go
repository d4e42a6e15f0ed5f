package verdict

import (
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
)

// testScope returns a scope with simulated Raft and Zab in two cases and two cluster sizes. It also has one
// live ZooKeeper cell.
func testScope() Scope {
	var s Scope
	for _, c := range []string{"crash", "power-off"} {
		for _, voters := range []string{"3", "5"} {
			for _, system := range []string{"raft", "zab"} {
				s.Cells = append(s.Cells, Cell{"sim", c, system, []results.Setting{{Key: "cluster.voters", Value: voters}}})
			}
		}
	}
	s.Cells = append(s.Cells, Cell{"live", "crash", "zookeeper", []results.Setting{{Key: "cluster.voters", Value: "3"}}})
	return s
}

// newTestData returns n trials for each simulated cell. It applies the function change to each trial.
func newTestData(n int, change func(*results.Trial)) *Data {
	d := &Data{}
	for _, c := range testScope().Cells {
		if c.Mode != "sim" {
			continue
		}
		for i := range n {
			t := results.NewTrial()
			t.Mode, t.Case, t.System, t.Swept, t.Trial, t.Outcome = c.Mode, c.Case, c.System, c.Swept, i, results.OK
			t.ElectMS, t.Rounds = results.Number(100+i%7), 1
			if c.System == "zab" {
				t.ElectMS += 50
			}
			if change != nil {
				change(&t)
			}
			d.Add(t)
		}
	}
	return d
}

func mustCompile(t *testing.T, r Rule) *Rule {
	t.Helper()
	if r.N == 0 {
		r.N = 20
	}
	rule, problems := Compile(r, testScope())
	if problems != nil {
		t.Fatalf("rule %q does not compile: %v", r.Holds, problems)
	}
	return rule
}

func judgeRule(t *testing.T, holds string, d *Data) results.Verdict {
	t.Helper()
	return mustCompile(t, Rule{Holds: holds}).Judge(d, 1)
}

func TestRuleExpressions(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		if t.System == "raft" && t.Trial%10 == 0 {
			t.Rounds = 2
		}
		if t.Case == "power-off" {
			t.ElectMS += 1000
		}
		t.DetectMS = 30
	})
	for _, c := range []struct {
		holds string
		want  string
	}{
		{`max(zab.rounds) == 1 && share(raft.rounds > 1) > 0`, results.Holds},
		{`share(raft.rounds > 1) == 0.1`, results.Holds},
		{`share(raft.rounds > 1) > 0.1`, results.Refuted},
		{`median(where(raft.elect_ms, case == "crash")) == 103`, results.Holds},
		{`median(where(raft.elect_ms, case == "power-off")) == 1103`, results.Holds},
		{`median(where(raft.elect_ms, case == "crash", cluster.voters == 3)) == 103`, results.Holds},
		{`n(where(raft.elect_ms, cluster.voters == 5)) == 80`, results.Holds},
		{`n(where(raft.elect_ms, cluster.voters > 3, case == "crash" || case == "power-off")) == 80`, results.Holds},
		{`n(where(raft.elect_ms, rounds == 2)) == 16`, results.Holds},
		{`quantile(raft.elect_ms, 1) == 1106 && min(raft.elect_ms) == 100 && mean(zab.rounds) == 1`, results.Holds},
		{`median(where(raft.elect_ms - raft.detect_ms, case == "crash")) == 73`, results.Holds},
		{`share(where(raft.elect_ms - raft.elect_ms == 0, case == "crash")) == 1`, results.Holds},
		{`median(zab.elect_ms) - median(raft.elect_ms) == 50`, results.Holds},
		{`low(median(zab.elect_ms) - median(raft.elect_ms)) == 50`, results.Holds}, // the trials are paired, so their noise cancels
		{`low(median(zab.elect_ms) / median(raft.elect_ms)) > 1`, results.Holds},
		{`high(share(zab.rounds > 1)) > 0`, results.Holds}, // 0 out of 160 does not prove a probability of 0
		{`share(raft.rounds == 1 && raft.elect_ms > 1000) == 0.45`, results.Holds},
		{`share(raft.outcome == "ok") == 1`, results.Holds},
		{`share(raft.rounds > 1) > 0.5 || share(zab.rounds == 1) == 1`, results.Holds},
		{`2 * median(where(raft.rounds, case == "crash")) == 2`, results.Holds},
	} {
		if v := judgeRule(t, c.holds, d); v.Verdict != c.want {
			t.Errorf("%s: %s, want %s (%s; %v)", c.holds, v.Verdict, c.want, v.Reason, v.Numbers)
		}
	}
}

func TestARuleThatFailsMayHoldWithALimit(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		if t.System == "zab" && t.Case == "crash" && t.Trial == 7 {
			t.Rounds = 2
		}
	})
	r := Rule{Holds: `share(zab.rounds == 1) == 1`, Limited: `share(zab.rounds == 1) > 0.9`, Limit: "in nine of ten"}
	if v := mustCompile(t, r).Judge(d, 1); v.Verdict != results.Limited || v.Limit != "in nine of ten" {
		t.Errorf("verdict if only the limited rule holds = %+v, want Limited with the limit %q", v, r.Limit)
	}
	r.Limited = `share(zab.rounds == 1) > 0.999`
	if v := mustCompile(t, r).Judge(d, 1); v.Verdict != results.Refuted || v.Limit != "" {
		t.Errorf("verdict if the limited rule fails too = %+v, want Refuted without a limit", v)
	}
}

func TestRuleWithRefutedMayBeUndecided(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		if t.Trial%10 == 0 {
			t.Rounds = 2
		}
	})
	r := Rule{Holds: `share(zab.rounds == 1) == 1`, Refuted: `high(share(zab.rounds == 1)) < 0.99`}
	if v := mustCompile(t, r).Judge(d, 1); v.Verdict != results.Refuted || v.RefutedBy != r.Refuted {
		t.Errorf("nine of ten: %+v", v)
	}
	r.Refuted = `high(share(zab.rounds == 1)) < 0.5`
	if v := mustCompile(t, r).Judge(d, 1); v.Verdict != results.Undecided || v.Reason != undecided {
		t.Errorf("neither one nor the other: %+v", v)
	}
	r.Limited, r.Limit = `share(zab.rounds == 1) > 0.8`, "in eight of ten"
	if v := mustCompile(t, r).Judge(d, 1); v.Verdict != results.Limited {
		t.Errorf("with a limit: %+v", v)
	}
}

// The share is 0.1 in 160 trials. Its interval is about [0.06, 0.16].
func TestAnIntervalThatCrossesTheThresholdDoesNotDecide(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		if t.Trial%10 == 0 {
			t.Rounds = 2
		}
	})
	const share = `(share(zab.rounds > 1))`
	for _, c := range []struct{ holds, limited, want string }{
		{`low` + share + ` > 0.01`, ``, results.Holds},
		{`low` + share + ` > 0.1`, ``, results.Undecided},
		{`high` + share + ` < 0.1`, ``, results.Undecided},
		{`low` + share + ` > 0.3`, ``, results.Refuted},
		{`low` + share + ` > 0.3`, `low` + share + ` > 0.1`, results.Undecided},
		{`low` + share + ` > 0.1`, `low` + share + ` > 0.01`, results.Undecided},
		{`low(share(zab.rounds < 3)) > 0.999`, `max(zab.rounds) < 3`, results.Undecided}, // no trial is an exception
		{`low` + share + ` > 0.3`, `low` + share + ` > 0.01`, results.Limited},
		{`low` + share + ` > 0.1 && max(zab.rounds) == 1`, ``, results.Refuted},
		{`share(zab.rounds > 1) > 0.1`, ``, results.Refuted}, // without low or high, the value alone decides
	} {
		r := Rule{Holds: c.holds, Limited: c.limited}
		if v := mustCompile(t, r).Judge(d, 1); v.Verdict != c.want {
			t.Errorf("%s, or %s: %s, want %s (%v)", c.holds, c.limited, v.Verdict, c.want, v.Numbers)
		}
	}
}

func TestEachChecksEveryCombination(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		if t.System == "zab" && t.Swept[0].Value == "5" && t.Case == "crash" {
			t.ElectMS = 10
		}
	})
	r := Rule{Holds: `median(zab.elect_ms) > median(raft.elect_ms)`, Each: []string{"case", "cluster.voters"}}
	v := mustCompile(t, r).Judge(d, 1)
	if v.Verdict != results.Refuted {
		t.Errorf("%+v: one cell of four breaks the rule", v)
	}
	if len(v.Numbers) != 8 || v.Numbers[0].Of != "case = crash, cluster.voters = 3: median(zab.elect_ms)" {
		t.Errorf("numbers %v, want two for each of four cells", v.Numbers)
	}
	r.Each = nil
	if v := mustCompile(t, r).Judge(d, 1); v.Verdict != results.Holds {
		t.Errorf("pooled: %+v", v)
	}
}

func TestCensoredTrialsCountAsLongerThanAll(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		if t.System == "zab" && t.Trial >= 10 {
			t.Outcome, t.ElectMS, t.Rounds = results.Censored, results.None, results.None
			t.States = "elect_ms>=Inf rounds>=1"
		}
	})
	for holds, want := range map[string]string{
		`n(zab.elect_ms) == 160`:                             results.Holds,
		`median(zab.elect_ms) > 1000000`:                     results.Holds,
		`share(zab.rounds == 1) == 0.25`:                     results.Undecided, // an unfinished election can be in its first round
		`median(zab.elect_ms) > median(raft.elect_ms)`:       results.Holds,
		`median(zab.elect_ms) > quantile(zab.elect_ms, 0.9)`: results.NotMeasured, // both values are censored
	} {
		v := judgeRule(t, holds, d)
		if v.Verdict != want {
			t.Errorf("%s: %+v, want %s", holds, v, want)
		}
		if want == results.NotMeasured && !strings.Contains(v.Reason, "censored") {
			t.Errorf("reason %q", v.Reason)
		}
	}
	if v := judgeRule(t, `median(zab.elect_ms) > 1`, d); !math.IsNaN(float64(v.Numbers[0].Value)) {
		t.Errorf("a median among the censored is written as %v", v.Numbers[0].Value)
	}
}

// In ten of forty trials a new leader was elected, but the time limit expired before all servers followed
// this leader.
func TestFollowTimeIsCensoredSeparately(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		t.FollowMS = 50
		if t.Trial >= 30 {
			t.Outcome, t.FollowMS, t.States = results.Censored, results.None, "follow_ms>=60000"
		}
	})
	s := testScope()
	s.Columns = []string{"follow_ms"}
	rule, problems := Compile(Rule{Holds: `share(raft.follow_ms < 100) == 0.75`, N: 20}, s)
	if problems != nil {
		t.Fatal(problems)
	}
	if v := rule.Judge(d, 1); v.Verdict != results.Holds {
		t.Errorf("verdict on a share of 0.75 with follow_ms < 100 = %+v, want Holds", v)
	}
}

func TestUnreportedPhasesAreNotCensored(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		t.Outcome = results.Censored
		if t.Trial%2 == 0 { // a leader was elected, but the system reports no detection time
			return
		}
		t.ElectMS, t.States = results.None, "elect_ms>=60000 detect_ms:unfinished"
	})
	if v := judgeRule(t, `n(raft.detect_ms) == 80 && n(raft.elect_ms) == 160`, d); v.Verdict != results.Holds {
		t.Errorf("verdict on 80 detection times and 160 election times = %+v, want Holds", v)
	}
}

func TestReadsAreJudgedByRole(t *testing.T) {
	s := testScope()
	s.Reads, s.Columns = true, []string{"reads"}
	d := newTestData(40, func(t *results.Trial) { t.Reads = 300 })
	for i := range 40 {
		for j, role := range []string{"leader", "follower"} {
			row := results.NewReads(&results.Trial{Mode: "sim", Case: "crash", System: "zab", Swept: s.Cells[0].Swept, Trial: i})
			row.Role, row.ReadMode, row.Reads, row.Stale = role, "local", 100*(j+1), 10*j*(i%3)
			d.AddReads(row)
		}
	}
	narrow := func(column, role string) string {
		return `where(zab.by_role.` + column + `, case == "crash", cluster.voters == 3, role == "` + role + `")`
	}
	for holds, want := range map[string]string{
		`sum(` + narrow("stale", "leader") + `) == 0 && n(` + narrow("reads", "leader") + `) == 40`:               results.Holds,
		`sum(` + narrow("stale", "follower") + `) / sum(` + narrow("reads", "follower") + `) == 390 / 8000.0`:     results.Holds,
		`low(sum(` + narrow("stale", "follower") + `) / sum(` + narrow("reads", "follower") + `)) > 390 / 8000.0`: results.Undecided, // the interval extends on both sides of the threshold
		`share(where(zab.by_role.read_mode == "local", case == "crash", cluster.voters == 3)) == 1`:               results.Holds,
		`median(zab.reads) == 300`:              results.Holds,
		`max(zab.by_role.stale) == 20`:          results.NotMeasured, // not all cells have reads
		`max(` + narrow("stale", "x") + `) > 0`: results.NotMeasured,
	} {
		r, problems := Compile(Rule{N: 40, Holds: holds}, s)
		if problems != nil {
			t.Errorf("rule %q does not compile: %v", holds, problems)
		} else if v := r.Judge(d, 1); v.Verdict != want {
			t.Errorf("%s: %s, want %s (%s; %v)", holds, v.Verdict, want, v.Reason, v.Numbers)
		}
	}
	for holds, want := range map[string]string{
		`max(where(zab.elect_ms, role == "leader")) > 0`:    "zab.elect_ms has no role; only by_role columns have it",
		`max(where(zab.by_role.stale, rounds == 1)) > 0`:    "zab.by_role.stale has no rounds; only columns outside by_role have it",
		`share(zab.by_role.stale > 0 && zab.reads > 0) > 0`: "come from different trials",
		`max(zab.by_role.stall) > 0`:                        "in zab.by_role the valid names are",
	} {
		if _, problems := Compile(Rule{N: 1, Holds: holds}, s); len(problems) != 1 || !strings.Contains(problems[0].Text, want) {
			t.Errorf("%s: %v, want %s", holds, problems, want)
		}
	}
	if _, problems := Compile(Rule{N: 1, Holds: `max(zab.by_role.stale) > 0`}, testScope()); len(problems) != 1 {
		t.Errorf("without clients that read: %v", problems)
	}
}

func TestMissingDataGiveNotMeasured(t *testing.T) {
	few := newTestData(19, nil)
	gap := newTestData(40, nil)
	delete(gap.cells, "zab sim crash cluster.voters=5")
	out := newTestData(40, nil)
	out.LeftOut = []results.LeftOut{{Mode: "live", System: "zookeeper", Reason: "there is no java"}}
	for _, c := range []struct {
		holds  string
		d      *Data
		reason string
	}{
		{`median(zab.elect_ms) > 1`, few, "zab sim crash cluster.voters=3 has 19 trials, and the rule asks for 20"},
		{`median(zab.elect_ms) > 1`, gap, "zab sim crash cluster.voters=5 has 0 trials, and the rule asks for 20"},
		{`median(zookeeper.elect_ms) > 1`, out, "zookeeper is left out: there is no java"},
		{`median(where(zab.elect_ms, rounds == 9)) > 1`, gap, "no trial is in"},
		{`median(zab.vote_ms) > 1`, newTestData(40, nil), "has 0 trials"},
		{`quantile(where(raft.elect_ms, case == "crash"), 0.99) > 1`, newTestData(40, nil), "needs 1000 trials, and there are 80"},
		{`low(median(where(raft.elect_ms, case == "crash", trial < 2))) > 1`, newTestData(40, nil), "4 trials are too few for an interval"},
	} {
		if c.d == gap && strings.Contains(c.holds, "rounds") {
			c.d = newTestData(40, nil)
		}
		if v := judgeRule(t, c.holds, c.d); v.Verdict != results.NotMeasured || !strings.Contains(v.Reason, c.reason) {
			t.Errorf("%s: %s because %q, want not measured because %q", c.holds, v.Verdict, v.Reason, c.reason)
		}
	}
}

func TestAVerdictIsAsReproducibleAsItsData(t *testing.T) {
	d := newTestData(40, nil)
	if v := judgeRule(t, `median(zab.elect_ms) > 1`, d); v.Repeat != results.Bytes {
		t.Errorf("of simulated data: %q", v.Repeat)
	}
	if v := judgeRule(t, `median(zab.elect_ms) > 1 && median(zookeeper.elect_ms) > 1`, d); v.Repeat != results.Nothing {
		t.Errorf("of live data, though they are missing: %q", v.Repeat)
	}
}

func TestRowOrderAndFailedTrialsDoNotChangeVerdict(t *testing.T) {
	noisy := func(t *results.Trial) { t.ElectMS += results.Number(float64(t.Trial*t.Trial%13) / 3) }
	d, mixed := newTestData(40, noisy), newTestData(40, noisy)
	for _, cell := range mixed.cells {
		rows := cell.Rows.List()
		slices.Reverse(rows)
		cell.Rows = results.RowsOf(rows...)
	}
	mixed.Add(results.Trial{Mode: "sim", Case: "crash", System: "zab", Swept: testScope().Cells[0].Swept, Outcome: results.Failed, ElectMS: 1e9})
	const rule = `low(mean(zab.elect_ms) / mean(raft.elect_ms)) > 1 && n(zab.elect_ms) == 160`
	a, b := judgeRule(t, rule, d), judgeRule(t, rule, mixed)
	if !reflect.DeepEqual(a, b) || a.Verdict != results.Holds {
		t.Errorf("want Holds and equal verdicts; plain rows give\n%+v\nreversed rows with a failed trial give\n%+v", a, b)
	}
}

func TestEvidenceIsReportedWithIntervals(t *testing.T) {
	v := judgeRule(t, `low(median(zab.elect_ms) - median(raft.elect_ms)) > 40 && share(zab.rounds == 1) == 1`, newTestData(40, nil))
	var of []string
	for _, n := range v.Numbers {
		of = append(of, n.Of)
	}
	want := []string{"median(zab.elect_ms)", "median(raft.elect_ms)", "median(zab.elect_ms) - median(raft.elect_ms)", "share(zab.rounds == 1)"}
	if !slices.Equal(of, want) {
		t.Fatalf("%q, want %q", of, want)
	}
	if d := v.Numbers[2]; d.Value != 50 || d.N != 160 || d.Interval == nil || *d.Interval != [2]results.Number{50, 50} {
		t.Errorf("difference of the medians = %+v, want 50 from 160 trials, in the interval 50 to 50", d)
	}
}

func TestDecidingNumberOfMainRuleComesFirst(t *testing.T) {
	rule := Rule{Main: true, Number: "share with one round", Each: []string{"case"}, Holds: `share(zab.rounds == 1) == 1 && median(zab.elect_ms) - median(raft.elect_ms) < 60`}
	for _, c := range []struct {
		rounds, ms  results.Number
		first, said string
	}{
		{1, 0, `case = crash: share(zab.rounds == 1)`, rule.Number},
		{2, 0, `case = power-off: share(zab.rounds == 1)`, rule.Number},
		{1, 20, `case = power-off: median(zab.elect_ms) - median(raft.elect_ms)`, ""},
	} {
		v := mustCompile(t, rule).Judge(newTestData(40, func(t *results.Trial) {
			if t.System == "zab" && t.Case == "power-off" {
				t.Rounds, t.ElectMS = c.rounds, t.ElectMS+c.ms
			}
		}), 1)
		if v.Numbers[0].Of != c.first || v.Number != c.said || len(v.Numbers) != 8 {
			t.Errorf("%+v, want %s first", v, c.first)
		}
	}
}

// The same trials have two rounds in all four cells. So four cells give no more evidence than one cell.
func TestTrialsThatAreInSeveralCellsCountOnceInTheIntervalOfAShare(t *testing.T) {
	d := newTestData(40, func(t *results.Trial) {
		if t.Trial%4 == 0 {
			t.Rounds = 2
		}
	})
	width := func(holds string) float64 {
		i := judgeRule(t, holds, d).Numbers[0].Interval
		return float64(i[1] - i[0])
	}
	one, four := width(`low(share(where(zab.rounds > 1, case == "crash", cluster.voters == 3))) > 0`), width(`low(share(zab.rounds > 1)) > 0`)
	if !(math.Abs(four-one) <= 0.05) { // NaN fails too
		t.Errorf("the interval is %.3f wide in one cell and %.3f in all four", one, four)
	}
	if v := judgeRule(t, `high(share(zab.rounds > 2)) > 0`, d); v.Verdict != results.Holds {
		t.Errorf("none of many does not say never: %+v", v)
	}
}

func TestWrongRulesAreRefused(t *testing.T) {
	for _, c := range []struct{ holds, want string }{
		{`median(zap.elect_ms) > 1`, `unknown name zap, at "zap.elect_ms) > 1"; the valid names are activate_ms, `},
		{`median(zab.elct_ms) > 1`, `unknown field elct_ms, at "elct_ms) > 1"; in zab the valid names are activate_ms, `},
		{`median(raft.finalize_restarts) > 1`, `finalize_restarts is reported only by other systems`},
		{`medan(zab.elect_ms) > 1`, `unknown name medan`},
		{`median(zab.elect_ms) >`, `unexpected token EOF`},
		{`median(zab.elect_ms)`, `a rule must be true or false`},
		{`share(zab.elect_ms) > 1`, `share cannot take a column`},
		{`median(zab.rounds == 1) > 1`, `median cannot take a column comparison`},
		{`median(where(zab.elect_ms, case == "cras")) > 1`, `no cell of the scenario is in where(zab.elect_ms, case == "cras")`},
		{`median(where(zab.elect_ms, cluster.voters == 4)) > 1`, `no cell of the scenario is in`},
		{`median(where(zab.elect_ms, cluster.votes == 3)) > 1`, `in cluster the valid names are voters`},
		{`median(where(zab.elect_ms, raft.rounds == 1)) > 1`, `come from different trials`},
		{`median(where(zookeeper.elect_ms, case == "power-off")) > 1 || max(zab.rounds) == 1`, `no cell of the scenario`},
		{`max(zab.rounds) == 1 || median(where(zookeeper.elect_ms, case == "power-off")) > 1`, `no cell of the scenario`},
		{`low(max(zab.elect_ms)) > 1`, `max(zab.elect_ms) has no confidence interval`},
		{`quantile(zab.elect_ms, 95) > 1`, `95 is not a fraction of trials`},
		{`share(zab.rounds == 1 && raft.rounds == 1) > 0`, `come from different trials`},
		{`median(zab.elect_ms - raft.elect_ms) > 0`, `come from different trials`},
		{`zab.rounds == 1`, `a rule must be true or false`},
		{`share(zab.outcome > "ok") > 0`, `> does not apply to a text column and quoted text`},
		{`median(where(zab.elect_ms, paper_ms > 1)) > 1`, `paper_ms needs the setup of the Raft paper`},
		{`len([1]) > 1`, `unknown name len`},
	} {
		_, problems := Compile(Rule{N: 1, Holds: c.holds}, testScope())
		if len(problems) != 1 || problems[0].Key != "holds" || !strings.Contains(problems[0].Text, c.want) {
			t.Errorf("%s:\n got %v\nwant %s", c.holds, problems, c.want)
		}
	}
	if _, problems := Compile(Rule{N: 1, Holds: "true", Each: []string{"network.loss"}}, testScope()); len(problems) != 1 || problems[0].Key != "each" {
		t.Errorf("each: %v", problems)
	}
	watched := testScope()
	watched.Watched, watched.Columns = true, []string{"terms", "settled"}
	if _, problems := Compile(Rule{N: 1, Holds: "median(zab.elect_ms) > 1"}, watched); problems != nil {
		t.Errorf("elect_ms is refused with observe: %v", problems)
	}
	if _, problems := Compile(Rule{N: 1, Holds: `share(zab.settled == "stable") == 1 && max(zab.terms) == 0`}, watched); problems != nil {
		t.Error(problems)
	}
}

// There are four boots of ten trials each. Trials of one boot are similar, and boots differ.
func TestIntervalsOfLiveTrialsDrawBoots(t *testing.T) {
	width := func(rule string, boots bool) results.Number {
		d := &Data{}
		for i := range 40 {
			r := results.NewTrial()
			r.Mode, r.Case, r.System, r.Swept, r.Trial, r.Outcome = "live", "crash", "zookeeper", testScope().Cells[8].Swept, i, results.OK
			r.ElectMS, r.Rounds = results.Number(100+i/10), results.Number(1+i/20)
			if boots {
				r.Boot = results.Number(i / 10 * 10)
			}
			d.Add(r)
		}
		v := judgeRule(t, rule, d)
		in := v.Numbers[0].Interval
		if in == nil {
			t.Fatalf("verdict on %s = %+v, want an interval for its first number", rule, v)
		}
		return in[1] - in[0]
	}
	for _, rule := range []string{"low(mean(zookeeper.elect_ms)) > 0", "low(share(zookeeper.rounds == 1)) > 0"} {
		if drawn, each := width(rule, true), width(rule, false); !(each > 0 && drawn >= 2*each) {
			t.Errorf("%s: the interval is %v wide if boots are drawn, and %v if trials are", rule, drawn, each)
		}
	}
}

func TestANumberIsNamedWithItsParentheses(t *testing.T) {
	const number = `share(raft.rounds > 1 && (raft.elect_ms < 50 || raft.elect_ms > 90))`
	if got := judgeRule(t, number+" == 0", newTestData(40, nil)).Numbers[0]; got.Of != number || got.Value != 0 {
		t.Errorf("got %s = %v", got.Of, got.Value)
	}
}
