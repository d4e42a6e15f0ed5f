package warning

import (
	"slices"
	"time"

	"raftzab/internal/fault"
	"raftzab/internal/model/tcp"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// In most of these cells, real servers differ by more than a factor of 2. docs/validation.md has the measurements and their causes.
var unvalidated = &kind{
	name: "unvalidated",
	when: "A simulated cell is outside the [validated range](../validation.md): servers near saturation, an incomplete CPU model, " +
		"values that span several packets, snapshots under load, the time to recover from a partition, or reads at a paused ZooKeeper.",
	parts:  []*kind{overload, requestCost, messageCost, valueCosts, hugeValues, freeSnapshots, slowStart, delayedAcks, pausedReads},
	join:   after("The simulation is outside its validated range"),
	remedy: "Confirm the result on real servers",
}

const (
	largeValue     = 1448                 // the size in bytes from which a value needs several packets
	shortRoundTrip = 2 * time.Millisecond // below it, the work of real servers can take longer than the network
)

var valueCosts = &kind{
	columns: speed,
	key:     "workload.value_size",
	class: where(func(c *cell) bool {
		ignoresSize := c.hasCosts() && c.CPU.Kilobyte == 0
		return ignoresSize && c.Workload.ValueSize > largeValue && (c.Workload.Rate == 0 || c.writesQuickly())
	}),
	sentence: says("modelled CPU costs do not grow with value size, so real servers may be several times slower"),
}

// Saturation is the note in run.json of a run in which cpu.message has kept a core busy. Stored results have this text.
const Saturation = "warning: cpu.message has saturated a core. It charges each message alone, but real servers send many at once, " +
	"so they write several times as much, above all with Zab. The keys cpu.request, cpu.entry and cpu.io know batches"

var messageCost = &kind{
	columns: speed,
	class: where(func(c *cell) bool {
		return c.CPU.Message > 0 && slices.Contains(c.data.Run.Observed, Saturation)
	}),
	sentence: says("the CPU model does not batch messages, which understates peak throughput"),
}

var slowStart = &kind{
	columns: failover.and(stability),
	key:     "workload.value_size",
	class: where(func(c *cell) bool {
		if !c.simulatesTCP() || !c.writes() || c.Workload.ValueSize <= largeValue {
			return false
		}
		timeout, _ := c.timeout()
		rtt := c.slowestRoundTrip()
		wait := slowStartTime(c.Workload.ValueSize, rtt)
		return wait > 0 && wait+rtt > timeout/2
	}),
	sentence: says("sending a value in TCP slow start takes over half the timeout, so real failovers may take far longer"),
}

var delayedAcks = &kind{
	columns:  named("follow_ms", "recover_ms"),
	key:      "columns",
	class:    where(func(c *cell) bool { return c.simulatesTCP() && c.countFaults(cutsLinks) > 0 }),
	sentence: says("delayed TCP acknowledgements are not modelled, so a recovery within 250 ms may take twice as long on real servers"),
}

// exceptFixedRate excludes the throughput of an open loop, which the scenario has chosen.
func exceptFixedRate(c *cell, column string) bool {
	return c.Workload.Rate == 0 || !throughput.has(column)
}

func (c *cell) simulatesTCP() bool {
	return c.isSimulated() && c.Cluster.Voters > 1 && c.Network.Channel != settings.Datagram
}

// writesQuickly reports whether the simulated network and disk hardly delay a typical write.
func (c *cell) writesQuickly() bool {
	if !c.simulatesTCP() || !c.writes() || c.writersRoundTrip() >= shortRoundTrip {
		return false
	}
	if roundTrip, fsync := settings.SlowestQuorum(c.Settings); roundTrip+fsync < shortRoundTrip {
		return true
	}
	// Only the trials tell whether the faults delay most writes. A write goes to a follower, to the leader, and to a majority.
	const quickMS = float64(3 * shortRoundTrip / time.Millisecond)
	isHealthyQuick := settings.QuorumRoundTrip(c.Settings)+mean(&c.Disk.Fsync) < shortRoundTrip
	return len(c.Faults) > 0 && isHealthyQuick && c.hasRow(func(t *results.Trial) bool { return float64(t.CommitP50) < quickMS })
}

func slowStartTime(size int, rtt time.Duration) time.Duration {
	return time.Duration(tcp.SlowStart(size, tcp.Time(rtt)))
}

var pausedReads = &kind{
	columns: staleness,
	key:     "fault",
	class: where(func(c *cell) bool {
		return c.System == "zookeeper" && c.isSimulated() && c.Workload.ReadMode == "local" && c.hasFault(fault.Pause, fault.Stalling)
	}),
	sentence: says("after a pause, real ZooKeeper catches up while it answers waiting reads, so they can be far fresher"),
}
