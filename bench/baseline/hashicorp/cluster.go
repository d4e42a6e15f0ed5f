package hashicorp

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"raftzab/bench"
	"raftzab/bench/internal/clientconn"
	"raftzab/internal/kv"
	"raftzab/internal/model/tcp"
	"raftzab/internal/network"
	"raftzab/internal/random"
	"raftzab/protocols"
)

// A Cluster is a bench.System that runs inside a synctest bubble. All calls of the handler come from the
// goroutine that runs the method Run.
type Cluster struct {
	cfg         Config
	start       time.Time
	handler     bench.Handler
	nodes       []*node         // indexed by NodeID
	clientQueue []clientMessage // requests and replies in flight, sorted by arrival time
	conns       map[clientConn]uint32
	clients     *clientconn.Table
	steps       uint64 // number of iterations in Run, plus the number of notifications

	mu            sync.Mutex // guards the fields below and all node and incarnation values
	net           *tcp.Net[arrival]
	clientStreams map[clientConn]*connection
	cuts          map[[2]NodeID]bool // by sender and receiver
	listen        protocols.EventSet
	notifications []notification
	wakeup        chan struct{} // wakes the goroutine of Run
	panicked      error         // the first panic of the library; see store.GetLog

	mayLeak []*incarnation // stopped processes whose goroutines can be blocked forever
}

// A clientConn identifies a client's connection to a node. Cluster.conns counts how often each connection was
// dropped.
type clientConn struct {
	session uint32
	node    NodeID
}

// A clientMessage is a request in flight to a node, or a reply in flight to a client.
type clientMessage struct {
	at          Time
	conn        uint32
	incarnation uint32 // the node's start count when the request was sent
	node        NodeID
	request     *bench.Request // nil for a reply
	reply       bench.Reply
}

// A notification is an item that a node queues for the goroutine of Run. It holds a sent message, the reply
// to a write, a call of the witness, or an event.
type notification struct {
	at      Time
	node    NodeID
	event   protocols.Event
	sent    *sentMessage
	reply   *bench.Reply
	conn    uint32
	witness func(w bench.Witness, at Time)
}

type sentMessage struct {
	to   NodeID
	kind uint8
	size int
}

// Trial creates a cluster in a new synctest bubble, calls the function run, and closes the cluster. If the
// function panics, Trial returns an error.
func Trial(cfg Config, run func(bench.System) error) error {
	if err := cfg.Validate(); err != nil {
		return err
	}
	var runErr error
	var c *Cluster
	bubbleErr := runInBubble(func() {
		c = newCluster(cfg)
		defer c.Close()
		runErr = run(c)
	})
	if errors.Is(bubbleErr, errLeak) && len(c.mayLeak) > 0 {
		// The trial is valid. The goroutines must not keep its memory alive.
		for _, inc := range c.mayLeak {
			*inc.store, *inc.trans = store{}, transport{}
			*inc = incarnation{}
		}
		return runErr
	}
	return errors.Join(bubbleErr, runErr)
}

func newCluster(cfg Config) *Cluster {
	n := cfg.Network.Nodes
	c := &Cluster{cfg: cfg, start: time.Now(), net: tcp.New[arrival](cfg.Network), clientStreams: map[clientConn]*connection{}, conns: map[clientConn]uint32{},
		nodes: make([]*node, n+1), cuts: map[[2]NodeID]bool{}, wakeup: make(chan struct{}, 1)}
	c.net.Deliver = func(arrive arrival, at Time) { arrive(at) }
	c.net.Reset(cfg.Seed, cfg.Trial)
	c.clients = clientconn.New(&c.cfg.Network, func(at Time, r bench.Reply) {
		c.schedule(clientMessage{at: at, conn: c.conns[clientConn{r.ID.Session, r.Node}], node: r.Node, reply: r})
	})
	for id := NodeID(1); int(id) <= n; id++ {
		c.nodes[id] = &node{c: c, id: id, fsync: cfg.Fsync, diskRand: random.Stream(cfg.Seed, cfg.Trial, random.Disk, uint64(id))}
		c.nodes[id].bootstrap()
	}
	return c
}

// now returns the virtual time since the cluster was created.
func (c *Cluster) now() Time { return Time(time.Since(c.start)) }

