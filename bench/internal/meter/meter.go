package meter

import (
	"raftzab/bench"
	"raftzab/bench/internal/schedule"
	"raftzab/internal/fault"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// newMeters lists the optional meters. A meter needs a field in the Set only if other code calls it.
func (s *Set) newMeters() []meter {
	return []meter{
		&s.availability,
		&s.Load,
		&s.SplitBrain,
		&s.recovery,
		&s.story,
		&joinMeter{},
		&snapshotMeter{},
		&s.Timers,
		&s.timeline,
		&s.Changes,
		&s.wait,
		&heldTimeoutMeter{},
		&majorityMeter{},
	}
}

// A meter fills some columns of a trial. It embeds baseMeter, and has only the methods that it needs. All times are on
// the clock of the system.
type meter interface {
	// reset prepares the meter for a trial, and reports whether the trial needs it. If not, it gets no other call.
	reset(c *Config) bool
	attach(c *cluster)

	listen() protocols.EventSet // the events that observe needs; it also gets those that other meters need
	observe(now Time, node NodeID, e *protocols.Event)
	onFault(now Time, f *faultReport) // comes just before a fault or repair
	onReply(now Time, r *bench.Reply)
	onWrite(w ack)             // only of the probes, if there are any
	wake(now Time) (next Time) // returns 0 if it needs no call

	isDone(noMoreFaults bool) bool // false prolongs a trial that has no fixed length

	// report fills the columns. If a value is not exact, it calls atLeast or lacks.
	report(row *Row)
}

// A cluster is what a meter can look at. No meter changes it.
type cluster struct {
	view   fault.View // the status of the servers
	faults *schedule.Schedule
	probes *Probes
	from   Time // the end of the warm-up; it can move until it is reached
	now    Time // how far the trial had run at the last Set.Poll; in report, this is the end of the trial

	endsInOutage bool // whether writes were unavailable when the observed window ended; the availabilityMeter sets it
	isOver       bool // whether the faults had had all their consequences at the last poll; the story sets it
}

func (c *cluster) members() *protocols.Members { return &c.faults.Members }

// currentLeader returns the current leader, or None.
func (c *cluster) currentLeader() NodeID { return fault.LeaderOf(c.members(), c.view) }

// A faultReport describes a fault or repair to the meters.
type faultReport struct {
	fault.Fault
	leader     NodeID // or None
	hitsLeader bool
	incidental bool // no recovery is measured from it
}

// An ack is the acknowledgement of a write.
type ack struct {
	sent, at Time
	id       protocols.RequestID
}

// A baseMeter sees the cluster, and does nothing.
type baseMeter struct{ *cluster }

func (m *baseMeter) attach(c *cluster)                    { m.cluster = c }
func (*baseMeter) listen() protocols.EventSet             { return 0 }
func (*baseMeter) observe(Time, NodeID, *protocols.Event) {}
func (*baseMeter) onFault(Time, *faultReport)             {}
func (*baseMeter) onReply(Time, *bench.Reply)             {}
func (*baseMeter) onWrite(ack)                            {}
func (*baseMeter) wake(Time) Time                         { return 0 }
func (*baseMeter) isDone(bool) bool                       { return true }
func (*baseMeter) report(*Row)                            {}
