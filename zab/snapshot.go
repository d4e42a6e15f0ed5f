package zab

import (
	"fmt"

	"raftzab/protocols"
)

// The state machine holds the content of a snapshot. This package knows only the snapshot's last zxid and its
// size. Each server takes its own snapshots, and then removes most of the older log entries. The leader sends
// its snapshot to a learner only if log entries are not enough to bring the learner up to date.

// Compact records that the state machine has saved a snapshot. The log keeps Config.CommittedLog entries from
// before the snapshot, like ZooKeeper's committedLog.
func (r *Replica) Compact(now Time, s protocols.Snapshot, out *Output) {
	if r.snapshot.At.Less(s.At) { // ignore s if the leader has sent a newer snapshot
		r.snapshot = s
		if n, _ := r.history.UpTo(s.At); n > r.cfg.CommittedLog {
			r.history.Compact(r.history.At(n - 1 - r.cfg.CommittedLog).ID)
		}
	}
	r.setWake(out)
}

// installSnapshot replaces the log with the leader's snapshot and the history after it, in one write. The
// state machine receives the snapshot when that write is durable (ZOOKEEPER-3642). It receives the history
// later, at UPTODATE.
func (r *Replica) installSnapshot(s protocols.Snapshot, history []Entry, out *Output) {
	if s.At.Less(r.history.Last()) {
		out.Emit(Event{Kind: protocols.LogTruncated, At: s.At})
	}
	r.snapshot, r.committed = s, s.At
	r.history = protocols.NewLog(protocols.Recovered{Base: s.At})
	r.write(s.At, r.history.Append(history...), out)
	r.restoreSeq = r.seq
}

// skipSnapshot handles a SNAP that is not newer than the learner's state. The learner keeps its state, and
// replaces its uncommitted entries with the leader's history. One write does both the truncation and the
// append, so a crash cannot leave a shortened log.
func (r *Replica) skipSnapshot(history []Entry, out *Output) {
	for len(history) > 0 && !r.committed.Less(history[0].ID) {
		z := history[0].ID
		if _, found := r.history.UpTo(z); !found && r.history.Base().Less(z) {
			panic(fmt.Sprintf("server %d: delivered up to %v without %v, which its leader has: %v", r.cfg.ID, r.committed, z, r))
		}
		history = history[1:]
	}
	r.truncate(r.committed, out)
	r.write(r.committed, r.history.Append(history...), out)
}

// restore passes an installed snapshot to the state machine once the snapshot is durable.
func (r *Replica) restore(out *Output) {
	if r.restoreSeq == 0 || r.restoreSeq > r.persisted {
		return
	}
	r.restoreSeq = 0
	out.Restore = r.snapshot.At
}
