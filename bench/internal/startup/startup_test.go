package startup

import (
	"slices"
	"testing"
	"time"

	"raftzab/protocols"
)

const second = Time(time.Second)

// without returns a cluster in which all servers but the given ones follow server 1.
func without(late ...NodeID) View {
	return func(id NodeID) (protocols.Status, bool) {
		s := protocols.Status{Role: protocols.Follower, Leader: 1, Active: !slices.Contains(late, id)}
		if id == 1 {
			s.Role = protocols.Leader
		}
		return s, true
	}
}

func TestThePatienceCountsFromTheFirstMajority(t *testing.T) {
	r := Rule{Patience: 5 * second}
	for _, step := range []struct {
		at   Time
		view View
		want NodeID
	}{
		{1, without(2, 3), protocols.None},
		{10, without(4), protocols.None},
		{14, without(3), protocols.None},
		{15, without(1, 2, 3), 1}, // a restless cluster does not wait for a calm moment
	} {
		if got := r.Poll(step.at*second, new(protocols.NumberedMembers(3, 1)), step.view); got != step.want {
			t.Errorf("at %d s the leader is %d, want %d", step.at, got, step.want)
		}
	}
	if !slices.Equal(r.Late, []NodeID{3}) {
		t.Errorf("the late servers are %v, want 3", r.Late)
	}
}

func TestALiveServerThatCannotJoinIsAwaitedOnce(t *testing.T) {
	const timeout = 180
	w := Waiter{Members: protocols.NumberedMembers(3, 1), Timeout: second}
	wantWait := func(when string, want Time, late ...NodeID) {
		t.Helper()
		w.Begin(second)
		got := Time(0)
		for got <= timeout && !w.MayBegin((1+got)*second, without(late...), got == timeout) {
			got++
		}
		if got != want || (got <= timeout && !slices.Equal(w.Late, late)) {
			t.Errorf("%s: the wait ends after %d s without %v, want %d s and %v", when, got, w.Late, want, late)
		}
	}
	wantWait("after the boot", 22, 4)
	wantWait("before the trial", 0, 4)
	w.Used(false)
	wantWait("after a trial without faults", 0, 4)
	w.Used(true)
	wantWait("after faults", 3, 4)
	w.Used(true)
	wantWait("for a repaired server", timeout, 2, 4)
	wantWait("without a majority", timeout+1, 2, 3)
}
