package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/settings"
)

// checkWorkload checks the settings of clients. A workload needs servers that the clients can attach to.
func (v *validator) checkWorkload() {
	s := v.s
	w := &s.Workload
	if !v.d.isValid("workload") || w.Clients == 0 {
		return
	}
	v.checkRates()
	if w.Rate == 0 && w.Arrivals != "" {
		v.fail("workload.arrivals", "applies only to an open loop; set rate, or remove it")
	}
	if w.Batches > 0 && w.Reads == 0 {
		v.fail("workload.visibility_batches", "needs reads; try reads = 0.5, or remove it")
	}
	if w.Skew < 0 || w.Skew > maxSkew {
		v.fail("workload.skew", "%g is not a valid Zipf exponent; use a number from 0 to %g", w.Skew, maxSkew)
	}
	forwards := s.Raft.Forward || v.forwardsReads
	for _, key := range [][2]string{{"workload.attach", w.Attach}, {"readers.attach", s.Readers.Attach}, {"writers.attach", s.Writers.Attach}} {
		switch path, place := key[0], key[1]; {
		case w.Stay && place != "" && place != "any":
			v.fail(path, "cannot be combined with workload.stay, which uses all servers; remove one of them")
		case w.ReadMode == "readindex" && !forwards && path != "writers.attach" && place != "" && place != "leader":
			v.fail(path, `reads of mode "readindex" are served only by the leader; use "leader", or remove it, or set forward = true in [etcd]`)
		case w.OfLeader() && w.ReadMode != "readindex" && path != "writers.attach" && place != "" && place != "leader":
			v.fail(path, "reads of mode %q are served only by the leader; use \"leader\", or remove it", w.ReadMode)
		case strings.Contains(place, "observer") && s.Cluster.Observers == 0 && !slices.ContainsFunc(s.Faults, addsObserver) && v.d.isValid("cluster"):
			v.fail(path, "there are no observers; set cluster.observers, add one with a fault, or use \"any\"")
		}
	}
	if s.Readers != (settings.Side{}) && w.Reads == 0 && !v.scenarioHasReads() {
		v.r.warn(v.originOf("readers"), "has no effect without reads; try reads = 0.5 in [workload]")
	}
	if w.From == settings.FromFault && len(s.Faults) == 0 {
		v.r.warn(v.originOf("workload.from"), "has no effect without a fault; such trials are measured from the end of the warm-up")
	}
	if s.Staged() {
		v.fail("workload", "cannot be combined with cluster.behind or phase, because clients would make the logs equal; remove one of them")
	}
}

// checkRates blames the most specific key, because the total follows from the two others.
func (v *validator) checkRates() {
	keys := slices.DeleteFunc([]string{"workload.write_rate", "workload.read_rate"}, func(key string) bool { return !v.isSet(key) })
	switch w := &v.s.Workload; {
	case len(keys) > 0 && !(w.Rate > 0 && w.Rate <= maxRate && w.Reads >= 0 && w.Reads <= 1):
		v.fail(keys[0], "is not a valid rate; reads and writes together must be above 0 and at most %g per second, and neither negative", maxRate)
	case w.Rate < 0 || w.Rate > maxRate:
		v.fail("workload.rate", "%g is not a valid rate; use operations per second, up to %g, or remove it for a closed loop", w.Rate, maxRate)
	}
}

// hasReads reports whether the file, a flag, a case, a run or a swept value makes clients read.
func (x *expansion) hasReads() bool {
	const key = "workload.reads"
	isNonzero := func(n *node) bool { return n.Value != int64(0) && n.Value != 0.0 }
	for _, w := range x.sweep {
		if w.path == key {
			return slices.ContainsFunc(w.values, isNonzero)
		}
	}
	return slices.ContainsFunc(x.allAssignments(), func(a assignment) bool { return a.Path == key && isNonzero(a.Value) })
}

func addsObserver(f settings.FaultSpec) bool { return f.Role == "observer" }

