package raft

import (
	"math/rand/v2"
	"slices"
	"testing"

	"raftzab/protocols"
)

// §5.3: "The leader appends the command to its log as a new entry, then issues
// AppendEntries RPCs in parallel"; "a log entry is committed once the leader
// that created the entry has replicated it on a majority of the servers";
// "once a follower learns that a log entry is committed, it applies the entry".
func TestCommandIsReplicatedCommittedAndLearned(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10, 11)
	if ms := e.sentMessages(1, AppendEntries); len(ms) != 2 || len(ms[0].Entries) != 2 || ms[0].PrevLog != at(1, 1) {
		t.Fatalf("AppendEntries for the proposal = %v, want 2, the first with 2 entries after 1.1", ms)
	}
	e.settle()
	if n := len(e.at(1).committed); n != 3 {
		t.Errorf("the leader committed %d entries, want the no-op and two", n)
	}
	if n := len(e.at(2).committed); n != 1 {
		t.Errorf("a follower committed %d entries before it was told", n)
	}
	e.fireHeartbeat(1)
	e.settle()
	for id := protocols.NodeID(1); id <= 3; id++ {
		if c := e.at(id).committed; len(c) != 3 || c[1].Command.Value != 10 || c[2].Command.Value != 11 {
			t.Errorf("server %d committed %v", id, c)
		}
	}
	if got := e.at(2).eventsOf(protocols.CommitAdvanced); len(got) != 2 || got[0].At.Index != 1 || got[1].At.Index != 3 {
		t.Errorf("follower's CommitAdvanced events = %v, want those at indexes 1 and 3", got)
	}
	if got := e.at(1).eventsOf(protocols.Proposed); len(got) != 2 || got[1].ID.Seq != 11 || got[1].At.Index != 3 {
		t.Errorf("leader's Proposed events = %v, want 2, the second for request 11 at index 3", got)
	}
}

// §5.3: the leader "includes that index in future AppendEntries RPCs (including heartbeats) so that the other
// servers eventually find out". With NoticeEager, the leader sends each follower one extra AppendEntries for
// this purpose.
func TestFollowersEventuallyFindOutWhatIsCommitted(t *testing.T) {
	for _, eager := range []bool{false, true} {
		e := newEnsembleWith(t, 4, func(c *Config) {
			withLearners(1)(c)
			if eager {
				c.CommitNotice = NoticeEager
			}
		})
		e.elect(1)
		e.propose(1, 10)
		e.deliver(nil)
		for id := protocols.NodeID(1); id <= 4; id++ {
			e.persist(id)
		}
		e.deliver(to(1))
		notices := e.sentMessages(1, AppendEntries)
		if want := map[bool]int{false: 0, true: 3}[eager]; len(notices) != want {
			t.Errorf("eager %t: %v", eager, notices)
		}
		for _, m := range notices {
			if len(m.Entries) != 0 || m.LeaderCommit != 2 || m.Data {
				t.Errorf("commit notice = %v, want leaderCommit 2, no entries and no Data flag", m)
			}
		}
		e.settle()
		for id := protocols.NodeID(2); id <= 4; id++ {
			if s := e.at(id); (len(s.committed) == 2) != eager {
				t.Errorf("eager %t: %v", eager, s)
			}
		}
		e.fireHeartbeat(1)
		e.settle()
		if s := e.at(4); len(s.committed) != 2 {
			t.Errorf("eager %t, after a heartbeat: %v", eager, s)
		}
	}
}

// Every advance of commitIndex causes a notice, also an advance through the leader's own disk. Only
// responsive followers get the notice. A silent follower relies on heartbeats.
func TestCommitNoticesGoToResponsiveFollowers(t *testing.T) {
	e := newEnsembleWith(t, 3, func(c *Config) { c.CommitNotice = NoticeEager })
	e.elect(1)
	e.disconnect(1, 3)
	e.propose(1, 10)
	e.deliver(nil)
	e.persist(2)
	e.deliver(nil)
	if s := e.at(1); s.commitIndex != 1 || len(e.packets) != 0 {
		t.Fatalf("%v, under way %v", s, e.packets)
	}
	e.persist(1)
	if len(e.packets) != 1 || e.packets[0].to != 2 || e.packets[0].m.LeaderCommit != 2 {
		t.Errorf("under way %v", e.packets)
	}
}

