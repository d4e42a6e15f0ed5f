package guest

import (
	"fmt"
	"net"
	"net/netip"
	"sync"

	"raftzab/bench"
	"raftzab/bench/live/wire"
)

// A Begin is a function that submits a request to the server. It may block while the server accepts no more
// requests. There are two ways to deliver the reply. Either Begin returns a function that waits for the
// reply, or Begin returns nil and the server calls the argument reply later.
type Begin func(r bench.Request, reply func(bench.Reply)) (end func() bench.Reply)

// A Port accepts client connections. Each connection is one session. The requests of a session are submitted
// in order of arrival, and many may be in flight.
type Port struct {
	begin    Begin
	listener net.Listener

	mu     sync.Mutex
	conns  map[net.Conn]struct{}
	closed bool
}

// maxInflight limits the unanswered requests of a session. At the limit, the server stops reading from the
// session's connection.
const maxInflight = 1024

// Listen opens a port for clients at the given address.
func Listen(at netip.AddrPort, begin Begin) (*Port, error) {
	l, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(at))
	if err != nil {
		return nil, fmt.Errorf("guest: listen for clients on %v: %w", at, err)
	}
	return &Port{begin: begin, listener: l, conns: map[net.Conn]struct{}{}}, nil
}

// Accept accepts and serves clients until the port is closed.
func (p *Port) Accept() error {
	for {
		conn, err := p.listener.Accept()
		if err != nil {
			return fmt.Errorf("guest: accept clients: %w", err)
		}
		p.mu.Lock()
		if p.closed {
			conn.Close()
		} else {
			p.conns[conn] = struct{}{}
			go p.serveSession(conn)
		}
		p.mu.Unlock()
	}
}

// Close closes the listener and all client connections.
func (p *Port) Close() {
	p.listener.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	for c := range p.conns {
		c.Close()
	}
}

// serveSession serves one connection until it breaks or the client sends an invalid frame. Requests that are
// in flight at that time can still take effect.
func (p *Port) serveSession(conn net.Conn) {
	o := &replyWriter{conn: conn, more: make(chan struct{}, 1)}
	go o.run()
	begun := make(chan func() bench.Reply, maxInflight)
	go o.finishRequests(begun)
	session := uint32(0)
	for r := wire.NewReader(conn, 1<<12); ; {
		frame, body, err := r.Next()
		if err != nil || frame != wire.TypeRequest {
			break
		}
		request, err := wire.ParseRequest(body)
		if err != nil || session != 0 && session != request.ID.Session {
			break
		}
		session = request.ID.Session
		if end := p.begin(request, func(x bench.Reply) { o.put(x, false) }); end != nil {
			begun <- end
		}
	}
	close(begun)
	conn.Close()
	p.mu.Lock()
	delete(p.conns, conn)
	p.mu.Unlock()
}

// finishRequests waits for the replies to a session's requests in order, and sends them.
func (o *replyWriter) finishRequests(begun <-chan func() bench.Reply) {
	for end := range begun {
		// If no other request is waiting, write the reply directly. Otherwise the writer's goroutine sends
		// the replies in batches.
		o.put(end(), len(begun) == 0)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.closed = true
	close(o.more)
}

// A replyWriter sends the replies of one session in batches.
type replyWriter struct {
	conn net.Conn
	more chan struct{} // holds a token while replies may be waiting

	mu      sync.Mutex
	replies []byte
	broken  bool
	closed  bool // the session has ended; further replies are dropped
}

func (o *replyWriter) put(r bench.Reply, now bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closed {
		return
	}
	o.replies = wire.AppendFrame(o.replies, wire.TypeReply, wire.AppendReply, r)
	if now {
		o.flush()
		return
	}
	select {
	case o.more <- struct{}{}:
	default: // a token is already there
	}
}

func (o *replyWriter) run() {
	for range o.more {
		o.mu.Lock()
		o.flush()
		o.mu.Unlock()
	}
}

// flush writes the buffered replies. The caller holds o.mu. A client that does not read blocks only its own
// session.
func (o *replyWriter) flush() {
	if len(o.replies) > 0 && !o.broken {
		_, err := o.conn.Write(o.replies)
		o.broken = err != nil
		if o.broken {
			o.conn.Close()
		}
	}
	o.replies = o.replies[:0]
}
