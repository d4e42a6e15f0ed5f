package run

import (
	"fmt"
	"strings"
	"time"

	"raftzab/bench/internal/meter"
	"raftzab/bench/internal/schedule"
	"raftzab/bench/internal/startup"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// A startGate checks that the cluster has begun to serve before the first client or fault is due. A startup.Rule says when it has.
// Otherwise the gate postpones the schedule of the trial, or reports a warm-up that is too short.
//
// The gate stays open if the cluster loses its leader again, for instance because of packet loss. Otherwise faults would come
// only at calm moments. But a leader that the scenario has placed must lead at the last moment.
type startGate struct {
	closed   bool
	at       Time // when the first client or fault is due
	waits    bool // whether the gate postpones the schedule
	giveUpAt Time // end of the trial, if the gate stays closed

	settle Time // how long the first leader must lead before a fault; 0 after the schedule allows for it

	rule   startup.Rule
	placer leaderPlacer
	leader NodeID         // the leader when the gate opened
	short  results.Number // the column warmup_short
}

// startStep is the time by which a schedule is postponed at once. If a trial began as soon as all servers have heard from their
// leader, a fault would always come just after a heartbeat.
const startStep = Time(time.Second)

// startPoll is the time between two checks whether a cluster has begun to serve.
const startPoll = Time(100 * time.Millisecond)

// reset prepares the gate, after the faults and the clients of the trial.
func (g *startGate) reset(h *trialHandler) {
	s := &h.cell.Settings
	placed := h.cell.placedLeader(h.trial)
	rule := startup.Rule{Patience: startup.Patience(h.config.Timeout), Late: append(g.rule.Late[:0], h.late...)}
	if len(h.late) > 0 {
		rule.Patience = 0
	}
	*g = startGate{rule: rule, short: results.None, giveUpAt: h.base + s.Limit.Time(), placer: leaderPlacer{want: placed}}
	switch {
	case placed != protocols.None:
		g.closed, g.waits = true, true
	case h.cell.Mode == Live: // the driver has waited for the servers
	case len(s.Faults) == 0 && s.Observe == 0: // the trial measures the first election
	case s.Cluster.StartsWithMajority() && !h.config.LacksQuorum:
		g.closed, g.waits = true, h.cell.AwaitsLeader
	}
	if g.closed {
		g.at = h.firstUse()
	}
	if g.waits && h.cell.remembersElections() {
		g.settle = h.cell.settleTime()
	}
}

// firstUse returns when the first client or fault of a trial needs a leader. Single requests during the warm-up need none. Nor do
// probes before the first fault, unless a timeline shows them.
func (h *trialHandler) firstUse() Time {
	s := &h.cell.Settings
	at := h.base + max(s.Warmup.Time(), h.schedule.Next())
	if h.cell.hasProbes() && s.Probe.Timeline > 0 {
		at = min(at, h.meters.Probes.Next())
	}
	if h.clients != nil {
		at = min(at, h.clients.start)
	}
	for i := range s.Requests {
		if r := &s.Requests[i]; r.At >= s.Warmup {
			at = min(at, h.base+r.At.Time())
		}
	}
	return at
}

// wake opens the gate, or postpones the schedule if that is necessary. It returns the time of its next call, or 0.
func (g *startGate) wake(now Time, h *trialHandler) Time {
	g.leader = g.rule.Poll(now, h.members(), h.sys)
	if g.waits && g.rule.Deadline != 0 {
		g.giveUpAt = max(g.giveUpAt, g.rule.Deadline+startStep)
	}
	// Servers that join before the first use are not late. With the key warmup, a late server makes the warm-up too short.
	serves := g.leader != protocols.None && (len(g.rule.Late) == 0 || (g.waits && now >= g.at))
	poll := startPoll
	if g.leader != protocols.None && g.settle > 0 && (g.placer.want == protocols.None || g.placer.want == g.leader) {
		g.leaveTimeToSettle(now, h)
	}
	if g.placer.want != protocols.None {
		if h.currentLeader() != g.leader { // the rule has returned an earlier leader
			g.leader = protocols.None
		}
		g.placer.step(now, g.leader, h)
		serves = g.leader == g.placer.want && now >= g.at
		poll = pollInterval
	}
	switch {
	case serves:
		g.closed, g.short = false, 0
		return 0
	case now < g.at:
	case g.waits:
		delay := h.phases.keep(now - g.at + startStep) // a live check can be late
		g.at += delay
		h.postpone(delay)
	default:
		g.closed, g.short = false, 1
		return 0
	}
	return min(now+poll, g.at)
}

// leaveTimeToSettle postpones the schedule if the first fault would come too soon after the first election.
func (g *startGate) leaveTimeToSettle(now Time, h *trialHandler) {
	if missing := now + g.settle - h.base - h.schedule.Next(); missing > 0 {
		delay := h.phases.keep((missing/startStep + 1) * startStep)
		g.at, g.giveUpAt = g.at+delay, g.giveUpAt+delay
		h.postpone(delay)
	}
	g.settle = 0
}

// postpone delays all that a trial has planned. Only the probes may have begun.
func (h *trialHandler) postpone(d Time) {
	h.base += d
	h.meters.Probes.Postpone(d)
	h.planWarmup()
}

// limit returns the time at which the trial ends at the latest.
func (h *trialHandler) limit() Time {
	if h.gate.closed {
		return h.gate.giveUpAt
	}
	return schedule.Earlier(h.base+h.cell.Settings.Limit.Time(), h.meters.GiveUpAt())
}

// report fills the gate's columns in a row that has only those of the failover.
func (g *startGate) report(row *meter.Row, s *settings.Settings) {
	if g.placer.want != protocols.None && len(s.Faults) == 0 { // the first election was arranged, so its times mean nothing
		*row = meter.NewRow()
		row.Leader = results.Number(g.leader)
	}
	if g.closed && !(settings.IsUndisturbed(s) && g.placer.want == protocols.None) { // a first election that fails is a result
		row.Leader = 0
	}
	row.WarmupShort = g.short
	if len(g.rule.Late) > 0 && !g.closed {
		row.LateServers = strings.Trim(fmt.Sprint(g.rule.Late), "[]")
	}
}
