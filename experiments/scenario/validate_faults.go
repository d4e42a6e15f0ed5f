package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// A scheduledFault is a fault with the time ranges in which it can start and end.
type scheduledFault struct {
	path                       string
	spec                       *settings.FaultSpec
	earliestStart, latestStart protocols.Time
	latestEnd                  protocols.Time // from "for", or never; settings.Length would trust the repairs under test
}

const never = protocols.Time(1<<63 - 1)

// checkFaults checks each fault, and then checks that the faults do not conflict.
func (v *validator) checkFaults() {
	var plan []scheduledFault
	for i := range v.s.Faults {
		path, p := element("fault", i), &v.s.Faults[i]
		if v.d.isValid(join(path, "kind")) {
			v.listAllServers(p)
			v.checkParameters(path, p)
			v.checkKind(path, p)
			v.checkTargets(path, p)
			normalizeLink(p)
		}
		earliest, latest, ok := v.checkTime(path, p)
		if ok && v.d.isValid(path) {
			x := scheduledFault{path, p, earliest, latest, never}
			if p.For > 0 {
				x.latestEnd = latest + p.For.Time()
			}
			plan = append(plan, x)
		}
	}
	if len(plan) < len(v.s.Faults) {
		return // the order of the faults is unknown
	}
	slices.SortStableFunc(plan, func(a, b scheduledFault) int { return cmp.Compare(a.earliestStart, b.earliestStart) })
	v.checkServerStates(plan)
	v.checkHeals(plan)
	v.checkChanges(plan)
	v.checkAllStarted(plan)
	v.checkMeasured(plan)
}

// listAllServers replaces the target "all" by a list, unless it stands for the senders of links.
func (v *validator) listAllServers(p *settings.FaultSpec) {
	if p.Target.Who != fault.All || p.Kind.TargetsSenders() || !v.d.isValid("cluster") {
		return
	}
	var all []protocols.NodeID
	for i := range v.s.Cluster.Voters + v.s.Cluster.Observers {
		all = append(all, protocols.NodeID(i+1))
	}
	p.Target = fault.Servers(all...)
}

// normalizeLink gives a link fault one spelling, in which From always names the senders.
func normalizeLink(p *settings.FaultSpec) {
	if !p.Kind.Has(fault.Degrades) {
		return
	}
	if p.From.Who == fault.Nobody {
		p.From, p.Target = p.Target, fault.Target{}
		p.From.Who = cmp.Or(p.From.Who, fault.All)
	}
	if p.From.Who == fault.All && (p.To.Who == fault.All || p.To.Who == fault.Nobody) {
		p.To, p.Both = fault.Target{}, false
	}
}

func (v *validator) checkParameters(path string, p *settings.FaultSpec) {
	keys := p.Kind.Keys()
	for _, name := range keys.Required {
		if !v.isSet(join(path, name)) {
			f, _ := lookup(faultSpecType, name)
			v.fail(join(path, name), "is missing, but kind = \"%s\" needs it; use %s", p.Kind, exampleOf(f))
		}
	}
	if keys.OneOf != nil && !slices.ContainsFunc(keys.OneOf, func(name string) bool { return v.isSet(join(path, name)) }) {
		v.fail(path, "has no effect: kind = \"%s\" needs %s; use one of them", p.Kind, strings.Join(keys.OneOf, " or "))
	}
	common := []string{"at", "kind", "measure"}
	for _, f := range fieldsOf(faultSpecType) {
		if !keys.Has(f.name) && !slices.Contains(common, f.name) && v.isSet(join(path, f.name)) {
			v.fail(join(path, f.name), "kind = \"%s\" does not take this key; remove it", p.Kind)
		}
	}
	if p.Kind == fault.Heal && v.isSet(join(path, "to")) && !v.isSet(join(path, "from")) {
		v.fail(join(path, "to"), `needs "from"; set both, or neither to heal all links`)
	}
	if p.Both && !p.Kind.Has(fault.Degrades) && p.From.Who == fault.Nobody && p.Target.Who == fault.Nobody {
		v.fail(join(path, "both"), "needs \"from\" and \"to\"; add them, or remove this")
	}
	if p.EmptyDisk && p.Kind != fault.Restart && p.For == 0 {
		v.fail(join(path, "empty_disk"), "has no effect, because the server does not start again; use \"for\" as well, or remove it")
	}
	if p.Phase != "" && p.Target.Who != fault.Leader && keys.Has("phase") && v.d.isValid(join(path, "target")) {
		v.fail(join(path, "phase"), `refers to the leader's heartbeats; use target = "leader", or remove it`)
	}
	if p.For > 0 && p.Spread > p.For {
		v.fail(join(path, "spread"), "%v is longer than \"for\" (%v), so some links would never fail; use a lower value", p.Spread, p.For)
	}
	if v.s.Observe > 0 && p.Spread > v.s.Observe {
		v.fail(join(path, "spread"), "%v is longer than observe (%v), so some links would never fail; use a lower value", p.Spread, v.s.Observe)
	}
	if p.Loss != nil && *p.Loss == 1 {
		v.fail(join(path, "loss"), "1 means that no packet arrives, and streams would retransmit forever; use a lower value, or kind = \"cut\"")
	}
	v.checkDatagrams(path, p.Duplicate, p.Reorder)
	v.checkBandwidth(path, p.Bandwidth)
}

