package hosts

import (
	"bufio"
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/live/clock"
)

// A host is the controller's end of the connection to one agent.
type host struct {
	Target
	greeting
	set    *Set
	number int             // from 1
	delays []time.Duration // to the other ends, by their numbers
	ended  chan struct{}   // closed when ssh has closed its output

	requests chan request
	waiting  sync.Map // by ID: the channel of each request without an answer, each running *process, and each *Network
	paths    sync.Map // by the path on this machine: the path on the host, for each file that has been provided

	substitutes sync.Map // by the same paths: the checksum of the host's own program, if that differs

	outputs map[uint64]*delivery // by the ID of the process; only receive uses the map

	mu     sync.Mutex
	pings  exchanges // over ssh
	stalls peaks     // by how much their round trips have exceeded the usual one
}

// A delivery has the replies for one process that its pipes have not taken yet.
type delivery struct {
	backlog
	unconsumed atomic.Int64 // as the agent counts it
	consumed   int64        // the part of that which the agent has yet to hear of
}

// attach starts the conversation with the agent.
func (h *host) attach(l login) {
	h.requests, h.ended, h.outputs = make(chan request, 64), make(chan struct{}), map[uint64]*delivery{}
	ctx, out := h.set.ctx, bufio.NewWriter(l.in)
	out.WriteByte(beginRequests)
	go func() {
		requests := gob.NewEncoder(out)
		defer l.in.Close()
		writeAll(ctx, h.requests, out, requests.Encode) // after a failure, the reader finds the cause
		requests.Encode(request{Op: leave{}})
		out.Flush()
	}()
	go io.Copy(io.Discard, l.errs)
	go func() {
		defer close(h.ended)
		timer := time.AfterFunc(silence, func() {
			h.fail(fmt.Errorf("no answer for %v", silence))
			l.out.Close()
		})
		defer timer.Stop()
		err := readReplies(watchedReader{l.out, timer}, h.receive)
		h.fail(cmp.Or(err, errors.New("the ssh connection has ended")))
	}()
	go func() {
		for ; ctx.Err() == nil; time.Sleep(pingInterval) {
			h.ping()
		}
	}()
}

func (h *host) fail(err error) { h.set.fail(h.named(err)) }

func (h *host) named(err error) error { return fmt.Errorf("host %s: %w", h.Name(), err) }

// receive must not block, because pings wait behind it.
func (h *host) receive(r *reply) error {
	if r.Kind == silent {
		return fmt.Errorf("no UDP datagram has come from %s for %v", h.set.nameOf(r.ID), silence)
	}
	addressee, _ := h.waiting.Load(r.ID)
	switch to := addressee.(type) {
	case chan *reply:
		h.waiting.Delete(r.ID)
		to <- r
	case *process:
		return h.deliver(to, r)
	case *Network:
		to.receive(h, r)
	}
	return nil
}

// deliver passes a reply to a process without waiting for its pipes.
func (h *host) deliver(p *process, r *reply) error {
	d, cost := cmp.Or(h.outputs[r.ID], &delivery{}), int64(costOf(r.Data))
	h.outputs[r.ID] = d
	if r.Kind == exited {
		h.waiting.Delete(r.ID)
		delete(h.outputs, r.ID)
	}
	if d.unconsumed.Add(cost) > 2*outputWindow {
		return errors.New("its agent has sent more output than it may")
	}
	d.add(func() {
		if err := p.receive(r); err != nil {
			h.fail(err)
		}
		d.consumed += cost
		if d.consumed >= outputWindow/4 {
			d.unconsumed.Add(-d.consumed)
			h.send(request{Op: consumed{r.ID, d.consumed}})
			d.consumed = 0
		}
	})
	return nil
}

// A call is a request that has been sent.
type call struct {
	host   *host
	answer chan *reply
}

func (h *host) send(r request) call {
	c := call{h, make(chan *reply, 1)}
	r.ID = h.set.lastID.Add(1)
	h.waiting.Store(r.ID, c.answer)
	select {
	case h.requests <- r:
	case <-h.set.ctx.Done():
	}
	return c
}

// wait returns the answer. It is never nil.
func (c call) wait() (*reply, error) {
	select {
	case r := <-c.answer:
		switch {
		case r.Unsupported:
			return r, c.host.named(fmt.Errorf("%s (%w)", r.Err, errors.ErrUnsupported))
		case r.Err != "":
			return r, c.host.named(errors.New(r.Err))
		}
		return r, nil
	case <-c.host.set.ctx.Done():
		return &reply{}, context.Cause(c.host.set.ctx)
	}
}

// do runs an operation that belongs to no cluster.
func (h *host) do(op operation) (*reply, error) { return h.send(request{Op: op}).wait() }

func (h *host) ping() {
	sent := clock.Monotonic()
	if r, err := h.do(ping{}); err == nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		x := exchange{sent, r.At, clock.Monotonic()}
		h.stalls.add(x.received, x.roundTrip()-2*int64(h.pings.delay()))
		h.pings.add(x)
	}
}

func (h *host) stallSince(begin int64) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.stalls.since(begin)
}

// sshTimes returns how long a request may take to reach the agent, and a round trip. Both ignore the slowest tenth of the recent
// pings, which have mostly waited for a file or a starting JVM.
func (h *host) sshTimes() (there, roundTrip time.Duration) {
	offset, bound := h.offset()
	h.mu.Lock()
	defer h.mu.Unlock()
	roundTrip = h.pings.quantile(0.9, exchange.roundTrip)
	there = h.pings.quantile(0.9, func(x exchange) int64 { return x.remote - offset - x.sent })
	return min(max(there, 0), roundTrip+time.Duration(bound)), roundTrip
}

// offset returns how far the host's clock is ahead, and the bound on the error of that.
func (h *host) offset() (offset, bound int64) { return h.set.tunnel.peers[h.number].offset() }

// path implements launch.Machine.Path.
func (h *host) path(local string) string {
	if there, ok := h.paths.Load(local); ok {
		return there.(string)
	}
	return filepath.Join(h.Scratch, local)
}
