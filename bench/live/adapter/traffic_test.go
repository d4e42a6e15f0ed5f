package adapter

import (
	"testing"

	"raftzab/bench"
	"raftzab/protocols"
)

func TestTrafficShowsTheLeader(t *testing.T) {
	const leader = 2
	type id = protocols.NodeID
	replicate := func(tr *traffic, from id, answer uint8) {
		for to := id(1); to <= 3; to++ {
			if to != from {
				tr.onMessage(from, to, kindRequest)
				tr.onMessage(to, from, answer)
			}
		}
	}
	for name, c := range map[string]struct {
		write func(tr *traffic, at id) bench.Outcome // plays the messages of a write to one node
		want  verdict
	}{
		"followers forward": {func(tr *traffic, at id) bench.Outcome {
			if at != leader {
				tr.onMessage(at, leader, kindForwarded)
			}
			return bench.OK
		}, verdict{leader: leader, sign: signForwarded}},
		"followers refuse": {func(_ *traffic, at id) bench.Outcome {
			if at != leader {
				return bench.Refused
			}
			return bench.OK
		}, verdict{leader: leader, sign: signAcknowledges}},
		"messages of an own format": {func(tr *traffic, _ id) bench.Outcome {
			replicate(tr, leader, kindRequest)
			return bench.OK
		}, verdict{leader: leader, sign: signReaches}},
		"followers answer to all": {func(tr *traffic, _ id) bench.Outcome {
			replicate(tr, leader, kindReply)
			tr.onMessage(1, 3, kindReply)
			tr.onMessage(3, 1, kindReply)
			return bench.OK
		}, verdict{leader: leader, sign: signRequests}},
		"each node coordinates its own writes": {func(tr *traffic, at id) bench.Outcome {
			replicate(tr, at, kindReply)
			tr.onMessage(at, at%3+1, kindForwarded)
			return bench.OK
		}, verdict{sign: signs}},
	} {
		tr, got, confirmed := &traffic{servers: 3, sign: signs}, verdict{}, false
		for i := 0; i < 100 && !confirmed; i++ {
			at := id(i%3 + 1)
			got, confirmed = tr.onWrite(protocols.Time(i)*readyInterval/3, &bench.Reply{Node: at, Outcome: c.write(tr, at)})
		}
		if !confirmed || got.leader != c.want.leader || got.sign != c.want.sign {
			t.Errorf("%s: got %+v (confirmed: %v), want %+v", name, got, confirmed, c.want)
		}
	}
}
