package hashicorp

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"raftzab/bench"
)

type fakeFuture struct {
	raft.ApplyFuture
	err     error
	version uint64
}

func (a fakeFuture) Error() error  { return a.err }
func (a fakeFuture) Response() any { return a.version }

// A write that fails before it enters the log has no effect. After any other error its outcome is unknown.
func TestConcludeMapsErrorsToOutcomes(t *testing.T) {
	for _, c := range []struct {
		answer fakeFuture
		want   bench.Reply
	}{
		{fakeFuture{version: 3}, bench.Reply{Outcome: bench.OK, Value: 7, Version: 3}},
		{fakeFuture{version: 0}, bench.Reply{Outcome: bench.Unknown}},
		{fakeFuture{err: raft.ErrNotLeader}, bench.Reply{Outcome: bench.Refused, Leader: 2}},
		{fakeFuture{err: raft.ErrLeadershipTransferInProgress}, bench.Reply{Outcome: bench.Refused}},
		{fakeFuture{err: raft.ErrLeadershipLost}, bench.Reply{Outcome: bench.Unknown}},
		{fakeFuture{err: raft.ErrRaftShutdown}, bench.Reply{Outcome: bench.Unknown}},
		{fakeFuture{err: errors.New("no space left on device")}, bench.Reply{Outcome: bench.Unknown}},
	} {
		var r bench.Reply
		Conclude(&r, 7, c.answer, func() NodeID { return 2 })
		if r != c.want {
			t.Errorf("%v, version %d: %+v; want %+v", c.answer.err, c.answer.version, r, c.want)
		}
	}
}
