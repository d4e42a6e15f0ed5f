package zab

import (
	"fmt"
	"testing"

	"raftzab/protocols"
)

func TestProposalIsSentBeforeTheLeadersFsync(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	s.slowDisk, s.writes = true, nil
	s.propose(1, 2)
	s.expectSent("to the learner", "1: PROPOSAL 1.1 of 1.1", "1: PROPOSAL 1.2 of 1.2")
	if len(s.writes) != 1 || len(s.writes[0].Entries) != 2 {
		t.Errorf("writes %+v, want one of both", s.writes)
	}
	// The leader's own copy does not count before it is durable.
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 1)})
	if s.r.committed != (Zxid{}) {
		t.Fatal("commits on one disk of three")
	}
	s.propose(3)
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 2)}, Message{Type: Ack, Zxid: zx(1, 3)})
	s.takeSent()
	s.persisted(s.r.seq - 1)
	s.expectSent("with the first write durable", "1: COMMIT 1.1", "1: COMMIT 1.2")
	if s.r.committed != zx(1, 2) || len(s.done) != 2 {
		t.Errorf("with the first write durable: %v; delivered %v; want 1.2 committed and 2 delivered", s.r, s.done)
	}
}

// The leader's disk need not be in the quorum: two learners of three servers are enough. Each proposal gets
// one COMMIT, in order, even if one acknowledgement commits several proposals.
func TestCommitNeedsAQuorumOfDisks(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	s.fromLearner(2, Message{Type: FollowerInfo}, Message{Type: AckEpoch}, Message{Type: AckNewLeader})
	s.slowDisk = true
	s.propose(1, 2, 3)
	s.takeSent()
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 1)}, Message{Type: Ack, Zxid: zx(1, 2)}, Message{Type: Ack, Zxid: zx(1, 3)})
	s.expectSent("one learner")
	s.fromLearner(2, Message{Type: Ack, Zxid: zx(1, 2)})
	s.expectSent("two", "1: COMMIT 1.1", "2: COMMIT 1.1", "1: COMMIT 1.2", "2: COMMIT 1.2")
	if len(s.done) != 2 || s.done[0].ID != zx(1, 1) || s.r.committed != zx(1, 2) {
		t.Errorf("delivered %v", s.done)
	}
}

// Acknowledgements count only while their connection lasts. A learner that reconnects may have to truncate
// the entries that it had acknowledged.
func TestAcknowledgementsEndWithTheConnection(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	s.slowDisk = true
	s.propose(1)
	s.fromLearner(1, Message{Type: Ack, Zxid: zx(1, 1)})
	s.call(func(r *Replica) { r.Disconnected(s.now, 1, &s.out) })
	s.persisted(s.r.seq)
	if s.r.committed != (Zxid{}) {
		t.Fatalf("committed with the ACK of a closed connection = %v, want nothing", s.r.committed)
	}
	s.takeSent()
	s.fromLearner(1, Message{Type: FollowerInfo, Zxid: Zxid{Epoch: 1}}, Message{Type: AckEpoch, CurrentEpoch: NoEpoch, Zxid: zx(1, 1)})
	s.expectSent("back", "1: LEADERINFO epoch 1", "1: TRUNC 0.0", "1: PROPOSAL 1.1 of 1.1", "1: NEWLEADER epoch 1")
	s.fromLearner(1, Message{Type: AckNewLeader}, Message{Type: Ack, Zxid: zx(1, 1)})
	s.expectSent("acknowledged again", "1: UPTODATE", "1: COMMIT 1.1")
}

