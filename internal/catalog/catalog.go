// Package catalog is the table of systems. It has the facts that scenarios, results, rules and figures
// need about a system. The code that runs a system is in bench/run.
//
// Other packages look facts up when they need them, and keep no copies. So a system that a program adds
// with Add is treated like the built-in ones.
//
// The packages in this folder describe what the table cannot:
//
//	registry   the systems that a Go program has registered
//	declared   a program in [[system]]: the names of its clients, its templates, and the permission to start it
//	effective  the voters and timeouts that a product really has
package catalog

import (
	"cmp"
	"fmt"
	"image/color"
	"regexp"
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/protocols"
)

// A System is one row of the table.
type System struct {
	Name     string // name in scenarios and results
	Title    string // name in figures
	About    string // what a built-in system is, for the manual
	Protocol string // scenario section with its settings: "raft" or "zab"

	// Product is the software of another project that the system runs. It is nil for this project's
	// protocols. A system with a product has its own scenario section, named after the system. That section
	// overrides the section of the protocol.
	Product *Product

	Sim           *Simulated // nil if the system has no simulated mode
	Live          *Live      // nil if the system has no live mode
	Conversations bool       // the system can run in mode conversation

	// Lacks has the reason for each optional feature that the system lacks. The features have the names of scenario keys.
	Lacks map[string]string

	Defaults  Timeouts  // its own timeouts
	Heartbeat Heartbeat // how a Raft system gets its heartbeat interval
	Forwards  bool      // any server accepts a write and forwards it to the leader
	Look      Look

	ShowsTimers   bool // it has the messages of our Raft, from which a meter knows when its election timers start
	OtherProtocol bool // it has the settings of Raft, but its own protocol, so its rounds and votes are not counted

	// Library is the usual Go library of the product's clients. Only a system with one has stock clients and a preloaded state.
	Library string

	// StaleReadIndex is true if reads of mode readindex can be stale, as with VerifyLeader of hashicorp/raft.
	// Stale reads are then measured, and do not count as a violation.
	StaleReadIndex bool

	// NoVersions is true if the servers report no version that grows with each write to a key. The checks of
	// live trials then ignore Reply.Version, and use more keys. The servers must accept any key.
	NoVersions bool

	// SparseVersions is true if a version is a position in the log, and does not count the writes to its key.
	SparseVersions bool
}

// A Product is software of another project.
type Product struct {
	Name    string // key under which results store the product's version
	Title   string // name that figures show before the version
	Library string // path of the Go module, if the product is linked into this program
}

// Simulated describes a system in simulated time.
type Simulated struct {
	Reads  []protocols.ReadMode
	Faults []fault.Kind

	// Goroutines is true if the Go scheduler decides the order of events. A seed then reproduces only the
	// distribution of the results.
	Goroutines bool

	// ModelMachine is empty if the simulation runs the system's own code. Otherwise the simulation is only a
	// model of the product, and ModelMachine names the machine on which its costs were measured.
	ModelMachine string

	// Model says what the simulation is, if it is a model of the product that has no measured costs.
	Model string
}

// Live describes a system as real processes.
type Live struct {
	Reads      []protocols.ReadMode
	Faults     []fault.Kind // process faults; all live systems also have the network faults and slow disks
	Runtime    Runtime
	Simulation string // simulated counterpart, if the results have no simulated cell of the same system
	Proxy      bool   // the servers can make all their connections through a SOCKS proxy
}

// RunsOnRelay reports whether the relay can carry the traffic of the system's live servers.
func (s *System) RunsOnRelay() bool { return s.Live != nil && s.Live.Proxy }

// NotOnRelay begins each reason for skipping a cell that only the packet switch can run.
const NotOnRelay = "the relay does not support "

// A Runtime is the kind of program that runs a live server.
type Runtime int

const (
	OwnProgram Runtime = iota // the command "raftzab node", which keeps no values in memory
	GoProgram                 // a product's server in Go
	JVM                       // a product's server in Java
)

// Timeouts are the default timeouts of a system. Only the fields for the system's protocol are set.
type Timeouts struct {
	ElectionMin, ElectionMax, Heartbeat time.Duration // Raft

	Tick, FinalizeWait   time.Duration // Zab
	InitLimit, SyncLimit int
}

// A Heartbeat is a rule for the heartbeat interval of a Raft system.
type Heartbeat int

const (
	HeartbeatSet     Heartbeat = iota // set by the scenario; the default is half the minimum timeout
	HeartbeatDerived                  // derived by the system; at most a fifth of the timeout
	HeartbeatTicks                    // set by the scenario; the system counts its timeout in heartbeats
)

// A Look is how figures draw a system. Dashes and marker must identify the system in a grey print.
type Look struct {
	Color  color.RGBA
	Width  float64   // line width in points
	Dashes []float64 // lengths of dashes and gaps in points; nil is a solid line
	Marker string    // "circle", "square", "diamond", "triangle up" or "triangle down"
}

