package raft

import (
	"testing"

	"raftzab/protocols"
)

// Dissertation 4.2.1: a learner gets its vote if its last round of replication took less than an election timeout.
func TestALearnerIsPromotedAfterAShortRound(t *testing.T) {
	for name, c := range map[string]struct {
		answered, silent int // heartbeats between the two requests, in this order
		answersAgain     int // heartbeats after the silence
		want             protocols.Admission
	}{
		"no round has ended":                  {want: protocols.CatchingUp},
		"a short round":                       {answered: 1, want: protocols.Accepted},
		"the second request comes much later": {answered: 20, want: protocols.Accepted},
		"the learner has failed since":        {answered: 1, silent: 20, want: protocols.CatchingUp},
		"a long round":                        {silent: 20, answersAgain: 1, want: protocols.CatchingUp},
		"a short round after a long one":      {silent: 20, answersAgain: 2, want: protocols.Accepted},
	} {
		e := newEnsembleWith(t, 4, withLearners(1))
		e.elect(1)
		leader := e.at(1)
		promote := func() protocols.Admission {
			from, _ := leader.Members()
			return leader.Reconfigure(e.now, protocols.Change{To: from.WithVoter(4), WhenReady: true}, &leader.out)
		}
		promote()
		for i := range c.answered + c.silent + c.answersAgain {
			e.fireHeartbeat(1)
			if c.answered <= i && i < c.answered+c.silent {
				e.drop(to(4))
			}
			e.settle()
		}
		if got := promote(); got != c.want {
			t.Errorf("%s: the answer to the second request is %q, want %q", name, got, c.want)
		}
	}
}
