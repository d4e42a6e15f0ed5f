// Package narrative tells an episode: what happened, and why it took its time.
//
// No cause is a default. A stretch of time gets a cause only from an event that begins or ends it, and for no longer than that
// cause can last (limits.go). These sources claim time in order, and a later one gets only what is still free:
//
//  1. The state of the faults, such as a time without a majority (faults.go, read.go).
//  2. The critical path of a replayed trial, from the last step backwards (path.go), and the parts of each wait (waits.go).
//  3. The events of the election, which real servers report too (raft.go, zab.go).
//  4. Obstacles, which kept a server from reaching the others (obstacles.go).
//  5. What happened to the writes of a stall (stall.go), or to the server of a stale read (read.go).
//
// What remains is unexplained.
package narrative

import (
	"cmp"
	"slices"

	"raftzab/internal/catalog/declared"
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
	System     string
	Settings   *settings.Settings
	IsReplayed bool // the episode has waits
	IsViolated bool
}

// A Story is an episode in words. Its times count from the beginning of the episode.
type Story struct {
	Steps []Step `json:"events,omitzero"`
	Times []Part `json:"times,omitzero"` // they add up to the episode, the longest cause first
	Lack  string `json:"lack"`           // why the server of a stale read lacked the write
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
	SlowClock   Cause = "slow clock"
	OldLeader   Cause = "old leader"
	NoMajority  Cause = "no majority"
	Cut         Cause = "cut link"
	Pause       Cause = "pause"
	Delay       Cause = "network delay"
	Loss        Cause = "lost packet"
	BackOff     Cause = "TCP's back-off"
	Window      Cause = "TCP's window"
	Bandwidth   Cause = "bandwidth"
	Fsync       Cause = "fsync"
	Processing  Cause = "processing"
	Slowdown    Cause = "slow disk or link"
	CatchUp     Cause = "catching up"
	Restart     Cause = "restart"
	NoMember    Cause = "not a member"
	Unannounced Cause = "unannounced commit"
	Heartbeat   Cause = "next heartbeat"
	NextWrite   Cause = "next write"
	Refusal     Cause = "refused writes"
	Misdirected Cause = "misdirected writes"
	Voting      Cause = "voting"
	Activation  Cause = "activation"
	Replication Cause = "replication"
	Skipped     Cause = "not examined"
	Unexplained Cause = "unexplained"
)

// A teller collects the story of one episode.
type teller struct {
	*episode.Episode
	Trial
	timeline
	protocol string // "raft", "zab" or any other
	limits   limits

	states           []episode.Fault // the state at the start of the trial, and then the faults
	isAboutOneServer bool            // a stale read that no election explains
	attempts         []attempt       // of Raft
	followed         map[*episode.Wait]bool
	steps            []Step
}

// Tell returns the story of an episode.
func Tell(e *episode.Episode, trial Trial) *Story {
	t := &teller{Episode: e, Trial: trial, timeline: newTimeline(e.Interval), followed: map[*episode.Wait]bool{}}
	t.states = statesOf(e, trial)
	t.protocol = declared.FactsOf(t.System, t.Settings.Declared).Protocol
	t.limits = t.findLimits()
	t.isAboutOneServer = e.Quantity == episode.StaleRead && !t.readerLostLeader()
	t.attempts = t.raftAttempts()
	t.claim(span{e.Omitted, Skipped, "this time had too many events, and was not examined"})
	switch e.Quantity {
	case episode.Election:
		t.claimNoMajority()
		t.claimElection(t.To)
		t.claimLeadersObstacles()
		t.claimHandovers(false)
	case episode.Stall:
		t.claimStall()
	case episode.StaleRead:
		t.claimRead()
	}
	t.claim(span{t.Interval, Unexplained, "unexplained"})
	t.tellEvents()
	t.tellGaps()
	slices.SortStableFunc(t.steps, func(a, b Step) int { return cmp.Compare(a.AtMS, b.AtMS) })
	return &Story{t.steps, t.times(), t.lack()}
}

// claimElection claims the time up to the end of an election.
func (t *teller) claimElection(end Time) {
	for w := t.latestLeader(end + 1); w != nil; w = t.latestLeader(w.To) {
		t.follow(w)
	}
	t.claimHandovers(true)
	if t.protocol == "zab" {
		t.claimZab(between(t.From, end))
	} else {
		t.claimRaft(between(t.From, end))
	}
}

// endOfElection returns when the last new leader became active. If none did, it returns the end of the episode if a leader was
// still needed, and otherwise its beginning.
func (t *teller) endOfElection() Time {
	end := t.From
	for _, e := range t.Events {
		if e.Kind == protocols.Activated {
			end = max(end, e.At)
		}
	}
	leader := t.leaderAt(t.To)
	isUnready := func(e episode.Event) bool {
		return e.At > end && e.Node == leader && (e.Kind == protocols.Elected || t.stepsDown(e))
	}
	needsLeader := t.isLost(leader, t.stateAt(t.To)) || t.hasCrashed(leader, end, t.To) || t.events(isUnready) != nil
	if (t.IsOpen || t.Quantity == episode.StaleRead) && needsLeader {
		return t.To
	}
	return end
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
