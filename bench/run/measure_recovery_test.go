package run

import (
	"slices"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
)

// After a cut, TCP continues only with its next retransmission. So an old Raft leader that was isolated for a
// second gets a message up to 800 ms after the heal, and may then cause another election. In contrast, an old
// leader that restarts after a crash gets the next heartbeat.
func TestFollowingTakesARetransmissionAfterACutAndAHeartbeatAfterACrash(t *testing.T) {
	for _, c := range []struct {
		kind        fault.Kind
		system      string
		least, most results.Number
	}{{fault.Isolate, "raft", 1, 1200}, {fault.Isolate, "etcd", 1, 1200}, {fault.Crash, "raft", 1, 100}, {fault.Crash, "zab", 30, 60}, {fault.Pause, "raft", 0, 30}} {
		cell := splitCell(c.system, 20, recoveryColumns...)
		f := &cell.Settings.Faults[0]
		f.Kind, f.Groups = c.kind, nil
		rows, _ := measure(t, cell, 1)
		for _, r := range rows {
			isInRange := r.FollowMS >= c.least && r.FollowMS <= c.most
			if r.Outcome != results.OK || !isInRange || !(r.FollowMessages >= 0) || !(r.RecoverMS > 0) {
				t.Errorf("%s %v, trial %d: %v, followed after %v ms and %v messages, recovered after %v ms",
					c.system, c.kind, r.Trial, r.Outcome, r.FollowMS, r.FollowMessages, r.RecoverMS)
			}
			if c.kind == fault.Crash && c.system == "raft" && r.FollowVotes != 0 || c.system == "zab" && r.FollowVotes == 0 {
				t.Errorf("%s %v, trial %d: %v votes", c.system, c.kind, r.Trial, r.FollowVotes)
			}
		}
		late := slices.DeleteFunc(slices.Clone(rows), func(r results.Trial) bool { return r.FollowMS < 150 })
		if c.kind == fault.Isolate && len(late) < len(rows)/8 {
			t.Errorf("%s: only %d of %d trials wait for a retransmission", c.system, len(late), len(rows))
		}
	}
}

// If no group has a majority, no write succeeds until the heal.
func TestRecoveryCountsOnlyWritesAfterTheHeal(t *testing.T) {
	cell := splitCell("zab", 10, recoveryColumns...)
	cell.Settings.Faults[0].Groups = [][]NodeID{{1, 2}, {3, 4}, {5}}
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || !(r.RecoverMS > 200) || !(r.OutageMS >= r.RecoverMS+1000-20) {
			t.Errorf("trial %d: %v, recovered after %v ms, outage of %v ms", r.Trial, r.Outcome, r.RecoverMS, r.OutageMS)
		}
	}
}

// A restarted Zab observer serves after eight messages of 5 ms each. It needs two messages to find the
// leader, and three to agree on the epoch. The last three are DIFF with NEWLEADER, the acknowledgement, and
// UPTODATE.
func TestFollowingLastsUntilObserversFollow(t *testing.T) {
	cell := failoverCell("zab", fault.Crash, 3)
	s := &cell.Settings
	s.Columns, s.Cluster.Observers, s.Network.Delay = []string{"follow_ms"}, 1, random.Always(5*Time(ms))
	s.Probe.Interval, s.Disk.Fsync = 0, random.Always(0)
	s.Faults[0].Target.Who, s.Faults[0].For = fault.Observer, 1000*ms
	rows, _ := measure(t, cell, 1)
	for _, r := range rows {
		if r.Outcome != results.OK || r.FollowMS != 40 {
			t.Errorf("trial %d: %v, followed after %v ms", r.Trial, r.Outcome, r.FollowMS)
		}
	}
}

var recoveryColumns = []string{"follow_ms", "recover_ms", "follow_votes", "follow_messages"}
