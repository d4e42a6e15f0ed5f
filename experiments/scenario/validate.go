package scenario

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/internal/text/tomltree"
	"raftzab/protocols"
)

// A validator checks that the settings of one cell are consistent. It skips values that failed to decode,
// because the decoder has already reported them.
type validator struct {
	r    *report
	d    *decoder
	tree *node
	file string
	s    *settings.Settings

	protocol    string // protocol of the cell's system
	world       run.World
	ignoredKeys []string // one note for each key that has no effect on the cell

	scenarioHasReads func() bool
	forwardsReads    bool // any server of the system accepts reads of mode readindex
}

// originOf returns the position of a key of the cell. For a missing key, it returns the line of the enclosing
// section.
func (v *validator) originOf(path string) origin {
	st, _ := tomltree.ParsePath(path)
	n, ok := v.tree.Find(st)
	if ok {
		return n.At
	}
	return origin{File: v.file, Line: n.At.Line, Key: path}
}

func (v *validator) fail(path, format string, args ...any) {
	v.r.add(v.originOf(path), format, args...)
}

// isSet reports whether the cell has a value for a key, not counting defaults.
func (v *validator) isSet(path string) bool { return valueAt(v.tree, path) != nil }

const millisecond = settings.Duration(1_000_000)

// checkOverridden reports the written timeouts that timeouts = "matched" or "defaults" has replaced. It is an error if a case, a
// sweep or a flag sets the value, because cells would then differ only in their names.
func (v *validator) checkOverridden(all []overridden) {
	for _, o := range all {
		if o.node.Varied {
			v.fail(o.key, "has no effect, because timeouts = %q sets it to %v; remove timeouts", v.s.Timeouts, o.value)
		} else if strings.HasPrefix(o.key, v.protocol+".") {
			v.warnIgnored(o.key, fmt.Sprintf("has no effect: timeouts = %q sets it to %v", v.s.Timeouts, o.value))
		}
	}
}

// check runs the checks that the decoder cannot do, such as those that involve several keys.
func (v *validator) check() {
	s, valid := v.s, v.d.isValid
	if ok := valid("warmup") && valid("limit") && s.Warmup >= s.Limit; ok && !v.isSet("warmup") {
		v.fail("limit", "%v is not greater than warmup (%v), so nothing would be measured; use a longer time", s.Limit, s.Warmup)
	} else if ok {
		v.fail("warmup", "%v is not less than limit (%v), so nothing would be measured; use a shorter time", s.Warmup, s.Limit)
	}
	if valid("network") && s.Network.Loss == 1 {
		v.fail("network.loss", "1 means that no packet arrives, and streams would retransmit forever; use a lower value, or a fault of kind partition")
	}
	if n := s.Network; valid("network") && n.RTOMax < n.RTOMin {
		v.fail("network.rto_max", "%v is less than rto_min (%v); use a longer time", n.RTOMax, n.RTOMin)
	}
	if n := s.Network; valid("network") {
		v.checkDatagrams("network", &n.Duplicate, &n.Reorder)
		v.checkBandwidth("network", &n.Bandwidth)
	}
	if d := s.Raft.ClockDrift; valid("raft") && (d < 0 || d >= 1) {
		v.fail("raft.clock_drift", "%g is not a possible clock drift; use a number from 0 to below 1, for example 0.01", d)
	}
	v.checkObserve()
	v.checkWorkload()
	v.checkLibrary()
	v.checkColumns()
	if valid("probe") && s.Probe.Timeline > 0 && s.Probe.Interval == 0 {
		v.fail("probe.timeline", "needs probes; use interval = \"20ms\" in the same section, or remove it")
	} else if valid("probe") && s.Probe.Timeline > 0 && valueAt(v.tree, "probe.from") == settings.FromFault {
		v.fail("probe.from", `"fault" would leave the timeline without writes before the fault; use "warmup", or remove timeline`)
	}
	if z := s.Zab; valid("zab") && z.MaxNotification < z.MinNotification {
		v.fail("zab.max_notification_interval", "%v is less than min_notification_interval (%v); use a longer time", z.MaxNotification, z.MinNotification)
	} else if valid("zab") && z.FinalizeWait > 0 && z.MaxNotification <= z.FinalizeWait {
		v.fail("zab.max_notification_interval", "%v is not greater than finalize_wait (%v), so repeated votes could keep other servers waiting forever; use a longer time", z.MaxNotification, z.FinalizeWait)
	}
	if !valid("cluster") {
		return // the remaining checks need the cluster size
	}
	if maxBehind := (s.Cluster.Voters - 1) / 2; s.Cluster.Behind > maxBehind {
		v.fail("cluster.behind", "%d is too many, because the entries that these servers lack must still reach a majority of the %d voters; use at most %d", s.Cluster.Behind, s.Cluster.Voters, maxBehind)
	}
	v.checkAbsent()
	v.checkLeader()
	v.checkFirstLeader()
	v.checkNodes()
	v.checkFaults()
	v.checkRequests()
}

