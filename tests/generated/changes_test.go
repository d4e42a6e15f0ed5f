package generated

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// generateWithChanges is like generate, but adds spare servers, changes of the members and planned stops.
func generateWithChanges(seed uint64) *generator {
	g := generate(seed)
	// Regions and cluster.behind describe fixed members.
	if g.hasRegions || strings.Contains(format(g.sections), "behind") || g.servers+2 > maxServers {
		return generateWithChanges(seed + 1<<32)
	}
	g.sections[2].set("spare", 2)
	g.drawPlannedStop(g.find("").get("observe") != "")
	g.drawChanges()
	return g
}

func (g *generator) drawPlannedStop(observes bool) {
	if observes && g.chance(40) {
		s := g.add("[[fault]]")
		s.set("at", g.faultTime())
		s.set("kind", "rolling-restart")
		s.set("down", 100*ms)
		g.maybe(50, s, "order", "leader-first")
		g.maybe(50, s, "handover", true)
	} else if g.chance(20) {
		s := g.add("[[fault]]")
		s.set("at", g.faultTime())
		s.set("kind", "stop")
		s.set("target", pick(g, "leader", "random"))
		g.maybe(70, s, "for", g.drawLength())
	}
}

// drawChanges needs two spare servers.
func (g *generator) drawChanges() {
	at, spares := g.firstFault, 2
	for range pick(g, 1, 2, 2, 3, 4) {
		s := g.add("[[fault]]")
		at += pick(g, 0, 0, 10*ms, 400*ms)
		s.set("at", at)
		switch {
		case spares > 0 && g.chance(50):
			spares--
			s.set("kind", "add")
			s.set("target", "spare")
			if !g.maybe(25, s, "role", "observer") {
				g.maybe(50, s, "ready", true)
			}
		case g.chance(25):
			s.set("kind", "add")
			if !g.maybe(40, s, "target", "observer") {
				s.set("target", pick(g, "leader", "follower"))
				s.set("role", "observer")
			}
		default:
			s.set("kind", "remove")
			s.set("target", pick(g, "leader", "leader", "follower", "best", "random", "down", "node:2"))
		}
	}
}

func TestChangesMeanWhatTheySay(t *testing.T) {
	need.Slow(t)
	checkScenarios(t, generateWithChanges, func(dir string, g *generator, cell *run.Cell, _ *atomic.Int64) *finding {
		return checkRun(g, cell, checkChanges)
	})
}

// A changeOracle follows the requests for changes in a trace.
type changeOracle struct {
	*settings.Settings
	members, asked      protocols.Configuration
	request             string // ID of the open request
	firstAsked, lastAck Time
	refused             int
	due                 []settings.FaultSpec // the changes without a result, in order
	err                 error
	acknowledged        []membership
}

// A membership has the voters from the acknowledgement of a change on.
type membership struct {
	since  Time
	voters set
}

func (o *changeOracle) votersAt(t Time) set {
	voters := set(1)<<o.Cluster.Voters - 1
	for _, m := range o.acknowledged {
		if m.since <= t {
			voters = m.voters
		}
	}
	return voters
}

// checkQuantities checks the longest wait and the rounds. Unlike the columnOracle, it accepts the row's choice of the cause.
func (o *changeOracle) checkQuantities(h *history, row *results.Trial) error {
	if began, err := h.checkStart(row); !began || err != nil || len(h.changes) == 0 {
		return err
	}
	h.beginProbes(h.changes[0].at)
	err := h.checkLongestWait(row, h.changes[0].at, false)
	sinceFault := float64(row.ElectMS)
	if row.SurvivalMS > 0 {
		sinceFault += float64(row.SurvivalMS)
	}
	for _, l := range h.leaderships() {
		for _, c := range h.changes {
			if l.successor != nil && c.at >= l.from && math.Abs(inMilliseconds(l.to-c.at)-sinceFault) < 0.0011 {
				return firstError(err, h.checkFailoverTime(c.at, l, row), h.newElection(c.at, l.epoch, l.successor, o.votersAt).check(row))
			}
		}
	}
	return err
}

var changeRequest = regexp.MustCompile(`change to voters \[(.*?)\](?:, observers \[(.*)\])?`)

