package etcdraft

import (
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"

	"raftzab/protocols"
)

// newWorldWith returns a world of n servers. The function set modifies the configuration of each server.
func newWorldWith(t *testing.T, n int, set func(*Config)) *world {
	w := newWorld(t, n, 5*ms, 2*ms)
	for _, h := range w.hosts[1:] {
		cfg := h.rep.cfg
		set(&cfg)
		h.rep = New(cfg, protocols.Recovered{}, h.rep.rng)
		w.call(h.id, func(out *Output) { h.rep.Wake(w.now, out) })
	}
	return w
}

func TestIsolatedServerKeepsItsTermWithPreVote(t *testing.T) {
	for _, pre := range []bool{false, true} {
		w := newWorldWith(t, 3, func(c *Config) { c.PreVote, c.CheckQuorum = pre, pre })
		w.runUntil(3000*ms, "leader", func() bool { return w.activeLeader() != 0 })
		w.run(100 * ms)
		l := w.activeLeader()
		term := w.hosts[l].rep.Status().Epoch
		alone := l%3 + 1
		w.cut = func(from, to NodeID) bool { return from == alone || to == alone }
		w.run(3000 * ms)
		if s := w.hosts[alone].rep.Status(); s.Role != protocols.Candidate || (s.Epoch == term) != pre {
			t.Errorf("PreVote %t: alone, it is %v in term %d, after %d", pre, s.Role, s.Epoch, term)
		}
		w.cut = nil
		w.run(2000 * ms)
		if got := w.activeLeader(); pre && (got != l || w.hosts[got].rep.Status().Epoch != term) || !pre && w.hosts[got].rep.Status().Epoch <= term {
			t.Errorf("PreVote %t: %d leads in term %d, after %d in term %d", pre, got, w.hosts[got].rep.Status().Epoch, l, term)
		}
	}
}

func TestIsolatedLeaderStepsDownWithCheckQuorum(t *testing.T) {
	for _, check := range []bool{false, true} {
		w := newWorldWith(t, 3, func(c *Config) { c.CheckQuorum = check })
		w.runUntil(3000*ms, "leader", func() bool { return w.activeLeader() != 0 })
		w.run(100 * ms)
		l := w.activeLeader()
		w.cut = func(from, to NodeID) bool { return from == l || to == l }
		w.run(1000 * ms)
		if s := w.hosts[l].rep.Status(); (s.Role == protocols.Leader) == check {
			t.Errorf("CheckQuorum %t: alone for a second, it is %v", check, s.Role)
		}
		w.run(1000 * ms)
		if got := w.activeLeader(); got == 0 || got == l {
			t.Errorf("CheckQuorum %t: %d leads the others: their leases on the old leader must have ended", check, got)
		}
	}
}

func TestVoteRequestIsIgnoredDuringTheLease(t *testing.T) {
	w := newWorldWith(t, 3, func(c *Config) { c.CheckQuorum = true })
	w.runUntil(3000*ms, "leader", func() bool { return w.activeLeader() != 0 })
	w.run(300 * ms)
	l := w.activeLeader()
	voter := l%3 + 1
	other := voter%3 + 1
	term := w.hosts[l].rep.Status().Epoch
	request := func() {
		m := message(pb.MsgVote, other, voter, term+5)
		m.Index, m.LogTerm = new(uint64(99)), new(term+4)
		w.call(voter, func(out *Output) { w.hosts[voter].rep.Receive(w.now, other, m, out) })
	}
	request()
	if w.hosts[voter].rep.Status().Epoch != term {
		t.Error("a server that hears from its leader took up a request for its vote")
	}
	h := w.hosts[voter].rep
	w.now = h.timerStart + h.cfg.ElectionTimeout.Min
	if w.now >= h.electionAt {
		t.Fatal("its own timeout is over as well")
	}
	request()
	if h.Status().Epoch != term+5 {
		t.Error("a server that has not heard from its leader for the least timeout ignored a request")
	}
}

func TestTransferElectsItsTarget(t *testing.T) {
	w := newWorldWith(t, 3, func(c *Config) { c.PreVote, c.CheckQuorum = true, true })
	w.runUntil(3000*ms, "leader", func() bool { return w.activeLeader() != 0 })
	w.run(300 * ms)
	l := w.activeLeader()
	to := l%3 + 1
	w.call(l, func(out *Output) { w.hosts[l].rep.Transfer(w.now, to, out) })
	w.run(100 * ms)
	if got := w.activeLeader(); got != to {
		t.Errorf("%d leads after %d handed over to %d", got, l, to)
	}
}

func TestATransferThatCannotCompleteIsAborted(t *testing.T) {
	w := newWorld(t, 3, 5*ms, 2*ms)
	w.runUntil(3000*ms, "leader", func() bool { return w.activeLeader() != 0 })
	w.run(300 * ms)
	l := w.activeLeader()
	to := l%3 + 1
	w.cut = func(from, at NodeID) bool { return from == to || at == to }
	w.call(l, func(out *Output) { w.hosts[l].rep.Transfer(w.now, to, out) })
	w.propose(l, 1)
	if len(w.refused) != 1 {
		t.Errorf("a leader that hands over takes a proposal")
	}
	w.run(400 * ms)
	w.propose(l, 2)
	if len(w.refused) != 1 {
		t.Errorf("a leader refuses proposals for ever: %v", w.refused)
	}
}

func TestALearnerFollowsAndNeverCampaigns(t *testing.T) {
	w := newWorldWith(t, 4, func(c *Config) { c.Voters, c.Learners = []NodeID{1, 2, 3}, []NodeID{4} })
	w.runUntil(3000*ms, "leader", func() bool { return w.activeLeader() != 0 })
	w.propose(w.activeLeader(), 1)
	w.run(300 * ms)
	learner := w.hosts[4]
	if s := learner.rep.Status(); s.Role != protocols.Observer || !s.Active || s.Last != w.hosts[w.activeLeader()].rep.Status().Last || len(learner.committed) != 2 {
		t.Errorf("learner has status %+v and committed %v, want an active observer with the leader's log and 2 commits",
			s, learner.committed)
	}
	w.cut = func(from, to NodeID) bool { return from == 4 || to == 4 }
	w.run(3000 * ms)
	if s := learner.rep.Status(); s.Role != protocols.Observer || learner.wake != 0 {
		t.Errorf("alone, it is %v, and wakes at %d", s.Role, learner.wake)
	}
}
