package run_test

import (
	"fmt"
	"testing"

	"raftzab/internal/results"
)

func change(kind, target, keys string) string {
	return fmt.Sprintf(`{at = "2s", kind = %q, target = %q %s}`, kind, target, keys)
}

const withSpares = withProbes + shortTimeouts + "timeouts = 'matched'\nobserve = '4s'\ncluster.spare = 2\n"

func TestClientsAndTargetsFollowTheMembers(t *testing.T) {
	// Zab's leader must leave last, because its successor refuses a change until the new voters follow it.
	const keys = withSpares + "conditions = 'given'\nworkload = {clients = 6, rate = 100, reads = 0.5}"
	for _, system := range []string{"raft", "zab", "etcd", "hashicorp"} {
		rows := runFaults(t, system, 10, keys, change("add", "spare", ", ready = true"), change("add", "spare", ""),
			change("remove", "node:1", ""), change("remove", "node:2", ""), change("remove", "node:3", ""), `{at = "4s", kind = "power-off", target = [1, 2, 3]}`)
		for _, r := range rows {
			isFresh := r.TimeMost < 1000 || system == "hashicorp" // it has no seed, and now and then a reader meets an empty newcomer
			if r.Members != 2 || r.ChangesRefused != 0 || !(r.ChangeMS < 2000) || r.Settled != results.Stable || r.Outside != 0 || !isFresh || !(r.Writes >= 150) {
				t.Errorf("%s: row = %+v\nwant a stable cluster of 2 members, none outside, no refused change, "+
					"changes within 2 s, no read older than 1 s, and at least 150 writes", system, r)
			}
		}
	}
}

// One of three voters is dead, and the newcomer is not up.
func TestOnlyZabRefusesAChangeWithoutItsQuorum(t *testing.T) {
	for system, want := range map[string]string{"raft": "censored 0 3 deadlock", "etcd": "ok 0 4 deadlock", "zab": "ok 1 3 stable"} {
		r := runFaults(t, system, 1, withSpares+"cluster.absent = [1, 4]", change("add", "spare", ""))[0]
		if got := fmt.Sprintf("%v %v %v %v", r.Outcome, r.ChangesRefused, r.Members, r.Settled); got != want {
			t.Errorf("%s: %s, want %s", system, got, want)
		}
	}
}

func TestZabDesignatesTheSuccessorOfARemovedLeader(t *testing.T) {
	raft, zab := runFaults(t, "raft", 1, exactDelays, change("remove", "leader", ""))[0], runFaults(t, "zab", 1, exactDelays, change("remove", "leader", ""))[0]
	if !(raft.ElectMS > 150) || !(raft.Rounds >= 1) || !(zab.ElectMS < 60) || zab.Rounds != 0 || raft.ChangeMS != 20 || zab.ChangeMS != 20 {
		t.Errorf("raft: %+v\nzab: %+v", raft, zab)
	}
}

func TestMembersChangeWhileTimersAreMeasured(t *testing.T) {
	if r := runFaults(t, "raft", 1, "columns = ['timer_min_ms']", change("remove", "leader", ""))[0]; r.Members != 2 || !(r.TimerLeast >= 150) {
		t.Errorf("%v members and timer_min_ms %v, want 2 members and at least 150 ms", r.Members, r.TimerLeast)
	}
}

// The operator asks again only after a round trip, which here is longer than an election timeout.
func TestAFarOperatorPromotesALearnerThatHasCaughtUp(t *testing.T) {
	for _, system := range []string{"raft", "zab", "etcd", "hashicorp"} {
		for _, r := range runFaults(t, system, 3, withSpares+"clients.delay = '70ms'", change("add", "spare", ", ready = true")) {
			if r.Members != 4 || !(r.ChangeMS < 700) {
				t.Errorf("%s: %v voters after %v ms, want 4 voters within 700 ms", system, r.Members, r.ChangeMS)
			}
		}
	}
}

// The paused follower delays the commit until the leader has crashed. The operator then asks the next leader, which has
// just committed the change, and to which the new voter has not reconnected yet.
func TestAPromotionOutlastsItsLeader(t *testing.T) {
	const keys = withProbes + "timeouts = 'matched'\nobserve = '10s'\ncluster.observers = 1\nraft.election_timeout = '1s-2s'\nwarmup = '4s'\n"
	for _, system := range []string{"raft", "zab"} {
		rows := runFaults(t, system, 10, keys, `{at = "5s", kind = "pause", target = "follower", for = "700ms"}`,
			`{at = "5.05s", kind = "add", target = "node:4"}`, `{at = "5.6s", kind = "crash", target = "leader", measure = true}`)
		for _, r := range rows {
			if r.Members != 4 || r.ChangesRefused != 0 || r.Settled != results.Stable {
				t.Errorf("%s: %v voters, %v refused changes, %v; want 4 voters, no refusal and a stable leader", system, r.Members, r.ChangesRefused, r.Settled)
			}
		}
	}
}
