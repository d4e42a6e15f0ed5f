package main

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// The servers of these sets have a CPU quota. The costs are fitted to the first set, and tested once with the second.
var (
	fitSet  = set{name: "fit", trials: 2, simulated: 1}
	loadSet = set{name: "load", seed: 6, cells: 20, trials: 4, simulated: 4}
)

// A load describes the clients of a cell with a CPU quota. They write at the leader.
type load struct {
	size, clients int
	rate          int // 0 means a closed loop
}

// loadCell returns the cell with an index in a set. Raft and Zab take turns.
func (s set) loadCell(index, voters int, l load) *cell {
	return &cell{name: fmt.Sprintf("%s-%02d", s.name, index+1), set: s, system: systems[index%2], voters: voters, load: &l}
}

// fitCells returns cells with three servers and two sizes of values.
func fitCells() (cells []*cell) {
	for _, l := range []load{
		{128, 1, 0}, {128, 10, 0}, {128, 256, 0}, {128, 32, 200}, {128, 32, 4000}, {128, 32, 20_000}, {128, 2, 40_000},
		{16384, 1, 0}, {16384, 10, 0}, {16384, 128, 0}, {16384, 32, 1500},
	} {
		cells = append(cells, fitSet.loadCell(len(cells), 3, l), fitSet.loadCell(len(cells)+1, 3, l))
	}
	return cells
}

// drawLoadCells returns the cells of loadSet. Half of them are open loops, in which each system gets each level of load.
func drawLoadCells() (cells []*cell) {
	levels := []float64{0.01, 0.05, 0.2, 0.5, 1.5}
	for i := range loadSet.cells {
		r := rand.New(rand.NewPCG(loadSet.seed, uint64(i)))
		c := loadSet.loadCell(i, pick(r, 3, 5), load{size: 128 << r.IntN(8), clients: 1 << r.IntN(9)})
		if i < loadSet.cells/2 {
			c.load.rate = int(levels[i%len(levels)] * c.roughCapacity())
		}
		cells = append(cells, c)
	}
	return cells
}

// roughCapacity returns the writes per second that a leader manages with large batches. The numbers are from a live profile.
func (c *cell) roughCapacity() float64 {
	perWrite := 3*time.Microsecond + time.Duration(c.load.size*(c.voters+1))
	return quota / perWrite.Seconds()
}

// isSaturated reports whether the cell is an overload, or a closed loop in which more clients would mostly add waiting time.
func (c *cell) isSaturated() bool {
	if c.load.rate == 0 {
		return c.load.clients > 16
	}
	return float64(c.load.rate) > c.roughCapacity()
}

// With this quota, five servers and their clients fit two cores.
const quota = 0.2

// loadScenario returns the live scenario of a cell with a load.
func (c *cell) loadScenario() []byte {
	rate := ""
	if c.load.rate > 0 {
		rate = fmt.Sprintf(", rate = %d", c.load.rate)
	}
	return fmt.Appendf(nil, `# Drawn by make agreement.
title    = "Agreement, %s"
timeouts = "matched"
conditions = "given"
warmup   = %q
observe  = "1s"
columns  = ["writes_lost"] # so a trial that waits for its quota does not count as disturbed
cluster  = { voters = %d }
cpu      = { quota = %v }
workload = { attach = "leader", shuffle = false, value_size = %d, clients = %d%s }

[[run]]
mode     = "live"
systems  = [%q]
trials   = %[9]d
boots    = %[9]d
loopback = true

[raft]
election_timeout = "500ms-1s"
%[10]s`, c.name, liveWarmup, c.voters, quota, c.load.size, c.load.clients, rate, c.system, c.set.trials, c.ownTiming())
}

// simulatedLoad returns the scenario of a cell with a load, for both modes.
func (c *cell) simulatedLoad(m machine) []byte {
	return fmt.Appendf(c.loadScenario(), `
[[run]]
mode    = "sim"
systems = [%q]
trials  = %d
set     = { warmup = %q, columns = [], "network.delay" = "uniform(20us, 40us)", %v }
`, c.system, c.set.simulated, firstElection, m)
}
