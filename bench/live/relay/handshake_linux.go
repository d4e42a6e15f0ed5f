package relay

import (
	"errors"
	"slices"

	"golang.org/x/sys/unix"

	"raftzab/bench/live/socks"
	"raftzab/internal/model/tcp"
)

// The handshake takes as long as TCP's: the dialer gets its answer after one round trip, and the server accepts the
// connection half a round trip later. Connecting as soon as the SYN arrives would be simpler, but ZooKeeper's election
// port serves nobody else while it waits for the first bytes of a new connection.

// accept takes the new connections from a machine's SOCKS port.
func (r *Relay) accept(listener int, machine NodeID) {
	for {
		fd, _, err := unix.Accept4(listener, unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC)
		if errors.Is(err, unix.ECONNABORTED) {
			continue
		}
		if errors.Is(err, unix.EAGAIN) || r.failed(err) {
			return
		}
		e := &endpoint{relay: r, machine: machine}
		e.attach(fd)
	}
}

// negotiate handles the next bytes of a SOCKS handshake. No bytes mean that the dialer has given up.
func (e *endpoint) negotiate(data []byte) {
	wasGreeted, _, _ := socks.Parse(e.request)
	e.request = append(e.request, data...)
	greeted, to, err := socks.Parse(e.request)
	if err != nil || len(data) == 0 {
		e.abort()
		return
	}
	if greeted && !wasGreeted {
		send(e.fd, socks.Welcome) // a new socket has room, and the next read notices an error
	}
	if !to.IsValid() {
		return
	}
	machine, ok := e.relay.cfg.Targets[to]
	if !ok {
		e.answer(socks.Forbidden)
		return
	}
	e.peer = &endpoint{relay: e.relay, machine: machine, fd: noSocket, address: to, peer: e}
	e.sendSYN(0)
}

// sendSYN sends a SYN, and repeats it until an answer arrives or the dialer gives up.
func (e *endpoint) sendSYN(retries int) {
	r := e.relay
	if e.isGone() {
		return
	}
	r.schedule(timer{r.tcp.NextSYN(r.now, retries), e, func() { e.sendSYN(retries + 1) }})
	e.signal(func() {
		status := socks.Refused
		if r.isListening(e.peer.address) {
			status = socks.Connected
		}
		e.peer.signal(func() { e.answer(status) })
	})
}

// answer completes the dialer's side of the handshake.
func (e *endpoint) answer(status socks.Status) {
	r := e.relay
	if e.isGone() || e.established {
		return
	}
	r.timers = slices.DeleteFunc(r.timers, func(t timer) bool { return t.owner == e })
	send(e.fd, status.Reply())
	if status != socks.Connected {
		e.abort()
		return
	}
	link := tcp.NewLink(r.cfg.Links.RoundTrip(e.machine, e.peer.machine), e.carry, e.peer.carry)
	e.stream.Open(link)
	e.peer.stream.Open(link.Back())
	e.established, e.peer.established = true, true
	e.send(segment{kind: finalACK})
}

// connect completes the server's side of the handshake. If the server has stopped listening, its socket reports an error.
func (e *endpoint) connect() {
	r := e.relay
	if r.off[e.machine] {
		e.abort()
		return
	}
	fd, err := dial(r.cfg.Address, e.address)
	if errors.Is(err, unix.ECONNREFUSED) || r.failed(err) {
		e.abort()
		return
	}
	e.attach(fd)
}
