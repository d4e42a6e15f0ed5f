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
// supported. A bubble has only one clock, and its goroutines cannot be stopped from outside.
func (c *Cluster) Supports(k fault.Kind) bool {
	return k != fault.Pause && k != fault.Resume && k != fault.Clock
}

// Inject applies a fault. A partition replaces all earlier cuts. Inject skips nodes in the wrong state, such
// as a running node in a restart.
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
			l.line.Clear(c.now(), func(deliver func(), size int) { c.send(l.from, l.to, size, deliver) })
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
// result, because events report the next leader.
func (c *Cluster) transfer(to NodeID) {
	for _, n := range c.nodes[1:] {
		if n.current != nil && n.id != to && n.current.watch.Raft.State() == raft.Leader {
			n.current.watch.Raft.LeadershipTransferToServer(ServerID(to), address(to))
		}
	}
}

// A link is one direction between two nodes. It carries nothing while it is cut or while either node is
// powered off.
type link struct {
	from, to NodeID
	cut      bool
	held     []heldMessage // messages sent while the link was down, in order
	inFlight []inFlightMessage
	line     network.Line[func()]
}

// A heldMessage waits until its link is up again. Its size is the number of bytes still to be sent.
type heldMessage struct {
	deliver func()
	size    int
}

// An inFlightMessage has left its sender. It stays in link.inFlight, in order of arrival, until dropArrived
// removes it.
type inFlightMessage struct {
	at    Time
	timer *time.Timer
}

// dropArrived removes the messages that have arrived from l.inFlight.
func (l *link) dropArrived(now Time) {
	i := 0
	for i < len(l.inFlight) && l.inFlight[i].at <= now {
		i++
	}
	l.inFlight = slices.Delete(l.inFlight, 0, i)
}

// reschedule updates the arrival times of the messages in flight after the link has changed. Messages can
// only arrive earlier.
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

// send queues a message of size bytes on a link. When the message arrives, deliver runs in its own goroutine.
func (c *Cluster) send(from, to NodeID, size int, deliver func()) {
	l, speed := c.link(from, to), c.net.Bandwidth(from, to)
	first := l.line.Empty()
	if c.net.IsCut(from, to) || first && speed == 0 {
		c.depart(l, size, deliver)
		return
	}
	l.line.Add(deliver, size, max(c.now(), c.net.Opens(from, to)), speed)
	if first {
		c.scheduleDeparture(l)
	}
}

// scheduleDeparture sets a timer for the time at which the first queued message of l is fully transmitted.
func (c *Cluster) scheduleDeparture(l *link) {
	due, ok := l.line.Due()
	if !ok {
		return
	}
	time.AfterFunc(time.Duration(due-c.now()), func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if now, ok := l.line.Due(); ok && now == due { // otherwise the queue was cleared meanwhile
			deliver := l.line.Next()
			c.scheduleDeparture(l)
			c.depart(l, 0, deliver)
		}
	})
}

// depart puts a message in flight, with an arrival time that the network chooses. If the link is down, depart
// holds the message.
func (c *Cluster) depart(l *link, size int, deliver func()) {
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
			l.line.Clear(c.now(), func(deliver func(), size int) { c.depart(l, size, deliver) })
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

// setPower turns the node's machine on or off. Turning it off discards its unsent messages. Other nodes keep
// retransmitting their messages to it.
func (n *node) setPower(on bool) {
	n.poweredOff = !on
	if n.poweredOff {
		n.c.forAllLinks(func(l *link) {
			if l.from == n.id {
				l.held = nil
				l.line.Reset()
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

// forFaultLinks calls do for every link from a node in f.From to a node in f.To.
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
