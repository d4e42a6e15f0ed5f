package warning

import (
	"strings"

	"raftzab/internal/column/states"
	"raftzab/internal/scenario/stored"
	"raftzab/results"
)

// A correction is an error in the results of earlier versions. Each row of the changelog's tables of wrong results has one.
type correction struct {
	// Results store the greatest number that their program knew, and have the errors with greater numbers. So a new
	// correction gets a greater number than all others, and no number ever changes.
	number int

	name    string
	effect  effect
	columns columnSet
	was     string // completes "These results are from an earlier version, in which"
	applies func(c *cell) bool
}

// An effect says what happens to the stored values, apart from their warning.
type effect int

const (
	doubted    effect = iota // nothing
	cleared                  // a run that keeps the trials empties the columns
	superseded               // make reference runs the trials again; the condition reads only the system, the mode and the faults
	recomputed               // the trials are right, so only statistics that the earlier version has stored get the warning
)

// The numbers that the releases knew. Versions before 1.3 stored none; see correctionsOf.
const (
	release10 = -2
	release11 = -1
	release12 = 0
	release13 = 3
	release14 = 9
)

var corrections = []correction{
	{release11, "loss-repair", doubted, allColumns, "simulated TCP repaired losses too slowly or too fast", simulatesLoss},
	{release11, "partition-repair", doubted, recovery.and(stability), "simulated connections could recover seconds too late",
		func(c *cell) bool { return c.isSimulated() && c.longestFault(cutsLinks) > 0 }},
	{release11, "value-sizes", doubted, speed.and(recovery), "snapshots and replies to reads lacked the size of the values",
		func(c *cell) bool { return c.Workload.ValueSize > largeValue || c.Cluster.SnapshotEntries > 0 }},
	{release11, "closed-connections", doubted, speed.and(resume), "simulated clients did not notice a crash",
		func(c *cell) bool { return c.isSimulated() && c.hasFault("crash", "chaos") }},
	{release11, "paused-leader", doubted, staleness, "a paused leader of simulated Raft gave no stale reads",
		func(c *cell) bool { return c.isSimulated() && !c.isZab() && c.hasFault("pause") }},
	{release11, "hashicorp-writes", superseded, writeLatency.and(throughput), "writes of simulated hashicorp/raft waited too long",
		func(c *cell) bool { return c.isSimulated() && c.System == "hashicorp" }},
	{release11, "first-fault", doubted, failover, "times counted from the first fault, even from a harmless one",
		func(c *cell) bool { return c.countFaults(mayDepose) > 1 }},
	{release11, "slow-leader", doubted, failover, "a failover after a fault of a disk or a link was not measured",
		func(c *cell) bool { return c.hasFault("disk", "link") }},
	{release11, "two-followers", doubted, allColumns, "both ends of a fault could be the same follower", hasFaultBetweenFollowers},
	{release11, "slow-writes", doubted, named("up", "down_ms"), "writes to a slow disk counted as an outage",
		func(c *cell) bool { return c.hasFault("disk") || c.meanFsync() > duration(c.Probe.Interval) }},
	{release11, "swept-twice", doubted, allColumns, "a key that was swept in two spellings had only one of its values", sweepsKeyTwice},
	{release11, "delay-files", doubted, allColumns, "some files with measured delays were misread",
		func(c *cell) bool { return len(c.data.Manifest.Tables) > 0 }},
	{release11, "consul-voters", superseded, allColumns, "Consul could remove a voter between trials",
		func(c *cell) bool { return c.System == "consul-server" && len(c.Faults) > 0 }},
	{release11, "mixed-restart", doubted, stability, "a restarted server could stay outside a mixed ensemble",
		func(c *cell) bool {
			return c.System == "mixed" && strings.HasPrefix(c.origin.Versions["zookeeper"], "3.9") && restarts(c)
		}},

	{release12, "same-instant", doubted, allColumns, "faults of the leader at one instant could hit different servers", hitsLeaderTwiceAtOnce},
	{release12, "leader-stayed", recomputed, failover, "a leader that fell only while clients wrote counted as staying",
		func(c *cell) bool { return len(c.trials.Disagreeing()) > 0 }},
	{release12, "false-censoring", doubted, failover, "a trial counted as censored if its fault never began, or its election took no time",
		func(c *cell) bool { return c.hasRow(isCensored) }},
	{release12, "unmarked-trials", recomputed, allColumns, "too few trials were marked as disturbed",
		func(c *cell) bool { return c.trials.Disturbed > 0 }},

	{1, "join", cleared, named("join_ms"), "a server of Raft counted as joined before it had caught up", func(*cell) bool { return true }},
	{2, "consul-versions", cleared, named("stale_time_ms", "k_max", "k_p99"), "Consul's staleness counted the writes of all keys",
		func(c *cell) bool { return c.System == "consul-server" }},
	{release13, "observer-detects", cleared, named("detect_ms", "vote_ms"), "an observer of Zab could end the detection",
		func(c *cell) bool { return c.isZab() && c.Cluster.Observers+c.Cluster.Spare > 0 }},
	{release13, "early-start", doubted, allColumns, "clients and faults could begin before the first leader", beganEarly},
	{release13, "paper-time", doubted, named("paper_ms"), "the paper's time never ended while a further voter was down",
		func(c *cell) bool {
			return c.hasRow(func(t *results.Trial) bool { return isCensored(t) && t.ElectMS >= 0 })
		}},
	{release13, "failed-latency", recomputed, writeLatency.and(readLatency), "statistics left out the latencies that fell on a failed request",
		hasState(states.FailedRequests)},
	{release13, "clients-at-follower", doubted, speed, "some of the leader's clients stayed at a follower after a failover",
		func(c *cell) bool { return c.writersPlace() == "leader" && c.mayLoseLeader() && c.Forwards() }},
	{release13, "etcd-successor", doubted, failover.and(stability), "a stopping leader of simulated etcd knew which successor had failed",
		func(c *cell) bool {
			return c.System == "etcd" && c.hasFault("stop", "rolling-restart") && len(c.Faults) > 1
		}},
	{release13, "etcd-restart", doubted, staleness, "simulated etcd lost its applied state at a restart",
		func(c *cell) bool { return c.System == "etcd" && restarts(c) }},
	{release13, "dependent-failovers", doubted, failover, "a fault came too soon after the trial before, which could prolong a failover by over 10 %",
		func(c *cell) bool {
			return !c.isSimulated() && (c.System == "hashicorp" || c.System == "consul-server") && c.mayLoseLeader()
		}},
	{release13, "packet-loss", doubted, allColumns, "simulated packet loss deposed a leader too rarely", simulatesLoss},
	{release13, "message-cost", doubted, speed, "a cost for each message understated the throughput of busy servers without a warning",
		func(c *cell) bool { return duration(c.CPU.Message) > 0 && c.Workload.Rate == 0 }},
	{release13, "core-waits", doubted, failover, "servers that waited for a core did not count as disturbed", ranOnBusyCores},
	{release13, "zab-promotion", doubted, failover.and(stability), "Zab could stay without a leader after it had promoted an observer",
		func(c *cell) bool {
			return c.System == "zab" && c.Cluster.Observers > 0 && c.hasFault("add") && c.hasRow(isStalled)
		}},
	{release13, "zab-newcomers", doubted, failover.and(stability), "newcomers could keep Zab's voters from ending their election",
		func(c *cell) bool {
			return c.System == "zab" && c.Cluster.Spare > 0 && c.mayLoseLeader() && c.hasRow(isStalled)
		}},
	{release13, "zab-roles", doubted, recovery.and(named("change_ms", "down_ms", "up")), "a server of Zab needed an election after a change of its role", changesRoleInZab},
	{release13, "connected-candidates", doubted, failover.and(stability, recovery), "Zab's connected candidates could block each other",
		func(c *cell) bool { return c.System == "zab" && c.Zab.Connected }},
	{release13, "early-finalize", doubted, failover, "Zab's followers could give up before the winner's wait had ended",
		func(c *cell) bool {
			return c.System == "zab" && c.Zab.FinalizeEarly && 4*duration(c.Zab.ConnectRetry) < duration(c.Zab.FinalizeWait)
		}},
	{release13, "ready-voter", doubted, named("change_ms", "members"), "a server that Raft added could wait for its vote for ever",
		func(c *cell) bool {
			return !c.isZab() && c.hasFault("add") && c.countFaults(awaitsServers) > 0 && hasState("change_ms")(c)
		}},

	{4, "resume", cleared, resume, "one early read ended the time until a client continued", func(c *cell) bool { return c.Workload.Reads > 0 }},
	{5, "messages", cleared, named("read_messages", "write_messages"), "messages counted for the wrong requests", mixesMessages},
	{6, "timers", cleared, named("timer_min_ms", "timer_refusal_ms"), "a transfer of the leadership counted as a timeout", transfersLeadership},
	{6, "late-server", doubted, allColumns, "a trial never got its fault if one server did not join",
		func(c *cell) bool {
			return c.hasRow(func(t *results.Trial) bool { return t.LeftOut() == states.NoLeader })
		}},
	{6, "unfinished", recomputed, failover.and(recovery), "means dropped the unfinished trials, and comparisons counted them as true",
		func(c *cell) bool { return hasState(">=")(c) || hasState(states.Unfinished)(c) }},
	{6, "few-requests", recomputed, named("commit_p99_ms", "read_p99_ms"), "statistics of a 99th percentile dropped the slow trials", hasState(states.FewRequests)},
	{6, "probes-without-fault", doubted, named("outage_ms"), "trials with probes and without a fault were censored",
		func(c *cell) bool { return len(c.Faults) == 0 && c.Observe == "" && duration(c.Probe.Interval) > 0 }},
	{6, "later-election", doubted, named("winner_votes", "best_leader"), "a later election or change of the members could change the value",
		func(c *cell) bool {
			return changesMembers(c) || c.hasRow(func(t *results.Trial) bool { return t.LeaderChanges > 1 }) || c.countFaults(mayDepose) > 1
		}},
	{6, "zab-rounds", doubted, named("rounds"), "a later change of the members could change the rounds of Zab",
		func(c *cell) bool { return c.isZab() && changesMembers(c) }},
	{6, "hidden-recovery", doubted, named("follow_ms"), "a fault that waited for all servers could hide their recovery",
		func(c *cell) bool { return len(c.Faults) > 1 && c.countFaults(awaitsServers) > 0 }},
	{7, "uneven-clients", doubted, speed, "one follower or observer got more clients than the others", attachedUnevenly},
	{7, "uneven-reconnects", doubted, speed.and(resume, staleness), "all clients of a failed server moved to the same server", reconnectedUnevenly},
	{7, "dial-timeout", doubted, speed.and(resume), "simulated clients had no timeout for connecting to a machine without power",
		func(c *cell) bool {
			return c.isSimulated() && c.Workload.Clients > 0 && c.hasFault("power-off", "chaos")
		}},
	{7, "distant-clients", doubted, allColumns, "live clients could not connect over a round trip above 250 ms", exceededDialTimeout},
	{7, "zookeeper-values", doubted, speed.and(stability), "large values could exceed ZooKeeper's heap or jute.maxbuffer", exceededJVM},
	{8, "unlimited-batches", doubted, speed.and(stability), "the batches of a busy simulated server had no limit, which could depose a leader",
		func(c *cell) bool { return c.hasBatchCosts() && c.Workload.Clients > 0 }},
	{8, "survived-restart", doubted, failover, "a failover could count from a restart that the leader had survived",
		func(c *cell) bool {
			isMeasured := func(f stored.Fault) bool { return f.Measure && !f.Ready }
			return restarts(c) && c.countFaults(isMeasured) > 0 && c.countFaults(awaitsServers) > 0
		}},
	{8, "intervals", recomputed, allColumns, "the intervals of means and of high percentiles were too narrow for so few trials",
		func(c *cell) bool { return c.Trials >= results.LeastForInterval && c.Trials <= 50 }},
	{9, "long-staleness", doubted, readAges, "a growing staleness counted as exact, and writes of the warm-up could inflate the stale time", hasLongStaleness},
	{9, "deposed-reads", doubted, named("stale_time_ms"), "the last replies of a deposed leader could count as those of a follower", mayCountDeposedLeader},
	{9, "candidate-lag", doubted, named("apply_lag_p5_ms", "apply_lag_p50_ms", "apply_lag_p95_ms", "apply_lag_max_ms", "apply_lag_mean_ms"),
		"the lag of followers left out the servers that were candidates", mayLagAsCandidate},
	{9, "slow-disk", doubted, named("down_ms", "up"), "pauses of up to 1 s during a fault of a disk counted as service", hasVerySlowDisk},
	{9, "early-recovery", doubted, failover.and(named("leader_stayed")), "a trial could end at a repair, before TCP's back-off deposed the leader",
		endedAtRepair},
	{9, "cut-period", doubted, throughput.and(named("stale_time_ms")), "the measured period could include time after the limit",
		func(c *cell) bool { return c.Workload.Clients > 0 && c.hasRow(endedBeforeObserve) }},
}
