package tune

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/effective"
)

const ms = time.Millisecond

// A product is a value of the flag --for. Its name is also that of the simulated system.
type product struct {
	name, title string
	live        string        // system that --live runs
	readMode    string        // default read mode
	shortest    time.Duration // shortest timeout that is tried
}

var products = []product{
	{"etcd", "etcd/raft with the options of the etcd server", "etcd-server", "readindex", 200 * ms},
	{"zookeeper", "a model of ZooKeeper, which runs none of its code", "zookeeper", "local", 500 * ms},
	{"raft", "this project's Raft", "raft", "readindex", 200 * ms},
	{"zab", "this project's Zab", "zab", "local", 200 * ms},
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
	return setting{tick * time.Duration(syncLimit), tick / 2, syncLimit, initLimit}
}

func (s setting) tick() time.Duration { return 2 * s.heartbeat }

// defaultSetting returns the setting that the product has without a configuration.
func (p *product) defaultSetting() setting {
	d := catalog.Of(p.name).Defaults
	if p.isZab() {
		return zabSetting(d.Tick, d.SyncLimit, d.InitLimit)
	}
	return setting{timeout: d.ElectionMin, heartbeat: d.Heartbeat}
}

// timeouts lists the candidates, in ms. All products accept them.
var timeouts = []time.Duration{200, 300, 500, 700, 1000, 1500, 2000, 3000, 5000, 7000, 10_000, 20_000}

// minRoundTrips is the shortest timeout that is tried, in round trips between the most distant voters.
const minRoundTrips = 5

// settings returns the present setting and the candidates, by rising timeout.
func (c *conditions) settings() []setting {
	all := []setting{c.present.setting}
	for _, t := range timeouts {
		t *= ms
		if t >= max(c.product.shortest, minRoundTrips*c.roundTrip) && t != c.present.timeout {
			all = append(all, c.withTimeout(t))
		}
	}
	slices.SortFunc(all, func(a, b setting) int { return cmp.Compare(a.timeout, b.timeout) })
	return all
}

// withTimeout returns the setting for a timeout. It has at least ten heartbeats per timeout. The simulation
// cannot choose their number, because a heartbeat costs nothing there.
func (c *conditions) withTimeout(t time.Duration) setting {
	present := c.present.setting
	if c.product.isZab() {
		tick := t / 5
		return zabSetting(tick, 5, max(5, ticksIn(present.tick()*time.Duration(present.initLimit), tick)))
	}
	switch beat := present.heartbeat; {
	case beat < t/50:
		return setting{timeout: t, heartbeat: t / 50}
	case beat <= t/10 && t%beat == 0:
		return setting{timeout: t, heartbeat: beat}
	}
	return setting{timeout: t, heartbeat: t / 10}
}

// ticksIn returns the least number of ticks that last at least d.
func ticksIn(d, tick time.Duration) int { return int((d + tick - 1) / tick) }

// timerRange returns how long a follower waits for its leader, at least and at most.
func (p *product) timerRange(s setting) (least, most time.Duration) {
	switch {
	case p.isZab():
		return s.timeout, s.timeout
	case p.name == "etcd": // the first tick can follow directly after the leader's message
		least, most = effective.EtcdTimeout(s.timeout, s.heartbeat)
		return least - s.heartbeat, most
	}
	return s.timeout, 2 * s.timeout
}

// keys returns a setting as keys of a scenario. The arguments least and most are the range of Raft's timeout.
func (p *product) keys(s setting, least, most time.Duration) string {
	if p.isZab() {
		return fmt.Sprintf("\"zab.tick\" = \"%v\"\n\"zab.sync_limit\" = %d\n\"zab.init_limit\" = %d\n", s.tick(), s.syncLimit, s.initLimit)
	}
	return fmt.Sprintf("\"raft.election_timeout\" = \"%v-%v\"\n\"raft.heartbeat\" = \"%v\"\n", least, most, s.heartbeat)
}

// describe returns a setting in the product's terms.
func (p *product) describe(s setting) string {
	if p.isZab() {
		return fmt.Sprintf("tickTime %d ms, syncLimit %d, initLimit %d", s.tick()/ms, s.syncLimit, s.initLimit)
	}
	return fmt.Sprintf("election timeout %d ms, heartbeat %d ms", s.timeout/ms, s.heartbeat/ms)
}

