package generated

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

const ms = time.Millisecond

// A section is one table of a scenario file.
type section struct {
	header string      // for instance [cluster] or [[fault]]; empty for the keys at the top
	keys   [][2]string // names and values, as TOML
}

// set adds or replaces a key. A duration or a string gets quotes. Other values must print as TOML.
func (s *section) set(name string, value any) {
	switch value.(type) {
	case string, time.Duration:
		value = fmt.Sprintf("%q", value)
	}
	s.remove(name)
	s.keys = append(s.keys, [2]string{name, fmt.Sprint(value)})
}

func (s *section) remove(name string) {
	s.keys = slices.DeleteFunc(s.keys, func(k [2]string) bool { return k[0] == name })
}

// get returns the value of a key without quotes, or "".
func (s *section) get(name string) string {
	for _, k := range s.keys {
		if k[0] == name {
			return strings.Trim(k[1], `"`)
		}
	}
	return ""
}

// prefix returns what stands before the keys of the section in scenario.Keys.
func (s *section) prefix() string { return prefixReplacer.Replace(s.header) }

var prefixReplacer = strings.NewReplacer("[[", "", "]]", "[0].", "[", "", "]", ".")

// A literal is a value that is already written in TOML.
type literal string

func listOf[T any](items []T) literal {
	var texts []string
	for _, x := range items {
		if _, ok := any(x).(string); ok {
			texts = append(texts, fmt.Sprintf("%q", any(x)))
		} else {
			texts = append(texts, fmt.Sprint(x))
		}
	}
	return literal("[" + strings.Join(texts, ", ") + "]")
}

// format returns the text of a scenario file.
func format(sections []*section) string {
	var text strings.Builder
	for _, s := range sections {
		if s.header != "" && len(s.keys) > 0 {
			fmt.Fprintln(&text, s.header)
		}
		for _, k := range s.keys {
			fmt.Fprintf(&text, "%s = %s\n", k[0], k[1])
		}
	}
	return text.String()
}

// tables holds the files that generated scenarios can name.
var tables = map[string]string{
	"rtt.csv":    "ms,us,eu,asia\nus,,16,30\neu,,,40\n",
	"delays.csv": "delay_ms,count\n1,5\n3,3\n9,1\n",
}

var regions = []string{"us", "eu", "asia"}

// A generator writes one random scenario. Its values are those that a user might try. Times are short, so
// that trials are cheap.
type generator struct {
	*rand.Rand
	sections    []*section
	leastChance int // in percent; a high value puts many features into one scenario

	system          string
	voters, servers int
	absent          int // the server that does not run at first, or 0
	hasRegions      bool
	datagrams       bool
	needsStreams    bool
	leases          bool
	probes          bool
	mayStage        bool // whether cluster.behind and phase are possible
	warmup          time.Duration
	timeout         time.Duration // the longest time that a follower waits for its leader
	firstFault      time.Duration // no fault begins earlier
	lastFault       time.Duration // no fault begins later
	faults          []*section
	measured        int // the fault with measure = true, or -1
}

// newGenerator returns a generator that has written the keys that all scenarios have.
func newGenerator(seed uint64) *generator {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 47)), measured: -1}
	g.system = pick(g, "raft", "raft", "zab", "zab", "etcd")
	top, run := g.add(""), g.add("[[run]]")
	top.set("title", "Generated")
	top.set("question", "Does the scenario mean what it says?")
	top.set("seed", seed)
	run.set("mode", "sim")
	run.set("systems", listOf([]string{g.system}))
	run.set("trials", 2)
	g.warmup = time.Second
	return g
}

