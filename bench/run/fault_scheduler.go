package run

import (
	"slices"
	"strconv"
	"strings"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/internal/trial/faultstate"
	"raftzab/protocols"
)

// A faultScheduler decides when the faults of a trial occur, and knows which of them are in force.
type faultScheduler struct {
	members   protocols.Members // the meters and the state refer to these
	state     faultstate.State
	plans     planSource
	repeating []repeatingSource // stall, flap and chaos, once they have begun
	next      Time              // cached result of Next, updated by the methods reset and Due
	cell      *Cell
	trial     int
	targets   targetPicker

	timeRand, targetRand random.Generator

	spans      []faultstate.Span // the scenario's faults with their times in this trial
	background []bool            // for each of these faults, whether it is in the background
	foreground faultstate.Filter // selects the other faults
	chosen     int               // number of the fault with measure = true, or -1

	// The field roles maps the numbers in a partition's groups to servers. It is nil until assignRoles draws
	// the mapping.
	roles []NodeID

	renumber bool // the plans still wait for the swap of cluster.leader_first
}

// A faultSource produces faults. Next returns when to call Due, or 0 if the source has ended. Due returns one
// fault per call, until no more are due.
type faultSource interface {
	Next() Time
	Due(now Time, v fault.View) (fault.Fault, bool)
}

// A repeatingSource produces the faults and repairs of one fault of the scenario.
type repeatingSource struct {
	faultSource
	owner int
}

// reset draws the fault times for a trial.
func (fs *faultScheduler) reset(c *Cell, trial int) {
	s, rng := &c.Settings, fs.timeRand.Start(c.Seed, trial, random.Schedule, 2)
	if fs.cell != c || s.ChangesMembers() {
		fs.members, fs.targets.servers, fs.targets.spares = s.members(), s.serverIDs(), s.spareIDs()
	}
	fs.cell, fs.trial, fs.roles, fs.renumber = c, trial, nil, s.Cluster.LeaderFirst
	fs.resetState(s)
	fs.targets.members, fs.targets.state, fs.targets.rng = &fs.members, &fs.state, fs.targetRand.Start(c.Seed, trial, random.Schedule, 1)
	fs.plans = planSource{targets: &fs.targets, heartbeat: s.Raft.Heartbeat.Time(), plans: fs.plans.plans[:0], events: fs.plans.events[:0]}
	fs.repeating, fs.spans = fs.repeating[:0], fs.spans[:0]
	for i := range s.Faults {
		spec := &s.Faults[i]
		p := pendingPlan{Plan: faultPlan(spec, s), owner: i}
		p.At = spec.At.Draw(rng)
		fs.spans = append(fs.spans, faultstate.SpanOf(spec.Kind, spec.Fail, spec.Drift, p.At, spec.For.Time()))
		if spec.Phase != "" {
			p.awaitsHeartbeat, p.share = s.Cluster.Voters > 1, rng.Float64() // a single voter has no followers
		}
		if spec.CaughtUp && spec.Kind != fault.Rolling {
			p.Ready, p.catchUp = true, new(catchUpWatch)
		}
		fs.plans.add(p)
	}
	fs.chosen = slices.IndexFunc(s.Faults, func(f FaultSpec) bool { return f.Measure })
	fs.background = faultstate.InBackground(fs.spans, fs.background)
	if fs.foreground == nil {
		fs.foreground = func(owner int) bool { return !fs.inBackground(owner) }
	}
	fs.updateNext()
}

// setMembers records a committed change.
func (fs *faultScheduler) setMembers(c protocols.Configuration) {
	fs.members, fs.roles, fs.targets.spares = c.Members(), nil, slices.DeleteFunc(fs.targets.spares, c.IsMember)
}

// resetState records what holds from the start of a trial. The drivers apply these settings themselves.
func (fs *faultScheduler) resetState(s *Settings) {
	fs.state.Reset(&fs.members, s.serverCount(), len(s.Faults))
	for _, f := range s.clockFaults() {
		fs.state.Apply(&faultstate.Event{Fault: f, Owner: faultstate.Initial}, nil)
	}
	if len(s.Cluster.Absent) > 0 {
		fs.state.Apply(&faultstate.Event{Fault: fault.Fault{Kind: fault.Crash, Nodes: s.Cluster.Absent}, Owner: faultstate.Initial}, nil)
	}
}

// inBackground reports whether a fault of the scenario is a background fault. The chosen fault never is.
func (fs *faultScheduler) inBackground(owner int) bool {
	return owner != fs.chosen && fs.background[owner]
}

