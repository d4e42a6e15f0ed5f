package live

import (
	"net"
	"sync"
	"time"

	"raftzab/bench/internal/clientconn"
)

// A redialer connects the sessions of one site to one node. While the node is unreachable, a single goroutine
// dials on behalf of all waiting sessions. A dead node therefore causes the same load for any number of
// clients. After the first success, all other sessions dial at once.
type redialer struct {
	dial func() (net.Conn, error)

	mu         sync.Mutex
	waiting    []*session
	dialing    bool
	closed     bool
	goroutines sync.WaitGroup
}

// enqueue adds a disconnected session to the waiting list and starts dialing if necessary.
func (d *redialer) enqueue(s *session) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		return
	}
	d.waiting = append(d.waiting, s)
	if !d.dialing {
		d.dialing = true
		d.goroutines.Go(d.redial)
	}
}

// dialNow starts a new attempt if sessions are waiting, because one that began during a power-off hangs until its timeout.
func (d *redialer) dialNow() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.dialing && !d.closed {
		d.goroutines.Go(d.redial)
	}
}

// redial dials repeatedly until no session is waiting.
func (d *redialer) redial() {
	for last := (time.Time{}); d.keepDialing(); {
		time.Sleep(clientconn.RedialInterval - time.Since(last))
		last = time.Now()
		conn, err := d.dial()
		if err != nil {
			continue
		}
		first, others := d.takeWaiting()
		if first == nil {
			conn.Close()
			continue
		}
		first.setConnection(conn)
		for _, s := range others {
			d.goroutines.Go(func() {
				if conn, err := d.dial(); err == nil {
					s.setConnection(conn)
				} else {
					d.enqueue(s)
				}
			})
		}
	}
}

// keepDialing reports whether a session is waiting. If none is waiting, the dialing goroutine must return.
// The next call to enqueue then starts a new goroutine.
func (d *redialer) keepDialing() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.dialing = len(d.waiting) > 0 && !d.closed
	return d.dialing
}

// takeWaiting removes and returns all waiting sessions.
func (d *redialer) takeWaiting() (first *session, others []*session) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed || len(d.waiting) == 0 {
		return nil, nil
	}
	first, others, d.waiting = d.waiting[0], d.waiting[1:], nil
	return first, others
}

// close stops further dialing. An attempt in progress continues; wait for it with d.goroutines.
func (d *redialer) close() {
	d.mu.Lock()
	d.closed, d.waiting = true, nil
	d.mu.Unlock()
}
