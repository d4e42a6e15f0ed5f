package unequal

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftzab/internal/scenario/stored"
	"raftzab/internal/system/catalog"
	"raftzab/internal/system/effective"
	"raftzab/results"
)

var differences = []difference{timeouts, writers, leader, successor, readersAtLeader, probes, backlog, isolatedLeader, sessions, spares, following}

// columnsLike returns a function for the field affects. The pattern must match the whole name of a column.
func columnsLike(pattern string) func(*cell, string) bool {
	names := regexp.MustCompile("^(" + pattern + ")$")
	return func(_ *cell, column string) bool { return names.MatchString(column) }
}

func anyMeasure(_ *cell, column string) bool {
	c := results.ColumnOf(column)
	return c.Name != "" && !c.Key
}

const staleness = `stale|stale_time_ms|k_max|k_p99|t_max_ms|t_p99_ms|apply_lag_\w+|visible_\w+`

var (
	isOfWriters   = columnsLike(`commit_p\d+_ms|write_hops|write_messages|writes_failed|resume_\w+|` + staleness)
	isThroughput  = columnsLike(`throughput_ops_s|reads|writes`)
	isOfElections = columnsLike(`terms|leader_changes|down_ms|up|settled`)
)

// timeoutFactor is the ratio of two timeouts from which they count as different.
const timeoutFactor = 1.2

var timeouts = difference{
	class: func(c *cell) string {
		switch low, high := c.timeout(); {
		case c.Timeouts == "matched" || low == 0:
			return ""
		case low == high:
			return low.String()
		default:
			return low.String() + "-" + high.String()
		}
	},
	differ: func(a, b *cell) bool {
		lowA, highA := a.timeout()
		lowB, highB := b.timeout()
		return float64(max(lowA+highA, lowB+highB)) >= timeoutFactor*float64(min(lowA+highA, lowB+highB))
	},
	affects: func(c *cell, column string) bool {
		if len(c.Faults) == 0 && c.Observe != "" {
			return c.Network.Loss > 0 && isOfElections(c, column)
		}
		return anyMeasure(c, column) && (len(c.Faults) == 0 || slices.ContainsFunc(c.Faults, mayHitLeader))
	},
	note: func(g groups) string {
		values := "between the systems"
		if len(g) <= 3 {
			values = "(" + g.String() + ")"
		}
		return "The timeouts differ " + values + `; timeouts = "matched" makes them equal`
	},
}

// mayHitLeader reports whether a fault can end a leadership, or needs a timeout to be noticed.
func mayHitLeader(f stored.Fault) bool {
	return !slices.Contains([]string{"start", "add", "restart", "resume", "heal"}, f.Kind) &&
		(f.Kind != "crash" && f.Kind != "stop" && f.Kind != "remove" || !slices.Contains([]string{"follower", "observer", "spare", "down"}, f.Target))
}

// timeout returns the range of the time for which a follower waits for a silent leader. It is 0 if it is unknown.
func (c *cell) timeout() (low, high time.Duration) {
	switch {
	case c.Uses("zab.tick"):
		low = duration(c.Zab.Tick) * time.Duration(c.Zab.SyncLimit)
		return low, low
	case !c.Uses("raft.election_timeout"):
		return 0, 0
	}
	from, to, _ := strings.Cut(c.Raft.ElectionTimeout, "-")
	if catalog.Of(c.System).Heartbeat == catalog.HeartbeatTicks {
		return effective.EtcdTimeout(duration(from), duration(c.Raft.Heartbeat))
	}
	return duration(from), duration(to)
}

// duration returns 0 for a text that is no duration.
func duration(text string) time.Duration {
	d, _ := time.ParseDuration(text)
	return d
}

// Servers describes each value of the key attach in words.
var Servers = map[string]string{
	"any": "all servers", "leader": "the leader", "followers": "all followers", "observers": "all observers",
	"nearest": "the nearest server", "nearest-follower": "the nearest follower", "nearest-observer": "the nearest observer",
}

const notForwarded = "not forwarded"

var writers = difference{
	class: func(c *cell) string {
		w, attach := &c.Workload, cmp.Or(c.Writers.Attach, c.Workload.Attach)
		switch {
		case w.Clients == 0 || w.Reads == 1 || c.Cluster.Voters+c.Cluster.Observers == 1:
			return ""
		case !w.Stay && (attach == "leader" || w.FindLeader == "each"): // the writers begin at the same servers in every system
			return ""
		case !c.Forwards():
			return notForwarded
		}
		return "forwarded"
	},
	alone: func(c *cell) bool { return c.Writers.Attach != "" && !c.Forwards() }, // the system ignores that key
	affects: func(c *cell, column string) bool {
		keepsRate := c.Workload.Rate > 0 && len(c.Faults) == 0 && c.Mode == "sim" && c.CPU.Request+c.CPU.Entry+c.CPU.IO+c.CPU.Message == "" && !c.Workload.Stay
		return isOfWriters(c, column) || isThroughput(c, column) && !keepsRate
	},
	note: func(g groups) string {
		subject, forwarding := g.names(notForwarded), g.cells("forwarded")
		verb, owner := "does", "its"
		if strings.Contains(subject, " and ") {
			verb, owner = "do", "their"
		}
		text := fmt.Sprintf("%s %s not forward writes, so %s writers", subject, verb, owner)
		switch {
		case forwarding == nil:
			return text + " use the leader"
		case forwarding[0].Workload.Stay:
			return text + ` fail at all other servers than the leader; writers.attach = "leader" instead of workload.stay makes this equal`
		}
		return fmt.Sprintf(`%s use the leader, but those of %s use %s; writers.attach = "leader" makes this equal`,
			text, g.names("forwarded"), Servers[cmp.Or(forwarding[0].Writers.Attach, forwarding[0].Workload.Attach)])
	},
}

