package raft

import (
	"slices"
	"testing"

	"raftzab/protocols"
)

// --- learners (4.2.1)

// "The leader replicates log entries to it, but it is not yet counted towards majorities
// for voting or commitment purposes."
func TestLearnersAreNotCounted(t *testing.T) {
	e := newEnsembleWith(t, 5, withLearners(3))
	e.fireElectionTimer(1)
	e.persist(1)
	if ms := e.sentMessages(1, RequestVote); len(ms) != 1 {
		t.Fatalf("asks for the votes %v", ms)
	}
	e.drop(all)
	for id := protocols.NodeID(3); id <= 5; id++ {
		e.receive(1, id, Message{Type: RequestVoteResponse, Term: 1, VoteGranted: true})
	}
	if s := e.at(1); s.role != protocols.Candidate {
		t.Fatalf("elected by learners: %v", s)
	}
	e.elect(1)
	e.propose(1, 7)
	e.drop(to(2))
	e.settle()
	if s := e.at(1); s.commitIndex != 1 {
		t.Fatalf("commits with itself and learners: %v", s)
	}
	for id := protocols.NodeID(3); id <= 5; id++ {
		if s := e.at(id); s.log.Last() != at(2, 2) || e.at(1).progressOf(id).matchIndex != 2 {
			t.Errorf("learner: %v; matchIndex %d; want the last entry 2.2 and matchIndex 2",
				s, e.at(1).progressOf(id).matchIndex)
		}
	}
	e.fireHeartbeat(1)
	e.settle()
	e.fireHeartbeat(1)
	e.settle()
	for id := protocols.NodeID(3); id <= 5; id++ {
		s := e.at(id)
		if st := s.Status(); st.Role != protocols.Observer || !st.Active || st.Leader != 1 || st.Epoch != 2 || len(s.committed) != 2 {
			t.Errorf("%+v, applied %v", st, s.committed)
		}
	}
}

// A learner does not campaign. It follows the elected leader, and waits while there is none.
func TestLearnersDoNotCampaign(t *testing.T) {
	e := newEnsembleWith(t, 4, func(c *Config) { withLearners(1)(c); c.PreVote = true })
	s := e.at(4)
	if s.role != protocols.Observer || s.electionAt != 0 {
		t.Fatalf("new learner: %v; election timer %d; want an observer without a timer", s, s.electionAt)
	}
	e.elect(1)
	e.receive(4, 1, Message{Type: TimeoutNow, Term: 1})
	if len(s.pending)+len(e.packets) != 0 || s.currentTerm != 1 || s.role != protocols.Observer {
		t.Errorf("%v, sent %v", s, e.packets)
	}
	e.fireElectionTimer(4)
	if s.leader != protocols.None || s.role != protocols.Observer || s.currentTerm != 1 || len(e.packets) != 0 || s.electionAt != 0 {
		t.Errorf("%v, sent %v", s, e.packets)
	}
	e.elect(2)
	if s.leader != 2 || s.currentTerm != 2 || s.log.Last() != at(2, 2) {
		t.Errorf("learner after the second election: %v; want leader 2, term 2 and the last entry 2.2", s)
	}
}

// Learners catch up like voters, also through snapshots.
func TestLearnersInstallSnapshots(t *testing.T) {
	e := newEnsembleWith(t, 3, func(c *Config) { withLearners(1)(c); withSmallChunks(c) })
	e.elect(1)
	for v := range uint64(4) {
		e.propose(1, v)
		e.drop(to(3))
		e.settle()
	}
	e.markSilent(1, 3)
	e.compact(1)
	e.disconnect(1, 3)
	for range 2 {
		e.fireHeartbeat(1)
		e.settle()
	}
	if s := e.at(3); len(s.restored) != 1 || s.restored[0] != at(1, 5) || s.commitIndex != 5 {
		t.Errorf("learner: %v; restored %v; want the snapshot 1.5 and commit index 5", s, s.restored)
	}
}

// --- disruptive servers (4.2.3)

