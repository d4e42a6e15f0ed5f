package generated

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// This file computes the longest wait, the rounds and the failed pre-votes from the words of docs/measurement.md. It looks at
// the whole trace for each question, and shares no idea with the meters, which must get by with one pass.

// A write is a successful write of a probe.
type write struct{ sent, acknowledged Time }

func (h *history) probeCount() int {
	if h.ChangesMembers() {
		return h.servers.size()
	}
	return h.Cluster.Voters
}

// probeDue returns when a probe's request was due, or never for that of another client. The probes take turns at even distances.
func (h *history) probeDue(e *trace.Event) Time {
	n := Time(h.probeCount())
	if !h.probed || Time(e.Client) > n {
		return never
	}
	var session, number Time
	fmt.Sscanf(e.ID, "%d.%d", &session, &number)
	return h.probeStart + h.Probe.Interval.Time()*((number-1)*n+session-1)/n
}

// probeWrites returns the successful writes.
func (h *history) probeWrites() (all []write) {
	if h.writes != nil {
		return h.writes
	}
	for _, e := range h.events {
		if e.Kind == trace.Reply && strings.Contains(e.Text, " ok ") && h.probeDue(&e) != never {
			all = append(all, write{h.probeDue(&e), e.At})
		}
	}
	h.writes = all
	return all
}

// waitAt returns the time from t until the first success of a write that was sent at t or later, or never.
func waitAt(t Time, writes []write) Time {
	if i := slices.IndexFunc(writes, func(w write) bool { return w.sent >= t }); i >= 0 {
		return writes[i].acknowledged - t
	}
	return never
}

// checkLongestWait checks the greatest wait from the first fault on.
func (h *history) checkLongestWait(row *results.Trial, firstFault Time, killsLeader bool) error {
	got := row.State("longest_wait_ms")
	if row.Value("longest_wait_ms") == nil || row.LeftOut() != "" || !h.probed {
		return nil
	}
	end := h.end // the trial has run until a poll soon afterwards
	mayGiveUp := h.AwaitRecovery && (h.isHopeless() || h.ChangesMembers())
	if row.Outcome == results.Censored && !mayGiveUp { // stopped servers have no events
		end = h.Limit.Time()
	}
	isComplete := killsLeader || h.AwaitRecovery && (h.isCalm() || h.ChangesMembers())
	if h.Observe > 0 {
		end = min(firstFault+h.Observe.Time(), h.Limit.Time())
		isComplete = firstFault+h.Observe.Time() <= h.Limit.Time()
	}
	writes := slices.DeleteFunc(slices.Clone(h.probeWrites()), func(w write) bool { return w.acknowledged > end })
	starts := []Time{firstFault} // a wait is longest just after a write was sent
	for _, w := range writes {
		if w.sent >= firstFault {
			starts = append(starts, w.sent+1)
		}
	}
	var ended, open Time
	for _, t := range starts {
		if wait := waitAt(t, writes); wait != never {
			ended = max(ended, wait)
		} else {
			open = max(open, end-t)
		}
	}
	want, slack := inMilliseconds(max(ended, open)), 0.0011
	if h.Observe == 0 {
		slack = max(slack, inMilliseconds(open+h.timeout()+h.Probe.Interval.Time())-want)
	}
	if mayGiveUp { // checkStory checks the end of such a trial
		slack = max(slack, inMilliseconds(open+h.Limit.Time()-end)-want+0.0011)
	}
	silence, slowest := end-firstFault, Time(0)
	for _, w := range writes {
		silence, slowest = min(silence, end-w.acknowledged), max(slowest, w.acknowledged-w.sent)
	}
	endsInGap := h.Observe > 0 && silence > 2*h.Probe.Interval.Time()
	endsInOutage := endsInGap && silence > max(Time(250*ms), 2*slowest)
	mustBeOpen := !isComplete || open > ended || endsInOutage
	mayBeOpen := mustBeOpen || endsInGap || got.Low > want || row.Outcome == results.Censored ||
		h.AwaitRecovery && (h.reachesLimit() || h.ChangesMembers())
	switch {
	case endsInOutage && row.Settled == results.Stable:
		return fmt.Errorf("settled is stable, but no write succeeded in the last %v", silence)
	case !(got.Low >= want-0.0011 && got.Low <= want+slack):
		return fmt.Errorf("longest_wait_ms is %v, but the trace gives %v", got, want)
	case isOpen(got) && !mayBeOpen, !isOpen(got) && (mustBeOpen || got.Low > want+0.0011):
		return fmt.Errorf("longest_wait_ms is %v; the longest write stall that ended is %v, and the open one %v", got, ended, open)
	}
	return nil
}