// generate returns a generator that has written the scenario with the given seed.
func generate(seed uint64) *generator {
	g := newGenerator(seed)
	top := g.find("")
	top.set("conditions", "given") // the oracles would take the placement of the first leader for a fault
	if g.chance(20) {
		g.warmup = pick(g, 0, 500*ms, 2000*ms)
		top.set("warmup", g.warmup)
	}
	observes := g.chance(35)
	hasWorkload := observes && g.chance(30)
	g.drawCluster(hasWorkload)
	g.drawTimeouts(top)
	g.drawNetwork()
	g.drawMachines()
	g.drawProbes()
	g.drawFaults()
	end := g.lastFault + 2*time.Second + 2*g.timeout
	if observes && (len(g.faults) > 0 || hasWorkload) {
		top.set("observe", end-g.firstFault)
		g.drawClients(hasWorkload)
	}
	top.set("limit", end+pick(g, 3*time.Second, 4*time.Second))
	g.drawColumns(top, observes, hasWorkload)
	g.drawSwitches(hasWorkload)
	return g
}

// drawSwitches writes the keys that turn a default on or off.
func (g *generator) drawSwitches(hasWorkload bool) {
	g.maybe(50, g.find(""), "await_recovery", true, false, false)
	g.maybe(50, g.find("[probe]"), "leader_only", true, false, false)
	g.maybe(50, g.find("[clients]"), "near", true, false, false)
	g.maybe(10, g.find("[cpu]"), "costs", "fitted", "given")
	if g.system == "zab" {
		g.maybe(40, g.find("[cluster]"), "shuffle", true, true, false)
	}
	if hasWorkload {
		for _, key := range []string{"shuffle", "return", "leave_dead", "rebalance"} {
			g.maybe(50, g.find("[workload]"), key, true, false)
		}
	}
}

func pick[T any](g *generator, of ...T) T { return of[g.IntN(len(of))] }

func (g *generator) chance(percent int) bool { return g.IntN(100) < max(percent, g.leastChance) }

// add appends an empty section to the scenario.
func (g *generator) add(header string) *section {
	g.sections = append(g.sections, &section{header: header})
	return g.sections[len(g.sections)-1]
}

// find returns the first section with a header.
func (g *generator) find(header string) *section {
	return g.sections[slices.IndexFunc(g.sections, func(s *section) bool { return s.header == header })]
}

// maybe sets a key to one of the values, with the given probability. It reports whether it has set the key.
func (g *generator) maybe(percent int, s *section, name string, values ...any) bool {
	if !g.chance(percent) {
		return false
	}
	s.set(name, pick(g, values...))
	return true
}

// distribution returns a distribution of any shape whose values are near d.
func (g *generator) distribution(d time.Duration) string {
	return pick(g, d.String(), fmt.Sprintf("constant(%v)", d), fmt.Sprintf("uniform(%v, %v)", d/2, d*3/2), fmt.Sprintf("normal(%v, %v)", d, d/5),
		fmt.Sprintf("lognormal(%v, 0.3)", d), fmt.Sprintf("exponential(%v)", d), fmt.Sprintf("pareto(%v, 3)", d*2/3))
}

// someServers returns n different servers.
func (g *generator) someServers(n int) []int {
	ids := g.Perm(g.servers)[:min(n, g.servers)]
	for i := range ids {
		ids[i]++
	}
	return ids
}

func (g *generator) drawCluster(hasWorkload bool) {
	s := g.add("[cluster]")
	g.voters = pick(g, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 5, 4, 4, 2, 1, 7)
	g.servers = g.voters
	s.set("voters", g.voters)
	if g.chance(20) {
		g.servers = min(g.voters+pick(g, 1, 2), maxServers)
		s.set("observers", g.servers-g.voters)
	}
	if g.voters >= 3 && g.chance(8) {
		g.absent = g.someServers(1)[0]
		s.set("absent", listOf([]int{g.absent}))
	}
	g.mayStage = g.system != "zab" && g.absent == 0 && !hasWorkload
	if g.mayStage && g.voters >= 3 {
		g.maybe(5, s, "behind", 1)
	}
	if g.servers >= 3 && (g.chance(12) || hasWorkload && g.chance(50)) {
		g.hasRegions = true
		s.set("regions", listOf(slices.Repeat(regions, 3)[:g.servers]))
	}
	if g.system != "etcd" {
		g.maybe(15, s, "snapshot_entries", 5, 50)
	}
}

