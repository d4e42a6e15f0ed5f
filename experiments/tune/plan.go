package tune

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/BurntSushi/toml"

	"raftzab/internal/catalog"
)

// A plan lists the cases of the simulated scenarios.
type plan struct {
	*conditions
	candidates []candidate
	placements []placement
}

// A candidate is a setting with the trials that judge it.
type candidate struct {
	setting
	pauses []time.Duration // simulated lengths of a pause, rising
	idle   time.Duration   // length of a trial without faults; 0 if there is none
	trials int             // number of trials for each length of a pause
}

// A placement is an order of the voters' regions. Zab's first leader is usually the last server, and a real
// cluster has had other leaders. So each region is the last in one placement.
type placement struct {
	regions []string
	weight  float64
}

// These are the sizes of the simulation for three voters.
const (
	pauseLengths   = 8
	pauseTrials    = 200
	failureTrials  = 400
	latencyTrials  = 24
	idleTrials     = 8
	idleHeartbeats = 2_000_000 // for all candidates together
)

// negligible is a number of elections per day that needs no simulation: one in 27 years.
const negligible = 1e-4

func newPlan(c *conditions) *plan {
	p := &plan{conditions: c, placements: []placement{{c.regions, 1}}}
	if c.product.isZab() && c.regions != nil {
		p.placements = placementsOf(c.regions)
	}
	var uncertain []int // candidates for which the network may cause elections
	for i, s := range c.settings() {
		heartbeats := float64(s.timeout / s.heartbeat)
		trials := max(20, int(pauseTrials*c.effortFor(s)*min(1, 30/heartbeats)))
		p.candidates = append(p.candidates, candidate{setting: s, pauses: c.pauseLengths(s), trials: trials})
		if c.networkBound(s, c.usual()) > negligible {
			uncertain = append(uncertain, i)
		}
	}
	for _, i := range uncertain {
		k := &p.candidates[i]
		heartbeats := idleHeartbeats * c.effortFor(k.setting) / float64(idleTrials*max(4, len(uncertain)))
		k.idle = min(time.Duration(heartbeats)*k.heartbeat, 12*time.Hour)
	}
	return p
}

// effort returns the factor for the number of trials. Trials with more voters take longer.
func (c *conditions) effort() float64 {
	effort := 3 / float64(c.voters)
	if c.Quick {
		effort /= 10
	}
	return effort
}

// effortFor is like effort, for one setting. Without complete records, only a goal for the failover leads to a
// shorter timeout. Otherwise its row of the table needs only a rough estimate.
func (c *conditions) effortFor(s setting) float64 {
	if c.gaps != nil && c.MaxFailover == 0 && s.timeout < c.present.timeout {
		return c.effort() / 10
	}
	return c.effort()
}

func placementsOf(regions []string) (all []placement) {
	for i, region := range slices.Backward(regions) {
		known := slices.IndexFunc(all, func(p placement) bool { return p.regions[len(regions)-1] == region })
		if known < 0 {
			known, all = len(all), append(all, placement{regions: slices.Concat(regions[:i], regions[i+1:], []string{region})})
		}
		all[known].weight += 1 / float64(len(regions))
	}
	return all
}

// pauseLengths returns the lengths of pauses to simulate. A pause up to the first length ends before any timer
// does. After the last length, all timers have ended and the votes have arrived. Short pauses are more
// frequent, so their lengths are closer together.
func (c *conditions) pauseLengths(s setting) (lengths []time.Duration) {
	least, most := c.product.timerRange(s)
	first, last := max(least-s.heartbeat-c.jitter(), ms), most+2*c.roundTrip+c.jitter()
	if c.product.isZab() { // followers can return to the old leader until their vote is final
		last += 2 * catalog.Of(c.For).Defaults.FinalizeWait
	}
	for i := range pauseLengths {
		share := math.Pow(float64(i)/(pauseLengths-1), 1.5)
		lengths = append(lengths, (first + time.Duration(share*float64(last-first))).Round(time.Microsecond))
	}
	return lengths
}

// caseName returns the name of a case of the candidate. The argument i counts the cases of one kind.
func (k *candidate) caseName(kind string, i int) string {
	return fmt.Sprintf("%dms-%s-%d", k.timeout/ms, kind, i+1)
}

// failures returns the kinds of fault that differ for the product.
func (c *conditions) failures() []string {
	if c.product.isZab() {
		return []string{"power-off", "crash"}
	}
	return []string{"power-off"}
}

