package raft

import (
	"testing"

	"raftzab/protocols"
)

// These tests check that an ensemble makes progress with slow links and slow disks.

// A timedEnsemble runs an ensemble in steps of one millisecond.
type timedEnsemble struct {
	*ensemble
	delay  func(packet) protocols.Time // returns the delay of a packet
	fsync  protocols.Time
	onStep func() // optional function that runs at each step

	inflight []timedPacket // packets in flight, in the order in which they were sent
	syncing  []sync
	installs int // number of snapshot transfers started
}

type timedPacket struct {
	packet
	due protocols.Time
}

type sync struct {
	writes int
	due    protocols.Time
}

// run advances the time by d.
func (p *timedEnsemble) run(d protocols.Time) {
	if p.syncing == nil {
		p.syncing = make([]sync, len(p.servers))
	}
	for end := p.now + d; p.now < end; {
		p.now += millisecond
		p.send()
		kept := p.inflight[:0]
		var due []packet
		for _, x := range p.inflight {
			if x.due <= p.now {
				due = append(due, x.packet)
			} else {
				kept = append(kept, x)
			}
		}
		p.inflight = kept
		for _, l := range due {
			if p.at(l.to).Replica != nil {
				p.receive(l.to, l.from, l.m)
			}
		}
		for i, s := range p.servers {
			if s.Replica == nil {
				continue
			}
			if x := &p.syncing[i]; x.writes > 0 && x.due <= p.now {
				for _, w := range s.pending[:x.writes] {
					s.apply(w)
				}
				seq := s.pending[x.writes-1].Seq
				s.pending = s.pending[x.writes:]
				x.writes = 0
				s.Persisted(p.now, seq, &s.out)
				p.handleOutput(s)
			}
			s.Wake(p.now, &s.out)
			p.handleOutput(s)
			if x := &p.syncing[i]; x.writes == 0 && len(s.pending) > 0 {
				*x = sync{len(s.pending), p.now + p.fsync}
			}
		}
		if p.onStep != nil {
			p.onStep()
		}
	}
}

// send schedules the delivery of new packets.
func (p *timedEnsemble) send() {
	for _, l := range p.packets {
		if l.m.Type == InstallSnapshot && l.m.Snapshot.Offset == 0 {
			p.installs++
		}
		p.inflight = append(p.inflight, timedPacket{l, p.now + p.delay(l)})
	}
	p.packets = p.packets[:0]
}

// constantDelay gives all messages the same delay.
func constantDelay(d protocols.Time) func(packet) protocols.Time {
	return func(packet) protocols.Time { return d }
}

// Dissertation 6.2: "a leader steps down if an election timeout elapses without a successful round of
// heartbeats to a majority of its cluster". The timeout counts from the last response, not from the request,
// because members may be slow.
func TestLeaderKeepsItsQuorumWhileItAnswers(t *testing.T) {
	for _, c := range []struct {
		name          string
		answer, fsync protocols.Time
		load          bool
	}{
		{"answers after 170 ms", 170 * millisecond, 0, false},
		{"answers after a second", 1000 * millisecond, 0, false},
		{"disks need 100 ms", 5 * millisecond, 100 * millisecond, true},
		{"disks need a second", 5 * millisecond, 1000 * millisecond, true},
	} {
		e := newEnsembleWith(t, 3, func(c *Config) { c.CheckQuorum = true })
		e.elect(1)
		p := &timedEnsemble{ensemble: e, fsync: c.fsync, delay: func(l packet) protocols.Time {
			if l.to == 1 {
				return c.answer
			}
			return 0
		}}
		if c.load {
			p.onStep = func() { e.propose(1, 1) }
		}
		if c.answer < 300*millisecond { // a longer delay would make the first response too late
			p.run(10_000 * millisecond)
		} else {
			for i := range protocols.Time(20) { // raise the delay in steps smaller than an election timeout
				p.delay = func(l packet) protocols.Time {
					if l.to == 1 {
						return i * c.answer / 20
					}
					return 0
				}
				p.run(500 * millisecond)
			}
		}
		if s := e.at(1); s.role != protocols.Leader || s.currentTerm != 1 {
			t.Errorf("%s: %v; want server 1 still leader in term 1", c.name, s)
		}
	}
}

// A leader whose majority is silent still steps down, within an election timeout.
func TestLeaderStepsDownWithoutAnswers(t *testing.T) {
	e := newEnsembleWith(t, 5, func(c *Config) { c.CheckQuorum = true })
	e.elect(1)
	p := &timedEnsemble{ensemble: e, delay: constantDelay(5 * millisecond)}
	p.run(1000 * millisecond)
	for _, id := range []protocols.NodeID{2, 3, 4} {
		e.crash(id, 0)
	}
	p.run(200 * millisecond)
	if s := e.at(1); s.role != protocols.Leader {
		t.Fatalf("too early: %v", s)
	}
	p.run(115 * millisecond)
	if s := e.at(1); s.role == protocols.Leader {
		t.Errorf("too late: %v", s)
	}
}

