package host

import (
	"fmt"
	"net"
	"time"

	"raftzab/bench/live/wire"
)

const (
	streamBuffer = 64 << 10
	writeSize    = 256 << 10       // approximate number of bytes per socket write
	drainWithin  = 1 * time.Second // time left for reading after a write has failed
)

// A stream is a connection to a peer after the handshake. Its reader runs until the connection ends. The
// reader then reports the break and stops the writer.
type stream[M Message] struct {
	l     *link[M]
	conn  *net.TCPConn
	first []byte        // frame to send before any message
	ready chan struct{} // holds a token while there may be data to write
	done  chan struct{} // closed when the reader has reported the break
}

func newStream[M Message](l *link[M], conn *net.TCPConn) *stream[M] {
	s := &stream[M]{l: l, conn: conn, ready: make(chan struct{}, 1), done: make(chan struct{})}
	s.wake() // messages may already be queued
	return s
}

func (s *stream[M]) wake() {
	select {
	case s.ready <- struct{}{}:
	default:
	}
}

// run reads until the stream breaks. Messages that arrive together enter the inbox together.
func (s *stream[M]) run(r *wire.Reader) {
	l, h := s.l, s.l.h
	h.spawn(s.write)
	var got []arrival[M]
	for {
		m, err := s.read(r)
		if err != nil {
			if h.ctx.Err() == nil {
				h.log("node %d: the stream with node %d breaks: %v", h.cfg.ID, l.peer, err)
			}
			break
		}
		got = append(got, arrival[M]{from: l.peer, msg: m})
		if !r.Buffered() {
			h.in.arrive(got...)
			clear(got)
			got = got[:0]
		}
	}
	h.in.arrive(got...)
	s.conn.Close()
	l.mu.Lock()
	l.stream = nil
	l.reportBreak()
	l.mu.Unlock()
	close(s.done)
}

// read returns the next message. If the message carries a snapshot chunk, read first passes the chunk to the
// store.
func (s *stream[M]) read(r *wire.Reader) (m M, err error) {
	t, body, err := r.Next()
	if err != nil {
		return m, err
	}
	if t != wire.TypeMessage && t != wire.TypeMessageChunk {
		return m, fmt.Errorf("a %v among messages", t)
	}
	message, content, err := wire.SplitMessage(t, body)
	if err != nil {
		return m, err
	}
	m, err = s.l.h.cfg.Parse(message)
	if err != nil {
		return m, err
	}
	c := m.Chunk()
	if c.Length != uint64(len(content)) {
		return m, fmt.Errorf("%d bytes of a snapshot come with %v", len(content), m)
	}
	if c.Length > 0 {
		if err := s.l.h.store.Aside(c, content); err != nil {
			s.l.h.fail(fmt.Errorf("%w: node %d: %w", ErrDisk, s.l.h.cfg.ID, err))
			return m, err
		}
	}
	return m, nil
}

// write sends queued messages until the stream breaks. It encodes them here to relieve the event loop. This
// is safe because the data that a message refers to never changes.
func (s *stream[M]) write() {
	var b []byte
	var taken []queuedMessage[M]
	for {
		select {
		case <-s.ready:
		case <-s.done:
			return
		}
		b = append(b, s.first...)
		if len(b) > 0 {
			s.first = nil
		}
		for {
			clear(taken)
			taken = s.take(taken)
			if len(taken) == 0 {
				break
			}
			for i := 0; i < len(taken); {
				i, b = s.encode(taken, i, b)
				if !s.flush(b) {
					return
				}
				b = b[:0]
			}
			s.l.written(taken)
		}
		if len(b) > 0 && !s.flush(b) {
			return
		}
		b = b[:0]
	}
}

// take returns the link's queue and replaces it with empty. It returns no messages if s is no longer the
// link's stream. The queue is empty while a break is unacknowledged.
func (s *stream[M]) take(empty []queuedMessage[M]) []queuedMessage[M] {
	l := s.l
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stream != s {
		return empty[:0]
	}
	taken := l.queue
	l.queue = empty[:0]
	return taken
}

// encode appends messages from taken[i:] to b until b reaches writeSize. It returns the next index and the
// extended b.
func (s *stream[M]) encode(taken []queuedMessage[M], i int, b []byte) (int, []byte) {
	for ; i < len(taken) && len(b) < writeSize; i++ {
		p := &taken[i]
		var err error
		b, err = wire.AppendMessage(b, p.msg.AppendBinary, p.chunk)
		if err != nil {
			s.l.h.fail(fmt.Errorf("host: node %d sends %d %v: %w", s.l.h.cfg.ID, s.l.peer, p.msg, err))
		}
	}
	return i, b
}

// flush writes b to the socket and reports whether it succeeded. After a failure, the reader delivers the
// messages that have already arrived and then reports the break.
func (s *stream[M]) flush(b []byte) bool {
	if _, err := s.conn.Write(b); err != nil {
		s.conn.SetReadDeadline(time.Now().Add(drainWithin))
		return false
	}
	return true
}

// written subtracts messages that have been written to the socket from the queue's size.
func (l *link[M]) written(ps []queuedMessage[M]) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range ps {
		l.bytes = max(0, l.bytes-ps[i].size)
	}
}
