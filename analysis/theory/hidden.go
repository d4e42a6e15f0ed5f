package theory

import "math"

// HiddenWrite returns the probability that a leader is lost after it has acknowledged a write, and before its followers know that
// the write is committed. The leader announces a commit with its next write or heartbeat, or at once if heartbeat is 0.
func (c Cluster) HiddenWrite(heartbeat float64, isIsolated bool) (p float64) {
	rate, lost := c.Writes/1000, c.lostTime(isIsolated)
	anyWriteIn := func(period float64) float64 { return -math.Expm1(-rate * period) }
	if heartbeat == 0 {
		return anyWriteIn(lost)
	}
	const steps = 10000
	for i := range steps { // over the age of the last message that arrives
		age := heartbeat * (float64(i) + 0.5) / steps
		isHeartbeat := math.Exp(-rate*age) / steps
		isWrite := isHeartbeat * rate * (heartbeat - age)
		earlier := anyWriteIn(min(age+lost, c.commitTime())) // an earlier write has committed since
		if age+lost > c.commitTime() {                       // so has the message's own write
			p += isWrite + isHeartbeat*earlier
		} else {
			p += (isWrite + isHeartbeat) * earlier
		}
	}
	return p
}

// HashicorpHiddenWrite is HiddenWrite for hashicorp/raft, which announces a commit with the next write, or else when it has sent
// nothing for the time idle.
//
// With window requests in flight, a message waits for a response. It then leaves just before that response advances the commit
// index, and so cannot announce it. Erlang's loss formula gives the fraction of such messages.
//
// By default, idle is 1.5 times CommitTimeout, and window is 2. For a dead leader, the write rate λ and the commit time R, the
// result is then 1 - (1 - b) (exp(-λ idle) + (1 - exp(-2λR)) / 2), where b = (λR)² / (2 + 2λR + (λR)²).
func (c Cluster) HashicorpHiddenWrite(idle float64, window int, isIsolated bool) float64 {
	rate, lost := c.Writes/1000, c.lostTime(isIsolated)
	load, waits := rate*c.commitTime(), 1.0
	for k := 1; k <= window; k++ {
		waits = load * waits / (float64(k) + load*waits)
	}
	byTimer := math.Exp(-rate * (max(idle, c.commitTime()) + lost))
	byWrite := math.Exp(-rate*lost) * -math.Expm1(-2*rate*(c.commitTime()-lost)) / 2
	return 1 - (1-waits)*(byTimer+byWrite)
}

// lostTime returns how much of a leader's last output never arrives. The packets of a dead leader are delivered, but those of an
// isolated one are dropped on their way.
func (c Cluster) lostTime(isIsolated bool) float64 {
	if isIsolated {
		return c.Delay
	}
	return 0
}

// HiddenTime returns for how long followers hide such a write if they answer reads during an election of some length. They learn of
// the new leader's first commit with its next message.
func (c Cluster) HiddenTime(election, heartbeat float64) float64 {
	return election + c.messageGap(heartbeat) + c.Delay
}

// HashicorpFailover returns the election latency of three servers of hashicorp/raft whose shortest timeout is T.
//
// A follower looks at random intervals of T to 2T whether its leader has been silent for T, and refuses all candidates until then.
// So both followers must have looked after T, and the later one takes 142/135 T on average.
func (c Cluster) HashicorpFailover(T float64) float64 {
	const roundTrips, fsyncs = 4, 14 // the pre-vote, the vote, and two for the first commit; each side's vote takes six fsyncs
	return c.Delay - c.messageGap(0.15*T) + T*(1+142.0/135) + roundTrips*2*c.Delay + fsyncs*c.Fsync
}
