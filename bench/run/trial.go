package run

import (
	"context"
	"slices"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/fault"
	"raftzab/protocols"
)

// slice is how long a system runs before the conductor looks whether all is
// measured.
const slice = Time(10_000_000)

// connecting is how long before the end of the warm-up live clients begin: they
// must connect first.
const connecting = Time(300_000_000)

// A conductor is the Handler of a trial. It lets faults strike on time, probes
// the service as clients do, and measures what comes of it; it is the same for
// every system, in virtual and in real time.
type conductor struct {
	cell     *Cell
	sys      bench.System
	poster   poster            // sys, if it is one
	request  bench.Request     // the last one that was sent
	checks   *check.Invariants // nil where the inside cannot be seen
	election election
	probes   prober
	load     *load // nil where the scenario asks for none
	requests requests
	schedule agenda
	stage    *stage // nil where the scenario asks for none
	window   window
	joins    join
	timers   timers
	rivals   rivals
	healing  healing
	timeline timeline
	trial    int
	base     Time // when the trial began, on the system's clock
	now      Time // how far it has come
	probed   bool
	deposed  bool // a trial goes on until the old leader has left its office
	struck   bool
	wreck    wreck
	err      error

	logged func(node NodeID, after protocols.EntryID, entries []protocols.Entry) // nil: nobody asks
}

// A poster is a system that takes requests without copying them: see sim.Cluster.Post.
type poster interface {
	Post(to NodeID, r *bench.Request)
}

// prepare makes ready for a trial that begins at base.
func (c *conductor) prepare(sys bench.System, trial int, probed bool, base Time) {
	c.sys, c.base, c.trial, c.probed, c.struck, c.err = sys, base, trial, probed, false, nil
	c.poster, _ = sys.(poster)
	c.wreck = wreck{down: c.wreck.down[:0]}
	s := &c.cell.Settings
	c.schedule.reset(c.cell, trial)
	c.deposed = slices.Contains(s.Columns, "overlap_ms")
	c.election.reset()
	c.window.reset(s)
	c.window.asked = c.window.asked && !c.joins.silent
	c.joins.reset(s, probed)
	c.timers.reset(s)
	c.requests.reset(s, c.election.protocol, probed)
	c.rivals.reset(s, probed)
	c.healing.reset(s)
	c.timeline.reset(s, trial, probed, base+s.Warmup.Time())
	if c.stage != nil {
		c.stage.reset(s.Cluster.Voters, c.cell.Seed, trial)
	}
	if len(s.Faults) == 0 {
		c.election.begun, c.election.t0 = true, base // nothing goes wrong: the first election is measured
		// Who leads in a term that is behind another server's will be deposed, and does not count.
		for _, r := range s.registers() {
			c.election.apart, c.election.oldEpoch = true, max(c.election.oldEpoch+1, r[0])-1
		}
	}
	start := base + s.Warmup.Time()
	if c.cell.Mode == Live {
		start = max(base, start-connecting)
	}
	c.probes.reset(s.Cluster.Voters, s.Probe.Interval.Time(), start)
	if c.load == nil {
		c.load = newLoad(c)
	}
	if c.load != nil {
		from := base + s.Warmup.Time()
		c.load.reset(c.cell.Seed, trial, max(base, from-connecting), from)
	}
	if c.checks != nil {
		c.checks.Reset()
	}
}

// restart begins the numbers of requests anew, where a trial has servers of its own.
func (c *conductor) restart() {
	c.probes.restart()
	c.rivals.restart()
	if c.load != nil {
		c.load.clients.Restart()
	}
}

// conduct runs the trial until all is measured, the limit is reached or the
// context ends.
func (c *conductor) conduct(ctx context.Context) error {
	limit := c.base + c.cell.Settings.Limit.Time()
	for t := c.base; t < limit && !c.done() && ctx.Err() == nil; {
		next := t + slice
		if !c.election.begun { // nothing can be over before the leader is struck
			next = max(next, c.base+c.schedule.Next())
		}
		t = c.window.until(min(next, limit))
		if err := c.sys.Run(c, t); err != nil {
			return err
		}
		c.now = t
		c.window.look(t, c.cell.Settings.members(), c.sys)
		if c.window.over {
			c.timeline.end(t, &c.probes, c.sys)
		}
		if c.err != nil {
			return c.err
		}
	}
	c.timeline.end(c.now, &c.probes, c.sys)
	return nil
}

func (c *conductor) done() bool {
	if c.checks != nil && c.checks.Violation() != nil {
		return true
	}
	if c.window.length > 0 {
		return c.window.over && (c.load == nil || c.load.clients.Idle())
	}
	rest := c.schedule.Next() == 0
	if !c.joins.over(rest) || !c.rivals.over(rest) {
		return false
	}
	if h := &c.healing; h.asked && !(h.t0 == 0 && rest) {
		return h.over(c.probed) && (!c.deposed || c.election.left != 0)
	}
	if !c.election.begun && rest {
		return true // nothing has struck the leader: there is nothing more to measure
	}
	return c.election.active != 0 && (c.stage == nil || c.election.followed()) && (!c.probed || c.probes.outage >= 0) && (!c.deposed || c.election.left != 0)
}

