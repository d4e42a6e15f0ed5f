package raft

import (
	"testing"

	"raftzab/protocols"
)

// §8: "at the start of its term, it may not know which those [committed] are. To
// find out, it needs to commit an entry from its term. Raft handles this by
// having each leader commit a blank no-op entry into the log at the start of its
// term."
func TestLeaderBeginsItsTermWithANoOp(t *testing.T) {
	e := newEnsemble(t, 3, []uint64{1, 1}, []uint64{1, 1}, []uint64{1, 1})
	e.elect(1)
	s := e.at(1)
	if len(s.committed) != 3 || s.committed[2].Command != (protocols.Command{}) || e.logTerms(2) != "112" {
		t.Errorf("committed %v", s.committed)
	}
	if ev := s.eventsOf(protocols.Activated); len(ev) != 1 || ev[0].Epoch != 2 {
		t.Errorf("Activated events = %v, want one in term 2", ev)
	}
	if ev := s.eventsOf(protocols.Proposed); len(ev) != 0 {
		t.Errorf("nobody proposed: %v", ev)
	}
	e.propose(1, 5)
	e.settle()
	if ev := s.eventsOf(protocols.Activated); len(ev) != 1 {
		t.Errorf("activated twice: %v", ev)
	}
}

// Dissertation 6.2: "a leader in Raft steps down if an election timeout elapses without a successful round of
// heartbeats to a majority of its cluster; this allows clients to retry their requests with another server".
// This rule applies only with CheckQuorum. The timeout counts from the last time that a majority responded.
func TestLeaderStepsDownWithoutASuccessfulRoundOfHeartbeats(t *testing.T) {
	for _, check := range []bool{false, true} {
		e := newEnsembleWith(t, 5, func(c *Config) { c.CheckQuorum, c.Heartbeat = check, 70*millisecond })
		e.elect(1)
		s := e.at(1)
		e.fireHeartbeat(1)
		began := e.now
		e.settle()
		e.propose(1, 10)
		silent := func(l packet) bool { return l.from != 1 && l.from != 2 }
		for e.fireHeartbeat(1); e.now+s.cfg.Heartbeat < began+s.cfg.ElectionTimeout.Max; e.fireHeartbeat(1) {
			e.deliver(from(1))
			e.persist(2)
			e.drop(silent) // only one of the four followers answers
			e.deliver(nil)
		}
		e.now = began + s.cfg.ElectionTimeout.Max - 1
		s.Wake(e.now, &s.out)
		if check && s.out.Wake != began+s.cfg.ElectionTimeout.Max {
			t.Errorf("asks to be woken at %d, and not when it began, at %d, and an election timeout", s.out.Wake, began)
		}
		e.handleOutput(s)
		if s.role != protocols.Leader || s.abandoned != 0 {
			t.Fatalf("CheckQuorum %t, before its time: %v", check, s)
		}
		e.now++
		s.Wake(e.now, &s.out)
		e.handleOutput(s)
		if (s.role == protocols.Leader) == check || s.abandoned != map[bool]int{true: 1}[check] {
			t.Errorf("CheckQuorum %t: abandoned %d times, %v", check, s.abandoned, s)
		}
		if check && (s.currentTerm != 1 || s.leader != protocols.None || s.electionAt <= e.now) {
			t.Errorf("after stepping down: %v; want term 1, no leader and a running election timer", s)
		}
	}
}

// A round trip may take longer than the time between two heartbeats. The leader stays, because a response to
// an older round also counts.
func TestLeaderStaysWhenAnswersTakeLongerThanAHeartbeat(t *testing.T) {
	e := newEnsembleWith(t, 3, func(c *Config) { c.CheckQuorum = true })
	e.elect(1)
	var answers []packet
	for i := range 20 {
		e.fireHeartbeat(1)
		e.deliver(from(1))
		late := answers
		answers, e.packets = e.packets, nil
		e.packets = late
		if len(late) != 2 && i > 0 {
			t.Fatalf("%d answers", len(late))
		}
		e.deliver(nil)
	}
	if s := e.at(1); s.role != protocols.Leader {
		t.Errorf("after late responses: %v; want server 1 still leader", s)
	}
}

// 6.2: a leader stays leader while any majority responds. Learners do not count.
func TestLeaderStaysWhileAMajorityAnswers(t *testing.T) {
	for _, c := range []struct {
		answers []protocols.NodeID
		stays   bool
	}{
		{[]protocols.NodeID{2}, true},
		{[]protocols.NodeID{3}, true},
		{[]protocols.NodeID{4, 5}, false}, // learners
	} {
		e := newEnsembleWith(t, 5, func(c *Config) { withLearners(2)(c); c.CheckQuorum = true })
		e.elect(1)
		for range 10 {
			e.fireHeartbeat(1)
			for _, id := range c.answers {
				e.deliver(between(1, id))
				e.deliver(between(1, id))
			}
			e.drop(all)
		}
		if s := e.at(1); (s.role == protocols.Leader) != c.stays {
			t.Errorf("%v answer: %v", c.answers, s)
		}
	}
}

