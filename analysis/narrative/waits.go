package narrative

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/internal/episode"
	"raftzab/internal/model/tcp"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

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

// lagsBefore counts the messages on a path whose follower was behind.
func (t *teller) lagsBefore(last *episode.Wait) map[lag]int {
	lags := map[lag]int{}
	for w := last; w != nil && w.To > t.From; w = w.After {
		if w.Behind > 0 {
			lags[lagOf(w)]++
		}
	}
	return lags
}

// partsOf returns the spans of a wait, apart from a timer's own time. Where they overlap, the earlier span in the list holds.
func (t *teller) partsOf(w *episode.Wait, lags map[lag]int) []span {
	due := cmp.Or(w.Due, t.To)
	own := between(w.From, due)
	isHarmless := func(pause span) bool { return pause.To < min(due, t.To) || w.Kind == episode.Reply }
	parts := slices.DeleteFunc(t.pausesOf(w.Node, between(w.From, cmp.Or(w.To, t.To))), isHarmless)
	parts = append(parts, span{between(due, w.To), Processing, fmt.Sprintf("server %d was busy with other work", w.Node)})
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
func (t *teller) transitOf(w *episode.Wait, way interval, lags map[lag]int) []span {
	what := map[episode.WaitKind]string{
		episode.Message: fmt.Sprintf("%s from %d to %d", w.Name, w.Peer, w.Node),
		episode.Reset:   fmt.Sprintf("the close of the connection from %d to %d", w.Peer, w.Node),
		episode.Request: fmt.Sprintf("the write to server %d", w.Node),
		episode.Reply:   fmt.Sprintf("the reply of server %d", w.Node),
	}[w.Kind]
	isCut := func(f *episode.Fault) bool { return f.Separates(w.Peer, w.Node) }
	if w.IsLost && w.Due == 0 && t.Settings.Network.Channel == "datagram" { // only the next datagram can replace this one
		gap := between(w.From, cmp.Or(w.Next, t.To))
		if isCut(t.stateAt(w.From)) {
			return []span{{gap, Cut, what + " was lost in the cut"}}
		}
		return []span{{gap, Loss, what + " was lost"}}
	}
	held := between(max(way.From, w.Sent), w.Left)
	if w.Due == 0 && w.Left == 0 && w.Setbacks != nil {
		held.To = way.To
	}
	parts := []span{{between(way.From, w.Sent), Processing, fmt.Sprintf("server %d was busy with other work", cmp.Or(w.Peer, w.Node))}}
	setbacks, isLimited := *cmp.Or(w.Setbacks, new([]tcp.Setback)), w.IsLimited
	for i, s := range setbacks {
		period := held.Within(between(s.At, held.To))
		if i+1 < len(setbacks) {
			period.To = min(period.To, setbacks[i+1].At)
		}
		switch {
		case period.Length() <= 0:
		case s.Kind == tcp.Cut:
			parts = append(parts, t.while(isCut, span{period, Cut, what + " was held up by the cut"})...)
			parts = append(parts, span{period, BackOff, "after the repair, " + what + " waited for the end of TCP's back-off"})
		case s.Kind == tcp.Queued:
			isLimited = true
		case s.Kind == tcp.Lost:
			parts = append(parts, span{period, Loss, what + " waited until TCP had resent lost packets"})
		}
	}
	queue := span{held, Window, what + " waited behind earlier data, for TCP's window"}
	if isLimited {
		queue = span{held, Bandwidth, what + " waited for the link, whose bandwidth is limited"}
	}
	flight := span{between(max(held.From, held.To), way.To), Delay, what + " was on its way"}
	if w.Due == 0 { // it was never read, and nothing shows whether it arrived
		flight.interval = firstOf(flight.interval, settings.AtWorst(t.Settings).Network.Delay.Mean())
	}
	if w.Behind > 0 {
		text := fmt.Sprintf("server %d was behind, and had to catch up with the leader's log", lagOf(w).server)
		if w.IsSnapshot {
			text = fmt.Sprintf("server %d was behind, and had to catch up by a snapshot", lagOf(w).server)
		}
		if isLimited {
			text += ", over a link with limited bandwidth"
		}
		isFarBehind := w.IsSnapshot || lags[lagOf(w)] > 2
		if isFarBehind {
			flight = span{flight.interval, CatchUp, text}
		}
		if isFarBehind || t.Quantity == episode.Election {
			queue = span{held, CatchUp, text}
		}
	}
	return append(parts, queue, flight)
}
