//go:build !js

package run

import (
	"context"
	"fmt"
	"slices"

	"raftzab/bench/baseline/hashicorpnode"
	"raftzab/bench/live/lan"
)

// Real processes, and libraries of others, need a machine. A browser has none: see systems_js.go.

// A machine says how a system runs as processes.
type liveSupport struct {
	missing func() string // why it cannot, besides a network
	boot    func(ctx context.Context, s *System, cell *Cell) (worker, error)
	serve   func(p *Process) error // one of its nodes, in a process of its own; nil: not ours
	product *product               // whose program its nodes run; nil: this one

	wantSettings func(*Settings) map[string]string // the settings that its servers must report; nil: they are ours
}

func (s *System) withLive(m liveSupport) *System {
	s.liveSupport = m
	return s
}

// Systems are all systems, in the order in which figures list them.
var Systems = []*System{
	raftSystem.withLive(liveSupport{boot: bootNodes, serve: serveRaft}),
	zabSystem.withLive(liveSupport{boot: bootNodes, serve: serveZab}),
	etcdSystem,
	hashicorpSystem,
	etcdServerSystem,
	consulServerSystem,
	zookeeperSystem,
	mixedSystem,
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
	return networkMissing(w.Loopback)
}

// worker opens what runs the trials of a cell.
func (s *System) worker(ctx context.Context, cell *Cell) (worker, error) {
	switch cell.Mode {
	case Live:
		return s.boot(ctx, s, cell)
	case Conversation:
		return conversationWorker{cell}, nil
	}
	return s.open(ctx, cell, nil)
}

// lighter is how the nodes of this program differ from the servers of products.
const lightNodeNote = "it keeps no values in memory, and collects garbage less often (GOGC=400) than etcd and Consul (100)"

// NotesOf are the notes on a cell, with the settings that have no effect on it.
func (s *System) NotesOf(c *Cell) []string {
	notes := s.NotesOn(&c.Settings)
	if c.Mode == Live && s.Name == "hashicorp" {
		notes = withPreVoteNote(&c.Settings, hashicorpnode.Notes)
	}
	if c.Mode == Live && s.serve != nil && s.Name != "mixed" && c.Settings.Workload.Clients > 0 {
		notes = append(slices.Clip(notes), lightNodeNote)
	}
	if s.Name == "etcd-server" {
		notes = append(slices.Clip(notes), fmt.Sprintf("it counts in heartbeat intervals, so its election timeout of %v is %v", c.Settings.Raft.ElectionTimeout, etcdRange(&c.Settings)))
	}
	return slices.Concat(notes, c.Ignored)
}

// Installed returns the versions of the programs of others that a live system would start on
// this machine; none where it has none, or they are not here.
func Installed(system string) []Version {
	if s, err := Lookup(system); err == nil && s.product != nil {
		return s.product.versions()
	}
	if system != "zookeeper" && system != "mixed" {
		return nil
	}
	inst, err := findZooKeeper()
	if err != nil {
		return nil
	}
	return versionsOf(inst)
}