// 6.2: followers keep track of the leader to redirect clients. "They must discard this
// information when starting a new election or when the term changes."
func TestFollowersForgetTheLeaderWithItsTerm(t *testing.T) {
	for _, c := range []struct {
		name    string
		prevote bool
		id      protocols.NodeID
		end     func(*ensemble)
		leader  protocols.NodeID
	}{
		{"it stands", false, 2, func(e *ensemble) { e.fireElectionTimer(2) }, protocols.None},
		{"it asks whether to stand", true, 2, func(e *ensemble) { e.fireElectionTimer(2) }, protocols.None},
		{"a candidate has a new term", false, 2, func(e *ensemble) { e.receive(2, 3, Message{Type: RequestVote, Term: 2}) }, protocols.None},
		{"an answer has a new term", false, 2, func(e *ensemble) { e.receive(2, 3, Message{Type: PreVoteResponse, Term: 2}) }, protocols.None},
		{"a learner's timer runs out", false, 4, func(e *ensemble) { e.fireElectionTimer(4) }, protocols.None},
		{"a candidate has this term", false, 2, func(e *ensemble) { e.receive(2, 3, Message{Type: RequestVote, Term: 1}) }, 1},
	} {
		e := newEnsembleWith(t, 4, func(cfg *Config) { withLearners(1)(cfg); cfg.PreVote = c.prevote })
		e.elect(1)
		s := e.at(c.id)
		if s.leader != 1 {
			t.Fatalf("after the election: %v; want leader 1", s)
		}
		c.end(e)
		e.read(c.id, 1, protocols.ReadIndex)
		e.propose(c.id, 1)
		if len(s.refused) != 2 || s.refused[0].Leader != c.leader || s.refused[1].Leader != c.leader {
			t.Errorf("%s: refused %v", c.name, s.refused)
		}
	}
}

// §8: "a leader must have the latest information on which entries are committed". Dissertation 6.4, step 1:
// "If the leader has not yet marked an entry from its current term committed, it waits until it has done so."
// A read must see at least that entry.
func TestLeaderReadsNothingBeforeAnEntryOfItsTermIsCommitted(t *testing.T) {
	for _, mode := range []protocols.ReadMode{protocols.ReadIndex, protocols.ReadLease} {
		e := newEnsembleWith(t, 3, withLeases, []uint64{1, 1}, []uint64{1, 1}, []uint64{1, 1})
		e.fireElectionTimer(1)
		e.persist(1)
		e.deliver(nil)
		e.persist(2)
		e.deliver(to(1))
		e.read(1, 1, mode)
		e.deliver(nil)
		e.receive(1, 2, Message{Type: AppendEntriesResponse, Term: 2, Round: e.at(1).round, Success: true, MatchIndex: 2})
		e.receive(1, 3, Message{Type: AppendEntriesResponse, Term: 2, Round: e.at(1).round, Success: true, MatchIndex: 2})
		confirmed := e.at(1).confirmedRound == e.at(1).round
		e.read(1, 2, mode)
		if s := e.at(1); !confirmed || s.commitIndex != 0 || len(s.reads) != 0 {
			t.Fatalf("%v permits %v", s, s.reads)
		}
		e.settle()
		if s := e.at(1); len(s.reads) != 2 || s.reads[0].At != at(2, 3) || s.reads[1].At != at(2, 3) {
			t.Errorf("permits %v", s.reads)
		}
	}
}

// 6.4, step 2: "The leader saves its current commit index in a local variable readIndex". The read does not
// wait for entries that are committed later.
func TestReadIndexIsTheCommitIndexWhenTheReadCame(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10)
	e.settle()
	e.read(1, 1, protocols.ReadIndex)
	e.drop(all)
	e.propose(1, 11) // the responses to this write also confirm the round
	e.settle()
	if s := e.at(1); s.commitIndex != 3 || len(s.reads) != 1 || s.reads[0].At != at(1, 2) {
		t.Errorf("%v permits %v", s, s.reads)
	}
}

// Compaction may remove the entry at a read's readIndex. The read then waits for the log's base instead.
func TestReadSurvivesCompactionOfItsReadIndex(t *testing.T) {
	e := newEnsembleWith(t, 3, withSmallChunks)
	e.elect(1)
	e.propose(1, 10)
	e.settle()
	e.propose(1, 11)
	e.deliver(nil)
	e.persist(2)
	e.persist(1)
	e.read(1, 1, protocols.ReadIndex)
	e.deliver(from(2)) // this commits the write, but confirms only an older round
	e.markSilent(1, 3)
	e.compact(1)
	if s := e.at(1); s.log.Base() != at(1, 3) || len(s.reads) != 0 {
		t.Fatalf("%v permits %v", s, s.reads)
	}
	e.settle()
	if s := e.at(1); len(s.reads) != 1 || s.reads[0].At != at(1, 3) {
		t.Errorf("permits %v", s.reads)
	}
}

