package narrative

import (
	"fmt"
	"slices"

	"raftzab/internal/episode"
	"raftzab/protocols"
)

// stateAt returns the last fault up to a time, which has the state of the cluster.
func (t *teller) stateAt(at Time) *episode.Fault {
	for i, f := range slices.Backward(t.Faults) {
		if f.At <= at {
			return &t.Faults[i]
		}
	}
	return &episode.Fault{}
}

// handsOver reports whether the last fault up to a time lets the leader choose a successor.
func (t *teller) handsOver(at Time) bool {
	f := t.stateAt(at)
	hasExited := t.ExitsAtOnce && slices.Contains(f.Halted, f.Leader)
	return f.HandsOver && !hasExited
}

func (t *teller) isStray(id NodeID, at Time) bool { return slices.Contains(t.stateAt(at).Strays, id) }

// takesPart reports whether a server runs, and reaches a majority.
func (t *teller) takesPart(id NodeID, at Time) bool {
	return !t.isStray(id, at) && !slices.Contains(t.stateAt(at).Halted, id)
}

// leaderAt returns the last server that was known to lead before a time, or None.
func (t *teller) leaderAt(at Time) NodeID {
	f := t.stateAt(at)
	for _, e := range slices.Backward(t.Events) {
		if e.Kind == protocols.Activated && f.At <= e.At && e.At < at {
			return e.Node
		}
	}
	return f.Leader
}

// readerLostLeader reports whether the server of a stale read was with the majority, and its leader was not.
func (t *teller) readerLostLeader() bool {
	leader := t.leaderAt(t.From)
	isLost := func(f *episode.Fault) bool { return t.takesPart(t.Read.Server, f.At) && !t.takesPart(leader, f.At) }
	return t.while(isLost, span{interval: t.Interval}) != nil
}

// while returns a span for each part of a period in which the state of the faults satisfies a condition.
func (t *teller) while(holds func(*episode.Fault) bool, s span) (all []span) {
	for i := range t.Faults {
		state := between(t.Faults[i].At, t.To)
		if i+1 < len(t.Faults) {
			state.To = t.Faults[i+1].At
		}
		if part := state.Within(s.interval); part.Length() > 0 && holds(&t.Faults[i]) {
			all = append(all, span{part, s.cause, s.text})
		}
	}
	return all
}

func (t *teller) claimAll(spans []span) {
	for _, s := range spans {
		t.claim(s)
	}
}

// pausesOf returns the parts of a period in which a server was paused.
func (t *teller) pausesOf(id NodeID, period interval) []span {
	isPaused := func(f *episode.Fault) bool { return slices.Contains(f.Paused, id) }
	return t.while(isPaused, span{period, Pause, fmt.Sprintf("server %d was paused", id)})
}

// claimFaults claims the time in which the faults alone ruled out an end of the episode.
func (t *teller) claimFaults() {
	if t.Quantity != episode.StaleRead {
		hasNoQuorum := func(f *episode.Fault) bool { return f.HasNoQuorum }
		t.claimAll(t.while(hasNoQuorum, span{t.Interval, NoMajority, "no majority of the servers was running and connected"}))
		return
	}
	id, leader := t.Read.Server, t.leaderAt(t.From)
	if t.hasForgotten() {
		t.claim(span{t.Interval, Restart, fmt.Sprintf("server %d had applied the write, but lost its state in a restart, "+
			"and had not yet learned again which entries are committed", id)})
	}
	t.claimAll(t.pausesOf(id, t.Interval))
	isDown := func(f *episode.Fault) bool { return slices.Contains(f.Halted, id) }
	t.claimAll(t.while(isDown, span{t.Interval, CatchUp, fmt.Sprintf("server %d was down", id)}))
	cutOff := fmt.Sprintf("server %d was cut off from ", id)
	isStray := func(f *episode.Fault) bool { return slices.Contains(f.Strays, id) }
	t.claimAll(t.while(isStray, span{t.Interval, Cut, cutOff + "the majority, and could not learn of the write"}))
	isApart := func(f *episode.Fault) bool { return f.Separates(id, leader) && t.takesPart(leader, f.At) }
	t.claimAll(t.while(isApart, span{t.Interval, Cut, fmt.Sprint(cutOff, "the leader, server ", leader)}))
}

// hasForgotten reports whether the server of a stale read had once applied the write that it missed.
func (t *teller) hasForgotten() bool {
	step := t.latest(func(w *episode.Wait) bool { return w.Kind == episode.Reply && w.To == t.From })
	for step != nil && step.Applied == (protocols.EntryID{}) {
		step = step.After
	}
	return step != nil && t.Read.Applied.Less(step.Applied) && slices.ContainsFunc(t.Waits, func(w *episode.Wait) bool {
		return w.Node == t.Read.Server && w.To < t.To && !w.Applied.Less(step.Applied)
	})
}

// claimRest claims all time that is still free.
func (t *teller) claimRest() {
	t.claimAll(t.pausesOf(t.leaderAt(t.From), t.Interval))
	matters := func(w *episode.Wait) bool { return !t.isAboutOneServer || w.Node == t.Read.Server }
	for _, period := range t.free {
		isRefusal := func(w *episode.Wait) bool { return w.IsRefusal && period.From <= w.From && w.From < period.To }
		switch s := t.obstacle(period, matters); {
		case s.cause != "":
			t.claim(span{period, s.cause, "meanwhile " + s.text})
		case t.Quantity == episode.Stall && slices.ContainsFunc(t.Waits, isRefusal):
			t.claim(span{period, Refusal, "the servers refused the writes that they got"})
		case t.awaitsWorkload(period.To):
			t.claim(span{period, NextWrite, "the clients sent no write"})
		}
	}
	t.claim(span{t.Interval, Unexplained, "unexplained"})
}
