package tune

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// simulated has the cells of earlier tests, by the text of their scenarios.
var simulated = map[string]map[string]*analysis.Cell{}

// advise returns the report for pairs of a flag and its value. An @ stands for the folder testdata.
func advise(t *testing.T, flags string) *Report {
	t.Helper()
	c := mustRead(t, strings.Fields(strings.ReplaceAll(flags, "@", "testdata/"))...)
	c.Quick = true
	p := newPlan(c)
	key := string(p.faultsScenario())
	if simulated[key] == nil {
		simulated[key] = simulate(t, c, p.faultsScenario(), p.calmScenario())
	}
	r, err := p.report(simulated[key])
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func (r *Report) shortens() bool { return r.Recommended().TimeoutMS < r.Present().TimeoutMS }

func (r *Report) asksFor(flag string) bool {
	return slices.ContainsFunc(r.Questions, func(q Question) bool { return q.Flag == flag })
}

func mustContain(t *testing.T, value any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if text := fmt.Sprint(value); !strings.Contains(text, part) {
			t.Errorf("%q is not in %s", part, text)
		}
	}
}

const (
	declared  = " pauses-complete true"
	slowEtcd  = "timeout 5s fsync 1ms "
	kafka     = "for zookeeper config @zookeeper.properties fsync 1ms "
	oneMinute = " pause-every 1m"
)

func calmMinutes(t *testing.T, n int) string { return "pauses " + file(t, strings.Repeat("12ms\n", n)) }

func TestAShorterTimeoutNeedsACompleteRecord(t *testing.T) {
	need.Slow(t)
	week := calmMinutes(t, 7*1440)
	if r := advise(t, slowEtcd+week+oneMinute+declared); !r.shortens() {
		t.Errorf("with a complete record: %s", r.Reason)
	}
	for warning, flags := range map[string]string{
		"":                                 slowEtcd + week + oneMinute,
		"without their frequency":          slowEtcd + week + declared,
		"covers only 1 h":                  slowEtcd + calmMinutes(t, 60) + oneMinute + declared,
		"The shorter ones are missing":     slowEtcd + "pauses @stalls.txt pause-every 10h" + declared,
		"host stalls and CPU throttling":   slowEtcd + "pauses @etcd-metrics.txt elections 0/year" + declared,
		"lacks the longest 1% of the time": kafka + "pauses @zookeeper-metrics.txt" + oneMinute + declared,
	} {
		r := advise(t, flags)
		if r.shortens() || !r.asksFor("--pauses-complete") {
			t.Errorf("%s: advice = %q, want no shorter timeout, and a request for --pauses-complete", flags, r.Reason)
		}
		mustContain(t, r.Warnings, warning)
	}
	for _, disk := range [][]string{nil, {"fsync", "testdata/fio.txt"}, {"for", "zookeeper", "fsync", "testdata/zookeeper-metrics.txt"}} {
		mustContain(t, mustRead(t, append(disk, strings.Fields(week+oneMinute+declared)...)...).gaps, "--fsync")
	}
}

func TestExtrapolatedStallsAreNotMeasured(t *testing.T) {
	need.Slow(t)
	r := advise(t, "fsync @fio.txt")
	mustContain(t, r.Inputs, "10,000 times")
	mustContain(t, r.Warnings, "no sync above 25 ms")
	if disk := r.Diagnosis.Causes[byDisk]; disk.Measured != 0 || disk.Assumed == 0 || r.Diagnosis.Text != "" || !r.Recommended().Present {
		t.Errorf("advice = %q with the diagnosis %+v, want the present setting, only assumed disk stalls, and no text",
			r.Reason, r.Diagnosis)
	}
}

func TestAGuessDoesNotDecide(t *testing.T) {
	need.Slow(t)
	flags := kafka + "pauses @gc.txt pause-every 43s" + declared
	if r := advise(t, flags); !r.Recommended().Present || !r.asksFor("--election-cost") {
		t.Errorf("without a cost: %s", r.Reason)
	}
	r := advise(t, flags+" election-cost 30s")
	chosen := r.Recommended()
	if chosen.TimeoutMS < 7000 || slices.ContainsFunc(r.Settings, func(o Outcome) bool { return o.WorstRatio < 1 && o.Downtime.Value < chosen.Downtime.Value }) {
		t.Errorf("the table does not explain the choice: %+v", r.Settings)
	}
}

func TestMetricsGiveTheRatesAndTheCause(t *testing.T) {
	need.Slow(t)
	r := advise(t, "fsync @etcd-metrics.txt")
	mustContain(t, r.Inputs, "60 fsyncs per second", "86 leader changes in 14 days")
	mustContain(t, r.Diagnosis.Text, "6.1/day", "cause is the disk")
	if r.shortens() || !r.asksFor("--max-elections") {
		t.Errorf("without a goal: %s", r.Reason)
	}
	r = advise(t, "fsync @etcd-metrics.txt max-elections 2/month")
	first := r.Settings[slices.IndexFunc(r.Settings, func(o Outcome) bool { return o.MostElections <= 2/daysIn["month"] })]
	if !first.Recommended || first.Present {
		t.Errorf("with a goal: %+v", r.Recommended())
	}
}

