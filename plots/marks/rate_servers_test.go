package marks

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/outline"
	"raftzab/experiments/scenario"
	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/plots/figure"
)

const (
	rateFigure = "\n[[figure]]\nname = 'f'\nmark = 'rate'\n"
	versions   = rateFigure + "y = 'max(k_max)'\n"
	byServer   = versions + "by = ['server']\n"
)

// From 1.5 s on, server 1 learns of each write 100 ms after its client. Nothing else takes noticeable time.
const slowFollower = `zab.first_leader = "node:3"
observe = "1500ms"
run = [{mode = "sim", systems = ["zab"], trials = 1}]
cluster = {voters = 3, observers = 1}
network.delay = "1us"
disk.fsync = "0ms"
workload = {clients = 4, rate = 2000, reads = 0.5, keys = 1, window = "20ms"}
writers.attach = "leader"
fault = [{at = "1500ms", kind = "link", from = "leader", to = "node:1", delay = "100ms"}]
`

func textsOf(b *builder) string {
	return strings.Join((styledFigure{drawing: b.drawing}).texts(), "\n") + "\n" + b.caption.Text
}

func TestServersAddUpToTheirWindow(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 3))
	for range need.Sample(8, 40) {
		text := randomWorkload(random, false)
		d := measured(t, text+byServer)
		for _, w := range d.Windows {
			servers, err := column.ParseServers(w.ServerReads)
			if err != nil {
				t.Fatal(err)
			}
			var sum column.ServerReads
			for _, r := range servers {
				sum.Ended, sum.Answered = sum.Ended+r.Ended, sum.Answered+r.Answered
				sum.Failed, sum.Stale = sum.Failed+r.Failed, sum.Stale+r.Stale
				sum.MostVersions, sum.MostMS = max(sum.MostVersions, r.MostVersions), max(sum.MostMS, r.MostMS)
			}
			want := column.ServerReads{Ended: w.Reads, Answered: int(w.DueReads), Failed: int(w.ReadsFailed)}
			if w.DueReads > 0 {
				want.Stale = int(w.Stale*w.DueReads + 0.5)
				want.MostVersions, want.MostMS = uint64(w.VersionsMost), float64(w.TimeMost)
			}
			if sum != want {
				t.Fatalf("at %v ms the servers add up to %+v, and the window has %+v:\n%s", w.At, sum, want, text)
			}
		}
		if got, want := fmt.Sprint(d.Trials.List()), fmt.Sprint(measured(t, text).Trials.List()); got != want {
			t.Errorf("the figure changes the trials from\n%s to\n%s in\n%s", want, got, text)
		}
	}
}

// The regions file comes from another meter, and a region with one server describes that server.
func TestCurveOfAServerAddsUpToItsRegion(t *testing.T) {
	const text = `observe = "1s"
run = [{mode = "sim", systems = ["zab"], trials = 1}]
cluster = {voters = 3, regions = ["a", "b", "c"]}
workload = {clients = 6, rate = 500, reads = 0.5, keys = 1, window = "100ms", stay = true, timeout = "200ms"}
fault = [{at = "1200ms", kind = "isolate", target = "node:1"}, {at = "1600ms", kind = "pause", target = "node:2"}]` +
		rateFigure + `by = ["server"]
measures = ["mean(reads_failed)", "max(k_max)", "max(t_max_ms)"]`
	d := measured(t, text)
	b, _ := build(t, d, text)
	for i, region := range d.Regions {
		var got [3]results.Number
		for k, panel := range b.chart.panels {
			for _, x := range panel.Series[i].Points {
				if v := results.Number(x.Values[0].X); k == 0 {
					got[k] += v / 10
				} else if v > got[k] {
					got[k] = v
				}
			}
		}
		want := [3]results.Number{region.Failed, region.VersionsMost, region.TimeMost}
		if label := b.chart.panels[0].Series[i].Label; label != region.Region || !slices.EqualFunc(got[:], want[:], isClose) {
			t.Errorf("the curves of %s give %v, and region %s has %v", label, got, region.Region, want)
		}
	}
	if len(d.Regions) != 3 || d.Regions[0].VersionsMost == 0 || d.Regions[1].Failed == 0 {
		t.Errorf("the faults have not told the servers apart: %v", d.Regions)
	}
}

