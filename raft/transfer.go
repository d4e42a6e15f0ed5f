package raft

import "raftzab/protocols"

var _ protocols.Transferrer[Message] = (*Replica)(nil)

// Transfer transfers the leadership to another voter (dissertation 3.10). The leader stops accepting
// proposals, brings the target's log up to date, and sends TimeoutNow. If the transfer takes longer than an
// election timeout, the leader aborts it.
//
// A new transfer replaces a pending one, because the first target may be down. A transfer to the leader
// itself only cancels the pending transfer.
func (r *Replica) Transfer(now protocols.Time, to protocols.NodeID, out *Output) {
	switch {
	case r.role != protocols.Leader || !r.members.IsVoter(to) || to == r.transferee:
	case to == r.cfg.ID:
		r.transferee = protocols.None
	default:
		r.transferee, r.transferDeadline, r.timeoutNowPending = to, now+r.cfg.ElectionTimeout.Max, true
		r.maybeSendTimeoutNow(out)
	}
	r.setWake(out)
}

// maybeSendTimeoutNow sends TimeoutNow if the transferee has the whole log. The leader then has no lease for
// the rest of its term, because the message may arrive late.
func (r *Replica) maybeSendTimeoutNow(out *Output) {
	if r.transferee == protocols.None || !r.timeoutNowPending {
		return
	}
	if p := r.progressOf(r.transferee); p.matchIndex == r.log.Last().Index {
		r.timeoutNowPending, r.timeoutNowSent = false, true
		out.Send(p.id, Message{Type: TimeoutNow, Term: r.currentTerm})
	}
}

// handleTimeoutNow starts an election at once, without PreVote.
func (r *Replica) handleTimeoutNow(now protocols.Time, from protocols.NodeID, m *Message, out *Output) {
	if m.Term == r.currentTerm && from == r.leader && r.role == protocols.Follower {
		r.campaign(now, true, out)
	}
}
