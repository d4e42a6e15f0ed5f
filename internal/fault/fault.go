// Package fault describes faults, but does not inject them. A Fault has known targets and is ready for a
// driver to apply. A Plan is one [[fault]] section of a scenario. Package run decides when its faults begin and end.
// The file kind.go has the table of kinds, and target.go the rules that choose servers.
package fault

import (
	"fmt"
	"time"

	"raftzab/internal/random"
	"raftzab/protocols"
)

// A Fault is one failure or repair with known targets. The kinds with the trait OnLinks affect only the
// links between nodes, not the links to clients.
//
// The groups of a partition may overlap, which gives a partial partition. Two nodes can communicate if some
// group contains both. A node in two groups can therefore reach nodes that cannot reach each other.
//
// A reset is a single event. Both ends notice it at once, and the messages in flight are lost. The nodes can
// connect again immediately.
//
// A failed fsync stops the process like a crash. The process cannot continue, because it does not know
// whether the data became durable.
//
// A clock fault changes a node's local time, which affects the node's timeouts and leases. Faults, requests,
// events and all measurements use the clock of the run. A clock fault with the field Back ends only the
// drift, so a clock that has jumped keeps its offset. A clock that jumps backwards stands still until it has
// caught up, so local time never decreases.
//
// A voter that restarts with an empty disk has lost its votes and entries. No protocol gives any guarantee in
// that case.
type Fault struct {
	Kind      Kind
	Nodes     []protocols.NodeID   // targets of all kinds except Partition, Cut, Heal, Link and Reset
	Groups    [][]protocols.NodeID // Partition: a node in no group is isolated
	From, To  []protocols.NodeID   // Cut, Heal, Link, Reset: senders and receivers of the affected links
	Delay     random.Distribution  // Link: one-way delay
	Loss      float64              // Link: probability of packet loss
	Duplicate float64              // Link: probability that a datagram is duplicated
	Reorder   float64              // Link: probability that a datagram is reordered
	Bandwidth float64              // Link: bits per second; 0 means no limit
	Fsync     random.Distribution  // Disk: latency of an fsync; ignored if Fail is set
	Fail      bool                 // Disk: the next fsync fails
	Skew      protocols.Time       // Clock: size of the jump; negative means backwards
	Drift     float64              // Clock: the speed is 1+Drift; Drift must be above -1
	Back      bool                 // Link, Disk, Clock: restore the scenario's values
	Keeps     Keeps                // Link: properties that keep the scenario's values
	Empty     bool                 // Restart: the disk is empty; Crash, PowerOff: passed on to the Restart
}

// Keeps is a set of link properties that a fault does not change.
type Keeps uint8

const (
	KeepsDelay Keeps = 1 << iota
	KeepsLoss
	KeepsDuplicate
	KeepsReorder
	KeepsBandwidth
)

// Change applies the link fault f to the given properties. The caller must first set the properties to the
// scenario's values.
func (f *Fault) Change(delay *random.Distribution, loss, duplicate, reorder, bandwidth *float64) {
	if f.Back {
		return
	}
	if f.Keeps&KeepsDelay == 0 {
		*delay = f.Delay
	}
	for _, x := range []struct {
		keeps  Keeps
		to     *float64
		change float64
	}{{KeepsLoss, loss, f.Loss}, {KeepsDuplicate, duplicate, f.Duplicate}, {KeepsReorder, reorder, f.Reorder}, {KeepsBandwidth, bandwidth, f.Bandwidth}} {
		if f.Keeps&x.keeps == 0 {
			*x.to = x.change
		}
	}
}

