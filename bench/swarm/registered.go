package swarm

import (
	"math/rand/v2"
	"slices"

	"raftzab/bench/check"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/fault"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// This file adapts runs to the systems that a program has registered. Such a system gets the runs of raft or
// zab, without the features that it lacks. Its parameters have their default values.

func init() { registry.OnAdd(func(r *registry.System) { Systems = append(Systems, r.Name) }) }

// sectionOf returns the name of the section that has the settings of a system: "raft" or "zab".
func sectionOf(system string) string {
	if r := registry.Lookup(system); r != nil {
		return r.Description.Protocol
	}
	return system
}

// server returns the settings of a server of a registered system, without its disk and random source.
func (s *Story) server(id NodeID) registry.Server {
	members := s.nodeIDs()
	return registry.Server{ID: id, Voters: members[:s.Voters], Observers: members[s.Voters:], Raft: s.Raft, Zab: s.Zab}
}

// asConfigured returns s with the settings that the system's code gives to server 1. The result known is
// false if demandsOf cannot know how long the servers take. That is so if they have other code than ours, or
// differ in their settings.
func (s *Story) asConfigured() (configured *Story, known bool) {
	r := registry.Lookup(s.System)
	if r == nil {
		return s, s.System != guestName
	}
	c, err := r.Configured(s.server)
	if err != nil {
		return s, false // the run reports the error when the server starts
	}
	story := *s
	story.Raft, story.Zab = c.Servers[0].Raft, c.Servers[0].Zab
	return &story, r.Variant && !r.Wrapped && c.Uniform()
}

// restrict removes from a drawn run what its system does not support. It changes nothing for raft and zab.
func (s *Story) restrict(o *fault.Options) {
	r := registry.Lookup(s.System)
	if r == nil {
		return
	}
	if !r.Observers {
		s.Learners, o.Observers = 0, 0
	}
	if !r.Snapshots {
		s.Images = 0
	}
	if o.Datagram && !r.Datagrams {
		s.useStreams(o)
	}
	o.Transfer = o.Transfer && r.Transfers
	if c, _ := s.asConfigured(); c.Raft.ClockDrift > 0 { // leases need clocks within this bound
		o.Drift, o.Skew = min(o.Drift, c.Raft.ClockDrift), 0
	}
}

// restrictReads makes the clients use only the read modes of a registered system.
func (c *clients) restrictReads(system string) {
	r := registry.Lookup(system)
	if r == nil || r.Variant {
		return
	}
	c.modes = r.Reads
	for _, mode := range []*protocols.ReadMode{&c.strict, &c.latest} {
		if !slices.Contains(r.Reads, *mode) {
			*mode = slices.Max(r.Reads)
		}
	}
}

// playRegistered is playStory for a registered system.
func playRegistered(r *registry.System, s *Story, d driver, record *Story, emit func(*trace.Event)) *Report {
	rules := map[string]check.Protocol{"raft": check.Raft, "zab": check.Zab, registry.Other: check.Other}[r.Protocol]
	return runWorld(&world[registry.Message]{story: s, driver: d, record: record, rules: rules, kindName: r.KindName}, emit,
		func(id NodeID, disk protocols.Recovered, rng *rand.Rand) protocols.Replica[registry.Message] {
			x := s.server(id)
			x.Disk, x.Rand = disk, rng
			x.OnEncodingError = registry.Fail
			return r.New(x)
		})
}
