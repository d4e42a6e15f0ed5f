package hashicorp

import (
	"cmp"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// An entryLog is the log on a node's disk. Like raft-boltdb, and unlike raft-wal, it may have a gap before a
// snapshot. The log of raft.InmemStore is not suitable, because it reports wrong first and last indexes after
// some compactions.
type entryLog struct {
	mu      sync.Mutex
	entries []*raft.Log // sorted by index
}

// find returns the position of the first entry at or after index, and whether that entry has the index.
func (l *entryLog) find(index uint64) (int, bool) {
	if n := len(l.entries); n > 0 { // usually there is no gap
		last := l.entries[n-1].Index
		if index > last {
			return n, false
		}
		if i := n - 1 - int(last-index); i >= 0 && l.entries[i].Index == index {
			return i, true
		}
	}
	return slices.BinarySearchFunc(l.entries, index, func(e *raft.Log, index uint64) int { return cmp.Compare(e.Index, index) })
}

// bounds returns the first and the last index, or zeros if the log is empty.
func (l *entryLog) bounds() (first, last uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.entries) == 0 {
		return 0, 0
	}
	return l.entries[0].Index, l.entries[len(l.entries)-1].Index
}

// get returns the entry at index, or nil.
func (l *entryLog) get(index uint64) *raft.Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i, ok := l.find(index); ok {
		return l.entries[i]
	}
	return nil
}

// put adds entries. They replace entries with the same indexes.
func (l *entryLog) put(entries ...*raft.Log) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range entries {
		if i, ok := l.find(e.Index); ok {
			l.entries[i] = e
		} else {
			l.entries = slices.Insert(l.entries, i, e)
		}
	}
}

// remove removes the entries between two indexes, both included.
func (l *entryLog) remove(from, to uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	i, _ := l.find(from)
	j, _ := l.find(to + 1)
	l.entries = slices.Delete(l.entries, i, max(i, j))
}
