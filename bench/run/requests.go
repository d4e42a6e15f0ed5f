package run

import (
	"cmp"
	"slices"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/bench/kv"
	"raftzab/protocols"
)

// A requestSender sends the single operations that a scenario lists as [[request]]. Each operation is sent
// once and never retried. The sender uses one session for each server.
type requestSender struct {
	baseMeter
	pending  []Request // requests not yet sent, sorted by time
	reserved uint32    // upper bound of the sessions and keys that other clients use
	seq      []uint32  // last sequence number that was sent to each server
}

func (q *requestSender) reset(h *trialHandler) bool {
	s := &h.cell.Settings
	*q = requestSender{pending: slices.Clone(s.Requests)}
	slices.SortStableFunc(q.pending, func(a, b Request) int { return cmp.Compare(a.At, b.At) })
	if len(q.pending) == 0 {
		return false
	}
	q.seq = make([]uint32, s.serverCount()+1)
	failsDisk := slices.ContainsFunc(s.Faults, func(f FaultSpec) bool { return f.Fail }) // a probe writes once to cause the fsync
	if h.probed || failsDisk || s.Staged() || s.ChangesMembers() || s.Workload.Clients > 0 {
		all := s.workloadConfig(h.failover.protocol)
		q.reserved = max(all.Sessions(), all.Limit(), 2*uint32(s.Cluster.Voters))
	}
	return true
}

// wake sends the requests that are due, and returns the time of its next call. A request for the leader waits
// until there is a leader.
func (q *requestSender) wake(now Time) (next Time) {
	h := q.trial
	for len(q.pending) > 0 {
		r := &q.pending[0]
		if at := h.base + r.At.Time(); at > now {
			return at
		}
		to := r.To.Node
		if r.To.Who == fault.Leader {
			to = h.currentLeader()
		}
		if to == protocols.None {
			return now + pollInterval
		}
		q.seq[to]++
		command := protocols.Command{ID: protocols.RequestID{Session: q.reserved + uint32(to), Seq: q.seq[to]}, Key: q.reserved + uint32(cmp.Or(r.Key, 1)), Size: 8, Op: kv.Get}
		if r.Write > 0 {
			command.Op, command.Value = kv.Put, uint64(r.Write)
		}
		h.submit(now, to, bench.Request{Command: command, Mode: protocols.ReadMode(max(0, slices.Index(readModes[:], r.Read)))})
		q.pending = q.pending[1:]
	}
	return 0
}

// owns reports whether the request with the given ID came from this sender.
func (q *requestSender) owns(id protocols.RequestID) bool {
	return q.seq != nil && id.Session > q.reserved
}