// Wake does what is due. It runs for each probe, so it calls only the parts that the trial has.
func (c *conductor) Wake(now Time) (next Time) {
	if c.stage != nil && !c.stage.set {
		return c.stage.wake(now, c)
	}
	if c.timeline.width != 0 {
		next = c.timeline.wake(now, &c.probes, c.sys) // before anything happens that belongs to the next window
	}
	if due := c.schedule.Next(); due != 0 && due <= max(now-c.base, 1) {
		c.strike(now)
	}
	if due := c.schedule.Next(); due != 0 {
		next = sooner(next, c.base+due)
	}
	if c.window.length != 0 {
		next = sooner(next, c.calm(now))
	}
	if c.probed {
		next = sooner(next, c.probes.wake(now, c))
	}
	if c.load != nil {
		next = sooner(next, c.load.clients.Wake(now))
	}
	if len(c.requests.planned) > 0 {
		next = sooner(next, c.requests.wake(now, c))
	}
	if c.rivals.asked {
		next = sooner(next, c.rivals.wake(now, c))
	}
	if c.healing.under() {
		next = sooner(next, c.healing.wake(now, c.sys))
	}
	return next
}

// leader is who leads now.
func (c *conductor) leader() NodeID { return fault.Leading(c.cell.Settings.Cluster.Voters, c.sys) }

// submit sends a client's request, and lets the checks know.
func (c *conductor) submit(now Time, to NodeID, r bench.Request) {
	c.request = r
	c.post(now, to)
}

// post is submit for c.request.
func (c *conductor) post(now Time, to NodeID) {
	if c.poster != nil {
		c.poster.Post(to, &c.request)
	} else {
		c.sys.Submit(to, c.request)
	}
	if c.checks != nil {
		c.checks.Asked(now, to, &c.request)
	}
}

// Reply takes in what clients are told.
func (c *conductor) Reply(now Time, r bench.Reply) {
	if c.checks != nil {
		c.checks.Acknowledged(now, &r)
	}
	if c.requests.own(r.ID) {
		return
	}
	if c.stage != nil {
		c.stage.reply(r, c.cell.Settings.Cluster.Voters)
	}
	if int(r.ID.Session) <= c.cell.Settings.Cluster.Voters {
		c.probes.reply(now, &r)
		c.window.reply(now, &r)
		c.healing.reply(now, &r)
		c.timeline.reply(&r)
	}
	if c.rivals.asked {
		c.rivals.reply(now, &r)
	}
	if c.load != nil {
		c.load.clients.Reply(now, r)
	}
}

// Listen names the events that the measurement and the checks need.
func (c *conductor) Listen() protocols.EventSet {
	events := electionEvents
	if c.joins.asked {
		events |= joinEvents
	}
	if c.timers.asked {
		events |= timerEvents
	}
	if c.healing.asked {
		events |= healingEvents
	}
	if c.checks != nil {
		events |= c.checks.Listen()
	}
	if c.load != nil && c.load.visible != nil {
		events |= c.load.visible.Listen()
	}
	return events
}

// Observe takes in what a node has done.
func (c *conductor) Observe(now Time, node NodeID, e protocols.Event) {
	if c.checks != nil {
		c.checks.Observe(now, node, &e)
	}
	c.election.observe(now, node, &e, c.sys)
	if int(node) <= c.election.nodes {
		c.window.observe(now, &e)
	}
	c.timers.observe(now, node, &e)
	c.healing.observe(node, &e)
	if c.joins.begun {
		c.joins.observe(now, node, &e, c.cell.Settings.Cluster.Voters, c.sys)
	}
	if c.load != nil && c.load.visible != nil {
		c.load.visible.Observe(now, node, e)
	}
}

// sent takes in a message between servers.
func (c *conductor) sent(from, to NodeID, kind uint8, size int) {
	c.election.sent(from, to, kind, size, c.wreck.down)
	if c.healing.under() && c.election.countable(kind) {
		c.healing.sent(from, to)
	}
}

// A witness passes what a system does on to the checks, and counts messages.
type witness struct {
	*check.Invariants
	conductor *conductor
}

func (w *witness) Booted(now Time, node NodeID, r protocols.Recovered) {
	w.Invariants.Booted(now, node, r)
	w.conductor.timers.start(now, node)
	if f := w.conductor.logged; f != nil {
		f(node, r.Base, r.Entries)
	}
}

func (w *witness) Wrote(now Time, node NodeID, x protocols.Write) {
	w.Invariants.Wrote(now, node, x)
	if f := w.conductor.logged; f != nil {
		f(node, x.After, x.Entries)
	}
}

func (w *witness) Sent(now Time, from, to NodeID, kind uint8, size int) {
	c := w.conductor
	if c.election.under() || c.healing.under() {
		c.sent(from, to, kind, size)
		c.election.hinders(from, to, kind, c.sys)
	}
	if c.stage != nil {
		c.stage.sent(now, from)
	}
}
