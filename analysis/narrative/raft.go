package narrative

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/episode"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
	"raftzab/protocols"
)

func isCampaign(e episode.Event) bool {
	return e.Kind == protocols.PreVoteBegan || e.Kind == protocols.RoundBegan
}

func isRefusal(e episode.Event) bool {
	return e.Kind == protocols.LeaderKept || e.Kind == protocols.LogPreferred
}

// campaigns returns the pre-votes and rounds that began in a period, on servers that could win.
func (t *teller) campaigns(period interval) []episode.Event {
	return t.events(func(e episode.Event) bool {
		return isCampaign(e) && period.From <= e.At && e.At < period.To && !t.isStray(e.Node, e.At)
	})
}

// claimRaft claims an election by its events.
func (t *teller) claimRaft(period interval) {
	for _, won := range t.events(func(e episode.Event) bool { return e.Kind == protocols.Elected && !t.IsReplayed }) {
		began := won.At
		for _, e := range t.campaigns(between(t.From, won.At)) { // the last pre-vote has led to the round
			if e.Node == won.Node && e.Epoch == won.Epoch && (began == won.At || e.Kind == protocols.PreVoteBegan) {
				began = e.At
			}
		}
		t.claimPhase(won.Node, span{between(began, won.At), Voting, fmt.Sprintf("server %d collected its votes", won.Node)})
		t.claimPhase(won.Node, span{between(won.At, t.activationOf(won)), Activation,
			fmt.Sprintf("server %d waited until a majority had its first entry", won.Node)})
	}
	for _, e := range t.events(func(e episode.Event) bool { return t.stepsDown(e) && t.higherTerm(e) == 0 }) {
		silence := lastOf(between(t.From, e.At), max(t.limits.silence, 2*t.Settings.Raft.ElectionTimeout.Min.Time()))
		text := fmt.Sprintf("server %d led, but heard from no majority until its timeout", e.Node)
		t.claim(t.while(func(f *episode.Fault) bool { return slices.Contains(f.Strays, e.Node) }, span{silence, Detection, text})...)
	}
	if t.protocol != "raft" || t.Settings.Declared != nil { // its timeouts are unknown
		return
	}
	for _, e := range t.campaigns(period) {
		t.follow(t.latest(func(w *episode.Wait) bool { return w.Node == e.Node && w.To == e.At && w.Has(e.Kind) }))
		if !t.IsReplayed {
			t.claimTimeout(lastOf(between(t.From, e.At), t.limits.silence), false)
		}
	}
	if n := len(t.free); n > 0 && t.free[n-1].To == period.To { // the episode has ended before the next timeout
		t.claimTimeout(firstOf(t.free[n-1].Within(t.attempts[len(t.attempts)-1].interval), t.limits.silence), false)
	}
}

// claimPhase claims a phase of a real server that its events enclose. A timeout would have ended a longer one.
func (t *teller) claimPhase(id NodeID, s span) {
	t.claim(t.obstaclesToQuorum(s.interval, id)...)
	t.claim(s.within(lastOf(s.interval, max(t.limits.silence, t.limits.init))))
}

// activationOf returns when the winner of a round became active, or 0 if it did not before another election was won.
func (t *teller) activationOf(won episode.Event) Time {
	for _, e := range t.Events {
		switch {
		case e.At < won.At || e.Node != won.Node || e == won:
		case e.Kind == protocols.Activated:
			return e.At
		case e.Kind == protocols.Elected:
			return 0
		}
	}
	return 0
}

// An attempt is the latest reason why the servers of Raft had no leader, until the next campaign replaced it.
type attempt struct {
	span
	candidate  NodeID
	answeredAt Time     // of the last vote or refusal
	against    []NodeID // voters that would not vote for the candidate
}

// raftAttempts divides the episode into attempts.
func (t *teller) raftAttempts() []attempt {
	detection := func(from Time) attempt {
		text := "the servers waited for an election timeout (" + t.timeouts(true) + ")"
		return attempt{span: span{between(from, t.To), Detection, text}}
	}
	all := []attempt{detection(t.From)}
	for _, e := range t.Events {
		last, next := &all[len(all)-1], attempt{}
		switch {
		case t.protocol == "zab" || t.isStray(e.Node, e.At):
		case e.Kind == protocols.Activated:
			next = detection(e.At)
		case t.stepsDown(e):
			text := fmt.Sprintf("server %d had stepped down; all waited for the next timeout", e.Node)
			next = attempt{span: span{between(e.At, t.To), Deposed, text}}
		case e.Kind == protocols.VoteCast && e.At >= t.From && t.isStray(e.Peer, e.At):
			text := fmt.Sprintf("server %d had voted for %d, which could reach no majority, and waited for its next timeout",
				e.Node, e.Peer)
			next = attempt{span: span{between(e.At, t.To), Cut, text}}
		case e.Kind == protocols.LogPreferred && e.At >= t.From && t.campaigns(between(t.From, e.At)) == nil: // it began earlier
			text := fmt.Sprintf("server %d had turned down %d, whose log was behind; all waited for the next timeout", e.Node, e.Peer)
			if !t.isLost(t.leaderAt(e.At), t.stateAt(e.At)) && last.cause == Detection {
				next = attempt{span: span{between(e.At, t.To), Outdated, text}}
			}
		case isCampaign(e) && e.At >= t.From:
			next = t.failureOf(e)
		}
		isOvertaken := next.cause == Unanswered && e.At < last.answeredAt
		isSame := next.text == last.text && e.At <= last.From+t.limits.exchange
		if next.cause != "" && !isSame && !isOvertaken {
			last.To = e.At
			all = append(all, next)
		}
	}
	return all
}

