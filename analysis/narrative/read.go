package narrative

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/internal/episode"
)

func (t *teller) claimRead() {
	t.claimAbsence()
	if f := t.hidingFault(); f != nil {
		t.claim(span{between(t.From, f.At), Unannounced, "the leader's commit had not yet reached the server"})
	}
	t.follow(t.nextApplied())
	if !t.isAboutOneServer {
		t.claimNoMajority()
		t.claimElection(t.endOfElection())
	}
	for _, period := range t.free {
		t.claim(t.obstacles(period, t.Read.Server, []NodeID{t.leaderAt(period.From + 1)}, 0)...)
	}
	t.claimNoMajority()
	for _, period := range t.free { // a longer time must have had another reason, and nothing shows when that began
		if followsCommit := period.From == t.From || period.From == t.endOfElection(); followsCommit && period.Length() <= t.notice() {
			t.claim(span{period, Unannounced, "the leader's commit had not yet reached the server"})
		}
	}
	t.claimReturns()
}

// notice returns how long a commit can need to reach a healthy follower. Zab's leader sends it at once.
func (t *teller) notice() Time {
	if t.protocol == "zab" {
		return t.limits.exchange
	}
	return t.limits.heartbeat + t.limits.exchange
}

// claimAbsence claims the time in which the faults alone kept the write from the server.
func (t *teller) claimAbsence() {
	id, leader := t.Read.Server, t.leaderAt(t.From)
	server := fmt.Sprint("server ", id)
	isOutside := func(f *episode.Fault) bool { return t.protocol == "raft" && !f.Members.IsMember(id) } // a spare of Zab follows

	// A server that lacks a majority only because the others have stopped is not cut off.
	isStray := func(f *episode.Fault) bool {
		hasServer := func(pair [2]NodeID) bool { return slices.Contains(pair[:], id) }
		return slices.Contains(f.Strays, id) && slices.ContainsFunc(f.Apart, hasServer)
	}
	isApart := func(f *episode.Fault) bool { return f.Separates(id, leader) && takesPart(leader, f) }
	absences := slices.Concat(
		t.while(isOutside, span{t.Interval, NoMember, server + " was not a member"}),
		t.pausesOf(id, t.Interval), t.downtimeOf(id, t.Interval),
		t.while(isStray, span{t.Interval, Cut, server + " was cut off from the majority, and could not learn of the write"}),
		t.while(isApart, span{t.Interval, Cut, fmt.Sprint(server, " was cut off from the leader, server ", leader)}))
	if t.hasForgotten() {
		back := slices.MaxFunc(absences, func(a, b span) int { return cmp.Compare(a.To, b.To) }).To
		t.claim(span{between(t.From, back), Restart, server + " had applied the write, but lost its state in a restart, " +
			"and had not yet learned again which entries are committed"})
	}
	t.claim(absences...)
}

func (t *teller) hasForgotten() bool {
	return t.Read.WasApplied && t.hasCrashed(t.Read.Server, t.From, t.To)
}

// claimReturns claims the time after an absence of the server. Retries double their intervals while it is away, so one of them
// comes within the length of the absence.
func (t *teller) claimReturns() {
	id := t.Read.Server
	isAway := func(f *episode.Fault) bool {
		return !takesPart(id, f) || !f.Members.IsMember(id) || f.Separates(id, t.leaderAt(t.From))
	}
	for _, away := range t.while(isAway, span{interval: between(0, t.To)}) {
		after := firstOf(between(away.To, t.To), away.Length()+t.limits.silence)
		t.claim(span{after, CatchUp, fmt.Sprintf("server %d was back, but had not yet caught up", id)})
	}
}

// lossOfLeader returns the first state in which the server of a stale read was with the majority, and its leader was not.
func (t *teller) lossOfLeader() *episode.Fault {
	leader := t.leaderAt(t.From)
	isLost := func(f *episode.Fault) bool { return takesPart(t.Read.Server, f) && t.isLost(leader, f) }
	if parts := t.while(isLost, span{interval: t.Interval}); parts != nil {
		return t.stateAt(parts[0].From)
	}
	return nil
}

// readerLostLeader reports whether the server of a stale read was with the majority when its leader failed or stepped down.
func (t *teller) readerLostLeader() bool {
	return t.lossOfLeader() != nil || t.hasCrashed(t.leaderAt(t.From), t.From, t.To) && !t.isStray(t.Read.Server, t.To) ||
		slices.ContainsFunc(t.Events, func(e episode.Event) bool {
			return e.At >= t.From && t.stepsDown(e) && !t.isStray(e.Node, e.At) && takesPart(t.Read.Server, t.stateAt(e.At))
		})
}

// hidingFault returns the fault that removed the leader before its commit had to have reached the server. It returns nil if the
// leader had sent the commit after all, or if a fault was slowing the server down.
func (t *teller) hidingFault() *episode.Fault {
	f, id, leader := t.lossOfLeader(), t.Read.Server, t.leaderAt(t.From)
	before := t.stateAt(t.From)
	if f == nil || f.At > t.From+t.notice() || !takesPart(id, before) || before.Slowed[id] > t.limits.unusual {
		return nil
	}
	if w := t.nextApplied(); w != nil && w.Kind == episode.Message && w.Peer == leader && w.From <= f.At {
		return nil
	}
	return f
}

// nextApplied returns the first step after a stale read in which its server applied an entry, or nil.
func (t *teller) nextApplied() (first *episode.Wait) {
	for _, w := range t.Waits {
		if w.Node == t.Read.Server && t.Read.Applied.Less(w.Applied) && w.To >= t.To && (first == nil || w.To < first.To) {
			first = w
		}
	}
	return first
}

// lack says why the server of a stale read lacked the write.
func (t *teller) lack() string {
	if t.Quantity != episode.StaleRead {
		return ""
	}
	main, why := t.times()[0].Cause, "it was behind the leader"
	switch {
	case t.hasForgotten():
		why = "it had applied the write, but lost it in a restart"
	case t.hidingFault() != nil && !t.hidingFault().Members.IsVoter(t.leaderAt(t.From)):
		why = "the leader was removed before it had announced the commit to this server"
	case t.hidingFault() != nil:
		why = "the leader failed before it had announced the commit to this server"
	case main == Restart:
		why = "it was down"
	case main == NoMember:
		why = "it was not a member"
	case main == Cut, main == BackOff:
		why = "it had been cut off"
	case main == Pause:
		why = "a pause held the write up"
	case main == Unannounced, main == Heartbeat, main == NextWrite, main == Delay:
		why = "the leader's commit had not yet reached it"
	case main == NoMajority:
		why = "no leader had a majority"
	case main == Unexplained:
		why = "the events do not show"
	}
	return fmt.Sprintf("why server %d lacked the write: %s", t.Read.Server, why)
}