// lines returns a setting in the product's syntax, and the name of that syntax.
func (c *conditions) lines(s setting) (syntax string, lines []string) {
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	switch present := &c.present; c.product.name {
	case "etcd":
		form := etcdForms[present.syntax]
		add(form.heartbeat, s.heartbeat/ms)
		add(form.timeout, s.timeout/ms)
		return form.name, lines
	case "zookeeper":
		add("tickTime=%d", s.tick()/ms)
		add("syncLimit=%d", s.syncLimit)
		add("initLimit=%d", s.initLimit)
		if tick := present.tick(); s.tick() != tick { // these limits depend on tickTime, and must stay as they are
			add("minSessionTimeout=%d", cmp.Or(present.minSession, 2*tick)/ms)
			add("maxSessionTimeout=%d", cmp.Or(present.maxSession, 20*tick)/ms)
			if present.connectLimit > 0 {
				add("connectToLearnerMasterLimit=%d", ticksIn(tick*time.Duration(present.connectLimit), s.tick()))
			}
		}
		return "zoo.cfg", lines
	case "zab":
		add("[zab]")
		add(`tick = "%v"`, s.tick())
		add("sync_limit = %d", s.syncLimit)
		add("init_limit = %d", s.initLimit)
	default:
		add("[raft]")
		add(`election_timeout = "%v-%v"`, s.timeout, 2*s.timeout)
		add(`heartbeat = "%v"`, s.heartbeat)
	}
	return "a scenario", lines
}

const (
	etcdGuide      = "https://etcd.io/docs/v3.5/tuning"
	zooKeeperGuide = "https://zookeeper.apache.org/doc/current/zookeeperAdmin.html"
)

// guidance says where a setting departs from the product's documentation, and what else the setting changes.
func (c *conditions) guidance(s setting) (notes []string) {
	add := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	standard, trip := c.product.defaultSetting(), c.roundTrip
	switch c.product.name {
	case "etcd":
		if s.timeout < 10*trip {
			add("This departs from etcd's guide (%s), which asks for a timeout of ten round trips or more, here %s.", etcdGuide, formatTime(10*trip))
		}
		local := trip <= 10*ms && s.heartbeat == standard.heartbeat // the guide accepts the default in a local network
		if !local && (s.heartbeat < trip/2 || s.heartbeat > trip*3/2) {
			add("The heartbeat departs from etcd's guide (%s), which suggests 0.5 to 1.5 round trips, here %s to %s.", etcdGuide, formatTime(trip/2), formatTime(trip*3/2))
		}
		if !c.present.preVote {
			add("Pre-vote is off, so one follower with a bad connection can depose the leader. It is etcd's default to have it on.")
		}
	case "zookeeper":
		if s.timeout != standard.timeout {
			add("This departs from the %s of ZooKeeper's zoo_sample.cfg. Its guide (%s) has no rule for syncLimit.", formatTime(standard.timeout), zooKeeperGuide)
		}
		if s.tick() != c.present.tick() {
			add("initLimit and the limits of session timeouts depend on tickTime. The lines keep their present durations.")
		}
	}
	return notes
}

// remarks returns the notes on a recommendation.
func (c *conditions) remarks(r *Report) []string {
	chosen := r.Recommended()
	notes := c.guidance(chosen.setting)
	risky := find(r.Settings, func(o *Outcome) bool {
		return !o.Unstable && o.Downtime.Value < (1-minGain)*chosen.Downtime.Value && o.Downtime.High > chosen.Downtime.High
	})
	if risky != nil {
		notes = append(notes, fmt.Sprintf("A timeout of %s may be better, but the simulation cannot rule out %s elections a day with it.", formatTime(risky.setting.timeout), FormatNumber(risky.Elections.High)))
	}
	if c.product.name == "etcd" {
		notes = append(notes, "The rates hold for a new leader. etcd keeps its random timers for a whole term, so in the long run it has fewer elections.")
	}
	if !chosen.Present && chosen.TimeoutMS < r.Present().TimeoutMS && !c.Given["pauses"] {
		notes = append(notes, "The shorter timeout rests on assumed pauses. Measure yours, and name the file with --pauses.")
	}
	if pauses, fsyncs := c.stallRates()(c.ClientTimeout); fsyncs > pauses && chosen.FromFailures < chosen.Downtime.Value/2 {
		notes = append(notes, fmt.Sprintf("Slow fsyncs stall the leader for more than %s about %s times a day. No timeout removes this downtime, but a faster disk does.",
			formatTime(c.ClientTimeout), FormatNumber(fsyncs)))
	}
	switch {
	case chosen.Present:
	case chosen == &r.Settings[0]:
		notes = append(notes, "No shorter timeout was tried, because the simulation lacks the delays of busy processors.")
	case chosen == &r.Settings[len(r.Settings)-1]:
		notes = append(notes, "No longer timeout was tried. Check the inputs: failures are very rare, or disturbances very long.")
	}
	return notes
}

// formatTime formats a duration with three significant digits at most.
func formatTime(d time.Duration) string {
	if d >= time.Second {
		return FormatNumber(d.Seconds()) + " s"
	}
	return FormatNumber(milliseconds(d)) + " ms"
}

// FormatNumber formats x without an exponent. It keeps three significant digits, and all digits before the
// point.
func FormatNumber(x float64) string {
	if x >= 100 {
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 3, 64), 64)
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(ms) }
