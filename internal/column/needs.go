package column

import (
	"slices"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/settings"
)

// A Cell is a system in a mode, with its settings.
type Cell struct {
	*settings.Settings
	System         *catalog.System
	Live, Loopback bool
}

// A Need is a condition without which no trial of a cell has a value in some columns.
type Need struct {
	Name string

	// Key is the key of the scenario that decides, or "" if the system and its mode do.
	Key string

	// Problem says why a cell lacks the values. If there is a Key, its subject is the column, and there is a Remedy.
	Problem, Remedy string

	IsMet func(c *Cell) bool
}

// Text returns the problem with its remedy.
func (n *Need) Text() string {
	if n.Remedy == "" {
		return n.Problem
	}
	return n.Problem + "; " + n.Remedy
}

// Reason returns the state of a column that lacks the need.
func (n *Need) Reason() string { return "needs_" + n.Name }

const notReported = "its live servers do not report this metric"

// These needs follow from other tags than "needs".
var (
	insight     = Need{Name: "insight", Problem: "a declared program is measured only as a black box"}
	otherSystem = Need{Name: "other_system", Problem: "this metric applies only to other systems"}
	hidden      = Need{Name: "other_system", Problem: notReported}
)

// Needs lists the needs that the tags "needs" and "requires" can name. If a cell lacks several, messages name the
// first. So the needs that no other setting can repair come first.
var Needs = []Need{
	{"timers", "", "only Raft and its variants show their timers", "", func(c *Cell) bool { return c.System.ShowsTimers }},
	{"sessions", "", "only the stock clients of live zookeeper have sessions", "",
		func(c *Cell) bool { return c.Live && c.System.Name == "zookeeper" }},
	{"election_port", "", "only ZooKeeper has a port for its votes", "", func(c *Cell) bool { return c.System.ElectionPort() != 0 }},
	{"simulation", "", "this metric is measured only in simulated trials", "", func(c *Cell) bool { return !c.Live }},
	{"own_simulator", "", "its simulation does not report this metric", "",
		func(c *Cell) bool { return c.System.Sim == nil || !c.System.Sim.Goroutines }},
	{"live", "", "this metric is measured only in live trials", "", func(c *Cell) bool { return c.Live }},
	{"message_events", "", notReported, "", func(c *Cell) bool { return !c.Live || c.System.Product == nil }},
	{"apply_events", "", notReported, "", func(c *Cell) bool { return c.runtime() == catalog.OwnProgram }},

	{"switch", "run", "needs the switch", "remove loopback = true", func(c *Cell) bool { return !c.Loopback }},
	{"election", "fault", "needs an election", "add a leader fault", (*Cell).hasElection},
	{"fault", "fault", "needs a fault", "add a leader fault", func(c *Cell) bool { return len(c.Faults) > 0 }},
	{"detection", "fault", "needs a fault, because Zab looks for its first leader at once", "add a leader fault",
		func(c *Cell) bool { return len(c.Faults) > 0 || c.System.Protocol != "zab" }},
	{"outage", "fault", "needs a fault, if no probes write during the first election", "add a leader fault",
		func(c *Cell) bool { return len(c.Faults) > 0 || c.Probe.Interval > 0 }},
	{"warmup", "cluster", "needs a simulated warm-up or a chosen leader", "use leader in [cluster]",
		(*Cell).checksWarmup},
	{"start", "fault", `needs a fault that starts a server`, `add a fault of kind start, add "for" to a crash or power-off`,
		hasFault(startsServer)},
	{"repair", "fault", `needs a fault that repairs another one`, `add "for" to a fault`, hasFault(repairsOrEnds)},
	{"isolation", "fault", `needs a leader that is isolated for some time`, `add a fault of kind partition or isolate with "for"`,
		hasFault(isolatesForSomeTime)},
	{"running_leader", "fault", "needs an old leader that keeps running", "add a fault of kind isolate, partition, cut or pause",
		hasFault(func(f settings.FaultSpec) bool { return f.Kind.Has(fault.Deposes) })},
	{"roles", "fault", "needs a partition with a target", "add one",
		hasFault(func(f settings.FaultSpec) bool { return f.Kind == fault.Partition && f.Target.Who != fault.Nobody })},
	{"change", "fault", "needs a membership change", "add a fault of kind add or remove", (*Cell).ChangesMembers},
	{"fixed_members", "fault", "needs fixed members", "remove cluster.spare and the faults of kind add and remove",
		func(c *Cell) bool { return !c.ChangesMembers() && c.Cluster.Spare == 0 }},
	{"snapshots", "cluster", "needs snapshots", "set snapshot_entries in [cluster] to fewer entries than a trial writes",
		func(c *Cell) bool { return c.Cluster.SnapshotEntries > 0 }},
	{"no_prevote", "raft", "needs elections without PreVote", "use prevote = false in [raft]",
		func(c *Cell) bool { return !settings.IsTrue(c.Raft.PreVote) }},
	{"observe", "observe", "needs observe to be longer than 1s", "let it cover the recovery",
		func(c *Cell) bool { return c.Observe > settings.Duration(time.Second) }},
	{"requests", "request", "needs single requests", "add a [[request]]", func(c *Cell) bool { return len(c.Requests) > 0 }},
	{"probes", "probe", `needs probes`, `use interval = "20ms" in [probe]`,
		func(c *Cell) bool { return c.Probe.Interval > 0 }},
	{"writers", "probe", `needs clients that write`, `use interval = "10ms" in [probe]`,
		func(c *Cell) bool { return settings.HasWriters(c.Settings) }},
	{"history", "probe", `needs clients that write`, `use interval = "20ms" in [probe]`, (*Cell).canLoseWrites},
	{"random_arrivals", "workload", `needs reads at random times`, `use a rate and arrivals = "poisson" in [workload]`,
		func(c *Cell) bool { return c.Workload.Rate > 0 && c.Workload.Arrivals != "constant" }},
	{"workload", "workload", "needs clients that read and write", "use clients = 10 and reads = 0.5 in [workload]",
		func(c *Cell) bool { return c.Workload.Clients > 0 }},
	{"reads", "workload", "needs a workload that reads", "use clients = 10 and reads = 0.5 in [workload]",
		func(c *Cell) bool { return c.Workload.Clients > 0 && c.Workload.Reads > 0 }},
	{"writes", "workload", "needs a workload that writes", "use clients = 10 and reads = 0.5 in [workload]",
		func(c *Cell) bool { return c.Workload.Clients > 0 && c.Workload.Reads < 1 }},
	{"follower_reads", "workload", `needs reads at followers`, `use attach = "followers" and read_mode = "local" in [workload]`,
		(*Cell).mayReadAtFollowers},
	{"local_reads", "workload", `needs reads that send no packets`, `use read_mode = "local" in [workload]`,
		func(c *Cell) bool { return c.Workload.Reads == 0 || c.Workload.ReadMode == "local" }},
	{"no_probes", "probe", "needs trials without probes, because their messages would count too", `use interval = "0s" in [probe]`,
		func(c *Cell) bool { return c.Probe.Interval == 0 }},
	{"stock_clients", "clients", `needs the product's own clients`, `use library = "stock" in [clients]`,
		func(c *Cell) bool { return c.Clients.IsStock() }},
	{"own_clients", "columns",
		"cannot be combined with [workload], observe, cluster.behind or phase in a fault", "remove those keys",
		func(c *Cell) bool { return c.Workload.Clients == 0 && c.Observe == 0 && !c.Staged() }},
	{"no_observe", "observe", "cannot be combined with observe, because both decide when a trial ends", "remove observe",
		func(c *Cell) bool { return c.Observe == 0 }},
}

