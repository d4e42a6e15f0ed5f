//go:build linux

package host

import (
	"math/rand/v2"
	"net"
	"testing"

	"raftzab/bench"
	"raftzab/bench/live/wire"
	"raftzab/bench/node"
	"raftzab/protocols"
	"raftzab/raft"
)

// A session reconnects while one of its writes is in flight. The write completes in the same batch as the
// first request of the new connection. The new connection must not get the reply to the old write.
func TestANewConnectionGetsNoOldReplies(t *testing.T) {
	for _, closeSeen := range []bool{true, false} { // whether the host has seen the old connection close
		cfg := raft.Default()
		cfg.ID, cfg.Voters = 1, []protocols.NodeID{1}
		h := &host[raft.Message]{cfg: Config[raft.Message]{Settings: Settings{ID: 1}}}
		h.node = node.New(1, raft.New(cfg, protocols.Recovered{}, rand.New(rand.NewPCG(1, 1))), nil, 0, nil)
		at := int64(0)
		turn := func(b batch[raft.Message]) (written uint64) {
			t.Helper()
			at += int64(ms)
			h.batch = b
			h.at = at
			h.handleBatch()
			if ws := h.out.Writes; len(ws) > 0 {
				written = ws[len(ws)-1].Seq
			}
			h.queueReplies()
			h.out.Reset()
			return written
		}
		h.node.Wake(0, &h.out)
		h.handleOutput()
		h.out.Reset()
		for durable := uint64(0); h.node.Status().Role != protocols.Leader || !h.node.Status().Active; {
			durable = turn(batch[raft.Message]{persisted: durable})
			if at > int64(10_000*ms) {
				t.Fatalf("one server alone does not lead: %+v", h.node.Status())
			}
		}
		old, successor := &client{conn: &net.TCPConn{}, session: 7, ready: make(chan struct{}, 1)}, &client{conn: &net.TCPConn{}, session: 7, ready: make(chan struct{}, 1)}
		asked := func(c *client, r bench.Request) request { return request{client: c, Request: r} }
		seq := turn(batch[raft.Message]{requests: []request{asked(old, write(7, 1, 1, 11))}})
		rs := []request{asked(successor, write(7, 2, 1, 22))}
		if closeSeen {
			rs = append([]request{{client: old, ended: true}}, rs...)
		}
		next := turn(batch[raft.Message]{persisted: seq, requests: rs})
		if len(successor.out) > 0 || successor.unanswered != 1 {
			t.Errorf("end told %v: the heir has %d bytes of answers to a request that waits, and is owed %d", closeSeen, len(successor.out), successor.unanswered)
		}
		turn(batch[raft.Message]{persisted: next})
		want := bench.Reply{ID: protocols.RequestID{Session: 7, Seq: 2}, Node: 1, Value: 22, Version: 2, At: h.node.Status().Committed}
		if got := string(successor.out); got != string(wire.AppendFrame(nil, wire.TypeReply, wire.AppendReply, want)) || successor.unanswered != 0 {
			t.Errorf("end told %v: the heir got %x, and is owed %d; want the answer %+v alone", closeSeen, got, successor.unanswered, want)
		}
	}
}
