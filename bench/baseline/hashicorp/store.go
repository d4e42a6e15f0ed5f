package hashicorp

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"raftzab/bench/random"
	"raftzab/protocols"
)

// The library stores its term and its vote under these keys. A vote is cast when KeyCandidate is written.
const (
	KeyTerm      = "CurrentTerm"
	KeyVoteTerm  = "LastVoteTerm"
	KeyCandidate = "LastVoteCand"
)

var errStopped = errors.New("hashicorp: this life is over")

// A store gives one run of a node's process access to the node's disk. Reads take no time. Writes are
// synchronous and take one fsync, as in HashiCorp's own store.
type store struct {
	*raft.InmemStore // survives restarts
	inc              *incarnation
}

// write waits for one fsync and then calls the function do, which changes the disk. If the node crashes
// during the fsync, node.kill decides at random whether the change takes effect.
func (s *store) write(do func()) error {
	c, inc := s.inc.n.c, s.inc
	c.mu.Lock()
	if inc.stopped {
		c.mu.Unlock()
		return errStopped
	}
	wait := inc.n.fsync.Draw(inc.n.diskRand)
	if inc.watch.Raft == nil { // NewRaft is still running; its write of the term must take no virtual time
		wait = 0
	}
	if wait > 0 {
		w := &pendingWrite{do, c.now() + wait, time.NewTimer(time.Duration(wait))}
		inc.writes = append(inc.writes, w)
		c.mu.Unlock()
		select {
		case <-w.fsync.C:
		case <-inc.done:
			w.fsync.Stop()
		}
		c.mu.Lock()
		if inc.stopped {
			c.mu.Unlock()
			return errStopped
		}
		inc.removeWrite(w)
	}
	do()
	c.mu.Unlock()
	return nil
}

// A pendingWrite is a write whose fsync is in progress.
type pendingWrite struct {
	do    func()
	until Time
	fsync *time.Timer
}

// setFsync changes the disk's fsync time. It also shortens each fsync in progress that would end later than a
// new fsync.
func (n *node) setFsync(fsync random.Distribution) {
	n.fsync = fsync
	if n.current == nil {
		return
	}
	for _, w := range n.current.writes {
		if d := fsync.Draw(n.diskRand); n.c.now()+d < w.until {
			w.until = n.c.now() + d
			w.fsync.Reset(time.Duration(d))
		}
	}
}

func (inc *incarnation) removeWrite(w *pendingWrite) {
	for i := range inc.writes {
		if inc.writes[i] == w {
			inc.writes = append(inc.writes[:i], inc.writes[i+1:]...)
			return
		}
	}
}

// StoreLogs appends entries to the log. After a crash it returns an error. Otherwise the library would
// continue with entries that it cannot read back.
func (s *store) StoreLogs(logs []*raft.Log) error {
	return s.write(func() {
		_ = s.InmemStore.StoreLogs(logs) // never fails
		s.inc.wakeIfActivating()
	})
}

func (s *store) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

func (s *store) DeleteRange(from, to uint64) error {
	return s.write(func() {
		_ = s.InmemStore.DeleteRange(from, to) // never fails
		s.inc.emit(protocols.Event{Kind: protocols.LogTruncated, At: s.entryID(from - 1)})
	})
}

// SetUint64 stores the current term or the term of the vote. It returns nil even after a crash, because the
// library panics on an error.
func (s *store) SetUint64(key []byte, value uint64) error {
	if string(key) == KeyTerm {
		s.inc.n.c.mu.Lock()
		s.inc.watch.Enters(value)
		s.inc.n.c.mu.Unlock()
	}
	_ = s.write(func() { _ = s.InmemStore.SetUint64(key, value) })
	return nil
}

// Set stores the candidate that this server votes for. This is the last step of casting a vote.
func (s *store) Set(key, value []byte) error {
	_ = s.write(func() {
		_ = s.InmemStore.Set(key, value)
		if string(key) == KeyCandidate {
			term, _ := s.GetUint64([]byte(KeyVoteTerm))
			s.inc.emit(protocols.Event{Kind: protocols.VoteCast, Peer: Number(value), Epoch: term})
		}
	})
	return nil
}

// entryID returns the ID of the entry at index, or zero if there is no such entry.
func (s *store) entryID(index uint64) protocols.EntryID {
	var e raft.Log
	if index == 0 || s.GetLog(index, &e) != nil {
		return protocols.EntryID{}
	}
	return protocols.EntryID{Epoch: e.Term, Index: index}
}