// maxSleep is the longest virtual time for which Run lets the nodes work alone. Meanwhile notifications pile
// up, and Config.Check cannot stop the trial.
const maxSleep = Time(100 * time.Millisecond)

// Run starts the nodes and drives the handler until the given time. The nodes run in their own goroutines.
func (c *Cluster) Run(h bench.Handler, until Time) error {
	c.mu.Lock()
	c.handler, c.listen = h, h.Listen()
	c.mu.Unlock()
	for _, n := range c.nodes[1:] {
		if n.incarnations == 0 && !slices.Contains(c.cfg.Absent, n.id) {
			if err := n.boot(); err != nil {
				return fmt.Errorf("hashicorp: start of node %d: %w", n.id, err)
			}
		}
	}
	wake := h.Wake(c.now())
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		waitIdle()
		c.steps++
		if c.cfg.Check != nil {
			if err := c.cfg.Check(c.now(), c.steps); err != nil {
				return err
			}
		}
		if c.dispatch() {
			continue
		}
		if c.panicked != nil {
			return c.panicked
		}
		now := c.now()
		nextPacket, stepped := c.stepNetwork(now)
		switch {
		case stepped:
			continue
		case len(c.clientQueue) > 0 && c.clientQueue[0].at <= now:
			e := c.clientQueue[0]
			c.clientQueue = c.clientQueue[1:]
			c.deliver(now, &e)
			continue
		case wake != 0 && wake <= now:
			wake = h.Wake(now)
			continue
		case now >= until:
			return nil
		}
		next := min(until, now+maxSleep, nextPacket)
		if len(c.clientQueue) > 0 {
			next = min(next, c.clientQueue[0].at)
		}
		if wake != 0 {
			next = min(next, wake)
		}
		timer.Reset(time.Duration(next - now))
		select {
		case <-timer.C:
		case <-c.wakeup:
		}
	}
}

// dispatch handles the queued notifications and reports whether there were any.
func (c *Cluster) dispatch() bool {
	c.mu.Lock()
	for _, n := range c.nodes[1:] {
		if n.current != nil {
			n.current.watch.Activate()
		}
	}
	notifications := c.notifications
	c.notifications = nil
	c.mu.Unlock()
	c.steps += uint64(len(notifications))
	for i := range notifications {
		switch note := &notifications[i]; {
		case note.sent != nil:
			c.cfg.Sent(note.at, note.node, note.sent.to, note.sent.kind, note.sent.size)
		case note.reply != nil:
			c.sendReply(note.conn, *note.reply)
		case note.witness != nil:
			note.witness(c.cfg.Witness, note.at)
		default:
			c.handler.Observe(note.at, note.node, note.event)
		}
	}
	return len(notifications) > 0
}

// notify queues a notification for the goroutine of Run.
func (c *Cluster) notify(note notification) {
	note.at = c.now()
	c.notifications = append(c.notifications, note)
	c.signal()
}

func (c *Cluster) signal() {
	select {
	case c.wakeup <- struct{}{}:
	default: // a wakeup is already pending
	}
}

// recordSent queues a notification about a sent message, for the callback Config.Sent. It need not wake Run,
// because Run handles all notifications in order when it next wakes.
func (c *Cluster) recordSent(from, to NodeID, kind uint8, content any) {
	if c.cfg.Sent != nil {
		c.notifications = append(c.notifications, notification{at: c.now(), node: from, sent: &sentMessage{to, kind, wireSize(content) + snapshotSize(content)}})
	}
}

// Submit sends a request to a node.
func (c *Cluster) Submit(to NodeID, r bench.Request) {
	if !c.clients.Submit(c.now(), to, &r) {
		return
	}
	e := clientMessage{conn: c.conns[clientConn{r.ID.Session, to}], node: to, request: &r}
	if inc := c.nodes[to].current; inc != nil {
		e.incarnation = inc.number
	}
	c.sendClientMessage(&c.clientConnection(r.ID.Session, to).out, network.RequestSize+int(r.Size), e)
}

