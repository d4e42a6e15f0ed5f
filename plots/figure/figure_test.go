package figure

import (
	"math"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/outline"
	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/rowtest"
)

// A testCell is a cell with the election times of its trials. Censored times are infinite.
type testCell struct {
	mode, kind, system, swept string
	elect                     []float64
}

// testData returns results for cells that sweep the election timeout.
func testData(cells ...testCell) *results.Data {
	d := &results.Data{}
	for _, c := range cells {
		swept := []results.Setting{{Key: "raft.election_timeout", Value: c.swept}}
		d.Manifest.Cells = append(d.Manifest.Cells, results.Cell{Mode: c.mode, Case: c.kind, System: c.system, Swept: swept})
		for i, x := range c.elect {
			t := results.NewTrial()
			t.Mode, t.Case, t.System, t.Swept, t.Trial, t.Outcome, t.ElectMS = c.mode, c.kind, c.system, swept, i, results.OK, results.Number(x)
			t.DetectMS, t.VoteMS, t.ActivateMS = t.ElectMS/2, t.ElectMS/4, t.ElectMS/4
			t.Leader = results.Number(1 + i%2)
			if math.IsInf(x, 1) {
				t.Outcome, t.ElectMS, t.VoteMS, t.ActivateMS = results.Censored, results.None, results.None, results.None
				t.States = "elect_ms>=Inf vote_ms:unfinished activate_ms:unfinished"
			}
			d.Trials.Add(&t)
		}
	}
	return d
}

func panels(t *testing.T, d *results.Data, f Figure) []Panel {
	t.Helper()
	if problems := f.Check(verdict.ScopeOf(d)); problems != nil {
		t.Fatal(problems)
	}
	all, err := NewSource(d, File{Cases: []Case{{"crash", "a crash"}}}).Panels(&f)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

var inf = math.Inf(1)

func TestLineFigurePlotsMediansToScale(t *testing.T) {
	d := testData(
		testCell{"sim", "crash", "zab", "", []float64{240, 250, 245}},
		testCell{"sim", "crash", "raft", "300ms-600ms", []float64{300, 320, inf}},
		testCell{"sim", "crash", "raft", "150ms-300ms", []float64{100, 200, 170}},
		testCell{"sim", "off", "raft", "150ms-300ms", []float64{7, 7, 7}},
	)
	p := panels(t, d, Figure{Name: "x", Mark: Line, X: "raft.election_timeout", Y: "median(elect_ms)", Where: `case == "crash"`})
	if len(p) != 1 || len(p[0].Series) != 2 {
		t.Fatalf("panels = %+v, want one panel with two series", p)
	}
	raft, zab := p[0].Series[0], p[0].Series[1]
	if raft.Label != "Raft" || raft.Points[0].X != 150 || raft.Points[0].Values[0].X != 170 || raft.Points[1].X != 300 || raft.Points[1].Values[0].X != 320 || raft.Points[1].Values[0].Censored != 1 {
		t.Errorf("first series = %+v, want Raft with the median 170 at 150 ms, and 320 with one censored trial at 300 ms",
			raft)
	}
	if !zab.Constant || zab.Points[0].Values[0].X != 245 {
		t.Errorf("the timeout does not govern Zab here, so its line is level: %+v", zab)
	}
}

func TestRangesWithEqualMinimaArePlacedByWidth(t *testing.T) {
	a := axisOfKey("raft.election_timeout", []string{"150ms-151ms", "150ms-300ms"})
	if a.place("150ms-300ms") != 150 || !strings.Contains(a.name, "spread") {
		t.Errorf("%v at %v", a.name, a.place("150ms-300ms"))
	}
	a = axisOfKey("raft.election_timeout", []string{"100ms-200ms", "150ms-300ms"})
	if a.place("150ms-300ms") != 150 || !strings.Contains(a.name, "minimum") {
		t.Errorf("%v at %v", a.name, a.place("150ms-300ms"))
	}
}

func TestSizesAndWordsOfTimes(t *testing.T) {
	for _, c := range []struct {
		value string
		size  float64
		text  string
	}{
		{"150ms-300ms", 150, "150-300 ms"}, {"2s", 2000, "2 s"}, {"500ms-1s", 500, "0.5-1 s"}, {"1s-2s", 1000, "1-2 s"},
		{"0.05", 0.05, "0.05"}, {"5", 5, "5"}, {"true", math.NaN(), "true"},
		{"constant(30us)", 0.03, "0.03 ms"}, {"uniform(4ms, 6ms)", 5, "4-6 ms"},
		{"normal(5ms, 1ms)", 5, "5 ms ± 1 ms (never below 0)"},
		{"normal(5ms, 50ms)", 22.5468, "5 ms ± 50 ms (never below 0)"},
		{"lognormal(1ms, 0.3)", 1, "1 ms in the median (lognormal, shape 0.3)"},
		{"exponential(1ms)", 1, "1 ms on average (exponential)"},
		{"pareto(4ms, 2)", 8, "at least 4 ms (Pareto, shape 2)"}, {"200ms-200ms", 200, "200 ms"},
	} {
		if got := Size(c.value); !(math.Abs(got-c.size) < 1e-4) && !(math.IsNaN(got) && math.IsNaN(c.size)) {
			t.Errorf("%s has the size %v, not %v", c.value, got, c.size)
		}
		if got := settings.TimeInWords(c.value); got != c.text {
			t.Errorf("%s is written %q, not %q", c.value, got, c.text)
		}
	}
}

// A link without its own delay uses the network's delay, even if an earlier link section set another delay.
func TestDelaysApplyLinkOverrides(t *testing.T) {
	for links, want := range map[string][]string{
		``: {"constant(1ms)"},
		`{"From":[1,2,3],"To":[1,2,3],"Delay":"constant(100ms)"}`:                                        {"constant(100ms)"},
		`{"From":[1],"To":[2],"Delay":null,"Loss":0.1},{"From":[3],"To":[1,2],"Delay":"constant(9ms)"}`:  {"constant(1ms)", "constant(9ms)"},
		`{"From":[1,2,3],"To":[1,2,3],"Delay":"constant(9ms)"},{"From":[1,2,3],"To":[1,2,3],"Loss":0.1}`: {"constant(1ms)"},
		`{"From":[1,2],"To":[1,2,3],"Delay":"constant(1ms)"}`:                                            {"constant(1ms)"},
	} {
		c := results.Cell{Mode: "sim", Settings: []byte(`{"Cluster":{"Voters":2,"Observers":1},"Network":{"Delay":"constant(1ms)"},"Links":[` + links + `]}`)}
		if got := Delays(&c); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", links, got, want)
		}
		c.Mode = "live"
		if Delays(&c) != nil {
			t.Errorf("%s: there are delays on loopback", links)
		}
	}
}

