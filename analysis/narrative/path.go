package narrative

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/internal/episode"
	"raftzab/protocols"
)

// followPath claims the critical path of the step that ended the episode. If there is none, the last election stands in.
func (t *teller) followPath() {
	if last := t.lastStep(); last != nil {
		t.claimNextWrite(t.follow(last))
	} else if !t.isAboutOneServer {
		t.follow(t.latestLeader(t.To))
	}
}

// lastStep returns the step that ended the episode, or nil. After a stale read, that is the next step that applied an entry.
func (t *teller) lastStep() *episode.Wait {
	switch t.Quantity {
	case episode.StaleRead:
		return t.nextApplied()
	case episode.Stall:
		return t.latest(func(w *episode.Wait) bool {
			return !t.IsOpen && w.To == t.To && w.Kind == episode.Reply && w.ID == t.Write
		})
	}
	return t.latest(func(w *episode.Wait) bool { return !t.IsOpen && w.To == t.To && w.Has(protocols.Activated) })
}

func (t *teller) nextApplied() (first *episode.Wait) {
	for _, w := range t.Waits {
		if w.Node == t.Read.Server && t.Read.Applied.Less(w.Applied) && w.To >= t.To && (first == nil || w.To < first.To) {
			first = w
		}
	}
	return first
}

// latest returns the last step that satisfies a condition, or nil.
func (t *teller) latest(matches func(*episode.Wait) bool) (last *episode.Wait) {
	for _, w := range t.Waits {
		if w.To > 0 && matches(w) && (last == nil || w.To >= last.To) {
			last = w
		}
	}
	return last
}

// latestLeader returns the last step before a time in which a server won an election or became active, or nil.
func (t *teller) latestLeader(before Time) *episode.Wait {
	return t.latest(func(w *episode.Wait) bool { return w.To < before && w.Has(protocols.Elected, protocols.Activated) })
}

// follow claims the waits that have led to a step. If they begin with a client's request, it returns that one, and continues
// from the last election.
func (t *teller) follow(last *episode.Wait) (request *episode.Wait) {
	lags, next := t.lagsBefore(last), last
	for w := last; w != nil && w.To > t.From; {
		if w.Kind == episode.Request {
			t.follow(t.latestLeader(w.From))
			if t.Quantity == episode.Stall && next.Kind == episode.Fsync { // a later write may only have kept the disk busy
				return t.latest(func(own *episode.Wait) bool { return own.Kind == episode.Request && own.ID == t.Write })
			}
			return w
		}
		next = w
		t.claimAll(t.partsOf(w, lags))
		if w.Kind == episode.Reset && !w.IsLost {
			t.tell(w.To, minor, fmt.Sprintf("saw the connection to %d close", w.Peer), w.Node)
		}
		if w.Kind == episode.Timer {
			w = t.followTimer(w)
		} else {
			w = w.After
		}
	}
	return nil
}

// claimNextWrite claims the write that ended an episode, which can be nil, and the time until it was sent.
func (t *teller) claimNextWrite(w *episode.Wait) {
	switch {
	case w == nil:
	case t.Quantity == episode.StaleRead:
		t.claim(t.announcement(w, span{between(t.From, w.To), NextWrite, "a later write"}))
	case t.Quantity == episode.Stall:
		t.claimAll(t.partsOf(w, nil))
		t.claim(span{between(w.From-t.Settings.Probe.Interval.Time(), w.From), NextWrite, "the probe's next write was not yet due"})
	}
}

// followTimer claims a timer by what its step did, and returns the wait at which the path continues.
func (t *teller) followTimer(w *episode.Wait) *episode.Wait {
	changes := func(x *episode.Wait) bool { return x.Events&episode.EventKinds != 0 }
	first := w
	// A timeout can be counted in ticks.
	for x := w.After; x.Kind == episode.Timer && !changes(x) && (changes(w) || !x.Sends); x = x.After {
		t.claimAll(t.partsOf(x, nil))
		first = x
	}
	s, period := span{}, between(first.From, w.Due)
	switch {
	case t.Protocol == "raft" && w.Has(protocols.PreVoteBegan, protocols.RoundBegan):
		t.followElectionTimeout(w)
		return nil
	case first.After.Role == protocols.Leader && w.Role != protocols.Leader:
		s = span{period, FailedSync, fmt.Sprintf("server %d led, but heard from no majority until its timeout", w.Node)}
		if w.Node == t.leaderAt(w.To) {
			s.cause = Detection
		}
		s = t.blame(s, func(*episode.Wait) bool { return true })
	case w.Role == protocols.Leader && !changes(w) && w.Sends:
		s = span{period, Heartbeat, fmt.Sprintf("the leader, server %d, waited for its next heartbeat to send", w.Node)}
		if t.Quantity == episode.StaleRead {
			s = t.announcement(w, span{period, Heartbeat, "a heartbeat"})
		}
	case t.Protocol == "zab":
		s = t.zabTimer(w, period)
	}
	t.claim(s)
	return first.After
}

