package main

import (
	"errors"
	"fmt"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/raft"
)

// A service is a bench.System of three servers of Raft.
type service struct {
	group[raft.Message]
	handler bench.Handler
}

var _ bench.System = (*service)(nil)

func (s *service) Run(h bench.Handler, until protocols.Time) error {
	s.handler = h
	s.committed = func(node protocols.NodeID, e protocols.Entry) {
		if e.Command.ID.Session != 0 && s.replicas[node-1].Status().Role == protocols.Leader {
			h.Reply(s.now, bench.Reply{ID: e.Command.ID, Node: node, Outcome: bench.OK, At: e.ID, Value: e.Command.Value})
		}
	}
	s.refused = func(node protocols.NodeID, r protocols.Refusal) {
		h.Reply(s.now, bench.Reply{ID: r.ID, Node: node, Outcome: bench.Refused, Leader: r.Leader})
	}
	for next := h.Wake(s.now); next != 0 && next <= until; next = h.Wake(s.now) {
		s.advance(next)
	}
	s.advance(until)
	return nil
}

func (s *service) Submit(to protocols.NodeID, r bench.Request) {
	s.call(to, func(x protocols.Replica[raft.Message], out *protocols.Output[raft.Message]) {
		x.Propose(s.now, []protocols.Command{r.Command}, out)
	})
}

func (s *service) Status(id protocols.NodeID) (protocols.Status, bool) {
	return s.replicas[id-1].Status(), true
}

func (s *service) Disconnect(uint32, protocols.NodeID)       {}
func (s *service) Inject(fault.Fault) error                  { return errors.New("nothing fails here") }
func (s *service) Supports(fault.Kind) bool                  { return false }
func (s *service) SupportsRead(mode protocols.ReadMode) bool { return mode == protocols.ReadLocal }
func (s *service) Close() error                              { return nil }

// A client is a bench.Handler that writes three values, one after the other. It asks server 3
// first and goes where a refusal sends it.
type client struct {
	system bench.System
	to     protocols.NodeID
	acked  []uint64
	sent   bool // to the leader
}

func (c *client) Wake(now protocols.Time) (next protocols.Time) {
	if n := len(c.acked); n < 3 && !c.sent {
		c.sent = true
		c.system.Submit(c.to, bench.Request{Command: protocols.Command{ID: protocols.RequestID{Session: 1, Seq: uint32(n + 1)}, Key: 1, Size: 8, Value: uint64(10 * (n + 1)), Op: 1}, Mode: protocols.ReadLocal})
	}
	return now + 20*millisecond
}

func (c *client) Reply(_ protocols.Time, r bench.Reply) {
	c.sent = false
	switch {
	case r.Outcome == bench.OK:
		c.acked = append(c.acked, r.Value)
	case r.Leader != protocols.None:
		c.to = r.Leader
	}
}

func (c *client) Listen() protocols.EventSet                                { return 0 }
func (c *client) Observe(protocols.Time, protocols.NodeID, protocols.Event) {}

// clientOfAService has the client write to the service.
func clientOfAService() error {
	replicas, err := rafts()
	if err != nil {
		return err
	}
	s := &service{}
	s.start(replicas...)
	c := &client{system: s, to: 3}
	if err := s.Run(c, 2000*millisecond); err != nil {
		return err
	}
	fmt.Printf("client: acknowledged %v, by server %d\n", c.acked, c.to)
	return s.Close()
}
