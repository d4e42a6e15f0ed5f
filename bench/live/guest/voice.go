// Package guest gives servers of other projects what this project's nodes have: a port with
// the same protocol for clients, and the pipes to the process that started them. So all live
// systems have the same clients, faults and measurements.
package guest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/bench/live/wire"
	"raftzab/internal/effective"
	"raftzab/protocols"
)

// A Voice tells the process that started this one what happens.
type Voice struct {
	clock  clock.Clock
	listen atomic.Uint32 // protocols.EventSet
	more   chan struct{} // holds one token while there may be something to tell

	mu      sync.Mutex
	events  []protocols.Event
	status  protocols.Status // as it was told last
	told    bool             // that one was
	pending []byte           // frames
}

// NewVoice returns the voice of a run that began at an instant of CLOCK_MONOTONIC.
func NewVoice(start int64) *Voice {
	return &Voice{clock: clock.At(start), more: make(chan struct{}, 1)}
}

// Listen says which events are wanted.
func (v *Voice) Listen(events protocols.EventSet) { v.listen.Store(uint32(events)) }

// Listens reports whether events of a kind are wanted.
func (v *Voice) Listens(k protocols.EventKind) bool {
	return protocols.EventSet(v.listen.Load())&protocols.Events(k) != 0
}

// Tell tells the events that something leaves, and the status behind it, with the
// instant of now. A status that is as before is not worth telling of. There may be none yet.
func (v *Voice) Tell(something func() (s protocols.Status, ok bool)) {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := v.clock.Now() // inside, so that the order of stamps is the order of telling
	s, ok := something()
	if !ok || len(v.events) == 0 && v.told && s == v.status {
		return
	}
	v.status, v.told = s, true
	v.pending = wire.AppendFrame(v.pending, wire.TypeHappened, wire.AppendHappened, wire.Happened{At: now, Status: s, Events: v.events})
	v.events = v.events[:0]
	v.wake()
}

// Emit adds events that the controller wants to the next message. Call it only within Tell.
func (v *Voice) Emit(es ...protocols.Event) {
	for _, e := range es {
		if v.Listens(e.Kind) {
			v.events = append(v.events, e)
		}
	}
}

// Left are the events that the next Tell will tell.
func (v *Voice) Left() []protocols.Event {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clone(v.events)
}

// Say sends a frame without a body, or with a text.
func (v *Voice) Say(frame wire.Type, text string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.pending = wire.AppendFrame(v.pending, frame, wire.AppendText, text)
	v.wake()
}

func (v *Voice) wake() {
	select {
	case v.more <- struct{}{}:
	default: // there is one
	}
}

// Flush writes what there is to tell.
func (v *Voice) Flush(to io.Writer) error {
	v.mu.Lock()
	frames := v.pending
	v.pending = nil
	v.mu.Unlock()
	if len(frames) == 0 {
		return nil
	}
	if _, err := to.Write(frames); err != nil {
		return fmt.Errorf("guest: tell what happens: %w", err)
	}
	return nil
}

// lookAgain is how often the status is checked. It can change without an event, for instance
// when an entry reaches the log of a follower.
const lookAgain = 10 * time.Millisecond

// A Life is what a server does until it ends.
type Life struct {
	Commands   io.Reader // when they end, the server ends
	Happenings io.Writer
	Clients    *Port
	Look       func()                           // tells the status, if it has changed
	Transfer   func(to protocols.NodeID)        // has a leader hand over; nobody waits for how it ends
	Ended      <-chan error                     // gets the error of a server that ends by itself; may be nil
	Describe   func() (effective.Config, error) // returns the voters and timeouts that the server itself reports; may be nil
}

// Live tells that the server is ready, and waits for the end. Whatever ends first ends all.
func (v *Voice) Live(ctx context.Context, l *Life) error {
	v.Say(wire.TypeReady, "")
	ended := make(chan error, 2)
	go func() { ended <- v.obey(l) }()
	go func() { ended <- l.Clients.Accept() }()
	look := time.NewTicker(lookAgain)
	defer look.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case err := <-ended:
			return err
		case err := <-l.Ended:
			return err
		case <-look.C:
			l.Look()
		case <-v.more:
			if err := v.Flush(l.Happenings); err != nil {
				return err
			}
		}
	}
}

// ErrParent ends a server whose control pipe is closed: nobody wants it any more.
var ErrParent = errors.New("guest: the process that started this server has ended")

// obey carries out what comes in over the control pipe, until it ends.
func (v *Voice) obey(l *Life) error {
	for r := wire.NewReader(l.Commands, 256); ; {
		frame, body, err := r.Next()
		if err == io.EOF {
			return ErrParent
		}
		if err == nil {
			switch frame {
			case wire.TypeListen: // to messages too, perhaps, which are not told
				var wanted wire.Listen
				wanted, err = wire.ParseListen(body)
				v.Listen(wanted.Events)
			case wire.TypeTransfer:
				var to protocols.NodeID
				if to, err = wire.ParseTransfer(body); err == nil {
					l.Transfer(to)
				}
			case wire.TypeDescribe:
				err = v.describe(l)
			default: // nobody says that this server can do it
			}
		}
		if err != nil {
			return fmt.Errorf("guest: commands: %w", err)
		}
	}
}

// describe answers the question for the server's configuration.
func (v *Voice) describe(l *Life) (err error) {
	var c effective.Config
	if l.Describe != nil {
		if c, err = l.Describe(); err != nil {
			return err
		}
	}
	text, err := json.Marshal(c)
	v.Say(wire.TypeDescription, string(text))
	return err
}
