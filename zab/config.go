package zab

import (
	"errors"
	"fmt"
	"slices"
)

const (
	millisecond Time = 1_000_000
	second      Time = 1000 * millisecond

	maxConnectAttempts = 5 // as in Learner.connectToLeader
)

// A Config holds the settings of one server. InitLimit and SyncLimit are in ticks, as in zoo.cfg.
type Config struct {
	ID        NodeID   // must be in one of the three lists
	Voters    []NodeID // servers with a vote
	Observers []NodeID // servers without a vote
	Spares    []NodeID // no members at first; they follow without a vote until a change adds them

	// Priority is optional. It lists all servers from the lowest to the highest, and breaks ties between votes in place of the IDs.
	Priority []NodeID

	Tick      Time // ZooKeeper's tickTime; the leader pings twice per tick
	InitLimit int  // number of ticks in which a learner must connect and get up to date
	SyncLimit int  // number of ticks without a message after which a connection is closed

	// FinalizeWait is the wait at the end of an election. A server with a quorum of votes accepts the result
	// after this time has passed without a notification. FinalizeWait may be 0.
	FinalizeWait Time

	// MaxTimeToWaitForEpoch lets a new leader resign before InitLimit. If no quorum has connected within this time, it
	// resigns at the next vote of a LOOKING voter. 0 switches it off, as is ZooKeeper's default.
	MaxTimeToWaitForEpoch Time

	// FinalizeEarly ends FinalizeWait as soon as all voters agree, except the previous leader. ZooKeeper does
	// not have this option.
	FinalizeEarly bool

	// ConnectedCandidates keeps a server from winning votes while it cannot gather a quorum. ZooKeeper does not have this option.
	ConnectedCandidates bool

	// MinNotificationInterval is how long a server waits for a notification before it
	// repeats its vote. Each repetition doubles the interval, up to
	// MaxNotificationInterval. The maximum must be greater than FinalizeWait. Otherwise
	// a server that keeps repeating its vote would keep the others waiting forever.
	MinNotificationInterval Time
	MaxNotificationInterval Time

	ConnectRetry Time // time between two attempts to connect to the leader

	// ObserverElectionDelay is the longest time that an observer waits between losing its leader and looking
	// for a new leader.
	ObserverElectionDelay Time

	// CommittedLog is the minimum number of entries from before the newest snapshot that a server keeps. A
	// leader uses them to bring learners up to date without the snapshot.
	CommittedLog int

	Sync SyncMode

	// LastCounter is the counter of the last possible transaction of an epoch. It is 2^32-2 in ZooKeeper.
	// Tests use a smaller value to reach the end of an epoch.
	LastCounter uint64
}

// A SyncMode is the guarantee that a client gets from sync.
type SyncMode uint8

const (
	// SyncZooKeeper is ZooKeeper's sync. The leader answers when all its earlier proposals are committed. It
	// does not check whether it is still the leader. A sync at the leader itself does nothing.
	SyncZooKeeper SyncMode = iota
	// SyncQuorum is the change proposed in ZOOKEEPER-1675. For each sync the leader proposes an empty
	// transaction. It answers when this transaction is committed.
	SyncQuorum
)

var syncNames = [...]string{"zookeeper", "quorum"}

func (m SyncMode) String() string { return syncNames[m] }

// Default returns ZooKeeper's settings: the constants of FastLeaderElection and
// ZKDatabase, and the ticks of zoo_sample.cfg. The caller must set ID, Voters and
// Observers.
func Default() Config {
	return Config{
		Tick:                    2 * second,
		InitLimit:               10,
		SyncLimit:               5,
		FinalizeWait:            200 * millisecond,
		MinNotificationInterval: 200 * millisecond,
		MaxNotificationInterval: 60 * second,
		ConnectRetry:            100 * millisecond,
		ObserverElectionDelay:   200 * millisecond,
		CommittedLog:            500,
		LastCounter:             lastCounter,
	}
}

// Validate returns all problems of c in one error.
func (c *Config) Validate() error {
	var errs []error
	check := func(ok bool, format string, args ...any) {
		if !ok {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	check(len(c.Voters) > 0, "Voters is empty")
	members := slices.Concat(c.Voters, c.Observers, c.Spares)
	check(slices.Contains(members, c.ID), "ID %d is neither in Voters %v nor in Observers %v", c.ID, c.Voters, c.Observers)
	for i, id := range members {
		check(id != 0, "a server has ID 0; IDs start at 1")
		check(!slices.Contains(members[:i], id), "server %d is listed twice", id)
		check(c.Priority == nil || slices.Contains(c.Priority, id), "Priority %v lacks server %d", c.Priority, id)
	}
	check(c.Tick >= 2, "Tick is %d ns; it must be at least 2, because the leader pings twice per tick", c.Tick)
	check(c.InitLimit > 0, "InitLimit is %d ticks; it must be positive", c.InitLimit)
	check(c.SyncLimit > 0, "SyncLimit is %d ticks; it must be positive", c.SyncLimit)
	check(c.FinalizeWait >= 0, "FinalizeWait is negative: %d ns", c.FinalizeWait)
	check(c.MaxTimeToWaitForEpoch >= 0, "MaxTimeToWaitForEpoch is negative: %d ns", c.MaxTimeToWaitForEpoch)
	check(c.MinNotificationInterval > 0, "MinNotificationInterval is %d ns; it must be positive", c.MinNotificationInterval)
	check(c.MaxNotificationInterval >= c.MinNotificationInterval, "MaxNotificationInterval %d ns is below MinNotificationInterval %d ns",
		c.MaxNotificationInterval, c.MinNotificationInterval)
	check(c.ConnectRetry > 0, "ConnectRetry is %d ns; it must be positive", c.ConnectRetry)
	check(c.ObserverElectionDelay >= 0, "ObserverElectionDelay is negative: %d ns", c.ObserverElectionDelay)
	check(c.CommittedLog >= 0, "CommittedLog is negative: %d", c.CommittedLog)
	check(c.Sync <= SyncQuorum, "there is no Sync %d", c.Sync)
	check(0 < c.LastCounter && c.LastCounter <= lastCounter, "LastCounter is %d; it must be from 1 to %d", c.LastCounter, uint64(lastCounter))
	// With a shorter interval, a LOOKING server would repeat its vote during every finalizeWait of the
	// others. Each repetition restarts that wait, so the election would never end.
	check(c.FinalizeWait == 0 || c.MaxNotificationInterval > c.FinalizeWait, "MaxNotificationInterval %d ns is not above FinalizeWait %d ns",
		c.MaxNotificationInterval, c.FinalizeWait)
	return errors.Join(errs...)
}