func isNeed(name string) bool {
	return slices.ContainsFunc(Needs, func(n Need) bool { return n.Name == name })
}

// Has reports whether the column has a need.
func (f Facts) Has(need string) bool {
	return lists(f.needs, need) || f.Requires(need) || (need == "election" && f.Family == Election)
}

// Requires reports whether a scenario that names the column is refused if it lacks a need.
func (f Facts) Requires(need string) bool { return lists(f.requires, need) }

// Lacking returns the first need of the column that a cell lacks, or nil. The cell's settings must have their defaults.
func (f Facts) Lacking(c *Cell) *Need {
	switch {
	case c.Declared != nil && f.needsInsight:
		return &insight
	case !f.suits(c.System):
		return &otherSystem
	case c.Live && lists(f.hidden, c.System.Name):
		return &hidden
	}
	for i := range Needs {
		if n := &Needs[i]; f.Has(n.Name) && !n.IsMet(c) {
			return n
		}
	}
	return nil
}

// WhyNotIn returns why a system cannot have the column in a mode, whatever its settings are. It returns "" if it can.
func (f Facts) WhyNotIn(system string, live, isDeclared bool) string {
	if isDeclared && f.needsInsight {
		return insight.Problem
	}
	if n := f.Lacking(&Cell{Settings: &noSettings, System: catalog.Of(system), Live: live}); n != nil && n.Key == "" {
		return n.Problem
	}
	return ""
}

var noSettings settings.Settings

// suits reports whether a system has the column. A registered system has the columns of its protocol.
func (f Facts) suits(s *catalog.System) bool {
	if catalog.BuiltIn(s.Name) || f.systems == "" {
		return f.ExistsIn(s.Name)
	}
	return !s.OtherProtocol && lists(f.systems, s.Protocol)
}

func (c *Cell) runtime() catalog.Runtime {
	if !c.Live || c.System.Live == nil {
		return catalog.OwnProgram
	}
	return c.System.Live.Runtime
}

// hasElection reports whether a trial can measure an election. Without a fault that is the first election, which live
// servers have held before the trial, and which is arranged if the scenario chooses the leader.
func (c *Cell) hasElection() bool {
	return len(c.Faults) > 0 || (!c.Live && c.Cluster.Leader.Who == fault.Nobody)
}

// checksWarmup reports whether a trial notes if its cluster serves in time. Live trials wait for that before they begin.
func (c *Cell) checksWarmup() bool {
	return c.Cluster.Leader.Who != fault.Nobody || !c.Live && (len(c.Faults) > 0 || c.Observe > 0)
}

// canLoseWrites reports whether a loss would be noticed. ZooKeeper's logs show it without any client.
func (c *Cell) canLoseWrites() bool {
	return c.Probe.Interval > 0 || c.Workload.Clients > 0 || c.runtime() == catalog.JVM
}

// mayReadAtFollowers reports whether another server than the leader can answer a read. After a fault, the clients of the
// leader can be at a follower.
func (c *Cell) mayReadAtFollowers() bool {
	return c.Cluster.Servers() > 1 && (settings.ReadersAttach(c.Settings) != "leader" || len(c.Faults) > 0)
}

func hasFault(matches func(settings.FaultSpec) bool) func(*Cell) bool {
	return func(c *Cell) bool { return slices.ContainsFunc(c.Faults, matches) }
}

// startsServer reports whether a fault starts a server, either at once or when the fault ends.
func startsServer(f settings.FaultSpec) bool {
	return settings.StartsServer(f) || (f.For > 0 && f.Kind.Has(fault.Stops))
}

func repairsOrEnds(f settings.FaultSpec) bool {
	return f.Kind.Has(fault.Repairs) || f.For > 0
}

func isolatesForSomeTime(f settings.FaultSpec) bool {
	return f.Kind.Has(fault.Splits) && f.For > 0
}