// checkKind has the rules for one kind of fault.
func (v *validator) checkKind(path string, p *settings.FaultSpec) {
	switch p.Kind {
	case fault.Disk:
		v.checkDisk(path, p)
	case fault.Clock:
		v.checkClock(path, p)
	case fault.Reset:
		v.checkReset(path)
	case fault.Chaotic:
		v.checkInterval(join(path, "every"), p.Every, "between faults")
	case fault.Rolling:
		v.checkInterval(join(path, "down"), p.Down, "for a stop")
		v.checkInterval(join(path, "up"), p.Up, "between two stops")
	case fault.Stalling:
		v.checkInterval(join(path, "down"), p.Down, "for a pause")
		v.checkInterval(join(path, "up"), p.Up, "between two pauses")
	case fault.Flapping:
		v.checkInterval(join(path, "down"), p.Down, "of link downtime")
		v.checkInterval(join(path, "up"), p.Up, "of link uptime")
		if v.isSet(join(path, "target")) && v.isSet(join(path, "from")) {
			v.fail(join(path, "target"), "cannot be combined with \"from\", because target already selects all of a server's links; remove one of them")
		}
		if v.isSet(join(path, "to")) && !v.isSet(join(path, "from")) {
			v.fail(join(path, "to"), `needs "from"; add it, or remove this`)
		}
	default:
		if p.Kind.Has(fault.Degrades) {
			v.checkOneSender(path)
		}
	}
}

// checkInterval checks that a distribution can give an interval of at least 1 ms.
func (v *validator) checkInterval(path string, x *random.Distribution, what string) {
	if x == nil || !v.d.isValid(path) {
		return
	}
	if longest, bounded := x.Most(); bounded && longest < millisecond.Time() {
		v.fail(path, "%s must leave at least 1ms %s; try \"uniform(200ms, 900ms)\"", x, what)
	}
}

// checkReset checks that a reset has connections to close, and that it names them only once.
func (v *validator) checkReset(path string) {
	switch {
	case v.s.Network.Channel == "datagram" && v.world.Mode != run.Live:
		v.fail(join(path, "kind"), `a reset has no effect on datagrams, which have no connections; use channel = "stream" in [network], or remove the fault`)
	default:
		v.checkOneSender(path)
	}
}

func (v *validator) checkOneSender(path string) {
	if v.isSet(join(path, "target")) && v.isSet(join(path, "from")) {
		v.fail(join(path, "target"), `means the same as "from"; remove one of them`)
	}
}

// checkDisk checks that a disk fault is either a slow disk or a single failed fsync.
func (v *validator) checkDisk(path string, p *settings.FaultSpec) {
	switch {
	case p.Fail && p.Fsync != nil:
		v.fail(join(path, "fail"), "cannot be combined with fsync; remove one of them")
	case p.Fail && p.For > 0:
		v.fail(join(path, "for"), "has no effect: a failed fsync cannot be undone; remove it")
	case v.isSet(join(path, "fail")) && !p.Fail && p.Fsync == nil:
		v.fail(join(path, "fail"), "false has no effect; use true, or use fsync instead")
	case p.Fsync != nil && p.For > 0 && v.d.isValid(path) && settings.Mean(p.Fsync) > time.Duration(p.For):
		v.r.warn(v.originOf(join(path, "for")), fmt.Sprintf("cuts a running fsync short, so the disk stalls for at most %v, not %v; "+
			"use a longer \"for\", or fsync = \"%[1]v\"", p.For, settings.Mean(p.Fsync).Round(100*time.Microsecond)))
	}
}

