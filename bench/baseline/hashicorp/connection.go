package hashicorp

import (
	"math"
	"slices"
	"time"

	"raftzab/internal/model/tcp"
)

// An arrival is a message in the network. The network calls it with the arrival time, while Cluster.mu is held.
type arrival func(at Time)

// A connection is a TCP connection. As in raft.NetworkTransport, it carries one RPC at a time, or a
// pipeline.
type connection struct {
	out, back tcp.Stream[arrival]

	peerIncarnation uint32 // incarnation.number of the accepting process; 0 until it is known
	closedByPeer    bool
	wasReset        bool // a fault has closed the connection at both ends
}

// maxPool is the number of idle connections that a server keeps to each peer, as in live runs.
const maxPool = 3

func newConnection(l *tcp.Link) *connection {
	conn := new(connection)
	conn.out.Open(l)
	conn.back.Open(l.Back())
	return conn
}

// takeConnection returns an idle connection to a peer. If there is none, it starts a handshake.
func (t *transport) takeConnection(to NodeID) *connection {
	if idle := t.pool[to]; len(idle) > 0 {
		t.pool[to] = idle[:len(idle)-1]
		return idle[len(idle)-1]
	}
	c := t.inc.n.c
	conn := newConnection(c.net.Link(t.inc.n.id, to))
	c.net.Connect(c.now(), &conn.out)
	return conn
}

func (c *Cluster) close(conn *connection) {
	c.net.Close(&conn.out)
	c.net.Close(&conn.back)
}

// resetConnections breaks the connections that the node has opened to a peer, and fails their calls. The
// caller must hold Cluster.mu.
func (n *node) resetConnections(to NodeID) {
	if n.current == nil {
		return
	}
	t := n.current.trans
	conns := append(slices.Clone(t.pool[to]), t.pipelines[to])
	for _, k := range slices.Clone(t.calls) {
		if k.to == to {
			conns = append(conns, k.conn)
			k.finish(callResult{nil, errReset})
		}
	}
	for _, conn := range conns {
		if conn != nil {
			conn.closedByPeer, conn.wasReset = true, true
		}
	}
}

// write sends a message of size bytes. The caller must hold c.mu.
func (c *Cluster) write(s *tcp.Stream[arrival], size int, arrive arrival) {
	if at, direct := c.net.Send(c.now(), s, arrive, size); direct {
		arrive(at)
	} else {
		c.signal() // Run must handle the packets
	}
}

// send sends a message to a server. When the message arrives, the function deliver runs in its own goroutine.
func (c *Cluster) send(s *tcp.Stream[arrival], size int, deliver func()) {
	c.write(s, size, func(at Time) { time.AfterFunc(time.Duration(at-c.now()), deliver) })
}

func (c *Cluster) clientConnection(session uint32, id NodeID) *connection {
	key := clientConn{session, id}
	if c.clientStreams[key] == nil {
		c.clientStreams[key] = newConnection(c.net.ClientLink(session, id))
	}
	return c.clientStreams[key]
}

// sendClientMessage sends a request or a reply. Only the goroutine of Run may call it.
func (c *Cluster) sendClientMessage(s *tcp.Stream[arrival], size int, m clientMessage) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.write(s, size, func(at Time) {
		m.at = at
		c.schedule(m)
	})
}

// stepNetwork handles the events of packets that are due, and reports whether there were any. It also returns
// the time of the next one.
func (c *Cluster) stepNetwork(now Time) (next Time, stepped bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for ; ; stepped = true {
		at, ok := c.net.Next()
		if !ok {
			return math.MaxInt64, stepped
		}
		if at > now {
			return at, stepped
		}
		c.net.Step()
	}
}
