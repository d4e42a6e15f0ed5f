package host

import (
	"fmt"
	"io"
	"sync"

	"raftzab/bench/live/wire"
)

// readCommands moves the parent's commands to the inbox. When the pipe closes, the host stops with ErrParent.
func (h *host[M]) readCommands() {
	r := wire.NewReader(h.cfg.Commands, 4<<10)
	for {
		t, body, err := r.Next()
		if err == io.EOF {
			h.fail(ErrParent)
			return
		}
		var c any
		if err == nil {
			switch t {
			case wire.TypeListen:
				c, err = wire.ParseListen(body)
			case wire.TypeDisk:
				c, err = wire.ParseDisk(body)
			case wire.TypeClock:
				c, err = wire.ParseClock(body)
			case wire.TypeTransfer:
				c, err = wire.ParseTransfer(body)
			default:
				err = fmt.Errorf("a %v is no command", t)
			}
		}
		if err != nil {
			h.fail(fmt.Errorf("host: node %d: commands: %w", h.cfg.ID, err))
			return
		}
		h.in.command(c)
	}
}

// A reporter sends events to the parent process. It buffers them, so the event loop never blocks on the
// parent.
type reporter struct {
	to     io.Writer
	more   chan struct{}
	done   chan struct{} // closed when the writer goroutine has returned
	mu     sync.Mutex
	closed bool
	out    []byte
}

// maxUnreported is how many bytes may wait for the parent to read them.
const maxUnreported = 256 << 20

func newReporter(to io.Writer) *reporter {
	t := &reporter{to: to, more: make(chan struct{}, 1), done: make(chan struct{})}
	go t.write()
	return t
}

func (t *reporter) ready() {
	t.add(func(b []byte) []byte { return wire.AppendFrame(b, wire.TypeReady, nil, 0) })
}

func (t *reporter) happened(x wire.Happened) {
	t.add(func(b []byte) []byte { return wire.AppendFrame(b, wire.TypeHappened, wire.AppendHappened, x) })
}

func (t *reporter) sent(x wire.Sent) {
	t.add(func(b []byte) []byte { return wire.AppendFrame(b, wire.TypeSent, wire.AppendSent, x) })
}

func (t *reporter) add(frame func([]byte) []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return
	}
	t.out = frame(t.out)
	if len(t.out) > maxUnreported {
		panic(fmt.Sprintf("%d bytes of what happened wait for a parent that does not read", len(t.out)))
	}
	select {
	case t.more <- struct{}{}:
	default:
	}
}

// close writes the remaining frames and stops the reporter. If the error why is not nil, close sends it to
// the parent as the reason for the exit.
func (t *reporter) close(why error) {
	if why != nil {
		t.add(func(b []byte) []byte { return wire.AppendFrame(b, wire.TypeFailed, wire.AppendText, why.Error()) })
	}
	t.mu.Lock()
	t.closed = true
	close(t.more)
	t.mu.Unlock()
	<-t.done
}

func (t *reporter) write() {
	defer close(t.done)
	var b []byte
	for open := true; open; {
		_, open = <-t.more
		t.mu.Lock()
		b, t.out = t.out, b[:0]
		t.mu.Unlock()
		if len(b) == 0 {
			continue
		}
		if _, err := t.to.Write(b); err != nil {
			return // the parent has exited; readCommands will notice
		}
	}
}
