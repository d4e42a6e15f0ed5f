package adapter

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"net/netip"
	"sync"
	"time"
)

// maxLine is the length of the longest Maelstrom message, in bytes. It also limits the messages that wait in
// one mailbox.
const maxLine = 64 << 20

// A mailbox holds lines that wait to be written. Adding a line never blocks.
type mailbox struct {
	more chan struct{} // holds a token while lines may be waiting

	mu    sync.Mutex
	lines []byte
}

func newMailbox() *mailbox { return &mailbox{more: make(chan struct{}, 1)} }

// put adds a line, which must not contain a line break. If the mailbox is full, put drops the line and returns
// false.
func (m *mailbox) put(line []byte) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.lines)+len(line) > maxLine {
		return false
	}
	m.lines = append(append(m.lines, line...), '\n')
	select {
	case m.more <- struct{}{}:
	default:
	}
	return true
}

// take removes and returns all lines.
func (m *mailbox) take() (lines []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	lines, m.lines = m.lines, nil
	return lines
}

func (m *mailbox) size() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.lines)
}

// drop removes the lines that the mailbox had when it had the given size.
func (m *mailbox) drop(size int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lines = m.lines[size:]
}

// writeTo writes the lines as they arrive. It returns when a write fails, or when the channel stop is closed.
func (m *mailbox) writeTo(w io.Writer, stop <-chan struct{}) {
	for {
		select {
		case <-m.more:
			if _, err := w.Write(m.take()); err != nil {
				return
			}
		case <-stop:
			return
		}
	}
}

const (
	dialTimeout = 2 * time.Second
	redialDelay = 5 * time.Millisecond
	startGrace  = time.Second // messages wait this long for servers that start at the same time
)

// sendTo keeps a connection to another server, and writes the lines to it. The first line of a connection is
// the greeting. Lines are lost while the other server is down.
func (m *mailbox) sendTo(at netip.AddrPort, greeting string) {
	for start := time.Now(); ; time.Sleep(redialDelay) {
		waiting := m.size() // a failed attempt says nothing about later lines, because this server may have paused during it
		conn, err := net.DialTimeout("tcp", at.String(), dialTimeout)
		if err != nil {
			if time.Since(start) > startGrace {
				m.drop(waiting)
			}
			continue
		}
		closed := make(chan struct{})
		go func() {
			io.Copy(io.Discard, conn) // the other server sends nothing, so this waits for the end of the connection
			close(closed)
		}()
		if _, err := io.WriteString(conn, greeting+"\n"); err == nil {
			m.writeTo(conn, closed)
		}
		conn.Close()
		m.take() // these lines were waiting for the broken connection
	}
}

// readLines calls visit for each complete line that is not blank. The line is valid only during the call. The
// result tooLong is true if a line is longer than maxLine.
func readLines(r io.Reader, visit func(line []byte)) (tooLong bool) {
	lines := bufio.NewScanner(r)
	lines.Buffer(make([]byte, 64<<10), maxLine)
	lines.Split(func(data []byte, _ bool) (int, []byte, error) { return bufio.ScanLines(data, false) }) // a killed process can leave half a line
	for lines.Scan() {
		if line := bytes.TrimSpace(lines.Bytes()); len(line) > 0 {
			visit(line)
		}
	}
	return errors.Is(lines.Err(), bufio.ErrTooLong)
}
