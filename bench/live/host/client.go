package host

import (
	"net"
	"slices"
	"sync"

	"raftzab/bench"
	"raftzab/bench/live/wire"
)

// These are the limits for one client. The host closes the connection of a client that exceeds a limit.
const (
	maxUnanswered = 1 << 16 // unanswered requests per connection
	maxUnread     = 4 << 20 // bytes of replies that wait to be written to a connection, without payloads
	maxPayloads   = 1 << 28 // bytes of the payloads of these replies
)

// A client is one client connection. It carries one session.
type client struct {
	conn    *net.TCPConn
	number  int    // connection number; starts at 1 whenever the node starts
	session uint32 // session of the first request; set by serveClient

	// The fields unanswered and dirty belong to the event loop.
	unanswered int  // number of unanswered requests, or -1 after the session has ended
	dirty      bool // replies have been queued since the last flush

	ready    chan struct{}
	mu       sync.Mutex
	out      []byte // encoded replies that wait to be written
	payloads int    // bytes of payloads in the field out
}

// serveClient reads a client's requests. Requests that arrive together enter the inbox together.
func (h *host[M]) serveClient(conn *net.TCPConn, number int) {
	c := &client{conn: conn, number: number, ready: make(chan struct{}, 1)}
	done := make(chan struct{})
	h.spawn(func() { c.writeLoop(done) })
	defer close(done)
	r := wire.NewReader(conn, 4<<10)
	var got []request
	for {
		t, body, err := r.Next()
		if err != nil {
			break
		}
		if t != wire.TypeRequest {
			h.log("node %d: a client sends a %v", h.cfg.ID, t)
			break
		}
		req, err := wire.ParseRequest(body)
		if err == nil && c.session == 0 {
			c.session = req.ID.Session
		}
		if err != nil || req.ID.Session != c.session {
			h.log("node %d: session %d: request %d of session %d; %v", h.cfg.ID, c.session, req.ID.Seq, req.ID.Session, err)
			break
		}
		got = append(got, request{client: c, Request: req})
		if !r.Buffered() {
			h.in.request(got...)
			got = got[:0]
		}
	}
	h.in.request(append(got, request{client: c, ended: true})...)
}

// writeLoop sends queued replies until the connection ends.
func (c *client) writeLoop(done chan struct{}) {
	var b []byte
	for {
		select {
		case <-c.ready:
		case <-done:
			return
		}
		c.mu.Lock()
		b, c.out, c.payloads = c.out, b[:0], 0
		c.mu.Unlock()
		if len(b) == 0 {
			continue
		}
		if _, err := c.conn.Write(b); err != nil {
			c.conn.Close() // serveClient notices the closed connection and ends the session
			return
		}
	}
}

// admitRequest reports whether request r may go to the node. If a session has two connections, admitRequest
// closes the older connection. It does not matter which connection delivers a request first. Before it
// replaces a connection, admitRequest calls flush to submit the earlier requests.
func (h *host[M]) admitRequest(r *request, flush func()) bool {
	c, session := r.client, r.ID.Session
	for int(session) >= len(h.sessions) {
		h.sessions = append(h.sessions, nil)
	}
	switch before := h.sessions[session]; {
	case c.unanswered < 0: // endSession or the case below has closed this connection
		return false
	case before == nil:
		h.sessions[session] = c
	case before.number > c.number:
		c.unanswered = -1
		c.conn.Close()
		return false
	case before != c:
		flush()
		h.endSession(before)
		h.sessions[session] = c
	}
	c.unanswered++
	if c.unanswered > maxUnanswered {
		c.conn.Close()
	}
	return true
}

// endSession ends a session whose connection has closed or been replaced. It also drops the session's unsent
// replies. Otherwise the next connection would get replies to requests that it never sent.
func (h *host[M]) endSession(c *client) {
	session := c.session // serveClient sets c.session before it puts a request into the inbox
	if c.unanswered < 0 || session == 0 || int(session) >= len(h.sessions) || h.sessions[session] != c {
		return
	}
	h.node.Forget(session)
	h.node.Replies = slices.DeleteFunc(h.node.Replies, func(r bench.Reply) bool { return r.ID.Session == session })
	h.sessions[session] = nil
	c.unanswered = -1
	c.conn.Close()
}

// queueReplies queues the node's replies on their connections and wakes the writers.
func (h *host[M]) queueReplies() {
	for i := range h.node.Replies {
		r := &h.node.Replies[i]
		var c *client
		if session := r.ID.Session; int(session) < len(h.sessions) {
			c = h.sessions[session]
		}
		if c == nil {
			continue
		}
		c.unanswered--
		c.mu.Lock()
		c.out = wire.AppendFrame(c.out, wire.TypeReply, wire.AppendReply, *r)
		c.payloads += int(r.Size)
		if len(c.out)-c.payloads > maxUnread || c.payloads > maxPayloads {
			c.conn.Close()
		}
		c.mu.Unlock()
		if !c.dirty {
			c.dirty = true
			h.dirtyClients = append(h.dirtyClients, c)
		}
	}
	h.node.Replies = h.node.Replies[:0]
	for i, c := range h.dirtyClients {
		c.dirty = false
		select {
		case c.ready <- struct{}{}:
		default:
		}
		h.dirtyClients[i] = nil
	}
	h.dirtyClients = h.dirtyClients[:0]
}
