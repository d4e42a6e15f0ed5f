package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver"
	failures "go.etcd.io/etcd/server/v3/etcdserver/errors"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"raftzab/bench"
	"raftzab/bench/kv"
	"raftzab/bench/live/guest"
	"raftzab/internal/effective"
	"raftzab/protocols"
)

// A member is the server, as clients and measurements see it.
type member struct {
	id     protocols.NodeID
	ids    map[string]protocols.NodeID // by the number in logs
	voice  *guest.Voice
	server atomic.Pointer[etcdserver.EtcdServer] // nil: it is booting

	// Within tell.
	role   protocols.Role
	active bool // a leader that has committed an entry of its term
	term   uint64
	round  uint64 // the greatest that it has stood in
}

// begin starts a request. Like etcd's own clients, a session does not wait for one answer
// before the next request, and etcd may take them in any order.
func (m *member) begin(r bench.Request, done func(bench.Reply)) (end func() bench.Reply) {
	go func() {
		reply, err := m.do(&r)
		reply.ID, reply.Node = r.ID, m.id
		if err != nil {
			reply = bench.Reply{ID: r.ID, Node: m.id, Outcome: bench.Unknown, Leader: m.leader()}
			if r.Op == kv.Get || errors.Is(err, failures.ErrTooManyRequests) || errors.Is(err, errBehind) {
				reply.Outcome = bench.Refused
			}
		}
		done(reply)
	}()
	return nil
}

var errBehind = errors.New("the session has seen a newer state")

func (m *member) do(r *bench.Request) (reply bench.Reply, err error) {
	s, ctx, key := m.server.Load(), context.Background(), fmt.Appendf(nil, "k%d", r.Key)
	if uint64(s.KV().Rev()) < r.Seen.Index {
		return reply, errBehind
	}
	if r.Op == kv.Put {
		value := make([]byte, max(8, int(r.Size)))
		binary.BigEndian.PutUint64(value, r.Value)
		done, err := s.Put(ctx, &pb.PutRequest{Key: key, Value: value, PrevKv: true})
		if err != nil {
			return reply, err
		}
		return bench.Reply{At: at(done.Header), Value: r.Value, Version: uint64(done.PrevKv.GetVersion()) + 1}, nil
	}
	found, err := s.Range(ctx, &pb.RangeRequest{Key: key, Serializable: r.Mode == protocols.ReadLocal})
	if err != nil {
		return reply, err
	}
	reply.At = at(found.Header)
	if len(found.Kvs) > 0 {
		reply.Value, reply.Version = binary.BigEndian.Uint64(found.Kvs[0].Value), uint64(found.Kvs[0].Version)
	}
	return reply, nil
}

// at is the position of a state: revisions count on from one leader to the next.
func at(h *pb.ResponseHeader) protocols.EntryID {
	return protocols.EntryID{Epoch: 1, Index: uint64(h.GetRevision())}
}

func (m *member) leader() protocols.NodeID {
	if s := m.server.Load(); s != nil {
		return m.ids[s.Leader().String()]
	}
	return protocols.None
}

// transfer has a leader hand over.
func (m *member) transfer(to protocols.NodeID) {
	s := m.server.Load()
	for number, id := range m.ids {
		if target, err := strconv.ParseUint(number, 16, 64); id == to && err == nil && s.Leader() == s.MemberID() {
			go s.MoveLeader(context.Background(), s.Lead(), target) // how it ends shows in who leads
		}
	}
}

// describe returns the members that the server has applied, and the timeouts of its Raft library.
func (m *member) describe() (effective.Config, error) {
	s := m.server.Load()
	tick := time.Duration(s.Cfg.TickMs) * time.Millisecond
	c := effective.Config{Settings: map[string]string{"heartbeat-interval": tick.String(),
		"election-timeout": (time.Duration(s.Cfg.ElectionTicks) * tick).String(), "pre-vote": fmt.Sprint(s.Cfg.PreVote)}}
	if s.AppliedIndex() < uint64(len(m.ids)) { // a new server applies one entry for each member first
		return c, nil
	}
	for _, x := range s.Cluster().Members() {
		c.Add(m.ids[x.ID.String()], !x.IsLearner)
	}
	return c, nil
}

