// Command adaptive is raftzab with one more system: a Raft whose election timeout follows the gaps between the leader's
// messages, as TCP's retransmission timeout follows round trips.
package main

import (
	"math"
	"time"

	"raftzab/cmd/cli"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/systems"
)

// The fields of params are the keys of the section [adaptive] in scenarios.
type params struct {
	Factor float64 // the minimum timeout, in units of a long gap
}

// An adaptive is the state of one server. It is lost at a restart.
type adaptive struct {
	*raft.Replica
	server systems.Server
	params

	leader          protocols.NodeID
	heardAt         protocols.Time
	mean, deviation float64 // of the gaps, in nanoseconds
}

func newAdaptive(_ *raft.Replica, s systems.Server, p params) protocols.Replica[raft.Message] {
	a := &adaptive{server: s, params: p, mean: float64(s.Raft.Heartbeat)}
	s.Raft.TimeoutPolicy = a.timeout
	s.Raft.RefusalPolicy = a.minimum // or PreVote and CheckQuorum would make voters wait for the configured timeout
	a.Replica = raft.New(s.Raft, s.Disk, s.Rand)
	return a
}

// Receive measures the gap before Raft handles the message, which resets the timer.
func (a *adaptive) Receive(now protocols.Time, from protocols.NodeID, m raft.Message, out *raft.Output) {
	if m.Type == raft.AppendEntries {
		if from == a.leader {
			gap := float64(min(now-a.heardAt, a.server.Raft.ElectionTimeout.Min)) // a longer gap is an outage
			a.deviation += (math.Abs(gap-a.mean) - a.deviation) / 16
			a.mean += (gap - a.mean) / 16
		}
		a.leader, a.heardAt = from, now
	}
	a.Replica.Receive(now, from, m, out)
}

// minimum returns the shortest timeout. Writes shorten the gaps but can stop at any time, so one heartbeat interval is the floor.
func (a *adaptive) minimum(raft.Timer) protocols.Time {
	return protocols.Time(a.Factor * max(a.mean+4*a.deviation, float64(a.server.Raft.Heartbeat)))
}

func (a *adaptive) timeout(t raft.Timer) protocols.Time {
	if t.Leader == protocols.None { // the gaps say nothing about how long an election takes
		return t.Range.Draw(t.Rand)
	}
	least := a.minimum(t)
	timeout := raft.Timeout{Min: least, Max: 2 * least}.Draw(t.Rand)
	a.server.Count("timeout_ms", int(time.Duration(timeout).Milliseconds()))
	a.server.Count("resets", 1)
	return timeout
}

func main() {
	systems.Register(systems.Raft[params]{
		Name:     "adaptive",
		Title:    "Adaptive Raft",
		Params:   params{Factor: 2},
		Wrap:     newAdaptive,
		Counters: []string{"timeout_ms", "resets"},
	})
	cli.Main()
}
