package generated

import (
	"slices"
	"strings"
	"time"

	"raftzab/internal/results"
)

// generateMixed is like generate, but also draws what the oracles cannot follow. Half of its scenarios have many features.
func generateMixed(seed uint64) *generator {
	g := newGenerator(seed)
	g.leastChance = pick(g, 0, 40)
	g.find("[[run]]").set("trials", pick(g, 2, 2, 3))
	top := g.find("")
	g.maybe(10, top, "warmup", g.warmup)
	observes := g.chance(60)
	hasWorkload := observes && g.chance(60)
	changes := g.chance(15)
	g.drawCluster(hasWorkload || changes)
	g.drawTimeouts(top)
	g.drawNetwork()
	g.drawMachines()
	g.drawStart()
	g.drawProbes()
	if g.chance(65) {
		g.drawFaults()
		g.drawPlannedStop(observes)
		if g.chance(5) {
			g.drawPlannedStop(false)
		}
	} else {
		g.drawLossOfLeader()
	}
	if changes || g.chance(2) {
		g.addSpares()
	}
	if changes {
		g.drawChanges()
	}
	g.drawFaultOptions()
	length := faultPeriod + time.Second + min(3*g.timeout, 2*time.Second)
	top.set("limit", g.firstFault+length+time.Second)
	if observes {
		top.set("observe", length)
		top.set("limit", g.firstFault+faultPeriod+length+2*time.Second)
		g.drawClients(hasWorkload)
	}
	if hasWorkload {
		g.drawPlaces()
		if w := g.find("[workload]"); w.get("rate") == "" { // a closed loop is expensive
			w.set("clients", 1)
		}
	}
	g.drawAllColumns(observes, hasWorkload)
	g.drawSwitches(hasWorkload)
	return g
}

// drawStart places the first leader, or makes the start difficult.
func (g *generator) drawStart() {
	cluster := g.find("[cluster]")
	if !g.maybe(10, cluster, "leader", "random", "node:1") && g.system == "zab" && g.voters >= 3 && g.absent == 0 {
		g.maybe(10, g.find("[zab]"), "first_leader", "random", "node:1")
	}
	if g.absent == 0 && !g.hasRegions {
		g.maybe(10, cluster, "leader_first", true)
	}
	g.maybe(5, g.find("[cpu]"), "quota", 0.5)
	switch n := g.IntN(25); {
	case n == 0:
		g.find("[network]").set("loss", 0.25)
	case n == 1 && g.servers > 2: // the last server is too far away to join
		s := g.add("[[link]]")
		s.set("from", listOf([]int{g.servers}))
		s.set("to", listOf([]int{1, 2, 3, 4, 5, 6, 7, 8}[:g.servers-1]))
		s.set("both", true)
		s.set("delay", 20*g.timeout)
	}
}

// drawLossOfLeader adds the usual fault of users' scenarios. Some of these clusters lose their majority and never recover.
func (g *generator) drawLossOfLeader() {
	g.firstFault = g.warmup + pick(g, 0, time.Second)
	s := g.addFault(pick(g, "crash", "power-off", "pause", "isolate"), g.firstFault)
	s.set("target", "leader")
	g.maybe(50, s, "for", g.drawLength())
	if g.mayStage {
		g.maybe(10, s, "phase", "heartbeat")
	}
	if g.voters > 1 && g.chance(30) {
		others := g.addFault("crash", g.firstFault)
		others.set("at", s.get("at"))
		others.set("target", pick(g, "follower", "majority"))
		g.maybe(50, others, "for", g.drawLength())
	}
	g.sections = append(g.sections, g.faults...)
}

func (g *generator) addSpares() {
	cluster := g.find("[cluster]")
	cluster.set("spare", 2)
	if g.hasRegions {
		cluster.set("regions", listOf(slices.Repeat(regions, 4)[:g.servers+2]))
	}
}

func (g *generator) drawFaultOptions() {
	for _, s := range g.sections {
		switch s.get("kind") {
		case "partition":
			g.maybe(20, s, "one_way", true)
			g.maybe(20, s, "spread", 10*ms, 50*ms)
		case "add", "stop", "rolling-restart":
			g.maybe(20, s, "caught_up", true)
		}
	}
}

func (g *generator) drawPlaces() {
	if mode := g.find("[workload]").get("read_mode"); mode == "lease" {
		g.maybe(10, g.find("[workload]"), "attach", "leader")
		g.maybe(10, g.find("[readers]"), "attach", "leader")
	}
	if !g.maybe(10, g.find("[workload]"), "stay", true) {
		return
	}
	for _, s := range g.sections {
		if s.get("attach") != "" {
			s.set("attach", "any")
		}
	}
}

// hasFault reports whether a fault of one of the kinds has the key.
func (g *generator) hasFault(key string, kinds ...string) bool {
	return slices.ContainsFunc(g.sections, func(s *section) bool {
		return slices.Contains(kinds, s.get("kind")) && s.get(key) != ""
	})
}

// drawAllColumns draws from all optional columns that the scenario can have.
func (g *generator) drawAllColumns(observes, hasWorkload bool) {
	restarts := g.hasFault("for", "crash", "power-off", "stop") || g.hasFault("at", "start", "restart")
	repairs := restarts || g.hasFault("for", "pause", "isolate", "partition", "cut", "stall", "flap", "chaos")
	isStaged := g.find("[cluster]").get("behind") != "" || g.hasFault("phase", "crash", "power-off", "pause", "isolate")
	splits := g.hasFault("for", "isolate", "partition") && !g.hasFault("at", "add", "remove")
	suits := func(name string) bool {
		switch family, _, _ := strings.Cut(name, "_"); {
		case family == "minority", family == "majority", name == "level_ms":
			return splits && g.probes && !observes && !isStaged
		case family == "follow", family == "recover":
			return repairs
		case family == "join":
			return g.probes && (restarts || g.hasFault("at", "add"))
		case family == "survival":
			return g.probes || hasWorkload
		case family == "overlap":
			return !observes && g.hasFault("at", "isolate", "partition", "cut", "pause")
		case family == "level":
			return observes
		case family == "roles":
			return g.hasFault("target", "partition")
		case family == "stale":
			return hasWorkload && g.find("[workload]").get("arrivals") == "poisson"
		case family == "resume", family == "read", family == "write", family == "apply", family == "own":
			return hasWorkload
		}
		return true
	}
	percent := pick(g, 0, 30, 80, 80)
	names := slices.DeleteFunc(results.ColumnsIn("columns"), func(name string) bool {
		return g.IntN(100) >= percent || !suits(name)
	})
	if len(names) > 0 {
		g.find("").set("columns", listOf(names))
	}
}
