package raft

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"raftzab/protocols"
)

// An ensemble is a set of servers that a test drives step by step. Messages, writes and timers advance only
// when the test asks for it.
type ensemble struct {
	t       testing.TB
	now     protocols.Time
	servers []*server // indexed by ID - 1
	packets []packet  // in flight, in the order in which they were sent
	taken   []packet  // buffer for deliver
}

type packet struct {
	from, to protocols.NodeID
	m        Message
}

type server struct {
	*Replica    // nil while the server is down
	cfg         Config
	incarnation uint64
	disk        protocols.Recovered
	pending     []protocols.Write
	out         Output
	committed   []protocols.Entry
	restored    []protocols.EntryID
	reads       []protocols.ReadState
	refused     []protocols.Refusal
	abandoned   int
	events      []protocols.Event
}

// snapshotSize is the size of all snapshots in these tests.
const snapshotSize = 100

// newEnsemble starts n servers. The i-th element of logs gives the terms of the i-th server's entries. A
// server starts in the greatest term of its log.
func newEnsemble(t testing.TB, n int, logs ...[]uint64) *ensemble {
	return newEnsembleWith(t, n, func(*Config) {}, logs...)
}

// withLearners returns an option for newEnsembleWith that makes the last n servers learners.
func withLearners(n int) func(*Config) {
	return func(c *Config) {
		k := len(c.Voters) - n
		c.Voters, c.Learners = c.Voters[:k], c.Voters[k:]
	}
}

// newEnsembleWith is like newEnsemble, but calls edit on each server's configuration.
func newEnsembleWith(t testing.TB, n int, edit func(*Config), logs ...[]uint64) *ensemble {
	e := &ensemble{t: t}
	var voters []protocols.NodeID
	for i := range n {
		voters = append(voters, protocols.NodeID(i+1))
	}
	for i := range n {
		s := &server{cfg: Default()}
		s.cfg.ID, s.cfg.Voters = voters[i], voters
		edit(&s.cfg)
		if i < len(logs) {
			for j, term := range logs[i] {
				s.disk.Entries = append(s.disk.Entries, protocols.Entry{ID: protocols.EntryID{Epoch: term, Index: uint64(j + 1)}})
				s.disk.Registers[0] = max(s.disk.Registers[0], term)
			}
		}
		s.out.Listen = protocols.AllEvents
		e.servers = append(e.servers, s)
	}
	for _, id := range voters {
		e.restart(id)
	}
	return e
}

func (e *ensemble) at(id protocols.NodeID) *server { return e.servers[id-1] }

// handleOutput collects the output of a call. A message that the server sends to itself is delivered at once.
// All other messages are queued.
func (e *ensemble) handleOutput(s *server) {
	for i := 0; i < len(s.out.Messages); i++ {
		if env := s.out.Messages[i]; env.To != s.cfg.ID {
			e.packets = append(e.packets, packet{s.cfg.ID, env.To, env.Msg})
		} else {
			s.Receive(e.now, s.cfg.ID, env.Msg, &s.out)
		}
	}
	s.pending = append(s.pending, s.out.Writes...)
	if at := s.out.Restore; at != (protocols.EntryID{}) {
		s.restored = append(s.restored, at)
	}
	s.committed = append(s.committed, s.out.Committed...)
	s.reads = append(s.reads, s.out.Reads...)
	s.refused = append(s.refused, s.out.Refused...)
	s.events = append(s.events, s.out.Events...)
	if s.out.Abandoned {
		s.abandoned++
	}
	if s.out.Wake == 0 && s.Replica.canVote { // only a learner without a leader may have no deadline
		e.t.Fatalf("no deadline: %v", s)
	}
	s.out.Reset()
}

func (e *ensemble) restart(id protocols.NodeID) {
	s := e.at(id)
	s.incarnation++
	s.Replica = New(s.cfg, s.disk, rand.New(rand.NewPCG(uint64(id), s.incarnation)))
	s.committed, s.restored = s.committed[:0], s.restored[:0]
	s.Wake(e.now, &s.out)
	e.handleOutput(s)
}

// crash stops a server. The argument kept is the number of pending writes that become durable. The other
// writes are lost.
func (e *ensemble) crash(id protocols.NodeID, kept int) {
	s := e.at(id)
	for _, w := range s.pending[:kept] {
		s.apply(w)
	}
	s.pending, s.Replica = nil, nil
	e.drop(func(l packet) bool { return l.to == id })
}

// fireElectionTimer advances the time to a server's election deadline, and wakes only that server.
func (e *ensemble) fireElectionTimer(id protocols.NodeID) {
	s := e.at(id)
	e.now = max(e.now, s.electionAt)
	s.Wake(e.now, &s.out)
	e.handleOutput(s)
}

// fireHeartbeat advances the time to the leader's next heartbeat, and wakes the leader.
func (e *ensemble) fireHeartbeat(id protocols.NodeID) {
	s := e.at(id)
	e.now = max(e.now, s.heartbeatAt)
	s.Wake(e.now, &s.out)
	e.handleOutput(s)
}

// apply makes a write durable, together with the snapshot that the write names.
func (s *server) apply(w protocols.Write) {
	s.disk.Apply(w)
	if s.disk.Snapshot.At != (protocols.EntryID{}) {
		s.disk.Snapshot.Size = snapshotSize
	}
}

