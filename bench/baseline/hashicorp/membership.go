package hashicorp

import (
	"errors"

	"github.com/hashicorp/raft"

	"raftzab/bench"
	"raftzab/protocols"
)

// Reconfigure asks the library for a change of one server, waits for the result, and completes the reply a. The library gives a
// vote at once, without any check. A leader that loses its vote shuts down, as by default.
func Reconfigure(a *bench.Reply, r *raft.Raft, to protocols.Configuration, addressOf func(NodeID) raft.ServerAddress) {
	var from protocols.Configuration
	for _, s := range r.GetConfiguration().Configuration().Servers {
		from = from.WithObserver(Number(s.ID))
		if s.Suffrage == raft.Voter {
			from = from.WithVoter(Number(s.ID))
		}
	}
	var f raft.Future
	switch id := from.FirstDifference(to); {
	case !to.IsValid():
		a.Outcome, a.Value = bench.Refused, uint64(protocols.InvalidChange)
		return
	case id == protocols.None: // an earlier attempt is in the log
		f = r.Barrier(0)
	case to.IsVoter(id):
		f = r.AddVoter(ServerID(id), addressOf(id), 0, 0)
	case !to.IsMember(id):
		f = r.RemoveServer(ServerID(id), 0, 0)
	case from.IsVoter(id):
		f = r.DemoteVoter(ServerID(id), 0, 0)
	default:
		f = r.AddNonvoter(ServerID(id), addressOf(id), 0, 0)
	}
	if err := f.Error(); errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		a.Outcome, a.Value = bench.Refused, uint64(protocols.NotLeader)
	} else if err != nil { // the change can still be committed
		a.Outcome = bench.Unknown
	}
}

// reconfigure is like applyWrite, for a change.
func (inc *incarnation) reconfigure(conn uint32, c protocols.Change) {
	a := bench.Reply{ID: c.ID, Node: inc.n.id}
	Reconfigure(&a, inc.watch.Raft, c.To, addressOf)
	inc.n.c.mu.Lock()
	defer inc.n.c.mu.Unlock()
	if !inc.stopped {
		inc.n.c.notify(notification{reply: &a, conn: conn})
	}
}
