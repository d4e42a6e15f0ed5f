package etcdraft

import (
	"encoding/binary"

	"go.etcd.io/raft/v3"

	"raftzab/protocols"
)

// A readQueue holds a leader's reads of mode ReadIndex. As in etcd's server, only one request for a read index
// is in progress. All reads that arrive meanwhile share the next request.
type readQueue struct {
	ids     []protocols.RequestID // in order of arrival
	asked   int                   // number of reads that the request in progress covers
	request uint64                // number of the latest request
}

// Read permits ReadLocal on any server and ReadLeader on a leader. A leader permits ReadIndex when a majority
// has confirmed its leadership. All other reads are refused.
func (r *Replica) Read(now Time, id protocols.RequestID, mode protocols.ReadMode, out *Output) {
	switch leads := r.role == raft.StateLeader; {
	case mode == protocols.ReadLocal, mode == protocols.ReadLeader && leads:
		out.Reads = append(out.Reads, protocols.ReadState{ID: id})
	case mode == protocols.ReadIndex && leads:
		r.reads.ids = append(r.reads.ids, id)
		r.requestReadIndex()
	default:
		out.Refused = append(out.Refused, protocols.Refusal{ID: id, Leader: r.leader})
	}
	r.handleReady(now, false, out)
}

// requestReadIndex asks the library for a read index if reads wait for one, and reports whether it did so.
//
// The leader must have committed an entry of its term. The library does not check this for a single voter,
// but that voter has lost its commit index in a restart.
func (r *Replica) requestReadIndex() bool {
	q := &r.reads
	if q.asked > 0 || len(q.ids) == 0 || r.activeTerm != r.term {
		return false
	}
	if r.lib.BasicStatus().RaftState != raft.StateLeader { // r.role may be out of date during a long fsync
		return false
	}
	q.asked = len(q.ids)
	q.request++
	r.lib.ReadIndex(binary.BigEndian.AppendUint64(nil, q.request))
	return true
}

// permitReads permits the reads for which the library has returned a read index.
func (r *Replica) permitReads(states []raft.ReadState, out *Output) {
	q := &r.reads
	for _, s := range states {
		if binary.BigEndian.Uint64(s.RequestCtx) != q.request {
			continue // the request is from an earlier term
		}
		for _, id := range q.ids[:q.asked] {
			out.Reads = append(out.Reads, protocols.ReadState{ID: id, At: r.entryID(s.Index)})
		}
		q.ids, q.asked = append(q.ids[:0], q.ids[q.asked:]...), 0
	}
}
