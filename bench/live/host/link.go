package host

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"raftzab/bench/live/socks"
	"raftzab/bench/live/wire"
	"raftzab/protocols"
)

// A link is one node's side of its connection to a peer. It has a send queue and at most one stream. A stream
// is a TCP connection that carries messages in both directions. A node dials at startup, so that later
// messages need not wait for a handshake. The node also dials when it has a message to send and no stream.
//
// A link guarantees the following:
//
//  1. A stream carries messages only after the frames Hello and Welcome. These frames identify the
//     incarnation of each node, which changes with every restart. No message passes from the stream of one
//     incarnation to the stream of another.
//  2. A broken stream is reported once, after all its messages and before any message of the next stream.
//  3. When a stream breaks, the link discards its queue. It also discards new messages until the replica has
//     been notified of the break.
//  4. If both nodes dial at once, the attempt of the node with the greater ID wins. Attempts are numbered, so
//     a late Hello from a canceled attempt is ignored.
type link[M Message] struct {
	h    *host[M]
	peer protocols.NodeID

	pending []queuedMessage[M] // messages of the current batch; only the event loop uses this field

	mu              sync.Mutex
	queue           []queuedMessage[M]
	bytes           int // size of the messages that are queued or being written
	stream          *stream[M]
	attempt         *dialAttempt // this node's attempt in progress, or nil
	attempts        uint64       // number of attempts so far
	unackedBreaks   int          // number of broken streams that the replica has not seen yet
	peerIncarnation uint64       // start time of the peer's newest known process
	staleUpTo       uint64       // number of the peer's last attempt that was accepted or canceled
}

// A queuedMessage is a message that waits to be sent, with its snapshot chunk if it has one.
type queuedMessage[M Message] struct {
	msg   M
	chunk []byte
	size  int // bytes that count for the limit maxQueued
}

// A dialAttempt is an attempt to connect to the peer. It has no timeout. Until the peer responds, TCP
// retransmits the SYN and messages wait in the queue.
type dialAttempt struct {
	ctx    context.Context
	cancel context.CancelFunc
	conn   *net.TCPConn // nil until the TCP handshake completes
	number uint64

	reached  uint64 // the peer's newest known incarnation when the TCP handshake completed
	rejected uint64 // the incarnation that has got Busy because of this attempt, or 0
}

const (
	maxQueued = 64 << 20               // most bytes queued for one peer; a longer queue breaks the stream
	busyRetry = 100 * time.Millisecond // how long to wait for the peer's Hello after a Busy reply

	// A message counts at most maxCounted bytes for the limit maxQueued, because queued payloads and snapshots
	// need no memory of their own. Otherwise Zab could never send a history of a few large values.
	maxCounted = 1 << 10
)

func newLinks[M Message](h *host[M]) []*link[M] {
	var links []*link[M]
	for id := range h.cfg.Peers {
		for int(id) >= len(links) {
			links = append(links, nil)
		}
		if id != h.cfg.ID {
			links[id] = &link[M]{h: h, peer: id}
		}
	}
	return links
}

// sendPending moves the pending messages to the queue. It then wakes the stream's writer, or dials if necessary.
func (l *link[M]) sendPending() {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.unackedBreaks > 0: // the messages were meant for the broken stream: drop them
	case l.stream == nil && l.attempt == nil:
		l.enqueue()
		l.startAttempt()
	default:
		l.enqueue()
		if l.bytes > maxQueued {
			l.h.log("node %d: %d bytes wait for node %d: the stream breaks", l.h.cfg.ID, l.bytes, l.peer)
			if l.stream != nil {
				l.stream.conn.Close() // the stream's reader reports the break
			} else {
				l.reportBreak() // the attempt continues
			}
		} else if l.stream != nil {
			l.stream.wake()
		}
	}
	clear(l.pending)
	l.pending = l.pending[:0]
}

func (l *link[M]) enqueue() {
	for i := range l.pending {
		l.bytes += l.pending[i].size
	}
	l.queue = append(l.queue, l.pending...)
}