// hasForegroundLeft reports whether a fault that is not in the background has yet to begin.
func (fs *faultScheduler) hasForegroundLeft() bool {
	return slices.ContainsFunc(fs.plans.plans, func(p pendingPlan) bool { return !fs.inBackground(p.owner) })
}

// waitsForReady reports whether a fault with ready = true has yet to begin.
func (fs *faultScheduler) waitsForReady() bool {
	return slices.ContainsFunc(fs.plans.plans, func(p pendingPlan) bool { return p.Ready })
}

// idleFaults returns the numbers of the faults that have had no effect, separated by spaces.
func (fs *faultScheduler) idleFaults() string {
	var numbers []string
	for i := range fs.spans {
		if !fs.state.HadEffect(i) {
			numbers = append(numbers, strconv.Itoa(i))
		}
	}
	return strings.Join(numbers, " ")
}

// faultPlan converts a fault of the scenario to a plan. The caller must set the time of the plan.
func faultPlan(f *FaultSpec, s *Settings) fault.Plan {
	p := fault.Plan{For: f.For.Time(), Target: f.Target, From: f.From, To: f.To, Both: f.Both, Ready: f.Ready && f.Kind != fault.Add,
		Fault: fault.Fault{Kind: f.Kind, Groups: f.Groups, Fsync: s.Disk.Fsync, Fail: f.Fail, Skew: f.Skew.Time() - f.Back.Time(), Drift: f.Drift, Empty: f.EmptyDisk}}
	switch {
	case f.Kind == fault.Start:
		p.Fault.Kind = fault.Restart
	case f.Kind == fault.Flapping && f.From.Who != fault.Nobody:
		p.Fault.Kind, p.For = fault.Cut, 0
	case f.Kind == fault.Flapping:
		p.Fault.Kind, p.For = fault.Isolate, 0
	case (f.Kind == fault.Cut || f.Kind == fault.Reset) && f.From.Who == fault.Nobody:
		// These faults may name their senders as the target. So the cases of a scenario can differ only in the kind.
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
	fs.next = fs.plans.Next()
	for _, s := range fs.repeating {
		fs.next = earlierTime(fs.next, s.Next())
	}
}

// Due returns the next fault that is due, if any. Call it until it returns false. The argument sent is the
// time of the leader's last heartbeats. At one instant, faults first end, then repeat, and then begin.
func (fs *faultScheduler) Due(now, sent Time, v fault.View) (faultstate.Event, bool) {
	defer fs.updateNext()
	if fs.renumber {
		fs.renumber = false
		fs.plans.renumber(swap(fault.LeaderOf(&fs.members, v)))
	}
	for {
		if e, ok := fs.plans.dueEvent(now); ok {
			if e.Late && !fs.state.InForce(e.Owner) {
				continue // the partition has already ended
			}
			return e, true
		}
		for _, s := range fs.repeating {
			if f, ok := s.Due(now, v); ok {
				return faultstate.Event{Fault: f, Owner: s.owner, Private: true}, true
			}
		}
		p, ok := fs.plans.duePlan(now, sent, v)
		if !ok {
			return faultstate.Event{}, false
		}
		if fs.beginRepeating(&p, now) {
			continue
		}
		e := fs.plans.begin(&p, now)
		if e.Kind == fault.Partition {
			fs.drawPartition(&e, now)
		}
		return e, true
	}
}

// beginRepeating starts the sources of a stall, a flap, a chaos or a rolling restart. It reports false for other faults.
func (fs *faultScheduler) beginRepeating(p *pendingPlan, now Time) bool {
	switch c := fs.cell; c.Settings.Faults[p.owner].Kind {
	case fault.Chaotic:
		fs.repeating = append(fs.repeating, repeatingSource{c.newChaosSource(p.owner, fs.trial, now, &fs.state), p.owner})
	case fault.Flapping:
		fs.repeating = append(fs.repeating, repeatingSource{c.newFlapSource(p.owner, fs.trial, now, p.Fault), p.owner})
	case fault.Rolling:
		fs.repeating = append(fs.repeating, repeatingSource{fs.newRollingSource(p.owner, now), p.owner})
	case fault.Stalling:
		for _, source := range c.newStallSources(p.owner, fs.trial, now, p.Target) {
			fs.repeating = append(fs.repeating, repeatingSource{source, p.owner})
		}
	default:
		return false
	}
	return true
}
