package trace

import (
	"slices"

	"raftzab/internal/fault"
)

// A Span is a period in a trace. It covers the uptime of a node, one state of a running node, or an active
// fault.
type Span struct {
	From, To Time
	Kind     Kind   // Boot for an uptime, Changed for a state, or Fault
	Node     NodeID // node that the span describes; 0 for a fault
	Event    int    // index of the event that began the span
}

// Spans returns the spans of the trace in the order of their start. A span without an end lasts until the end
// of the trace. Some fault events have no duration and therefore no span. Examples are a restart and the end
// of another fault.
func (t *Trace) Spans() []Span {
	b := spanBuilder{trace: t, incarnation: make([]int, t.Nodes()+1), state: make([]int, t.Nodes()+1), cuts: map[int]map[[2]NodeID]bool{}}
	for i := range b.incarnation {
		b.incarnation[i], b.state[i] = -1, -1
	}
	for i := range t.Events {
		switch e := &t.Events[i]; e.Kind {
		case Boot:
			b.incarnation[e.Node] = b.open(i, e.Node)
			b.endFaultsAt(e, fault.Restart, e.Node)
		case Stop:
			b.close(&b.state[e.Node], e.At)
			b.close(&b.incarnation[e.Node], e.At)
		case Changed:
			b.close(&b.state[e.Node], e.At)
			b.state[e.Node] = b.open(i, e.Node)
		case Fault:
			b.addFault(i, e)
		}
	}
	return b.spans
}

// A spanBuilder collects spans and tracks which of them are still open.
type spanBuilder struct {
	trace *Trace

	// spans only grows, so its indexes stay valid. An open span has the end of the trace as its To.
	spans []Span

	// incarnation and state hold, by node, the index of the open span of that kind, or -1. A Stop event closes both. A state
	// also ends where the next one begins, so the states of a node never overlap.
	incarnation, state []int

	// faults holds the indexes of the open spans of faults, in ascending order. A span leaves it when its To is set.
	faults []int

	// cuts holds, for each index in faults, the one-way links that the fault has cut and no later Heal has named. It is
	// empty for a fault that cuts nothing. The entries of closed spans stay, but are never read.
	cuts map[int]map[[2]NodeID]bool
}

func (b *spanBuilder) open(event int, node NodeID) int {
	e := &b.trace.Events[event]
	b.spans = append(b.spans, Span{From: e.At, To: b.trace.To, Kind: e.Kind, Node: node, Event: event})
	return len(b.spans) - 1
}

func (b *spanBuilder) close(span *int, at Time) {
	if *span >= 0 {
		b.spans[*span].To = at
	}
	*span = -1
}

// endFaults ends each active fault for which the given function returns true.
func (b *spanBuilder) endFaults(e *Event, over func(*fault.Fault) bool) {
	b.faults = slices.DeleteFunc(b.faults, func(s int) bool {
		if over(b.trace.Events[b.spans[s].Event].Fault) {
			b.spans[s].To = e.At
			return true
		}
		return false
	})
}

// endFaultsAt ends the active faults that a repair of some nodes ends. One node is enough to end a fault of several.
func (b *spanBuilder) endFaultsAt(e *Event, repair fault.Kind, nodes ...NodeID) {
	b.endFaults(e, func(f *fault.Fault) bool {
		return f.IsEndedBy(repair) && slices.ContainsFunc(f.Nodes, func(id NodeID) bool { return slices.Contains(nodes, id) })
	})
}

// addFault handles a fault event. The fault may end other faults, and may open a span of its own.
func (b *spanBuilder) addFault(i int, e *Event) {
	f := e.Fault
	sameNodes := func(x *fault.Fault) bool { return slices.Equal(x.Nodes, f.Nodes) }
	if f.Kind.Has(fault.Instant) || f.Kind == fault.Restart { // the span of a crash ends at the Boot event
		return
	}
	switch k := f.Kind; {
	case k == fault.Resume:
		b.endFaultsAt(e, fault.Resume, f.Nodes...)
		return
	case k == fault.Disk, k == fault.Clock:
		b.endFaults(e, func(x *fault.Fault) bool { return x.Kind == f.Kind && sameNodes(x) })
		if f.Back {
			return
		}
	case k.Has(fault.Degrades):
		b.endFaults(e, func(x *fault.Fault) bool {
			return x.Kind == f.Kind && slices.Equal(x.From, f.From) && slices.Equal(x.To, f.To)
		})
		if f.Back {
			return
		}
	case k == fault.Partition: // a partition replaces all earlier cuts
		b.endFaults(e, isCut)
	case k == fault.Heal:
		b.handleHeal(e, f)
		return
	}
	s := b.open(i, 0)
	b.faults = append(b.faults, s)
	b.cuts[s] = b.cutDirections(f)
}

func isCut(f *fault.Fault) bool { return f.IsEndedBy(fault.Heal) }

// handleHeal ends the spans that the Heal fault f repairs. If f.From is empty, all cuts end. Otherwise a cut
// ends once all its links are repaired in the directions that it blocked.
func (b *spanBuilder) handleHeal(e *Event, f *fault.Fault) {
	if len(f.From) == 0 {
		b.endFaults(e, isCut)
		return
	}
	b.faults = slices.DeleteFunc(b.faults, func(s int) bool {
		cut := b.cuts[s]
		f.EachLink(func(x, y NodeID) { delete(cut, [2]NodeID{x, y}) })
		over := len(cut) == 0 && isCut(b.trace.Events[b.spans[s].Event].Fault)
		if over {
			b.spans[s].To = e.At
		}
		return over
	})
}

// cutDirections returns the pairs of sender and receiver that a fault disconnects.
func (b *spanBuilder) cutDirections(f *fault.Fault) map[[2]NodeID]bool {
	cut := map[[2]NodeID]bool{}
	f.SetCuts(b.trace.Nodes(), func(x, y NodeID, is bool) {
		if is {
			cut[[2]NodeID{x, y}] = true
		}
	})
	return cut
}
