package difference

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/fault"
	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

func TestABoundDecidesOnlyBeyondTheOtherInterval(t *testing.T) {
	inf := math.Inf(1)
	bound := func(low, high float64) verdict.Value {
		ends := &metric.Interval{Low: low, High: high}
		return verdict.Value{X: inf, N: 10, Bounds: ends, Interval: ends}
	}
	exact := verdict.Value{X: 100, N: 10, Interval: &metric.Interval{Low: 90, High: 110}}
	for _, c := range []struct {
		a, b verdict.Value
		want Finding
		gap  float64
	}{
		{bound(8000, inf), exact, Higher, 7890},
		{bound(105, inf), exact, NotCompared, 0},
		{bound(10, inf), exact, NotCompared, 0},
		{bound(-inf, 50), exact, Lower, -40},
		{bound(-inf, 8000), exact, NotCompared, 0},
		{bound(8000, inf), bound(10, inf), NotCompared, 0},
	} {
		s := new(settings.Settings)
		r := Compare(expression.Parse("median(elect_ms)"), Side{Value: c.a, Settings: s}, Side{Value: c.b, Settings: s})
		if r.Finding != c.want || r.Difference.Value != c.gap {
			t.Errorf("%v against %v: %s by %v, want %s by %v", *c.a.Interval, *c.b.Interval, r.Finding, r.Difference.Value, c.want, c.gap)
		}
	}
}

// sides returns two sides with equal settings. The value of a is at least 80 below that of b.
func sides() (a, b Side) {
	around := func(x float64) Side {
		ends := &metric.Interval{Low: x - 10, High: x + 10}
		return Side{Value: verdict.Value{X: x, N: 10, Bounds: ends, Interval: ends}, Settings: new(settings.Settings)}
	}
	return around(100), around(200)
}

func TestEachObstacleAlonePreventsAComparison(t *testing.T) {
	for name, c := range map[string]struct {
		measure string
		edit    func(*Side)
	}{
		"an unknown value":       {"mean(elect_ms)", func(s *Side) { s.Bounds, s.X = nil, math.NaN() }},
		"few trials":             {"mean(elect_ms)", func(s *Side) { s.N = 5 }},
		"no interval":            {"mean(elect_ms)", func(s *Side) { s.Interval = nil }},
		"a total of more trials": {"sum(elect_ms) / 1000", func(s *Side) { s.N++ }},
		"counted rejections":     {"mean(writes_failed)", inClosedLoop},
		"coarse probes":          {"mean(outage_ms)", func(s *Side) { s.Settings.Probe.Interval = second }},
		"dependent trials": {"mean(elect_ms)", func(s *Side) {
			s.Bounds, s.Interval = nil, &metric.Interval{Low: math.Inf(-1), High: math.Inf(1)}
		}},
	} {
		a, b := sides()
		measure := expression.Parse(c.measure)
		if r := Compare(measure, a, b); r.Finding != Lower {
			t.Errorf("%s: the control is %s (%s), want lower", name, r.Finding, r.Reason)
		}
		c.edit(&a)
		if r := Compare(measure, a, b); r.Finding != NotCompared || r.Reason == "" {
			t.Errorf("%s: %s (%s), want not compared, with a reason", name, r.Finding, r.Reason)
		}
	}
}

const second = settings.Duration(time.Second)

func inClosedLoop(s *Side) { s.Settings.Workload = settings.Workload{Clients: 1, Reads: 0.5} }

func TestEachCircumstanceAloneRaisesItsDoubt(t *testing.T) {
	pause := []settings.FaultSpec{{Kind: fault.Pause}}
	failsWrites := func(_ *Side, t *results.Trial) { t.WritesFailed = 2 }
	for _, c := range []struct {
		measure string
		edit    func(*Side, *results.Trial)
		want    string // in the reason or the detail; "" for no doubt
	}{
		{"mean(stale)", failsWrites, "2% of writes"},
		{"mean(apply_lag_p50_ms)", failsWrites, "2% of writes"},
		{"median(read_latency_ms)", failsWrites, ""},
		{"median(read_latency_ms)", func(_ *Side, t *results.Trial) { t.ReadsFailed = 2 }, "2% of reads"},
		{"mean(write_messages)", failsWrites, "2% of writes"},
		{"mean(elect_ms)", failsWrites, ""},
		{"mean(t_max_ms)", func(_ *Side, t *results.Trial) { t.ReadsFailed = 98 }, "50% of reads"},
		{"mean(stale)", func(s *Side, t *results.Trial) { s.Settings.Observe, t.CommitP99 = second, 200 }, "waited for 200 ms"},
		{"mean(stale)", func(s *Side, t *results.Trial) {
			s.Settings.Observe, t.States = second, "commit_p99_ms:failed_requests"
		}, ""},
		{"median(commit_p99_ms)", func(s *Side, _ *results.Trial) { inClosedLoop(s); s.Settings.Faults = pause }, "closed loop"},
		{"mean(t_max_ms)", func(s *Side, _ *results.Trial) { s.X, s.Settings.Workload.ReadMode = 0, "local" }, "see clients.delay"},
		{"mean(apply_lag_mean_ms)", func(s *Side, _ *results.Trial) { s.Settings.Cluster.Observers = 2 }, "omits observers"},
		{"mean(outage_ms)", func(s *Side, _ *results.Trial) { s.Settings.Faults = pause }, ""},
		{"mean(longest_wait_ms)", func(s *Side, _ *results.Trial) { s.Settings.Probe.Interval = second }, "without an outage"},
	} {
		side, _ := sides()
		row := results.NewTrial()
		row.Reads, row.ReadsFailed = 98, 0
		row.Writes, row.WritesFailed = 98, 0
		doubts := func() []Doubt { return side.Doubts(expression.Parse(c.measure), results.RowsOf(row)) }
		if got := doubts(); got != nil {
			t.Errorf("%s: the control has the doubts %v", c.measure, got)
		}
		c.edit(&side, &row)
		if got := doubts(); (got == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("%s: got the doubts %v, want %q", c.measure, got, c.want)
		}
	}
}

func TestOtherConditionsAreTheKeysThatTheRowsDoNotShow(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(a, b *Side)
		want string
	}{
		"a default that is spelled out": {func(a, _ *Side) { a.Settings.Workload.From = "warmup" }, ""},
		"a default that follows the swept key": {func(a, _ *Side) {
			a.Cell.Swept = []results.Setting{{Key: "workload.read_mode", Value: "leader"}}
			a.Settings.Workload = settings.Workload{ReadMode: "leader", Attach: "leader"}
		}, "writers.attach"},
		"a key of the other protocol": {func(a, _ *Side) { a.Settings.Zab.Tick = second }, ""},
		"a key that one system lacks": {func(a, _ *Side) { a.Cell.System, a.Settings.Raft.Heartbeat = "etcd", second }, ""},
		"a default of each system": {func(a, b *Side) {
			a.Cell.System, a.Settings.Raft.Heartbeat = "etcd", second
			b.Settings.Raft.Heartbeat = 2 * second
		}, "raft.heartbeat"},
		"other faults": {func(a, _ *Side) { a.Settings.Faults = []settings.FaultSpec{{Kind: fault.Disk, Fail: true}} }, "fault"},
	} {
		a, b := sides()
		a.Cell.System, b.Cell.System = "raft", "raft"
		c.edit(&a, &b)
		if got := strings.Join(OtherConditions(a, b), " "); got != c.want {
			t.Errorf("%s: the other conditions are %q, want %q", name, got, c.want)
		}
	}
}
