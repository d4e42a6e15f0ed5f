package warning

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// The names of the warnings that some outputs show in their own way.
const (
	Disturbed       = number.Disturbed
	BetweenModes    = number.BetweenModes
	NotRecovered    = number.NotRecovered
	WithoutFailures = "without-failures"
	NoLeader        = "no-leader"

	ShortRequestTimeout = "short-request-timeout"
)

var disturbed = &kind{
	name:    Disturbed,
	when:    "Live trials were [disturbed](../live.md#disturbed-trials) in all their attempts.",
	columns: allColumns,
	class:   where(func(c *cell) bool { return c.trials.Disturbed > 0 }),
	count:   func(c *cell) int { return c.trials.Disturbed },
	counted: func(g groups, n int) string {
		which := fmt.Sprintf("%s of %s (%s)", prose.Counted(n, "trial"), g.names(g[0].class), number.DisturbedSign)
		switch cause, _ := g.hostProblem(); {
		case cause == "":
			return "Background load on the host disturbed " + which + ", which may inflate the times"
		case n == 1:
			return "The testbed disturbed " + which + ", because " + cause
		default:
			return "The testbed disturbed " + which + ", for example because " + cause
		}
	},
	remedy: "Run again when the machine is quieter",
	remedyFor: func(g groups) string {
		_, remedy := g.hostProblem()
		first := min(1, len(remedy))
		return strings.ToUpper(remedy[:first]) + remedy[first:]
	},
}

var dependentTrials = &kind{
	name:    "dependent-trials",
	when:    "The first live trial after a cluster start differs from the later trials, or repeating disturbed attempts has changed a mean.",
	columns: allColumns,
	// A cell needs a finding in one of the few main times, because among all columns some would have one by chance.
	class:    func(c *cell) string { return c.dependenceIn(analysis.MainTimes) },
	sentence: func(g groups) string { return "The measurement procedure affects a result of " + g.first().Title() },
	example:  func(g groups, columns []string) string { return cmp.Or(g.first().dependenceIn(columns), g[0].class) },
	remedy:   "For independent trials, set boots to the number of trials, and run them when the machine is quiet",
}

// dependenceIn describes how the live trials of a cell depend on the way they ran, in the first column in which they do.
func (c *cell) dependenceIn(columns []string) (finding string) {
	for _, column := range columns {
		column = cmp.Or(medianOfRequests[column], column)
		if c.Mode == "live" && finding == "" && slices.Contains(analysis.MainTimes, column) {
			finding = cmp.Or(c.trials.CompareFirstWithLater(column), c.trials.CompareWithReplaced(column, c.replaced))
		}
	}
	return finding
}

// medianOfRequests has the column of a trial that stands for the latencies of single requests.
var medianOfRequests = map[string]string{"write_latency_ms": "commit_p50_ms", "read_latency_ms": "read_p50_ms"}

var lateServers = &kind{
	name:    "late-servers",
	when:    "Clients or faults [began before all servers followed a leader](../measurement.md#the-start-of-a-trial).",
	columns: allColumns,
	class:   where((*cell).beganTooEarly),
	count:   trialsWith(hasLateServers),
	counted: func(g groups, n int) string {
		return fmt.Sprintf("%s of %s began before every server had joined the leader",
			prose.Counted(n, "trial"), g.names(g[0].class))
	},
	remedy: "Check the links and the timeouts, including zab.init_limit for Zab, and remove warmup if the file has one",
}

// beganTooEarly ignores late servers in an undisturbed cluster. It always reports a short warm-up, because the first election
// then counts as a leader change.
func (c *cell) beganTooEarly() bool {
	return c.hasRow(hasShortWarmup) || !settings.IsUndisturbed(c.Settings) && c.hasRow(hasLateServers)
}

func hasLateServers(t *results.Trial) bool { return t.LateServers != "" || hasShortWarmup(t) }

func hasShortWarmup(t *results.Trial) bool { return t.WarmupShort == 1 && t.LeftOut() == "" }