// String returns the description of a fault for traces.
func (f Fault) String() string {
	if f.Kind.Has(Degrades) {
		return fmt.Sprintf("%v %v->%v", f.Kind, f.From, f.To) + f.describeQuality()
	}
	switch f.Kind {
	case Partition:
		return fmt.Sprintf("partition %v", f.Groups)
	case Cut:
		return fmt.Sprintf("cut %v->%v", f.From, f.To)
	case Reset:
		return fmt.Sprintf("reset %v<->%v", f.From, f.To)
	case Heal:
		if len(f.From) == 0 {
			return "heal"
		}
		return fmt.Sprintf("heal %v->%v", f.From, f.To)
	case Disk:
		if f.Fail {
			return fmt.Sprintf("disk %v fails", f.Nodes)
		}
		if f.Back {
			return fmt.Sprintf("disk %v back", f.Nodes)
		}
		return fmt.Sprintf("disk %v fsync %v", f.Nodes, f.Fsync)
	case Clock:
		if f.Back {
			return fmt.Sprintf("clock %v back", f.Nodes)
		}
		return fmt.Sprintf("clock %v skew %v drift %g", f.Nodes, time.Duration(f.Skew), f.Drift)
	case Transfer:
		return fmt.Sprintf("transfer to %v", f.Nodes)
	}
	if len(f.From) > 0 {
		return fmt.Sprintf("%v %v->%v", f.Kind, f.From, f.To)
	}
	if f.Empty {
		return fmt.Sprintf("%v %v, disk emptied", f.Kind, f.Nodes)
	}
	return fmt.Sprintf("%v %v", f.Kind, f.Nodes)
}

// describeQuality lists what a fault that degrades links changes. Each part begins with a space.
func (f *Fault) describeQuality() (text string) {
	if f.Back {
		return " back"
	}
	if f.Keeps&KeepsDelay == 0 {
		text += fmt.Sprintf(" delay %v", f.Delay)
	}
	if f.Keeps&KeepsLoss == 0 {
		text += fmt.Sprintf(" loss %g", f.Loss)
	}
	if f.Duplicate > 0 || f.Reorder > 0 {
		text += fmt.Sprintf(" duplicate %g reorder %g", f.Duplicate, f.Reorder)
	}
	if f.Bandwidth > 0 {
		text += fmt.Sprintf(" bandwidth %g", f.Bandwidth)
	}
	return text
}

// A Plan is a scheduled fault whose targets are not yet resolved.
type Plan struct {
	At       protocols.Time // time since the start of the trial
	For      protocols.Time // duration until the fault is undone; 0 means forever
	Fault    Fault          // the fields of the fault that are known in advance
	Target   Target         // rule that selects the nodes for Fault.Nodes
	From, To Target         // rules for Fault.From and Fault.To; To defaults to all other nodes
	Both     bool           // the fault also affects the reverse direction
	Ready    bool           // the fault waits until all servers are active
}

// IsEndedBy reports whether a kind of repair can end f. Whether it does also depends on its servers or links. A fault that
// degrades a link, disk or clock has no such kind, because its own kind with Back ends it.
func (f *Fault) IsEndedBy(repair Kind) bool {
	switch repair {
	case Heal:
		return f.Kind.Has(Cuts)
	case Resume:
		return f.Kind == Pause
	case Restart:
		return f.Kind.Has(Stops) || f.Fail // a failed fsync stops its server
	}
	return false
}

// Undo returns the fault that reverts f. It returns false if f cannot be reverted.
func (f Fault) Undo() (Fault, bool) {
	switch k := f.Kind; {
	case k.Has(Stops):
		return Fault{Kind: Restart, Nodes: f.Nodes, Empty: f.Empty}, true
	case k == Pause:
		return Fault{Kind: Resume, Nodes: f.Nodes}, true
	case k.Has(Splits):
		return Fault{Kind: Heal}, true
	case k.Has(Cuts):
		return Fault{Kind: Heal, From: f.From, To: f.To}, true
	case k.Has(Degrades):
		return Fault{Kind: k, From: f.From, To: f.To, Back: true}, true
	case k == Disk:
		if !f.Fail { // a failed fsync is a single event and cannot be undone
			return Fault{Kind: Disk, Nodes: f.Nodes, Back: true}, true
		}
	case k == Clock:
		return Fault{Kind: Clock, Nodes: f.Nodes, Back: true}, true
	}
	return Fault{}, false
}
