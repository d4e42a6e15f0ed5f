package warning

import (
	"cmp"
	"slices"
	"time"

	"raftzab/internal/scenario/stored"
)

// spreadsClientsOver reports whether several of raftzab's clients choose among the servers of one of the places.
func (c *cell) spreadsClientsOver(places ...string) bool {
	w := &c.Workload
	if w.Clients < 2 || w.Stay || c.Clients.Library == "stock" {
		return false
	}
	readers := w.Reads > 0 && slices.Contains(places, cmp.Or(c.Readers.Attach, w.Attach))
	writers := c.writes() && (c.Forwards() || w.FindLeader == "each") && slices.Contains(places, c.writersPlace())
	return readers || writers
}

func attachedUnevenly(c *cell) bool {
	return c.Cluster.Voters > 2 && c.spreadsClientsOver("followers") || c.Cluster.Observers > 1 && c.spreadsClientsOver("observers")
}

func reconnectedUnevenly(c *cell) bool {
	failures := len(c.Cluster.Absent) + c.countFaults(func(f stored.Fault) bool { return !isRepair(f) })
	return failures > 0 && c.spreadsClientsOver("any", "followers", "observers")
}

// exceededDialTimeout reports whether the round trip of live clients could be longer than their fixed timeout.
func exceededDialTimeout(c *cell) bool {
	timeout := 250 * time.Millisecond
	if c.hasJVMs() {
		timeout = time.Second
	}
	delays := []string{c.Readers.Delay, c.Writers.Delay, cmp.Or(c.Clients.Delay, c.Network.Delay)}
	if c.Clients.Delay == "" { // the clients have the links of a server
		for _, l := range c.Links {
			delays = append(delays, l.Delay)
		}
	}
	isLong := func(delay string) bool { return 2*c.meanDelay(delay) >= timeout }
	return !c.isSimulated() && c.Clients.Library != "stock" && slices.ContainsFunc(delays, isLong)
}

func exceededJVM(c *cell) bool { return c.hasJVMs() && c.Workload.ValueSize > 64<<10 }

func (c *cell) hasJVMs() bool {
	return !c.isSimulated() && (c.System == "zookeeper" || c.System == "mixed")
}
