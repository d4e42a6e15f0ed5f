package tune

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/settings"
)

// A product is a value of the flag --for.
type product struct {
	name, title string
	system      string        // system that is simulated, and that --live runs
	readMode    string        // default read mode
	shortest    time.Duration // shortest timeout that is tried
	status      string        // command that shows the role of a server; "" if the product runs only in scenarios
	logs        string        // where its logs show the cause of an election
	inForce     string        // how a running server shows its timeout
}

var products = []product{
	{"etcd", "a model of etcd, which runs only its Raft library", "etcd-server", "readindex", 200 * ms, "etcdctl endpoint status --cluster",
		`"slow fdatasync" (disk), "send out heartbeat on time" (disk or pauses) and "peer became inactive" (network)`,
		`its log has "election-timeout" in the last line with "starting an etcd server"; etcd 3.4 logs "election ="`},
	{"zookeeper", "a model of ZooKeeper, which runs none of its code", "zookeeper", "local", 500 * ms, "zkServer.sh status",
		`"fsync-ing the write ahead log" (disk), "Connection reset" (network) and ` +
			`"Detected pause in JVM" (pauses; only with jvm.pause.monitor=true in zoo.cfg)`,
		"`echo conf | nc localhost 2181` prints tickTime and syncLimit, if 4lw.commands.whitelist in zoo.cfg has conf"},
	{name: "raft", title: "this project's Raft", system: "raft", readMode: "readindex", shortest: 150 * ms},
	{name: "zab", title: "this project's Zab", system: "zab", readMode: "local", shortest: 200 * ms},
}

// Products returns the values of Options.For.
func Products() (names []string) {
	for _, p := range products {
		names = append(names, p.name)
	}
	return names
}

func (p *product) isZab() bool { return catalog.Of(p.name).Protocol == "zab" }

// A setting holds the values that tune varies.
type setting struct {
	timeout   time.Duration // Raft: minimum election timeout. Zab: tickTime times syncLimit
	heartbeat time.Duration // Zab: half of tickTime
	syncLimit int
	initLimit int
}

func zabSetting(tick time.Duration, syncLimit, initLimit int) setting {
	s := &settings.Settings{Zab: settings.Zab{Tick: settings.Duration(tick), SyncLimit: syncLimit}}
	return setting{settings.ZabTimeout(&s.Zab), settings.Heartbeat(s, "zab"), syncLimit, initLimit}
}

func (s setting) tick() time.Duration { return 2 * s.heartbeat }

// defaultSetting returns the setting that the product has without a configuration.
func (p *product) defaultSetting() setting {
	switch d := catalog.Of(p.name).Defaults; {
	case p.isZab(): // as a library, our Zab has the defaults of ZooKeeper
		d = catalog.Of("zookeeper").Defaults
		return zabSetting(d.Tick, d.SyncLimit, d.InitLimit)
	case p.name == "raft":
		return setting{timeout: 150 * ms, heartbeat: 75 * ms} // as in raft.Default
	default:
		return setting{timeout: d.ElectionMin, heartbeat: d.Heartbeat}
	}
}

// timeouts lists the candidates, in ms. All products accept them.
var timeouts = []time.Duration{200, 300, 500, 700, 1000, 1500, 2000, 3000, 5000, 7000, 10_000, 20_000}

// timeoutBelow returns the next shorter candidate, or half of the shortest one.
func timeoutBelow(t time.Duration) time.Duration {
	if i, _ := slices.BinarySearch(timeouts, (t+ms-1)/ms); i > 0 {
		return timeouts[i-1] * ms
	}
	return t / 2
}

// minRoundTrips is the shortest timeout that is tried, in round trips between the most distant voters.
const minRoundTrips = 5

// whyTooShort says why tune never advises a timeout, or returns "".
func (c *conditions) whyTooShort(t time.Duration) string {
	switch {
	case t < minRoundTrips*c.roundTrip:
		return fmt.Sprintf("%s is too close to the round-trip time of %s; a timeout needs at least %d round trips",
			formatTime(t), formatTime(c.roundTrip), minRoundTrips)
	case t < c.product.shortest:
		return fmt.Sprintf("below %s, CPU contention can cause elections, which the simulator does not model",
			formatTime(c.product.shortest))
	}
	return ""
}

// settings returns the present setting and the candidates, by rising timeout.
func (c *conditions) settings() []setting {
	all := []setting{c.present.setting}
	for _, t := range timeouts {
		t *= ms
		s := c.withTimeout(t)
		isNew := !slices.ContainsFunc(all, func(o setting) bool { return o.timeout == s.timeout })
		if isNew && c.whyTooShort(t) == "" && s.timeout <= maxHeartbeats*s.heartbeat {
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(a, b setting) int { return cmp.Compare(a.timeout, b.timeout) })
	return all
}

// withTimeout returns the setting for a timeout. A shorter timeout has at least ten heartbeats. The simulation
// cannot choose their number, because a heartbeat costs nothing there.
//
// ZooKeeper's tick never grows, because a session must last at least two ticks.
func (c *conditions) withTimeout(t time.Duration) setting {
	present := c.present.setting
	switch {
	case c.product.isZab() && t < present.timeout:
		return c.withTick(min(present.tick(), t/5), t)
	case c.product.isZab():
		return c.withTick(present.tick(), t)
	}
	switch beat := present.heartbeat; {
	case beat < t/50:
		return setting{timeout: t, heartbeat: t / 50}
	case beat <= t/10 && t%beat == 0:
		return setting{timeout: t, heartbeat: beat}
	}
	return setting{timeout: t, heartbeat: t / 10}
}

// withTick returns a setting of Zab with at least the given timeout. Its initLimit lasts no less than at present.
func (c *conditions) withTick(tick, timeout time.Duration) setting {
	init := max(timeout, c.present.tick()*time.Duration(c.present.initLimit))
	return zabSetting(tick, ticksIn(timeout, tick), ticksIn(init, tick))
}

// ticksIn returns the least number of ticks that last at least d.
func ticksIn(d, tick time.Duration) int { return int((d + tick - 1) / tick) }

// timerRange returns how long a follower waits for its leader, at least and at most.
func (p *product) timerRange(s setting) (least, most time.Duration) {
	switch {
	case p.isZab():
		return s.timeout, s.timeout
	case p.name == "etcd": // the first tick can follow directly after the leader's message
		timeout := settings.Range{Min: settings.Duration(s.timeout)}
		least, most = settings.EtcdTimeout(&settings.Raft{ElectionTimeout: timeout, Heartbeat: settings.Duration(s.heartbeat)})
		return least - s.heartbeat, most
	}
	return s.timeout, 2 * s.timeout
}

// keys returns a setting as keys of a scenario.
func (p *product) keys(s setting) string {
	if p.isZab() {
		return fmt.Sprintf("\"zab.tick\" = \"%v\"\n\"zab.sync_limit\" = %d\n\"zab.init_limit\" = %d\n", s.tick(), s.syncLimit, s.initLimit)
	}
	return fmt.Sprintf("\"raft.election_timeout\" = \"%v-%v\"\n\"raft.heartbeat\" = \"%v\"\n", s.timeout, 2*s.timeout, s.heartbeat)
}

// describe returns a setting in the product's terms.
func (p *product) describe(s setting) string {
	if p.isZab() {
		return fmt.Sprintf("tickTime %d ms, syncLimit %d, initLimit %d", s.tick()/ms, s.syncLimit, s.initLimit)
	}
	return fmt.Sprintf("election timeout %d ms, heartbeat %d ms", s.timeout/ms, s.heartbeat/ms)
}
