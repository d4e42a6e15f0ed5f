package zookeeper

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"raftzab/bench"
	"raftzab/bench/internal/clientconn"
	"raftzab/bench/internal/znode"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

const (
	sessionTimeout = 10 * time.Second // longer than any restart of a server
	queueLength    = 1024             // maximum number of requests that wait to be sent
)

// A session is one client's go-zookeeper/zk connection. It always connects to the same server.
//
// Submitting a request never blocks. If there is no connection, the session refuses the request at once, where
// the library would queue it. Only the first attempt to connect makes requests wait, as in package clientconn.
//
// The library's calls block, so each request has its own goroutine. A request starts only after the previous
// request has been written to the socket. So requests stay in order, although many can be in flight.
//
// The session also knows whether a failed request was sent. The outcome of a sent request is unknown. A
// request that was not sent had no effect.
type session struct {
	node    protocols.NodeID
	in      *inbox
	client  *zk.Conn
	server  *pinnedProvider
	queue   chan *pendingRequest
	up      atomic.Bool                    // the server has accepted the session
	sending atomic.Pointer[pendingRequest] // request that the library has not yet fully written

	opened     chan struct{} // closed when the first attempt to connect has ended
	endOpening func()        // closes it, once

	serverLines func(protocols.Configuration) []string

	// The field generation counts the calls of dropPending. Replies to requests of an older generation are
	// dropped. Only the goroutine of Run uses this field.
	generation uint32
}

// A pendingRequest is a request that has been submitted to a session.
type pendingRequest struct {
	session    *session
	generation uint32 // session.generation when the request was submitted
	request    bench.Request
	packets    int           // number of packets still to write; used only by trackedConn.Write
	begun      atomic.Bool   // some bytes of the request may have been written
	syncSent   chan struct{} // closed when the first packet of a sync read has been written; nil for other requests
	written    chan struct{} // closed when all packets have been written
	done       chan struct{} // closed when the library call has returned and the reply is queued
	finished   atomic.Bool
}

// A dialer opens a connection to one particular server.
type dialer func(timeout time.Duration) (net.Conn, error)

func newSession(node protocols.NodeID, dial dialer, redialer *redialer, in *inbox) (*session, error) {
	s := &session{node: node, in: in, queue: make(chan *pendingRequest, queueLength), opened: make(chan struct{})}
	s.endOpening = sync.OnceFunc(func() { close(s.opened) })
	if redialer.isBlocked() { // the server refuses the other sessions too
		s.endOpening()
	}
	s.server = &pinnedProvider{open: dial, redialer: redialer, session: s}
	var err error
	s.client, err = s.server.connect(s.onEvent)
	if err != nil {
		return nil, fmt.Errorf("zookeeper: a client of server %d: %w", node, err)
	}
	go s.sendLoop()
	return s, nil
}

// submit queues or refuses a request. It does not block.
func (s *session) submit(r bench.Request) {
	a := &pendingRequest{session: s, generation: s.generation, request: r, packets: 1, written: make(chan struct{}), done: make(chan struct{})}
	if r.Op == kv.Get && r.Mode == protocols.ReadSync {
		a.packets, a.syncSent = 2, make(chan struct{})
	}
	if s.isOpened() && !s.up.Load() {
		a.finish(bench.Reply{Outcome: bench.Refused})
		return
	}
	select {
	case s.queue <- a:
	default:
		a.finish(bench.Reply{Outcome: bench.Refused})
	}
}

func (s *session) isOpened() bool {
	select {
	case <-s.opened:
		return true
	default:
		return false
	}
}

// sendLoop passes the queued requests to the library, one at a time.
func (s *session) sendLoop() {
	before := make(chan struct{}) // done channel of the previous request
	close(before)
	<-s.opened
	for a := range s.queue {
		s.sending.Store(a)
		// The method onEvent clears s.up and then loads s.sending. This loop uses the opposite order, so at least
		// one of the two notices a lost connection and finishes the request.
		if !s.up.Load() {
			s.sending.Store(nil)
			a.finish(bench.Reply{Outcome: bench.Refused})
			continue
		}
		go a.execute(before)
		before = a.done
		select {
		case <-a.written:
		case <-a.done:
		}
		s.sending.Store(nil)
	}
}

// onEvent tracks the state of the library's connection.
func (s *session) onEvent(e zk.Event) {
	if e.State == zk.StateHasSession {
		s.up.Store(true)
		s.endOpening()
		s.server.redialer.unblock()
		return
	}
	if e.State == zk.StateDisconnected {
		s.endOpening()
	}
	if e.Type != zk.EventSession || !s.up.Swap(false) {
		return
	}
	s.server.redialer.block()
	// The library itself fails the requests in flight. But if it has not begun to write a request, it sends
	// that request on the next connection. So report the outcome of the current request as unknown.
	if a := s.sending.Load(); a != nil {
		a.finish(bench.Reply{Outcome: bench.Unknown})
	}
	s.refuseQueued()
}

func (s *session) refuseQueued() {
	for {
		select {
		case a := <-s.queue:
			if a == nil {
				return // the queue is closed
			}
			a.finish(bench.Reply{Outcome: bench.Refused})
		default:
			return
		}
	}
}

// execute performs the request and sends its reply. The server responds in request order, but the requests'
// goroutines may wake in any order. So execute waits for the previous request before it sends the reply.
func (a *pendingRequest) execute(before <-chan struct{}) {
	defer close(a.done)
	r, err := a.call()
	<-before
	if err == nil {
		a.finish(r)
	} else if a.begun.Load() {
		a.finish(bench.Reply{Outcome: bench.Unknown})
	} else {
		a.finish(bench.Reply{Outcome: bench.Refused})
	}
}

