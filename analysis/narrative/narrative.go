// Package narrative tells an episode: what happened, and why it took its time.
//
// Each instant of an episode gets exactly one cause. The sources below claim time in this order, and a later one gets only what is
// still free:
//
//  1. The state of the faults, such as a time without a majority (faults.go).
//  2. The critical path of a replayed trial, from the last step backwards (path.go).
//  3. The events of the election, which real servers report too (raft.go, zab.go). In Raft they also explain all time before the
//     last election timeout, because that timeout matters only if the earlier attempts have failed.
//  4. A message or an fsync that was under way for much of the time. What then remains is unexplained.
package narrative

import (
	"cmp"
	"slices"

	"raftzab/internal/episode"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

type (
	Time     = protocols.Time
	NodeID   = protocols.NodeID
	interval = episode.Interval
)

// A Trial is what a story needs besides its episode.
type Trial struct {
	Protocol   string // "raft", "zab" or any other
	Settings   *settings.Settings
	IsReplayed bool // the episode has waits

	ExitsAtOnce bool // a leader that is stopped chooses no successor
}

// A Story is an episode in words. Its times count from the beginning of the episode.
type Story struct {
	Steps []Step `json:"events,omitzero"`
	Times []Part `json:"times,omitzero"` // they add up to the episode, the longest cause first
}

// A Step is an event, or a gap between events.
type Step struct {
	AtMS    float64  `json:"at_ms"`
	Text    string   `json:"text"`
	Servers []NodeID `json:"servers,omitzero"` // those that the text begins with
	Round   uint64   `json:"round,omitzero"`   // the round whose outcome the step tells, if the column rounds counts it
	Part             // only for a gap
	Omitted int      `json:"omitted_before"` // steps that Shorten has removed

	weight float64
}

// A Part is the time of one cause.
type Part struct {
	Cause Cause   `json:"cause,omitzero"`
	MS    float64 `json:"ms,omitzero"`
}

// A Cause is a reason for which time passes. docs/explain.md describes each.
type Cause string

const (
	Detection   Cause = "detection"
	SplitVote   Cause = "split vote"
	KeptLeader  Cause = "ignored candidate"
	Outdated    Cause = "outdated candidate"
	Unanswered  Cause = "unanswered candidate"
	Deposed     Cause = "deposed leader"
	FinalWait   Cause = "final wait"
	Repetition  Cause = "repeated vote"
	Connection  Cause = "failed connection"
	FailedSync  Cause = "failed synchronization"
	Handover    Cause = "handover"
	NoMajority  Cause = "no majority"
	Cut         Cause = "cut link"
	Pause       Cause = "pause"
	Delay       Cause = "network delay"
	Loss        Cause = "lost packet"
	BackOff     Cause = "TCP's back-off"
	Bandwidth   Cause = "bandwidth"
	Fsync       Cause = "fsync"
	Processing  Cause = "processing"
	CatchUp     Cause = "catching up"
	Restart     Cause = "restart"
	Heartbeat   Cause = "next heartbeat"
	NextWrite   Cause = "next write"
	Refusal     Cause = "refused writes"
	Voting      Cause = "voting"
	Activation  Cause = "activation"
	Skipped     Cause = "not examined"
	Unexplained Cause = "unexplained"
)

// A span is a period with its cause.
type span struct {
	interval
	cause Cause
	text  string
}

// A teller collects the story of one episode.
type teller struct {
	*episode.Episode
	Trial
	isAboutOneServer bool // a stale read that no election explains
	free             []interval
	spans            []span
	steps            []Step
}

// Tell returns the story of an episode.
func Tell(e *episode.Episode, trial Trial) *Story {
	t := &teller{Episode: e, Trial: trial, free: []interval{e.Interval}}
	t.isAboutOneServer = e.Quantity == episode.StaleRead && !t.readerLostLeader()
	t.claim(span{e.Omitted, Skipped, "this time had too many events, and was not examined"})
	t.claimFaults()
	t.followPath()
	if period := t.electionPeriod(); t.Protocol == "zab" {
		t.claimZab(period)
	} else {
		t.claimRaft(period)
	}
	t.claimRest()
	t.tellEvents()
	t.tellGaps()
	slices.SortStableFunc(t.steps, func(a, b Step) int { return cmp.Compare(a.AtMS, b.AtMS) })
	return &Story{t.steps, t.times()}
}

// claim gives a cause to the parts of a period that have none yet.
func (t *teller) claim(s span) {
	var free []interval
	for _, f := range t.free {
		part := f.Within(s.interval)
		if part.Length() <= 0 {
			free = append(free, f)
			continue
		}
		t.spans = append(t.spans, span{part, s.cause, s.text})
		free = append(free, interval{From: f.From, To: part.From}, interval{From: part.To, To: f.To})
	}
	t.free = slices.DeleteFunc(free, func(f interval) bool { return f.Length() == 0 })
}

func between(from, to Time) interval { return interval{From: from, To: to} }

// electionPeriod returns the part of the episode that an election took.
func (t *teller) electionPeriod() interval {
	end := t.From
	for _, e := range t.Events {
		switch {
		case t.isAboutOneServer || t.isStray(e.Node, e.At):
		case e.Kind == protocols.Activated:
			end = max(end, e.At)
		case t.IsOpen && isCampaign(e):
			end = t.To
		}
	}
	if t.Quantity == episode.Election || t.Quantity == episode.StaleRead && !t.isAboutOneServer && end == t.From {
		end = t.To
	}
	return between(t.From, end)
}

// events returns the events that satisfy a condition.
func (t *teller) events(matches func(episode.Event) bool) (found []episode.Event) {
	for _, e := range t.Events {
		if matches(e) {
			found = append(found, e)
		}
	}
	return found
}

func (t *teller) hasEvent(kind protocols.EventKind) bool {
	return slices.ContainsFunc(t.Events, func(e episode.Event) bool { return e.Kind == kind })
}

func nodesOf(events []episode.Event) (ids []NodeID) {
	for _, e := range events {
		ids = append(ids, e.Node)
	}
	return slices.Compact(slices.Sorted(slices.Values(ids)))
}

func (t *teller) times() (parts []Part) {
	for _, s := range t.spans {
		i := slices.IndexFunc(parts, func(p Part) bool { return p.Cause == s.cause })
		if i < 0 {
			i, parts = len(parts), append(parts, Part{Cause: s.cause})
		}
		parts[i].MS = milliseconds(Time(parts[i].MS*1e6+0.5) + s.Length())
	}
	rank := func(p Part) float64 {
		if p.Cause == Skipped {
			return 0
		}
		return p.MS
	}
	slices.SortStableFunc(parts, func(a, b Part) int { return cmp.Compare(rank(b), rank(a)) })
	return parts
}

func milliseconds(d Time) float64 { return float64(d) / 1e6 }
