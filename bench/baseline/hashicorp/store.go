package hashicorp

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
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
	raft.StableStore           // term and vote; survives restarts
	log              *entryLog // survives restarts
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
		s.log.put(logs...)
		s.inc.wakeIfActivating()
	})
}

func (s *store) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// DeleteRange removes entries that conflict with a new leader, or entries that a snapshot covers.
func (s *store) DeleteRange(from, to uint64) error {
	return s.write(func() {
		s.log.remove(from, to)
		if n := s.inc.n; to > n.lastSnapshot().Index {
			s.inc.emit(protocols.Event{Kind: protocols.LogTruncated, At: n.entryID(from - 1)})
		}
	})
}

func (s *store) FirstIndex() (uint64, error) {
	first, _ := s.log.bounds()
	return first, nil
}

func (s *store) LastIndex() (uint64, error) {
	_, last := s.log.bounds()
	return last, nil
}

// ErrPanic is wrapped by the error of Run if the library would have ended its process with a panic.
var ErrPanic = errors.New("hashicorp/raft panics")

// GetLog reads an entry. The library's function processLogs panics if a committed entry is missing. That
// panic would end this program with all its trials. So GetLog ends the library's goroutine instead, and Run
// returns an error.
func (s *store) GetLog(index uint64, log *raft.Log) error {
	if e := s.log.get(index); e != nil {
		*log = *e
		return nil
	}
	if pc, _, _, ok := runtime.Caller(1); ok && strings.HasSuffix(runtime.FuncForPC(pc).Name(), ".processLogs") {
		s.reportPanic(index)
		runtime.Goexit()
	}
	return raft.ErrLogNotFound
}

func (s *store) reportPanic(index uint64) {
	c := s.inc.n.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.panicked == nil && !s.inc.stopped {
		c.panicked = fmt.Errorf("%w at %v on node %d: it must apply entry %d, which is not in its log", ErrPanic, time.Duration(c.now()), s.inc.n.id, index)
		c.signal()
	}
}

// SetUint64 stores the current term or the term of the vote. It returns nil even after a crash, because the
// library panics on an error.
func (s *store) SetUint64(key []byte, value uint64) error {
	if string(key) == KeyTerm {
		s.inc.n.c.mu.Lock()
		s.inc.watch.Enters(value)
		s.inc.n.c.mu.Unlock()
	}
	_ = s.write(func() { _ = s.StableStore.SetUint64(key, value) })
	return nil
}

// Set stores the candidate that this server votes for. This is the last step of casting a vote.
func (s *store) Set(key, value []byte) error {
	_ = s.write(func() {
		_ = s.StableStore.Set(key, value)
		if string(key) == KeyCandidate {
			term, _ := s.GetUint64([]byte(KeyVoteTerm))
			s.inc.emit(protocols.Event{Kind: protocols.VoteCast, Peer: Number(value), Epoch: term})
		}
	})
	return nil
}

// entryID returns the ID of the entry at index, or zero if there is no such entry. If the newest snapshot
// covers the index, entryID returns the snapshot's position. The caller must hold Cluster.mu.
func (n *node) entryID(index uint64) protocols.EntryID {
	if at := n.lastSnapshot(); index <= at.Index {
		return at
	}
	if e := n.log.get(index); e != nil {
		return protocols.EntryID{Epoch: e.Term, Index: index}
	}
	return protocols.EntryID{}
}
