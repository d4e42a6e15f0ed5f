package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/protocols"
)

// An agenda has the faults of a trial: a schedule of those whose times are known, and those that
// wait for the leader's heartbeats.
type agenda struct {
	sources []source
	waiting []phased
	next    Time // changes only in Due
	cell    *Cell
	trial   int
	plans   []fault.Plan
	planned fault.Schedule // of plans
	rng     random.Generator
	roles   []NodeID // by number in a partition with a target; nil: not drawn yet
}

// A source of faults is called at Next, when it is not zero, and then tells one
// after the other until there is none.
type source interface {
	Next() Time
	Due(now Time, v fault.View) (fault.Fault, bool)
}

// A phased fault waits, from the time of its plan on, for the leader to send
// its heartbeats, and fires a share of a heartbeat interval later.
type phased struct {
	plan  fault.Plan
	share float64
	look  Time // when to look next whether they were sent
}

// looks is how often a heartbeat interval is looked at for the heartbeats: a
// fault is late by one part in so many at most.
const looks = 1000

// reset makes the agenda of a trial.
func (a *agenda) reset(c *Cell, trial int) {
	s, rng := &c.Settings, a.rng.Start(c.Seed, trial, random.Schedule, 2)
	a.cell, a.trial, a.roles = c, trial, nil
	a.sources, a.waiting, a.plans = a.sources[:0], a.waiting[:0], a.plans[:0]
	for i := range s.Faults {
		p := plan(&s.Faults[i], s)
		p.At = s.Faults[i].At.Draw(rng)
		switch {
		case p.Fault.Kind == fault.Chaotic:
			a.sources = append(a.sources, c.spell(i, trial, p.At))
		case s.Faults[i].Kind == fault.Flapping:
			a.sources = append(a.sources, c.flap(i, trial, p.At, a.begin(p)))
		case s.Faults[i].Kind == fault.Stalling:
			a.sources = append(a.sources, c.stalls(i, trial, p.At)...)
		case s.Faults[i].Phase == "":
			a.plans = append(a.plans, p)
		default:
			a.waiting = append(a.waiting, phased{p, rng.Float64(), p.At})
		}
	}
	a.planned.Reset(a.plans, s.Cluster.Voters, c.Seed, trial)
	a.sources = append(a.sources, a.planned.Observers(s.Cluster.Observers))
	a.lookAhead()
}

// begin returns the schedule of one plan.
func (a *agenda) begin(p fault.Plan) *fault.Schedule {
	c := &a.cell.Settings.Cluster
	return fault.NewSchedule([]fault.Plan{p}, c.Voters, a.cell.Seed, a.trial).Observers(c.Observers)
}

// plan is a fault of the scenario without its time.
func plan(f *Planned, s *Settings) fault.Plan {
	p := fault.Plan{For: f.For.Time(), Target: f.Target, From: f.From, To: f.To, Both: f.Both, Ready: f.Ready,
		Fault: fault.Fault{Kind: f.Kind, Groups: f.Groups, Fsync: s.Disk.Fsync, Fail: f.Fail, Skew: f.Skew.Time() - f.Back.Time(), Drift: f.Drift, Empty: f.EmptyDisk}}
	switch {
	case f.Kind == fault.Start:
		p.Fault.Kind = fault.Restart
	case f.Kind == fault.Flapping && f.From.Who != fault.Nobody:
		p.Fault.Kind, p.For = fault.Cut, 0
	case f.Kind == fault.Flapping:
		p.Fault.Kind, p.For = fault.Isolate, 0
	case f.Kind == fault.Cut && f.From.Who == fault.Nobody: // so that cases can set the kind alone
		p.From, p.Target = f.Target, fault.Target{}
	}
	if f.Kind == fault.Link {
		p.Fault.Keeps = set(&p.Fault.Delay, f.Delay, fault.KeepsDelay) | set(&p.Fault.Loss, f.Loss, fault.KeepsLoss) |
			set(&p.Fault.Duplicate, f.Duplicate, fault.KeepsDuplicate) | set(&p.Fault.Reorder, f.Reorder, fault.KeepsReorder) |
			set(&p.Fault.Bandwidth, f.Bandwidth, fault.KeepsBandwidth)
	}
	if f.Fsync != nil {
		p.Fault.Fsync = *f.Fsync
	}
	return p
}

// set gives a property of a link the value of a key. Without one the link keeps its own.
func set[T any](property, key *T, keeps fault.Keeps) fault.Keeps {
	if key == nil {
		return keeps
	}
	*property = *key
	return 0
}

// Next returns when the agenda wants to be called; zero: it is done.
func (a *agenda) Next() Time { return a.next }

func (a *agenda) lookAhead() {
	a.next = 0
	for _, s := range a.sources {
		a.next = sooner(a.next, s.Next())
	}
	for i := range a.waiting {
		a.next = sooner(a.next, max(a.waiting[i].look, 1))
	}
}

// Due returns the next fault that is due, if there is one; call it until there
// is none. sent is when the leader last sent its heartbeats.
func (a *agenda) Due(now, sent Time, v fault.View) (fault.Fault, bool) {
	defer a.lookAhead()
	heartbeat := a.cell.Settings.Raft.Heartbeat.Time()
	for i := 0; i < len(a.waiting); i++ {
		p := &a.waiting[i]
		switch {
		case p.look > now:
		case sent < p.plan.At:
			p.look = now + max(1, heartbeat/looks)
		default:
			p.plan.At = sent + Time(p.share*float64(heartbeat))
			a.sources = append(a.sources, a.begin(p.plan))
			a.waiting = append(a.waiting[:i], a.waiting[i+1:]...)
			i--
		}
	}
	for _, s := range a.sources {
		if f, ok := s.Due(now, v); ok {
			if f.Kind == fault.Partition && len(f.Nodes) > 0 {
				f.Groups, f.Nodes = a.cast(f.Groups, f.Nodes[0]), nil
			}
			return f, true
		}
	}
	return fault.Fault{}, false
}

// cast puts servers in the place of the numbers in groups: 1 is whom the first
// such partition was aimed at, and the others are 2, 3, ... in a drawn order, for
// the whole trial. Observers keep their numbers.
func (a *agenda) cast(groups [][]NodeID, first NodeID) (out [][]NodeID) {
	if a.roles == nil {
		a.roles = []NodeID{protocols.None, first}
		for _, i := range random.Stream(a.cell.Seed, a.trial, random.Schedule, 1<<32).Perm(a.cell.Settings.Cluster.Voters) {
			if id := NodeID(i + 1); id != first {
				a.roles = append(a.roles, id)
			}
		}
	}
	for _, g := range groups {
		g = slices.Clone(g)
		for i, role := range g {
			if int(role) < len(a.roles) {
				g[i] = a.roles[role]
			}
		}
		out = append(out, g)
	}
	return out
}
