package catalog

import (
	"image/color"
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/protocols"
)

// systems is the table of all systems. Each row needs a file bench/run/system_NAME.go.
var systems = []*System{
	{
		Name: "raft", Title: "Raft", Protocol: "raft", Conversations: true, ShowsTimers: true,
		About:    "our Raft",
		Sim:      &Simulated{Reads: reads{local, leader, readIndex, lease}, Faults: withChanges(SimulatedFaults)},
		Live:     &Live{Reads: reads{local, leader, readIndex, lease}, Faults: withChanges(withProcessFaults(fault.Stop, fault.Transfer, fault.Disk, fault.Clock)), Proxy: true},
		Defaults: Timeouts{ElectionMin: 1000 * ms, ElectionMax: 2000 * ms}, // like etcd and hashicorp/raft
		Look:     Look{Blue, 1.4, nil, "circle"},
	},
	{
		Name: "zab", Title: "Zab", Protocol: "zab", Conversations: true, Lacks: zabLacks,
		About:    "our Zab",
		Sim:      &Simulated{Reads: reads{local, leader, sync}, Faults: withChanges(machineFaults)},
		Live:     &Live{Reads: reads{local, leader, sync}, Faults: withChanges(withProcessFaults(fault.Stop, fault.Disk, fault.Clock)), Proxy: true},
		Defaults: Timeouts{Tick: 300 * ms, InitLimit: 10, SyncLimit: 5, FinalizeWait: 200 * ms}, // the mean of our Raft's timeout
		Forwards: true,
		Look:     Look{Vermilion, 1.4, []float64{8, 1.5}, "square"},
	},
	{
		Name: "etcd", Title: "etcd/raft", Protocol: "raft", Product: etcd, Lacks: etcdLacks,
		About:    "the library etcd/raft",
		Sim:      &Simulated{Reads: reads{local, leader, readIndex}, Faults: withChanges(SimulatedFaults)},
		Defaults: etcdFlags,
		Look:     Look{SkyBlue, 1.2, []float64{3, 2}, "triangle down"},
	},
	{
		Name: "hashicorp", Title: "hashicorp/raft", Protocol: "raft", Lacks: hashicorpLacks,
		About:     "the library hashicorp/raft",
		Product:   &Product{Name: "hashicorp", Title: "hashicorp/raft", Library: "github.com/hashicorp/raft"},
		Sim:       &Simulated{Reads: reads{local, leader}, Goroutines: true, Faults: withChanges(hashicorpFaults)},
		Live:      &Live{Reads: reads{local, leader, readIndex}, Faults: withChanges(withProcessFaults(fault.Stop, fault.Transfer)), Proxy: true},
		Defaults:  Timeouts{ElectionMin: 1000 * ms, ElectionMax: 2000 * ms}, // DefaultConfig
		Heartbeat: HeartbeatDerived, StaleReadIndex: true,
		Look: Look{BluishGreen, 1.2, []float64{6, 1.5, 1, 1.5}, "triangle up"},
	},
	{
		Name: "etcd-server", Title: "etcd", Protocol: "raft", Product: etcd, Lacks: etcdServerLacks,
		About: "the server etcd",
		Sim: &Simulated{Reads: reads{local, leader, readIndex}, Faults: SimulatedFaults,
			Model: "etcd/raft with the options, ticks and fsyncs of the etcd server; it runs no other code of that server"},
		Live:     &Live{Reads: reads{local, readIndex}, Faults: withChanges(withProcessFaults(fault.Stop, fault.Transfer)), Runtime: GoProgram},
		Defaults: etcdFlags, Heartbeat: HeartbeatTicks, Forwards: true, Library: "clientv3",
		Look: Look{Orange, 1.2, []float64{4, 1.5, 1, 1.5}, "triangle down"},
	},
	{
		Name: "consul-server", Title: "Consul", Protocol: "raft", Product: &Product{Name: "consul", Title: "Consul"}, Lacks: consulServerLacks,
		About:     "the server Consul",
		Live:      &Live{Reads: reads{local, leader, readIndex}, Faults: withProcessFaults(fault.Transfer), Runtime: GoProgram},
		Defaults:  Timeouts{ElectionMin: 5000 * ms, ElectionMax: 10_000 * ms}, // raft_multiplier = 5
		Heartbeat: HeartbeatDerived, StaleReadIndex: true, Forwards: true, SparseVersions: true,
		Look: Look{Indigo, 1.2, []float64{2, 1, 5, 1}, "bow tie"},
	},
	{
		Name: "mixed", Title: "ZooKeeper with our Zab", Protocol: "zab", Product: zooKeeper, Lacks: mixedLacks,
		About:    "ZooKeeper servers and our Zab in one ensemble",
		Live:     &Live{Reads: reads{local, sync}, Faults: withProcessFaults(), Runtime: JVM, Simulation: "zab"},
		Defaults: zooSampleCfg, Forwards: true,
		Look: Look{Black, 1.2, []float64{6, 2}, "triangle up"},
	},
	{
		Name: "zookeeper", Title: "ZooKeeper", Protocol: "zab", Product: zooKeeper, Lacks: zookeeperLacks,
		About: "the server ZooKeeper",
		Sim: &Simulated{Reads: reads{local, sync}, Faults: machineFaults,
			ModelMachine: "an AMD EPYC"},
		Live:     &Live{Reads: reads{local, sync}, Faults: withChanges(withProcessFaults(fault.Stop)), Runtime: JVM, Simulation: "zab", Proxy: true},
		Defaults: zooSampleCfg, Forwards: true, Library: "go-zookeeper/zk",
		Look: Look{ReddishPurple, 1.2, []float64{1.2, 1.2}, "diamond"},
	},
}

