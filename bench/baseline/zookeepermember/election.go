package zookeepermember

import (
	"bufio"
	"net"
	"net/netip"
	"sync"
	"time"

	"raftzab/zab"
)

// An electionManager manages the election connections, like ZooKeeper's QuorumCnxManager. Each pair of
// servers has one connection. Only the latest notification to a server matters. That notification is the
// first message on every new connection.
type electionManager struct {
	me      NodeID
	address func(NodeID) netip.AddrPort
	receive func(from NodeID, m zab.Message)

	mu    sync.Mutex
	peers map[NodeID]*electionPeer
}

type electionPeer struct {
	last    []byte // latest notification, encoded; nil if there is none
	conn    net.Conn
	changed chan struct{} // signals that the latest notification must be sent on conn
	dialing bool
}

const (
	electionVersion = -65536          // QuorumCnxManager.PROTOCOL_VERSION_V1
	dialTimeout     = 5 * time.Second // zookeeper.cnxTimeout
)

// accept accepts election connections. Between two servers, only the connection from the server with the
// higher ID is kept. A peer with a lower ID dials only to signal that it has no connection. This server then
// closes the incoming connection and dials the peer.
func (e *electionManager) accept(listener net.Listener) error {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			conn.SetReadDeadline(time.Now().Add(dialTimeout))
			from, ok := readHandshake(conn)
			conn.SetReadDeadline(time.Time{})
			if ok && from > e.me {
				e.serveConn(from, conn)
				return
			}
			conn.Close()
			if ok && from < e.me {
				e.mu.Lock()
				defer e.mu.Unlock()
				if p := e.getPeer(from); p.conn != nil {
					p.conn.Close()
					p.conn = nil
				}
				e.dial(from)
			}
		}()
	}
}

// readHandshake reads the start of a connection: a version, the sender's ID and the sender's address.
func readHandshake(conn net.Conn) (from NodeID, ok bool) {
	r := &reader{from: conn}
	version, sid := r.readLong(), r.readLong()
	r.readBuffer()
	return NodeID(sid), r.err == nil && version < 0 && sid > 0 && sid == int64(NodeID(sid))
}

// getPeer returns the state for server id, and creates the state if necessary. The caller must hold e.mu.
func (e *electionManager) getPeer(id NodeID) *electionPeer {
	p := e.peers[id]
	if p == nil {
		p = &electionPeer{}
		e.peers[id] = p
	}
	return p
}

// send queues a notification for a server. The notification replaces any earlier one that has not been
// written yet.
func (e *electionManager) send(to NodeID, m *zab.Message) {
	e.mu.Lock()
	defer e.mu.Unlock()
	p := e.getPeer(to)
	p.last = appendNotification(nil, m)
	if p.conn == nil {
		e.dial(to)
		return
	}
	select {
	case p.changed <- struct{}{}:
	default:
	}
}

// dial connects to a server in the background. The caller must hold e.mu.
func (e *electionManager) dial(to NodeID) {
	p := e.getPeer(to)
	if p.dialing || p.conn != nil {
		return
	}
	p.dialing = true
	go func() {
		conn, err := net.DialTimeout("tcp", e.address(to).String(), dialTimeout)
		if err == nil {
			_, err = conn.Write(appendString(appendLong(appendLong(nil, electionVersion), int64(e.me)), e.address(e.me).String()))
			if err == nil && to < e.me {
				e.serveConn(to, conn)
				return
			}
			conn.SetReadDeadline(time.Now().Add(dialTimeout))
			conn.Read(make([]byte, 1)) // wait until the peer closes this connection; the peer then dials back
			conn.Close()
		}
		e.mu.Lock()
		p.dialing = false
		e.mu.Unlock()
	}()
}

// serveConn exchanges notifications on conn until the connection is closed. The connection replaces any
// earlier connection to the peer.
func (e *electionManager) serveConn(peer NodeID, conn net.Conn) {
	changed := make(chan struct{}, 1)
	changed <- struct{}{}
	e.mu.Lock()
	p := e.getPeer(peer)
	if p.conn != nil {
		p.conn.Close()
	}
	p.conn, p.changed, p.dialing = conn, changed, false
	e.mu.Unlock()
	ended := make(chan struct{})
	go func() {
		for {
			select {
			case <-changed:
			case <-ended:
				return
			}
			e.mu.Lock()
			last := p.last
			e.mu.Unlock()
			if _, err := conn.Write(last); err != nil {
				conn.Close()
			}
		}
	}()
	for r := (&reader{from: bufio.NewReader(conn)}); ; {
		m := r.readNotification()
		if r.err != nil {
			break
		}
		e.receive(peer, m)
	}
	close(ended)
	conn.Close()
	e.mu.Lock()
	if p.conn == conn {
		p.conn = nil
	}
	e.mu.Unlock()
}
