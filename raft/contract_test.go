package raft

import (
	"testing"

	"raftzab/protocols"
)

// These tests check the contract between a replica and its driver.

// A message that carries a term or a vote is sent only when both are durable. Otherwise a crash could undo
// them, and the server could campaign twice in one term.
func TestRequestVoteIsSentOnlyWhenItsTermIsDurable(t *testing.T) {
	e := newEnsemble(t, 3)
	e.fireElectionTimer(1)
	if len(e.packets) != 0 {
		t.Fatalf("sent before the write is durable: %v", e.packets)
	}
	e.crash(1, 0)
	e.restart(1)
	e.fireElectionTimer(1)
	e.persist(1)
	if ms := e.sentMessages(1, RequestVote); len(ms) != 2 || ms[0].Term != 1 || e.at(1).disk.Registers[0] != 1 {
		t.Errorf("%v, on disk %v", ms, e.at(1).disk.Registers)
	}
}

func TestVoteIsSentOnlyWhenItIsDurable(t *testing.T) {
	e := newEnsemble(t, 3)
	e.receive(1, 3, Message{Type: RequestVoteResponse, Term: 3})
	e.persist(1) // only the term is durable; the server has not voted yet
	e.receive(1, 2, Message{Type: RequestVote, Term: 3})
	if len(e.packets) != 0 || len(e.at(1).pending) != 1 {
		t.Fatalf("sent %v, to write %v", e.packets, e.at(1).pending)
	}
	e.persist(1)
	if ms := e.sentMessages(1, RequestVoteResponse); len(ms) != 1 || !ms[0].VoteGranted || e.at(1).disk.Registers != (protocols.Registers{3, 2}) {
		t.Errorf("%v, on disk %v", ms, e.at(1).disk.Registers)
	}
}

// A candidate's own vote counts only when it is durable, like any other vote.
func TestOwnVoteCountsOnlyWhenItIsDurable(t *testing.T) {
	e := newEnsemble(t, 1)
	e.fireElectionTimer(1)
	if s := e.at(1); s.role != protocols.Candidate {
		t.Fatalf("before its vote is durable: %v; want a candidate", s)
	}
	e.persist(1)
	if s := e.at(1); s.role != protocols.Leader {
		t.Errorf("after its vote is durable: %v; want a leader", s)
	}
}

func TestFollowerAcknowledgesOnlyDurableEntries(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10)
	e.deliver(nil)
	if ms := e.sentMessages(2, AppendEntriesResponse); len(ms) != 0 {
		t.Fatalf("responses before the entry is durable = %v, want none", ms)
	}
	e.fireHeartbeat(1) // the response to a heartbeat also waits for the earlier write
	e.deliver(func(l packet) bool { return l.from == 1 })
	if ms := e.sentMessages(2, AppendEntriesResponse); len(ms) != 0 {
		t.Fatalf("responses to a heartbeat before the entry is durable = %v, want none", ms)
	}
	e.persist(2)
	if ms := e.sentMessages(2, AppendEntriesResponse); len(ms) != 2 || ms[0].MatchIndex != 2 || ms[1].MatchIndex != 2 {
		t.Errorf("responses after the entry is durable = %v, want 2 with matchIndex 2", ms)
	}
}

// The leader sends entries before they are on its disk. Its own copy counts only when it is durable.
func TestLeaderCountsItsOwnCopyOnlyWhenItIsDurable(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10)
	e.drop(func(l packet) bool { return l.to == 3 })
	e.deliver(nil)
	e.persist(2)
	e.deliver(nil)
	s := e.at(1)
	if s.commitIndex != 1 {
		t.Fatalf("committed with one durable copy of three: %v", s)
	}
	e.propose(1, 11) // only the first of the two writes becomes durable below
	s.disk.Apply(s.pending[0])
	s.Persisted(e.now, s.pending[0].Seq, &s.out)
	s.pending = s.pending[1:]
	e.handleOutput(s)
	if s.commitIndex != 2 || s.self.matchIndex != 2 {
		t.Errorf("%v, own copy to %d", s, s.self.matchIndex)
	}
}

