package verdict

import (
	"cmp"
	"slices"

	"raftzab/analysis/theory"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/settings"
)

// A lostLeader has what the formulas for reads during a failover need of a system. Its times are in ms.
type lostLeader struct {
	theory.Cluster
	heartbeat  float64 // the longest wait for the announcement of a commit; 0 if it is announced at once
	window     int     // hashicorp/raft: its requests in flight
	election   float64
	serving    float64 // Zab: for how long followers go on answering
	isIsolated bool
}

// hiddenAge is the staleness in ms above which a write counts as hidden, as in share(t_max_ms > 500).
const hiddenAge = 500

func (c *theoryCell) lostLeader() (x lostLeader, _ error) {
	kinds := []fault.Kind{fault.Crash, fault.PowerOff, fault.Isolate}
	w := &c.Workload
	switch {
	case len(c.Faults) != 1 || c.Faults[0].Target.Who != fault.Leader || !slices.Contains(kinds, c.Faults[0].Kind) || c.Faults[0].For > 0:
		return x, missing("the formula needs one lasting crash, power-off or isolation of the leader")
	case w.ReadMode != "local" || w.Keys != 1 || w.Arrivals == "constant" || settings.ReadersAttach(c.Settings) != "followers" ||
		settings.WritersAttach(c.Settings) != "leader" || w.Rate*w.Reads < 100:
		return x, missing("the formula needs random writes of one key at the leader, and at least 100 local reads per second at followers")
	}
	raft, plain := c.raft(true), *c.Settings
	x = lostLeader{Cluster: raft.Cluster, election: raft.Failover(), isIsolated: c.Faults[0].Kind == fault.Isolate}
	switch {
	case c.system == "zab", c.system == "zookeeper":
		x.serving = c.zab(true).Timeout
	case c.system == "hashicorp" && x.Servers == 3: // it waits for one to two times CommitTimeout
		x.heartbeat = 1.5 * cmp.Or(settings.Milliseconds(c.Raft.CommitTimeout), 50)
		x.window = cmp.Or(c.Raft.Window, 2)
		x.election = x.HashicorpFailover(raft.Timeout)
	case c.system == "raft" && c.Raft.CommitNotice != "eager":
		x.heartbeat = raft.Heartbeat
	case c.system != "raft" && c.system != "etcd" && c.system != "etcd-server":
		return x, missing("the formula is for raft, zab, etcd, ZooKeeper, and three servers of hashicorp")
	}
	plain.Raft.CommitNotice, plain.CPU = "", settings.CPU{} // the models of products have costs, which hardly matter here
	like := &theoryCell{&plain, catalog.Of(c.system).Protocol, c.live, c.ranTwice}
	if like.timeout() <= hiddenAge {
		return x, missing("the formula needs a timeout above 500 ms")
	}
	return x, like.check()
}

func (c *theoryCell) hiddenWrite() (float64, error) {
	x, err := c.lostLeader()
	if bound := settings.Milliseconds(c.Raft.MaxStale); c.Raft.CaughtUp && bound > 0 && bound < hiddenAge {
		return 0, err
	}
	if x.window > 0 {
		return x.HashicorpHiddenWrite(x.heartbeat, x.window, x.isIsolated), err
	}
	return x.HiddenWrite(x.heartbeat, x.isIsolated), err
}

func (c *theoryCell) hiddenTime() (float64, error) {
	x, err := c.lostLeader()
	if err == nil && (c.Raft.CaughtUp || x.HiddenWrite(x.heartbeat, x.isIsolated) == 0) {
		return 0, missing("the formula needs a failover that can hide a write until its end")
	}
	return cmp.Or(x.serving, x.HiddenTime(x.election, cmp.Or(x.heartbeat, 1e-9))), err
}

func (c *theoryCell) refusedReads() (float64, error) {
	x, err := c.lostLeader()
	bound := c.Raft.MaxStale
	if err == nil && (bound <= c.Raft.Heartbeat || bound > c.Raft.ElectionTimeout.Min) {
		return 0, missing("the formula needs a raft.max_stale between the heartbeat interval and the shortest timeout")
	}
	return c.Workload.Rate * c.Workload.Reads * (x.election - settings.Milliseconds(bound)) / 1000, err
}
