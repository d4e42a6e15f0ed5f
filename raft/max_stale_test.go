package raft

import (
	"testing"

	"raftzab/protocols"
)

const maxStale = 100 * millisecond

func (e *ensemble) servesLocally(id protocols.NodeID) bool {
	before := len(e.at(id).reads)
	e.read(id, 1, protocols.ReadLocal)
	return len(e.at(id).reads) > before
}

func TestMaxStaleRefusesAFollowerThatHearsNoLeader(t *testing.T) {
	e := newEnsembleWith(t, 3, func(c *Config) { c.MaxStale = maxStale })
	if e.servesLocally(2) {
		t.Error("a server that has never had a leader serves a read")
	}
	e.elect(1)
	e.fireHeartbeat(1)
	e.settle()
	e.now += maxStale - 1
	if !e.servesLocally(2) {
		t.Error("the follower refuses a read within the bound")
	}
	e.now++
	if follower, leader := e.servesLocally(2), e.servesLocally(1); follower || !leader {
		t.Errorf("after the bound, the follower serves: %v, and the leader: %v", follower, leader)
	}
}

// A new leader is in contact with its followers one round trip before anybody knows what the old one has committed.
func TestOnlyCaughtUpKeepsAHiddenWriteFromReaders(t *testing.T) {
	for _, caughtUp := range []bool{false, true} {
		e := newEnsembleWith(t, 3, func(c *Config) { c.MaxStale, c.CaughtUp = maxStale, caughtUp })
		e.elect(1)
		e.propose(1, 10)
		e.settle()
		e.crash(1, 0)
		e.fireElectionTimer(2)
		for e.at(3).leader != 2 {
			e.persist(2)
			e.persist(3)
			e.deliver(from(2))
			if e.at(2).role != protocols.Leader {
				e.deliver(from(3))
			}
		}
		for _, id := range []protocols.NodeID{2, 3} {
			if s := e.at(id); s.commitIndex >= 2 || e.servesLocally(id) == caughtUp {
				t.Errorf("with CaughtUp = %v, a read is handled wrongly by %v", caughtUp, s)
			}
		}
		e.settle()
		e.fireHeartbeat(2)
		e.settle()
		if !e.servesLocally(2) || !e.servesLocally(3) {
			t.Errorf("with CaughtUp = %v, a server still refuses reads after the first commit", caughtUp)
		}
		e.now += maxStale
		if e.servesLocally(2) == caughtUp {
			t.Errorf("with CaughtUp = %v, a leader without contact handles a read wrongly", caughtUp)
		}
	}
}