// "If a server receives a RequestVote request within the minimum election timeout of hearing from a current
// leader, it does not update its term or grant its vote." The rule also applies to the leader itself, and to
// a server that has just restarted.
func TestVoteRequestsAreIgnoredWhileALeaderIsHeardFrom(t *testing.T) {
	request := Message{Type: RequestVote, Term: 9, LastLog: at(9, 9)}
	allowed := request
	allowed.Transfer = true
	heard := func(e *ensemble) { e.fireHeartbeat(1); e.settle() }
	for _, c := range []struct {
		name   string
		check  bool
		before func(*ensemble)
		id     protocols.NodeID
		after  protocols.Time
		m      Message
		votes  bool
	}{
		{"a follower that has just heard", true, heard, 3, 0, request, false},
		{"just before the minimum timeout", true, heard, 3, 150*millisecond - 1, request, false},
		{"at the minimum timeout", true, heard, 3, 150 * millisecond, request, true},
		{"with the leader's permission", true, heard, 3, 0, allowed, true},
		{"the leader", true, heard, 1, 0, request, false},
		{"the leader, with its permission", true, heard, 1, 0, allowed, true},
		{"started again", true, func(e *ensemble) { e.crash(3, 0); e.restart(3) }, 3, 150*millisecond - 1, request, false},
		{"started again long ago", true, func(e *ensemble) { e.crash(3, 0); e.restart(3) }, 3, 150 * millisecond, request, true},
		{"without CheckQuorum", false, heard, 3, 0, request, true},
		{"the leader, without CheckQuorum", false, heard, 1, 0, request, true},
	} {
		e := newEnsembleWith(t, 3, func(cfg *Config) { cfg.CheckQuorum = c.check })
		e.elect(1)
		c.before(e)
		e.drop(all)
		e.now += c.after
		e.receive(c.id, 2, c.m)
		e.persist(c.id)
		s, answers := e.at(c.id), e.sentMessages(c.id, RequestVoteResponse)
		if c.votes && (s.currentTerm != 9 || s.votedFor != 2 || len(answers) != 1 || !answers[0].VoteGranted) || !c.votes && (s.currentTerm != 1 || len(answers) != 0) {
			t.Errorf("%s: %v, answers %v", c.name, s, answers)
		}
	}
}

// --- PreVote (9.6)

// "A candidate only increments its term if it first learns from a majority of the cluster
// that they would be willing to grant the candidate their votes."
func TestCandidateIncrementsItsTermOnlyWhenAMajorityIsWilling(t *testing.T) {
	e := newEnsembleWith(t, 5, func(c *Config) { c.PreVote = true }, []uint64{1, 1}, []uint64{1}, []uint64{1})
	s := e.at(1)
	e.fireElectionTimer(1)
	ms := e.sentMessages(1, PreVote)
	if s.role != protocols.Candidate || s.currentTerm != 1 || len(s.pending) != 0 || len(ms) != 4 || ms[0].Term != 1 || ms[0].LastLog != at(1, 2) {
		t.Fatalf("%v asks %v", s, ms)
	}
	e.deliver(to(2))
	e.receive(1, 3, Message{Type: PreVoteResponse, Term: 1, Round: s.round})
	e.deliver(to(1))
	if s.currentTerm != 1 || s.role != protocols.Candidate {
		t.Fatalf("with its own word and one of four: %v", s)
	}
	e.receive(1, 2, Message{Type: PreVoteResponse, Term: 1, Round: s.round, VoteGranted: true}) // a duplicate does not count
	if s.currentTerm != 1 {
		t.Fatalf("term after a duplicate pre-vote = %d, want 1", s.currentTerm)
	}
	e.receive(1, 4, Message{Type: PreVoteResponse, Term: 0, Round: s.round, VoteGranted: true})
	e.persist(1)
	if s.currentTerm != 2 || s.votedFor != 1 || len(e.sentMessages(1, RequestVote)) != 4 {
		t.Fatalf("after a majority of pre-votes: %v; want term 2, its own vote and 4 RequestVotes", s)
	}
	e.receive(1, 3, Message{Type: PreVoteResponse, Term: 1, Round: s.round, VoteGranted: true})
	e.receive(1, 5, Message{Type: PreVoteResponse, Term: 1, Round: s.round, VoteGranted: true})
	if s.role != protocols.Candidate {
		t.Fatalf("elected by words: %v", s)
	}
	e.settle()
	if s.role != protocols.Leader || s.currentTerm != 2 {
		t.Errorf("after the votes: %v; want a leader in term 2", s)
	}
}

