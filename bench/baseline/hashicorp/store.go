package hashicorp

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"raftzab/protocols"
)

// The library stores its term and its vote under these keys. A vote is cast when KeyCandidate is written.
const (
	KeyTerm      = "CurrentTerm"
	KeyVoteTerm  = "LastVoteTerm"
	KeyCandidate = "LastVoteCand"
)

var errStopped = errors.New("hashicorp: this life is over")

// A store gives one run of a node's process access to the node's disk. Reads take no time, and writes
// block for as many fsyncs as in the live node.
type store struct {
	raft.StableStore           // term and vote; survives restarts
	log              *entryLog // survives restarts
	inc              *incarnation
}

// StoreLogs appends entries to the log. After a crash it returns an error. Otherwise the library would
// continue with entries that it cannot read back.
func (s *store) StoreLogs(logs []*raft.Log) error {
	return s.write(appendFsyncs, func() {
		s.log.put(logs...)
		s.inc.wakeIfActivating()
	})
}

func (s *store) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// DeleteRange removes entries that conflict with a new leader, or entries that a snapshot covers.
func (s *store) DeleteRange(from, to uint64) error {
	fsyncs := metadataFsyncs
	if first, _ := s.log.bounds(); from > first {
		fsyncs = truncateFsyncs
	}
	return s.write(fsyncs, func() {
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
	_ = s.write(metadataFsyncs, func() { _ = s.StableStore.SetUint64(key, value) })
	return nil
}

// Set stores the candidate that this server votes for. This is the last step of casting a vote.
func (s *store) Set(key, value []byte) error {
	_ = s.write(metadataFsyncs, func() {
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
