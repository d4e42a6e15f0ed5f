package run

import (
	"errors"
	"slices"

	"raftzab/bench/fault"
	"raftzab/protocols"
)

// strike has all faults strike that are due.
func (c *conductor) strike(now Time) {
	for {
		f, ok := c.schedule.Due(now-c.base, c.broadcast()-c.base, c.sys)
		if !ok {
			break
		}
		c.watch(now)
		c.joins.begin(now, f)
		c.election.repaired(f)
		leader := c.leader()
		deposes := c.deposes(f, leader)
		if f.Kind == fault.Heal || deposes {
			c.rivals.struck(now, f, leader, &c.probes)
		}
		c.healing.struck(now, f, leader, &c.probes)
		c.timeline.struck(f)
		if !c.struck && deposes {
			c.struck = true
			c.election.begin(now, f, c.sys)
			if c.stage != nil {
				c.stage.end()
			}
			c.probes.begin(now)
			if c.load != nil {
				c.load.deposed(now)
			}
		}
		if err := c.inject(f); err != nil {
			c.err = err
		}
		if c.load != nil {
			c.load.struck(now, f.Kind)
		}
		if c.wreck.take(f); (f.Kind == fault.Crash || f.Kind == fault.PowerOff) && slices.Contains(f.Nodes, c.election.old) {
			c.election.leaves(now)
		}
	}
}

// inject gives effect to a fault. A clock whose drift ends keeps the one that the
// settings give its server.
func (c *conductor) inject(f fault.Fault) error {
	if f.Kind == fault.Restart && f.Empty && c.checks != nil {
		c.checks.Emptied(f.Nodes)
	}
	err := c.sys.Inject(f)
	if f.Kind == fault.Clock && f.Back {
		for _, pace := range c.cell.Settings.pace(f.Nodes) {
			err = errors.Join(err, c.sys.Inject(pace))
		}
	}
	return err
}

// deposes reports whether a fault is one that may cost the present leader its
// place: t0 is the first such.
func (c *conductor) deposes(f fault.Fault, leader NodeID) bool {
	if leader == protocols.None {
		return false
	}
	switch f.Kind {
	case fault.Cut:
		return slices.Contains(f.From, leader) || slices.Contains(f.To, leader)
	case fault.Transfer:
		return f.Nodes[0] != leader
	case fault.Partition:
		return !keepsMajority(f, leader, c.cell.Settings.Cluster.Voters)
	}
	return slices.Contains(away(f, leader), leader)
}

// keepsMajority reports whether the leader's side of a partition has a majority of the voters.
// It is false if a server on that side is in another group too.
func keepsMajority(f fault.Fault, leader NodeID, voters int) bool {
	own, with := side(f, leader), 0
	for _, id := range own {
		if int(id) <= voters {
			with++
		}
		if slices.ContainsFunc(f.Groups, func(g []NodeID) bool { return slices.Contains(g, id) && !slices.Equal(g, own) }) {
			return false
		}
	}
	return with > voters/2
}

// away are the servers that a fault takes from the others: those that it strikes, or
// after a partition those on the leader's side.
func away(f fault.Fault, leader NodeID) []NodeID {
	switch f.Kind {
	case fault.Crash, fault.PowerOff, fault.Pause, fault.Isolate:
		return f.Nodes
	case fault.Partition:
		return side(f, leader)
	}
	return nil
}

// side is those that a fault leaves on the leader's side.
func side(f fault.Fault, leader NodeID) []NodeID {
	for _, g := range f.Groups {
		if slices.Contains(g, leader) {
			return g
		}
	}
	return []NodeID{leader}
}
