//go:build linux

package host

import (
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"raftzab/bench"
	"raftzab/bench/kv"
	"raftzab/bench/live/wire"
	"raftzab/bench/random"
	"raftzab/protocols"
)

func write(session, seq, key uint32, value uint64) bench.Request {
	return bench.Request{Command: protocols.Command{ID: protocols.RequestID{Session: session, Seq: seq}, Key: key, Value: value, Op: kv.Put}}
}

func read(session, seq, key uint32, mode protocols.ReadMode) bench.Request {
	r := write(session, seq, key, 0)
	r.Op, r.Mode = kv.Get, mode
	return r
}

// A clientConn is a client's connection that the test drives frame by frame.
type clientConn struct {
	t    *testing.T
	conn net.Conn
	r    *wire.Reader
}

func (e *ensemble) dialClient(id protocols.NodeID) *clientConn {
	e.t.Helper()
	conn, err := e.net.Dial(id, clientPort, testTimeout)
	if err != nil {
		e.t.Fatal(err)
	}
	conn.SetDeadline(time.Now().Add(testTimeout))
	e.t.Cleanup(func() { conn.Close() })
	return &clientConn{e.t.(*testing.T), conn, wire.NewReader(conn, 64)}
}

func (p *clientConn) sends(rs ...bench.Request) {
	p.t.Helper()
	var b []byte
	for _, r := range rs {
		b = wire.AppendFrame(b, wire.TypeRequest, wire.AppendRequest, r)
	}
	if _, err := p.conn.Write(b); err != nil {
		p.t.Fatal(err)
	}
}

func (p *clientConn) gets() bench.Reply {
	p.t.Helper()
	kind, body, err := p.r.Next()
	if err != nil || kind != wire.TypeReply {
		p.t.Fatalf("a %v, %v", kind, err)
	}
	r, err := wire.ParseReply(body)
	if err != nil {
		p.t.Fatal(err)
	}
	return r
}

func (p *clientConn) ends() {
	p.t.Helper()
	if kind, _, err := p.r.Next(); err != io.EOF && !isReset(err) {
		p.t.Fatalf("a %v, %v; want the end", kind, err)
	}
}

// A client may send many requests before it reads. Replies arrive in order, and a read sees the earlier
// writes.
func TestRequestsOfASessionAreAnsweredInOrder(t *testing.T) {
	both(t, func(t *testing.T, protocol string) {
		e := newEnsemble(t, protocol, nil)
		e.start(e.all()...)
		p := e.dialClient(e.leader())
		var rs []bench.Request
		const n = 300
		for i := uint32(1); i <= n; i++ {
			if i%3 == 0 {
				rs = append(rs, read(1, i, 1, protocols.ReadLocal))
			} else {
				rs = append(rs, write(1, i, 1, uint64(i)))
			}
		}
		p.sends(rs...)
		var version, value uint64
		for i := uint32(1); i <= n; i++ {
			if i%3 != 0 {
				version, value = version+1, uint64(i)
			}
			if r := p.gets(); r.ID.Seq != i || r.Outcome != bench.OK || r.Version != version || r.Value != value {
				t.Fatalf("request %d: %+v; want version %d, value %d", i, r, version, value)
			}
		}
	})
}

// A session that reconnects abandons its requests on the old connection. Neither connection gets replies to
// them.
func TestANewConnectionTakesTheSessionOver(t *testing.T) {
	e := newEnsemble(t, "raft", nil)
	e.start(1) // without a quorum the node commits no write, but it accepts requests
	for _, k := range []func(old, next *clientConn){
		func(old, next *clientConn) { // the old connection is still open
			old.sends(read(1, 1, 1, protocols.ReadLocal))
			old.gets()
			next.sends(read(1, 2, 1, protocols.ReadLocal))
			next.gets()
			old.ends()
		},
		func(old, next *clientConn) { // the node hears from the new connection first
			next.sends(read(3, 2, 1, protocols.ReadLocal))
			next.gets()
			old.sends(read(3, 1, 1, protocols.ReadLocal))
			old.ends()
			next.sends(read(3, 3, 1, protocols.ReadLocal))
			next.gets()
		},
		func(old, next *clientConn) { // the old connection is closed first
			old.sends(read(2, 1, 1, protocols.ReadLocal))
			old.gets()
			old.conn.Close()
			next.sends(read(2, 2, 1, protocols.ReadLocal), read(2, 3, 1, protocols.ReadLocal))
			if a, b := next.gets(), next.gets(); a.ID.Seq != 2 || b.ID.Seq != 3 {
				t.Errorf("%+v, %+v", a, b)
			}
		},
	} {
		k(e.dialClient(1), e.dialClient(1))
	}
}

