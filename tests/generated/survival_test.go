package generated

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// This file checks that no election or failover includes time in which the old leader still committed.

const rounding = Time(2200) // of two columns together

// workloadWrites reports whether a workload stands in for the probes. The trace does not show when its clients sent a write.
func (h *history) workloadWrites() bool {
	return !h.probed && h.writes == nil && h.Workload.Clients > 0 && h.Workload.Reads < 1
}

// isAcknowledgedAt reports whether a write of the workload succeeded at a time that comes from a rounded column.
func (h *history) isAcknowledgedAt(t Time) bool {
	isAt := func(o tracedOperation) bool { return !o.isRead && max(o.answered-t, t-o.answered) < rounding }
	return slices.ContainsFunc(h.operations(), isAt)
}

// victory returns when the successor of a leader won its election. It can acknowledge nothing before then.
func (h *history) victory(fault Time, l leadership) Time {
	for _, e := range slices.Backward(h.events) {
		if fault <= e.At && e.At <= l.to && e.Node == l.successor.Node && is(&e, protocols.Elected) {
			return e.At
		}
	}
	return l.to
}

// lastCommit returns when a leader acknowledged the last write that was sent after a fault, or the time of the fault.
// For a workload, it accepts the row's choice among the acknowledgements.
func (h *history) lastCommit(fault Time, l leadership, row *results.Trial) Time {
	last, won := fault, h.victory(fault, l)
	claimed := l.to - Time(row.ElectMS*1e6)
	if h.workloadWrites() && fault < claimed && claimed < won+rounding && h.isAcknowledgedAt(claimed) {
		return min(claimed, won)
	}
	for _, w := range h.probeWrites() {
		if w.sent >= fault && w.acknowledged <= won {
			last = max(last, w.acknowledged)
		}
	}
	return last
}

func (h *history) isMeasuredFrom(fault Time, l leadership, row *results.Trial) bool {
	return math.Abs(inMilliseconds(l.to-h.lastCommit(fault, l, row))-float64(row.ElectMS)) < 0.0011
}

// checkFailoverTime checks survival_ms and outage_ms.
func (h *history) checkFailoverTime(fault Time, l leadership, row *results.Trial) error {
	o, start := &columnOracle{row: row}, h.lastCommit(fault, l, row)
	survival, outage := inMilliseconds(start-fault), empty
	switch wait := waitAt(start, h.probeWrites()); {
	case h.workloadWrites() && h.isAcknowledgedAt(start+Time(row.OutageMS*1e6)):
		outage = float64(row.OutageMS)
	case wait != never:
		outage = inMilliseconds(wait)
	case !h.probed && !h.workloadWrites():
		survival = empty
	}
	for _, w := range h.probeWrites() {
		if w.sent >= start && w.acknowledged < l.to {
			return fmt.Errorf("a write succeeds at %v, within the election", time.Duration(w.acknowledged))
		}
	}
	if !slices.Contains(h.Columns, "survival_ms") && math.IsNaN(float64(row.SurvivalMS)) {
		survival = empty
	}
	return firstError(o.expect("survival_ms", survival), o.expect("outage_ms", outage))
}

const workloadScenario = `
timeouts = "matched"
conditions = "given"
warmup = "2s"
observe = "5s"
columns = ["survival_ms"]
run = [{mode = "sim", systems = ["raft", "etcd", "zab"], trials = 1}]
cluster.voters = 3
raft = {prevote = false, check_quorum = false, election_timeout = "150ms-300ms"}
clients.delay = "1ms"
cpu.costs = "given" # the trace shows a request when the CPU takes it up
workload = {clients = 2, rate = 100, attach = "leader"}
case = [
  {name = "crash", fault = [{at = "3s", kind = "crash", target = "leader"}]},
  {name = "rejoin", fault = [{at = "3s", kind = "isolate", target = "follower", for = "1s"}]},
  {name = "lossy", fault = [{at = "3s", kind = "link", from = "leader", loss = 0.3, for = "4s"}]},
]`

// With a constant delay, the trace shows when each write was first sent.
func TestAWorkloadMeasuresTheFailover(t *testing.T) {
	s, err := scenario.LoadText("workload.toml", []byte(workloadScenario), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	survivors := 0
	for _, cell := range s.Cells {
		h := newHistory(&cell, 0)
		row, _, _, err := run.Replay(&cell, 0, h.add)
		if err != nil || h.probed {
			t.Fatalf("%v: %v, probes: %v", &cell, err, h.probed)
		}
		sent, texts := map[string]Time{}, map[string]string{} // a retry has the same value, and so the same text
		for _, e := range slices.Backward(h.requests) {
			sent[e.Text], texts[e.ID] = e.At-millisecond, e.Text
		}
		for _, e := range h.events {
			if e.Kind == trace.Reply && strings.Contains(e.Text, " ok ") {
				h.writes = append(h.writes, write{sent[texts[e.ID]], e.At})
			}
		}
		if row.LeaderStayed == 1 {
			continue
		}
		err = fmt.Errorf("no fault explains an election of %v ms", row.ElectMS)
		for _, l := range h.leaderships() {
			for _, c := range h.changes {
				if err != nil && l.successor != nil && l.from <= c.at && c.at <= l.to && h.isMeasuredFrom(c.at, l, &row) {
					err = h.checkFailoverTime(c.at, l, &row)
				}
			}
		}
		if err != nil {
			t.Errorf("the failover of %v: %v", &cell, err)
		}
		if row.SurvivalMS > 0 {
			survivors++
		}
	}
	if survivors == 0 {
		t.Error("no old leader has committed after its fault")
	}
}