// A read may have to wait until the leader's own disk completes the first commit of the term.
func TestReadIsPermittedWhenTheLeadersDiskCommitsItsFirstEntry(t *testing.T) {
	e := newEnsemble(t, 3)
	e.fireElectionTimer(1)
	e.persist(1)
	e.deliver(to(2))
	e.persist(2)
	e.deliver(to(1))
	e.read(1, 1, protocols.ReadIndex)
	for range 2 {
		e.deliver(between(1, 2))
		e.persist(2)
	}
	e.deliver(between(1, 2))
	if s := e.at(1); s.commitIndex != 0 || len(s.pending) == 0 || len(s.reads) != 0 {
		t.Fatalf("%v permits %v", s, s.reads)
	}
	e.persist(1) // the leader knows the commit index and starts a round
	e.settle()
	if s := e.at(1); len(s.reads) != 1 {
		t.Errorf("%v permits %v", s, s.reads)
	}
}

// 6.4, step 3: "It issues a new round of heartbeats and waits for their acknowledgments from a majority of
// the cluster." The round must start after the read has arrived. Responses to earlier heartbeats do not
// confirm the read.
func TestReadIndexWaitsForARoundThatBeganAfterIt(t *testing.T) {
	e := newEnsembleWith(t, 5, withLearners(2))
	e.elect(1)
	e.read(1, 1, protocols.ReadIndex)
	if ms := e.sentMessages(1, AppendEntries); len(ms) != 4 {
		t.Fatalf("AppendEntries sent for the read = %v, want 4", ms)
	}
	e.deliver(from(1)) // the answers to the first round are in flight
	e.read(1, 2, protocols.ReadIndex)
	e.deliver(func(l packet) bool { return l.from > 3 })
	if s := e.at(1); len(s.reads) != 0 {
		t.Fatalf("learners permit %v", s.reads)
	}
	e.deliver(to(1))
	if s := e.at(1); len(s.reads) != 1 || s.reads[0].ID.Seq != 1 {
		t.Fatalf("the first round permits %v", s.reads)
	}
	e.settle()
	if s := e.at(1); len(s.reads) != 2 || s.reads[1].ID.Seq != 2 {
		t.Errorf("reads permitted after the second round = %v, want 2, with read 2 last", s.reads)
	}
}

// If a round gets no answer, the next heartbeat confirms the read instead.
func TestReadIsConfirmedByALaterRound(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.read(1, 1, protocols.ReadIndex)
	e.drop(all)
	e.fireHeartbeat(1)
	e.settle()
	if s := e.at(1); len(s.reads) != 1 {
		t.Errorf("permits %v", s.reads)
	}
}

// 6.4: "it can use a single round of heartbeats for any number of read-only queries that it has accumulated".
// Reads that arrive while a round is in flight share the next round.
func TestOneRoundServesAllReadsThatHaveAccumulated(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	for seq := range uint32(10) {
		e.read(1, 1+seq, protocols.ReadIndex)
	}
	if n := len(e.sentMessages(1, AppendEntries)); n != 2 {
		t.Fatalf("%d messages for the first of ten", n)
	}
	e.deliver(nil)
	e.deliver(nil)
	if n := len(e.sentMessages(1, AppendEntries)); n != 2 || len(e.at(1).reads) != 1 {
		t.Fatalf("%d messages for the other nine", n)
	}
	e.settle()
	for i, r := range e.at(1).reads {
		if r.ID.Seq != uint32(i+1) {
			t.Errorf("not in their order: %v", e.at(1).reads)
		}
	}
	if n := len(e.at(1).reads); n != 10 {
		t.Errorf("%d reads permitted", n)
	}
}

// §8: "a leader must check whether it has been deposed before processing a read-only request". A deposed
// leader permits no read, and abandons its reads when it learns of the new term.
func TestDeposedLeaderConfirmsNoRead(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.read(1, 1, protocols.ReadIndex)
	e.deliver(to(2)) // the answers of the old term are in flight
	e.drop(to(3))
	e.receive(1, 3, Message{Type: AppendEntries, Term: 2, PrevLog: at(1, 1)})
	e.settle()
	if s := e.at(1); len(s.reads) != 0 || s.abandoned != 1 {
		t.Errorf("permitted %v, abandoned %d times", s.reads, s.abandoned)
	}
	e.elect(1) // the abandoned read must not be permitted in the new term
	e.fireHeartbeat(1)
	e.settle()
	if s := e.at(1); len(s.reads) != 0 {
		t.Errorf("permitted %v", s.reads)
	}
}

