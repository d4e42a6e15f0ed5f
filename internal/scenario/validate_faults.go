package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/bench/run"
	"raftzab/protocols"
)

// faultParameters lists the keys that each kind of fault accepts in addition to "at" and "kind". If the field
// oneOf lists keys, the fault needs at least one of them.
var faultParameters = [fault.PlanKinds]struct{ required, optional, oneOf []string }{
	fault.Crash:     {required: []string{"target"}, optional: []string{"for", "phase", "ready", "empty_disk"}},
	fault.PowerOff:  {required: []string{"target"}, optional: []string{"for", "phase", "ready", "empty_disk"}},
	fault.Restart:   {required: []string{"target"}, optional: []string{"empty_disk"}},
	fault.Pause:     {required: []string{"target"}, optional: []string{"for", "phase", "ready"}},
	fault.Resume:    {required: []string{"target"}},
	fault.Partition: {required: []string{"groups"}, optional: []string{"for", "target"}},
	fault.Isolate:   {required: []string{"target"}, optional: []string{"for", "phase", "ready"}},
	fault.Cut:       {optional: []string{"to", "for", "both"}, oneOf: []string{"from", "target"}},
	fault.Heal:      {optional: []string{"from", "to", "both"}},
	fault.Link:      {required: []string{"from"}, optional: []string{"to", "for", "both"}, oneOf: []string{"delay", "loss", "duplicate", "reorder", "bandwidth"}},
	fault.Disk:      {required: []string{"target"}, optional: []string{"for"}, oneOf: []string{"fsync", "fail"}},
	fault.Clock:     {required: []string{"target"}, optional: []string{"for"}, oneOf: []string{"skew", "drift", "back"}},
	fault.Transfer:  {required: []string{"target"}},
	fault.Chaotic:   {required: []string{"for"}, optional: []string{"every"}},
	fault.Start:     {required: []string{"target"}},
	fault.Flapping:  {required: []string{"for", "down", "up"}, optional: []string{"to", "both"}, oneOf: []string{"target", "from"}},
	fault.Stalling:  {required: []string{"for", "down", "up"}, optional: []string{"target"}},
}

// A scheduledFault is a fault with the time ranges in which it can start and end.
type scheduledFault struct {
	path                       string
	spec                       *run.FaultSpec
	earliestStart, latestStart protocols.Time
	earliestEnd, latestEnd     protocols.Time // both equal the constant never if the fault does not end
}

const never = protocols.Time(1<<63 - 1)

