package etcdraft

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"raftzab/protocols"
)

// compactEvery is the least number of entries that are dropped at once.
const compactEvery = 1024

// dropApplied drops the entries that no server needs again. It changes no message and no write.
func (r *Replica) dropApplied() {
	r.cfg.Applied[r.cfg.ID-1] = r.delivered
	index, least := slices.Min(r.cfg.Applied), r.log.Base().Index+compactEvery
	if index >= least && r.role == raft.StateLeader { // it sends entries again until it has their acknowledgement
		r.lib.WithProgress(func(_ uint64, _ raft.ProgressType, p tracker.Progress) { index = min(index, p.Match) })
	}
	if index >= least {
		r.log.Compact(r.entryID(index))
		must(r.store.Compact(index))
	}
}

// entryID returns the ID of the entry at index. For a dropped entry, it returns the ID of the last dropped one.
func (r *Replica) entryID(index uint64) protocols.EntryID {
	base := r.log.Base()
	if index <= base.Index {
		return base
	}
	return r.log.At(int(index-base.Index) - 1).ID
}

// undelivered returns the entries up to the index last that are not yet delivered.
func (r *Replica) undelivered(last uint64) []protocols.Entry {
	base := r.log.Base().Index
	return r.log.Slice(int(r.delivered-base), int(last-base))
}
