package hashicorp

import (
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"raftzab/bench/fault"
	"raftzab/bench/network"
)

// Supports reports whether the cluster can inject faults of kind k. Pauses and clock faults are not
// supported, because a synctest bubble has only one clock and cannot suspend goroutines.
func (c *Cluster) Supports(k fault.Kind) bool {
	return k != fault.Pause && k != fault.Resume && k != fault.Clock
}

// Inject applies a fault. A partition replaces all earlier link cuts. Inject skips a node to which the fault
// does not apply. For example, a restart skips a running node.
func (c *Cluster) Inject(f fault.Fault) error {
	for _, id := range slices.Concat(f.Nodes, f.From, f.To, slices.Concat(f.Groups...)) {
		if id < 1 || int(id) > c.cfg.Voters {
			return fmt.Errorf("hashicorp: fault %v: there is no node %d", f, id)
		}
	}
	waitIdle() // a node must not crash in the middle of a step
	switch f.Kind {
	case fault.Crash, fault.PowerOff:
		for _, id := range f.Nodes {
			if n := c.nodes[id]; n.current != nil {
				n.kill(f.Kind == fault.PowerOff)
			}
		}
		return nil
	case fault.Restart:
		for _, id := range f.Nodes {
			if n := c.nodes[id]; n.current == nil {
				if err := n.boot(); err != nil {
					return fmt.Errorf("hashicorp: restart of node %d: %w", id, err)
				}
			}
		}
		return nil
	case fault.Transfer:
		for _, to := range f.Nodes {
			c.transfer(to)
		}
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch f.Kind {
	case fault.Partition:
		c.forAllLinks(func(l *link) { l.cut = !sameGroup(f.Groups, l.from, l.to) })
	case fault.Isolate:
		c.forAllLinks(func(l *link) {
			l.cut = l.cut || slices.Contains(f.Nodes, l.from) || slices.Contains(f.Nodes, l.to)
		})
	case fault.Cut:
		c.forFaultLinks(f, func(l *link) { l.cut = true })
	case fault.Heal:
		if len(f.From) == 0 {
			c.forAllLinks(func(l *link) { l.cut = false })
		}
		c.forFaultLinks(f, func(l *link) { l.cut = false })
	case fault.Link:
		c.forFaultLinks(f, func(l *link) {
			q := c.net.Base(l.from, l.to)
			f.Change(&q.Delay, &q.Loss, &q.Duplicate, &q.Reorder, &q.Bandwidth)
			c.net.Set(l.from, l.to, q)
			l.queue.Clear(c.now(), func(deliver func(), size int) { c.send(l.from, l.to, size, deliver) })
			l.reschedule(c)
		})
	case fault.Disk:
		for _, id := range f.Nodes {
			if f.Back {
				f.Fsync = c.cfg.Fsync
			}
			c.nodes[id].setFsync(f.Fsync)
		}
	default:
		return fmt.Errorf("hashicorp: fault %v is not supported", f)
	}
	c.updateLinks()
	return nil
}

// transfer asks every node that considers itself leader to transfer leadership. It does not wait for the
// result, because the events name the next leader.
func (c *Cluster) transfer(to NodeID) {
	for _, n := range c.nodes[1:] {
		if n.current != nil && n.id != to && n.current.watch.Raft.State() == raft.Leader {
			n.current.watch.Raft.LeadershipTransferToServer(ServerID(to), addressOf(to))
		}
	}
}

// A link is the one-way connection from one node to another. The link is down while it is cut or while either
// node is powered off.
type link struct {
	from, to NodeID
	cut      bool
	held     []heldMessage // messages sent while the link was down, in order
	inFlight []inFlightMessage
	queue    network.Line[func()]
}

// A heldMessage is a message that waits until its link is up again. The field size is the number of bytes
// still to be sent.
type heldMessage struct {
	deliver func()
	size    int
}

// An inFlightMessage is a message that has left its sender. The slice link.inFlight holds these messages in
// order of arrival, until dropArrived removes them.
type inFlightMessage struct {
	at    Time
	timer *time.Timer
}

// dropArrived deletes from l.inFlight all messages that have already arrived.
func (l *link) dropArrived(now Time) {
	i := 0
	for i < len(l.inFlight) && l.inFlight[i].at <= now {
		i++
	}
	l.inFlight = slices.Delete(l.inFlight, 0, i)
}

// reschedule updates the arrival times of the messages in flight after the link has changed. It never delays
// a message.
func (l *link) reschedule(c *Cluster) {
	now := c.now()
	l.dropArrived(now)
	var due []Time
	for _, f := range l.inFlight {
		due = append(due, f.at)
	}
	c.net.Again(now, l.from, l.to, due)
	for i := range l.inFlight {
		if f := &l.inFlight[i]; due[i] < f.at {
			f.at = due[i]
			f.timer.Reset(time.Duration(due[i] - now))
		}
	}
}

// send queues a message on a link. The size is in bytes. When the message arrives, the function deliver runs
// in its own goroutine.
func (c *Cluster) send(from, to NodeID, size int, deliver func()) {
	l, speed := c.link(from, to), c.net.Bandwidth(from, to)
	first := l.queue.Empty()
	if c.net.IsCut(from, to) || first && speed == 0 {
		c.transmit(l, size, deliver)
		return
	}
	l.queue.Add(deliver, size, max(c.now(), c.net.Opens(from, to)), speed)
	if first {
		c.scheduleDeparture(l)
	}
}

// scheduleDeparture sets a timer for the time at which the first queued message of l is fully transmitted.
func (c *Cluster) scheduleDeparture(l *link) {
	due, ok := l.queue.Due()
	if !ok {
		return
	}
	time.AfterFunc(time.Duration(due-c.now()), func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if now, ok := l.queue.Due(); ok && now == due { // false if the queue was cleared in the meantime
			deliver := l.queue.Next()
			c.scheduleDeparture(l)
			c.transmit(l, 0, deliver)
		}
	})
}

