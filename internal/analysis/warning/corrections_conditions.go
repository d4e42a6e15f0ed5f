package warning

import (
	"slices"
	"strings"
	"time"

	"raftzab/internal/measured"
	"raftzab/internal/scenario/stored"
	"raftzab/results"
)

// endedAtRepair reports whether a recovery has ended a trial before the servers could notice a cut.
func endedAtRepair(c *cell) bool {
	_, timeout := c.timeout()
	isLong := func(f stored.Fault) bool { return mayDepose(f) && c.cutLength(f) > timeout/8 }
	isUnnoticed := func(t *results.Trial) bool { return hasStayed(t) && !t.Probed && t.FollowMS <= 1 }
	return c.Observe == "" && slices.ContainsFunc(c.Faults, isLong) && c.hasRow(isUnnoticed)
}

// hasVerySlowDisk reports whether a few fsyncs during a fault can take 100 ms.
func hasVerySlowDisk(c *cell) bool {
	return slices.ContainsFunc(c.Faults, func(f stored.Fault) bool {
		return time.Duration(c.distribution(f.Fsync, measured.Fsync).Mean()) > 20*time.Millisecond
	})
}

func simulatesLoss(c *cell) bool {
	return c.isSimulated() && c.Network.Channel != "datagram" && c.losesPackets()
}

func hasFaultBetweenFollowers(c *cell) bool {
	return c.countFaults(func(f stored.Fault) bool { return f.To == "follower" && (f.From == f.To || f.Target == f.To) }) > 0
}

func sweepsKeyTwice(c *cell) bool {
	keys := map[string]bool{}
	for _, s := range c.Swept {
		keys[strings.NewReplacer("[0]", "", "[", ".", "]", "").Replace(s.Key)] = true
	}
	return len(keys) < len(c.Swept)
}

func restarts(c *cell) bool {
	ends := func(f stored.Fault) bool { return f.Kind == "crash" || f.Kind == "power-off" || f.Kind == "stop" }
	return c.longestFault(ends) > 0 || c.hasFault("rolling-restart", "chaos")
}

func hitsLeaderTwiceAtOnce(c *cell) bool {
	return slices.ContainsFunc(c.Faults, func(a stored.Fault) bool {
		return c.countFaults(func(b stored.Fault) bool { return b.At == a.At && b.Target == "leader" }) > 1
	})
}

// beganEarly reports whether Raft's first election could last longer than the wait for the clients or the first fault.
func beganEarly(c *cell) bool {
	_, timeout := c.timeout()
	isEarly := func(f stored.Fault) bool { return c.mean(f.At) < timeout }
	hasEarlyClients := c.Workload.Clients > 0 && duration(c.Warmup) < timeout
	return c.isSimulated() && !c.isZab() && (hasEarlyClients || c.countFaults(isEarly) > 0)
}

// ranOnBusyCores reports whether processes waited for a core during much of a trial, which the servers cannot have caused.
func ranOnBusyCores(c *cell) bool {
	const busy = 0.6
	return c.Workload.Clients == 0 && c.trials.Disturbed == 0 && c.hasRow(func(t *results.Trial) bool { return t.Pressure > busy })
}

func changesRoleInZab(c *cell) bool {
	return c.System == "zab" && c.countFaults(func(f stored.Fault) bool { return adds(f) && f.Target != "spare" }) > 0
}

// mixesMessages reports whether the messages of writes could count for reads, or the reverse.
func mixesMessages(c *cell) bool {
	w := &c.Workload
	overlap := w.Reads > 0 && w.Reads < 1 && (w.Clients > 1 || w.Rate > 0)
	readsSend := slices.Contains([]string{"readindex", "lease", "sync"}, w.ReadMode)
	return c.isSimulated() && overlap && (c.hasBatchCosts() || readsSend)
}

// transfersLeadership reports whether a transfer could count as an expired timer.
func transfersLeadership(c *cell) bool {
	return c.isSimulated() && c.Protocol() == "raft" && (c.Cluster.Leader != "" || c.hasFault("transfer", "chaos", "rolling-restart"))
}

func changesMembers(c *cell) bool       { return c.hasFault("add", "remove") }
func awaitsServers(f stored.Fault) bool { return f.Ready }
func isCensored(t *results.Trial) bool  { return t.Outcome == results.Censored }

func isStalled(t *results.Trial) bool {
	return isCensored(t) || t.Settled == results.Deadlock || t.Settled == results.Livelock
}

// hasState returns the condition that a trial has a text in its column states.
func hasState(text string) func(*cell) bool {
	return func(c *cell) bool {
		return c.hasRow(func(t *results.Trial) bool { return strings.Contains(t.States, text) })
	}
}

// endedBeforeObserve reports whether the limit has ended a trial, and left the state of its cluster open.
func endedBeforeObserve(t *results.Trial) bool {
	return isCensored(t) && t.Settled == "" && t.Throughput > 0
}
