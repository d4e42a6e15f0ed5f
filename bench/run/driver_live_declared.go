//go:build !js

package run

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"time"

	"raftzab/bench/internal/pool"
	"raftzab/bench/live"
	"raftzab/bench/live/adapter"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/fault"
	"raftzab/internal/machine/launch"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// declaredSupport returns how the servers of a declared program run.
func declaredSupport(p *declared.Program) liveSupport {
	s := liveSupport{boot: bootDeclared, programVersions: func() []Version { return declaredVersions(p) }}
	s.whyMissing = func() string {
		if !p.Allowed() {
			return declared.ErrNotAllowed.Error()
		}
		return ""
	}
	if p.Client != declared.Maelstrom { // only the voters are compared
		s.wantSettings = func(*settings.Settings) map[string]string { return nil }
	}
	return s
}

func declaredVersions(p *declared.Program) (all []Version) {
	version, checksum := p.Versions()
	all = []Version{{results.VersionKey(p.Name), version}, {results.ChecksumKey(p.Name), checksum}}
	return slices.DeleteFunc(all, func(v Version) bool { return v.Is == "" })
}

// A declaredWorker is a liveWorker whose servers run a declared program.
type declaredWorker struct {
	liveWorker
	program *declared.Program
}

// minStartTimeout is the time that new servers have to acknowledge writes, in addition to ten election
// timeouts.
const minStartTimeout = 30 * time.Second

func bootDeclared(ctx context.Context, system *System, cell *Cell, at pool.Placement) (worker, error) {
	w := &declaredWorker{program: system.declared}
	if !w.program.Allowed() {
		return nil, declared.ErrNotAllowed
	}
	err := w.boot(ctx, cell, system, at, func() (liveCluster, string, error) {
		s := &w.cell.Settings
		cfg := adapter.Config{Ensemble: live.Default(), Declared: w.program, NeedsLeader: whyLeaderIsNeeded(s),
			StartTimeout: minStartTimeout + 10*time.Duration(s.Raft.ElectionTimeout.Max)}
		e, facts := &cfg.Ensemble, system.facts()
		e.Network, e.Nodes, e.Absent = w.network, s.Cluster.Servers(), s.Cluster.Absent
		e.Faults, e.Reads = slices.Concat(facts.Live.Faults, catalog.NetworkFaults), facts.Live.Reads
		e.Dial = w.cell.dialTimeout()
		e.MayBegin = w.mayBegin
		e.Program = func(id NodeID, life uint64, dir string) *exec.Cmd {
			return w.command(adapter.Node{ID: id, Life: life, Dir: dir, Start: e.Clock.Start()})
		}
		c, err := adapter.Start(cfg)
		if err != nil {
			return nil, "", err
		}
		w.serverNotes = c.Observed
		return c, c.Dir(), nil
	})
	return w, err
}

// minRequestTimeout is the shortest time for which an adapter waits for the program's reply.
const minRequestTimeout = 30 * time.Second

// command completes the settings of a node, and returns the command of its adapter. An error is stored in the
// command, whose start then fails.
func (w *declaredWorker) command(n adapter.Node) *exec.Cmd {
	p, s := w.program, &w.cell.Settings
	n.Client, n.Port, n.LeaderLog = p.Client, p.ClientPort(), p.LeaderLog
	n.Keys, n.Patience = new(workloadConfig(s, "")).Limit(), max(minRequestTimeout, time.Duration(s.Workload.Timeout))
	n.Addresses = make([]netip.Addr, s.Cluster.Servers())
	for i := range n.Addresses {
		n.Addresses[i] = w.network.Address(NodeID(i + 1))
	}
	machine := launch.On(w.network, n.ID)
	server := declared.Server{ID: int(n.ID), Addresses: n.Addresses, Dir: n.Dir, Timeouts: timeoutPlaceholders(s)}
	if w.remote != nil {
		server.Path = machine.Path
	}
	offset, _ := machine.Offset()
	n.Dir, n.Start = machine.Path(n.Dir), n.Start+offset
	self, err := os.Executable()
	if err == nil {
		n.Command, err = p.Launch(server, n.Life == 1)
	}
	var text []byte
	if err == nil {
		text, err = json.Marshal(adapterProcess{declared.NodeSystem, n})
	}
	cmd := exec.Command(machine.Path(self), "node", string(text))
	if err != nil {
		cmd.Path, cmd.Err = p.Command[0], err
	}
	return cmd
}

// An adapterProcess is the argument of `raftzab node` for a server of a declared program. It begins like a
// Process.
type adapterProcess struct {
	System  string
	Adapter adapter.Node
}

// whyLeaderIsNeeded says which setting needs to know the leader. It returns "" if none does.
func whyLeaderIsNeeded(s *settings.Settings) string {
	for i := range s.Faults {
		if hasTarget(&s.Faults[i], fault.Leader, fault.Follower, fault.Minority, fault.Majority) {
			return fmt.Sprintf("the target of fault[%d] depends on the leader", i)
		}
	}
	places := []string{s.Writers.Attach, s.Readers.Attach}
	if !s.Workload.OfLeader() {
		places = append(places, s.Workload.Attach)
	}
	switch {
	case slices.Contains(places, "leader"), slices.Contains(places, "followers"), slices.Contains(places, "nearest-follower"):
		return "attach depends on the leader"
	case s.Observe == 0:
		return "a trial without observe ends with a new leader"
	case hasColumn(s, "recover_ms", "resume_p50_ms", "resume_max_ms"):
		return "the columns depend on the leader"
	}
	return ""
}

func (w *declaredWorker) clientRows(row *results.Trial) TrialResult {
	rows := w.liveWorker.clientRows(row)
	if !countsVersions(w.program) {
		for i := range rows.Reads {
			rows.Reads[i].VersionsMost, rows.Reads[i].VersionsP99 = results.None, results.None
		}
	}
	return rows
}
