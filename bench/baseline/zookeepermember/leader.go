package zookeepermember

import (
	"time"

	"raftzab/protocols"
)

// A leaderState holds the state that only a leader has: the uncommitted changes and the expiry time of each
// session.
type leaderState struct {
	pending  *tree
	proposed Zxid
	sessions map[int64]*session
}

type session struct {
	timeout time.Duration
	expires time.Time
}

// newLeaderState returns the state of a new leader, based on the committed tree t. It restarts the timeout of
// every session.
func newLeaderState(t *tree) *leaderState {
	l := &leaderState{pending: t.layer(), sessions: map[int64]*session{}}
	for id, timeout := range t.sessions {
		l.renewSession(id, timeout)
	}
	return l
}

// renewSession restarts the timeout of a session. It adds the session if the session is new.
func (l *leaderState) renewSession(id int64, timeout int32) {
	limit := time.Duration(timeout) * time.Millisecond
	l.sessions[id] = &session{limit, time.Now().Add(limit)}
}

// dropCommitted empties l.pending once all proposed changes are committed in t.
func (l *leaderState) dropCommitted(t *tree) {
	if !t.last.Less(l.proposed) && len(l.pending.nodes) > 0 {
		l.pending = t.layer()
	}
}

// storeRequest stores a request until the replica forwards or proposes it. It returns a placeholder command
// that identifies the request.
func (m *member) storeRequest(q request) protocols.Command {
	m.lastRequest.Session, m.lastRequest.Seq = 1, m.lastRequest.Seq+1
	m.requests[m.lastRequest] = q
	return protocols.Command{ID: m.lastRequest, Op: placeholderCommand.Op}
}

func (m *member) takeRequest(id protocols.RequestID) request {
	q := m.requests[id]
	delete(m.requests, id)
	return q
}

// buildTransaction creates the transaction for a request, after the replica has assigned a zxid to the
// request.
func (m *member) buildTransaction(at Zxid, q request) {
	l := m.leaderState
	h := header{q.session, q.cxid, packZxid(at), time.Now().UnixMilli(), opError}
	body := appendInt(nil, int32(sessionExpired))
	if l.sessions[q.session] != nil || q.op == opCreateSession || q.op == opCloseSession {
		h.op, body = l.pending.prepare(&q)
	}
	switch h.op {
	case opCreateSession:
		l.renewSession(q.session, newReader(body).readInt())
	case opCloseSession:
		delete(l.sessions, q.session)
	}
	m.transactions[at] = append(h.bytes(), body...)
	l.pending.apply(m.transactions[at])
	l.proposed = at
}

// expireSessions proposes to close the sessions whose timeout has passed.
func (m *member) expireSessions() {
	if m.leaderState == nil {
		return
	}
	var commands []protocols.Command
	for id, s := range m.leaderState.sessions {
		if time.Now().After(s.expires) {
			commands = append(commands, m.storeRequest(request{session: id, op: opCloseSession}))
		}
	}
	if len(commands) > 0 {
		m.replica.Propose(m.now(), commands, &m.out)
	}
}

// renewSessions restarts the timeouts of the sessions that a learner lists in its reply to PING.
func (m *member) renewSessions(active []byte) {
	for r := newReader(active); m.leaderState != nil; {
		id, timeout := r.readLong(), r.readInt()
		if r.err != nil {
			return
		}
		if m.leaderState.sessions[id] != nil {
			m.leaderState.renewSession(id, timeout)
		}
	}
}
