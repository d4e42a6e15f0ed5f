//go:build linux

package host

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/bench/live/lan"
	"raftzab/bench/live/wire"
	"raftzab/protocols"
)

// A note is a minimal message for testing streams.
type note struct{ epoch, seq uint32 }

func (note) Kind() uint8            { return 0 }
func (note) Size() int              { return 8 }
func (note) Chunk() protocols.Chunk { return protocols.Chunk{} }
func (n note) String() string       { return fmt.Sprintf("%d.%d", n.epoch, n.seq) }

func (n note) AppendBinary(b []byte) ([]byte, error) {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, n.epoch), n.seq), nil
}

func parseNote(b []byte) (note, error) {
	s := protocols.Scan(b)
	n := note{s.Uint32(), s.Uint32()}
	return n, s.Done()
}

// A testNet is a network of hosts without nodes. The test acts as their event loop.
type testNet struct {
	t     *testing.T
	peers map[protocols.NodeID]netip.AddrPort
}

func newTestNet(t *testing.T) *testNet {
	t.Helper()
	net, err := lan.Loopback(3)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { net.Close() })
	s := &testNet{t, map[protocols.NodeID]netip.AddrPort{}}
	for id := range protocols.NodeID(3) {
		s.peers[id+1] = netip.AddrPortFrom(net.Address(id+1), peerPort)
	}
	return s
}

// A bareHost is a host without a node. The field received lists its messages and broken streams, such as "2:
// 1.7" and "2 broke".
type bareHost struct {
	*host[note]
	t        *testing.T
	received []string
}

func (s *testNet) host(id protocols.NodeID) *bareHost {
	s.t.Helper()
	h := &host[note]{incarnation: uint64(clock.Monotonic()), closers: make(map[io.Closer]bool)}
	h.cfg = Config[note]{Settings: Settings{ID: id, Peers: s.peers}, Parse: parseNote}
	h.in.ready = make(chan struct{}, 1)
	h.ctx, h.stop = context.WithCancel(context.Background())
	h.links = newLinks(h)
	l, err := h.listenOn(s.peers[id], "nodes")
	if err != nil {
		s.t.Fatal(err)
	}
	h.spawn(func() { h.acceptLoop(l, func(conn *net.TCPConn, _ int) { h.servePeer(conn) }) })
	s.t.Cleanup(func() { h.shutdown(nil) })
	return &bareHost{host: h, t: s.t}
}

func (b *bareHost) send(to protocols.NodeID, ns ...note) {
	l := b.links[to]
	for _, n := range ns {
		l.pending = append(l.pending, queuedMessage[note]{msg: n, size: n.Size()})
	}
	l.sendPending()
}

// takeArrivals takes the arrivals from the inbox and returns them.
func (b *bareHost) takeArrivals() []arrival[note] {
	b.in.takeBatch(&b.batch)
	if b.batch.err != nil {
		b.t.Errorf("node %d: %v", b.cfg.ID, b.batch.err)
	}
	for _, a := range b.batch.arrivals {
		if a.disconnected {
			b.links[a.from].ackDisconnect()
			b.received = append(b.received, fmt.Sprintf("%d broke", a.from))
		} else {
			b.received = append(b.received, fmt.Sprintf("%d: %v", a.from, a.msg))
		}
	}
	return b.batch.arrivals
}

// expect waits until exactly the wanted arrivals have been received.
func (b *bareHost) expect(want ...string) {
	b.t.Helper()
	for begin := time.Now(); len(b.received) < len(want); {
		select {
		case <-b.in.ready:
			b.takeArrivals()
		case <-time.After(testTimeout - time.Since(begin)):
			b.t.Fatalf("node %d has heard %q only, want %q", b.cfg.ID, b.received, want)
		}
	}
	if !slices.Equal(b.received, want) {
		b.t.Fatalf("node %d has heard %q, want %q", b.cfg.ID, b.received, want)
	}
	b.received = b.received[:0]
}

// A fakePeer is a peer that the test drives frame by frame.
type fakePeer struct {
	t    *testing.T
	conn net.Conn
	r    *wire.Reader
}

// dialNode opens a connection to a node.
func (s *testNet) dialNode(to protocols.NodeID) *fakePeer {
	s.t.Helper()
	conn, err := net.DialTimeout("tcp", s.peers[to].String(), testTimeout)
	if err != nil {
		s.t.Fatal(err)
	}
	return s.newPeer(conn)
}

func (s *testNet) newPeer(conn net.Conn) *fakePeer {
	s.t.Cleanup(func() { conn.Close() })
	conn.SetDeadline(time.Now().Add(testTimeout))
	return &fakePeer{s.t, conn, wire.NewReader(conn, 64)}
}

// listenAs opens the listener of the fake peer with the given ID.
func (s *testNet) listenAs(id protocols.NodeID) *net.TCPListener {
	s.t.Helper()
	l, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(s.peers[id]))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { l.Close() })
	l.SetDeadline(time.Now().Add(testTimeout))
	return l
}

func (s *testNet) acceptPeer(l *net.TCPListener) *fakePeer {
	s.t.Helper()
	conn, err := l.Accept()
	if err != nil {
		s.t.Fatal(err)
	}
	return s.newPeer(conn)
}

func (p *fakePeer) send(frame []byte) {
	p.t.Helper()
	if _, err := p.conn.Write(frame); err != nil {
		p.t.Fatal(err)
	}
}

func (p *fakePeer) hello(from protocols.NodeID, incarnation, call uint64) {
	p.t.Helper()
	p.send(wire.AppendFrame(nil, wire.TypeHello, wire.AppendHello, wire.Hello{From: from, Life: incarnation, Call: call}))
}

func (p *fakePeer) welcome(incarnation, calls uint64) {
	p.t.Helper()
	p.send(wire.AppendFrame(nil, wire.TypeWelcome, wire.AppendWelcome, wire.Welcome{Life: incarnation, Calls: calls}))
}

func (p *fakePeer) note(epoch, seq uint32) {
	p.t.Helper()
	b, _ := wire.AppendMessage(nil, note{epoch, seq}.AppendBinary, nil)
	p.send(b)
}

// expect checks the next frames. The string "end" stands for the end of the connection.
func (p *fakePeer) expect(want ...string) {
	p.t.Helper()
	for _, w := range want {
		kind, body, err := p.r.Next()
		got := fmt.Sprint(err)
		switch {
		case err == io.EOF || errors.Is(err, net.ErrClosed) || err != nil && isReset(err):
			got = "end"
		case err != nil:
		case kind == wire.TypeHello:
			h, err := wire.ParseHello(body)
			got = fmt.Sprintf("hello of %d, call %d %v", h.From, h.Call, err)
		case kind == wire.TypeWelcome:
			w, err := wire.ParseWelcome(body)
			got = fmt.Sprintf("welcome, calls %d %v", w.Calls, err)
		case kind == wire.TypeMessage:
			n, err := parseNote(body)
			got = fmt.Sprintf("%v %v", n, err)
		default:
			got = kind.String() + " <nil>"
		}
		if w != "end" {
			w += " <nil>"
		}
		if got != w {
			p.t.Fatalf("the peer hears %q, want %q", got, w)
		}
	}
}

func isReset(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && !op.Timeout()
}

func now() uint64 { return uint64(clock.Monotonic()) }

func dialOnce(to netip.AddrPort) (net.Conn, error) {
	return net.DialTimeout("tcp", to.String(), testTimeout)
}
