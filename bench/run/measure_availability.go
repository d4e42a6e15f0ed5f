package run

import (
	"slices"

	"raftzab/bench"
	"raftzab/protocols"
	"raftzab/results"
)

// A window watches a service for a stated time from the first fault on, whatever
// comes of it, where an election is watched only until it has a winner. It asks
// how many terms and leaders there were, how long nobody was served, and whether
// things have settled when it ends.
type window struct {
	length   Time // 0: none is asked for
	interval Time // between two writes of a client; 0: nobody writes
	begun    bool
	over     bool
	t0, end  Time
	epoch    uint64            // the greatest that any server had at t0
	terms    uint64            // so many more at the end
	reign    uint64            // the greatest epoch whose leader has been active
	changes  int               // new active leaders
	acked    Time              // when a write was last acknowledged, or t0
	down     Time              // the sum of all gaps
	asked    bool              // level is
	marked   bool              // mark is known:
	mark     protocols.EntryID // the farthest that was known to be committed, shortly before the end; zero: nothing
	level    int               // servers that know so much at the end
	round    uint64            // the greatest that a server has begun

	// Of the last third.
	lateChanges, lateAcks, lateRounds int
	lateSeen                          bool     // it has begun
	outside                           []NodeID // servers that have run since then, and have not served
}

// A gap is a time without acknowledgements that is longer than two intervals: a
// client whose server serves it is answered once in an interval, and its first
// answer from another server comes an interval later at most.
const gap = 2

// spread is how long what is committed has to reach every server.
const spread = Time(1_000_000_000)

// restless is how many new leaders, or rounds of voting that serve nobody, in the
// last third of a window say that things do not settle. One may be an accident
// that is over.
const restless = 2

func (w *window) reset(s *Settings) {
	*w = window{length: s.Observe.Time(), interval: s.Probe.Interval.Time(), asked: slices.Contains(s.Columns, "level"), outside: w.outside[:0]}
}

// begin marks the first fault, which is about to strike.
func (w *window) begin(now Time, servers int, v bench.System) {
	if w.length == 0 || w.begun {
		return
	}
	w.begun, w.t0, w.end, w.acked = true, now, now+w.length, now
	w.epoch = greatest(servers, v)
}

// greatest is the greatest epoch that a server which answers is in.
func greatest(servers int, v bench.System) (epoch uint64) {
	for id := NodeID(1); int(id) <= servers; id++ {
		if s, ok := v.Status(id); ok {
			epoch = max(epoch, s.Epoch)
		}
	}
	return epoch
}

// until is when the last third begins or the window ends, if that is before t.
func (w *window) until(t Time) Time {
	switch {
	case !w.begun || w.over:
		return t
	case !w.lateSeen:
		return min(t, w.lastThird())
	}
	return min(t, w.end)
}

// look ends the window if it is time.
func (w *window) look(now Time, servers int, v bench.System) {
	if w.asked && w.begun && !w.marked && now >= w.end-spread {
		for id := NodeID(1); int(id) <= servers; id++ {
			if s, ok := v.Status(id); ok {
				w.marked = true
				if w.mark.Less(s.Committed) {
					w.mark = s.Committed
				}
			}
		}
	}
	if w.begun && !w.over && now >= w.lastThird() {
		w.lookOutside(servers, v)
	}
	if w.begun && !w.over && now >= w.end {
		w.over = true
		w.pass(w.end)
		w.terms = max(greatest(servers, v), w.epoch) - w.epoch
		for id := NodeID(1); int(id) <= servers; id++ {
			if s, ok := v.Status(id); ok && !s.Committed.Less(w.mark) {
				w.level++
			}
		}
	}
}

// lookOutside keeps those servers in outside that still run and do not serve.
func (w *window) lookOutside(servers int, v bench.System) {
	if !w.lateSeen {
		w.lateSeen = true
		for id := range servers {
			w.outside = append(w.outside, NodeID(id+1))
		}
	}
	w.outside = slices.DeleteFunc(w.outside, func(id NodeID) bool {
		s, ok := v.Status(id)
		return !ok || s.Active
	})
}

// lastThird is when that begins.
func (w *window) lastThird() Time { return w.end - w.length/3 }

// late reports whether now is in the last third.
func (w *window) late(now Time) bool { return now > w.lastThird() }

func (w *window) observe(now Time, e *protocols.Event) {
	watched := w.begun && !w.over
	switch {
	case e.Kind == protocols.RoundBegan && e.Epoch > w.round: // several servers may stand in one
		if w.round = e.Epoch; watched && w.late(now) {
			w.lateRounds++
		}
	case e.Kind == protocols.Activated && e.Epoch > w.reign:
		if w.reign = e.Epoch; watched {
			w.changes++
			if w.late(now) {
				w.lateChanges++
			}
		}
	}
}

func (w *window) reply(now Time, r *bench.Reply) {
	if w.begun && !w.over && r.Outcome == bench.OK {
		w.pass(now)
		if w.late(now) {
			w.lateAcks++
		}
	}
}

// pass takes in that nothing was acknowledged from the last time up to now.
func (w *window) pass(now Time) {
	if d := now - w.acked; d > gap*w.interval {
		w.down += d
	}
	w.acked = now
}

// report fills the row. What clients would tell is left out where there are none.
func (w *window) report(row *results.Trial) {
	if !w.over {
		return
	}
	row.Terms, row.LeaderChanges, row.Outside = results.Number(w.terms), results.Number(w.changes), results.Number(len(w.outside))
	if w.asked {
		row.Level = results.Number(w.level)
	}
	if w.interval == 0 {
		return
	}
	row.DownMS, row.Up = milliseconds(w.down), 1-results.Number(w.down)/results.Number(w.length)
	switch {
	case w.lateChanges >= restless, w.lateAcks == 0 && w.lateRounds >= restless:
		row.Settled = results.Livelock
	case w.lateAcks == 0:
		row.Settled = results.Deadlock
	default:
		row.Settled = results.Stable
	}
}

// watch begins the time that the service is watched for.
func (c *conductor) watch(now Time) {
	if c.window.begin(now, c.cell.Settings.members(), c.sys); c.window.begun && c.load != nil {
		c.load.end(c.window.end)
	}
}

// calm begins that time where nothing goes wrong, when the warm-up is over, and
// says when to be called for it.
func (c *conductor) calm(now Time) Time {
	s := &c.cell.Settings
	if len(s.Faults) > 0 || c.window.begun {
		return 0
	}
	at := c.base + s.Warmup.Time()
	if now >= at {
		c.watch(now)
		return 0
	}
	return at
}
