package hosts

import (
	"cmp"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/bench/live/lan"
)

// A datagram has the number of its sender, a counter, and a body that is sealed with AES-GCM. Each direction between two ends
// has its own key, so the counter is the nonce. The body begins with its kind.
const (
	headerSize = 1 + 8

	packetBody = 'd' // the cluster in four bytes, and an IP packet
	pingBody   = 'i' // the sender's time, and padding
	pongBody   = 'o' // a pong
)

// A pong answers a ping. Without the first three fields, it only acknowledges packets.
type pong struct {
	Sent, Answered int64  // the times of the ping, on the clocks of its sender and its receiver
	Size           uint16 // of the packet whose datagram would be as long as the ping's
	Read           uint64 // the highest counter that has arrived
	Room           uint16 // see flow.go
}

// mtu leaves room for the 78 bytes of IPv6, UDP and the tunnel in an Ethernet frame.
const mtu = 1400

// sizes lists the MTUs that pings try. Over IPv4, they suit paths with an MTU of 1460, 1420, 1400, 1280, 1000 and 576 bytes.
var sizes = []int{mtu, 1360, 1340, 1200, 920, 500}

// controller is the number of the controller's end. Host i has the number i, from 1.
const controller = 0

// A route tells one end how to reach another. Without an address, the end waits for the first datagram, which lets the
// controller be behind NAT.
type route struct {
	Peer       int
	Address    netip.AddrPort
	Seal, Open [32]byte
}

// newRoutes makes new keys for all pairs of some ends. The arguments and results are by the numbers of the ends.
func newRoutes(addresses map[int]netip.AddrPort) map[int][]route {
	routes := map[int][]route{}
	for a := range addresses {
		for b := range addresses {
			if a >= b {
				continue
			}
			var there, back [32]byte
			rand.Read(there[:])
			rand.Read(back[:])
			routes[a] = append(routes[a], route{b, addresses[b], there, back})
			routes[b] = append(routes[b], route{a, addresses[a], back, there})
		}
	}
	return routes
}

// A tunnel is one end of the connections between all ends.
type tunnel struct {
	self  int
	peers map[int]*peer
	conns []*net.UDPConn
	parts sync.Map // the lan.Part of each cluster, by its number

	overflows atomic.Int64 // packets that flow control could not hold
	slew      atomic.Int64 // the sum of reading.slewSince, in nanoseconds
}

// A peer is another end.
type peer struct {
	conn       *net.UDPConn
	seal, open cipher.AEAD
	roams      bool
	room       int          // how many of its datagrams fit into our buffer
	delay      atomic.Int64 // the result of measureDelays
	isBlocked  atomic.Bool  // it had no answer then, which is a Problem of its host and no loss
	hasRoom    chan struct{}

	acknowledged atomic.Uint64 // the Read of our last pong

	sending sync.Mutex // keeps the datagrams in the order of their counters
	flow    flow
	held    [][]byte // bodies that wait for room
	buffer  []byte

	mu       sync.Mutex
	address  netip.AddrPort
	window   replayWindow
	heard    int64 // when its last datagram arrived
	silences peaks // the times between its datagrams
	pings    exchanges
	bounds   peaks // on the error of its clock's offset, each just before a pong lowered it
	answered int64 // when the last ping that has an answer was sent
	largest  int   // the highest Size of a pong
}

// A replayWindow accepts each counter once. It rejects one that too many others have overtaken.
type replayWindow struct {
	highest, accepted uint64
	recent            [1024]uint64
}

func (w *replayWindow) accept(counter uint64) bool {
	const size = uint64(len(w.recent))
	if counter == 0 || w.recent[counter%size] == counter || w.highest >= size && counter <= w.highest-size {
		return false
	}
	w.recent[counter%size], w.highest = counter, max(w.highest, counter)
	w.accepted++
	return true
}

// newTunnel starts to serve the sockets that connOf returns for the peers, until ctx ends.
func newTunnel(ctx context.Context, self int, routes []route, connOf func(peer int) *net.UDPConn) *tunnel {
	t := &tunnel{self: self, peers: map[int]*peer{}}
	users := map[*net.UDPConn]int64{}
	for _, r := range routes {
		conn := connOf(r.Peer)
		users[conn]++
		if users[conn] == 1 {
			conn.SetReadBuffer(wantedBuffer)
			conn.SetWriteBuffer(wantedBuffer)
			t.conns = append(t.conns, conn)
		}
	}
	for _, r := range routes {
		p := &peer{conn: connOf(r.Peer), seal: newAEAD(r.Seal), open: newAEAD(r.Open), address: r.Address,
			roams: !r.Address.IsValid(), hasRoom: make(chan struct{}, 1)}
		size, _ := bufferOf(p.conn)
		p.room, t.peers[r.Peer] = int(max(leastRoom, size/datagramCost/users[p.conn])), p
		go t.releaseAll(ctx, p)
	}
	for _, conn := range t.conns {
		context.AfterFunc(ctx, func() { conn.Close() })
		go t.receiveAll(conn)
	}
	return t
}

