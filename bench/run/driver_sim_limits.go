package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/machine/limit"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

// A guard stops a simulated trial that is interrupted or has too much work.
type guard struct {
	ctx  context.Context
	cell *Cell
	work limit.Work
	base *Time // the start of the trial's schedule, which the trial can postpone
}

// reset prepares the guard for a trial.
func (g *guard) reset(base *Time) {
	g.base = base
	s := &g.cell.Settings
	start := s.Warmup.Time() // earliest time of the first fault, or the end of the warm-up
	for i := range s.Faults {
		if at := s.Faults[i].At.Least(); i == 0 || at < start {
			start = at
		}
	}
	if len(s.Faults) == 0 && s.Observe == 0 {
		start = 0 // the trial ends with the first election
	}
	g.work = limit.Work{Parties: s.Cluster.Servers() + s.Workload.Clients, End: min(start+s.Observe.Time(), s.Limit.Time()),
		Progress: limit.BeginTrial(g.ctx)}
	if s.Workload.Clients > 0 {
		g.work.Start = max(0, s.Warmup.Time()-g.cell.clientLead())
	} else if s.Probe.Interval > 0 {
		g.work.Start = s.Warmup.Time()
	}
}

// check returns an error if the trial must stop. The driver calls it between events.
func (g *guard) check(now Time, events uint64) error {
	limit.PollMemory(g.ctx)
	if err := g.ctx.Err(); err != nil {
		return err
	}
	if g.work.Progress != nil {
		g.work.Delay = *g.base
	}
	err := g.work.Check(now, events)
	switch s := &g.cell.Settings; {
	case err == nil:
		return nil
	case !errors.Is(err, limit.ErrStandstill):
		return fmt.Errorf("%w; %s", err, g.cell.lessWork())
	case s.Workload.Clients > 0 && s.Workload.Rate == 0:
		return fmt.Errorf("%w; operations take no time, and each client starts the next one at once; "+
			"set workload.rate, or set %s above 0s", err, prose.Join(clientDelayKeys(s), "or"))
	}
	return fmt.Errorf("%w; the servers answer each other in no time; set network.delay and the delay of each link above 0s", err)
}

// clientDelayKeys returns the keys that set the time between a client and its server.
func clientDelayKeys(s *settings.Settings) []string {
	keys := []string{"clients.delay"}
	if s.Readers.Delay != nil {
		keys = append(keys, "readers.delay")
	}
	if s.Writers.Delay != nil {
		keys = append(keys, "writers.delay")
	}
	if s.Clients.Delay == nil {
		keys = append(keys, "network.delay")
	}
	return keys
}

// shortTimer is the longest interval of a protocol that lessWork names as a cause of many events.
const shortTimer = settings.Duration(10 * time.Millisecond)

// lessWork returns advice that names the keys which determine the events and the memory of a trial.
func (c *Cell) lessWork() string {
	s := &c.Settings
	var reduce, increase []string
	switch w := &s.Workload; {
	case w.Rate > 0:
		reduce = append(reduce, "workload.rate")
	case w.Clients > 0:
		reduce, increase = append(reduce, "workload.clients"), clientDelayKeys(s)
	}
	if s.Probe.Interval > 0 {
		increase = append(increase, "probe.interval")
	}
	if s.Probe.Timeline > 0 {
		increase = append(increase, "probe.timeline")
	}
	if s.Workload.Window > 0 {
		increase = append(increase, "workload.window")
	}
	least, _ := settings.Timeout(s, "raft")
	timers := map[string]settings.Duration{settings.TimeoutKey(s, "raft"): settings.Duration(least),
		"raft.heartbeat": s.Raft.Heartbeat, "raft.candidate_timeout": s.Raft.CandidateTimeout.Min}
	if catalog.Of(c.System).Protocol == "zab" {
		timers = map[string]settings.Duration{"zab.tick": s.Zab.Tick,
			"zab.min_notification_interval": s.Zab.MinNotification, "zab.connect_retry": s.Zab.ConnectRetry}
	}
	for _, key := range slices.Sorted(maps.Keys(timers)) {
		if d := timers[key]; d > 0 && d <= shortTimer {
			increase = append(increase, key)
		}
	}
	if s.Cluster.Observers > 0 {
		reduce = append(reduce, "cluster.observers")
	}
	if s.Observe > 0 {
		reduce = append(reduce, "observe")
	} else {
		reduce = append(reduce, "limit")
	}
	if len(s.Faults) > 0 {
		reduce = append(reduce, "fault.at")
	}
	if len(increase) == 0 {
		return "reduce " + prose.Join(reduce, "or")
	}
	return fmt.Sprintf("reduce %s, or increase %s", prose.Join(reduce, "or"), prose.Join(increase, "or"))
}

// memoryError adds the cell and the keys to change to an error of limit.WatchMemory. The argument jobs is the
// number of parallel trials.
func (r *runner) memoryError(err error, jobs int) error {
	advice := r.cell.lessWork()
	if r.sum.Rows > 0 { // earlier trials did fit, so their rows may be what fills the memory
		advice = "reduce trials, or " + advice
	}
	if jobs > 1 {
		advice += ", or use fewer --jobs"
	}
	return fmt.Errorf("%s: %w; %s", r.cell, err, advice)
}
