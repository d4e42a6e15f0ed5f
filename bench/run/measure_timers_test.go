package run

import (
	"testing"

	"raftzab/bench/fault"
	"raftzab/protocols"
	"raftzab/results"
)

// Only the events that the Raft paper lists reset a server's timer.
func TestWhichEventsResetATimer(t *testing.T) {
	role := func(r protocols.Role) protocols.Event { return protocols.Event{Kind: protocols.RoleChanged, Role: r} }
	stands := protocols.Event{Kind: protocols.RoundBegan}
	for _, c := range []struct {
		name  string
		at100 func(*timerMeter) // event at 100 ms; server 1 starts at 0 and campaigns at 300 ms
		waits results.Number
	}{
		{"nothing", func(*timerMeter) {}, 300},
		{"a granted vote", func(x *timerMeter) {
			x.observe(100*Time(ms), 1, &protocols.Event{Kind: protocols.VoteCast, Peer: 2})
		}, 200},
		{"the vote of another", func(x *timerMeter) {
			x.observe(100*Time(ms), 2, &protocols.Event{Kind: protocols.VoteCast, Peer: 3})
		}, 300},
		{"a refusal", func(x *timerMeter) {
			x.observe(100*Time(ms), 1, &protocols.Event{Kind: protocols.VoteRefused, Peer: 2})
		}, 300},
		{"a newer term", func(x *timerMeter) { x.observe(100*Time(ms), 1, new(role(protocols.Follower))) }, 300},
		{"the end of an office", func(x *timerMeter) {
			x.observe(0, 1, new(role(protocols.Leader)))
			x.observe(100*Time(ms), 1, new(role(protocols.Follower)))
		}, 200},
		{"the leader's word", func(x *timerMeter) { x.start(100*Time(ms), 1) }, 200},
	} {
		x := timerMeter{supported: true}
		useMeter(&x, &Settings{Cluster: Cluster{Voters: 3}, Columns: []string{"timer_max_ms"}}, nil)
		x.start(0, 1)
		c.at100(&x)
		x.observe(300*Time(ms), 1, &stands)
		x.observe(450*Time(ms), 1, &stands) // its own candidacy also resets the timer
		row := results.NewTrial()
		x.report(&row)
		if row.TimerMost != c.waits || row.TimerLeast != 150 {
			t.Errorf("%s: waits from %v to %v ms, want 150 and %v", c.name, row.TimerLeast, row.TimerMost, c.waits)
		}
		if refused := c.name == "a refusal"; (row.TimerRefusal == 200) != refused || !refused && row.TimerRefusal >= 0 {
			t.Errorf("%s: the candidacy begins %v ms after a refusal", c.name, row.TimerRefusal)
		}
	}
}

// Measuring the timers does not change a trial. If the meter missed a timer reset, it would report timeouts
// above the configured range.
func TestMeasuredTimeoutsAreInTheConfiguredRange(t *testing.T) {
	cell := failoverCell("raft", fault.Crash, 100)
	_, without := measure(t, cell, 1)
	cell.Settings.Columns = []string{"timer_min_ms"}
	cell.Settings.Network.Loss, cell.Settings.Probe.Interval = 0, 2*ms
	rows, with := measure(t, cell, 1)
	if with.Checksum != without.Checksum {
		t.Error("measuring the timers changes the events")
	}
	for _, r := range rows {
		if !(r.TimerLeast >= 150 && r.TimerMost < 300 && r.TimerLeast <= r.TimerMost) {
			t.Errorf("trial %d, probed %t: waits from %v to %v ms", r.Trial, r.Probed, r.TimerLeast, r.TimerMost)
		}
	}
	prevote := true
	cell.Settings.Raft.PreVote = &prevote
	if rows, _ := measure(t, cell, 1); rows[0].TimerMost == rows[0].TimerMost {
		t.Error("with PreVote who stands has asked before: nothing is to be measured")
	}
}