// claimTimeout claims a period that is no longer than an election timeout. Its cause is the latest attempt that failed.
func (t *teller) claimTimeout(period interval, hasTimer bool) {
	for _, a := range t.attempts {
		s := a.within(period).within(t.Interval)
		switch {
		case s.Length() <= 0:
		case a.cause == Detection:
			t.claimSilence(s, hasTimer)
		case a.cause == Unanswered, a.cause == Voting:
			t.claim(append(t.obstaclesToQuorum(s.interval, a.candidate, a.against...), s)...)
		default:
			// A split is only the reason if its candidate could have been heard before the next round.
			if held := t.obstaclesToQuorum(s.interval, a.candidate); a.cause == SplitVote && held != nil && held[len(held)-1].To == s.To {
				t.claim(held...)
			}
			t.claim(span{s.Within(between(s.From, a.answeredAt)), s.cause, ""}) // the events tell this part
			t.claim(span{s.interval, s.cause, s.text + " (" + t.timeouts(false) + ")"})
		}
	}
}

// timeouts returns the ranges from which the servers draw their timeouts.
func (t *teller) timeouts(isFirst bool) string {
	var ranges []string
	for id := range NodeID(t.Settings.Cluster.Voters) {
		ranges = lists.AppendNew(ranges, settings.ElectionTimeout(t.Settings, id+1).String())
	}
	text := strings.Join(ranges, " or ")
	if least, most := settings.Timeout(t.Settings, t.protocol); isFirst && t.pollsLeader() {
		text = fmt.Sprintf("%v-%v, as this library checks only every %s", least, least+most, text)
	} else if isFirst {
		text += " from the last heartbeat"
	}
	if r := t.Settings.Raft.CandidateTimeout; !isFirst && r.Min > 0 && r != t.Settings.Raft.ElectionTimeout {
		text += fmt.Sprintf(", or %v for candidates", r)
	}
	if r := t.Settings.Raft.Disconnect; isFirst && r.Min > 0 {
		text += fmt.Sprintf(", or %v after a closed connection", r)
	}
	return text
}

// failureOf says why a campaign has failed. The result has no cause for a rival of its term's winner.
func (t *teller) failureOf(e episode.Event) attempt {
	a, until := attempt{span: span{interval: between(e.At, t.To)}, candidate: e.Node}, t.To
	because := func(c Cause, text string, answeredAt Time) attempt {
		return attempt{span{a.interval, c, text}, a.candidate, answeredAt, a.against}
	}
	later := t.events(func(x episode.Event) bool { return isCampaign(x) && x.Node == e.Node && x.At >= e.At && x != e })
	what := fmt.Sprintf("the pre-vote of server %d", e.Node)
	if e.Kind == protocols.PreVoteBegan && len(later) > 0 && later[0].Kind == protocols.RoundBegan {
		e, later = later[0], later[1:]
	}
	if len(later) > 0 {
		until = later[0].At
	}
	winners := t.events(func(x episode.Event) bool { return x.Kind == protocols.Elected && x.At >= e.At })
	if e.Kind == protocols.RoundBegan {
		what = fmt.Sprint("term ", e.Epoch)
		switch i := slices.IndexFunc(winners, func(x episode.Event) bool { return x.Epoch == e.Epoch }); {
		case i >= 0 && t.activationOf(winners[i]) > 0 && winners[i].Node != e.Node:
			return a
		case i >= 0 && t.activationOf(winners[i]) > 0:
			return because(Voting, "the servers exchanged their votes", 0)
		case i >= 0:
			a.candidate = winners[i].Node
			return because(Unanswered, "the winner of "+what+" committed nothing in time", 0)
		case t.isSplit(e.Epoch):
			return because(SplitVote, "after the split in "+what+", the servers waited for the next timeout", t.endOfVoting(e.Epoch))
		}
	}
	refusals := func(kind protocols.EventKind, until Time) []episode.Event {
		return t.events(func(x episode.Event) bool { return x.Kind == kind && x.Peer == e.Node && e.At <= x.At && x.At < until })
	}
	loyal, newer := refusals(protocols.LeaderKept, until), refusals(protocols.LogPreferred, until)
	stillLeaderless := t.To // until then no log changes, so a refusal that came too late was certain too
	if len(winners) > 0 {
		stillLeaderless = winners[0].At
	}
	unwilling := nodesOf(slices.Concat(loyal, newer, refusals(protocols.LogPreferred, stillLeaderless)))
	willing := slices.DeleteFunc(t.votersAt(e.At), func(id NodeID) bool {
		return slices.Contains(unwilling, id) || t.stateAt(e.At).Separates(id, e.Node)
	})
	a.against = append(unwilling, nodesOf(t.events(func(x episode.Event) bool {
		return x.Kind == protocols.VoteCast && x.Epoch == e.Epoch && x.Peer != e.Node && x.At <= e.At+t.limits.exchange
	}))...)
	const wait = "; all waited for the next timeout"
	// The refusals count if they leave no quorum, or if they outweigh the voters that gave none.
	switch isRefused := len(loyal)+len(newer) > 0 && (len(willing) < t.Quorum || len(unwilling) >= len(willing)-1); {
	case isRefused && len(loyal) >= len(newer):
		return because(KeptLeader, what+" failed, as voters "+t.loyalty()+wait, loyal[len(loyal)-1].At)
	case isRefused:
		return because(Outdated, what+" failed, as voters had a newer log"+wait, newer[len(newer)-1].At)
	case min(stillLeaderless, t.To) <= e.At+t.limits.exchange:
		return because(Voting, "the servers exchanged their votes", 0)
	}
	return because(Unanswered, what+" found no majority in time", 0)
}

