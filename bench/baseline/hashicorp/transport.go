package hashicorp

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"raftzab/protocols"
)

var (
	errTimeout = errors.New("hashicorp: i/o timeout")
	errReset   = errors.New("hashicorp: connection reset by peer")
)

// A transport carries the RPCs of a node during one run of its process.
type transport struct {
	inc       *incarnation
	in        chan raft.RPC
	heartbeat func(raft.RPC)
	pool      [][]*connection        // idle connections, indexed by peer
	pipelines map[NodeID]*connection // the connection of the latest pipeline to each peer
	calls     []*call
}

// A call is an RPC that is waiting for its response.
type call struct {
	t        *transport
	to       NodeID
	conn     *connection
	timeout  Time
	finished bool
	done     chan callResult
	download *download // set only for InstallSnapshot

	// These fields are set only for a request in a pipeline. The receiver serves these requests in order.
	pipeline       *pipeline
	served         chan struct{} // closed when the receiver has answered
	previousServed chan struct{} // the field served of the previous request, or nil
}

type callResult struct {
	response any
	err      error
}

func newTransport(inc *incarnation) *transport {
	return &transport{inc: inc, in: make(chan raft.RPC), pool: make([][]*connection, inc.n.c.cfg.Network.Nodes+1), pipelines: map[NodeID]*connection{}}
}

// newCall returns a call that has a connection to a peer. The caller must hold Cluster.mu.
func (t *transport) newCall(to NodeID) (*call, error) {
	if t.inc.stopped {
		return nil, errStopped
	}
	conn := t.takeConnection(to)
	if conn.closedByPeer { // the library notices this only when it uses the connection
		return nil, errReset
	}
	return &call{t: t, to: to, conn: conn, timeout: t.inc.n.c.cfg.RPCTimeout, done: make(chan callResult, 1)}, nil
}

// roundTrip sends a request and waits for the response.
func (t *transport) roundTrip(to NodeID, kind uint8, request any) (any, error) {
	c := t.inc.n.c
	c.mu.Lock()
	k, err := t.newCall(to)
	if err != nil {
		c.mu.Unlock()
		return nil, err
	}
	k.send(kind, request)
	c.mu.Unlock()
	return k.await()
}

// send sends the request of a call. The caller must hold Cluster.mu.
func (k *call) send(kind uint8, request any) {
	t, c := k.t, k.t.inc.n.c
	t.calls = append(t.calls, k)
	c.recordSent(t.inc.n.id, k.to, kind, request)
	c.send(&k.conn.out, wireSize(request), func() { k.serveRequest(kind, request) })
}

// await waits for the response to a call, until its timeout.
func (k *call) await() (any, error) {
	t, c := k.t, k.t.inc.n.c
	timeout := time.NewTimer(time.Duration(k.timeout))
	defer timeout.Stop()
	select {
	case a := <-k.done:
		return a.response, a.err
	case <-timeout.C:
	case <-t.inc.done:
	}
	c.mu.Lock()
	k.finish(callResult{nil, errTimeout})
	c.mu.Unlock()
	a := <-k.done
	return a.response, a.err
}

// finish completes the call, unless it is already finished. A timeout or a reset also closes the connection.
func (k *call) finish(a callResult) {
	if k.finished {
		return
	}
	k.finished = true
	t := k.t
	for i := range t.calls {
		if t.calls[i] == k {
			t.calls = append(t.calls[:i], t.calls[i+1:]...)
			break
		}
	}
	switch failed := errors.Is(a.err, errTimeout) || errors.Is(a.err, errReset); {
	case k.pipeline != nil:
		if failed {
			k.pipeline.breakConnection()
		}
	case failed || k.download != nil || len(t.pool[k.to]) == maxPool:
		t.inc.n.c.close(k.conn)
	default:
		t.pool[k.to] = append(t.pool[k.to], k.conn)
	}
	k.done <- a
}

// serveRequest passes the request to the receiver's running process and sends the response. It simulates the
// goroutine that serves a real connection.
func (k *call) serveRequest(kind uint8, request any) {
	from, c := k.t.inc.n.id, k.t.inc.n.c
	c.mu.Lock()
	n := c.nodes[k.to]
	inc := n.current
	switch {
	case k.conn.wasReset: // the request is lost
		c.mu.Unlock()
		return
	case n.poweredOff: // the sender retransmits the request
		c.send(&k.conn.out, wireSize(request), func() { k.serveRequest(kind, request) })
		c.mu.Unlock()
		return
	case inc == nil || k.conn.peerIncarnation != 0 && k.conn.peerIncarnation != inc.number: // the kernel resets the connection
		c.send(&k.conn.back, 0, func() { k.reset() })
		c.mu.Unlock()
		return
	}
	k.conn.peerIncarnation = inc.number
	heartbeat := inc.trans.heartbeat
	c.mu.Unlock()

	if k.pipeline != nil {
		defer close(k.served)
	}
	if inc.restarted != nil {
		<-inc.restarted
	}
	if k.previousServed != nil {
		select {
		case <-k.previousServed:
		case <-inc.done:
			return
		}
	}
	response := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Command: request, RespChan: response}
	if k.download != nil {
		rpc.Reader = k.download.reader(inc)
	}
	if a, ok := request.(*raft.AppendEntriesRequest); ok && heartbeat != nil && isHeartbeat(a) {
		heartbeat(rpc)
	} else {
		select {
		case inc.trans.in <- rpc:
		case <-inc.done:
			return
		}
	}
	select {
	case r := <-response:
		c.mu.Lock()
		defer c.mu.Unlock()
		if inc.stopped {
			return
		}
		if v, ok := r.Response.(*raft.RequestVoteResponse); ok && !v.Granted {
			inc.emit(protocols.Event{Kind: protocols.VoteRefused, Peer: from, Epoch: request.(*raft.RequestVoteRequest).Term})
		}
		c.recordSent(k.to, from, kind+1, r.Response)
		c.send(&k.conn.back, wireSize(r.Response), func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			k.finish(callResult{r.Response, r.Error})
			k.t.inc.wakeIfActivating()
		})
	case <-inc.done:
	}
}

