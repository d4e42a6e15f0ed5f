package raft

import (
	"math/rand/v2"
	"testing"

	"raftzab/protocols"
)

func TestTimeoutPolicyChoosesTheDeadline(t *testing.T) {
	const heardAt = 1000 * millisecond
	for name, c := range map[string]struct {
		timeout, want protocols.Time
		leases        bool
	}{
		"below the range":             {20 * millisecond, 20 * millisecond, false},
		"below the range with leases": {20 * millisecond, 150 * millisecond, true},
		"above the range with leases": {900 * millisecond, 900 * millisecond, true},
		"without end":                 {maxTime, longestTimeout, false},
	} {
		var got Timer
		cfg, rng := Default(), rand.New(rand.NewPCG(1, 2))
		cfg.ID, cfg.Voters, cfg.CheckQuorum = 2, []protocols.NodeID{1, 2, 3}, true
		if c.leases {
			cfg.ClockDrift = 0.01
		}
		cfg.TimeoutPolicy = func(t Timer) protocols.Time { got = t; return c.timeout }
		r, out := New(cfg, protocols.Recovered{}, rng), &Output{}
		r.Wake(0, out)
		r.Receive(heardAt, 3, Message{Type: AppendEntries, Term: 7}, out)
		if out.Wake-heardAt != c.want {
			t.Errorf("%s: the timeout is %d ns, want %d", name, out.Wake-heardAt, c.want)
		}
		if want := (Timer{ID: 2, Role: protocols.Follower, Term: 7, Leader: 3, Now: heardAt, Range: cfg.ElectionTimeout, Rand: rng}); got != want {
			t.Errorf("%s: the policy got %+v, want %+v", name, got, want)
		}
	}
}

func TestRefusalPolicyShortensTheRefusalUnlessLeasesNeedIt(t *testing.T) {
	const heardAt, timeout = 1000 * millisecond, 20 * millisecond
	refusing := func(d protocols.Time) RefusalPolicy { return func(Timer) protocols.Time { return d } }
	for name, c := range map[string]struct {
		policy RefusalPolicy
		drift  float64
		want   protocols.Time
	}{
		"no policy":   {nil, 0, 150 * millisecond},
		"shorter":     {refusing(timeout), 0, timeout},
		"longer":      {refusing(maxTime), 0, 150 * millisecond},
		"with leases": {refusing(0), 0.01, 150 * millisecond},
	} {
		cfg := Default()
		cfg.ID, cfg.Voters = 2, []protocols.NodeID{1, 2, 3}
		cfg.CheckQuorum, cfg.ClockDrift = true, c.drift
		cfg.TimeoutPolicy, cfg.RefusalPolicy = func(Timer) protocols.Time { return timeout }, c.policy
		r, out := New(cfg, protocols.Recovered{}, rand.New(rand.NewPCG(1, 2))), &Output{}
		out.Listen = protocols.Events(protocols.TimeoutHeld)
		r.Wake(0, out)
		r.Receive(heardAt, 3, Message{Type: AppendEntries, Term: 7}, out)
		if !r.heardFromLeader(heardAt+c.want-1) || r.heardFromLeader(heardAt+c.want) {
			t.Errorf("%s: the server refuses for %d ns, want %d", name, r.refuseVotesUntil-heardAt, c.want)
		}
		r.Wake(out.Wake, out)
		if isHeld := len(out.Events) > 0; isHeld != (c.want > timeout) {
			t.Errorf("%s: the timeout is reported as held back: %t", name, isHeld)
		}
	}
}
