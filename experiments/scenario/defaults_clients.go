package scenario

import (
	"cmp"
	"slices"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
)

// This file chooses clients that measure the servers, and not themselves or their own network.

const (
	defaultClients = 10
	defaultRate    = 1000
	defaultReads   = 0.5  // if the cell asks for reads
	leaseDrift     = 0.01 // a constant, because a bound that grew with an injected drift would hide its effect
)

// nearby is the delay within a region, and between a client and its server.
var nearby = settings.NearbyClients

// assumeWorkload gives a workload its clients. It prefers an open loop, because clients that wait would hide an outage.
func (dr *draft) assumeWorkload() {
	w := &dr.Workload
	placesIdleClients := dr.Clients.Region != "" && len(dr.Faults)+len(dr.Requests) == 0 && dr.Probe.Interval == 0
	if dr.requests("workload", "writers", "readers") || placesIdleClients {
		if dr.requests("workload.read_mode", "workload.read_rate", "readers") {
			assume(dr, "workload.reads", &w.Reads, defaultReads)
		}
		hasRates := dr.requests("workload.read_rate", "workload.write_rate")
		if hasRates || !dr.requests("workload.clients") {
			assume(dr, "workload.rate", &w.Rate, defaultRate)
		}
		assume(dr, "workload.clients", &w.Clients, defaultClients)
		if hasRates {
			dr.combineRates()
		}
	} else {
		*w = settings.Workload{}
	}
	if w.ReadMode == "lease" || slices.ContainsFunc(dr.Requests, func(r settings.Request) bool { return r.Read == "lease" }) {
		dr.assumeLease()
	}
}

// combineRates replaces the reads or the writes of the workload, and leaves the other kind as rate and reads define it.
func (dr *draft) combineRates() {
	w := &dr.Workload
	assume(dr, "workload.read_rate", &w.ReadRate, w.Rate*w.Reads)
	assume(dr, "workload.write_rate", &w.WriteRate, w.Rate-w.Rate*w.Reads)
	w.Rate, w.Reads = w.ReadRate+w.WriteRate, 0
	if w.Rate > 0 {
		w.Reads = w.ReadRate / w.Rate
	}
}

// assumeLease adds what makes a lease safe. The products have no leases here, and reject the read mode.
func (dr *draft) assumeLease() {
	if dr.facts.Product == nil && dr.Declared == nil {
		assume(dr, "raft.clock_drift", &dr.Raft.ClockDrift, leaseDrift)
		assume(dr, "raft.check_quorum", &dr.Raft.CheckQuorum, new(true))
	}
}

func (dr *draft) assumeClients() {
	s, w := &dr.Settings, &dr.Workload
	isFarther := settings.LongestDelay(s) > settings.Mean(&nearby)
	if (settings.HasClients(s) || s.Probe.Interval > 0) && s.Clients.Near && s.Clients.Region == "" && isFarther {
		assume(dr, "clients.delay", &s.Clients.Delay, new(nearby))
	}
	if w.Clients == 0 {
		return
	}
	if dr.Zab.WarmJVM && dr.isLive() && catalog.RunsZooKeeper(dr.system.Name) && settings.HasClosedLoop(s) {
		dr.assumeWarmJVM()
	}
	knowsLeader := w.FindLeader == "" || w.FindLeader == "known"
	assume(dr, "workload.leave_dead", &w.LeaveDead, knowsLeader)
	moves := len(s.Faults) > 0 && !w.Stay && !s.Clients.IsStock()
	addsServer := slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.Kind == fault.Add })
	w.Shuffle = w.Shuffle && !s.Clients.IsStock()
	w.LeaveDead = w.LeaveDead && moves
	w.Return = w.Return && moves && w.Reads > 0
	w.Rebalance = w.Rebalance && moves && w.Reads > 0 && addsServer
	if s.Clients.IsStock() { // the library decides the rest
		return
	}
	if w.Attach == "" && !w.Stay {
		dr.assumeAttach(knowsLeader)
	}
	assume(dr, "workload.timeout", &w.Timeout, settings.TimeToReply(s))
	if dr.Conditions == "equal" && dr.facts.Product == nil && dr.Declared == nil {
		assume(dr, "workload.monotonic", &w.Monotonic, new(false))
	}
}

