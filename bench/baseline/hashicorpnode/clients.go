package hashicorpnode

import (
	"sync/atomic"

	"github.com/hashicorp/raft"

	"raftzab/bench"
	"raftzab/bench/baseline/hashicorp"
	"raftzab/bench/kv"
	"raftzab/protocols"
)

// A requestHandler serves the requests of clients.
type requestHandler struct {
	id          NodeID
	raft        *raft.Raft
	machine     *stateMachine
	leader      func() NodeID
	barrierTerm atomic.Uint64 // last term in which a Barrier has completed
}

// A pendingRequest is a request that has started but has no reply yet.
type pendingRequest struct {
	request     bench.Request
	write       raft.ApplyFuture // result of a write
	leaderCheck raft.Future      // for a linearizable read, confirms that this server still leads
	usesBarrier bool             // leaderCheck is a Barrier, not a VerifyLeader
	term        uint64           // term in which leaderCheck started
	refused     bool
}

// verifyLeader is the library's VerifyLeader. A test replaces it with a faulty version that asks no other
// server.
var verifyLeader = (*raft.Raft).VerifyLeader

// begin passes a request to the library. It blocks while the library accepts no more requests.
func (h *requestHandler) begin(r bench.Request, _ func(bench.Reply)) (end func() bench.Reply) {
	a := &pendingRequest{request: r}
	switch {
	case h.machine.lastApplied().Less(r.Seen): // the session has seen a newer state than the server has
		a.refused = true
	case r.Op == kv.Put:
		a.write = h.raft.ApplyLog(raft.Log{Data: encode(&r.Command)}, 0)
	case r.Mode == protocols.ReadLocal, r.Mode == protocols.ReadLeader: // end serves these reads in request order
	case r.Mode == protocols.ReadIndex:
		// VerifyLeader confirms that this server leads. The state machine has all writes that this leader has
		// acknowledged. It has the writes of earlier leaders only after a Barrier of the current term has
		// completed.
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
	return func() bench.Reply { return h.end(a) }
}

// end waits for the result of a request and returns the reply.
func (h *requestHandler) end(a *pendingRequest) bench.Reply {
	r := bench.Reply{ID: a.request.ID, Node: h.id}
	switch {
	case a.refused:
		r.Outcome, r.At = bench.Refused, h.machine.lastApplied()
		return r
	case a.write != nil:
		_ = a.write.Error() // waits for the result, which Conclude reads
		r.At = h.machine.lastApplied()
		hashicorp.Conclude(&r, a.request.Value, a.write, h.leader)
		return r
	}
	if !h.permits(a) {
		r.Outcome, r.Leader, r.At = bench.Refused, h.leader(), h.machine.lastApplied()
		return r
	}
	r.Value, r.Version, r.At = h.machine.read(a.request.Key)
	return r
}

// permits reports whether a read may be served now.
func (h *requestHandler) permits(a *pendingRequest) bool {
	switch a.request.Mode {
	case protocols.ReadLocal:
		return true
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