func (e *ensemble) persist(id protocols.NodeID) {
	s := e.at(id)
	if len(s.pending) == 0 {
		return
	}
	for _, w := range s.pending {
		s.apply(w)
	}
	seq := s.pending[len(s.pending)-1].Seq
	s.pending = s.pending[:0]
	s.Persisted(e.now, seq, &s.out)
	e.handleOutput(s)
}

// deliver delivers the packets in flight that match the filter, and keeps the rest. A nil filter matches all
// packets.
func (e *ensemble) deliver(which func(packet) bool) (delivered int) {
	e.taken = append(e.taken[:0], e.packets...)
	e.packets = e.packets[:0]
	for _, l := range e.taken {
		if which != nil && !which(l) {
			e.packets = append(e.packets, l)
			continue
		}
		delivered++
		if s := e.at(l.to); s.Replica != nil {
			s.Receive(e.now, l.from, l.m, &s.out)
			e.handleOutput(s)
		}
	}
	return delivered
}

func (e *ensemble) drop(which func(packet) bool) {
	e.packets = slices.DeleteFunc(e.packets, which)
}

// settle delivers packets and persists writes until none are left.
func (e *ensemble) settle() {
	for busy := true; busy; {
		busy = e.deliver(nil) > 0
		for _, s := range e.servers {
			if len(s.pending) > 0 {
				busy = true
				e.persist(s.cfg.ID)
			}
		}
	}
}

// elect makes id the leader.
func (e *ensemble) elect(id protocols.NodeID) {
	e.t.Helper()
	e.fireElectionTimer(id)
	e.settle()
	if e.at(id).role != protocols.Leader {
		e.t.Fatalf("not elected: %v", e.at(id))
	}
}

func (e *ensemble) propose(id protocols.NodeID, values ...uint64) {
	s := e.at(id)
	var commands []protocols.Command
	for _, v := range values {
		commands = append(commands, protocols.Command{ID: protocols.RequestID{Session: 1, Seq: uint32(v)}, Op: 1, Value: v})
	}
	s.Propose(e.now, commands, &s.out)
	e.handleOutput(s)
}

// read submits a read to a server.
func (e *ensemble) read(id protocols.NodeID, seq uint32, mode protocols.ReadMode) {
	s := e.at(id)
	s.Read(e.now, protocols.RequestID{Session: 9, Seq: seq}, mode, &s.out)
	e.handleOutput(s)
}

func (e *ensemble) transfer(id, to protocols.NodeID) {
	s := e.at(id)
	s.Transfer(e.now, to, &s.out)
	e.handleOutput(s)
}

// compact takes a snapshot of all entries that a server has delivered.
func (e *ensemble) compact(id protocols.NodeID) {
	if s := e.at(id); s.restoreSeq == 0 {
		s.Compact(e.now, protocols.Snapshot{At: s.entryID(s.delivered), Size: snapshotSize}, &s.out)
		e.handleOutput(s)
	}
}

// markSilent makes a leader believe that id has not responded for a long time.
func (e *ensemble) markSilent(leader, id protocols.NodeID) {
	s := e.at(leader)
	s.progressOf(id).heardAt = e.now - maxSilentHeartbeats*s.cfg.Heartbeat - 1
}

// disconnect breaks the stream between two servers.
func (e *ensemble) disconnect(a, b protocols.NodeID) {
	e.drop(between(a, b))
	for _, end := range [2][2]protocols.NodeID{{a, b}, {b, a}} {
		if s := e.at(end[0]); s.Replica != nil {
			s.Disconnected(e.now, end[1], &s.out)
			e.handleOutput(s)
		}
	}
}

// receive passes a message directly to the server id.
func (e *ensemble) receive(id, from protocols.NodeID, m Message) {
	s := e.at(id)
	s.Receive(e.now, from, m, &s.out)
	e.handleOutput(s)
}

// sentMessages returns the messages in flight that have the given sender and type.
func (e *ensemble) sentMessages(from protocols.NodeID, typ MessageType) (ms []Message) {
	for _, l := range e.packets {
		if l.from == from && l.m.Type == typ {
			ms = append(ms, l.m)
		}
	}
	return ms
}

// logTerms returns the terms of a server's log as a string.
func (e *ensemble) logTerms(id protocols.NodeID) string {
	var b strings.Builder
	for i := range e.at(id).log.Len() {
		fmt.Fprint(&b, e.at(id).log.At(i).ID.Epoch)
	}
	return b.String()
}

func (s *server) eventsOf(k protocols.EventKind) (es []protocols.Event) {
	for _, ev := range s.events {
		if ev.Kind == k {
			es = append(es, ev)
		}
	}
	return es
}

// The filter between matches the packets between two servers.
func between(a, b protocols.NodeID) func(packet) bool {
	return func(l packet) bool { return l.from == a && l.to == b || l.from == b && l.to == a }
}

// The filters to and from match packets by receiver and by sender.
func to(id protocols.NodeID) func(packet) bool   { return func(l packet) bool { return l.to == id } }
func from(id protocols.NodeID) func(packet) bool { return func(l packet) bool { return l.from == id } }

// The filter all matches every packet.
func all(packet) bool { return true }

// The helper at returns a log position.
func at(term, index uint64) protocols.EntryID { return protocols.EntryID{Epoch: term, Index: index} }
