package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftzab/bench/random"
	"raftzab/internal/catalog"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
	"raftzab/protocols"
)

// Advice returns remarks on timeouts that do not suit the network or the system, on known errors of the simulator, and on
// values that a run will lack. Each remark has a line number. The scenario still runs, because the user may want to see the effect.
func (s *Scenario) Advice() Problems {
	return slices.Concat(s.advice, s.foreseenWarnings(figure.ForeseeWarnings))
}

// checkTimeouts compares the timeout of a cell with its message delays, and records advice.
func (v *validator) checkTimeouts(facts *catalog.System) {
	s, system, rule := v.s, facts.Name, facts.Heartbeat
	if s.Declared != nil && s.Declared.HasOwnTimeouts() {
		return
	}
	if configured := s.Raft.ElectionTimeout; settings.CountsTicks(facts, &s.Raft) && len(v.d.invalid) == 0 {
		if low, high := settings.EtcdTimeout(&s.Raft); low != time.Duration(configured.Min) {
			v.r.advise(v.originOf("raft.election_timeout"), fmt.Sprintf("%s counts time in heartbeats of %v, so its timeout is %v-%v, not %v; for that minimum, use a heartbeat that divides it", system, s.Raft.Heartbeat, low, high, configured))
		}
	}
	if len(v.d.invalid) > 0 || v.world.Loopback || s.Cluster.Voters < 2 {
		return
	}
	timeout, _ := settings.VoterTimeout(s, v.protocol)
	key, heartbeat := settings.TimeoutKey(s, v.protocol), settings.Heartbeat(s, v.protocol)
	if rule == catalog.HeartbeatDerived {
		heartbeat = timeout / 5 // upper bound
	}
	advise := func(format string, args ...any) {
		text := fmt.Sprintf("%s can time out after %v, but ", system, timeout) + fmt.Sprintf(format, args...)
		v.r.advise(v.originOf(key), text)
	}
	worst := &settings.AtWorst(settings.AmongVoters(s)).Network
	lossy, jitter := worst.Loss > 0, max(delaySpread(&s.Network.Delay), delaySpread(&worst.Delay))
	rtt, _ := settings.SlowestQuorum(s)
	rto := time.Duration(cmp.Or(s.Network.RTOMin, 200*millisecond))
	repair := rtt + min(heartbeat, rto) // the next heartbeat or a timeout reveals a loss
	switch {
	case rtt > timeout:
		advise("a round trip to a majority takes %v, so candidates can give up before they have their votes; use a timeout of about ten round trips, %v", roundTime(rtt), roundTime(10*rtt))
	case heartbeat+jitter > timeout:
		advise("heartbeats come every %v and can be late by %v, so a healthy leader can be deposed; use a longer timeout", roundTime(heartbeat), roundTime(jitter))
	case lossy && s.Network.Channel != settings.Datagram && heartbeat+repair > timeout:
		advise("heartbeats come every %v and a lost packet delays one by %v, so a healthy leader can be deposed; use a longer "+
			"timeout", roundTime(heartbeat), roundTime(repair))
	}
}

// delaySpread returns the difference between the longest and the shortest of about 1000 random delays.
func delaySpread(delay *random.Distribution) time.Duration {
	rng := random.Stream(1, 0, random.Link, 0)
	shortest, longest := delay.Draw(rng), protocols.Time(0)
	for range 1000 {
		t := delay.Draw(rng)
		shortest, longest = min(shortest, t), max(longest, t)
	}
	return time.Duration(max(0, longest-shortest))
}

func roundTime(t time.Duration) time.Duration { return t.Round(100 * time.Microsecond) }
