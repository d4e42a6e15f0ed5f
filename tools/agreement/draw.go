package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"
)

// A set is a list of cells that are drawn from one seed.
type set struct {
	name  string // prefix of the cells' names
	seed  uint64
	cells int

	trials, boots int // of a live cell
	simulated     int // number of simulated trials
}

// The model was developed with the results of these sets at hand.
var developmentSets = []set{{"cell", 1, 40, 15, 3, 200}, {"test", 2, 12, 15, 3, 200}, {"blind", 3, 30, 15, 3, 200}}

// The cells of testSet are measured once, when the model is finished. Each live trial has new servers.
var testSet = set{"fresh", 5, 30, 40, 40, 600}

func allCells() (cells []*cell) {
	for _, s := range developmentSets {
		cells = append(cells, s.draw()...)
	}
	return append(cells, testSet.draw()...)
}

// A cell is one drawn scenario. It has one system and one quantity, and runs simulated and live.
type cell struct {
	name     string
	set      set
	system   string
	quantity string // column whose medians are compared; the unit is ms
	event    string // the fault and the load, in words

	voters    int
	delay     time.Duration // mean one-way delay
	jitter    int           // largest deviation from the mean delay, in percent
	loss      float64
	bandwidth int           // in Mbit/s; 0 means no limit
	timeout   time.Duration // minimum election timeout

	nearClients bool // otherwise they have the delay of the servers

	top     string // additional keys above the first section
	clients string // the section [probe] or [workload]
	fault   string // keys of the section [[fault]] except its time; empty if there is no fault

	background string // like fault, for a second fault that begins at the end of the warm-up

	second string        // like fault, for a fault that follows it; a cell with a background has none
	gap    time.Duration // mean time between the two

	load *load // only for fitSet and loadSet, whose cells have no quantity, network or fault
}

const ms = time.Millisecond

// The systems and the questions take turns. The lengths of the two lists have no common divisor, so each
// system gets each question.
var (
	systems   = []string{"raft", "zab", "hashicorp"}
	questions = []func(*cell, *rand.Rand){
		drawFailover, drawLoad, drawRecovery, drawFailoverUnderLoad, drawLoad,
		drawFailover, drawRecovery, drawLoad, drawFailover, drawFailoverUnderLoad,
	}
)