// The node forgets a session whose connection has closed. Its requests may still take effect, but get no
// reply.
func TestAClosedConnectionIsForgotten(t *testing.T) {
	e := newEnsemble(t, "raft", nil)
	e.start(e.all()...)
	leader := e.leader()
	for _, id := range e.all() { // delay the reply
		e.command(id, wire.AppendFrame(nil, wire.TypeDisk, wire.AppendDisk, wire.Disk{Fsync: slowly}))
	}
	p := e.dialClient(leader)
	p.sends(write(1, 1, 1, 11))
	p.conn.Close()
	next := e.dialClient(leader)
	next.sends(write(1, 2, 1, 22))
	if r := next.gets(); r.ID.Seq != 2 { // any outcome is fine: the leader may change on a busy machine
		t.Errorf("%+v; an answer to the connection before", r)
	}
}

// Invalid input from a client does not affect the node or other clients.
func TestNonsenseFromClientsEndsTheirConnectionsOnly(t *testing.T) {
	e := newEnsemble(t, "zab", nil)
	e.start(e.all()...)
	leader := e.leader()
	good := e.dialClient(leader)
	good.sends(write(1, 1, 1, 1))
	good.gets()
	for name, b := range map[string][]byte{
		"no frame":          {255, 255, 255, 255, 255, 255},
		"another frame":     wire.AppendFrame(nil, wire.TypeHello, wire.AppendHello, wire.Hello{From: 1, Life: 1, Call: 1}),
		"half a request":    {0, 0, 0, 3, byte(wire.TypeRequest), 0, 0, 0},
		"another's session": append(wire.AppendFrame(nil, wire.TypeRequest, wire.AppendRequest, read(7, 1, 1, 0)), wire.AppendFrame(nil, wire.TypeRequest, wire.AppendRequest, write(1, 2, 1, 5))...),
	} {
		t.Run(name, func(t *testing.T) {
			bad := e.dialClient(leader)
			bad.t = t
			if _, err := bad.conn.Write(b); err != nil {
				t.Fatal(err)
			}
			bad.ends()
		})
	}
	good.sends(write(1, 2, 1, 2))
	if r := good.gets(); r.Outcome != bench.OK || r.Version != 2 {
		t.Errorf("%+v", r)
	}
}

// The node disconnects a client that does not read its replies.
func TestAClientThatDoesNotReadIsCutOff(t *testing.T) {
	x := newScriptedNode(t, &scriptedReplica{}) // every write is refused at once
	x.peer()                                    // wait until the node is up
	conn, err := dialOnce(x.clients)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.(*net.TCPConn).SetReadBuffer(4 << 10)
	asksUntilCutOff(t, conn, func(asked int) {
		for answered := 0; answered < asked; {
			select {
			case call := <-x.told:
				n := 0
				fmt.Sscanf(call, "propose %d", &n)
				answered += n
			case <-time.After(300 * time.Millisecond):
				return // the node may have closed the connection already
			}
		}
	})
}

// The node disconnects a client that has too many unanswered requests.
func TestAClientThatAsksWithoutEndIsCutOff(t *testing.T) {
	e := newEnsemble(t, "raft", nil)
	e.start(1, 2)
	leader := e.leader()
	for _, id := range []protocols.NodeID{1, 2} {
		e.command(id, wire.AppendFrame(nil, wire.TypeDisk, wire.AppendDisk, wire.Disk{Fsync: random.Always(3600 * 1000 * ms)}))
	}
	p := e.dialClient(leader)
	go io.Copy(io.Discard, p.conn) // this client does read its replies
	asksUntilCutOff(t, p.conn, func(int) {})
}

// asksUntilCutOff sends batches of requests until the connection closes. It calls goOn between batches.
func asksUntilCutOff(t *testing.T, conn net.Conn, goOn func(asked int)) {
	t.Helper()
	const many = 1000
	for seq := uint32(1); seq < 10*maxUnanswered; {
		var b []byte
		for range many {
			b = wire.AppendFrame(b, wire.TypeRequest, wire.AppendRequest, write(1, seq, 1, 1))
			seq++
		}
		if _, err := conn.Write(b); err != nil {
			return
		}
		goOn(many)
	}
	t.Error("many requests, and no end")
}

// slowly is an fsync latency far above a client's network delay and far below an election timeout.
var slowly = random.Always(50 * ms)
