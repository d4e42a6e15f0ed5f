package narrative

import (
	"fmt"
	"slices"

	"raftzab/internal/episode"
	"raftzab/internal/lists"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
	"raftzab/protocols"
)

// looked returns the events in which a server began to look for a leader, up to a time.
func (t *teller) looked(id NodeID, until Time) []episode.Event {
	return t.events(func(e episode.Event) bool { return e.Kind == protocols.RoundBegan && e.Node == id && e.At <= until })
}

// zabTimer classifies a timer other than the heartbeat by the step it triggered. The cause is empty if that step does not tell.
func (t *teller) zabTimer(w *episode.Wait, period interval) span {
	switch looks := w.Role == protocols.Candidate; {
	case w.Has(protocols.RoleChanged) && looks && len(t.looked(w.Node, w.To)) <= 1:
		period.From = min(period.From, t.From)
		return t.blameSilence(span{period, Detection,
			fmt.Sprintf("server %d waited for its leader until its timeout (%v)", w.Node, settings.ZabTimeout(&t.Settings.Zab))})
	case w.Has(protocols.RoleChanged) && looks:
		s := span{period, FailedSync, fmt.Sprintf("server %d waited for the leader that it had chosen, until its timeout", w.Node)}
		return t.blame(s, func(x *episode.Wait) bool { return x.Kind == episode.Fsync || x.Node == w.Node || x.Peer == w.Node })
	case w.Has(protocols.RoleChanged):
		return t.finalWait(w.Node, period)
	case w.Sends && looks && !w.Has(protocols.RoundBegan):
		text := fmt.Sprintf("server %d lacked a majority, and waited to repeat its vote", w.Node)
		return span{period, Repetition, text + t.unheard(w.Node, w.To)}
	case w.Sends && !looks:
		return span{period, Connection, fmt.Sprintf("server %d could not connect to the new leader, and waited to try again", w.Node)}
	}
	return span{}
}

func (t *teller) finalWait(id NodeID, period interval) span {
	return span{period, FinalWait, fmt.Sprintf("server %d sat out the final wait for a better vote, from the last vote it got", id)}
}

// unheard says which votes from or to a server came too early, as the end of a sentence. A server that still follows the old
// leader does not count a vote, and answers with that leader.
func (t *teller) unheard(id NodeID, until Time) string {
	var late, missed []NodeID
	for _, w := range t.Waits {
		isEarly := w.Kind == episode.Message && w.After.Role == protocols.Follower && w.Role == protocols.Candidate && w.From < until &&
			len(t.looked(w.Peer, w.From)) == 0
		if isEarly && w.Node == id {
			late = append(late, w.Peer)
		} else if isEarly && w.Peer == id {
			missed = append(missed, w.Node)
		}
	}
	switch {
	case missed != nil:
		return ": it had still followed the old leader when " + prose.IDs(missed) + " voted"
	case late != nil:
		return ": " + prose.IDs(late) + " had still followed the old leader when it voted"
	}
	return ""
}

// claimZab claims an election by its events alone.
func (t *teller) claimZab(period interval) {
	var looking []NodeID
	enough := period.To
	for _, e := range t.campaigns(period) {
		if int(e.Node) <= t.Settings.Cluster.Voters {
			looking = lists.AppendNew(looking, e.Node)
		}
		if len(looking) == t.Quorum {
			enough = e.At
			break
		}
	}
	if looking != nil || t.IsReplayed && t.lastStep() == nil || t.Quantity == episode.StaleRead {
		text := "too few servers had noticed that the leader was gone"
		if timeout := settings.ZabTimeout(&t.Settings.Zab); 2*(enough-period.From) > Time(timeout) {
			text += fmt.Sprintf("; their timeout is %v", timeout)
		}
		t.claim(span{between(period.From, enough), Detection, text})
	}
	for _, won := range t.events(func(e episode.Event) bool { return e.Kind == protocols.Elected }) {
		if t.IsReplayed { // the path can begin with a server that joins in
			t.claim(span{between(enough, min(won.At, period.To)), Voting, "the servers exchanged their votes"})
		} else {
			t.claimReportedRound(won, between(enough, period.To))
		}
	}
}

