package tcp

import "slices"

// A checkpoint is the state of a sender before a retransmission timeout. If the next acknowledgement is for a packet from
// before the timeout, the packets were late and not lost. Linux sees this in the echoed timestamp, and carries on as before.
type checkpoint struct {
	window, threshold int
	flight            []packet
	numPackets        int
}

func (s *Stream[T]) saveCheckpoint() {
	s.beforeTimeout = &checkpoint{s.window, s.threshold, slices.Clone(s.flight), s.numPackets}
}

// undoIfSpurious handles the first acknowledgement of new data after a timeout, which packet p has caused.
func (s *Stream[T]) undoIfSpurious(p packet) {
	before := s.beforeTimeout
	s.beforeTimeout = nil
	if p.number > before.numPackets {
		return
	}
	s.window, s.threshold = before.window, before.threshold
	s.recovering = false
	s.flight = before.flight
	s.numLost = 0
	for _, original := range s.flight {
		for i := max(original.first, s.oldest); i < original.first+original.count; i++ {
			x := s.segment(i)
			x.packet, x.lost = original.number, false
		}
	}
}