// Two of three servers are a majority, even without the leader's disk.
func TestFollowersCommitWithoutTheLeadersDisk(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10)
	e.deliver(nil)
	e.persist(2)
	e.persist(3)
	e.deliver(nil)
	if s := e.at(1); s.commitIndex != 2 || len(s.pending) == 0 {
		t.Errorf("after both followers stored the entry: %v; want index 2 committed and a write still pending", s)
	}
}

// One write holds a new term, the vote, a truncation and new entries.
func TestOneWriteHoldsTermVoteAndLog(t *testing.T) {
	e := newEnsemble(t, 3, []uint64{1, 2, 2})
	entry := protocols.Entry{ID: protocols.EntryID{Epoch: 3, Index: 2}}
	e.receive(1, 2, Message{Type: AppendEntries, Term: 4, PrevLog: protocols.EntryID{Epoch: 1, Index: 1}, Entries: []protocols.Entry{entry}})
	w := e.at(1).pending
	if len(w) != 1 || w[0].Seq != 1 || w[0].Registers != (protocols.Registers{4}) || w[0].After != (protocols.EntryID{Epoch: 1, Index: 1}) || len(w[0].Entries) != 1 {
		t.Fatalf("pending writes = %+v, want one with Seq 1, term 4, no vote, and one entry after 1.1", w)
	}
	e.crash(1, 1)
	e.restart(1)
	if got := e.logTerms(1); got != "13" || e.at(1).currentTerm != 4 {
		t.Errorf("after restart: %v", e.at(1))
	}
}

// A restarted server delivers its log again from the beginning, as far as it is known to be committed. It
// delivers each entry once.
func TestRestartedServerDeliversEachEntryOnce(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10)
	e.settle()
	e.crash(3, 0)
	e.restart(3)
	if s := e.at(3); len(s.committed) != 0 || s.commitIndex != 0 {
		t.Fatalf("after the restart: %v; want nothing committed or delivered", s)
	}
	for range 2 {
		e.fireHeartbeat(1)
		e.settle()
	}
	if c := e.at(3).committed; len(c) != 2 || c[0].ID.Index != 1 || c[1].Command.Value != 10 {
		t.Errorf("entries delivered after the restart = %v, want the no-op and the value 10", c)
	}
}

// A leader that steps down does not know whether its proposals will be committed. So it must not report them
// as refused.
func TestDeposedLeaderAbandonsItsProposals(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 66) // this proposal reaches no follower
	e.drop(all)
	e.fireElectionTimer(2)
	e.persist(2)
	e.deliver(between(2, 3))
	e.persist(3)
	e.deliver(between(2, 3))
	s := e.at(1)
	if s.abandoned != 0 || e.at(2).role != protocols.Leader {
		t.Fatalf("server 1 abandoned %d times, want 0; %v; want server 2 as leader", s.abandoned, e.at(2))
	}
	e.settle()
	if s.abandoned != 1 || len(s.refused) != 0 || s.role != protocols.Follower || s.leader != 2 {
		t.Errorf("abandoned %d, refused %v, %v", s.abandoned, s.refused, s)
	}
	if e.logTerms(1) != "12" || len(s.eventsOf(protocols.LogTruncated)) != 1 {
		t.Errorf("log %s", e.logTerms(1))
	}
	for _, c := range s.committed {
		if c.Command.Value == 66 {
			t.Error("the abandoned proposal was committed")
		}
	}
	e.receive(1, 3, Message{Type: AppendEntriesResponse, Term: 9})
	if s.abandoned != 1 {
		t.Error("a follower abandons what it does not have")
	}
}