// loyalty says why a voter turns down every candidate.
func (t *teller) loyalty() string {
	if t.pollsLeader() {
		return "had not yet timed out on the old leader"
	}
	return "had recently heard from the leader"
}

// isSplit reports whether a term without a winner had two candidates by chance. A rival that stands after the first request
// should have arrived shows an obstacle instead.
func (t *teller) isSplit(term uint64) bool {
	rivals := t.events(func(e episode.Event) bool {
		return e.Kind == protocols.RoundBegan && e.Epoch == term && !t.isStray(e.Node, e.At)
	})
	return len(rivals) > 1 && rivals[1].At-rivals[0].At <= t.limits.exchange
}

// higherTerm returns the term that has made a leader step down, or 0.
func (t *teller) higherTerm(down episode.Event) (higher uint64) {
	own := t.Term
	for _, e := range t.Events {
		switch {
		case e.At > down.At:
		case e.Kind == protocols.Elected && e.Node == down.Node:
			own = e.Epoch
		case e.Kind == protocols.RoundBegan && t.pollsLeader() && !t.isStray(e.Node, down.At): // it reports the term only afterwards
			higher = max(higher, e.Epoch)
		}
	}
	higher = max(higher, down.Epoch)
	if own == 0 || higher <= own {
		return 0
	}
	return higher
}

// endOfVoting returns the time of the last candidacy or vote in a round, or 0.
func (t *teller) endOfVoting(round uint64) (at Time) {
	for _, e := range t.Events {
		if (e.Kind == protocols.RoundBegan || e.Kind == protocols.VoteCast) && e.Epoch == round && !t.isStray(e.Node, e.At) {
			at = e.At
		}
	}
	return at
}

// votersOf returns the servers that had voted for a candidate in a round, up to a time.
func (t *teller) votersOf(candidate NodeID, round uint64, until Time) []NodeID {
	return nodesOf(t.events(func(e episode.Event) bool {
		return e.Kind == protocols.VoteCast && e.Peer == candidate && e.Epoch == round && e.At <= until
	}))
}

// tally says who voted for whom in a term without a winner.
func (t *teller) tally(r episode.Round) string {
	var parts []string
	for id := range NodeID(t.Settings.Cluster.Servers()) {
		if voters := t.votersOf(id+1, r.Number, t.To); voters != nil {
			parts = append(parts, fmt.Sprintf("server %d by %s", id+1, prose.IDs(voters)))
		}
	}
	if parts == nil {
		return fmt.Sprintf("term %d had no winner", r.Number)
	}
	verdict := "no winner"
	if t.isSplit(r.Number) {
		verdict = "split vote"
	}
	parts[0] = strings.Replace(parts[0], " by", " was backed by", 1)
	return fmt.Sprintf("%s in term %d: %s; a quorum is %d", verdict, r.Number, strings.Join(parts, "; "), t.Quorum)
}

// raftDeed returns what the server of an event did, or "" if the story does not need it.
func (t *teller) raftDeed(e episode.Event) string {
	switch e.Kind {
	case protocols.PreVoteBegan:
		return "asked for pre-votes"
	case protocols.RoundBegan:
		return fmt.Sprint("started term ", e.Epoch)
	case protocols.LeaderKept:
		return fmt.Sprintf("turned down %d, as it %s", e.Peer, t.loyalty())
	case protocols.LogPreferred:
		return fmt.Sprintf("turned down %d, whose log was behind", e.Peer)
	case protocols.Elected:
		if voters := t.votersOf(e.Node, e.Epoch, e.At); len(voters) >= t.Quorum {
			return fmt.Sprintf("won term %d; %s had voted for it", e.Epoch, prose.IDs(voters))
		}
		return fmt.Sprint("won term ", e.Epoch)
	case protocols.Activated:
		return "committed its first entry as leader"
	}
	return ""
}