// Voters grant a PreVote "if the candidate's log is sufficiently up-to-date, and the voters have not received
// heartbeats from a valid leader for at least a baseline election timeout". A PreVote does not change the
// voter's term, vote or timer, and causes no write.
func TestVotersAreWillingOnlyWithoutALeader(t *testing.T) {
	for _, c := range []struct {
		name    string
		id      protocols.NodeID
		after   protocols.Time
		term    uint64
		last    protocols.EntryID
		willing bool
	}{
		{"just heard", 2, 0, 1, at(1, 1), false},
		{"just heard, higher term", 2, 0, 7, at(7, 7), false},
		{"almost long ago", 2, 150*millisecond - 1, 1, at(1, 1), false},
		{"long ago", 2, 150 * millisecond, 1, at(1, 1), true},
		{"long ago, higher term", 2, 150 * millisecond, 7, at(1, 1), true},
		{"long ago, its log is behind", 2, 150 * millisecond, 7, at(0, 0), false},
		{"long ago, its term is", 2, 150 * millisecond, 0, at(1, 1), false},
		{"the leader itself", 1, 150 * millisecond, 7, at(7, 7), false},
	} {
		e := newEnsembleWith(t, 3, func(c *Config) { c.PreVote = true })
		e.elect(1)
		e.fireHeartbeat(1)
		e.settle()
		e.now += c.after
		s := e.at(c.id)
		timer, leader := s.electionAt, s.leader
		e.receive(c.id, 3, Message{Type: PreVote, Term: c.term, Round: 17, LastLog: c.last})
		ms := e.sentMessages(c.id, PreVoteResponse)
		if len(ms) != 1 || ms[0].VoteGranted != c.willing || ms[0].Term != 1 || ms[0].Round != 17 {
			t.Errorf("%s: responses = %v, want one of term 1 and round 17 with voteGranted=%t", c.name, ms, c.willing)
		}
		if s.currentTerm != 1 || s.votedFor != 1 || len(s.pending) != 0 || s.electionAt != timer || s.leader != leader {
			t.Errorf("%s: after the PreVote: %v; want term, vote, disk, timer and leader unchanged", c.name, s)
		}
	}
}

// A response to an earlier PreVote round is ignored, because it may be out of date. It does not count in an
// election either.
func TestResponsesToAnEarlierPreVoteAreIgnored(t *testing.T) {
	e := newEnsembleWith(t, 5, func(c *Config) { c.PreVote = true }, []uint64{1})
	s := e.at(1)
	willing := func() Message {
		return Message{Type: PreVoteResponse, Term: 1, Round: s.round, VoteGranted: true}
	}
	e.fireElectionTimer(1)
	e.receive(1, 2, willing())
	late := willing()
	e.drop(all)
	e.fireElectionTimer(1)
	if ms := e.sentMessages(1, PreVote); len(ms) != 4 || ms[0].Round == late.Round {
		t.Fatalf("asks again %v", ms)
	}
	e.receive(1, 3, late)
	e.receive(1, 4, willing())
	if s.currentTerm != 1 {
		t.Fatalf("stands with one answer of four to this question, and two to the last: %v", s)
	}
	e.receive(1, 2, Message{Type: AppendEntries, Term: 1})
	e.receive(1, 3, willing())
	if s.currentTerm != 1 || s.role != protocols.Follower {
		t.Errorf("it has found a leader: %v", s)
	}
}

// PreVotes do not count as votes, and votes of a finished election do not count as PreVotes.
func TestVotesDoNotAnswerThePreVote(t *testing.T) {
	e := newEnsembleWith(t, 5, func(c *Config) { c.PreVote = true })
	s := e.at(1)
	e.fireElectionTimer(1)
	for _, id := range []protocols.NodeID{2, 3} {
		e.receive(1, id, Message{Type: PreVoteResponse, Round: s.round, VoteGranted: true})
	}
	e.persist(1)
	e.fireElectionTimer(1) // no vote has arrived; a new PreVote round starts in the same term
	if s.currentTerm != 1 || s.role != protocols.Candidate {
		t.Fatalf("after the second timeout: %v; want a candidate in term 1", s)
	}
	for _, id := range []protocols.NodeID{2, 3, 4} {
		e.receive(1, id, Message{Type: RequestVoteResponse, Term: 1, VoteGranted: true})
	}
	if s.currentTerm != 1 || s.role != protocols.Candidate {
		t.Errorf("after votes during a PreVote round: %v; want a candidate in term 1", s)
	}
}

// "Once the server receives a heartbeat from the leader itself, it will return to the follower state (in the
// same term)". With PreVote, a server that returns from a partition does not raise the term of the others.
// Without PreVote it does.
func TestServerThatRejoinsDisturbsNobody(t *testing.T) {
	for _, prevote := range []bool{true, false} {
		e := newEnsembleWith(t, 3, func(c *Config) { c.PreVote = prevote })
		e.elect(1)
		for range 10 { // server 3 is isolated
			e.fireElectionTimer(3)
			e.persist(3)
			e.drop(all)
			e.fireHeartbeat(1)
			e.drop(func(l packet) bool { return l.to == 3 })
			e.settle()
		}
		e.fireElectionTimer(3)
		e.fireHeartbeat(1)
		e.settle()
		e.fireHeartbeat(1)
		e.settle()
		undisturbed := e.at(1).role == protocols.Leader && e.at(1).currentTerm == 1 && e.at(3).role == protocols.Follower && e.at(3).leader == 1
		if undisturbed != prevote {
			t.Errorf("PreVote %t: %v, %v", prevote, e.at(1), e.at(3))
		}
	}
}

