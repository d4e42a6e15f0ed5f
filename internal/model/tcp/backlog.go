package tcp

// KeptAtClose is the number of unsent bytes that survive the closing of a socket: the send buffer of a new Linux connection.
// A longer backlog dies with the process's own queue, or with the reset that answers the peer's next message.
const KeptAtClose = 85 << 10

// DropBacklog models the closing of a socket that shares the stream with its successors. Of the messages beyond KeptAtClose,
// it passes those of the closed socket to Drop.
func (n *Net[T]) DropBacklog(s *Stream[T], isOfSocket func(T) bool) {
	limit := s.cut + KeptAtClose
	if s.written <= limit {
		return
	}
	var dropped []T
	kept, start, removed := s.messages[:0], 0, 0
	for _, m := range s.messages {
		if start >= limit && isOfSocket(m.value) {
			dropped, removed = append(dropped, m.value), removed+m.end-start
		} else {
			kept = append(kept, message[T]{m.value, m.end - removed})
		}
		start = m.end
	}
	s.messages, s.written = kept, s.written-removed
	for _, m := range dropped {
		n.Drop(m)
	}
}
