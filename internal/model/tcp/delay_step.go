package tcp

import "slices"

// A checkpoint is the state of a sender before a retransmission timeout. If a packet from before the timeout causes the
// acknowledgement of the oldest segment, the packets were late and not lost. Linux sees this in the echoed timestamp, and carries
// on as before (tcp_packet_delayed and tcp_try_undo_loss in net/ipv4/tcp_input.c).
type checkpoint struct {
	window, threshold int
	flight            []packet
	numPackets        int
}

func (s *Stream[T]) saveCheckpoint() {
	s.beforeTimeout = &checkpoint{s.window, s.threshold, slices.Clone(s.flight), s.numPackets}
}

// undoIfSpurious handles the first acknowledgement of new data after a timeout, which packet p has caused.
func (s *Stream[T]) undoIfSpurious(p packet, acked []int) {
	before := s.beforeTimeout
	s.beforeTimeout = nil
	if p.number > before.numPackets || !slices.Contains(acked, s.oldest) {
		return
	}
	s.window, s.threshold = before.window, before.threshold
	s.recovering = false
	for _, original := range before.flight {
		for i := max(original.first, s.oldest); i < original.first+original.count; i++ {
			if x := s.segment(i); x.lost {
				x.packet, x.lost = original.number, false
				s.numLost--
			}
		}
	}
	s.flight = append(before.flight, s.flight...)
}

// delayedAck is how long Linux holds back an acknowledgement that has no data to travel with.
const delayedAck = Time(40_000_000)

// awaitLastAck puts the last direct message in flight if the delay changed before the receiver acknowledged it. Direct messages
// have no acknowledgements, but this one matters: it crosses the slow link only once, and so reopens a full window half a round
// trip before any other.
func (n *Net[T]) awaitLastAck(now Time, s *Stream[T]) {
	back := s.link.back
	isOwed := back.directSentAt < s.directAt && now < s.directAt+delayedAck
	if !isOwed || back.quality.Delay == back.base.Delay || s.connecting {
		return
	}
	s.roundBytes = 0
	p, _ := s.recordPacket(s.link.directSentAt, s.nextSegment(), 1)
	s.inAir++
	n.schedule(event[T]{at: max(now, s.directAt), kind: dataArrives, stream: s, packet: p})
}
