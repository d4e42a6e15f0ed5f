package winner

import (
	"math"
	"testing"
	"time"

	"raftzab/bench/fault"
	"raftzab/bench/metric"
	"raftzab/bench/verdict"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/settings"
	"raftzab/protocols"
	"raftzab/results"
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
		{bound(8000, inf), exact, Worse, 7890},
		{bound(105, inf), exact, NotCompared, 0},
		{bound(10, inf), exact, NotCompared, 0},
		{bound(-inf, 50), exact, Better, -40},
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

// In each case, one circumstance takes the win from a side that has it otherwise.
func TestEachConditionAloneWithholdsAWin(t *testing.T) {
	const long = settings.Duration(time.Second)
	pause := []settings.FaultSpec{{Kind: fault.Pause}}
	withFault := func(s *Side) { s.Settings.Faults = pause }
	inClosedLoop := func(s *Side) { s.Settings.Workload = settings.Workload{Clients: 1, Reads: 0.5} }
	stalled := func(s *Side) { s.Settings.Faults, s.Settings.Workload.Clients = pause, 1 }
	unsafe := func(s *Side) { s.Failures.Violated = true }
	failsWrites := func(s *Side) { s.Failures.Writes = 0.011 }
	for name, c := range map[string]struct {
		measure       string
		both, leading func(*Side)
		want          Finding
	}{
		"an unknown value":       {"mean(elect_ms)", nil, func(s *Side) { s.Bounds, s.X = nil, math.NaN() }, NotCompared},
		"few trials":             {"mean(elect_ms)", nil, func(s *Side) { s.N = 5 }, NotCompared},
		"no interval":            {"mean(elect_ms)", nil, func(s *Side) { s.Interval = nil }, NotCompared},
		"a total of more trials": {"sum(elect_ms) / 1000", nil, func(s *Side) { s.N++ }, NotCompared},
		"counted rejections":     {"mean(writes_failed)", inClosedLoop, nil, NotCompared},
		"coarse probes":          {"mean(outage_ms)", func(s *Side) { s.Settings.Probe.Interval = long }, nil, NotCompared},
		"dependent trials": {"mean(elect_ms)", func(s *Side) {
			s.Bounds, s.Interval = nil, &metric.Interval{Low: math.Inf(-1), High: math.Inf(1)}
		}, nil, NotCompared},

		"failed writes and staleness":  {"mean(stale)", nil, failsWrites, Lower},
		"failed writes and lag":        {"mean(apply_lag_p50_ms)", nil, failsWrites, Lower},
		"failed writes and latency":    {"median(read_latency_ms)", nil, failsWrites, Lower},
		"failed writes and traffic":    {"mean(write_messages)", nil, failsWrites, Lower},
		"failed writes and throughput": {"mean(reads)", inClosedLoop, failsWrites, Lower},
		"no writes on either side":     {"mean(stale)", func(s *Side) { s.Failures.Writes = 1 }, nil, Lower},
		"stalled writes": {"mean(stale)", func(s *Side) { s.Settings.Observe = long },
			func(s *Side) { s.Failures.WriteP99MS = 200 }, Lower},
		"a simulated violation": {"mean(writes_failed)", func(s *Side) { s.Cell.Mode = "sim" }, unsafe, Lower},
		"a live violation":      {"median(commit_p50_ms)", nil, unsafe, Lower},
		"failed reads":          {"mean(t_max_ms)", nil, func(s *Side) { s.Failures.Reads = 0.011 }, Lower},

		"trials without the value":   {"mean(elect_ms)", nil, func(s *Side) { s.Absent = 2 }, Lower},
		"an outage that goes on":     {"mean(down_ms)", nil, func(s *Side) { s.Provisional = true }, Lower},
		"leader changes as the cure": {"mean(leader_changes)", withFault, nil, Lower},
		"a leader that lingers":      {"mean(outage_ms)", withFault, nil, Lower},
		"latency in a closed loop":   {"median(commit_p99_ms)", stalled, nil, Lower},
		"staleness in a closed loop": {"mean(stale)", stalled, nil, Lower},
		"blocked readers":            {"mean(t_max_ms)", inClosedLoop, func(s *Side) { s.Failures.Writes = 0.001 }, Lower},
		"coordinated omission":       {"median(commit_p99_ms)", nil, func(s *Side) { s.AllWarnings = "coordinated-omission" }, Lower},
		"a mean without failures":    {"mean(write_latency_ms)", nil, func(s *Side) { s.Failed = 1 }, Lower},
		"a slow but healthy write": {"mean(longest_wait_ms)", func(s *Side) {
			s.Settings.Disk.Fsync.UnmarshalText([]byte("1s"))
		}, nil, Lower},
	} {
		a, b := sides()
		measure, leading := expression.Parse(c.measure), &a
		switch r := Compare(measure, a, b); r.Finding {
		case Better:
		case Worse:
			leading = &b
		default:
			t.Errorf("%s: the control has no winner: %s", name, r.Reason)
		}
		if c.both != nil {
			c.both(&a)
			c.both(&b)
		}
		if c.leading != nil {
			c.leading(leading)
		}
		if r := Compare(measure, a, b); r.Finding != c.want || r.Reason == "" {
			t.Errorf("%s: %s (%s), want %s with a reason", name, r.Finding, r.Reason, c.want)
		}
	}
}

func TestFailuresThatDoNotExplainALeadLeaveItsWinner(t *testing.T) {
	for measure, failed := range map[string][2]float64{
		"mean(elect_ms)": {1, 0}, "mean(outage_ms)": {1, 0}, "mean(reads_failed)": {1, 0},
		"mean(stale)": {0.209, 0.2}, "mean(t_max_ms)": {0, 1},
	} {
		a, b := sides()
		a.Failures.Writes, b.Failures.Writes = failed[0], failed[1]
		if r := Compare(expression.Parse(measure), a, b); r.Finding != Better {
			t.Errorf("%s with the failure rates %v: %s (%s)", measure, failed, r.Finding, r.Reason)
		}
	}
}

func TestShortStallsAndProbesDoNotExplainALargeLead(t *testing.T) {
	for measure, want := range map[string]Finding{"mean(t_max_ms)": Better, "mean(elect_ms)": Better, "100 * mean(up)": Worse} {
		a, b := sides()
		a.Settings.Observe, a.Settings.Probe.Interval = settings.Duration(200*time.Millisecond), settings.Duration(100*time.Millisecond)
		a.Failures.WriteP99MS, b.Settings = 50, a.Settings
		if r := Compare(expression.Parse(measure), a, b); r.Finding != want {
			t.Errorf("%s: %s (%s), want %s", measure, r.Finding, r.Reason, want)
		}
	}
}

func TestMeasuresThatRankNobody(t *testing.T) {
	for _, measure := range []string{"mean(detect_ms)", "share(outage_ms > 100)", "sum(writes_failed) / sum(writes)"} {
		a, b := sides()
		a.N++
		if r := Compare(expression.Parse(measure), a, b); r.Finding != Lower || r.Reason == "" {
			t.Errorf("%s: %s (%s), want lower with a reason", measure, r.Finding, r.Reason)
		}
	}
}

func TestKeysWhoseRoleDependsOnTheOtherSettings(t *testing.T) {
	first := fault.Target{Who: fault.Fixed, Node: 1}
	for name, c := range map[string]struct {
		edit func(a, b *Side)
		want string
	}{
		"parameters of a registered system": {func(a, _ *Side) { a.Settings.Params = []byte(`{"Gain": 2}`) }, ""},
		"a timeout for one server": {func(a, _ *Side) {
			a.Settings.Nodes = []settings.Node{{ID: []protocols.NodeID{1}, Timeout: settings.Range{Min: 1, Max: 2}}}
		}, ""},
		"cores of the model, against another system": {func(a, _ *Side) {
			a.Cell.System, a.Settings.Zab.SharedCores = "zookeeper", new(true)
		}, ""},
		"a default that is spelled out": {func(a, _ *Side) { a.Settings.Workload.From = "warmup" }, ""},
		"a disk that fails": {func(a, b *Side) {
			a.Settings.Faults = []settings.FaultSpec{{Kind: fault.Disk}}
			b.Settings.Faults = []settings.FaultSpec{{Kind: fault.Disk, Fail: true}}
		}, "fault.fail"},
		"a leader in the way of the fault": {func(a, b *Side) {
			faults := []settings.FaultSpec{{Kind: fault.Crash, Target: first}}
			a.Settings.Faults, b.Settings.Faults = faults, faults
			b.Settings.Cluster.Leader = first
		}, "cluster.leader"},
	} {
		a, b := sides()
		c.edit(&a, &b)
		if got := unequalCondition(a, b); got != c.want {
			t.Errorf("%s: the unequal condition is %q, want %q", name, got, c.want)
		}
	}
}

func TestFailedWritesAreNoEndlessStall(t *testing.T) {
	row := results.NewTrial()
	row.Writes, row.WritesFailed = 98, 2
	row.States = "commit_p99_ms:failed_requests"
	if got := FailuresOf([]*results.Trial{&row}); got != (Failures{Writes: 0.02}) {
		t.Errorf("got %+v", got)
	}
}
