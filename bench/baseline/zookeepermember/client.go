package zookeepermember

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"net"
	"time"

	"raftzab/protocols"
)

// A service holds the state of the client port. It supports writes and simple reads, but no watches and no
// authentication.
type service struct {
	serving        bool
	clients        map[int64]*client // connections by session ID
	activeSessions map[int64]int32   // timeouts of the sessions that were active since the last PING
	lastSession    int64             // ID of the last session created on this server
	syncRequest    request           // latest sync request; kept here because a zab.SyncRequest has no body
}

// A client is one client connection.
type client struct {
	output       output
	session      int64 // 0 until the client has requested a session
	timeout      int32 // session timeout in ms
	readOnlyFlag bool  // the client sent a readOnly flag and expects one in the response
	calls        []*call
}

// A call is a client request in progress. Calls are answered in order.
type call struct {
	request
	waits bool // the call waits for its commit, or for the leader's reply to a sync
	id    protocols.RequestID
	reply *reply // result of a write
}

type reply struct {
	zxid   Zxid
	failed code
	body   []byte
}

// acceptClients accepts client connections and reads their packets. Each packet starts with its length, so it
// is read as a jute buffer.
func (m *member) acceptClients(listener net.Listener) error {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			c := &client{output: newOutput()}
			go c.output.sendTo(conn)
			for r := (&reader{from: bufio.NewReader(conn)}); ; {
				packet := r.readBuffer()
				if r.err != nil {
					m.inbox <- func() { m.drop(c) }
					return
				}
				m.inbox <- func() { m.handleClientPacket(c, packet) }
			}
		}()
	}
}

// drop closes the connection of a client. The session remains until it expires.
func (m *member) drop(c *client) {
	c.output.close()
	if m.clients[c.session] == c {
		delete(m.clients, c.session)
	}
}

// setServing starts or stops serving clients. It disconnects all clients when the state changes, because a
// server without a leader must not serve clients.
func (m *member) setServing(active bool) {
	if active == m.serving {
		return
	}
	for _, c := range m.clients {
		c.output.close()
	}
	m.service = service{serving: active, clients: map[int64]*client{}, activeSessions: map[int64]int32{}, lastSession: m.lastSession}
	clear(m.requests)
}

func (m *member) handleClientPacket(c *client, packet []byte) {
	switch {
	case !m.serving || c.session != 0 && m.clients[c.session] != c:
		m.drop(c)
		return
	case c.session == 0:
		m.handleConnect(c, newReader(packet))
		return
	}
	m.activeSessions[c.session] = c.timeout
	if m.leaderState != nil && m.leaderState.sessions[c.session] != nil {
		m.leaderState.renewSession(c.session, c.timeout)
	}
	if len(packet) < 8 {
		m.drop(c)
		return
	}
	r := newReader(packet)
	q := &call{request: request{c.session, r.readInt(), r.readInt(), packet[8:]}}
	c.calls = append(c.calls, q)
	switch q.op {
	case opPing, opExists, opGetData, opGetChildren, opGetChildren2:
	case opSync:
		q.waits, m.syncRequest = true, q.request
		m.lastRequest.Seq++
		q.id = m.lastRequest
		m.replica.Read(m.now(), q.id, protocols.ReadSync, &m.out)
	default:
		q.waits = true
		m.replica.Propose(m.now(), []protocols.Command{m.storeRequest(q.request)}, &m.out)
	}
	m.sendReplies(c)
}

// sendReplies answers the client's calls in order, up to the first call that is still waiting.
func (m *member) sendReplies(c *client) {
	for len(c.calls) > 0 && !c.calls[0].waits {
		q := c.calls[0]
		c.calls = c.calls[1:]
		if q.reply == nil {
			q.reply = m.readTree(&q.request)
		}
		b := appendInt(appendLong(appendInt(nil, q.cxid), packZxid(q.reply.zxid)), int32(q.reply.failed))
		if q.reply.failed == ok {
			b = append(b, q.reply.body...)
		}
		c.output.put(appendBuffer(nil, b))
	}
}

// readTree returns the reply to a read, sync or ping.
func (m *member) readTree(q *request) *reply {
	a := &reply{zxid: m.tree.last}
	if q.op == opPing {
		return a
	}
	path := newReader(q.body).readString()
	n := m.tree.lookup(path)
	switch {
	case q.op == opSync:
		a.body = appendString(nil, path)
	case n == nil:
		a.failed = noNode
	case q.op == opExists:
		a.body = n.appendStat(nil)
	case q.op == opGetData:
		a.body = n.appendStat(appendBuffer(nil, n.data))
	default:
		names := m.tree.childNames(path)
		a.body = appendInt(nil, int32(len(names)))
		for _, name := range names {
			a.body = appendString(a.body, name)
		}
		if q.op == opGetChildren2 {
			a.body = n.appendStat(a.body)
		}
	}
	return a
}