// reportBreak drops the queue and notifies the replica of the break. The caller holds l.mu.
func (l *link[M]) reportBreak() {
	clear(l.queue)
	l.queue, l.bytes = l.queue[:0], 0
	l.unackedBreaks++
	l.h.in.arrive(arrival[M]{from: l.peer, disconnected: true})
}

// ackDisconnect records that the replica is being notified of a break. Messages that the replica sends from
// now on go to the next stream.
func (l *link[M]) ackDisconnect() {
	clear(l.pending)
	l.pending = l.pending[:0]
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unackedBreaks--
}

// --- dialing

// connect dials the peer before there is a message to send. It does nothing if a stream or an attempt exists.
func (l *link[M]) connect() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stream == nil && l.attempt == nil {
		l.startAttempt()
	}
}

// startAttempt starts a connection attempt. The caller holds l.mu.
func (l *link[M]) startAttempt() {
	l.attempts++
	c := &dialAttempt{number: l.attempts}
	c.ctx, c.cancel = context.WithCancel(l.h.ctx)
	l.attempt = c
	l.h.spawn(func() { l.dial(c) })
}

// dial connects and performs the handshake. On success it runs the stream until the stream breaks.
func (l *link[M]) dial(c *dialAttempt) {
	defer c.cancel()
	own, at := l.h.cfg.Peers[l.h.cfg.ID].Addr(), l.h.cfg.Peers[l.peer]
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: own.AsSlice(), Zone: own.Zone()}, KeepAlive: -1}
	var conn net.Conn
	for {
		var err error
		conn, err = socks.Dial(c.ctx, dialer, l.h.cfg.Proxy, at)
		if err == nil {
			break
		}
		if timeout := net.Error(nil); c.ctx.Err() == nil && errors.As(err, &timeout) && timeout.Timeout() {
			continue // the kernel's connect timed out; try again
		}
		l.attemptFailed(c)
		return
	}
	tcp := conn.(*net.TCPConn)
	if !l.h.closeOnShutdown(tcp) {
		return
	}
	defer l.h.closeNow(tcp)
	if !l.setConn(c, tcp) {
		return
	}
	r := wire.NewReader(tcp, streamBuffer)
	hello := wire.Hello{From: l.h.cfg.ID, Life: l.h.incarnation, Call: c.number}
	if _, err := tcp.Write(wire.AppendFrame(nil, wire.TypeHello, wire.AppendHello, hello)); err != nil {
		l.attemptFailed(c)
		return
	}
	switch t, body, err := r.Next(); {
	case err == nil && t == wire.TypeBusy:
		l.retryAfterBusy(c)
	case err == nil && t == wire.TypeWelcome:
		if w, err := wire.ParseWelcome(body); err != nil {
			l.attemptFailed(c)
		} else if s := l.handleWelcome(c, w); s != nil {
			s.readLoop(r)
		}
	default:
		l.attemptFailed(c)
	}
}

// setConn records that the TCP handshake has completed. It returns false if the attempt was canceled.
func (l *link[M]) setConn(c *dialAttempt, conn *net.TCPConn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.attempt != c {
		return false
	}
	c.conn, c.reached = conn, l.peerIncarnation
	return true
}

// attemptFailed ends a connection attempt after the peer has refused it or has died. If the queue is empty,
// no message is lost, so the replica is not notified.
func (l *link[M]) attemptFailed(c *dialAttempt) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.attempt == c && l.h.ctx.Err() == nil {
		l.attempt = nil
		if len(l.queue) > 0 {
			l.reportBreak()
		}
	}
}

