package hosts

import (
	"context"
	"math"
	"slices"
	"time"

	"raftzab/bench/live"
	"raftzab/bench/live/clock"
	"raftzab/bench/live/lan"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/machine/schedstat"
	"raftzab/internal/results"
)

// A Load says how busy the machine of one end was during a trial, or the busiest of all.
type Load struct {
	Pressure, CoreWait results.Number // as the columns
	Late               lan.Lateness
}

// A trialReply has all that one end has measured of the testbed during a trial.
type trialReply struct {
	Load Load
	End  disturbance.End
}

// watchEnd begins to measure this end, for a cluster with some servers. The returned function ends the measurement.
func watchEnd(ctx context.Context, t *tunnel, servers int, n lan.Network, threads *schedstat.Group) func(int) trialReply {
	waits := threads.Read()
	before, hasPressure := live.ReadPressure()
	stopTunnel := t.watchTrial(ctx, servers)
	n.Reset()
	return func(clusters int) trialReply {
		l := Load{Pressure: results.None, CoreWait: results.Number(threads.Read().WaitSince(waits, clusters)), Late: n.Lateness()}
		if after, _ := live.ReadPressure(); hasPressure {
			l.Pressure = results.Number(after.Since(before))
		}
		return trialReply{l, stopTunnel()}
	}
}

// watchTrial ignores the hosts that the cluster does not use.
func (t *tunnel) watchTrial(ctx context.Context, servers int) (stop func() disturbance.End) {
	begin, slew, drops := clock.Monotonic(), t.slew.Load(), t.drops()
	sent, lost := t.count(servers)
	return func() disturbance.End {
		t.flush(ctx)
		sentNow, lostNow := t.count(servers)
		e := disturbance.End{Silence: make([]time.Duration, servers+1), Shift: make([]time.Duration, servers+1),
			Slew: time.Duration(t.slew.Load() - slew), Drops: t.drops() - drops}
		e.Loss = float64(max(0, lostNow-lost-e.Drops)) / float64(max(sentNow-sent, 100)) // one loss alone is no high rate
		for i, p := range t.peers {
			if i <= servers {
				e.Shift[i] = p.shift()
				p.mu.Lock()
				e.Silence[i] = p.silences.since(begin)
				p.mu.Unlock()
			}
		}
		return e
	}
}

// worst combines the loads of two ends, so that each alone can mark a trial as disturbed.
func (l Load) worst(o Load) Load {
	higher := func(a, b results.Number) results.Number {
		if math.IsNaN(float64(a)) || b > a {
			return b
		}
		return a
	}
	late := l.Late.Plus(o.Late)
	late.P99 = max(l.Late.P99, o.Late.P99)
	return Load{higher(l.Pressure, o.Pressure), higher(l.CoreWait, o.CoreWait), late}
}

// peaks knows the highest of a series of values since any time, because the trials of several clusters can overlap. It keeps
// only the values that no later one has reached.
type peaks []peak

type peak struct{ at, value int64 }

func (ps *peaks) add(at, value int64) {
	kept := len(*ps)
	for kept > 0 && (*ps)[kept-1].value <= value {
		kept--
	}
	*ps = append((*ps)[:kept], peak{at, value})
}

func (ps peaks) since(begin int64) time.Duration {
	if i := slices.IndexFunc(ps, func(p peak) bool { return p.at >= begin }); i >= 0 {
		return time.Duration(ps[i].value)
	}
	return 0
}
