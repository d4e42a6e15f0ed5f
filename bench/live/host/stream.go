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

// A stream is a connection to a peer after the handshake. One goroutine reads and another writes. When the
// connection ends, the reader reports the break and stops the writer.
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

// readLoop reads until the stream breaks. Messages that arrive together enter the inbox together.
func (s *stream[M]) readLoop(r *wire.Reader) {
	l, h := s.l, s.l.h
	h.spawn(s.writeLoop)
	var got []arrival[M]
	for {
		m, err := s.readMessage(r)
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

// readMessage returns the next message. If the message carries a snapshot chunk, readMessage first passes the
// chunk to the store.
func (s *stream[M]) readMessage(r *wire.Reader) (m M, err error) {
	var parts []byte
	t, body, err := r.Next()
	for ; err == nil && t == wire.TypeChunkPart; t, body, err = r.Next() {
		parts = append(parts, body...)
	}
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
	if len(parts) > 0 {
		content = append(parts, content...)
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

// writeLoop sends queued messages until the stream breaks. It also encodes the messages, which saves time in
// the event loop. Encoding in this goroutine is safe, because the data of a message never changes.
func (s *stream[M]) writeLoop() {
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
			taken = s.takeQueue(taken)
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
			s.l.markWritten(taken)
		}
		if len(b) > 0 && !s.flush(b) {
			return
		}
		b = b[:0]
	}
}

// takeQueue returns the link's queued messages, and reuses its argument as the new queue. It returns no
// messages if s is no longer the link's stream, or if the replica has not yet seen a break.
func (s *stream[M]) takeQueue(empty []queuedMessage[M]) []queuedMessage[M] {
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
	for i < len(taken) && len(b) < writeSize {
		p := &taken[i]
		if len(p.chunk) > wire.ChunkPart {
			b, p.chunk = wire.AppendChunkPart(b, p.chunk), p.chunk[wire.ChunkPart:]
			continue
		}
		i++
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

// markWritten records that the messages ps have been written to the socket. It subtracts their size from
// l.bytes.
func (l *link[M]) markWritten(ps []queuedMessage[M]) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range ps {
		l.bytes = max(0, l.bytes-ps[i].size)
	}
}