// draw returns the cells of the set. No draw depends on a simulated or measured result.
func (s set) draw() (cells []*cell) {
	for i := range s.cells {
		r := rand.New(rand.NewPCG(s.seed, uint64(i)))
		c := &cell{
			name: fmt.Sprintf("%s-%02d", s.name, i+1), set: s, system: systems[i%len(systems)],
			voters:    pick(r, 3, 5),
			delay:     pick(r, ms/2, 1*ms, 2*ms, 5*ms, 10*ms, 20*ms, 40*ms),
			jitter:    pick(r, 2, 10, 20, 50),
			loss:      pick(r, 0, 0, 0, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2),
			bandwidth: pick(r, 0, 0, 0, 2, 10, 100),
		}
		c.timeout = pick(r, 100*ms, 150*ms, 200*ms, 300*ms)
		questions[i%len(questions)](c, r)
		cells = append(cells, c)
	}
	return cells
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// The scenarios write out all that their stored live trials had, where a default would choose something else.
const (
	probe    = "[probe]\ninterval    = \"20ms\"\nleader_only = false\n"
	workload = "[workload]\nshuffle    = false\nreturn     = false\nleave_dead = false\n"
)

// raiseTimeout makes the timeout long enough for the network. With a shorter timeout the cluster would rarely
// have a leader, and most trials would end without a value.
func (c *cell) raiseTimeout() {
	forLoss := map[float64]time.Duration{0.05: 200 * ms, 0.1: 300 * ms, 0.2: 600 * ms}
	c.timeout = max(c.timeout, 7*c.delay, forLoss[c.loss])
}

// drawFailover makes the cell measure the time from a fault of the leader until a write succeeds.
func drawFailover(c *cell, r *rand.Rand) {
	c.raiseTimeout()
	c.quantity, c.clients = "outage_ms", probe
	c.drawLeaderFault(r, "crash", "power-off", "isolate", "cut", "pause")
}

// drawFailoverUnderLoad makes the cell measure the time until the median client continues after a fault.
func drawFailoverUnderLoad(c *cell, r *rand.Rand) {
	c.loss = min(c.loss, 0.02) // with more loss, clients often need longer than the trial lasts
	c.raiseTimeout()
	c.quantity, c.top = "resume_p50_ms", fmt.Sprintf("observe  = %q\ncolumns  = [\"resume_p50_ms\"]\n", 1100*ms+3*c.timeout)
	c.drawLeaderFault(r, "crash", "power-off", "isolate", "pause")
	c.event += "; " + c.drawWorkload(r, 50*ms, pick(r, 400*ms, 600*ms))
}

// drawLoad makes the cell measure the latency of writes without a fault.
func drawLoad(c *cell, r *rand.Rand) {
	c.quantity, c.top = "commit_p50_ms", "observe  = \"1.2s\"\n"
	c.timeout *= 3 // a long timeout costs no time here
	c.raiseTimeout()
	c.event = c.drawWorkload(r, 250*ms, 2*time.Second)
}

// drawRecovery makes the cell measure the time from a repair until the cluster works again.
func drawRecovery(c *cell, r *rand.Rand) {
	c.raiseTimeout()
	c.quantity, c.clients = "follow_ms", probe
	switch pick(r, "split", "split", "isolate", "crash") {
	case "split":
		groups := map[int]string{3: "[[1], [2], [3]]", 5: "[[1, 2], [3, 4], [5]]"}[c.voters]
		c.quantity, c.event, c.fault = "recover_ms", "no majority", leaderFault("partition")+"groups = "+groups+"\n"
	case "isolate":
		c.event, c.fault = "isolate", leaderFault("isolate")
	case "crash":
		c.event, c.fault = "crash", leaderFault("crash")
	}
	lasts := 3*c.timeout + pick(r, 100*ms, 200*ms, 300*ms, 400*ms) // every system notices the fault in this time
	c.event += fmt.Sprintf(" for %d ms", lasts.Milliseconds())
	c.fault += fmt.Sprintf("for    = %q\n", lasts)
	c.top = fmt.Sprintf("columns  = [%q]\n", c.quantity)
}

func leaderFault(kind string) string { return fmt.Sprintf("kind   = %q\ntarget = \"leader\"\n", kind) }

// drawLeaderFault draws one of the kinds of fault. The last kind must be "pause".
func (c *cell) drawLeaderFault(r *rand.Rand, kinds ...string) {
	if c.system == "hashicorp" { // the simulated library cannot be paused
		kinds = kinds[:len(kinds)-1]
	}
	c.event = pick(r, kinds...)
	c.fault = leaderFault(c.event)
}

// maxThroughput is the rate of written bytes per second that two cores replicate without saturation.
const maxThroughput = 2e6

// drawWorkload draws clients that write, and returns their description. A trial is short, so a value is at
// most as large as one connection carries in the time maxTransfer.
func (c *cell) drawWorkload(r *rand.Rand, maxTransfer, timeout time.Duration) string {
	capacity := c.capacity()
	size := pick(r, 128, 1000, 10_000, 30_000, 100_000, 300_000)
	size = min(size, max(1, int(capacity*maxTransfer.Seconds()/1000))*1000)
	text := fmt.Sprintf("%d kB", size/1000)
	if size < 1000 {
		text = fmt.Sprintf("%d B", size)
	}
	c.clients = workload + fmt.Sprintf("value_size = %d\ntimeout    = %q\n", size, timeout)

	// An open loop uses about half of the capacity at most. If the network then allows too few writes, one
	// client writes in a closed loop. On a fast network a closed loop would saturate the cores.
	const overhead, minRate = 100, 5
	rate := min(pick(r, 20, 50, 200), int(capacity/2)/(size+overhead))
	if rate < minRate && capacity < maxThroughput {
		c.clients += "clients    = 1\n"
		return text + ", closed loop"
	}
	rate = max(rate, minRate)
	c.clients += fmt.Sprintf("clients    = %d\nrate       = %d\n", pick(r, 1, 3, 5), rate)
	return fmt.Sprintf("%s, %d/s", text, rate)
}

// capacity estimates how many bytes per second one connection carries. The limit from packet loss is the
// formula of Padhye et al. (SIGCOMM 1998) for TCP Reno.
func (c *cell) capacity() float64 {
	limit := maxThroughput
	if c.bandwidth > 0 {
		limit = min(limit, float64(c.bandwidth)*1e6/8)
	}
	if p, rtt := c.loss, 2*c.delay.Seconds(); p > 0 {
		const segment, minRTO = 1448, 0.2
		limit = min(limit, segment/(rtt*math.Sqrt(2*p/3)+(minRTO+rtt)*min(1, 3*math.Sqrt(3*p/8))*p*(1+32*p*p)))
	}
	return limit
}

// liveWarmup is the warm-up of a live trial. The clients of a workload need this time to start.
const liveWarmup = 300 * ms

// A live trial begins with a working cluster, and a simulated trial with its first election. So a simulated
// trial needs this much more warm-up.
const firstElection = 4 * time.Second

// faultAfter is the time from the end of the warm-up to the earliest fault. In this time live connections
// recover from the previous trial.
const faultAfter = 300 * ms

const limit = 6 * time.Second

// faultTime returns a random time in a heartbeat interval.
func (c *cell) faultTime(warmup time.Duration) string {
	return fmt.Sprintf("uniform(%v, %v)", warmup+faultAfter, warmup+faultAfter+c.timeout/2)
}

// ownTiming returns the line of [raft] that gives our Raft the heartbeat of its live trials, and hashicorp/raft their lease.
func (c *cell) ownTiming() string {
	return map[string]string{"raft": "heartbeats       = 2\n", "hashicorp": "leader_lease_timeout = \"0s\"\n"}[c.system]
}

// scenario returns the text of the cell's scenario file.
func (c *cell) scenario() []byte {
	if c.load != nil {
		return c.simulatedLoad(ourMachine)
	}
	keys := fmt.Sprintf(`warmup = %q, limit = %q, "disk.fsync" = "lognormal(200us, 0.4)"`, liveWarmup+firstElection, limit+firstElection)
	if c.fault != "" {
		keys += fmt.Sprintf(`, "fault[0].at" = %q`, c.faultTime(liveWarmup+firstElection))
	}
	if c.background != "" {
		keys += fmt.Sprintf(`, "fault[1].at" = %q`, liveWarmup+firstElection)
	}
	if c.second != "" {
		keys += fmt.Sprintf(`, "fault[1].at" = %q`, c.faultTime(liveWarmup+firstElection+c.gap))
	}
	keys += `, "cpu.costs" = "given"`
	if c.system == "raft" || c.system == "zab" { // the costs are those of our servers
		keys += ", " + ourMachine.costs()
	}
	if c.system == "zookeeper" { // the live servers have shared one machine
		keys += `, "zookeeper.shared_cores" = true`
	}
	return fmt.Appendf(c.liveScenario(), `
# A simulated trial needs time for its first election. Live servers use the real disk and processor.
[[run]]
mode    = "sim"
systems = [%q]
trials  = %d
set     = { %s }
`, c.system, c.set.simulated, keys)
}

// liveScenario returns the scenario without its simulated run.
func (c *cell) liveScenario() []byte {
	if c.load != nil {
		return c.loadScenario()
	}
	fault := ""
	if c.fault != "" {
		fault = fmt.Sprintf("\n[[fault]]\nat     = %q\n%s", c.faultTime(liveWarmup), c.fault)
	}
	if c.background != "" {
		fault += fmt.Sprintf("\n[[fault]]\nat     = %q\n%s", liveWarmup, c.background)
	}
	if c.second != "" {
		fault += fmt.Sprintf("\n[[fault]]\nat     = %q\n%s", c.faultTime(liveWarmup+c.gap), c.second)
	}
	spread := c.delay * time.Duration(c.jitter) / 100
	text := fmt.Sprintf(`# Drawn by make agreement.
title    = "Agreement, %[1]s"
question = "Does the simulator predict the median of %[2]s?"
timeouts = "matched"
seed     = 1
warmup   = %[3]q
limit    = %[4]q

conditions     = "given"
await_recovery = false

%[5]s
[[run]]
mode    = "live"
systems = [%[6]q]
trials  = %[7]d
boots   = %[17]d

[cluster]
voters = %[8]d

[network]
delay     = "uniform(%[9]v, %[10]v)"
loss      = %[11]v
bandwidth = %[12]d
rto_max   = "1s"

[clients]
near = %[18]v

[raft]
election_timeout = "%[13]v-%[14]v"
%[19]s
%[15]s%[16]s`, c.name, c.quantity, liveWarmup, limit, c.top, c.system, c.set.trials, c.voters,
		c.delay-spread, c.delay+spread, c.loss, c.bandwidth*1_000_000, c.timeout, 2*c.timeout, c.clients, fault, c.set.boots,
		c.nearClients, c.ownTiming())
	return []byte(strings.ReplaceAll(text, "µs", "us"))
}
