package narrative

import (
	"fmt"
	"slices"
	"time"

	"raftzab/internal/episode"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
	"raftzab/protocols"
)

// looked returns the events in which a server began to look for a leader, up to a time.
func (t *teller) looked(id NodeID, until Time) []episode.Event {
	return t.events(func(e episode.Event) bool { return e.Kind == protocols.RoundBegan && e.Node == id && e.At <= until })
}

// claimZabTimer claims a timer other than the heartbeat by the step that it triggered.
func (t *teller) claimZabTimer(w *episode.Wait, period interval) {
	if w.IsCounted {
		period = lastOf(period, max(t.limits.silence, t.limits.init))
	}
	votes := t.events(func(e episode.Event) bool { return e.Kind == protocols.VoteCast && e.Node == w.Node && e.At <= w.From })
	if n := len(votes); n > 0 && !w.After.Serves { // whatever it waited for, its choice could not lead
		choice := votes[n-1].Peer
		isFutile := func(f *episode.Fault) bool {
			return slices.Contains(f.Strays, choice) && !f.HasNoQuorum || f.Separates(w.Node, choice)
		}
		t.claim(t.while(isFutile, span{period, Cut, fmt.Sprintf("server %d had voted for %d, which was cut off", w.Node, choice)})...)
	}
	switch looks, leads := w.Role == protocols.Candidate, w.After.Role == protocols.Leader; {
	case w.Has(protocols.RoleChanged) && looks && w.After.Serves:
		text := fmt.Sprintf("server %d waited for its leader until its timeout (%v)", w.Node, settings.ZabTimeout(&t.Settings.Zab))
		if leads {
			period = lastOf(period, t.limits.silence)
			text = fmt.Sprintf("server %d led, but heard from no majority until its timeout", w.Node)
		}
		t.claimSilence(span{period, Detection, text}, true)
	case w.Has(protocols.RoleChanged) && looks:
		t.claimFailedSync(w.Node, leads, period, period)
	case w.Has(protocols.RoleChanged):
		t.claim(t.finalWait(w.Node, period))
	case w.Sends && looks && !w.Has(protocols.RoundBegan):
		t.claimAbsentVoters(period)
		text := fmt.Sprintf("server %d lacked a majority, and waited to repeat its vote", w.Node)
		t.claim(append(t.obstaclesToQuorum(period, w.Node), span{period, Repetition, text + t.unheard(w.Node, w.To)})...)
	case w.Sends && !looks:
		t.claim(span{period, Connection, fmt.Sprintf("server %d could not connect to the new leader, and waited to try again", w.Node)})
	}
}