// All returns all systems, in the order in which they were added.
func All() []*System { return systems }

// Of returns the system with the given name. Results can name a system that this program does not know. Of
// then returns a row that has only Name, Title and the protocol "raft".
func Of(name string) *System {
	if i := index(name); i >= 0 {
		return systems[i]
	}
	return &System{Name: name, Title: name, Protocol: "raft"}
}

func index(name string) int {
	return slices.IndexFunc(systems, func(s *System) bool { return s.Name == name })
}

// validName matches the names that can be part of a file name, a TOML key and a rule.
var validName = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// Add adds a system. Call it before any scenario is loaded. It is not safe for concurrent use.
func Add(s System) error {
	switch {
	case !validName.MatchString(s.Name):
		return fmt.Errorf("%q is not a valid name for a system; use lower-case letters, digits and hyphens", s.Name)
	case index(s.Name) >= 0:
		return fmt.Errorf("the system %s already exists; choose another name", s.Name)
	case s.Protocol != "raft" && s.Protocol != "zab":
		return fmt.Errorf("the system %s has the protocol %q; use raft or zab", s.Name, s.Protocol)
	case s.Sim == nil && s.Live == nil:
		return fmt.Errorf("the system %s has no mode; set Sim or Live", s.Name)
	}
	if s.Title == "" {
		s.Title = s.Name
	}
	systems = append(systems, &s)
	return nil
}

// numBuiltIn is the number of rows before the first call of Add.
var numBuiltIn = len(systems)

// BuiltIn reports whether every build of raftzab has the system.
func BuiltIn(name string) bool {
	i := index(name)
	return i >= 0 && i < numBuiltIn
}

// Compare orders systems as legends do: first the built-in Raft systems, then the built-in Zab systems, then
// all others by name.
func Compare(a, b string) int { return cmp.Or(rank(a)-rank(b), cmp.Compare(a, b)) }

func rank(name string) int {
	switch i := index(name); {
	case !BuiltIn(name):
		return 2 * len(systems)
	case systems[i].Protocol == "zab":
		return len(systems) + i
	default:
		return i
	}
}

// ZooKeeperElectionPort is the port on which live ZooKeeper servers exchange their votes.
const ZooKeeperElectionPort = 3888

// ElectionPort returns the port that carries only the votes of live servers, or 0.
func (s *System) ElectionPort() uint16 {
	if s.Live != nil && s.Live.Runtime == JVM {
		return ZooKeeperElectionPort
	}
	return 0
}

// InjectsDiskFaults reports whether the live servers cause faults of their disks themselves. The syncs of all other servers
// are delayed from outside.
func (s *System) InjectsDiskFaults() bool {
	return s.Live != nil && slices.Contains(s.Live.Faults, fault.Disk)
}

// IsModel reports whether the cells of a system in a mode are a model of a product. Such cells must never
// be labelled or counted as the product.
func IsModel(system, mode string) bool {
	i := index(system)
	return mode == "sim" && i >= 0 && systems[i].Sim != nil && (systems[i].Sim.ModelMachine != "" || systems[i].Sim.Model != "")
}

// ModelNote returns a sentence that describes the model of a system. The system must have a model.
func ModelNote(system string) string {
	s := Of(system)
	if s.Sim.Model != "" {
		return fmt.Sprintf("the %s model is %s", s.Title, s.Sim.Model)
	}
	return fmt.Sprintf("the %[1]s model is our %s with the costs of %[1]s's processes and connections, measured on %[3]s", s.Title, Of(s.Protocol).Title, s.Sim.ModelMachine)
}

// NameIn returns the name of a system in tables. It marks a model, as in "zookeeper model".
func NameIn(system, mode string) string { return system + modelSuffix(system, mode) }

// TerminalName is like NameIn, but it gives the library etcd/raft its full name, because readers take "etcd" for the server.
func TerminalName(system, mode string) string {
	if system == "etcd" {
		return Of(system).Title
	}
	return NameIn(system, mode)
}

// RunsEtcdRaft reports whether a built-in system is the library etcd/raft or the etcd server.
func RunsEtcdRaft(system string) bool { return Of(system).Product == etcd }

// RunsZooKeeper reports whether the live servers of a built-in system include real ones of ZooKeeper.
func RunsZooKeeper(system string) bool { return Of(system).Product == zooKeeper }

// TitleIn returns the name of a system in figures. It marks a model, as in "ZooKeeper model".
func TitleIn(system, mode string) string { return Of(system).Title + modelSuffix(system, mode) }

func modelSuffix(system, mode string) string {
	if IsModel(system, mode) {
		return " model"
	}
	return ""
}

// ProductOf returns the product with a name, or nil.
func ProductOf(name string) *Product {
	for _, s := range systems {
		if s.Product != nil && s.Product.Name == name {
			return s.Product
		}
	}
	return nil
}
