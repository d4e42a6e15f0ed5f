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

// parameters of each kind of fault, besides at and kind. Each one of any is
// enough.
var parameters = [fault.PlanKinds]struct{ need, may, any []string }{
	fault.Crash:     {need: []string{"target"}, may: []string{"for", "phase", "ready", "empty_disk"}},
	fault.PowerOff:  {need: []string{"target"}, may: []string{"for", "phase", "ready", "empty_disk"}},
	fault.Restart:   {need: []string{"target"}, may: []string{"empty_disk"}},
	fault.Pause:     {need: []string{"target"}, may: []string{"for", "phase", "ready"}},
	fault.Resume:    {need: []string{"target"}},
	fault.Partition: {need: []string{"groups"}, may: []string{"for", "target"}},
	fault.Isolate:   {need: []string{"target"}, may: []string{"for", "phase", "ready"}},
	fault.Cut:       {may: []string{"to", "for", "both"}, any: []string{"from", "target"}},
	fault.Heal:      {may: []string{"from", "to", "both"}},
	fault.Link:      {need: []string{"from"}, may: []string{"to", "for", "both"}, any: []string{"delay", "loss", "duplicate", "reorder", "bandwidth"}},
	fault.Disk:      {need: []string{"target"}, may: []string{"for"}, any: []string{"fsync", "fail"}},
	fault.Clock:     {need: []string{"target"}, may: []string{"for"}, any: []string{"skew", "drift", "back"}},
	fault.Transfer:  {need: []string{"target"}},
	fault.Chaotic:   {need: []string{"for"}, may: []string{"every"}},
	fault.Start:     {need: []string{"target"}},
	fault.Flapping:  {need: []string{"for", "down", "up"}, may: []string{"to", "both"}, any: []string{"target", "from"}},
	fault.Stalling:  {need: []string{"for", "down", "up"}, may: []string{"target"}},
}

// A planned is a fault of the schedule with when it may begin and end.
type planned struct {
	path         string
	p            *run.FaultSpec
	first, last  protocols.Time // it begins
	until, ended protocols.Time // it is undone; past all times: never
}

const never = protocols.Time(1<<63 - 1)

// faults checks each fault, and then whether they contradict each other.
func (v *validation) faults() {
	var plan []planned
	for i := range v.s.Faults {
		path, p := element("fault", i), &v.s.Faults[i]
		if v.d.good(join(path, "kind")) {
			v.parameters(path, p)
			v.targets(path, p)
		}
		first, last, ok := v.when(path, p)
		if ok && v.d.good(path) {
			x := planned{path, p, first, last, never, never}
			if p.For > 0 {
				x.until, x.ended = first+p.For.Time(), last+p.For.Time()
			}
			plan = append(plan, x)
		}
	}
	if len(plan) < len(v.s.Faults) {
		return // how they follow each other cannot be told
	}
	slices.SortStableFunc(plan, func(a, b planned) int { return cmp.Compare(a.first, b.first) })
	v.lives(plan)
	v.heals(plan)
	v.alone(plan)
	v.complete(plan)
}

func (v *validation) parameters(path string, p *run.FaultSpec) {
	can := parameters[p.Kind]
	for _, name := range can.need {
		if !v.given(join(path, name)) {
			f, _ := lookup(plannedType, name)
			v.fail(join(path, name), "is missing, but kind = \"%s\" needs it; write %s", p.Kind, example(f))
		}
	}
	if can.any != nil && !slices.ContainsFunc(can.any, func(name string) bool { return v.given(join(path, name)) }) {
		v.fail(path, "has no effect: kind = \"%s\" needs %s; write one of them", p.Kind, strings.Join(can.any, " or "))
	}
	known := slices.Concat(can.need, can.may, can.any, []string{"at", "kind"})
	for _, f := range fields(plannedType) {
		if !slices.Contains(known, f.name) && v.given(join(path, f.name)) {
			v.fail(join(path, f.name), "kind = \"%s\" does not have this key; remove it", p.Kind)
		}
	}
	if p.Kind == fault.Heal && v.given(join(path, "to")) && !v.given(join(path, "from")) {
		v.fail(join(path, "to"), `needs "from"; write both, or neither to heal all links`)
	}
	if p.Both && p.From.Who == fault.Nobody && p.Target.Who == fault.Nobody {
		v.fail(join(path, "both"), "needs \"from\" and \"to\"; write them, or remove this")
	}
	if p.EmptyDisk && p.Kind != fault.Restart && p.For == 0 {
		v.fail(join(path, "empty_disk"), "has no effect, because the server does not start again; write \"for\" as well, or remove it")
	}
	if p.Phase != "" && p.Target.Who != fault.Leader && slices.Contains(can.may, "phase") && v.d.good(join(path, "target")) {
		v.fail(join(path, "phase"), `refers to the leader's heartbeats; write target = "leader", or remove it`)
	}
	if p.Loss != nil && *p.Loss == 1 {
		v.fail(join(path, "loss"), "1 means that no packet arrives, and streams would retransmit forever; write less, or kind = \"cut\"")
	}
	v.datagrams(path, p.Duplicate, p.Reorder)
	v.bandwidth(path, p.Bandwidth)
	switch p.Kind {
	case fault.Disk:
		v.disk(path, p)
	case fault.Clock:
		v.clock(path, p)
	case fault.Chaotic:
		v.lasting(join(path, "every"), p.Every, "between two strikes")
	case fault.Stalling:
		v.lasting(join(path, "down"), p.Down, "for a pause")
		v.lasting(join(path, "up"), p.Up, "between two pauses")
	case fault.Flapping:
		v.lasting(join(path, "down"), p.Down, "without the link")
		v.lasting(join(path, "up"), p.Up, "with the link")
		if v.given(join(path, "target")) && v.given(join(path, "from")) {
			v.fail(join(path, "target"), "cannot be combined with \"from\": write all links of a server, or links from some servers to others; remove one of them")
		}
		if v.given(join(path, "to")) && !v.given(join(path, "from")) {
			v.fail(join(path, "to"), `needs "from"; write it, or remove this`)
		}
	}
}

