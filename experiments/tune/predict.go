package tune

import (
	"slices"
	"time"
)

// weights distributes the leader's stalls over the simulated lengths. A stall between two lengths counts for
// both, and more for the nearer one. Element 0 has the stalls that are shorter than all lengths, and the last
// element those that are longer.
//
// The first result is the number of stalls per day. The second is their downtime per day, if no election ends
// them.
func weights(stalls []stall, lengths []time.Duration, clientTimeout time.Duration) (perDay, waiting []float64) {
	perDay, waiting = make([]float64, len(lengths)+2), make([]float64, len(lengths)+2)
	for _, s := range stalls {
		add := func(i int, share float64) {
			perDay[i] += share * s.perDay
			if s.length > clientTimeout {
				waiting[i] += share * s.perDay * s.length.Seconds()
			}
		}
		switch next, _ := slices.BinarySearch(lengths, s.length); next {
		case 0:
			add(0, 1)
		case len(lengths):
			add(next+1, 1)
		default:
			share := float64(s.length-lengths[next-1]) / float64(lengths[next]-lengths[next-1])
			add(next, 1-share)
			add(next+1, share)
		}
	}
	return perDay, waiting
}

// electionsAfter returns the elections per day that stalls with these weights cause.
func (r *response) electionsAfter(perDay []float64) Estimate {
	elections := exactly(perDay[len(perDay)-1])
	for i, probability := range r.deposed {
		elections = elections.plus(probability.times(exactly(perDay[i+1])))
	}
	return elections
}

// electionsAfterStalls is like electionsAfter, for the stalls themselves.
func (r *response) electionsAfterStalls(stalls []stall) float64 {
	perDay, _ := weights(stalls, r.pauses, 0)
	return r.electionsAfter(perDay).Value
}

// withoutStall returns the elections per day that need no stall of the leader. Only the usual network is simulated.
// A worse one adds its calculated limit.
func (c *conditions) withoutStall(r *response, g guess) Estimate {
	worse := max(0, c.networkBound(r.setting, g)-c.networkBound(r.setting, c.usual()))
	return r.network.plus(exactly(worse)).plus(Estimate{High: c.diskBound(r.setting, g)})
}

// predict returns the outcome of a candidate, if a guess is right. The servers have the stalls of that guess.
func (c *conditions) predict(r *response, g guess, servers [][]stall) Outcome {
	failure := r.silent.times(exactly(g.silent)).plus(r.crash.times(exactly(1 - g.silent))).times(exactly(g.failures / daysPerYear))
	perDay, waiting := weights(mix(servers, r.leaderShares(g, servers)), r.pauses, g.clientTimeout)

	// These elections cost as much as a silent failure: those after long stalls, and those without a stall.
	extra, other := g.electionCost.Seconds(), c.withoutStall(r, g)
	cost := other.plus(exactly(perDay[len(perDay)-1])).times(r.silent.plus(exactly(extra)))
	total, waited := failure.plus(cost).plus(exactly(waiting[0])), waiting[0]
	for i, probability := range r.deposed {
		elected, survived := perDay[i+1]*(r.outages[i]+extra), waiting[i+1]
		at := func(p float64) float64 { return p*elected + (1-p)*survived }
		a, b := at(probability.Low), at(probability.High)
		total = total.plus(Estimate{at(probability.Value), min(a, b), max(a, b)})
		waited += (1 - probability.Value) * survived
	}
	return Outcome{
		setting: r.setting, TimeoutMS: milliseconds(r.timeout), HeartbeatMS: milliseconds(r.heartbeat), Present: r.setting == c.present.setting,
		Unstable: r.unstable, FailoverMS: r.silent.times(exactly(1000)), Elections: r.electionsAfter(perDay).plus(other),
		FailoverTrials: r.trials, unmeasured: r.unmeasured,
		FailoverP95MS: 1000 * r.slowFailover.Value, Goal: c.judgeFailover(r.slowFailover), SafePauseMS: milliseconds(r.pauses[0]),
		Downtime: total.times(exactly(daysPerYear)), FromFailures: failure.Value * daysPerYear,
		FromElections: max(0, total.Value-failure.Value-waited) * daysPerYear, FromWaiting: waited * daysPerYear,
	}
}