// awaitsWorkload reports whether a stall has lasted until some time only because the workload sent no write. A request that
// succeeds within a stall is a read, or was sent before it.
func (t *teller) awaitsWorkload(until Time) bool {
	isOpen := map[protocols.RequestID]bool{}
	for _, w := range t.Waits {
		if w.Kind == episode.Request && t.From <= w.From && w.From < until {
			isOpen[w.ID] = true
		}
	}
	for _, w := range t.Waits {
		if w.Kind == episode.Reply && !w.IsRefusal {
			delete(isOpen, w.ID)
		}
	}
	return t.Quantity == episode.Stall && t.IsReplayed && t.Settings.Probe.Interval == 0 && len(isOpen) == 0
}

// announcement completes the span in which a leader kept a commit to itself, until a step. It returns none if the stale server
// has learned of the commit only after a change of roles, because then the leader may have tried earlier.
func (t *teller) announcement(until *episode.Wait, s span) span {
	for w := t.lastStep(); w != until; w = w.After {
		if w == nil || w.Events&episode.EventKinds != 0 {
			return span{}
		}
	}
	s.text = fmt.Sprintf("the leader told server %d of the commit only with %s", t.Read.Server, s.text)
	return s
}

// A lag counts the messages of one type that a server exchanged with its leader while it was behind.
type lag struct {
	server NodeID
	name   string
}

func lagOf(w *episode.Wait) lag {
	if w.After.Role == protocols.Leader {
		return lag{w.Node, w.Name}
	}
	return lag{w.Peer, w.Name}
}

// lagsBefore returns the messages on a path whose follower was behind.
func (t *teller) lagsBefore(last *episode.Wait) map[lag][]*episode.Wait {
	lags := map[lag][]*episode.Wait{}
	for w := last; w != nil && w.To > t.From; w = w.After {
		if w.Behind > 0 {
			lags[lagOf(w)] = append(lags[lagOf(w)], w)
		}
	}
	return lags
}

// partsOf returns the spans of a wait, apart from a timer's own time. Where they overlap, the earlier span in the list holds.
func (t *teller) partsOf(w *episode.Wait, lags map[lag][]*episode.Wait) []span {
	due := cmp.Or(w.Due, t.To)
	late, own := between(due, w.To), between(w.From, due)
	isHarmless := func(pause span) bool { return pause.To < min(due, t.To) || w.Kind == episode.Reply }
	parts := slices.DeleteFunc(t.pausesOf(w.Node, between(w.From, cmp.Or(w.To, t.To))), isHarmless)
	parts = append(parts, span{late, Processing, fmt.Sprintf("server %d was busy with other work", w.Node)})
	switch server := fmt.Sprint("server ", w.Node); {
	case w.Kind == episode.Timer, w.Kind == episode.Injected:
		return parts
	case w.Kind == episode.Fsync:
		return append(parts, span{own, Fsync, server + " waited for an fsync"})
	case w.Kind == episode.Work && w.After.Kind == episode.Reset:
		return append(parts, span{own, Processing, server + " waited for the process to exit, and shut down its own role"})
	case w.Kind == episode.Work:
		return append(parts, span{own, Processing, server + " did its own processing"})
	}
	return append(parts, t.transitOf(w, own, lags)...)
}