func TestLabelsUseTheSingularForOne(t *testing.T) {
	s := &Source{}
	for _, c := range [][3]string{
		{"cluster.observers", "1", "1 observer"}, {"cluster.observers", "2", "2 observers"}, {"raft.window", "1", "window 1"}, {"raft.window", "", ""},
	} {
		if got := s.valueName(c[0], c[1]); got != c[2] {
			t.Errorf("%s = %q is called %q, not %q", c[0], c[1], got, c[2])
		}
	}
}

// Live trials have probes, so they are compared with the run with probes of an old trial that ran twice.
func TestLiveTrialsAreComparedWithProbedTrials(t *testing.T) {
	d := testData(testCell{"sim", "", "raft", "1s", []float64{100}}, testCell{"live", "", "raft", "1s", []float64{130}})
	rows := d.Trials.List()
	rows[1].Probed = true
	busy := rows[0]
	busy.Probed, busy.ElectMS = true, 110
	d.Trials = results.RowsOf(results.JoinRuns(append(rows, busy))...)
	p := panels(t, d, Figure{Name: "x", Mark: Dots, X: "system", Y: "median(elect_ms)"})
	if s := p[0].Series; len(s) != 2 || s[0].Mode != "sim" || s[0].Points[0].Values[0].X != 110 || s[1].Points[0].Values[0].X != 130 || s[0].Label != "simulated" || s[1].Label != "real" {
		t.Errorf("series = %+v, want simulated at 110 ms (the probed trial) and real at 130 ms", s)
	}
}

func TestPhasesIncludeUnfinishedElections(t *testing.T) {
	d := testData(testCell{"sim", "", "raft", "1s", []float64{100, 300, inf}})
	rowtest.Change(&d.Trials, 2, func(row *results.Trial) {
		row.DetectMS, row.States = 400, "elect_ms>=1200 vote_ms>=800 activate_ms:unfinished"
	})
	p := panels(t, d, Figure{Name: "x", Mark: Phases, Measures: []string{"detect_ms", "vote_ms", "activate_ms"}})
	v := p[0].Series[0].Points[0].Values
	if v[0].X != 200 || v[1].Bounds.Low != 300 || v[3].Bounds.Low != 1600.0/3 || v[3].N != 3 || v[3].Censored != 1 {
		t.Errorf("phases and total = %+v; want 200 to detect, at least 300 to vote, and at least 533 in 3 trials", v)
	}
}

