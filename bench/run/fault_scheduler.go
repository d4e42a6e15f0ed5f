package run

import (
	"slices"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/protocols"
)

// A faultScheduler decides when the faults of a trial occur. The times of most faults are known in advance.
// The other faults wait for a heartbeat of the leader.
type faultScheduler struct {
	sources  []faultSource
	waiting  []phasedFault
	next     Time // cached result of Next, updated by the methods reset and Due
	cell     *Cell
	trial    int
	plans    []fault.Plan
	schedule fault.Schedule // runs the plans, which are the faults with known times
	rng      random.Generator

	// The field roles maps the numbers in a partition's groups to servers. It is nil until assignRoles draws
	// the mapping.
	roles []NodeID
}

// A faultSource produces faults. Next returns when to call Due, or 0 if the source has ended. Due returns one
// fault per call, until no more are due.
type faultSource interface {
	Next() Time
	Due(now Time, v fault.View) (fault.Fault, bool)
}

// A phasedFault is a fault that waits for the leader's first heartbeat after the planned time. The fault
// occurs after a further delay, which is a random share of the heartbeat interval.
type phasedFault struct {
	plan     fault.Plan
	share    float64
	nextPoll Time // when to check again for the heartbeat
}

// pollsPerHeartbeat is the number of checks for a heartbeat in one heartbeat interval. A phased fault is late
// by at most the time between two checks.
const pollsPerHeartbeat = 1000

// reset draws the fault times for a trial.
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

// scheduleOf returns a schedule that contains only p.
func (fs *faultScheduler) scheduleOf(p fault.Plan) *fault.Schedule {
	c := &fs.cell.Settings.Cluster
	return fault.NewSchedule([]fault.Plan{p}, c.Voters, fs.cell.Seed, fs.trial).Observers(c.Observers)
}

// faultPlan converts a fault of the scenario to a plan. The caller must set the time of the plan.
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
	case f.Kind == fault.Cut && f.From.Who == fault.Nobody:
		// A cut may name its senders as the target. So the cases of a scenario can differ only in the kind.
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

// setOrKeep sets one property of a link fault. If the scenario has a value for the key, setOrKeep copies the
// value and returns 0. Otherwise it returns the flag keeps, which leaves the link's property unchanged.
func setOrKeep[T any](property, key *T, keeps fault.Keeps) fault.Keeps {
	if key == nil {
		return keeps
	}
	*property = *key
	return 0
}

// Next returns when to call Due next, or 0 if no fault remains.
func (fs *faultScheduler) Next() Time { return fs.next }

func (fs *faultScheduler) updateNext() {
	fs.next = 0
	for _, s := range fs.sources {
		fs.next = earlierTime(fs.next, s.Next())
	}
	for i := range fs.waiting {
		fs.next = earlierTime(fs.next, max(fs.waiting[i].nextPoll, 1))
	}
}

// Due returns the next fault that is due, if any. Call it until it returns false. The argument sent is the
// time of the leader's last heartbeats.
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

// assignRoles replaces the numbers in a partition's groups with server IDs. The number 1 stands for the
// target. The numbers 2, 3, ... stand for the other voters in random order. Observers keep their numbers.
//
// The first call in a trial fixes the mapping, so later partitions do not change it.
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
