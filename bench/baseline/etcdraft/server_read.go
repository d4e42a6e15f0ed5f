package etcdraft

import (
	"bytes"
	"encoding/binary"
	"slices"

	"go.etcd.io/raft/v3"

	"raftzab/protocols"
)

// A serverReads holds the reads of a Server. As in Read.LinearizableReadLoop, one batch of linearizable reads asks for a read
// index and waits until that index is applied. The reads that arrive meanwhile form the next batch.
type serverReads struct {
	next, batch []protocols.RequestID
	permitted   []protocols.ReadState // they wait only for the lock of the backend

	process uint64 // random; it distinguishes the requests of this process from all others
	batches uint32
	context []byte // begins the context of each request of the batch
	asked   uint32 // number of these requests
	askedIn uint64 // term of the last committed entry at the last request
	index   uint64 // read index of the batch, or 0

	retryAt, giveUpAt Time
}

// isUnconfirmed reports whether a batch waits for its read index.
func (q *serverReads) isUnconfirmed() bool { return len(q.batch) > 0 && q.index == 0 }

func (q *serverReads) wakeAt() Time {
	if !q.isUnconfirmed() {
		return 0
	}
	return min(q.retryAt, q.giveUpAt)
}

// confirm takes the answer to any request of the batch.
func (q *serverReads) confirm(states []raft.ReadState) {
	for _, state := range states {
		if q.isUnconfirmed() && bytes.HasPrefix(state.RequestCtx, q.context) {
			q.index = state.Index
		}
	}
}

// Read accepts ReadIndex and ReadLocal at any server, which etcd calls linearizable and serializable. etcd has no mode
// ReadLeader. Here it is a serializable read that only a server in the role of the leader answers.
func (s *Server) Read(now Time, id protocols.RequestID, mode protocols.ReadMode, out *Output) {
	switch q := &s.reads; {
	case s.disk.isRestarting(), s.cfg.RequireLeader && s.r.leader == protocols.None:
		out.Refused = append(out.Refused, protocols.Refusal{ID: id})
	case mode == protocols.ReadLocal, mode == protocols.ReadLeader && s.r.role == raft.StateLeader:
		q.permitted = append(q.permitted, protocols.ReadState{ID: id})
	case mode == protocols.ReadIndex:
		q.next = append(q.next, id)
	default:
		out.Refused = append(out.Refused, protocols.Refusal{ID: id, Leader: s.r.leader})
	}
	s.loop(now, out)
}

// serveReads ends the batch if its index is applied, begins the next one, and answers what the backend allows.
func (s *Server) serveReads(now Time, out *Output) {
	r, q := s.r, &s.reads
	if q.index != 0 && q.index <= r.delivered {
		for _, id := range q.batch {
			q.permitted = append(q.permitted, protocols.ReadState{ID: id, At: r.entryID(q.index)})
		}
		q.batch, q.index = q.batch[:0], 0
	}
	switch {
	case len(q.batch) == 0 && len(q.next) > 0:
		q.batch, q.next = q.next, q.batch
		q.batches++
		q.context = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, q.process), q.batches)
		q.giveUpAt = now + s.cfg.RequestTimeout
		s.askReadIndex(now)
	case q.isUnconfirmed() && q.askedIn != r.entryID(r.commit).Epoch: // the first commit of a term
		s.askReadIndex(now)
	}
	if !s.disk.committing {
		out.Reads = append(out.Reads, q.permitted...)
		q.permitted = q.permitted[:0]
	}
}

// askReadIndex sends a request for the batch. A leader waits for the first commit of its term, as the library does unless
// there is only one voter.
func (s *Server) askReadIndex(now Time) {
	r, q := s.r, &s.reads
	q.asked++
	q.askedIn, q.retryAt = r.entryID(r.commit).Epoch, now+readRetry
	if r.role != raft.StateLeader || r.activeTerm == r.term {
		r.lib.ReadIndex(binary.BigEndian.AppendUint32(slices.Clip(q.context), q.asked))
	}
}

// wakeReads repeats the request of the batch, or gives it up.
func (s *Server) wakeReads(now Time, out *Output) {
	switch q := &s.reads; {
	case now >= q.giveUpAt:
		s.failUnconfirmedReads(out)
	case q.isUnconfirmed() && now >= q.retryAt:
		s.askReadIndex(now)
	}
}

// failUnconfirmedReads refuses the batch if it has no read index yet, as after ErrLeaderChanged and ErrTimeout.
func (s *Server) failUnconfirmedReads(out *Output) {
	q := &s.reads
	if !q.isUnconfirmed() {
		return
	}
	for _, id := range q.batch {
		out.Refused = append(out.Refused, protocols.Refusal{ID: id, Leader: s.r.leader})
	}
	q.batch = q.batch[:0]
}
