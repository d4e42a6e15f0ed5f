package raft

import "raftzab/protocols"

// A pendingRead is a read that waits for a majority to answer a round of heartbeats. The round must start
// after the read has arrived (dissertation 6.4).
type pendingRead struct {
	id           protocols.RequestID
	index, round uint64
}

// Read permits ReadLocal and ReadLeader at once, because they need only this server's own state; but see
// Config.MaxStale. Only the leader serves the other modes; other servers reject them.
//
// While the leader has a lease, it permits ReadLease at once. Without a lease, ReadLease works like
// ReadIndex.
func (r *Replica) Read(now protocols.Time, id protocols.RequestID, mode protocols.ReadMode, out *Output) {
	leads := r.role == protocols.Leader
	switch {
	case mode == protocols.ReadLocal && r.isInContact(now),
		mode == protocols.ReadLeader && leads && r.isActive():
		out.Reads = append(out.Reads, protocols.ReadState{ID: id})
	case mode == protocols.ReadLease && leads && r.isActive() && now < r.leaseEnd():
		out.Reads = append(out.Reads, protocols.ReadState{ID: id, At: r.entryID(r.commitIndex)})
	case (mode == protocols.ReadIndex || mode == protocols.ReadLease) && leads:
		// The round must start after the read has arrived (dissertation 6.4). All reads that arrive while a
		// round is in flight share the next round.
		r.reads = append(r.reads, pendingRead{id, r.commitIndex, r.round + 1})
		if r.confirmedRound == r.round {
			r.broadcastHeartbeat(now, out)
		}
	default:
		r.refuse(id, r.leader, out)
	}
	r.setWake(out)
}

// isInContact reports whether MaxStale permits a local read.
func (r *Replica) isInContact(now protocols.Time) bool {
	switch {
	case r.cfg.MaxStale == 0:
		return true
	case r.role == protocols.Leader:
		return !r.cfg.CaughtUp || r.isActive() && now-r.quorumHeardAt < r.cfg.MaxStale
	}
	return now < r.inContactUntil
}

// startRound starts a round of heartbeats. All further requests carry the new round number. A response with
// that number proves that its sender still followed this leader after the round started.
func (r *Replica) startRound(now protocols.Time) {
	r.round++
	if r.timedRound == 0 {
		r.timedRound, r.timedRoundAt = r.round, now
	}
}

// confirmRounds finds the latest round that a majority has answered. This server was still the leader when
// that round started. So confirmRounds extends the lease and permits the reads that waited for the round.
func (r *Replica) confirmRounds(now protocols.Time, out *Output) {
	if r.role != protocols.Leader {
		return
	}
	r.self.ackedRound = r.round
	if r.confirmedRound+1 < r.round {
		r.confirmedRound = max(r.confirmedRound, r.quorumValue(func(p *progress) uint64 { return p.ackedRound }))
	} else if r.confirmedRound < r.round && r.quorumAcked(r.round) { // fast path: only one round is unconfirmed
		r.confirmedRound = r.round
	}
	if r.timedRound != 0 && r.timedRound <= r.confirmedRound {
		r.confirmedAt, r.leaseStarted, r.timedRound = r.timedRoundAt, true, 0
	}
	if r.cfg.CheckQuorum || r.cfg.CaughtUp {
		r.quorumHeardAt = protocols.Time(r.quorumValue(func(p *progress) uint64 { return uint64(p.heardAt) }))
	}
	if len(r.reads) == 0 {
		return
	}
	if !r.isActive() {
		return // the commit index is not yet known (dissertation 6.4, step 1)
	}
	n := 0
	for ; n < len(r.reads) && r.reads[n].round <= r.confirmedRound; n++ {
		// The read must see at least firstIndex, because earlier leaders may have committed any entry before
		// that index.
		at := r.entryID(max(r.reads[n].index, r.firstIndex, r.log.Base().Index))
		out.Reads = append(out.Reads, protocols.ReadState{ID: r.reads[n].id, At: at})
	}
	r.reads = r.reads[:copy(r.reads, r.reads[n:])]
	if len(r.reads) > 0 && r.confirmedRound == r.round {
		r.broadcastHeartbeat(now, out)
	}
}

// quorumAcked reports whether a majority has answered the given round or a later one.
func (r *Replica) quorumAcked(round uint64) bool {
	n, voters := 0, r.voterProgress()
	for i := range voters {
		if voters[i].ackedRound >= round {
			n++
		}
	}
	return n >= r.members.Majority()
}

// maxTime is the greatest possible time. It stands for "never".
const maxTime protocols.Time = 1<<63 - 1

// quorumDeadline returns the time at which a leader with CheckQuorum steps down. The deadline is one election
// timeout after the leader last heard from a majority (dissertation 6.2). Responses to old requests count
// too. A single voter is its own majority and has no deadline.
func (r *Replica) quorumDeadline() protocols.Time {
	if r.quorumHeardAt == maxTime {
		return maxTime
	}
	return r.quorumHeardAt + r.cfg.ElectionTimeout.Max
}

// leaseEnd returns the time until which no other leader can be elected, or 0 if there is no lease
// (dissertation 6.4.1).
//
// A majority has heard from this leader after confirmedAt. These servers refuse votes for the minimum
// election timeout, measured on their own clocks. The lease is shorter than this timeout, because their
// clocks may be fast and the leader's clock slow.
//
// The lease ends when the leader sends TimeoutNow, because servers do not refuse votes during a leadership
// transfer.
func (r *Replica) leaseEnd() protocols.Time {
	drift := r.cfg.ClockDrift
	if !r.cfg.CheckQuorum || drift == 0 || !r.leaseStarted || r.timeoutNowSent {
		return 0
	}
	return r.confirmedAt + protocols.Time(float64(r.cfg.ElectionTimeout.Min)*(1-drift)/(1+drift))
}