func newAEAD(key [32]byte) cipher.AEAD {
	block, _ := aes.NewCipher(key[:]) // only a key of another length can fail
	aead, _ := cipher.NewGCM(block)
	return aead
}

func nonceOf(counter uint64) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, 4, 12), counter)
}

// send joins the pieces of a body, and sends them at once. An error shows at the peer as a lost datagram.
func (t *tunnel) send(p *peer, pieces ...[]byte) {
	p.sending.Lock()
	defer p.sending.Unlock()
	t.transmit(p, pieces...)
}

// transmit is send for a caller that holds p.sending.
func (t *tunnel) transmit(p *peer, pieces ...[]byte) {
	p.mu.Lock()
	to := p.address
	p.mu.Unlock()
	if !to.IsValid() {
		return
	}
	p.flow.sent++
	p.flow.unread = append(p.flow.unread, clock.Monotonic())
	b := binary.BigEndian.AppendUint64(append(p.buffer[:0], byte(t.self)), p.flow.sent)
	for _, piece := range pieces {
		b = append(b, piece...)
	}
	p.buffer = p.seal.Seal(b[:headerSize], nonceOf(p.flow.sent), b[headerSize:], nil)
	p.conn.WriteToUDPAddrPort(p.buffer, to)
}

func (t *tunnel) receiveAll(conn *net.UDPConn) {
	for b := make([]byte, 2*mtu); ; {
		n, from, err := conn.ReadFromUDPAddrPort(b)
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err == nil:
			t.receive(b[:n], from)
		}
	}
}

// receive drops a datagram silently unless it is authentic and new.
func (t *tunnel) receive(datagram []byte, from netip.AddrPort) {
	if len(datagram) < headerSize || t.peers[int(datagram[0])] == nil {
		return
	}
	p, counter := t.peers[int(datagram[0])], binary.BigEndian.Uint64(datagram[1:])
	body, err := p.open.Open(datagram[headerSize:headerSize], nonceOf(counter), datagram[headerSize:], nil)
	now := clock.Monotonic()
	if err != nil || len(body) < 1+8 || !p.accept(counter, from, now) {
		return
	}
	switch kind, rest := body[0], body[1:]; kind {
	case packetBody:
		if part, ok := t.parts.Load(binary.BigEndian.Uint32(rest)); ok {
			part.(lan.Part).Receive(rest[4:])
		}
	case pingBody:
		t.answer(p, pong{Sent: int64(binary.BigEndian.Uint64(rest)), Answered: now, Size: uint16(len(rest) - 4), Read: counter})
	case pongBody:
		var answer pong
		if _, err := binary.Decode(rest, binary.BigEndian, &answer); err == nil {
			p.acknowledge(answer.Read, int(answer.Room), p.addPong(answer, now))
		}
	}
	if counter >= p.acknowledged.Load()+uint64(p.room/4) {
		t.answer(p, pong{Read: counter})
	}
}

func (t *tunnel) answer(p *peer, answer pong) {
	answer.Room = uint16(p.room)
	p.acknowledged.Store(answer.Read)
	body, _ := binary.Append([]byte{pongBody}, binary.BigEndian, answer)
	t.send(p, body)
}

func (p *peer) accept(counter uint64, from netip.AddrPort, now int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.window.accept(counter) {
		return false
	}
	if p.roams {
		p.address = from
	}
	p.silences.add(now, now-cmp.Or(p.heard, now))
	p.heard = now
	return true
}

// addPong returns the round trip, or 0 if the pong answers no new ping.
func (p *peer) addPong(answer pong, now int64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.largest = max(p.largest, int(answer.Size))
	if answer.Sent <= p.answered || answer.Sent >= now {
		return 0
	}
	_, bound := p.pings.offset(now)
	p.bounds.add(now, bound)
	p.answered = answer.Sent
	p.pings.add(exchange{answer.Sent, answer.Answered, now})
	return time.Duration(now - answer.Sent)
}

