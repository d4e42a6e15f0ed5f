package controls

import (
	"cmp"
	"fmt"
	"math"
	"testing"
	"time"

	"raftzab/internal/testenv/need"
)

// The controls of this file avoid the true exceptions, which docs/measurement.md lists.

// faultAt returns a random time after the given one. The range is a multiple of most heartbeat intervals, or much longer.
func faultAt(earliest time.Duration) string {
	return fmt.Sprintf("uniform(%v, %v)", earliest, earliest+2*time.Second)
}

func leaderFault(kind, at string) []table {
	return []table{{"kind": kind, "target": "leader", "at": at}}
}

// checkFailoverInstrument compares a failover with one after a longer warm-up, a later one, or one with other numbers.
func checkFailoverInstrument(d *draw) error {
	system, kind := pick(d, "raft", "raft", "zab", "zab", "zookeeper", "etcd"), pick(d, "crash", "power-off", "isolate")
	a := d.newFile().with(file{"fault": leaderFault(kind, faultAt(time.Second))})
	b := a.with(file{"fault": leaderFault(kind, faultAt(13*time.Second))})
	switch d.IntN(4) {
	case 0:
		b["warmup"] = 13 * time.Second
	case 1: // a server that was placed has no advantage
		b = a.with(file{"cluster.leader": node(a.voters())})
	case 2:
		system = pick(d, "raft", "raft", "etcd")
		a["link"] = a.slowLinks(1, 20*ms)
		b = a.with(file{"link": a.slowLinks(a.voters(), 20*ms)})
	}
	return d.compareMeans(a, b, system, 400, 0, "elect_ms", "detect_ms", "outage_ms")
}

func TestATinyLossEqualsNone(t *testing.T) {
	need.Slow(t)
	if err := newDraw(1, 1).compareTinyLoss("etcd-server", "power-off"); err != nil {
		t.Error(err)
	}
}

func checkTinyLoss(d *draw) error {
	return d.compareTinyLoss(pick(d, "raft", "etcd", "etcd-server", "zab"), pick(d, "crash", "power-off"))
}

// compareTinyLoss compares a failover with one on links that could lose a packet, but never do. The fault follows the first
// writes closely, because TCP's windows are small then.
func (d *draw) compareTinyLoss(system, kind string) error {
	between := func(from, to int, roundTrip time.Duration) table {
		return table{"from": []int{from}, "to": []int{to}, "both": true, "delay": roundTrip / 2}
	}
	a := file{"raft.election_timeout": "700ms-1400ms", "disk.fsync": "lognormal(1ms, 0.3)", "warmup": 6 * time.Second,
		"link":           []table{between(1, 2, 65*ms), between(1, 3, 75*ms), between(2, 3, 135*ms)},
		"probe.interval": 17 * ms, "probe.leader_only": false, "fault": leaderFault(kind, "uniform(6.051s, 6.191s)")}
	columns := []string{"outage_ms", "rounds"}
	if system != "zab" {
		columns = append(columns, "failed_prevotes")
	}
	return d.compareMeans(a, a.with(file{"network.loss": 1e-9}), system, 600, 0, columns...)
}

// checkWorkloadInstrument compares a workload with one after a longer warm-up, or with another leader among equal servers.
func checkWorkloadInstrument(d *draw) error {
	a := d.newFile().with(file{"observe": time.Second, "workload.rate": pick(d, 100, 300), "workload.reads": pick(d, 0.5, 0.8), "workload.keys": 3,
		"writers.attach": pick(d, "leader", "any"), "readers.attach": pick(d, "any", "followers")})
	a["workload.clients"] = a.voters() * pick(d, 1, 2)
	b := a.with(file{"warmup": 13 * time.Second})
	if d.chance(40) {
		b = a.with(file{"cluster.leader": node(1 + d.IntN(a.voters()))})
	}
	return d.compareMeans(a, b, pick(d, "raft", "raft", "zab", "zab", "etcd"), 30, 0, "read_p50_ms", "commit_p50_ms", "throughput_ops_s", "stale")
}

// checkProbeInstrument compares a failover with one that has more frequent probes. The workload writes much more often than both.
func checkProbeInstrument(d *draw) error {
	const rarely, often = 100 * ms, 50 * ms
	a := d.newFile().with(file{"timeouts": "matched", "raft.election_timeout": "300ms-600ms", "observe": 3 * time.Second,
		"fault": leaderFault(pick(d, "crash", "power-off"), "uniform(1s, 1.45s)"), "probe.interval": rarely,
		"cluster.voters": 3, "workload.clients": 3, "workload.rate": 400, "workload.attach": "leader"})
	b := a.with(file{"probe.interval": often})
	system := pick(d, "raft", "zab")
	return cmp.Or(d.compareMeans(a, b, system, 30, 0, "elect_ms", "throughput_ops_s"), d.compareMeans(a, b, system, 15, rarely, "outage_ms", "down_ms"))
}

// A difference is a suspect if it is suspectScore standard errors large. It must then reach confirmedScore with new seeds and
// more trials. Both happen by chance in fewer than one of a million comparisons, and 3,000 scenarios have about 4,000.
const (
	suspectScore   = 2
	confirmedScore = 5
	moreTrials     = 8
)

// compareMeans demands that two scenarios have the same means, up to a resolution.
func (d *draw) compareMeans(a, b file, system string, trials int, resolution time.Duration, columns ...string) error {
	measure := func(trials int, seed uint64) (x, y *sample, err error) {
		x, errX := a.with(file{"seed": 2 * seed}).of(system, trials).run(1)
		y, errY := b.with(file{"seed": 2*seed + 1}).of(system, trials).run(d.bias)
		return x, y, cmp.Or(errX, errY)
	}
	x, y, err := measure(trials, d.seed)
	if err != nil {
		return err
	}
	var moreX, moreY *sample
	for _, column := range columns {
		first := score(x.values(column), y.values(column), resolution)
		if math.Abs(first) < suspectScore {
			continue
		}
		if moreX == nil {
			moreX, moreY, err = measure(moreTrials*trials, d.seed+1<<32)
			if err != nil {
				return err
			}
		}
		xs, ys := moreX.values(column), moreY.values(column)
		if second := score(xs, ys, resolution); !(math.Abs(second) < confirmedScore || first*second < 0) {
			return biasf([]*sample{moreX, moreY}, "the mean of %s is %.4g in the first scenario, but %.4g in the second (%.1f standard errors)",
				column, mean(xs), mean(ys), second)
		}
	}
	return nil
}

// score returns how many standard errors two means are apart, beyond a resolution. It is NaN if a value is missing.
func score(xs, ys []float64, resolution time.Duration) float64 {
	meanX, meanY := mean(xs), mean(ys)
	beyond := math.Abs(meanY-meanX) - float64(resolution)/float64(ms) - histogramError*meanX
	if beyond <= 0 {
		return 0
	}
	return math.Copysign(beyond, meanY-meanX) / math.Hypot(standardError(xs), standardError(ys))
}

func mean(xs []float64) (m float64) {
	for _, x := range xs {
		m += x / float64(len(xs))
	}
	return m
}

func standardError(xs []float64) float64 {
	n, m, squares := float64(len(xs)), mean(xs), 0.0
	for _, x := range xs {
		squares += (x - m) * (x - m)
	}
	return math.Sqrt(squares / (n - 1) / n)
}