// checkNewcomers warns if no reader uses a server that a fault adds. The results would then hide its stale reads.
func (v *validator) checkNewcomers() {
	s, c := v.s, &v.s.Cluster
	place := settings.ReadersAttach(s)
	if s.Workload.Reads == 0 || place == "leader" || place == "" && s.Workload.OfLeader() {
		return
	}
	displaces := func(f settings.FaultSpec) bool {
		return f.Kind != fault.Add && f.Kind != fault.Start || f.Target.Who == fault.Leader
	}
	move := !s.Workload.Stay && (s.Workload.Rebalance || strings.HasPrefix(place, "nearest") || slices.ContainsFunc(s.Faults, displaces))
	for i, f := range s.Faults {
		isNew := f.Kind == fault.Add && (f.Target.Who == fault.Spare || int(f.Target.Node) > c.Voters+c.Observers)
		why, remedy := "clients move only if their server fails or leaves", `add it with role = "observer" as the only observer, and write attach = "observers" in [readers]`
		switch suits := !strings.Contains(place, "observer") && !addsObserver(f) || !strings.Contains(place, "follower") && addsObserver(f); {
		case !isNew, suits && move, suits && strings.Contains(place, "observer") && c.Observers == 0:
			continue
		case s.Workload.Stay:
			why, remedy = "clients with stay = true never move", "remove stay, "+remedy
		case !suits:
			why = fmt.Sprintf("attach = %q excludes it", place)
		}
		v.r.warn(v.originOf(element("fault", i)), fmt.Sprintf("no client reads from the added server, because %s; to read there, %s", why, remedy))
	}
}

// checkPlaces warns of clients whose servers are probably not the intended ones.
func (v *validator) checkPlaces(facts *catalog.System) {
	s, forwards := v.s, facts.Forwards || v.s.Raft.Forward
	if place := s.Writers.Attach; place != "" && place != "leader" && !forwards {
		v.warnIgnored("writers.attach", "has no effect on "+facts.Name+": it does not forward writes, so its writers connect to the leader")
	}
	if m := s.Workload.Monotonic; m != nil && !*m && v.world.Mode == run.Live && catalog.RunsZooKeeper(facts.Name) {
		v.r.warn(v.originOf("workload.monotonic"), "has no effect on live "+facts.Name+": its servers decide this themselves")
	}
	v.checkNewcomers()
	if s.Workload.Reads > 0 {
		v.checkDistance("readers", s.Readers)
	}
	if s.Workload.Clients > 0 && s.Workload.Reads < 1 && forwards {
		v.checkDistance("writers", s.Writers)
	}
}

// checkDistance warns if the readers or writers have a region but pass a nearer server, or want the nearest but have no region.
func (v *validator) checkDistance(name string, side settings.Side) {
	s := v.s
	place, placeKey := side.Attach, name+".attach"
	if place == "" {
		place, placeKey = s.Workload.Attach, "workload.attach"
	}
	region, regionKey := side.Region, name+".region"
	if region == "" && side.Delay == nil {
		region, regionKey = s.Clients.Region, "clients.region"
	}
	if strings.HasPrefix(place, "nearest") && region == "" {
		v.r.warn(v.originOf(placeKey), fmt.Sprintf("the %s have no location; set region in [%[1]s] or [clients], and regions in [cluster]", name))
	}
	better := map[string]string{"": "nearest", "any": "nearest", "followers": "nearest-follower", "observers": "nearest-observer"}[place]
	if region == "" || better == "" || s.Workload.Stay || place == "" && s.Workload.OfLeader() {
		return
	}
	if place == "" {
		placeKey = regionKey
	}
	trips := s.RoundTrips(side)[1:]
	switch place {
	case "followers":
		trips = trips[:s.Cluster.Voters]
	case "observers":
		trips = trips[s.Cluster.Voters:][:s.Cluster.Observers]
	}
	if len(trips) > 0 && slices.Min(trips) < slices.Max(trips) {
		v.r.warn(v.originOf(placeKey), fmt.Sprintf("some %s bypass a nearer server, because attach = %q uses the servers of all "+
			"regions; use attach = %q in [%[1]s] to prevent this", name, cmp.Or(place, "any"), better))
	}
}

// Upper limits of workload.rate and workload.skew. A larger value is probably a mistake.
const (
	maxRate = 1e6
	maxSkew = 10.0
)
