package table

import (
	"slices"
	"strconv"

	"raftzab/bench/run"
	"raftzab/internal/analysis"
	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/settings"
	"raftzab/internal/study/runner"
	"raftzab/internal/text/number"
	"raftzab/results"
)

// addEssentials adds what happened to the cluster, whatever the figures show. A median latency can look healthy through an
// outage, and under a fault or with reads a zero is an answer too.
func (s *summary) addEssentials() {
	hasFault := s.anyCell(func(c *run.Settings) bool { return len(c.Faults) > 0 })
	showsMeanStaleness := slices.ContainsFunc(s.drawn, func(m measure) bool {
		x := m.tree().Statistic()
		return x.Name == "mean" && x.IsBare() && results.ColumnOf(x.Column).Family == column.Staleness
	})

	s.addIf(true, longestWait)
	s.addIf(slices.ContainsFunc(s.Cells, hasRareOutage), "max("+analysis.LongestWait+")")
	s.addIf(slices.ContainsFunc(s.Cells, hasOtherDowntime), "mean(down_ms)")
	s.addIf(slices.ContainsFunc(s.Cells, electsUnprobed), "median(elect_ms)")
	s.addIf(hasFault || s.anyTrial(hasFailedWrite), "mean(writes_failed)")
	s.addIf(s.anyCell(failsRarely), "median(throughput_ops_s)")
	s.addIf(slices.ContainsFunc(s.Cells, canStallUnseen), "max(write_latency_ms)")
	s.addIf(s.anyTrial(hasFailedRead), failedReads)
	s.addIf(!showsMeanStaleness, "mean(stale)")
	s.addIf(hasFault && s.anyTrial(hasStaleRead) && !s.shows("t_max_ms"), stalestRead)
	s.addIf(hasFault || s.anyTrial(func(t *results.Trial) bool { return t.LeaderChanges > 0 }), "mean(leader_changes)")
}

// replacedLeaders stands in for the leader changes, which only trials with observe count.
func (s *summary) replacedLeaders(groups []int) []section {
	part := section{heading: "trials in which the leader changed"}
	for _, i := range s.inGroups(groups) {
		c, changed, censored, known := s.Cells[i], 0, 0, false
		rows := c.Select(s.runs.UsesProbes(c.System))
		for _, t := range rows {
			known = known || t.LeaderStayed >= 0
			if t.LeaderStayed == 0 {
				changed++
			} else if t.State("leader_stayed").Reason == states.Unfinished {
				censored++
			}
		}
		if (known || censored > 0) && len(c.Spec.Settings.Faults) > 0 && c.Spec.Settings.Observe == 0 {
			value := strconv.Itoa(changed) + number.Incomplete(censored, 0)
			part.rows = append(part.rows, row{cell: i, trials: strconv.Itoa(len(rows)), value: value, isOpen: censored > 0})
		}
	}
	if part.rows == nil {
		return nil
	}
	return []section{part}
}

func hasFailedWrite(t *results.Trial) bool { return t.WritesFailed > 0 }

// hasOtherDowntime reports whether the longest wait misses most of a trial's downtime, as it does with many short outages.
func hasOtherDowntime(c runner.Cell) bool {
	return slices.ContainsFunc(c.Rows, func(t *results.Trial) bool {
		if len(c.Spec.Settings.Faults) == 0 {
			return t.DownMS > 0
		}
		return float64(t.DownMS) > 2*analysis.RangeOf(t, analysis.LongestWait).Low
	})
}

// electsUnprobed reports whether only the election latency shows how long a fault left the cluster without a leader.
func electsUnprobed(c runner.Cell) bool {
	elects := func(t *results.Trial) bool { return analysis.RangeOf(t, "elect_ms").Low > 0 }
	return len(c.Spec.Settings.Faults) > 0 && c.Spec.Settings.Probe.Interval == 0 && slices.ContainsFunc(c.Rows, elects)
}

// staysUntested reports whether a leader has outlasted a fault during which no client tried to write.
func staysUntested(c runner.Cell) bool {
	x := &c.Spec.Settings
	hasClients := x.Probe.Interval > 0 || x.Workload.Clients > 0 || len(x.Requests) > 0
	hitsVoters := len(settings.AmongVoters(x).Faults) > 0
	return !hasClients && hitsVoters && slices.ContainsFunc(c.Rows, func(t *results.Trial) bool { return t.LeaderStayed == 1 })
}

// hasRareOutage reports whether the median hides a trial with a much longer wait.
func hasRareOutage(c runner.Cell) bool {
	waits := c.Sample(analysis.LongestWait).Lower.Sample
	return len(waits) > 0 && slices.Max(waits) > 3*waits.Median()+settings.Milliseconds(c.Spec.Settings.Probe.Interval)
}

// canStallUnseen reports whether neither probes nor failed writes would reveal an outage, because the clients sat it out.
func canStallUnseen(c runner.Cell) bool {
	return len(c.Spec.Settings.Faults) > 0 && c.Spec.Settings.Probe.Interval == 0 && c.Count(hasFailedWrite) == 0
}

// failsRarely reports whether a long outage can cost only a few failed writes, because each client waits for its reply.
func failsRarely(c *run.Settings) bool {
	return len(c.Faults) > 0 && c.Probe.Interval == 0 && settings.HasClosedLoop(c)
}
