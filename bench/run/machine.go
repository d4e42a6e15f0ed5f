//go:build !js

package run

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"raftzab/bench/baseline/etcdraft"
	"raftzab/bench/baseline/hashicorp"
	"raftzab/bench/baseline/hashicorpnode"
	"raftzab/bench/fault"
	"raftzab/bench/live/lan"
	"raftzab/protocols"
)

// Real processes, and libraries of others, need a machine. A browser has none: see browser_js.go.

// A machine says how a system runs as processes.
type machine struct {
	missing func() string // why it cannot, besides a network
	boot    func(ctx context.Context, s *System, cell *Cell) (worker, error)
	serve   func(p *Process) error // one of its nodes, in a process of its own; nil: not ours
	product *product               // whose program its nodes run; nil: this one

	reports func(*Settings) map[string]string // the settings that its servers must report; nil: they are ours
}

func (s *System) with(m machine) *System {
	s.machine = m
	return s
}

// Systems are all systems, in the order in which figures list them.
var Systems = []*System{
	ownRaft.with(machine{boot: bootNodes, serve: serveRaft}),
	ownZab.with(machine{boot: bootNodes, serve: serveZab}),
	{
		Name: "etcd", Protocol: "raft", Product: "etcd", Modes: []Mode{Sim}, Reproducible: true, lacks: etcdLacks, ignores: etcdIgnores,
		notes: etcdNotes,
		check: heartbeatBelowTimeout, complete: completeEtcd,
		open: simulated("raft", func(s *Settings, voters, observers []NodeID) func(NodeID, protocols.Recovered, *rand.Rand) protocols.Replica[etcdraft.Message] {
			return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[etcdraft.Message] {
				cfg := etcdConfig(s.own(id))
				cfg.ID, cfg.Voters, cfg.Learners = id, voters, observers
				return etcdraft.New(cfg, r, rng)
			}
		}, etcdraft.ElectionKind, etcdraft.KindName, nil, nil),
	},
	{
		Name: "hashicorp", Protocol: "raft", Product: "hashicorp", Modes: []Mode{Sim, Live}, notes: hashicorpNotes,
		live: append([]fault.Kind{fault.Transfer}, processes...), machine: machine{boot: bootNodes, serve: serveHashicorp, reports: hashicorpReports},
		kinds: []fault.Kind{fault.Crash, fault.PowerOff, fault.Restart, fault.Partition, fault.Isolate, fault.Cut, fault.Heal, fault.Link, fault.Disk, fault.Transfer},
		lacks: hashicorpLacks, ignores: hashicorpIgnores, check: hashicorpRanges, complete: completeHashicorp, open: inBubble,
	},
	{
		Name: "etcd-server", Protocol: "raft", Product: "etcd-server", Modes: []Mode{Live}, Notes: etcdServerNotes,
		live: append([]fault.Kind{fault.Transfer}, processes...), lacks: etcdServerLacks, ignores: etcdIgnores, check: etcdTimeouts, complete: completeEtcdServer,
		machine: machine{product: etcdServer, missing: etcdServer.missing, boot: bootNodes, reports: etcdReports},
	},
	{
		Name: "consul-server", Protocol: "raft", Product: "consul-server", Modes: []Mode{Live}, Notes: consulServerNotes,
		live: processes, lacks: consulServerLacks, ignores: hashicorpIgnores, check: consulSettings, complete: completeConsulServer,
		machine: machine{product: consulServer, missing: consulServer.missing, boot: bootNodes, reports: consulReports},
	},
	{
		Name: "zookeeper", Protocol: "zab", Product: "zookeeper", Modes: []Mode{Live}, notes: zookeeperNotes,
		live: processes, lacks: zookeeperLacks, check: constants, machine: machine{missing: noZooKeeper, boot: bootZooKeeper, reports: zookeeperReports},
	},
	{
		Name: "mixed", Protocol: "zab", Product: "mixed", Modes: []Mode{Live}, notes: mixedNotes,
		live: processes, lacks: mixedLacks, check: mixes, complete: completeMixed, machine: machine{missing: noZooKeeper, boot: bootZooKeeper, reports: zookeeperReports, serve: serveMember},
	},
}