// reset fails the call because its connection was reset.
func (k *call) reset() {
	k.t.inc.n.c.mu.Lock()
	defer k.t.inc.n.c.mu.Unlock()
	k.finish(callResult{nil, errReset})
}

// closeConnections notifies every peer that the connections to a crashed process are closed.
func (c *Cluster) closeConnections(inc *incarnation) {
	for _, p := range c.nodes[1:] {
		if p.current == nil {
			continue
		}
		t := p.current.trans
		conns := slices.Clone(t.pool[inc.n.id])
		for _, k := range t.calls {
			if k.to == inc.n.id && k.conn.peerIncarnation == inc.number {
				conns = append(conns, k.conn)
			}
		}
		for _, conn := range conns {
			c.send(&conn.back, 0, func() { t.peerClosed(conn) })
		}
	}
}

// peerClosed fails the call that uses a connection, or else the next such call.
func (t *transport) peerClosed(conn *connection) {
	t.inc.n.c.mu.Lock()
	defer t.inc.n.c.mu.Unlock()
	conn.closedByPeer = true
	if i := slices.IndexFunc(t.calls, func(k *call) bool { return k.conn == conn }); i >= 0 {
		t.calls[i].finish(callResult{nil, errReset})
	}
}

// isHeartbeat reports whether a is a heartbeat, by the same test as raft.NetworkTransport. Heartbeats take a
// fast path that does not wait for the disk.
func isHeartbeat(a *raft.AppendEntriesRequest) bool {
	return a.Term != 0 && a.Addr != nil && a.PrevLogEntry == 0 && a.PrevLogTerm == 0 && len(a.Entries) == 0 && a.LeaderCommitIndex == 0
}

// typedRoundTrip is a typed wrapper around transport.roundTrip. It sends a copy of the request. After an
// error the library reuses the original, although the request may still be in flight.
func typedRoundTrip[Q, P any](t *transport, to raft.ServerAddress, kind uint8, request *Q, response *P) error {
	q := *request
	a, err := t.roundTrip(Number(to), kind, &q)
	if err != nil {
		return err
	}
	p, ok := a.(*P)
	if !ok {
		return fmt.Errorf("hashicorp: answer %T to %T", a, request)
	}
	*response = *p
	return nil
}

// The methods below implement raft.Transport, raft.WithPreVote and raft.WithClose.

func (t *transport) RequestVote(_ raft.ServerID, to raft.ServerAddress, a *raft.RequestVoteRequest, r *raft.RequestVoteResponse) error {
	return typedRoundTrip(t, to, RequestVote, a, r)
}

func (t *transport) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, a *raft.RequestPreVoteRequest, r *raft.RequestPreVoteResponse) error {
	return typedRoundTrip(t, to, RequestPreVote, a, r)
}

func (t *transport) AppendEntries(_ raft.ServerID, to raft.ServerAddress, a *raft.AppendEntriesRequest, r *raft.AppendEntriesResponse) error {
	return typedRoundTrip(t, to, appendKind(a), a, r)
}

func (t *transport) TimeoutNow(_ raft.ServerID, to raft.ServerAddress, a *raft.TimeoutNowRequest, r *raft.TimeoutNowResponse) error {
	return typedRoundTrip(t, to, TimeoutNow, a, r)
}

func (t *transport) Consumer() <-chan raft.RPC     { return t.in }
func (t *transport) LocalAddr() raft.ServerAddress { return addressOf(t.inc.n.id) }

func (t *transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (t *transport) DecodePeer(b []byte) raft.ServerAddress                  { return raft.ServerAddress(b) }

// SetHeartbeatHandler sets the handler for heartbeats. NewRaft calls it before any RPC can arrive.
func (t *transport) SetHeartbeatHandler(f func(raft.RPC)) { t.heartbeat = f }

// Close does nothing, because node.kill has already closed everything.
func (t *transport) Close() error { return nil }
