package tune

import (
	"context"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"raftzab/analysis"
	"raftzab/experiments/exit"
	"raftzab/internal/files/owned"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// simulate runs scenarios beside the input files of c.
func simulate(t *testing.T, c *conditions, texts ...[]byte) map[string]*analysis.Cell {
	t.Helper()
	dir, names := t.TempDir(), []string{faults, calm}[:len(texts)]
	for i, name := range names {
		c.files[name] = texts[i]
	}
	if err := owned.Read(dir).Write(c.files); err != nil {
		t.Fatal(err)
	}
	cells, err := c.run(t.Context(), dir, names...)
	if err != nil {
		t.Fatal(err)
	}
	return cells
}

// predict returns the outcome of the present setting.
func predict(t *testing.T, c *conditions) Outcome {
	t.Helper()
	p := newPlan(c)
	for _, k := range p.candidates {
		if k.setting == c.present.setting {
			k.idle /= 20
			p.candidates = []candidate{k}
		}
	}
	r := p.respond(&p.candidates[0], simulate(t, c, p.faultsScenario(), p.calmScenario()))
	return c.predict(r, c.usual(), c.stalls(c.usual(), allStalls))
}

// countElections simulates the present setting for some hours, and returns the elections per day. The argument
// section has the fault or request.
func countElections(t *testing.T, c *conditions, hours int, section string) Estimate {
	t.Helper()
	d := newPlan(c).newDraft("Hours", "How many elections?", "mean(leader_changes)", "", 1)
	d.head.WriteString(section)
	d.addCase("all", &candidate{setting: c.present.setting}, placement{}, "warmup = '1m'\nobserve = '1h'\nlimit = '2h'\n"+noProbes)
	d.addRun(hours)
	changes := simulate(t, c, d.text())["all"].Sample("leader_changes").Upper.Sample
	return countOf(math.Round(changes.Mean() * float64(hours))).times(exactly(24 / float64(hours)))
}

// Weighting the lengths of pauses gives the same rate as waiting for the elections.
func TestWeightedPausesAgreeWithALongSimulation(t *testing.T) {
	need.Slow(t)
	const pauses = "lognormal(800ms, 0.5)" // the mean is 0.9 s
	for _, product := range []string{"etcd", "zookeeper", "raft"} {
		c := mustRead(t, "for", product, "timeout", "1s", "pauses", pauses, "pause-every", "20.9s")
		got := predict(t, c).Elections
		want := countElections(t, c, 16, "[[fault]]\nkind = 'stall'\nat = '1m'\nfor = '1h'\nup = 'exponential(20s)'\ndown = '"+pauses+"'\n")
		t.Logf("%s: %.1f elections per day, and %.1f in the long simulation", product, got, want)
		most := 1.05 * want.High
		if product == "etcd" { // terms with long timers last longer, which tune does not rely on
			most = 1.5 * want.Value
		}
		if !(want.Value > 0 && got.Value >= 0.95*want.Low && got.Value <= most) {
			t.Errorf("%s: the rates differ", product)
		}
	}
}

func TestCalculatedLimitCoversTheElectionsOfABadNetwork(t *testing.T) {
	need.Slow(t)
	spikes := file(t, "rtt_ms,count\n1,990\n1600,10\n")
	for _, flags := range [][]string{
		{"for", "raft", "timeout", "300ms", "loss", "1%"},
		{"for", "raft", "timeout", "700ms", "ping", spikes},
		{"for", "etcd", "timeout", "500ms", "loss", "15%", "rtt", "60ms"},
		{"for", "zab", "timeout", "500ms", "loss", "15%", "rtt", "60ms"},
	} {
		c := mustRead(t, flags...)
		bound, seen := c.networkBound(c.present.setting, c.usual()), countElections(t, c, 2, oneRead)
		t.Logf("%q: at most %.0f elections per day, and %.0f in the simulation", flags, bound, seen)
		if !(seen.Value > 0 && seen.Low <= bound) {
			t.Errorf("%q: the simulation must have elections, and fewer than the limit", flags)
		}
	}
}

func TestUnfinishedFailoversGiveALowerBound(t *testing.T) {
	cell := &analysis.Cell{}
	for i, list := range []string{"complete", "outage_ms>=8999", "trial:no_fault"} {
		row := results.NewTrial()
		row.Trial, row.States = i, list
		if i == 0 {
			row.OutageMS = 1000
		}
		cell.Add(&row)
	}
	var e estimator
	values, n := e.failovers(cell, "outage_ms")
	text := (&Outcome{FailoverTrials: n}).FormatFailover(1000 * meanOf(values).Value)
	if text != "≥ 4.99 s" || n != (Trials{1, 1, 1}) || !e.unstable {
		t.Errorf("failover = %s of %+v, unstable: %t; want ≥ 4.99 s of one trial of each kind, and unstable", text, n, e.unstable)
	}
}

// With pauses of one length, the downtime follows from a multiplication.
func TestDowntimeAddsUp(t *testing.T) {
	need.Slow(t)
	near := func(what string, got, want float64) {
		t.Helper()
		if !(math.Abs(got-want) <= 0.01*want+1e-6) {
			t.Errorf("%s: got %v, want %v", what, got, want)
		}
	}
	outcome := func(pause string) Outcome {
		c := mustRead(t, "for", "raft", "timeout", "5s", "loss", "0", "pauses", pause, "pause-every", "24h", "failures", "10", "election-cost", "3s")
		c.Quick = true
		return predict(t, c)
	}
	waited := outcome("2s")
	failover := waited.FailoverMS.Value / 1000
	near("failures", waited.FromFailures, 10*failover)
	near("waiting", waited.FromWaiting, daysPerYear*2)
	near("sum", waited.Downtime.Value, 10*failover+daysPerYear*2)
	near("elections", waited.Elections.Value, 0)
	replaced := outcome("1m")
	near("elections after long pauses", replaced.Elections.Value, 1)
	near("their downtime", replaced.FromElections, daysPerYear*(failover+3))
	near("waiting for long pauses", replaced.FromWaiting, 0)
	near("waiting within the client's timeout", outcome("1s").FromWaiting, 0)
}

func TestSurvivalAgreesWithDraws(t *testing.T) {
	for _, text := range []string{"5ms", "uniform(1ms, 9ms)", "normal(5ms, 4ms)", "lognormal(2ms, 1.2)", "exponential(3ms)", "pareto(2ms, 1.5)", file(t, "ms,count\n1,5\n6,3\n8,2\n")} {
		s, rng := mustRead(t, "fsync", text).fsync, random.Stream(1, 0, random.Link, 0)
		for _, x := range []time.Duration{0, 3 * ms, 6 * ms, 20 * ms} {
			longer := 0.0
			for range 10_000 {
				if time.Duration(s.Draw(rng)) > x {
					longer += 1e-4
				}
			}
			if got := s.above(x); !(math.Abs(got-longer) <= 0.02) {
				t.Errorf("%s: %v of the values are above %v, but %v of the draws", text, got, x, longer)
			}
		}
	}
}

// A file with few measurements cannot show that long fsyncs never occur. They stall only etcd's leader.
func TestFewMeasurementsLeaveATail(t *testing.T) {
	perDay := func(product, count string) (sum float64) {
		c := mustRead(t, "for", product, "pauses", "0s", "fsync", file(t, "ms,count\n10,"+count+"\n"))
		for _, s := range c.stalls(c.usual(), allStalls)[0] {
			if s.length > time.Second {
				sum += s.perDay
			}
		}
		return sum
	}
	if few, many := perDay("etcd", "99"), perDay("etcd", "9999"); !(math.Abs(few-0.864) <= 0.001 && math.Abs(many-0.00864) <= 0.00001) {
		t.Errorf("fsyncs above a second: %v per day after few measurements, and %v after many", few, many)
	}
	if got := perDay("zookeeper", "99"); got != 0 {
		t.Errorf("ZooKeeper's leader stalls %v times a day", got)
	}
}

func TestAnInterruptionEndsTuneWhileItReadsItsInputs(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	o := Defaults()
	o.Out = filepath.Join(t.TempDir(), "out")
	if _, err := Run(ctx, o); exit.Code(err) != exit.Interrupted {
		t.Errorf("got %v", err)
	}
	if _, err := os.Stat(o.Out); err == nil {
		t.Error("tune has written its directory")
	}
}
