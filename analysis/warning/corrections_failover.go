package warning

import (
	"math"

	"raftzab/internal/fault"
	"raftzab/internal/model/tcp"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// stayedInOneRun reports whether the two runs of an old trial disagree on whether its leader stayed.
func stayedInOneRun(t *results.Trial) bool {
	runs := t.AsStored()
	return (runs[0].LeaderStayed == 1) != (runs[len(runs)-1].LeaderStayed == 1)
}

// servedDuringElection reports whether the old leader acknowledged writes after the fault from which an election was timed.
// Only probes have recorded that. With a workload, any fault counts that does not disable the leader at once.
func servedDuringElection(c *cell) bool {
	return settings.HasWriters(c.Settings) && c.hasRow(func(t *results.Trial) bool {
		if c.Probe.Interval > 0 || math.IsNaN(float64(t.Cause)) || int(t.Cause) >= len(c.Faults) {
			runs := t.AsStored()
			probed := runs[len(runs)-1]
			return probed.OutageMS < probed.DetectMS+probed.VoteMS
		}
		f := &c.Faults[int(t.Cause)]
		disables := f.Kind.Has(fault.Stops|fault.Silences|fault.Splits) && (f.Target.Who == fault.Leader || f.Target.Who == fault.Minority)
		return t.ElectMS > 0 && !disables
	})
}

// followedBeforeCatchingUp reports whether a server could count as a follower while it lacked entries. Zab's servers do
// that only if they have not noticed the fault.
func followedBeforeCatchingUp(c *cell) bool {
	return settings.HasWriters(c.Settings) && !c.isLive("zookeeper") && !c.isLive("mixed") &&
		(!c.isZab() || c.hasRow(func(t *results.Trial) bool { return t.FollowMS <= 1 }))
}

// measuredSlowStart reports whether a workload needed more than TCP's first window, and more than its head start to reach it.
func measuredSlowStart(c *cell) bool {
	const firstWindow = 10 * tcp.MSS
	latency := settings.WriteLatency(c.Settings)
	inFlight := c.writeRate() * latency.Seconds() * float64(c.Workload.ValueSize)
	return settings.TimeToSteadyLoad(c.Settings) > 2*settings.ClientLead && inFlight > firstWindow/2 && c.Workload.From != settings.FromFault
}
