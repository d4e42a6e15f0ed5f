package fault

import (
	"slices"

	"raftzab/protocols"
)

// drawOptional generates one of the faults that the options enable. It returns false if a basic fault should
// come next. Without options it uses no random numbers, so it does not affect the sequence of basic faults.
func (c *Chaos) drawOptional(v View) (Fault, bool) {
	if c.next != nil { // complete a partition that has two steps
		f := *c.next
		c.next = nil
		return f, true
	}
	weights := [...]struct {
		on     bool
		weight int
		draw   func(View) (Fault, bool)
	}{
		{c.Drift != 0 || c.Skew != 0, 2, c.clock},
		{c.Transfer, 2, c.transfer},
		{c.FailDisk, 2, c.failDisk},
		{c.Partial && c.nodes > 2, 4, c.partial},
	}
	const others = 20
	total := others
	for _, w := range weights {
		if w.on {
			total += w.weight
		}
	}
	if total == others {
		return Fault{}, false
	}
	x := c.rng.IntN(total) - others
	for _, w := range weights {
		if !w.on || x < 0 {
			continue
		}
		x -= w.weight
		if x < 0 {
			return w.draw(v)
		}
	}
	return Fault{}, false
}

// clock returns a fault that makes one clock drift and jump within the limits, or that ends its drift.
func (c *Chaos) clock(v View) (Fault, bool) {
	f := Fault{Kind: Clock, Nodes: []protocols.NodeID{c.victim(v)}}
	if c.rng.IntN(4) == 0 {
		f.Back = true
		return f, true
	}
	if c.Drift != 0 {
		f.Drift = c.Drift * (2*c.rng.Float64() - 1)
	}
	if c.Skew != 0 && c.rng.IntN(2) == 0 {
		f.Skew = protocols.Time(c.rng.Int64N(int64(c.Skew))) + 1
	}
	return f, true
}

// transfer returns a transfer to a random voter. The voter may be down, or may be the leader itself.
func (c *Chaos) transfer(View) (Fault, bool) {
	return Fault{Kind: Transfer, Nodes: []protocols.NodeID{protocols.NodeID(1 + c.rng.IntN(c.Voters))}}, true
}

func (c *Chaos) failDisk(v View) (Fault, bool) {
	id := c.victim(v)
	if c.down[id] || c.failing[id] {
		return Fault{}, false
	}
	c.failing[id] = true
	return Fault{Kind: Disk, Nodes: []protocols.NodeID{id}, Fail: true}, true
}

// partial returns a partial partition, in which some node reaches nodes that cannot reach each other. It
// chooses among a random partition and the three partitions of Omni-Paxos (Ng, Haridi and Carbone 2023,
// section 2). Those three are arranged around the current leader, if there is one.
func (c *Chaos) partial(v View) (Fault, bool) {
	all := c.allNodes()
	c.rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	if ids := (Target{Who: Leader}).Resolve(c.Voters, v, c.rng); len(ids) > 0 { // put the leader first
		lead := slices.Index(all, ids[0])
		all[0], all[lead] = all[lead], all[0]
	}
	if i := slices.IndexFunc(all[1:], func(id protocols.NodeID) bool { return int(id) <= c.Voters }); i > 0 { // the hub must be a voter
		all[1], all[1+i] = all[1+i], all[1]
	}
	c.cut = true
	kind := Variant(c.rng.IntN(int(Overlapping) + 1))
	c.Variant[kind]++
	f := Fault{Kind: Partition}
	switch leader, hub := all[0], all[1]; kind {
	case QuorumLoss: // the leader keeps one link, and only the hub reaches a majority
		f.Groups = star(hub, append([]protocols.NodeID{leader}, all[2:]...))
	case ConstrainedElection:
		// In the first step, the hub misses the leader's writes. In the second step, only the hub reaches a
		// majority, and the nodes with the entries reach only the hub.
		f.Groups = [][]protocols.NodeID{all[1:], append([]protocols.NodeID{leader}, all[2:]...)}
		c.next = &Fault{Kind: Partition, Groups: star(hub, all[2:])}
	case Chained: // the leader is at one end of the chain
		for i := range all[1:] {
			f.Groups = append(f.Groups, all[i:i+2:i+2])
		}
	default:
		for range 2 + c.rng.IntN(c.nodes-1) {
			c.rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
			f.Groups = append(f.Groups, slices.Clone(all[:2+c.rng.IntN(len(all)-1)]))
		}
	}
	return f, true
}

// star returns groups that connect the hub with each of the other nodes, and no other pair.
func star(hub protocols.NodeID, others []protocols.NodeID) (groups [][]protocols.NodeID) {
	for _, id := range others {
		groups = append(groups, []protocols.NodeID{hub, id})
	}
	return groups
}
