package etcdraft

import (
	"cmp"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"raftzab/protocols"
)

// In the library, a configuration counts once it is applied. The entry of a change has the command as its context. Each
// server derives the library's ConfChange from that command when it applies the entry.

var _ protocols.Reconfigurer[Message] = (*Replica)(nil)

// Reconfigure proposes a change. It refuses one that comes too early, which the library would replace by an empty entry.
func (r *Replica) Reconfigure(now Time, c protocols.Change, out *Output) protocols.Admission {
	defer r.handleReady(now, false, out)
	applied, _ := r.Members()
	switch {
	case r.lib.BasicStatus().RaftState != raft.StateLeader || r.entryID(r.delivered).Epoch != r.term || r.blockedOnFsync(now):
		return protocols.NotLeader
	case r.pendingChange() != 0:
		return protocols.ChangePending
	case !c.To.IsValid() || applied.ChangedVoters(c.To) > 1:
		return protocols.InvalidChange
	}
	for _, id := range c.To.Members().Voters { // etcd's server promotes a learner that has 90 % of the leader's entries
		if c.WhenReady && !applied.IsVoter(id) && 10*r.lib.Status().Progress[uint64(id)].Match < 9*r.log.Last().Index {
			return protocols.CatchingUp
		}
	}
	if r.lib.ProposeConfChange(confChange(new(c.Command()))) != nil { // during a transfer
		return protocols.NotLeader
	}
	return protocols.Accepted
}

// Members returns the applied configuration, and the last one in the log.
func (r *Replica) Members() (committed, latest protocols.Configuration) {
	committed = cmp.Or(r.applied, new(protocols.Members{Voters: r.cfg.Voters, Observers: r.cfg.Learners}).Configuration())
	return committed, cmp.Or(r.pendingChange(), committed)
}

// pendingChange returns the last configuration among the entries that are not applied, or 0.
func (r *Replica) pendingChange() protocols.Configuration {
	for _, e := range slices.Backward(r.undelivered(r.log.Last().Index)) {
		if c, ok := protocols.LoggedChange(&e.Command); ok {
			return c.To
		}
	}
	return 0
}

// applyChange tells the library of each server whose role a committed change alters.
func (r *Replica) applyChange(now Time, to protocols.Configuration, out *Output) {
	from, _ := r.Members()
	for id := NodeID(1); id <= protocols.MaxChangingServers; id++ {
		kind := pb.ConfChangeRemoveNode
		if to.IsVoter(id) {
			kind = pb.ConfChangeAddNode
		} else if to.IsObserver(id) {
			kind = pb.ConfChangeAddLearnerNode
		}
		if (from ^ to).IsMember(id) {
			r.lib.ApplyConfChange(&pb.ConfChange{Type: &kind, NodeId: new(uint64(id))})
		}
	}
	r.applied = to
	if r.isVoter != to.IsVoter(r.cfg.ID) {
		r.isVoter, r.electionAt = !r.isVoter, 0
		r.restartTimer(now)
	}
	out.Emit(protocols.Event{Kind: protocols.Reconfigured, Epoch: uint64(to)})
}

// recordCommit updates the commit index for the next write, if the entries have a change. The library needs this after a
// restart: a server must know that all but the last change in its log are committed.
func (r *Replica) recordCommit(es []protocols.Entry) {
	if r.applied != 0 || slices.ContainsFunc(es, isChange) {
		status := r.lib.BasicStatus()
		r.storedCommit = status.GetCommit()
	}
}

func isChange(e protocols.Entry) bool {
	_, ok := protocols.LoggedChange(&e.Command)
	return ok
}

func confChange(c *protocols.Command) *pb.ConfChange {
	return &pb.ConfChange{Type: pb.ConfChangeUpdateNode.Enum(), Context: encode(nil, c)}
}

// commandOf returns the encoded command of an entry.
func commandOf(e *pb.Entry) []byte {
	if e.GetType() == pb.EntryNormal {
		return e.GetData()
	}
	var change pb.ConfChange
	must(proto.Unmarshal(e.Data, &change))
	return change.Context
}