// transitOf returns the spans of a message, a request or a reply on its way.
func (t *teller) transitOf(w *episode.Wait, way interval, lags map[lag][]*episode.Wait) []span {
	what := map[episode.WaitKind]string{
		episode.Message: fmt.Sprintf("%s from %d to %d", w.Name, w.Peer, w.Node),
		episode.Reset:   fmt.Sprintf("the close of the connection from %d to %d", w.Peer, w.Node),
		episode.Request: fmt.Sprintf("the write to server %d", w.Node),
		episode.Reply:   fmt.Sprintf("the reply of server %d", w.Node),
	}[w.Kind]
	cuts := t.while(func(f *episode.Fault) bool { return f.Separates(w.Peer, w.Node) },
		span{between(way.From, cmp.Or(w.Left, way.To)), Cut, what + " was held up by the cut"})
	wasCut := cuts != nil || t.Settings.Network.Loss == 0 && slices.ContainsFunc(t.Faults, func(f episode.Fault) bool {
		return f.At <= w.From && f.Separates(w.Peer, w.Node)
	})
	queue := span{between(way.From, w.Left), Delay, what + " waited behind earlier data, for TCP's window"}
	flight := span{way, Delay, what + " was on its way"}
	switch {
	case w.IsLost:
		flight.cause, flight.text = Loss, what+" was lost"
	case w.Left == 0 && w.Due == 0 && cuts != nil:
		flight.cause, flight.text = BackOff, what+" had not arrived since the cut"
	case wasCut && w.IsResent:
		queue.cause, queue.text = BackOff, "after the repair, "+what+" waited for the end of TCP's back-off"
	case w.IsLimited:
		queue.cause, queue.text = Bandwidth, what+" waited for the link, whose bandwidth is limited"
	case w.IsResent:
		queue.cause, queue.text = Loss, what+" waited until TCP had resent lost packets"
	}
	if w.Behind > 0 {
		same := lags[lagOf(w)]
		text := fmt.Sprintf("server %d was behind, and had to catch up with the leader's log", lagOf(w).server)
		if w.IsSnapshot {
			text = fmt.Sprintf("server %d was behind, and had to catch up by a snapshot", lagOf(w).server)
		}
		if w.IsLimited {
			text += ", over a link with limited bandwidth"
		}
		isCatchingUp := w.IsSnapshot || len(same) > 2
		if queue.cause != Loss && queue.cause != BackOff && (isCatchingUp || t.Quantity == episode.Election) {
			queue.cause, queue.text = CatchUp, text
		}
		if flight.cause == Delay && isCatchingUp {
			flight.cause, flight.text = CatchUp, text
		}
	}
	sending := span{between(way.From, w.Sent), Processing, fmt.Sprintf("server %d was busy with other work", cmp.Or(w.Peer, w.Node))}
	flight.From = max(way.From, w.Left, w.Sent)
	return slices.Concat([]span{sending}, cuts, []span{queue, flight})
}

// obstacle returns the part of a message or an fsync that took the most of a period, if that is at least a third. It ignores
// servers that take no part. The result has the whole period.
func (t *teller) obstacle(period interval, matters func(*episode.Wait) bool) (best span) {
	most := period.Length() / 3
	for _, w := range t.Waits {
		at := max(w.From, period.From)
		isTransfer := w.Kind == episode.Message || w.Kind == episode.Fsync
		if !isTransfer || at >= period.To || !matters(w) || !t.takesPart(w.Node, at) || !t.takesPart(w.Peer, at) {
			continue
		}
		for _, s := range t.partsOf(w, nil) {
			if length := s.Within(period).Length(); length > most {
				most, best = length, span{period, s.cause, s.text}
			}
		}
	}
	return best
}

// blame gives a span in which a timeout ran the cause of its obstacle, if it has one.
func (t *teller) blame(s span, matters func(*episode.Wait) bool) span {
	if o := t.obstacle(s.Within(t.Interval), matters); o.cause != "" {
		s.cause, s.text = o.cause, s.text+"; meanwhile "+o.text
	}
	return s
}

// blameSilence is like blame, for the time in which a leader that still ran was not heard.
func (t *teller) blameSilence(s span) span {
	leader := t.leaderAt(max(s.From, t.From) + 1)
	return t.blame(s, func(w *episode.Wait) bool {
		return cmp.Or(w.Peer, w.Node) == leader && (!t.isAboutOneServer || w.Node == t.Read.Server)
	})
}

// tellLateMessage tells of the last message that arrived long after its leader was gone, because it restarts a timeout.
func (t *teller) tellLateMessage() {
	leader := t.leaderAt(t.From + 1)
	if w := t.latest(func(w *episode.Wait) bool {
		return w.Kind == episode.Message && w.Peer == leader && !w.IsLost && t.From+t.moment() < w.To && w.To < t.To &&
			w.From <= t.From && w.Left > w.From && !t.takesPart(leader, w.To) && t.takesPart(w.Node, w.To)
	}); w != nil {
		t.tell(w.To, major, fmt.Sprintf("still received a delayed %s of the old leader", w.Name), w.Node)
	}
}