// checkObserve checks that there is something to observe, and that the observation ends before the time
// limit. All faults and requests must start before the observation ends.
func (v *validator) checkObserve() {
	s := v.s
	if s.Observe == 0 && v.isSet("observe") && v.d.isValid("observe") && settings.HasClients(s) {
		v.fail("observe", `leaves no time for the clients; use a longer time, such as "5s", or remove it`)
	}
	if s.Observe == 0 || !v.d.isValid("observe") {
		return
	}
	if !v.d.isValid("fault") || !v.d.isValid("limit") {
		return
	}
	start := s.Warmup.Time() // latest possible start of the observation
	for i := range s.Faults {
		if latest, bounded := s.Faults[i].At.Most(); bounded && mayBeFirst(s.Faults, i) {
			start = max(start, latest)
		}
	}
	end := start + s.Observe.Time()
	if w := s.Workload; w.Clients > 0 && v.d.isValid("workload") {
		if timeout := s.WaitForReplies().Time(); end <= s.Limit.Time() && end+timeout > s.Limit.Time() {
			v.fail("limit", "%v is not enough: observe may end as late as %v, and clients wait up to %v longer for their last answers; use a longer time", s.Limit, time.Duration(end), time.Duration(timeout))
		}
	}
	if end > s.Limit.Time() && !v.isSet("observe") {
		v.fail("limit", "%v leaves no time to measure; use a longer time, or remove it", s.Limit)
	} else if end > s.Limit.Time() {
		v.fail("observe", "may end as late as %v, after the trial's time limit (%v); use a lower value, or increase limit", time.Duration(end), s.Limit)
	}
	for i := range s.Faults {
		if earliest := s.Faults[i].At.Least(); earliest >= end && !v.blamesLength(element("fault", i), earliest, "observe", "limit") {
			v.fail(element("fault", i)+".at", "occurs at %v, after the observe period (%v) ends; use a lower value, or increase observe", time.Duration(earliest), s.Observe)
		}
	}
	for i := range s.Requests {
		if at := s.Requests[i].At; at.Time() >= end && !v.blamesLength(element("request", i), at.Time(), "observe", "limit") {
			v.fail(element("request", i)+".at", "%v is after the observe period (%v) ends; use a lower value, or increase observe", at, s.Observe)
		}
	}
}

// blamesLength is for an event that comes after the end that keys[0] sets. If that key or the event's time is a default, it reports
// the first written key as too short, and returns true.
func (v *validator) blamesLength(event string, at protocols.Time, keys ...string) bool {
	i := slices.IndexFunc(keys, v.isSet)
	if i < 0 || i == 0 && v.isSet(event+".at") {
		return false
	}
	v.fail(keys[i], "is too short for %s, which may occur at %v; use a longer time, or remove it", event, time.Duration(at))
	return true
}

