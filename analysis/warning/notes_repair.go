package warning

import (
	"reflect"
	"slices"
	"time"

	"raftzab/analysis"
	"raftzab/internal/fault"
	"raftzab/internal/machine/sysctl"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// These notes concern times that continue after the repair of a cut link.

const (
	boundedRTO    = sysctl.LimitedRTO
	notableWaitMS = 500 // with boundedRTO, the mean wait for a retransmission
)

var backoff = &kind{
	columns: named("elect_ms", "vote_ms", "paper_ms", "down_ms", "up", "follow_ms", "recover_ms", "level_ms", "survival_ms").
		and(outage, resume, staleness),
	class: where(func(c *cell) bool {
		backsOffLong := c.Network.Channel != settings.Datagram && c.rtoMax() > boundedRTO
		return backsOffLong && (!c.sweeps("rto_max") || c.missedCap()) && c.longestCut() > boundedRTO
	}),
	affects: func(c *cell, column string) bool {
		cut := c.longestCut()
		return c.hasRow(func(t *results.Trial) bool { return c.afterRepairMS(t, column, cut) > notableWaitMS })
	},
	sentence: says("Times include the wait for TCP's next retransmission after a partition, which can be as long as the partition"),
}

// afterRepairMS returns the part of a time that lies after the repair of a cut with the given length.
func (c *cell) afterRepairMS(t *results.Trial, column string, cut time.Duration) float64 {
	if column == "up" {
		column = "down_ms"
	}
	if staleness.has(column) { // the oldest read shows for how long a server stayed behind
		if t.LeaderChanges > 0 { // no value is old until the writers have given up the old leader
			cut -= min(cut, time.Duration(c.Workload.Timeout))
		}
		return analysis.RangeOf(t, "t_max_ms").Low - float64(cut.Milliseconds())
	}
	ms := analysis.RangeOf(t, column).Low
	if column == analysis.LongestWait { // it has no cause, but only a wait that includes a cut can go on after its repair
		return ms - float64(cut.Milliseconds())
	}
	isOfElection := !recovery.has(column) && column != "survival_ms" && column != "down_ms"
	if isOfElection && t.SurvivalMS > notableWaitMS {
		return 0 // the old leader has served during the wait, and these times begin after that
	}
	// An election can count from the repair. But the old leader then serves during the back-off, so down_ms does not include it.
	if recovery.has(column) || c.countsFromRepair(t) && column != "down_ms" {
		return ms
	}
	causes := c.Faults
	if cause, hasCause := c.causeOf(t); hasCause {
		causes = []settings.FaultSpec{cause}
		cut = c.cutLength(cause)
	}
	after := 0.0
	if cut > 0 {
		after = ms - float64(cut.Milliseconds())
	}
	for _, cause := range causes {
		after = max(after, c.inOtherBackoffMS(cause, ms))
	}
	return after
}

// inOtherBackoffMS returns how much of a time that counts from a cause falls into the back-off after another fault. It leaves
// out the timeout, for which the servers would wait anyway.
func (c *cell) inOtherBackoffMS(cause settings.FaultSpec, ms float64) (longest float64) {
	if isRepair(cause) {
		return 0
	}
	begin := mean(&cause.At)
	endMS := float64(begin.Milliseconds()) + ms
	if c.waitsForTimeout(cause) {
		_, timeout := c.timeout()
		begin += timeout
	}
	for _, f := range c.Faults {
		cut := c.cutLength(f)
		if cut <= boundedRTO || reflect.DeepEqual(f, cause) || c.keepsMajority(f, cause) {
			continue
		}
		repair := mean(&f.At) + cut
		latestRetry := repair + min(cut, c.rtoMax())
		fromMS := float64(max(begin, repair).Milliseconds())
		toMS := min(endMS, float64(latestRetry.Milliseconds()))
		longest = max(longest, toMS-fromMS)
	}
	return longest
}

// keepsMajority reports whether a majority certainly stays connected during both a cut and another fault.
func (c *cell) keepsMajority(cut, other settings.FaultSpec) bool {
	hitsOne := func(f settings.FaultSpec) bool {
		return f.Kind != fault.Partition && slices.Contains([]fault.Who{fault.Leader, fault.Follower, fault.Fixed}, f.Target.Who)
	}
	faults := len(c.Faults) - c.countFaults(isRepair)
	losesTwoServers := faults == 2 && hitsOne(cut) && hitsOne(other)
	return losesTwoServers && c.Cluster.Voters >= 5
}

var leaderServed = &kind{
	columns: named("detect_ms", "vote_ms", "elect_ms", "paper_ms", "outage_ms"),
	class: where(func(c *cell) bool { // only writes can show when the old leader stopped
		return !settings.HasWriters(c.Settings) && c.longestCut() > 0 && c.hasRow(c.countsFromRepair)
	}),
	sentence: says("The election is timed from the end of the partition, but the old leader served until a returning server deposed it, so this time is not an outage"),
}

// countsFromRepair reports whether the failover of a trial counts from the end of a cut. The column cause has one number for
// both ends of a fault. But only at the repair is a server a candidate already, so that the detection takes no time.
func (c *cell) countsFromRepair(t *results.Trial) bool {
	f, hasCause := c.causeOf(t)
	if !hasCause || f.Kind == fault.Isolate && f.Target.Who == fault.Leader {
		return false
	}
	endsByItself := cutsLinks(f) && f.For > 0
	return f.Kind == fault.Heal || endsByItself && t.DetectMS == 0
}

// causeOf returns the fault from which the failover of a trial counts.
func (c *cell) causeOf(t *results.Trial) (settings.FaultSpec, bool) {
	if t.Cause >= 0 && t.Cause < results.Number(len(c.Faults)) {
		return c.Faults[int(t.Cause)], true
	}
	return settings.FaultSpec{}, false
}

// cutLength returns 0 for a fault that cuts no link, or is never repaired.
func (c *cell) cutLength(f settings.FaultSpec) time.Duration {
	if cutsLinks(f) || f.Kind == fault.Flapping {
		return c.lengthOf(f)
	}
	return 0
}

func (c *cell) longestCut() (longest time.Duration) {
	for _, f := range c.Faults {
		longest = max(longest, c.cutLength(f))
	}
	return longest
}

// DependsOnBackoff reports whether a cell has an unusual limit on TCP's back-off that can matter for a column.
func DependsOnBackoff(m *results.Cell, column string) bool {
	const heavyLoss = 0.1 // several retransmissions in a row are then lost now and then
	c := &cell{Cell: m, Settings: settings.Of(m.Settings)}
	waitsLong := c.longestCut() > boundedRTO || c.hasFault(fault.Chaotic) || settings.AtWorst(c.Settings).Network.Loss >= heavyLoss
	return waitsLong && c.simulatesTCP() && c.rtoMax() != sysctl.DefaultRTO && backoff.columns.has(column)
}

// IsOfBackoff reports whether a note is the one about TCP's back-off.
func IsOfBackoff(note Warning) bool { return note.Text == backoff.sentence(nil) }