func (o *changeOracle) add(e *trace.Event) {
	switch match := changeRequest.FindStringSubmatch(e.Text); {
	case e.Kind == trace.Request && match != nil:
		var lists [2][]NodeID
		for i := range lists {
			json.Unmarshal([]byte("["+strings.ReplaceAll(match[1+i], " ", ",")+"]"), &lists[i])
		}
		if len(e.ID) > len(o.request) || len(e.ID) == len(o.request) && e.ID > o.request { // a paused server gets its request late
			o.asked, o.request, o.firstAsked = new(protocols.Members{Voters: lists[0], Observers: lists[1]}).Configuration(), e.ID, cmp.Or(o.firstAsked, e.At)
			o.checkRequest(e.At)
		}
	case e.Kind != trace.Reply || e.ID != o.request:
	case strings.Contains(e.Text, " ok "):
		o.members, o.lastAck = o.asked, e.At
		o.acknowledged = append(o.acknowledged, membership{e.At, setOf(o.members.Members().Voters...)})
	case strings.Contains(e.Text, "no quorum"), strings.Contains(e.Text, "invalid"):
		o.refused++
	}
}

// checkRequest checks that a request changes one server, as the current or a later fault describes it.
func (o *changeOracle) checkRequest(at Time) {
	differing := (o.members ^ o.asked).Members()
	if len(differing.All()) == 0 {
		return // the answer to an earlier request was on its way
	}
	id := differing.All()[0]
	i := slices.IndexFunc(o.due, func(f settings.FaultSpec) bool {
		hasRole := o.asked.IsMember(id) == (f.Kind == fault.Add) && (o.asked.IsObserver(id) == (f.Role == "observer") || f.Ready)
		isTarget := map[fault.Who]bool{
			fault.Spare: int(id) > o.Cluster.Voters+o.Cluster.Observers, fault.Fixed: id == f.Target.Node, fault.Observer: o.members.IsObserver(id),
			fault.Leader: o.members.IsVoter(id), fault.Follower: o.members.IsVoter(id), fault.Best: o.members.IsVoter(id), fault.Random: true, fault.Down: true,
		}
		return hasRole && isTarget[f.Target.Who] && f.At.Least() <= at
	})
	if i < 0 || len(differing.All()) > 1 {
		o.err = firstError(o.err, fmt.Errorf("at %v: no fault changes the %v to the %v", time.Duration(at), o.members, o.asked))
	}
	o.due = o.due[max(i, 0):]
}

// checkChanges replays a trial with all invariants, checks its changes and their columns, and returns its row.
func checkChanges(cell *run.Cell, trial, _ int) (results.Trial, error) {
	s := &cell.Settings
	o := &changeOracle{Settings: s, members: new(protocols.NumberedMembers(s.Cluster.Voters, s.Cluster.Observers)).Configuration()}
	o.due = slices.DeleteFunc(slices.Clone(s.Faults), func(f settings.FaultSpec) bool { return !f.Kind.Has(fault.Changes) })
	earliest := o.due[0].At.Least()
	h := newHistory(cell, trial)
	row, _, violation, err := run.Replay(cell, trial, func(e *trace.Event) {
		o.add(e)
		h.add(e)
	})
	switch began := o.lastAck - Time(math.Round(float64(row.ChangeMS)*1e6)); {
	case violation != nil && slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.EmptyDisk }):
		return row, nil // the protocols assume that disks keep their data
	case violation != nil:
		err = fmt.Errorf("violated: %s", violation.What)
	case int(row.Members) != o.members.Voters() || int(row.ChangesRefused) != o.refused:
		err = fmt.Errorf("the row has %v members and %v refusals; the trace has the %v, and %d", row.Members, row.ChangesRefused, o.members, o.refused)
	case row.ChangeMS >= 0 && (began < earliest-1000 || began > o.firstAsked), o.lastAck > 0 && !(row.ChangeMS >= 0) && row.Outcome != results.Censored:
		err = fmt.Errorf("change_ms is %v; the first request arrived at %v, and the last answer at %v", row.ChangeMS, time.Duration(o.firstAsked), time.Duration(o.lastAck))
	}
	return row, firstError(err, o.err, o.checkQuantities(h, &row))
}