// mayBeFirst reports whether fault i can occur before all other faults.
func mayBeFirst(faults []settings.FaultSpec, i int) bool {
	return !slices.ContainsFunc(faults, func(p settings.FaultSpec) bool {
		latest, bounded := p.At.Most()
		return bounded && latest < faults[i].At.Least()
	})
}

// checkDatagrams checks that a simulated cell uses duplication and reordering only with datagram channels. A
// live run duplicates and reorders single packets, so it can use any channel.
func (v *validator) checkDatagrams(path string, duplicate, reorder *float64) {
	if v.world.Mode == run.Live {
		return
	}
	for _, p := range []struct {
		name string
		x    *float64
	}{{"duplicate", duplicate}, {"reorder", reorder}} {
		if key := join(path, p.name); p.x != nil && *p.x > 0 && v.d.isValid(key) && v.d.isValid("network.channel") && v.s.Network.Channel != "datagram" {
			v.fail(key, "has no effect on streams, which are always in order; use channel = \"datagram\" in [network], or remove it")
		}
	}
}

// minBandwidth is the lowest bandwidth, in bits per second. At this rate a full packet takes 12 s.
const minBandwidth = 1000

// checkBandwidth checks that a bandwidth is 0 (unlimited), or finite and at least minBandwidth.
func (v *validator) checkBandwidth(path string, x *float64) {
	if key := join(path, "bandwidth"); x != nil && v.d.isValid(key) && (*x < minBandwidth && *x != 0 || math.IsInf(*x, 0)) {
		v.fail(key, "%g is not a bandwidth in bits per second; try 10_000_000, or 0 for no limit", *x)
	}
}

// minQuota is the smallest CPU quota that Linux accepts, in cores: 1 ms in each period of 10 ms.
const minQuota = 0.1

// checkQuota checks that the kernel accepts the CPU limit of live servers, and that the limit can have an effect.
func (v *validator) checkQuota(runsLive bool) {
	switch q := v.s.CPU.Quota; {
	case q == 0 || !v.d.isValid("cpu.quota"):
	case v.world.Mode != run.Live && !settings.WorksInBatches(&v.s.CPU):
		if !runsLive {
			v.r.warn(v.originOf("cpu.quota"), `has no effect on simulated servers without CPU costs; try cpu.costs = "fitted"`)
		}
	case q < minQuota:
		v.fail("cpu.quota", "%g is below the minimum of %g cores; use %g or more", q, minQuota, minQuota)
	}
}

// checkNodes checks the [[node]] sections, which have the settings of individual servers.
func (v *validator) checkNodes() {
	var all []protocols.NodeID
	for i := range v.s.Nodes {
		path, n := element("node", i), &v.s.Nodes[i]
		v.checkServers(join(path, "id"), n.ID)
		for j, id := range n.ID {
			if slices.Contains(all, id) {
				v.fail(element(join(path, "id"), j), "server %d already has a [[node]]; put all its settings there", id)
			}
		}
		all = append(all, n.ID...)
		v.checkDrift(join(path, "clock_drift"), n.ClockDrift)
		if n.Disconnect != (settings.Range{}) && v.protocol == "raft" && !v.isSet("raft.disconnect_timeout") {
			v.fail(join(path, "disconnect_timeout"), "overrides raft.disconnect_timeout, which is missing; set it in [raft] too")
		}
		if v.d.isValid(path) && isEmptyNode(*n) {
			v.fail(path, "has no effect; use clock_drift = 0.01, clock_skew = \"10ms\", election_timeout = \"150ms-300ms\" or term = 1000")
		}
	}
}

func (v *validator) checkDrift(path string, x float64) {
	if v.d.isValid(path) && (x <= -1 || x >= 1) {
		v.fail(path, "%g is not a possible clock drift; use a number between -1 and 1, for example 0.01", x)
	}
}

