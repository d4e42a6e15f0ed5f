package marks

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

// Zab keeps its long timeout, because its candidates would refuse all reads and leave a gap.
const everyKindOfData = `observe = "400ms"
conditions = "given"
run = [{mode = "sim", systems = ["raft", "zab"], trials = 10}]
cluster = {voters = 3, observers = 1, regions = ["us", "us", "eu", "asia"]}
workload = {clients = 8, rate = 400, reads = 0.9, keys = 1, window = "100ms", visibility_batches = 10}
probe = {interval = "50ms", timeline = "100ms"}
fault = [{at = "1200ms", kind = "partition", target = "leader"}]
sweep = {"network.delay" = ["1ms", "2ms"], "fault[0].groups" = [[[1, 2, 4], [3]]]}
[[figure]]
name = "f"
`

// figuresOfMark has the keys of some figures for each mark.
var figuresOfMark = map[string][]string{
	figure.Line: {"y = 'mean(up)'", "y = 'mean(up)'\ny_scale = 'log'", "y = 'mean(reads)'\nx = 'mean(up)'"},
	figure.Dots: {"y = 'mean(up)'", "y = 'mean(up)'\nx_scale = 'log'\npanel = 'network.delay'",
		"y = 'mean(stale)'\nx = 'region'"},
	figure.Bar:        {"y = 'mean(up)'", "y = 'mean(up)'\ny_scale = 'log'", "y = 'mean(stale)'\nx = 'role'"},
	figure.Box:        {"y = 'up'"},
	figure.CDF:        {"y = 'up'", "y = 'up'\npanel = 'system'\ntail = true"},
	figure.Histogram:  {"y = 'up'", "y = 'up'\npanel = 'system'\ny_scale = 'log'"},
	figure.Heatmap:    {"y = 'mean(up)'"},
	figure.Phases:     {"measures = ['reads', 'writes']"},
	figure.Table:      {"y = 'mean(up)'", "y = 'mean(up)'\nacross = 'system'"},
	figure.Map:        {"y = 'mean(up)'"},
	figure.Rate:       {"", "by = 'system'"},
	figure.Timeline:   {""},
	figure.Visibility: {"", "panel = 'role'"},
}

func textOf(b *builder) string { return strings.Join(styledFigure{drawing: b.drawing}.texts(), " ") }

// withValue returns results in which some cells have another value. With NaN they lose their other rows too.
func withValue(d results.Data, x float64, hit func(system string, swept []results.Setting) bool) *results.Data {
	for _, t := range rowtest.Edit(&d.Trials) {
		if hit(t.System, t.Swept) {
			t.Up, t.Reads, t.Writes = results.Number(x), results.Number(x), results.Number(x)
		}
	}
	if math.IsNaN(x) {
		d.Reads = slices.DeleteFunc(slices.Clone(d.Reads), func(r results.Reads) bool { return hit(r.System, r.Swept) })
		d.Regions = slices.DeleteFunc(slices.Clone(d.Regions), func(r results.Region) bool { return hit(r.System, r.Swept) })
		d.Windows = slices.DeleteFunc(slices.Clone(d.Windows), func(r results.Window) bool { return hit(r.System, r.Swept) })
		d.Timeline = slices.DeleteFunc(slices.Clone(d.Timeline), func(r results.Moment) bool { return hit(r.System, r.Swept) })
		d.Visible = slices.DeleteFunc(slices.Clone(d.Visible), func(r results.Visibility) bool { return hit(r.System, r.Swept) })
	}
	return &d
}

func TestEveryMarkDrawsOrMarksEachCellAndRole(t *testing.T) {
	d := measured(t, everyKindOfData+"mark = 'dots'\ny = 'mean(stale)'\nx = 'region'")
	isSlow := func(swept []results.Setting) bool { return strings.Contains(fmt.Sprint(swept), "2ms") }
	parts := map[string]func(string, []results.Setting) bool{
		"a cell":     func(system string, swept []results.Setting) bool { return system == "zab" && isSlow(swept) },
		"a system":   func(system string, _ []results.Setting) bool { return system == "zab" },
		"a position": func(_ string, swept []results.Setting) bool { return isSlow(swept) },
	}
	for _, mark := range slices.Sorted(maps.Keys(builders)) {
		if figuresOfMark[mark] == nil && mark != figure.Boundary && mark != figure.Effects { // see the next test
			t.Errorf("the mark %s has no figure in this test", mark)
		}
		for _, keys := range figuresOfMark[mark] {
			check := func(what string, d *results.Data, isMissing bool) {
				b, warnings := build(t, d, everyKindOfData+"mark = '"+mark+"'\n"+keys)
				if b == nil {
					t.Fatalf("%s with %q and %s is not drawn: %s", mark, keys, what, warnings)
				}
				text, want := textOf(b), []string{"Raft", "Zab"}
				if mark != figure.Line {
					want = append(want, "2 ms")
				}
				if mark == figure.Visibility || strings.Contains(keys, "role") {
					want = append(want, "leader", "follower", "observer")
				}
				if strings.Contains(keys, "region") {
					want = append(want, "us", "eu", "asia")
				}
				isMarked := strings.Contains(text, noValue) || mark == figure.Table && strings.Contains(text, "–")
				if isMarked != isMissing || slices.ContainsFunc(want, func(name string) bool { return !strings.Contains(text, name) }) {
					t.Errorf("%s with %q and %s has the text %q, want %q and a mark of a gap: %t", mark, keys, what, text, want, isMissing)
				}
			}
			check("all values", d, false)
			check("a zero", withValue(*d, 0, parts["a cell"]), false)
			for name, hit := range parts {
				check("no value for "+name, withValue(*d, math.NaN(), hit), true)
			}
		}
	}
}