// claimFailedSync claims a part of the period in which a server had left the election, without getting an active leader.
func (t *teller) claimFailedSync(id NodeID, leads bool, period, part interval) {
	obstacles := t.obstacles(period.Within(part), id, []NodeID{t.leaderAt(period.To)}, 0)
	text := fmt.Sprintf("server %d waited in vain for the leader that it had chosen", id)
	if leads {
		text = fmt.Sprintf("server %d had taken the lead, but waited in vain for a majority of followers", id)
		obstacles = t.obstaclesToQuorum(period.Within(part), id)
	}
	if 10*period.Length() >= 9*t.limits.init {
		text += fmt.Sprintf(", until initLimit expired (%v)", time.Duration(t.limits.init))
	}
	t.claim(append(obstacles, span{lastOf(period, t.limits.init+t.limits.silence).Within(part), FailedSync, text})...)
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
		if own := t.looked(id, until); isEarly && w.Node == id && own != nil && w.From >= own[len(own)-1].At {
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

// claimZab claims an election by its events.
func (t *teller) claimZab(period interval) {
	if t.Settings.Declared != nil {
		return
	}
	for _, won := range t.events(func(e episode.Event) bool { return e.Kind == protocols.Elected && !t.IsReplayed }) {
		t.claimVictory(won)
	}
	t.claimAbsentVoters(period)
	for _, e := range t.events(func(e episode.Event) bool { return e.Kind == protocols.WaitRestarted }) {
		since, _ := t.roleOf(e.Node, e.At)
		t.claim(t.finalWait(e.Node, lastOf(between(since.At, e.At), t.Settings.Zab.FinalizeWait.Time())))
	}
	for _, free := range t.free { // a longer time must have had another reason
		free = free.Within(period)
		switch {
		case len(t.lookingAt(free.From)) < t.Quorum:
		case free.Length() <= t.limits.exchange:
			t.claim(span{free, Voting, "the servers exchanged their votes"})
		case t.VotesUnheard > 0 && free.Length() <= 2*t.Settings.Zab.MinNotification.Time()+t.limits.exchange:
			t.claim(span{free, Repetition, "a server still followed the old leader when the winner's vote came, so votes had to be repeated"})
		}
	}
}

// roleOf returns the last change of a server's role up to a time, and the time of the next one. The event is zero if there is none.
func (t *teller) roleOf(id NodeID, at Time) (last episode.Event, until Time) {
	for _, e := range t.Events {
		if e.Kind == protocols.RoleChanged && e.Node == id && e.At > at {
			return last, e.At
		} else if e.Kind == protocols.RoleChanged && e.Node == id {
			last = e
		}
	}
	return last, t.To
}

// lookingAt returns the voters that take part in an election at a time.
func (t *teller) lookingAt(at Time) []NodeID {
	return slices.DeleteFunc(t.votersAt(at), func(id NodeID) bool {
		role, _ := t.roleOf(id, at)
		return role.Node == protocols.None || role.Role != protocols.Candidate
	})
}

// claimAbsentVoters claims the parts of a period in which too few voters looked for a leader. The others still followed the old
// leader, or were waiting for a new one that never became active.
func (t *teller) claimAbsentVoters(period interval) {
	changes := t.events(func(e episode.Event) bool { return e.Kind == protocols.RoleChanged })
	for _, role := range []protocols.Role{protocols.Leader, protocols.Follower} {
		for _, e := range changes {
			_, until := t.roleOf(e.Node, e.At)
			succeeds := func(x episode.Event) bool {
				return x.Kind == protocols.Activated && x.At <= until && (x.At >= e.At || x.At >= t.From)
			}
			hasFailed := until < t.To || until-e.At > t.limits.exchange+t.Settings.Zab.ConnectRetry.Time()
			if e.Role == role && e.At >= t.From && hasFailed && len(t.lookingAt((e.At+until)/2)) < t.Quorum && t.events(succeeds) == nil {
				t.claimFailedSync(e.Node, role == protocols.Leader, between(e.At, until), period)
			}
		}
	}
	s := span{firstOf(t.Interval, t.limits.silence), Detection, "too few servers had noticed that the leader was gone"}
	if i := slices.IndexFunc(changes, func(e episode.Event) bool { return e.At >= t.From && len(t.lookingAt(e.At)) >= t.Quorum }); i >= 0 {
		s.interval = lastOf(between(t.From, changes[i].At), t.limits.silence)
	}
	if timeout := settings.ZabTimeout(&t.Settings.Zab); 2*s.Length() > Time(timeout) {
		s.text += fmt.Sprintf("; their timeout is %v", timeout)
	}
	if len(t.lookingAt(t.From)) < t.Quorum {
		t.claimSilence(s.within(period), false)
	}
}

// claimVictory claims the time around a victory that a real server has reported.
func (t *teller) claimVictory(won episode.Event) {
	wait := between(won.At-t.Settings.Zab.FinalizeWait.Time(), won.At)
	votes := t.events(func(e episode.Event) bool {
		return e.Kind == protocols.VoteCast && e.Node == won.Node && e.At <= won.At
	})
	if len(votes) > 0 && votes[len(votes)-1].At <= wait.From+slack { // otherwise it has followed a decision of the others
		t.claim(t.finalWait(won.Node, wait))
	}
	sync, retry := between(won.At, t.activationOf(won)), t.Settings.Zab.ConnectRetry.Time()
	if spare := len(t.votersAt(won.At)) - t.Quorum; t.ConnectRetries > spare && sync.Length() > retry {
		t.claim(span{firstOf(sync, retry), Connection, "a follower had dialed before the new leader listened, and waited to try again"})
	}
	t.claimPhase(won.Node, span{sync, Activation,
		fmt.Sprintf("server %d agreed on an epoch with a majority, and brought it up to date", won.Node)})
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

// looksAgain reports whether no leader has become active since the server of an event last began to look.
func (t *teller) looksAgain(e episode.Event) bool {
	looked := t.looked(e.Node, e.At-1)
	return looked != nil && looked[len(looked)-1].At >= t.From && !slices.ContainsFunc(t.Events, func(x episode.Event) bool {
		return x.Kind == protocols.Activated && looked[len(looked)-1].At <= x.At && x.At <= e.At
	})
}

// zabDeed is like raftDeed.
func (t *teller) zabDeed(e episode.Event) string {
	isReplaced := func(x episode.Event) bool {
		return x.Kind == protocols.VoteCast && x.Node == e.Node && x.At > e.At && x.At-e.At <= t.moment()
	}
	switch isObserver := !t.stateAt(e.At).Members.IsVoter(e.Node); {
	case isObserver && e.Kind != protocols.Elected && e.Kind != protocols.Activated && e.Node != t.Read.Server:
	case e.Kind == protocols.RoundBegan && t.looksAgain(e):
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
