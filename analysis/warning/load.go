package warning

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
	"raftzab/protocols"
)

// These warn of a workload whose requests fail, pile up, or take too long for the measured time.

const (
	relevantFailures = 0.01 // share of the requests; it decides the 99th percentile
	relevantError    = 0.05 // share of the throughput
	fewRounds        = 10   // of a closed loop; with more, the error is like the difference between the median and the mean latency
)

var shortTimeout = &kind{
	name:    ShortRequestTimeout,
	when:    "A round trip from a client to its server takes at least `workload.timeout`.",
	columns: speed.and(named("writes_failed", "reads_failed")),
	key:     "workload.timeout",
	class: where(func(c *cell) bool {
		timeout := time.Duration(c.Workload.Timeout)
		return timeout > 0 && c.clientRoundTrip() >= timeout
	}),
	sentence:  says("The request timeout expires before a reply can arrive"),
	remedy:    raiseTimeout,
	remedyFor: longerTimeout,
}

// A request can also wait for a connection and a redirect, so a timeout just above the latency is not enough.
const raiseTimeout = "Raise workload.timeout to five times the latency"

// longerTimeout does not use the measured latency, which leaves out the requests that took longer than the timeout.
func longerTimeout(g groups) string {
	if g.first().Clients.IsStock() {
		return "Raise clients.deadline"
	}
	ms := g.most(func(c *cell) float64 { return float64(max(time.Duration(c.Workload.Timeout), c.idleLatency())) / 1e6 })
	timeout := time.Duration(math.Ceil(5*ms)) * time.Millisecond
	advice := fmt.Sprintf(`Set workload.timeout = "%v"`, timeout)
	all := g.first().scenario.cells // the key also reaches the cells without this warning
	var limit time.Duration
	for _, c := range all {
		advised := *c.Settings
		advised.Workload.Timeout = settings.Duration(timeout)
		limit = max(limit, settings.TimeNeeded(&advised, c.Protocol()))
	}
	if slices.ContainsFunc(all, func(c *cell) bool { return time.Duration(c.Limit) < limit }) {
		advice += fmt.Sprintf(` and limit = "%v"`, limit)
	}
	return advice
}

var failedRequests = &kind{
	name:    "failed-requests",
	when:    "At least 1% of the reads or of the writes fail without a fault.",
	columns: speed,
	class: where(func(c *cell) bool {
		failsByDesign := c.writes() && c.expectsRefusals()
		return len(c.Faults) == 0 && !failsByDesign && c.failedShare() >= relevantFailures
	}),
	sentence: func(g groups) string {
		requests := "reads or writes"
		if !slices.ContainsFunc(g.all(), func(c *cell) bool { return c.Workload.Reads > 0 }) {
			requests = "writes"
		}
		return fmt.Sprintf("Up to %.0f%% of the %s failed although no fault was injected", 100*g.most((*cell).failedShare), requests)
	},
	remedy: raiseTimeout + ", or lower the load. If the leader changed, raise the election timeout",
	remedyFor: func(g groups) string {
		forClients := longerTimeout(g) + ", or lower the load"
		unstable := slices.DeleteFunc(g.all(), (*cell).keptLeader)
		if len(unstable) == 0 {
			return forClients
		}
		forServers := "The leader changed, so " + prose.List(lists.Distinct(unstable, (*cell).howToKeepLeader))
		if len(unstable) == len(g.all()) {
			return forServers + ", or lower the load"
		}
		return forServers + ". Other cells had no leader change. " + forClients
	},
}

// expectsRefusals reports whether clients stay at followers that refuse all writes.
func (c *cell) expectsRefusals() bool { return c.Workload.Stay && !c.Forwards() }

// keptLeader reports whether no trial has replaced its first leader. After a short warm-up, the first election can count as a change.
func (c *cell) keptLeader() bool {
	return !c.hasRow(func(t *results.Trial) bool { return float64(t.LeaderChanges) > orZero(t.WarmupShort) })
}

