// Command priorities is raftzab with one more system: a Raft whose servers have election priorities.
//
//	go run . run priorities.toml
//	go run . swarm
package main

import (
	"slices"
	"time"

	"raftzab/cmd/cli"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/systems"
)

// The fields of params are the keys of the section [priorities] in scenarios.
type params struct {
	Step  time.Duration      // time between the timeouts of two servers
	First []protocols.NodeID // servers with the highest priorities; the others follow by number
}

// configure lets the followers time out one after the other, in the order of their priorities. If Step is
// longer than the delay of a message, the first candidate gets the votes before the second one starts.
func configure(c *raft.Config, p params) {
	var ahead []protocols.NodeID // voters with a higher priority than this server
	for _, id := range slices.Concat(p.First, c.Voters) {
		if id == c.ID {
			break
		}
		if slices.Contains(c.Voters, id) && !slices.Contains(ahead, id) {
			ahead = append(ahead, id)
		}
	}
	c.TimeoutPolicy = func(t raft.Timer) protocols.Time {
		if t.Role == protocols.Candidate { // after a split vote, random timeouts decide as in Raft
			return t.Range.Draw(t.Rand)
		}
		rank := len(ahead)
		if slices.Contains(ahead, t.Leader) { // the leader does not compete for its own succession
			rank--
		}
		return t.Range.Min + protocols.Time(rank)*protocols.Time(p.Step)
	}
}

func main() {
	systems.Register(systems.Raft[params]{
		Name:      "priorities",
		Title:     "Raft with priorities",
		Params:    params{Step: 50 * time.Millisecond},
		Configure: configure,
	})
	cli.Main()
}
