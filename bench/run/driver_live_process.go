//go:build !js

package run

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"

	"raftzab/bench/internal/pool"
	"raftzab/bench/live"
	"raftzab/bench/live/adapter"
	"raftzab/bench/live/host"
	"raftzab/bench/live/lan"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/machine/launch"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/protocols"
	"raftzab/zab"
)

// A Process holds the configuration for one start of a node that runs as its own process. The parent process
// passes the configuration to `raftzab node` as JSON.
type Process struct {
	System   string
	Scenario settings.Settings
	host.Settings
	Snapshot string   `json:",omitempty"` // file with the first state of a product's server
	Durable  []NodeID `json:",omitempty"` // used only by the system "mixed"; see zookeepermember.Config.Durable

	reports func(kind uint8) bool // selects the messages that the meters count
}

// All nodes use the same ports, because each node has its own address.
const (
	clientPort = 2181
	peerPort   = 2888
)

// A node inherits these file descriptors from its parent process.
const (
	commandsFD = 3
	eventsFD   = 4
)

// bootNodes starts the servers of a cell and returns their worker. Each server runs this program or the
// program of a product.
func bootNodes(ctx context.Context, system *System, cell *Cell, at pool.Placement) (worker, error) {
	w := &liveWorker{}
	err := w.boot(ctx, cell, system, at, func() (liveCluster, string, error) {
		w.handler.config.HidesApplied = system.product != nil
		w.handler.config.IsElectionMessage = system.isElectionMessage
		cfg, err := liveConfig(system, cell, w)
		if err != nil {
			return nil, "", err
		}
		cfg.MayBegin = w.mayBegin
		e, err := live.Start(cfg)
		if err != nil {
			return nil, "", err
		}
		w.serverNotes = e.Observed
		return e, e.Dir(), nil
	})
	return w, err
}

// liveConfig returns the configuration of a cell's live cluster.
func liveConfig(system *System, cell *Cell, w *liveWorker) (live.Config, error) {
	cfg := live.Default()
	program, err := os.Executable()
	args := []string{"node"}
	if system.product != nil {
		program, err = system.product.path()
		args = nil
	}
	if err != nil {
		return cfg, err
	}
	cfg.Network, cfg.Port = w.network, clientPort
	cfg.Nodes, cfg.Absent = cell.Settings.Cluster.Servers(), cell.Settings.Cluster.Absent
	cfg.Dial = cell.dialTimeout()
	cfg.Faults, cfg.Reads = slices.Concat(catalog.Of(system.Name).Live.Faults, catalog.NetworkFaults), readModesOf(system.facts(), Live)
	if system.Protocol == "raft" { // a spare of Zab follows
		cfg.Spares = spareIDs(&cell.Settings)
	}
	if system.isElectionMessage != nil {
		cfg.Sent = func(_ Time, from, to NodeID, kind uint8, size int) { w.handler.meters.OnSent(from, to, kind, size) }
	}
	p := newProcess(system.Name, cell, w.network)
	p.Snapshot = w.snapshot
	p.Images, p.Start = cell.Settings.Cluster.SnapshotEntries, cfg.Clock.Start()
	cfg.Program = func(id NodeID, incarnation uint64, dir string) *exec.Cmd {
		p, machine := p, launch.On(cfg.Network, id)
		p.ID, p.Scenario.Raft = id, forNode(&cell.Settings, id).Raft
		offset, _ := machine.Offset()
		p.Dir, p.Start = machine.Path(dir), p.Start+offset
		_, p.Seed = random.Key(cell.Seed, w.placement.FirstTrial, random.Replica, uint64(id)<<32|incarnation)
		p.Clients = netip.AddrPortFrom(cfg.Network.Address(id), clientPort)
		p.Proxy = lan.ProxyOf(cfg.Network, id)
		text, err := json.Marshal(&p)
		if err != nil {
			panic(fmt.Sprintf("run: a node's settings: %v", err)) // cannot happen, because the settings were parsed from text
		}
		return exec.Command(machine.Path(program), append(slices.Clip(args), string(text))...)
	}
	return cfg, nil
}

// newProcess returns the part of a Process that is the same for all servers of a cell.
func newProcess(system string, cell *Cell, network lan.Network) Process {
	p := Process{System: system, Scenario: cell.Settings}
	s := &p.Scenario
	s.Faults, s.Nodes, s.Links, s.Columns, s.Workload, s.Network, s.Clients = nil, nil, nil, nil, settings.Workload{}, settings.Network{}, settings.Clients{} // nodes do not need the settings that are cleared here
	s.Writers, s.Readers = settings.Side{}, settings.Side{}
	p.Peers = map[NodeID]netip.AddrPort{}
	for id := NodeID(1); int(id) <= s.Cluster.Servers(); id++ {
		p.Peers[id] = netip.AddrPortFrom(network.Address(id), peerPort)
	}
	return p
}

// Serve runs a node in the current process, which the live driver has started. The argument text is a
// [Process] in JSON.
func Serve(text string) error {
	var a adapterProcess
	if json.Unmarshal([]byte(text), &a) == nil && a.System == declared.NodeSystem {
		return adapter.Serve(a.Adapter, os.NewFile(commandsFD, "commands"), os.NewFile(eventsFD, "happenings"))
	}
	var p Process
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		return fmt.Errorf("what the node is to be: %w", err)
	}
	system, err := Lookup(p.System)
	if err != nil {
		return err
	}
	if system.serve == nil {
		return fmt.Errorf("%s has no nodes of this program", p.System)
	}
	signal.Reset(syscall.SIGTERM) // a node has nothing to do before it exits
	p.reports = system.countsMessage
	return system.serve(&p)
}

// countsMessage reports whether a meter counts a kind of message. Reports of the other messages would only cost processor time.
func (s *System) countsMessage(kind uint8) bool {
	return s.isElectionMessage(kind) || s.electionProtocol() == "zab" && zab.MessageType(kind) == zab.Refused
}

func serve[M host.Message](p *Process, newReplica func(protocols.Recovered, *rand.Rand) protocols.Replica[M], parse func([]byte) (M, error)) error {
	return host.Serve(context.Background(), host.Config[M]{Settings: p.Settings, New: newReplica, Parse: parse, Reports: p.reports,
		Commands: os.NewFile(commandsFD, "commands"), Happenings: os.NewFile(eventsFD, "happenings"),
		Log: func(text string) { fmt.Fprintln(os.Stderr, text) }})
}