func TestFollowerAcknowledgesOnlyWhatIsDurable(t *testing.T) {
	s := newServingFollower(t, protocols.Recovered{}, 1)
	s.slowDisk = true
	s.fromLeader(Message{Type: Proposal, Zxid: zx(1, 1)}, Message{Type: Proposal, Zxid: zx(1, 2)}, Message{Type: Proposal, Zxid: zx(1, 3)})
	s.expectSent("before the fsync")
	s.persisted(s.r.seq - 1)
	s.expectSent("after the second", "3: ACK 1.1", "3: ACK 1.2")
	// The follower commits without waiting for its own disk, because the entry is durable on a quorum.
	s.fromLeader(Message{Type: Commit, Zxid: zx(1, 1)}, Message{Type: Commit, Zxid: zx(1, 2)}, Message{Type: Commit, Zxid: zx(1, 3)})
	if len(s.done) != 3 {
		t.Errorf("delivered %v", s.done)
	}
}

func TestCountersStartAgainWithEachEpoch(t *testing.T) {
	w := newStartedWorld(t, 3)
	w.settle()
	w.propose(3, 1, 2)
	w.settle()
	w.crash(3, 0)
	w.settle()
	w.propose(2, 3)
	w.settle()
	if got := fmt.Sprint(w.order[0].ID, w.order[1].ID, w.order[2].ID); got != "1.1 1.2 2.1" {
		t.Errorf("zxids %s", got)
	}
}

// ZOOKEEPER-1277: after the last counter of an epoch is used, the next command makes the leader resign. The
// leader does not propose this command, so it can safely refuse it.
func TestCounterOverflowBeginsANewEpoch(t *testing.T) {
	s := newEstablishedLeader(t, protocols.Recovered{})
	const last = 0xfffffffe
	if got := Default().LastCounter; got != last {
		t.Fatalf("the last counter is %#x", got)
	}
	s.r.leaderState.lastProposed.Index = last - 1
	s.r.history = protocols.NewLog(protocols.Recovered{Base: zx(1, last-1)})
	s.r.committed = s.r.history.Last()
	s.propose(1, 2)
	if s.r.role != protocols.Candidate || s.refused != 1 || !s.abandoned || s.r.history.Last() != zx(1, last) {
		t.Errorf("%v, %d refused", s.r, s.refused)
	}

	s = newEstablishedLeader(t, protocols.Recovered{})
	s.r.leaderState.lastProposed.Index = last
	s.fromLearner(1, Message{Type: Request})
	if s.r.role != protocols.Candidate || s.refused != 0 {
		t.Errorf("asked by a learner: %v, %d refused", s.r, s.refused)
	}
}

// A write at a learner takes four message delays (REQUEST, PROPOSAL, ACK, COMMIT) and one fsync.
func TestWriteAtALearnerIsAnsweredThere(t *testing.T) {
	w := newStartedWorld(t, 3)
	w.settle()
	from := w.now
	w.propose(1, 1)
	w.run(10 * millisecond)
	if got, want := w.done[1]-from, 4*w.delay+w.fsync; got != want {
		t.Errorf("answered after %d us, want %d", got/1000, want/1000)
	}
}

func TestServerThatIsNotServingRefusesRequests(t *testing.T) {
	for name, s := range map[string]*solo{
		"looking":      newSolo(t, 1, 3, protocols.Recovered{}, nil),
		"learner":      newLearner(t, protocols.Recovered{}),
		"leader-elect": newLeaderElect(t, 3, protocols.Recovered{}),
	} {
		s.propose(1, 2)
		s.call(func(r *Replica) { r.Read(s.now, command(3).ID, protocols.ReadLocal, &s.out) })
		if s.refused != 3 || s.reads != 0 {
			t.Errorf("%s: %d refused", name, s.refused)
		}
	}
	for name, c := range map[string]struct {
		s              *solo
		reads, refused int // a follower forwards a sync, so the sync is in neither count
	}{
		"follower": {newServingFollower(t, protocols.Recovered{}, 1), 1, 3},
		"leader":   {newEstablishedLeader(t, protocols.Recovered{}), 3, 2},
	} {
		s := c.s
		for mode := protocols.ReadLocal; mode <= protocols.ReadSync; mode++ {
			s.call(func(r *Replica) { r.Read(s.now, command(3).ID, mode, &s.out) })
		}
		if s.refused != c.refused || s.reads != c.reads {
			t.Errorf("%s: %d reads, %d refused, want %d and %d", name, s.reads, s.refused, c.reads, c.refused)
		}
	}
}

