package hashicorp

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// A pipeline sends a leader's AppendEntries to one follower on one connection. It has the structure of the
// library's netPipeline: one request is being sent, one is awaited, and the channel holds the others in flight.
type pipeline struct {
	t      *transport
	to     NodeID
	conn   *connection
	last   *call // latest request, or nil
	broken bool  // the connection is closed

	sent     chan *appendFuture
	answered chan raft.AppendFuture
	closed   chan struct{}
}

// An appendFuture is a request in a pipeline. The library uses it only after the response has arrived.
type appendFuture struct {
	call     *call
	start    time.Time
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
	err      error
}

func (f *appendFuture) Error() error                          { return f.err }
func (f *appendFuture) Start() time.Time                      { return f.start }
func (f *appendFuture) Request() *raft.AppendEntriesRequest   { return f.request }
func (f *appendFuture) Response() *raft.AppendEntriesResponse { return f.response }

// AppendEntriesPipeline implements raft.Transport. The library calls it once a follower has accepted entries.
func (t *transport) AppendEntriesPipeline(_ raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	c := t.inc.n.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if t.inc.stopped {
		return nil, errStopped
	}
	queued := c.cfg.MaxInFlight - 2
	if queued < 0 {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	p := &pipeline{t: t, to: Number(to), conn: t.takeConnection(Number(to)), sent: make(chan *appendFuture, queued),
		answered: make(chan raft.AppendFuture, queued), closed: make(chan struct{})}
	t.pipelines[p.to] = p.conn
	go p.readResponses()
	return p, nil
}

// AppendEntries sends a request. It then waits until there is room for another one.
func (p *pipeline) AppendEntries(request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	c := p.t.inc.n.c
	c.mu.Lock()
	if p.t.inc.stopped || p.broken || p.conn.closedByPeer {
		c.mu.Unlock()
		return nil, errReset
	}
	k := &call{t: p.t, to: p.to, conn: p.conn, timeout: c.cfg.RPCTimeout, done: make(chan callResult, 1), pipeline: p, served: make(chan struct{})}
	if p.last != nil {
		k.previousServed = p.last.served
	}
	p.last = k
	k.send(appendKind(request), request)
	c.mu.Unlock()
	f := &appendFuture{call: k, start: time.Now(), request: request, response: response}
	select {
	case p.sent <- f:
		return f, nil
	case <-p.t.inc.done:
		return nil, errStopped
	}
}

// readResponses passes the responses to the library in order, until the pipeline is closed.
func (p *pipeline) readResponses() {
	for {
		var f *appendFuture
		select {
		case f = <-p.sent:
		case <-p.closed:
			return
		}
		a, err := f.call.await()
		f.err = err
		if err == nil {
			*f.response = *a.(*raft.AppendEntriesResponse)
		}
		select {
		case p.answered <- f:
		case <-p.closed:
			return
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answered }

// Close closes the pipeline and its connection.
func (p *pipeline) Close() error {
	c := p.t.inc.n.c
	c.mu.Lock()
	defer c.mu.Unlock()
	p.breakConnection()
	close(p.closed)
	return nil
}

// breakConnection closes the connection and fails the requests in flight. The caller must hold Cluster.mu.
func (p *pipeline) breakConnection() {
	if p.broken {
		return
	}
	p.broken = true
	p.t.inc.n.c.close(p.conn)
	for _, k := range slices.Clone(p.t.calls) {
		if k.pipeline == p {
			k.finish(callResult{nil, errReset})
		}
	}
}
