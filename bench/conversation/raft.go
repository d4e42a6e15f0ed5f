package conversation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"raftzab/bench/protocoltest"
	"raftzab/protocols"
	"raftzab/raft"
)

// Raft configures package raft for conversations and conformance tests. It uses the timeouts of the Raft
// paper.
var Raft = protocoltest.Protocol[raft.Message]{
	New: func(e protocoltest.Ensemble, id protocols.NodeID, r protocols.Recovered, rng *rand.Rand) (protocols.Replica[raft.Message], error) {
		c := raft.Default()
		c.ID, c.Voters, c.Learners, c.Spares = id, e.Voters, e.Observers, e.Spares
		for _, o := range e.Options {
			if err := raftOption(&c, o); err != nil {
				return nil, fmt.Errorf("%s=%s: %w", o.Key, o.Value, err)
			}
		}
		return raft.New(c, r, rng), nil
	},
	Candidate: "candidate", Round: "term", Epoch: "term",
	System: "raft",
}

// raftOption applies an option of a conversation to c.
func raftOption(c *raft.Config, o protocoltest.Option) (err error) {
	switch o.Key {
	case "prevote":
		c.PreVote, err = strconv.ParseBool(o.Value)
	case "checkquorum":
		c.CheckQuorum, err = strconv.ParseBool(o.Value)
	case "drift":
		c.ClockDrift, err = strconv.ParseFloat(o.Value, 64)
	case "commit_notice":
		i := slices.Index([]string{"heartbeat", "eager"}, o.Value)
		c.CommitNotice = raft.CommitNotice(i)
		if i < 0 {
			err = fmt.Errorf("write heartbeat or eager")
		}
	case "backtrack":
		i := slices.Index([]string{"term", "one"}, o.Value)
		c.Backtrack = raft.Backtrack(i)
		if i < 0 {
			err = fmt.Errorf("write term or one")
		}
	case "candidate":
		c.CandidateTimeout, err = upToTwice(o.Value)
	case "disconnect":
		c.DisconnectTimeout, err = upToTwice(o.Value)
	case "window":
		c.Window, err = strconv.Atoi(o.Value)
	case "entries":
		c.MaxEntries, err = strconv.Atoi(o.Value)
	case "chunk":
		c.ChunkSize, err = strconv.ParseUint(o.Value, 10, 32)
	case "trailing":
		c.Trailing, err = strconv.ParseUint(o.Value, 10, 32)
	default:
		err = fmt.Errorf("no such option")
	}
	return err
}

// upToTwice parses a duration, and returns the range from this duration to twice this duration.
func upToTwice(text string) (raft.Timeout, error) {
	d, err := time.ParseDuration(text)
	return raft.Timeout{Min: protocols.Time(d), Max: 2 * protocols.Time(d)}, err
}