// follow tells when a leader has committed the first entry of its term.
func (m *member) follow() {
	for s := m.server.Load(); ; {
		select {
		case <-s.FirstCommitInTermNotify():
			m.tell(m.activate)
		case <-s.StopNotify():
			return
		}
	}
}

func (m *member) activate() {
	if m.role == protocols.Leader && !m.active {
		m.active = true
		m.voice.Emit(protocols.Event{Kind: protocols.Activated, Epoch: m.term})
	}
}

// tell tells what something leaves.
func (m *member) tell(something func()) {
	m.voice.Tell(func() (protocols.Status, bool) {
		something()
		status := protocols.Status{Role: m.role, Active: m.active, Leader: m.leader(), Epoch: m.term}
		if s := m.server.Load(); s != nil {
			status.Last = protocols.EntryID{Epoch: m.term, Index: s.AppliedIndex()}
			status.Committed = protocols.EntryID{Epoch: m.term, Index: s.CommittedIndex()}
		}
		if m.role == protocols.Follower {
			status.Active = status.Leader != protocols.None
		}
		return status, true
	})
}

// logger writes etcd's log to the standard error, and has this member look at each line.
func (m *member) logger() *zap.Logger {
	lines := zapcore.NewCore(zapcore.NewConsoleEncoder(zap.NewProductionEncoderConfig()), zapcore.Lock(os.Stderr), zap.InfoLevel)
	return zap.New(zapcore.RegisterHooks(lines, func(e zapcore.Entry) error {
		m.read(e.Message)
		return nil
	}))
}

// What the Raft library says of elections. Numbers of servers are hexadecimal.
var (
	became = regexp.MustCompile(`^[0-9a-f]+ became (follower|pre-candidate|candidate|leader) at term (\d+)$`)
	voted  = regexp.MustCompile(`\] cast MsgVote for ([0-9a-f]+) .* at term (\d+)$`)
	denied = regexp.MustCompile(`\] rejected MsgVote from ([0-9a-f]+) .* at term (\d+)$`)
)

// read makes events of a line.
func (m *member) read(line string) {
	number := func(s string) uint64 {
		n, _ := strconv.ParseUint(s, 10, 64) // the expression has found digits
		return n
	}
	if x := became.FindStringSubmatch(line); x != nil {
		m.tell(func() { m.change(x[1], number(x[2])) })
	} else if x := voted.FindStringSubmatch(line); x != nil {
		m.tell(func() {
			m.voice.Emit(protocols.Event{Kind: protocols.VoteCast, Peer: m.ids[x[1]], Epoch: number(x[2])})
		})
	} else if x := denied.FindStringSubmatch(line); x != nil {
		m.tell(func() {
			m.voice.Emit(protocols.Event{Kind: protocols.VoteRefused, Peer: m.ids[x[1]], Epoch: number(x[2])})
		})
	}
}

// change takes in another role. A pre-candidate stands for the next term, which it has not entered.
func (m *member) change(to string, term uint64) {
	m.term, m.active = term, false
	stands := func(round uint64) {
		if m.round < round {
			m.round = round
			m.voice.Emit(protocols.Event{Kind: protocols.RoundBegan, Epoch: round})
		}
	}
	role := map[string]protocols.Role{"follower": protocols.Follower, "leader": protocols.Leader}[to]
	if to != "follower" && to != "leader" {
		role = protocols.Candidate
	}
	if role != m.role || role == protocols.Follower {
		m.role = role
		m.voice.Emit(protocols.Event{Kind: protocols.RoleChanged, Role: role, Epoch: term})
	}
	switch to {
	case "pre-candidate":
		stands(term + 1)
	case "candidate":
		stands(term)
	case "leader":
		m.voice.Emit(protocols.Event{Kind: protocols.Elected, Epoch: term})
	}
}
