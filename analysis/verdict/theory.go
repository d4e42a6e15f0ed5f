package verdict

import (
	"cmp"
	"math"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/theory"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// formulas has the functions that compute a value from the settings of a cell. docs/formulas.md derives them.
var formulas = map[string]func(c *theoryCell) (float64, error){
	"split_votes":      (*theoryCell).splitVotes,
	"election_latency": (*theoryCell).electionLatency,
	"failover_time":    (*theoryCell).electionLatency, // its former name
	"outage_time":      (*theoryCell).outageTime,
	"second_round":     (*theoryCell).secondRound,
	"stale_time":       (*theoryCell).staleTime,
	"hidden_write":     (*theoryCell).hiddenWrite,
	"hidden_time":      (*theoryCell).hiddenTime,
	"refused_reads":    (*theoryCell).refusedReads,
}

// addFormulas adds the formulas to the environment of a series.
func (s *Series) addFormulas(env map[string]any, e *evaluation) {
	for name, formula := range formulas {
		env[callName(name)] = func() (Statistic, error) {
			if e.dry {
				return Statistic{e: e, value: analysis.Exact(1), noInterval: true}, nil
			}
			value, err := formula(&theoryCell{settings.Of(s.Cell), s.System, s.Live, s.RanTwice})
			return Statistic{e: e, text: name + "()", value: analysis.Exact(value), n: math.MaxInt, noInterval: true}, err
		}
	}
}

// A theoryCell has the settings from which the formulas compute.
type theoryCell struct {
	*settings.Settings
	system   string
	live     bool
	ranTwice bool // then an election is usually from the run without probes
}

// distributionOf returns the mean of a distribution, and the width of its range. The width is +Inf if the range has no end.
// The mean of samples is NaN, because settings.Of does not read their files.
func distributionOf(d *random.Distribution) (mean, width float64) {
	if d.Shape == random.Samples {
		return math.NaN(), math.Inf(1)
	}
	most, bounded := d.Most()
	if !bounded {
		most = protocols.Time(math.MaxInt64)
	}
	return settings.Milliseconds(d.Mean()), settings.Milliseconds(most - d.Least())
}

// splitVotes returns the probability of a split vote as in Ongaro's dissertation, which has no disk.
func (c *theoryCell) splitVotes() (float64, error) {
	if c.system != "raft" && c.system != "etcd" || settings.IsTrue(c.Raft.PreVote) {
		return 0, missing("theory applies only to raft and etcd without prevote")
	}
	if slices.ContainsFunc(c.Nodes, func(n settings.Node) bool { return n.Timeout != settings.Range{} }) {
		return 0, missing("theory needs all servers to use the election timeout in [raft]")
	}
	r := c.raft(false)
	if r.Jitter != 0 || r.Width <= 0 || len(c.Links) > 0 {
		return 0, missing("theory needs one constant delay for all links and a range of election timeouts")
	}
	return theory.SplitProbability(r.Servers, r.Delay/r.Width), nil
}

// cluster returns the inputs of both protocols. Probes count as writes if they run before the fault.
func (c *theoryCell) cluster(probed bool) theory.Cluster {
	x := theory.Cluster{Servers: c.Cluster.Voters, Writes: c.Workload.Rate * (1 - c.Workload.Reads)}
	x.Delay, x.Jitter = distributionOf(&c.Network.Delay)
	x.Fsync, _ = distributionOf(&c.Disk.Fsync)
	x.ClientDelay, _ = distributionOf(cmp.Or(c.Clients.Delay, &c.Network.Delay))
	if interval := settings.Milliseconds(c.Probe.Interval); interval > 0 && c.Probe.From == "" && (probed || !c.ranTwice) {
		x.Writes += 1000 / interval
	}
	return x
}

func (c *theoryCell) raft(probed bool) theory.Raft {
	least, most := settings.Timeout(c.Settings, "raft")
	return theory.Raft{Cluster: c.cluster(probed), Timeout: settings.Milliseconds(least), Width: settings.Milliseconds(most - least),
		Heartbeat: settings.Milliseconds(c.Raft.Heartbeat), PreVote: settings.IsTrue(c.Raft.PreVote)}
}

func (c *theoryCell) zab(probed bool) theory.Zab {
	return theory.Zab{Cluster: c.cluster(probed), Tick: settings.Milliseconds(c.Zab.Tick),
		Timeout:   settings.Milliseconds(settings.ZabTimeout(&c.Zab)),
		FinalWait: settings.Milliseconds(c.Zab.FinalizeWait), ConnectRetry: settings.Milliseconds(c.Zab.ConnectRetry)}
}

// check returns an error if the formulas do not describe the cell.
func (c *theoryCell) check() error {
	x := c.cluster(false)
	lateTimers, _ := distributionOf(&c.CPU.Timer)
	hasOtherTimeouts := c.Raft.Disconnect != settings.Range{} || c.Raft.CandidateTimeout != settings.Range{}
	switch {
	case c.system != "raft" && c.system != "zab":
		return missing("the formulas are for raft and zab")
	case x.Servers < 3, len(c.Links)+len(c.Nodes)+len(c.Cluster.Regions)+len(c.Cluster.Absent)+c.Cluster.Behind > 0:
		return missing("the formulas need three or more identical voters")
	case c.Network.Loss+c.Network.Reorder+c.Network.Bandwidth > 0:
		return missing("the formulas need links without loss, reordering or a bandwidth limit")
	case !(x.Jitter <= x.Delay), math.IsNaN(x.Fsync + x.ClientDelay):
		return missing("the formulas need a delay that varies by less than its mean, and no samples from files")
	case settings.HasCosts(&c.CPU), lateTimers != 0, settings.HasClosedLoop(c.Settings):
		return missing("the formulas need servers without CPU costs or late timers, and clients with a fixed rate")
	case 2*(x.Delay+x.Fsync) > c.timeout()/2:
		return missing("the formulas need a round trip and two fsyncs to take at most half of the timeout")
	case c.system == "raft" && (hasOtherTimeouts || c.Raft.CommitNotice == "eager" || c.raft(false).Width <= 0),
		c.system == "zab" && (c.Zab.FinalizeEarly || c.Zab.Connected):
		return missing("the formulas support no protocol options other than prevote and check_quorum")
	}
	return nil
}

// failure returns whether the leader fails silently. It returns an error if the cell has other faults.
func (c *theoryCell) failure() (silent bool, err error) {
	failsLeader := func(f settings.FaultSpec) bool {
		return f.Target.Who == fault.Leader && f.Kind.Has(fault.Kills)
	}
	if len(c.Faults) != 1 || !failsLeader(c.Faults[0]) {
		return false, missing("the formula needs one crash or power-off of the leader")
	}
	if down := settings.Milliseconds(c.Faults[0].For); down > 0 && down < 2*c.timeout()+c.raft(false).Width {
		return false, cmp.Or(c.check(), missing("the formula needs a leader that stays down during the election"))
	}
	return c.Faults[0].Kind != fault.Crash, c.check()
}

// timeout returns the least time for which a follower waits for a silent leader.
func (c *theoryCell) timeout() float64 {
	if c.system == "zab" {
		return c.zab(false).Timeout
	}
	return c.raft(false).Timeout
}

// checkRounds returns an error if Raft's formulas for times do not hold. They treat all rounds like the first, which suits only rare split votes.
func (c *theoryCell) checkRounds() error {
	if r := c.raft(false); max(r.Delay, r.Fsync) > min(r.Timeout, r.Width)/10 {
		return missing("the formula needs a delay and an fsync of at most a tenth of both Raft's minimum timeout " +
			"and the width of the timeout range")
	}
	return nil
}

func (c *theoryCell) electionLatency() (float64, error) {
	silent, err := c.failure()
	if c.system == "zab" {
		return c.zab(false).Failover(silent), err
	}
	return c.raft(false).Failover(), cmp.Or(err, c.checkRounds())
}

func (c *theoryCell) outageTime() (float64, error) {
	silent, err := c.failure()
	interval := settings.Milliseconds(c.Probe.Interval)
	if c.system == "zab" {
		return c.zab(true).Outage(silent, interval), err
	}
	return c.raft(true).Outage(interval), cmp.Or(err, c.checkRounds())
}

func (c *theoryCell) secondRound() (float64, error) {
	_, err := c.failure()
	if c.system == "zab" {
		return c.zab(false).SecondRound(), err
	}
	return c.raft(false).SecondRound(), err
}

func (c *theoryCell) staleTime() (float64, error) {
	if len(c.Faults) > 0 {
		return 0, missing("the formula needs a cluster without faults")
	}
	if c.system == "raft" && c.Workload.Arrivals == "constant" {
		return 0, missing("the formula needs writes at random times")
	}
	if c.system == "zab" && settings.WritersAttach(c.Settings) != "leader" {
		return 0, missing("the formula needs writers at the leader")
	}
	writers, _ := distributionOf(cmp.Or(c.Writers.Delay, c.Clients.Delay, &c.Network.Delay))
	readers, _ := distributionOf(cmp.Or(c.Readers.Delay, c.Clients.Delay, &c.Network.Delay))
	r, z := c.raft(true), c.zab(true)
	r.ClientDelay = (writers + readers) / 2
	z.ClientDelay = r.ClientDelay
	if c.system == "zab" {
		return z.StaleTime(), c.check()
	}
	return r.StaleTime(), c.check()
}
