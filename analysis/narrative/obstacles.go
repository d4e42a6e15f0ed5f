package narrative

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/internal/episode"
	"raftzab/internal/model/tcp"
	"raftzab/protocols"
)

// A timer says only how long a server waited. Why it had to wait is often an obstacle: something that kept the server from
// hearing the others, or them from hearing it. An obstacle explains only the instants at which it was there.

// obstaclesBetween returns the time in which two servers could not exchange messages. The usual delays of messages and disks are
// always there, so one of them counts only if it alone is unusually long.
func (t *teller) obstaclesBetween(period interval, id, peer NodeID) []span {
	l := newTimeline(period)
	isDown := func(f *episode.Fault) bool { return slices.Contains(f.Halted, peer) || slices.Contains(f.Halted, id) }
	l.claim(slices.Concat(t.pausesOf(id, period), t.pausesOf(peer, period), t.while(isDown, span{interval: period}))...)
	l.claim(t.while(func(f *episode.Fault) bool { return f.Separates(id, peer) },
		span{period, Cut, fmt.Sprintf("the link between servers %d and %d was cut", min(id, peer), max(id, peer))})...)
	var long []span
	examined := map[*[]tcp.Setback]Time{} // a long queue repeats the same setbacks for each message
	for _, w := range t.Waits {
		isMessage := w.Kind == episode.Message && (w.Node == id && w.Peer == peer || w.Node == peer && w.Peer == id)
		isFsync := w.Kind == episode.Fsync && (w.Node == id || w.Node == peer)
		if w.From >= period.To || w.To != 0 && w.To <= period.From || !isMessage && !isFsync {
			continue
		}
		if until, isQueued := examined[w.Setbacks]; isQueued && cmp.Or(w.Left, t.To) <= until {
			continue
		} else if w.Setbacks != nil {
			examined[w.Setbacks] = cmp.Or(w.Left, t.To)
		}
		for _, s := range t.partsOf(w, nil) {
			if s.cause == Loss || s.cause == BackOff || s.cause == Cut {
				l.claim(s)
			} else if s.Length() >= t.limits.unusual {
				long = append(long, s)
			}
		}
	}
	l.claim(long...)
	for _, x := range []NodeID{id, peer} { // without waits, only a fault shows such a delay
		isSlow := func(f *episode.Fault) bool {
			return !t.IsReplayed && f.Slowed[x] >= max(t.limits.unusual, period.Length()/50)
		}
		l.claim(t.while(isSlow, span{period, Slowdown, fmt.Sprintf("a fault slowed the disk or a link of server %d", x)})...)
	}
	return l.spans
}

// obstacles returns the parts of a period in which a server had obstacles with more of its peers than it can spare.
func (t *teller) obstacles(period interval, id NodeID, peers []NodeID, spare int) (parts []span) {
	period = period.Within(t.Interval)
	if period.Length() < 10 {
		return nil
	}
	var all []span
	var bounds []Time
	for _, peer := range peers {
		all = append(all, t.obstaclesBetween(period, id, peer)...)
	}
	for _, s := range all {
		bounds = append(bounds, s.From, s.To)
	}
	bounds = slices.Compact(slices.Sorted(slices.Values(bounds)))
	for i := 1; i < len(bounds); i++ {
		blocked, decisive := 0, span{}
		for _, s := range all {
			if s.From < bounds[i] && bounds[i] <= s.To {
				blocked++
				if s.cause != "" && (decisive.cause == "" || decisive.cause == Cut || decisive.cause == Pause) {
					decisive = s.within(between(bounds[i-1], bounds[i]))
				}
			}
		}
		if blocked > spare && decisive.cause != "" {
			parts = append(parts, decisive)
		}
	}
	return parts
}

// obstaclesToQuorum returns the parts of a period in which a server could not exchange messages with a quorum. Some voters may
// be of no use to it.
func (t *teller) obstaclesToQuorum(period interval, id NodeID, useless ...NodeID) []span {
	members := t.stateAt(period.To - 1).Members
	peers := slices.DeleteFunc(members.Members().Voters, func(v NodeID) bool { return v == id || slices.Contains(useless, v) })
	if id == protocols.None || len(peers) < t.Quorum-1 {
		return nil
	}
	return t.obstacles(period, id, peers, len(peers)-(t.Quorum-1))
}

// claimSilence claims a span in which servers may have waited for their leader. That is certain while the leader was gone. At
// other times its obstacles come first, and the rest needs a timer as evidence.
func (t *teller) claimSilence(s span, hasTimer bool) {
	leader := t.leaderAt(max(s.From, t.From) + 1)
	down := t.downtimeOf(leader, between(0, s.To))
	if down != nil && down[len(down)-1].To > t.From { // after a restart it leads no more
		t.claim(s.within(between(down[len(down)-1].From, s.To)))
	}
	t.claim(t.while(func(f *episode.Fault) bool { return leader == protocols.None || t.isLost(leader, f) }, s)...)
	t.claim(t.obstaclesToQuorum(s.interval, leader)...)
	if hasTimer {
		t.claim(s)
	}
}

// claimLeadersObstacles claims the free time in which the leader could not reach a quorum, unless others were replacing it.
func (t *teller) claimLeadersObstacles() {
	for _, period := range t.free {
		leader := t.leaderAt(period.From + 1)
		if !t.isLost(leader, t.stateAt(period.From)) || t.campaigns(between(t.From, period.From+1)) == nil {
			t.claim(t.obstaclesToQuorum(period, leader)...)
		}
	}
}
