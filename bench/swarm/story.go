package swarm

import (
	"slices"

	"raftzab/bench"
	"raftzab/internal/fault"
	"raftzab/internal/network"
	"raftzab/internal/random"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/zab"
)

// A Story is a complete description of a run: its settings, and every fault and request with its time. Only
// delays, losses, fsync times and timeouts remain random. The cluster draws them from Seed.
type Story struct {
	System    string
	Seed      uint64
	Voters    int
	Learners  int         // number of learners, which are numbered after the voters
	Spares    int         // number of servers that are no members at first, numbered after the learners
	Images    int         // number of entries between two snapshots; 0 disables snapshots
	Payload   uint32      // size of a write in bytes
	Keys      uint32      // number of keys, which determines the size of a snapshot
	Raft      raft.Config // used unless the protocol is Zab; the member lists are not set
	Zab       zab.Config  // used if the protocol is Zab; the member lists are not set
	Unchanged []NodeID    // servers that lack Zab.ConnectedCandidates, although the story has it
	Air       Air
	Options   Options // options with which the story was drawn; a file does not have them

	Faults   []Strike // sorted by time
	Requests []Ask    // sorted by time
	Heal     Time     // time at which all faults end and progress is required; 0 means never
	End      Time     // the run ends at this time at the latest

	inspector any // an Inspector for the messages of System, or nil
}

// An Air describes the network and the disks of a run.
type Air struct {
	Channel                  network.Channel
	Delay, Fsync             random.Distribution
	Loss, Duplicate, Reorder float64 // probabilities that apply until Story.Heal
	RTOMin, RTOMax           Time
	Bandwidth                float64 // bits per second of each node link and client link; 0: unlimited
}

// A Strike is a fault with its time.
type Strike struct {
	At    Time
	Fault fault.Fault
}

// An Ask is a client request with its time and its target node.
type Ask struct {
	At      Time
	To      NodeID
	Request bench.Request
}

// A replayDriver replays the faults and requests of a story.
type replayDriver struct {
	story       *Story
	fault, next int
}

func (t *replayDriver) wake(now Time, env environment) Time {
	fs, rs := t.story.Faults, t.story.Requests
	for ; t.fault < len(fs) && fs[t.fault].At <= now; t.fault++ {
		env.inject(fs[t.fault].Fault)
	}
	for ; t.next < len(rs) && rs[t.next].At <= now; t.next++ {
		env.submit(rs[t.next].To, rs[t.next].Request)
	}
	due := never
	if t.fault < len(fs) {
		due = fs[t.fault].At
	}
	if t.next < len(rs) {
		due = min(due, rs[t.next].At)
	}
	return due
}

func (t *replayDriver) reply(Time, bench.Reply) {}

// clone returns a copy of s with its own Faults and Requests.
func (s *Story) clone() *Story {
	c := *s
	c.Faults, c.Requests = slices.Clone(s.Faults), slices.Clone(s.Requests)
	return &c
}

// truncateAfter returns a copy of s without the faults and requests after t.
func (s *Story) truncateAfter(t Time) *Story {
	c := s.clone()
	c.Faults = slices.DeleteFunc(c.Faults, func(x Strike) bool { return x.At > t })
	c.Requests = slices.DeleteFunc(c.Requests, func(x Ask) bool { return x.At > t })
	return c
}

// withoutNode returns a copy of s that lacks the given node. Higher node numbers decrease by one. Faults that
// affect only this node are dropped. Requests to this node go to other nodes if reassign is true, and are
// dropped otherwise.
func (s *Story) withoutNode(removed NodeID, reassign bool) *Story {
	c := s.clone()
	switch {
	case int(removed) <= c.Voters:
		c.Voters--
	case int(removed) <= c.Voters+c.Learners:
		c.Learners--
	default:
		c.Spares--
	}
	c.Faults = c.Faults[:0]
	for _, x := range s.Faults {
		f, ok := removeNode(x.Fault, removed)
		if ok {
			c.Faults = append(c.Faults, Strike{x.At, f})
		}
	}
	c.Requests = c.Requests[:0]
	for _, x := range s.Requests {
		switch {
		case x.To == removed && !reassign:
			continue
		case x.To == removed:
			x.To = 1 + NodeID(x.Request.ID.Session)%NodeID(c.nodeCount())
		case x.To > removed:
			x.To--
		}
		if change, ok := x.Request.Change(); ok {
			m := change.To.Members()
			m.Voters, m.Observers = renumber(m.Voters, removed), renumber(m.Observers, removed)
			x.Request.Value = uint64(m.Configuration())
		}
		c.Requests = append(c.Requests, x)
	}
	return c
}

// renumber returns the numbers of the nodes after one node is removed.
func renumber(ids []NodeID, removed NodeID) (left []NodeID) {
	for _, id := range ids {
		if id > removed {
			id--
		} else if id == removed {
			continue
		}
		left = append(left, id)
	}
	return left
}

// removeNode removes a node from a fault, and reports whether the fault still has a target.
func removeNode(f fault.Fault, removed NodeID) (fault.Fault, bool) {
	out := func(ids []NodeID) []NodeID { return renumber(ids, removed) }
	was := f
	f.Nodes, f.From, f.To, f.Groups = out(f.Nodes), out(f.From), out(f.To), nil
	for _, g := range was.Groups {
		g = out(g)
		if len(g) > 0 {
			f.Groups = append(f.Groups, g)
		}
	}
	emptied := func(was, is int) bool { return was > 0 && is == 0 }
	return f, !emptied(len(was.Nodes), len(f.Nodes)) && !emptied(len(was.From), len(f.From)) &&
		!emptied(len(was.To), len(f.To)) && !emptied(len(was.Groups), len(f.Groups))
}

func (s *Story) members() *protocols.Members {
	return new(protocols.NumberedMembers(s.Voters, s.Learners))
}

func (s *Story) nodeIDs() []NodeID { return protocols.NumberedMembers(s.nodeCount(), 0).Voters }

func (s *Story) nodeCount() int { return s.Voters + s.Learners + s.Spares }
