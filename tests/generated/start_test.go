package generated

import (
	"fmt"
	"slices"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// checkStart applies the rules of "The start of a trial" in docs/measurement.md. If the trial had to wait, it postpones the
// settings of the history. It reports false if nothing must have been measured.
func (h *history) checkStart(row *results.Trial) (began bool, err error) {
	boot, phase, step := h.drawPhases()
	if len(h.Faults) == 0 && h.Observe == 0 {
		return true, nil
	}
	due, served := h.firstUse(), h.servesAt()
	h.postponed = phase
	if h.cell.AwaitsLeader {
		deadline := h.startDeadline(boot)
		for ; !served(due+h.postponed) && due+h.postponed < deadline; h.postponed += step {
			if due+h.postponed > h.Limit.Time() && deadline == never {
				if row.Outcome != results.Censored || len(h.changes) > 0 {
					return false, fmt.Errorf("the cluster never served, but the trial is %s and has %d faults", row.Outcome, len(h.changes))
				}
				return false, nil
			}
		}
		if !served(due+h.postponed) && row.LateServers == "" {
			return true, fmt.Errorf("the trial began without some servers at %v, but names none", time.Duration(due+h.postponed))
		}
	} else if isShort := row.WarmupShort == 1; isShort == served(due+phase) {
		return true, fmt.Errorf("warmup_short is %v, but the trace has the opposite at %v", row.WarmupShort, time.Duration(due+phase))
	}
	s := *h.Settings
	s.Limit += settings.Duration(h.postponed)
	s.Warmup += settings.Duration(h.postponed)
	h.Settings = &s
	if due <= h.probeStart {
		h.probeStart += h.postponed
	} else { // the probes have begun, and do not wait for the leader
		h.probeStart += phase
	}
	return true, nil
}

// drawPhases sets the start of the probes. It returns when the servers boot, when the schedule begins, and the step by which a
// schedule is postponed. Like drawPlans, it uses the random stream of the product.
func (h *history) drawPhases() (boot, phase, step Time) {
	chance, rng := run.ChanceOf(h.cell), random.Stream(h.cell.Seed, h.trial, random.Chance, 1)
	ofHeartbeat, ofProbes := rng.Float64(), rng.Float64()
	h.probeStart, step = h.Warmup.Time(), 1000*millisecond
	if chance.Probes {
		h.probePhase = Time(ofProbes * float64(h.Probe.Interval))
		h.probeStart += h.probePhase
	}
	if chance.Heartbeat {
		boot, phase, step = h.heartbeatPhase(ofHeartbeat)
	}
	isLate := chance.Probes && (h.Probe.Timeline > 0 || h.drawPlans()[0].due < h.probeStart)
	if interval := h.Probe.Interval.Time(); isLate && phase+h.probeStart >= interval {
		h.probeStart -= interval
	}
	return boot, phase, step
}

func (h *history) heartbeatPhase(share float64) (boot, phase, step Time) {
	period := h.Raft.Heartbeat.Time()
	if h.cell.System == "zab" {
		period = h.Zab.Tick.Time() / 2
	}
	phase, step = Time(share*float64(period)), (1000*millisecond+period-1)/period*period
	if period < h.Warmup.Time()-300*millisecond {
		return phase, 0, step
	}
	return 0, phase, step
}

// beginProbes applies probe.from.
func (h *history) beginProbes(firstFault Time) {
	if h.Probe.From == "fault" {
		h.probeStart, h.writes = firstFault-h.probePhase, nil
	}
}

// workloadStart returns when the workload begins. A written warm-up must leave two timeouts for the first election.
func (h *history) workloadStart() Time {
	lead := 10 * Time(settings.WriteLatency(h.Settings))
	if !h.cell.AwaitsLeader {
		lead = min(lead, h.Warmup.Time()-2*h.timeout())
	}
	return max(0, h.Warmup.Time()-max(lead, 300*millisecond))
}

// firstUse returns when the first fault or measured client is due.
func (h *history) firstUse() Time {
	due := h.Warmup.Time()
	if plans := h.drawPlans(); len(plans) > 0 {
		due = max(due, plans[0].due)
	}
	if h.probed && h.Probe.Timeline > 0 {
		due = min(due, h.probeStart)
	}
	if h.Workload.Clients > 0 {
		due = min(due, h.workloadStart())
	}
	for _, r := range h.Requests {
		if r.At >= h.Warmup {
			due = min(due, r.At.Time())
		}
	}
	return due
}

// servesAt returns a function that reports whether all running servers have followed one leader by some time.
func (h *history) servesAt() func(Time) bool {
	members := h.servers >> h.Cluster.Spare
	first := slices.IndexFunc(h.views, func(v view) bool {
		leader := v.leader()
		return leader != 0 && !slices.ContainsFunc((members&^v.down).servers(), func(id NodeID) bool {
			return !v.status[id].Active || v.status[id].Leader != leader
		})
	})
	return func(t Time) bool { return first >= 0 && h.views[first].at < t }
}

// startDeadline returns when a trial stops waiting for the last servers. It returns never if no majority has served.
func (h *history) startDeadline(boot Time) Time {
	const poll = 100 * millisecond
	for _, v := range h.views {
		if leader := v.leader(); leader != 0 && v.isWorking(leader, v.status[leader].Epoch, h.voters) {
			return boot + ((v.at-boot)/poll+1)*poll + 5*h.timeout() + 2000*millisecond
		}
	}
	return never
}