// recentPings returns a copy of the latest exchanges.
func (p *peer) recentPings() exchanges {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.pings)
}

func (p *peer) offset() (offset, bound int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pings.offset(clock.Monotonic())
}

// boundSince returns the highest bound that offset can have returned between a time and the latest pong.
func (p *peer) boundSince(begin int64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.bounds.since(begin)
}

// pingAll pings each peer, and returns one that has answered no ping since the given time, or -1.
func (t *tunnel) pingAll(since int64, padding []byte) (missing int) {
	missing = -1
	for i, p := range t.peers {
		if p.isBlocked.Load() {
			continue
		}
		t.send(p, binary.BigEndian.AppendUint64([]byte{pingBody}, uint64(clock.Monotonic())), padding)
		p.mu.Lock()
		if p.answered < since {
			missing = i
		}
		p.mu.Unlock()
	}
	return missing
}

// watch pings the peers and checks our clock until ctx ends, or until a peer falls silent. It then returns that peer, and
// otherwise -1.
func (t *tunnel) watch(ctx context.Context, patience time.Duration) int {
	for begin, last := time.Now(), readClocks(); ctx.Err() == nil; time.Sleep(tunnelPingInterval) {
		now := readClocks()
		t.slew.Add(now.slewSince(last))
		last = now
		missing := t.pingAll(clock.Monotonic()-int64(patience), nil)
		if missing >= 0 && time.Since(begin) > patience {
			return missing
		}
	}
	return -1
}

// flush returns when each peer has answered a new ping, or when ctx ends. All earlier losses have then been counted. It backs
// off, because the pings for an address without an owner stay in the send buffer, and would block those for other peers.
func (t *tunnel) flush(ctx context.Context) {
	since := clock.Monotonic()
	for pause := time.Millisecond; ctx.Err() == nil && t.pingAll(since, nil) >= 0; pause = min(2*pause, pingInterval) {
		time.Sleep(pause)
	}
}

// measureDelays returns the one-way delay to each end, by its number, or 0 if it does not answer. It also finds the MTU.
func (t *tunnel) measureDelays(ctx context.Context) []time.Duration {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	t.flush(ctx)
	for range 4 { // a random loss must not lower the MTU
		for _, size := range sizes {
			t.pingAll(0, make([]byte, size-4))
			time.Sleep(4 * time.Millisecond)
		}
	}
	t.flush(ctx)
	delays := make([]time.Duration, lan.Most+1)
	for i, p := range t.peers {
		delays[i] = p.recentPings().delay()
		p.delay.Store(int64(delays[i]))
		p.isBlocked.Store(delays[i] == 0)
	}
	return delays
}

// mtu returns the size of the largest packets that reach all peers. Tunnels and VPNs often drop larger ones without a word.
func (t *tunnel) mtu() int {
	least := mtu
	for _, p := range t.peers {
		p.mu.Lock()
		if p.largest > 0 {
			least = min(least, max(p.largest, slices.Min(sizes)))
		}
		p.mu.Unlock()
	}
	return least
}

// shift returns by how much the delay has changed since measureDelays, beyond a quarter.
func (p *peer) shift() time.Duration {
	first := time.Duration(p.delay.Load())
	return max(0, (p.recentPings().delay()-first).Abs()-first/4)
}

// count returns how many datagrams the peers up to some number have sent to this end, and how many of them were lost.
func (t *tunnel) count(last int) (sent, lost int64) {
	for i, p := range t.peers {
		if i <= last {
			p.mu.Lock()
			sent, lost = sent+int64(p.window.highest), lost+int64(p.window.highest-p.window.accepted)
			p.mu.Unlock()
		}
	}
	return sent, lost
}

// newPart creates this end's part of a cluster's network. Server i runs at the end i. The caller must remove it from t.parts.
func (t *tunnel) newPart(cluster uint32, cfg lan.Config, clientDelays []time.Duration) (lan.Part, error) {
	head := binary.BigEndian.AppendUint32([]byte{packetBody}, cluster)
	part, err := lan.NewPart(cfg, lan.Uplink{Here: lan.NodeID(t.self), MTU: t.mtu(), ClientDelays: clientDelays,
		Send: func(host lan.NodeID, packet []byte) { t.forward(t.peers[int(host)], head, packet) }})
	if err == nil {
		t.parts.Store(cluster, part)
	}
	return part, err
}
