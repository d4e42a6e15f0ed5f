package settings

import (
	"fmt"
	"math"
	"slices"
	"time"

	"raftzab/internal/catalog"
	"raftzab/protocols"
)

// Where a function takes a protocol, it means the section that has the timeouts of a system: "zab", or else "raft".

// InEffect returns the settings without those that cannot affect a system of a protocol: the other protocol's section, and the
// key timeouts, which only says where the values came from.
func InEffect(s *Settings, protocol string) *Settings {
	own := *s
	own.Timeouts = ""
	if protocol == "zab" {
		own.Raft = Raft{}
	} else {
		own.Zab = Zab{}
	}
	return &own
}

// Timeout returns for how long a server waits for a silent leader. If [[node]] gives the servers different timeouts, the
// result covers them all.
func Timeout(s *Settings, protocol string) (least, most time.Duration) {
	return timeoutOfFirst(s.Cluster.Servers(), s, protocol)
}

// VoterTimeout is like Timeout, but ignores the servers that never campaign. So least says how soon an election can start.
func VoterTimeout(s *Settings, protocol string) (least, most time.Duration) {
	return timeoutOfFirst(possibleVoters(s), s, protocol)
}

// possibleVoters counts observers and spares only if a membership change can give them a vote.
func possibleVoters(s *Settings) int {
	if s.ChangesMembers() {
		return s.Cluster.Servers()
	}
	return s.Cluster.Voters
}

func timeoutOfFirst(servers int, s *Settings, protocol string) (least, most time.Duration) {
	if protocol == "zab" {
		return ZabTimeout(&s.Zab), ZabTimeout(&s.Zab)
	}
	all := ElectionTimeout(s, 1)
	for id := 2; id <= servers; id++ {
		own := ElectionTimeout(s, protocols.NodeID(id))
		all = Range{min(all.Min, own.Min), max(all.Max, own.Max)}
	}
	return time.Duration(all.Min), time.Duration(all.Max)
}

// TimeoutKey returns the key that a scenario must change to raise the least VoterTimeout.
func TimeoutKey(s *Settings, protocol string) string {
	if protocol == "zab" && s.Timeouts != "matched" { // a matched tick follows from Raft's timeout
		return "zab.tick"
	}
	least, _ := VoterTimeout(s, protocol)
	for i, n := range s.Nodes {
		if n.Timeout != (Range{}) && time.Duration(n.Timeout.Min) == least {
			return fmt.Sprintf("node[%d].election_timeout", i)
		}
	}
	return "raft.election_timeout"
}

// ElectionTimeout returns the timeout of one Raft server: that of its [[node]] section, or else that of [raft].
func ElectionTimeout(s *Settings, id protocols.NodeID) Range {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Timeout != (Range{}) && slices.Contains(n.ID, id) {
			return n.Timeout
		}
	}
	return s.Raft.ElectionTimeout
}

// DisconnectTimeout is like ElectionTimeout, for the wait after the connection to the leader closes.
func DisconnectTimeout(s *Settings, id protocols.NodeID) Range {
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Disconnect != (Range{}) && slices.Contains(n.ID, id) {
			return n.Disconnect
		}
	}
	return s.Raft.Disconnect
}

// UsualTimeout returns the ElectionTimeout that the most voters have, for a text that can name only one.
func UsualTimeout(s *Settings) Range {
	usual, voters := s.Raft.ElectionTimeout, map[Range]int{}
	for id := 1; id <= s.Cluster.Voters; id++ {
		own := ElectionTimeout(s, protocols.NodeID(id))
		voters[own]++
		if voters[own] > voters[usual] {
			usual = own
		}
	}
	return usual
}

// EtcdTimeout returns the range from which etcd/raft really draws its timeout if it counts ticks, as in the etcd server. If n
// whole heartbeat intervals fit into the configured minimum, it waits for n to 2n - 1 of them.
func EtcdTimeout(r *Raft) (least, most time.Duration) {
	heartbeat := time.Duration(r.Heartbeat)
	least = time.Duration(r.ElectionTimeout.Min).Truncate(heartbeat)
	return least, 2*least - heartbeat
}

// CountsTicks reports whether a system has the timeout of EtcdTimeout instead of the configured one.
func CountsTicks(system *catalog.System, r *Raft) bool {
	return r.Ticks && catalog.RunsEtcdRaft(system.Name) || system.Heartbeat == catalog.HeartbeatTicks
}

// EtcdReadTimeout is the silence after which an etcd server replaces a connection: rafthttp.DefaultConnReadTimeout.
const EtcdReadTimeout = 5 * time.Second

// EtcdRequestTimeout returns after how long an etcd server with this election timeout gives up a request, or a handover.
func EtcdRequestTimeout(election time.Duration) time.Duration { return 5*time.Second + 2*election }

// MatchedTick returns the tick with which Zab waits for the mean of Raft's timeout.
func MatchedTick(s *Settings) Duration {
	t := s.Raft.ElectionTimeout
	return (t.Min + t.Max) / 2 / Duration(max(1, s.Zab.SyncLimit))
}

// ZabTimeout returns for how long a leader and a follower of Zab wait for each other, once they have synchronized.
func ZabTimeout(z *Zab) time.Duration { return time.Duration(z.Tick) * time.Duration(z.SyncLimit) }

// Heartbeat returns the time between two messages of an idle leader. It is 0 for a system that derives its own interval.
func Heartbeat(s *Settings, protocol string) time.Duration {
	if protocol == "zab" {
		return time.Duration(s.Zab.Tick) / 2 // ZooKeeper's leader pings twice in a tick
	}
	return time.Duration(s.Raft.Heartbeat)
}

// ExceedsClockBound reports whether a [[node]] or a fault of kind clock breaks what leases assume: that no clock jumps, or
// drifts by more than raft.clock_drift.
func ExceedsClockBound(s *Settings) bool {
	drifts := func(drift float64) bool { return math.Abs(drift) > s.Raft.ClockDrift }
	exceeds := func(f FaultSpec) bool { return drifts(f.Drift) || f.Skew > 0 || f.Back > 0 }
	return slices.ContainsFunc(s.Faults, exceeds) || slices.ContainsFunc(s.Nodes, func(n Node) bool { return drifts(n.ClockDrift) })
}
