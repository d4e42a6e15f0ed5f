//go:build linux

package host

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"raftzab/protocols"
)

// A stressNode acts as the event loop in the stress test. It sends messages at random and checks the
// guarantees of the type link. The sender numbers its messages, and starts a new epoch whenever its stream
// breaks. On each stream, the receiver must get the first messages of one epoch, without gaps.
type stressNode struct {
	*bareHost
	rng    *rand.Rand
	epochs *atomic.Uint32
	out    map[protocols.NodeID]note // next message to send to each peer
	in     map[protocols.NodeID]*progress
	breaks int
	got    int
}

type progress struct {
	next   note
	latest uint32 // highest epoch seen
	open   bool   // a message has arrived since the last break
}

func (c *stressNode) restart(s *testNet, id protocols.NodeID) {
	c.bareHost = s.host(id)
	for peer := range s.peers {
		if peer != id {
			c.out[peer] = note{c.epochs.Add(1), 0}
			if p := c.in[peer]; p != nil {
				p.open = false // a restarted node has new streams
			} else {
				c.in[peer] = &progress{}
			}
		}
	}
}

func (c *stressNode) sendNext(to protocols.NodeID) {
	n := c.out[to]
	c.out[to] = note{n.epoch, n.seq + 1}
	c.send(to, n)
}

func (c *stressNode) checkArrivals() {
	for _, a := range c.takeArrivals() {
		p := c.in[a.from]
		switch {
		case a.disconnected:
			c.breaks++
			p.open = false
			c.out[a.from] = note{c.epochs.Add(1), 0}
		case p.open && a.msg != p.next, !p.open && (a.msg.seq != 0 || a.msg.epoch <= p.latest):
			c.t.Errorf("node %d: %v from %d; want %+v", c.cfg.ID, a.msg, a.from, p)
			fallthrough
		default:
			c.got++
			*p = progress{note{a.msg.epoch, a.msg.seq + 1}, a.msg.epoch, true}
		}
	}
	c.received = c.received[:0]
}

// injectFault breaks a stream or an attempt, or restarts the node.
func (c *stressNode) injectFault(s *testNet) {
	peer := protocols.NodeID(1 + c.rng.IntN(3))
	l := c.links[peer]
	if l == nil {
		c.shutdown(nil)
		c.restart(s, c.cfg.ID)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.stream != nil:
		l.stream.conn.Close()
	case l.attempt != nil && l.attempt.conn != nil:
		l.attempt.conn.Close()
	}
}

// Three nodes dial each other concurrently, break their streams and crash at random. The guarantees of the
// type link must hold. When the faults stop, every node must reach every other node.
func TestStreamsKeepTheContractUnderStress(t *testing.T) {
	s := newTestNet(t)
	var epochs atomic.Uint32
	var nodes [4]*stressNode
	var all sync.WaitGroup
	for id := protocols.NodeID(1); id <= 3; id++ {
		c := &stressNode{rng: rand.New(rand.NewPCG(1, uint64(id))), epochs: &epochs, out: map[protocols.NodeID]note{}, in: map[protocols.NodeID]*progress{}}
		nodes[id] = c
		c.restart(s, id)
		all.Go(func() {
			for range 20_000 {
				switch c.rng.IntN(60) {
				case 0:
					c.injectFault(s)
				case 1:
					time.Sleep(time.Duration(c.rng.IntN(3000)) * time.Microsecond)
				default:
					for range c.rng.IntN(4) {
						if peer := protocols.NodeID(1 + c.rng.IntN(3)); peer != id {
							c.sendNext(peer)
						}
					}
				}
				c.checkArrivals()
			}
		})
	}
	all.Wait()
	breaks, got := 0, 0
	for _, c := range nodes[1:] {
		breaks, got = breaks+c.breaks, got+c.got
	}
	t.Logf("%d messages, %d breaks", got, breaks)
	if breaks < 5 || got < 200 {
		t.Errorf("%d messages came and %d streams broke: that was no storm", got, breaks)
	}
	for begin := time.Now(); ; {
		heard := 0
		for _, c := range nodes[1:] {
			c.checkArrivals()
			for peer, p := range c.in {
				if p.open && p.next.epoch == nodes[peer].out[c.cfg.ID].epoch && p.next.seq > 0 {
					heard++
				}
			}
		}
		if heard == 6 {
			break
		}
		if time.Since(begin) > testTimeout {
			t.Fatalf("%d of 6 directions work at the end", heard)
		}
		for _, c := range nodes[1:] {
			for peer := range c.in {
				c.sendNext(peer)
			}
		}
		time.Sleep(5 * time.Millisecond)
	}
}