// A single voter is its own majority. No other leader can be elected while it is paused.
func TestSingleVoterStaysLeaderAfterAPause(t *testing.T) {
	for _, learners := range []int{0, 2} {
		e := newEnsembleWith(t, 1+learners, func(c *Config) { withLearners(learners)(c); c.CheckQuorum = true })
		e.elect(1)
		e.now += 400 * millisecond
		s := e.at(1)
		s.Wake(e.now, &s.out)
		e.handleOutput(s)
		e.propose(1, 1)
		e.settle()
		if s.role != protocols.Leader || s.currentTerm != 1 || s.commitIndex != 2 {
			t.Errorf("%d learners: %v", learners, s)
		}
	}
}

// newLateFollowerEnsemble returns an ensemble under load that takes a snapshot every 50 entries. Server 3 has
// just restarted after two seconds of downtime.
func newLateFollowerEnsemble(t *testing.T, window int) *timedEnsemble {
	e := newEnsembleWith(t, 3, func(c *Config) { c.Trailing, c.ChunkSize, c.Window, c.MaxEntries = 0, 10, window, 30 })
	e.elect(1)
	p := &timedEnsemble{ensemble: e, delay: constantDelay(5 * millisecond), fsync: millisecond}
	steps := 0
	p.onStep = func() {
		e.propose(1, 1)
		steps++
		if steps%50 == 0 {
			e.compact(1)
		}
	}
	p.run(100 * millisecond)
	e.crash(3, 0)
	p.syncing[2] = sync{}
	p.run(2000 * millisecond)
	if base := e.at(1).log.Base().Index; base < 2000 {
		t.Fatalf("the log is kept from %d on for a server that is down", base)
	}
	e.restart(3)
	p.installs = 0 // ignore the transfer that started while server 3 was down
	return p
}

// The leader keeps the entries after a snapshot until the follower that installed the snapshot has them. This
// holds while clients write and the state machine saves newer snapshots.
func TestLateFollowerNeedsOneSnapshot(t *testing.T) {
	for _, window := range []int{1, 64} {
		p := newLateFollowerEnsemble(t, window)
		p.run(1000 * millisecond)
		leader, f := p.at(1), p.at(3)
		if p.installs != 1 || len(f.restored) != 1 || f.log.Last().Index+50 < leader.log.Last().Index {
			t.Errorf("window %d: %d snapshots sent, %d installed: %v; %v", window, p.installs, len(f.restored), f, leader)
		}
		if n := leader.log.Len(); n > 200 {
			t.Errorf("window %d: the leader still keeps %d entries", window, n)
		}
	}
}

// A late follower needs only one snapshot, even if its disk takes three seconds to store the snapshot.
func TestLateFollowerWithASlowDiskNeedsOneSnapshot(t *testing.T) {
	p := newLateFollowerEnsemble(t, 64)
	for p.at(3).restoreSeq == 0 {
		p.run(millisecond)
	}
	p.syncing[2] = sync{len(p.at(3).pending), p.now + 3000*millisecond}
	p.run(4000 * millisecond)
	leader, f := p.at(1), p.at(3)
	if p.installs != 1 || len(f.restored) != 1 || f.log.Last().Index+20 < leader.log.Last().Index {
		t.Errorf("%d snapshots sent, %d installed: %v; %v", p.installs, len(f.restored), f, leader)
	}
}

// Messages stay small compared with an election timeout, even with large commands. The bytes in flight are
// limited too. A command above the size limit is sent alone.
func TestMessagesAreLimitedInBytes(t *testing.T) {
	for _, size := range []uint32{100, 5000, 64 << 10, 1 << 20} {
		e := newEnsemble(t, 2)
		e.elect(1)
		s := e.at(1)
		var commands []protocols.Command
		for i := range uint32(1000) {
			commands = append(commands, protocols.Command{ID: protocols.RequestID{Session: 1, Seq: i + 1}, Op: 1, Size: size})
		}
		s.Propose(e.now, commands, &s.out)
		e.handleOutput(s)
		for len(e.packets) > 0 {
			inflight := 0
			for _, m := range e.sentMessages(1, AppendEntries) {
				inflight += m.Size()
				if len(m.Entries) > 1 && m.Size() > 33_000 {
					t.Fatalf("%d commands of %d bytes in one message", len(m.Entries), size)
				}
			}
			if inflight > 6_000_000 {
				t.Fatalf("commands of %d bytes: %d bytes are under way", size, inflight)
			}
			e.deliver(nil)
			e.persist(1)
			e.persist(2)
		}
		if s.commitIndex != 1001 {
			t.Errorf("after 1000 commands of %d bytes: %v; want commit index 1001", size, s)
		}
	}
}