// §5.3: "If followers crash or run slowly, or if network packets are lost, the leader retries AppendEntries
// RPCs indefinitely (even after it has responded to the client) until all followers eventually store all log
// entries." Here the leader retries once per heartbeat, and sends a silent follower nothing else.
func TestLeaderRetriesUntilAllFollowersStoreAllEntries(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	for v := range uint64(3) {
		e.propose(1, v)
		e.drop(to(3))
		e.settle()
	}
	e.at(1).Disconnected(e.now, 3, &e.at(1).out)
	e.handleOutput(e.at(1))
	for range 50 {
		e.fireHeartbeat(1)
		e.propose(1, 9)
		if n := e.deliver(to(2)); n != 2 {
			t.Fatalf("%d messages to the one that answers", n)
		}
		if ms := e.sentMessages(1, AppendEntries); len(ms) != 1 || ms[0].PrevLog.Index != 1 {
			t.Fatalf("to the one that does not: %v", ms)
		}
		e.drop(to(3))
		e.settle()
	}
	if s := e.at(1); s.commitIndex != 54 {
		t.Fatalf("leader's commit index with one responding follower = %d, want 54", s.commitIndex)
	}
	e.fireHeartbeat(1)
	e.settle()
	if s := e.at(3); s.log.Last().Index != 54 || e.at(1).progressOf(3).matchIndex != 54 {
		t.Errorf("after the retry: %v; matchIndex %d; want last index and matchIndex 54",
			s, e.at(1).progressOf(3).matchIndex)
	}
}

// §5.3: "If the follower does not find an entry in its log with the same index
// and term, then it refuses the new entries." And it leaves its log as it is.
func TestConsistencyCheckRefusesWhatDoesNotFollow(t *testing.T) {
	for _, c := range []struct {
		name     string
		log      []uint64
		prev     protocols.EntryID
		success  bool
		conflict protocols.EntryID
	}{
		{"both logs empty", nil, at(0, 0), true, at(0, 0)},
		{"at the end", []uint64{1, 2}, at(2, 2), true, at(0, 0)},
		{"in the middle", []uint64{1, 2}, at(1, 1), true, at(0, 0)},
		{"log too short", []uint64{1, 1}, at(1, 3), false, at(1, 2)},
		{"log empty", nil, at(1, 3), false, at(0, 0)},
		{"another term there, older", []uint64{1, 2, 2}, at(3, 3), false, at(2, 3)},
		{"another term there, newer", []uint64{1, 3, 3}, at(2, 3), false, at(1, 1)},
	} {
		e := newEnsemble(t, 3, c.log)
		before := e.logTerms(1)
		e.receive(1, 2, Message{Type: AppendEntries, Term: 9, PrevLog: c.prev})
		e.persist(1)
		ms := e.sentMessages(1, AppendEntriesResponse)
		if len(ms) != 1 || ms[0].Success != c.success || ms[0].Conflict != c.conflict || c.success && ms[0].MatchIndex != c.prev.Index {
			t.Errorf("%s: responses = %v, want one with success=%t, conflict=%v, and matchIndex %d on success",
				c.name, ms, c.success, c.conflict, c.prev.Index)
		}
		if e.logTerms(1) != before {
			t.Errorf("%s: log %s became %s", c.name, before, e.logTerms(1))
		}
	}
}

// figure7 holds the logs of the seven servers in figure 7. The first server is the new leader.
var figure7 = [][]uint64{
	{1, 1, 1, 4, 4, 5, 5, 6, 6, 6},
	{1, 1, 1, 4, 4, 5, 5, 6, 6},          // a
	{1, 1, 1, 4},                         // b
	{1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6},    // c
	{1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7}, // d
	{1, 1, 1, 4, 4, 4, 4},                // e
	{1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3},    // f
}

