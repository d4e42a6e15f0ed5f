package run

import (
	"math/rand/v2"
	"slices"

	"raftzab/bench/fault"
	"raftzab/internal/faultstate"
)

// A planSource injects the faults that occur once, and ends them when their duration is over.
type planSource struct {
	targets *targetPicker
	plans   []pendingPlan // faults that have not begun, in order of time
	events  []timedEvent  // ends of faults, and second directions, in order of time
}

type pendingPlan struct {
	fault.Plan
	owner   int
	retryAt Time // time of the next attempt, if the plan is waiting
}

func (p *pendingPlan) dueAt() Time { return max(p.At, p.retryAt, 1) }

type timedEvent struct {
	at Time
	faultstate.Event
}

// retryInterval is the time between two attempts to begin a fault that waits.
const retryInterval = Time(1_000_000)

func (s *planSource) add(p fault.Plan, owner int) {
	i := len(s.plans)
	for i > 0 && s.plans[i-1].At > p.At {
		i--
	}
	s.plans = slices.Insert(s.plans, i, pendingPlan{Plan: p, owner: owner})
}

func (s *planSource) queue(at Time, e faultstate.Event) {
	i := len(s.events)
	for i > 0 && s.events[i-1].at > at {
		i--
	}
	s.events = slices.Insert(s.events, i, timedEvent{at, e})
}

// nextPlan returns the index of the plan that is due first, and its time. The time is 0 if no plan is left.
func (s *planSource) nextPlan() (first int, at Time) {
	for i := range s.plans {
		if due := s.plans[i].dueAt(); at == 0 || due < at {
			first, at = i, due
		}
	}
	return first, at
}

// Next returns when to call Due next, or 0 if the source has ended.
func (s *planSource) Next() Time {
	_, at := s.nextPlan()
	if len(s.events) > 0 {
		return earlierTime(at, s.events[0].at)
	}
	return at
}

// Due returns the next event that is due, if any. At the same instant, faults end before others begin.
func (s *planSource) Due(now Time, v fault.View) (faultstate.Event, bool) {
	for {
		i, at := s.nextPlan()
		if len(s.events) > 0 && s.events[0].at <= now && (at == 0 || s.events[0].at <= at) {
			e := s.events[0].Event
			s.events = slices.Delete(s.events, 0, 1)
			return e, true
		}
		if at == 0 || at > now {
			return faultstate.Event{}, false
		}
		if f, ok := s.resolve(i, v); ok {
			return s.begin(i, f, now), true
		}
		s.plans[i].retryAt = now + retryInterval
	}
}

// resolve chooses the targets of the i-th plan. It reports false if the plan must wait. All plans before
// the i-th are waiting.
func (s *planSource) resolve(i int, v fault.View) (fault.Fault, bool) {
	p := &s.plans[i]
	behindReady := slices.ContainsFunc(s.plans[:i], func(o pendingPlan) bool { return o.Ready })
	isRepair := (&faultstate.Event{Fault: p.Fault}).IsRepair()
	if behindReady && !isRepair || p.Ready && !s.targets.allServe(v) {
		return fault.Fault{}, false
	}
	f, ok := s.targets.pick(&p.Plan, v)
	tooEarly := ok && isRepair && i > 0 && !s.targets.state.WouldChange(&f) // it may be meant for a waiting fault
	return f, ok && !tooEarly
}

// begin removes the i-th plan, and queues its second direction and its end.
func (s *planSource) begin(i int, f fault.Fault, now Time) faultstate.Event {
	p := s.plans[i]
	s.plans = slices.Delete(s.plans, i, i+1)
	for j := range s.plans {
		s.plans[j].retryAt = 0 // the plans that waited behind p can try at once
	}
	queueEnd := func(f fault.Fault) {
		if undo, ok := f.Undo(); ok && p.For > 0 {
			s.queue(now+p.For, faultstate.Event{Fault: undo, Owner: p.owner, Private: true})
		}
	}
	queueEnd(f)
	if p.Both {
		s.queue(max(p.At, 1), faultstate.Event{Fault: reversed(f), Owner: p.owner})
		queueEnd(reversed(f))
	}
	return faultstate.Event{Fault: f, Owner: p.owner}
}

// reversed returns a network fault for the opposite direction.
func reversed(f fault.Fault) fault.Fault {
	f.From, f.To = f.To, f.From
	return f
}

// A targetPicker chooses the servers that a fault hits.
type targetPicker struct {
	voters, observers int
	rng               *rand.Rand
	state             *faultstate.State
}

// maxDraws limits the attempts to find a random target on which a fault has an effect.
const maxDraws = 32

// pick returns the fault of a plan with its servers. It reports false if there are no suitable servers now.
func (t *targetPicker) pick(p *fault.Plan, v fault.View) (chosen fault.Fault, found bool) {
	for range maxDraws {
		f := p.Fault
		if p.Target.Who != fault.Nobody {
			f.Nodes = p.Target.Among(t.voters, t.observers, v, t.rng)
		}
		if p.From.Who != fault.Nobody {
			f.From = p.From.Among(t.voters, t.observers, v, t.rng)
			f.To = t.receivers(p.To, f.From, v)
		}
		switch {
		case p.Target.Who != fault.Nobody && len(f.Nodes) == 0, p.From.Who != fault.Nobody && (len(f.From) == 0 || len(f.To) == 0):
			return chosen, found
		case len(f.From) == 1 && slices.Equal(f.From, f.To): // a server has no link to itself
		case t.state.WouldChange(&f):
			return f, true
		case !found:
			chosen, found = f, true
		}
	}
	return chosen, found
}

// receivers resolves the key "to". Without the key, the receivers are all servers except the senders.
func (t *targetPicker) receivers(to fault.Target, from []NodeID, v fault.View) (ids []NodeID) {
	if to.Who != fault.Nobody {
		return to.Among(t.voters, t.observers, v, t.rng)
	}
	for id := NodeID(1); int(id) <= t.voters+t.observers; id++ {
		if !slices.Contains(from, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// allServe reports whether all servers are running and active.
func (t *targetPicker) allServe(v fault.View) bool {
	for id := NodeID(1); int(id) <= t.voters+t.observers; id++ {
		if status, up := v.Status(id); !up || !status.Active {
			return false
		}
	}
	return true
}
