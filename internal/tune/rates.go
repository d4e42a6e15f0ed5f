package tune

import (
	"cmp"
	"math"
	"sort"
	"time"

	"raftzab/bench/random"
	"raftzab/protocols"
)

// This file calculates how often rare events occur.

const secondsPerDay = 24 * 3600

func toTime(d time.Duration) protocols.Time { return protocols.Time(d) }

// survival returns a function that gives the probability of a duration above x.
func (s *source) survival() func(x time.Duration) float64 {
	if s.Shape == random.Samples {
		return s.measuredSurvival()
	}
	a, b := float64(s.A), float64(s.B)
	normal := func(z float64) float64 { return math.Erfc(z/math.Sqrt2) / 2 }
	return func(d time.Duration) float64 {
		switch x := float64(d); {
		case x < 0:
			return 1
		case s.Shape == random.Uniform && b > a:
			return min(1, max(0, (b-x)/(b-a)))
		case s.Shape == random.Normal && b > 0:
			return normal((x - a) / b)
		case a == 0:
			return 0
		case s.Shape == random.Lognormal && s.Sigma > 0:
			return normal(math.Log(x/a) / s.Sigma)
		case s.Shape == random.Exponential:
			return math.Exp(-x / a)
		case s.Shape == random.Pareto:
			return min(1, math.Pow(a/x, s.Sigma))
		case x < a:
			return 1
		}
		return 0
	}
}

func (s *source) measuredSurvival() func(x time.Duration) float64 {
	var times []time.Duration
	var above []float64 // weight of times[i:]
	for t, weight := range s.Measured.All() {
		times, above = append(times, time.Duration(t)), append(above, float64(weight))
	}
	above = append(above, 0)
	for i := len(times) - 1; i >= 0; i-- {
		above[i] += above[i+1]
	}
	return func(x time.Duration) float64 {
		return above[sort.Search(len(times), func(i int) bool { return times[i] > x })] / above[0]
	}
}

// quantile returns the duration that a share p of the distribution does not exceed, up to half an hour.
func (s *source) quantile(p float64) time.Duration {
	above := s.survival()
	us := sort.Search(int(30*time.Minute/time.Microsecond), func(us int) bool { return above(time.Duration(us)*time.Microsecond) <= 1-p })
	return time.Duration(us) * time.Microsecond
}

// count returns the number of measurements in a file. If the file does not say it, 1000 are assumed.
func (s *source) count() int64 { return cmp.Or(s.samples.Count, 1000) }

// tail is like survival, but allows for durations that are too rare to be among the measurements. After n
// measurements, the next one is the longest with probability 1/(n+1). Its length is unknown. The assumption is
// that twice the length is four times as rare.
func (s *source) tail() func(x time.Duration) float64 {
	above := s.survival()
	if s.samples == nil {
		return above
	}
	longest, _ := s.Most()
	unseen := 1 / float64(s.count()+1)
	return func(x time.Duration) float64 {
		ratio := float64(longest) / float64(max(x, 1))
		return (1-unseen)*above(x) + unseen*min(1, ratio*ratio)
	}
}

// A stall is a class of events that stop the leader for about the same time.
type stall struct {
	length time.Duration
	perDay float64
}

// fsyncsPerSecond returns the rate of a server's fsyncs. Writes share an fsync if the disk is busy.
func (c *conditions) fsyncsPerSecond() float64 {
	return min(c.Writes, 1/time.Duration(c.fsync.Mean()).Seconds())
}

// stallRates returns a function that gives the leader's stalls per day that last longer than x, by their cause.
// A slow fsync stops etcd's leader like a pause. The other leaders keep sending, and commit with the disks of
// their followers.
func (c *conditions) stallRates() func(x time.Duration) (pauses, fsyncs float64) {
	pauses, fsyncs, fsyncsPerDay := c.pauses.tail(), c.fsync.tail(), 0.0
	if c.product.name == "etcd" {
		fsyncsPerDay = c.fsyncsPerSecond() * secondsPerDay
	}
	return func(x time.Duration) (float64, float64) {
		return pauses(x) * secondsPerDay / c.PauseEvery.Seconds(), fsyncs(x) * fsyncsPerDay
	}
}

// stalls returns the leader's stalls from 1 ms on, in classes that are 0.5 % wide.
func (c *conditions) stalls() (all []stall) {
	rates := c.stallRates()
	longerPerDay := func(x time.Duration) float64 {
		pauses, fsyncs := rates(x)
		return pauses + fsyncs
	}
	const step = 1.005
	edge := func(i int) time.Duration { // the client's timeout is an edge, so no class lies on both sides of it
		return time.Duration(float64(c.ClientTimeout) * math.Pow(step, float64(i)))
	}
	i := int(math.Log(float64(ms)/float64(c.ClientTimeout)) / math.Log(step))
	for ; edge(i) < 2*time.Hour; i++ {
		all = append(all, stall{(edge(i) + edge(i+1)) / 2, max(0, longerPerDay(edge(i))-longerPerDay(edge(i+1)))})
	}
	return append(all, stall{edge(i), longerPerDay(edge(i))})
}

// minRTO is the least time by which TCP's retransmission timeout exceeds a round trip.
const minRTO = 200 * ms

// networkBound returns an upper limit of the elections per day that lost and late packets cause.
//
// A connection is silent for a timeout if a heartbeat or its answer is lost k times in a row, and is then
// late for the remaining time. The calculation allows only retransmissions after timeouts, which double.
// TCP is usually faster.
func (c *conditions) networkBound(s setting) float64 {
	least, _ := c.product.timerRange(s)
	above, fastest := c.delay.survival(), time.Duration(c.delay.Least())
	rto := c.roundTrip + max(minRTO, 4*c.jitter())
	lost := 2 * c.loss // the packet or its acknowledgement
	silent, retried := 0.0, 1.0
	for left := least - s.heartbeat; ; left, rto, retried = left-rto, 2*rto, retried*lost {
		if left <= c.roundTrip { // the repair of a loss takes at least a round trip
			silent += retried
			break
		}
		silent += retried * above(fastest+left)
	}
	return c.electionsFrom(2*min(1, silent)/s.heartbeat.Seconds(), s)
}

// diskBound returns an upper limit of the elections per day that slow fsyncs of followers cause. Only a leader
// of Zab drops such followers.
func (c *conditions) diskBound(s setting) float64 {
	if !c.product.isZab() {
		return 0
	}
	return c.electionsFrom(c.fsyncsPerSecond()*c.fsync.tail()(s.timeout-c.roundTrip), s)
}

// electionsFrom returns an upper limit of the elections per day if each follower loses its leader at the given
// rate per second. In Zab, and in Raft with pre-vote, this must happen to at least two followers at once.
func (c *conditions) electionsFrom(rate float64, s setting) float64 {
	followers := float64(c.voters - 1)
	elections := followers * rate
	if c.product.isZab() || c.present.preVote {
		away := 2*s.timeout + time.Second + 10*c.roundTrip // time until a follower is back
		elections *= min(1, (followers-1)*rate*away.Seconds())
	}
	return elections * secondsPerDay
}

// jitter returns by how much the one-way delays usually differ.
func (c *conditions) jitter() time.Duration { return c.delay.quantile(0.99) - c.delay.quantile(0.01) }
