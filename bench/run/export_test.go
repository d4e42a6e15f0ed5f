package run

import (
	"fmt"
	"testing"

	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/raft"
)

// Effective returns a text that describes every effect of a cell's settings. The text covers the
// configuration of the servers, network, clients and measurements.
func Effective(c *Cell) string {
	s := &c.Settings
	text := fmt.Sprintln(c.System, c.Mode, s.Warmup, s.Limit, s.Observe, s.AwaitRecovery, s.Cluster.Shuffle, s.Columns, s.Probe, s.Cluster.Behind,
		s.Cluster.LeaderFirst, s.Cluster.Regions, clockFaults(s))
	if w := s.Workload; w.Clients > 0 {
		p := workloadConfig(s, protocolOf(c))
		if catalog.Of(c.System).Forwards {
			text += fmt.Sprintln(*p.Writers)
		}
		p.Writers = nil
		text += fmt.Sprintf("%+v\n", p)
		text += fmt.Sprintln(w.Window, w.Batches)
		if c.Mode == Live {
			text += fmt.Sprintln(w.Warmup, s.Zab.JVMWarmup)
		}
	}
	text += fmt.Sprintln(s.Requests, c.firstLeader(0))
	for i := range s.Faults {
		f := &s.Faults[i]
		text += fmt.Sprintf("%v %v %v %v %v %+v\n", f.At, f.Phase, f.Measure, f.OneWay, f.Spread, faultPlan(f, s))
		for _, d := range []any{f.Every, f.Down, f.Up, f.Role, f.Order, f.Handover, f.CaughtUp} {
			text += fmt.Sprintln(d)
		}
	}
	for id := NodeID(1); int(id) <= s.Cluster.Servers(); id++ {
		text += fmt.Sprintf("%+v\n", serverConfig(c.System, s, id))
	}
	if c.System == "etcd-server" {
		text += fmt.Sprintln(s.Raft.RequireLeader)
	}
	net := networkConfig(s)
	for id := NodeID(1); int(id) <= s.Cluster.Servers(); id++ {
		for to := NodeID(1); int(to) <= s.Cluster.Servers(); to++ {
			text += fmt.Sprintln(net.Quality(id, to))
		}
		for session := range uint32(s.Cluster.Voters + 4) { // the range includes the sessions of the first workload client
			text += fmt.Sprintln(net.SiteLinks(net.Site(session), id))
		}
	}
	if c.Mode == Live {
		return text + fmt.Sprintln(c.firstState(), s.Clients.Library, s.Clients.Deadline, s.Clients.SessionTimeout, s.Clients.Keepalive,
			s.Clients.KeepaliveTimeout, s.CPU.Quota, s.Cluster.Absent, s.Cluster.SnapshotEntries, s.Network.RTOMax)
	}
	if c.System == "hashicorp" {
		cfg := hashicorpConfig(s, 1)
		return text + fmt.Sprintln(cfg.Network.RTOMin, cfg.Network.RTOMax, cfg.Fsync, cfg.Absent)
	}
	if c.System == "zookeeper" {
		text += fmt.Sprintln(*s.Zab.SharedCores)
	}
	world := simConfig[raft.Message](s, c.System)
	return text + fmt.Sprintln(world.Registers, world.Network.Channel, world.Network.RTOMin, world.Network.RTOMax, world.Absent, world.Fsync, world.Timer, world.Message, world.Costs, world.Images, world.Reads)
}

func protocolOf(c *Cell) string {
	s, _ := Lookup(c.System)
	return s.Protocol
}

// serverConfig returns the configuration of one server. For a system that the switch does not list, it
// returns the configuration of this project's Raft or Zab.
func serverConfig(system string, s *settings.Settings, id NodeID) any {
	switch system {
	case "etcd":
		return etcdConfig(forNode(s, id))
	case "hashicorp":
		cfg := hashicorpConfig(s, 1)
		return fmt.Sprint(cfg.Settings, cfg.SnapshotEntries, cfg.Trailing)
	case "etcd-server", "consul-server": // the settings that their processes read
		return fmt.Sprint(s.Raft.ElectionTimeout, s.Raft.Heartbeat, settings.IsTrue(s.Raft.PreVote),
			s.Raft.Forward) // Forward permits reads at followers
	case "zookeeper", "mixed":
		return fmt.Sprintf("%+v %v", zookeeperConfig(s), system == "mixed" && isOurs(s, id))
	}
	if catalog.Of(system).Protocol == "zab" {
		return zabConfig(s)
	}
	return raftConfig(forNode(s, id))
}

// RowsWithAllProbes runs a simulated cell without skipping its futile probes.
func RowsWithAllProbes(t *testing.T, c *Cell) (rows []results.Trial) {
	w := openSimWorker(t, c)
	h := w.(interface{ trialHandler() *trialHandler }).trialHandler()
	if !h.skipsProbes {
		t.Fatalf("%s skips no probes anyway", c)
	}
	h.skipsProbes = false
	for trial := range c.Trials {
		row, _, violation, err := w.runTrial(trial)
		if err != nil || violation != nil {
			t.Fatalf("%s, trial %d: error %v, violation %v, want neither", c, trial, err, violation)
		}
		rows = append(rows, row)
	}
	return rows
}

// TrialsOf returns a function that runs the simulated trials of a cell. Without forecasts, it wakes for each probe and each poll.
func TrialsOf(t testing.TB, cell *Cell, forecasts bool) func(trial int) (results.Trial, uint64) {
	w := openSimWorker(t, cell)
	if !forecasts {
		w.(steppable).trialHandler().forecaster = nil
	}
	return func(trial int) (results.Trial, uint64) {
		row, checksum, _, err := w.runTrial(trial)
		if err != nil {
			t.Fatal(err)
		}
		return row, checksum
	}
}
