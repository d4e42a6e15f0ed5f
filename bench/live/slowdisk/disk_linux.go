package slowdisk

import (
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/internal/random"
)

// A Disk delays the syncs of one server, one after the other. It keeps its speed when the server restarts. Its methods
// are safe for concurrent use.
type Disk struct {
	alarm  *clock.Alarm // fires at the time until
	closed chan struct{}

	mu         sync.Mutex
	rng        *rand.Rand
	fsync      *random.Distribution // nil while the disk is healthy
	queue      []*call              // the first call has its turn
	until      int64                // end of that turn, on clock.Monotonic
	hasDelayed bool
	err        error
}

// New returns a healthy disk, which draws its delays from rng.
func New(rng *rand.Rand) (*Disk, error) {
	alarm, err := clock.NewAlarm()
	if err != nil {
		return nil, err
	}
	d := &Disk{alarm: alarm, closed: make(chan struct{}), rng: rng}
	go d.endTurns()
	return d, nil
}

// Attach gives the disk to all processes that the calling thread starts from now on. This cannot be undone, so the
// goroutine must stay locked to its thread until it ends.
func (d *Disk) Attach() error {
	l, err := installFilter()
	if err == nil {
		go d.serve(l)
	}
	return err
}

// Slow sets the duration of one sync. As in the simulator, a sync in progress takes at most one new duration from now on.
func (d *Disk) Slow(fsync random.Distribution) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.fsync = &fsync
	if len(d.queue) == 0 {
		return
	}
	if until := d.drawEnd(); until < d.until {
		d.endTurnAt(until)
	}
}

// Repair releases all waiting syncs. Later ones do not wait.
func (d *Disk) Repair() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range d.queue {
		c.release()
	}
	d.fsync, d.queue = nil, nil
}

// HasDelayed reports whether the disk has set the duration of a sync since the last call of this method.
func (d *Disk) HasDelayed() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	has := d.hasDelayed
	d.hasDelayed = false
	return has
}

// Close repairs the disk for good, and returns the errors that have occurred in the background.
func (d *Disk) Close() error {
	d.Repair()
	close(d.closed)
	d.mu.Lock()
	defer d.mu.Unlock()
	return errors.Join(d.err, d.alarm.Close())
}

// serve receives the calls of one filter. It takes each call at once, because a signal can interrupt a call until then.
func (d *Disk) serve(l listener) {
	c, err := l.receive()
	for ; err == nil; c, err = l.receive() {
		d.add(c)
	}
	if err == io.EOF {
		err = nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.drop(func(c *call) bool { return c.listener == l })
	d.err = errors.Join(d.err, err, l.close())
}

func (d *Disk) add(c *call) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.fsync == nil {
		c.release()
		return
	}
	d.drop(isKilled) // a restarted server must not wait behind its earlier process
	d.queue = append(d.queue, c)
	if len(d.queue) == 1 {
		d.beginTurn()
	}
	go d.syncEarly(c)
}

func isKilled(c *call) bool { return !c.isWaiting() }

// syncEarly lets the real disk work while the call waits. Otherwise its time would add to the duration of the fault.
func (d *Disk) syncEarly(c *call) {
	isSynced := c.syncFile()
	d.mu.Lock()
	defer d.mu.Unlock()
	c.isSynced = isSynced
}

// endTurns releases each call when its time is over.
func (d *Disk) endTurns() {
	for {
		select {
		case <-d.closed:
			return
		case <-d.alarm.C:
		}
		d.mu.Lock()
		if len(d.queue) > 0 {
			d.endTurnIfDue()
		}
		d.mu.Unlock()
	}
}

// The methods below need the lock.

func (d *Disk) endTurnIfDue() {
	if clock.Monotonic() < d.until { // the signal was for an earlier turn
		d.setAlarm()
		return
	}
	first := d.queue[0]
	first.release()
	d.drop(func(c *call) bool { return c == first || isKilled(c) })
}

// drop removes calls from the queue. If it removes the first one, the next turn begins.
func (d *Disk) drop(matches func(*call) bool) {
	if len(d.queue) == 0 {
		return
	}
	first := d.queue[0]
	d.queue = slices.DeleteFunc(d.queue, matches)
	if len(d.queue) > 0 && d.queue[0] != first {
		d.beginTurn()
	}
}

func (d *Disk) beginTurn() { d.endTurnAt(d.drawEnd()) }

func (d *Disk) drawEnd() int64 { return clock.Monotonic() + int64(d.fsync.Draw(d.rng)) }

func (d *Disk) endTurnAt(until int64) {
	d.until, d.hasDelayed = until, true
	d.setAlarm()
}

func (d *Disk) setAlarm() {
	d.err = errors.Join(d.err, d.alarm.Set(time.Duration(d.until-clock.Monotonic())))
}