// lasting checks that a time is long enough to tell what was before from what is
// after.
func (v *validation) lasting(path string, x *random.Distribution, what string) {
	if x == nil || !v.d.good(path) {
		return
	}
	if most, bounded := x.Most(); bounded && most < millisecond.Time() {
		v.fail(path, "%s must leave at least 1ms %s; write for instance \"uniform(200ms, 900ms)\"", x, what)
	}
}

// disk checks that a fault of a disk is one thing: a slow disk, or one failure.
func (v *validation) disk(path string, p *run.FaultSpec) {
	switch {
	case p.Fail && p.Fsync != nil:
		v.fail(join(path, "fail"), "cannot be combined with fsync; remove one of them")
	case p.Fail && p.For > 0:
		v.fail(join(path, "for"), "has no effect: a failed fsync cannot be undone; remove it")
	case v.given(join(path, "fail")) && !p.Fail && p.Fsync == nil:
		v.fail(join(path, "fail"), "false has no effect; write true, or use fsync instead")
	}
}

func (v *validation) clock(path string, p *run.FaultSpec) {
	v.drift(join(path, "drift"), p.Drift)
	switch {
	case !v.d.good(join(path, "skew")) || !v.d.good(join(path, "drift")) || !v.d.good(join(path, "back")):
	case p.Skew > 0 && p.Back > 0:
		v.fail(join(path, "back"), "cannot be combined with skew; remove one of them")
	case p.Back > 0 && p.Drift == 0 && p.For > 0:
		v.fail(join(path, "for"), "has no effect: a clock that is set back stays so; remove it, or write drift")
	case p.Back > 0:
	case p.Skew == 0 && p.Drift == 0 && (v.given(join(path, "skew")) || v.given(join(path, "drift"))) && !slices.ContainsFunc(v.s.Nodes, func(n run.Node) bool { return n.ClockDrift != 0 }):
		v.fail(path, "has no effect; write skew or drift")
	case p.Drift == 0 && p.Skew > 0 && p.For > 0:
		v.fail(join(path, "for"), "has no effect: a clock that has jumped does not go back; remove it, or write drift")
	}
}