// Disconnect drops all requests and replies in flight between a session and a node.
func (c *Cluster) Disconnect(session uint32, id NodeID) {
	c.conns[clientConn{session, id}]++
	c.clients.Disconnect(c.now(), session, id)
	c.mu.Lock()
	defer c.mu.Unlock()
	if conn := c.clientStreams[clientConn{session, id}]; conn != nil {
		c.close(conn)
		delete(c.clientStreams, clientConn{session, id})
	}
}

func (c *Cluster) schedule(e clientMessage) {
	i, _ := slices.BinarySearchFunc(c.clientQueue, e.at, func(e clientMessage, at Time) int {
		if e.at <= at { // insert after messages with the same arrival time
			return -1
		}
		return 1
	})
	c.clientQueue = slices.Insert(c.clientQueue, i, e)
}

// deliver passes a request to its node, or a reply to its client.
func (c *Cluster) deliver(now Time, e *clientMessage) {
	session := e.reply.ID.Session
	if e.request != nil {
		session = e.request.ID.Session
	}
	if c.conns[clientConn{session, e.node}] != e.conn {
		return
	}
	if e.request == nil {
		c.handler.Reply(now, e.reply)
	} else if inc := c.nodes[e.node].current; inc != nil && inc.number == e.incarnation {
		c.serve(inc, e.conn, e.request)
	}
}

// sendReply sends r to its client. The client receives the reply even if the node crashes in the meantime.
func (c *Cluster) sendReply(conn uint32, r bench.Reply) {
	if !c.clients.Answer(&r) {
		return
	}
	c.sendClientMessage(&c.clientConnection(r.ID.Session, r.Node).back, network.ReplySize+int(r.Size), clientMessage{conn: conn, node: r.Node, reply: r})
}

// serve answers a read at once, or starts a write.
func (c *Cluster) serve(inc *incarnation, conn uint32, r *bench.Request) {
	c.mu.Lock()
	a := inc.newReply(r)
	switch change, isChange := r.Change(); {
	case isChange:
		c.mu.Unlock()
		go inc.reconfigure(conn, change)
		return
	case a.At.Less(r.Seen): // the session has seen a newer state than the node has
		a.Outcome = bench.Refused
	case r.Op != kv.Get:
		c.mu.Unlock()
		go inc.applyWrite(conn, *r)
		return
	case r.Mode == protocols.ReadLocal && c.cfg.MayReadLocally(inc.watch.Raft),
		r.Mode == protocols.ReadLeader && inc.watch.Raft.State() == raft.Leader:
		a.Value, a.Version = inc.kv.Read(r.Key)
		a.Size = inc.kv.ValueSize(r.Key)
	default:
		a.Outcome, a.Leader = bench.Refused, inc.watch.Leader()
	}
	c.mu.Unlock()
	c.sendReply(conn, a)
}

func (inc *incarnation) newReply(r *bench.Request) bench.Reply {
	return bench.Reply{ID: r.ID, Node: inc.n.id, At: inc.kv.At()}
}

// applyWrite submits a write to the library, waits for the result and queues the reply.
func (inc *incarnation) applyWrite(conn uint32, r bench.Request) {
	f := inc.watch.Raft.Apply(encode(&r.Command), 0)
	_ = f.Error() // only waits; Conclude handles the error below
	c := inc.n.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if inc.stopped {
		return
	}
	a := inc.newReply(&r)
	Conclude(&a, r.Value, f, inc.watch.Leader)
	c.notify(notification{reply: &a, conn: conn})
}

// Status returns the status of a node, and reports whether the node is running.
func (c *Cluster) Status(id NodeID) (protocols.Status, bool) {
	n := c.nodes[id]
	if n.current == nil {
		return protocols.Status{}, false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return n.current.watch.Status(n.entryID), true
}

// SupportsRead reports whether m is ReadLocal or ReadLeader.
func (c *Cluster) SupportsRead(m protocols.ReadMode) bool {
	return m == protocols.ReadLocal || m == protocols.ReadLeader
}

// Close stops all nodes. Trial calls Close when the trial ends.
func (c *Cluster) Close() error {
	waitIdle()
	for _, n := range c.nodes[1:] {
		if n.current != nil {
			n.kill(true)
		}
	}
	if len(c.mayLeak) > 0 {
		time.Sleep(time.Hour) // a leaked goroutine would keep the pending timers alive, and they refer to c
	}
	return nil
}
