package fault

import (
	"fmt"
	"strings"
)

// A Kind is a type of failure or repair.
type Kind uint8

const (
	Crash     Kind = iota // the process stops; peers see its connections break
	PowerOff              // the machine stops; peers get no notification
	Restart               // the process starts again from its disk
	Pause                 // the process is suspended (SIGSTOP); its kernel keeps running
	Resume                // a paused process continues
	Partition             // blocks traffic between nodes that are in no common group
	Isolate               // blocks all traffic between each of the Nodes and any other node
	Cut                   // blocks traffic from the nodes in From to the nodes in To
	Heal                  // ends the cuts between From and To, or all cuts if From is empty
	Link                  // changes the links from the nodes in From to the nodes in To
	Disk                  // changes the Fsync latency of the Nodes, or fails their next fsync
	Clock                 // makes the clocks of the Nodes jump by Skew, and sets their Drift
	Transfer              // the leader transfers leadership to Nodes[0]
	Kinds                 // number of basic kinds
)

// These kinds occur only in plans. They are translated into the basic kinds above before they are injected
// into a system.
const (
	Chaotic   = Kinds + iota // a period of random faults from a Chaos
	Start                    // first start of an absent server; becomes a Restart
	Flapping                 // a period in which an Isolate or a Cut repeatedly begins and ends
	Stalling                 // a period in which servers repeatedly Pause and Resume
	PlanKinds                // number of kinds up to here
)

// Systems support Reset like a basic kind, but a Chaos never draws it. It comes last because the values of
// the other constants must not change.
const (
	Reset    = PlanKinds + iota // closes the connections between the nodes in From and the nodes in To
	Add                         // makes Nodes[0] a voter or an observer; the system gets a request, which it can refuse
	Remove                      // removes Nodes[0] from the members, in the same way
	Stop                        // the process gets SIGTERM; a simulated system gets what its real process then does
	Rolling                     // a Stop and a Restart of each member in turn
	AllKinds                    // number of all kinds
)

// IsInjectable reports whether a system may be asked to inject a fault of this kind.
func (k Kind) IsInjectable() bool { return k < AllKinds && !k.Has(Planned) }

// A Trait is a property that several kinds have. Code that is not about one kind asks for a trait.
type Trait uint16

const (
	Stops   Trait = 1 << iota // ends a process
	OnLinks                   // acts on the links between nodes
	Cuts                      // blocks links
	Deposes                   // can depose a leader that keeps running
	Repairs                   // ends other faults
	Instant                   // is a single event, without an end
	Repeats                   // stands for many faults and repairs
	Planned                   // occurs only in plans
	Changes                   // changes the members
)

// kinds is the table of all kinds. CONTRIBUTING.md says what else a new kind needs.
var kinds = [AllKinds]struct {
	name   string
	traits Trait
}{
	Crash:     {"crash", Stops},
	PowerOff:  {"power-off", Stops},
	Restart:   {"restart", Repairs},
	Pause:     {"pause", Deposes},
	Resume:    {"resume", Repairs},
	Partition: {"partition", OnLinks | Cuts | Deposes},
	Isolate:   {"isolate", OnLinks | Cuts | Deposes},
	Cut:       {"cut", OnLinks | Cuts | Deposes},
	Heal:      {"heal", OnLinks | Repairs},
	Link:      {"link", OnLinks},
	Disk:      {"disk", 0},
	Clock:     {"clock", 0},
	Transfer:  {"transfer", Instant | Deposes},
	Chaotic:   {"chaos", Planned | Repeats},
	Start:     {"start", Planned | Repairs},
	Flapping:  {"flap", Planned | Repeats | Deposes},
	Stalling:  {"stall", Planned | Repeats | Deposes},
	Reset:     {"reset", OnLinks | Instant | Deposes},
	Add:       {"add", Planned | Instant | Changes},
	Remove:    {"remove", Planned | Instant | Changes},
	Stop:      {"stop", Planned | Stops},
	Rolling:   {"rolling-restart", Planned | Repeats},
}

// Has reports whether the kind has any of the given traits.
func (k Kind) Has(t Trait) bool { return k < AllKinds && kinds[k].traits&t != 0 }

func (k Kind) String() string { return kinds[k].name }

// MarshalText returns the same text as String.
func (k Kind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText parses the output of String.
func (k *Kind) UnmarshalText(text []byte) error {
	var names []string
	for i, kind := range kinds {
		names = append(names, kind.name)
		if kind.name == string(text) {
			*k = Kind(i)
			return nil
		}
	}
	return withRemedy(fmt.Errorf("unknown kind of fault %q", text), "use one of "+strings.Join(names, ", "))
}

// withRemedy wraps a problem, so that a caller with better advice can unwrap it.
func withRemedy(problem error, remedy string) error { return fmt.Errorf("%w; %s", problem, remedy) }
