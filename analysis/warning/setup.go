package warning

import (
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/settings"
)

var closedLoop = &kind{
	name:    "coordinated-omission",
	when:    "Closed-loop clients are stalled by a fault or packet loss, or the trials show rare stalls, such as long fsyncs, that the 99th percentile hides.",
	columns: writeLatency.and(readLatency),
	key:     "workload.rate",
	class: where(func(c *cell) bool {
		if !settings.HasClosedLoop(c.Settings) {
			return false
		}
		plansStalls := c.countFaults(c.stallsClients) > 0 || c.losesPackets()
		return plansStalls || c.hidesStalls("read") || c.hidesStalls("write")
	}),
	affects: func(c *cell, column string) bool {
		switch {
		case c.countFaults(c.stallsClients) > 0:
			return true
		case column == "commit_p50_ms", column == "read_p50_ms": // short or rare stalls hardly move a median
			return false
		case readLatency.has(column):
			return c.losesPackets() || c.hidesStalls("read")
		}
		return c.losesPackets() || c.hidesStalls("write")
	},
	sentence: says("Closed-loop clients send few requests during a stall, so coordinated omission understates latency"),
	remedy:   "Set workload.rate",
}

// stallsClients reports whether a fault holds up requests for a part of the measured time.
func (c *cell) stallsClients(f settings.FaultSpec) bool {
	switch {
	case !mayHitLeader(f), f.Kind == fault.Clock:
		return false
	case f.Kind.Has(fault.Degrades), f.Kind == fault.Disk: // if it lasts for the whole measurement, it slows all requests alike
		return f.For > 0 || len(c.Faults) > 1
	case sparesLeader(f):
		readsThere := c.Workload.Reads > 0 && c.readersPlace() != "leader"
		return readsThere || c.writersPlace() != "leader" && c.Forwards()
	}
	return true
}

// waitsForTimeout reports whether the followers notice a fault of the leader only by its silence.
func (c *cell) waitsForTimeout(f settings.FaultSpec) bool {
	switch f.Kind {
	case fault.Crash: // it closes the connections, which only Zab and Raft with disconnect_timeout notice
		return !c.isZab() && c.Raft.Disconnect == settings.Range{}
	case fault.PowerOff: // the leadership ends even if the machine returns at once
		return true
	}
	low, _ := c.timeout()
	length := settings.Length(c.Settings, f)
	endsInTime := length > 0 && length < low/2
	return (f.Kind == fault.Pause || cutsLinks(f)) && !endsInTime
}

func (c *cell) initLimit() time.Duration {
	return time.Duration(c.Zab.Tick) * time.Duration(c.Zab.InitLimit)
}

// writeRate returns the writes of the workload per second. For a closed loop, only trials can tell it.
func (c *cell) writeRate() float64 {
	rate := c.Workload.Rate
	if rate == 0 && c.hasRows() && c.trials.Rows.At(0).Throughput > 0 {
		rate = float64(c.trials.Rows.At(0).Throughput)
	}
	return rate * (1 - c.Workload.Reads)
}
