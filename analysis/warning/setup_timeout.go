package warning

import (
	"cmp"
	"fmt"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
	"raftzab/protocols"
)

var tightTimeout = &kind{
	name:    "short-election-timeout",
	when:    "A round trip to a majority, or a late or lost heartbeat, takes longer than the servers' timeout.",
	columns: allColumns,
	keyFor:  func(c *cell) string { return settings.TimeoutKey(c.Settings, c.Protocol()) },
	class:   (*cell).whyTimeoutIsTight,
	sentence: func(g groups) string {
		return g.example("can time out after", "The timeout is too short for the network")
	},
	remedy:    "Use a longer timeout, of at least ten round trips",
	remedyFor: func(g groups) string { return "Raise " + prose.List(lists.Distinct(g.all(), (*cell).keyToRaise)) },
}

func (c *cell) whyTimeoutIsTight() string {
	timeout, _ := c.timeout()
	if timeout == 0 || c.OnLoopback() || c.Cluster.Voters < 2 {
		return ""
	}
	heartbeat := cmp.Or(settings.Heartbeat(c.Settings, c.Protocol()), timeout/5) // a derived interval is at most a fifth
	worst := &settings.AtWorst(settings.AmongVoters(c.Settings)).Network
	rtt, jitter := c.slowestRoundTrip(), max(delaySpread(&c.Network.Delay), delaySpread(&worst.Delay))
	repair := rtt + min(heartbeat, cmp.Or(time.Duration(c.Network.RTOMin), 200*time.Millisecond)) // either of them reveals a loss
	const deposes, step = "%v, but heartbeats come every %v and %s %v, so a healthy leader can be deposed", 100 * time.Microsecond
	switch {
	case rtt > timeout:
		return fmt.Sprintf("%v, but a round trip to a majority takes %v, so candidates can give up too early", timeout, rtt.Round(step))
	case c.leaseIsTooShort():
		return fmt.Sprintf("%v as the leader, but a round trip to a majority takes %v", c.Raft.LeaderLease, rtt.Round(step))
	case heartbeat+jitter > timeout:
		return fmt.Sprintf(deposes, timeout, heartbeat.Round(step), "can be late by", jitter.Round(step))
	case worst.Loss > 0 && c.Network.Channel != settings.Datagram && heartbeat+repair > timeout:
		return fmt.Sprintf(deposes, timeout, heartbeat.Round(step), "a lost packet delays one by", repair.Round(step))
	}
	return ""
}

// leaseIsTooShort reports whether a leader of hashicorp/raft steps down before a majority can answer it.
func (c *cell) leaseIsTooShort() bool {
	return c.Raft.LeaderLease > 0 && c.slowestRoundTrip() > time.Duration(c.Raft.LeaderLease)
}

// keyToRaise names the key of the shortest timeout. By default, a lease grows with an election timeout that is as short.
func (c *cell) keyToRaise() string {
	if c.leaseIsTooShort() && c.Raft.LeaderLease < c.Raft.ElectionTimeout.Min {
		return "raft.leader_lease_timeout"
	}
	return c.timeoutKey()
}

// delaySpread returns the difference between the longest and the shortest of about 1000 random delays.
func delaySpread(delay *random.Distribution) time.Duration {
	rng := random.Stream(1, 0, random.Link, 0)
	shortest, longest := delay.Draw(rng), protocols.Time(0)
	for range 1000 {
		t := delay.Draw(rng)
		shortest, longest = min(shortest, t), max(longest, t)
	}
	return time.Duration(max(0, longest-shortest))
}

var roundedTimeout = &kind{
	name:    "rounded-timeout",
	when:    "etcd counts time in heartbeats, and their interval does not divide the minimum election timeout.",
	columns: allColumns,
	key:     "raft.election_timeout",
	class: func(c *cell) string {
		if !settings.CountsTicks(catalog.Of(c.System), &c.Raft) || c.Raft.Heartbeat == 0 || c.Raft.ElectionTimeout.Min%c.Raft.Heartbeat == 0 {
			return ""
		}
		if 10*c.Raft.Heartbeat <= c.Raft.ElectionTimeout.Min { // rounding costs less than a tenth
			return ""
		}
		low, high := settings.EtcdTimeout(&c.Raft)
		return fmt.Sprintf("%v, so its timeout is %v-%v, not %v", c.Raft.Heartbeat, low, high, c.Raft.ElectionTimeout)
	},
	sentence: func(g groups) string { return g.example("counts time in heartbeats of", "Timeouts are rounded down") },
	remedy:   "Use a raft.heartbeat that divides the minimum timeout",
}

// adjustable returns a key of the timeouts, together with the setting without which a scenario cannot change it.
func (c *cell) adjustable(key string) string {
	if c.Timeouts == "defaults" {
		return key + ` (with timeouts = "given")`
	}
	return key
}