func TestTrialsCanBeGroupedByLeader(t *testing.T) {
	d := testData(testCell{"sim", "", "raft", "1s", []float64{100, 300, 110, 310}})
	p := panels(t, d, Figure{Name: "x", Mark: Dots, X: "leader", Y: "median(elect_ms)", Names: []string{"Oslo"}})
	points := p[0].Series[0].Points
	if !slices.Equal(p[0].Rows, []string{"Oslo", "server 2"}) || points[0].Values[0].X != 105 || points[1].Values[0].X != 305 {
		t.Errorf("rows = %q with the points %+v, want Oslo at 105 ms and server 2 at 305 ms", p[0].Rows, points)
	}
}

func TestAnExpressionMayNameOtherSystems(t *testing.T) {
	d := testData(testCell{"sim", "", "raft", "1s", []float64{100}}, testCell{"sim", "", "zab", "1s", []float64{250}})
	p := panels(t, d, Figure{Name: "x", Mark: Dots, X: "system", Y: "median(elect_ms) / median(raft.elect_ms)"})
	if got := p[0].Series[1].Points[0].Values[0].X; got != 2.5 {
		t.Errorf("Zab takes %v times as long", got)
	}
}

func TestDefaultFiguresDependOnVaryingSettings(t *testing.T) {
	cells := func(keys []string, all ...verdict.Cell) verdict.Scope {
		for i := range all {
			for j := range all[i].Swept {
				all[i].Swept[j].Key = keys[j]
			}
		}
		return verdict.Scope{Cells: all}
	}
	at := func(kind, system string, values ...string) verdict.Cell {
		c := verdict.Cell{Mode: "sim", Case: kind, System: system}
		for _, v := range values {
			c.Swept = append(c.Swept, results.Setting{Value: v})
		}
		return c
	}
	for name, c := range map[string]struct {
		scope    verdict.Scope
		mark, x  string
		panel, y string
	}{
		"a single cell": {cells(nil, at("", "raft"), at("", "zab")), CDF, "", "", "elect_ms"},
		"cases":         {cells(nil, at("a", "raft"), at("b", "raft"), at("c", "raft")), Dots, "", "", "mean(elect_ms)"},
		"a sweep":       {cells([]string{"network.loss"}, at("", "raft", "0"), at("", "raft", "0.1")), Line, "network.loss", "", "mean(elect_ms)"},
		"two sweeps": {cells([]string{"cluster.voters", "network.delay"}, at("", "raft", "3", "constant(1ms)"), at("", "raft", "5", "constant(1ms)"), at("", "raft", "7", "constant(2ms)")),
			Line, "cluster.voters", "network.delay", "mean(elect_ms)"},
		"equal means": {cells([]string{"disk.fsync"}, at("", "raft", "2ms"), at("", "raft", "uniform(1ms, 3ms)")),
			Dots, "disk.fsync", "", "mean(elect_ms)"},
		"files": {cells([]string{"network.rtt"}, at("", "raft", "1-a.csv"), at("", "raft", "2-b.csv")), Dots, "", "", "mean(elect_ms)"},
		"words": {cells([]string{"raft.prevote"}, at("", "raft", "true"), at("", "raft", "false")), Dots, "", "", "mean(elect_ms)"},
	} {
		f := Default(c.scope, Facts{data: new(results.Data)})[0]
		if f.Name != "election-latency" || f.Mark != c.mark || f.X != c.x || f.Panel != c.panel || f.Y != c.y {
			t.Errorf("default figure of %s = %+v, want election-latency with mark %q, x %q, panel %q and y %q",
				name, f, c.mark, c.x, c.panel, c.y)
		}
	}
}

