package meter

import (
	"testing"

	"raftzab/internal/model/faultstate"
	"raftzab/protocols"
	"raftzab/zab"
)

// A follower of the new leader also answers votes. The votes that it answers do not count as too early.
func TestOnlyFollowersOfTheOldLeaderLeaveAVoteUnheard(t *testing.T) {
	var e failoverMeter
	e.reset(&System{Protocol: "zab"}, new(protocols.NumberedMembers(3, 0)), new(faultstate.State), 3)
	e.begun, e.oldLeader = true, 3
	sys := &roleView{protocols.Follower, protocols.Follower}
	e.counter.onSent(1, 2, uint8(zab.Notification), sys)
	e.nodes[1].roundsEntered = 1
	e.counter.onSent(1, 2, uint8(zab.Notification), sys)
	e.counter.onSent(2, 1, uint8(zab.LeaderInfo), sys)
	e.counter.onSent(3, 1, uint8(zab.Notification), sys)
	e.counter.onSent(2, 1, uint8(zab.Refused), sys)
	(*sys)[1] = protocols.Candidate
	e.counter.onSent(2, 1, uint8(zab.Notification), sys)
	if r := e.counters.zab.retries; r.unheard[1] != 0 || r.unheard[2] != 1 || r.refused != 1 {
		t.Errorf("retries = %+v, want no unheard vote for server 1, one for server 2, and one refusal", r)
	}
}

// A roleView is a fake system whose Status returns only the role of each node.
type roleView []protocols.Role

func (r *roleView) Status(id NodeID) (protocols.Status, bool) {
	return protocols.Status{Role: (*r)[id-1]}, true
}
