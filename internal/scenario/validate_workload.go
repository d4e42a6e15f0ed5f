package scenario

import (
	"math"

	"raftzab/bench/run"
)

// checkWorkload checks the settings of clients. A workload needs clients, an observation time, and servers
// that the clients can attach to.
func (v *validator) checkWorkload() {
	s := v.s
	w := &s.Workload
	if !v.d.isValid("workload") {
		return
	}
	if w.Clients == 0 {
		if *w != (run.Workload{}) || s.Writers != (run.Side{}) || s.Readers != (run.Side{}) {
			v.fail("workload.clients", "is missing; write for instance clients = 10")
		}
		return
	}
	if s.Observe == 0 && v.d.isValid("observe") {
		v.fail("workload.clients", "need observe, the time for which they work; write observe = \"10s\" above the first [section]")
	}
	if w.Rate < 0 || math.IsInf(w.Rate, 0) || w.Rate > maxRate {
		v.fail("workload.rate", "%g is not a valid rate; write operations per second, up to %g, or remove it for a closed loop", w.Rate, maxRate)
	}
	if w.Rate == 0 && w.Arrivals != "" {
		v.fail("workload.arrivals", "is only for an open loop; write rate, or remove it")
	}
	if w.Batches > 0 && w.Reads == 0 {
		v.fail("workload.visibility_batches", "needs reads; write for instance reads = 0.5, or remove it")
	}
	if w.Skew < 0 || w.Skew > maxSkew {
		v.fail("workload.skew", "%g is not a valid Zipf exponent; write a number from 0 to %g", w.Skew, maxSkew)
	}
	for _, key := range [][2]string{{"workload.attach", w.Attach}, {"readers.attach", s.Readers.Attach}, {"writers.attach", s.Writers.Attach}} {
		switch path, place := key[0], key[1]; {
		case w.Stay && place != "" && place != "any":
			v.fail(path, "cannot be combined with workload.stay, which uses all servers; remove one of them")
		case w.OfLeader() && path != "writers.attach" && place != "" && place != "leader":
			v.fail(path, "reads of mode %q are served only by the leader; write \"leader\", or remove it", w.ReadMode)
		case place == "observers" && s.Cluster.Observers == 0 && v.d.isValid("cluster"):
			v.fail(path, "there are no observers; set cluster.observers, or write \"any\"")
		}
	}
	if s.Readers != (run.Side{}) && w.Reads == 0 {
		v.r.warn(v.originOf("readers"), "has no effect without reads; write for instance reads = 0.5 in [workload]")
	}
	if s.Staged() {
		v.fail("workload.clients", "cannot be combined with cluster.behind or phase, because clients would make the logs equal; remove one of them")
	}
}

// Upper limits of workload.rate and workload.skew. A larger value is probably a mistake.
const (
	maxRate = 1e6
	maxSkew = 10.0
)
