package main

import (
	"context"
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
	"raftzab/bench/live/guest"
	"raftzab/internal/catalog/effective"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A member passes client requests to an etcd server, and reports the server's events.
type member struct {
	id       protocols.NodeID
	ids      map[string]protocols.NodeID // node IDs by etcd's hexadecimal member ID
	process  *process
	reporter *guest.Voice
	server   atomic.Pointer[etcdserver.EtcdServer] // nil before the server has booted, and after its removal

	// These fields may be used only inside the method report, which holds the lock.
	role   protocols.Role
	active bool // the server leads and has committed an entry of its term
	term   uint64
}

// begin starts a request. A session can have several requests in flight, as with etcd's own clients. The
// server may process these requests in any order.
func (m *member) begin(r bench.Request, done func(bench.Reply)) (end func() bench.Reply) {
	go func() {
		reply, err := m.do(&r)
		reply.ID, reply.Node = r.ID, m.id
		if err != nil {
			reply = bench.Reply{ID: r.ID, Node: m.id, Outcome: bench.Unknown, Leader: m.leader()}
			if r.Op == kv.Get || errors.Is(err, failures.ErrTooManyRequests) || errors.Is(err, errLagging) {
				reply.Outcome = bench.Refused
			}
		}
		done(reply)
	}()
	return nil
}

var errLagging = errors.New("the session has seen a newer state")

func (m *member) do(r *bench.Request) (reply bench.Reply, err error) {
	s, ctx, key := m.server.Load(), context.Background(), []byte(keyOf(r.Key))
	if s == nil || uint64(s.KV().Rev()) < r.Seen.Index {
		return reply, errLagging
	}
	if change, ok := r.Change(); ok {
		return m.reconfigure(s, change.To)
	}
	if r.Op == kv.Put {
		done, err := s.Put(ctx, &pb.PutRequest{Key: key, Value: valueOf(r), PrevKv: true})
		if err != nil {
			return reply, err
		}
		return replyToPut(r, done), nil
	}
	if m.process.Scenario.Raft.RequireLeader && s.Lead() == 0 { // etcd's own check is in its gRPC layer, which this call skips
		return reply, failures.ErrNoLeader
	}
	found, err := s.Range(ctx, &pb.RangeRequest{Key: key, Serializable: r.Mode == protocols.ReadLocal})
	if err != nil {
		return reply, err
	}
	return replyToRange(found), nil
}

func (m *member) leader() protocols.NodeID {
	if s := m.server.Load(); s != nil {
		return m.ids[s.Leader().String()]
	}
	return protocols.None
}

// transfer starts a leadership transfer if this server leads.
func (m *member) transfer(to protocols.NodeID) {
	s := m.server.Load()
	for number, id := range m.ids {
		if target, err := strconv.ParseUint(number, 16, 64); id == to && err == nil && s != nil && s.Leader() == s.MemberID() {
			go s.MoveLeader(context.Background(), s.Lead(), target) // the error is ignored; events name the next leader
		}
	}
}

// describe returns the server's current list of members and the timeouts of its Raft library.
func (m *member) describe() (effective.Config, error) {
	s := m.server.Load()
	if s == nil || s.AppliedIndex() < uint64(m.process.Scenario.Cluster.Voters) { // the list is incomplete until one entry per member is applied
		return effective.Config{}, nil
	}
	c, tick := m.membersAt(s), time.Duration(s.Cfg.TickMs)*time.Millisecond
	c.Settings = map[string]string{"heartbeat-interval": tick.String(),
		"election-timeout": (time.Duration(s.Cfg.ElectionTicks) * tick).String(), "pre-vote": fmt.Sprint(s.Cfg.PreVote)}
	return c, nil
}

func (m *member) membersAt(s *etcdserver.EtcdServer) (c effective.Config) {
	for _, x := range s.Cluster().Members() {
		c.Add(m.ids[x.ID.String()], !x.IsLearner)
	}
	return c
}

// watchCommits emits the event Activated whenever this server, as leader, commits the first entry of its
// term.
func (m *member) watchCommits() {
	for s := m.server.Load(); ; {
		select {
		case <-s.FirstCommitInTermNotify():
			m.report(m.activate)
		case <-s.StoppingNotify():
			m.server.Store(nil)
			m.report(func() { m.changeRole("follower", m.term) })
			return
		}
	}
}

func (m *member) activate() {
	if m.role == protocols.Leader && !m.active {
		m.active = true
		m.reporter.Emit(protocols.Event{Kind: protocols.Activated, Epoch: m.term})
	}
}

// report calls the function update under the lock. It then sends the emitted events and the new status to the
// parent process.
func (m *member) report(update func()) {
	m.reporter.Tell(func() (protocols.Status, bool) {
		update()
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

// newLogger returns a logger that writes etcd's log to standard error and passes each line to parseLine.
func (m *member) newLogger() *zap.Logger {
	lines := zapcore.NewCore(zapcore.NewConsoleEncoder(zap.NewProductionEncoderConfig()), zapcore.Lock(os.Stderr), zap.InfoLevel)
	return zap.New(zapcore.RegisterHooks(lines, func(e zapcore.Entry) error {
		m.parseLine(e.Message)
		return nil
	}))
}

// These patterns match the election messages in the Raft library's log. Member IDs are hexadecimal.
var (
	roleLine   = regexp.MustCompile(`^[0-9a-f]+ became (follower|pre-candidate|candidate|leader) at term (\d+)$`)
	voteLine   = regexp.MustCompile(`\] cast MsgVote for ([0-9a-f]+) .* at term (\d+)$`)
	rejectLine = regexp.MustCompile(`(\d+), index: (\d+), vote: (\w+)\] rejected Msg(Pre)?Vote from (\w+) \[logterm: (\d+), index: (\d+)\] at term (\d+)$`)
	leaseLine  = regexp.MustCompile(`\] ignored Msg(?:Pre)?Vote from (\w+) .* lease is not expired`)
)

// parseLine parses one log line and reports the corresponding events.
func (m *member) parseLine(line string) {
	number := func(s string) uint64 {
		n, _ := strconv.ParseUint(s, 10, 64) // the pattern matches only digits
		return n
	}
	if x := roleLine.FindStringSubmatch(line); x != nil {
		m.report(func() { m.changeRole(x[1], number(x[2])) })
	} else if x := voteLine.FindStringSubmatch(line); x != nil {
		m.report(func() {
			m.reporter.Emit(protocols.Event{Kind: protocols.VoteCast, Peer: m.ids[x[1]], Epoch: number(x[2])})
		})
	} else if x := rejectLine.FindStringSubmatch(line); x != nil {
		own, other := protocols.EntryID{Epoch: number(x[1]), Index: number(x[2])}, protocols.EntryID{Epoch: number(x[6]), Index: number(x[7])}
		hasVoted, isPreVote, from := x[3] != "0", x[4] != "", m.ids[x[5]]
		m.report(func() {
			if !isPreVote {
				m.reporter.Emit(protocols.Event{Kind: protocols.VoteRefused, Peer: from, Epoch: number(x[8])})
			}
			if other.Less(own) && (isPreVote || !hasVoted) {
				m.reporter.Emit(protocols.Event{Kind: protocols.LogPreferred, Peer: from})
			}
		})
	} else if x := leaseLine.FindStringSubmatch(line); x != nil {
		m.report(func() { m.reporter.Emit(protocols.Event{Kind: protocols.LeaderKept, Peer: m.ids[x[1]]}) })
	}
}

// changeRole records a new role and emits its events.
func (m *member) changeRole(to string, term uint64) {
	m.term, m.active = term, false
	role := map[string]protocols.Role{"follower": protocols.Follower, "leader": protocols.Leader}[to]
	if to != "follower" && to != "leader" {
		role = protocols.Candidate
	}
	if role != m.role || role == protocols.Follower {
		m.role = role
		m.reporter.Emit(protocols.Event{Kind: protocols.RoleChanged, Role: role, Epoch: term})
	}
	switch to {
	case "pre-candidate":
		m.reporter.Emit(protocols.Event{Kind: protocols.PreVoteBegan, Epoch: term + 1})
	case "candidate":
		m.reporter.Emit(protocols.Event{Kind: protocols.RoundBegan, Epoch: term})
		m.reporter.Emit(protocols.Event{Kind: protocols.VoteCast, Peer: m.id, Epoch: term}) // the library logs only the votes for others
	case "leader":
		m.reporter.Emit(protocols.Event{Kind: protocols.Elected, Epoch: term})
	}
}