// warmup returns a time in which the first election ends.
func (c *conditions) warmup(s setting) time.Duration {
	warmup := time.Second + 20*(c.roundTrip+c.fsync.quantile(0.5))
	if !c.product.isZab() {
		warmup += 2 * s.timeout
	}
	return (warmup + time.Second).Truncate(time.Second)
}

// patience returns how long a trial waits for a new leader.
func (c *conditions) patience(s setting) time.Duration {
	return time.Minute + 20*s.timeout + 3*s.tick()*time.Duration(s.initLimit)
}

// probeInterval returns the time between two writes to one server. It limits the accuracy of an outage.
func probeInterval(s setting) time.Duration {
	return min(max(s.timeout/40, 5*ms), 50*ms).Truncate(ms)
}

// leaderFault is the section that faultKeys completes.
const leaderFault = "\n[[fault]]\ntarget = \"leader\"\n"

// faultKeys returns the keys of a case with a fault of the leader, at any time between two heartbeats.
func (c *conditions) faultKeys(s setting, kind string, warmup time.Duration) string {
	at := warmup + 3*probeInterval(s) + 10*c.roundTrip // the first writes are not yet in a steady state
	return fmt.Sprintf(`warmup = "%v"
limit = "%v"
"fault[0].kind" = %q
"fault[0].at" = "uniform(%v, %v)"
`, warmup, warmup+c.patience(s), kind, at, at+2*s.heartbeat)
}

func probeKey(s setting) string {
	return fmt.Sprintf("\"probe.interval\" = \"%v\"\n\"probe.leader_only\" = false\n", probeInterval(s))
}

// noProbes keeps a cluster idle during its faults. Writes would act as further heartbeats.
const noProbes = "\"probe.interval\" = \"0s\"\n"

// pauseKeys completes the case of a pause. Its trials only show whether a new leader follows.
func pauseKeys(length time.Duration) string {
	return fmt.Sprintf("\"fault[0].for\" = \"%v\"\nawait_recovery = false\n", length) + noProbes
}

// tomlValue returns a value in the syntax of TOML.
func tomlValue(v any) string {
	text, _ := toml.Marshal(map[string]any{"v": v}) // texts and lists of texts always have a TOML form
	return strings.TrimSpace(strings.TrimPrefix(string(text), "v = "))
}

// clientDelay is the one-way delay between a client and its server.
const clientDelay = 100 * time.Microsecond

// writeCluster writes the sections that the simulated and the live scenario share.
func (c *conditions) writeCluster(b *bytes.Buffer) {
	fmt.Fprintf(b, "\n[cluster]\nvoters = %d\n", c.voters)
	if c.regions != nil {
		fmt.Fprintf(b, "regions = %s\n", tomlValue(c.regions))
	}
	fmt.Fprintf(b, "\n[network]\ndelay = %s\nloss = %s\n", tomlValue(c.delay.text), tomlValue(c.loss))
	if c.table != "" {
		fmt.Fprintf(b, "rtt = %s\n", tomlValue(c.table))
	}
	fmt.Fprintf(b, "\n[clients]\ndelay = \"%v\"\n", clientDelay)
	if c.product.name == "etcd" {
		fmt.Fprintf(b, "\n[raft]\nprevote = %v\n", c.present.preVote)
	}
	if c.present.epochWait > 0 {
		fmt.Fprintf(b, "\n[zab]\nmax_epoch_wait = \"%dms\"\n", c.present.epochWait)
	}
}

const scenarioHead = `# Written by raftzab tune. The name of a case has the timeout and the event.

title = "%s of %s"
question = %q
minutes = %.2g
seed = 1
conditions = "given"
cpu.costs = "given"
`

const scenarioFigure = `
[[figure]]
name = "cases"
mark = "table"
x = "case"
measures = [%q]
`

// A draft is the text of a simulated scenario while cases are added.
type draft struct {
	*plan
	head, runs, cases bytes.Buffer
	names             []string // cases that have no run yet
}

// newDraft begins a scenario. Its figure is a table with the given measure of each case.
func (p *plan) newDraft(title, question, measure, goal string, minutes float64) *draft {
	d := &draft{plan: p}
	fmt.Fprintf(&d.head, scenarioHead, title, p.For, question, minutes*p.effort()*float64(p.voters)/3)
	if goal != "" {
		fmt.Fprintf(&d.head, "goal = %q\n", goal)
	}
	p.writeCluster(&d.head)
	fmt.Fprintf(&d.head, "\n[disk]\nfsync = %s\n", tomlValue(p.fsync.text))
	fmt.Fprintf(&d.head, scenarioFigure, measure)
	return d
}