// logSlack is how much the times of two lines of a log can be off.
const logSlack = Time(5_000_000)

// claimReportedRound claims the time around a victory that a real server has reported.
func (t *teller) claimReportedRound(won episode.Event, period interval) {
	wait := between(won.At-t.Settings.Zab.FinalizeWait.Time(), won.At)
	votes := t.events(func(e episode.Event) bool {
		return e.Kind == protocols.VoteCast && e.Node == won.Node && e.At <= won.At
	})
	if len(votes) == 0 || votes[len(votes)-1].At > wait.From+logSlack { // it has followed a decision of the others
		return
	}
	t.claim(t.finalWait(won.Node, wait.Within(period)))
	sync := span{between(won.At, t.activationOf(won)).Within(period), Activation,
		fmt.Sprintf("server %d agreed on an epoch with a majority, and brought it up to date", won.Node)}
	if t.ConnectRetries > 0 {
		sync.cause, sync.text = Connection, sync.text+"; a follower had dialed too early, and had to try again"
	}
	t.claim(sync)
	switch before := between(period.From, wait.From); {
	case before.Length() < t.Settings.Zab.MinNotification.Time()-logSlack:
		t.claim(span{before, Voting, "the servers exchanged their votes"})
	case t.VotesUnheard > 0:
		t.claim(span{before, Repetition,
			fmt.Sprintf("a server still followed the old leader when the vote of %d came, so votes had to be repeated", won.Node)})
	}
}

// preference says why some voters prefer a candidate to themselves, as the end of a sentence.
func (t *teller) preference(candidate NodeID, voters []NodeID, at Time) string {
	own := t.looked(candidate, at)
	if len(own) == 0 {
		return ""
	}
	best := own[len(own)-1]
	reasons := []string{fmt.Sprintf(": its epoch, %d, was the highest", best.OwnEpoch),
		fmt.Sprintf(": at equal epoch, its zxid %v was the newest", best.Last),
		": at equal epoch and zxid, its myid was the highest"}
	if t.Settings.Cluster.Shuffle {
		reasons[episode.ByMyid] += " in this trial's drawn order"
	}
	decisive := episode.ByEpoch
	for _, id := range voters {
		looked := t.looked(id, at)
		if len(looked) == 0 {
			return ""
		}
		by, isBetter := best.Compare(looked[len(looked)-1].Ballot, id < candidate || t.Settings.Cluster.Shuffle)
		if !isBetter {
			return ""
		}
		decisive = max(decisive, by)
	}
	return reasons[decisive]
}

// zabDeed is like raftDeed.
func (t *teller) zabDeed(e episode.Event) string {
	isReplaced := func(x episode.Event) bool {
		return x.Kind == protocols.VoteCast && x.Node == e.Node && x.At > e.At && x.At-e.At <= t.moment()
	}
	switch isObserver := int(e.Node) > t.Settings.Cluster.Voters; {
	case isObserver && e.Kind != protocols.Elected && e.Kind != protocols.Activated && e.Node != t.Read.Server:
	case e.Kind == protocols.RoundBegan && len(t.looked(e.Node, e.At)) > 1:
		return "gave up, and looked for a leader again"
	case e.Kind == protocols.RoundBegan:
		return "began to look for a leader"
	case e.Kind == protocols.VoteCast && e.Peer != e.Node && e.Peer != protocols.None && !slices.ContainsFunc(t.Events, isReplaced):
		return fmt.Sprint("voted for ", e.Peer)
	case e.Kind == protocols.WaitRestarted:
		return "got a better vote, and left the final wait"
	case e.Kind == protocols.Elected:
		return fmt.Sprint("took the lead in round ", e.Epoch)
	case e.Kind == protocols.SyncChosen && e.Phase == protocols.Snap:
		return fmt.Sprintf("chose a snapshot to bring %d up to date", e.Peer)
	case e.Kind == protocols.Activated:
		return "had a majority up to date, and could commit"
	}
	return ""
}