// A refusal carries the term. A server with an older term adopts it, and uses it in its next PreVote.
func TestPreVoteIsAskedInTheTermThatTheOthersHave(t *testing.T) {
	e := newEnsembleWith(t, 3, func(c *Config) { c.PreVote = true }, nil, []uint64{5})
	e.at(1).disk.Entries = []protocols.Entry{{ID: at(5, 1)}} // server 1 has an entry of term 5
	e.at(1).disk.Registers[0] = 3                            // but its own term is older
	e.restart(1)
	e.drop(to(3))
	e.fireElectionTimer(1)
	e.drop(to(3))
	e.settle()
	if s := e.at(1); s.currentTerm != 5 || s.role != protocols.Follower {
		t.Fatalf("after a PreVote in an old term: %v; want a follower in term 5", s)
	}
	e.elect(1)
	if s := e.at(1); s.currentTerm != 6 {
		t.Errorf("term after the election = %d, want 6", s.currentTerm)
	}
}

// --- batching and pipelining (10.2.2)

// "The leader treats the next index for each follower optimistically; it updates the next index to send
// immediately after sending the previous entry, rather than waiting for the previous entry's acknowledgment".
// Up to Window messages are in flight. Beyond that, leaders "send as many entries as are available between
// the follower's next index and the end of the log", up to MaxEntries.
func TestLeaderPipelinesUpToAWindowAndThenBatches(t *testing.T) {
	e := newEnsembleWith(t, 2, func(c *Config) { c.Window, c.MaxEntries = 3, 4 })
	e.elect(1)
	p := e.at(1).progressOf(2)
	check := func(want ...int) {
		t.Helper()
		var got []int
		for _, m := range e.sentMessages(1, AppendEntries) {
			got = append(got, len(m.Entries))
		}
		if !slices.Equal(got, want) {
			t.Fatalf("entries by message: %v, want %v", got, want)
		}
	}
	for v := range uint64(12) {
		e.propose(1, v)
	}
	check(1, 1, 1)
	if p.nextIndex != 5 || len(p.inflight) != 3 {
		t.Fatalf("progress with a full window = %+v, want nextIndex 5 and 3 messages in flight", p)
	}
	e.fireHeartbeat(1)
	check(1, 1, 1, 0) // a heartbeat is sent even if the window is full
	e.drop(func(l packet) bool { return len(l.m.Entries) == 0 })
	e.deliver(nil)
	e.persist(2)
	answers := e.packets
	e.packets = nil
	if len(answers) != 3 {
		t.Fatalf("responses to a full window = %v, want 3", answers)
	}
	for i, l := range answers { // each response makes room for one more message
		e.receive(l.to, l.from, l.m)
		check([][]int{{4}, {4, 4}, {4, 4, 1}}[i]...)
	}
	e.drop(all)
	e.propose(1, 13)
	check()
	e.fireHeartbeat(1) // the heartbeat reveals the loss, and the leader resends
	e.settle()
	if s := e.at(2); s.log.Last() != at(1, 14) || p.matchIndex != 14 || len(p.inflight) != 0 {
		t.Errorf("after the repair: %v; progress %+v; want the last entry 1.14, matchIndex 14 and nothing in flight",
			s, p)
	}
	e.propose(1, 1, 2, 3, 4, 5, 6)
	check(4, 2)
}

// An acknowledgement of the last message also acknowledges all earlier messages.
func TestOneAcknowledgmentEmptiesTheWindow(t *testing.T) {
	e := newEnsembleWith(t, 2, func(c *Config) { c.Window = 3 })
	e.elect(1)
	for v := range uint64(5) {
		e.propose(1, v)
	}
	e.deliver(nil)
	e.persist(2)
	last := e.packets[len(e.packets)-1]
	e.drop(all)
	e.receive(1, 2, last.m)
	if ms := e.sentMessages(1, AppendEntries); len(ms) != 1 || len(ms[0].Entries) != 2 || len(e.at(1).progressOf(2).inflight) != 1 {
		t.Errorf("%v, window %v", ms, e.at(1).progressOf(2).inflight)
	}
}