func (g *generator) drawTimeouts(top *section) {
	timeouts := "given"
	if g.chance(20) {
		timeouts = pick(g, "given", "matched", "matched", "defaults")
		top.set("timeouts", timeouts)
	}
	g.timeout = 300 * ms
	if g.system == "zab" {
		g.drawZab(timeouts)
		return
	}
	s := g.add("[raft]")
	if g.system == "etcd" && g.chance(40) {
		s.header = "[etcd]"
	}
	if timeouts == "defaults" {
		g.timeout = 2 * time.Second
	} else { // the default timeout makes trials long
		if g.chance(40) || g.system == "etcd" {
			g.timeout = pick(g, 200*ms, 400*ms, 1000*ms)
		}
		s.set("election_timeout", fmt.Sprintf("%v-%v", g.timeout/2, g.timeout))
		g.maybe(40, s, "heartbeat", g.timeout/10, g.timeout/20)
	}
	g.maybe(30, s, "heartbeats", 2, 5)
	g.maybe(35, s, "prevote", true, true, false)
	g.maybe(10, s, "window", 1, 8)
	checksQuorum := g.maybe(35, s, "check_quorum", true)
	if g.system == "etcd" {
		g.maybe(40, s, "ticks", true, false, false)
		g.needsStreams = g.maybe(40, s, "forward", true)
		return
	}
	g.leases = checksQuorum && g.maybe(30, s, "clock_drift", 0.01, 0.1)
	g.maybe(10, s, "candidate_timeout", fmt.Sprintf("%v-%v", g.timeout/3, g.timeout))
	g.maybe(10, s, "commit_notice", "heartbeat", "eager")
	g.maybe(10, s, "backtrack", "term", "one")
	g.maybe(10, s, "max_entries", 1, 16)
	g.maybe(10, s, "chunk_size", 64, 4096)
	g.maybe(10, s, "trailing", 0, 10)
	g.needsStreams = g.maybe(20, s, "disconnect_timeout", "1ms-50ms", "10ms-10ms")
	if g.maybe(15, s, "max_stale", g.timeout/2, 2*g.timeout) {
		g.maybe(50, s, "caught_up", true)
	}
}

func (g *generator) drawZab(timeouts string) {
	s := g.add("[zab]")
	limit := 5
	if timeouts != "defaults" {
		if g.chance(20) {
			limit = pick(g, 2, 3, 10)
			s.set("sync_limit", limit)
		}
		if g.maybe(15, s, "init_limit", 5, 20) {
			s.set("max_epoch_wait", 100*ms)
		}
		g.maybe(20, s, "finalize_wait", 20*ms, 100*ms)
	}
	if tick := pick(g, 50*ms, 100*ms, 200*ms); timeouts == "given" && g.chance(92) {
		s.set("tick", tick)
		g.timeout = tick * time.Duration(limit)
	} else if timeouts == "matched" {
		g.timeout = 1500 * ms
	} else {
		g.timeout = 300 * ms * time.Duration(limit)
	}
	g.maybe(10, s, "min_notification_interval", 50*ms, 400*ms)
	g.maybe(10, s, "max_notification_interval", 500*ms, 5000*ms)
	g.maybe(25, s, "finalize_early", true)
	g.maybe(25, s, "connected_candidates", true)
	g.maybe(10, s, "connect_retry", 10*ms, 1000*ms)
	g.maybe(10, s, "observer_election_delay", 0*ms, 50*ms)
	g.maybe(10, s, "committed_log", 0, 10)
	g.maybe(10, s, "sync", "zookeeper", "quorum")
	g.maybe(3, s, "last_counter", 100, 10000)
}