// §5.3, figure 7: "conflicting entries in follower logs will be overwritten with
// entries from the leader's log": "After a rejection, the leader decrements nextIndex
// and retries the AppendEntries RPC. Eventually nextIndex will reach a point where the
// leader and follower logs match." With the optimisation, "one AppendEntries RPC will
// be required for each term with conflicting entries, rather than one RPC per entry".
// And "a leader never overwrites or deletes entries in its own log".
func TestConflictingEntriesAreOverwrittenWithTheLeaders(t *testing.T) {
	for _, c := range []struct {
		backtrack Backtrack
		refusals  []int // number of rejections by each of the followers a to f
	}{
		{BacktrackOne, []int{1, 6, 0, 0, 5, 7}},
		{BacktrackTerm, []int{1, 1, 0, 0, 1, 1}},
	} {
		e := newEnsembleWith(t, 7, func(cfg *Config) { cfg.Backtrack = c.backtrack }, figure7...)
		e.at(1).disk.Registers[0] = 7
		e.restart(1)
		e.fireElectionTimer(1)
		refusals, rounds := make([]int, 6), 0
		for ; e.at(1).progressOf(7).matchIndex < 11; rounds++ { // follower f is the last to catch up
			for id := protocols.NodeID(1); id <= 7; id++ {
				e.persist(id)
			}
			for _, l := range e.packets {
				if l.m.Type == AppendEntriesResponse && !l.m.Success {
					refusals[l.from-2]++
				}
			}
			e.deliver(nil)
		}
		if !slices.Equal(refusals, c.refusals) {
			t.Errorf("backtrack %d: refused %v times, want %v", c.backtrack, refusals, c.refusals)
		}
		if want := 2 + 2*(c.refusals[5]+1); rounds != want { // one round trip for the votes, each rejection and the success
			t.Errorf("backtrack %d: %d times the messages of all went one way, want %d", c.backtrack, rounds, want)
		}
		for id := protocols.NodeID(1); id <= 7; id++ {
			if got := e.logTerms(id); got != "11144556668" {
				t.Errorf("backtrack %d: server %d: log %s", c.backtrack, id, got)
			}
		}
		cuts := map[protocols.NodeID]protocols.EntryID{4: at(6, 10), 5: at(6, 10), 6: at(4, 5), 7: at(1, 3)}
		for id := protocols.NodeID(1); id <= 7; id++ {
			got := e.at(id).eventsOf(protocols.LogTruncated)
			if want, ok := cuts[id]; len(got) > 1 || (len(got) == 1) != ok || ok && got[0].At != want {
				t.Errorf("backtrack %d: server %d truncated %v, want to %v", c.backtrack, id, got, want)
			}
		}
	}
}

// §5.3: "The leader handles inconsistencies by forcing the followers' logs to duplicate its own". This works
// for any two logs that earlier terms can produce. BacktrackTerm needs at most one rejection per term.
// BacktrackOne needs at most one rejection per entry of the longer log.
func TestRepairEndsForAnyTwoLogs(t *testing.T) {
	const terms = 6
	for seed := range uint64(2000) {
		rng := rand.New(rand.NewPCG(seed, 3))
		logs := [][]uint64{nil}
		for term := range uint64(terms) { // each term's leader extends a prefix of an earlier log
			from := logs[rng.IntN(len(logs))]
			log := slices.Clone(from[:rng.IntN(len(from)+1)])
			for range rng.IntN(6) {
				log = append(log, term+1)
			}
			logs = append(logs, log)
		}
		last := func(log []uint64) (id protocols.EntryID) {
			if n := len(log); n > 0 {
				id = protocols.EntryID{Epoch: log[n-1], Index: uint64(n)}
			}
			return id
		}
		a, b := logs[rng.IntN(len(logs))], logs[rng.IntN(len(logs))]
		if last(a).Less(last(b)) {
			a, b = b, a
		}
		backtrack, most := BacktrackTerm, terms
		if seed%2 == 1 {
			backtrack, most = BacktrackOne, max(len(a), len(b))
		}
		e := newEnsembleWith(t, 2, func(c *Config) { c.Backtrack = backtrack }, a, b)
		e.at(1).disk.Registers[0] = terms
		e.restart(1)
		e.fireElectionTimer(1)
		refusals := 0
		for range 100 {
			e.persist(1)
			e.persist(2)
			for _, m := range e.sentMessages(2, AppendEntriesResponse) {
				if !m.Success {
					refusals++
				}
			}
			e.deliver(nil)
		}
		if e.logTerms(1) != e.logTerms(2) || e.at(1).commitIndex != uint64(len(a)+1) || refusals > most {
			t.Fatalf("leader %v, follower %v: after %d refusals %s and %s", a, b, refusals, e.logTerms(1), e.logTerms(2))
		}
	}
}

