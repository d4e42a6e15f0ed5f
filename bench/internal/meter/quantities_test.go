package meter

import (
	"slices"
	"testing"

	"raftzab/bench"
	"raftzab/bench/internal/schedule"
	"raftzab/bench/workload"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// Each headline quantity has one example here that is small enough to check on paper.

// rowAfterCrash returns the row of a Raft trial whose leader crashes at 1 s, in term 1.
func rowAfterCrash(events ...[]timedEvent) *results.Trial {
	crash := []schedule.Spec{faultAt("1s", fault.Crash, 1, 0)}
	return rowAtLimit(Config{System: System{Protocol: "raft"}}, crash, slices.Concat(events...))
}

func TestElectionLatencyRunsFromTheFaultUntilTheWinnerIsActive(t *testing.T) {
	row := rowAfterCrash(campaign(2*second, 2, 2), []timedEvent{
		{4 * second, 2, protocols.Event{Kind: protocols.Elected, Epoch: 2}},
		{5 * second, 2, protocols.Event{Kind: protocols.Activated, Epoch: 2}},
	})
	got := []results.Number{row.DetectMS, row.VoteMS, row.ActivateMS, row.ElectMS}
	if want := []results.Number{1000, 2000, 1000, 4000}; !slices.Equal(got, want) {
		t.Errorf("detection, voting, activation and their sum took %v ms, want %v", got, want)
	}
}

// Both survivors campaign in term 2, server 3 gets no second vote in term 3, and server 2 wins term 4.
func TestRoundsAreTheFailedRoundsPlusTheSuccessfulOne(t *testing.T) {
	row := rowAfterCrash(campaign(2*second, 2, 2, 3), campaign(3*second, 3, 3), campaign(4*second, 4, 2), victory(4*second, 4, 2))
	if row.Rounds != 3 || row.SplitVotes != 1 || row.RefusedRounds != 1 {
		t.Errorf("got %v rounds, %v split and %v refused; want 3, 1 and 1", row.Rounds, row.SplitVotes, row.RefusedRounds)
	}
}

// The leader of term 1 crashes at 3 s. Only one failed round belongs to the election that follows.
func TestRoundsExcludeTermsOutsideTheElection(t *testing.T) {
	crash := []schedule.Spec{faultAt("3s", fault.Crash, 1, 0)}
	for name, outside := range map[string][]timedEvent{
		"before the fault": slices.Concat(campaign(second, 2, 3), campaign(2*second, 3, 3)),
		"already decided":  campaign(3*second, 1, 3),
	} {
		events := slices.Concat(outside, campaign(4*second, 4, 3), campaign(5*second, 5, 2), victory(5*second, 5, 2))
		row := rowAtLimit(Config{System: System{Protocol: "raft"}}, crash, events)
		if row.Rounds != 2 || row.SplitVotes != 0 || row.RefusedRounds != 1 {
			t.Errorf("%s: got %v rounds, %v split and %v refused; want 2, 0 and 1", name, row.Rounds, row.SplitVotes, row.RefusedRounds)
		}
	}
}

// A probe writes every 100 ms. The write of 100 ms succeeds at 130, and the next one to succeed does so at 540. A client that
// wrote just after 100 ms has therefore waited for 440 ms, although the two replies are only 410 ms apart.
func TestTheLongestWriteStallBeginsWhenTheLastSuccessfulWriteWasSent(t *testing.T) {
	var m waitMeter
	useMeter(&m, Config{HasFaults: true, Observe: 600 * ms}, nil)
	m.onFault(50*ms, &faultReport{Fault: fault.Fault{Kind: fault.Isolate}})
	for _, w := range []ack{{sent: 100 * ms, at: 130 * ms}, {sent: 500 * ms, at: 540 * ms}, {sent: 600 * ms, at: 610 * ms}} {
		m.onWrite(w)
	}
	m.now = 650 * ms
	row := NewRow()
	m.report(&row)
	if row.LongestWait != 440 {
		t.Errorf("the longest write stall is %v ms, want 440", row.LongestWait)
	}
}

// A key is written every 250 ms, and a follower applies each write 50 ms after its acknowledgement. Of the follower's 20 reads in
// one second, every fifth therefore misses a write. Reads at the leader must not dilute the result.
func TestTheStalenessWindowIsHowLongAFollowerLacksEachWrite(t *testing.T) {
	m := staleTimeMeter{keys: map[uint32]keyUse{}, ledUntil: map[NodeID]Time{1: stillLeads}}
	for i := range uint64(20) {
		atFollower := &workload.Operation{Op: kv.Get, Outcome: bench.OK, Node: 2}
		if i%5 == 0 {
			m.record(&workload.Operation{Op: kv.Put, Outcome: bench.OK, Node: 1, Version: 7 + i/5})
			m.recordMissed(atFollower, 1)
		}
		m.record(atFollower)
		m.record(&workload.Operation{Op: kv.Get, Outcome: bench.OK, Node: 1})
	}
	if got := m.mean(second, false); got != 50 {
		t.Errorf("the staleness window is %v ms, want 50", got)
	}
}
