package hashicorpnode

import (
	"sync/atomic"

	"github.com/hashicorp/raft"

	"raftzab/bench"
	"raftzab/bench/baseline/hashicorp"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A requestHandler serves the requests of clients.
type requestHandler struct {
	id          NodeID
	raft        *raft.Raft
	machine     *stateMachine
	leader      func() NodeID
	settings    hashicorp.Settings
	addressOf   func(NodeID) raft.ServerAddress
	barrierTerm atomic.Uint64 // last term in which a Barrier has completed
}

// A pendingRequest is a request that has started but has no reply yet.
type pendingRequest struct {
	request     bench.Request
	write       raft.ApplyFuture // result of a write
	leaderCheck raft.Future      // result of the leadership check for a linearizable read
	usesBarrier bool             // leaderCheck is a Barrier, not a VerifyLeader
	term        uint64           // term in which leaderCheck started
	refused     bool
}

// verifyLeader is the library's VerifyLeader. A test replaces it with a faulty version that asks no other
// server.
var verifyLeader = (*raft.Raft).VerifyLeader

// begin passes a request to the library. It blocks until the library can accept the request.
func (h *requestHandler) begin(r bench.Request, _ func(bench.Reply)) (end func() bench.Reply) {
	if change, ok := r.Change(); ok {
		return func() bench.Reply {
			a := bench.Reply{ID: r.ID, Node: h.id}
			hashicorp.Reconfigure(&a, h.raft, change.To, h.addressOf)
			return a
		}
	}
	a := &pendingRequest{request: r}
	switch {
	case h.machine.lastApplied().Less(r.Seen): // the session has seen a newer state than the server has
		a.refused = true
	case r.Op == kv.Put:
		a.write = h.raft.ApplyLog(raft.Log{Data: encode(&r.Command)}, 0)
	case r.Mode == protocols.ReadLocal, r.Mode == protocols.ReadLeader: // awaitReply serves these reads, in request order
	case r.Mode == protocols.ReadIndex:
		// VerifyLeader confirms that this server leads. The state machine already has all writes that this
		// leader has acknowledged. But it may lack writes of earlier leaders until a Barrier has completed in
		// the current term. So the first read of a term uses a Barrier.
		a.term = h.raft.CurrentTerm()
		a.usesBarrier = h.barrierTerm.Load() != a.term
		if a.usesBarrier {
			a.leaderCheck = h.raft.Barrier(0)
		} else {
			a.leaderCheck = verifyLeader(h.raft)
		}
	default:
		a.refused = true
	}
	return func() bench.Reply { return h.awaitReply(a) }
}

// awaitReply waits for the result of a request and returns the reply.
func (h *requestHandler) awaitReply(a *pendingRequest) bench.Reply {
	r := bench.Reply{ID: a.request.ID, Node: h.id}
	switch {
	case a.refused:
		r.Outcome, r.At = bench.Refused, h.machine.lastApplied()
		return r
	case a.write != nil:
		_ = a.write.Error() // only waits; Conclude handles the error below
		r.At = h.machine.lastApplied()
		hashicorp.Conclude(&r, a.request.Value, a.write, h.leader)
		return r
	}
	if !h.mayRead(a) {
		r.Outcome, r.Leader, r.At = bench.Refused, h.leader(), h.machine.lastApplied()
		return r
	}
	h.machine.read(a.request.Key, &r)
	return r
}

// mayRead reports whether a read may be served now. For a linearizable read it waits for the leadership
// check.
func (h *requestHandler) mayRead(a *pendingRequest) bool {
	switch a.request.Mode {
	case protocols.ReadLocal:
		return h.settings.MayReadLocally(h.raft)
	case protocols.ReadLeader:
		return h.raft.State() == raft.Leader
	}
	if a.leaderCheck.Error() != nil || h.raft.CurrentTerm() != a.term {
		return false
	}
	if a.usesBarrier {
		h.barrierTerm.Store(a.term)
	}
	return true
}