// A late rejection of entries that have since arrived must not restart the repair. On datagrams, each repair
// would otherwise cause the next.
func TestLateRefusalsCauseNoRepair(t *testing.T) {
	e := newEnsemble(t, 2)
	e.elect(1)
	e.propose(1, 10)
	e.drop(all)
	for v := range uint64(3) {
		e.propose(1, 20+v)
	}
	e.deliver(nil)
	late := e.sentMessages(2, AppendEntriesResponse)
	if len(late) != 3 {
		t.Fatalf("responses to 3 messages after a gap = %v, want 3", late)
	}
	e.settle()
	e.propose(1, 30)
	for _, m := range late {
		if m.Success {
			t.Fatalf("response to entries after a gap = %v, want a rejection", m)
		}
		e.receive(1, 2, m)
	}
	if p := e.at(1).progressOf(2); p.probing || len(e.packets) != 1 {
		t.Errorf("%+v, under way %v", p, e.packets)
	}
}

// If the leader knows an index at which the logs agree, it returns there in one step, even with BacktrackOne.
func TestRepairGoesToWhereTheLogsAreKnownToAgree(t *testing.T) {
	e := newEnsembleWith(t, 2, func(c *Config) { c.Backtrack = BacktrackOne })
	e.elect(1)
	for v := range uint64(9) {
		e.propose(1, v)
	}
	e.drop(all)
	e.fireHeartbeat(1)
	e.deliver(nil)
	e.deliver(nil)
	if ms := e.sentMessages(1, AppendEntries); len(ms) != 1 || ms[0].PrevLog != at(1, 1) || len(ms[0].Entries) != 9 {
		t.Errorf("AppendEntries of the repair = %v, want one with 9 entries after 1.1", ms)
	}
}

// §5.3, figure 2: "If an existing entry conflicts with a new one (same index but different terms), delete the
// existing entry and all that follow it". Without a conflict, the follower deletes nothing. A late
// AppendEntries may end before the follower's log does.
func TestStaleAppendEntriesDoesNotTruncate(t *testing.T) {
	e := newEnsemble(t, 3)
	e.elect(1)
	e.propose(1, 10)
	old := e.sentMessages(1, AppendEntries)[0]
	e.settle()
	e.propose(1, 11)
	e.settle()
	for _, m := range []Message{old, {Type: AppendEntries, Term: 1, PrevLog: old.PrevLog}} {
		e.receive(2, 1, m)
		if got := e.logTerms(2); got != "111" {
			t.Fatalf("after %v the log is %s", m, got)
		}
		if ev := e.at(2).eventsOf(protocols.LogTruncated); len(ev) != 0 {
			t.Fatalf("LogTruncated events after the stale %v = %v, want none", m, ev)
		}
	}
}

// Figure 2: "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)".
// The follower's later entries may differ from the leader's.
func TestFollowerCommitsOnlyWhatItKnowsToAgree(t *testing.T) {
	e := newEnsemble(t, 3, []uint64{1, 1, 1})
	e.receive(1, 2, Message{Type: AppendEntries, Term: 2, PrevLog: at(1, 1), LeaderCommit: 3})
	if got := e.at(1).commitIndex; got != 1 {
		t.Errorf("commitIndex %d, want 1", got)
	}
}