func (v *validator) checkLink(path string, l *settings.Link) {
	v.checkServers(path+".from", l.From)
	v.checkServers(path+".to", l.To)
	if !v.d.isValid(path) {
		return
	}
	if len(l.From) == 1 && slices.Equal(l.From, l.To) {
		v.fail(path+".to", "[%d] is also the sender, and no server has a link to itself; specify another server", l.To[0])
	}
	if l.Delay == nil && l.Loss == nil && l.Duplicate == nil && l.Reorder == nil && l.Bandwidth == nil {
		v.fail(path, `has no effect; use delay = "constant(40ms)" or loss = 0.05`)
	}
	v.checkDatagrams(path, l.Duplicate, l.Reorder)
	v.checkBandwidth(path, l.Bandwidth)
	if l.Loss != nil && *l.Loss == 1 {
		v.fail(path+".loss", "1 means that no packet arrives, and streams would retransmit forever; use a lower value, or a fault of kind cut")
	}
}

// checkServers checks that a list of servers is not empty, has no duplicates, and names only existing
// servers.
func (v *validator) checkServers(path string, ids []protocols.NodeID) {
	if !v.d.isValid(path) {
		return
	}
	if len(ids) == 0 {
		v.fail(path, "is empty; specify a server, for example [1]")
	}
	for i, id := range ids {
		v.checkServer(element(path, i), id)
		if slices.Contains(ids[:i], id) {
			v.fail(element(path, i), "%d is listed twice; remove one", id)
		}
	}
}

func (v *validator) checkServer(path string, id protocols.NodeID) {
	n, observers, besides := v.s.Cluster.Voters, v.s.Cluster.Observers, ""
	if observers > 0 {
		besides = fmt.Sprintf(" and cluster.observers is %d", observers)
	}
	if spare := v.s.Cluster.Spare; spare > 0 {
		besides += fmt.Sprintf(" and cluster.spare is %d", spare)
	}
	if int(id) > v.s.Cluster.Servers() {
		v.fail(path, "there is no server %d, because cluster.voters is %d%s; use an ID from 1 to %d", id, n, besides, v.s.Cluster.Servers())
	}
}

// checkSupported returns the faults and settings of the cell that a system does not support.
func (v *validator) checkSupported(w run.World, s *run.System) (unsupported []run.Unsupported) {
	fixedMembers := fmt.Sprint("membership changes are not supported when ", w)
	for i, p := range v.s.Faults {
		if p.Handover && !s.Supports(w, fault.Transfer) {
			v.warnIgnored(element("fault", i)+".handover", "has no effect on "+s.Name+": it cannot transfer its leadership")
		}
		path := element("fault", i) + ".kind"
		if v.d.isValid(path) && v.isSet(path) && !s.Supports(w, p.Kind) {
			why := fmt.Sprintf("no fault of kind %s when %s", p.Kind, w)
			if p.Kind.Has(fault.Changes) {
				why = fixedMembers
			}
			unsupported = append(unsupported, run.Unsupported{Key: path, Reason: why + "; use another kind, or remove " + s.Name + " from systems"})
		}
	}
	if v.s.Cluster.Spare > 0 && !v.s.ChangesMembers() && !s.Supports(w, fault.Add) {
		unsupported = append(unsupported, run.Unsupported{Key: "cluster.spare", Reason: fixedMembers + "; remove it, or remove " + s.Name + " from systems"})
	}
	if v.s.Zab.FirstLeader.Who != fault.Nobody && v.protocol == "zab" && !s.Supports(w, fault.Partition) {
		unsupported = append(unsupported, run.Unsupported{Key: "zab.first_leader", Reason: fmt.Sprintf("the leader is changed by a partition, which is impossible when %s; remove this", w)})
	}
	if len(v.d.invalid) > 0 {
		return unsupported
	}
	if why := whyLeaderIsFixed(&v.s.Cluster, w, s, v.s.Declared != nil); why != "" && v.s.Cluster.Leader.Who != fault.Nobody {
		unsupported = append(unsupported, run.Unsupported{Key: "cluster.leader", Reason: why + "; remove the key, or remove " + s.Name + " from systems"})
	}
	return append(unsupported, s.Check(w.Mode, v.s)...)
}