func TestOnlyTheDelayedFollowerMissesTheWritesOfItsDelay(t *testing.T) {
	const delay, settled = 5, 70 // in windows; the fault begins in window 25, and TCP then has to widen its window
	d := measured(t, slowFollower+byServer)
	writesIn := func(from, to int) (n float64) {
		for _, w := range d.Windows[from:to] {
			n += float64(w.Writes)
		}
		return n
	}
	b, _ := build(t, d, slowFollower+byServer)
	total, _ := build(t, d, slowFollower+versions)
	servers := b.chart.panels[0].Series
	for i := settled; i < len(d.Windows); i++ {
		at := func(s figure.Series) float64 { return s.Points[i].Values[0].X }
		least, most := writesIn(i-delay+1, i), writesIn(i-delay, i+1)
		if k := at(servers[0]); !(least <= k && k <= most) || k != at(total.chart.panels[0].Series[0]) {
			t.Errorf("window %d: server 1 is %v versions behind, want %v to %v, and the same as all servers", i, k, least, most)
		}
		for _, s := range servers[1:] {
			if at(s) > 1 {
				t.Errorf("window %d: %s is %v versions behind", i, s.Label, at(s))
			}
		}
	}
	for _, want := range []string{"server 4, observer", "delay 100 ms (server 3 to 1)", "server 3 is the initial leader"} {
		if !strings.Contains(textsOf(b), want) {
			t.Errorf("no %q in %s", want, textsOf(b))
		}
	}
}

func TestFigureNamesNoRoleThatDiffersBetweenTrials(t *testing.T) {
	const text = `observe = "300ms"
run = [{mode = "sim", systems = ["raft"], trials = 6}]
cluster.voters = 3
workload = {clients = 3, rate = 200, reads = 0.5, window = "100ms"}
fault = [{at = "1200ms", kind = "pause", target = "follower"}]` + byServer
	b, _ := build(t, measured(t, text), text)
	texts := textsOf(b)
	for part, want := range map[string]bool{"leaders differ": true, "fault targets differ": true, "affected and unaffected": true,
		"initial leader": false, "(server": false} {
		if strings.Contains(texts, part) != want {
			t.Errorf("want %q: %v, in %s", part, want, texts)
		}
	}
}

func TestStyleCanNameServers(t *testing.T) {
	const text = slowFollower + byServer + `names = ["slow", "fast", "leader"]
order = ["fast"]
colors = {slow = "red"}
rename = {"server 4" = "remote"}`
	b, _ := build(t, measured(t, text), text)
	if texts := textsOf(b); !strings.Contains(texts, "(leader to slow)") || !strings.Contains(texts, "remote") {
		t.Errorf("the names are missing in %s", texts)
	}
	slow, fast := b.chart.panels[0].Series[0], b.chart.panels[0].Series[1]
	if slow.Color == nil || fast.Color != nil || slices.Compare(fast.Rank, slow.Rank) >= 0 {
		t.Errorf("the colours are %v and %v, and the ranks %v and %v", slow.Color, fast.Color, slow.Rank, fast.Rank)
	}
}

func TestRunRecordsVersionsAndServersOnlyForAFigureThatShowsThem(t *testing.T) {
	const condition = rateFigure + "y = 'mean(where(reads, k_max > 100))'" // This is the trial's k_max.
	for _, c := range []struct {
		stored, wanted string
		hasVersions    bool
	}{{condition, versions, false}, {versions, byServer, true}} {
		d := measured(t, slowFollower+c.stored)
		if w := d.Windows[25]; w.VersionsMost >= 0 != c.hasVersions || w.ServerReads+w.FaultServers != "" || w.Leader >= 0 {
			t.Errorf("%s records %+v", c.stored, w)
		}
		if b, _ := build(t, d, slowFollower+c.stored); b == nil || !isFinite(b.chart.panels[0].Series[0].Points[0].Values[0]) {
			t.Errorf("%s has no first value", c.stored)
		}
		if b, warnings := build(t, d, slowFollower+c.wanted); b != nil || strings.Count(warnings, "run the scenario") != 1 {
			t.Errorf("%s has the warnings %q without its data", c.wanted, warnings)
		}
		if outline.Alike([]byte(slowFollower+c.stored), []byte(slowFollower+c.wanted)) {
			t.Errorf("%s needs no new run after %s", c.wanted, c.stored)
		}
	}
}

func TestImpossibleSplitByServerIsRejectedWithARemedy(t *testing.T) {
	for keys, want := range map[string]string{
		"mark = 'bar'\ny = 'max(k_max)'\nx = 'server'":                `use mark = "rate"`,
		"mark = 'rate'\ny = 'max(k_max)'\npanel = 'server'":           `use by = ["server"]`,
		"mark = 'rate'\nby = 'server'":                                `add y = "mean(reads)"`,
		"mark = 'rate'\ny = 'mean(reads + writes)'\nby = 'server'":    `without "server" in by`,
		"mark = 'rate'\ny = 'median(read_latency_ms)'\nby = 'server'": `without "server" in by`,
	} {
		_, err := scenario.LoadText("x.toml", []byte(slowFollower+"[[figure]]\nname = 'f'\n"+keys), scenario.Options{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", keys, err, want)
		}
	}
}
