package etcdraft

import "raftzab/protocols"

// A serverDisk holds the fsyncs of a Server. Besides its log, etcd syncs its backend, the database with the applied
// entries. Both are on one disk, which does one fsync at a time, so each makes the other wait.
type serverDisk struct {
	syncs     []syncKind          // in the order of their calls; the first one is in progress
	registers protocols.Registers // as of the last write to the log

	commitAt   Time // when the backend next looks for changes
	changed    bool // entries were applied since the last commit of the backend
	committing bool // the backend holds its locks, so no entry is applied and no read is served
	applyAt    Time // when entries are applied again after a commit that has blocked reads, or 0
}

type syncKind uint8

// A commit of the backend has two fsyncs (Tx.write and Tx.writeMeta in bbolt).
const (
	logSync syncKind = iota
	pagesSync
	metaSync
	restartSync
)

// restartSyncs counts the fsyncs of the six backend commits with which a restarted server opens its stores.
const restartSyncs = 6 * 2

// isRestarting reports whether the server still waits for these fsyncs, and so serves neither peers nor clients.
func (d *serverDisk) isRestarting() bool { return len(d.syncs) > 0 && d.syncs[0] == restartSync }

// batchInterval is the time from the end of a commit of the backend to the next one (backend.run).
const batchInterval = Time(100_000_000)

// wakeAt returns the backend's next deadline, or 0. An idle backend needs no timer, because apply keeps its phase.
func (d *serverDisk) wakeAt() Time {
	if !d.changed {
		return d.applyAt
	}
	return d.commitAt
}

// wakeBackend begins a commit of the backend if one is due.
func (s *Server) wakeBackend(now Time) {
	if d := &s.disk; d.changed && now >= d.commitAt {
		d.changed, d.committing = false, true
		d.syncs = append(d.syncs, pagesSync)
	}
}

// apply delivers the committed entries, unless the backend is locked.
func (s *Server) apply(now Time, out *Output) {
	r, d := s.r, &s.disk
	if d.committing || r.delivered == r.commit || now < d.applyAt {
		return
	}
	d.applyAt = 0
	before := len(out.Committed)
	out.Committed = protocols.AppendDelivered(out.Committed, r.undelivered(r.commit))
	r.delivered = r.commit
	for _, e := range out.Committed[before:] {
		if !d.changed && e.Command.Op != 0 && e.ID.Index > *s.cfg.Backend {
			d.changed = true
			d.commitAt += max(0, now-d.commitAt+batchInterval) / batchInterval * batchInterval
		}
	}
}

// startSync asks the driver for the next fsync, if none is requested. A Write that changes nothing stands for it.
func (s *Server) startSync(out *Output) {
	if r := s.r; len(s.disk.syncs) > 0 && r.durable == r.seq {
		r.seq++
		out.Writes = append(out.Writes, protocols.Write{Seq: r.seq, Registers: s.disk.registers, After: r.log.Last()})
	}
}

// Persisted ends one fsync. The driver may have covered later writes too, but their callers still wait for their own turn.
func (s *Server) Persisted(now Time, seq uint64, out *Output) {
	d := &s.disk
	s.wakeBackend(now) // a commit that is due now wins the lock, because new entries must first pass several goroutines
	s.r.durable = seq
	ended := d.syncs[0]
	d.syncs = append(d.syncs[:0], d.syncs[1:]...)
	switch ended {
	case logSync:
		s.advance(now, out)
	case pagesSync:
		d.syncs = append(d.syncs, metaSync)
	case metaSync:
		d.committing, d.commitAt = false, now+batchInterval
		*s.cfg.Backend = s.r.delivered
		// A blocked read holds the revision lock (store.Read), so it returns the state from before the commit. The driver
		// applies entries before it answers reads, so the blocked entries must follow in a later call.
		if len(s.reads.permitted) > 0 && s.r.delivered < s.r.commit {
			d.applyAt = now + 1
		}
	}
	s.loop(now, out)
}
