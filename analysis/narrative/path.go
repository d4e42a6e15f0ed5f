package narrative

import (
	"fmt"
	"slices"

	"raftzab/internal/episode"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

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

// follow claims the waits that have led to a step. The path ends where a client, a fault or a leader's routine has set it off,
// because what came before these did not delay the step.
func (t *teller) follow(last *episode.Wait) {
	// On a busy disk each fsync sets off the next one, but an entry waits for only a few. The etcd server needs the most.
	const mostFsyncs = 4
	lags, fsyncs := t.lagsBefore(last), 0
	for w, next := last, last; w != nil && w.To > t.From && !t.followed[w] && fsyncs < mostFsyncs; w, next = w.After, w {
		t.followed[w] = true
		if w.Kind == episode.Fsync {
			fsyncs++
		} else if w.Kind != episode.Work {
			fsyncs = 0
		}
		t.claim(t.partsOf(w, lags)...)
		isHeartbeat := w.Kind == episode.Timer && w.Role == protocols.Leader && w.Events&episode.EventKinds == 0
		isSignOfLife := next != w && next.Kind == episode.Timer && w.Kind == episode.Message && w.After.Role == protocols.Leader
		switch {
		case isHeartbeat:
			t.claimQuiet(next, Heartbeat, "its next heartbeat")
		case w.Kind == episode.Request && t.Quantity != episode.Stall:
			t.claimQuiet(next, NextWrite, "a later write")
		case w.Kind == episode.Timer:
			t.claimTimer(w)
		case w.Kind == episode.Reset && !w.IsLost:
			t.tell(w.To, minor, fmt.Sprintf("saw the connection to %d close", w.Peer), w.Node)
		case isSignOfLife:
			t.claimSignOfLife(w)
		}
		if isHeartbeat || isSignOfLife || w.Kind == episode.Request && t.Quantity != episode.Stall {
			return
		}
	}
}

// claimQuiet claims the time for which a leader had sent nothing before a message.
func (t *teller) claimQuiet(m *episode.Wait, cause Cause, until string) {
	if m.Kind == episode.Message && m.After.Role == protocols.Leader {
		quiet := lastOf(between(m.Previous, m.From), t.limits.heartbeat)
		t.claim(slices.DeleteFunc(t.obstacles(quiet, m.Peer, []NodeID{m.Node}, 0), func(s span) bool { return s.cause == Fsync })...)
		t.claim(span{quiet, cause, fmt.Sprintf("the leader sent server %d nothing until %s", m.Node, until)})
	}
}

// claimSignOfLife handles the leader's message that has restarted a timeout. Without clients, nothing shows since when a leader
// that still sent could not have committed.
func (t *teller) claimSignOfLife(m *episode.Wait) {
	if m.To-max(m.From, t.From) > t.moment() {
		t.tell(m.To, major, fmt.Sprintf("still received a delayed %s of server %d", m.Name, m.Peer), m.Node)
	}
	if !settings.HasWriters(t.Settings) && m.Peer == t.leaderAt(t.From+1) && t.latestLeader(m.To) == t.latestLeader(t.From) {
		t.claim(span{between(t.From, m.From), OldLeader, fmt.Sprintf("server %d still led, and server %d heard it", m.Peer, m.Node)})
	}
}

// claimTimer claims a timer by what its step did.
func (t *teller) claimTimer(w *episode.Wait) {
	period := between(w.From, w.Due)
	if w.Drift < 0 {
		period.To -= Time(-w.Drift * float64(period.Length()))
		text := fmt.Sprintf("the clock of server %d ran slow, so its timer was late", w.Node)
		t.claim(span{between(period.To, w.Due), SlowClock, text})
	}
	switch {
	case t.protocol == "zab":
		t.claimZabTimer(w, period)
	case t.protocol != "raft" || !w.Has(protocols.PreVoteBegan, protocols.RoundBegan):
	case w.IsCounted:
		t.claimTimeout(lastOf(period, t.limits.silence), true)
	default:
		t.claimTimeout(period, true)
	}
}
