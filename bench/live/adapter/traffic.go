package adapter

import (
	"math/bits"
	"slices"
	"time"

	"raftzab/bench"
	"raftzab/protocols"
)

// A sign is a way in which the leader of Maelstrom nodes differs from the others. The most reliable one comes
// first.
type sign int

const (
	signForwarded    sign = iota // only this node receives the requests that others forward
	signAcknowledges             // only this node acknowledges writes; the others refuse them
	signReaches                  // its messages reach clearly more nodes than those of any other node
	signRequests                 // it sends clearly more requests than any other node
	signs                        // the number of signs
)

var signNames = [signs]string{"the node to which the others forward requests", "the only node that acknowledges writes",
	"the node whose messages reach the most nodes", "the node that sends the most requests"}

// A traffic infers the leader of Maelstrom nodes. It counts in windows, and a window ends only after some
// writes were acknowledged. A result must be the same in two consecutive windows.
//
// Before a trial, all nodes get the same writes, and the traffic chooses the first sign that shows a leader.
// A trial uses only that sign, because its clients may prefer some nodes.
type traffic struct {
	servers int
	sign    sign // the chosen sign, or signs while none is chosen
	windows int  // number of windows that have ended
	last    verdict
	current window
}

type window struct {
	since         protocols.Time
	acks, refused int
	scores        [signs][clientStride]int // by the number of the server
	reached       [clientStride]uint32     // for each sender, the set of receivers
}

// A verdict is the result of a window.
type verdict struct {
	leader protocols.NodeID // None if no node stands out
	sign   sign
	heard  uint32 // the set of nodes whose messages have arrived
}

// minWindow is the shortest duration of a window.
const minWindow = protocols.Time(100 * time.Millisecond)

// onMessage counts a message that has arrived.
func (t *traffic) onMessage(from, to protocols.NodeID, kind uint8) {
	w := &t.current
	w.reached[from] |= 1 << to
	w.scores[signReaches][from] = bits.OnesCount32(w.reached[from])
	switch kind {
	case kindForwarded:
		w.scores[signForwarded][to]++
	case kindRequest:
		w.scores[signRequests][from]++
	}
}

// onWrite counts the reply to a write. It returns true if a window has ended with the same leader as the window
// before. The verdict then has the nodes that were heard in either window.
func (t *traffic) onWrite(now protocols.Time, r *bench.Reply) (v verdict, confirmed bool) {
	w := &t.current
	switch r.Outcome {
	case bench.OK:
		w.acks++
		w.scores[signAcknowledges][r.Node]++
	case bench.Refused:
		w.refused++
	}
	if w.acks < 2*t.servers || now-w.since < minWindow {
		return v, false
	}
	v, before := t.judge(), t.last
	t.windows, t.last, t.current = t.windows+1, v, window{since: now}
	v.heard |= before.heard
	return v, t.windows > 1 && v.leader == before.leader && v.sign == before.sign
}

func (t *traffic) judge() verdict {
	w := &t.current
	v := verdict{sign: signs}
	for id, receivers := range w.reached {
		if receivers != 0 {
			v.heard |= 1 << id
		}
	}
	for s := range signs {
		if t.sign != signs && s != t.sign || t.sign == signs && s == signAcknowledges && w.refused == 0 && t.servers > 1 {
			continue
		}
		scores := w.scores[s]
		top := slices.Max(scores[:])
		first := slices.Index(scores[:], top)
		scores[first] = 0
		if second := slices.Max(scores[:]); top > 0 && (second == 0 || s >= signReaches && 2*top >= 3*second) {
			v.leader, v.sign = protocols.NodeID(first), s
			break
		}
	}
	return v
}
