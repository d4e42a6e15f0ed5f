package raft

import (
	"testing"

	"raftzab/protocols"
)

// Dissertation 3.10. Step 1: "The prior leader stops accepting new client requests." Step 2: it "fully
// updates the target server's log to match its own, using the normal log replication mechanism". Step 3: it
// "sends a TimeoutNow request to the target server". The leader sends this request only once, after step 2.
func TestPriorLeaderUpdatesTheTargetAndSendsTimeoutNow(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	s := e.at(1)
	for v := range uint64(3) {
		e.propose(1, v)
		e.drop(to(2))
	}
	e.settle()
	e.transfer(1, 2)
	e.propose(1, 66)
	if len(s.refused) != 1 || s.refused[0].Leader != 2 || s.log.Last() != at(1, 4) {
		t.Fatalf("%v refuses %v", s, s.refused)
	}
	e.fireHeartbeat(1)
	for len(e.sentMessages(1, TimeoutNow)) == 0 && e.deliver(nil) > 0 {
		e.persist(2)
		e.persist(3)
	}
	ms := e.sentMessages(1, TimeoutNow)
	if f := e.at(2); len(ms) != 1 || ms[0].Term != 1 || f.log.Last() != at(1, 4) || len(f.pending) != 0 || f.currentTerm != 1 {
		t.Fatalf("sends %v to %v", ms, f)
	}
	e.drop(all) // TimeoutNow is lost
	e.fireHeartbeat(1)
	e.settle()
	e.transfer(1, 2) // TimeoutNow is sent only once
	if ms := e.sentMessages(1, TimeoutNow); len(ms) != 0 || s.role != protocols.Leader {
		t.Errorf("sends %v", ms)
	}
	e.read(1, 1, protocols.ReadIndex) // the leader still serves reads
	e.settle()
	if len(s.reads) != 1 {
		t.Errorf("permits %v", s.reads)
	}
}

// "If leadership transfer does not complete after about an election timeout, the prior
// leader aborts the transfer and resumes accepting client requests."
func TestPriorLeaderAbortsATransferThatDoesNotComplete(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	s := e.at(1)
	e.crash(2, 0)
	e.propose(1, 1)
	e.transfer(1, 2)
	end := e.now + s.cfg.ElectionTimeout.Max
	for s.heartbeatAt < end {
		e.fireHeartbeat(1)
		e.settle()
		e.propose(1, 66)
		if len(s.refused) != 1 {
			t.Fatalf("%d ns before the end it accepts", end-e.now)
		}
		s.refused = nil
	}
	e.now = end
	s.Wake(e.now, &s.out)
	e.handleOutput(s)
	e.propose(1, 2)
	e.settle()
	if s.role != protocols.Leader || len(s.refused) != 0 || s.commitIndex != 3 {
		t.Fatalf("%v refuses %v", s, s.refused)
	}
	e.restart(2) // the target returns and catches up, but gets no TimeoutNow
	e.fireHeartbeat(1)
	e.settle()
	if s := e.at(2); s.log.Last() != at(1, 3) || s.role != protocols.Follower || s.currentTerm != 1 {
		t.Errorf("target of the aborted transfer: %v; want a follower in term 1 with the last entry 1.3", s)
	}
	e.transfer(1, 3) // a transfer to another server is possible again
	e.settle()
	if s := e.at(3); s.role != protocols.Leader || s.currentTerm != 2 {
		t.Errorf("target of the second transfer: %v; want a leader in term 2", s)
	}
}

// A snapshot alone can bring the target up to date.
func TestTargetGetsTimeoutNowWhenItHasTheSnapshot(t *testing.T) {
	e := newLaggingEnsemble(t, withDefaults)
	e.compact(1)
	e.disconnect(1, 3)
	e.transfer(1, 3)
	e.fireHeartbeat(1)
	e.settle()
	if s := e.at(3); s.role != protocols.Leader || s.currentTerm != 2 || len(s.restored) != 1 || s.restored[0] != at(1, 6) {
		t.Errorf("target: %v; restored %v; want a leader in term 2 that restored only 1.6", s, s.restored)
	}
}

// A leader that is deposed during a transfer redirects clients to the new leader, not to the target.
func TestDeposedLeaderForgetsTheTransfer(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.crash(2, 0)
	e.propose(1, 1)
	e.transfer(1, 2)
	e.receive(1, 3, Message{Type: AppendEntries, Term: 2, PrevLog: at(1, 1)})
	e.propose(1, 2)
	if s := e.at(1); len(s.refused) != 1 || s.refused[0].Leader != 3 {
		t.Errorf("refuses %v", s.refused)
	}
}

// The leader wakes in time to abort a transfer, even if the deadline lies between two heartbeats.
func TestTransferHasADeadline(t *testing.T) {
	e := newEnsembleWith(t, 3, func(c *Config) { c.ElectionTimeout.Max = c.ElectionTimeout.Min + 1 })
	e.elect(1)
	s := e.at(1)
	e.propose(1, 1)
	e.transfer(1, 2)
	for range 2 {
		e.fireHeartbeat(1)
		e.drop(all)
	}
	s.Wake(e.now, &s.out)
	if want := s.transferDeadline; s.out.Wake != want || want >= s.heartbeatAt {
		t.Errorf("wakes at %d, the transfer ends at %d, the next heartbeat is at %d", s.out.Wake, want, s.heartbeatAt)
	}
}

