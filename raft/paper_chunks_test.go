package raft

import (
	"slices"
	"testing"

	"raftzab/protocols"
)

// Figure 13: "Invoked by leader to send chunks of a snapshot to a follower. Leaders always send chunks in
// order". The first chunk is sent alone. Each confirmed chunk allows more bytes in flight. The entries after
// the snapshot follow.
func TestLeaderSendsChunksInOrder(t *testing.T) {
	e := newLaggingEnsemble(t, withDefaults)
	part := func(offset, length uint64) protocols.Chunk {
		return protocols.Chunk{At: at(1, 5), Offset: offset, Length: length}
	}
	for i, want := range [][]protocols.Chunk{{part(0, 40)}, {part(40, 40), part(80, 20)}} {
		ms := e.sentMessages(1, InstallSnapshot)
		if len(ms) != len(want) || len(e.packets) != len(want) {
			t.Fatalf("step %d: packets in flight = %v, want only the chunks %v", i, e.packets, want)
		}
		for k, m := range ms {
			if m.Snapshot != want[k] || m.Chunk() != want[k] || m.Done != (want[k].Length == 20) {
				t.Fatalf("chunk %d: %v", i+k, m)
			}
		}
		e.deliver(nil)
		for k, m := range e.sentMessages(3, InstallSnapshotResponse) {
			if m.Success || m.Snapshot != part(want[k].Offset+want[k].Length, 0) {
				t.Fatalf("answers %v", m)
			}
		}
		if i == 0 {
			e.deliver(nil)
		}
	}
	e.persist(3)
	if ms := e.sentMessages(3, InstallSnapshotResponse); len(ms) != 2 || !ms[1].Success || ms[1].MatchIndex != 5 {
		t.Fatalf("answers %v", ms)
	}
	e.deliver(nil)
	if ms := e.sentMessages(1, AppendEntries); len(ms) != 1 || ms[0].PrevLog != at(1, 5) || len(ms[0].Entries) != 1 {
		t.Fatalf("AppendEntries after the snapshot = %v, want one with one entry after 1.5", ms)
	}
	e.settle()
	if s := e.at(3); s.log.Last() != at(1, 6) || s.log.Base() != at(1, 5) || len(s.restored) != 1 {
		t.Errorf("after the transfer: %v; want the log from 1.5 to 1.6 and one restored snapshot", s)
	}
}

// A stream loses nothing until it breaks. So the leader sends no chunk twice, however late the responses are.
// On a link of 3 Mbit/s, duplicates would use all the bandwidth.
func TestLateChunksAreNotSentAgain(t *testing.T) {
	for _, late := range []int{1, 2, 4} { // delay of each packet, in heartbeat intervals
		e := newLaggingEnsemble(t, func(c *Config) { c.ChunkSize = 1 << 16 })
		e.drop(all)
		s := e.at(1)
		p := s.progressOf(3)
		s.snapshot.Size = 1 << 20
		s.sendSnapshot(p, &s.out)
		s.setWake(&s.out)
		e.handleOutput(s)
		var onTheWay [][]packet
		next := uint64(0)
		for p.isInstalling() {
			e.fireHeartbeat(1)
			e.deliver(to(2))
			e.deliver(from(2))
			for _, m := range e.sentMessages(1, InstallSnapshot) {
				if m.Snapshot.Offset != next {
					t.Fatalf("%d heartbeats late: sends %d.. after %d bytes", late, m.Snapshot.Offset, next)
				}
				next += m.Snapshot.Length
			}
			onTheWay = append(onTheWay, slices.Clone(e.packets))
			e.packets = nil
			if len(onTheWay) <= late {
				continue
			}
			for _, l := range onTheWay[0] {
				switch {
				case l.to == 1:
					e.receive(1, l.from, l.m)
				case l.m.Type == InstallSnapshot && l.m.Done:
					e.packets = append(e.packets, packet{3, 1, Message{Type: InstallSnapshotResponse, Term: s.currentTerm, Round: l.m.Round, Success: true, MatchIndex: 5}})
				case l.m.Type == InstallSnapshot:
					has := protocols.Chunk{At: l.m.Snapshot.At, Offset: l.m.Snapshot.Offset + l.m.Snapshot.Length}
					e.packets = append(e.packets, packet{3, 1, Message{Type: InstallSnapshotResponse, Term: s.currentTerm, Round: l.m.Round, Snapshot: has}})
				default:
					e.receive(3, 1, l.m)
				}
			}
			onTheWay = onTheWay[1:]
		}
		if next != 1<<20 {
			t.Errorf("%d heartbeats late: %d bytes sent", late, next)
		}
	}
}

