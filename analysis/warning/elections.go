package warning

import (
	"fmt"
	"math"
	"slices"
	"time"

	"raftzab/analysis"
	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

var heldPolicy = &kind{
	name:    "held-policy",
	when:    "A variant's timeouts ended while PreVote, CheckQuorum or leases made voters refuse candidates.",
	columns: failover.and(stability),
	class:   where(func(c *cell) bool { return c.hasRow(hasHeldTimeouts) }),
	count:   trialsWith(hasHeldTimeouts),
	counted: func(g groups, n int) string {
		return fmt.Sprintf("The timeout policy of %s was held back in %s, because voters still refused candidates",
			g.names(g[0].class), prose.Counted(n, "trial"))
	},
	remedy: "Let a RefusalPolicy return the shortest timeout. Leases ignore it, and need a shorter raft.election_timeout instead",
}

func hasHeldTimeouts(t *results.Trial) bool { return t.State(column.HeldTimeouts).Low > 0 }

// These are the classes of noLeader. Each known cause completes its sentence.
const (
	slowVotes   = "a round of voting, including fsyncs, takes longer than the timeout"
	narrowRange = "a timeout range narrower than the message delay causes repeated split votes"
	shortLimit  = "the trials last only a few timeouts"
	busyCores   = "the servers may be overloaded"
	otherCause  = "unknown"
)

var noLeader = &kind{
	name:    NoLeader,
	when:    "Trials never elected a leader, or had none for the fault to target.",
	columns: allColumns,
	class:   (*cell).whyNoLeader,
	count:   func(c *cell) int { return c.trials.Count(c.lacksLeader) },
	counted: func(g groups, n int) string {
		text, causes := prose.Counted(n, "trial")+" had no stable initial leader", lists.Distinct(g.all(), (*cell).whyNoLeader)
		switch i := slices.Index(causes, otherCause); {
		case i < 0:
			return text + " because " + prose.List(causes)
		case len(causes) > 1:
			return text + ", partly because " + prose.List(slices.Delete(causes, i, i+1))
		}
		return text
	},
	remedy: "Use longer or wider timeouts, less load or a longer limit. The terminal says which of these applies",
	remedyFor: func(g groups) string {
		return "Use " + prose.List(lists.Distinct(g.all(), (*cell).settingForLeader))
	},
}

// lacksLeader reports whether a trial has ended without the leader that it needed. If a trial measures the first election,
// its bound is a result. Such a trial counts only if a longer limit would hardly help.
func (c *cell) lacksLeader(t *results.Trial) bool {
	if settings.IsUndisturbed(c.Settings) && t.LeftOut() == "" {
		return isCensored(t) && math.IsNaN(float64(t.ElectMS)) && (c.votesTooSlowly() || c.campaignsInLockstep())
	}
	return t.LeftOut() == states.NoLeader
}

func (c *cell) whyNoLeader() string {
	const enoughTimeouts = 5
	_, timeout := c.timeout()
	switch {
	case !c.hasRow(c.lacksLeader):
		return ""
	case c.votesTooSlowly():
		return slowVotes
	case !c.isZab() && time.Duration(c.Limit) < enoughTimeouts*timeout: // Zab's first election waits for no timeout
		return shortLimit
	case c.campaignsInLockstep():
		return narrowRange
	case c.hasCosts() || c.CPU.Quota > 0 || c.limitsBandwidth():
		return busyCores
	}
	return otherCause
}

// voteTime returns how long a candidate waits for its votes. Both the candidate and the voters write to their disks.
func (c *cell) voteTime() time.Duration {
	fsyncs := time.Duration(2)
	if c.System == "hashicorp" { // six for the candidate, and then six for the voter
		fsyncs = 12
	}
	return c.slowestRoundTrip() + fsyncs*mean(&c.Disk.Fsync)
}

// votesTooSlowly reports whether a candidate can give up before its votes arrive. Each new round then fails in the same way.
func (c *cell) votesTooSlowly() bool {
	timeout, _ := c.timeout()
	if c.isZab() {
		timeout = min(timeout, c.initLimit())
	} else if shortest := c.Raft.CandidateTimeout.Min; shortest > 0 {
		timeout = min(timeout, time.Duration(shortest))
	}
	return timeout > 0 && c.voteTime() >= timeout
}

// campaignsInLockstep reports whether Raft's candidates all time out before a rival's vote request can arrive. A longer timeout
// with the same spread would not separate them.
func (c *cell) campaignsInLockstep() bool {
	low, high := c.timeout()
	if own := c.Raft.CandidateTimeout; own.Min > 0 {
		low, high = time.Duration(own.Min), time.Duration(own.Max)
	}
	return c.Protocol() == "raft" && low > 0 && high-low <= c.voteTime()/2
}

// settingForLeader returns what a scenario must change to get a leader.
func (c *cell) settingForLeader() string {
	key := c.adjustable(settings.TimeoutKey(c.Settings, c.Protocol()))
	if timeout, _ := c.timeout(); !c.isZab() && c.votesTooSlowly() && c.voteTime() < timeout { // only candidates wait too briefly
		key = "raft.candidate_timeout"
	}
	switch c.whyNoLeader() {
	case slowVotes:
		return "a longer " + key
	case narrowRange:
		if c.Raft.CandidateTimeout.Min > 0 {
			key = "raft.candidate_timeout"
		}
		return "a wider range for " + key + ", such as T to 2T"
	case shortLimit:
		return "a longer limit"
	case busyCores:
		return "less load or a longer " + key
	}
	return "a longer limit or " + key
}

var shortTrial = &kind{
	name:   "short-trial",
	when:   "Trials end before the faults take full effect, or the latency is so high that throughput is off by 5% or more.",
	parts:  []*kind{earlyEnd, unobservedWait, shortObserve},
	join:   after("The trials are too short"),
	remedy: "Use a longer observe or limit, or leave them out",
}

var unobservedWait = &kind{
	columns: named(analysis.LongestWait),
	key:     "await_recovery",
	class: where(func(c *cell) bool {
		return c.Observe == 0 && !c.AwaitRecovery && len(c.Faults) > 0 && !settings.OnlyKillsLeader(c.Settings)
	}),
	sentence: says("they end before the faults take full effect, so the longest write stall is a lower bound"),
}

var earlyEnd = &kind{
	columns: failover.and(named("leader_stayed", "leader_changes")),
	class: where(func(c *cell) bool {
		return c.hasRow(hasStayed) && c.hasVoterFault(c.mayDeposeAfterEnd)
	}),
	sentence: says("where the leader survived, they end too soon after the fault to rule out a later election"),
}

func hasStayed(t *results.Trial) bool { return t.LeaderStayed == 1 }

// mayDeposeAfterEnd reports whether a fault can still cause an election when a trial ends.
func (c *cell) mayDeposeAfterEnd(f settings.FaultSpec) bool {
	if !cutsLinks(f) && !isKind(f, fault.Pause, fault.Stalling, fault.Flapping) {
		return false
	}
	shortest, longest := c.timeout()
	silence := c.lengthOf(f) // 0 if it never ends
	if cutsLinks(f) && c.Network.Channel != settings.Datagram {
		silence += min(silence, c.rtoMax()) // TCP's back-off can keep a link silent for as long again
	}
	switch left := c.timeAfter(f); {
	case silence > 0 && silence < shortest/2: // a heartbeat arrives in time
		return false
	case silence > 0 && cutsLinks(f) && c.returnsWithHigherTerm():
		return left < silence+longest
	case sparesLeader(f) && f.Kind != fault.Partition:
		return false
	case silence > 0 && f.Kind == fault.Pause:
		return left < min(silence, 2*longest)
	default:
		return left < 2*longest
	}
}

// returnsWithHigherTerm reports whether a follower that was cut off deposes the leader when it returns.
func (c *cell) returnsWithHigherTerm() bool {
	return c.Protocol() == "raft" && !settings.IsTrue(c.Raft.PreVote)
}

// timeAfter returns for how long a trial can continue after a fault has begun.
func (c *cell) timeAfter(f settings.FaultSpec) time.Duration {
	if c.Observe == 0 {
		latest, _ := f.At.Most()
		return time.Duration(c.Limit) - time.Duration(latest)
	}
	first := mean(&f.At)
	for _, other := range c.Faults {
		first = min(first, mean(&other.At))
	}
	return first + time.Duration(c.Observe) - mean(&f.At)
}

// lengthOf returns for how long a fault cuts links or pauses a server at a time. It returns 0 if the fault is never repaired.
func (c *cell) lengthOf(f settings.FaultSpec) time.Duration {
	if f.Down != nil {
		return mean(f.Down)
	}
	return settings.Length(c.Settings, f)
}