func (g *generator) drawNetwork() {
	s := g.add("[network]")
	if g.system != "zab" && !g.needsStreams {
		g.datagrams = g.maybe(25, s, "channel", "datagram")
	}
	g.maybe(60, s, "delay", g.distribution(ms), g.distribution(5*ms), g.distribution(15*ms), "samples(delays.csv)")
	g.drawQuality(s, 10)
	g.maybe(10, s, "rto_min", 20*ms, 100*ms)
	g.maybe(10, s, "rto_max", 400*ms, 2000*ms)
	if g.hasRegions && !g.maybe(70, s, "rtt", "rtt.csv") && s.get("delay") == "" { // regions need a distance
		s.set("delay", "uniform(4ms, 6ms)")
	}
	if g.servers > 1 && g.chance(15) {
		s, ids := g.add("[[link]]"), g.someServers(pick(g, 2, 3))
		s.set("from", listOf(ids[:1]))
		s.set("to", listOf(ids[1:]))
		s.set("delay", g.distribution(20*ms))
		g.maybe(50, s, "both", true)
		g.drawQuality(s, 30)
	}
	g.drawDistance(g.add("[clients]"), 15)
}

// drawQuality sets each property of a link, except the delay, with the given probability.
func (g *generator) drawQuality(s *section, percent int) {
	g.maybe(percent, s, "loss", 0.001, 0.02)
	g.maybe(percent, s, "bandwidth", 1_000_000, 100_000_000)
	if g.datagrams {
		g.maybe(3*percent, s, "duplicate", 0.1)
		g.maybe(3*percent, s, "reorder", 0.1)
	}
}

// drawDistance sets the distance of clients from their servers, with the given probability.
func (g *generator) drawDistance(s *section, percent int) {
	if !g.hasRegions || !g.maybe(50, s, "region", pick(g, regions...)) {
		g.maybe(percent, s, "delay", g.distribution(2*ms))
	}
}

func (g *generator) drawMachines() {
	g.maybe(40, g.add("[disk]"), "fsync", g.distribution(ms), g.distribution(8*ms))
	cpu := g.add("[cpu]")
	g.maybe(10, cpu, "message", 20*time.Microsecond, 200*time.Microsecond)
	g.maybe(5, cpu, "request", 30*time.Microsecond)
	g.maybe(5, cpu, "entry", 5*time.Microsecond)
	g.maybe(5, cpu, "io", 50*time.Microsecond, 500*time.Microsecond)
	g.maybe(5, cpu, "syscall", 15*time.Microsecond)
	g.maybe(5, cpu, "kilobyte", time.Microsecond, 50*time.Microsecond)
	g.maybe(10, cpu, "timer", g.distribution(ms))
	if !g.chance(15) {
		return
	}
	s := g.add("[[node]]")
	s.set("id", listOf(g.someServers(pick(g, 1, 2))))
	for len(s.keys) == 1 {
		g.maybe(40, s, "clock_skew", 100*ms)
		g.maybe(40, s, "clock_drift", 0.01, -0.01)
		if g.system != "zab" {
			g.maybe(30, s, "election_timeout", fmt.Sprintf("%v-%v", g.timeout*3/4, g.timeout))
			g.maybe(30, s, "term", 3, 1000)
		}
	}
}

func (g *generator) drawProbes() {
	switch s := g.add("[probe]"); {
	case g.chance(65):
		g.probes = true
		s.set("interval", pick(g, 25*ms, 50*ms, 100*ms, 100*ms, 200*ms)*(1+g.timeout/(2*time.Second)))
		if !g.maybe(10, s, "timeline", 100*ms) {
			g.maybe(60, s, "from", "fault", "fault", "warmup")
		}
	case g.timeout > time.Second || g.IntN(4) > 0: // the default probes are expensive to trace
		s.set("interval", 0*ms)
	default:
		g.maybe(30, s, "from", "fault", "warmup")
	}
}

