package hashicorpnode

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"

	"raftzab/bench/baseline/hashicorp"
	"raftzab/protocols"
)

// A disk holds the state that survives a restart.
type disk struct {
	files *observedStore
	meta  *metadb.BoltMetaDB // metadata store of the WAL; must be closed separately
	logs  *raft.LogCache     // cache of recent entries, which wraps the field files
	snaps *raft.FileSnapshotStore
}

// openDisk opens or creates the disk in cfg.Dir. The disk reports its writes to r.
func openDisk(cfg *Settings, r *reporter, log hclog.Logger) (*disk, error) {
	logDir := filepath.Join(cfg.Dir, "wal")
	if err := os.MkdirAll(logDir, 0o755); err != nil {
		return nil, fmt.Errorf("hashicorpnode: the disk: %w", err)
	}
	d := &disk{meta: &metadb.BoltMetaDB{}}
	files, err := wal.Open(logDir, wal.WithMetaStore(d.meta), wal.WithSegmentSize(cfg.Segment), wal.WithLogger(log.Named("wal")))
	if err != nil {
		return nil, fmt.Errorf("hashicorpnode: recover the log in %s: %w", logDir, err)
	}
	d.files = &observedStore{files, r, cfg.memberAt}
	d.logs, err = raft.NewLogCache(logCacheSize, d.files)
	if err == nil {
		d.snaps, err = raft.NewFileSnapshotStoreWithLogger(cfg.Dir, retainedSnapshots, log.Named("snapshot"))
	}
	if err != nil {
		d.close()
		return nil, fmt.Errorf("hashicorpnode: the disk: %w", err)
	}
	return d, nil
}

// bootstrap initializes the disk of a new server. It writes the same term and first log entry as
// raft.BootstrapCluster. It does not call raft.BootstrapCluster, because a crash between those two writes
// would leave a disk without members.
func (d *disk) bootstrap(members raft.Configuration) error {
	last, err := d.files.LastIndex()
	if err != nil {
		return fmt.Errorf("hashicorpnode: bootstrap: %w", err)
	}
	snaps, err := d.snaps.List()
	if err != nil {
		return fmt.Errorf("hashicorpnode: bootstrap: %w", err)
	}
	if last > 0 || len(snaps) > 0 {
		return nil
	}
	err = d.files.SetUint64([]byte(hashicorp.KeyTerm), 1)
	if err == nil {
		err = d.files.StoreLog(&raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(members)})
	}
	if err != nil {
		return fmt.Errorf("hashicorpnode: bootstrap: %w", err)
	}
	return nil
}

// entryID returns the ID of the entry at index, or zero if there is no such entry.
func (d *disk) entryID(index uint64) protocols.EntryID {
	if index == 0 {
		return protocols.EntryID{}
	}
	var e raft.Log
	if d.logs.GetLog(index, &e) == nil {
		return protocols.EntryID{Epoch: e.Term, Index: index}
	}
	snaps, _ := d.snaps.List() // the index may be the last index of a snapshot
	for _, s := range snaps {
		if s.Index == index {
			return protocols.EntryID{Epoch: s.Term, Index: index}
		}
	}
	return protocols.EntryID{}
}

func (d *disk) close() {
	d.files.Close()
	d.meta.Close()
}

// An observedStore wraps the WAL. It reports new terms, votes and log truncations.
type observedStore struct {
	*wal.WAL
	reporter *reporter
	memberAt func(raft.ServerAddress) NodeID
}

// DeleteRange removes entries from the log. The library removes a suffix that conflicts with a new leader, or
// a prefix that a snapshot covers. Only the removal of a suffix is reported.
func (w *observedStore) DeleteRange(from, to uint64) error {
	first, err := w.FirstIndex()
	if err != nil {
		return err
	}
	var before raft.Log
	cut := from > first && w.GetLog(from-1, &before) == nil
	if err := w.WAL.DeleteRange(from, to); err != nil {
		return err
	}
	if cut {
		w.reporter.report(func() {
			w.reporter.Emit(protocols.Event{Kind: protocols.LogTruncated, At: protocols.EntryID{Epoch: before.Term, Index: before.Index}})
		})
	}
	return nil
}

// SetUint64 stores the current term or the term of the vote.
func (w *observedStore) SetUint64(key []byte, value uint64) error {
	if string(key) == hashicorp.KeyTerm {
		w.reporter.report(func() { w.reporter.watch.Enters(value) })
	}
	return w.WAL.SetUint64(key, value)
}

// Set stores the candidate that this server votes for. This is the last step of casting a vote.
func (w *observedStore) Set(key, value []byte) error {
	if err := w.WAL.Set(key, value); err != nil || string(key) != hashicorp.KeyCandidate {
		return err
	}
	v, err := w.readVote()
	if err == nil {
		w.reporter.report(func() { w.reporter.recordVote(v) })
	}
	return err
}

// readVote reads the server's latest vote from the disk.
func (w *observedStore) readVote() (v vote, err error) {
	v.term, err = w.GetUint64([]byte(hashicorp.KeyVoteTerm))
	if err != nil {
		return vote{}, err
	}
	candidate, err := w.Get([]byte(hashicorp.KeyCandidate))
	v.candidate = w.memberAt(raft.ServerAddress(candidate))
	return v, err
}