// replyCommitted handles a committed transaction by replying to the client that requested it. It does nothing
// if the client is not connected to this server.
func (m *member) replyCommitted(transaction []byte) {
	r := newReader(transaction)
	h := r.readHeader()
	c := m.clients[h.session]
	if c == nil {
		return
	}
	if h.op == opCreateSession {
		m.sendConnectResponse(c, true)
		return
	}
	for _, q := range c.calls {
		if q.waits && q.cxid == h.cxid && q.op != opSync {
			q.waits, q.reply = false, &reply{zxid: unpackZxid(h.zxid)}
			if h.op == opError {
				q.reply.failed = code(r.readInt())
			} else {
				q.reply.body = m.tree.appendResult(nil, h.op, r)
			}
			break
		}
	}
	m.sendReplies(c)
	if h.op == opCloseSession {
		m.drop(c)
	}
}

// handleSyncReply completes the sync call that the leader has answered.
func (m *member) handleSyncReply(id protocols.RequestID) {
	for _, c := range m.clients {
		for _, q := range c.calls {
			if q.id == id {
				q.waits = false
				m.sendReplies(c)
				return
			}
		}
	}
}

// --- sessions

// handleConnect handles the first packet of a connection. The packet requests a new session, or resumes a
// session that may have begun on another server.
func (m *member) handleConnect(c *client, r *reader) {
	r.readInt() // protocol version
	seen, timeout, id, password := unpackZxid(r.readLong()), r.readInt(), r.readLong(), r.readBuffer()
	if r.err != nil || m.tree.last.Less(seen) { // reject a client that has seen a newer state than this server has
		m.drop(c)
		return
	}
	r.readBool()
	c.timeout, c.session, c.readOnlyFlag = timeout, id, r.err == nil
	if id == 0 {
		if m.lastSession == 0 { // as in ZooKeeper, a session ID consists of server ID, time and counter
			m.lastSession = int64(m.cfg.ID)<<56 | int64(uint64(time.Now().UnixMilli())<<24>>8)
		}
		m.lastSession++
		c.session = m.lastSession
	}
	if old := m.clients[c.session]; old != nil {
		m.drop(old)
	}
	m.clients[c.session] = c
	switch {
	case id == 0:
		m.replica.Propose(m.now(), []protocols.Command{m.storeRequest(request{session: c.session, op: opCreateSession, body: appendInt(nil, timeout)})}, &m.out)
	case !bytes.Equal(password, passwordOf(id)):
		m.sendConnectResponse(c, false)
	case m.leaderState != nil:
		m.sendConnectResponse(c, m.leaderState.sessions[id] != nil)
	default: // ask the leader, because only the leader knows which sessions exist
		p := packet{kind: qpRevalidate, zxid: -1, data: appendInt(appendLong(nil, id), timeout)}
		m.leader.output.put(p.append(nil))
	}
}

// sendConnectResponse informs a client that its session is valid, or that it has expired.
func (m *member) sendConnectResponse(c *client, valid bool) {
	timeout, id, password := c.timeout, c.session, passwordOf(c.session)
	if !valid {
		timeout, id, password = 0, 0, make([]byte, 16)
	}
	b := appendBuffer(appendLong(appendInt(appendInt(nil, 0), timeout), id), password)
	if c.readOnlyFlag {
		b = appendBool(b, false)
	}
	c.output.put(appendBuffer(nil, b))
	if !valid {
		m.drop(c)
	}
}

// revalidate handles a REVALIDATE packet. A leader answers whether the session is valid. A learner passes the
// leader's answer to the client.
func (m *member) revalidate(s *stream, p *packet) error {
	r := newReader(p.data)
	id := r.readLong()
	if s != m.leader {
		valid := m.leaderState != nil && m.leaderState.sessions[id] != nil
		if valid {
			m.leaderState.renewSession(id, r.readInt())
		}
		p.data = appendBool(appendLong(nil, id), valid)
		s.output.put(p.append(nil))
	} else if c := m.clients[id]; c != nil {
		m.sendConnectResponse(c, r.readBool())
	}
	return r.err
}

// takeActiveSessions encodes the sessions that were active since the last PING, and resets the set.
func (m *member) takeActiveSessions() []byte {
	b := []byte{}
	for id, timeout := range m.activeSessions {
		b = appendInt(appendLong(b, id), timeout)
	}
	clear(m.activeSessions)
	return b
}

// passwordOf returns the password of a session. All servers compute the same password: 16 bytes from
// java.util.Random, seeded with the session ID and ZooKeeper's constant.
func passwordOf(session int64) (b []byte) {
	const multiplier, mask = 0x5DEECE66D, 1<<48 - 1
	seed := (uint64(session) ^ 0xB3415C00 ^ multiplier) & mask
	for range 4 {
		seed = (seed*multiplier + 0xB) & mask
		b = binary.LittleEndian.AppendUint32(b, uint32(seed>>16))
	}
	return b
}