// transmit puts a message in flight. The simulated network chooses the arrival time. If the link is down, the
// message is added to l.held instead.
func (c *Cluster) transmit(l *link, size int, deliver func()) {
	now := c.now()
	if at, ok := c.net.Send(now, l.from, l.to); ok {
		l.dropArrived(now)
		l.inFlight = append(l.inFlight, inFlightMessage{at, time.AfterFunc(time.Duration(at-now), deliver)})
	} else {
		l.held = append(l.held, heldMessage{deliver, size})
	}
}

// updateLinks applies the cuts and power states to the network. It resends the held messages of each link
// that is up again.
func (c *Cluster) updateLinks() {
	c.forAllLinks(func(l *link) {
		open := !l.cut && !c.nodes[l.from].poweredOff && !c.nodes[l.to].poweredOff
		switch {
		case !open:
			c.net.Cut(l.from, l.to)
			l.queue.Clear(c.now(), func(deliver func(), size int) { c.transmit(l, size, deliver) })
		case c.net.IsCut(l.from, l.to):
			c.net.Mend(c.now(), l.from, l.to)
			held := l.held
			l.held = nil
			for _, x := range held {
				c.send(l.from, l.to, x.size, x.deliver)
			}
		}
	})
}

// setPower turns the node's machine on or off. A machine that is turned off loses its unsent messages. The
// other nodes keep retransmitting their messages to that machine.
func (n *node) setPower(on bool) {
	n.poweredOff = !on
	if n.poweredOff {
		n.c.forAllLinks(func(l *link) {
			if l.from == n.id {
				l.held = nil
				l.queue.Reset()
			}
		})
	}
	n.c.updateLinks()
}

func (c *Cluster) link(from, to NodeID) *link { return &c.links[int(from)*(c.cfg.Voters+1)+int(to)] }

func (c *Cluster) forAllLinks(do func(*link)) {
	for _, a := range c.nodes[1:] {
		for _, b := range c.nodes[1:] {
			if a != b {
				do(c.link(a.id, b.id))
			}
		}
	}
}

// forFaultLinks calls the function do for every link from a node in f.From to a node in f.To.
func (c *Cluster) forFaultLinks(f fault.Fault, do func(*link)) {
	for _, a := range f.From {
		for _, b := range f.To {
			if a != b {
				do(c.link(a, b))
			}
		}
	}
}

// sameGroup reports whether a and b are in the same group.
func sameGroup(groups [][]NodeID, a, b NodeID) bool {
	return slices.ContainsFunc(groups, func(g []NodeID) bool { return slices.Contains(g, a) && slices.Contains(g, b) })
}