func (a *pendingRequest) call() (bench.Reply, error) {
	if change, ok := a.request.Change(); ok {
		return a.session.reconfig(change.To)
	}
	if a.syncSent != nil {
		return a.readAfterSync()
	}
	return znode.Do(a.session.client, &a.request)
}

// readAfterSync sends the read directly behind its sync, because the server keeps their order. Waiting for the sync's reply
// would hold back all later requests of the session for a round trip to the leader.
func (a *pendingRequest) readAfterSync() (bench.Reply, error) {
	var syncErr error
	synced := make(chan struct{})
	go func() {
		defer close(synced)
		_, syncErr = a.session.client.Sync(znode.Path(a.request.Key))
	}()
	select {
	case <-a.syncSent:
	case <-synced:
		if syncErr != nil {
			return bench.Reply{}, syncErr
		}
	}
	local := a.request
	local.Mode = protocols.ReadLocal
	reply, err := znode.Do(a.session.client, &local)
	<-synced
	return reply, cmp.Or(syncErr, err)
}

// finish sends the reply, unless the request already has one.
func (a *pendingRequest) finish(r bench.Reply) {
	if a.finished.Swap(true) {
		return
	}
	r.ID, r.Node = a.request.ID, a.session.node
	a.session.in.put(inboxEvent{isReply: true, session: a.session, generation: a.generation, reply: r})
}

// dropPending discards the requests that wait, and the replies to those in flight.
func (s *session) dropPending() {
	s.generation++
	s.refuseQueued()
}

// close closes the session and stops the library's goroutines. It waits at most a second for the server's
// answer.
func (s *session) close() {
	s.server.closed.Store(true)
	s.up.Store(false)
	s.endOpening()
	s.client.Close()
	s.server.disconnect()
	close(s.queue)
}

// A pinnedProvider is a zk.HostProvider that always returns the same server. With the default provider, the
// library sleeps for a second whenever all servers have failed once. An experiment would wrongly measure this
// sleep as an outage.
type pinnedProvider struct {
	open     dialer
	redialer *redialer // shared by all sessions of the server
	session  *session  // nil for a client whose requests are not tracked
	closed   atomic.Bool
	last     time.Time // time of the last dial; used only by the library's loop

	mu   sync.Mutex
	conn net.Conn
}

// connect creates the library's client. The optional callback onEvent receives the connection's events.
func (p *pinnedProvider) connect(onEvent zk.EventCallback) (*zk.Conn, error) {
	c, _, err := zk.Connect([]string{placeholderHost}, sessionTimeout, zk.WithHostProvider(p), zk.WithDialer(p.dial),
		zk.WithEventCallback(onEvent), zk.WithLogger(znode.Quiet{}), zk.WithLogInfo(false))
	return c, err
}

// placeholderHost is a dummy server name. The library requires a name, but only passes it to the dialer.
const placeholderHost = "pinned"

func (p *pinnedProvider) Init([]string) error { return nil }
func (p *pinnedProvider) Len() int            { return 1 }
func (p *pinnedProvider) Connected()          {}

// Next waits until the client may dial again. After the provider is closed, Next reports that all servers
// have failed. This makes the library check whether it should stop.
func (p *pinnedProvider) Next() (server string, allFailed bool) {
	if wait := clientconn.RedialInterval - time.Since(p.last); wait > 0 {
		time.Sleep(wait)
	}
	p.redialer.wait()
	p.last = time.Now()
	return placeholderHost, p.closed.Load()
}

func (p *pinnedProvider) dial(_, _ string, timeout time.Duration) (net.Conn, error) {
	if p.closed.Load() {
		return nil, net.ErrClosed
	}
	c, err := p.open(timeout)
	if err != nil {
		if p.session != nil {
			p.session.endOpening()
		}
		return nil, err
	}
	p.mu.Lock()
	p.conn = c
	p.mu.Unlock()
	return &trackedConn{Conn: c, session: p.session}, nil
}

// disconnect closes the current connection.
func (p *pinnedProvider) disconnect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.conn != nil {
		p.conn.Close()
	}
}

// These are the opcodes of the requests that a session sends (ZooDefs.OpCode). The library also writes other
// packets.
const (
	opGetData = 4
	opSetData = 5
	opSync    = 9
)

// A trackedConn records when the packets of a request are written. The library writes one packet per call of
// Write. A packet consists of length, xid, opcode and body. The first packet on a connection is the
// handshake, which has no opcode.
type trackedConn struct {
	net.Conn
	session       *session
	handshakeSent bool
}

func (w *trackedConn) Write(packet []byte) (int, error) {
	if !w.handshakeSent || w.session == nil || len(packet) < 12 {
		w.handshakeSent = true
		return w.Conn.Write(packet)
	}
	a := w.session.sending.Load()
	switch binary.BigEndian.Uint32(packet[8:]) {
	case opGetData, opSetData, opSync:
	default:
		a = nil
	}
	if a != nil {
		a.begun.Store(true) // set before the write, because a failed write may still send bytes
	}
	n, err := w.Conn.Write(packet)
	if a != nil {
		a.packets--
		if a.packets == 0 {
			close(a.written)
		} else if a.packets == 1 {
			close(a.syncSent)
		}
	}
	return n, err
}
