package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftzab/bench/random"
	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/effective"
	"raftzab/protocols"
)

// Advice returns remarks on timeouts that do not suit the network or the system, on known errors of the simulator, and on
// values that a run will lack. Each remark has a line number. The scenario still runs, because the user may want to see the effect.
func (s *Scenario) Advice() Problems { return slices.Concat(s.advice, s.foreseenWarnings()) }

// checkTimeouts compares the timeout of a cell with its message delays, and records advice.
func (v *validator) checkTimeouts(facts *catalog.System) {
	s, system, rule := v.s, facts.Name, facts.Heartbeat
	if s.Declared != nil && s.Declared.HasOwnTimeouts() {
		return
	}
	if configured := s.Raft.ElectionTimeout; rule == catalog.HeartbeatTicks && len(v.d.invalid) == 0 {
		if low, high := effective.EtcdTimeout(time.Duration(configured.Min), time.Duration(s.Raft.Heartbeat)); low != time.Duration(configured.Min) {
			v.r.addOnce(&v.r.advice, v.originOf("raft.election_timeout"), fmt.Sprintf("%s counts in heartbeats of %v, so its timeout is %v-%v, not %v; for that minimum, write a heartbeat that divides it", system, s.Raft.Heartbeat, low, high, configured))
		}
	}
	if len(v.d.invalid) > 0 || v.world.Loopback || s.Cluster.Voters < 2 {
		return
	}
	key, timeout := v.timeout()
	heartbeat := s.Raft.Heartbeat.Time()
	switch {
	case v.protocol == "zab":
		heartbeat = s.Zab.Tick.Time() / 2
	case rule == catalog.HeartbeatDerived:
		heartbeat = timeout / 5 // upper bound
	}
	advise := func(format string, args ...any) {
		v.r.addOnce(&v.r.advice, v.originOf(key), fmt.Sprintf("%s can time out after %v, but ", system, time.Duration(timeout))+fmt.Sprintf(format, args...))
	}
	lossy := s.Network.Loss > 0 || slices.ContainsFunc(s.Links, func(l run.Link) bool { return l.Loss != nil && *l.Loss > 0 })
	rtt, jitter := quorumRoundTrip(s), delaySpread(&s.Network.Delay)
	repair := rtt + min(heartbeat, cmp.Or(s.Network.RTOMin.Time(), 200*millisecond.Time())) // the next heartbeat or a timeout reveals a loss
	switch {
	case rtt > timeout:
		advise("a round trip to a majority takes %v, so candidates can give up before they have their votes; write a timeout of about ten round trips, %v", roundTime(rtt), roundTime(10*rtt))
	case heartbeat+jitter > timeout:
		advise("heartbeats come every %v and can be late by %v, so a leader that works can be replaced; write a longer timeout", roundTime(heartbeat), roundTime(jitter))
	case lossy && s.Network.Channel != "datagram" && heartbeat+repair > timeout:
		advise("a lost packet delays a heartbeat by %v, so a leader that works can be replaced; write a longer timeout", roundTime(repair))
	}
}

// timeout returns how long a follower waits for its leader at least, and the key that sets this time.
func (v *validator) timeout() (key string, timeout protocols.Time) {
	s, key := v.s, "raft.election_timeout"
	if v.protocol != "zab" {
		return key, s.Raft.ElectionTimeout.Min.Time()
	}
	if s.Timeouts != "matched" {
		key = "zab.tick"
	}
	return key, s.Zab.Tick.Time() * protocols.Time(s.Zab.SyncLimit)
}

// delaySpread returns the difference between the longest and the shortest of about 1000 random delays.
func delaySpread(delay *random.Distribution) protocols.Time {
	rng := random.Stream(1, 0, random.Link, 0)
	shortest, longest := delay.Draw(rng), protocols.Time(0)
	for range 1000 {
		t := delay.Draw(rng)
		shortest, longest = min(shortest, t), max(longest, t)
	}
	return max(0, longest-shortest)
}

func roundTime(t protocols.Time) time.Duration { return time.Duration(t).Round(100 * time.Microsecond) }

// quorumRoundTrip returns the mean round-trip time from a voter to its nearest majority. The result is the
// maximum over all voters.
func quorumRoundTrip(s *run.Settings) (longest protocols.Time) {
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
