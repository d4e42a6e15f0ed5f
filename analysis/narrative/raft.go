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

// followElectionTimeout claims all time before the election timeout on the critical path.
func (t *teller) followElectionTimeout(w *episode.Wait) {
	leader := t.leaderAt(t.From + 1)
	t.follow(t.latest(func(x *episode.Wait) bool { // a leader that gave up has started the followers' timers
		isEarly := x.To < min(w.To, w.From+t.Settings.Raft.ElectionTimeout.Min.Time())
		return x.Node == leader && isEarly && t.isStepDown(x) && !t.isStray(leader, x.To)
	}))
	t.claimTimeouts(between(t.From, w.Due))
}

func (t *teller) isStepDown(w *episode.Wait) bool {
	return slices.ContainsFunc(t.Events, func(e episode.Event) bool { return e.At == w.To && e.Node == w.Node && t.stepsDown(e) })
}

// claimRaft claims an election by its events alone.
func (t *teller) claimRaft(period interval) {
	for _, won := range t.events(func(e episode.Event) bool { return e.Kind == protocols.Elected && !t.IsReplayed }) {
		active := t.activationOf(won)
		if active == 0 {
			continue
		}
		isOther := func(e episode.Event) bool { return e.Node != won.Node || e.Epoch != won.Epoch }
		own := slices.DeleteFunc(t.campaigns(between(t.From, won.At)), isOther)
		began := t.From
		for i, e := range own { // the last pre-vote has led to the round
			if i == 0 || e.Kind == protocols.PreVoteBegan {
				began = e.At
			}
		}
		t.claim(span{between(began, won.At).Within(period), Voting, fmt.Sprintf("server %d collected its votes", won.Node)})
		t.claim(span{between(won.At, active).Within(period), Activation,
			fmt.Sprintf("server %d waited until a majority had its first entry", won.Node)})
	}
	campaigns := t.campaigns(period)
	if t.handsOver(t.From) && t.IsReplayed && len(campaigns) > 0 { // the path can begin with a write
		t.claim(span{between(t.From, campaigns[0].At), Handover, "the leader was handing over"})
	}
	reportsTimeouts := len(campaigns) > 0 || t.Quantity == episode.StaleRead && t.Settings.Declared == nil
	if t.Protocol == "raft" && t.lastStep() == nil && (t.IsReplayed || reportsTimeouts) {
		t.claimTimeouts(period)
	}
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

// claimTimeouts claims a period in which Raft's servers waited for timeouts. The cause is the latest attempt that failed.
func (t *teller) claimTimeouts(period interval) {
	detection := func(from Time) failure {
		return failure{span: span{between(from, 0), Detection, "the servers waited for an election timeout (" + t.timeouts(true) + ")"}}
	}
	last := detection(period.From)
	finish := func(at Time) {
		last.To = at
		switch {
		case last.cause == Detection && t.handsOver(last.From) && last.Length() < t.Settings.Raft.ElectionTimeout.Min.Time():
			last.cause, last.text = Handover, "the leader was handing over"
		case last.cause == Detection:
			last.span = t.blameSilence(last.span)
		case last.cause == Unanswered:
			last.span = t.blame(last.span, last.concerns)
		case last.cause == SplitVote && t.obstacle(last.interval, last.keepsSilent).cause != "":
			last.span = t.blame(last.span, last.keepsSilent)
		default:
			t.claim(span{between(last.From, min(at, last.answeredAt)), last.cause, ""}) // the events tell this part
			last.text += " (" + t.timeouts(false) + ")"
		}
		t.claim(last.span)
	}
	for _, e := range t.Events {
		if e.At < period.From || e.At >= period.To || t.isStray(e.Node, e.At) {
			continue
		}
		next := failure{}
		switch {
		case e.Kind == protocols.Activated:
			next = detection(e.At)
		case t.stepsDown(e):
			next.span = span{between(e.At, 0), Deposed, fmt.Sprintf("server %d had stepped down; all waited for the next timeout", e.Node)}
			next.answeredAt = e.At
		case isCampaign(e):
			next = t.failureOf(e)
		}
		isOvertaken := next.cause == Unanswered && e.At < last.answeredAt
		if next.cause != "" && next.text != last.text && !isOvertaken {
			finish(e.At)
			last = next
		}
	}
	finish(period.To)
}

// timeouts returns the ranges from which the servers draw their timeouts.
func (t *teller) timeouts(isFirst bool) string {
	var ranges []string
	for id := range NodeID(t.Settings.Cluster.Voters) {
		ranges = lists.AppendNew(ranges, settings.ElectionTimeout(t.Settings, id+1).String())
	}
	text := strings.Join(ranges, " or ")
	if isFirst {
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

// A failure is a pre-vote or a round that has led to no active leader.
type failure struct {
	span       // begins with the attempt
	candidate  NodeID
	answeredAt Time // of the last vote or refusal
}

func (f *failure) because(c Cause, text string, answeredAt Time) failure {
	return failure{span{f.interval, c, text}, f.candidate, answeredAt}
}

// concerns reports whether a wait can have kept the votes from the candidate.
func (f *failure) concerns(w *episode.Wait) bool {
	return w.Kind == episode.Fsync || w.From >= f.From && (w.Node == f.candidate || w.Peer == f.candidate)
}

// keepsSilent reports whether a wait is an fsync that has kept the candidate from asking at all.
func (f *failure) keepsSilent(w *episode.Wait) bool {
	return w.Kind == episode.Fsync && w.Node == f.candidate && w.From <= f.From && (w.To == 0 || w.To >= f.To)
}

// failureOf says why a campaign has failed. The result has no cause if it has not.
func (t *teller) failureOf(e episode.Event) failure {
	f, until := failure{span: span{interval: between(e.At, 0)}, candidate: e.Node}, t.To
	later := t.events(func(x episode.Event) bool { return isCampaign(x) && x.Node == e.Node && x.At >= e.At && x != e })
	what := fmt.Sprintf("the pre-vote of server %d", e.Node)
	if e.Kind == protocols.PreVoteBegan && len(later) > 0 && later[0].Kind == protocols.RoundBegan {
		e, later = later[0], later[1:]
	}
	if len(later) > 0 {
		until = later[0].At
	}
	if e.Kind == protocols.RoundBegan {
		what = fmt.Sprint("term ", e.Epoch)
		outcome, counts := t.outcomeOf(e.Epoch)
		winners := t.events(func(x episode.Event) bool { return x.Kind == protocols.Elected && x.Epoch == e.Epoch })
		switch {
		case !counts && t.Quantity == episode.Election, len(winners) > 0 && t.activationOf(winners[0]) > 0:
			return f
		case len(winners) > 0:
			f.candidate = winners[0].Node
			return f.because(Unanswered, "the winner of "+what+" committed nothing in time", 0)
		case outcome == episode.Split:
			return f.because(SplitVote, "after the split in "+what+", the servers waited for the next timeout", t.endOfVoting(e.Epoch))
		}
	}
	refusals := func(kind protocols.EventKind, until Time) []episode.Event {
		return t.events(func(x episode.Event) bool { return x.Kind == kind && x.Peer == e.Node && e.At <= x.At && x.At < until })
	}
	loyal, newer := refusals(protocols.LeaderKept, until), refusals(protocols.LogPreferred, until)
	stillLeaderless := t.To // until then no log changes, so a refusal that came too late was certain too
	if next := t.events(func(x episode.Event) bool { return x.Kind == protocols.Elected && x.At > e.At }); len(next) > 0 {
		stillLeaderless = next[0].At
	}
	unwilling := nodesOf(slices.Concat(loyal, newer, refusals(protocols.LogPreferred, stillLeaderless)))
	willing := 0
	for id := range NodeID(t.Settings.Cluster.Voters) {
		if t.takesPart(id+1, e.At) && !slices.Contains(unwilling, id+1) {
			willing++
		}
	}
	const wait = "; all waited for the next timeout"
	switch {
	case willing >= t.Quorum || len(loyal)+len(newer) == 0:
		return f.because(Unanswered, what+" found no majority in time", 0)
	case len(loyal) >= len(newer):
		return f.because(KeptLeader, what+" failed, as voters had recently heard from the leader"+wait, loyal[len(loyal)-1].At)
	}
	return f.because(Outdated, what+" failed, as voters had a newer log"+wait, newer[len(newer)-1].At)
}

// outcomeOf returns how a round has ended, if it counts.
func (t *teller) outcomeOf(round uint64) (episode.Outcome, bool) {
	i := slices.IndexFunc(t.Rounds, func(r episode.Round) bool { return r.Number == round })
	if i < 0 {
		return "", false
	}
	return t.Rounds[i].Outcome, true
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
	verdict := map[episode.Outcome]string{episode.Split: "split vote", episode.Refused: "no winner"}[r.Outcome]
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
		return fmt.Sprintf("turned down %d, having recently heard from the leader", e.Peer)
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
