package hosts

import (
	"context"
	"slices"
	"time"

	"raftzab/bench/live/clock"
)

// Linux usually limits a socket's buffer to about 150 datagrams, and TCP's bursts are longer. So each pong tells the sender how
// far the receiver has read, and how many datagrams it has room for. Further packets wait at the sender, as they would in a
// larger buffer.
//
// Datagrams that are younger than a round trip do not count, because the room would otherwise limit the throughput of a long
// path. The buffer can therefore still overflow there, which marks the trial.

const (
	wantedBuffer = 8 << 20 // bytes for each socket; the kernel may grant less
	datagramCost = 4 << 10 // the kernel charges 2.3 KB for a full datagram, and frees up to a quarter of the buffer late
	leastRoom    = 8       // a quarter is acknowledged at once, and must exceed the acknowledgement itself
	maxHeld      = 1 << 14 // packets that may wait for one peer
)

// A flow is the state of the datagrams to one peer.
type flow struct {
	sent      uint64  // the counter of the last one
	unread    []int64 // when the last ones were sent, as far as the peer may not have read them
	room      int     // 0 until the peer has answered
	roundTrip int64   // the shortest one
}

func (f *flow) isFull(now int64) bool {
	return f.room > 0 && len(f.unread) >= f.room && now-f.unread[f.room-1] > f.roundTrip
}

// acknowledge also releases the datagrams that were lost before the given one.
func (f *flow) acknowledge(read uint64, room int) {
	if behind := f.sent - read; behind < uint64(len(f.unread)) {
		f.unread = f.unread[uint64(len(f.unread))-behind:]
	}
	f.room = room
}

// forward sends a packet, or holds it until the peer has room.
func (t *tunnel) forward(p *peer, head, packet []byte) {
	p.sending.Lock()
	defer p.sending.Unlock()
	switch {
	case len(p.held) == 0 && !p.flow.isFull(clock.Monotonic()):
		t.transmit(p, head, packet)
	case len(p.held) < maxHeld:
		p.held = append(p.held, slices.Concat(head, packet))
	default:
		t.overflows.Add(1)
	}
}

func (p *peer) acknowledge(read uint64, room int, roundTrip time.Duration) {
	p.sending.Lock()
	defer p.sending.Unlock()
	p.flow.acknowledge(read, room)
	if roundTrip > 0 && (p.flow.roundTrip == 0 || int64(roundTrip) < p.flow.roundTrip) {
		p.flow.roundTrip = int64(roundTrip)
	}
	if len(p.held) > 0 {
		select {
		case p.hasRoom <- struct{}{}:
		default:
		}
	}
}

// releaseAll has its own goroutine, because the one that reads the acknowledgements must keep our own buffer empty.
func (t *tunnel) releaseAll(ctx context.Context, p *peer) {
	for {
		select {
		case <-p.hasRoom:
			for t.release(p) {
			}
		case <-ctx.Done():
			return
		}
	}
}

// release sends the oldest held packet, if it can.
func (t *tunnel) release(p *peer) bool {
	p.sending.Lock()
	defer p.sending.Unlock()
	if len(p.held) == 0 || p.flow.isFull(clock.Monotonic()) {
		return false
	}
	t.transmit(p, p.held[0])
	p.held[0], p.held = nil, p.held[1:]
	return true
}

// drops returns how many datagrams this end has dropped for lack of room.
func (t *tunnel) drops() int64 {
	total := t.overflows.Load()
	for _, conn := range t.conns {
		_, drops := bufferOf(conn)
		total += drops
	}
	return total
}
