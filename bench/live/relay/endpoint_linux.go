package relay

import (
	"bytes"
	"errors"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"

	"raftzab/bench/live/clock"
	"raftzab/internal/model/tcp"
)

// An endpoint is one end of a relayed connection. It plays the kernel of its machine, and talks to the machine's process
// through a loopback socket.
type endpoint struct {
	relay   *Relay
	machine NodeID
	peer    *endpoint
	fd      int // or noSocket

	request     []byte         // at the dialer: the SOCKS handshake so far
	address     netip.AddrPort // at the server: where it listens
	established bool

	stream   tcp.Stream[segment] // to the peer
	inFlight int                 // segments that the peer has not received
	sentFIN  bool

	incoming bytes.Buffer // what the peer's process has written, and this process has not been given
	arrived  int          // how many of these bytes have crossed the link
	unacked  int          // segments that have arrived since this endpoint last sent a packet
	gotFIN   bool
	shutDown bool // the process has been given the FIN

	readable  bool // epoll is edge-triggered, so this holds until a read finds nothing
	blocked   bool // the socket is full, because the process does not read
	broken    bool // the process has reset the connection
	isPending bool
}

// A segment is a message of the TCP model. Its bytes wait in the receiver's buffer.
type segment struct {
	to   *endpoint
	kind segmentKind
	size int
}

type segmentKind uint8

const (
	payload segmentKind = iota
	finalACK
	fin
)

// As in Linux, the send buffer holds two congestion windows, within these limits.
const (
	minBuffer       = 128 << 10
	maxBuffer       = 4 << 20
	segmentOverhead = 64 // counts against the buffer, so that tiny writes cannot exceed it with bookkeeping
)

func (e *endpoint) attach(fd int) {
	e.fd = fd
	e.relay.endpoints[fd] = e
	e.relay.watch(fd)
}

// isGone reports whether the machine has forgotten the connection.
func (e *endpoint) isGone() bool { return e.stream.IsClosed() }

func (e *endpoint) isOpen() bool { return e.fd != noSocket && !e.isGone() }

func (e *endpoint) onEvent(events uint32) {
	e.readable = e.readable || events&unix.EPOLLIN != 0
	e.blocked = e.blocked && events&unix.EPOLLOUT == 0
	e.broken = e.broken || events&unix.EPOLLERR != 0 && hasError(e.fd) // the descriptor may have been reused since the event
	e.wake()
}

func (e *endpoint) wake() {
	if !e.isPending {
		e.isPending = true
		e.relay.pending = append(e.relay.pending, e)
	}
}

// hasRoom reports whether the endpoint may read more. Otherwise the kernel's flow control eventually blocks the process.
func (e *endpoint) hasRoom() bool {
	if !e.established {
		return true
	}
	used := e.peer.incoming.Len() + e.inFlight*segmentOverhead
	return !e.peer.blocked && used < min(max(2*e.stream.Window(), minBuffer), maxBuffer)
}

// read sends what the process has written, followed by a FIN or an RST if the process has closed its socket.
func (e *endpoint) read() {
	r := e.relay
	for e.isOpen() && e.readable && !e.sentFIN && e.hasRoom() {
		n, writtenAt, err := receive(e.fd, r.scratch)
		if err != nil || n == 0 && e.broken {
			e.readable = false
			e.broken = e.broken || !errors.Is(err, unix.EAGAIN)
			break
		}
		r.advance(writtenAt)
		if e.isOpen() {
			e.forward(r.scratch[:n])
		}
	}
	switch {
	case !e.isOpen():
	case e.broken:
		r.advance(Time(clock.Monotonic()))
		e.abort()
		if e.established {
			e.signal(e.peer.onRST)
		}
	case e.sentFIN && e.shutDown:
		e.closeSocket()
	}
}

// forward handles the result of one read, which is empty at the end of the stream.
func (e *endpoint) forward(data []byte) {
	switch {
	case !e.established:
		e.negotiate(data)
	case len(data) == 0:
		e.sentFIN = true
		e.send(segment{kind: fin})
		e.stream.Orphan()
	default:
		e.peer.incoming.Write(data)
		for part := range slices.Chunk(data, tcp.MSS) {
			e.send(segment{size: len(part)})
		}
	}
}

func (e *endpoint) send(s segment) {
	s.to = e.peer
	e.inFlight++
	e.relay.tcp.Send(e.relay.now, &e.stream, s, s.size)
}

// signal sends a packet that is never retransmitted, and calls a function when it arrives.
func (e *endpoint) signal(onArrival func()) {
	if at, ok := e.relay.carry(e.machine, e.peer.machine, 0); ok {
		e.relay.schedule(timer{at, e, onArrival})
	}
}

// carry transmits a packet of the model. An endpoint that is gone sends only acknowledgements, which become RSTs.
//
// The model acknowledges every packet, whereas Linux waits for a second packet or for the reply. Links never reorder, so
// on a link with jitter each reply would otherwise queue behind an extra packet, and take the longer of two delays.
func (e *endpoint) carry(size int) (Time, bool) {
	if e.isGone() {
		e.signal(e.peer.onRST)
		return 0, false
	}
	r := e.relay
	if size == 0 && e.unacked < 2 && !r.off[e.machine] {
		return r.cfg.Links.Piggyback(e.machine, e.peer.machine, r.now)
	}
	e.unacked = 0
	return r.carry(e.machine, e.peer.machine, size)
}

func (s segment) arrive(at Time) {
	e := s.to
	e.peer.inFlight--
	if e.isGone() {
		return
	}
	e.relay.cfg.Late(clock.Monotonic() - int64(at))
	switch s.kind {
	case finalACK:
		e.connect()
	case payload:
		e.arrived += s.size
		e.unacked++
	case fin:
		e.gotFIN = true
	}
	e.wake()
}

// drop frees the socket of a sender that has given up on its FIN.
func (s segment) drop() {
	if s.kind == fin {
		s.to.peer.closeSocket()
	}
}

// write gives the process what has arrived.
func (e *endpoint) write() {
	for e.isOpen() && e.arrived > 0 && !e.blocked && !e.broken {
		n, err := send(e.fd, e.incoming.Bytes()[:e.arrived])
		if err != nil {
			e.blocked = errors.Is(err, unix.EAGAIN)
			e.broken = !e.blocked
			return
		}
		e.incoming.Next(n)
		e.arrived -= n
		e.peer.wake() // it has room again
	}
	if e.isOpen() && e.gotFIN && e.arrived == 0 && !e.shutDown {
		e.shutDown = true
		unix.Shutdown(e.fd, unix.SHUT_WR)
	}
}

func (e *endpoint) onRST() {
	e.write() // data that arrived just before the RST
	e.abort()
}

// abort forgets the connection, and resets the socket of the process. It does not tell the peer.
func (e *endpoint) abort() {
	if e.fd != noSocket {
		unix.SetsockoptLinger(e.fd, unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1})
	}
	e.closeSocket()
	e.relay.tcp.Close(&e.stream)
	if e.blocked { // the peer has stopped sending, so only a probe of the zero window can tell it
		e.blocked = false
		e.peer.send(segment{})
	}
}

func (e *endpoint) closeSocket() {
	if e.fd == noSocket {
		return
	}
	// Closing alone would not end the events while a child process, between fork and exec, has a copy of the descriptor.
	unix.EpollCtl(e.relay.epoll, unix.EPOLL_CTL_DEL, e.fd, nil)
	unix.Close(e.fd)
	delete(e.relay.endpoints, e.fd)
	e.fd = noSocket
}