// These marks show comparisons instead of cells.
func TestAMissingValueGivesNoEffectAndNoWinner(t *testing.T) {
	const text = `trials = 10
observe = "3s"
fault = [{kind = "crash", target = "leader"}]
sweep = {"network.delay" = ["1ms", "2ms"], "disk.fsync" = ["1ms", "3ms"]}
[[figure]]
name = "f"
y = "mean(up)"
`
	whole := measured(t, text+"mark = 'dots'")
	lacking := withValue(*whole, math.NaN(), func(system string, swept []results.Setting) bool {
		return system == "raft" && strings.Contains(fmt.Sprint(swept), "2ms")
	})
	for d, isLacking := range map[*results.Data]bool{whole: false, lacking: true} {
		b, _ := build(t, d, text+"mark = 'effects'")
		if got := textOf(b); strings.Contains(got, "at one end") != isLacking {
			t.Errorf("the effects have the text %q, want a reason for a gap: %t", got, isLacking)
		}
		b, _ = build(t, d, text+"mark = 'boundary'")
		if side := b.question().Planes()[0].Rows[0].SideAt(2); (side == question.Neither) != isLacking {
			t.Errorf("the side at 2 ms is %d, want none: %t", side, isLacking)
		}
	}
}

func TestWhereSelectsThePanelsOfAnAnswer(t *testing.T) {
	const text = `trials = 10
fault = [{kind = "crash", target = "leader"}]
case = [{name = "three"}, {name = "five", "cluster.voters" = 5}]
sweep = {"network.delay" = ["1ms", "2ms"], "disk.fsync" = ["1ms", "3ms"]}
[[figure]]
name = "f"
y = "mean(elect_ms)"
`
	d := measured(t, text+"mark = 'dots'")
	for _, mark := range []string{"boundary", "effects"} {
		b, _ := build(t, d, text+"where = 'case == \"five\"'\nmark = '"+mark+"'")
		if panels := b.chart.panels; len(panels) != 1 || !strings.Contains(panels[0].Title, "five") {
			t.Errorf("%s has the panels %+v, want only that of the case five", mark, panels)
		}
	}
}

func TestCellsAtOnePositionStayVisible(t *testing.T) {
	const text = `run = [{mode = "sim", systems = ["raft"], trials = 1}]
cluster.voters = 3
case = [{name = "a", label = "same", "raft.heartbeat" = "50ms"}, {name = "b", label = "same", "raft.heartbeat" = "60ms"}]
[[figure]]
name = "f"
y = "mean(votes)"
`
	d := measured(t, text+"mark = 'bar'")
	if b, _ := build(t, d, text+"mark = 'heatmap'"); len(b.chart.panels[0].Rows) != 2 {
		t.Errorf("two cases with one label have the columns %q, want two", b.chart.panels[0].Rows)
	}
}

func TestALogarithmicAxisLosesNoValue(t *testing.T) {
	if s := scaleOf([]float64{-5, 1, 100}, "log"); s.position(-5) == s.position(0) {
		t.Error("a negative value is drawn at 0")
	}
	var s figure.Series
	for _, y := range []float64{1, 2, 0, 3, math.Inf(1)} {
		s.Points = append(s.Points, figure.Point{Values: []verdict.Value{{X: y}}})
	}
	for k, want := range []bool{false, false, true, true} {
		if isOffLine(&s, k, scale{log: true}) != want {
			t.Errorf("point %d needs a marker: %t, want %t", k, !want, want)
		}
	}
}

func TestATimelineKeepsSimulationsWithoutRealServers(t *testing.T) {
	const text = everyKindOfData + "mark = 'timeline'\n"
	d := measured(t, text)
	for i, c := range d.Manifest.Cells {
		if c.System == "raft" {
			d.Manifest.Cells[i].Mode = "live"
		}
	}
	for i, m := range d.Timeline {
		if m.System == "raft" {
			d.Timeline[i].Mode = "live"
		}
	}
	for _, where := range []string{"", `where = 'mode == "sim"'`} {
		if b, _ := build(t, d, text+where); b == nil || !strings.Contains(textOf(b), ") Zab") {
			t.Errorf("with %q, simulated Zab has no panel", where)
		}
	}
}

func TestCensoredCellsAndSurplusSeriesAreNotLostSilently(t *testing.T) {
	const censored = `limit = "3s"
run = [{mode = "sim", systems = ["raft", "zab"], trials = 20}]
fault = [{at = "2s", kind = "power-off", target = "leader"}]
sweep."cluster.voters" = [3, 5]
[[figure]]
name = "f"
`
	d := measured(t, censored+"mark = 'cdf'\ny = 'elect_ms'")
	for y, marks := range map[string]string{"elect_ms": "cdf box phases", "mean(elect_ms)": "line dots bar heatmap table"} {
		for mark := range strings.FieldsSeq(marks) {
			b, _ := build(t, d, fmt.Sprintf("%smark = %q\ny = %q", censored, mark, y))
			if text := textOf(b); !strings.Contains(text, "Zab") || strings.Contains(text, noValue) {
				t.Errorf("%s has the text %q, want a bound for Zab", mark, text)
			}
		}
	}
	var series []figure.Series
	for i := range 200 {
		series = append(series, figure.Series{System: "raft", Label: fmt.Sprint(i), Variant: i, Varied: true})
	}
	p := newChart(&figure.Figure{Mark: figure.CDF}, []figure.Panel{{Series: series}})
	if n := len(p.legend(lineAndMark)); n != len(series) || !strings.Contains(fmt.Sprint(p.warnings), "look the same") {
		t.Errorf("%d series have %d legend entries and the warnings %q", len(series), n, p.warnings)
	}
}