func TestFollowerRefusalNamesTheLeader(t *testing.T) {
	e := newEnsemble(t, 3)
	e.propose(2, 10)
	e.elect(1)
	e.propose(2, 11, 12)
	want := []protocols.Refusal{
		{ID: protocols.RequestID{Session: 1, Seq: 10}},
		{ID: protocols.RequestID{Session: 1, Seq: 11}, Leader: 1},
		{ID: protocols.RequestID{Session: 1, Seq: 12}, Leader: 1},
	}
	got := e.at(2).refused
	if len(got) != 3 || got[0] != want[0] || got[1] != want[1] || got[2] != want[2] {
		t.Errorf("refusals = %v, want %v", got, want)
	}
}

// Every server answers local reads. Leader reads need a leader that knows the commit index. Other servers
// refuse all reads that need the leader.
func TestReadsAreServedOrRefusedAtOnce(t *testing.T) {
	e := newEnsemble(t, 3)
	e.fireElectionTimer(1)
	e.persist(1)
	e.deliver(nil)
	e.persist(2)
	e.deliver(nil)
	try := func(id protocols.NodeID, mode protocols.ReadMode) bool {
		s := e.at(id)
		s.reads, s.refused = nil, nil
		s.Read(e.now, protocols.RequestID{Session: 1, Seq: 1}, mode, &s.out)
		e.handleOutput(s)
		if len(s.reads)+len(s.refused) != 1 {
			t.Fatalf("answered by %v and %v", s.reads, s.refused)
		}
		return len(s.reads) == 1
	}
	if s := e.at(1); s.role != protocols.Leader || try(1, protocols.ReadLeader) {
		t.Errorf("leader read before an entry of the term is committed: %v", s)
	}
	e.settle()
	for _, c := range []struct {
		id   protocols.NodeID
		mode protocols.ReadMode
		want bool
	}{
		{1, protocols.ReadLocal, true}, {2, protocols.ReadLocal, true},
		{1, protocols.ReadLeader, true}, {2, protocols.ReadLeader, false},
		{2, protocols.ReadIndex, false}, {2, protocols.ReadLease, false}, {1, protocols.ReadSync, false},
	} {
		if got := try(c.id, c.mode); got != c.want {
			t.Errorf("server %d, mode %d: served %t", c.id, c.mode, got)
		}
	}
}

// A single server needs no other server.
func TestSingleServerCommits(t *testing.T) {
	e := newEnsemble(t, 1)
	e.elect(1)
	e.propose(1, 10)
	if s := e.at(1); len(s.committed) != 1 {
		t.Fatalf("committed before it is durable: %v", s.committed)
	}
	e.persist(1)
	if s := e.at(1); len(s.committed) != 2 || !s.Status().Active || len(e.packets) != 0 {
		t.Errorf("%v, committed %v, sent %v", s, s.committed, e.packets)
	}
}

// A new term drops the held messages of the older term.
func TestMessagesHeldInAnOlderTermAreDropped(t *testing.T) {
	e := newEnsemble(t, 3)
	e.fireElectionTimer(1) // its RequestVotes are held
	e.receive(1, 2, Message{Type: RequestVote, Term: 5})
	e.persist(1)
	if ms := e.sentMessages(1, RequestVote); len(ms) != 0 {
		t.Errorf("RequestVotes sent after a later term began = %v, want none", ms)
	}
	if s := e.at(1); s.role != protocols.Follower || s.votedFor != 2 {
		t.Errorf("after a RequestVote of term 5: %v; want a follower that voted for 2", s)
	}
}