// checkFaults checks each fault, and then checks that the faults do not conflict.
func (v *validator) checkFaults() {
	var plan []scheduledFault
	for i := range v.s.Faults {
		path, p := element("fault", i), &v.s.Faults[i]
		if v.d.isValid(join(path, "kind")) {
			v.checkParameters(path, p)
			v.checkTargets(path, p)
		}
		earliest, latest, ok := v.checkTime(path, p)
		if ok && v.d.isValid(path) {
			x := scheduledFault{path, p, earliest, latest, never, never}
			if p.For > 0 {
				x.earliestEnd, x.latestEnd = earliest+p.For.Time(), latest+p.For.Time()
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
	v.checkOverlaps(plan)
	v.checkAllStarted(plan)
}

func (v *validator) checkParameters(path string, p *run.FaultSpec) {
	keys := faultParameters[p.Kind]
	for _, name := range keys.required {
		if !v.isSet(join(path, name)) {
			f, _ := lookup(faultSpecType, name)
			v.fail(join(path, name), "is missing, but kind = \"%s\" needs it; write %s", p.Kind, exampleOf(f))
		}
	}
	if keys.oneOf != nil && !slices.ContainsFunc(keys.oneOf, func(name string) bool { return v.isSet(join(path, name)) }) {
		v.fail(path, "has no effect: kind = \"%s\" needs %s; write one of them", p.Kind, strings.Join(keys.oneOf, " or "))
	}
	known := slices.Concat(keys.required, keys.optional, keys.oneOf, []string{"at", "kind"})
	for _, f := range fieldsOf(faultSpecType) {
		if !slices.Contains(known, f.name) && v.isSet(join(path, f.name)) {
			v.fail(join(path, f.name), "kind = \"%s\" does not have this key; remove it", p.Kind)
		}
	}
	if p.Kind == fault.Heal && v.isSet(join(path, "to")) && !v.isSet(join(path, "from")) {
		v.fail(join(path, "to"), `needs "from"; write both, or neither to heal all links`)
	}
	if p.Both && p.From.Who == fault.Nobody && p.Target.Who == fault.Nobody {
		v.fail(join(path, "both"), "needs \"from\" and \"to\"; write them, or remove this")
	}
	if p.EmptyDisk && p.Kind != fault.Restart && p.For == 0 {
		v.fail(join(path, "empty_disk"), "has no effect, because the server does not start again; write \"for\" as well, or remove it")
	}
	if p.Phase != "" && p.Target.Who != fault.Leader && slices.Contains(keys.optional, "phase") && v.d.isValid(join(path, "target")) {
		v.fail(join(path, "phase"), `refers to the leader's heartbeats; write target = "leader", or remove it`)
	}
	if p.Loss != nil && *p.Loss == 1 {
		v.fail(join(path, "loss"), "1 means that no packet arrives, and streams would retransmit forever; write less, or kind = \"cut\"")
	}
	v.checkDatagrams(path, p.Duplicate, p.Reorder)
	v.checkBandwidth(path, p.Bandwidth)
	switch p.Kind {
	case fault.Disk:
		v.checkDisk(path, p)
	case fault.Clock:
		v.checkClock(path, p)
	case fault.Chaotic:
		v.checkInterval(join(path, "every"), p.Every, "between two strikes")
	case fault.Stalling:
		v.checkInterval(join(path, "down"), p.Down, "for a pause")
		v.checkInterval(join(path, "up"), p.Up, "between two pauses")
	case fault.Flapping:
		v.checkInterval(join(path, "down"), p.Down, "without the link")
		v.checkInterval(join(path, "up"), p.Up, "with the link")
		if v.isSet(join(path, "target")) && v.isSet(join(path, "from")) {
			v.fail(join(path, "target"), "cannot be combined with \"from\": write all links of a server, or links from some servers to others; remove one of them")
		}
		if v.isSet(join(path, "to")) && !v.isSet(join(path, "from")) {
			v.fail(join(path, "to"), `needs "from"; write it, or remove this`)
		}
	}
}

// checkInterval checks that a distribution can give an interval of at least 1 ms.
func (v *validator) checkInterval(path string, x *random.Distribution, what string) {
	if x == nil || !v.d.isValid(path) {
		return
	}
	if longest, bounded := x.Most(); bounded && longest < millisecond.Time() {
		v.fail(path, "%s must leave at least 1ms %s; write for instance \"uniform(200ms, 900ms)\"", x, what)
	}
}

// checkDisk checks that a disk fault is either a slow disk or a single failed fsync.
func (v *validator) checkDisk(path string, p *run.FaultSpec) {
	switch {
	case p.Fail && p.Fsync != nil:
		v.fail(join(path, "fail"), "cannot be combined with fsync; remove one of them")
	case p.Fail && p.For > 0:
		v.fail(join(path, "for"), "has no effect: a failed fsync cannot be undone; remove it")
	case v.isSet(join(path, "fail")) && !p.Fail && p.Fsync == nil:
		v.fail(join(path, "fail"), "false has no effect; write true, or use fsync instead")
	}
}

func (v *validator) checkClock(path string, p *run.FaultSpec) {
	v.checkDrift(join(path, "drift"), p.Drift)
	switch {
	case !v.d.isValid(join(path, "skew")) || !v.d.isValid(join(path, "drift")) || !v.d.isValid(join(path, "back")):
	case p.Skew > 0 && p.Back > 0:
		v.fail(join(path, "back"), "cannot be combined with skew; remove one of them")
	case p.Back > 0 && p.Drift == 0 && p.For > 0:
		v.fail(join(path, "for"), "has no effect: a clock that is set back stays so; remove it, or write drift")
	case p.Back > 0:
	case p.Skew == 0 && p.Drift == 0 && (v.isSet(join(path, "skew")) || v.isSet(join(path, "drift"))) && !slices.ContainsFunc(v.s.Nodes, func(n run.Node) bool { return n.ClockDrift != 0 }):
		v.fail(path, "has no effect; write skew or drift")
	case p.Drift == 0 && p.Skew > 0 && p.For > 0:
		v.fail(join(path, "for"), "has no effect: a clock that has jumped does not go back; remove it, or write drift")
	}
}

// checkTargets checks that the servers that a fault names exist and suit the kind of fault.
func (v *validator) checkTargets(path string, p *run.FaultSpec) {
	n, observers := v.s.Cluster.Voters, v.s.Cluster.Observers
	for _, t := range []struct {
		name string
		fault.Target
	}{{"target", p.Target}, {"from", p.From}, {"to", p.To}} {
		here := join(path, t.name)
		switch {
		case !v.d.isValid(here):
		case n == 1 && (t.Who == fault.Follower || t.Who == fault.Majority):
			v.fail(here, "there is no %s, because cluster.voters is 1; write more voters, or another target", t.Target)
		case t.Who == fault.Observer && observers == 0:
			v.fail(here, "there is no observer, because cluster.observers is 0; write more, or another target")
		case t.name == "target" && p.Kind == fault.Transfer && (t.Who == fault.Leader || t.Who == fault.Listed || t.Who == fault.Minority || t.Who == fault.Majority || v.isObserver(t.Target)):
			v.fail(here, "%s cannot become leader by a transfer: the target must be one voter that is not the leader; write for instance \"follower\"", t.Target)
		case t.name == "target" && p.Kind == fault.Partition && (t.Who == fault.Listed || t.Who == fault.Minority || t.Who == fault.Majority || v.isObserver(t.Target)):
			v.fail(here, "%s is not one voter, but groups needs one as server 1; write for instance \"leader\"", t.Target)
		case t.name == "target" && p.Kind == fault.Stalling && t.Who != fault.Nobody && t.Named() == nil:
			v.fail(here, "%s is chosen only once, but servers stall by themselves; write for instance \"node:1\", or remove it for all servers", t.Target)
		case t.Who == fault.Fixed:
			v.checkServer(here, t.Node)
		case t.Who == fault.Listed:
			v.checkServers(here, t.Nodes)
		case t.name == "target" && t.Who != fault.Nobody && p.Kind == fault.Start:
			v.fail(here, "%s is a running server, but kind = \"start\" needs one of cluster.absent; write for instance \"node:%d\"", t.Target, n)
		case t.name == "target" && t.Who != fault.Nobody && (p.Kind == fault.Restart || p.Kind == fault.Resume):
			v.fail(here, "%s is a running server, but kind = \"%s\" needs a stopped one; write \"node:1\", or give the earlier fault a \"for\"", t.Target, p.Kind)
		}
	}
	if p.From.Who == fault.Fixed && slices.Equal(p.From.Named(), p.To.Named()) {
		v.fail(join(path, "to"), "%s is also the sender, and no server has a link to itself; name another server", p.To)
	}
	for i, g := range p.Groups {
		v.checkServers(element(join(path, "groups"), i), g)
	}
	if p.Kind == fault.Partition && p.Groups != nil && (len(p.Groups) == 0 || fullyConnected(p.Groups, n+observers)) {
		v.fail(join(path, "groups"), "does not separate any servers; write for instance [[1], [2, 3]]")
	}
}

// isObserver reports whether a target is or includes an observer.
func (v *validator) isObserver(t fault.Target) bool {
	n := v.s.Cluster.Voters
	return t.Who == fault.Observer || slices.ContainsFunc(t.Named(), func(id protocols.NodeID) bool { return int(id) > n && int(id) <= n+v.s.Cluster.Observers })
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
func (v *validator) checkTime(path string, p *run.FaultSpec) (earliest, latest protocols.Time, ok bool) {
	at, warmup, limit := p.At, v.s.Warmup, v.s.Limit
	earliest = at.Least()
	latest, bounded := at.Most()
	if p.Phase != "" { // the fault waits up to two heartbeat intervals: for a heartbeat, then for its phase
		latest += 2 * v.s.Raft.Heartbeat.Time()
	}
	here := join(path, "at")
	if !v.d.isValid("warmup") || !v.d.isValid("limit") || !v.d.isValid(here) || warmup >= limit {
		return earliest, latest, false
	}
	if earliest < warmup.Time() {
		v.fail(here, "may occur at %v, before the end of warmup (%v); write %s", time.Duration(earliest), warmup, exampleTime(warmup, limit))
		return earliest, latest, false
	}
	if !bounded {
		v.fail(here, "%s may occur at any time, also after limit (%v); write %s", at, limit, exampleTime(warmup, limit))
		return earliest, latest, false
	}
	if latest >= limit.Time() {
		v.fail(here, "may occur at %v, after the end of the trial by limit (%v); write %s", time.Duration(latest), limit, exampleTime(warmup, limit))
		return earliest, latest, false
	}
	return earliest, latest, true
}

// exampleTime returns a valid time for a fault, for use in error messages.
func exampleTime(warmup, limit run.Duration) string {
	return fmt.Sprintf("\"uniform(%v, %v)\"", warmup, min(warmup+75*millisecond, limit-1))
}

// checkServerStates checks that each fault suits the state of its target server. For example, only a running
// server can crash or pause, and only a crashed server can restart. The check covers only servers that faults
// name by number.
func (v *validator) checkServerStates(plan []scheduledFault) {
	for id := range protocols.NodeID(v.s.Cluster.Voters+v.s.Cluster.Observers) + 1 {
		var before *scheduledFault // the previous fault that stopped or started this server
		for i := range plan {
			x := &plan[i]
			if !slices.Contains(x.spec.Target.Named(), id) || !slices.Contains(processKinds, x.spec.Kind) {
				continue
			}
			v.checkTransition(id, before, x)
			before = x
		}
	}
}

// processKinds lists the kinds of fault that stop or start a server.
var processKinds = []fault.Kind{fault.Crash, fault.PowerOff, fault.Restart, fault.Pause, fault.Resume, fault.Start}

// checkTransition checks that fault x is possible after the previous fault on the same server.
func (v *validator) checkTransition(id protocols.NodeID, before, x *scheduledFault) {
	state := "runs" // state of the server when x starts
	if before == nil {
		if slices.Contains(v.s.Cluster.Absent, id) {
			state = "is absent"
		}
	} else {
		switch k := before.spec.Kind; {
		case x.earliestStart < before.latestStart:
			v.fail(x.path, "may occur before %s, which may start as late as %v, so their order is random; choose times that do not overlap", before.path, time.Duration(before.latestStart))
			return
		case before.latestEnd <= x.earliestStart: // the previous fault has ended
		case k == fault.Pause:
			state = "is paused"
		case k == fault.Crash || k == fault.PowerOff:
			state = "is down"
		}
	}
	who, since := fault.Servers(id), ""
	if before != nil && state != "runs" {
		since = fmt.Sprintf(" since %s", before.path)
	}
	switch k := x.spec.Kind; {
	case k == fault.Start && state == "is down":
		v.fail(x.path, "starts %s, which %s%s; write kind = \"restart\"", who, state, since)
	case k == fault.Start && state != "is absent":
		v.fail(x.path, "starts %s, which %s%s; start is only for servers in cluster.absent, once for each: add it there, or remove this", who, state, since)
	case state == "is absent" && k != fault.Start:
		v.fail(x.path, "%s %s, which is absent; add an earlier fault of kind start", verbs[k], who)
	case k == fault.Restart && state != "is down":
		v.fail(x.path, "restarts %s, which %s%s; crash it first, or remove this", who, state, since)
	case k == fault.Restart && before.spec.For > 0:
		v.fail(x.path, `restarts %s, which restarts automatically, because %s has "for"; remove one of them`, who, before.path)
	case k == fault.Resume && state != "is paused":
		v.fail(x.path, "resumes %s, which %s%s; pause it first, or remove this", who, describeNotPaused(state), since)
	case k == fault.Resume && before.spec.For > 0:
		v.fail(x.path, `resumes %s, which resumes automatically, because %s has "for"; remove one of them`, who, before.path)
	case (k == fault.Crash || k == fault.PowerOff || k == fault.Pause) && state != "runs":
		v.fail(x.path, "%s %s, which %s%s; the first fault must end before the second begins", verbs[k], who, state, since)
	}
}

var verbs = map[fault.Kind]string{fault.Crash: "crashes", fault.PowerOff: "switches off", fault.Pause: "pauses", fault.Restart: "restarts", fault.Resume: "resumes"}

// describeNotPaused describes the state of a server that is not paused. The text is for the error message
// about a resume fault.
func describeNotPaused(state string) string {
	if state == "runs" {
		return "is not paused"
	}
	return state
}

// checkHeals checks that each heal fault has something to repair. An earlier fault of kind partition, isolate
// or cut must possibly still be active.
func (v *validator) checkHeals(plan []scheduledFault) {
	for i := range plan {
		x := &plan[i]
		if x.spec.Kind != fault.Heal {
			continue
		}
		open := false
		for j := range plan[:i] {
			y := &plan[j]
			switch y.spec.Kind {
			case fault.Partition, fault.Isolate, fault.Cut:
				open = open || y.latestStart <= x.earliestStart && y.latestEnd > x.earliestStart
			case fault.Heal:
				open = open && y.spec.From.Who != fault.Nobody // a heal without "from" repairs all links
			}
		}
		if !open {
			v.fail(x.path, "has nothing to heal at %v; add an earlier partition, isolate or cut, or remove it", time.Duration(x.earliestStart))
		}
	}
}

// checkOverlaps checks that no other fault is active during a chaos fault. The chaos fault would treat the
// affected servers as healthy, and would repair the other fault. Likewise, no other fault may cut or heal a
// link while that link flaps.
func (v *validator) checkOverlaps(plan []scheduledFault) {
	for i := range plan {
		x := &plan[i]
		if x.spec.Kind != fault.Chaotic && x.spec.Kind != fault.Flapping || x.spec.For == 0 {
			continue
		}
		for j := range plan {
			y := &plan[j]
			if i == j || y.spec.Kind == x.spec.Kind && j < i || y.earliestStart >= x.latestEnd || max(y.latestStart, y.effectEnd()) < x.earliestStart {
				continue
			}
			switch {
			case x.spec.Kind == fault.Chaotic:
				v.fail(y.path, "may occur during %s, which is chaos and repairs all faults, also this one; the first fault must end before the second begins", x.path)
			case slices.Contains(linkKinds, y.spec.Kind) && !disjointLinks(x.spec, y.spec):
				v.fail(y.path, "may occur while the links of %s flap, and the two faults would repair each other; the first fault must end before the second begins", x.path)
			}
		}
	}
}

// checkAllStarted checks that all absent servers start before a fault that needs the whole cluster.
func (v *validator) checkAllStarted(plan []scheduledFault) {
	for _, x := range plan {
		if !x.spec.Ready && (x.spec.Kind != fault.Chaotic || x.spec.For == 0) {
			continue
		}
		for _, id := range v.s.Cluster.Absent {
			if !slices.ContainsFunc(plan, func(y scheduledFault) bool {
				return y.spec.Kind == fault.Start && slices.Contains(y.spec.Target.Named(), id) && y.latestStart < x.earliestStart
			}) {
				v.fail(x.path, "cannot be used while server %d is absent; add an earlier fault of kind start", id)
			}
		}
	}
}

// disjointLinks reports whether two faults name their links by server number and share no link.
func disjointLinks(x, y *run.FaultSpec) bool {
	a, b := namedLinks(x), namedLinks(y)
	return a != nil && b != nil && !slices.ContainsFunc(a, func(d [2]protocols.NodeID) bool { return slices.Contains(b, d) })
}

// namedLinks returns the directed links of a fault. It returns nil unless the fault names both ends by server
// number.
func namedLinks(p *run.FaultSpec) (all [][2]protocols.NodeID) {
	from := p.From.Named()
	if p.Kind == fault.Cut && from == nil {
		from = p.Target.Named()
	}
	for _, a := range from {
		for _, b := range p.To.Named() {
			all = append(all, [2]protocols.NodeID{a, b})
			if p.Both {
				all = append(all, [2]protocols.NodeID{b, a})
			}
		}
	}
	return all
}

// linkKinds lists the kinds of fault that cut or heal links.
var linkKinds = []fault.Kind{fault.Partition, fault.Isolate, fault.Cut, fault.Heal, fault.Flapping}

// effectEnd returns the latest time at which the fault can be active.
func (x *scheduledFault) effectEnd() protocols.Time {
	switch f := x.spec; {
	case f.Kind == fault.Restart, f.Kind == fault.Start, f.Kind == fault.Resume, f.Kind == fault.Heal, f.Kind == fault.Transfer,
		f.Kind == fault.Clock && f.Drift == 0: // a clock jump is a single event
		return x.latestStart
	}
	return x.latestEnd
}
