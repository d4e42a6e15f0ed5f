package scenario

import (
	"fmt"
	"slices"
	"time"

	"raftzab/bench/random"
	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/effective"
	"raftzab/protocols"
)

// Advice returns timeouts that are too short for the network, each with its line. Such scenarios
// run: they may be what somebody wants to see.
func (s *Scenario) Advice() Problems { return s.advice }

// advise compares the timeout of a cell with the time that its messages take.
func (v *validation) advise(system string) {
	s, rule := v.s, catalog.Of(system).Heartbeat
	if asked := s.Raft.ElectionTimeout; rule == catalog.HeartbeatTicks && len(v.d.bad) == 0 {
		if least, most := effective.EtcdTimeout(time.Duration(asked.Min), time.Duration(s.Raft.Heartbeat)); least != time.Duration(asked.Min) {
			v.r.once(&v.r.advised, v.at("raft.election_timeout"), fmt.Sprintf("%s counts in heartbeats of %v, so its timeout is %v-%v, not %v; for that minimum, write a heartbeat that divides it", system, s.Raft.Heartbeat, least, most, asked))
		}
	}
	if len(v.d.bad) > 0 || v.world.Loopback || s.Cluster.Voters < 2 {
		return
	}
	key, timeout, beat := "raft.election_timeout", s.Raft.ElectionTimeout.Min.Time(), s.Raft.Heartbeat.Time()
	if rule == catalog.HeartbeatDerived {
		beat = timeout / 5 // at most
	}
	if v.protocol == "zab" {
		timeout, beat = s.Zab.Tick.Time()*protocols.Time(s.Zab.SyncLimit), s.Zab.Tick.Time()/2
		if s.Timeouts != "matched" {
			key = "zab.tick"
		}
	}
	say := func(format string, args ...any) {
		v.r.once(&v.r.advised, v.at(key), fmt.Sprintf("%s can time out after %v, but ", system, time.Duration(timeout))+fmt.Sprintf(format, args...))
	}
	lossy := s.Network.Loss > 0 || slices.ContainsFunc(s.Links, func(l run.Link) bool { return l.Loss != nil && *l.Loss > 0 })
	switch trip, late := farthest(s), spread(&s.Network.Delay); {
	case trip > timeout:
		say("a round trip to a majority takes %v, so candidates can give up before they have their votes; write a timeout of about ten round trips, %v", rounded(trip), rounded(10*trip))
	case beat+late > timeout:
		say("heartbeats come every %v and can be late by %v, so a leader that works can be replaced; write a longer timeout", rounded(beat), rounded(late))
	case lossy && v.world.Mode == run.Sim && s.Network.Channel == "stream" && beat+s.Network.RTOMin.Time() > timeout:
		say("a lost packet delays heartbeats by network.rto_min (%v), so a leader that works can be replaced; write a longer timeout", s.Network.RTOMin)
	}
}

// spread is how much later than others a message can be: of a thousand, the latest.
func spread(delay *random.Distribution) protocols.Time {
	rng := random.Stream(1, 0, random.Link, 0)
	least, most := delay.Draw(rng), protocols.Time(0)
	for range 1000 {
		t := delay.Draw(rng)
		least, most = min(least, t), max(most, t)
	}
	return max(0, most-least)
}

func rounded(t protocols.Time) time.Duration { return time.Duration(t).Round(100 * time.Microsecond) }

// farthest is the longest mean round trip between a voter and the nearest majority that it is in.
func farthest(s *run.Settings) (longest protocols.Time) {
	delay := func(from, to protocols.NodeID) protocols.Time {
		for _, l := range slices.Backward(s.Links) {
			there := slices.Contains(l.From, from) && slices.Contains(l.To, to)
			back := l.Both && slices.Contains(l.From, to) && slices.Contains(l.To, from)
			if l.Delay != nil && (there || back) {
				return l.Delay.Mean()
			}
		}
		return s.Network.Delay.Mean()
	}
	n := protocols.NodeID(s.Cluster.Voters)
	for a := protocols.NodeID(1); a <= n; a++ {
		var trips []protocols.Time
		for b := protocols.NodeID(1); b <= n; b++ {
			if a != b {
				trips = append(trips, delay(a, b)+delay(b, a))
			}
		}
		slices.Sort(trips)
		longest = max(longest, trips[n/2-1])
	}
	return longest
}