func (v *validator) checkClock(path string, p *settings.FaultSpec) {
	v.checkDrift(join(path, "drift"), p.Drift)
	switch {
	case !v.d.isValid(join(path, "skew")) || !v.d.isValid(join(path, "drift")) || !v.d.isValid(join(path, "back")):
	case p.Skew > 0 && p.Back > 0:
		v.fail(join(path, "back"), "cannot be combined with skew; remove one of them")
	case p.Back > 0 && p.Drift == 0 && p.For > 0:
		v.fail(join(path, "for"), "has no effect: setting a clock back is permanent; remove it, or use drift")
	case p.Back > 0:
	case p.Skew == 0 && p.Drift == 0 && (v.isSet(join(path, "skew")) || v.isSet(join(path, "drift"))) && !slices.ContainsFunc(v.s.Nodes, func(n settings.Node) bool { return n.ClockDrift != 0 }):
		v.fail(path, "has no effect; use skew or drift")
	case p.Drift == 0 && p.Skew > 0 && p.For > 0:
		v.fail(join(path, "for"), "has no effect: a clock that has jumped does not go back; remove it, or use drift")
	}
}

// checkTargets checks that the servers that a fault names exist and suit the kind of fault.
func (v *validator) checkTargets(path string, p *settings.FaultSpec) {
	n, observers := v.s.Cluster.Voters, v.s.Cluster.Observers
	for _, t := range []struct {
		name string
		fault.Target
	}{{"target", p.Target}, {"from", p.From}, {"to", p.To}} {
		here, notOneVoter := join(path, t.name), t.Who == fault.Listed || t.Who == fault.Minority || t.Who == fault.Majority || v.isObserver(t.Target)
		switch {
		case !v.d.isValid(here):
		case t.Who == fault.Spare && v.s.Cluster.Spare == 0:
			v.fail(here, "there is no spare server; try spare = 1 in [cluster]")
		case t.Who == fault.Down && v.s.Cluster.Absent == nil && !slices.ContainsFunc(v.s.Faults, mayStop):
			v.fail(here, "no server is ever down; add a crash, or use another target")
		case t.Who == fault.Spare && p.Kind == fault.Start, t.Who == fault.Down && p.Kind == fault.Restart:
		case n == 1 && !v.s.ChangesMembers() && (t.Who == fault.Follower || t.Who == fault.Majority):
			v.fail(here, "there is no %s, because cluster.voters is 1; use more voters, or another target", t.Target)
		case t.Who == fault.Observer && observers == 0 && !v.s.ChangesMembers():
			v.fail(here, "there is no observer, because cluster.observers is 0; add observers, or use another target")
		case t.name == "target" && p.Kind == fault.Transfer && (t.Who == fault.Leader || notOneVoter):
			v.fail(here, "%s cannot become leader by a transfer: the target must be one voter that is not the leader; try \"follower\"", t.Target)
		case t.name == "target" && p.Kind == fault.Partition && notOneVoter:
			v.fail(here, "%s is not one voter, but groups needs one as server 1; try \"leader\"", t.Target)
		case t.name == "target" && p.Kind == fault.Stalling && t.Who != fault.Nobody && t.Named() == nil:
			v.fail(here, "%s is chosen only once, but servers stall independently; try \"node:1\", or remove it for all servers", t.Target)
		case t.Who == fault.Fixed:
			v.checkServer(here, t.Node)
		case t.Who == fault.Listed:
			v.checkServers(here, t.Nodes)
		case t.name == "target" && t.Who != fault.Nobody && p.Kind == fault.Start:
			v.fail(here, "%s is a running server, but kind = \"start\" needs one of cluster.absent; try \"node:%d\"", t.Target, n)
		case t.name == "target" && t.Who != fault.Nobody && (p.Kind == fault.Restart || p.Kind == fault.Resume):
			v.fail(here, `%s is a running server, but kind = %q needs a stopped one; use a "crash" or "pause" with for = "2s" instead`,
				t.Target, p.Kind)
		}
	}
	key, from := "from", p.From
	if p.Kind.Has(fault.Degrades) && from.Who == fault.Nobody {
		key, from = "target", p.Target
	}
	isOneServer := from.Who == fault.Leader || from.Who == fault.Best || from.Who == fault.Fixed
	if isOneServer && p.To.String() == from.String() {
		v.fail(join(path, "to"), "%s is also the sender, and no server has a link to itself; specify another server", p.To)
	}
	if p.To.Who == fault.Nobody && v.namesAllServers(from) {
		v.r.warn(v.originOf(join(path, key)),
			`selects no link, because it names all servers and "to" defaults to the others; for all links, use "all"`)
	}
	for i, g := range p.Groups {
		v.checkServers(element(join(path, "groups"), i), g)
	}
	if p.Kind == fault.Partition && p.Groups != nil && (len(p.Groups) == 0 || fullyConnected(p.Groups, v.s.Cluster.Servers())) {
		v.fail(join(path, "groups"), "does not separate any servers; try [[1], [2, 3]]")
	}
}