// outageShare is the share of Raft's least timeout from which the interval of the probes matters.
const outageShare = 0.15

var probes = difference{
	class: func(c *cell) string {
		switch timeout, _ := c.timeout(); {
		case duration(c.Probe.Interval) == 0 || c.Cluster.Voters == 1:
			return ""
		case c.Forwards():
			return "forwarded"
		case float64(duration(c.Probe.Interval)) < outageShare*float64(timeout):
			return ""
		}
		return notForwarded
	},
	affects: func(c *cell, column string) bool {
		return len(c.Faults) > 0 && slices.Contains([]string{"outage_ms", "recover_ms", "down_ms", "up"}, column)
	},
	note: func(g groups) string {
		return fmt.Sprintf("Only the leader accepts probes in %s, so an outage can seem up to %s longer than in %s; a shorter probe.interval reduces this",
			g.names(notForwarded), g.cells(notForwarded)[0].Probe.Interval, g.names("forwarded"))
	},
}

// backlog concerns the entries that the probes write while a server is away.
var backlog = difference{
	class: func(c *cell) string {
		interval, w := duration(c.Probe.Interval), &c.Workload
		if interval == 0 || float64(c.Cluster.Voters-1)/interval.Seconds() < w.Rate*(1-w.Reads)/10 { // they add less than a tenth
			return ""
		}
		if c.Forwards() {
			return "forwarded"
		}
		return notForwarded
	},
	affects: func(c *cell, column string) bool {
		return column == "join_ms" || column == "snapshots_installed" || column == "change_ms" && slices.ContainsFunc(c.Faults, adds)
	},
	note: func(g groups) string {
		return fmt.Sprintf("All servers accept probes in %s, but only the leader does in %s, so a server misses more entries in the former; "+
			"a longer probe.interval reduces this", g.names("forwarded"), g.names(notForwarded))
	},
}

var isolatedLeader = difference{
	class: func(c *cell) string {
		cuts := func(f stored.Fault) bool {
			return slices.Contains([]string{"isolate", "partition", "cut", "flap", "chaos"}, f.Kind) && f.Target != "follower" && f.Target != "observer"
		}
		switch {
		case !slices.ContainsFunc(c.Faults, cuts) || c.Own != nil:
			return ""
		case c.Protocol() == "raft" && c.Raft.CheckQuorum != nil && !*c.Raft.CheckQuorum:
			return "stays in office"
		}
		return "steps down"
	},
	affects: columnsLike(`writes_failed|reads_failed|throughput_ops_s|commit_p\d+_ms|resume_\w+|stale|stale_time_ms|k_max|k_p99|t_max_ms|t_p99_ms`),
	note: func(g groups) string {
		return "A leader without a majority " + g.String() + "; raft.check_quorum = true makes this equal"
	},
}

var sessions = difference{
	class: func(c *cell) string {
		switch w := &c.Workload; {
		case w.Reads == 0 || w.ReadMode != "local" || w.Stay || !slices.ContainsFunc(c.Faults, movesClients):
			return ""
		case w.Monotonic:
			return "never reads older state"
		}
		return "can read older state"
	},
	affects: columnsLike(`reads_failed|stale|stale_time_ms|k_max|k_p99|t_max_ms|t_p99_ms|monotonic_violations`),
	note: func(g groups) string {
		text := "A client that changes its server " + g.String()
		if g[0].cells[0].Clients.Library == "stock" { // the libraries decide this
			return text
		}
		return text + "; workload.monotonic = false makes this equal"
	},
}

func movesClients(f stored.Fault) bool { return f.Kind != "start" && f.Kind != "add" }

var spares = difference{
	class: func(c *cell) string {
		switch {
		case !c.addsRunningSpare():
			return ""
		case c.Protocol() == "zab":
			return "has the log before it is added"
		}
		return "is empty"
	},
	affects: columnsLike(`join_ms|change_ms|` + staleness),
	note: func(g groups) string {
		return "A running spare " + g.String() + "; cluster.absent with a fault of kind start makes this equal"
	},
}

func adds(f stored.Fault) bool { return f.Kind == "add" }

func (c *cell) addsRunningSpare() bool {
	members, running := c.Cluster.Voters+c.Cluster.Observers, c.Cluster.Spare
	for _, id := range c.Cluster.Absent {
		if id > members {
			running--
		}
	}
	return running > 0 && slices.ContainsFunc(c.Faults, adds)
}

var following = difference{
	class: func(c *cell) string {
		switch {
		case duration(c.Probe.Interval) == 0 && c.Workload.Clients == 0: // there is nothing to catch up with
			return ""
		case c.Protocol() == "zab":
			return "after it has caught up"
		}
		return "before it has caught up"
	},
	affects: columnsLike(`follow_ms`),
	note: func(g groups) string {
		return "A returning server follows " + g.String() + "; join_ms includes the catch-up in both"
	},
}