// The response to a later heartbeat reveals a lost chunk or a lost confirmation. A duplicate chunk is
// ignored. A follower that crashes loses its chunks, reports this, and receives the snapshot from the
// beginning.
func TestLostChunksAreSentAgain(t *testing.T) {
	e := newLaggingEnsemble(t, withDefaults)
	e.drop(all) // the first chunk is lost
	for range 3 {
		e.fireHeartbeat(1)
		if ms := e.sentMessages(1, InstallSnapshot); len(ms) != 0 {
			t.Fatalf("before any answer: %v", ms)
		}
		e.deliver(to(3))
		e.deliver(to(1))
		if ms := e.sentMessages(1, InstallSnapshot); len(ms) != 1 || ms[0].Snapshot.Offset != 0 {
			t.Fatalf("chunks after the response to a heartbeat = %v, want one at offset 0", ms)
		}
		e.drop(all)
	}
	e.receive(1, 3, Message{Type: InstallSnapshotResponse, Term: 1, Snapshot: protocols.Chunk{At: at(1, 3), Offset: 80}})
	if len(e.packets) != 0 {
		t.Fatalf("asked for a part of another snapshot, it sends %v", e.packets)
	}
	e.receive(3, 1, chunkMessage(1, at(1, 5), 0, 40))
	e.receive(3, 1, chunkMessage(1, at(1, 5), 0, 40))
	e.receive(3, 1, chunkMessage(1, at(1, 5), 80, 20)) // this chunk arrives too early
	responses := e.sentMessages(3, InstallSnapshotResponse)
	if len(responses) != 3 {
		t.Fatalf("responses to a first, a duplicate and an early chunk = %v, want 3", responses)
	}
	for _, m := range responses {
		if m.Success || m.Snapshot.Offset != 40 {
			t.Fatalf("response to a first, duplicate or early chunk = %v, want no success and offset 40", m)
		}
	}
	e.deliver(to(1)) // the other two responses change nothing
	if ms := e.sentMessages(1, InstallSnapshot); len(ms) != 2 || ms[0].Snapshot.Offset != 40 || ms[1].Snapshot.Offset != 80 {
		t.Fatalf("chunks after the responses = %v, want those at offsets 40 and 80", ms)
	}
	e.drop(all)
	e.crash(3, 0)
	e.restart(3)
	e.receive(3, 1, chunkMessage(1, at(1, 5), 40, 40))
	e.deliver(to(1))
	e.fireHeartbeat(1)
	e.deliver(to(3))
	e.deliver(to(1))
	if ms := e.sentMessages(1, InstallSnapshot); len(ms) == 0 || ms[0].Snapshot.Offset != 0 {
		t.Fatalf("after a crash: %v", ms)
	}
	e.settle()
	if s := e.at(3); s.log.Last() != at(1, 6) || len(s.restored) != 1 {
		t.Errorf("after the repeated transfer: %v; want the last entry 1.6 and one restored snapshot", s)
	}
}

// Dissertation, figure 5.3: each chunk "gives the follower a sign of life", "so it can reset its election
// timer". Heartbeats continue meanwhile, and do not test the follower's log. Responses to both count for the
// leader's quorum.
func TestHeartbeatsGoOnDuringATransfer(t *testing.T) {
	e := newLaggingEnsemble(t, func(c *Config) { c.CheckQuorum = true })
	s, f := e.at(1), e.at(3)
	e.crash(2, 0)
	for range 5 {
		before := f.electionAt
		e.fireHeartbeat(1)
		if ms := e.sentMessages(1, AppendEntries); len(ms) != 2 || ms[1].PrevLog != at(0, 0) || ms[1].LeaderCommit != 6 {
			t.Fatalf("heartbeats during the transfer = %v, want 2, the second with prevLog 0.0 and leaderCommit 6", ms)
		}
		e.drop(func(l packet) bool { return l.to == 2 || l.m.Type == InstallSnapshot })
		e.deliver(to(3))
		if ms := e.sentMessages(3, AppendEntriesResponse); len(ms) != 1 || !ms[0].Success || ms[0].MatchIndex != 0 {
			t.Fatalf("responses to the heartbeat = %v, want one success with matchIndex 0", ms)
		}
		e.deliver(to(1))
		if f.electionAt == before || f.commitIndex > 1 || !s.progressOf(3).isInstalling() || s.confirmedAt != e.now {
			t.Fatalf("%v; heard of a majority at %d, now is %d", f, s.confirmedAt, e.now)
		}
	}
	before, answered := f.electionAt, s.progressOf(3).ackedRound
	e.fireHeartbeat(1)
	e.deliver(to(3))
	e.now += millisecond
	e.deliver(to(1)) // the chunk is unconfirmed, so the leader sends it again
	e.deliver(nil)
	if f.electionAt == before || s.progressOf(3).ackedRound == answered {
		t.Errorf("a chunk is no sign of life: %v", f)
	}
}

