package raft

import (
	"reflect"
	"slices"
	"testing"
)

// These tests check how a leader tracks its followers when messages are lost.

// Messages in flight on a broken stream are lost. The leader waits until the next heartbeat, and then probes
// the follower and sends the rest. If the peer has crashed, an earlier message would only break another
// stream.
func TestLeaderSendsAgainWhatABrokenStreamLost(t *testing.T) {
	e := newEnsemble(t, 2)
	e.elect(1)
	e.propose(1, 10)
	e.propose(1, 11)
	e.drop(all)
	s := e.at(1)
	s.Disconnected(e.now, 2, &s.out)
	e.handleOutput(s)
	e.propose(1, 12)
	if len(e.packets) != 0 {
		t.Fatalf("packets after the stream broke = %v, want none before the heartbeat", e.packets)
	}
	e.fireHeartbeat(1)
	if ms := e.sentMessages(1, AppendEntries); len(ms) != 1 || ms[0].PrevLog.Index != 1 || len(ms[0].Entries) != 0 {
		t.Fatalf("heartbeats after the stream broke = %v, want one without entries after index 1", ms)
	}
	e.settle()
	if s.commitIndex != 4 || e.logTerms(2) != "1111" {
		t.Errorf("%v; follower's log %s", s, e.logTerms(2))
	}
}

// If no Disconnected reports the loss, the consistency check finds it. The heartbeat's PrevLog is the last of
// the lost entries.
func TestHeartbeatFindsWhatWasLostUnnoticed(t *testing.T) {
	e := newEnsemble(t, 2)
	e.elect(1)
	e.propose(1, 10)
	e.drop(all)
	e.fireHeartbeat(1)
	e.settle()
	if s := e.at(1); s.commitIndex != 2 {
		t.Errorf("commit index after the heartbeat = %d, want 2", s.commitIndex)
	}
}

// After one rejection, the follower rejects all later messages in flight too. The leader probes once, and
// sends no new entries meanwhile.
func TestManyRefusalsOfOneGapMakeOneRepair(t *testing.T) {
	e := newEnsemble(t, 2)
	e.elect(1)
	e.propose(1, 10)
	e.drop(all)
	for v := range uint64(5) {
		e.propose(1, 20+v)
	}
	e.deliver(nil)
	if ms := e.sentMessages(2, AppendEntriesResponse); len(ms) != 5 {
		t.Fatalf("responses to 5 messages after a gap = %v, want 5", ms)
	}
	e.deliver(nil)
	e.propose(1, 30)
	if ms := e.sentMessages(1, AppendEntries); len(ms) != 1 || ms[0].PrevLog.Index != 1 || len(ms[0].Entries) != 6 {
		t.Fatalf("AppendEntries after the rejections = %v, want one with 6 entries after index 1", ms)
	}
	e.settle()
	if got := e.logTerms(2); got != "11111111" {
		t.Errorf("follower's log %s", got)
	}
}

// matchIndex never decreases within a term, and nextIndex stays above it. Late or reordered responses change
// nothing.
func TestProgressOnlyGoesForward(t *testing.T) {
	p := progress{id: 2, matchIndex: 3, nextIndex: 4, probing: true}
	p.reset(9)
	if !equalProgress(p, progress{id: 2, nextIndex: 10}) {
		t.Fatalf("a new leader begins with %+v", p)
	}
	p.recordSuccess(6)
	p.recordSuccess(4)
	if !equalProgress(p, progress{id: 2, matchIndex: 6, nextIndex: 10}) {
		t.Fatalf("progress after successes at 6 and 4 = %+v, want matchIndex 6, nextIndex 10", p)
	}
	if !p.recordRejection(2) || !equalProgress(p, progress{id: 2, matchIndex: 6, nextIndex: 7, probing: true}) {
		t.Fatalf("progress after a rejection at 2 = %+v, want a new probe with matchIndex 6, nextIndex 7", p)
	}
	if p.recordRejection(8) || p.recordRejection(6) {
		t.Fatalf("refusals of what lies behind are news: %+v", p)
	}
	p.recordSuccess(8)
	if !equalProgress(p, progress{id: 2, matchIndex: 8, nextIndex: 9}) {
		t.Fatalf("progress after a success at 8 = %+v, want matchIndex 8, nextIndex 9 and no probe", p)
	}
	p.nextIndex = 12
	if !p.recordRejection(9) || !equalProgress(p, progress{id: 2, matchIndex: 8, nextIndex: 10, probing: true}) {
		t.Fatalf("progress after a rejection at 9 = %+v, want a new probe with matchIndex 8, nextIndex 10", p)
	}
	p.recordSuccess(5) // an old acknowledgement does not answer the probe of index 9
	if !equalProgress(p, progress{id: 2, matchIndex: 8, nextIndex: 10, probing: true}) {
		t.Fatalf("progress after an old success = %+v, want still a probe with matchIndex 8, nextIndex 10", p)
	}
	p.becomeProbe()
	if !equalProgress(p, progress{id: 2, matchIndex: 8, nextIndex: 9, probing: true}) {
		t.Fatalf("progress after becomeProbe = %+v, want a probe with matchIndex 8, nextIndex 9", p)
	}
}

// equalProgress compares two progress values and ignores the capacity of inflight.
func equalProgress(a, b progress) bool {
	if !slices.Equal(a.inflight, b.inflight) {
		return false
	}
	a.inflight, b.inflight = nil, nil
	return reflect.DeepEqual(a, b)
}

// A rejection is stale if its position has since been acknowledged, or if it does not answer the current
// probe.
func TestLateRefusalsAreStale(t *testing.T) {
	for _, c := range []struct {
		probing bool
		prev    uint64
		want    bool
	}{
		{false, 5, true}, {false, 6, true}, {false, 7, false}, // the member has acknowledged up to index 6
		{true, 8, true}, {true, 9, false}, {true, 10, true}, // the current probe tests index 9
	} {
		p := progress{matchIndex: 6, nextIndex: 10, probing: c.probing}
		if got := p.isStaleRejection(c.prev); got != c.want {
			t.Errorf("%+v: stale(%d) = %t", p, c.prev, got)
		}
	}
}