// howToKeepLeader prefers a variant's own parameters if they vary, because its code may ignore the configured timeout.
func (c *cell) howToKeepLeader() string {
	isOwn := func(s results.Setting) bool { return s.Value != "" && strings.HasPrefix(s.Key, c.System+".") }
	differs := func(o *cell) bool { return o.System == c.System && !bytes.Equal(o.Params, c.Params) }
	switch {
	case len(c.Params) > 0 && slices.ContainsFunc(c.scenario.cells, differs):
		var keys []string
		for _, s := range c.Swept {
			if isOwn(s) {
				keys = append(keys, s.Key)
			}
		}
		return "try other values for " + cmp.Or(prose.List(keys), "the parameters in ["+c.System+"]")
	case c.Own != nil && c.Own.Program != "":
		return "raise " + c.timeoutKey() + " (or any timeout that the code of " + c.Title() + " chooses)"
	}
	return "raise " + c.timeoutKey()
}

// timeoutKey names the setting that decides when the servers replace a silent leader.
func (c *cell) timeoutKey() string {
	switch {
	case c.Uses("zab.tick") && c.Timeouts != "matched":
		return c.adjustable("zab.sync_limit")
	case c.Uses("zab.tick"), c.Uses("raft.election_timeout"):
		return c.adjustable(settings.TimeoutKey(c.Settings, c.Protocol()))
	}
	return "the servers' election timeout"
}

var shortObserve = &kind{
	columns: named("throughput_ops_s"),
	class: where(func(c *cell) bool {
		return c.isInLockstep() || c.backlogShare() >= relevantError && c.networkExplainsLatency()
	}),
	sentence: says("the measured period covers too few latencies to show steady-state throughput"),
}

var growingBacklog = &kind{
	name:    "growing-backlog",
	when:    "In an open loop, at least 5% of requests accumulate in a backlog that network delay does not explain.",
	columns: speed,
	class:   where(func(c *cell) bool { return c.backlogShare() >= relevantError && !c.networkExplainsLatency() }),
	sentence: func(g groups) string {
		return fmt.Sprintf("The backlog grew by up to %.0f%% of the requests, "+
			"so latency and throughput can depend on the length of a trial",
			100*g.most((*cell).backlogShare))
	},
	remedy: "Lower workload.rate, or use a longer observe to see whether the system catches up",
}

// failedShare returns the share of failures among the reads or among the writes, whichever is greater.
func (c *cell) failedShare() float64 {
	var reads, readsFailed, writes, writesFailed float64
	for t := range c.loadRows() {
		reads += orZero(t.Reads)
		readsFailed += orZero(t.ReadsFailed)
		writes += orZero(t.Writes)
		writesFailed += orZero(t.WritesFailed)
	}
	return max(readsFailed/max(1, reads+readsFailed), writesFailed/max(1, writes+writesFailed))
}

// backlogShare returns by which share of its requests the backlog of an open loop has grown, or 0 if chance can explain the growth.
// The columns reads and writes count what was due in the measured time, but the throughput counts what ended in it.
func (c *cell) backlogShare() float64 {
	if c.Workload.Rate == 0 || c.Observe == 0 {
		return 0
	}
	var growth, all float64
	planned := c.measuredTime().Seconds()
	for t := range c.loadRows() {
		answered := orZero(t.Reads) + orZero(t.Writes)
		due := answered + orZero(t.ReadsFailed) + orZero(t.WritesFailed)
		seconds := planned
		if len(c.Faults) > 0 { // the first fault can come later than planned
			seconds = max(planned, due/c.Workload.Rate)
		}
		growth += answered - float64(t.Throughput)*seconds
		all += due
	}
	if growth <= 2*math.Sqrt(all) { // two standard deviations of a Poisson count
		return 0
	}
	return growth / all
}

// isInLockstep reports whether a closed loop has so few rounds of requests that its throughput contradicts Little's law.
func (c *cell) isInLockstep() bool {
	if c.Workload.Rate > 0 || len(c.Faults) > 0 || c.failedShare() >= relevantFailures {
		return false
	}
	latency := c.latencySeconds()
	if fewRounds*latency <= c.measuredTime().Seconds() {
		return false
	}
	inFlight := latency * c.meanOf(func(t *results.Trial) results.Number { return t.Throughput })
	return math.Abs(inFlight/float64(c.Workload.Clients)-1) >= relevantError
}

