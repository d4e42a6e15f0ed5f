package run

import (
	"cmp"
	"time"

	"raftzab/bench/fault"
	"raftzab/protocols"
)

// A startRule says when a cluster may begin a trial: as soon as all running members follow one leader. After a majority
// first serves, the others have a limited time. So one server that cannot join does not cancel the trial.
type startRule struct {
	patience Time
	deadline Time // when the patience ends; 0 until a majority has served

	// These fields describe the last poll at which a majority served.
	leader NodeID
	late   []NodeID // the running members that did not follow the leader
}

// startPatience returns how long a trial waits for the last servers. It allows for several elections, and for the waits that
// do not follow from the timeouts, such as retransmissions.
func (s *Settings) startPatience(protocol string) Time {
	return 5*s.longestTimeout(protocol) + Time(2*time.Second)
}

// poll returns the leader with which the trial may begin, or None. After the deadline, that server need not lead any more.
// Otherwise the trials of a restless cluster would begin only at calm moments.
func (r *startRule) poll(now Time, members *protocols.Members, v fault.View) NodeID {
	leader := fault.LeaderOf(members, v)
	follows := func(id NodeID) bool {
		s, up := v.Status(id)
		return up && s.Active && s.Leader == leader
	}
	if leader != protocols.None && members.HasMajority(follows) {
		r.deadline = cmp.Or(r.deadline, now+r.patience)
		r.leader = leader
		r.late = r.late[:0]
		for _, ids := range [...][]NodeID{members.Voters, members.Observers} {
			for _, id := range ids {
				if _, up := v.Status(id); up && !follows(id) {
					r.late = append(r.late, id)
				}
			}
		}
		if len(r.late) == 0 {
			return leader
		}
	}
	if r.deadline != 0 && now >= r.deadline {
		return r.leader
	}
	return protocols.None
}