// An entry that was acknowledged in an older term may have been removed. The acknowledgement does not count
// in the current term.
func TestAcknowledgementsOfAnOlderTermDoNotCount(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10)
	e.deliver(func(l packet) bool { return l.to == 2 })
	e.persist(1)
	e.persist(2)
	late := e.packets // server 2 acknowledges index 2 in term 1
	e.packets = nil
	e.fireElectionTimer(1)
	e.receive(1, 3, Message{Type: RequestVoteResponse, Term: 5}) // server 1 steps down
	for e.at(1).role != protocols.Leader {
		e.fireElectionTimer(1)
		e.persist(1)
		e.receive(1, 3, Message{Type: RequestVoteResponse, Term: e.at(1).currentTerm, VoteGranted: true})
	}
	e.persist(1)
	for _, p := range e.at(1).progress {
		if p.id != 1 && p.matchIndex != 0 {
			t.Errorf("a new leader counts on what was so in an older term: %+v", p)
		}
	}
	e.receive(1, 2, Message{Type: AppendEntriesResponse, Term: 1, Success: true, MatchIndex: 3})
	for _, l := range late {
		if l.to == 1 {
			e.receive(1, l.from, l.m)
		}
	}
	if s := e.at(1); s.role != protocols.Leader || s.commitIndex != 1 {
		t.Errorf("after acknowledgements of term 1: %v; want a leader with commit index 1", s)
	}
}

// The writes of a leader that has stepped down still become durable, but they commit nothing.
func TestDeposedLeaderCountsNoCopies(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10)
	e.receive(1, 2, Message{Type: AppendEntries, Term: 2, PrevLog: protocols.EntryID{Epoch: 1, Index: 1}})
	before := *e.at(1).self
	e.persist(1)
	if got := *e.at(1).self; !equalProgress(got, before) || e.at(1).commitIndex != 1 {
		t.Errorf("%+v became %+v", before, got)
	}
}

// Every call sets the wake time, even if it does nothing else.
func TestEveryCallSetsTheWakeTime(t *testing.T) {
	e := newEnsemble(t, 3)
	s := e.at(1)
	calls := map[string]func(){
		"Wake":         func() { s.Wake(e.now, &s.out) },
		"Receive":      func() { s.Receive(e.now, 9, Message{Type: AppendEntriesResponse}, &s.out) },
		"Disconnected": func() { s.Disconnected(e.now, 2, &s.out) },
		"Propose":      func() { s.Propose(e.now, nil, &s.out) },
		"Read":         func() { s.Read(e.now, protocols.RequestID{}, protocols.ReadLocal, &s.out) },
		"Persisted":    func() { s.Persisted(e.now, s.seq, &s.out) },
		"Compact":      func() { s.Compact(e.now, protocols.Snapshot{}, &s.out) },
		"Transfer":     func() { s.Transfer(e.now, 9, &s.out) },
	}
	check := func(want protocols.Time) {
		for name, call := range calls {
			s.out.Reset()
			call()
			if s.out.Wake != want {
				t.Errorf("%s, %v: Wake %d, want %d", name, s.role, s.out.Wake, want)
			}
			if len(s.out.Messages)+len(s.out.Writes)+len(s.out.Committed) > 0 {
				t.Errorf("%s, %v: did something: %+v", name, s.role, s.out)
			}
		}
		s.out.Reset()
	}
	check(s.electionAt)
	e.elect(1)
	check(s.heartbeatAt)
	if s.heartbeatAt != e.now+s.cfg.Heartbeat {
		t.Errorf("the next heartbeat is at %d, now is %d", s.heartbeatAt, e.now)
	}
}

func TestBrokenInvariantsPanicWithTheState(t *testing.T) {
	committed := func() *ensemble {
		e := newEnsemble(t, 3)
		e.elect(1)
		e.fireHeartbeat(1)
		e.settle()
		return e
	}
	for name, f := range map[string]func(){
		"truncates what is committed": func() {
			other := protocols.Entry{ID: protocols.EntryID{Epoch: 2, Index: 1}}
			committed().receive(2, 3, Message{Type: AppendEntries, Term: 2, Entries: []protocols.Entry{other}})
		},
		"two leaders in a term":  func() { committed().receive(2, 3, Message{Type: AppendEntries, Term: 1}) },
		"persisted what was not": func() { e := committed(); e.at(1).Persisted(e.now, 99, &e.at(1).out) },
		"a snapshot to start from": func() {
			New(Config{}, protocols.Recovered{Base: protocols.EntryID{Epoch: 1, Index: 1}}, nil)
		},
	} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%s: no panic", name)
				}
			}()
			f()
		}()
	}
}