// onlyKills reports whether the only fault of the scenario has stopped a leader, and no other server.
func (h *history) onlyKills(leader NodeID) bool {
	if len(h.Faults) != 1 || len(h.changes) == 0 || leader == 0 {
		return false
	}
	f := h.Faults[0]
	isFinal := (f.Kind == fault.Crash || f.Kind == fault.PowerOff) && f.For == 0
	return isFinal && h.changes[0].state.down&^setOf(h.Cluster.Absent...) == setOf(leader)
}

// An election has the events of a trial up to the activation of a new leader.
type election struct {
	*history
	events   []trace.Event
	from     Time // the fault
	oldEpoch uint64
	winner   *trace.Event
	votersAt func(Time) set
}

func (h *history) newElection(from Time, oldEpoch uint64, winner *trace.Event, votersAt func(Time) set) *election {
	end := slices.IndexFunc(h.events, func(e trace.Event) bool { return e.Type == winner.Type && e.Epoch == winner.Epoch })
	events := slices.DeleteFunc(slices.Clone(h.events[:end]), func(e trace.Event) bool {
		return !is(&e, protocols.RoleChanged, protocols.RoundBegan, protocols.VoteCast, protocols.VoteRefused, protocols.Elected) &&
			e.Type != "PreVoteBegan"
	})
	return &election{h, events, from, oldEpoch, winner, votersAt}
}

func is(e *trace.Event, kinds ...protocols.EventKind) bool {
	return slices.ContainsFunc(kinds, func(k protocols.EventKind) bool { return e.Type == k.String() })
}

func isAnswer(e *trace.Event) bool {
	return is(e, protocols.VoteCast, protocols.VoteRefused) && e.Node != e.Peer
}

func endsCandidacy(e *trace.Event) bool {
	return is(e, protocols.RoleChanged) && !strings.HasPrefix(e.Text, "is candidate")
}

// reachesMajority reports whether the faults let the server of an event reach a majority.
func (x *election) reachesMajority(e *trace.Event) bool {
	v, voters := x.views[e.Order], x.votersAt(e.At)
	v.down |= v.failing // such a server cannot store a vote
	return v.reaches(e.Node, voters).size() > voters.size()/2
}

// isAlone reports whether the server of the i-th event has campaigned without a majority, and has had no contact since.
func (x *election) isAlone(i int) bool {
	id := x.events[i].Node
	for _, e := range slices.Backward(x.events[:i]) {
		switch {
		case isAnswer(&e) && (e.Node == id || e.Peer == id), e.Node == id && endsCandidacy(&e):
			return false
		case e.Node == id && is(&e, protocols.RoundBegan) && !x.reachesMajority(&e):
			return true
		}
	}
	return false
}

// countsSince returns from when the campaign counts that the i-th event begins, or never.
func (x *election) countsSince(i int) Time {
	began := &x.events[i]
	if !x.reachesMajority(began) {
		return never
	}
	if !x.isAlone(i) {
		return began.At
	}
	for _, e := range x.events[i+1:] {
		switch {
		case e.Node == began.Node && is(&e, protocols.RoundBegan):
			return never
		case isAnswer(&e) && e.Peer == began.Node && e.Epoch == began.Epoch:
			return e.At
		}
	}
	return never
}