// Missing says why the system cannot run on this machine; empty if it can.
func (s *System) Missing(w World) string {
	if w.Mode != Live {
		return ""
	}
	if s.missing != nil {
		if why := s.missing(); why != "" {
			return why
		}
	}
	if w.Quota {
		if err := lan.Limitable(); err != nil {
			return err.Error()
		}
	}
	return noNetwork(w.Loopback)
}

// worker opens what runs the trials of a cell.
func (s *System) worker(ctx context.Context, cell *Cell) (worker, error) {
	switch cell.Mode {
	case Live:
		return s.boot(ctx, s, cell)
	case Conversation:
		return player{cell}, nil
	}
	return s.open(ctx, cell, nil)
}

// lighter is how the nodes of this program differ from the servers of products.
const lighter = "it keeps no values in memory, and collects garbage less often (GOGC=400) than etcd and Consul (100)"

// NotesOf are the notes on a cell, with the settings that have no effect on it.
func (s *System) NotesOf(c *Cell) []string {
	notes := s.NotesOn(&c.Settings)
	if c.Mode == Live && s.Name == "hashicorp" {
		notes = ifPreVote(&c.Settings, hashicorpnode.Notes)
	}
	if c.Mode == Live && s.serve != nil && s.Name != "mixed" && c.Settings.Workload.Clients > 0 {
		notes = append(slices.Clip(notes), lighter)
	}
	if s.Name == "etcd-server" {
		notes = append(slices.Clip(notes), fmt.Sprintf("it counts in heartbeat intervals, so its election timeout of %v is %v", c.Settings.Raft.ElectionTimeout, etcdRange(&c.Settings)))
	}
	return slices.Concat(notes, c.Ignored)
}

func etcdConfig(s *Settings) etcdraft.Config {
	x := &s.Raft
	return etcdraft.Config{
		ElectionTimeout: etcdraft.Timeout{Min: x.ElectionTimeout.Min.Time(), Max: x.ElectionTimeout.Max.Time()},
		Heartbeat:       x.Heartbeat.Time(),
		PreVote:         is(x.PreVote), CheckQuorum: is(x.CheckQuorum),
		Window: cmp.Or(x.Window, etcdraft.DefaultWindow),
	}
}

func completeEtcd(x *Settings) {
	cfg := etcdConfig(x)
	x.Raft.PreVote, x.Raft.CheckQuorum, x.Raft.Window = new(cfg.PreVote), new(cfg.CheckQuorum), cfg.Window
}

// hashicorpConfig has the scenario's timeouts for followers and candidates. The
// lease keeps the product's proportion, half the timeout; what a scenario does
// not speak of stays as the product has it.
func hashicorpConfig(s *Settings, seed uint64) hashicorp.Config {
	x, cfg := &s.Raft, hashicorp.Default()
	t := x.ElectionTimeout.Min.Time()
	cfg.Voters, cfg.Absent, cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLease = s.Cluster.Voters, s.Cluster.Absent, t, t, t/2
	cfg.ElectionTimeout = cmp.Or(x.CandidateTimeout.Min.Time(), t)
	if x.PreVote != nil {
		cfg.PreVote = *x.PreVote
	}
	cfg.MaxEntries = cmp.Or(x.MaxEntries, cfg.MaxEntries)
	cfg.Network, cfg.Fsync, cfg.Seed = wires(s), s.Disk.Fsync, seed
	return cfg
}

func hashicorpNotes(s *Settings) []string { return ifPreVote(s, hashicorp.Notes) }

func completeHashicorp(x *Settings) {
	cfg := hashicorpConfig(x, 0)
	x.Raft.PreVote, x.Raft.CheckQuorum, x.Raft.MaxEntries = new(cfg.PreVote), new(true), cfg.MaxEntries
}
