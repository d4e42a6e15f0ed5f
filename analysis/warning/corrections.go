package warning

import (
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A correction is an error in the results of earlier versions. docs/upgrade.md lists them.
type correction struct {
	// number is the first results.Format without the error. So a new correction increments that constant, and no number ever changes.
	number int

	name    string
	effect  effect
	columns columnSet
	was     string // completes "These results are from an earlier version, in which"
	applies func(c *cell) bool
}

// An effect says what happens to the stored values, apart from their warning. Most corrections have none.
type effect int

const (
	doubted    effect = iota // nothing
	cleared                  // a run that keeps the trials empties the columns
	superseded               // make reference runs the trials again; the condition reads only the system, the mode and the faults
	recomputed               // the trials are right, so only statistics that the earlier version has stored get the warning
)

// The corrections that other conditions ask for.
const (
	resetLinks   = 14               // the connections on changed links are reset between live trials
	newClusters  = 16               // every live trial starts as on a new cluster
	goodDefaults = results.Format20 // compared systems get equal conditions, and chance decides what a scenario leaves open
)

var corrections = []correction{
	// The errors of version 1.0.
	{number: results.Format11, name: "loss-repair", columns: allColumns, applies: simulatesLoss,
		was: "simulated TCP recovered from losses too slowly or too fast"},
	{number: results.Format11, name: "partition-repair", columns: recovery.and(stability),
		was:     "simulated connections could recover seconds too late",
		applies: func(c *cell) bool { return c.isSimulated() && settings.LongestFault(c.Settings, cutsLinks) > 0 }},
	{number: results.Format11, name: "value-sizes", columns: speed.and(recovery),
		was:     "snapshot and read reply sizes did not include the values",
		applies: func(c *cell) bool { return c.Workload.ValueSize > largeValue || c.Cluster.SnapshotEntries > 0 }},
	{number: results.Format11, name: "closed-connections", columns: speed.and(resume),
		was:     "simulated clients did not detect a crash",
		applies: func(c *cell) bool { return c.isSimulated() && c.hasFault(fault.Crash, fault.Chaotic) }},
	{number: results.Format11, name: "paused-leader", columns: staleness,
		was:     "a paused leader in simulated Raft never served stale reads",
		applies: func(c *cell) bool { return c.isSimulated() && !c.isZab() && c.hasFault(fault.Pause) }},
	{number: results.Format11, name: "hashicorp-writes", effect: superseded, columns: writeLatency.and(throughput),
		was:     "writes in simulated hashicorp/raft waited too long",
		applies: func(c *cell) bool { return c.isSimulated() && c.System == "hashicorp" }},
	{number: results.Format11, name: "first-fault", columns: failover,
		was:     "times were measured from the first fault, even a harmless one",
		applies: func(c *cell) bool { return c.countFaults(mayDepose) > 1 }},
	{number: results.Format11, name: "slow-leader", columns: failover,
		was:     "a failover after a disk or link fault was not measured",
		applies: func(c *cell) bool { return c.hasFault(fault.Disk, fault.Link) }},
	{number: results.Format11, name: "two-followers", columns: allColumns, applies: hasFaultBetweenFollowers,
		was: "both ends of a fault could be the same follower"},
	{number: results.Format11, name: "slow-writes", columns: named("up", "down_ms"),
		was: "writes to a slow disk counted as an outage",
		applies: func(c *cell) bool {
			return c.hasFault(fault.Disk) || mean(&c.Disk.Fsync) > time.Duration(c.Probe.Interval)
		}},
	{number: results.Format11, name: "swept-twice", columns: allColumns, applies: sweepsKeyTwice,
		was: "a key swept under two spellings took only one of its values"},
	{number: results.Format11, name: "delay-files", columns: allColumns,
		was:     "some files with measured delays were misread",
		applies: func(c *cell) bool { return len(c.data.Manifest.Tables) > 0 }},
	{number: results.Format11, name: "consul-voters", effect: superseded, columns: allColumns,
		was:     "Consul could remove a voter between trials",
		applies: func(c *cell) bool { return c.System == "consul-server" && len(c.Faults) > 0 }},
	{number: results.Format11, name: "mixed-restart", columns: stability,
		was: "a restarted server could fail to rejoin a mixed ensemble",
		applies: func(c *cell) bool {
			return c.System == "mixed" && strings.HasPrefix(c.origin.Versions["zookeeper"], "3.9") && restarts(c)
		}},

	// The errors of version 1.1.
	{number: results.Format12, name: "same-instant", columns: allColumns, applies: hitsLeaderTwiceAtOnce,
		was: "simultaneous leader faults could hit different servers"},
	{number: results.Format12, name: "leader-stayed", effect: recomputed, columns: failover,
		was:     "a leader that was deposed only under client writes counted as surviving",
		applies: func(c *cell) bool { return c.hasRow(stayedInOneRun) }},
	{number: results.Format12, name: "false-censoring", columns: failover,
		was:     "a trial counted as censored if its fault never began, or its election took no time",
		applies: func(c *cell) bool { return c.hasRow(isCensored) }},
	{number: results.Format12, name: "unmarked-trials", effect: recomputed, columns: allColumns,
		was:     "too few trials were marked as disturbed",
		applies: func(c *cell) bool { return c.trials.Disturbed > 0 }},

	// The errors of version 1.2.
	{number: 1, name: "join", effect: cleared, columns: named("join_ms"),
		was:     "a Raft server counted as joined before it had caught up",
		applies: func(*cell) bool { return true }},
	{number: 2, name: "consul-versions", effect: cleared, columns: named("stale_time_ms", "k_max", "k_p99"),
		was:     "Consul's staleness counted writes to all keys",
		applies: func(c *cell) bool { return c.System == "consul-server" }},
	{number: results.Format13, name: "observer-detects", effect: cleared, columns: named("detect_ms", "vote_ms"),
		was:     "a Zab observer could count as detecting the failure",
		applies: func(c *cell) bool { return c.isZab() && c.Cluster.Observers+c.Cluster.Spare > 0 }},
	{number: results.Format13, name: "early-start", columns: allColumns, applies: beganEarly,
		was: "clients and faults could start before the first leader was elected"},
	{number: results.Format13, name: "paper-time", columns: named("paper_ms"),
		was: "the Raft paper's downtime metric never completed while another voter was down",
		applies: func(c *cell) bool {
			return c.hasRow(func(t *results.Trial) bool { return isCensored(t) && t.ElectMS >= 0 })
		}},
	{number: results.Format13, name: "failed-latency", effect: recomputed, columns: writeLatency.and(readLatency),
		was:     "statistics omitted latency percentiles that fell on a failed request",
		applies: hasState(states.FailedRequests)},
	{number: results.Format13, name: "clients-at-follower", columns: speed,
		was:     "some of the leader's clients stayed at a follower after a failover",
		applies: func(c *cell) bool { return c.writersPlace() == "leader" && c.mayLoseLeader() && c.Forwards() }},
	{number: results.Format13, name: "etcd-successor", columns: failover.and(stability),
		was: "a simulated etcd leader knew at shutdown which potential successor had failed",
		applies: func(c *cell) bool {
			return c.System == "etcd" && c.hasFault(fault.Stop, fault.Rolling) && len(c.Faults) > 1
		}},
	{number: results.Format13, name: "etcd-restart", columns: staleness,
		was:     "simulated etcd lost its applied state at a restart",
		applies: func(c *cell) bool { return c.System == "etcd" && restarts(c) }},
	{number: results.Format13, name: "dependent-failovers", columns: failover,
		was: "a fault came too soon after the previous trial, which could prolong a failover by over 10%",
		applies: func(c *cell) bool {
			usesHashicorp := c.System == "hashicorp" || c.System == "consul-server"
			return !c.isSimulated() && usesHashicorp && c.mayLoseLeader()
		}},
	{number: results.Format13, name: "packet-loss", columns: allColumns, applies: simulatesLoss,
		was: "simulated packet loss deposed a leader too rarely"},
	{number: results.Format13, name: "message-cost", columns: speed,
		was:     "a per-message CPU cost understated the throughput of busy servers without a warning",
		applies: func(c *cell) bool { return c.CPU.Message > 0 && c.Workload.Rate == 0 }},
	{number: results.Format13, name: "core-waits", columns: failover, applies: ranOnBusyCores,
		was: "servers that waited for a core did not count as disturbed"},
	{number: results.Format13, name: "zab-promotion", columns: failover.and(stability),
		was: "Zab could stay without a leader after it had promoted an observer",
		applies: func(c *cell) bool {
			return c.System == "zab" && c.Cluster.Observers > 0 && c.hasFault(fault.Add) && c.hasRow(isStalled)
		}},
	{number: results.Format13, name: "zab-newcomers", columns: failover.and(stability),
		was: "new servers could keep Zab's voters from completing their election",
		applies: func(c *cell) bool {
			return c.System == "zab" && c.Cluster.Spare > 0 && c.mayLoseLeader() && c.hasRow(isStalled)
		}},
	{number: results.Format13, name: "zab-roles", columns: recovery.and(named("change_ms", "down_ms", "up")), applies: changesRoleInZab,
		was: "a Zab server needed an election after a role change"},
	{number: results.Format13, name: "connected-candidates", columns: failover.and(stability, recovery),
		was:     "Zab's connected candidates could block each other",
		applies: func(c *cell) bool { return c.System == "zab" && c.Zab.Connected }},
	{number: results.Format13, name: "early-finalize", columns: failover,
		was: "Zab's followers could give up before the winner's wait had ended",
		applies: func(c *cell) bool {
			return c.System == "zab" && c.Zab.FinalizeEarly && 4*c.Zab.ConnectRetry < c.Zab.FinalizeWait
		}},
	{number: results.Format13, name: "ready-voter", columns: named("change_ms", "members"),
		was: "a server added to Raft could wait forever to be promoted",
		applies: func(c *cell) bool {
			return !c.isZab() && c.hasFault(fault.Add) && c.countFaults(awaitsServers) > 0 && hasState("change_ms")(c)
		}},

	// The errors of version 1.3.
	{number: 4, name: "resume", effect: cleared, columns: resume,
		was:     "a single early read could count as a client's recovery",
		applies: func(c *cell) bool { return c.Workload.Reads > 0 }},
	{number: 5, name: "messages", effect: cleared, columns: named("read_messages", "write_messages"), applies: mixesMessages,
		was: "messages were attributed to the wrong requests"},
	{number: 6, name: "timers", effect: cleared, columns: named("timer_min_ms", "timer_refusal_ms"), applies: transfersLeadership,
		was: "a leadership transfer counted as a timeout"},
	{number: 6, name: "late-server", columns: allColumns,
		was: "a trial's fault was never injected if one server did not join",
		applies: func(c *cell) bool {
			return c.hasRow(func(t *results.Trial) bool { return t.LeftOut() == states.NoLeader })
		}},
	{number: 6, name: "unfinished", effect: recomputed, columns: failover.and(recovery),
		was:     "means dropped the censored trials, and comparisons counted them as true",
		applies: func(c *cell) bool { return hasState(">=")(c) || hasState(states.Unfinished)(c) }},
	{number: 6, name: "few-requests", effect: recomputed, columns: named("commit_p99_ms", "read_p99_ms"),
		was:     "99th-percentile statistics dropped the slow trials",
		applies: hasState(states.FewRequests)},
	{number: 6, name: "probes-without-fault", columns: named("outage_ms"),
		was:     "trials with probes but no fault were censored",
		applies: func(c *cell) bool { return len(c.Faults) == 0 && c.Observe == 0 && c.Probe.Interval > 0 }},
	{number: 6, name: "later-election", columns: named("winner_votes", "best_leader"),
		was: "a later election or membership change could change the value",
		applies: func(c *cell) bool {
			electsAgain := func(t *results.Trial) bool { return t.LeaderChanges > 1 }
			return c.ChangesMembers() || c.hasRow(electsAgain) || c.countFaults(mayDepose) > 1
		}},
	{number: 6, name: "zab-rounds", columns: named("rounds"),
		was:     "a later membership change could change Zab's round count",
		applies: func(c *cell) bool { return c.isZab() && c.ChangesMembers() }},
	{number: 6, name: "hidden-recovery", columns: named("follow_ms"),
		was:     "a fault that waited for all servers could hide their recovery",
		applies: func(c *cell) bool { return len(c.Faults) > 1 && c.countFaults(awaitsServers) > 0 }},
	{number: 7, name: "uneven-clients", columns: speed, applies: attachedUnevenly,
		was: "one follower or observer got more clients than the others"},
	{number: 7, name: "uneven-reconnects", columns: speed.and(resume, staleness), applies: reconnectedUnevenly,
		was: "all clients of a failed server moved to the same server"},
	{number: 7, name: "dial-timeout", columns: speed.and(resume),
		was: "simulated clients had no timeout for connecting to a machine without power",
		applies: func(c *cell) bool {
			return c.isSimulated() && c.Workload.Clients > 0 && c.hasFault(fault.PowerOff, fault.Chaotic)
		}},
	{number: 7, name: "distant-clients", columns: allColumns, applies: exceededDialTimeout,
		was: "live clients could not connect if the round-trip time exceeded 250 ms"},
	{number: 7, name: "zookeeper-values", columns: speed.and(stability), applies: exceededJVM,
		was: "large values could exceed ZooKeeper's heap or jute.maxbuffer"},
	{number: 8, name: "unlimited-batches", columns: speed.and(stability),
		was:     "batch size on a busy simulated server was unbounded, which could depose a leader",
		applies: func(c *cell) bool { return c.hasBatchCosts() && c.Workload.Clients > 0 }},
	{number: 8, name: "survived-restart", columns: failover,
		was: "a failover could be timed from a restart that the leader had survived",
		applies: func(c *cell) bool {
			isMeasured := func(f settings.FaultSpec) bool { return f.Measure && !f.Ready }
			return restarts(c) && c.countFaults(isMeasured) > 0 && c.countFaults(awaitsServers) > 0
		}},
	{number: 8, name: "intervals", effect: recomputed, columns: allColumns,
		was:     "confidence intervals for means and high percentiles were too narrow for so few trials",
		applies: func(c *cell) bool { return c.Trials >= results.LeastForInterval && c.Trials <= 50 }},
	{number: 9, name: "long-staleness", columns: readAges, applies: hasLongStaleness,
		was: "still-growing staleness was reported as exact, and warm-up writes could inflate the staleness window"},
	{number: 9, name: "deposed-reads", columns: named("stale_time_ms"), applies: mayCountDeposedLeader,
		was: "the last replies of a deposed leader could count as those of a follower"},
	{number: 9, name: "candidate-lag",
		columns: named("apply_lag_p5_ms", "apply_lag_p50_ms", "apply_lag_p95_ms", "apply_lag_max_ms", "apply_lag_mean_ms"),
		was:     "follower lag excluded servers that were candidates",
		applies: mayLagAsCandidate},
	{number: 9, name: "slow-disk", columns: named("down_ms", "up"), applies: hasVerySlowDisk,
		was: "stalls of up to 1 s during a disk fault counted as uptime"},
	{number: 9, name: "early-recovery", columns: failover.and(named("leader_stayed")), applies: endedAtRepair,
		was: "a trial could end as soon as a partition healed, before TCP's back-off deposed the leader"},
	{number: 9, name: "cut-period", columns: throughput.and(named("stale_time_ms")),
		was:     "the measurement period could extend past the trial's time limit",
		applies: func(c *cell) bool { return c.Workload.Clients > 0 && c.hasRow(endedBeforeObserve) }},

	// The errors of version 1.4.
	{number: 10, name: "lone-rounds", columns: named("rounds", "split_rounds", "split_votes", "refused_rounds"),
		was:     "Raft's rounds included terms that were not part of the election",
		applies: subtractedTerms},
	{number: 10, name: "open-downtime", effect: recomputed, columns: named("down_ms"),
		was: "write unavailability was reported only as a bound if the trial ended during an outage",
		applies: func(c *cell) bool {
			return c.hasRow(func(t *results.Trial) bool { return t.Up >= 0 && strings.Contains(t.States, "down_ms>=") })
		}},
	{number: 10, name: "unseen-round", effect: recomputed, columns: failover, applies: lackedSecondRound,
		was: "the confidence interval of a mean did not allow for second rounds that were never sampled"},
	{number: 11, name: "shared-cores", columns: allColumns, applies: sharedCoresUnasked,
		was: "simulated ZooKeeper servers always shared two cores, which prolonged elections with over three voters"},

	// The errors of version 1.5.
	{number: 12, name: "delay-step", columns: allColumns, applies: mayDelayAcks,
		was: "simulated TCP mistook a sudden rise in delay for packet loss"},
	{number: 12, name: "closed-backlog", columns: allColumns, applies: mayCloseWithBacklog,
		was: "a simulated connection delivered its whole backlog after it was closed"},
	{number: 12, name: "equal-backoff", columns: allColumns, applies: shorthandCappedBackoff,
		was: "the equal-conditions setting capped TCP's back-off at 1 s"},
	{number: 12, name: "live-backoff", columns: allColumns, applies: ignoredBackoffCap,
		was: "live runs ignored the scenario's cap on TCP's back-off"},
	{number: 12, name: "equal-leader", columns: allColumns, applies: shorthandDrewLeader,
		was: "the equal-conditions setting chose a random first leader even with only one system"},
	{number: 12, name: "late-reconnects", columns: speed.and(outage, resume, staleness, recovery, named("down_ms", "up")),
		was:     "clients reconnected late to a machine that had regained power",
		applies: reconnectedLate},
	{number: 12, name: "early-rounds", columns: named("rounds"), applies: countedEarlyTerms,
		was: "Raft's rounds included terms from before the measured election"},
	{number: 12, name: "decided-terms", columns: named("split_rounds", "split_votes", "refused_rounds"),
		was:     "Raft's failed rounds included terms that were already decided",
		applies: countedDecidedTerms},
	{number: 12, name: "handover-votes", applies: mayNeedStoppingVoter,
		columns: named("rounds", "split_rounds", "split_votes", "refused_rounds", "failed_prevotes"),
		was:     "the round columns omitted campaigns that needed the vote of a leader that was handing over"},
	{number: 12, name: "survived-fault", columns: failover, applies: degradesBetweenFaults,
		was: "a failover could be timed from a fault that the leader had survived, instead of a later slow link, disk or clock"},
	{number: 12, name: "final-outage", columns: named("longest_wait_ms", "settled"), applies: mayEndInOutage,
		was: "a trial that ended in an outage could count as stable, with an exact longest write stall"},
	{number: 12, name: "ignored-split", effect: recomputed, columns: allColumns, applies: ignoredSplit,
		was: "a figure could show the overall total instead of the value for each role, region or new leader"},
	{number: 12, name: "partial-staleness", effect: recomputed, columns: named("k_max", "k_p99", "t_max_ms", "t_p99_ms"),
		was:     "still-growing staleness in a role or region was reported as exact",
		applies: splitsOpenStaleness},
	{number: 12, name: "sparse-percentiles", columns: allColumns,
		was:     "times were spread evenly between distant percentiles, which could overstate them severalfold",
		applies: func(c *cell) bool { return c.hasSparseFile }},
	{number: 12, name: "hashicorp-fsyncs", columns: allColumns, applies: lackedHashicorpFsyncs,
		was: "simulated hashicorp/raft needed too few fsyncs for votes, restarts, log truncations and snapshots"},
	{number: 12, name: "zookeeper-fsyncs", columns: allColumns, applies: lackedHistoryFsync,
		was: "a simulated ZooKeeper server skipped fsyncs when it lost its leader and when it caught up"},
	{number: 12, name: "etcd-fsyncs", columns: allColumns, applies: mistimedBackendCommits,
		was: "etcd's model skipped the database commits of a restart, and could start other commits one fsync late"},
	{number: 12, name: "etcd-blocked-reads", columns: staleness, applies: refreshedBlockedReads,
		was: "etcd's model understated the staleness of reads that waited for the disk"},

	// The errors of version 1.6.
	{number: 13, name: "late-loss", columns: named("writes_lost"), applies: lostAtStop,
		was: "lost writes were not counted if they appeared only when the servers stopped"},
	{number: 14, name: "shrinking-window", columns: allColumns, applies: mayNeedWindowAgain,
		was: "simulated TCP shrank the congestion window of a connection that was still in use"},
	{number: resetLinks, name: "inherited-window", columns: allColumns, applies: mayInheritWindow,
		was: "a live trial with a delay step could inherit the previous trial's congestion window"},
	{number: 14, name: "zookeeper-refusals", columns: failover.and(stability, recovery),
		was: "the ZooKeeper model noticed refused connections late, which cost a failover a few ms, or 0.2 s if the winner crashed too",
		applies: func(c *cell) bool {
			isRefused := c.hasFault(fault.Crash, fault.Stop, fault.Rolling, fault.Chaotic) || len(c.Cluster.Absent) > 0
			return c.isSimulated() && c.System == "zookeeper" && isRefused
		}},
	{number: 15, name: "disconnect-draws", columns: failover.and(stability),
		was:     "a simulated Raft follower drew its disconnect timeout again at each reset, so it campaigned too early",
		applies: func(c *cell) bool { return c.isSimulated() && !c.isZab() && c.Raft.Disconnect != settings.Range{} }},

	// The errors of version 1.7.
	{number: newClusters, name: "inherited-state", columns: allColumns, applies: inheritedState,
		was: "a live trial could inherit the leader, connections, timeouts or logs of an earlier trial"},
	{number: newClusters, name: "inherited-backoff", columns: recovery, applies: inheritedBackoff,
		was: "live Raft servers recovered from a partition on connections that earlier partitions had changed"},
	{number: 17, name: "overtaking-reset", columns: staleness, applies: resetMayOvertake,
		was: "a crash of simulated etcd could lose the commit notification that it had just sent"},
	{number: 17, name: "lost-appends", columns: failover, applies: resetOftenOvertakes,
		was: "a crash of simulated etcd lost entries in flight, which changed the rate of second rounds and failed pre-votes"},

	// The errors of version 1.8.
	{number: goodDefaults, name: "heartbeat-phase", applies: fixedHeartbeatPhase,
		columns: named("detect_ms", "elect_ms", "paper_ms", "down_ms").and(outage, resume),
		was:     "a simulated fault at a fixed time always met the heartbeats in one phase, which shifted its detection by up to one interval"},
	{number: goodDefaults, name: "probe-phase", columns: outage, applies: fixedProbePhase,
		was: "a simulated fault at a fixed time always met the probes in one phase, which shifted an outage by up to one interval"},
	{number: goodDefaults, name: "connection-race", columns: named("activate_ms", "elect_ms", "paper_ms", "down_ms").and(outage, resume),
		was:     "a constant delay gave simultaneous messages one order, so Zab's followers could always win or lose the race to connect",
		applies: func(c *cell) bool { return orderedTies(c) && c.hasVoterFault(mayDepose) }},
	{number: goodDefaults, name: "simultaneous-votes", columns: named("votes", "messages", "bytes", "finalize_restarts"), applies: orderedTies,
		was: "a constant delay gave simultaneous messages one order, which changed the number of Zab's votes"},
	{number: 20, name: "etcd-splits", effect: cleared, columns: named("split_votes", "refused_rounds"),
		was:     "real etcd's split votes counted as rounds lost by a sole candidate",
		applies: func(c *cell) bool { return c.isLive("etcd-server") && c.hasRow(hasSecondRound) }},
	{number: 20, name: "etcd-votes", effect: cleared, columns: named("votes", "best_leader"),
		was:     "real etcd's candidates did not count as voting for themselves, and their logs were compared by what they had applied",
		applies: func(c *cell) bool { return c.isLive("etcd-server") }},
	{number: 20, name: "consul-votes", effect: cleared,
		columns: named("split_votes", "refused_rounds", "votes_refused", "winner_votes", "best_leader", "level"),
		was:     "Consul had values that follow from votes and log positions, which it does not report",
		applies: func(c *cell) bool { return c.isLive("consul-server") }},
	{number: 20, name: "few-reads", columns: named("stale_time_ms"),
		was: "a staleness window was reported although hardly any read had met a recent write, so it was mostly chance",
		applies: func(c *cell) bool {
			return c.hasRow(func(t *results.Trial) bool { return t.StaleTime >= 0 }) && analysis.HasFewReads(c.trials.Rows, c.Settings)
		}},
	{number: 21, name: "host-clocks", columns: named("clock_error_ms"),
		was:     "the bound on the clock error covered only one of two hosts, and too little drift",
		applies: func(c *cell) bool { return c.hasRow(func(t *results.Trial) bool { return t.ClockError > 0 }) }},
	{number: 21, name: "host-outages", columns: allColumns,
		was:     "a brief outage of the network between the hosts could pass as a failure of the protocol",
		applies: func(c *cell) bool { return c.hasRow(func(t *results.Trial) bool { return t.RealLoss > 0 }) }},

	// The errors of version 2.0.
	{number: results.Format30, name: "served-election", columns: named("elect_ms", "detect_ms", "vote_ms", "outage_ms"),
		was:     "an election included time in which the old leader still committed, and the failover time ended with its first write",
		applies: servedDuringElection},
	{number: results.Format30, name: "early-follow", columns: named("follow_ms", "follow_votes", "follow_messages"),
		was: "a returning server counted as a follower before it had caught up", applies: followedBeforeCatchingUp},
	{number: results.Format30, name: "client-start", columns: speed.and(staleness), applies: measuredSlowStart,
		was: "a workload on a distant network was measured while TCP's window was still growing"},
	{number: results.Format30, name: "sync-queue", columns: speed.and(staleness),
		was: "a client of real ZooKeeper sent nothing while it waited for a sync, so its reads queued",
		applies: func(c *cell) bool {
			return (c.isLive("zookeeper") || c.isLive("mixed")) && c.Workload.ReadMode == "sync" && c.Workload.Rate > 0 && !c.Clients.IsStock()
		}},
}