var idleFaults = &kind{
	name:    "idle-fault",
	when:    "A fault found no target, other faults masked it, the trial ended before it, or a live disk delayed no sync.",
	columns: allColumns,
	class:   where(func(c *cell) bool { return c.hasRow(hasIdleFault) }),
	count:   trialsWith(hasIdleFault),
	counted: func(g groups, n int) string {
		return fmt.Sprintf("A fault had no effect in %s of %s",
			number.Count(n), prose.Counted(g.sum(func(c *cell) int { return c.trials.Trials() }), "trial"))
	},
	remedy: "Check the faults in the column idle_faults",
	remedyFor: func(g groups) string {
		var faults []string
		var orDisk string
		for _, c := range g.all() {
			if c.Mode == "live" && c.hasFault(fault.Disk) {
				orDisk = ". A slow disk also has no effect on a server that calls neither fsync nor fdatasync, as with O_DSYNC"
			}
			for t := range c.trials.Rows.All() {
				if hasIdleFault(t) {
					faults = lists.AppendNew(faults, strings.Fields(t.IdleFaults)...)
				}
			}
		}
		slices.SortFunc(faults, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
		return "Check fault[" + strings.Join(faults, "], fault[") + "]: " +
			"it found no target, other faults masked it, or the trial ended before it" + orDisk + ". See the column idle_faults"
	},
}

// hasIdleFault leaves a trial without a leader to the warning no-leader.
func hasIdleFault(t *results.Trial) bool { return t.IdleFaults != "" && t.LeftOut() != states.NoLeader }

var notRecovered = &kind{
	name:    NotRecovered,
	when:    "The cluster [had not recovered](../measurement.md#clusters-that-do-not-recover) when the observation ended.",
	columns: analysis.RunningTotals,
	class:   where(func(c *cell) bool { return c.hasRow(c.hadNotRecovered) }),
	affects: func(c *cell, column string) bool {
		return c.hasRow(func(t *results.Trial) bool {
			x, isOfRoles := analysis.RangeOf(t, column), results.ColumnOf(column).Name == ""
			isOpened := !x.IsAbsent() && !x.IsOpen() && x != analysis.RangeOf(analysis.Prolonged{Row: t}, column)
			return (isOpened || isOfRoles) && c.hadNotRecovered(t)
		})
	},
	count: func(c *cell) int { return c.trials.Count(c.hadNotRecovered) },
	counted: func(_ groups, n int) string {
		return fmt.Sprintf("The cluster had not recovered when the observation ended in %s, "+
			"so these values depend on its length and give no ratio", prose.Counted(n, "trial"))
	},
	remedy: `Compare share(settled == "stable"), which needs probes, or use a longer observe if a majority is left`,
}

func (c *cell) hadNotRecovered(t *results.Trial) bool {
	return t.LeftOut() == "" && analysis.NotRecovered(t, c.Settings)
}

var betweenModes = &kind{
	name:      BetweenModes,
	when:      "A median lies [between two modes](../measurement.md#bimodal-distributions).",
	columns:   allColumns,
	statistic: analysis.BetweenModes,
	sentence:  says("The median is unstable because it lies between two modes of the distribution"),
	remedy:    "Compare the means instead",
}

var withoutFailures = &kind{
	name:      WithoutFailures,
	when:      "Requests failed, and a mean leaves them out.",
	columns:   named("write_latency_ms", "read_latency_ms"),
	statistic: analysis.WithoutFailures,
	sentence:  says("Mean latencies exclude failed requests"),
	remedy:    "Use a quantile, which counts them as the slowest",
}

var sparseWindows = &kind{
	name:      "sparse-windows",
	when:      "A time window has fewer than ten requests above its percentile.",
	columns:   named("write_latency_ms", "read_latency_ms"),
	statistic: analysis.SparseWindow,
	sentence:  says("In some windows, the percentile depends on very few requests"),
	remedy:    "Run more trials, or increase workload.window",
}