// readMode returns a read mode that the system has.
func (g *generator) readMode() string {
	switch {
	case g.system == "zab":
		return pick(g, "local", "leader", "sync")
	case g.leases:
		return pick(g, "lease", "lease", "readindex")
	}
	return pick(g, "local", "leader", "readindex")
}

// drawClients adds the clients that need the key observe.
func (g *generator) drawClients(hasWorkload bool) {
	for i := range pick(g, 0, 0, 0, 1, 3) {
		s := g.add("[[request]]")
		s.set("at", g.faultTime())
		s.set("to", pick(g, "leader", fmt.Sprint("node:", g.someServers(1)[0])))
		if !g.maybe(50, s, "write", i+1) {
			s.set("read", g.readMode())
		}
		g.maybe(30, s, "key", 2)
	}
	if !hasWorkload {
		return
	}
	s := g.add("[workload]")
	s.set("clients", pick(g, 1, 3))
	if g.timeout > time.Second || g.voters == 1 || g.chance(85) { // a closed loop is expensive to trace
		s.set("rate", pick(g, 10.0, 40.0))
		g.maybe(30, s, "arrivals", "poisson", "constant")
		g.maybe(15, s, "read_rate", 5.0, 30.0)
		g.maybe(15, s, "write_rate", 5.0, 30.0)
	}
	places := []any{"any", "leader", "followers", "nearest", "nearest-follower"}
	if g.servers > g.voters {
		places = append(places, "observers", "nearest-observer")
	}
	writers, readers := g.add("[writers]"), g.add("[readers]")
	g.maybe(20, writers, "attach", places...)
	g.drawDistance(writers, 20)
	if g.maybe(70, s, "reads", 0.5, 0.9) {
		mode := g.readMode()
		s.set("read_mode", mode)
		if mode == "local" || mode == "sync" || mode == "readindex" && g.system == "etcd" && g.needsStreams {
			g.maybe(40, s, "attach", places...)
			g.maybe(40, readers, "attach", places...)
		}
		g.drawDistance(readers, 20)
		g.maybe(20, s, "visibility_batches", 10)
	}
	g.maybe(30, s, "find_leader", "known", "asked", "each")
	g.maybe(30, s, "keys", 1, 10)
	g.maybe(20, s, "skew", 0.99)
	g.maybe(20, s, "value_size", 8, 4096)
	g.maybe(20, s, "timeout", 200*ms)
	g.maybe(20, s, "monotonic", true, false)
	g.maybe(20, s, "window", 100*ms)
	g.maybe(30, s, "from", "fault", "fault", "warmup")
}

// drawColumns asks for optional columns that suit the scenario.
func (g *generator) drawColumns(top *section, observes, hasWorkload bool) {
	if !g.chance(25) {
		if hasWorkload {
			top.set("columns", listOf([]string{"own_write_missed"}))
		}
		return
	}
	names := []string{"connect_retries", "votes_unheard", "votes_refused", "winner_votes", "timer_min_ms", "timer_max_ms"}
	has := func(kind string) bool {
		return slices.ContainsFunc(g.faults, func(f *section) bool {
			return strings.Contains(format([]*section{f}), kind) && strings.Contains(format([]*section{f}), "for = ")
		})
	}
	if has("") {
		names = append(names, "follow_ms", "follow_votes", "follow_messages")
	}
	if len(g.faults) > 0 && g.probes {
		names = append(names, "survival_ms", "survival_ms", "survival_ms")
	}
	if has("crash") && g.probes {
		names = append(names, "join_ms", "recover_ms")
	}
	if observes {
		names = append(names, "level")
	} else if has("isolate") || has("partition") {
		names = append(names, "overlap_ms")
		if g.probes {
			names = append(names, "minority_write", "level_ms")
		}
	}
	if hasWorkload {
		names = append(names, "read_hops", "write_messages", "resume_p50_ms")
	}
	top.set("columns", listOf(slices.Compact([]string{pick(g, names...), pick(g, names...)})))
}
