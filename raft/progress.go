package raft

import "raftzab/protocols"

// A progress is this server's view of one member, which may be the server itself. A candidate uses it to
// count votes. A leader uses it for the "volatile state on leaders" of figure 2.
type progress struct {
	id      protocols.NodeID
	granted bool // the member has granted its vote or PreVote in the current election

	// matchIndex is the last index at which the member's durable log is known to match the leader's log.
	// nextIndex is the index of the next entry to send. For a follower, matchIndex < nextIndex.
	matchIndex uint64
	nextIndex  uint64

	// The field probing is true while the leader does not know where the two logs agree. During this time,
	// nextIndex changes only when the member responds. So the leader does not resend the same entries with
	// every proposal to a server that is down or lagging.
	//
	// When the field is false, nextIndex advances as entries are sent. Up to Config.Window messages can then
	// be in flight.
	probing       bool
	inflight      []inflightMessage // unacknowledged messages, oldest first
	inflightBytes int               // total size of the entries in flight

	ackedRound uint64         // latest round that the member has answered
	heardAt    protocols.Time // time of the member's latest response
	sentCommit uint64         // latest commitIndex sent to the member

	installing        protocols.Snapshot // snapshot that the leader is sending to the member; zero if none
	*snapshotProgress                    // nil until the leader first sends a snapshot
}

// A snapshotProgress tracks a snapshot that the leader is sending to a member. Chunks are pipelined like
// entries.
type snapshotProgress struct {
	received  uint64 // number of bytes that the member has confirmed
	offset    uint64 // number of bytes that the leader has sent
	window    uint64 // maximum number of bytes in flight
	chunkSize uint64 // maximum size of the next chunk, in bytes

	// These fields detect lost chunks; see resendLostChunks. The leader had sent checkOffset bytes of the
	// snapshot when it sent the heartbeat of round checkRound. The response to that heartbeat shows whether
	// those bytes have arrived. If no check is in progress, checkRound is 0.
	checkRound, checkOffset uint64
}

// An inflightMessage is an AppendEntries with entries that is not yet acknowledged.
type inflightMessage struct {
	last  uint64 // index of the message's last entry
	bytes int
}

// reset initializes p for a new leader. The argument last is the leader's last log index. As in figure 2,
// matchIndex is 0 and nextIndex is last+1. The leader's own matchIndex also stays 0 until its no-op entry is
// durable.
func (p *progress) reset(last uint64) {
	*p = progress{id: p.id, nextIndex: last + 1, inflight: p.inflight[:0]}
}

// recordResponse records that the member has answered a message of the given round.
func (p *progress) recordResponse(now protocols.Time, round uint64) {
	p.heardAt, p.ackedRound = now, max(p.ackedRound, round)
}

// recordSent records that a message with entries is in flight. The argument last is the index of its last
// entry.
func (p *progress) recordSent(last uint64, bytes int) {
	p.nextIndex = last + 1
	p.inflight = append(p.inflight, inflightMessage{last, bytes})
	p.inflightBytes += bytes
}

// clearInflight forgets all messages in flight. They have arrived or count as lost.
func (p *progress) clearInflight() { p.inflight, p.inflightBytes = p.inflight[:0], 0 }

// recordSuccess records that the member's log matches the leader's log up to index.
func (p *progress) recordSuccess(index uint64) {
	p.matchIndex = max(p.matchIndex, index)
	n := 0
	for n < len(p.inflight) && p.inflight[n].last <= p.matchIndex {
		p.inflightBytes -= p.inflight[n].bytes
		n++
	}
	if n > 0 {
		p.inflight = p.inflight[:copy(p.inflight, p.inflight[n:])]
	}
	if p.isInstalling() {
		if p.matchIndex < p.installing.At.Index {
			return
		}
		p.installing = protocols.Snapshot{}
	}
	// Probing ends when the member acknowledges the probed position. An older acknowledgement is not enough.
	// Probing also ends if index is 0. The member has then answered a heartbeat that did not test its log
	// (see sendAppendEntries).
	if p.probing && (index+1 >= p.nextIndex || index == 0) || p.nextIndex <= p.matchIndex {
		p.nextIndex, p.probing = p.matchIndex+1, false
		p.clearInflight()
	}
}

// recordRejection records that the logs can agree at most up to index. It reports whether nextIndex has moved
// back. A member that rejects one message also rejects all later messages in flight. These further rejections
// change nothing.
func (p *progress) recordRejection(index uint64) bool {
	next := max(p.matchIndex, index) + 1
	if next >= p.nextIndex {
		return false
	}
	p.nextIndex, p.probing = next, true
	p.clearInflight()
	return true
}

// isStaleRejection reports whether a rejection is out of date. The argument prev is the prevLogIndex of the
// rejected message. While the leader is probing, only the answer to the current probe counts. Otherwise a
// rejection is stale if the member has already acknowledged the index prev.
func (p *progress) isStaleRejection(prev uint64) bool {
	if p.probing {
		return prev+1 != p.nextIndex
	}
	return prev <= p.matchIndex
}

// becomeProbe treats all messages in flight as lost, and starts probing.
func (p *progress) becomeProbe() {
	if p.matchIndex > 0 { // without a known match, nextIndex is still the best guess
		p.nextIndex = p.matchIndex + 1
	}
	p.probing, p.installing = true, protocols.Snapshot{}
	p.clearInflight()
}

// isInstalling reports whether the leader is sending a snapshot to the member.
func (p *progress) isInstalling() bool { return p.installing.At.Index != 0 }

// progressOf returns the progress of the server id, or nil if id is not a member.
func (r *Replica) progressOf(id protocols.NodeID) *progress {
	if i := uint(id) - 1; i < uint(len(r.progress)) && r.progress[i].id == id { // fast path for IDs 1, 2, 3, …
		return &r.progress[i]
	}
	for i := range r.progress {
		if r.progress[i].id == id {
			return &r.progress[i]
		}
	}
	return nil
}

// voterProgress returns the progress of each voter. Only voters count for a majority.
func (r *Replica) voterProgress() []progress { return r.progress[:len(r.members.Voters)] }

// quorumValue returns the greatest value that a majority of the voters has reached. It calls the argument
// valueOf to get the value of each voter.
func (r *Replica) quorumValue(valueOf func(*progress) uint64) uint64 {
	voters := r.voterProgress()
	for i := range voters { // insertion sort, in descending order
		x := valueOf(&voters[i])
		for ; i > 0 && r.scratch[i-1] < x; i-- {
			r.scratch[i] = r.scratch[i-1]
		}
		r.scratch[i] = x
	}
	return r.scratch[r.members.Majority()-1]
}
