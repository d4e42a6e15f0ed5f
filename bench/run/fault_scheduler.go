package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/protocols"
)

// An agenda has the faults of a trial: a schedule of those whose times are known, and those that
// wait for the leader's heartbeats.
type faultScheduler struct {
	sources  []faultSource
	waiting  []phasedFault
	next     Time // changes only in Due
	cell     *Cell
	trial    int
	plans    []fault.Plan
	schedule fault.Schedule // of plans
	rng      random.Generator
	roles    []NodeID // by number in a partition with a target; nil: not drawn yet
}

// A source of faults is called at Next, when it is not zero, and then tells one
// after the other until there is none.
type faultSource interface {
	Next() Time
	Due(now Time, v fault.View) (fault.Fault, bool)
}

// A phased fault waits, from the time of its plan on, for the leader to send
// its heartbeats, and fires a share of a heartbeat interval later.
type phasedFault struct {
	plan     fault.Plan
	share    float64
	nextPoll Time // when to look next whether they were sent
}

// looks is how often a heartbeat interval is looked at for the heartbeats: a
// fault is late by one part in so many at most.
const pollsPerHeartbeat = 1000

// reset makes the agenda of a trial.
func (fs *faultScheduler) reset(c *Cell, trial int) {
	s, rng := &c.Settings, fs.rng.Start(c.Seed, trial, random.Schedule, 2)
	fs.cell, fs.trial, fs.roles = c, trial, nil
	fs.sources, fs.waiting, fs.plans = fs.sources[:0], fs.waiting[:0], fs.plans[:0]
	for i := range s.Faults {
		p := faultPlan(&s.Faults[i], s)
		p.At = s.Faults[i].At.Draw(rng)
		switch {
		case p.Fault.Kind == fault.Chaotic:
			fs.sources = append(fs.sources, c.newChaosSource(i, trial, p.At))
		case s.Faults[i].Kind == fault.Flapping:
			fs.sources = append(fs.sources, c.newFlapSource(i, trial, p.At, fs.scheduleOf(p)))
		case s.Faults[i].Kind == fault.Stalling:
			fs.sources = append(fs.sources, c.newStallSources(i, trial, p.At)...)
		case s.Faults[i].Phase == "":
			fs.plans = append(fs.plans, p)
		default:
			fs.waiting = append(fs.waiting, phasedFault{p, rng.Float64(), p.At})
		}
	}
	fs.schedule.Reset(fs.plans, s.Cluster.Voters, c.Seed, trial)
	fs.sources = append(fs.sources, fs.schedule.Observers(s.Cluster.Observers))
	fs.updateNext()
}

// begin returns the schedule of one plan.
func (fs *faultScheduler) scheduleOf(p fault.Plan) *fault.Schedule {
	c := &fs.cell.Settings.Cluster
	return fault.NewSchedule([]fault.Plan{p}, c.Voters, fs.cell.Seed, fs.trial).Observers(c.Observers)
}

// plan is a fault of the scenario without its time.
func faultPlan(f *FaultSpec, s *Settings) fault.Plan {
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
		p.Fault.Keeps = setOrKeep(&p.Fault.Delay, f.Delay, fault.KeepsDelay) | setOrKeep(&p.Fault.Loss, f.Loss, fault.KeepsLoss) |
			setOrKeep(&p.Fault.Duplicate, f.Duplicate, fault.KeepsDuplicate) | setOrKeep(&p.Fault.Reorder, f.Reorder, fault.KeepsReorder) |
			setOrKeep(&p.Fault.Bandwidth, f.Bandwidth, fault.KeepsBandwidth)
	}
	if f.Fsync != nil {
		p.Fault.Fsync = *f.Fsync
	}
	return p
}

// set gives a property of a link the value of a key. Without one the link keeps its own.
func setOrKeep[T any](property, key *T, keeps fault.Keeps) fault.Keeps {
	if key == nil {
		return keeps
	}
	*property = *key
	return 0
}

// Next returns when the agenda wants to be called; zero: it is done.
func (fs *faultScheduler) Next() Time { return fs.next }

func (fs *faultScheduler) updateNext() {
	fs.next = 0
	for _, s := range fs.sources {
		fs.next = sooner(fs.next, s.Next())
	}
	for i := range fs.waiting {
		fs.next = sooner(fs.next, max(fs.waiting[i].nextPoll, 1))
	}
}

// Due returns the next fault that is due, if there is one; call it until there
// is none. sent is when the leader last sent its heartbeats.
func (fs *faultScheduler) Due(now, sent Time, v fault.View) (fault.Fault, bool) {
	defer fs.updateNext()
	heartbeat := fs.cell.Settings.Raft.Heartbeat.Time()
	for i := 0; i < len(fs.waiting); i++ {
		p := &fs.waiting[i]
		switch {
		case p.nextPoll > now:
		case sent < p.plan.At:
			p.nextPoll = now + max(1, heartbeat/pollsPerHeartbeat)
		default:
			p.plan.At = sent + Time(p.share*float64(heartbeat))
			fs.sources = append(fs.sources, fs.scheduleOf(p.plan))
			fs.waiting = append(fs.waiting[:i], fs.waiting[i+1:]...)
			i--
		}
	}
	for _, s := range fs.sources {
		if f, ok := s.Due(now, v); ok {
			if f.Kind == fault.Partition && len(f.Nodes) > 0 {
				f.Groups, f.Nodes = fs.assignRoles(f.Groups, f.Nodes[0]), nil
			}
			return f, true
		}
	}
	return fault.Fault{}, false
}

// cast puts servers in the place of the numbers in groups: 1 is whom the first
// such partition was aimed at, and the others are 2, 3, ... in a drawn order, for
// the whole trial. Observers keep their numbers.
func (fs *faultScheduler) assignRoles(groups [][]NodeID, first NodeID) (out [][]NodeID) {
	if fs.roles == nil {
		fs.roles = []NodeID{protocols.None, first}
		for _, i := range random.Stream(fs.cell.Seed, fs.trial, random.Schedule, 1<<32).Perm(fs.cell.Settings.Cluster.Voters) {
			if id := NodeID(i + 1); id != first {
				fs.roles = append(fs.roles, id)
			}
		}
	}
	for _, g := range groups {
		g = slices.Clone(g)
		for i, role := range g {
			if int(role) < len(fs.roles) {
				g[i] = fs.roles[role]
			}
		}
		out = append(out, g)
	}
	return out
}