// networkExplainsLatency reports whether requests take long against the measured time, and spend most of it outside queues.
func (c *cell) networkExplainsLatency() bool {
	latency := c.latencySeconds()
	return latency <= 2*c.idleLatency().Seconds() && settings.EnoughLatencies*latency > c.measuredTime().Seconds()
}

// idleLatency returns how long a request takes without any queue, when the links and the disks are at their slowest.
func (c *cell) idleLatency() time.Duration {
	roundTrip, fsync := settings.SlowestQuorum(c.Settings)
	idle := c.clientRoundTrip() + roundTrip + fsync
	if c.Forwards() && c.writersPlace() != "leader" { // a follower forwards the write, and waits for the commit
		idle += roundTrip
	}
	return idle
}

// latencySeconds returns the usual latency of a request, from the medians of the trials.
func (c *cell) latencySeconds() float64 {
	readMS := c.meanOf(func(t *results.Trial) results.Number { return t.ReadP50 })
	writeMS := c.meanOf(func(t *results.Trial) results.Number { return t.CommitP50 })
	return (c.Workload.Reads*readMS + (1-c.Workload.Reads)*writeMS) / 1000
}

// measuredTime returns the planned length of the workload's measured period.
func (c *cell) measuredTime() time.Duration {
	return settings.MeasuredBeforeFault(c.Settings) + time.Duration(c.Observe)
}

// clientRoundTrip returns the mean round trip of the writers or of the readers, whichever is longer.
func (c *cell) clientRoundTrip() (longest time.Duration) {
	if c.writes() {
		longest = c.writersRoundTrip()
	}
	if c.Workload.Reads > 0 {
		longest = max(longest, c.roundTripOf(c.Readers, c.readersPlace()))
	}
	return longest
}

func (c *cell) writersRoundTrip() time.Duration {
	if !c.Forwards() {
		return c.roundTripOf(c.Writers, "leader")
	}
	return c.roundTripOf(c.Writers, c.writersPlace())
}

// roundTripOf returns the mean round trip from some clients to the most distant server that they attach to.
func (c *cell) roundTripOf(side settings.Side, place string) time.Duration {
	if c.Cluster.Servers() < 1 { // the manifest is damaged
		return 0
	}
	var trips []protocols.Time
	for id, trip := range c.RoundTrips(side) {
		isVoter := id <= c.Cluster.Voters
		switch {
		case id == 0, id > c.Cluster.Voters+c.Cluster.Observers:
		case place == "leader" && !slices.Contains(c.FirstLeaders(), protocols.NodeID(id)):
		case strings.Contains(place, "follower") && !isVoter, strings.Contains(place, "observer") && isVoter:
		default:
			trips = append(trips, trip)
		}
	}
	switch {
	case len(trips) == 0:
		return 0
	case strings.HasPrefix(place, "nearest"):
		return time.Duration(slices.Min(trips))
	}
	return time.Duration(slices.Max(trips))
}

// loadRows returns the trials that have measured a workload.
func (c *cell) loadRows() iter.Seq[*results.Trial] {
	return func(yield func(*results.Trial) bool) {
		for t := range c.trials.Rows.All() {
			if c.Workload.Clients == 0 || t.Throughput >= 0 && t.Leader != 0 && !yield(t) {
				return
			}
		}
	}
}

// meanOf returns the mean of a value of the workload over the trials that have it, or 0.
func (c *cell) meanOf(value func(*results.Trial) results.Number) float64 {
	var sum, n float64
	for t := range c.loadRows() {
		if x := value(t); x >= 0 {
			sum += float64(x)
			n++
		}
	}
	return sum / max(1, n)
}

func orZero(x results.Number) float64 {
	if math.IsNaN(float64(x)) {
		return 0
	}
	return float64(x)
}
