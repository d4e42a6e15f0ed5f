package etcdraft

import (
	"bytes"
	"encoding/binary"

	"go.etcd.io/raft/v3"

	"raftzab/protocols"
)

// A readQueue holds the reads of mode ReadIndex. As in etcd's server, only one request for a read index
// is in progress. All reads that arrive meanwhile share the next request.
type readQueue struct {
	ids     []protocols.RequestID // in order of arrival
	asked   int                   // number of reads that the request in progress covers
	request uint64                // number of the latest request
	context []byte                // identifies that request in messages
	retryAt Time                  // when a follower repeats that request
	index   uint64                // its result, or 0
}

// readRetry is the time after which etcd's server repeats a request for a read index.
const readRetry = Time(500_000_000)

// Read permits ReadLocal on any server and ReadLeader on a leader. A leader permits ReadIndex when a majority
// has confirmed its leadership. With Config.Forward, other servers ask the leader. All other reads are refused.
func (r *Replica) Read(now Time, id protocols.RequestID, mode protocols.ReadMode, out *Output) {
	switch leads := r.role == raft.StateLeader; {
	case mode == protocols.ReadLocal, mode == protocols.ReadLeader && leads:
		out.Reads = append(out.Reads, protocols.ReadState{ID: id})
	case mode == protocols.ReadIndex && (leads || r.cfg.Forward):
		r.reads.ids = append(r.reads.ids, id)
		r.requestReadIndex(now)
	default:
		out.Refused = append(out.Refused, protocols.Refusal{ID: id, Leader: r.leader})
	}
	r.handleReady(now, false, out)
}

// requestReadIndex asks the library for a read index if reads wait for one, and reports whether it did so.
//
// The leader must have committed an entry of its term. The library does not check this for a single voter,
// but that voter has lost its commit index in a restart.
func (r *Replica) requestReadIndex(now Time) bool {
	q := &r.reads
	forwards := r.cfg.Forward && r.role != raft.StateLeader
	switch {
	case len(q.ids) == 0, q.asked > 0 && (!forwards || q.index > 0 || now < q.retryAt):
		return false
	case !forwards && (r.activeTerm != r.term || r.lib.BasicStatus().RaftState != raft.StateLeader): // r.role may be out of date during a long fsync
		return false
	}
	q.request++
	q.asked, q.retryAt, q.context = len(q.ids), now+readRetry, binary.BigEndian.AppendUint64(nil, q.request)
	if forwards { // other servers use the same numbers, and so did this server before a restart
		q.context = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint16(q.context, uint16(r.cfg.ID)), uint64(now))
	}
	r.lib.ReadIndex(q.context)
	return true
}

// permitReads permits the reads for which the library has returned a read index, once this server has committed it.
func (r *Replica) permitReads(states []raft.ReadState, out *Output) {
	q := &r.reads
	for _, s := range states {
		if q.asked > 0 && bytes.Equal(s.RequestCtx, q.context) {
			q.index = s.Index
		}
	}
	if q.index == 0 || q.index > r.commit {
		return
	}
	for _, id := range q.ids[:q.asked] {
		out.Reads = append(out.Reads, protocols.ReadState{ID: id, At: r.entryID(q.index)})
	}
	q.ids, q.asked, q.index = append(q.ids[:0], q.ids[q.asked:]...), 0, 0
}

// abandon gives up all requests of clients.
func (r *Replica) abandon(out *Output) {
	out.Abandoned = true
	r.reads.ids, r.reads.asked, r.reads.index = r.reads.ids[:0], 0, 0
}
