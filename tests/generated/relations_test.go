package generated

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// checkOrder replaces the faults of a scenario with several at one instant. Their order in the file must not change
// the servers and links that they hit.
func checkOrder(dir string, g *generator, cell *run.Cell) *finding {
	sections := slices.DeleteFunc(g.withoutClients(), func(s *section) bool { return s.header == "[[fault]]" })
	var faults []*section
	for range pick(g, 2, 3, 4) {
		s, kind := &section{header: "[[fault]]"}, pick(g, "crash", "power-off", "pause", "isolate", "cut", "disk")
		s.set("at", g.warmup+time.Second)
		s.set("kind", kind)
		s.set("target", g.target())
		s.set("for", ms/2)
		if kind == "disk" {
			s.set("fsync", 77*ms)
		}
		faults = append(faults, s)
	}
	var states []state
	for range 2 {
		slices.Reverse(faults)
		c, err := load(dir, cell.Scenario, slices.Concat(sections, faults))
		if err != nil {
			return nil // for instance, a single server cannot be isolated
		}
		h := newHistory(c, 0)
		c.Settings.Limit = settings.Duration(g.warmup + 1100*ms)
		if _, _, _, err := run.Replay(c, 0, h.add); err != nil {
			return &finding{err: err, cell: cell, sections: slices.Concat(sections, faults)}
		}
		states = append(states, append(h.changes, change{})[0].state)
	}
	if text := states[1].difference(&states[0]); text != "" {
		return &finding{err: fmt.Errorf("the order of the faults matters: %s", text), cell: cell, sections: slices.Concat(sections, faults)}
	}
	return nil
}

// checkPrinted checks the printed summary of the rows of one trial. Only a meter censors a value.
func checkPrinted(rows []results.Trial) error {
	var c analysis.Cell // the source of all printed values
	for i := range rows {
		c.Add(&rows[i])
	}
	for _, column := range results.Columns {
		isNamed := func(row results.Trial) bool { return strings.Contains(row.States, column.Name) }
		if column.Numeric && c.Sample(column.Name).Censored > 0 && !slices.ContainsFunc(rows, isNamed) {
			return fmt.Errorf("%s is censored, but no meter has said so", column.Name)
		}
	}
	return nil
}

// checkClients checks that the first request of each session of the workload goes to a server that its keys describe.
// Later requests can follow a failure.
func (h *history) checkClients() error {
	w := &h.Workload
	before := h.viewBefore(h.workloadStart())
	for _, e := range h.requests {
		session := int(e.Client) - h.Cluster.Voters - 2
		if session < 0 || session >= 2*w.Clients || !strings.HasSuffix(e.ID, ".1") || before.leader() == 0 {
			continue
		}
		side := []settings.Side{h.Readers, h.Writers}[session%2]
		place := cmp.Or(side.Attach, w.Attach)
		if session%2 == 1 && h.cell.System != "zab" && !h.Raft.Forward && w.FindLeader != "each" {
			place = "leader"
		}
		if allowed := h.serversAt(place, side, before.leader()); !allowed.has(e.Node) {
			return fmt.Errorf("session %d uses server %d, but attach = %q means %v", e.Client, e.Node, place, allowed.servers())
		}
	}
	return nil
}

// serversAt returns the servers that a value of attach allows.
func (h *history) serversAt(place string, side settings.Side, leader NodeID) set {
	allowed := h.servers
	switch {
	case place == "leader" && h.Workload.FindLeader == "asked":
		return h.voters
	case place == "leader":
		return setOf(leader)
	case strings.Contains(place, "follower"):
		allowed = cmp.Or(h.voters&^setOf(leader), h.voters)
	case strings.Contains(place, "observer"):
		allowed &^= h.voters
	}
	home := NodeID(1 + slices.Index(h.Cluster.Regions, cmp.Or(side.Region, h.Clients.Region)))
	if !strings.HasPrefix(place, "nearest") || side.Delay != nil || home == 0 {
		return allowed
	}
	byTrip := map[Time]set{}
	for _, id := range allowed.servers() {
		byTrip[h.meanDelay(home, id)+h.meanDelay(id, home)] |= setOf(id)
	}
	return byTrip[slices.Min(slices.Collect(maps.Keys(byTrip)))]
}

func (h *history) meanDelay(from, to NodeID) Time {
	delay := h.Network.Delay
	for _, l := range h.Links {
		covers := func(a, b NodeID) bool { return a != b && slices.Contains(l.From, a) && slices.Contains(l.To, b) }
		if l.Delay != nil && (covers(from, to) || l.Both && covers(to, from)) {
			delay = *l.Delay
		}
	}
	return delay.Mean()
}
