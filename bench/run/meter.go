package run

import (
	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/results"
)

// A meter fills some columns of a trial. It can also be a client. It embeds baseMeter, and has only the methods that it
// needs.
type meter interface {
	// reset prepares the meter for a trial, and reports whether the trial needs it. If not, it gets no other call.
	reset(h *trialHandler) bool
	attach(h *trialHandler)

	listen() protocols.EventSet // the events that observe needs, besides electionEvents
	observe(now Time, node NodeID, e *protocols.Event)
	onFault(now Time, f *faultReport) // comes just before a fault or repair
	onReply(now Time, r *bench.Reply)
	wake(now Time) (next Time) // returns 0 if it needs no call

	isDone(noMoreFaults bool) bool // false prolongs a trial that has no fixed length
	report(row *results.Trial)
}

// A faultReport describes a fault or repair to the meters.
type faultReport struct {
	fault.Fault
	leader     NodeID // or None
	hitsLeader bool
	incidental bool // no recovery is measured from it
}

// meters holds the optional meters. Every trial also has a failoverMeter and a causeTracker.
type meters struct {
	availability availabilityMeter
	load         *loadMeter // nil without a workload
	requests     requestSender
	splitBrain   splitBrainMeter
	recovery     recoveryMeter
	join         joinMeter
	snapshots    snapshotMeter
	timers       timerMeter
	timeline     timeline
	operator     operator
	stopper      stopper

	inUse []meter

	// The meters get pointers to these fields, because local variables would move to the heap.
	reply bench.Reply
	event protocols.Event
	row   results.Trial
}

// resetMeters chooses the meters of a trial. At one instant, they send their requests in this order.
func (m *meters) resetMeters(h *trialHandler) {
	m.inUse = m.inUse[:0]
	for _, x := range [...]meter{&m.availability, m.load, &m.requests, &m.splitBrain, &m.recovery, &m.join, &m.snapshots, &m.timers,
		&m.timeline, &m.operator, &m.stopper} {
		if x.reset(h) {
			x.attach(h)
			m.inUse = append(m.inUse, x)
		}
	}
}

// A baseMeter knows its trial, and does nothing.
type baseMeter struct{ trial *trialHandler }

func (m *baseMeter) attach(h *trialHandler)               { m.trial = h }
func (*baseMeter) listen() protocols.EventSet             { return 0 }
func (*baseMeter) observe(Time, NodeID, *protocols.Event) {}
func (*baseMeter) onFault(Time, *faultReport)             {}
func (*baseMeter) onReply(Time, *bench.Reply)             {}
func (*baseMeter) wake(Time) Time                         { return 0 }
func (*baseMeter) isDone(bool) bool                       { return true }
func (*baseMeter) report(*results.Trial)                  {}
