package adapter

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"raftzab/bench"
	"raftzab/bench/internal/startup"
	"raftzab/bench/live/wire"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// Ready writes to a key that no other client uses, in a session of its own.
const (
	readyKey     = 0
	readySession = wire.MaxSession - 1
)

// readyInterval is the time between two writes to each server.
const readyInterval = protocols.Time(25 * time.Millisecond)

// Maelstrom nodes count as having no leader if none is found in this time after the first acknowledgement, and
// in this number of windows.
const (
	leaderTimeout = protocols.Time(2 * time.Second)
	leaderWindows = 6
)

// Ready waits until a trial can start: all running servers answer, writes succeed, and one server leads. It
// drops the replies to all earlier requests.
func (c *Cluster) Ready(ctx context.Context, timeout time.Duration) error {
	if c.ready {
		return nil
	}
	var problem string
	if !c.served {
		timeout = c.cfg.StartTimeout
	}
	clear(c.open)
	w := &readyWriter{Cluster: c, acked: make([]bool, len(c.epochs))}
	if c.values != nil && c.cfg.Declared.LeaderLog == "" {
		c.traffic = &traffic{servers: c.cfg.Ensemble.Nodes, sign: signs, current: window{since: c.Now()}}
	}
	for deadline := c.Now() + protocols.Time(timeout); ; {
		if err := c.Run(w, c.Now()+readyInterval); err != nil {
			return err
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		var at protocols.NodeID
		problem, at = w.problem()
		timedOut := c.Now() > deadline
		if problem == "" || w.mayBegin(timedOut) {
			break
		}
		if timedOut {
			return fmt.Errorf("after %v, %s; the log of %s ends\n%s", timeout, problem, serverName(c.cfg.Declared.Client, at), c.LogTail(at))
		}
	}
	clear(c.open)
	c.served = true
	c.ready = problem == ""
	return c.checkLeader()
}

// A readyWriter is the handler of Ready. It writes once to each running server whenever Run begins.
type readyWriter struct {
	*Cluster
	acked    []bool // for each server, whether it has acknowledged a write
	firstAck protocols.Time
}

func (w *readyWriter) Wake(now protocols.Time) protocols.Time {
	for _, id := range w.running() {
		if _, answers := w.Status(id); answers {
			w.Startup = cmp.Or(w.Startup, now-w.began)
			w.readySeq++
			r := bench.Request{Command: protocols.Command{ID: protocols.RequestID{Session: readySession, Seq: w.readySeq}, Op: kv.Put, Key: readyKey, Size: 8, Value: 1}}
			w.Submit(id, r)
		}
	}
	return 0
}

func (w *readyWriter) Reply(now protocols.Time, r bench.Reply) {
	if r.Outcome != bench.OK {
		return
	}
	w.acked[r.Node] = true
	if w.firstAck == 0 {
		w.firstAck = now
	}
}

func (w *readyWriter) Listen() protocols.EventSet                                { return 0 }
func (w *readyWriter) Observe(protocols.Time, protocols.NodeID, protocols.Event) {}

// running returns the servers that are neither down nor paused.
func (c *Cluster) running() (ids []protocols.NodeID) {
	for id := protocols.NodeID(1); int(id) <= c.cfg.Ensemble.Nodes; id++ {
		if c.IsRunning(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// problem returns why no trial can start yet, and the server whose log may explain it. The text is empty if a
// trial can start.
func (w *readyWriter) problem() (text string, at protocols.NodeID) {
	var leaders []protocols.NodeID
	for _, id := range w.running() {
		s, answers := w.Status(id)
		switch {
		case !answers && w.values != nil:
			return fmt.Sprintf("server %d has not answered init; it must write init_ok as one line, and flush its standard output", id), id
		case !answers:
			return fmt.Sprintf("server %d does not answer as %s at %v:%d", id, w.cfg.Declared.Client, w.cfg.Ensemble.Network.Address(id), w.cfg.Declared.ClientPort()), id
		case !s.Active:
			return fmt.Sprintf("server %d has no leader", id), id
		case w.values == nil && !w.acked[id]: // a Maelstrom node need not forward writes
			return fmt.Sprintf("server %d has not acknowledged a write", id), id
		case s.Role == protocols.Leader:
			leaders = append(leaders, id)
		}
	}
	switch {
	case w.firstAck == 0:
		return "no server has acknowledged a write", 1
	case w.values == nil && len(leaders) != 1:
		return fmt.Sprintf("%d servers lead; check that they form one cluster", len(leaders)), 1
	case w.values == nil, w.hasLeader():
		return "", 0
	case w.Now()-w.firstAck < leaderTimeout, w.traffic != nil && w.traffic.windows < leaderWindows:
		return "too few writes were acknowledged to find the leader", 1
	}
	return "", 0
}

// mayBegin reports whether a trial may begin without the servers of a product that acknowledge no writes. Maelstrom nodes
// need not join anything: a node that does not answer init has a bug.
func (w *readyWriter) mayBegin(timedOut bool) bool {
	status := func(id protocols.NodeID) (protocols.Status, bool) {
		s, _ := w.Status(id)
		s.Active = s.Active && w.acked[id]
		return s, w.IsRunning(id)
	}
	leadsAnotherCluster := func(id protocols.NodeID) bool {
		s, _ := status(id)
		return s.Active && s.Leader != w.leader
	}
	ask := w.cfg.Ensemble.MayBegin
	if ask == nil || w.values != nil || slices.ContainsFunc(w.running(), leadsAnotherCluster) {
		return false
	}
	return ask(startup.View(status), timedOut)
}

// hasLeader reports whether the leader of Maelstrom nodes is known.
func (c *Cluster) hasLeader() bool {
	return c.leader != protocols.None && (c.traffic == nil || c.traffic.sign != signs)
}

// checkLeader records how the leader of Maelstrom nodes was found. It returns an error if the scenario needs a
// leader that was not found.
func (c *Cluster) checkLeader() error {
	switch {
	case c.values == nil, c.hasLeader() && c.traffic == nil:
		return nil
	case c.hasLeader():
		c.found = "the leader is " + signNames[c.traffic.sign]
		return nil
	case c.traffic == nil:
		return fmt.Errorf("writes succeed, but no running node has a line in its log that matches leader_log %q; the log of server 1 ends\n%s", c.cfg.Declared.LeaderLog, c.LogTail(1))
	case c.cfg.NeedsLeader != "":
		return fmt.Errorf("%s, but no node stands out as the leader in the messages; set leader_log in [[system]]. "+
			"For a system without a leader, set observe, and write a target such as \"random\" or \"node:1\"", c.cfg.NeedsLeader)
	}
	c.leader, c.traffic, c.found = protocols.None, nil, "no node stands out as the leader"
	return nil
}