// "This request has the same effect as the target server's election timer firing". The target skips PreVote
// (9.6), even if it has just heard from the leader. The others vote although they have heard from the leader
// too: "I have permission to disrupt the leader---it told me to!" (4.2.3). "Its next message to the prior
// leader will include its new term number, causing the prior leader to step down."
func TestTimeoutNowStartsAnElectionAtOnce(t *testing.T) {
	e := newEnsembleWith(t, 3, func(c *Config) { c.PreVote, c.CheckQuorum = true, true })
	e.elect(1)
	e.fireHeartbeat(1)
	e.settle()
	e.transfer(1, 2)
	e.deliver(nil)
	e.persist(2)
	ms := e.sentMessages(2, RequestVote)
	if s := e.at(2); s.role != protocols.Candidate || s.currentTerm != 2 || len(ms) != 2 || !ms[0].Transfer || !ms[1].Transfer {
		t.Fatalf("%v asks %v", s, ms)
	}
	e.settle()
	if e.at(2).role != protocols.Leader || e.at(1).role != protocols.Follower || e.at(1).leader != 2 || e.at(1).abandoned != 1 {
		t.Fatalf("after the transfer: %v; %v; want 2 as leader, and 1 as its follower that abandoned its proposals once",
			e.at(1), e.at(2))
	}
	e.drop(all)
	e.fireElectionTimer(3) // server 3 replaces server 2
	e.settle()
	e.fireElectionTimer(2) // a later election of the former target must not have the Transfer flag
	e.receive(2, 1, Message{Type: PreVoteResponse, Term: 3, Round: e.at(2).round, VoteGranted: true})
	e.persist(2)
	later := append(e.sentMessages(2, PreVote), e.sentMessages(2, RequestVote)...)
	if len(later) != 4 {
		t.Fatalf("requests in a later election = %v, want 2 PreVotes and 2 RequestVotes", later)
	}
	for _, m := range later {
		if m.Transfer {
			t.Errorf("request in a later election = %v, want no Transfer flag", m)
		}
	}
}

// A TimeoutNow that comes late, twice, or not from the leader does nothing.
func TestTimeoutNowOfAnotherTermDoesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		before func(*ensemble)
		from   protocols.NodeID
		term   uint64
	}{
		"of an old term":       {func(e *ensemble) { e.elect(3) }, 1, 1},
		"of an old term, by 3": {func(e *ensemble) { e.elect(3) }, 3, 1},
		"not from the leader":  {func(e *ensemble) {}, 3, 1},
		"to a candidate":       {func(e *ensemble) { e.fireElectionTimer(2) }, 1, 2},
		"to who has given it up": {func(e *ensemble) {
			e.receive(2, 3, Message{Type: RequestVoteResponse, Term: 2})
		}, 1, 2},
	} {
		e := newEnsemble(t, 3)
		e.elect(1)
		c.before(e)
		s := e.at(2)
		term, role := s.currentTerm, s.role
		e.receive(2, c.from, Message{Type: TimeoutNow, Term: c.term})
		if s.currentTerm != term || s.role != role {
			t.Errorf("%s: after TimeoutNow: %v; want still %v in term %d", name, s, role, term)
		}
	}
	e := newEnsemble(t, 3) // this ensemble receives TimeoutNow twice
	e.elect(1)
	for range 2 {
		e.receive(2, 1, Message{Type: TimeoutNow, Term: 1})
	}
	if s := e.at(2); s.currentTerm != 2 {
		t.Errorf("told twice: %v", s)
	}
}

// Only a leader can transfer the leadership, and only to another voter.
func TestOnlyALeaderTransfersAndOnlyToAnotherVoter(t *testing.T) {
	e := newEnsembleWith(t, 4, withLearners(1))
	e.elect(1)
	for _, c := range [][2]protocols.NodeID{{1, 1}, {1, 4}, {1, 9}, {1, protocols.None}, {2, 3}, {4, 2}} {
		e.transfer(c[0], c[1])
		if s := e.at(c[0]); s.transferee != protocols.None || len(e.packets) != 0 {
			t.Errorf("%d to %d: %v", c[0], c[1], e.packets)
		}
	}
	e.propose(1, 1)
	e.settle()
	if s := e.at(1); s.commitIndex != 2 {
		t.Errorf("commit index of a proposal after the ignored transfers = %d, want 2", s.commitIndex)
	}
}

// A second transfer replaces the first, because the first target may be down. As in etcd, a transfer to the
// leader itself cancels the pending transfer.
func TestSecondTransferReplacesTheFirst(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	s := e.at(1)
	e.crash(2, 0)
	e.propose(1, 1)
	e.settle()
	e.transfer(1, 2)
	e.transfer(1, 1)
	e.propose(1, 2)
	e.settle()
	if s.commitIndex != 3 || len(s.refused) != 0 {
		t.Fatalf("%v refuses %v", s, s.refused)
	}
	e.transfer(1, 2)
	first := s.transferDeadline
	e.now += 100 * millisecond
	e.transfer(1, 3)
	if s.transferDeadline != first+100*millisecond {
		t.Errorf("the second transfer has until %d, the first had until %d", s.transferDeadline, first)
	}
	e.settle()
	if x := e.at(3); x.role != protocols.Leader || x.currentTerm != 2 {
		t.Errorf("target of the second transfer: %v; want a leader in term 2", x)
	}
}