func (v *validator) namesAllServers(t fault.Target) bool {
	distinct := slices.Compact(slices.Sorted(slices.Values(t.Named())))
	return len(distinct) > 0 && len(distinct) == v.s.Cluster.Servers()
}

func mayStop(f settings.FaultSpec) bool {
	return f.Kind.Has(fault.Stops) || f.Fail || f.Kind == fault.Chaotic
}

// isObserver reports whether a target is or includes a server without a vote.
func (v *validator) isObserver(t fault.Target) bool {
	n := v.s.Cluster.Voters
	neverVotes := func(id protocols.NodeID) bool {
		return int(id) > n && int(id) <= v.s.Cluster.Servers() && !v.s.ChangesMembers()
	}
	return t.Who == fault.Observer || t.Who == fault.Spare || slices.ContainsFunc(t.Named(), neverVotes)
}

// fullyConnected reports whether each pair of n servers shares a group.
func fullyConnected(groups [][]protocols.NodeID, n int) bool {
	for a := range protocols.NodeID(n) {
		for b := range a {
			if !slices.ContainsFunc(groups, func(g []protocols.NodeID) bool { return slices.Contains(g, a+1) && slices.Contains(g, b+1) }) {
				return false
			}
		}
	}
	return true
}

// checkTime returns the earliest and the latest start of a fault. The result ok reports whether both are
// between the warm-up and the time limit.
func (v *validator) checkTime(path string, p *settings.FaultSpec) (earliest, latest protocols.Time, ok bool) {
	at, warmup, limit := p.At, v.s.Warmup, v.s.Limit
	earliest = at.Least()
	latest, bounded := at.Most()
	if p.Phase != "" { // the fault waits up to two heartbeat intervals: for a heartbeat, then for its phase
		latest += 2 * v.s.Raft.Heartbeat.Time()
	}
	here := join(path, "at")
	switch {
	case !v.d.isValid("warmup") || !v.d.isValid("limit") || !v.d.isValid(here) || warmup >= limit:
	case earliest < warmup.Time():
		v.fail(here, "may occur at %v, before the end of warmup (%v); use %s", time.Duration(earliest), warmup, exampleTime(warmup, limit))
	case !bounded:
		v.fail(here, "%s may occur at any time, also after limit (%v); use %s", at, limit, exampleTime(warmup, limit))
	case latest < limit.Time() && latest+p.Spread.Time() >= limit.Time():
		v.fail(join(path, "spread"), "%v lets links fail after the trial's time limit (%v); use a lower value", p.Spread, limit)
	case latest >= limit.Time() && v.blamesLength(path, latest, "limit"):
	case latest >= limit.Time():
		v.fail(here, "may occur at %v, after the trial's time limit (%v); use a longer limit, or an earlier time", time.Duration(latest), limit)
	default:
		ok = true
	}
	return earliest, latest, ok
}

// exampleTime returns a valid time for a fault, for use in error messages.
func exampleTime(warmup, limit settings.Duration) string {
	return fmt.Sprintf("\"uniform(%v, %v)\"", warmup, min(warmup+75*millisecond, limit-1))
}