// Facts that several rows share.
var (
	etcd      = &Product{Name: "etcd", Title: "etcd"}
	zooKeeper = &Product{Name: "zookeeper", Title: "ZooKeeper"}

	etcdFlags    = Timeouts{ElectionMin: 1000 * ms, ElectionMax: 2000 * ms, Heartbeat: 100 * ms} // --election-timeout, --heartbeat-interval
	zooSampleCfg = Timeouts{Tick: 2000 * ms, InitLimit: 10, SyncLimit: 5, FinalizeWait: 200 * ms}
)

// The palette of Okabe and Ito (2008), which suits colour-blind readers, a grey and an indigo.
var (
	Orange        = color.RGBA{0xE6, 0x9F, 0x00, 0xFF}
	SkyBlue       = color.RGBA{0x56, 0xB4, 0xE9, 0xFF}
	BluishGreen   = color.RGBA{0x00, 0x9E, 0x73, 0xFF}
	Blue          = color.RGBA{0x00, 0x72, 0xB2, 0xFF}
	Vermilion     = color.RGBA{0xD5, 0x5E, 0x00, 0xFF}
	ReddishPurple = color.RGBA{0xCC, 0x79, 0xA7, 0xFF}
	Indigo        = color.RGBA{0x45, 0x27, 0x8F, 0xFF}
	Black         = color.RGBA{0x00, 0x00, 0x00, 0xFF}
	DarkGrey      = color.RGBA{0x55, 0x55, 0x55, 0xFF}
)

type reads = []protocols.ReadMode

const (
	ms = time.Millisecond

	local     = protocols.ReadLocal
	leader    = protocols.ReadLeader
	readIndex = protocols.ReadIndex
	lease     = protocols.ReadLease
	sync      = protocols.ReadSync
)

// A system supports only the kinds of fault that its row lists. These are the kinds that a driver injects by itself.
var (
	ProcessFaults   = []fault.Kind{fault.Crash, fault.Restart, fault.Pause, fault.Resume}
	NetworkFaults   = append([]fault.Kind{fault.PowerOff}, fault.OnLinks.Kinds()...) // not on loopback
	machineFaults   = slices.Concat(withProcessFaults(fault.Disk, fault.Clock), NetworkFaults)
	SimulatedFaults = append(slices.Clip(machineFaults), fault.Transfer)
	hashicorpFaults = append([]fault.Kind{fault.Crash, fault.Restart, fault.Disk, fault.Transfer}, NetworkFaults...)
)

func withProcessFaults(kinds ...fault.Kind) []fault.Kind { return slices.Concat(kinds, ProcessFaults) }

// withChanges adds the kinds that change the members.
func withChanges(kinds []fault.Kind) []fault.Kind {
	return slices.Concat(kinds, fault.Changes.Kinds())
}

// WithoutChanges returns the other kinds.
func WithoutChanges(kinds []fault.Kind) []fault.Kind {
	return slices.DeleteFunc(slices.Clone(kinds), func(k fault.Kind) bool { return k.Has(fault.Changes) })
}