// The leader does not replace a snapshot while it sends it. It gives up on a follower that does not respond
// for ten heartbeats. That follower gets the newest snapshot when it returns.
func TestSilentFollowerDoesNotHoldCompactionUp(t *testing.T) {
	e := newLaggingEnsemble(t, withDefaults)
	s := e.at(1)
	e.propose(1, 20)
	e.drop(to(3))
	e.settle()
	e.compact(1)
	for i := range maxSilentHeartbeats {
		e.fireHeartbeat(1)
		e.drop(to(3))
		e.settle()
		if s.snapshot.At != at(1, 5) || s.log.Base() != at(1, 5) || !s.progressOf(3).isInstalling() {
			t.Fatalf("after %d heartbeats: %v", i+1, s)
		}
	}
	e.fireHeartbeat(1)
	if s.snapshot.At != at(1, 7) || s.log.Base() != at(1, 7) || s.progressOf(3).isInstalling() {
		t.Fatalf("after the follower was silent too long: %v; want snapshot and log base at 1.7, and no transfer", s)
	}
	e.settle()
	e.fireHeartbeat(1)
	e.settle()
	if f := e.at(3); len(f.restored) != 1 || f.restored[0] != at(1, 7) {
		t.Errorf("snapshots restored by the follower = %v, want only 1.7", f.restored)
	}
}

// The leader also releases the snapshot when the stream breaks, the transfer ends, or the leader steps down.
func TestCompactionGoesOnAfterATransfer(t *testing.T) {
	for name, end := range map[string]func(*ensemble){
		"the stream breaks": func(e *ensemble) { e.disconnect(1, 3) },
		"all is taken in":   func(e *ensemble) { e.settle() },
		"another leads":     func(e *ensemble) { e.receive(1, 2, Message{Type: AppendEntries, Term: 2}) },
	} {
		e := newLaggingEnsemble(t, withDefaults)
		s := e.at(1)
		e.compact(1)
		if s.snapshot.At != at(1, 5) {
			t.Fatalf("%s: snapshot during the transfer is at %v, want 1.5", name, s.snapshot.At)
		}
		end(e)
		if s.role == protocols.Leader {
			e.fireHeartbeat(1)
		}
		if s.snapshot.At != at(1, 6) {
			t.Errorf("%s: snapshot after the transfer is at %v, want 1.6", name, s.snapshot.At)
		}
		e.settle()
		e.compact(2)
		if s.role == protocols.Leader {
			e.fireHeartbeat(1)
			e.settle()
			e.fireHeartbeat(1)
		}
		if s.log.Base() != at(1, 6) {
			t.Errorf("%s: log base after the transfer = %v, want 1.6", name, s.log.Base())
		}
	}
}

// A slow follower does not count as silent.
func TestSlowTransferIsNotGivenUp(t *testing.T) {
	e := newLaggingEnsemble(t, func(c *Config) { c.ChunkSize = 10 })
	s := e.at(1)
	for range 9 {
		for range 5 {
			e.fireHeartbeat(1)
			e.drop(to(3))
			e.settle()
		}
		if !s.progressOf(3).isInstalling() {
			t.Fatalf("given up at %d of %d bytes", s.progressOf(3).received, snapshotSize)
		}
		e.receive(3, 1, chunkMessage(1, at(1, 5), s.progressOf(3).received, 10))
		e.deliver(to(1))
		e.drop(all)
	}
	if s.progressOf(3).received != 90 {
		t.Errorf("progress of the slow follower = %+v, want 90 bytes received", s.progressOf(3))
	}
}

// Each read sends a heartbeat, so heartbeats can be frequent. Their number does not show how
// long a follower has been silent. The leader must not send the chunk again because of them.
func TestReadsDoNotResendChunks(t *testing.T) {
	e := newLaggingEnsemble(t, withDefaults)
	s, began := e.at(1), e.now
	e.propose(1, 20)
	e.drop(to(3))
	e.settle()
	e.compact(1)
	chunks := 0
	for i := range uint32(2 * maxSilentHeartbeats) {
		e.read(1, i, protocols.ReadIndex)
		chunks += len(e.sentMessages(1, InstallSnapshot))
		e.drop(to(3))
		e.settle()
	}
	if chunks > 0 || e.now != began || !s.progressOf(3).isInstalling() || s.snapshot.At != at(1, 5) {
		t.Errorf("%d chunks in %d ns: %v", chunks, e.now-began, s)
	}
	if len(s.reads) != 2*maxSilentHeartbeats {
		t.Errorf("%d reads were answered", len(s.reads))
	}
}
