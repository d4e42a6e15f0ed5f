package etcdraft

import "go.etcd.io/raft/v3"

// A ticker is the time.Ticker with which a program drives the library. It is zero until it has started.
type ticker struct{ next, interval Time }

// newTicker returns a ticker with a random phase, because real processes never start at the same instant.
func (r *Replica) newTicker(now Time) ticker {
	return ticker{now + 1 + Time(r.rng.Int64N(int64(r.cfg.Heartbeat))), r.cfg.Heartbeat}
}

// fires reports whether a tick is due, and then moves on to the next one. The further ticks of a pause are lost.
func (t *ticker) fires(now Time) bool {
	if t.next == 0 || now < t.next {
		return false
	}
	t.next += (now-t.next)/t.interval*t.interval + t.interval
	return true
}

// tick counts one heartbeat interval. The library would draw its timeout from crypto/rand, so it only counts the ticks of
// a server that does not lead, as its lease needs, and this method decides when that server campaigns.
func (r *Replica) tick(now Time, out *Output) {
	if r.role == raft.StateLeader {
		r.lib.Tick()
		return
	}
	r.lib.TickQuiesced()
	r.ticks++
	if r.isVoter && r.ticks >= r.timeout/r.cfg.Heartbeat {
		r.campaign(now, out)
	}
}
