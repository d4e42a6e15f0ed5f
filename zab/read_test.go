package zab

import (
	"fmt"
	"slices"
	"testing"

	"raftzab/protocols"
)

func quorumSync(c *Config) { c.Sync = SyncQuorum }

// If no proposal is in flight, the leader sends SYNC at once. Otherwise SYNC directly follows the COMMIT of
// the last proposal before the sync (Leader.processSync).
func TestSyncLeavesBehindTheCommitThatItWaitsFor(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	s.fromLearner(1, Message{Type: SyncRequest})
	s.expectSent("nothing is outstanding", "1: SYNC 0.0")
	s.propose(1, 2)
	s.fromLearner(1, Message{Type: SyncRequest})
	s.propose(3)
	s.takeSent()
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 1)})
	s.expectSent("the first is committed", "1: COMMIT 1.1")
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 3)})
	s.expectSent("all are", "1: COMMIT 1.2", "1: SYNC 1.2", "1: COMMIT 1.3")
}

// A sync at the leader itself sends no message and does not wait.
func TestSyncAtTheLeaderIsLocal(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	s.propose(1)
	s.takeSent()
	s.read(2, protocols.ReadSync)
	s.expectSent("nobody is asked")
	if fmt.Sprint(s.permits) != "[{{1 2} 0.0}]" {
		t.Errorf("permits %v", s.permits)
	}
}

// A learner's syncs are answered in order. Each read must see the entries that were committed when its SYNC
// arrived.
func TestSyncsAreAnsweredInOrder(t *testing.T) {
	s := newServingFollower(t, protocols.Recovered{}, 1)
	s.read(1, protocols.ReadSync)
	s.read(2, protocols.ReadSync)
	s.expectSent("both are asked", "3: REQUEST-SYNC", "3: REQUEST-SYNC")
	s.fromLeader(Message{Type: Sync}, Message{Type: Proposal, Zxid: zx(1, 1)}, Message{Type: Commit, Zxid: zx(1, 1)}, Message{Type: Sync, Zxid: zx(1, 1)})
	if fmt.Sprint(s.permits) != "[{{1 1} 0.0} {{1 2} 1.1}]" {
		t.Errorf("permits %v", s.permits)
	}
	// When the connection closes, the pending syncs are abandoned.
	s.read(3, protocols.ReadSync)
	s.fromLeader(Message{Type: Close})
	if !s.abandoned || len(s.r.syncs) != 0 {
		t.Errorf("%d syncs are left: %v", len(s.r.syncs), s.r)
	}
	s.read(4, protocols.ReadSync)
	if s.refused != 1 {
		t.Error("who looks for a leader answers a sync")
	}
}

// ZOOKEEPER-1675: each sync gets its own transaction. A proposal already in flight is not enough, because it
// may have been acknowledged before the sync.
func TestQuorumSyncIsATransaction(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{}, quorumSync)
	s.propose(1)
	s.takeSent()
	s.fromLearner(1, Message{Type: SyncRequest})
	s.read(2, protocols.ReadSync)
	s.expectSent("one each", "1: PROPOSAL 1.2 of 0.0", "1: PROPOSAL 1.3 of 0.0")
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 1)})
	s.expectSent("what was under way", "1: COMMIT 1.1")
	if len(s.permits) != 0 {
		t.Fatalf("permits %v", s.permits)
	}
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 2)}, Message{Type: Ack, Zxid: zx(1, 3)})
	s.expectSent("the syncs", "1: COMMIT 1.2", "1: SYNC 1.2", "1: COMMIT 1.3")
	if fmt.Sprint(s.permits) != "[{{1 2} 1.3}]" || slices.ContainsFunc(s.done[1:], func(e Entry) bool { return e.Command != Command{} }) {
		t.Errorf("permits %v, delivered %v", s.permits, s.done)
	}
}

// The syncs of a disconnected learner get no answer, not even on its next connection.
func TestSyncEndsWithTheConnection(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	s.propose(1)
	s.fromLearner(1, Message{Type: SyncRequest})
	s.call(func(r *Replica) { r.Disconnected(s.now, 1, &s.out) })
	again := Message{Type: FollowerInfo, Learner: 1, Conn: 2}
	for _, m := range []Message{again, {Type: AckEpoch, Learner: 1, Conn: 2}, {Type: AckNewLeader, Learner: 1, Conn: 2, Zxid: zx(1, 0)}} {
		s.receive(1, m)
	}
	s.takeSent()
	s.receive(1, Message{Type: Ack, Learner: 1, Conn: 2, Zxid: zx(1, 1)})
	s.expectSent("committed", "1: COMMIT 1.1")
	if len(s.r.leaderState.syncs) != 0 {
		t.Errorf("waiting: %v", s.r.leaderState.syncs)
	}
}

// If the epoch has no counter left, a quorum sync ends the epoch, like a write.
func TestQuorumSyncMayUseTheEpochUp(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{}, quorumSync, func(c *Config) { c.LastCounter = 1 })
	s.propose(1)
	s.read(2, protocols.ReadSync)
	if s.r.role != protocols.Candidate || !s.abandoned || len(s.permits) != 0 {
		t.Errorf("permits %v: %v", s.permits, s.r)
	}
	s = newEstablishedLeader(t, protocols.Recovered{}, quorumSync, func(c *Config) { c.LastCounter = 1 })
	s.propose(1)
	s.fromLearner(1, Message{Type: SyncRequest})
	if s.r.role != protocols.Candidate {
		t.Errorf("leads on: %v", s.r)
	}
}

// An epoch has exactly LastCounter transactions. Further commands are refused, and no leader is known yet.
func TestCommandsAfterTheLastCounterAreRefused(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{}, func(c *Config) { c.LastCounter = 2 })
	s.propose(1, 2, 3, 4)
	if s.refused != 2 || s.r.history.Last() != zx(1, 2) || s.r.role != protocols.Candidate || !s.abandoned {
		t.Errorf("%d refused: %v", s.refused, s.r)
	}
}