// retryAfterBusy handles a Busy reply, which means that the peer has dialed too. The peer's Hello should
// arrive at once and cancel the attempt c. If no Hello arrives within busyRetry, this node dials again.
func (l *link[M]) retryAfterBusy(c *dialAttempt) {
	select {
	case <-time.After(busyRetry):
	case <-c.ctx.Done():
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.attempt == c && l.h.ctx.Err() == nil {
		l.startAttempt()
	}
}

// handleWelcome turns an attempt into a stream. It returns nil if the attempt was canceled or the Welcome is
// stale.
func (l *link[M]) handleWelcome(c *dialAttempt, w wire.Welcome) *stream[M] {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.attempt != c {
		return nil
	}
	l.attempt = nil
	if w.Life < l.peerIncarnation { // the peer has restarted since it sent this Welcome
		l.reportBreak()
		return nil
	}
	l.peerIncarnation, l.staleUpTo = w.Life, w.Calls
	l.stream = newStream(l, c.conn)
	return l.stream
}

// --- accepting

// servePeer serves a connection that another node has opened, until the connection ends.
func (h *host[M]) servePeer(conn *net.TCPConn) {
	r := wire.NewReader(conn, streamBuffer)
	t, body, err := r.Next()
	if err != nil || t != wire.TypeHello {
		return
	}
	hello, err := wire.ParseHello(body)
	if err != nil || int(hello.From) >= len(h.links) || h.links[hello.From] == nil {
		h.log("node %d: a stranger says hello: node %d, %v", h.cfg.ID, hello.From, err)
		return
	}
	l := h.links[hello.From]
	s, busy := l.handleHello(hello, conn)
	switch {
	case busy:
		conn.Write(wire.AppendFrame(nil, wire.TypeBusy, nil, 0))
	case s != nil:
		s.readLoop(r)
	}
}

// handleHello decides whether to accept a peer's connection. It returns the new stream, or nil. The result
// busy is true if this node's own attempt wins. Before handleHello accepts a connection, it closes the
// previous stream and waits until that stream has ended.
func (l *link[M]) handleHello(hello wire.Hello, conn *net.TCPConn) (s *stream[M], busy bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isStale(hello) {
		return nil, false
	}
	if l.ownAttemptWins(hello) {
		return nil, true
	}
	l.cancelAttempt()
	l.peerIncarnation, l.staleUpTo = hello.Life, hello.Call
	for l.stream != nil {
		old := l.stream
		old.conn.Close()
		l.mu.Unlock()
		<-old.done
		l.mu.Lock()
		if l.peerIncarnation != hello.Life || l.staleUpTo != hello.Call {
			return nil, false // the peer has dialed again meanwhile
		}
	}
	if l.ownAttemptWins(hello) { // this node may have started a new attempt meanwhile
		return nil, true
	}
	l.cancelAttempt()
	l.stream = newStream(l, conn)
	welcome := wire.Welcome{Life: l.h.incarnation, Calls: l.attempts}
	l.stream.first = wire.AppendFrame(nil, wire.TypeWelcome, wire.AppendWelcome, welcome)
	return l.stream, false
}

// ownAttemptWins reports whether this node's attempt takes priority over the peer's Hello. This node must
// have the greater ID, and its attempt must have connected to the same process that sent the Hello. The peer
// then accepts this node's attempt and cancels its own attempt.
//
// An incarnation that is new to this node may have started after the attempt had connected. The two nodes' clocks cannot
// decide that, because they may be on different hosts. Such a peer gets Busy once, and wins if it has to dial again.
func (l *link[M]) ownAttemptWins(hello wire.Hello) bool {
	c := l.attempt
	if c == nil || c.conn == nil || l.h.cfg.ID < l.peer {
		return false
	}
	wins := hello.Life == c.reached || hello.Life != c.rejected
	c.rejected = hello.Life
	return wins
}

// cancelAttempt cancels this node's attempt if one is in progress.
func (l *link[M]) cancelAttempt() {
	if l.attempt != nil {
		l.attempt.cancel()
		if l.attempt.conn != nil {
			l.attempt.conn.Close()
		}
		l.attempt = nil
	}
}

// isStale reports whether a Hello is out of date. Either the peer has restarted since it sent the Hello, or
// the attempt was already accepted or canceled.
func (l *link[M]) isStale(hello wire.Hello) bool {
	return hello.Life < l.peerIncarnation || hello.Life == l.peerIncarnation && hello.Call <= l.staleUpTo
}
