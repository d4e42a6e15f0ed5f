package zookeepermember

import (
	"errors"

	"raftzab/protocols"
	"raftzab/zab"
)

// A real ZooKeeper sends some packets that package zab treats as impossible, because no
// server of its own sends them. The filters remove or reorder these packets. They decide
// nothing: each follows what ZooKeeper's receiver of the same packet does. ZooKeeper's
// source files are named in doc.go.

// errHistory ends a connection on which a log would get a hole, or lose what is committed.
var errHistory = errors.New("the leader's history does not continue this server's")

// A leaderFilter is for the packets that come from a leader.
type leaderFilter struct {
	snapshot Zxid // of SNAP; transactions up to it are in the snapshot already
	last     Zxid // the last transaction that was passed on
	live     bool // NEWLEADER has passed
}

// pass returns the messages that replace m. Status is that of this server.
func (f *leaderFilter) pass(m zab.Message, status *protocols.Status) ([]zab.Message, error) {
	switch m.Type {
	case zab.Diff:
		f.last = status.Last
	case zab.Trunc:
		if f.last = m.Zxid; m.Zxid.Less(status.Committed) {
			return nil, errHistory // a leader sends COMMIT before it has applied the transaction itself
		}
	case zab.Snap:
		f.last, f.snapshot = m.Zxid, m.Zxid
	case zab.NewLeader:
		f.live = true
	case zab.Proposal, zab.Inform, zab.Commit:
		if !f.snapshot.Less(m.Zxid) {
			return nil, nil
		}
		if m.Type == zab.Commit {
			break
		}
		if next := m.Zxid.Index == 1 && f.last.Epoch < m.Zxid.Epoch || m.Zxid == (Zxid{Epoch: f.last.Epoch, Index: f.last.Index + 1}); !next {
			return nil, errHistory // its log has a hole (ZOOKEEPER-4925)
		}
		f.last = m.Zxid
		if m.Type == zab.Inform && !f.live {
			proposal, commit := m, m
			proposal.Type, commit.Type, commit.Command = zab.Proposal, zab.Commit, protocols.Command{}
			return []zab.Message{proposal, commit}, nil
		}
	}
	return []zab.Message{m}, nil
}

// A learnerFilter is for the acknowledgements that come from a learner. For package zab, that of
// NEWLEADER says that the history is on disk. A follower of ZooKeeper 3.8.0 sends it earlier, and can
// lose the history (ZOOKEEPER-4646). It also acknowledges each transaction, so the filter waits for these.
// Later versions write first, and send no such acknowledgements before UPTODATE.
type learnerFilter struct {
	late    bool          // it may write its history after it has acknowledged NEWLEADER
	diff    bool          // the history is being sent, to be written to the log
	history Zxid          // its last transaction, until this is acknowledged
	stored  []zab.Message // acknowledgements of NEWLEADER that wait for it
	acked   Zxid
	early   []zab.Message // acknowledgements that wait for UPTODATE
	synced  bool          // UPTODATE is sent
}

// sent takes note of a message to the learner.
func (f *learnerFilter) sent(m *zab.Message) {
	switch m.Type {
	case zab.Diff:
		f.diff = f.late
	case zab.Proposal:
		if f.diff {
			f.history = m.Zxid
		}
	case zab.NewLeader:
		f.diff = false
	}
}

// pass returns the messages that replace m in the given epoch, which is that of this leader.
func (f *learnerFilter) pass(m zab.Message, epoch uint64) (passed []zab.Message) {
	switch {
	case m.Type == zab.AckNewLeader && f.history != Zxid{}:
		f.stored = append(f.stored, m)
		return nil
	case m.Type != zab.Ack:
		return []zab.Message{m}
	case m.Zxid == f.history:
		passed, f.stored, f.history = f.stored, nil, Zxid{}
	}
	if m.Zxid.Epoch != epoch || !f.acked.Less(m.Zxid) {
		return passed
	}
	f.acked = m.Zxid
	if !f.synced {
		f.early = append(f.early, m)
		return passed
	}
	return append(passed, m)
}

// upToDate returns the acknowledgements that have waited.
func (f *learnerFilter) upToDate() []zab.Message {
	early := f.early
	f.synced, f.early = true, nil
	return early
}