func TestObservedElectionsCheckTheInputs(t *testing.T) {
	need.Slow(t)
	for text, flags := range map[string]string{
		"less than half": calmMinutes(t, 7*1440) + " elections 6/day",
		"contradict":     "pauses 7s election-cost 1m elections 1/year",
	} {
		r := advise(t, slowEtcd+flags+oneMinute+declared)
		mustContain(t, r.Diagnosis.Text, text)
		if !r.Recommended().Present {
			t.Errorf("%s: advice = %q, want to keep the present setting", flags, r.Reason)
		}
	}
}

func TestThePresentTimeoutCanBeTooShort(t *testing.T) {
	need.Slow(t)
	reasons := map[string]string{"rtt 500ms": "too close to the round-trip time", "timeout 100ms heartbeat 10ms": "CPU contention"}
	for flags, reason := range reasons {
		r := advise(t, flags)
		if r.Present().Excluded != "too short" || r.Recommended().Present {
			t.Errorf("%s: advice = %q, want a longer timeout", flags, r.Reason)
		}
		mustContain(t, r.Reason, reason, "assumed pauses")
	}
}

// Of two followers of etcd with a timeout of 1 s, the first times out after 0.9 to 1.9 s.
func TestAGoalForTheFailoverGivesTheLongestTimeoutThatMeetsIt(t *testing.T) {
	need.Slow(t)
	const flags = "timeout 5s max-failover "
	o := advise(t, flags+"2s").Recommended()
	if o.TimeoutMS != 1000 || o.FailoverP95MS < 1500 || o.SafePauseMS < 790 || o.SafePauseMS > 800 {
		t.Errorf("recommended = %+v, want a timeout of 1 s, which survives pauses of 0.8 s", o)
	}
	mustContain(t, advise(t, flags+"2s").Reason, "may become more frequent")
	r := advise(t, flags+"100ms")
	mustContain(t, r.Reason, "no timeout meets your goal", "even with a timeout of 200 ms")
	if !r.Recommended().Present {
		t.Errorf("recommended = %+v, want the present timeout", r.Recommended())
	}
}

func TestChoose(t *testing.T) {
	outcome := func(downtime, worst float64) Outcome { return Outcome{Downtime: exactly(downtime), WorstRatio: worst} }
	present, unstable := outcome(100, 1), Outcome{Unstable: true, Excluded: "unstable", WorstRatio: 1}
	for name, test := range map[string]struct {
		settings []Outcome
		want     int
	}{
		"always better":       {[]Outcome{present, outcome(80, 0.9)}, 1},
		"sometimes worse":     {[]Outcome{present, outcome(10, 1.01)}, 0},
		"too small a gain":    {[]Outcome{present, outcome(99, 0.99)}, 0},
		"the least downtime":  {[]Outcome{present, outcome(10, 0.9), outcome(50, 0.6)}, 1},
		"excluded":            {[]Outcome{present, {Excluded: "unstable"}}, 0},
		"unstable at present": {[]Outcome{unstable, outcome(500, 5), outcome(600, 6)}, 1},
	} {
		if got := (&judge{conditions: &conditions{}}).choose(test.settings); got != test.want {
			t.Errorf("%s: got %d", name, got)
		}
	}
}

func TestAllFilesOfAFlagAreUsed(t *testing.T) {
	near, far := file(t, pingOf("1", 1, 2, 3, 4, 6)), file(t, pingOf("60", 1, 2))
	for _, c := range []*conditions{mustRead(t, "ping", near, "ping", far), mustRead(t, "ping", far, "ping", near)} {
		if (c.roundTrip-60*ms).Abs() > ms || c.loss < 0.08 || len(c.files) != 3 {
			t.Errorf("round trip %v, loss %v, %d files", c.roundTrip, c.loss, len(c.files))
		}
	}
	c := mustRead(t, "pauses", "2s", "pauses", "3s", "pause-every", "24h", "fsync", "9ms", "fsync", "1ms")
	if got := c.longerPerDay(byPauses, 1000*ms, c.usual()).measured; got != 2 || c.fsync.quantile(0.5) < 9*ms {
		t.Errorf("%v pauses a day, and fsyncs of %v", got, c.fsync.quantile(0.5))
	}
}

func TestLostProbesInARowAreAStall(t *testing.T) {
	ping := pingOf("1", 1, 2, 3, 4, 8, 9, 10) + "10 packets transmitted, 7 received, 30% packet loss, time 4500ms\n"
	c := mustRead(t, "ping", file(t, ping))
	if got := c.longerPerDay(byNetwork, 1400*ms, c.usual()).measured; math.Round(got) != secondsPerDay/5 {
		t.Errorf("%v interruptions a day", got)
	}
}

func TestASecondRunIntoAFolderChangesNothing(t *testing.T) {
	o := options()
	o.Out = t.TempDir()
	lock, err := results.LockDir(o.Out)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Release()
	_, err = Run(t.Context(), o)
	mustContain(t, err, "is writing into it")
	if _, err := os.Stat(filepath.Join(o.Out, faults)); err == nil {
		t.Error("the scenario was written")
	}
}