// assumeAttach removes the differences that come from the clients of a protocol. Raft's writers must use the leader, whereas
// Zab's would pay for forwarding.
func (dr *draft) assumeAttach(knowsLeader bool) {
	s, w := &dr.Settings, &dr.Workload
	hasRegion := s.Readers.Region != "" || s.Clients.Region != "" && s.Readers.Delay == nil
	if hasRegion && w.Reads > 0 && !w.OfLeader() {
		assume(dr, "readers.attach", &s.Readers.Attach, "nearest")
	}
	if dr.Conditions != "equal" {
		return
	}
	if knowsLeader && s.Declared == nil { // a declared program may hide its leader
		assume(dr, "writers.attach", &s.Writers.Attach, "leader")
		dr.partsSessions = !dr.requests("writers.attach") && (dr.facts.Forwards || s.Raft.Forward)
	}
	if w.ReadMode == "readindex" && (s.Raft.Forward || forwardsReads(dr.facts)) {
		assume(dr, "readers.attach", &s.Readers.Attach, "any") // as for local reads and for Zab's sync
	}
}

// assumeWarmJVM replaces the flags for a quick start, which would cost most of the throughput.
func (dr *draft) assumeWarmJVM() {
	z, w := &dr.Zab, &dr.Workload
	z.JVMWarmup = cmp.Or(z.JVMWarmup, 60*second)
	switch {
	case z.JVM != nil:
	case w.ValueSize <= 4096 && w.Keys <= 10_000:
		z.JVM = []string{"-Xms512m", "-Xmx512m"}
	default: // the heap then follows the data
		z.JVM = []string{"-XX:+TieredCompilation"}
	}
}

// batchCosts are the keys of the CPU model, with the values that docs/simulation.md derives from our live servers.
var batchCosts = []struct {
	key    string
	fitted time.Duration
	field  func(*settings.CPU) *settings.Duration
}{
	{"cpu.request", settings.FittedCosts["cpu.request"], func(c *settings.CPU) *settings.Duration { return &c.Request }},
	{"cpu.entry", settings.FittedCosts["cpu.entry"], func(c *settings.CPU) *settings.Duration { return &c.Entry }},
	{"cpu.io", settings.FittedCosts["cpu.io"], func(c *settings.CPU) *settings.Duration { return &c.IO }},
	{"cpu.syscall", settings.FittedCosts["cpu.syscall"], func(c *settings.CPU) *settings.Duration { return &c.Syscall }},
	{"cpu.kilobyte", settings.FittedCosts["cpu.kilobyte"], func(c *settings.CPU) *settings.Duration { return &c.Kilobyte }},
}

const fittedFsync = 500 * time.Microsecond

// assumeCosts gives simulated servers a disk and a CPU if they have a workload, and completes a CPU model that lacks some costs.
// A system that cannot have CPU costs still gets the disk.
func (dr *draft) assumeCosts() {
	c := &dr.CPU
	if (dr.Workload.Clients > 0 || settings.WorksInBatches(c)) && c.Message == 0 {
		assume(dr, "cpu.costs", &c.Costs, "fitted")
	}
	if dr.isLive() {
		dr.Disk.Fsync = random.Always(0) // the machine decides, so no default may follow from it
		return
	}
	if c.Costs != "fitted" {
		return
	}
	assume(dr, "disk.fsync", &dr.Disk.Fsync, random.Always(settings.Duration(fittedFsync).Time()))
	if own := registry.Lookup(dr.system.Name); dr.system.Reproducible && (own == nil || own.Variant) {
		for _, cost := range batchCosts {
			assume(dr, cost.key, cost.field(c), settings.Duration(cost.fitted))
		}
	}
}