// If the leader is lost, a pending proposal is neither committed nor refused. This holds for proposals at the
// leader and at a follower.
func TestLostLeaderAbandonsProposals(t *testing.T) {
	w := newStartedWorld(t, 3)
	w.settle()
	w.cutOff(3)
	w.propose(3, 1)
	w.propose(2, 2)
	w.run(second)
	if len(w.open) > 0 || len(w.refused) > 0 || w.abandoned[1] == 0 || w.abandoned[2] == 0 {
		t.Errorf("open %v, refused %v, abandoned %v", w.open, w.refused, w.abandoned)
	}
	w.heal()
	w.settle()
	if len(w.order) != 0 {
		t.Errorf("delivered %v", w.order)
	}
}

// In the steady state, writes and syncs allocate no memory, except when the log moves to a new array. The
// test includes an observer, snapshots and log compaction.
func TestSteadyBroadcastAllocatesNothing(t *testing.T) {
	for _, mode := range []SyncMode{SyncZooKeeper, SyncQuorum} {
		steadyBroadcast(t, mode)
	}
}

func steadyBroadcast(t *testing.T, mode SyncMode) {
	const n = 4 // server 4 is an observer
	servers := make([]*Replica, n+1)
	outs := make([]Output, n+1)
	now := Time(1)
	type packet struct {
		from, to NodeID
		m        Message
	}
	var queue []packet
	carry := func(id NodeID) {
		o := &outs[id]
		for _, e := range o.Messages {
			queue = append(queue, packet{id, e.To, e.Msg})
		}
		seq := uint64(0)
		if n := len(o.Writes); n > 0 {
			seq = o.Writes[n-1].Seq
		}
		o.Reset()
		if seq > 0 {
			servers[id].Persisted(now, seq, o)
			for _, e := range o.Messages {
				queue = append(queue, packet{id, e.To, e.Msg})
			}
			o.Reset()
		}
	}
	drain := func() {
		for i := 0; i < len(queue); i++ {
			p := queue[i]
			servers[p.to].Receive(now, p.from, p.m, &outs[p.to])
			carry(p.to)
		}
		queue = queue[:0]
	}
	wake := func() {
		for id := NodeID(1); id <= n; id++ {
			servers[id].Wake(now, &outs[id])
			carry(id)
		}
		drain()
	}
	for id := NodeID(1); id <= n; id++ {
		c := testConfig(3)
		c.ID, c.Observers, c.Sync, c.CommittedLog = id, []NodeID{n}, mode, 10
		servers[id] = New(c, protocols.Recovered{}, nil)
	}
	for range 1000 {
		now += millisecond
		wake()
	}
	if !servers[3].serving || !servers[n].serving {
		t.Fatalf("leader: %v\nobserver: %v\nwant both to serve after 1 s", servers[3], servers[n])
	}
	const runs = 2000
	cs := []Command{command(1)}
	round := 0
	got := testing.AllocsPerRun(runs, func() {
		round++
		if round%10 == 0 {
			now += servers[3].cfg.Tick / 2
			wake() // the leader sends pings
		}
		if round%100 == 0 {
			for id := NodeID(1); id <= n; id++ {
				servers[id].Compact(now, protocols.Snapshot{At: servers[id].committed, Size: 1}, &outs[id])
				carry(id)
			}
		}
		for id := NodeID(1); id <= n; id++ {
			servers[id].Propose(now, cs, &outs[id])
			carry(id)
			servers[id].Read(now, cs[0].ID, protocols.ReadSync, &outs[id])
			carry(id)
			drain()
		}
	})
	if got != 0 {
		t.Errorf("%v allocations for four writes and four syncs, %v", got, mode)
	}
	if k := servers[1].history.Last().Index; k < 4*runs || servers[1].committed != servers[3].committed || servers[n].committed != servers[3].committed {
		t.Errorf("%d entries; %v; %v; %v", k, servers[1], servers[n], servers[3])
	}
}