// withLeases is an option for newEnsembleWith that enables leases.
func withLeases(c *Config) { c.CheckQuorum, c.ClockDrift = true, 0.1 }

// Dissertation 6.4.1, figure 6.3: "Once the leader's heartbeats were acknowledged by a majority of the
// cluster, it would extend its lease to start + election timeout / clock drift bound". The lease starts when
// the heartbeats are sent, not when they are answered. If each of two clocks may drift by the fraction d, the
// bound is (1+d)/(1-d).
func TestLeaseLastsAMinimumTimeoutLessTheDrift(t *testing.T) {
	for _, drift := range []float64{0.01, 0.1, 0.5} {
		e := newEnsembleWith(t, 3, func(c *Config) { c.CheckQuorum, c.ClockDrift = true, drift })
		e.elect(1)
		s := e.at(1)
		e.fireHeartbeat(1)
		began := e.now
		e.now += 20 * millisecond
		e.settle()
		want := began + protocols.Time(float64(150*millisecond)*(1-drift)/(1+drift))
		if got := s.leaseEnd(); got != want {
			t.Fatalf("lease to %d, want %d", got, want)
		}
		for i, c := range []struct {
			now    protocols.Time
			atOnce bool
		}{{want - 1, true}, {want, false}} {
			e.now = c.now
			s.reads = nil
			e.read(1, uint32(1+i), protocols.ReadLease)
			if (len(s.reads) == 1) != c.atOnce || c.atOnce && s.reads[0].At != at(1, 1) {
				t.Errorf("%d ns before the end: %v", want-c.now, s.reads)
			}
		}
		e.settle()
		if len(s.reads) != 1 {
			t.Errorf("without its lease it asks, as ReadIndex does: %v", s.reads)
		}
	}
}

// The leader "would assume that no other server will become leader for about an election timeout". This
// assumption needs two conditions. Voters must ignore candidates for that time (4.2.3), and clock drift must
// be bounded. If either condition is missing, there is no lease.
func TestNoLeaseWithoutCheckQuorumOrABoundOnDrift(t *testing.T) {
	for _, edit := range []func(*Config){
		func(c *Config) { c.CheckQuorum = true },
		func(c *Config) { c.ClockDrift = 0.1 },
		withDefaults,
	} {
		e := newEnsembleWith(t, 3, edit)
		e.elect(1)
		e.read(1, 1, protocols.ReadLease)
		if s := e.at(1); len(s.reads) != 0 {
			t.Errorf("served at once: %v", s.reads)
		}
		e.settle()
		if s := e.at(1); len(s.reads) != 1 {
			t.Errorf("not served: %v", s.reads)
		}
	}
}

// "A leader would need to expire its lease before transferring leadership". The leader has no lease for the
// rest of its term, because TimeoutNow may arrive late. In a later term it can have a lease again.
func TestLeaseExpiresBeforeLeadershipIsTransferred(t *testing.T) {
	e := newEnsembleWith(t, 3, withLeases)
	e.elect(1)
	s := e.at(1)
	e.propose(1, 10)
	e.settle()
	e.propose(1, 11)
	e.transfer(1, 2) // server 2 does not have the last entry yet
	e.read(1, 1, protocols.ReadLease)
	if len(e.sentMessages(1, TimeoutNow)) != 0 || len(s.reads) != 1 {
		t.Fatalf("it has not told anybody to stand, and serves %v", s.reads)
	}
	e.deliver(to(2))
	e.persist(2)
	e.deliver(to(1))
	e.read(1, 2, protocols.ReadLease)
	if len(e.sentMessages(1, TimeoutNow)) != 1 || len(s.reads) != 1 {
		t.Fatalf("it has told %v, and serves %v", e.sentMessages(1, TimeoutNow), s.reads)
	}
	e.drop(func(l packet) bool { return l.m.Type == TimeoutNow })
	for range 5 { // wait until the leader aborts the transfer
		e.fireHeartbeat(1)
		e.settle()
	}
	e.propose(1, 12)
	e.settle()
	s.reads = nil
	e.read(1, 3, protocols.ReadLease)
	if s.commitIndex != 4 || len(s.reads) != 0 {
		t.Fatalf("%v serves %v", s, s.reads)
	}
	e.settle()
	e.transfer(1, 2)
	e.settle()
	e.transfer(2, 1)
	e.settle()
	e.fireHeartbeat(1)
	e.settle()
	s.reads = nil
	e.read(1, 4, protocols.ReadLease)
	if s.role != protocols.Leader || s.currentTerm != 3 || len(s.reads) != 1 {
		t.Errorf("%v serves %v", s, s.reads)
	}
}
