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
	addIf := func(wanted bool, text string) {
		x := measuresOf(true, text)[0]
		x.isDefault = true
		if wanted {
			s.add(x)
		}
	}
	showsMean := func(name string) bool {
		return slices.ContainsFunc(s.measures, func(m measure) bool {
			x := m.tree().Statistic()
			return x.Name == "mean" && x.Of.String() == name && !x.Filtered
		})
	}
	hasFault := s.anyCell(func(c *run.Settings) bool { return len(c.Faults) > 0 })
	changesLeader := s.anyTrial(func(t *results.Trial) bool { return t.LeaderChanges > 0 })

	addIf(!showsMean(analysis.LongestWait), longestWait)
	addIf(slices.ContainsFunc(s.Cells, hasRareOutage), "max("+analysis.LongestWait+")")
	addIf(slices.ContainsFunc(s.Cells, hasOtherDowntime), "mean(down_ms)")
	addIf(slices.ContainsFunc(s.Cells, electsUnprobed) && !showsMean("elect_ms"), "median(elect_ms)")
	addIf(hasFault || s.anyTrial(hasFailedWrite), "mean(writes_failed)")
	addIf(s.anyCell(failsRarely) && !showsMean("throughput_ops_s"), "median(throughput_ops_s)")
	addIf(slices.ContainsFunc(s.Cells, canStallUnseen), "max(write_latency_ms)")
	addIf(s.anyTrial(func(t *results.Trial) bool { return t.ReadsFailed > 0 }), failedReads)
	addIf(!slices.ContainsFunc(results.ColumnsOfFamily(column.Staleness), showsMean), staleShare)
	addIf(s.anyCell(readsInFault) && s.anyTrial(hasStaleRead) && !slices.Contains(s.shownColumns(), "t_max_ms"), stalestRead)
	addIf((hasFault || changesLeader) && !showsMean("leader_changes"), "mean(leader_changes)")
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
	return !hasClients && slices.ContainsFunc(c.Rows, func(t *results.Trial) bool { return t.LeaderStayed == 1 })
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