// addCase adds a case with the setting of a candidate, the regions of a placement, and further keys.
func (d *draft) addCase(name string, k *candidate, at placement, keys string) {
	d.names = append(d.names, name)
	fmt.Fprintf(&d.cases, "\n[[case]]\nname = %q\n%s%s", name, d.product.keys(k.setting), keys)
	if !slices.Equal(at.regions, d.regions) {
		fmt.Fprintf(&d.cases, "\"cluster.regions\" = %s\n", tomlValue(at.regions))
	}
}

// addRun adds a run of the cases since the last run. With 0 trials, package plan chooses enough for the goal.
func (d *draft) addRun(trials int) {
	fmt.Fprintf(&d.runs, "\n[[run]]\nmode = \"sim\"\nsystems = [%q]\ncases = %s\n", d.product.system, tomlValue(d.names))
	if trials > 0 {
		fmt.Fprintf(&d.runs, "trials = %d\n", trials)
	}
	d.names = nil
}

func (d *draft) text() []byte { return slices.Concat(d.head.Bytes(), d.runs.Bytes(), d.cases.Bytes()) }

// faultsScenario returns the scenario with failures and pauses of the leader.
func (p *plan) faultsScenario() []byte {
	goal := ""
	if p.MaxFailover > 0 {
		goal = fmt.Sprintf("quantile(outage_ms, 0.95) <= %v", milliseconds(p.MaxFailover))
	}
	d := p.newDraft("Failures and pauses", "How long does a failover take with each timeout, and which pauses cause an election?",
		`share(outcome == "ok")`, goal, 0.15)
	d.head.WriteString(leaderFault)
	for i := range p.candidates {
		k := &p.candidates[i]
		warmup := p.warmup(k.setting)
		for _, kind := range p.failures() {
			for j, at := range p.placements {
				d.addCase(k.caseName(kind, j), k, at, p.faultKeys(k.setting, kind, warmup)+probeKey(k.setting))
			}
			trials := max(20, k.trials*failureTrials/pauseTrials/len(p.placements))
			if goal != "" && kind == "power-off" {
				trials = 0
			}
			d.addRun(trials)
		}
		for j, length := range k.pauses {
			d.addCase(k.caseName("pause", j), k, p.placements[0], p.faultKeys(k.setting, "pause", warmup)+pauseKeys(length))
		}
		d.addRun(k.trials)
	}
	return d.text()
}

// oneRead is a section that lets a case without faults and clients use the key observe.
const oneRead = "\n[[request]]\nat = \"1s\"\nto = \"node:1\"\nread = \"local\"\n"

// calmScenario returns the scenario without faults.
func (p *plan) calmScenario() []byte {
	d := p.newDraft("Network and latency", "How many elections does the network cause, and how long do reads and writes take?",
		"mean(leader_changes)", "", 0.05)
	d.head.WriteString(oneRead)
	for i := range p.candidates {
		if k := &p.candidates[i]; k.idle > 0 {
			warmup := p.warmup(k.setting) + p.patience(k.setting) // the first election must not count
			d.addCase(k.caseName("idle", 0), k, p.placements[0], fmt.Sprintf("warmup = \"%v\"\nobserve = \"%v\"\nlimit = \"24h\"\n", warmup, k.idle))
			d.addRun(idleTrials)
		}
	}
	for j, at := range p.placements {
		d.addCase(p.calmest().caseName("latency", j), p.calmest(), at, p.workloadKeys())
	}
	d.addRun(max(4, int(latencyTrials*p.effort())/len(p.placements)))
	return d.text()
}

// calmest returns the candidate with which latency is measured. A timeout changes latency only through
// elections, and those count as downtime.
func (p *plan) calmest() *candidate { return &p.candidates[len(p.candidates)-1] }

// workloadKeys returns the keys of clients at the leader, with enough operations for a 99th percentile.
func (p *plan) workloadKeys() string {
	rate := min(max(p.Writes, 10), 1000)
	observe := time.Duration(1500 / rate * float64(time.Second)).Round(ms)
	return fmt.Sprintf(`warmup = "%v"
observe = "%v"
limit = "24h"
"workload.clients" = 100
"workload.rate" = %s
"workload.reads" = 0.5
"workload.read_mode" = %q
"workload.attach" = "leader"
"workload.shuffle" = false
"workload.timeout" = "1m"
`, 2*p.warmup(p.calmest().setting), observe, tomlValue(2*rate), p.product.readMode)
}