func TestWrongFiguresAreRefusedWithTheirKey(t *testing.T) {
	scope := verdict.ScopeOf(testData(testCell{"sim", "crash", "raft", "1s", nil}))
	for _, c := range []struct {
		f         Figure
		key, says string
	}{
		{Figure{Name: "a/b", Mark: CDF, Y: "elect_ms"}, "name", "letters"},
		{Figure{Name: "x", Mark: CDF}, "y", "median(elect_ms)"},
		{Figure{Name: "x", Mark: CDF, Y: "median(elect_ms)"}, "y", "number, not a column"},
		{Figure{Name: "x", Mark: Line, Y: "elect_ms"}, "y", "try median(elect_ms)"},
		{Figure{Name: "x", Mark: Line, Y: "median(elct_ms)"}, "y", "unknown name elct_ms"},
		{Figure{Name: "x", Mark: Line, X: "network.loss", Y: "median(elect_ms)"}, "x", "does not vary"},
		{Figure{Name: "x", Mark: Dots, By: []string{"colour"}, Y: "median(elect_ms)"}, "by", "neither a setting nor a column"},
		{Figure{Name: "x", Mark: Bar, X: "messages", Y: "n(elect_ms)"}, "x", `mark = "histogram" with y = "messages"`},
		{Figure{Name: "x", Mark: Bar, X: "mean(messages)", Y: "n(elect_ms)"}, "x", `use mark = "line"`},
		{Figure{Name: "x", Mark: CDF, By: []string{"rounds"}, Y: "elect_ms"}, "by", "is measured, not set"},
		{Figure{Name: "x", Mark: Line, By: []string{"measure"}, Measures: []string{"mean(up)", "mean(elect_ms)"}}, "by", `"fraction"`},
		{Figure{Name: "x", Mark: CDF, Y: "elect_ms", Bins: []float64{5}}, "bins", `mark = "histogram"`},
		{Figure{Name: "x", Mark: Histogram, Y: "elect_ms", Bins: []float64{0.5}}, "bins", "bins = 20"},
		{Figure{Name: "x", Mark: Histogram, Y: "elect_ms", Bins: []float64{2, 1}}, "bins", "rising"},
		{Figure{Name: "x", Mark: Histogram, Y: "elect_ms", Bins: []float64{1e9}}, "bins", "at most 200"},
		{Figure{Name: "x", Mark: Dots, Measures: []string{"median(elect_ms)", "elect_ms"}}, "measures[1]", "not a number"},
		{Figure{Name: "x", Mark: Dots, Y: "median(elect_ms)", Where: "rounds > 1"}, "where", "chooses cells"},
		{Figure{Name: "x", Mark: Dots, Y: "median(elect_ms)", Labels: []string{"a", "b"}}, "labels", "2 names for 1"},
		{Figure{Name: "x", Mark: Dots, By: []string{"role"}, Y: "median(elect_ms)"}, "y", "by role"},
		{Figure{Name: "x", Mark: Timeline, Y: "median(elect_ms)"}, "mark", "needs no numbers"},
	} {
		p := c.f.Check(scope)
		if len(p) != 1 || p[0].Key != c.key || !strings.Contains(p[0].Text, c.says) {
			t.Errorf("%+v: %v, want one about %s that says %q", c.f, p, c.key, c.says)
		}
	}
}

func TestCanonicalFormOmitsFiguresAndTexts(t *testing.T) {
	const plain = "seed = 1\nlimit = \"1s\"\n[[case]]\nname = \"a\"\n[[verdict]]\nholds = \"x\"\n"
	worded := "# why\ntitle = \"T\"\nquestion = \"Q?\"\n" + strings.NewReplacer("name = \"a\"\n", "name = \"a\"\nlabel = \"A\"\n",
		"holds = \"x\"\n", "holds = \"x\"\nsays = \"X.\"\nlimit = \"at night\"\n[[figure]]\nname = \"x\"\n").Replace(plain)
	if outline.Canonical(plain) != outline.Canonical(worded) {
		t.Errorf("canonical form with texts and a figure:\n%s\nwant the form without them:\n%s",
			outline.Canonical(worded), outline.Canonical(plain))
	}
	for _, change := range [][2]string{{"seed = 1", "seed = 2"}, {"1s", "2s"}, {`"x"`, `"y"`}} {
		if outline.Canonical(plain) == outline.Canonical(strings.Replace(plain, change[0], change[1], 1)) {
			t.Errorf("%s and %s run the same", change[0], change[1])
		}
	}
}

// The matched timeout of Zab is derived from the timeout of Raft, but the values differ. So the legend must
// not show Raft's value as Zab's timeout.
func TestALegendDoesNotGiveZabTheTimeoutOfRaft(t *testing.T) {
	var cells []testCell
	for _, system := range []string{"raft", "zab"} {
		cells = append(cells, testCell{"sim", "crash", system, "1s-2s", []float64{1}}, testCell{"sim", "crash", system, "2s-4s", []float64{2}})
	}
	series := panels(t, testData(cells...), Figure{Name: "x", Mark: CDF, Y: "elect_ms"})[0].Series
	if raft, zab := series[0].Label, series[2].Label; raft != "Raft, timeout 1-2 s" || zab != "Zab, matched to timeout 1-2 s" {
		t.Errorf("labels = %q and %q, want Raft with the timeout 1-2 s and Zab matched to it", raft, zab)
	}
}