// raftColumns returns the values of the columns on rounds, and how many rounds before the last one had a winner.
func (x *election) raftColumns() (want map[string]float64, wonEarlier int) {
	terms, lone := map[uint64]bool{}, map[uint64]set{}
	for i, e := range x.events {
		if !is(&e, protocols.RoundBegan) || e.Epoch <= x.oldEpoch || e.Epoch >= x.winner.Epoch {
			continue
		}
		switch since := x.countsSince(i); {
		case since == never && e.At >= x.from:
			lone[e.Epoch] |= setOf(e.Node)
		case since == never:
		case since >= x.from:
			terms[e.Epoch] = true
			lone[e.Epoch] &^= setOf(e.Node) // after a failed fsync, a server can begin the same term again
		}
	}
	want = map[string]float64{"rounds": float64(1 + len(terms)), "split_votes": 0, "refused_rounds": 0}
	for term := range terms {
		var candidates set
		for _, e := range x.events {
			if e.At >= x.from && e.Epoch == term && is(&e, protocols.VoteCast) && x.votersAt(e.At).has(e.Node) {
				candidates |= setOf(e.Peer) &^ lone[term]
			}
		}
		switch {
		case x.wasWon(term):
			wonEarlier++
		case candidates.size() > 1:
			want["split_votes"]++
		default:
			want["refused_rounds"]++
		}
	}
	want["split_rounds"] = want["split_votes"] + want["refused_rounds"]
	want["failed_prevotes"] = x.failedPreVotes()
	return want, wonEarlier
}

func (x *election) wasWon(round uint64) bool {
	return slices.ContainsFunc(x.events, func(e trace.Event) bool {
		return e.At >= x.from && e.Epoch == round && is(&e, protocols.Elected)
	})
}

// failedPreVotes counts the pre-votes before the winner's last one, after which their server does not begin a round.
func (x *election) failedPreVotes() float64 {
	n, before, beforeOwn := 0.0, 0.0, -1.0 // the count so far, at the winner's last round, and at its pre-vote for the next one
	for i, began := range x.events {
		isWinner := began.Node == x.winner.Node
		switch {
		case began.At < x.from:
			continue
		case isWinner && is(&began, protocols.RoundBegan) && beforeOwn >= 0:
			before, beforeOwn = beforeOwn, -1
		case isWinner && is(&began, protocols.RoundBegan):
			before = n
		case isWinner && (endsCandidacy(&began) || began.Type == "PreVoteBegan"):
			beforeOwn = -1
		}
		if began.Type != "PreVoteBegan" || !x.reachesMajority(&began) {
			continue
		}
		if isWinner {
			beforeOwn = n
		}
		later := x.events[i+1:]
		next := slices.IndexFunc(later, func(e trace.Event) bool {
			return e.Node == began.Node && (e.Type == began.Type || is(&e, protocols.RoundBegan) || endsCandidacy(&e))
		})
		if next < 0 || !is(&later[next], protocols.RoundBegan) {
			n++
		}
	}
	return before
}

// zabColumns counts the rounds in which a majority voted, before the one that the new leader won.
func (x *election) zabColumns() (want map[string]float64, wonEarlier int) {
	var won uint64
	began, voted := map[uint64]bool{}, map[uint64]set{}
	for _, e := range x.events {
		switch {
		case e.At < x.from:
		case is(&e, protocols.Elected) && e.Node == x.winner.Node:
			won = e.Epoch
		case is(&e, protocols.RoundBegan):
			began[e.Epoch] = true
		case is(&e, protocols.VoteCast):
			voted[e.Epoch] |= setOf(e.Node)
		}
	}
	if won == 0 || x.ChangesMembers() { // a removed leader can name its successor
		return nil, 0
	}
	rounds := 1.0
	for round := range began {
		if round < won && voted[round].size() > x.voters.size()/2 {
			rounds++
			if x.wasWon(round) {
				wonEarlier++
			}
		}
	}
	return map[string]float64{"rounds": rounds}, wonEarlier
}

// check compares a row with the election. It skips the columns that an earlier version lacks.
func (x *election) check(row *results.Trial) (err error) {
	columns := x.raftColumns
	if x.cell.System == "zab" {
		columns = x.zabColumns
	}
	values, wonEarlier := columns()
	if values != nil && row.Rounds != 1+row.SplitVotes+row.RefusedRounds+results.Number(wonEarlier) {
		return fmt.Errorf("rounds is %v, but the last one followed %v split, %v refused and %d won rounds",
			row.Rounds, row.SplitVotes, row.RefusedRounds, wonEarlier)
	}
	for name, want := range values {
		if got, ok := row.Value(name).(results.Number); ok && float64(got) != want {
			err = cmp.Or(err, fmt.Errorf("%s is %v, but the trace gives %v", name, got, want))
		}
	}
	return err
}
