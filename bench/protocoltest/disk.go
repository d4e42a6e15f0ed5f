package protocoltest

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A snapshotStore holds the snapshots of one node. It has the durable snapshots, and the received parts of
// other snapshots. A crash loses these parts.
type snapshotStore struct {
	snapshots []*kv.Image // durable snapshots
	saving    *kv.Image   // snapshot of the node's own state that is being saved
	savedAt   instant     // time when saving completes
	partials  []partialSnapshot
}

// A partialSnapshot holds the parts of a snapshot that have arrived so far.
type partialSnapshot struct {
	image *kv.Image
	parts []part // sorted, without overlap
}

type part struct{ from, to uint64 } // byte offsets

// findSnapshot returns the content of the durable snapshot at the given position, or nil.
func (s *snapshotStore) findSnapshot(at protocols.EntryID) *kv.Image {
	for _, i := range s.snapshots {
		if i.Snapshot().At == at {
			return i
		}
	}
	return nil
}

// chunkSource returns the snapshot that the chunk c is a part of. It returns nil for an empty chunk. The
// argument from names the sender in error messages.
func (s *snapshotStore) chunkSource(from nodeID, c protocols.Chunk) *kv.Image {
	if c.Length == 0 {
		return nil
	}
	i := s.findSnapshot(c.At)
	if i == nil {
		panic(violation(fmt.Sprintf("node %d: sends of the snapshot %v, which it does not have", from, c.At)))
	}
	if size := i.Snapshot().Size; c.Offset+c.Length > size {
		panic(violation(fmt.Sprintf("node %d: sends the bytes from %d to %d of the snapshot %v, which has %d", from, c.Offset, c.Offset+c.Length, c.At, size)))
	}
	return i
}

// storeChunk records a received chunk. It ignores the chunk if the snapshot on disk is at least as recent.
func (s *snapshotStore) storeChunk(c protocols.Chunk, content *kv.Image, durable protocols.EntryID) {
	if c.Length == 0 || !durable.Less(c.At) {
		return
	}
	i := slices.IndexFunc(s.partials, func(a partialSnapshot) bool { return a.image.Snapshot().At == c.At })
	if i < 0 {
		i, s.partials = len(s.partials), append(s.partials, partialSnapshot{image: content})
	}
	a := &s.partials[i]
	a.parts = append(a.parts, part{c.Offset, c.Offset + c.Length})
	slices.SortFunc(a.parts, func(x, y part) int { return cmp.Compare(x.from, y.from) })
	joined := a.parts[:1]
	for _, p := range a.parts[1:] {
		if last := &joined[len(joined)-1]; p.from <= last.to {
			last.to = max(last.to, p.to)
		} else {
			joined = append(joined, p)
		}
	}
	a.parts = joined
}

// assembledSnapshot returns the content of a snapshot whose chunks have all arrived, or nil.
func (s *snapshotStore) assembledSnapshot(at protocols.EntryID) *kv.Image {
	for _, a := range s.partials {
		if named := a.image.Snapshot(); named.At == at && len(a.parts) == 1 && a.parts[0] == (part{0, named.Size}) {
			return a.image
		}
	}
	return nil
}

// recoverSnapshot returns the content of the snapshot from which a node restarts, and sets named.Size. It
// discards all other saved snapshots, because no durable write refers to them.
func (s *snapshotStore) recoverSnapshot(named *protocols.Snapshot) *kv.Image {
	image := s.findSnapshot(named.At)
	s.snapshots = nil
	if image != nil {
		s.snapshots, *named = append(s.snapshots, image), image.Snapshot()
	}
	return image
}

// dropVolatile discards the state that a crash loses.
func (s *snapshotStore) dropVolatile() { s.saving, s.partials = nil, nil }

// applyWrite makes a write durable. If the write names a received snapshot, this snapshot becomes durable
// first. Older snapshots are dropped.
func (h *host[M]) applyWrite(w protocols.Write) {
	if w.Snapshot != h.disk.Snapshot.At && h.findSnapshot(w.Snapshot) == nil {
		image := h.assembledSnapshot(w.Snapshot)
		if image == nil {
			panic(violation(fmt.Sprintf("node %d: write %d names the snapshot %v, of which not all is here", h.id, w.Seq, w.Snapshot)))
		}
		h.snapshots = append(h.snapshots, image)
	}
	h.disk.Apply(w)
	h.snapshots = slices.DeleteFunc(h.snapshots, func(i *kv.Image) bool { return i.Snapshot().At.Less(w.Snapshot) })
	h.partials = slices.DeleteFunc(h.partials, func(a partialSnapshot) bool { return !w.Snapshot.Less(a.image.Snapshot().At) })
}

// persist makes a node's oldest pending writes durable. The argument count is the number of writes.
func (w *world[M]) persist(id nodeID, count int) {
	h := w.hosts[id]
	if count == 0 {
		return
	}
	for _, wr := range h.pending[:count] {
		h.applyWrite(wr)
	}
	seq := h.pending[count-1].Seq
	h.pending = slices.Delete(h.pending, 0, count)
	h.syncing = 0
	w.notify.persisted(id, seq)
	h.node.Persisted(w.clock(h), seq, &w.out)
	w.processOutput(h)
}

// save makes a node's snapshot of its own state durable, and notifies the replica. It discards the snapshot
// if the disk already has one that is at least as recent.
func (w *world[M]) save(h *host[M]) {
	s := h.saving.Snapshot()
	if h.disk.Snapshot.At.Less(s.At) && h.findSnapshot(s.At) == nil {
		h.snapshots = append(h.snapshots, h.saving)
	}
	h.saving = nil
	w.notify.saved(h.id, s)
	h.node.Compact(w.clock(h), s, &w.out)
	w.processOutput(h)
}

// compact takes a snapshot of a node's current state, and makes it durable at once.
func (w *world[M]) compact(id nodeID) error {
	h := w.hosts[id]
	i := h.store.Image()
	switch at := i.Snapshot().At; {
	case at == (protocols.EntryID{}):
		return fmt.Errorf("node %d has no state yet", id)
	case h.findSnapshot(at) != nil:
		return fmt.Errorf("node %d has the snapshot %v already", id, at)
	}
	h.saving, h.node.Save = i, nil
	w.save(h)
	return nil
}