// targets checks that there can be whom a fault concerns.
func (v *validation) targets(path string, p *run.FaultSpec) {
	n, watching := v.s.Cluster.Voters, v.s.Cluster.Observers
	for _, t := range []struct {
		name string
		fault.Target
	}{{"target", p.Target}, {"from", p.From}, {"to", p.To}} {
		here := join(path, t.name)
		switch {
		case !v.d.good(here):
		case n == 1 && (t.Who == fault.Follower || t.Who == fault.Majority):
			v.fail(here, "there is no %s, because cluster.voters is 1; write more voters, or another target", t.Target)
		case t.Who == fault.Observer && watching == 0:
			v.fail(here, "there is no observer, because cluster.observers is 0; write more, or another target")
		case t.name == "target" && p.Kind == fault.Transfer && (t.Who == fault.Leader || t.Who == fault.Listed || t.Who == fault.Minority || t.Who == fault.Majority || v.watches(t.Target)):
			v.fail(here, "%s cannot become leader by a transfer: the target must be one voter that is not the leader; write for instance \"follower\"", t.Target)
		case t.name == "target" && p.Kind == fault.Partition && (t.Who == fault.Listed || t.Who == fault.Minority || t.Who == fault.Majority || v.watches(t.Target)):
			v.fail(here, "%s is not one voter, but groups needs one as server 1; write for instance \"leader\"", t.Target)
		case t.name == "target" && p.Kind == fault.Stalling && t.Who != fault.Nobody && t.Named() == nil:
			v.fail(here, "%s is chosen only once, but servers stall by themselves; write for instance \"node:1\", or remove it for all servers", t.Target)
		case t.Who == fault.Fixed:
			v.server(here, t.Node)
		case t.Who == fault.Listed:
			v.servers(here, t.Nodes)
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
		v.servers(element(join(path, "groups"), i), g)
	}
	if p.Kind == fault.Partition && p.Groups != nil && (len(p.Groups) == 0 || whole(p.Groups, n+watching)) {
		v.fail(join(path, "groups"), "does not separate any servers; write for instance [[1], [2, 3]]")
	}
}

// watches reports whether a target is a server without a vote.
func (v *validation) watches(t fault.Target) bool {
	n := v.s.Cluster.Voters
	return t.Who == fault.Observer || slices.ContainsFunc(t.Named(), func(id protocols.NodeID) bool { return int(id) > n && int(id) <= n+v.s.Cluster.Observers })
}

// whole reports whether every two of n servers are in some group together.
func whole(groups [][]protocols.NodeID, n int) bool {
	for a := range protocols.NodeID(n) {
		for b := range a {
			if !slices.ContainsFunc(groups, func(g []protocols.NodeID) bool { return slices.Contains(g, a+1) && slices.Contains(g, b+1) }) {
				return false
			}
		}
	}
	return true
}

// when returns the least and the greatest time at which a fault may fire.
func (v *validation) when(path string, p *run.FaultSpec) (first, last protocols.Time, ok bool) {
	at, warmup, limit := p.At, v.s.Warmup, v.s.Limit
	first = at.Least()
	last, bounded := at.Most()
	if p.Phase != "" { // up to one interval until the heartbeats, and up to one from them
		last += 2 * v.s.Raft.Heartbeat.Time()
	}
	here := join(path, "at")
	if !v.d.good("warmup") || !v.d.good("limit") || !v.d.good(here) || warmup >= limit {
		return first, last, false
	}
	if first < warmup.Time() {
		v.fail(here, "may occur at %v, before the end of warmup (%v); write %s", time.Duration(first), warmup, within(warmup, limit))
		return first, last, false
	}
	if !bounded {
		v.fail(here, "%s may occur at any time, also after limit (%v); write %s", at, limit, within(warmup, limit))
		return first, last, false
	}
	if last >= limit.Time() {
		v.fail(here, "may occur at %v, after the end of the trial by limit (%v); write %s", time.Duration(last), limit, within(warmup, limit))
		return first, last, false
	}
	return first, last, true
}

// within writes a time that a fault may have.
func within(warmup, limit run.Duration) string {
	return fmt.Sprintf("\"uniform(%v, %v)\"", warmup, min(warmup+75*millisecond, limit-1))
}

// lives follows each server that faults name by its number: it may crash while it
// runs, start while it is down, and stop and go on while it runs.
func (v *validation) lives(plan []planned) {
	for id := range protocols.NodeID(v.s.Cluster.Voters+v.s.Cluster.Observers) + 1 {
		var before *planned // what has taken the server out last, or begun again
		for i := range plan {
			x := &plan[i]
			if !slices.Contains(x.p.Target.Named(), id) || !slices.Contains(vital, x.p.Kind) {
				continue
			}
			v.life(id, before, x)
			before = x
		}
	}
}

var vital = []fault.Kind{fault.Crash, fault.PowerOff, fault.Restart, fault.Pause, fault.Resume, fault.Start}

// life checks one fault against the one before it on the same server.
func (v *validation) life(id protocols.NodeID, before, x *planned) {
	state := "runs" // when x comes
	if before == nil {
		if slices.Contains(v.s.Cluster.Absent, id) {
			state = "is absent"
		}
	} else {
		switch k := before.p.Kind; {
		case x.first < before.last:
			v.fail(x.path, "may occur before %s, which may start as late as %v, so their order is random; choose times that do not overlap", before.path, time.Duration(before.last))
			return
		case before.ended <= x.first: // undone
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
	switch k := x.p.Kind; {
	case k == fault.Start && state == "is down":
		v.fail(x.path, "starts %s, which %s%s; write kind = \"restart\"", who, state, since)
	case k == fault.Start && state != "is absent":
		v.fail(x.path, "starts %s, which %s%s; start is only for servers in cluster.absent, once for each: add it there, or remove this", who, state, since)
	case state == "is absent" && k != fault.Start:
		v.fail(x.path, "%s %s, which is absent; add an earlier fault of kind start", verbs[k], who)
	case k == fault.Restart && state != "is down":
		v.fail(x.path, "restarts %s, which %s%s; crash it first, or remove this", who, state, since)
	case k == fault.Restart && before.p.For > 0:
		v.fail(x.path, `restarts %s, which restarts automatically, because %s has "for"; remove one of them`, who, before.path)
	case k == fault.Resume && state != "is paused":
		v.fail(x.path, "resumes %s, which %s%s; pause it first, or remove this", who, verb(state), since)
	case k == fault.Resume && before.p.For > 0:
		v.fail(x.path, `resumes %s, which resumes automatically, because %s has "for"; remove one of them`, who, before.path)
	case (k == fault.Crash || k == fault.PowerOff || k == fault.Pause) && state != "runs":
		v.fail(x.path, "%s %s, which %s%s; the first fault must end before the second begins", verbs[k], who, state, since)
	}
}

var verbs = map[fault.Kind]string{fault.Crash: "crashes", fault.PowerOff: "switches off", fault.Pause: "pauses", fault.Restart: "restarts", fault.Resume: "resumes"}

func verb(state string) string {
	if state == "runs" {
		return "is not paused"
	}
	return state
}

// heals checks that there is something to heal.
func (v *validation) heals(plan []planned) {
	for i := range plan {
		x := &plan[i]
		if x.p.Kind != fault.Heal {
			continue
		}
		open := false
		for j := range plan[:i] {
			y := &plan[j]
			switch y.p.Kind {
			case fault.Partition, fault.Isolate, fault.Cut:
				open = open || y.last <= x.first && y.ended > x.first
			case fault.Heal:
				open = open && y.p.From.Who != fault.Nobody // the other kind heals all
			}
		}
		if !open {
			v.fail(x.path, "has nothing to heal at %v; add an earlier partition, isolate or cut, or remove it", time.Duration(x.first))
		}
	}
}

// alone checks that nothing else goes wrong while there is chaos: it would strike
// whom the chaos believes to be well, and the chaos would mend what is not its own.
// Likewise, nothing else cuts links while some flap.
func (v *validation) alone(plan []planned) {
	for i := range plan {
		x := &plan[i]
		if x.p.Kind != fault.Chaotic && x.p.Kind != fault.Flapping || x.p.For == 0 {
			continue
		}
		for j := range plan {
			y := &plan[j]
			if i == j || y.p.Kind == x.p.Kind && j < i || y.first >= x.ended || max(y.last, y.lasts()) < x.first {
				continue
			}
			switch {
			case x.p.Kind == fault.Chaotic:
				v.fail(y.path, "may occur during %s, which is chaos and repairs all faults, also this one; the first fault must end before the second begins", x.path)
			case slices.Contains(cutting, y.p.Kind) && !apart(x.p, y.p):
				v.fail(y.path, "may occur while the links of %s flap, and the two faults would repair each other; the first fault must end before the second begins", x.path)
			}
		}
	}
}

// complete checks that all servers have started before a fault that needs them.
func (v *validation) complete(plan []planned) {
	for _, x := range plan {
		if !x.p.Ready && (x.p.Kind != fault.Chaotic || x.p.For == 0) {
			continue
		}
		for _, id := range v.s.Cluster.Absent {
			if !slices.ContainsFunc(plan, func(y planned) bool {
				return y.p.Kind == fault.Start && slices.Contains(y.p.Target.Named(), id) && y.last < x.first
			}) {
				v.fail(x.path, "cannot be used while server %d is absent; add an earlier fault of kind start", id)
			}
		}
	}
}

// apart reports whether two faults of links name servers, and have no link in common.
func apart(x, y *run.FaultSpec) bool {
	a, b := directions(x), directions(y)
	return a != nil && b != nil && !slices.ContainsFunc(a, func(d [2]protocols.NodeID) bool { return slices.Contains(b, d) })
}

// directions are those from one server to another that a fault names; nil: it does not name them all.
func directions(p *run.FaultSpec) (all [][2]protocols.NodeID) {
	from := p.From.Named()
	if p.Kind == fault.Cut && from == nil {
		from = p.Target.Named()
	}
	for _, a := range from {
		for _, b := range p.To.Named() {
			if all = append(all, [2]protocols.NodeID{a, b}); p.Both {
				all = append(all, [2]protocols.NodeID{b, a})
			}
		}
	}
	return all
}

// cutting are the kinds of fault that cut links, or end the cuts.
var cutting = []fault.Kind{fault.Partition, fault.Isolate, fault.Cut, fault.Heal, fault.Flapping}

// lasts is until when a fault may have its effect.
func (x *planned) lasts() protocols.Time {
	switch f := x.p; {
	case f.Kind == fault.Restart, f.Kind == fault.Start, f.Kind == fault.Resume, f.Kind == fault.Heal, f.Kind == fault.Transfer,
		f.Kind == fault.Clock && f.Drift == 0: // what has jumped stays ahead, and that is all
		return x.last
	}
	return x.ended
}
