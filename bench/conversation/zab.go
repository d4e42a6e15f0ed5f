package conversation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"raftzab/bench/protocoltest"
	"raftzab/protocols"
	"raftzab/zab"
)

// Zab configures package zab for conversations and conformance tests. With a tick of 45 ms, syncLimit equals
// Raft's mean election timeout. This makes the conversations of the two protocols comparable.
var Zab = protocoltest.Protocol[zab.Message]{
	New: func(e protocoltest.Ensemble, id protocols.NodeID, r protocols.Recovered, rng *rand.Rand) (protocols.Replica[zab.Message], error) {
		c := zab.Default()
		c.ID, c.Voters, c.Observers, c.Spares, c.Tick = id, e.Voters, e.Observers, e.Spares, 45_000_000 // 45 ms
		for _, o := range e.Options {
			if err := zabOption(&c, o); err != nil {
				return nil, fmt.Errorf("%s=%s: %w", o.Key, o.Value, err)
			}
		}
		return zab.New(c, r, rng), nil
	},
	Candidate: "looking", Round: "round", Epoch: "epoch",
	Past:   recoveredDisk,
	System: "zab",
}

// recoveredDisk returns the disk content of a server whose current epoch is the first argument. The second
// argument gives the epoch of each log entry.
func recoveredDisk(epoch uint64, epochs []uint64) protocols.Recovered {
	r := protocols.Recovered{Registers: protocols.Registers{epoch, epoch}}
	z := zab.Zxid{}
	for _, e := range epochs {
		if z.Epoch != e {
			z = zab.Zxid{Epoch: e}
		}
		z.Index++
		r.Entries = append(r.Entries, zab.Entry{ID: z})
	}
	return r
}

// zabOption applies an option of a conversation to c.
func zabOption(c *zab.Config, o protocoltest.Option) (err error) {
	times := map[string]*zab.Time{"tick": &c.Tick, "finalize_wait": &c.FinalizeWait, "min_notification_interval": &c.MinNotificationInterval,
		"max_notification_interval": &c.MaxNotificationInterval, "connect_retry": &c.ConnectRetry, "observer_delay": &c.ObserverElectionDelay,
		"max_epoch_wait": &c.MaxTimeToWaitForEpoch}
	numbers := map[string]*int{"init_limit": &c.InitLimit, "sync_limit": &c.SyncLimit, "committed_log": &c.CommittedLog}
	switch {
	case times[o.Key] != nil:
		d, parseErr := time.ParseDuration(o.Value)
		*times[o.Key], err = zab.Time(d), parseErr
	case numbers[o.Key] != nil:
		*numbers[o.Key], err = strconv.Atoi(o.Value)
	case o.Key == "connected_candidates":
		c.ConnectedCandidates, err = strconv.ParseBool(o.Value)
	case o.Key == "finalize_early":
		c.FinalizeEarly, err = strconv.ParseBool(o.Value)
	case o.Key == "last_counter":
		c.LastCounter, err = strconv.ParseUint(o.Value, 10, 32)
	case o.Key == "sync":
		i := slices.Index([]string{"zookeeper", "quorum"}, o.Value)
		c.Sync = zab.SyncMode(i)
		if i < 0 {
			err = fmt.Errorf("write zookeeper or quorum")
		}
	default:
		err = fmt.Errorf("no such option")
	}
	return err
}
